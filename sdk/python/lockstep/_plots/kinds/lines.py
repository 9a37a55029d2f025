"""A statistic of a value along x, a line for each series, with closed forms beside it."""

import numpy as np

from .. import intervals, statistics, style
from ...errors import BadSpec
from . import common
from .along import aside, name_axes, points

CURVE_POINTS = 200


def data(spec, sources):
    table = common.load(spec, sources)

    def measure(own: intervals.Numbers) -> list[float]:
        middle = statistics.STATISTICS[spec["statistic"]](own)
        if spec["bars"] != "interval":
            return [middle, *ends(own, middle, spec["bars"])]
        if spec["statistic"] == "median":
            return [middle, *intervals.of_median(own)]
        return [middle, *common.mean_interval(table, spec["value"], own)]

    drawn = points(spec, table, ["y", "low", "high"], measure)
    said = {"none": "", "standard_error": "; bars: one standard error", "quartiles": "; bars: quartiles",
            "interval": common.said_of_intervals(drawn.table["low"])}[spec["bars"]]
    share = spec["value"].is_yes_or_no() and spec["statistic"] == "mean"
    drawn.caption += f". Points: {'share' if share else spec['statistic']}{said}"
    if spec["curves"] and drawn.extra["x"].names:
        raise BadSpec(f"{spec.file}: curves: {spec['x'].column} has names, not numbers; leave the curves out")
    drawn.extra["curves"] = [(label, *along(form, drawn.table["x"], spec["x"].log))
                             for _, form, label in spec["curves"]]
    return drawn


def ends(values, middle, bars):
    if bars == "standard_error":
        return middle - statistics.standard_error(values), middle + statistics.standard_error(values)
    return tuple(statistics.quantiles(values, (0.25, 0.75))) if bars == "quartiles" else (middle, middle)


def along(form, x, log):
    """The closed form over the range of x; at whole numbers where x has no others."""
    low, high = x.min(), x.max()
    if (x == x.round()).all():
        at = np.unique(np.geomspace(max(low, 1), high, CURVE_POINTS).round() if log
                       else np.linspace(low, high, CURVE_POINTS).round())
        return at, np.array([float(form(int(v))) for v in at])
    at = np.geomspace(low, high, CURVE_POINTS) if log else np.linspace(low, high, CURVE_POINTS)
    return at, np.array([float(form(v)) for v in at])


def draw(figure, spec, drawn):
    looks, curves = common.looks(dict.fromkeys(drawn.table["series"])), drawn.extra["curves"]
    joined = drawn.extra["x"].ordered and not curves
    for axes, rows in common.panels(figure, spec, drawn):
        for (label, at, y), dash in zip(curves, style.DASHES * 3):
            axes.plot(at, y, color=style.QUIET, linestyle=dash, linewidth=0.9, label=label, zorder=2)
        for name, own in rows.groupby("series", sort=False):
            (colour, dash, marker), at = looks[name], drawn.extra["at"][own.index] + aside(drawn, name)
            common.bars(axes, at, own["low"], own["high"], color=colour)
            axes.plot(at, own["y"], color=colour, linestyle=dash if joined else "none", marker=marker,
                      label=common.legend_name(name, spec["by"]) or (drawn.extra["value"].label if curves else ""),
                      zorder=3)
    for axes in figure.axes:
        name_axes(axes, drawn)
    common.legend(figure, spec["by"])
