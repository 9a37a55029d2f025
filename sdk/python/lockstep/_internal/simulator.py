"""Calls the program that LOCKSTEP_PROGRAM names, or else the one that belongs to this package or is in PATH.

Every protocol imports the package, so the modules that only a call needs are imported late.
"""

import json
import os
import re
import sys
from typing import Any, Iterable, Mapping

from ..errors import UserError, why
from .folders import Place
from .installation import COMMAND, IS_CHECKOUT, PROGRAM, ROOT

JUDGED = (0, 1, 2, 3)  # exit codes: pass, violated, undecided, not deterministic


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
    """An included scenario has the same path everywhere, unless the current directory has a file of that name."""
    is_included = not os.path.exists(scenario) and os.path.exists(ROOT / scenario)
    return os.fspath(ROOT / scenario if is_included else scenario)


def flag_words(name: str, value: Any) -> list[str]:
    flag = "--" + name.replace("_", "-")
    if value is None or isinstance(value, bool):
        return [flag] if value else []
    return [f"{flag}={one}" for one in (value if isinstance(value, list) else [value])]


def _needs_build() -> bool:
    """Whether this is a checkout in which ./lockstep has built only parts of the current simulator."""
    outdated = ROOT / "build/.outdated-lockstep"
    if not os.path.exists(PROGRAM):
        return (ROOT / "build/.configured").exists()
    return outdated.exists() and outdated.stat().st_mtime > os.path.getmtime(PROGRAM)


def _find_program() -> str:
    import shutil
    if named := os.environ.get("LOCKSTEP_PROGRAM"):
        return named
    if _needs_build():
        return str(ROOT / "lockstep")
    return (None if os.path.exists(PROGRAM) else shutil.which("lockstep")) or str(PROGRAM)


def call(word: str, scenario: Place, changes: Mapping[str, Any], *switches: str, **flags: Any) -> str:
    import subprocess
    program = _find_program()
    file = scenario_path(scenario)
    words = [program, word, file, *switches]
    words += [part for name, value in flags.items() for part in flag_words(name, value)]
    for name, value in changes.items():
        path = re.sub(r"__(\d+)(?=__|$)", r"[\1]", name).replace("__", ".")
        words += ["--set", f"{path}={json.dumps(value, default=plain, ensure_ascii=False)}"]
    environment = os.environ | {"LOCKSTEP_PYTHON": os.environ.get("LOCKSTEP_PYTHON") or sys.executable or ""}
    if (unpack := ROOT / "tools/unpack.py").exists():
        environment["_LOCKSTEP_UNPACK"] = str(unpack)
    # A build may take minutes, so ./lockstep reports its progress on our own stderr.
    progress = [os.dup(2)] if program == str(ROOT / "lockstep") else []
    environment |= {"_LOCKSTEP_PROGRESS": str(descriptor) for descriptor in progress}
    try:
        done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", errors="replace",
                              env=environment, pass_fds=progress)
    except OSError as error:
        advice = f"./lockstep {word} builds it" if IS_CHECKOUT else "install the wheel lockstep-sim"
        raise UserError(f"{program}: {why(error)}; {advice}, or name another one in LOCKSTEP_PROGRAM") from None
    finally:
        for descriptor in progress:
            os.close(descriptor)
    if done.returncode not in JUDGED or not done.stdout:
        refusal = UserError(done.stderr.strip().removeprefix("lockstep: ") or
                            f"{program}: ended with {done.returncode} and no output; try {COMMAND} {word} {file}")
        refusal.code = done.returncode
        raise refusal
    return done.stdout


def remark_lines(summary: Mapping[str, Any]) -> list[str]:
    """The warnings and notes that the command prints, from the summary of a run, a sweep, a campaign or a search."""
    lines: list[str] = [*summary.get("check_warnings", []), *summary.get("corpus", {}).get("warnings", [])]
    if "remark_lines" in summary:  # a campaign condenses the remarks on its own faults
        return lines + list(summary["remark_lines"])
    remarks, runs = summary.get("remarks"), summary.get("runs", 1)
    if not isinstance(remarks, list):  # a sweep of an earlier release
        return lines + [f"warning: {text}" for text in summary.get("warnings", [])] + list(summary.get("notes", []))
    for remark in sorted(remarks, key=lambda one: bool(one["severity"] != "warning")):
        share = f"in {remark['runs']} of {runs} runs, " if runs > 1 and remark["runs"] else ""
        lines.append(f"{remark['severity']}: {share}{remark['text']}")
    return lines + list(summary.get("caveats", []))


def log_remarks(summary: Mapping[str, Any], prefix: str = "") -> None:
    """Logs the lines that the command prints. By default, Python writes them to stderr."""
    import logging
    for line in remark_lines(summary):
        logging.getLogger("lockstep").warning("%s%s", prefix, line)
