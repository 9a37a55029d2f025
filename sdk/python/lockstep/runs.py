"""Runs scenarios once, or as a sweep."""

import dataclasses
import functools
import json
import os
import pathlib
import re
from typing import Any, Callable, Iterable, Mapping

from ._internal.folders import Place
from ._internal.installation import COMMAND
from ._internal.plotting import plotting
from ._internal.simulator import call, log_remarks, scenario_path
from .errors import BadSpec, NoInput, UserError
from .results import Run, Sweep


def run(scenario: Place, /, *, out: Place = "results/runs", fabric: str | None = None,
        trace_steps: int | None = None, strict: bool = False, **changes: Any) -> Run:
    """Runs a scenario file or a Finding, as `lockstep run` does, and writes the result below `out`.

    Each change is a --set, with __ for a dot: config__heartbeat="20 ms", faults__0__at="3 s". A protocol in Python
    runs with this interpreter and its packages, unless LOCKSTEP_PYTHON names another interpreter.
    """
    if os.path.isdir(scenario_path(scenario)):
        raise BadSpec(f"{os.fspath(scenario)}: this is a folder; name a scenario file in it, or call run_all()")
    fabric = fabric or getattr(scenario, "fabric", None)  # of a Finding
    summary = json.loads(call("run", scenario, changes, "--json", out=out, fabric=fabric, trace_steps=trace_steps,
                              strict=strict))
    log_remarks(summary)
    return Run(pathlib.Path(summary["path"]).resolve())


@dataclasses.dataclass(frozen=True)
class Suite:
    """The result of run_all(). `runs` has the run of each file, and `errors` the message for each file without one."""

    passed: bool
    verdict: str
    runs: dict[str, Run]
    errors: dict[str, str]
    summary: dict[str, Any] = dataclasses.field(repr=False)

    def __bool__(self) -> bool:
        """Keeps `assert run_all(...)` from being always true."""
        return self.passed


def run_all(scenario: Place, /, *more: Place, out: Place = "results/runs", fabric: str | None = None,
            jobs: int | None = None, junit: Place | None = None, strict: bool = False, **changes: Any) -> Suite:
    """Runs scenario files and folders of them, as `lockstep run` does. Changes are those of run()."""
    # Any report makes the command print a summary, even for a single file.
    summary = json.loads(call("run", scenario, changes, *map(scenario_path, more), "--json", out=out, fabric=fabric,
                              jobs=jobs, junit=junit or os.devnull, strict=strict))
    for one in summary["runs"]:
        log_remarks(one, f"{one['file']}: ")
    runs = {one["file"]: Run(pathlib.Path(one["path"]).resolve()) for one in summary["runs"] if "path" in one}
    errors = {one["file"]: one["error"] for one in summary["runs"] if "error" in one}
    return Suite(summary["verdict"] == "pass", summary["verdict"], runs, errors, summary)


def sweep(scenario: Place, axes: Mapping[str, Any] | None = None, /, *, repeat: int | None = None,
          out: Place = "results/sweeps", fabric: str | None = None, jobs: int | None = None,
          overrides: Iterable[str] = (), strict: bool = False, quiet: bool = False, on: str | None = None,
          hosts: Place | None = None, node: str | None = None, clients: str | None = None, ssh: str | None = None,
          reuse: bool = False, **changes: Any) -> Sweep:
    """Runs every point of a scenario's sweep, as `lockstep sweep` does. Needs pandas.

    `axes` take the place of the file's whole sweep. Changes are those of run(), and follow the `overrides`, which are
    written as for --set. With `quiet`, the warnings and notes are not logged. `on`, `hosts`, `node`,
    `clients` and `ssh` select real nodes. With `reuse`, a finished sweep below `out` is returned instead, if the same
    build made it of the same scenario and files.
    """
    plotting("frames")  # a missing package is reported before the runs
    own = {path: value for path, value in (("sweep", axes), ("sweep.repeat", repeat)) if value is not None}
    command = functools.partial(call, "sweep", scenario, changes | own, *([os.fspath(hosts)] if hosts else []), out=out,
                                fabric=fabric, set=list(overrides), strict=strict, on=on, node=node, clients=clients,
                                ssh=ssh)
    path = _reusable_table(command) if reuse else None
    if path is None:
        said = command("--quiet", jobs=jobs)
        path = _printed_table(said)
        if path is None:
            raise UserError(f"{os.fspath(scenario)}: the sweep left no table: {said.strip()}; try {COMMAND} sweep")
    result = Sweep(pathlib.Path(path).resolve())
    if not quiet:
        log_remarks(result.manifest)
    return result


def _printed_table(printed: str) -> str | None:
    """A sweep prints the path of its table last, after a colon. The path may contain colons too."""
    for line in reversed(printed.splitlines()):
        for colon in re.finditer(": ", line):
            if (path := line[colon.end():]).endswith("runs.csv") and os.path.isfile(path):
                return path
    return None


def _reusable_table(command: Callable[..., str]) -> str | None:
    try:
        status = json.loads(command("--status", "--json"))
    except UserError as error:
        if error.code != NoInput.code:
            raise
        return None
    return str(status["path"]) if status.get("up_to_date") else None
