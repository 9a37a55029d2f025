"""What studies ask of a figure: intervals, ranges and names along x, broken rules, several sweeps, clients, LaTeX.

Most checks look at the numbers that would be drawn, since drawing takes ten times as long.
"""

import itertools
import json
import math
import shlex
import shutil

import numpy as np

from plots import intervals, kinds, output, plot, results
from plots.kinds import clients

from papers import reproduced
from plotting import ROOT, RUN, SWEEP, call, draw, rows_of
from refusals import refused

RANGES = ("1..2 s", "150..300 ms", "50..100 ms")
BROKE = ("", "election safety", "log matching; election safety", "log matching", "never seen: crashed; paused", "")


def sweep(folder, protocol="raft", nodes=(3, 5)):
    """Timeouts paired with heartbeats, by nodes; the failover is 10 * nodes + seed."""
    folder.mkdir()
    rows = ["run,point,config.election_timeout,config.heartbeat,nodes,seed,verdict,broke,digest,failover_ms,won_ms"]
    for point, (i, n) in enumerate(itertools.product(range(3), nodes)):
        rows += [f"0,{point},{RANGES[i]},{i + 1} ms,{n},{seed},pass,{broke * (n == 3)},d,{10 * n + seed},1"
                 for seed, broke in enumerate(BROKE)]
    (folder / "runs.csv").write_text("\n".join(rows) + "\n")
    (folder / "manifest.json").write_text(json.dumps({
        "protocol": protocol, "scenario_file": "x.json", "effective_scenario": {"protocol": protocol},
        "figures": {"won_ms": {"kind": "instant"}}}))
    return folder


def look(*words, **keys):
    _, spec, sources = plot.chosen([results.of_word(str(word)) for word in words], keys)
    return spec, kinds.module(spec.kind).data(spec, sources)


def of_spec(scratch, spec, *words):
    (scratch / "spec.json").write_text(json.dumps({"kind": "lines", "x": "nodes", "value": "failover_ms"} | spec))
    return look(scratch / "spec.json", *words)[1]


def check_intervals(checks, scratch, program):
    for what, got, expected in (("t of 4 degrees is 2.776", intervals.of_mean(np.arange(5.0)), (0.0368, 3.9632)),
                                ("none of 10", intervals.of_share(0.0, 10), (0, 0.2775)),
                                ("half of 100", intervals.of_share(0.5, 100), (0.4038, 0.5962)),
                                ("the median of 100", intervals.of_median(np.arange(100.0, 0, -1)), (40, 61)),
                                ("the median of 6", intervals.of_median(np.arange(6.0)), (0, 5)),
                                ("the median of 5", intervals.of_median(np.arange(5.0)), (math.nan,) * 2),
                                ("the mean of one", intervals.of_mean(np.ones(1)), (math.nan,) * 2)):
        checks.that(np.allclose(got, expected, atol=1e-4, equal_nan=True), what, got)
    folder, own = sweep(scratch / "a"), np.tile(np.arange(30.0, 36), 3)
    for spec, ends in (({}, intervals.of_mean(own)), ({"statistic": "median"}, intervals.of_median(own)),
                       ({"kind": "bands"}, intervals.of_median(own)), ({"statistic": "max"}, (35, 35))):
        checks.equal(tuple(of_spec(scratch, spec, folder).table.loc[0, ["low", "high"]]), ends, f"bars of {spec}")
    (scratch / "few.csv").write_text("nodes,availability\n3,1\n3,0.9\n5,1\n")
    drawn = of_spec(scratch, {"value": "availability"}, scratch / "few.csv")
    checks.that(drawn.table["high"][0] == 1 and "where runs are enough" in drawn.caption, "a share ends at 1", drawn)
    (scratch / "few.csv").write_text("nodes,protocol,failover_ms\n3,raft,1\n3,flood,\n")
    checks.equal(of_spec(scratch, {"by": "protocol"}, scratch / "few.csv").caption,
                 "1 rows; nothing to draw of protocol flood. Points: mean; too few runs for intervals", "what lacks")


def check_axes(checks, scratch, program):
    raft, bully = sweep(scratch / "a"), sweep(scratch / "b=c", "bully")
    drawn = of_spec(scratch, {"x": "config.election_timeout", "by": "nodes"}, raft)
    checks.equal(list(drawn.table["x"]), [*RANGES[::-1]] * 2, "ranges by their ends")
    checks.equal((drawn.extra["x"].ticks[2], drawn.extra["x"].quantity.axis_label(), drawn.pooled),
                 ("1000–2000", "election timeout (ms)", []), "in one unit; a paired axis is not pooled")
    drawn = of_spec(scratch, {"x": {"column": "protocol", "names": {"bully": "Bully"}}}, raft, bully)
    checks.equal((list(drawn.table["x"]), drawn.extra["x"].ordered), (["Bully", "raft"], False), "protocols")
    checks.equal(drawn.pooled[-1], "nodes (3, 5)", "what is pooled")
    named = {"data": {"before": "a", "after": "b=c"}}
    for spec, words, names in ((named, (), ["before", "after"]), (named, (bully, raft), ["before", "after"]),
                               ({}, (f"n=3={raft}", f"y={bully}"), ["n=3", "y"]), ({}, (raft, bully), [""]),
                               ({"by": "sweep"}, (raft, bully), ["raft-x", "bully-x"]),
                               ({"by": "sweep"}, (raft, sweep(scratch / "d")), ["a", "d"])):
        checks.equal(list(of_spec(scratch, spec, *words).table["series"].unique()), names, f"sweeps of {spec} {words}")
    for source, value, label in (
            (raft, "failover_ms", "duration of failover (ms)"), (raft, "won_ms", "instant of won (ms since start)"),
            (SWEEP, "first_leader_ms", "instant of first leader (ms since start)"),
            (SWEEP, {"column": "first_leader_ms", "subtract": 9, "divide": 1000},
             "time from 9 ms to first leader (s)")):
        checks.equal(look(source, value=value)[1].extra["value"].axis_label(), label, f"the label of {value}")


def check_rules(checks, scratch, program):
    folder = sweep(scratch / "a")
    for broke, runs in ((True, 3), ("election safety", 2), (["log matching", "election safety"], 3), ("echoed", 0)):
        table = of_spec(scratch, {"value": {"broke": broke}}, folder).table
        checks.equal(list(table["y"]), [runs / 6, 0], f"runs that broke {broke}")
        checks.that(table["high"][1] > 0.1, "none of 18 is not never", table)
    for spec, says in (({"value": {"broke": "election safty"}}, "did you mean 'election safety'?"),
                       ({"value": {"broke": False}}, "value.broke: expected true"),
                       ({"value": {"broke": True, "above": 1}}, "leave out column, above"),
                       ({"value": None}, "value: is missing"), ({"data": {"a": 1}}, "data.a: expected a path"),
                       ({"title": "$a_b_c$"}, "invalid formula between two $"),
                       ({"statistic": "max", "bars": "interval"}, "a max has no interval"),
                       ({"x": "protocol", "curves": [{"form": "bully_best"}]}, "has names, not numbers")):
        refused(checks, draw(scratch, {"kind": "lines", "x": "nodes", "value": "broke"} | spec, folder)[0], 65,
                str(spec), says)


def check_first_look(checks, scratch, program):
    spec, drawn = look(sweep(scratch / "a"))
    checks.equal((spec["value"].column, spec.axes(), drawn.pooled),
                 ("broke", ["config.election_timeout", "nodes"], []), "rules that broke, by both axes")
    spec, _ = look(scratch / "a", where={"nodes": 5})
    checks.equal(spec["value"].column, "failover_ms", "where none broke")
    spec, _ = look(scratch / "a", sweep(scratch / "b"))
    checks.equal(spec.axes(), ["config.election_timeout", "sweep", "nodes"], "two sweeps are lines of one panel")
    program.run("run", ROOT / "scenarios/flood/six_steps.json", "--fabric", "loop", "--out", scratch / "runs")
    spec, drawn = look(scratch / "runs")
    sent = json.loads(next(scratch.glob("runs/*/latest/summary.json")).read_text())["figures"]["messages_sent"]
    checks.equal(drawn.table.iloc[:, 1:].sum().sum(), sent, "the messages of the latest run")
    checks.equal(call(scratch / "runs", "--out", scratch / "out").code, 0, "a run without clients and leaders")


def check_print(checks, scratch, program):
    """One column holds many ranges and long names, and nothing runs into anything."""
    rows = [f"{100 * i}..{200 * i} ms,a long name of series {s},{i * s}" for i in range(1, 9) for s in range(5)]
    (scratch / "t.csv").write_text("\n".join(["range,name,failover_ms", *rows]) + "\n")
    of_spec(scratch, {"x": "range", "by": "name", "caption": False, "title": "T"}, scratch / "t.csv")
    made = output.figure(*look(scratch / "spec.json", scratch / "t.csv"), kinds.module("lines"))
    axes = made.axes[0]
    boxes = [part.get_window_extent() for part in (*made.legends, axes, axes.xaxis.label, *axes.get_xticklabels())]
    checks.that(not any(a.overlaps(b) for a, b in itertools.combinations(boxes, 2)), "nothing overlaps", boxes)
    checks.that(all(made.bbox.contains(*corner) for box in boxes for corner in box.corners()), "all is inside")
    checks.equal("".join(text.get_text() for text in made.texts), "", "neither title nor caption")
    of_spec(scratch, {"title": "5 % & more", "note": "as_is"}, sweep(scratch / "a"))
    words = [scratch / "spec.json", f"mine={scratch / 'a'}", "--format", "svg", "--out", scratch,
             "--where", "nodes=5", "--size", "page", "--no-caption"]
    answer = call(*words)
    checks.that("pooled over config.election_timeout" in answer.err, "what is pooled is said all the same", answer)
    tex = (scratch / "spec.tex").read_text()
    checks.that(all(part in tex for part in ("{figure*}", r"{5 \% \& more. 18 runs", "Pooled over election timeout (",
                                             "Only runs where nodes is 5", r"as\_is")), "LaTeX", tex)
    checks.equal(shlex.split((scratch / "spec.cmd").read_text())[2:], list(map(str, words)), "the command")


def check_clients(checks, scratch, program):
    states = clients.states_of(np.array([1.1, 1.2, 3.5, 5.5]), np.array([1, 99, np.inf, 1]), 10, np.arange(7.0))
    checks.equal(list(states), [0, 2, 2, 3, 3, 1, 0], "the worst of a window, until the next request")
    checks.equal(look(RUN)[1].extra["lanes"], [], "who loses one node of three is not cut off")
    cut = [{"at": "5 s", "partition": [["n3", "c3"], ["rest"]], "for": "6 s"}, {"at": "7 s", "pause": "n3"}]
    program.run("run", ROOT / "scenarios/raft/three_continents.json", "--fabric", "loop", "--out", scratch / "runs",
                "--set", f"faults={json.dumps(cut)}", "--set", "duration=14 s", "--set", "workload.timeout=3 s")
    checks.equal({lane.name: lane.cut_off for lane in look(scratch / "runs")[1].extra["lanes"]},
                 {"Belgium c2": (), "Iowa c1": (), "Taiwan c3": ((5, 11),)}, "who was cut off")
    answer, rows = draw(scratch, {"kind": "over_time", "window": 1}, scratch / "runs")
    checks.equal([row["Taiwan c3"] for row in rows[6:8]], ["no good answer"] * 2, "and got nothing", answer)


def check_variation(checks, scratch, program):
    answer = reproduced(scratch, program, "raft_wan_elections", "--repeat", 20, "--set", "network.latency=100 ms")
    checks.equal(answer.code, 0, "a change is not judged", answer)
    checks.equal(answer.out.split()[:5], ["what", "unit", "reference", "simulated", "changed"], "the printed columns")
    folder, = (scratch / "paper").iterdir()
    checks.equal({row["panel"] for row in rows_of(folder / "raft_wan_elections.csv")},
                 {"as published", "network.latency = 100 ms"}, "side by side")
    checks.equal([float(row["changed"]) > float(row["ours"]) for row in rows_of(folder / "table.csv")], [True] * 12,
                 "farther is slower")
    shutil.rmtree(folder)
    for words, code, says in ((("raft_wan_elections", "--set", "down=[]"), 64, "sets down itself"),
                              (("bully_messages", "--set", "nodes=3"), 64, "sets nodes itself"),
                              (("raft_wan_elections", "--set", "config.hartbeat=1 ms"), 65, "hartbeat"),
                              (("--set", "nodes=3"), 64, "name one of"), (("--set", "nodes"), 64, "gives no value")):
        refused(checks, reproduced(scratch, program, *words), code, str(words), says)
    checks.equal(list((scratch / "paper").iterdir()), [], "what is refused leaves no figure")


CHECKS = (check_intervals, check_axes, check_rules, check_first_look, check_print, check_clients, check_variation)
