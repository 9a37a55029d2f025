"""What lines and bands share: the rows of a table as points along x, a set of them for each panel and series."""

from typing import Any, Callable, Sequence

import numpy as np
import pandas as pd
from matplotlib import ticker
from matplotlib.axes import Axes

from .. import labels, marks, places, shares, tables
from ...errors import BadSpec
from ..omissions import COUNTS, Omissions
from ..spec import Spec
from ..drawn import Drawn
from . import common

MOST_TICKS, TICKS_PER_INCH = 10, 3


def points(spec: Spec, table: tables.Table, columns: list[str],
           measure: Callable[["pd.Series[float]"], Sequence[float]]) -> Drawn:
    """A row a point: series, x, n, and as `columns` what `measure` makes of its values."""
    x, values = places.of(table, spec["x"], spec.kind == "bar"), common.values_of(spec, table)
    if spec.kind == "bar" and not x.names:
        raise BadSpec(f"{spec.file}: x: bars stand side by side, for at most {places.MOST_NAMES} values; leave out "
                      "log, subtract, divide and above, or use the kind lines")
    left_out, placed = Omissions(table, spec["value"], values), ~np.isnan(x.at)
    usable = placed & left_out.has_value
    rows, at, by_run = [], [], table.by_run(values)
    for panel, series, own in common.parts(spec, table, usable, placed):
        for place, inside in pd.Series(np.flatnonzero(own)).groupby(x.at[own]):
            here = by_run.iloc[inside.to_numpy()].dropna()
            rows.append([panel, series, x.names[int(place)] if x.names else place, len(here),
                         *(measure(here) if len(here) else [np.nan] * len(columns)),
                         *left_out.counts(inside.to_numpy())])
            at.append(place)
    value = labels.complete(table, spec["value"])
    whole = pd.DataFrame(rows, columns=["panel", "series", "x", "n", *columns, *COUNTS])
    return common.drawn(spec, table, common.open_above(shares.clipped(whole, value, "low", "high")), int(usable.sum()),
                        {"x": x, "at": pd.Series(at), "value": value}, left_out)


def aside(drawn: Drawn, series: str) -> float:
    """How far beside a name or range the points of a series stand, so that no bar hides another."""
    names, x = list(dict.fromkeys(drawn.table["series"])), drawn.extra["x"]
    step = min(0.07 if x.ordered else 0.15, 0.6 / len(names)) if x.names else 0
    return step * (names.index(series) - (len(names) - 1) / 2)


def mark_points(axes: Axes, spec: Spec, drawn: Drawn, rows: pd.DataFrame, middle: str,
                looks: dict[str, dict[str, Any]]) -> None:
    beside = rows["series"].map({name: aside(drawn, name) for name in looks}).where(rows["n"] > 0, 0)
    marks.at_points(axes, drawn, rows, drawn.extra["at"][rows.index] + beside, rows[middle],
                    {name: look["color"] for name, look in looks.items()}, spec["by"])


def name_axes(axes: Axes, drawn: Drawn) -> None:
    x, at = drawn.extra["x"], np.unique(drawn.extra["at"])
    most = min(MOST_TICKS, int(TICKS_PER_INCH * axes.figure.get_figwidth()))
    if x.ticks:
        common.name_places(axes, x.ticks)
    elif not x.quantity.log and (at == at.round()).all():
        # There are no 3.5 nodes.
        few = len(at) <= most and (np.diff(at) >= np.ptp(at) / most).all()
        axes.xaxis.set_major_locator(ticker.FixedLocator(at) if few else
                                     ticker.MaxNLocator("auto", integer=True, steps=[1, 2, 5, 10]))
    if drawn.extra["value"].is_yes_or_no() and not drawn.extra["value"].log:
        axes.update_datalim([(at[0], 0)])
        axes.autoscale_view()
    common.axis(axes, "x", x.quantity)
    if x.quantity.log and at[0] > 0 and 2 < len(at) <= most and x.quantity.low is x.quantity.high is None and \
            (np.diff(np.log(at)) >= np.ptp(np.log(at)) / (most + 1)).all():
        axes.xaxis.set_major_locator(ticker.FixedLocator(at))
        axes.xaxis.set_minor_locator(ticker.NullLocator())
        margin = (at[-1] / at[0]) ** 0.05
        axes.set_xlim(at[0] / margin, at[-1] * margin)
        shares.confine(axes, "x", x.quantity)
    common.axis(axes, "y", drawn.extra["value"])
