"""plots/lockstep against what the program itself computed; its page, its notebook, and the same tables in R."""

import contextlib
import json
import math
import os
import re
import shutil
import subprocess
from unittest import mock

import matplotlib
import numpy as np

from plots import lockstep

from plotting import DATA, ROOT, RUN, SWEEP

ELECTIONS = "scenarios/raft/paper_wan_elections.json"


@contextlib.contextmanager
def working_in(scratch, program):
    with contextlib.chdir(scratch), mock.patch.dict(os.environ, LOCKSTEP_PROGRAM=program.path):
        yield


def check_tables(checks, scratch, program):
    run, sweep = lockstep.open(RUN), lockstep.open(SWEEP.parent)
    checks.equal(run.history["outcome"].value_counts().to_dict(), {"ok": 238, "unknown": 1}, "outcomes")
    checks.equal(list(run.trace.query("kind == 'crash'")["at_ms"]), [2000], "the crash")
    checks.that(math.isclose(run.roles.query("role == 'leader'")["began_at_ms"].min(), run.figures["first_leader_ms"]),
                "the first leader")
    checks.equal((len(sweep.runs), sweep.axes, len(sweep.meanings)), (60, ["down"], 0), "a sweep without a manifest")


def check_program(checks, scratch, program):
    with working_in(scratch, program):
        run = lockstep.run("scenarios/raft/twin_voter.json", fabric="loop", duration="6 s", expect={}, title="5",
                           faults__2__at="4001 ms")
        checks.equal((run.verdict, run.scenario["faults"][2]["at"], run.scenario["title"]),
                     ("violated", "4001 ms", "5"), "a run that does not pass is a result")
        sweep = lockstep.sweep(ELECTIONS, {"nodes": np.array([3, 5])}, repeat=2)
        alone = lockstep.run(ELECTIONS, fabric="loop", nodes=sweep.runs["nodes"][3], seed=2)
        checks.equal(alone.runs["digest"][0], sweep.runs["digest"][3], "a run of a sweep, again")
        checks.equal((len(alone.history["latency_ms"]), list(sweep.broke())), (0, [False] * 4), "no clients, no harm")
        checks.equal(lockstep.open("results/sweeps/raft-paper_wan_elections").path, sweep.path, "the latest")
        for act, says in ((lambda: lockstep.run(ELECTIONS, nods=3), "nods"),
                          (lambda: lockstep.open("x"), "does not exist"),
                          (lambda: lockstep.run(ELECTIONS, nodes=len), "is not a scenario value"),
                          (lambda: lockstep.open(DATA / "nodes.csv"), "not the runs.csv"),
                          (lambda: lockstep.plot(sweep.runs), "folders and files"),
                          (lambda: lockstep.plot(sweep, titel=""), "did you mean 'title'?")):
            try:
                said = f"no error: {act()}"
            except lockstep.Error as error:
                said = str(error)
            checks.that(says in said, f"refused: {says}", said)


def check_page(checks, scratch, program):
    page, names = "docs/how-to/analyse_in_python.md", {}
    with working_in(scratch, program), matplotlib.rc_context({"font.size": 31}):
        for block in re.findall(r"```python\n(.*?)```", (ROOT / page).read_text(), re.DOTALL):
            exec(block, names)
        checks.equal(matplotlib.rcParams["font.size"], 31, "the caller's settings stay")
    run = names["run"]
    checks.that(math.isclose(run.history["latency_ms"].median(), run.runs["latency_p50_ms"][0]), "latencies")
    checks.that((scratch / "elections.pdf").is_file(), f"{page} ends in a figure")
    if not shutil.which("Rscript"):
        print("package.check_page: skipped in part: no Rscript (r-base-core)")
        return
    sweep = names["sweep"]
    done = subprocess.run(["Rscript", ROOT / "plots/lockstep/means.R", sweep, "stable_leader_ms"],
                          capture_output=True, text=True, timeout=600, check=True)
    theirs = sorted([float(word) for word in line.split()[-3:]] for line in done.stdout.splitlines()[1:])
    ours = sorted(names["drawn"].table[["y", "low", "high"]].values.tolist())
    checks.that(np.allclose(theirs, ours, rtol=1e-5), "R finds the same means and intervals", done.stdout)


def check_notebook(checks, scratch, program):
    """Its cells are plain Python, so no kernel is needed."""
    if not program.has_simgrid:
        print("package.check_notebook: skipped: the figures of the pages are of runs on SimGrid")
        return
    names = {}
    with working_in(scratch, program):
        for cell in json.loads((ROOT / "plots/lockstep/figures.ipynb").read_text())["cells"]:
            if cell["cell_type"] == "code":
                exec("".join(cell["source"]), names)
    for name in ("latency", "rolling_restarts", "cut_off"):
        made, kept = (re.sub("Made by: .*", "", (folder / f"figures/{name}.svg").read_text())
                      for folder in (scratch / "results", ROOT / "docs"))
        if f"Matplotlib v{matplotlib.__version__}," not in kept:  # another one draws other bytes
            made, kept = (re.search("<dc:description>.*", text)[0] for text in (made, kept))
        checks.that(made == kept, f"the notebook draws docs/figures/{name}.svg; if a change is meant, draw it again")


CHECKS = (check_tables, check_program, check_page, check_notebook)
