"""A figure for results that came without a spec: what most people would ask of them first."""

import os
import pathlib
from typing import Any

from . import labels, matrices, results, run_folder, spec
from ..errors import BadSpec
from .._internal.installation import COMMAND
from .kinds.roles import COLOURS, MOST_LANES

RUN_KINDS = ("messages", "over_time", "roles", "heat")
GROWTH_FILE, GROWTH_COLUMNS = "growth.csv", ("run", "states", "events", "fault_cases")


def has_growth(file: pathlib.Path) -> bool:
    """Whether this is the table that `fuzz` writes. A user's own table may have the same name."""
    if file.suffix.lower() != ".csv" or not file.is_file() or not os.access(file, os.R_OK):
        return False
    with file.open("rb") as content:
        return content.readline(100).rstrip() == ",".join(GROWTH_COLUMNS).encode()


def what_is(path):
    """run, growth, matrix, spec or table."""
    path = pathlib.Path(path)
    if results.run_at(path):
        return "run"
    if has_growth(path / GROWTH_FILE if path.is_dir() else path):
        return "growth"
    if path.is_dir() or path.suffix.lower() != ".json":
        return "table"
    content = spec.parse_json(path)
    if isinstance(content, dict):
        if "kind" in content:
            return "spec"
        if "round_trip" in content or "coverage" in content:
            return "matrix"
        if "protocol" in content or "extends" in content:
            raise BadSpec(f"{path}: a scenario; run it first: {COMMAND} sweep {path}")
    raise BadSpec(f"{path}: kind: is missing; a plot spec names one of {', '.join(spec.KEYS)}")


def has_roles(run: run_folder.RunFolder) -> bool:
    """Whether lanes of them would show an election."""
    return run.scenario.get("nodes", 3) <= MOST_LANES and \
        any(role in COLOURS for spans in run.roles().values() for _, _, role, _ in spans)


def is_scenario(path: pathlib.Path) -> bool:
    content = spec.parse_json(path) if path.suffix.lower() == ".json" and path.is_file() else None
    return isinstance(content, dict) and ("protocol" in content or "extends" in content) and "coverage" not in content


def wants_distribution(folder: results.Place, asked: dict[str, Any]) -> bool:
    """Whether a run is drawn as a table of its samples."""
    if "kind" in asked:
        return asked["kind"] not in RUN_KINDS
    return bool({"value", "by", "x", "panels", "where"} & set(asked) or
                run_folder.RunFolder(folder).manifest.get("distributions"))


def for_run(folder, kind):
    run = run_folder.RunFolder(folder)
    if kind is None:
        history = run.path / "history.ndjson"
        kind = "over_time" if history.is_file() and history.stat().st_size else \
            "roles" if has_roles(run) else "messages"
    name = f"{run.scenario['protocol']}-{pathlib.Path(run.manifest['scenario_file']).stem}"
    few = kind == "heat" and "regions" in run.scenario.get("network", {})
    return f"{name}-{kind}", {"kind": kind, "title": labels.literal(run.scenario.get("title", "")),
                              "size": "column" if few else "page"}


def for_region_table(path: results.Place, problem: str) -> tuple[str, dict[str, Any]]:
    wide = len(matrices.of_region_table(path, problem)[0]) > 5
    stem = pathlib.Path(path).stem
    return f"{stem}-heat", {"kind": "heat", "title": labels.literal(stem), "size": "page" if wide else "column"}


def for_growth(place: results.Place) -> tuple[str, dict[str, Any]]:
    path = pathlib.Path(os.path.abspath(place))
    name = path.name if path.is_dir() else path.parent.name if path.name == GROWTH_FILE else path.stem
    return f"{name}-growth", {"kind": "growth", "title": labels.literal(f"What the campaign reached: {name}")}


def for_matrix(path):
    content = spec.parse_json(path)
    wide = len(content.get("regions", ())) > 5
    return f"{pathlib.Path(path).stem}-heat", {
        "kind": "heat", "title": labels.literal(str(content.get("title", "Faults by phase"))),
        "log": "coverage" in content, "size": "page" if wide else "column"}
