#!/usr/bin/env python3
"""Every study of scenarios/studies, small, by the script behind `./lockstep study`.

studies_test.py PROGRAM

Their claims are judged always; figures are drawn where Debian's Python has what `./lockstep plot` installs.
"""

import csv
import json
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from support import ROOT, Checks, in_parallel, program_from_arguments  # noqa: E402

PYTHON = "/usr/bin/python3"
SMALLER = {"five_sites": ["--set", "duration=2 s", "--set", "sweep.repeat=1"],
           "calendar": ["--set", "sweep.repeat=1"],
           "chord": ["--set", "sweep.nodes=[64]", "--set", "sweep.repeat=1", "--set", "config.lookups=512",
                     "--set", "config.stabilize_every=30 s"],
           "message_log": ["--set", "sweep.repeat=1"],
           "gossip": ["--set", "nodes=1000",
                      "--set", 'sweep={"faults[0].crash": ["0 %", "30 %"], "config.fanout": [3]}'],
           "byzantine_cost": ["--set", "sweep.nodes=[4]", "--set", 'sweep.protocol=["raft"]', "--set", "sweep.repeat=2",
                              "--set", "workload.value_bytes=2000"]}


def built_checkout(folder, program, draws):
    """Its ./lockstep builds and installs nothing."""
    shutil.copytree(ROOT / "scenarios", folder / "scenarios")
    (folder / "tools").mkdir()
    shutil.copy(ROOT / "tools/study.sh", folder / "tools")
    plot = f'PYTHONPATH={shlex.quote(str(ROOT))} exec {PYTHON} -B -m plots "$@"' if draws else "exit 0"
    (folder / "lockstep").write_text(f'#!/bin/bash\nexport LOCKSTEP_PROGRAM={shlex.quote(program)}\n'
                                     f'[[ $1 != plot && $1 != saturate ]] || {plot}\nexec "$LOCKSTEP_PROGRAM" "$@"\n')
    (folder / "lockstep").chmod(0o755)


def study(folder, name, *more):
    return subprocess.run([folder / "tools/study.sh", name, "--set", "sweep.repeat=5", *SMALLER.get(name, []), *more],
                          cwd=folder, capture_output=True, text=True, timeout=600)


def check_studies(checks, folder, draws):
    names = sorted(page.parent.name for page in folder.glob("scenarios/studies/*/README.md"))
    checks.that(len(names) >= 8, "there are eight studies", names)
    for name, run in zip(names, in_parallel(lambda name: study(folder, name), names)):
        checks.equal(run.returncode, 0, name, run.stdout[-600:] + run.stderr[-600:])
        checks.equal((folder / "results/studies" / name / "latest/figure.svg").exists(), draws, f"{name}: its figure")
    found = (folder / "results/studies/found_bug/latest/small.json").read_text()
    checks.equal(found, (ROOT / "scenarios/studies/found_bug/small.json").read_text(), "the story that is explained")


def check_five_sites(checks, folder, program):
    source = ROOT / "scenarios/studies/five_sites"
    (_, *sites), *rows = csv.reader((source / "round_trips.csv").read_text().splitlines())
    trips = [[float(cell) for cell in row[1:]] for row in rows]
    quorum = [sorted(row)[2] for row in trips]
    waits = {"EPaxos, 0 %": quorum, "Multi-Paxos, 0 %": [quorum[0]] + [row[0] + quorum[0] for row in trips[1:]]}
    sweep = next(folder.glob("results/studies/five_sites/latest/sweeps/*"))
    table = program.run("stats", sweep / "latest", "--by", "variant,region", "--column", "window_latency_ms", "--csv")
    means = {(row["variant"], row["region"]): float(row["mean"]) for row in csv.DictReader(table.out.splitlines())}
    marked = json.loads((source / "figure.json").read_text())["published"]
    for variant, wait in waits.items():
        for index, site in enumerate(sites):
            found = [means[variant, site], dict(marked[variant])[site]]
            closed_form = trips[index][index] + wait[index]
            checks.that(all(abs(value / closed_form - 1) < 0.01 for value in found), f"{variant} in {site}", found)
    checks.that(means["EPaxos, 50 %", "Canada"] > means["EPaxos, 0 %", "Canada"], "conflicts delay EPaxos", means)


def check_failures(checks, folder, program):
    wrong = study(folder, "failover", "--set", "expect.sweep[0].is=> 1 h")
    checks.that(wrong.returncode == 1 and "does not hold: min of failover_ms" in wrong.stdout, "a wrong claim", wrong)
    sweep = next(folder.glob("results/studies/failover/latest/sweeps/raft-scenario"))
    checks.equal(program.run("sweep", sweep, "--status").code, 1, "--status judges it as well")
    checks.equal((sweep / "latest/claims.csv").read_text().count(",false"), 3, "at each protocol")
    checks.equal(study(folder, "regions", "--on", "cloud").returncode, 64, "no such place to run")
    checks.equal(study(folder, "nothing").returncode, 64, "no such study")


def main():
    program, checks = program_from_arguments(__doc__), Checks()
    draws = subprocess.run([PYTHON, "-c", "import matplotlib, pandas, scipy"], capture_output=True).returncode == 0
    if not draws:
        print("left out: the figures; ./lockstep plot installs what draws them")
    with tempfile.TemporaryDirectory(prefix="lockstep studies ") as name:
        built_checkout(pathlib.Path(name), program.path, draws)
        check_studies(checks, pathlib.Path(name), draws)
        check_five_sites(checks, pathlib.Path(name), program)
        check_failures(checks, pathlib.Path(name), program)
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
