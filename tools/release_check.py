#!/usr/bin/env python3
"""Usage: ./lockstep test release [STAGE…] [-N]

Run the checks that a release needs, or only the named stages. Each pass is recorded with its commit in
tests/records/release.txt, and the next call runs only what is missing. -N prints the state and runs nothing.

  full         the full tier
  sanitizers   memory, undefined behaviour and threads
  determinism  equal digests from four builds
  mutants      the fuzzer finds each planted bug within 3000 seeds, by default or else with --walks
  wheel        the wheel and the archive work on minimal systems (needs root and micromamba)
  pip          pip compiles Lockstep from a git URL (needs micromamba)

Exit codes: 0 passed, 1 a stage failed, 64 usage or uncommitted files, 130 interrupted.
"""

import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import mutants
import mutants_report
from release_passes import COMMIT_VARIABLE, forget, record, skipped_tests, valid_passes
from test_records import ROOT, clean_commit, differences

LOCKSTEP = ROOT / "lockstep"
WORK = ROOT / "build/release"
SURVIVED = 1  # an exit code of ./lockstep mutants


def exit_code(*command: str | Path, commit: str = "") -> int:
    variables = {COMMIT_VARIABLE: commit} if commit else {}
    code = subprocess.run(command, cwd=ROOT, env=os.environ | variables).returncode
    if code == 130:
        raise KeyboardInterrupt
    return code


def succeeds(*command: str | Path, commit: str = "") -> bool:
    return exit_code(*command, commit=commit) == 0


def published_kills() -> set[str]:
    """The planted bugs that `bench published planted` has found in this code, with the campaign of this stage."""
    return {row["name"] for row in mutants_report.read_record(ROOT / "results")[0]
            if row["killed"] and row["origin"].is_current(mutants.PUBLISHED_COMMAND)}


def planted_bugs(commit: str) -> bool:
    def attack(name: str, folder: str, *flags: str) -> int:
        return exit_code(LOCKSTEP, "mutants", name, "--campaigns", "1", "--out", WORK / commit / folder, *flags)

    names, passes = sorted(path.stem for path in ROOT.glob("property_tests/mutants/*.patch")), valid_passes()
    missed, published = [], published_kills()
    for name in names:
        if f"mutants/{name}" in passes:
            continue
        code = 0 if name in published else attack(name, "mutants")
        if code == SURVIVED:
            code = attack(name, "mutants-walks", "--walks")
        if code == SURVIVED:
            missed.append(name)
        elif code != 0 or not record(f"mutants/{name}", commit):
            return False
    if missed:
        print(f"release: these planted bugs were not found: {' '.join(missed)}")
    return bool(names) and not missed


def wheel(commit: str) -> bool:
    files = WORK / commit / "dist"
    return (succeeds(LOCKSTEP, "--set-up-packages", "release") and succeeds(LOCKSTEP, "--set-up-program", "lockstep")
            and succeeds(LOCKSTEP, "wheel", "--out", files)
            and succeeds(ROOT / "tests/release/check.py", files, ROOT / "build/lockstep"))


def pip(commit: str) -> bool:
    return succeeds(LOCKSTEP, "--set-up-packages", "build") and succeeds(ROOT / "tests/release/pip_from_git.py", commit)


STAGES: dict[str, Callable[[str], bool]] = {
    "full": lambda commit: succeeds(LOCKSTEP, "test", "full", commit=commit),
    "sanitizers": lambda commit: succeeds(LOCKSTEP, "test", "sanitizers", commit=commit),
    "determinism": lambda commit: succeeds(LOCKSTEP, "test", "determinism"),
    "mutants": planted_bugs,
    "wheel": wheel,
    "pip": pip,
}


def obstacle(stage: str) -> str:
    if stage in ("wheel", "pip") and not shutil.which("micromamba"):
        return "install micromamba"
    return "run the command as root" if stage == "wheel" and os.geteuid() != 0 else ""


def print_state(failed: list[str]) -> None:
    passes = valid_passes()
    for stage in STAGES:
        if stage in passes:
            skipped = [name.partition("/")[2] for name in skipped_tests(stage)]
            state = f"passed, but skipped {', '.join(skipped)}" if skipped else "passed"
        elif obstacle(stage):
            state = f"cannot run; {obstacle(stage)}"
        else:
            parts = sum(name.startswith(f"{stage}/") for name in passes)
            state = ("FAILED" if stage in failed else "to do") + (f"; {parts} of its checks passed" if parts else "")
        print(f"{stage:12} {state}")
    print(f"release: {len(passes & set(STAGES))} of {len(STAGES)} stages have passed for the files of this checkout")


def run(stages: list[str], commit: str) -> int:
    failed = []
    for stage in stages:
        if stage in valid_passes() and not skipped_tests(stage):
            continue
        print(f"release: {stage}, at {commit[:12]}", flush=True)
        forget([stage, *skipped_tests(stage)])
        if obstacle(stage) or not STAGES[stage](commit) or not record(stage, commit):
            failed.append(stage)
        if differences(commit) != []:
            print("lockstep: files changed during the checks; see git status, and start again", file=sys.stderr)
            return 1
    print_state(failed)
    return 1 if failed else 0


def main(arguments: list[str]) -> int:
    if {"-h", "--help"} & set(arguments):
        print(__doc__, end="")
        return 0
    for word in arguments:
        if word not in (*STAGES, "-N"):
            print(f"lockstep: no stage is named '{word}'; choose from {', '.join(STAGES)}", file=sys.stderr)
            return 64
    if "-N" in arguments:
        print_state([])
        return 0
    commit = clean_commit()
    if not commit:
        print("lockstep: passes are recorded with their commit; use a git clone, and commit all files first",
              file=sys.stderr)
        return 64
    try:
        return run(arguments or list(STAGES), commit)
    except KeyboardInterrupt:
        print("lockstep: interrupted; run the command again to resume", file=sys.stderr)
        return 130


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
