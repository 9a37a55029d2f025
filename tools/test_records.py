#!/usr/bin/env python3
"""Reads ctest's JUnit file for tools/test.sh, and keeps the files in tests/records.

  test_records.py skipped RESULTS        print why each skipped test was skipped
  test_records.py durations RESULTS      record the durations of the tests that passed
  test_records.py commit                 print the checkout's commit, or nothing if a file differs from it
  test_records.py linted RESULTS COMMIT  record a clean lint, if the linters passed and saw exactly that commit
  test_records.py changed                print the files changed since the last clean lint; exit code 1 if unknown
"""

import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parent.parent
RECORDS = "tests/records/"
HEADINGS = {
    "durations": "The seconds that each test took. ctest starts the longest tests first.",
    "lint": "The last commit that passed the linters. CI lints the files that have changed since.",
    "release": "The last commit at which each check of ./lockstep test release passed.",
}


def read_record(name: str, root: Path = ROOT) -> dict[str, str]:
    path = root / RECORDS / f"{name}.txt"
    rows = {}
    for number, line in enumerate(path.read_text(encoding="utf-8-sig").splitlines() if path.exists() else [], 1):
        match line.partition("#")[0].split():
            case [key, value] if key[0].isalnum() and value[0].isalnum():
                rows[key] = value
            case [_, *_]:
                sys.exit(f"{path}:{number}: expected a name and a value; correct or delete this line")
    return rows


def write_record(name: str, rows: dict[str, str], root: Path = ROOT) -> None:
    path = root / RECORDS / f"{name}.txt"
    path.parent.mkdir(parents=True, exist_ok=True)
    lines = [f"# {HEADINGS[name]}\n", *(f"{key} {value}\n" for key, value in sorted(rows.items()))]
    draft = path.with_suffix(".new")
    draft.write_text("".join(lines), encoding="utf-8")
    draft.replace(path)


def git(root: Path, *words: str) -> str | None:
    """None if git, the repository or a named commit is missing."""
    try:
        done = subprocess.run(["git", "-C", str(root), *words], capture_output=True, text=True)
    except FileNotFoundError:
        return None
    return done.stdout if done.returncode == 0 else None


def differences(commit: str, root: Path = ROOT) -> list[str] | None:
    """The changed, deleted and new files since a commit, apart from the records. None if git cannot tell."""
    if git(root, "rev-parse", "--show-prefix") != "\n":  # a copy inside another project has no history of its own
        return None
    changed = git(root, "diff", "--name-only", "--no-renames", "-z", commit, "--")
    new = git(root, "ls-files", "--others", "--exclude-standard", "-z")
    if changed is None or new is None:
        return None
    return sorted({name for name in (changed + new).split("\0") if name and not name.startswith(RECORDS)})


def clean_commit(root: Path = ROOT) -> str:
    return (git(root, "rev-parse", "HEAD") or "").strip() if differences("HEAD", root) == [] else ""


def changed_files(root: Path = ROOT) -> list[str] | None:
    """The files to lint. None if the history lacks the last clean lint."""
    commit = read_record("lint", root).get("commit")
    names = differences(commit, root) if commit else None
    return None if names is None else [name for name in names if (root / name).is_file()]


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


def seconds_of_passes(results: Path) -> dict[str, str]:
    return {case.attrib["name"]: f"{float(case.attrib['time']):.1f}" for case in cases(results)
            if case.find("failure") is None and case.find("skipped") is None}


def record_durations(results: Path, root: Path = ROOT) -> None:
    write_record("durations", read_record("durations", root) | seconds_of_passes(results), root)


def record_lint(results: Path, commit: str, root: Path = ROOT) -> str:
    passed, record = seconds_of_passes(results), f"{RECORDS}lint.txt"
    for check in ("lint", "headers"):
        if f"{check}.all" not in passed and f"{check}.changed" not in passed:
            return f"{record} is not updated, because the check '{check}' failed or did not run"
    if not commit or differences(commit, root) != []:
        return f"{record} is not updated, because the linters saw files that are not committed; see git status"
    if changed_files(root) == []:
        return f"{record} is up to date"
    write_record("lint", {"commit": commit}, root)
    return f"the linters passed; commit {record}, so that CI does not lint these files again"


def main(arguments: list[str]) -> int:
    match arguments:
        case ["skipped", results]:
            for name, reason in skip_reasons(Path(results)).items():
                print(f"skipped {name}: {reason}")
        case ["durations", results]:
            record_durations(Path(results))
        case ["commit"]:
            print(clean_commit())
        case ["linted", results, commit]:
            print(f"lockstep: {record_lint(Path(results), commit)}")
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
