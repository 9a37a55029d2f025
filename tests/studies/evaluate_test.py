#!/usr/bin/env python3
"""`lockstep evaluate`, from an evaluation file to the printed draft.

evaluate_test.py PROGRAM [five_systems]

With `five_systems`, it runs the command without arguments instead, which takes minutes.
"""

import importlib.util
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from typing import Any

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from support import ROOT, Checks, Program, processor_seconds_of_children  # noqa: E402

STUDIES = ROOT / "scenarios/studies"
SKIPPED = 77
# The second point has no leader after the crash, and violates the scenario's deadline.
SCENARIO = {"format": 1, "title": "A crash", "why": "Two nodes have no majority after a crash.", "protocol": "raft",
            "duration": "4 s", "faults": [{"at": "1 s", "crash": "leader"}], "expect": {"recovers_within": "2 s"},
            "sweep": {"nodes": [3, 2], "repeat": 2}}
SPEC = {"kind": "lines", "title": "Replacing a leader", "x": "nodes", "value": "failover_ms"}


def plots(folder: pathlib.Path, *words: Any) -> "subprocess.CompletedProcess[str]":
    return subprocess.run([sys.executable, "-B", "-m", "plots", *map(str, words)], cwd=folder, text=True, timeout=900,
                          env=os.environ | {"PYTHONPATH": str(ROOT)}, capture_output=True)


def evaluation(folder: pathlib.Path, *sections: dict[str, Any]) -> str:
    (folder / "own.json").write_text(json.dumps({"title": "Two systems", "sections": sections}))
    return "own.json"


def check_printed(checks: Checks, paper: pathlib.Path) -> None:
    if not shutil.which("pdflatex"):
        print("left out: the PDF; it needs Debian's texlive-publishers")
        return
    for name in ("report", "supplement"):
        log = (paper / f"{name}.log").read_text(errors="replace")
        checks.that("undefined references" not in log and "Missing character" not in log, f"{name} is whole",
                    log[-600:])
    pages = re.search(r"report.pdf \((\d+) page", (paper / "report.log").read_text(errors="replace"))
    checks.that(pages and int(pages[1]) <= 6, "at most six pages", pages)


def check_draft(checks: Checks, folder: pathlib.Path) -> None:
    file = evaluation(
        folder,
        {"title": "Election", "figures": ["study/figure*.json", {"spec": "study/figure.json", "title": "Other"}]},
        {"title": "Store", "size": "third", "figures": [str(STUDIES / "availability/figure_partition.json")]})
    done = plots(folder, "evaluate", file, "--set", "sweep.repeat=2")
    checks.that(done.returncode == 1 and done.stdout.endswith("verdict: violated\n"), "a violation is the verdict",
                done)
    checks.equal(done.stdout.count("study/scenario.json: 4 runs"), 1, "two plots share one sweep", done.stdout)
    paper = folder / "results/evaluations/own/latest/paper"
    text = (paper / "report.tex").read_text()
    for part in ("\\title{Two systems}", "\\subsection{Election}", "\\subsection{Store}", "Election. (a)~Other.",
                 "(b)~Replacing a leader.", "2 runs did not pass", "\\textdagger{}: some runs did not pass",
                 "Nodes: 3,{} 2. & 4 & 2 ", "length of the partition (s) & 1 & 2 ", "duration of failover (ms)"):
        checks.that(part in text, f"the draft has {part}", text[-5000:])
    checks.equal(text.count("\\includegraphics"), 3, "each plot stands once")
    checks.that("\\codeline{" not in text.partition("\\begin{document}")[2], "the draft quotes no code")
    check_printed(checks, paper)


def check_single_plot(checks: Checks, folder: pathlib.Path, program: Program) -> None:
    """`lockstep report` on a plot that has its title and caption in the image."""
    program.run("sweep", "study/scenario.json", "--out", "sweeps", cwd=folder)
    plots(folder, "plot", "study/figure.json", "--out", ".")
    plots(folder, "plot", "study/figure.json", "--out", ".", "--name", "bare", "--no-caption")
    answer = program.run("report", "sweeps/raft-scenario", "figure.svg", "bare.svg", "--template", "ieee", cwd=folder)
    text = (folder / "report-ieee/report.tex").read_text()
    for heading in ("{nodes}", "{duration of\\\\failover\\\\(ms)}", "{runs not\\\\passed}"):
        checks.equal(text.count("\\heading{r}" + heading), 2, f"a table has the heading {heading}", answer)
    if not shutil.which("pdflatex"):
        return
    subprocess.run(["pdflatex", "-interaction=nonstopmode", "report.tex"], cwd=folder / "report-ieee", check=True,
                   capture_output=True)
    log = (folder / "report-ieee/report.log").read_text(errors="replace")
    cropped, bare = map(float, re.findall(r"<figures/figure-\d.pdf, id=\d+, [\d.]+pt x ([\d.]+)pt>", log))
    checks.that(0 <= cropped - bare < 8, "only the margins remain of the title and the caption", (cropped, bare))


def check_refusals(checks: Checks, folder: pathlib.Path, program: Program) -> None:
    for section, code, message in (
            ({"title": "A", "figures": ["nowhere*.json"]}, 66, "sections[0].figures[0]: no file matches nowhere*.json"),
            ({"title": "A", "figures": []}, 65, "names no plot spec"),
            ({"title": "A", "figures": ["study/figure.json"], "txet": ""}, 65, "did you mean 'text'?"),
            ({"title": "A", "figures": [{"spec": "study/figure.json", "data": ["gone.json"]}]}, 66, "does not exist")):
        done = plots(folder, "evaluate", evaluation(folder, section), "--out", "refused")
        checks.that(done.returncode == code and message in done.stderr, message, done)
    checks.that(not (folder / "refused").exists(), "a wrong file is refused before anything runs")
    for outline, code, message in (
            ({"sections": []}, 65, "at least one section"), (SCENARIO, 65, "unknown key"),
            ({"sections": [{"figures": {"figure.svg": ["study"]}}]}, 66, "holds no run or sweep")):
        (folder / "outline.json").write_text(json.dumps(outline))
        answer = program.run("report", "outline.json", "--template", "ieee", cwd=folder)
        checks.that(answer.code == code and message in answer.err, message, answer)


def check_five_systems(checks: Checks, folder: pathlib.Path) -> None:
    done = plots(folder, "evaluate")
    checks.that(done.returncode == 0 and "did not fit" not in done.stdout, "all passes and fits", done)
    print(f"{processor_seconds_of_children():.0f} processor seconds")
    paper = folder / "results/evaluations/five_systems/latest/paper"
    text = (paper / "report.tex").read_text()
    for title in ("Leader election", "Message log", "Key-{}value store", "Sharded calendar", "File search"):
        checks.that(f"\\caption{{{title}. " in text, f"a figure shows: {title}")
    check_printed(checks, paper)


def main() -> int:
    if len(sys.argv) < 2:
        sys.exit(f"usage: {__doc__}")
    if not shutil.which("rsvg-convert") or not all(map(importlib.util.find_spec, ("matplotlib", "pandas", "scipy"))):
        print("skipped: ./lockstep evaluate installs the packages that it needs")
        return SKIPPED
    checks, program = Checks(), Program(sys.argv[1])
    os.environ["LOCKSTEP_PROGRAM"] = str(program.path)
    with tempfile.TemporaryDirectory(prefix="lockstep evaluate ") as name:
        folder = pathlib.Path(name)
        if sys.argv[2:] == ["five_systems"]:
            check_five_systems(checks, folder)
            return int(checks.finish())
        (folder / "study").mkdir()
        for file, content in (("scenario", SCENARIO), ("figure", SPEC), ("figure_again", SPEC)):
            (folder / f"study/{file}.json").write_text(json.dumps(content))
        check_draft(checks, folder)
        check_single_plot(checks, folder, program)
        check_refusals(checks, folder, program)
    return int(checks.finish())


if __name__ == "__main__":
    sys.exit(main())
