"""Messages of one run over time, by their kind: what there is to see of a run without clients and leaders."""

from typing import Sequence

import pandas as pd
from matplotlib.figure import Figure

from .. import run_folder, statistics, style, tables, ticks, units
from ...errors import NoInput
from ..results import Place
from ..spec import Spec
from ..drawn import Drawn
from . import common, over_time

MOST_KINDS = 6


def data(spec: Spec, sources: Sequence[Place]) -> Drawn:
    run = over_time.one_run(spec, sources)
    sent = pd.DataFrame(run.messages(), columns=["at", "kind"])
    if sent.empty:
        raise NoInput(f"{run.path / 'trace.ndjson'}: no message was sent; name another run")
    often = sent.groupby("kind").size().sort_values(ascending=False, kind="stable").index[:MOST_KINDS]
    sent["kind"] = sent["kind"].where(sent["kind"].isin(often), "others")
    width = spec["window"] or over_time.nice(sent["at"].max() / 60, least=0.001)
    end = sent["at"].max() + width
    table = {}
    for kind, own in sent.groupby("kind", sort=False):
        # A nanosecond later: what is sent on the edge of a window is not rounded into the one before.
        table["from_s"], table[kind] = statistics.windows(own["at"] + 1e-9, width, end)
    spans, instants = run_folder.troubles(run.faults(), run.end)
    part = "" if run.manifest.get("trace_complete", True) else ", of the steps that the trace kept (--trace-steps)"
    caption = (f"1 run, seed {run.seed}, verdict {run.verdict}; {tables.count(len(sent))} messages{part}. "
               f"Windows of {width:g} s, up to the last message{over_time.dotted(instants)}")
    return Drawn(pd.DataFrame(table), caption, {"spans": spans, "instants": instants, "width": width})


def height(spec: Spec, drawn: Drawn, width: float) -> float:
    return 2.2


def draw(figure: Figure, spec: Spec, drawn: Drawn) -> None:
    axes = figure.subplots()
    edges = [*drawn.table["from_s"], len(drawn.table) * drawn.extra["width"]]
    for kind, (colour, dash, _) in zip(drawn.table.columns[1:], style.series_looks()):
        axes.stairs(drawn.table[kind], edges, color=colour, linestyle=dash, linewidth=1.2,
                    label=common.legend_name(units.of_identifier(kind)))
    axes.set(xlim=(0, edges[-1]), xlabel=over_time.TIME, ylabel="messages sent in a window",
             yscale="log" if spec["log"] else "linear")
    ticks.cover(axes, "y")
    over_time.shade((axes,), drawn.extra)
    common.legend(figure)
