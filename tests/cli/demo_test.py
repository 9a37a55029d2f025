#!/usr/bin/env python3
"""The demo's Raft-only program gives the same output and files as the full one: demo_test.py PROGRAM."""

import pathlib
import re
import sys
import tempfile

from support import SCENARIOS, Checks, Program, program_from_arguments

# When a run began, and how long it took.
STAMP = re.compile(r'\d{4}-?\d\d-?\d\dT[\d:]+Z|"wall_seconds": *[\d.e-]+')
# This file holds checksums of the others, with their stamps.
CHECKSUMS = "ro-crate-metadata.json"


def run_demo(program, fabric):
    """What the run printed, and its files by name."""
    with tempfile.TemporaryDirectory(prefix="lockstep-demo-") as folder:
        answer = program.run("run", SCENARIOS / "raft/leader_partitioned.json", "--fabric", fabric, cwd=folder)
        files = {path.name: path.name == CHECKSUMS or STAMP.sub("", path.read_text())
                 for path in pathlib.Path(folder).glob("results/runs/*/latest/*") if path.is_file()}
        return answer, files


def main():
    full = program_from_arguments("demo_test.py PROGRAM")
    demo = Program(pathlib.Path(full.path).with_name("lockstep-demo"))
    checks = Checks()
    for fabric in ("loop", "simgrid") if full.has_simgrid else ("loop",):
        (expected, expected_files), (answer, files) = run_demo(full, fabric), run_demo(demo, fabric)
        checks.equal(answer.code, 0, f"{fabric}: the demo passes", answer)
        checks.equal(STAMP.sub("", answer.out), STAMP.sub("", expected.out), f"{fabric}: the same timeline and digest")
        checks.that("report.html" in files, f"{fabric}: there is a report", sorted(files))
        different = [name for name in files | expected_files if files.get(name) != expected_files.get(name)]
        checks.equal(different, [], f"{fabric}: the same files")
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
