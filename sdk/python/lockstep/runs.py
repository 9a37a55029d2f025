"""Runs a scenario once, or as a sweep."""

import json
import os
import pathlib
import re
from typing import Any, Iterable, Mapping

from ._internal.folders import Place
from ._internal.installation import COMMAND
from ._internal.plotting import plotting
from ._internal.simulator import call, log_unjudged
from .errors import UserError
from .results import Run, Sweep


def run(scenario: Place, /, *, out: Place = "results/runs", fabric: str | None = None,
        trace_steps: int | None = None, strict: bool = False, **changes: Any) -> Run:
    """Runs a scenario file or a Finding, as `lockstep run` does, and writes the result below `out`.

    Each change is a --set, with __ for a dot: config__heartbeat="20 ms", faults__0__at="3 s". A protocol in Python
    runs with this interpreter and its packages, unless LOCKSTEP_PYTHON names another interpreter.
    """
    fabric = fabric or getattr(scenario, "fabric", None)  # of a Finding
    summary = json.loads(call("run", scenario, changes, "--json", out=out, fabric=fabric, trace_steps=trace_steps,
                              strict=strict))
    log_unjudged(summary)
    return Run(pathlib.Path(summary["path"]).resolve())


def sweep(scenario: Place, axes: Mapping[str, Any] | None = None, /, *, repeat: int | None = None,
          out: Place = "results/sweeps", fabric: str | None = None, jobs: int | None = None,
          overrides: Iterable[str] = (), strict: bool = False, quiet: bool = False, **changes: Any) -> Sweep:
    """Runs every point of a scenario's sweep, as `lockstep sweep` does. Needs pandas.

    `axes` take the place of the file's whole sweep. Changes are those of run(), and follow the `overrides`, which are
    written as for --set. With `quiet`, the checks that were not judged are not logged.
    """
    plotting("frames")  # a missing package is reported before the runs
    own = {path: value for path, value in (("sweep", axes), ("sweep.repeat", repeat)) if value is not None}
    said = call("sweep", scenario, changes | own, "--quiet", out=out, fabric=fabric, jobs=jobs, set=list(overrides),
                strict=strict)
    table = re.search(r"not passed.*?: (.*runs\.csv)$", said, re.MULTILINE)
    if not table:
        raise UserError(f"{os.fspath(scenario)}: the sweep left no table: {said.strip()}; try {COMMAND} sweep")
    result = Sweep(pathlib.Path(table[1]).resolve())
    if not quiet:
        log_unjudged(result.manifest)
    return result
