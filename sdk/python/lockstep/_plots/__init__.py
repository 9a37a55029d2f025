"""Turns results into tables and figures. It needs pandas, matplotlib and scipy, and is imported on first use.

No verdict depends on it. A kind's function `data` computes the numbers and `draw` only draws them, so that tests can
check the numbers without looking at pictures.
"""
