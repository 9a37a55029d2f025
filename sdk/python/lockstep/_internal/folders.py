"""Finds the results of runs and sweeps on the disk, and reads the summary of a run."""

import json
import os
import pathlib
from typing import Any

from ..errors import BadSpec, NoInput, why
from .installation import COMMAND

Place = str | os.PathLike[str]


def files_of(path: pathlib.Path) -> list[pathlib.Path]:
    """The tables of a result: itself, runs.csv of a sweep's folder, or those of the sweeps in a folder."""
    if path.is_file():
        return [path]
    if not path.is_dir():
        raise NoInput(f"{path}: does not exist; name a runs.csv, a sweep's folder or a run's folder")
    for pattern in ("runs.csv", "*/runs.csv", "*/*/runs.csv"):
        if found := sorted(path.glob(pattern)):
            return found
    todo = f"make one with {COMMAND} sweep FILE"
    if any(path.glob("**/runs.incomplete.csv")):
        todo = "runs.incomplete.csv is there: name it to plot an interrupted sweep"
    elif run := min(path.glob("*/*/summary.json"), default=None):
        todo = f"name one of its runs, as {run.parent.parent}"
    raise NoInput(f"{path}: has no runs.csv; {todo}")


def run_at(place: Place) -> pathlib.Path | None:
    """The folder of a run: this one, or the latest of the one scenario whose runs it holds."""
    path = pathlib.Path(place)
    try:
        below = list(path.glob("*/latest")) if path.is_dir() else []
        for folder in [path, path / "latest", *(below if len(below) == 1 else [])]:
            # A sweep has a manifest as well.
            if (folder / "manifest.json").is_file():
                return None if any(folder.glob("runs*.csv")) else folder
    except OSError as error:
        raise NoInput(f"{path}: cannot be read: {why(error)}; name a folder of results") from None
    return None


def read_run(path: pathlib.Path) -> tuple[dict[str, Any], dict[str, Any]]:
    """Returns the manifest and the summary in a run's folder."""
    try:
        manifest, summary = (json.loads((path / name).read_bytes()) for name in ("manifest.json", "summary.json"))
        for content, key, kind in ((manifest, "effective_scenario", dict), (summary, "seed", int),
                                   (summary, "verdict", str), (summary, "violations", list),
                                   (summary, "ended_ns", int)):
            if not isinstance(content[key], kind):
                raise TypeError(repr(key))
    except OSError as error:
        raise NoInput(f"{error.filename}: cannot be read: {why(error)}; name a run's folder, "
                      "as in results/runs/SCENARIO/latest") from None
    except (ValueError, KeyError, TypeError) as error:
        raise BadSpec(f"{path}: manifest.json or summary.json is incomplete ({error}); "
                      "run the scenario again") from None
    return manifest, summary
