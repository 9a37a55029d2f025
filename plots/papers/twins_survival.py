"""The correct Byzantine protocols in every Twins scenario of four rounds."""

from typing import Any

from . import Row, exact

TITLE = "Correct protocols in all Twins scenarios of four rounds"
SOURCE = "Bano et al., Twins: BFT Systems Made Robust, OPODIS 2021, section 4"
SETUP = """\
Four nodes, one of them a twin, can be split into two parts in 15 ways, so there are 15⁴ scenarios of four rounds. A
correct protocol passes all of them. The reference value is computed, and no parameter was fitted.

The partition of a round heals after a fixed time, because a round without a quorum would otherwise never end. A run
passes if it violates no invariant and makes progress afterwards: each honest HotStuff replica commits again, PBFT
serves its clients, and each honest node delivers Bracha's broadcasts."""
SCENARIO = "scenarios/hotstuff/twins.json"
SCENARIOS = {name: f"scenarios/{name}/twins.json" for name in ("pbft", "bracha")}
SWEEPS = {"hotstuff": (), "jolteon": ("config.commit_rule=two_chain",), "pbft": (), "bracha": ()}
LABELS = {"hotstuff": "HotStuff", "jolteon": "HotStuff with Jolteon's rule", "pbft": "PBFT", "bracha": "Bracha"}
FIGURES = ()


def rows(found: dict[str, Any]) -> list[Row]:
    return [exact(f"{LABELS[name]}: scenarios passed", 15 ** 4,
                  int((runs["verdict"] == "pass").sum()), len(runs))
            for name, runs in found.items()]
