#!/usr/bin/env python3
"""The partial programs behave like the whole simulator, and all ask for what they need: demo_test.py PROGRAM."""

import json
import os
import pathlib
import re
import shutil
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


def write_inputs(full, folder):
    """Returns the folder of a run."""
    raft = {"format": 1, "protocol": "raft", "title": '"protocol": "bully" --on hosts', "duration": "2 s"}
    files = {"raft": raft, "bully": raft | {"protocol": "bully"}, "misspelt": raft | {"nodez": 3},
             "rafft": raft | {"protocol": "rafft"}, "ring": raft | {"protocol": "ring.py"},
             "like_raft": {"extends": "raft.json"}, "like_bully": {"extends": "bully.json"},
             "shared": raft | {"protocol": "${p}", "values": {"p": "bully"}},
             "swept": raft | {"protocol": "${p}", "values": {"p": "raft"}, "sweep": {"values.p": ["raft", "bully"]}},
             "sweep": raft | {"sweep": {"nodes": [3, 5]}}, "axis": raft | {"sweep": {"protocol": ["bully"]}},
             "cases": raft | {"sweep": {"protocol": {"bully": {}}}},
             "nested": raft | {"sweep": {"kind": {"other": {"protocol": "bully"}}}},
             "schedule": raft | {"schedule": []}, "maelstrom": raft | {"protocol": "maelstrom"},
             "programs": raft | {"protocol": "programs"},
             "suite/a": {"extends": "../bully.json"}, "suite/results/b": raft}
    (folder / "suite/results").mkdir(parents=True)
    (folder / "journal").mkdir()
    for name, scenario in files.items():
        (folder / f"{name}.json").write_text(json.dumps(scenario))
    shutil.copy(SCENARIOS.parent / "tools/new/python/ring_election.py", folder / "ring.py")
    full.run("sweep", "sweep.json", "--fabric", "loop", "--out", "sweeps", cwd=folder)
    return json.loads(full.run("run", "raft.json", "--json", cwd=folder).out)["path"]


def check_set_up(checks, full, folder):
    """A stand-in for ./lockstep records what the programs ask for, and grants only the programs that this test has."""
    script, requests = folder / "script", folder / "requests"
    script.write_text('#!/bin/sh\necho "$2" >>requests\n'
                      'case $2 in lockstep | lockstep-run-raft | lockstep-run-hosted) ;; *) exit 1 ;; esac\n')
    script.chmod(0o755)
    results = write_inputs(full, folder)
    for program, arguments, code, expected in (
            ("-run-raft", "run --seed 2 raft.json --on simulator --out bully.json.out", 0, []),
            ("-run-raft", "run like_raft.json", 0, []),
            ("-run-raft", "run sweep.json", 0, []),
            ("-run-raft", "run misspelt.json", 65, []),
            ("-run", "run missing.json", 65, []),
            ("-run", "run raft.json --twice", 0, ["lockstep-run-raft"]),
            ("-run", "run ring.json", 0, ["lockstep-run-hosted"]),
            ("-run", "run like_bully.json", 70, ["lockstep-run-bully"]),
            ("-run", "run shared.json", 70, ["lockstep-run-bully"]),
            ("-run", "run suite", 70, ["lockstep-run-bully"]),
            ("-run", "run raft.json --set=protocol=bully", 70, ["lockstep-run-bully"]),
            ("-run", "run raft.json ring.json", 70, ["lockstep-fuzz-raft"]),
            ("-run", "run raft.json bully.json", 0, ["lockstep"]),
            *(("-run", f"run {name}.json", 0, ["lockstep"]) for name in ("axis", "cases", "nested", "swept")),
            ("-run", "run /dev/stdin", 0, ["lockstep"]),
            ("-run", "run schedule.json", 70, ["lockstep-engine-raft"]),
            ("-run", "run maelstrom.json", 70, ["lockstep-engine"]),
            ("-run", "run programs.json", 70, ["lockstep-run-programs"]),
            ("-fuzz", "fuzz programs.json", 70, ["lockstep-fuzz-programs"]),
            ("-run", "run bully.json --on=processes", 70, ["lockstep-engine-bully"]),
            ("-fuzz", "fuzz ring.py --seeds 1..2 --no-write", 0, []),
            ("-fuzz", "fuzz pbft", 70, ["lockstep-fuzz-pbft"]),
            ("-fuzz", "shrink bully.json", 70, ["lockstep-fuzz-bully"]),
            ("-engine", "validate ring.json", 0, []),
            ("-engine", "run ring.json --on processes", 70, ["lockstep-serve"]),
            ("-engine", "stats sweeps/raft-sweep", 0, []),
            ("-engine", f"replay {results}", 70, ["lockstep-engine-raft"]),
            ("-engine", "sweep sweeps", 70, ["lockstep-engine-raft"]),
            ("-engine", "replay journal", 65, ["lockstep"]),
            ("-engine", "list suite", 0, ["lockstep"]),
            ("", "run raft.json --on processes", 70, ["lockstepd"]),
            ("", "sweep sweep.json --engine=parallel", 70, ["parallel"]),
            ("", f"report {results} -o a.pdf.html", 0, []),
            ("", f"report {results} -o a.pdf", 70, ["report"]),
            ("", f"report {results} --template ieee", 70, ["report"])):
        requests.write_text("")
        done = subprocess.run([f"{full.path}{program}", *arguments.split()], input=(folder / "bully.json").read_text(),
                              cwd=folder, text=True, capture_output=True,
                              env=os.environ | {"_LOCKSTEP_SET_UP": str(script)})
        checks.equal((done.returncode, requests.read_text().split()), (code, expected), arguments, done)


def check_messages(checks, full, folder):
    """A partial program names all protocols, and says what it lacks if no ./lockstep has started it."""
    partial = Program(f"{full.path}-fuzz")
    for arguments in ("run rafft.json", "fuzz rafft", "fuzz --help", "run --help"):
        expected, answer = (program.run(*arguments.split(), cwd=folder) for program in (full, partial))
        checks.equal((answer.code, answer.out, answer.err), (expected.code, expected.out, expected.err), arguments)
    answer = partial.run("run", "raft.json", cwd=folder)
    checks.that(answer.code == 70 and "without the protocol raft; use ./lockstep" in answer.err, "no Raft", answer)


def check_table(checks, full):
    table = (SCENARIOS.parent / "tools/subcommands.txt").read_text(encoding="utf-8")
    checks.equal(sorted(re.findall(r"^(\w+) .*\| (?:simulator|report) +\|", table, re.M)),
                 sorted(re.findall(r"^  ([a-z]+) ", full.run("--help").out, re.M)),
                 "tools/subcommands.txt has the simulator's subcommands")


def main():
    full = program_from_arguments("demo_test.py PROGRAM")
    demo = Program(pathlib.Path(full.path).with_name("lockstep-run-raft"))
    checks = Checks()
    for fabric in ("loop", "simgrid") if full.has_simgrid else ("loop",):
        (expected, expected_files), (answer, files) = run_demo(full, fabric), run_demo(demo, fabric)
        checks.equal(answer.code, 0, f"{fabric}: the demo passes", answer)
        checks.equal(STAMP.sub("", answer.out), STAMP.sub("", expected.out), f"{fabric}: the same timeline and digest")
        checks.that("report.html" in files, f"{fabric}: there is a report", sorted(files))
        different = [name for name in files | expected_files if files.get(name) != expected_files.get(name)]
        checks.equal(different, [], f"{fabric}: the same files")
    with tempfile.TemporaryDirectory(prefix="lockstep-demo-") as folder:
        check_set_up(checks, full, pathlib.Path(folder))
        check_messages(checks, full, pathlib.Path(folder))
    check_table(checks, full)
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
