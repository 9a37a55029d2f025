"""The number of Twins scenarios, and those in which a weakened HotStuff breaks agreement."""

from typing import Any

from . import Row, exact

TITLE = "Twins scenarios that break a weakened HotStuff"
SOURCE = "Bano et al., Twins: BFT Systems Made Robust, OPODIS 2021, sections 4 and 6"
SETUP = """\
A twin is a faulty node that runs as two correct copies with the same key. A scenario gives each round a partition and
a twinned leader. The numbers of partitions, with and without leaders, are published. The references for several
rounds are their exact powers. No parameter was fitted.

The paper holds one partition for seven rounds of DiemBFT. With two twins among four nodes, 8 of 62 scenarios break
agreement. With one twin and a quorum of 2f, 6 do; the paper ran 14 of the 15 scenarios. Counting predicts which
scenarios fail: those in which each side has a quorum of different keys and a copy of the leader."""
SCENARIO = "scenarios/hotstuff/twins_beyond_f.json"
SCENARIOS = {"small_quorum": "scenarios/hotstuff/twins_small_quorum.json"}
# The label, the quorum, the number of scenarios, and the number that break agreement.
EXPERIMENTS = {"beyond_f": ("two twins", 3, 62, 8), "small_quorum": ("quorum of 2f", 2, 15, 6)}
SWEEPS = {name: () for name in EXPERIMENTS}
FIGURES = ()
# (nodes, twins, parts): the number of partitions, and of their combinations with a leader.
PUBLISHED = {(4, 1, 2): (15, 15), (4, 1, 3): (25, 25), (7, 2, 2): (255, 510), (7, 2, 3): (3025, 6050)}
ROUNDS = (4, 7)


def count_query(nodes: int, twins: int, parts: int, rounds: int) -> tuple[str, ...]:
    return ("twins", SCENARIO, "--json", f"--set=nodes={nodes}",
            f'--set=sweep.twins={{"twins":{twins},"partitions":{parts},"rounds":{rounds}}}')


QUERIES = {f"{size} {rounds}": count_query(*size, rounds) for size in PUBLISHED for rounds in ROUNDS} | {
    f"{name} {index}": ("twins", SCENARIOS.get(name, SCENARIO), f"--print={index}")
    for name, (_, _, scenarios, _) in EXPERIMENTS.items() for index in range(scenarios)}


def both_sides_commit(scenario: dict[str, Any], quorum: int) -> bool:
    held = scenario["rounds"][0]
    sides = [{copy.rstrip("'") for copy in side} for side in held["partition"]]
    return all(len(keys) >= quorum and held["leader"] in keys for keys in sides)


def count_rows(found: dict[str, Any]) -> list[Row]:
    made = []
    for size, (partitions, per_round) in PUBLISHED.items():
        label, counted = "{} nodes, {} twinned, {} parts".format(*size), found[f"{size} {ROUNDS[0]}"]
        made += [exact(f"{label}: partitions", partitions, int(counted["partitions"])),
                 exact(f"{label}: with leaders", per_round, int(counted["per_round"]))]
        made += [exact(f"{label}: {rounds} rounds", per_round ** rounds, int(found[f"{size} {rounds}"]["scenarios"]))
                 for rounds in ROUNDS]
    return made


def rows(found: dict[str, Any]) -> list[Row]:
    made = count_rows(found)
    for name, (label, quorum, scenarios, published) in EXPERIMENTS.items():
        runs = found[name]
        failed = {run for run, broke in zip(runs["run"], runs["broke"]) if "agreement" in str(broke)}
        predicted = {index for index in range(scenarios) if both_sides_commit(found[f"{name} {index}"], quorum)}
        made += [exact(f"{label}: scenarios", scenarios, len(runs), len(runs)),
                 exact(f"{label}: scenarios that break agreement", published, len(failed), len(runs)),
                 exact(f"{label}: outcomes that counting does not predict", 0, len(failed ^ predicted), len(runs))]
    return made
