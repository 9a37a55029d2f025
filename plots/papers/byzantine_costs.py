"""Messages and message delays of the Byzantine protocols without faults."""

import statistics
from typing import Any

from lockstep._plots.run_folder import RunFolder
from . import Row, exact

TITLE = "Messages and message delays of Byzantine protocols"
SOURCE = "formulas for the messages; Gelashvili et al., Jolteon and Ditto, 2022, table 1, for the delays"
SETUP = """\
Without faults, PBFT sends 2n(n−1) messages for a request, chained HotStuff 2(n−1) in a round, and Bracha's protocol
(n−1)(2n+1) for a broadcast. The simulated values count all messages in the trace, except those to and from clients and
those of a node to itself. HotStuff's last round, which the end of the run cuts short, is left out. PBFT's run ends
before its first checkpoint.

HotStuff commits a block 7 message delays after its proposal, and Jolteon 5. The simulated value is the median over all
blocks and replicas, with a constant latency and instant disks. The replica that collects the last votes commits one
delay earlier. No parameter was fitted."""
SCENARIO = "scenarios/hotstuff/normal_case.json"
SIZES, SEEDS = (4, 7, 10, 13), 1
SCENARIOS = {f"{name}{n}": f"scenarios/{name}/normal_case.json" for name in ("pbft", "bracha") for n in SIZES}
RUNS: dict[str, tuple[str, ...]] = {
    **{f"{name}{n}": (f"nodes={n}", "expect={}") for name in ("pbft", "hotstuff", "bracha") for n in SIZES},
    **{f"jolteon{n}": (f"nodes={n}", "expect={}", "config.commit_rule=two_chain") for n in SIZES}}
FIGURES = ()


def between_replicas(run: RunFolder) -> list[list[str]]:
    """For each step, the types of the messages that a replica sent to other replicas."""
    return [[sent["name"] for sent in step["sent"] if sent["to"].startswith("n") and sent["to"] != step["node"]]
            for step in run.trace() if step.get("sent") and step["node"].startswith("n")]


def per_round(run: RunFolder) -> float:
    steps = between_replicas(run)
    starts = [index for index, sent in enumerate(steps) if "proposal" in sent]
    return sum(map(len, steps[:starts[-1]])) / (len(starts) - 1)


def message_delays(run: RunFolder) -> float:
    one_way: float = statistics.median((sent["arrives"] - step["t"]) / 1e6 for step in run.trace()
                                       for sent in step.get("sent", ()) if "arrives" in sent)
    return float(run.summary["figures"]["commit_latency_ms"] or "nan") / one_way


def rows(found: dict[str, Any]) -> list[Row]:
    made = []
    for n in SIZES:
        pbft, hotstuff, jolteon, bracha = (found[f"{name}{n}"][0] for name in ("pbft", "hotstuff", "jolteon", "bracha"))
        made += [exact(f"n = {n}, PBFT, messages per request", 2 * n * (n - 1),
                       sum(map(len, between_replicas(pbft))) / pbft.summary["figures"]["operations_ok"]),
                 exact(f"n = {n}, HotStuff, messages per round", 2 * (n - 1), per_round(hotstuff)),
                 exact(f"n = {n}, Bracha, messages per broadcast", (n - 1) * (2 * n + 1),
                       sum(map(len, between_replicas(bracha))))]
        made += [exact(f"n = {n}, {label}, message delays", delays, message_delays(run))
                 for label, delays, run in (("HotStuff", 7, hotstuff), ("Jolteon", 5, jolteon))]
    return made
