"""Distribution functions: what share of the runs has at most so much."""

import numpy as np
import pandas as pd

from .. import intervals, labels, statistics
from ...errors import BadSpec
from ..spec import Quantity
from . import common

SHADE_STEPS = 200  # a shade is not simplified as a line is, and would be most of an SVG


def data(spec, sources):
    table = common.load(spec, sources)
    values = common.values_of(spec, table)
    parts, usable = [], ~np.isnan(values)
    for panel, series, rows in common.parts(spec, table, usable):
        x, share = statistics.ecdf(values[rows])
        low, high = intervals.of_share(share, rows.sum())
        parts.append(pd.DataFrame({"panel": panel, "series": series, "x": x, "share": share, "n": rows.sum(),
                                   "low": low.round(6), "high": high.round(6)}))
    whole = pd.concat(parts, ignore_index=True)
    known = list(dict.fromkeys(whole["series"]))
    for name in spec["published"]:
        if name not in known:
            raise BadSpec(f"{spec.file}: published.{name}: no series has this name; "
                          f"there are {', '.join(known)}")
    drawn = common.drawn(spec, table, whole, int(usable.sum()), {"value": labels.complete(table, spec["value"])})
    if spec["bars"] == "interval":
        drawn.caption += ". Shaded: 95 % interval of each share"
    return drawn


def draw(figure, spec, drawn):
    looks = common.looks(dict.fromkeys(drawn.table["series"]))
    for axes, rows in common.panels(figure, spec, drawn):
        for name, own in rows.groupby("series", sort=False):
            colour, dash, _ = looks[name]
            x = np.concatenate([own["x"].iloc[:1], own["x"]])
            share = np.concatenate([[0.0], own["share"]])
            axes.step(x, share, where="post", color=colour, linestyle=dash, label=common.legend_name(name, spec["by"]))
            if spec["bars"] == "interval":
                few = own.groupby(np.ceil(own["share"] * SHADE_STEPS)).tail(1)
                axes.fill_between(few["x"], few["low"], few["high"], step="post", color=colour, alpha=0.18, linewidth=0)
            for at, published in spec["published"].get(name, []):
                axes.plot(at, published, "o", color=colour, markerfacecolor="white", zorder=4)
    if spec["published"]:
        axes.plot([], [], "o", color="#666666", markerfacecolor="white", label="published")
    for axes in figure.axes:
        common.axis(axes, "x", drawn.extra["value"])
        common.axis(axes, "y", Quantity("share", label="share of runs", low=0, high=1.02))
    if not spec["value"].log and spec["value"].low is None:
        axes.set_xlim(left=max(0, axes.get_xlim()[0]) if drawn.table["x"].min() >= 0 else None)
    common.legend(figure, spec["by"])
