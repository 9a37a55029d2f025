"""Plots, tables and reports of runs that lack a value, have only a lower bound, did not pass or checked nothing."""

import json
import math
import pathlib
import shutil
import warnings
from typing import Any

import plots.lockstep as lockstep
from plotting import RUN, call, rows_of
from support import Checks, Program

IDLE_CRASH = {"kind": "idle_fault", "subject": "faults[0]", "severity": "warning", "text": "the crash hit nobody"}
RULE = "election safety"
# By the number of nodes. "+" marks a lower bound, and "!" a run that did not pass.
POINTS = {3: "100 110 120 130", 5: "200 - 220 -", 7: "- - - -", 9: "300 310 320 900+", 11: "400 410! 420 430"}


def sweep(folder: pathlib.Path, points: dict[int, str] = POINTS) -> pathlib.Path:
    """RULE is checked by the runs that have a value, and violated by the one that did not pass."""
    rows = ["run,point,nodes,workload.clients,seed,verdict,broke,lower_bounds,checks_judged,digest,wait_ms,done_per_s"]
    for point, (nodes, values) in enumerate(points.items()):
        for seed, value in enumerate(values.split()):
            rows.append(f"{len(rows) - 1},{point},{nodes},{1 + point % 2},{seed},"
                        f"{'undecided,' + RULE if '!' in value else 'pass,'},{'wait_ms' * ('+' in value)},"
                        f"{'log matching' + ('' if value == '-' else '; ' + RULE)},d,{value.strip('+!-')},{nodes}")
    folder.mkdir()
    (folder / "runs.csv").write_text("\n".join(rows) + "\n")
    (folder / "manifest.json").write_text(json.dumps({"runs": len(rows) - 1, "remarks": [IDLE_CRASH | {"runs": 3}]}))
    return folder


def run_with(folder: pathlib.Path, figures: dict[str, Any], **members: Any) -> pathlib.Path:
    shutil.copytree(RUN, folder)
    summary = json.loads((folder / "summary.json").read_text())
    (folder / "summary.json").write_text(json.dumps(summary | members | {"figures": summary["figures"] | figures}))
    return folder


def texts_of(plot: Any) -> str:
    figure = plot.figure
    return "|".join(text.get_text() for owner in (*figure.axes, *figure.legends) for text in owner.texts)


def check_points(checks: Checks, scratch: pathlib.Path, program: Program) -> None:
    folder = sweep(scratch / "a")
    saturation = {"load": "nodes", "throughput": "done_per_s"}
    for kind, keys in (("lines", {"x": "nodes"}), ("bar", {"x": "nodes"}), ("bands", {"x": "nodes"}),
                       ("box", {"by": "nodes"}), ("ecdf", {"by": "nodes"}), ("histogram", {"by": "nodes"}),
                       ("saturation", saturation)):
        (scratch / "spec.json").write_text(json.dumps({"kind": kind, "value": "wait_ms"} | keys))
        plot = lockstep.plot(scratch / "spec.json", folder)
        table = plot.table.drop_duplicates("series") if kind in ("ecdf", "histogram") else plot.table
        checks.equal(table[["n_latency" if kind == "saturation" else "n", "n_total", "n_lower_bounds", "n_not_passed"]]
                     .values.tolist(), [[4, 4, 0, 0], [2, 4, 0, 0], [0, 4, 0, 0], [4, 4, 1, 0], [4, 4, 0, 1]], kind)
        for mark in ("2/4", "no value", "at least", "did not pass"):
            checks.that(mark in texts_of(plot), f"{kind} shows '{mark}'", texts_of(plot))
        checks.that("6 runs have no value" in plot.caption and "a lower bound in 1 of the runs" in plot.caption,
                    f"the caption of {kind}", plot.caption)
        if kind == "lines":
            checks.that(math.isnan(table["y"][2]), "a point without a value breaks the line", table)
            checks.that(math.isnan(table["high"][3]), "the interval of a lower bound has no upper end", table)
    heat = lockstep.plot(folder, kind="heat", value="wait_ms", rows="nodes", columns="workload.clients")
    checks.equal(texts_of(heat), "115|210\n2/4|×|≥458|415!", "the cells of a heat map")
    healthy = lockstep.plot(sweep(scratch / "b", {3: "1 2", 5: "3 4"}), kind="lines", x="nodes", value="wait_ms")
    checks.equal((list(healthy.table), texts_of(healthy)), (["series", "x", "n", "y", "low", "high"], ""),
                 "complete points have no marks")


def check_derived_values(checks: Checks, scratch: pathlib.Path, program: Program) -> None:
    folder = sweep(scratch / "a", {3: "100 900+", 5: "100 -"})
    for value, expected in (({"formula": "wait_ms / 1000"}, [2, 1]), ({"formula": "1 / wait_ms"}, [1, 0]),
                            ({"column": "wait_ms", "divide": -1}, [1, 0]),
                            ({"column": "wait_ms", "above": 500}, [2, 0]),
                            ({"column": "wait_ms", "above": 1000}, [2, 1])):
        table = lockstep.plot(folder, kind="lines", x="nodes", value=value).table
        checks.equal(table.loc[0, ["n", "n_lower_bounds"]].tolist(), expected, f"values and lower bounds of {value}")


def check_samples(checks: Checks, scratch: pathlib.Path, program: Program) -> None:
    folder = sweep(scratch / "a", {3: "1", 5: "1", 7: "1!", 9: "1"})
    (folder / "samples.csv").write_text("run,metric,region,client,verb,in_window,time_s,value,count\n" + "".join(
        f"{run},latency_ms,,c1,put,,,{value},{count}\n"
        for run, value, count in ((0, 5, 200), (0, "", 1), (1, 5, 30), (1, "", 10), (3, "", 7))))
    plot = lockstep.plot(folder, kind="bar", x="nodes", value="latency_ms")
    checks.equal(plot.table[["n", "n_total"]].values.tolist(), [[200, 201], [30, 40], [0, 0], [0, 7]], "operations")
    checks.equal(texts_of(plot), "no value|no value|75 %", "one open operation among 200 gets no mark")


def check_unchecked_rules(checks: Checks, scratch: pathlib.Path, program: Program) -> None:
    def plotted(folder: pathlib.Path, rule: str) -> Any:
        return call(folder, "--broke", rule, "--x", "nodes", "--out", scratch, "--name", "shares")

    folder = sweep(scratch / "a")
    answer = plotted(folder, RULE)
    checks.equal([(row["n"], row["y"]) for row in rows_of(scratch / "shares.csv")],
                 [("4", "0"), ("2", "0"), ("0", ""), ("4", "0"), ("4", "0.25")], "shares of the runs that checked")
    checks.that(f"6 of 20 runs did not check '{RULE}' and are left out" in answer.err, "and a warning", answer)
    answer = plotted(folder, "leader completeness")
    checks.that(answer.code == 66 and "no run checked 'leader completeness'" in answer.err, "no run checked", answer)
    for rule in ("log matching", "machine failure"):
        answer = plotted(folder, rule)
        checks.that(answer.code == 0 and "check" not in answer.err, f"every run checked {rule}", answer)
    opened = lockstep.open(folder)
    checks.equal((opened.checked(RULE).sum(), opened.is_lower_bound("wait_ms").sum()), (14, 1), "the Python object")
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always")
        checks.equal((opened.broke(RULE).sum(), opened.broke("log matching").sum(), len(caught)), (1, 0, 1),
                     "broke() warns only of the rule that runs did not check")

    (folder / "runs.csv").write_text("run,point,nodes,seed,verdict,broke,digest\n0,0,3,1,pass,,d\n1,1,5,1,pass,,d\n")
    unjudged = {"name": RULE, "judged": False, "reason": "no leader was elected", "remedy": "wait longer"}
    for listed, code, says in (([unjudged], 66, "no leader was elected; wait longer"),
                               ([unjudged | {"judged": True, "runs_judged": 1}], 0, "the shares are lower bounds"),
                               ([{"name": RULE, "judged": True, "runs_judged": 2}], 0, ""),
                               (None, 0, "do not record whether the runs checked")):
        (folder / "manifest.json").write_text(json.dumps({"runs": 2} | ({"checks": listed} if listed else {})))
        answer = plotted(folder, RULE)
        checks.that(answer.code == code and says in answer.err and bool(says) == bool(answer.err),
                    f"the sweep of an earlier version with the checks {listed}", answer)


def check_stats(checks: Checks, scratch: pathlib.Path, program: Program) -> None:
    words = "stats", sweep(scratch / "a"), "--column", "wait_ms", "--by", "nodes"
    lines = [" ".join(line.split()) for line in program.run(*words).out.splitlines()]
    for start, end in (("nodes", "not passed"), ("3 wait_ms 4 115 ", " 130 0"), ("5 wait_ms 2 of 4 210 ", " 220 0"),
                       ("7 wait_ms 0 of 4 no value", " 0"), ("11 wait_ms 4 415 ", " 430 1"),
                       ("9 wait_ms 4 at least 457.5 at least ", " 315 at least 726 at least 882.6 300 at least 900 0")):
        checks.that(any(line.startswith(start) and line.endswith(end) for line in lines), f"the row '{start}'", lines)
    expected = [[4, 4, 0, 0], [2, 4, 0, 0], [0, 4, 0, 0], [4, 4, 1, 0], [4, 4, 0, 1]]
    (scratch / "stats.csv").write_text(program.run(*words, "--csv").out)
    for form, rows in (("CSV", rows_of(scratch / "stats.csv")), ("JSON", program.run(*words, "--json").json()["rows"])):
        checks.equal([[int(row[key]) for key in ("n", "n_runs", "n_lower_bounds", "n_not_passed")] for row in rows],
                     expected, f"the counts in {form}")
    healthy = program.run("stats", sweep(scratch / "b", {3: "1 2"}), "--csv").out
    checks.that(healthy.splitlines()[0].endswith(",max"), "complete runs need no further columns", healthy)


def check_reports(checks: Checks, scratch: pathlib.Path, program: Program) -> None:
    folder = sweep(scratch / "a")
    runs = [run_with(scratch / "open", {"recovery_ms": None, "wait_ms": 25000}, lower_bounds=["wait_ms"]),
            run_with(scratch / "closed", {"recovery_ms": 200, "wait_ms": 100})]
    compared = " ".join(program.run("compare", *runs).out.split())
    for row in ("last recovery no value 200.00 ms", "wait_ms at least 25000.00 ms 100.00 ms"):
        checks.that(row in compared, f"compare has the row '{row}'", compared)
    checks.equal(lockstep.open(runs[0]).lower_bounds, ["wait_ms"], "the lower bounds of a run")
    program.run("report", folder, *runs, "--out", scratch / "report.html")
    page = (scratch / "report.html").read_text()
    for cell in ("2 of 4", "no value", "at least 457.5", "not passed", "1 of 2", "at least 12550"):
        checks.that(f">{cell}<" in page, f"the report has the cell '{cell}'", "")
    program.run("report", folder, "--template", "ieee", "--column", "wait_ms", "--out", scratch / "paper")
    paper = (scratch / "paper/report.tex").read_text()
    for text in ("2 of 4", "no value", "at least 457.5", "in 3 of 20 runs", "the crash hit nobody"):
        checks.that(text in paper, f"the paper has '{text}'", "")


def check_warnings(checks: Checks, scratch: pathlib.Path, program: Program) -> None:
    sweeps = sweep(scratch / "a"), sweep(scratch / "b")
    run = run_with(scratch / "run", {}, remarks=[IDLE_CRASH | {"runs": 1}])
    for results, line in ((sweeps, "warning: in 6 of 40 runs, the crash hit nobody"),
                          ((run,), "warning: the crash hit nobody")):
        for answer in (call(*results, "--out", scratch / "out"), program.run("stats", *results),
                       program.run("report", *results, "--out", scratch / "report.html")):
            checks.equal([own for own in answer.err.splitlines() if "crash hit" in own], [line], "a warning, once")
        checks.equal((scratch / "report.html").read_text().count(line), 1, "and once in the report")
    checks.that("in 1 of 2 runs, the crash" in program.run("compare", run, RUN).err, "compare repeats it too", "")
    for flags in (("--statistic", "max"), ("--kind", "heat", "--broke", RULE),
                  ("--kind", "roles", "--value", "latency_ms")):
        answer = call(RUN, *flags, "--out", scratch / "out")
        checks.that(answer.code == 0 and answer.err.count("has no effect") == 1 and f"{flags[-2]} has" in answer.err,
                    f"{flags} on a run", answer)
    paper = "report", sweeps[0], "--template", "ieee", "--seed", 2, "--out", scratch / "paper"
    checks.that("--seed has no effect" in program.run(*paper).err, "a paper without statistics needs no seed", "")
    checks.that("no effect" not in program.run(*paper, "--column", "wait_ms").err, "one with statistics does", "")


CHECKS = (check_points, check_derived_values, check_samples, check_unchecked_rules, check_stats, check_reports,
          check_warnings)
