"""One box or violin for each value of a column: quartiles, 5 to 95 %, mean."""

import numpy as np
import pandas as pd
from matplotlib.axes import Axes

from .. import labels, marks, shares, statistics, style
from ...errors import BadSpec
from ..omissions import COUNTS, Omissions
from ..spec import Spec
from ..drawn import Drawn
from . import common

AT = (0.05, 0.25, 0.5, 0.75, 0.95)
QUANTILES = [f"q{q}" for q in AT]
SLICES = 60


def data(spec, sources):
    table = common.load(spec, sources)
    values = common.values_of(spec, table)
    value = labels.complete(table, spec["value"])
    rows, shapes = [], {}
    left_out = Omissions(table, spec["value"], values)
    for panel, shown, inside in common.parts(spec, table, left_out.has_value):
        mask = inside & left_out.has_value
        own = values[mask]
        if not len(own):
            rows.append([panel, shown, 0, *[np.nan] * (len(AT) + 3), *left_out.counts(inside)])
            continue
        if spec["style"] == "violin":
            at, wide = shape(own)
            shapes[len(rows)] = at.clip(*value.bounds) if value.bounds else at, wide
        rows.append([panel, shown, len(own), own.mean(), *statistics.quantiles(own, AT),
                     *common.interval(table, spec["value"], table.by_run(values)[mask], "mean"),
                     *left_out.counts(inside)])
    whole = common.open_above(pd.DataFrame(rows, columns=["panel", "box", "n", "mean", *QUANTILES, "low", "high",
                                                          *COUNTS]))
    for name in spec["published"]:
        if name not in set(whole["box"]):
            raise BadSpec(f"{spec.file}: published.{name}: no box has this name; "
                          f"there are {', '.join(whole['box'])}")
    whiskers = "Violin: 1 to 99 %; box: quartiles" if shapes else "Box: quartiles; whiskers: 5 to 95 %"
    drawn = common.drawn(spec, table, shares.clipped(whole, value, "low", "high"), whole["n"].sum(),
                         {"shapes": shapes, "value": value}, left_out)
    bars = common.said_of_intervals(whole) if spec["bars"] == "interval" else ""
    drawn.caption += f". {whiskers}; dot: mean{bars}"
    return drawn


def shape(values):
    """Height of the histogram over the middle 98 %, and the middles of its slices; 1 is the widest."""
    low, high = statistics.quantiles(values, (0.01, 0.99))
    if low == high:
        low, high = low - 0.5, high + 0.5
    heights, edges = np.histogram(values, SLICES, (low, high))
    smooth = np.convolve(heights, [0.25, 0.5, 0.25], "same")
    return (edges[:-1] + edges[1:]) / 2, smooth / max(smooth.max(), 1)


def draw(figure, spec, drawn):
    names = list(dict.fromkeys(drawn.table["box"]))
    for axes, boxes in common.panels(figure, spec, drawn):
        draw_boxes(axes, spec, drawn, boxes, names)
        marks.at_points(axes, drawn, boxes, boxes["box"].map(names.index), boxes["mean"])
    for axes in figure.axes:
        common.name_places(axes, [labels.in_series(name, spec["by"]) for name in names])
        axes.set_xlabel(spec["by"].label or labels.of_series(spec["by"]))
        common.axis(axes, "y", drawn.extra["value"])
    common.legend(figure)


def draw_boxes(axes: Axes, spec: Spec, drawn: Drawn, boxes: pd.DataFrame, names: list[str]) -> None:
    upper_ends = marks.upper_ends(boxes, "mean")
    for number, row in boxes[boxes["n"] > 0].iterrows():
        place = names.index(row.box)
        low, first, median, third, high = row[QUANTILES]
        colour = style.COLOURS[0]
        if number in drawn.extra["shapes"]:
            at, wide = drawn.extra["shapes"][number]
            axes.fill_betweenx(at, place - 0.4 * wide, place + 0.4 * wide, color=colour, alpha=0.3,
                               linewidth=0)
            width = 0.06
        else:
            axes.plot([place, place], [low, first], color=colour, linewidth=1)
            axes.plot([place, place], [third, high], color=colour, linewidth=1)
            width = 0.28
        axes.fill_between([place - width, place + width], first, third, facecolor="white",
                          edgecolor=colour, linewidth=1, zorder=3)
        axes.plot([place - width, place + width], [median] * 2, color=colour, linewidth=2, zorder=4,
                  solid_capstyle="butt")
        axes.plot(place, row["mean"], "o", color=style.INK, markersize=2.5, zorder=5)
        if spec["bars"] == "interval":
            common.bars(axes, [place], [row.low], [upper_ends[number]], color=style.INK, zorder=5)
        for published in spec["published"].get(row.box, []):
            axes.plot(place, published, "D", color=style.COLOURS[1], markersize=4,
                      markerfacecolor="white", zorder=6)
    if spec["published"]:
        axes.plot([], [], "D", color=style.COLOURS[1], markerfacecolor="white", label=spec["published_label"])
