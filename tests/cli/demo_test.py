#!/usr/bin/env python3
"""The demo's Raft-only program behaves like the full one, and both ask for what they need: demo_test.py PROGRAM."""

import json
import os
import pathlib
import re
import subprocess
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


def check_set_up(checks, demo, folder):
    """A stand-in for ./lockstep records what the programs ask for, and grants only the full simulator."""
    script, requests = folder / "script", folder / "requests"
    script.write_text('#!/bin/sh\necho "$2" >>requests\n[ "$2" = lockstep ]\n')
    script.chmod(0o755)
    raft = {"format": 1, "protocol": "raft", "title": '"protocol": "bully" --on hosts', "duration": "2 s"}
    files = {"raft": raft, "bully": raft | {"protocol": "bully"}, "misspelt": raft | {"nodez": 3},
             "like_raft": {"extends": "raft.json"}, "like_bully": {"extends": "bully.json"},
             "sweep": raft | {"sweep": {"nodes": [3, 5]}}}
    for name, scenario in files.items():
        (folder / f"{name}.json").write_text(json.dumps(scenario))
    full = demo.with_name("lockstep")
    results = json.loads(Program(full).run("run", "raft.json", "--json", cwd=folder).out)["path"]
    for program, arguments, code, expected in (
            (demo, "run --seed 2 raft.json --on simulator --out protocol", 0, []),
            (demo, "run like_raft.json", 0, []),
            (demo, "run sweep.json", 0, []),
            (demo, "run misspelt.json", 65, []),
            (demo, "run like_bully.json", 0, ["lockstep"]),
            (demo, "run raft.json --set=protocol=bully", 0, ["lockstep"]),
            (demo, "run /dev/stdin", 0, ["lockstep"]),
            (demo, "run raft.json --on processes", 70, ["lockstepd"]),
            (demo, "run bully.json --on=processes", 70, ["lockstep", "lockstep-serve"]),
            (full, "sweep sweep.json --engine=parallel", 70, ["parallel"]),
            (full, f"report {results} -o a.pdf.html", 0, []),
            (full, f"report {results} -o a.pdf", 70, ["report"]),
            (full, f"report {results} --template ieee", 70, ["report"])):
        requests.write_text("")
        done = subprocess.run([program, *arguments.split()], input=json.dumps(files["bully"]), cwd=folder, text=True,
                              capture_output=True, env=os.environ | {"_LOCKSTEP_SET_UP": str(script)})
        checks.equal((done.returncode, requests.read_text().split()), (code, expected), arguments, done)


def check_table(checks, full):
    table = (SCENARIOS.parent / "tools/subcommands.txt").read_text(encoding="utf-8")
    checks.equal(sorted(re.findall(r"^(\w+) .*\| (?:simulator|report) +\|", table, re.M)),
                 sorted(re.findall(r"^  ([a-z]+) ", full.run("--help").out, re.M)),
                 "tools/subcommands.txt has the simulator's subcommands")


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
    with tempfile.TemporaryDirectory(prefix="lockstep-demo-") as folder:
        check_set_up(checks, pathlib.Path(demo.path), pathlib.Path(folder))
    check_table(checks, full)
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
