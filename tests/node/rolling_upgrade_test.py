#!/usr/bin/env python3
"""Clusters of released programs upgrade one member at a time under load: rolling_upgrade_test.py BUILD_FOLDER.

The programs lie beside the checkout in ../shared/released; without them the test is skipped.
"""

import functools
import itertools
import pathlib
import random
import sys

from groups_test import Appends, is_ready, started, voters_of  # sets the path for cluster.py
from cluster import TOKEN, Ctl, until
from files_test import arrives, fetch, index, owners, shared
from guests_test import Full, Poster
from keys_test import transact
from members_test import stop
from node_test import ask, check, report
from released_kit_test import RELEASED, SKIPPED, unpacked
from released_programs import can_run
from reshape_test import Counter, change, fill, listed


def upgrade(build, cluster, node):
    stop(cluster, node)
    cluster.program = str(build / "lockstepd")
    cluster.start(node)
    check(until(lambda: all(map(is_ready, cluster.api.values()))), f"member {node} is upgraded", cluster.log(node))


def new_ctl(build, cluster):
    return lambda *words: Ctl(build / "lockstepctl", cluster.api.values())(*words, "--token", TOKEN)


def check_sharded(build, released):
    words = ("--groups.shards", "=a,m=b", "--raft.snapshot_bytes", "20000")
    with started(released, released, *words) as (cluster, old_ctl), Appends(list(cluster.api.values())) as load:
        ctl, place = new_ctl(build, cluster), cluster.api[1]
        fill(place, 200)
        keys = listed(place)
        for node, target in zip(cluster.api, "bab"):
            upgrade(build, cluster, node)
            both = transact(place, {"then": [{"put": "a", "value": ""}, {"put": "z", "value": ""}], "ttl": 1})
            change(old_ctl, "move", "k", target)
            check(both.status == 200 and load.go_on(), "members of both versions serve clients", both)
            refused = ask(place, "POST", "/v1/admin/groups", '{"create":"c"}', {"Authorization": f"Bearer {TOKEN}"})
            check(b"upgrade --finish" in refused.body, "a new group has to wait for the new level", refused)
        for step in (("upgrade", "--finish"), ("groups", "create", "c"), ("move", "k", "c"), ("groups", "delete", "a")):
            change(ctl, *step)
        check(len(keys) == 200 and listed(place) == keys, "all keys keep their ETags")
        check(until(lambda: ask(place, "GET", "/v1/kv/z").status == 404), "a lease from before expires")


def check_plain(build, released):
    with started(released, released) as (cluster, old_ctl):
        ctl, place = new_ctl(build, cluster), cluster.api[1]
        until(lambda: ask(place, "GET", "/v1/kv?forward=1").status == 200)
        change(ctl, "put", "k", "v")
        change(ctl, "backup", released / "of-old-members")
        keys = listed(place)
        for node in cluster.api:
            upgrade(build, cluster, node)
        check("upgrade --finish" in ctl("shard", 2).err, "sharding has to wait for the new level")
        with Counter(place, "count"):
            change(ctl, "upgrade", "--finish")
            check(ask(place, "PUT", "/v1/kv/bound?ttl=600&forward=1", b"").status == 200, "a write creates a lease")
            change(old_ctl, "backup", released / "by-old-client")
            change(ctl, "shard", 2)
        check(keys and listed(place) == keys, "the key keeps its ETag")


def check_five_members(build, released):
    with started(released, released, "--groups.shards", "=a,m=b", size=5) as (cluster, _), Appends([cluster.api[1]]):
        ctl, place = new_ctl(build, cluster), cluster.api[1]
        for node in cluster.api:
            upgrade(build, cluster, node)
            check(until(lambda: ctl("ready", "--restart").code == 0), "the next member may restart")
        check(len(until(lambda: voters_of(place).get("map"))) == 3, "nothing moves before the upgrade is finished")
        check("level 6" in ctl("groups", "replicas", 5).err, "the number of replicas has to wait for the new level")
        said = ctl("upgrade")
        check("two round trips" in said.out and "five voters" in said.out, "the cost is stated beforehand", said)
        change(ctl, "upgrade", "--finish")
        check(until(lambda: voters_of(place).get("map") == [1, 2, 3, 4, 5]), "the map grows", voters_of(place))


def check_same_level(build, released):
    """Until the upgrade is finished, a member can return to the released program."""
    with started(released, released, "--groups.shards", "=a,m=b", "--raft.snapshot_bytes", "20000") as (cluster, old), \
            Appends(list(cluster.api.values())) as load:
        ctl, place = new_ctl(build, cluster), cluster.api[1]
        fill(place, 200)
        keys = listed(place)
        for node, target, client in zip(cluster.api, "bab", (old, ctl, old)):
            upgrade(build, cluster, node)
            change(client, "move", "k", target)
            check(load.go_on(), "members of both versions serve clients")
        upgrade(released, cluster, 1)
        check(load.go_on(), "the released program serves clients from the data of this version")
        check(len(keys) == 200 and listed(place) == keys, "all keys keep their ETags")


def exchange_files(cluster, step):
    """Every member downloads a new file of the next one, so that both versions send and receive."""
    for source, node in ((1, 2), (2, 3), (3, 1)):
        name, content = f"{step}-of-{source}", random.randbytes(2_000_000)
        (shared(cluster, source) / name).write_bytes(content)
        check(until(lambda: index(cluster, source).status == 200 and owners(cluster, node, f"name={name}") == [source]),
              f"member {node} finds {name}")
        fetch(cluster, node, name)
        arrives(cluster, node, name, content, name)


def post_large(place, step):
    for n in range(20):
        once = {"Idempotency-Key": f"8.{20 * step + n + 1}"}
        post = functools.partial(ask, place, "POST", "/v1/messages", "x" * 60_000, once)
        check(until(lambda: post().status == 200), "a large message is posted", post())


def check_services(build, released, mode):
    """The election, the message log and file sharing stay in use, and one member returns to the release."""
    shards = ("--groups.shards", "=a,m=b")
    with Full(released / "lockstepd", released / "lockstepctl", released, mode, more=shards) as cluster:
        check(until(lambda: all(map(is_ready, cluster.api.values()))), "the cluster is founded", cluster.log(1)[-600:])
        epochs = [cluster.guard("bed")]
        with Appends(list(cluster.api.values())) as load, Poster(cluster) as poster:
            for step, (programs, node) in enumerate(((build, 1), (build, 3), (build, 2), (released, 3))):
                stop(cluster, node)
                if mode == "replicated":  # in the other mode, a post needs every member
                    post_large(cluster.api[node % 3 + 1], step)
                cluster.program = str(programs / "lockstepd")
                cluster.start(node)
                check(until(lambda: all(map(is_ready, cluster.api.values()))), f"member {node} is back")
                check(until(lambda: new_ctl(build, cluster)("ready", "--restart").code == 0),
                      "members of both versions allow the next restart")
                if mode == "multicast":
                    post_large(cluster.api[node], step)
                exchange_files(cluster, step)
                poster.goes_on()
                check(load.go_on(), "members of both versions serve clients")
                epochs.append(cluster.guard("bed"))
        check(0 < epochs[0] and epochs == sorted(epochs), "guarded writes succeed, and no token goes back", epochs)

        def has_all(node):
            texts = [text for _, _, text in cluster.messages(node)]
            numbers = [int(text) for text in texts if text.isdigit()]
            return numbers[:poster.done] == list(range(1, poster.done + 1)) and len(texts) == len(numbers) + 80

        for node in cluster.api:
            check(until(lambda: has_all(node)), f"{mode}: member {node} has every message once, and in order")
            check("holds no message" not in cluster.log(node), f"member {node} understood every message")
            check("byzantine_detected" not in cluster.log(node), "nobody is taken for a liar")


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    archives = [RELEASED / release / "programs.tar.xz"
                for release in ("18bf908", "c045483", "d64806e", "44b99f1", "111e662")]
    if not all(archive.exists() for archive in archives) or not can_run():
        print(f"skipped: no released programs for this machine in {RELEASED}")
        return SKIPPED
    level_4, level_5, *level_6 = archives
    for one, archive in ((check_sharded, level_4), (check_plain, level_4), (check_five_members, level_5),
                         *((check_same_level, archive) for archive in level_6)):
        with unpacked(archive) as released:
            one(build, released)
    for archive, mode in itertools.product(level_6, ("replicated", "multicast")):
        with unpacked(archive) as released:
            check_services(build, released, mode)
    return report()


if __name__ == "__main__":
    sys.exit(main())
