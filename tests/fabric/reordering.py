#!/usr/bin/env python3
"""Raft needs about as many bytes on links that reorder messages as on FIFO links, also under overload.

reordering.py PROGRAM
"""

import json
import pathlib
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from support import Checks, program_from_arguments  # noqa: E402

SECONDS = 6
# Bandwidth, latency, clients, value size and the fewest writes a second.
# A link of 10 Mbps carries 300 kB a second to each of four followers.
CASES = [("10 Gbps", "uniform 9..11 ms", 32, 1000, 700),
         ("10 Mbps", "uniform 9..11 ms", 32, 1000, 270),
         ("10 Mbps", "uniform 9..11 ms", 512, 1000, 270),
         ("10 Mbps", "uniform 9..11 ms", 2, 20000, 13),
         ("10 Mbps", "uniform 90..110 ms", 256, 1000, 220)]


def figures(program, bandwidth, latency, clients, size, ordering):
    scenario = {"format": 1, "title": "Writes", "protocol": "raft", "nodes": 5, "duration": f"{SECONDS + 2} s",
                "network": {"latency": latency, "bandwidth": bandwidth, "ordering": ordering},
                "config": {"election_timeout": "600..900 ms"},
                "workload": {"clients": clients, "keys": 1000, "mix": {"put": 1}, "value_bytes": size, "start": "2 s"}}
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder) / "reordering.json"
        file.write_text(json.dumps(scenario), encoding="utf-8")
        return program.run("run", file, "--fabric", "loop", "--json", "--no-write").json()["figures"]


def main():
    program = program_from_arguments("reordering.py PROGRAM")
    checks = Checks()
    for *case, fewest in CASES:
        fifo, reordered = (figures(program, *case, ordering) for ordering in ("fifo", "any"))
        ratio = (reordered["bytes_sent"] / reordered["operations_ok"]) / (fifo["bytes_sent"] / fifo["operations_ok"])
        rate = reordered["operations_ok"] / SECONDS
        checks.that(ratio < 1.1, f"{case}: reordering adds few bytes to a write", ratio)
        checks.that(rate >= fewest, f"{case}: at least {fewest} writes a second", rate)
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
