"""A sweep with the awkward cases of shares and names, and the figures that are drawn of it."""

import itertools
import json
import pathlib
from typing import Any

from matplotlib.figure import Figure
from matplotlib.text import Text

from plots import kinds, output, spec

# The keys of each kind of figure for tables, apart from the value.
KINDS: dict[str, dict[str, Any]] = {
    "lines": {"x": "workload.clients", "by": "network.loss"}, "bar": {"x": "network.loss"},
    "bands": {"x": "workload.clients"}, "box": {"by": "network.loss"}, "ecdf": {"by": "network.loss"},
    "histogram": {"by": "network.loss"}, "saturation": {"by": "network.loss"},
    "heat": {"rows": "network.loss", "columns": "workload.clients"}}


def sweep(folder: pathlib.Path) -> pathlib.Path:
    """`availability` is 0 or 1 in some runs and scatters widely. `disk_utilisation` is always 1."""
    rows = ["run,point,network.loss,config.election_timeout,workload.value_bytes,workload.clients,seed,verdict,broke,"
            "digest,availability,disk_utilisation,latency_p999_ms,window_throughput_per_s"]
    points = itertools.product(("0/100", "5/100"), ("150..300 ms", "1..2 s"), (10, 20), (1, 2))
    for point, (loss, timeout, size, clients) in enumerate(points):
        shares = (1, 1, 0.4) if loss == "0/100" else (0, 0, 0.7)
        rows += [f"0,{point},{loss},{timeout},{size},{clients},{seed},pass,,d,{share},1,{seed + 1},{9 * clients + seed}"
                 for seed, share in enumerate(shares)]
    (folder / "runs.csv").write_text("\n".join(rows) + "\n")
    (folder / "manifest.json").write_text(json.dumps({"protocol": "raft", "scenario_file": "x.json"}))
    return folder / "runs.csv"


def data_of(keys: dict[str, Any], *sources: Any) -> tuple[Any, Any]:
    found = spec.read("", keys)
    return found, kinds.module(found.kind).data(found, list(sources))


def figure_of(keys: dict[str, Any], *sources: Any) -> tuple[Figure, Any]:
    found, drawn = data_of(keys, *sources)
    return output.figure(found, drawn, kinds.module(found.kind)), drawn


def ticks_of(axis: Any) -> list[Any]:
    """The ticks that are drawn. A locator returns some beyond the limits too."""
    return list(axis._update_ticks())


def texts_of(made: Figure) -> list[Text]:
    found = [*made.texts, *(text for legend in made.legends for text in (legend.get_title(), *legend.get_texts()))]
    for axes in made.axes:
        found += [axes.title, axes.xaxis.label, axes.yaxis.label]
        found += [label for axis in (axes.xaxis, axes.yaxis) for tick in ticks_of(axis)
                  for label in (tick.label1, tick.label2)]
    return [text for text in found if text.get_visible() and text.get_text()]
