#!/usr/bin/env python3
"""`lockstepctl experiment` against three members on loopback: experiment_test.py BUILD_FOLDER.

Figures are computed again from the samples. No time is held to more than the delay that it cannot be below.
"""

import csv
import json
import math
import pathlib
import shutil
import statistics
import sys
import tempfile
import urllib.request
from xml.etree import ElementTree

from checks import check, expect, verdict
from cluster import TOKEN, Cluster, Ctl, until

WORDS = ["--messages.mode", "replicated", "--messages.heartbeat_timeout", "1 s"]


def rows(path):
    return list(csv.DictReader(path.read_text(encoding="utf-8").splitlines()))


def perform(ctl, out, name, *words, code=0):
    """What it tells, its samples, and the words of its picture."""
    answer = ctl("experiment", name, *words, "--json", "--out", out, "--token", TOKEN)
    expect(answer, code, f"{name} {words}")
    folder = out / name / "latest"
    kept = (folder / "experiment.json").read_text(encoding="utf-8")
    told = json.loads(kept)
    check(answer.json() == {**told, "path": str(folder.resolve())} and TOKEN not in kept, "kept as printed", kept)
    return told, rows(folder / "samples.csv"), list(ElementTree.parse(folder / f"{name}.svg").getroot().itertext())


def check_times(figures, times):
    wanted = {"mean_ms": statistics.mean(times), "min_ms": min(times), "max_ms": max(times),
              "stdev_ms": statistics.stdev(times), "p95_ms": statistics.quantiles(times, n=20, method="inclusive")[-1]}
    for name, value in wanted.items():
        check(math.isclose(figures[name], value, rel_tol=1e-3), f"{name} is that of the samples", (figures, value))


def check_messages(ctl, out):
    told, samples, picture = perform(ctl, out, "messages", "--timeout", "20s")
    figures = told["figures"]
    check([figures[name] for name in ("acknowledged", "logs_compared", "out_of_order")] == [100, 3, 0], "100", figures)
    check(len({one["client"] for one in samples}) == 10, "of ten clients")
    check_times(figures, [float(one["latency_ms"]) for one in samples])
    table = {row["figure"]: row["value"] for row in rows(out / "messages/latest/messages.csv")}
    check({name: float(value) for name, value in table.items()} == figures, "the CSV says the same", table)
    check(f"p95 {table['p95_ms']} ms" in picture, "and the picture", picture)
    check(ctl("messages", "read").out.count("experiment: ") == 100, "each is in the log once")


def check_regions(cluster, ctl, out):
    expect(ctl("faults", 1, "--peer", 2, "--delay", "89ms", "--token", TOKEN), 0, "178 ms between two")
    told, samples, picture = perform(ctl, out, "regions", "--pings", 5, "--names", "Iowa,<Taiwan>,B&é",
                                     "--timeout", "20s")
    check(len(told["figures"]) == 6 and len(samples) == 30 and "B&é" in picture, "each to each", told)
    for row in told["figures"]:
        route = row["from"], row["to"]
        check_times(row, [float(one["round_trip_ms"]) for one in samples if (one["from"], one["to"]) == route])
        check("B&é" in route or row["min_ms"] >= 178, "the delay is measured", row)
    for node, peer in ((1, 2), (2, 1)):
        with urllib.request.urlopen(f"http://{cluster.api[node]}/v1/status", timeout=10) as answer:
            said = json.load(answer)["members"][peer - 1]
        check(said["round_trip_ms"] >= 178, "and is in the status of both, whoever leads", said)
    expect(ctl("faults", 1, "--clear", "--token", TOKEN), 0, "near again")


def check_refusals(cluster, ctl, out):
    for words, code, why in ((["regions", "--names", "a,b"], 64, "2 for 3 members"),
                             (["failover"], 64, "admin.token"),
                             (["failover", "--token", "another"], 77, "401"),
                             (["failover", "--pause", "61s"], 64, "at most")):
        expect(ctl("experiment", *words, "--out", out), code, str(words), out="", err=why)
    expect(ctl("experiment", "failover", "--token", TOKEN, "--out", cluster.folder / "log-1"),
           74, "no folder", err="--out")
    check(all(one.poll() is None for one in cluster.processes.values()), "nobody was killed for nothing")
    check(not list(out.glob("failover/*")), "and nothing is left")


def check_failover(cluster, ctl, out):
    told, _, _ = perform(ctl, out, "failover", "--pause", "100ms", code=1)
    check("back before a new leader was elected" in told["flaws"][0], "a short pause is no failover", told)
    told, _, picture = perform(ctl, out, "failover")
    figures, events = told["figures"], [row["event"] for row in rows(out / "failover/latest/timeline.csv")]
    check(cluster.processes[3].wait(20) == 137, "the leader is dead")
    check((figures["old_leader"], figures["new_leader"], figures["logs_compared"]) == (3, 2, 2), "n2 leads", figures)
    check(0 < figures["noticed_ms"] <= figures["elected_ms"] <= figures["recovered_ms"], "one after another", figures)
    check({"n3 is killed", "n2 leads", "n1 follows n2"} <= set(events) and "n3" in picture, "a time line", events)
    expect(ctl("experiment", "failover", "--token", TOKEN, "--out", out), 3, "not a second one", err="not a majority")


def check_flaws(cluster, ctl, out):
    told, _, picture = perform(ctl, out, "regions", code=1)
    check(len(told["flaws"]) == 4 == picture.count("lost"), "no ping to or from the dead", told)
    expect(ctl("faults", 1, "--crash", "--token", TOKEN), 0, "a crash by itself")
    check(until(lambda: cluster.processes[1].poll()) == 137, "ends it")
    told, _, _ = perform(ctl, out, "messages", "--timeout", "1s", code=1)
    check(told["figures"]["mean_ms"] is None and "10 of 10" in told["flaws"][0], "a member alone takes no post", told)


def check_paper(lockstep, out):
    if not lockstep.exists() or not shutil.which("rsvg-convert"):
        print("no paper is written: it needs the simulator's program and rsvg-convert")
        return
    expect(Ctl(lockstep, [])("report", *out.glob("*/latest"), "--template", "ieee", "-o", out / "paper"), 0, "a paper")
    text = (out / "paper/report.tex").read_text(encoding="utf-8")
    check("3 experiments on real nodes" in text and "What broke" in text, "tells of all three, and of their flaws")
    for row in rows(out / "failover/latest/failover.csv"):
        check(f"{row['figure']} & {row['value']} " in text.replace("\\_", "_"), "with the same values", row)


def main():
    build = pathlib.Path(sys.argv[1])
    with tempfile.TemporaryDirectory(prefix="lockstep-experiment-") as name:
        folder = pathlib.Path(name).resolve()
        with Cluster(build / "lockstepd", folder, words=lambda node: WORDS) as cluster:
            ctl = Ctl(build / "lockstepctl", cluster.api.values())
            check(until(lambda: ctl("status").code == 0), "the cluster is there")
            check_messages(ctl, folder / "out")
            for part in (check_regions, check_refusals, check_failover, check_flaws):
                part(cluster, ctl, folder / "out")
        check_paper(build / "lockstep", folder / "out")
    return verdict()


if __name__ == "__main__":
    sys.exit(main())
