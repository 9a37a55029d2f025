"""Latencies by region and a protocol's distributions, in tables and plots; formulas; ticks; the overview."""

import csv
import json
import math
import re

import numpy as np
from plots import kinds, output, spec
from plots.formula import Formula

from plotting import DATA, SWEEP, call, draw, rows_of
from refusals import refused

ROUND_TRIPS = {"home": 2, "near": 20, "far": 100}
REGIONS = {"format": 1, "regions": list(ROUND_TRIPS), "inside": "2 ms",
           "round_trip": {"home": {"near": "20 ms", "far": "100 ms"}, "near": {"far": "90 ms"}}}
SCENARIO = {"format": 1, "title": "Three sites", "protocol": str(DATA / "one_store.py"), "nodes": 1, "duration": "1 s",
            "network": {"regions": "regions.json"}, "sweep": {"config.size": [1000, 2000], "repeat": 2},
            "workload": {"clients": 3, "mix": {"put": 1, "get": 1}, "think": "10 ms", "warm_up": "500 ms"}}


def made(checks, scratch, program, command, *more):
    (scratch / "regions.json").write_text(json.dumps(REGIONS))
    (scratch / "scenario.json").write_text(json.dumps(SCENARIO))
    answer = program.run(command, "scenario.json", "--fabric", "loop", "--out", command + "s", *more, cwd=scratch)
    checks.equal(answer.code, 0, command, answer)
    return next((scratch / f"{command}s").iterdir())


def stats(program, *words):
    return list(csv.DictReader(program.run("stats", *words, "--csv").out.splitlines()))


def check_tables(checks, scratch, program):
    sweep, run = made(checks, scratch, program, "sweep"), made(checks, scratch, program, "run")
    for result, points in ((sweep, 2), (run / "latest", 1)):
        rows = stats(program, result, "--by", "region,verb", "--column", "latency_ms")
        checks.equal(len(rows), points * 3 * 2, "a row for each point, region and type of operation", rows)
        checks.that(all(float(row["p999"]) == ROUND_TRIPS[row["region"]] for row in rows), "the round trips", rows)
        row = stats(program, result, "--column", "counts")[0]
        checks.that(float(row["mean"]) == 500.5 and 999 <= float(row["p999"]) < 999.01, "a distribution", row)
    runs = rows_of(sweep / "runs.csv")
    for column, total in (("latency_ms", "operations_ok"), ("window_latency_ms", "window_operations_ok")):
        checks.equal(int(stats(program, sweep, "--by", "", "--column", column)[0]["n"]),
                     sum(int(row[total]) for row in runs), f"{column} has every operation")
    checks.that(all(float(row["latency_p999_ms"]) == 100 for row in runs), "p99.9 among the metrics", runs)
    answer = program.run("stats", sweep, "--by", "region", "--column", "counts")
    checks.that(answer.code == 65 and "counts has no 'region'" in answer.err, "a sample without a region", answer)

    answer, rows = draw(scratch, {"kind": "bar", "x": "region", "value": "latency_ms", "by": "config.size",
                                  "statistic": "p99.9"}, sweep)
    checks.equal([(row["x"], float(row["low"]), float(row["high"])) for row in rows],
                 2 * [(name, ms, ms) for name, ms in ROUND_TRIPS.items()], "grouped bars", answer)
    answer = call(run / "latest/history.ndjson", "--kind", "ecdf", "--by", "client", "--out", scratch, "--name", "a")
    checks.equal([(row["series"], float(row["x"])) for row in rows_of(scratch / "a.csv")],
                 [("c1", 2), ("c2", 20), ("c3", 100)], "the latencies of a run", answer)
    checks.that("share of operations" in (scratch / "a.svg").read_text(), "the label of the y axis")
    checks.that("scenario-doubled.svg" in call(sweep, "--out", scratch).out, "the protocol's own metric comes first")
    refused(checks, call(sweep, "--by", "region", "--value", "latency_p50_ms"), 65, "a run's metric by region",
            "draw the value latency_ms")


def check_large(checks, scratch, program):
    sweep = made(checks, scratch, program, "sweep", "--set", 'sweep={"config.size": [100000], "repeat": 4}')
    row = stats(program, sweep, "--column", "counts")[0]
    checks.that(len(rows_of(sweep / "latest/samples.csv")) < 300_000, "close values share a row")
    checks.that(int(row["n"]) == 400_000 and math.isclose(float(row["mean"]), 50_000.5) and
                (float(row["min"]), float(row["max"])) == (1, 100_000) and abs(float(row["p50"]) - 50_000) < 6,
                "the count, the mean and the extremes stay exact", row)
    with open(sweep / "latest/samples.csv", "a") as samples:
        samples.write("0,counts,,,,,,1,4294967295\n" * 1000)
    refused(checks, call(sweep, "--kind", "ecdf", "--value", "counts"), 65, "too many samples", "do not fit in memory")
    run = made(checks, scratch, program, "run", "--set", "nodes=101", "--set", "network={}",
               "--set", 'workload={"clients": 0}')
    page = json.loads(re.search(r'application/json">(.*?)</script>', (run / "latest/report.html").read_text())[1])
    checks.equal([page["spread"]["totals"][0][2:4], page["spread"]["first"][0][::100]],
                 [[100, 100], [1_000_000, 50_000_000, 100_000_000]], "the overview has the spread of a message")


def check_formulas(checks, scratch, program):
    at = np.array([0.5, 1.001, 2, 3])
    checks.that(np.allclose(Formula("r = 1 - exp(-x*r)")({"x": at}, 4), [0, 0.001997, 0.796812, 0.940480], atol=1e-6),
                "the largest solution of an equation")
    checks.equal(list(Formula("y = -2^2 + 0.5*log2(x)")({"x": 16.0}, 1)), [-2], "precedence")
    checks.that(np.isnan(Formula("r = 1/(r - 0.30001)")({}, 1)[0]) and np.isnan(Formula("9^9^9^9")({}, 1)[0]),
                "a pole is no solution, and an overflow is no number")
    lines = {"kind": "lines", "x": "seed", "value": "stable_leader_ms"}
    answer, rows = draw(scratch, lines | {"curves": [{"formula": "2*seed + 1"}]}, SWEEP)
    checks.that(rows and all(float(row["formula_1"]) == 2 * float(row["x"]) + 1 for row in rows), "a line", answer)
    for text, says in (("open('a')", "cannot compute"), ("(1).real", "cannot compute"), ("[x]", "cannot compute"),
                       ("log2(x, 2)", "cannot compute"), ("2x", "is not a formula"), ("x+" * 300, "shorten it"),
                       ("2*r = r", "one name on its left"), ("sede", "'sede' is not x"), ("r = r + 1", "between")):
        refused(checks, draw(scratch, lines | {"curves": [text]}, SWEEP)[0], 65, text[:20], says)


def check_ticks(checks, scratch, program):
    for low, high, log in ((210, 480, True), (0.02, 3e6, True), (7, 7, True), (13, 2.34e6, False)):
        (scratch / "t.csv").write_text(f"x,y\n1,{low}\n2,{high}\n")
        found = spec.read("", {"kind": "lines", "x": "x", "value": {"column": "y", "log": log}})
        module = kinds.module("lines")
        axes = output.figure(found, module.data(found, [scratch / "t.csv"]), module).axes[0]
        bottom, top = axes.get_ylim()
        shown = [float(label.get_text().replace("\u202f", "")) for label in axes.get_yticklabels()
                 if bottom <= label.get_position()[1] <= top]
        checks.that(min(shown) <= low and high <= max(shown), f"plain labels enclose {low} and {high}", shown)


CHECKS = (check_tables, check_large, check_formulas, check_ticks)
