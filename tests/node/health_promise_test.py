#!/usr/bin/env python3
"""If N more members may fail, every service survives the loss of N: health_promise_test.py BUILD_FOLDER [FIRST LAST].

Each seed chooses a cluster and its faults. The highest figure of any member is then put to the test.
"""

import pathlib
import random
import sys
import tempfile
import time

from health_test import fault, health_at  # sets the path for cluster.py
from cluster import until
from guests_test import Full
from node_test import ask, check, report, settle

DETECTION_SECONDS = 5  # the documented delay at this election timeout, and a margin
SETUPS = ("store", "sharded", "services", "byzantine")


def inject(cluster, chance, leader):
    """Most faults spare the leader, because a member that is cut off from it promises nothing."""
    spared = {leader} if chance.random() < 0.8 else set()
    node, peer = chance.sample(sorted(set(cluster.processes) - spared), 2)
    what = chance.choice([{"disk_delay_ms": 60_000}, {"disk_delay_ms": 1500}, {"disk_delay_ms": 100}, None,
                          *({"peer": peer, "direction": way, "cut": True} for way in ("in", "out", "both")),
                          {"peer": peer, "direction": "both", "delay_ms": chance.choice([50, 900])}])
    cluster.kill(node) if what is None else fault(cluster, node, **what)
    return node, what


def failing_writes(cluster, has_services):
    def accepts(method, target):
        return until(lambda: any(ask(cluster.api[node], method, target, b"v", timeout=2).status == 200
                                 for node in cluster.processes))
    targets = [("PUT", f"/v1/kv/{key}?forward=1") for key in ("0", "z", "%F0")]
    targets += [("POST", "/v1/messages"), ("POST", "/v1/guarded/k")] * has_services
    return [target for method, target in targets if not accepts(method, target)]


def trial(build, folder, seed):
    """Returns whether there was a promise to test."""
    chance = random.Random(seed)
    setup = SETUPS[seed % len(SETUPS)]
    size = 7 if setup == "byzantine" else chance.choice([3, 5, 5, 7])
    more = ["--election.quorum", "byzantine", "--election.f", "2"] if setup == "byzantine" else []
    cluster = Full(build / "lockstepd", build / "lockstepctl", folder, size=size, more=more)
    has_services = setup in ("services", "byzantine")
    cluster.bare = set() if has_services else set(cluster.api)
    cluster.groups = ["--groups.count", "2", "--groups.replicas", str(size)] if setup == "sharded" else []
    with cluster:
        check(until(lambda: all(health_at(cluster, node).get("healthy") for node in cluster.api), 60),
              f"seed {seed}: the cluster becomes healthy", health_at(cluster, 1))
        leader = settle(cluster)
        faults = [inject(cluster, chance, leader) for _ in range(chance.randint(1, size // 2))]
        is_idle, end = chance.random() < 0.5, time.monotonic() + DETECTION_SECONDS
        while time.monotonic() < end:
            if not is_idle:
                ask(cluster.api[chance.choice(sorted(cluster.processes))], "PUT", "/v1/kv/k?forward=1", timeout=0.5)
            time.sleep(0.1)
        figure = max(health_at(cluster, node).get("failures_tolerated") or 0 for node in cluster.processes)
        # Members that a fault has touched are the least harmful to lose, and the leader is the most harmful.
        touched = {node for node, _ in faults} | {what.get("peer") for _, what in faults if what}
        order = chance.sample(sorted(cluster.processes), len(cluster.processes))
        victims = sorted(order, key=lambda node: (node in touched, node != leader))[:figure]
        print(f"seed {seed}: {setup} of {size}, faults {faults}, figure {figure}, stopping {victims}", flush=True)
        for node in victims:
            cluster.kill(node)
        if victims:
            failing = failing_writes(cluster, has_services)
            check(not failing, f"seed {seed}: writes go on",
                  failing and (failing, [health_at(cluster, node) for node in cluster.processes]))
        return bool(victims)


def main():
    first, last = map(int, sys.argv[2:] or (0, 11))
    promises = 0
    for seed in range(first, last + 1):
        with tempfile.TemporaryDirectory(prefix="lockstep-health-") as name:
            promises += trial(pathlib.Path(sys.argv[1]).resolve(), pathlib.Path(name), seed)
    check(promises > 0, "some promise was tested")
    return report()


if __name__ == "__main__":
    sys.exit(main())
