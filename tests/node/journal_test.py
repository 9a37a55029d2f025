#!/usr/bin/env python3
"""Real nodes record journals, and lockstep replays them: journal_test.py BUILD_FOLDER."""

import json
import os
import pathlib
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import Cluster, Ctl, until  # noqa: E402
from node_test import ask, check, report, settle, wait_until_ready  # noqa: E402

BUILD = pathlib.Path(sys.argv[1])
LIMIT = 2 << 20
lockstep = Ctl(BUILD / "lockstep", [])


def recording(folder, size=3, sharded=False):
    """A cluster whose state is small enough for checkpoints within LIMIT."""
    folder.mkdir()
    small = ["--journal-bytes", str(LIMIT), "--raft.snapshot_bytes", "65536", "--raft.watch_bytes", "16384"]
    return Cluster(BUILD / "lockstepd", folder, size, words=lambda n: ["--journal", folder / f"journal-{n}", *small],
                   sharded=sharded)


def write(cluster, count):
    place = cluster.api[settle(cluster)]
    for i in range(count):
        done = until(lambda: ask(place, "PUT", f"/v1/kv/k{i % 5}?forward=1", b"%08d" % i * 1000).status == 200)
        if not done:
            return check(False, "a recording cluster accepts writes")


def stop(cluster):
    for node in list(cluster.processes):
        cluster.processes[node].terminate()
        check(cluster.processes[node].wait(30) == 0, "a recording node stops cleanly", cluster.log(node))
        del cluster.processes[node]


def check_failover(cluster, journals):
    with cluster:
        write(cluster, 3)
        leader = settle(cluster)
        segment = max(journals[leader - 1].glob("*.journal"))
        size = segment.stat().st_size
        check(until(lambda: segment.stat().st_size > size), "an idle leader writes its buffered steps")
        cluster.kill(leader)
        write(cluster, 3)
        cluster.start(leader)
        write(cluster, 3)
        stop(cluster)
    said = lockstep("replay", *journals, "--json", "--allow-torn", "--out", cluster.folder / "results")
    check(said.code == 0 and said.json()["same"], "a failover replays to the same digests", said)
    result = pathlib.Path(said.json()["path"])
    lines = [json.loads(line) for line in (result / "trace.ndjson").read_text().splitlines()]
    check(len({line["node"] for line in lines if line.get("role") == "leader"}) >= 2, "the trace has both leaders")
    for path in [result, result / "report.html", journals[0], *journals[0].iterdir()]:
        check(path.stat().st_mode & 0o077 == 0, "only the owner has access", path)
    said = lockstep("replay", *journals, "--no-write", "--allow-torn", "--until", 50, "--trace-steps", 1, "--json")
    check(said.json()["until"]["step"] == 50, "--until shows the state at a step", said)
    state = said.json()["until"]
    check(all(one["arrives_ns"] > state["t_ns"] for one in state["messages"]), "no message in flight has arrived")


def check_rotation(cluster, journals):
    with cluster:
        write(cluster, 400)
        stop(cluster)
    for journal in journals:
        check(sum(file.stat().st_size for file in journal.iterdir()) <= LIMIT, "a journal keeps to its limit")
        check(not (journal / "0000000001.journal").exists(), "the oldest steps are deleted")
    for chosen in (journals, journals[:1]):
        said = lockstep("replay", *chosen, "--no-write", "--json")
        check(said.code == 0 and all(node["verified"] > 50 for node in said.json()["nodes"]),
              "the newest steps replay from a checkpoint", said.out + said.err)


def check_errors(folder, journals):
    with recording(folder, 1) as other:
        write(other, 1)
        check(until(lambda: "ETag" in ask(other.api[1], "GET", "/v1/kv/k0").headers), "the other cluster is named")
        stop(other)
    said = lockstep("replay", folder / "journal-1", *journals[1:], "--no-write")
    check(said.code == 65 and "another cluster" in said.err and str(folder) in said.err, "a foreign journal", said)
    newest = max(journals[0].glob("*.journal"))
    os.truncate(newest, newest.stat().st_size - 3)
    said = lockstep("replay", *journals, "--no-write")
    check(said.code == 65 and "is torn" in said.err and newest.name in said.err, "a torn journal", said)
    said = lockstep("replay", *journals, "--no-write", "--allow-torn")
    check(said.code == 0 and "is torn" in said.out, "its intact part can be replayed", said)


def check_groups(cluster):
    journals = [cluster.folder / f"journal-{node}" for node in cluster.api]
    with cluster:
        write(cluster, 2)
        cluster.kill(1)
        cluster.start(1)
        write(cluster, 2)
        wait_until_ready(*cluster.api.values())  # so that every journal has steps of the groups
        stop(cluster)
    said = lockstep("replay", *journals, "--json", "--allow-torn", "--out", cluster.folder / "results")
    check(said.code == 0 and said.json()["same"], "a sharded cluster replays to the same digests", said)
    check("00000001" * 2 in (pathlib.Path(said.json()["path"]) / "trace.ndjson").read_text(), "the trace has a write")
    check("not checked: the invariants between groups" in said.out, "the replay says what it has left out", said.out)
    with cluster:
        write(cluster, 300)
        stop(cluster)
    check(sum(file.stat().st_size for file in journals[0].iterdir()) <= LIMIT, "the groups share the journal's limit")
    said = lockstep("replay", journals[0], "--no-write")
    check(said.code == 2 and "steps of the groups of n1" in said.out, "unverified groups are no pass", said.out)


def main():
    with tempfile.TemporaryDirectory() as name:
        cluster = recording(pathlib.Path(name) / "first")
        journals = [cluster.folder / f"journal-{node}" for node in cluster.api]
        check_failover(cluster, journals)
        check_rotation(cluster, journals)
        check_errors(pathlib.Path(name) / "second", journals)
        check_groups(recording(pathlib.Path(name) / "sharded", sharded=True))
    return report()


if __name__ == "__main__":
    sys.exit(main())
