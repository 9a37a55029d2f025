"""Ticks with plain numbers, of which the first and the last enclose the data."""

import math

import numpy as np
from matplotlib import ticker
from matplotlib.axes import Axes

from . import style, tables
from .intervals import Numbers

BARS = "_error bars"  # the label of such a line, which no legend shows
SLACK = 0.1  # so far may the data pass the last tick, in steps between ticks


def plain(value: float, _: object = None) -> str:
    if value >= 10_000:
        return str(tables.count(round(value)))
    return np.format_float_positional(value, 6, fractional=False, trim="-")


def logarithmic(low: float, high: float) -> Numbers:
    if high / low < 4:
        even = ticker.MaxNLocator(5, steps=[1, 2, 5, 10]).tick_values(low / 1.001, high * 1.001)
        if even[0] > 0:
            return np.asarray(even)
    first, last = math.floor(math.log10(low)) - 1, math.ceil(math.log10(high)) + 1
    if high / low < 300:
        return np.outer(10.0 ** np.arange(first, last + 1), [1, 2, 5]).ravel()
    stride = 1 + (last - first - 3) // 7
    return 10.0 ** np.arange(first - first % stride, last + stride, stride)


def enclosing(ticks: Numbers, low: float, high: float, is_log: bool = False) -> Numbers:
    at, low, high = (np.log(ticks), math.log(low), math.log(high)) if is_log else (ticks, low, high)
    slack = SLACK * np.diff(at)
    return np.asarray(ticks[np.append(True, at[:-1] + slack < high) & np.append(at[1:] - slack > low, True)])


def cover(axes: Axes, which: str, start: float | None = None, end: float | None = None) -> None:
    """Call it when all panels are drawn. `start` and `end` are the limits that must stay."""
    axis, is_log = getattr(axes, f"{which}axis"), getattr(axes, f"get_{which}scale")() == "log"
    shared = [getattr(one, f"{which}axis") for one in getattr(axes, f"get_shared_{which}_axes")().get_siblings(axes)]
    low = min(own.get_minpos() if is_log else min(own.get_data_interval()) for own in shared)
    high = max(own.get_data_interval()[1] for own in shared)
    low, high = low if start is None else start, high if end is None else end
    locator, limits = axis.get_major_locator(), tuple(axis.get_view_interval())
    if is_log:
        axis.set_major_formatter(ticker.FuncFormatter(plain))
        axis.set_minor_formatter(ticker.NullFormatter())
    if is_log and 0 < low <= high < math.inf:
        ticks = enclosing(logarithmic(low, high), low, high, True)
        axis.set_major_locator(ticker.FixedLocator(ticks))
        limits = (min(limits[0], ticks[0]), max(limits[1], ticks[-1]))
    elif isinstance(locator, ticker.MaxNLocator) and high - low > 1e-9 * abs(high):
        ticks = locator.tick_values(low, high)
        axis.set_major_locator(ticker.MultipleLocator(ticks[1] - ticks[0]))
        ticks = enclosing(ticks, low, high)
        limits = (min(limits[0], ticks[0]), max(limits[1], ticks[-1]))
    getattr(axes, f"set_{which}lim")(limits[0] if start is None else start, limits[1] if end is None else end)
    if is_log and which == "y":
        mark_unbounded(axes)


def mark_unbounded(axes: Axes) -> None:
    """A logarithmic axis cannot show that an interval reaches 0, so such a bar ends in an arrowhead.

    A point at 0 gets an arrowhead too, or it would vanish if it has no bar.
    """
    for line in [line for line in axes.lines if line.get_label() == BARS or line.get_marker() in style.MARKERS and
                 line.get_transform() is axes.transData]:
        at = np.asarray(line.get_xdata(), dtype=float)[np.asarray(line.get_ydata(), dtype=float) <= 0]
        axes.plot(at, np.full(len(at), 0.015), "v", color=line.get_color(), markersize=3.5, scalex=False,
                  transform=axes.get_xaxis_transform())
