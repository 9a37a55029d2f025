"""Runs and sweeps begun from Python, by build/lockstep or the program that LOCKSTEP_PROGRAM names."""

import json
import os
import pathlib
import re
import shutil
import subprocess
from typing import Any, Iterable, Mapping

from ..errors import UserError, why
from ..installation import COMMAND, PROGRAM, ROOT
from ..results import Place
from .checks import log_unjudged
from .folders import Run, Sweep

JUDGED = (0, 1, 2, 3)  # exit codes: pass, violated, undecided, not deterministic


def run(scenario: Place, /, *, out: Place = "results/runs", fabric: str | None = None,
        trace_steps: int | None = None, strict: bool = False, **changes: Any) -> Run:
    """`lockstep run`. Each change is a --set, with __ for a dot: config__heartbeat="20 ms", faults__0__at="3 s"."""
    fabric = fabric or getattr(scenario, "fabric", None)  # of a Finding
    summary = json.loads(call("run", scenario, changes, "--json", out=out, fabric=fabric, trace_steps=trace_steps,
                              strict=strict))
    log_unjudged(summary)
    return Run(pathlib.Path(summary["path"]).resolve())


def sweep(scenario: Place, axes: Mapping[str, Any] | None = None, /, *, repeat: int | None = None,
          out: Place = "results/sweeps", fabric: str | None = None, jobs: int | None = None,
          overrides: Iterable[str] = (), strict: bool = False, quiet: bool = False, **changes: Any) -> Sweep:
    """`lockstep sweep`. `axes` take the place of the file's whole sweep; changes are those of run(). They follow
    `overrides`, which are written as for --set. With `quiet`, the checks that were not judged are not logged."""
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


def plain(value: Any) -> Any:
    """What JSON can say of numpy's numbers, of paths and of ranges."""
    if hasattr(value, "tolist"):
        return value.tolist()
    if isinstance(value, os.PathLike):
        return os.path.abspath(value)
    if isinstance(value, Iterable):
        return list(value)
    raise UserError(f"{value!r}: is not a scenario value; give a number, a string such as '20 ms', a list or a dict")


def scenario_path(scenario: Place) -> str:
    return os.fspath(ROOT / scenario if not os.path.exists(scenario) and (ROOT / scenario).exists() else scenario)


def flag_words(name: str, value: Any) -> list[str]:
    flag = "--" + name.replace("_", "-")
    if value is None or isinstance(value, bool):
        return [flag] if value else []
    return [f"{flag}={one}" for one in (value if isinstance(value, list) else [value])]


def call(word: str, scenario: Place, changes: Mapping[str, Any], *switches: str, **flags: Any) -> str:
    installed = None if PROGRAM.exists() else shutil.which("lockstep")
    program = os.environ.get("LOCKSTEP_PROGRAM") or installed or str(PROGRAM)
    file = scenario_path(scenario)
    words = [program, word, file, *switches]
    words += [part for name, value in flags.items() for part in flag_words(name, value)]
    for name, value in changes.items():
        path = re.sub(r"__(\d+)(?=__|$)", r"[\1]", name).replace("__", ".")
        words += ["--set", f"{path}={json.dumps(value, default=plain, ensure_ascii=False)}"]
    try:
        done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", errors="replace")
    except OSError as error:
        raise UserError(f"{program}: {why(error)}; ./lockstep list builds it, or name another one in "
                        "LOCKSTEP_PROGRAM") from None
    if done.returncode not in JUDGED or not done.stdout:
        refusal = UserError(done.stderr.strip().removeprefix("lockstep: ") or
                            f"{program}: ended with {done.returncode} and no output; try {COMMAND} {word} {file}")
        refusal.code = done.returncode
        raise refusal
    return done.stdout
