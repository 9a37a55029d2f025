"""Draws what omissions.py has counted. A point without a value has no height, so it is a note across the axes."""

from typing import Any, Mapping

import numpy as np
import pandas as pd
from matplotlib.axes import Axes
from matplotlib.path import Path

from . import labels, style
from .drawn import Drawn
from .omissions import LOWER_BOUNDS, NOT_PASSED, TOTAL, Omissions
from .spec import Series

SIZE = 6  # of the notes, in points
MOST_NOTES, MOST_LINES, LONGEST_NAMES = 24, 6, 18
HEADROOM = 0.12  # of the axis, for the arrow and the note of the highest point
ARROW = Path([(0, 0), (0, 1), (-0.22, 0.7), (0, 1), (0.22, 0.7)],
             [Path.MOVETO, Path.LINETO, Path.MOVETO, Path.LINETO, Path.LINETO])
RING: dict[str, Any] = {"linestyle": "none", "markerfacecolor": "none", "markeredgewidth": 0.8, "zorder": 6}
BACKGROUND = {"facecolor": "white", "alpha": 0.8, "linewidth": 0, "pad": 0.6}


def upper_ends(rows: pd.DataFrame, middle: str) -> "pd.Series[float]":
    """The interval of a lower bound has no upper end, so its bar stops at the point."""
    return rows["high"].fillna(rows[middle].where(rows["low"].notna()))


def at_points(axes: Axes, drawn: Drawn, rows: pd.DataFrame, x: "pd.Series[float]", y: "pd.Series[float]",
              colours: Mapping[str, str] | None = None, by: Series | None = None) -> None:
    """`rows` are the points of one panel. With `colours`, a note has the name and the colour of its series."""
    if TOTAL not in rows:
        return
    omissions: Omissions = drawn.extra["omissions"]
    points = rows.assign(at=x, height=y, colour=rows["series"].map(colours) if colours else style.INK)
    points = points[points["at"].notna()]
    axes.set_ymargin(HEADROOM)
    mark_absent(axes, points, omissions.absent, by)
    points = points[points["n"] > 0]
    for colour, own in points[points[LOWER_BOUNDS] > 0].groupby("colour"):
        axes.plot(own["at"], own["height"], marker=ARROW, markersize=20, color=colour, clip_on=False, **RING)
        axes.plot([], [], marker=r"$\uparrow$", markersize=7, markeredgewidth=0, color=style.INK, linestyle="none",
                  label="at least")
    if len(failed := points[points[NOT_PASSED] > 0]):
        axes.plot(failed["at"], failed["height"], marker="o", markersize=9, color=style.ALARM, **RING,
                  label="runs did not pass")
    partial = points[omissions.is_partial(points)]
    if len(partial) > MOST_NOTES:
        axes.plot(partial["at"], partial["height"], marker="s", markersize=6, color=style.QUIET, **RING,
                  label=f"{omissions.rows_are} left out")
        return
    for at, here in partial.groupby("at"):
        # The notes of points at one x take turns on either side, since the points may coincide.
        for place, (_, point) in enumerate(here.iterrows()):
            side = 1 if (place % 2 == 0) == (at < x.max() or x.min() == x.max()) else -1
            axes.annotate(omissions.covered(point["n"], point[TOTAL]), (at, point["height"]), (4 * side, 3),
                          textcoords="offset points", ha="left" if side > 0 else "right", fontsize=SIZE,
                          color=point["colour"], bbox=BACKGROUND, zorder=7)


def mark_absent(axes: Axes, points: pd.DataFrame, words: str, by: Series | None) -> None:
    absent, middle = points[points["n"] == 0], (points["height"].min() + points["height"].max()) / 2
    is_crowded = absent["at"].nunique() > MOST_NOTES // 2
    for at, here in absent.groupby("at"):
        colour = here["colour"].iloc[0] if here["colour"].nunique() == 1 else style.QUIET
        axes.axvline(at, color=colour, linestyle=":", linewidth=0.7, zorder=1, label=words if is_crowded else "_")
        axes.update_datalim([(at, 1)], updatey=False)
        axes.autoscale_view()
        if is_crowded:
            continue
        names = ", ".join(labels.in_series(name, by) for name in here["series"]) if by else ""
        names = names if len(names) <= LONGEST_NAMES else f"{len(here)} series"
        # The note keeps away from the points that other series have here.
        others = points["height"][points["at"] == at].mean()
        height, side = (0.5, "center") if np.isnan(others) else (0.98, "top") if others < middle else (0.02, "bottom")
        axes.text(at, height, f"{words}: {names}" if names else words, transform=axes.get_xaxis_transform(),
                  rotation=90, ha="center", va=side, fontsize=SIZE, color=colour, bbox=BACKGROUND | {"alpha": 1},
                  zorder=2)


def in_corner(axes: Axes, drawn: Drawn, rows: pd.DataFrame, colours: Mapping[str, str], by: Series | None,
              at_top: bool) -> None:
    """A line for each incomplete distribution of one panel, at the right edge."""
    if TOTAL not in rows:
        return
    omissions: Omissions = drawn.extra["omissions"]
    if rows[LOWER_BOUNDS].any():
        axes.plot([], [], marker=">", markersize=4, color=style.INK, **RING, label="at least")
    curves, lines = rows.drop_duplicates("series"), []
    for (_, own), is_partial in zip(curves.iterrows(), omissions.is_partial(curves)):
        said = [text for text, applies in (
            (omissions.absent, own["n"] == 0),
            (f"{omissions.covered(own['n'], max(own[TOTAL], 1))} of the {omissions.rows_are}", is_partial),
            (f"{own[LOWER_BOUNDS]} lower bound{'s' * (own[LOWER_BOUNDS] != 1)}", own[LOWER_BOUNDS]),
            (f"{own[NOT_PASSED]} did not pass", own[NOT_PASSED])) if applies]
        name = labels.in_series(own["series"], by)
        lines += [(f"{name}{': ' if name else ''}{', '.join(said)}", colours[own["series"]])] if said else []
    if len(lines) > MOST_LINES:
        lines[MOST_LINES - 1:] = [(f"{len(lines) - MOST_LINES + 1} more are incomplete", style.QUIET)]
    for place, (text, colour) in enumerate(lines):
        height = -8 * place - 2 if at_top else 8 * (len(lines) - 1 - place) + 2
        axes.annotate(text, (1, int(at_top)), (-2, height), xycoords="axes fraction", textcoords="offset points",
                      ha="right", va="top" if at_top else "bottom", fontsize=SIZE, color=colour, bbox=BACKGROUND,
                      zorder=7).set_in_layout(False)


def along_curve(axes: Axes, x: Any, y: Any, colour: str) -> None:
    """The values of a distribution that are lower bounds."""
    if len(x):
        axes.plot(x, y, marker=">", markersize=4, color=colour, **RING)


def of_cells(drawn: Drawn, numbers: list[str]) -> list[str]:
    """The texts of the cells of a heat map. `numbers` has their values, or empty texts if there is no room."""
    rows = drawn.table
    if TOTAL not in rows:
        return numbers
    omissions: Omissions = drawn.extra["omissions"]
    has_room, texts = any(numbers), []
    for number, (_, cell), is_partial in zip(numbers, rows.iterrows(), omissions.is_partial(rows)):
        text = "≥" * bool(cell[LOWER_BOUNDS]) + number + "!" * bool(cell[NOT_PASSED])
        if is_partial:
            text += f"\n{omissions.covered(cell['n'], cell[TOTAL])}" if has_room else "*"
        is_absent = np.isnan(cell["value"]) and cell[TOTAL] > 0
        texts.append(text + "×" * is_absent)
    return texts
