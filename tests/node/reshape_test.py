#!/usr/bin/env python3
"""Clusters change their shape while clients write (docs/how-to/shard.md): reshape_test.py BUILD_FOLDER [CHECK…]."""

import pathlib
import re
import sys
import tempfile
import threading

from groups_test import Appends, coordinator, groups_of, is_ready, started  # sets the path for cluster.py
from cluster import until
from keys_test import ADMIN, etag_of, lease_for, transact
from node_test import ask, check, report
from streams import Events


class Counter:
    """Appends through a member's own session and reads back. No request may fail, since this client never retries."""

    def __init__(self, place, key):
        self.place, self.key, self.count, self.wrong = place, key, 0, None
        self.over, self.thread = threading.Event(), threading.Thread(target=self.run)

    def run(self):
        while not self.over.wait(0.005) and self.wrong is None:
            self.count += 1
            written = ask(self.place, "PUT", f"/v1/kv/{self.key}?append&forward=1", b".", timeout=30)
            read = ask(self.place, "GET", f"/v1/kv/{self.key}?follower", timeout=30)
            if written.status != 200 or read.body != b"." * self.count:
                self.wrong = f"{self.count}: {written}, {read}"

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.over.set()
        self.thread.join()
        check(self.wrong is None, f"every request for {self.key} succeeds once", self.wrong)


def fill(place, count):
    for first in range(0, count, 100):
        transact(place, {"then": [{"put": f"k{n:03}", "value": "v" * 300} for n in range(first, first + 100)]})


def listed(place):
    return ask(place, "GET", "/v1/kv?prefix=k&limit=1000&forward=1").json().get("keys", [])


def held_by(place):
    return set(re.findall(r'lockstep_group_bytes{group="(.*)"}', ask(place, "GET", "/metrics").body.decode()))


def change(ctl, *words):
    said = ctl(*words)
    check(said.code == 0, f"lockstepctl {' '.join(map(str, words))}", said)


def check_conversion(build, folder):
    with started(build, folder, "--raft.snapshot_bytes", "50000", "--groups.piece_bytes", "8000") as (cluster, ctl):
        change(ctl, "ready")
        leader = ask(cluster.api[1], "GET", "/v1/leaders").json()["leaders"]["store"]
        place, follower = cluster.api[leader], cluster.api[leader % 3 + 1]
        until(lambda: ask(follower, "GET", "/v1/kv?follower").status == 200)
        fill(place, 300)
        keys, lease = listed(place), lease_for(place, 600)
        fence = {"Fencing-Token": ask(place, "POST", f"/v1/locks/a?lease={lease}").json().get("token")}
        once = {"Idempotency-Key": f"{ask(place, 'POST', '/v1/sessions').json().get('session')}.1"}
        first = ask(place, "PUT", "/v1/kv/once?ttl=600", b"first", once)
        for wrong in ('{"shard":0}', '{"shard":"2"}', '{"shard":5000}', '{"shard":2,"more":1}'):
            check(ask(place, "POST", "/v1/admin/groups", wrong, ADMIN).status == 400, f"{wrong} is refused")

        with Events(follower, "/v1/kv/w1?watch") as events:
            events.next()
            with Appends([place]), Counter(place, "w1") as counter, Counter(follower, "w2"):
                change(ctl, "shard", 2)
                change(ctl, "split", "m")
                change(ctl, "move", "m", "g2")
            ask(place, "DELETE", "/v1/kv/w1")
            seen = 0
            while "append" in (event := events.next()).get("changes", [{}])[0]:
                seen += 1
            check(seen == counter.count and event.get("changes") == [{"delete": "w1"}],
                  "an open watch reports every change once", (seen, counter.count, event))

        check(ctl("shard", 2).code == 0 and "already" in ctl("shard", 3).err, "only the same request may be repeated")
        for node in cluster.api:
            cluster.kill(node)
            cluster.start(node)
        check(until(lambda: all(map(is_ready, cluster.api.values())) and groups_of(place)), "the cluster restarts")
        with coordinator(cluster) as late:
            check(len(keys) == 300 and until(lambda: listed(late) == keys), "keys keep their ETags")
            again = ask(late, "PUT", "/v1/kv/once?ttl=600", b"second", once)
        check(etag_of(again) == etag_of(first) and again.headers["Lockstep-Lease"] == first.headers["Lockstep-Lease"]
              and ask(place, "GET", "/v1/kv/once").body == b"first", "an earlier write is not repeated", again)
        check(ask(follower, "PUT", "/v1/kv/z", b"", fence).status == 200, "a lock's fencing token stays good")
        ask(place, "DELETE", f"/v1/leases/{lease}")
        check(ask(follower, "PUT", "/v1/kv/z", b"", fence).status == 409, "until its lease ends")


def check_restart_after_conversion(build, folder):
    """Without a snapshot or a leader, a restarted member has not applied the conversion again."""
    with started(build, folder) as (cluster, ctl):
        change(ctl, "shard", 2)
        place = cluster.api[1]
        check(until(lambda: held_by(place) == {"map", "g1", "g2"} and is_ready(place)), "the cluster is converted")
        for node in cluster.api:
            cluster.kill(node)
        cluster.start(1)
        problems = until(lambda: ask(place, "GET", "/v1/cluster/status").json().get("problems"))
        check("group map" in str(problems), "the member's health check covers the groups", problems)
        with coordinator(cluster, then_start=(2, 3)) as late:
            check(until(lambda: "g1" in groups_of(late)), "a coordinator waits for the member to catch up")


def check_groups_come_and_go(build, folder):
    words = ("--groups.shards", "=a,m=b", "--groups.members", "lost=3")
    with started(build, folder, *words) as (cluster, ctl), Appends([cluster.api[1]]):
        place = cluster.api[1]
        fill(place, 100)
        keys = listed(place)
        check("valid group name" in ctl("groups", "create", "store").err, "a reserved name is refused")
        check("groups leave" in ctl("groups", "delete", "a").err, "a group with shards is not deleted")
        refused = ask(place, "POST", "/v1/admin/groups", '{"delete":"a"}', ADMIN)
        check(refused.status == 409 and refused.json().get("why") == "owns_shards", "the reason has a name", refused)
        for step in (("create", "c"), ("join", "c"), ("leave", "a"), ("delete", "a")):
            change(ctl, "groups", *step)
        check(until(lambda: held_by(cluster.api[2]) == {"map", "b", "c"}), "replicas follow", held_by(cluster.api[2]))

        check(ctl("groups", "cancel", "k").code != 0, "there is no move to cancel")
        cluster.kill(3)
        change(ctl, "move", "k", "lost", "--detach")
        change(ctl, "groups", "cancel", "k")
        change(ctl, "groups", "delete", "lost")
        change(ctl, "move", "k", "b")
        cluster.start(3)
        check(until(lambda: held_by(cluster.api[3]) == {"map", "b", "c"}), "a returning member drops a deleted group")
        check(len(keys) == 100 and listed(place) == keys, "no key has changed")


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    for one in (check_conversion, check_restart_after_conversion, check_groups_come_and_go):
        if one.__name__ in sys.argv[2:] or not sys.argv[2:]:
            with tempfile.TemporaryDirectory(prefix="lockstep-reshape-") as name:
                one(build, pathlib.Path(name))
    return report()


if __name__ == "__main__":
    sys.exit(main())
