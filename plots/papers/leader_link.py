"""Raft's peak throughput against the capacity of the leader's link."""

import json
from typing import Any

from . import Row, by_share

TITLE = "Capacity of the leader's link"
SOURCE = "arithmetic"
SETUP = """\
A Raft leader of n nodes sends each value to n − 1 followers. A link of B bits per second therefore allows
B / (8 v (n − 1)) writes per second for values of v bytes. No parameter was fitted.

Closed-loop clients keep the link busy, and the throughput is measured for 3 s after a warm-up. The reference counts
only the values. The simulated leader also sends keys, terms, indexes and replies, so it stays below the reference."""
SCENARIO = "scenarios/raft/paper_leader_link.json"
SIZES, LIMIT = (3, 5, 7, 9), 5
# The bandwidth in Mbit/s, and the size of a value in bytes.
CASES = ((10, 1000), (100, 10_000), (100, 2000))
SWEEPS = {f"{bandwidth}_mbps_{size}_bytes": (f"network.bandwidth={bandwidth} Mbps", f"workload.value_bytes={size}",
                                             f"sweep={json.dumps({'nodes': SIZES, 'repeat': 2})}")
          for bandwidth, size in CASES}
FIGURES = ()


def rows(tables: dict[str, Any]) -> list[Row]:
    made = []
    for bandwidth, size in CASES:
        for nodes, runs in tables[f"{bandwidth}_mbps_{size}_bytes"].groupby("nodes"):
            capacity = bandwidth * 1e6 / (8 * size * (int(nodes) - 1))
            made.append(by_share(f"{bandwidth} Mbit/s, {size} B, n = {nodes}", "writes/s", capacity,
                                 runs["window_throughput_per_s"].mean(), LIMIT, len(runs)))
    return made
