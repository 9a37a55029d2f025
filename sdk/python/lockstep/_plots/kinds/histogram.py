"""The share of the values in each bin. Whole numbers, such as hops, have a bin each."""

from typing import Sequence

import numpy as np
import pandas as pd
from matplotlib import ticker
from matplotlib.figure import Figure

from .. import labels, marks, shares
from ..omissions import COUNTS, Omissions
from ..results import Place
from ..spec import Quantity, Spec
from ..drawn import Drawn
from . import common

BINS, MOST_WHOLE_BINS = 40, 100


def data(spec: Spec, sources: Sequence[Place]) -> Drawn:
    table = common.load(spec, sources)
    values = common.values_of(spec, table)
    left_out = Omissions(table, spec["value"], values)
    usable = left_out.has_value
    low, high = values[usable].min(), values[usable].max()
    whole = bool((values[usable] % 1 == 0).all()) and high - low < MOST_WHOLE_BINS
    value = labels.complete(table, spec["value"])
    # A bin that is centred on 0, on 1 or on a single value would reach beyond the bounds of a share.
    bounds = value.bounds if whole or low == high else None
    whole = whole and not bounds
    edges = np.linspace(*bounds, BINS + 1) if bounds else np.arange(low - 0.5, high + 1) if whole else \
        np.geomspace(low, high, BINS + 1) if spec["value"].log and 0 < low < high else \
        np.histogram_bin_edges(values[usable], BINS)
    rows, open_bins = [], []
    for panel, series, inside in common.parts(spec, table, usable):
        own = inside & usable
        rows.append(pd.DataFrame({"panel": panel, "series": series, "from": edges[:-1], "to": edges[1:],
                                  "share": np.histogram(values[own], edges)[0] / (own.sum() or np.nan), "n": own.sum(),
                                  **dict(zip(COUNTS, left_out.counts(inside)))}))
        open_bins.append(np.histogram(values[own & left_out.bounded], edges)[0] > 0)
    return common.drawn(spec, table, pd.concat(rows, ignore_index=True), int(usable.sum()), {
        "value": value, "edges": edges, "whole": whole, "open_bins": np.concatenate(open_bins),
        "share": Quantity("share", label=f"share of {table.rows_are}", low=0, bounds=shares.SHARE)}, left_out)


def draw(figure: Figure, spec: Spec, drawn: Drawn) -> None:
    looks = common.looks(dict.fromkeys(drawn.table["series"]))
    for axes, rows in common.panels(figure, spec, drawn):
        for name, own in rows.groupby("series", sort=False):
            colour, dash, _ = looks[name]
            if own["n"].iloc[0] == 0:
                continue
            axes.stairs(own["share"], drawn.extra["edges"], color=colour, fill=True, alpha=0.2)
            axes.stairs(own["share"], drawn.extra["edges"], color=colour, linestyle=dash, linewidth=1.2,
                        label=common.legend_name(name, spec["by"]))
            bounded = own[drawn.extra["open_bins"][own.index]]
            marks.along_curve(axes, (bounded["from"] + bounded["to"]) / 2, bounded["share"], colour)
        marks.in_corner(axes, drawn, rows, {name: look[0] for name, look in looks.items()}, spec["by"], True)
    for axes in figure.axes:
        common.axis(axes, "x", drawn.extra["value"])
        common.axis(axes, "y", drawn.extra["share"])
        if drawn.extra["whole"] and not spec["value"].log:
            axes.xaxis.set_major_locator(ticker.MaxNLocator(integer=True))
            axes.set_xlim(spec["value"].low or drawn.extra["edges"][0], spec["value"].high or drawn.extra["edges"][-1])
    common.legend(figure, spec["by"])
