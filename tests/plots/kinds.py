"""Each kind of figure from small tables: what is drawn, against the table read by hand."""

import json
import math
import os
from unittest import mock

from matplotlib.text import Text

from plots import kinds, output
from plots.kinds import box
from plots.spec import read

from plotting import DATA, ROOT, RUN, SWEEP, call, draw, rows_of, runs
from twins import naive_quantile

VALUE = "stable_leader_ms"
DOWN = {"column": "down", "label": "down", "names": {"[]": "none", '["n5"]': "one"}}


def close(got, expected):
    return math.isclose(float(got), expected, rel_tol=1e-9, abs_tol=1e-12)


def numbers(column, **same):
    return [float(row[column]) for row in runs(**same) if row[column]]


def check_ecdf(checks, scratch, program):
    answer, drawn = draw(scratch, {"kind": "ecdf", "value": VALUE, "by": DOWN,
                                   "published": {"one": [[423.3, 0.5]]}}, SWEEP)
    checks.equal(answer.code, 0, "an ECDF", answer)
    checks.equal(list(dict.fromkeys(row["series"] for row in drawn)), ["none", "one", '["n4","n5"]'],
                 "series by their names, or as they are")
    own = numbers(VALUE, down='["n5"]')
    for row in (row for row in drawn if row["series"] == "one"):
        checks.that(close(row["share"], sum(v <= float(row["x"]) + 1e-6 for v in own) / len(own)),
                    f"share at {row['x']}")
    answer, drawn = draw(scratch, {"kind": "ecdf", "where": {"down": '["n5"]'},
                                   "value": {"column": VALUE, "subtract": 100, "divide": 2}}, SWEEP)
    checks.that(close(drawn[0]["x"], (min(own) - 100) / 2), "a value is shifted and scaled", answer)
    answer, drawn = draw(scratch, {"kind": "ecdf", "value": {"column": "highest_term", "above": 1}}, SWEEP)
    share = sum(v > 1 for v in numbers("highest_term")) / 60
    checks.that(drawn and close(drawn[0]["share"], 1 - share), "above: 1 or 0", answer)


def check_bands(checks, scratch, program):
    spec = {"kind": "bands", "x": {"column": "nodes", "log": True}, "value": "messages",
            "bands": [[0.1, 0.9]], "by": "detector"}
    answer, drawn = draw(scratch, spec, DATA / "nodes.csv")
    checks.equal(answer.code, 0, "bands", answer)
    checks.equal(len(drawn), 8, "a row for each x of each series")
    table = rows_of(DATA / "nodes.csv")
    for row in drawn:
        own = [float(r["messages"]) for r in table
               if (r["nodes"], r["detector"]) == (row["x"], row["series"]) and r["messages"]]
        for q in (0.1, 0.5, 0.9):
            checks.that(close(row[f"q{q}"], naive_quantile(own, q)), f"q{q} at {row['x']}", f"{row} {own}")


def check_box(checks, scratch, program):
    for style in ("box", "violin"):
        answer, drawn = draw(scratch, {"kind": "box", "value": VALUE, "by": DOWN, "style": style,
                                       "published": {"none": [430.0]}}, SWEEP)
        checks.equal((answer.code, len(drawn)), (0, 3), f"a {style} a value", answer)
        own = numbers(VALUE, down="[]")
        checks.equal(drawn[0]["n"], str(len(own)), f"{style}: n without the run that has no value")
        checks.that(close(drawn[0]["mean"], sum(own) / len(own)), f"{style}: mean")
        for q in (0.05, 0.25, 0.5, 0.75, 0.95):
            checks.that(close(drawn[0][f"q{q}"], naive_quantile(own, q)), f"{style}: q{q}")
    answer, _ = draw(scratch, {"kind": "box", "style": "violin", "value": "entries_committed",
                               "by": "down"}, SWEEP)
    checks.equal(answer.code, 0, "violins of one value each", answer)


def check_lines(checks, scratch, program):
    spec = {"kind": "lines", "x": {"column": "nodes", "log": True}, "bars": "standard_error",
            "value": {"column": "messages", "log": True}, "by": "detector",
            "curves": [{"form": "bully_worst"}, {"form": "bully_best", "label": "least"},
                       {"form": "split_vote 5 4"}]}
    answer, drawn = draw(scratch, spec, DATA / "nodes.csv")
    checks.equal((answer.code, len(drawn)), (0, 8), "lines with closed forms", answer)
    table = rows_of(DATA / "nodes.csv")
    for statistic, of in (("mean", lambda v: sum(v) / len(v)), ("max", max), ("min", min),
                          ("median", lambda v: naive_quantile(v, 0.5))):
        _, drawn = draw(scratch, spec | {"statistic": statistic, "bars": "none"}, DATA / "nodes.csv")
        for row in drawn:
            own = [float(r["messages"]) for r in table
                   if (r["nodes"], r["detector"]) == (row["x"], row["series"]) and r["messages"]]
            checks.that(close(row["y"], of(own)), f"{statistic} at {row['x']}", row)


def check_heat(checks, scratch, program):
    spec = {"kind": "heat", "rows": "fault", "columns": "phase", "value": "times", "statistic": "max"}
    answer, drawn = draw(scratch, spec, DATA / "coverage.csv")
    checks.equal((answer.code, len(drawn)), (0, 9), "a cell for each pair", answer)
    for row in drawn:
        own = [float(r["times"]) for r in rows_of(DATA / "coverage.csv")
               if (r["fault"], r["phase"]) == (row["row"], row["column"])]
        checks.equal(row["value"], f"{max(own):.10g}" if own else "", f"cell {row['row']} {row['column']}")
    counted = {**spec, "statistic": "count"}
    del counted["value"]
    answer, drawn = draw(scratch, counted, DATA / "coverage.csv")
    checks.equal(sum(float(row["value"] or 0) for row in drawn), 16, "rows counted", answer)
    answer, drawn = draw(scratch, {"kind": "heat"}, ROOT / "scenarios/platforms/gcp3.json")
    cells = {(row["row"], row["column"]): row["value"] for row in drawn}
    checks.equal(cells.get(("Iowa", "Belgium")), cells.get(("Belgium", "Iowa")), "both ways", answer)
    checks.equal(len(cells), 9, "three regions by three")


def check_matrices(checks, scratch, program):
    made = program.run("run", ROOT / "scenarios/raft/three_continents.json", "--fabric", "loop", "--out",
                       scratch / "runs", "--set", "duration=5 s", "--set", "faults=[]", "--set", "expect={}")
    folder = next((scratch / "runs").glob("*/latest"))
    answer, drawn = draw(scratch, {"kind": "heat"}, folder)
    checks.equal((answer.code, len(drawn)), (0, 9), "one way between three regions", f"{answer}; {made}")
    place = ["Iowa", "Belgium", "Taiwan", "Iowa", "Belgium"]
    own = {}
    for line in (folder / "trace.ndjson").read_text().splitlines():
        step = json.loads(line)
        for sent in step.get("sent", []):
            if "arrives" in sent:
                key = (place[int(step["node"][1:]) - 1], place[int(sent["to"][1:]) - 1])
                own.setdefault(key, []).append((sent["arrives"] - step["t"]) / 1e6)
    for row in drawn:
        values = own[row["row"], row["column"]]
        checks.that(close(row["value"], naive_quantile(values, 0.5)), f"{row['row']} to {row['column']}", row)
    campaign = scratch / "campaign.json"
    campaign.write_text(json.dumps({"protocol": "raft", "runs": 2, "first_seed": 1, "last_seed": 2, "coverage": {
        "struck": [{"kind": "slow_disk", "role": "leader", "phase": "idle", "times": 2},
                   {"kind": "slow_disk", "role": "follower", "phase": "idle", "times": 3},
                   {"kind": "crash", "role": "leader", "phase": "writing", "times": 1}]}}))
    answer, drawn = draw(scratch, {"kind": "heat"}, campaign)
    checks.equal([(row["row"], row["column"], row["value"]) for row in drawn],
                 [("slow disk", "idle", "5"), ("slow disk", "writing", ""), ("crash", "idle", ""),
                  ("crash", "writing", "1")], "faults by phase", answer)


def check_run(checks, scratch, program):
    answer, drawn = draw(scratch, {"kind": "over_time", "window": 1, "log": True}, RUN)
    checks.equal(answer.code, 0, "a run over time", answer)
    metrics = rows_of(RUN / "metrics.csv")
    checks.equal([row["operations_ok"] for row in drawn], [row["operations_ok"] for row in metrics],
                 "operations a second")
    answer, drawn = draw(scratch, {"kind": "roles"}, RUN)
    checks.equal(answer.code, 0, "roles", answer)
    checks.equal([(row["node"], row["term"]) for row in drawn if row["role"] == "leader"],
                 [("n1", "1"), ("n2", "2"), ("n2", "3")], "leaders")
    answer, drawn = draw(scratch, {"kind": "roles", "published": {"a leader": 0.2, "again": 3}}, RUN)
    checks.equal(answer.code, 0, "roles beside published times", answer)
    checks.that("published, a leader 0.2 s, again 3 s after the crash" in (scratch / "out/figure.svg").read_text(),
                "which its caption names")
    # A run that the program has just made, with its whole trace.
    made = program.run("run", ROOT / "scenarios/bully/highest_dies.json", "--fabric", "loop",
                       "--out", scratch / "runs")
    folder = next((scratch / "runs").glob("*/latest"))
    answer, drawn = draw(scratch, {"kind": "roles"}, folder)
    checks.equal(answer.code, 0, "roles of a Bully election", f"{answer}; {made}")
    checks.equal([row["node"] for row in drawn if row["role"] == "coordinator"][-2:], ["n4", "n5"],
                 "n5 coordinated, then n4")


def check_truths(checks, scratch, program):
    """Axes of true and false are called so, wherever they stand."""
    (scratch / "truths.csv").write_text("safe,nodes,ms\ntrue,3,1\ntrue,5,2\nfalse,3,4\nfalse,5,8\n")
    for spec, column in (({"kind": "ecdf", "value": "ms", "by": "safe"}, "series"),
                         ({"kind": "box", "value": "ms", "by": "safe"}, "box"),
                         ({"kind": "heat", "value": "ms", "rows": "safe", "columns": "nodes"}, "row")):
        answer, drawn = draw(scratch, spec, scratch / "truths.csv")
        checks.equal(list(dict.fromkeys(row[column] for row in drawn)), ["true", "false"], spec["kind"], answer)
    answer, drawn = draw(scratch, {"kind": "ecdf", "value": "ms", "where": {"safe": True}}, scratch / "truths.csv")
    checks.equal([row["x"] for row in drawn], ["1", "2"], "rows where it is true", answer)
    answer, drawn = draw(scratch, {"kind": "lines", "value": "ms", "x": "safe"}, scratch / "truths.csv")
    checks.equal([(row["x"], row["y"]) for row in drawn], [("0", "6"), ("1", "1.5")], "along an axis", answer)


def check_labels(checks, scratch, program):
    """A label that is longer than its axis goes into further lines and not into the title."""
    (scratch / "long.csv").write_text("network,ms\n" + "".join(f"a network of the {i}th kind,{i}\n" for i in range(4)))
    label = "time until one leader is stable and nobody else stands for election"
    spec = read("", {"kind": "box", "title": "A title", "by": "network", "value": {"column": "ms", "label": label}})
    made = output.figure(spec, box.data(spec, [scratch / "long.csv"]), box)
    made.draw_without_rendering()
    shown = made.axes[0].yaxis.label
    checks.equal(shown.get_text().replace("\n", " "), label, "the whole label")
    checks.that(shown.get_window_extent().height <= made.axes[0].bbox.height * 1.05, "is no longer than its axis",
                shown.get_text())


def drawn_texts(written, table):
    """What the figure shows as plain text, and what it shows as formulas."""
    spec = read("", written)
    module = kinds.module(spec.kind)
    made = output.figure(spec, module.data(spec, [table]), module)
    shown = [text._preprocess_math(text.get_text()) for text in made.findobj(Text)]
    return ([text.replace("\n", " ") for text, is_math in shown if is_math == wanted] for wanted in (False, True))


def check_names(checks, scratch, program):
    """Names from the data appear as they are written; a spec's own texts may be formulas."""
    table, column, value = scratch / "names.csv", "_plan in $ or $", "$ per $"
    names = ["_base", "$5 or $10", "$a_b_c$", r"a\$b", "[1] x", "v1..2"]
    table.write_text(f"{column},version,n,{value}\n" + "".join(
        f"{name},{version},{n},{n + 1}\n" for name in names for n, version in enumerate(("1.1", "1.10", "007"))))
    for kind, keys in (("lines", {"by": column, "x": "n"}), ("bands", {"by": column, "x": "n"}), ("ecdf", {"by": column}),
                       ("lines", {"x": column}), ("box", {"by": column}), ("heat", {"rows": column, "columns": "n"}),
                       ("ecdf", {"panels": column})):
        plain, formulas = drawn_texts({"kind": kind, "value": value, "size": "page"} | keys, table)
        shown = {part for text in plain for part in text.split(": ")}
        checks.equal(({*names, column, value} - shown, formulas), (set(), []), f"names in {kind} with {keys}")
    plain, _ = drawn_texts({"kind": "box", "value": value, "by": "version"}, table)
    checks.that({"1.1", "1.10", "007"} <= set(plain), "names that look like numbers", plain)
    _, formulas = drawn_texts({"kind": "ecdf", "title": "$n^2$", "value": value,
                               "by": {"column": column, "names": {"_base": "$f_0$"}}}, table)
    checks.equal(sorted(formulas), ["$f_0$", "$n^2$"], "formulas in a spec")


def check_region_tables(checks, scratch, program):
    table = scratch / "pings.csv"
    with mock.patch.dict(os.environ, LOCKSTEP_PROGRAM=program.path):
        for text in ("src,dst,latency_ms,avg_jitter_ms\nA,B,80,2\n", "A B\nA 0 80\nB 80 0\n"):
            table.write_text(text)
            answer = call(table, "--out", scratch / "out", "--format", "svg")
            drawn = rows_of(scratch / "out/pings-heat.csv") if answer.code == 0 else []
            checks.equal([float(row["value"]) for row in drawn], [0, 80, 80, 0], "a table of round trips", answer)
        table.write_text("src,dst,rtt\nA,B,far\n")
        answer = call(table)
        checks.that(answer.code == 65 and "cell C2" in answer.err, "a mistake in the table is named", answer)


CHECKS = (check_ecdf, check_bands, check_box, check_lines, check_heat, check_matrices,
          check_region_tables, check_run, check_truths, check_labels, check_names)
