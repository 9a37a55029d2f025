"""What messages take between three regions, beside a deployment's measurement."""

import numpy as np

from lockstep._plots import matrices
from . import by_share

TITLE = "Latency between three regions"
SOURCE = "measurements between three regions of Google Cloud, for which no publication can be cited"
SETUP = """\
**The reference values are also the input of the model.** The round-trip times in `scenarios/platforms/gcp3.json` are
these measurements, rounded and made symmetric, and the scenario adds up to 1 ms in each direction. The comparison
checks only that simulated messages take as long as the file specifies.

Each reference value is the mean of twenty HTTP requests from one region to another. Each simulated value is the sum of
the median delays in the two directions, over all messages that the Lamport log sends in 30 s. The results are based on
5 seeds."""
SCENARIO = "scenarios/lamport/paper_regions.json"
SEEDS, LIMIT = 5, 3
RUNS = {"regions": ()}
FIGURES = (("lamport_regions.json", ["regions"]),)
NAMES = {"Iowa": "us-central1", "Belgium": "europe-west1", "Taiwan": "asia-east1"}
# Milliseconds there and back.
PUBLISHED = {("Iowa", "Belgium"): 112.5, ("Iowa", "Taiwan"): 178.3, ("Belgium", "Iowa"): 110.8,
             ("Belgium", "Taiwan"): 245.6, ("Taiwan", "Iowa"): 180.1, ("Taiwan", "Belgium"): 248.2}


def one_way(runs):
    """{(from, to): [ms]} of all messages of all runs."""
    found = {}
    for run in runs:
        place = matrices.placement(run)
        for (sender, receiver), delays in run.delays().items():
            found.setdefault((place(sender), place(receiver)), []).extend(delays)
    return found


def rows(found):
    delays, made = one_way(found["regions"]), []
    for (here, there), published in PUBLISHED.items():
        ours = float(np.median(delays[here, there]) + np.median(delays[there, here]))
        made.append(by_share(f"{NAMES[here]} to {NAMES[there]} and back", "ms", published, ours, LIMIT,
                             len(delays[here, there])))
    return made
