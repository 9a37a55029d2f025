#!/usr/bin/env python3
"""Keeps the passes of `./lockstep test release`, so that an interrupted run can resume.

As a program, it runs those tests of a ctest command that have not passed yet, and records each pass at once:

  release_passes.py PREFIX REPORTS CTEST ARGUMENT…

The test NAME is recorded as PREFIX/NAME, for the commit in _LOCKSTEP_RELEASE. Nothing is recorded while a file
REPORTS.* exists, because a sanitizer can report on a process whose test passes. The exit code is ctest's.
"""

import glob
import json
import os
import re
import subprocess
import sys

from test_records import differences, read_record, write_record

COMMIT_VARIABLE = "_LOCKSTEP_RELEASE"
SKIPPED = "skipped"
# The files that cannot change the result of a stage. The full tier compares the manual with the programs.
PUBLISHED = r".*[.]md|results/(?!golden/).*"
UNRELATED = {"sanitizers": PUBLISHED, "determinism": f"{PUBLISHED}|tests/.*", "mutants": f"{PUBLISHED}|tests/.*"}


def valid_passes() -> set[str]:
    """A pass counts while the checkout differs from its commit only in the records and in unrelated files."""
    rows = read_record("release")
    changes = {commit: differences(commit) for commit in set(rows.values()) - {SKIPPED}}
    return {name for name, commit in rows.items() if (files := changes.get(commit)) is not None and
            all(re.fullmatch(UNRELATED.get(name.partition("/")[0], ""), file) for file in files)}


def skipped_tests(stage: str) -> list[str]:
    return [name for name, value in read_record("release").items() if value == SKIPPED and name.startswith(f"{stage}/")]


def forget(names: list[str]) -> None:
    write_record("release", {name: value for name, value in read_record("release").items() if name not in names})


def record(name: str, commit: str) -> bool:
    """Records nothing, and returns False, if the checkout no longer equals the commit."""
    if commit != SKIPPED and differences(commit) != []:
        return False
    write_record("release", read_record("release") | {name: commit})
    return True


def resume_ctest(prefix: str, reports: str, command: list[str]) -> int:
    commit = os.environ.pop(COMMIT_VARIABLE)  # some tests start ./lockstep test themselves
    listing = subprocess.run([*command, "--show-only=json-v1"], check=True, stdout=subprocess.PIPE).stdout
    names, passes = [test["name"] for test in json.loads(listing)["tests"]], valid_passes()
    done = [name for name in names if f"{prefix}/{name}" in passes]
    if done:
        print(f"{prefix}: {len(done)} of {len(names)} tests have already passed", flush=True)
        if done == names:
            return 0
        command = [*command, "-E", "^(" + "|".join(name.replace(".", "[.]") for name in done) + ")$"]
    ended, unrecorded = 0, False
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, errors="replace") as ctest:
        assert ctest.stdout is not None
        for line in ctest.stdout:
            # The counters tell ctest's own lines from similar ones in the output of a failed test.
            result = re.match(rf" *{ended + 1}/{len(names) - len(done)} Test +#\d+: (\S+) [.* ]+(\w+)", line)
            if result:
                ended += 1
                if result[2] == "Skipped":
                    record(f"{prefix}/{result[1]}", SKIPPED)
                elif result[2] == "Passed" and not (reports and glob.glob(f"{glob.escape(reports)}.*")):
                    unrecorded |= not record(f"{prefix}/{result[1]}", commit)
            print(line, end="", flush=True)
    if unrecorded:
        print("lockstep: some passes do not count, because files changed during the tests", file=sys.stderr)
    return ctest.returncode or int(unrecorded)


if __name__ == "__main__":
    try:
        sys.exit(resume_ctest(sys.argv[1], sys.argv[2], sys.argv[3:]))
    except KeyboardInterrupt:
        sys.exit(130)
