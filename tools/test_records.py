#!/usr/bin/env python3
"""Reads ctest's JUnit file for tools/test.sh, and keeps the record of the last full run.

  test_records.py skipped RESULTS        print why each skipped test was skipped
  test_records.py passed RESULTS COMMIT  write the commit and the durations to tests/last_full_run.txt
  test_records.py durations RESULTS      update only the durations in that file
  test_records.py changed                print the files changed since that commit; exit code 1 if git cannot tell
"""

import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parent.parent
RECORD = Path("tests/last_full_run.txt")
HEAD = """# Written by tools/test_records.py. The default tier lints the files that changed since
# this commit, and ctest starts the tests that took the most seconds first.
"""
# The default tier repeats these checks only for changed files, so they must have run.
CHECKS_OF_ALL_FILES = ("lint.all", "headers.all")


def cases(results: Path) -> list[ElementTree.Element]:
    return sorted(ElementTree.parse(results).iter("testcase"), key=lambda case: case.attrib["name"])


def skip_reasons(results: Path) -> dict[str, str]:
    """By test: the last line that says `skipped`, or else the test's last line."""
    reasons = {}
    for case in cases(results):
        if case.find("skipped") is not None:
            lines = (case.findtext("system-out") or "").strip().splitlines() or ["no reason was printed"]
            line = ([line for line in lines if "skipped" in line] or lines)[-1]
            reasons[case.attrib["name"]] = line.removeprefix("skipped: ").removesuffix(": skipped")
    return reasons


def record_pass(results: Path, commit: str, root: Path = ROOT) -> str:
    missed = [name for name in CHECKS_OF_ALL_FILES if name in skip_reasons(results)]
    if missed:
        return f"{RECORD} is not updated, because {' and '.join(missed)} did not run"
    rows = "".join(f"{case.attrib['name']} {float(case.attrib['time']):.1f}\n" for case in cases(results))
    (root / RECORD).write_text(f"{HEAD}commit {commit}\n{rows}", encoding="utf-8")
    return f"the full tier passed; commit {RECORD}, which records this run"


def record_durations(results: Path, root: Path = ROOT) -> None:
    """Keeps the commit, and the durations of the tests that did not pass in this run."""
    lines = (root / RECORD).read_text(encoding="utf-8").splitlines()
    seconds = dict(line.split() for line in lines if not line.startswith("#"))
    commit = seconds.pop("commit")
    for case in cases(results):
        if case.find("failure") is None and case.find("skipped") is None:
            seconds[case.attrib["name"]] = f"{float(case.attrib['time']):.1f}"
    rows = "".join(f"{name} {time}\n" for name, time in sorted(seconds.items()))
    (root / RECORD).write_text(f"{HEAD}commit {commit}\n{rows}", encoding="utf-8")


def changed_files(root: Path = ROOT) -> list[str] | None:
    """Files that differ from the recorded commit, and new files. None if the history lacks that commit."""
    lines = (root / RECORD).read_text(encoding="utf-8").splitlines()
    commit = next(line.split()[1] for line in lines if line.startswith("commit "))
    names = []
    for words in (["diff", "--name-only", "--no-renames", "-z", commit, "--"],
                  ["ls-files", "--others", "--exclude-standard", "-z"]):
        try:
            done = subprocess.run(["git", "-C", str(root), *words], capture_output=True, text=True)
        except FileNotFoundError:
            return None
        if done.returncode != 0:
            return None
        names += done.stdout.split("\0")
    return sorted({name for name in names if name and (root / name).is_file()})


def main(arguments: list[str]) -> int:
    match arguments:
        case ["skipped", results]:
            for name, reason in skip_reasons(Path(results)).items():
                print(f"skipped {name}: {reason}")
        case ["passed", results, commit]:
            print(f"lockstep: {record_pass(Path(results), commit)}")
        case ["durations", results]:
            record_durations(Path(results))
        case ["changed"]:
            names = changed_files()
            if names is None:
                return 1
            print("\n".join(names))
        case _:
            print(__doc__, file=sys.stderr)
            return 64
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
