#!/usr/bin/env python3
"""A cluster that reports healthy survives the next failure: redundancy_test.py BUILD_FOLDER [CHECK…]."""

import json
import shutil
import sys

from groups_test import started, voters_of  # sets the path for cluster.py
from backup_test import admin
from cluster import until
from members_test import run_all
from node_test import ask, check, status
from reshape_test import change


def health(place):
    said = ask(place, "GET", "/v1/cluster/status").json()
    return said.get("healthy"), said.get("failures_tolerated")


def expect_health(place, expected, what):
    check(until(lambda: health(place) == expected), what, ask(place, "GET", "/v1/status").json().get("health"))


def writes(place, key, value=b"v"):
    return until(lambda: ask(place, "PUT", f"/v1/kv/{key}?forward=1", value).status == 200)


def is_removed(place, node):
    now = ask(place, "GET", "/v1/members").json()
    return now.get("committed") and not now["changing"] and all(one["id"] != node for one in now["members"])


def new_disk(cluster, node):
    cluster.kill(node)
    shutil.rmtree(cluster.data(node))
    cluster.start(node)


def check_new_disks(program, _, folder, words=("--groups.count", "2")):
    """Either signal alone is enough to take the next disk."""
    with started(program.parent, folder, *words) as (cluster, _):
        place = cluster.api[1]
        check(all(writes(place, f"k{n}", b"v" * 100_000) for n in range(20)), "the store is filled")
        for node in (1, 2):
            admin(cluster.api[node], "POST", "/v1/admin/snapshot")
            slow = {"peer": 3, "direction": "out", "delay_ms": 150}
            admin(cluster.api[node], "POST", "/v1/admin/faults", json.dumps(slow))
        new_disk(cluster, 3)
        check(until(lambda: ask(cluster.api[3], "GET", "/readyz").status == 200, 90), "the member becomes ready")
        check(status(cluster, 3)["kv"]["keys"] == 20, "only with all of its data", status(cluster, 3))
        new_disk(cluster, 2)
        expect_health(place, (True, 1), "the cluster becomes healthy")
        new_disk(cluster, 1)
        check(writes(cluster.api[2], "k0"), "no group has lost its majority")


def check_new_disks_unsharded(program, ctl_program, folder):
    check_new_disks(program, ctl_program, folder, words=())


def check_vacate_then_replace(program, _, folder):
    with started(program.parent, folder, "--groups.count", "2") as (cluster, ctl):
        place = cluster.api[2]
        change(ctl, "groups", "vacate", 3)
        check(until(lambda: "2 of 3 replicas" in ctl("status").out), "the missing replicas are named", ctl("status"))
        check(health(place) == (False, 0), "two replicas are not healthy")
        check(b"lockstep_cluster_failures_tolerated 0" in ask(place, "GET", "/metrics").body, "the metric agrees")
        said = ctl("ready", "--restart", "--timeout", "2s")
        check(said.code == 1 and "no more members may fail" in said.out, "a rolling restart waits", said)
        cluster.join(ctl("members", "replace", 3, cluster.place(4)))
        expect_health(place, (True, 1), "the new member gets the replicas")
        cluster.kill(3)
        cluster.kill(1)
        check(health(place) == (False, 0), "a failure shows at once")
        check(writes(place, "k"), "the cluster survives it")


def check_two_of_five(program, _, folder):
    with started(program.parent, folder, "--groups.shards", "=a,b=b", size=5) as (cluster, ctl):
        place = cluster.api[1]
        dealt = {"map": [1, 2, 3, 4, 5], "a": [1, 2, 3], "b": [1, 4, 5]}
        check(until(lambda: voters_of(place) == dealt), "the map has five voters", voters_of(place))
        cluster.kill(4)
        cluster.kill(5)
        check(until(lambda: ask(place, "PUT", "/v1/kv/a?ttl=1", b"").status == 200), "an intact group takes writes")
        check(until(lambda: ask(place, "GET", "/v1/kv/a").status == 404), "and expires keys")
        cluster.kill(1)
        cluster.start(1)
        check(until(lambda: ask(place, "GET", "/readyz").status == 200), "a dead group keeps no member unready")
        for words in (("members", "remove", 4, 5), ("groups", "vacate", 1), ("groups", "remove", "b", 1)):
            said = ctl(*words)
            check(said.code != 0 and "would have no majority" in said.err, f"{words} is refused", said)
        check("group b " in ctl("members", "remove", 4, 5).err, "the refusal names the group")
        cluster.start(4)
        cluster.start(5)
        expect_health(place, (True, 1), "the cluster recovers")
        check(until(lambda: voters_of(place) == dealt), "the refusals have changed nothing", voters_of(place))
        change(ctl, "groups", "replicas", 5)
        expect_health(place, (True, 2), "five replicas tolerate two failures")


def check_dead_members(program, _, folder):
    with started(program.parent, folder, "--groups.shards", "=a,b=b", size=5) as (cluster, ctl):
        place = cluster.api[1]
        cluster.kill(3)
        cluster.kill(5)
        check(writes(place, "a") and writes(place, "b"), "each group has lost one replica")
        for node in (3, 5):
            change(ctl, "members", "remove", node, "--even")
            check(until(lambda: is_removed(place, node)), f"dead member {node} is removed", voters_of(place))
        expect_health(place, (True, 1), "the remaining members hold three replicas")
        cluster.joins[6] = ["--join", place, "--join_as", cluster.place(6)[2:], "--groups.hold", "a"]
        cluster.start(6)
        check(until(lambda: voters_of(place).get("a") == [1, 2, 4, 6]), "a learner holds a replica")
        cluster.kill(6)
        change(ctl, "members", "remove", 6)
        expect_health(place, (True, 1), "a dead learner is removed with its replica")


def check_removal_after_failure(program, _, folder):
    """The leader has not noticed the failure yet."""
    with started(program.parent, folder) as (cluster, _):
        leader = until(lambda: status(cluster, 1).get("leader"))
        dead, other = (node for node in cluster.api if node != leader)
        cluster.kill(dead)
        said = admin(cluster.api[leader], "POST", "/v1/admin/members", json.dumps({"remove": [other], "even": True}))
        check(said.status == 409 and b"group store" in said.body, "the store keeps its majority", said)


def check_growth(program, _, folder):
    with started(program.parent, folder, "--groups.count", "2", size=1) as (cluster, ctl):
        check(until(lambda: ctl("ready", "--restart").code == 0), "a single member may restart")
        cluster.join(ctl("members", "add", cluster.place(2), cluster.place(3)))
        expect_health(cluster.api[1], (True, 1), "the groups grow with the cluster")
        cluster.kill(1)
        check(writes(cluster.api[2], "k"), "and survive the loss of the first member")
        cluster.kill(3)
        check(until(lambda: "[-] leader: none known; [+] disk" in ctl("ready").out),
              "the checks of a member without a quorum are listed in one plain line", ctl("ready"))


if __name__ == "__main__":
    CHECKS = (check_new_disks, check_new_disks_unsharded, check_vacate_then_replace, check_two_of_five,
              check_dead_members, check_removal_after_failure, check_growth)
    sys.exit(run_all(*(one for one in CHECKS if one.__name__ in sys.argv[2:] or not sys.argv[2:])))
