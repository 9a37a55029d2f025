"""Distribution functions: the share of the runs, operations or samples up to a value, or in the tail above it."""

import numpy as np
import pandas as pd

from .. import intervals, labels, marks, shares, statistics
from ...errors import BadSpec
from ..omissions import COUNTS, Omissions
from ..spec import Quantity
from . import common

SHADE_STEPS = 200  # a shade is not simplified as a line is, and would be most of an SVG


def data(spec, sources):
    table = common.load(spec, sources)
    values = common.values_of(spec, table)
    left_out = Omissions(table, spec["value"], values)
    parts, usable, bounds = [], left_out.has_value, {}
    for panel, series, inside in common.parts(spec, table, usable):
        rows = inside & usable
        x, share = statistics.ecdf(values[rows], tail=spec["tail"]) if rows.any() else np.full((2, 1), np.nan)
        low, high = intervals.of_share(share, max(rows.sum(), 1))
        bounds[panel, series] = np.unique(values[rows & left_out.bounded])
        if table.is_sampled():  # the samples of a run are not independent
            low = high = np.full(len(x), np.nan)
        parts.append(pd.DataFrame({"panel": panel, "series": series, "x": x, "share": share, "n": rows.sum(),
                                   "low": low.round(6), "high": high.round(6),
                                   **dict(zip(COUNTS, left_out.counts(inside)))}))
    whole = pd.concat(parts, ignore_index=True)
    known = list(dict.fromkeys(whole["series"]))
    for name in spec["published"]:
        if name not in known:
            raise BadSpec(f"{spec.file}: published.{name}: no series has this name; "
                          f"there are {', '.join(known)}")
    drawn = common.drawn(spec, table, whole, int(usable.sum()),
                         {"value": labels.complete(table, spec["value"]), "bounds": bounds}, left_out)
    drawn.extra["share"] = Quantity("share", label=f"share of {table.rows_are}{' above' * spec['tail']}",
                                    log=spec["tail"], low=None if spec["tail"] else 0, high=1, bounds=shares.SHARE)
    drawn.extra["shaded"] = spec["bars"] == "interval" and not table.is_sampled() and not spec["tail"]
    if drawn.extra["shaded"]:
        drawn.caption += ". Shaded: 95 % interval of each share"
    return drawn


def draw(figure, spec, drawn):
    looks = common.looks(dict.fromkeys(drawn.table["series"]))
    for axes, rows in common.panels(figure, spec, drawn):
        for name, own in rows.groupby("series", sort=False):
            colour, dash, _ = looks[name]
            x = np.concatenate([own["x"].iloc[:1], own["x"]])
            share = np.concatenate([[0.0], own["share"]])
            axes.step(x, 1 - share if spec["tail"] else share, where="post", color=colour, linestyle=dash,
                      label=common.legend_name(name, spec["by"]))
            bounds = drawn.extra["bounds"][own["panel"].iloc[0] if "panel" in own else "", name]
            below = np.interp(bounds, own["x"], own["share"])
            # In a tail, the highest value has the share 0, which a logarithmic axis does not show.
            marks.along_curve(axes, bounds, 1 - below + 1 / max(own["n"].iloc[0], 1) if spec["tail"] else below, colour)
            if drawn.extra["shaded"] and own["n"].iloc[0] > 0:
                few = own.groupby(np.ceil(own["share"] * SHADE_STEPS)).tail(1)
                axes.fill_between(few["x"], few["low"], few["high"], step="post", color=colour, alpha=0.18, linewidth=0)
            for at, published in spec["published"].get(name, []):
                axes.plot(at, published, "o", color=colour, markerfacecolor="white", zorder=4)
        marks.in_corner(axes, drawn, rows, {name: look[0] for name, look in looks.items()}, spec["by"], spec["tail"])
    if spec["published"]:
        axes.plot([], [], "o", color="#666666", markerfacecolor="white", label=spec["published_label"])
    for axes in figure.axes:
        common.axis(axes, "x", drawn.extra["value"])
        common.axis(axes, "y", drawn.extra["share"])
    if not spec["value"].log and spec["value"].low is None:
        axes.set_xlim(left=max(0, axes.get_xlim()[0]) if drawn.table["x"].min() >= 0 else None)
    common.legend(figure, spec["by"])
