"""A hundred concurrent messages of the Lamport log, beside a deployment's measurement."""

import re

import numpy as np

from lockstep._plots.run_folder import RunFolder
from . import Row, by_share

TITLE = "A hundred concurrent messages in the Lamport log"
SOURCE = "measurements of a three-node deployment of a similar message log, for which no publication can be cited"
SETUP = """\
**The network latency and the clients' think time were fitted to the reference values.** Agreement in latency and
throughput therefore shows only that a network with these properties exists. The real test is that every message is
acknowledged, and in the right order.

Ten clients post ten messages each to three nodes. The results are based on 20 seeds, or 2000 messages.

The network of the reference deployment is not known. The model assumes a single region, because a leader that waits for
another continent, at least 112 ms away, cannot answer in 45 ms. The one-way latency is log-normal with a median of 6 ms
and a sigma of 0.9, both chosen by trial and error. Disk writes are assumed to take 1 to 4 ms. Ten clients that only
waited 45 ms for each answer would post 221 messages per second. The time between two messages of a client is therefore
set to 212 ms, so that 100 messages take the 2.4 s of the reference.

Causality violations are counted by the nodes, as in the summary of any run. In addition, a message counts as
acknowledged only if its timestamp is larger than that of every message acknowledged before it was posted."""
SCENARIO = "scenarios/lamport/paper_hundred_messages.json"
SEEDS, MESSAGES = 20, 100
RUNS = {"region": (), "three_regions": ("network.regions=platforms/gcp3.json", "network.latency=uniform 0..1 ms",
                                        "config.profile=wan", "duration=20 s", "expect={}")}
FIGURES = (("lamport_hundred_messages.json", ["region"]),)
PUBLISHED = {"mean": (45.2, 10), "p95": (78.5, 10), "throughput": (42.3, 10)}  # ms, ms, per s; limits in %
STAMP = re.compile(r"time=(\d+) node=n(\d+)")


def out_of_order(run):
    """Messages that were posted when one with a stamp as large had been acknowledged, and rules that broke."""
    stamps, wrong, largest, before = {}, 0, (0, 0), {}
    for record in run.history():
        key = (record["client"], record["id"])
        if record["event"] == "invoke":
            before[key] = largest
        elif record["event"] == "ok":
            stamps[key] = tuple(map(int, STAMP.search(record["found"]).groups()))
            wrong += stamps[key] <= before[key]
            largest = max(largest, stamps[key])
    return wrong + len(stamps) - len(set(stamps.values())) + run.violations


def violations(runs: list[RunFolder]) -> int:
    return sum(int(run.summary["figures"]["causality_violations"]) for run in runs)


def latencies(runs):
    """(ms of all messages that were acknowledged, messages a second, a run each)"""
    took, rates = [], []
    for run in runs:
        ended, ms, ok = run.operations()
        took.append(ms[ok])
        rates.append(ok.sum() / (ended[ok].max() - (ended - ms / 1000)[ok].min()))
    return np.concatenate(took), np.array(rates)


def rows(found):
    runs = found["region"]
    ms, rates = latencies(runs)
    fewest = min(int(run.operations()[2].sum()) - out_of_order(run) for run in runs)
    wrong = violations(runs)
    ours = {"mean": (ms.mean(), "ms"), "p95": (np.quantile(ms, 0.95), "ms"), "throughput": (rates.mean(), "per s")}
    made = [Row(f"acknowledged of {MESSAGES}", "", MESSAGES, fewest, fewest - MESSAGES, 0, "", len(runs))]
    for what, (published, limit) in PUBLISHED.items():
        value, unit = ours[what]
        made.append(by_share(what if unit != "ms" else f"latency, {what}", unit, published, float(value), limit, len(ms)))
    return made + [Row("causality violations", "", 0, wrong, wrong, 0, "", len(ms))]


def remark(found):
    ms, rates = latencies(found["three_regions"])
    wrong = violations(found["three_regions"])
    return (f"With the nodes in Iowa, Belgium and Taiwan, the same load has a mean latency of {ms.mean():.0f} ms, "
            f"a p95 of {np.quantile(ms, 0.95):.0f} ms, a throughput of {rates.mean():.1f} messages/s and {wrong} "
            f"causality violations. Waiting for a second region raises the mean latency to "
            f"{ms.mean() / PUBLISHED['mean'][0]:.1f} times the reference value.")
