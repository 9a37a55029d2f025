#!/usr/bin/env python3
"""Stale reads and watches at members that have restarted from a snapshot: restarts_test.py BUILD_FOLDER."""

import pathlib
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import SHARDED, Cluster, until  # noqa: E402
from node_test import ask, check, report, status, wait_until_ready  # noqa: E402
from streams import Events  # noqa: E402
from watches_test import keys_until, put  # noqa: E402


def stale(place, path):
    return ask(place, "GET", f"/v1/kv{path}?consistency=stale").status


def wait_for_keys(cluster):
    check(until(lambda: all(ask(one, "GET", "/v1/kv?count&forward=1").status == 200 for one in cluster.api.values())),
          "every member serves keys")


def check_stale_reads(cluster):
    place = cluster.api[1]
    wait_until_ready(place)  # until then, another member may answer its stale reads
    if not SHARDED:  # the status does not show the snapshots of groups
        check(until(lambda: status(cluster, 1).get("log", {}).get("snapshot")), "the member has a snapshot")
    put(place, "k/last")
    check(until(lambda: stale(place, "/k/last") == 200), "a stale read finds a key")
    cluster.kill(3)
    cluster.kill(2)
    check(until(lambda: ask(place, "GET", "/readyz").status == 503), "the last member loses its leader")
    check([stale(place, "/k/last"), stale(place, "/k/none")] == [200, 404], "it still answers stale reads")
    cluster.kill(1)
    cluster.start(1, "--request_timeout", "2 s")  # the next read may wait that long for a leader
    check(until(lambda: ask(place, "GET", "/livez").status == 200), "it restarts")
    check(stale(place, "/k/last") in (200, 503), "it does not report the key as missing")
    cluster.start(2)
    cluster.start(3)
    seen = set()
    until(lambda: seen.add(stale(place, "/k/last")) or 200 in seen)
    check(seen - {503} == {200}, "it finds the key once it has caught up", seen)


def check_watches(place, position):
    for target in ("/k/deleted?", "/k/busy?", "?prefix=k/&"):
        with Events(place, f"/v1/kv{target}watch&after={position}") as events:
            check(events.status == 410, "a watch that has missed a change is too old", target)
    for target, key in (("/k/idle?", "k/idle"), ("/k/absent?", "k/absent"), ("?prefix=k/quiet/&", "k/quiet/a")):
        put(place, key)
        with Events(place, f"/v1/kv{target}watch&after={position}") as events:
            keys = keys_until(events, key)
            check(keys == [key], "a watch of idle keys continues", keys)


def check_last_position(cluster):
    with Events(cluster.api[1], "/v1/kv/k/idle?watch") as events:
        events.next()
        cluster.processes[1].terminate()
        check("progress" in [event["event"] for event in iter(events.read, None)], "a stopping member sends a position")


def main():
    words = ["--raft.snapshot_bytes", "65536"]
    with tempfile.TemporaryDirectory(prefix="lockstep-restarts-") as name, \
            Cluster(pathlib.Path(sys.argv[1]) / "lockstepd", pathlib.Path(name), words=lambda node: words) as cluster:
        place = cluster.api[1]
        wait_for_keys(cluster)
        put(place, "k/deleted")
        position = put(place, "k/idle")
        ask(place, "DELETE", "/v1/kv/k/deleted?forward=1")
        for _ in range(40):
            put(place, "k/busy", b"x" * 10_000)
        check_stale_reads(cluster)
        wait_for_keys(cluster)
        check_watches(place, position)
        check_last_position(cluster)
    return report()


if __name__ == "__main__":
    sys.exit(main())
