#!/usr/bin/env python3
"""Large messages over links whose latency is the same for all: a flow then ends at the very instant
at which something else is due, and SimGrid's clock, in seconds, rounds otherwise than ours.
The links have no queues, because only then are messages flows of SimGrid.

constant.py PROGRAM

Every run passes, takes as long as on the loop where no two flows share a link, and does so after
weeks of simulated time as well. Exit 77 (skipped) where the program was built without SimGrid.
"""

import itertools
import json
import pathlib
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from support import Checks, in_parallel, program_from_arguments  # noqa: E402

SEEDS = range(1, 4)
NETWORKS = [("1 ms", "1 Gbps"), ("0 s", "1 Gbps"), ("333333333 ns", "8 Mbps"), ("1 ns", "3 Gbps"),
            ("123456789 ns", "70 Mbps")]
# Over the slowest links two servers need time to agree on a leader; many clients must not wait so long, since they ask on.
WORKLOADS = {
    "one after the other": ("3..9 s", {"clients": 1, "think": "300 ms", "mix": {"put": 1}}),
    "at once": ("3..4 s", {"clients": 3, "rate": "30 /s"}),
}


def scenario(latency, bandwidth, election_timeout, workload):
    # With some seeds, retries of the open-loop load congest the links, and each further second costs SimGrid more.
    duration = "12 s" if "rate" in workload else "20 s"
    return {"format": 1, "title": "Large values", "protocol": "raft", "nodes": 2, "duration": duration,
            "network": {"latency": latency, "bandwidth": bandwidth, "queues": False},
            "config": {"election_timeout": election_timeout, "heartbeat": "1 s"},
            "workload": {"value_bytes": 100_000, "timeout": "9 s", "attempt_timeout": "3 s",
                         **workload}}


def weeks():
    """Two hundred values in 900 hours, where a double tells nanoseconds apart only just."""
    return {"format": 1, "title": "Weeks", "protocol": "raft", "nodes": 2, "duration": "900 h",
            "network": {"latency": "1 ms", "bandwidth": "1 Gbps", "queues": False},
            "config": {"election_timeout": "9..10 h", "heartbeat": "3 h"},
            "workload": {"clients": 1, "think": "4 h", "value_bytes": 100_000, "mix": {"put": 1}}}


def check_run(program, path, seed, alone):
    checks = Checks()
    flags = ["run", path, "--seed", seed, "--no-write", "--json", "--fabric"]
    found = program.run(*flags, "simgrid")
    what = f"{path.stem}, seed {seed}"
    if checks.equal(found.json().get("verdict"), "pass", f"{what}: it passes", found) and alone:
        median = [one.json()["figures"]["latency_p50_ms"] or -1
                  for one in (found, program.run(*flags, "loop"))]
        checks.that(0 < median[0] and abs(median[0] - median[1]) < 1e-3,
                    f"{what}: as long as on the loop", f"{median} ms")
    return checks


def main():
    program = program_from_arguments("constant.py PROGRAM")
    if not program.has_simgrid:
        print("skipped: this build has no SimGrid")
        return 77
    total = Checks()
    with tempfile.TemporaryDirectory() as folder:
        runs = []
        for (latency, bandwidth), (name, workload) in itertools.product(NETWORKS, WORKLOADS.items()):
            election_timeout, load = workload
            path = pathlib.Path(folder) / f"{name}, {latency}, {bandwidth}.json"
            path.write_text(json.dumps(scenario(latency, bandwidth, election_timeout, load)))
            runs += [(path, seed, load["clients"] == 1) for seed in SEEDS]
        path = pathlib.Path(folder) / "weeks.json"
        path.write_text(json.dumps(weeks()))
        runs += [(path, seed, True) for seed in SEEDS]
        for checks in in_parallel(lambda run: check_run(program, *run), runs):
            total.held += checks.held
            total.failed += checks.failed
    return total.finish()


if __name__ == "__main__":
    sys.exit(main())
