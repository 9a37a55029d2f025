#!/usr/bin/env python3
"""The health covers disks, links and every service: health_test.py BUILD_FOLDER [CHECK…]."""

import concurrent.futures
import json
import resource
import shutil
import sys

from groups_test import started  # sets the path for cluster.py
from backup_test import admin
from cluster import Cluster, until
from guests_test import Full
from members_test import run_all, stop
from node_test import ask, check, report, settle, status
from redundancy_test import writes

SEGMENT = 1 << 20


def fault(cluster, node, **what):
    said = admin(cluster.api[node], "POST", "/v1/admin/faults", json.dumps(what))
    check(said.status == 200, "a fault is injected", said)


def health_at(cluster, node):
    return ask(cluster.api[node], "GET", "/v1/status?fresh").json().get("health", {})


def all_report(cluster, healthy, figure, problem="", nodes=None):
    def agrees(node):
        health = health_at(cluster, node)
        return ((health.get("healthy"), health.get("failures_tolerated")) == (healthy, figure)
                and problem in " ".join(health["problems"]))
    nodes = nodes or list(cluster.processes)
    holds = until(lambda: all(map(agrees, nodes)))
    check(holds, f"members {nodes} report {healthy}, {figure}, {problem!r}",
          holds or [health_at(cluster, node) for node in nodes])


def may_restart(cluster, node):
    return ask(cluster.api[node], "GET", "/readyz?restart").status == 200


def refuses_to_remove(cluster, at, node):
    """Asks again only while there is no decision, because a busy machine may change the leader."""
    def decision():
        said = admin(cluster.api[at], "POST", "/v1/admin/members?forward=1",
                     json.dumps({"remove": [node], "even": True}))
        return (b"no majority" in said.body or said.status not in (0, 503, 504)) and said
    said = until(decision)
    return said and b"no majority" in said.body


def roles(cluster):
    leader = settle(cluster)
    return leader, *(node for node in cluster.processes if node != leader)


def check_idle_disk(program, _, folder, words=()):
    with started(program.parent, folder, *words) as (cluster, ctl):
        all_report(cluster, True, 1)
        leader, hung, other = roles(cluster)
        fault(cluster, hung, disk_delay_ms=60_000)
        all_report(cluster, False, 0, f"member {hung}: its disk is stalled")
        check(b"[-] disk" in ask(cluster.api[hung], "GET", "/readyz").body, "the member is not ready")
        check(not may_restart(cluster, other), "a rolling restart waits")
        check(until(lambda: "not healthy: 0 more" in ctl("status").out), "lockstepctl agrees", ctl("status"))
        check(refuses_to_remove(cluster, leader, other), "the working follower is not removed")
        cluster.kill(hung)
        cluster.start(hung)
        all_report(cluster, True, 1)


def check_sharded_disk(program, ctl_program, folder):
    check_idle_disk(program, ctl_program, folder, ("--groups.count", "2"))


def check_full_disk(program, _, folder):
    with started(program.parent, folder, "--wal.segment_bytes", str(8 * SEGMENT)) as (cluster, _):
        leader, full, _ = roles(cluster)
        resource.prlimit(cluster.processes[full].pid, resource.RLIMIT_FSIZE, (8 * SEGMENT - 4096,) * 2)
        until(lambda: writes(cluster.api[leader], "k", b"v" * 500_000) and not status(cluster, full)["disk"]["room"],
              120)
        all_report(cluster, False, 0, f"member {full}: its disk is full")


def check_deleted_log(program, _, folder):
    with Cluster(program, folder, size=1) as cluster:
        settle(cluster)
        place, segment = cluster.api[1], cluster.data(1) / "segment-00000001"
        writes(place, "before")
        segment.unlink()
        check(writes(place, "after") and until(segment.exists), "a deleted segment is written again")
        cluster.kill(1)
        cluster.start(1)
        check(until(lambda: all(ask(place, "GET", f"/v1/kv/{key}").body == b"v" for key in ("before", "after"))),
              "and has the writes before and after the deletion")
        cluster.data(1).rename(folder / "moved")
        check(until(cluster.processes[1].poll) == 74 and "deleted or moved" in cluster.log(1),
              "a member without its data directory stops", cluster.log(1)[-400:])


def check_slow_disk(program, _, folder):
    """The follower lacks more than its window of 4 MiB, but keeps up."""
    with started(program.parent, folder, "--raft.election_timeout", "2500..3000 ms") as (cluster, _):
        leader, slow, _ = roles(cluster)
        fault(cluster, slow, disk_delay_ms=400)
        until(lambda: status(cluster, leader)["uptime_seconds"] > 13)

        def counts_while_behind():
            for _ in range(12):
                writes(cluster.api[leader], "k", b"v" * 1_000_000)
            health = health_at(cluster, leader)
            return health.get("healthy") and health["failures_tolerated"] == 1
        # A busy machine may really stall a member, so the trial is repeated with a new backlog.
        check(any(counts_while_behind() for _ in range(3)), "a slow disk that works counts", health_at(cluster, leader))


def check_one_way_cut(program, _, folder):
    with started(program.parent, folder) as (cluster, ctl):
        all_report(cluster, True, 1)
        leader, first, second = roles(cluster)
        fault(cluster, first, peer=second, direction="out", cut=True)
        all_report(cluster, False, 0, f"members {first} and {second} do not reach each other")
        check(not may_restart(cluster, leader), "the leader may not restart")
        check(until(lambda: ctl("status", "--json").json().get("health", {}).get("failures_tolerated") == 0),
              "lockstepctl agrees")
        check(refuses_to_remove(cluster, leader, leader), "the leader is not removed")
        fault(cluster, first, clear=True)
        all_report(cluster, True, 1)


def check_lowest_figure(program, _, folder):
    """The leader hears nothing of a member that reaches only one other."""
    with started(program.parent, folder, size=5) as (cluster, ctl):
        all_report(cluster, True, 2)
        leader, remote, last, *others = roles(cluster)
        for node in (leader, *others):
            fault(cluster, remote, peer=node, direction="both", cut=True)
        all_report(cluster, False, 0)
        fault(cluster, remote, peer=last, direction="both", cut=True)
        all_report(cluster, False, 1, nodes=[leader])
        check(until(lambda: "not healthy: 0 more" in ctl("status").out), "lockstepctl asks the isolated member too",
              ctl("status"))


def check_own_quorum(program, ctl_program, folder):
    with Full(program, ctl_program, folder, size=5, more=["--election.quorum", "byzantine"]) as cluster:
        all_report(cluster, True, 1)
        check(until(lambda: "election 1, messages 2, store 2" in cluster.ctl("status").out), "the limit is named")
        cluster.kill(1)
        all_report(cluster, False, 0, "election (byzantine mode): member 1 does not answer")
        check(not may_restart(cluster, 2), "a rolling restart waits for the election")


def check_multicast(program, ctl_program, folder):
    cluster = Full(program, ctl_program, folder, mode="multicast")
    cluster.bare = {2, 3}
    with cluster:
        for node in (2, 3):
            all_report(cluster, False, 0, f"message log (multicast mode): member {node} does not run it")
            check(until(lambda: may_restart(cluster, node)), "a rolling restart may switch the services on")
            stop(cluster, node)
            cluster.bare.remove(node)
            cluster.start(node)
        all_report(cluster, True, 0)
        check(until(lambda: may_restart(cluster, 1)), "a service without redundancy holds up no restart")


def check_own_problems(program, ctl_program, folder):
    with Full(program, ctl_program, folder) as cluster:
        all_report(cluster, True, 1)
        shared = cluster.data(1) / "files/shared"
        shutil.rmtree(shared)
        shared.write_text("no folder")
        all_report(cluster, False, 1, "member 1: file sharing cannot read")
        shared.unlink()
        shared.mkdir()
        stop(cluster, 2)
        for file in cluster.data(2).glob("audit.db*"):
            file.unlink()
        cluster.data(2).joinpath("audit.db").mkdir()
        cluster.start(2, "--listen.agenda", cluster.place(9).split("/")[1])
        all_report(cluster, False, 1, "member 2: the audit trail is not being written")
        all_report(cluster, False, 1, "member 2: the calendar needs a sharded cluster")
        check(until(lambda: may_restart(cluster, 2)), "the member may be restarted for its repair")


def check_other_settings(program, ctl_program, folder):
    with Full(program, ctl_program, folder) as cluster:
        all_report(cluster, True, 1)
        cluster.kill(1)
        cluster.start(1, "--election.id_weight", "0")
        all_report(cluster, False, 0, "member 1 differs from member 3 in election.quorum, f, weights, id_weight")
        check(until(lambda: may_restart(cluster, 2)), "a rolling change of the setting goes on")


if __name__ == "__main__":
    CHECKS = (check_slow_disk, check_lowest_figure, check_idle_disk, check_sharded_disk, check_one_way_cut,
              check_own_quorum, check_multicast, check_own_problems, check_full_disk, check_deleted_log,
              check_other_settings)
    with concurrent.futures.ThreadPoolExecutor(2) as pool:  # the checks mostly wait
        list(pool.map(run_all, (one for one in CHECKS if one.__name__ in sys.argv[2:] or not sys.argv[2:])))
    sys.exit(report())
