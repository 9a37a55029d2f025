"""Throughput and latency of one run over time, with what was broken shaded."""

import numpy as np
import pandas as pd

from .. import operations, run_folder, statistics, style, ticks
from ...errors import BadSpec, NoInput
from ..spec import Spec
from ..drawn import Drawn
from . import clients
from .common import legend

TIME = "time since start (s)"
LANE_INCHES = 0.135
SHADES = {"cut": (style.COLOURS[1], "links cut"), "down": (style.COLOURS[6], "a node down"),
          "paused": (style.COLOURS[3], "a node paused"), "weather": (style.COLOURS[4], "slow or lossy")}


def one_run(spec, sources):
    if len(sources) != 1:
        raise BadSpec(f"{spec.file or spec.kind}: {len(sources)} results for one run; name one folder")
    return run_folder.RunFolder(sources[0])


def data(spec, sources):
    run = one_run(spec, sources)
    made = operations.of(run)
    if not len(made.asked):
        raise NoInput(f"{run.path}: no operations; draw \"kind\": \"roles\" of a run without clients")
    width = spec["window"] or nice(run.end / 60)
    table = windows_of(made, width, run.end)
    faults = run.faults()
    spans, instants = run_folder.troubles(faults, run.end)
    counts = {what: int((made.outcome == what).sum()) for what in ("ok", "fail", "unknown")}
    caption = (f"1 run, seed {run.seed}, verdict {run.verdict}; {counts['ok']} operations ok, {counts['fail']} failed, "
               f"{counts['unknown']} unknown. Windows of {width:g} s, latency by the request{dotted(instants)}")
    lanes, said = clients.lanes(run, faults, made, table["from_s"].to_numpy())
    if not (any(map(clients.troubled, lanes)) if spec["clients"] is None else spec["clients"]):
        lanes, said = [], ""
    table = table.join(pd.DataFrame({lane.name: np.take(clients.STATES, lane.states) for lane in lanes}))
    return Drawn(table, caption + said,
                 {"spans": spans, "instants": instants, "end": run.end, "width": width, "lanes": lanes})


def windows_of(made, width, end):
    """Counts by when operations ended (unknown ones: were asked for), latencies by when they were asked for."""
    begins, ok = statistics.windows(made.ended[made.outcome == "ok"], width, end)
    _, failed = statistics.windows(made.ended[made.outcome == "fail"], width, end)
    _, unknown = statistics.windows(made.asked[made.outcome == "unknown"], width, end)
    known = ~np.isnan(made.took)
    _, _, p50, p99 = statistics.windows(made.asked[known], width, end, made.took[known])
    table = {"from_s": begins, "operations_ok": ok, "operations_failed": failed, "operations_unknown": unknown,
             "ok_per_s": ok / np.minimum(width, end - begins).clip(min=1e-9)}
    for name, values in (("p50", p50), ("p99", p99)):
        table[f"latency_{name}_ms"] = np.where(np.isinf(values), np.nan, values)
        table[f"latency_{name}_open"] = np.isinf(values).astype(int)
    return pd.DataFrame(table)


def dotted(instants):
    return "; dotted: clocks, orders, damage" if instants else ""


def nice(width, least=0.1):
    """The next of 0.1, 0.2, 0.5, 1, 2, 5, … s."""
    ten = 10 ** np.floor(np.log10(max(width, least)))
    return float(next(step * ten for step in (1, 2, 5, 10) if step * ten >= width * (1 - 1e-9) or step == 10))


def heights(spec: Spec, drawn: Drawn) -> list[float]:
    """Of throughput, latency and the lanes, in inches."""
    lanes = len(drawn.extra["lanes"])
    return ([1.15, 1.5] if spec["size"] == "page" else [0.85, 1.1]) + ([LANE_INCHES * lanes] if lanes else [])


def height(spec, drawn, width):
    return 0.4 + sum(inches + 0.12 for inches in heights(spec, drawn))


def draw(figure, spec, drawn):
    ratios = heights(spec, drawn)
    above, below, *lanes = figure.subplots(len(ratios), 1, sharex=True, height_ratios=ratios)
    if lanes:
        clients.draw(lanes[0], drawn.extra["lanes"], drawn.extra["width"])
    table = drawn.table
    middle = table["from_s"] + drawn.extra["width"] / 2
    above.stairs(table["ok_per_s"], [*table["from_s"], drawn.extra["end"]], baseline=None,
                 color=style.COLOURS[0])
    above.set_ylabel("throughput\n(ok per s)")
    above.set_ylim(bottom=0)
    looks = {"p50": (style.COLOURS[0], style.DASHES[0]), "p99": (style.COLOURS[2], style.DASHES[1])}
    for name, (colour, dash) in looks.items():
        below.plot(middle, table[f"latency_{name}_ms"], color=colour, linestyle=dash, label=name)
    if spec["log"]:
        below.set_yscale("log")
    else:
        below.set_ylim(bottom=0)
    ticks.cover(above, "y", 0)
    ticks.cover(below, "y", None if spec["log"] else 0)
    below.set_ylabel("latency (ms)")
    figure.axes[-1].set_xlabel(TIME)
    below.set_xlim(0, drawn.extra["end"])
    for name, (colour, _) in looks.items():
        mark_open(below, middle[table[f"latency_{name}_open"] == 1], name, colour)
    shade((above, below), drawn.extra)
    legend(figure)


def mark_open(axes, at, name, colour):
    """At the upper edge: so much of what was asked for then never had a good answer."""
    if len(at):
        axes.plot(at, np.ones(len(at)), "^", color=colour, markersize=3.5, markerfacecolor="white" if name == "p99" else
                  colour, transform=axes.get_xaxis_transform(), clip_on=False, linestyle="none",
                  label=f"{name} open: no good answer", zorder=5 if name == "p50" else 4)


def shade(panels, extra):
    named = set()
    for what, begun, until in extra["spans"]:
        colour, label = SHADES[what]
        for axes in panels:
            axes.axvspan(begun, until, color=colour, alpha=0.15, linewidth=0, zorder=0,
                         label="" if what in named else label)
        named.add(what)
    for _, at in extra["instants"]:
        for axes in panels:
            axes.axvline(at, color=style.QUIET, linewidth=0.7, linestyle=":", zorder=0)
