#!/usr/bin/env python3
"""A sharded cluster while a whole group or one link is down: group_outages_test.py BUILD_FOLDER."""

import json
import sys

from groups_test import started, voters_of  # sets the path for cluster.py
from backup_test import add_token, admin
from cluster import TOKEN, Ctl, until
from members_test import run_all
from node_test import ask, check
from reshape_test import change, fill

# Member 3 alone holds the group b.
APART = ("--groups.shards", "=a,m=b", "--groups.members", "map=1,a=1,b=3")


def shard_map(place):
    return admin(place, "GET", "/v1/groups?map").json()


def check_quota(program, _, folder):
    with started(program.parent, folder, *APART, "--request_timeout", "20 s") as (cluster, ctl):
        place = cluster.api[2]
        small = add_token(place, "small", bytes=3000)
        admin(cluster.api[1], "POST", "/v1/admin/faults", json.dumps({"peer": 3, "direction": "both", "cut": True}))
        statuses = [ask(place, "PUT", f"/v1/kv/{key}", b"v" * 1000, small, timeout=30).status for key in "axy"]
        check(statuses == [200, 200, 507], "a quota is enforced over a cut link", statuses)
        cluster.kill(3)
        refused = ask(place, "POST", "/v1/leases?ttl=60", None, small, timeout=30)
        check(refused.status == 503, "a silent group does not count as empty", refused)
        said = ctl("tokens", "--timeout", "20s")
        check("small" in said.out and "did not answer" in said.err, "the list of tokens says that it omits one", said)


def check_group_without_needed_keys(program, _, folder):
    with started(program.parent, folder, *APART) as (cluster, ctl):
        place = cluster.api[1]
        made = admin(place, "POST", "/v1/admin/tokens", json.dumps({"name": "app", "write": ["app/"], "bytes": 9000}))
        app = {"Authorization": "Bearer " + made.json()["token"]}
        cluster.kill(3)
        check(until(lambda: ask(place, "PUT", "/v1/kv/app/a?ttl=600", b"v", app).status == 200),
              "a token with a quota does not need a group whose keys it cannot name")
        cluster.start(3)
        change(ctl, "move", "m", "a")
        cluster.kill(3)
        said = ctl("backup", folder / "backup", "--timeout", "20s")
        check(said.code == 0, "a backup does not need a group without shards", said)
        tokens = admin(place, "GET", "/v1/admin/tokens").json()
        check("tokens" in tokens and "incomplete" not in tokens, "nor does the list of tokens", tokens)


def check_refused_conversion(program, _, folder):
    with started(program.parent, folder, "--groups.replicas", "1") as (cluster, ctl):
        place = cluster.api[1]
        cluster.kill(3)
        check(until(lambda: ask(place, "PUT", "/v1/kv/a?forward=1", b"v").status == 200), "two members go on")
        said = ctl("shard", 3)
        check(said.code == 77 and "would have no majority" in said.err, "the conversion is refused", said)
        cluster.start(3)
        check(until(lambda: ctl("shard", 2).code == 0), "and has not fixed the number of groups")


def check_hold_of_forming_group(program, _, folder):
    words = ("--groups.shards", "=a", "--groups.members", "map=1,a=1,b=2", "--groups.replicas", "1")
    with started(program.parent, folder, *words) as (cluster, ctl):
        place = cluster.api[1]
        cluster.kill(3)
        change(ctl, "groups", "create", "c", "--detach")  # on member 3, which holds the fewest replicas
        cluster.kill(2)
        cluster.words = lambda node: (*words, "--groups.hold", "a,c") if node == 2 else words
        cluster.start(2)
        check(until(lambda: voters_of(place).get("a") == [1, 2]), "a member joins the first group of groups.hold")
        cluster.start(3)
        check(until(lambda: voters_of(place).get("c") == [2, 3]), "and the second once it is formed", voters_of(place))


def check_recovery_of_frozen_range(program, ctl_program, folder):
    # The shard is copied in one piece, and the old owner then rests for long after deleting its first keys.
    slow = ("--groups.piece_bytes", "500000", "--groups.move_bytes_per_s", "1000")
    with started(program.parent, folder, *APART, *slow) as (cluster, ctl):
        place = cluster.api[1]
        fill(place, 800)  # several batches, because a request to delete one may be sent more than once
        change(ctl, "move", "k", "b", "--detach")
        check(until(lambda: [one["step"] for one in shard_map(place)["moves"]] == ["dropping"]), "the shard has moved")
    for other, warns in ((2, True), (3, False)):
        said = Ctl(ctl_program, [])("recover", "--from", cluster.data(1), "--from", cluster.data(other))
        check(said.code == 0 and ('from "" to "m" were moving' in said.out) == warns,
              "recover warns of a partial copy only if the new owner is lost", said)


def check_move_to_dead_group(program, ctl_program, folder):
    quick = ("--raft.heartbeat", "10 ms", "--raft.election_timeout", "40..80 ms", "--raft.check_disk=false")
    with started(program.parent, folder, *APART, *quick) as (cluster, _):
        place = cluster.api[1]
        cluster.kill(3)
        attempts = []

        def is_cancelled():  # with such short timeouts, one slow sync makes the outcome of a request unknown
            attempts.append(Ctl(ctl_program, [place])("move", "k", "b", "--token", TOKEN))
            return attempts[-1].code == 3 and "was cancelled" in attempts[-1].err

        check(until(is_cancelled, 120) and all(said.code for said in attempts), "the move ends with an error", attempts)
        cluster.start(3)
        check(until(lambda: shard_map(place).get("moves") == []) and shard_map(place)["shards"][0]["group"] == "a",
              "the shard stays where it was", shard_map(place))


if __name__ == "__main__":
    sys.exit(run_all(check_quota, check_hold_of_forming_group, check_recovery_of_frozen_range,
                     check_move_to_dead_group, check_group_without_needed_keys, check_refused_conversion))
