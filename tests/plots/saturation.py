"""lockstep saturate: the search against formulas, the plot against its runs, and the peak against a capacity."""

import contextlib
import csv
import dataclasses
import itertools
import json
import math
import pathlib
import statistics
from typing import Any, Callable

from plots.bottleneck import explain
from plots.load_search import End, Probe, Search

from plotting import ROOT, call, draw, rows_of
from refusals import refused

Model = Callable[[float], Probe]
SLOW_LINK = {"format": 1, "title": "Slow links", "protocol": "raft", "nodes": 3, "duration": "4 s",
             "network": {"latency": "5 ms", "bandwidth": "2 Mbps", "ordering": "fifo"},
             "workload": {"clients": 1, "mix": {"put": 1}, "value_bytes": 1000, "start": "400 ms", "warm_up": "600 ms"}}


def closed_loop(capacity: float, latency_s: float, window_s: float = 100) -> Model:
    def probe(clients: float) -> Probe:
        throughput = min(capacity, clients / latency_s)
        return Probe(throughput, throughput, clients / throughput if throughput else math.nan, window_s,
                     throughput * window_s)
    return probe


def open_loop(capacity: float) -> Model:
    return lambda rate: Probe(min(rate, capacity), rate, 0.01, 10, rate * 10)


def search(model: Model, first: float = 1, last: float | None = None, is_open: bool = False,
           unlimited: bool = False, is_measured: bool = False) -> tuple[list[float], End]:
    return Search(is_open, first, last, model, lambda load: unlimited, is_measured).run()


def stalled(model: Model, slow_runs: range) -> Model:
    """The host stalls during the runs with these numbers."""
    numbers = itertools.count()

    def probe(load: float) -> Probe:
        run = model(load)
        if next(numbers) not in slow_runs:
            return run
        return dataclasses.replace(run, throughput=run.throughput / 4, latency_s=run.window_s / 5)
    return probe


def check_search(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    checks.equal(search(closed_loop(80, 0.1)), ([1, 2, 4, 8, 16, 32], End.SATURATED), "two doublings past the knee")
    checks.equal(search(closed_loop(80, 0.1, 3)), ([1, 2, 4, 8, 16], End.SATURATED), "no point with a long latency")
    checks.equal(search(closed_loop(80, 0.1, 0.5))[1], End.SHORT_WINDOW, "a window of five latencies")
    checks.equal(search(closed_loop(50, 0.1, 1.2))[1], End.SHORT_WINDOW, "still rising when the window is too short")
    checks.equal(search(closed_loop(0, 0.1)), ([1], End.NO_SUCCESS), "nothing succeeds")
    checks.equal(search(closed_loop(math.inf, 1), unlimited=True), ([1, 2, 4, 8, 16, 32, 64], End.UNLIMITED), "free")
    checks.equal(search(closed_loop(1e9, 0.1))[1], End.LONG_RUNS, "a limit that is out of reach")
    checks.equal(search(closed_loop(1e9, 1), 3, 20), ([3, 6, 12, 20], End.HIGHEST_LOAD), "from 3 to 20")
    loads, end = search(open_loop(1000), 100, is_open=True)
    checks.that(end is End.SATURATED and 1000 <= loads[-2] <= 1053 < loads[-1] <= 1100, "one rate overloads", loads)
    checks.equal(search(open_loop(50), 100, is_open=True)[1], End.OVERLOADED_AT_ONCE, "the first rate is too high")


def check_stalls(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    for model, keys in ((closed_loop(80, 0.1), {}), (closed_loop(80, 0.1, 3), {}),
                        (open_loop(1000), {"first": 100, "is_open": True})):
        for run in range(20):
            checks.equal(search(stalled(model, range(run, run + 2)), is_measured=True, **keys), search(model, **keys),
                         f"the runs {run} and {run + 1} stall")
    checks.equal(search(stalled(closed_loop(80, 0.1), range(1, 99)), is_measured=True), ([1], End.SHORT_WINDOW),
                 "one measured load is no peak")


def check_plot(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    def table(last_verdict: str) -> pathlib.Path:
        with open(scratch / "runs.csv", "w", newline="") as file:
            csv.writer(file).writerows([
                ["run", "point", "workload.clients", "seed", "verdict", "broke", "digest", "window_throughput_per_s",
                 "window_latency_p50_ms"],
                [0, 0, 8, 1, "pass", "", "a", 90, 30], [1, 0, 8, 2, "pass", "", "b", 0, ""],
                [2, 1, 1, 1, "pass", "", "c", 10, 4], [3, 1, 1, 2, last_verdict, "", "d", 11, 4.2]])
        return scratch / "runs.csv"

    answer, rows = draw(scratch, {"kind": "saturation"}, table("pass"))
    checks.equal([(row["load"], row["throughput"], row["latency"]) for row in rows],
                 [("1", "10.5", "4.1"), ("8", "45", "30")], "in the order of the loads, with the stalled run", answer)
    half = 12.7062 * statistics.stdev([10, 11]) / math.sqrt(2)
    checks.that(math.isclose(float(rows[0]["throughput_high"]), 10.5 + half, rel_tol=1e-4), "Student's interval", rows)
    answer = call(scratch / "runs.csv", "--kind", "saturation", "--out", scratch / "plain")
    checks.equal(answer.code, 0, "without a spec", answer)
    refused(checks, draw(scratch, {"kind": "saturation"}, table("violated"))[0], 65, "a violation", "1 of the 4 runs")


def saturate(scratch: pathlib.Path, program: Any, name: str, changes: dict[str, Any], *flags: str) -> Any:
    (scratch / f"{name}.json").write_text(json.dumps(SLOW_LINK | changes))
    return call(scratch / f"{name}.json", "--out", scratch / name, "--program", program.path, "--repeat", 2, *flags,
                command="saturate")


def check_capacity(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    answer = saturate(scratch, program, "sizes", {"sweep": {"nodes": [3, 5]}})
    checks.equal(answer.code, 0, "both curves saturate", answer)
    for peak, followers in zip(rows_of(scratch / "sizes/peaks.csv"), (2, 4), strict=True):
        capacity = 2e6 / 8 / 1000 / followers
        checks.that(0.85 * capacity < float(peak["throughput_per_s"]) <= capacity, "the leader's link", peak)
        checks.that(peak["bottleneck"].startswith("link n") and peak["bottleneck"] in answer.out, "is named", peak)
    again = call(scratch / "sizes/figure.json", "--out", scratch / "again")
    checks.equal(rows_of(scratch / "again/figure.csv"), rows_of(scratch / "sizes/figure.csv"), "replotted", again)
    bundle = scratch / "sizes.tar.zst"
    program.run("bundle", *(scratch / "sizes/sweeps").iterdir(), scratch / "sizes/figure.svg", "-o", bundle)
    replayed = program.run("replay", bundle, "--out", scratch / "unpacked")
    checks.that(replayed.code == 0 and "same: 2 " in replayed.out, "bundled and repeated", replayed)
    refused(checks, saturate(scratch, program, "sizes", {}), 73, "results are not overwritten", "is not empty")


def check_doubling(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    def named(count: int, *needed: int) -> str:
        wanted = {f"disk n{number}" for number in needed}
        return explain([f"disk n{number}" for number in range(1, count + 1)],
                       lambda doubled: 2 if needed and wanted <= set(doubled) else 1.01)

    checks.equal(named(2, 2), "disk n2 (doubling it gives 2.00 times the throughput); also saturated: disk n1", "one")
    checks.that(named(3, 1, 3).startswith("disk n1, disk n3 together ("), "a quorum", named(3, 1, 3))
    checks.that(named(100, 77).startswith("disk n77 ("), "one of many", named(100, 77))
    checks.that(named(40, *range(1, 41, 2)).startswith("some of "), "too many to single out")
    checks.that(named(2).startswith("not what is saturated"), "none", named(2))


def check_slow_follower(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    servers = {"n1": {"config": {"election_timeout": "100 ms"}},
               "n3": {"processor": {"speed": 0.005}, "config": {"election_timeout": "60 s"}}}
    with contextlib.chdir(scratch):
        answer = saturate(pathlib.Path(), program, "slow", {"processors": {"step": "100 us"}, "servers": servers})
    peak, = rows_of(scratch / "slow/peaks.csv")
    checks.that(peak["bottleneck"].startswith("link n1 out (doubling it") and
                peak["bottleneck"].endswith("also saturated: processor n3"), "no commit waits for n3", answer)
    files = [path for path in (scratch / "slow").rglob("*") if path.is_file()]
    checks.equal([path for path in files if bytes(scratch) in path.read_bytes()], [], "no absolute paths")


def check_open_loop(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    answer = saturate(scratch, program, "open", {}, "--set", "workload.rate=20 /s", "--set", "workload.clients=8")
    peak, = rows_of(scratch / "open/peaks.csv")
    checks.that(answer.code == 0 and 100 < float(peak["throughput_per_s"]) <= 125, "the same capacity", answer)


def check_no_result(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    free = {"network": {"latency": "20 ms"}, "workload": {"clients": 1, "start": "400 ms"}}
    answer = saturate(scratch, program, "free", free)
    checks.that(answer.code == 2 and "nothing in the model limits throughput" in answer.out, "no limit", answer)
    answer = saturate(scratch, program, "wrong", {"expect": {"figures": {"operations_ok": "< 200"}}})
    refused(checks, answer, 1, "a violation", "workload.clients=2", "nothing is plotted", "replay")
    checks.equal(list(scratch.glob("wrong/figure*")), [], "and no figure")
    refused(checks, saturate(scratch, program, "idle", {"workload": {}}), 65, "no clients", "workload: is missing")
    refused(checks, saturate(scratch, program, "swept", {"sweep": {"workload.clients": [1]}}), 65, "its own axis",
            "--raise")


def check_outside_protocol(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    workload = {"clients": 1, "preset": "ycsb-a", "keys": 1, "start": "100 ms", "warm_up": "400 ms"}
    answer = saturate(scratch, program, "abd", {"protocol": str(ROOT / "docs/examples/abd.py"), "workload": workload})
    checks.that(answer.code == 0 and "bottleneck: link" in answer.out, "a register in Python", answer)


CHECKS = (check_search, check_stalls, check_plot, check_capacity, check_doubling, check_slow_follower,
          check_open_loop, check_no_result, check_outside_protocol)
