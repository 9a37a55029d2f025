"""Latency against throughput: a point for each load, with intervals in both directions."""

import math
from typing import Sequence

import numpy as np
import pandas as pd
from matplotlib import ticker
from matplotlib.figure import Figure

from .. import intervals, labels, marks, results, rules, shares, tables
from ...errors import BadSpec
from ..._internal.installation import COMMAND
from ..omissions import COUNTS, TOTAL, Omissions
from ..spec import Quantity, Spec
from ..drawn import Drawn
from . import common

LOADS = ("workload.clients", "workload.pipeline", "workload.rate")
COLUMNS = ["panel", "series", "load", "n", "throughput", "throughput_low", "throughput_high", "latency", "low", "high"]


def load_axis(file: results.TableFile) -> str:
    found = [axis for axis in file.axes if axis in LOADS]
    if not found:
        raise BadSpec(f"{file.path}: has none of the axes {', '.join(LOADS)}; name the column as \"load\" in a plot "
                      f"spec, or use {COMMAND} saturate")
    return found[-1]


def refuse_violations(table: tables.Table) -> None:
    """The speed of a protocol that gives wrong answers is no result."""
    if table.of_runs and (violated := int((table.frame["verdict"] == "violated").sum())):
        raise BadSpec(f"{table.files[0].path}: {violated} of the {len(table.frame)} runs to plot violated an invariant "
                      "or assertion; see the column 'broke', and correct the protocol or the scenario")


def data(spec: Spec, sources: Sequence[results.Place]) -> Drawn:
    files = [file for _, file in results.named_tables(sources)]
    if spec["load"] is None:
        spec = spec.changed(load=Quantity(load_axis(files[0])))
    broke = ["broke"] if all("broke" in file.header for file in files) else []
    wanted = [spec["throughput"].column, spec["value"].column, *broke, *spec.axes(), *spec["where"]]
    table = tables.where(tables.read(sources, wanted), spec["where"], spec.file)
    refuse_violations(table)
    load, throughput = tables.numbers(table, spec["load"]), tables.numbers(table, spec["throughput"])
    latency = common.values_of(spec, table)
    # A run in which nothing succeeded has no latency, but its throughput of 0 belongs in the mean.
    usable = ~np.isnan(load) & ~np.isnan(throughput)
    left_out = Omissions(table, spec["value"], np.where(usable, latency, np.nan))
    rows, with_throughput = [], []
    for panel, series, own in common.parts(spec, table, usable, ~np.isnan(load)):
        for level in np.unique(load[own]):
            here = own & (load == level)
            speeds, waits = throughput[here & usable], latency[here & left_out.has_value]
            rows.append([panel, series, level, len(waits), speeds.mean() if len(speeds) else math.nan,
                         *np.maximum(intervals.of_mean(speeds), 0), waits.mean() if len(waits) else math.nan,
                         *(common.mean_interval(table, spec["value"], waits) if len(waits) else intervals.UNKNOWN),
                         *left_out.counts(here)])
            with_throughput.append(len(speeds))
    shown = {key: labels.complete(table, spec[key]) for key in ("throughput", "value")}
    whole = shares.clipped(common.open_above(pd.DataFrame(rows, columns=COLUMNS + COUNTS)),
                           shown["value"], "low", "high")
    whole = shares.clipped(whole, shown["throughput"], "throughput_low", "throughput_high")
    drawn = common.drawn(spec, table, whole, int(left_out.has_value.sum()), shown, left_out)
    # The column n counts the runs with a throughput, and the marks count those that also have a latency.
    drawn.table["n"] = with_throughput
    if TOTAL in drawn.table:
        drawn.table["n_latency"] = whole["n"]
    if lost := [f"{level:g}" for level in whole["load"][whole["throughput"].isna()].unique()]:
        drawn.caption += f"; no throughput at the load {', '.join(lost)}"
    if broke and (expected := int(rules.broken(table.frame["broke"], (), files[0].path).sum())):
        drawn.caption += f"; {expected} runs violated an invariant, which their scenario allows"
    drawn.caption += (f". Points: mean for each value of {labels.unescaped(labels.with_unit(spec['load'].column))}"
                      f"{common.said_of_intervals(whole)}")
    return drawn


def draw(figure: Figure, spec: Spec, drawn: Drawn) -> None:
    looks = common.curve_looks(drawn)
    for axes, rows in common.panels(figure, spec, drawn):
        for name, own in rows.groupby("series", sort=False):
            colour = looks[name]["color"]
            common.bars(axes, own["throughput"], own["low"], marks.upper_ends(own, "latency"), color=colour)
            common.bars(axes, own["latency"], own["throughput_low"], own["throughput_high"], across=True, color=colour)
            axes.plot(own["throughput"], own["latency"], **({"markersize": 3} | looks[name]),
                      label=common.legend_name(name, spec["by"]))
        marks.at_points(axes, drawn, rows.assign(n=rows.get("n_latency")), rows["throughput"], rows["latency"],
                        {name: look["color"] for name, look in looks.items()}, spec["by"])
    for axes in figure.axes:
        axes.xaxis.set_major_locator(ticker.MaxNLocator(4, steps=[1, 2, 2.5, 5, 10]))
        common.axis(axes, "x", drawn.extra["throughput"])
        common.axis(axes, "y", drawn.extra["value"])
    common.legend(figure, spec["by"])
