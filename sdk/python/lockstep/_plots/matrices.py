"""Inputs that are a table of rows by columns already: regions by regions, as configured or as measured in
a run; faults by phases, as a campaign of `lockstep fuzz --json` met them.

Each returns (rows, columns, {(row, column): value}, caption, label of the values).
"""

import json
import pathlib
import re
import tempfile
from typing import Any

import numpy as np

from . import results, run_folder, units
from ..errors import BadSpec, UserError
from .._internal.installation import COMMAND, ROOT
from .._internal.simulator import call
from .spec import parse_json

NODE = re.compile(r"[nc]\d+")


def of(path):
    """None where the path is none of these."""
    path = pathlib.Path(path)
    if results.run_at(path):
        return of_run(run_folder.RunFolder(path))
    if path.suffix.lower() != ".json":
        return None
    content = parse_json(path)
    if isinstance(content, dict) and "coverage" in content:
        return of_campaign(path, content)
    return of_regions(path, content)


def of_regions(path, content):
    try:
        names, inside = content["regions"], content.get("inside", "0 s")
        found = {(name, name): units.number(inside) for name in names}
        for a, others in content["round_trip"].items():
            for b, text in others.items():
                found[a, b] = units.number(text)
                found.setdefault((b, a), found[a, b])
    except (KeyError, TypeError, AttributeError):
        raise BadSpec(f"{path}: is not a regions file; docs/reference/scenarios.md shows one") from None
    if None in found.values():
        raise BadSpec(f"{path}: a round trip is not a duration; write it as in \"112 ms\"")
    return names, names, found, "Round trips as configured", "round trip (ms)"


def may_be_region_table(path: results.Place) -> bool:
    """False for folders and for the tables of sweeps, even if they are damaged."""
    file = pathlib.Path(path)
    if not file.is_file() or file.name.startswith(("runs.", "points.")):
        return False
    with file.open("rb") as content:
        return b"digest" not in content.readline(65536)


def of_region_table(path: results.Place, problem: str) -> tuple[Any, ...]:
    """The simulator reads the table, so that the plot shows what a run would use. An error begins with `problem`."""
    with tempfile.NamedTemporaryFile("w", suffix=".json") as scenario:
        print(json.dumps({"format": 1, "title": "Regions", "protocol": "raft",
                          "network": {"regions": str(pathlib.Path(path).absolute())}}), file=scenario, flush=True)
        try:
            read = json.loads(call("show", scenario.name, {}, "--regions"))
        except UserError as error:
            raise BadSpec(f"{problem}. Reading it as a regions file failed too: {error}") from None
    names = read["regions"]
    found = {(a, b): time for a, row in zip(names, read["round_trip_ms"]) for b, time in zip(names, row)}
    return names, names, found, "; ".join(filter(None, ["Round trips as configured", read["note"]])), "round trip (ms)"


def of_campaign(path, content):
    found = {}
    try:
        for met in content["coverage"]["struck"]:
            key = (met["kind"].replace("_", " "), met["phase"])
            found[key] = found.get(key, 0) + met["times"]
        said = (f"{content['protocol']}, {content['runs']} runs, seeds {content['first_seed']} to "
                f"{content['last_seed']}")
    except (KeyError, TypeError, AttributeError):
        raise BadSpec(f"{path}: is not a fuzz campaign; make one with {COMMAND} fuzz raft --json") from None
    rows, columns = (list(dict.fromkeys(key[i] for key in found)) for i in (0, 1))
    return rows, columns, found, f"{said}. Cells: how often the fault was injected; blank: never", "times"


def of_run(run):
    """Medians from node to node, or from region to region where the scenario has any."""
    samples = {}
    place = placement(run)
    for (sender, receiver), delays in run.delays().items():
        samples.setdefault((place(sender), place(receiver)), []).append(delays)
    found = {key: float(np.median(np.concatenate(parts))) for key, parts in samples.items()}
    names = list(dict.fromkeys(name for key in found for name in key))
    if all(NODE.fullmatch(name) for name in names):
        names.sort(key=lambda name: (name[0] != "n", int(name[1:])))  # clients last
    else:
        nodes = [place(f"n{i + 1}") for i in range(run.scenario.get("nodes", 3))]
        names.sort(key=lambda name: nodes.index(name) if name in nodes else len(nodes))
    count = sum(len(part) for parts in samples.values() for part in parts)
    return (names, names, found, f"1 run, seed {run.seed}, verdict {run.verdict}; {count} messages. Cells: "
            "median one way, row to column; blank: no message", "one way (ms)")


def placement(run):
    """A function from a node or client to its region, or to itself."""
    if known := run.manifest.get("regions"):
        return lambda name: (own := known["nodes" if name[0] == "n" else "clients"])[(int(name[1:]) - 1) % len(own)]
    network = run.scenario.get("network", {})
    regions = network.get("placement")
    if regions is None and "regions" in network:
        for folder in (run.path / "inputs", ROOT / pathlib.Path(run.manifest["scenario_file"]).parent, ROOT / "scenarios"):
            if (folder / network["regions"]).is_file():
                regions = parse_json(folder / network["regions"])["regions"]
                break
    if not regions:
        return lambda name: name
    return lambda name: regions[(int(name[1:]) - 1) % len(regions)]
