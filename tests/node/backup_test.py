#!/usr/bin/env python3
"""Backup, restore, recovery and size limits of sharded and plain clusters: backup_test.py BUILD_FOLDER."""

import concurrent.futures
import contextlib
import itertools
import json
import pathlib
import re
import sqlite3
import sys
import threading

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import TOKEN, Cluster, Ctl, until  # noqa: E402
from guests_test import Full  # noqa: E402
from members_test import BEARER, founded, run_all  # noqa: E402
from node_test import ask, check  # noqa: E402

SHARDS = ["--groups.shards", "=a,m=b,p=c"]
MESSAGES = ["--messages.mode", "replicated"]


def admin(place, method, target, body=None):
    return ask(place, method, target, body, BEARER)


def await_groups(cluster):
    check(until(lambda: all(admin(cluster.api[node], "PUT", f"/v1/kv/{key}?forward=1", "").status == 200
                            for node in cluster.processes for key in "amp")), "all keys are served",
          cluster.log(1)[-500:])


def add_token(place, name, **properties):
    added = admin(place, "POST", "/v1/admin/tokens", json.dumps({"name": name, "write": [""], **properties}))
    return {"Authorization": "Bearer " + added.json()["token"]}


def bytes_used(place):
    return {one["name"]: one["bytes_used"] for one in admin(place, "GET", "/v1/admin/tokens").json()["tokens"]}


def has_three_voters(place):
    now = admin(place, "GET", "/v1/members").json()
    return now["committed"] and not now["changing"] and [one["role"] for one in now["members"]] == ["voter"] * 3


def value(place, key):
    return admin(place, "GET", f"/v1/kv/{key}?forward=1").body


def take_lock(place):
    """Returns the number of the lock's fencing token."""
    lease = admin(place, "POST", "/v1/leases?ttl=600").json()["lease"]
    fence = until(lambda: admin(place, "POST", f"/v1/locks/job?lease={lease}").json().get("token"))
    return tuple(map(int, fence.split(":")[-1].split(".")))


@contextlib.contextmanager
def counting(*writers):
    """Calls each writer with 0, and then in a thread with 1, 2 and so on, until it fails."""
    over = threading.Event()

    def count(write):
        return all(write(n) for n in itertools.takewhile(lambda _: not over.is_set(), itertools.count(1)))
    check(all(write(0) for write in writers), "the first writes")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        results = pool.map(count, writers)
        try:
            yield
        finally:
            over.set()
        check(all(results), "no write fails during a backup")


def check_cut(program, ctl_program, folder, backups=12):
    with Cluster(program, folder, words=lambda node: SHARDS) as cluster:
        ctl = Ctl(ctl_program, cluster.api.values())
        await_groups(cluster)

        def order_then_pay(n):
            return all(ask(cluster.api[node], "PUT", f"/v1/kv/{key}", f"<{key} {n}>").status == 200
                       for node, key in ((1, "order"), (2, "paid")))

        def transfer(n):
            steps = [{"put": key, "value": f"<{key} {n}>"} for key in ("from", "onto")]
            return ask(cluster.api[3], "POST", "/v1/kv:transaction", json.dumps({"then": steps})).status == 200

        def busy(_):  # the group of the orders counts its revisions faster than the group of the payments
            batch = json.dumps({"operations": [{"put": "m", "value": ""}] * 20})
            return ask(cluster.api[2], "POST", "/v1/kv:batch", batch).status == 200
        with counting(order_then_pay, transfer, busy, busy):
            for number in range(backups):
                if number >= backups - 3:
                    ctl("move", "p", "abc"[number % 3], "--detach", "--token", TOKEN)
                file = folder / f"backup-{number}"
                said = ctl("backup", file, "--at", number % 3 + 1, "--token", TOKEN, "--timeout", "20s", "--json")
                check(said.json().get("keys") == 7, "a backup has each key once", said)
                state = {key.decode(): int(n) for key, n in re.findall(rb"<([a-z]+) (\d+)>", file.read_bytes())}
                check(state["order"] - state["paid"] in (0, 1) and state["from"] == state["onto"],
                      "a backup holds a state that existed", state)


def check_restore_and_recover(program, ctl_program, folder):
    large = {f"{key}/{n}": bytes([n]) * 200_000 for key in "az" for n in range(3)}

    def messages(place):
        return [one["text"] for one in admin(place, "GET", "/v1/messages").json().get("messages", [])]

    def post(place, text):
        name = {"Idempotency-Key": f"{len(text)}.1"}
        return until(lambda: ask(place, "POST", "/v1/messages", text, BEARER | name).status == 200)

    def epoch(place):
        return admin(place, "GET", "/v1/election/status").json().get("epoch", 0)

    def check_state(cluster, groups, shards):
        place = cluster.api[1]

        def layout():
            now = admin(place, "GET", "/v1/groups?map").json()
            return now.get("moves") == [] and ([len(one["members"]) for one in now["groups"]],
                                               {one["from"]: one["group"] for one in now["shards"]})
        check(until(lambda: layout() == ([len(cluster.processes)] * (groups + 1), shards)),
              "the new cluster has the configured groups, with replicas on all members", layout())
        check(until(lambda: not (cluster.data(1) / "restored").exists()), "later starts leave the shards alone")
        await_groups(cluster)
        check(all(ask(place, "GET", f"/v1/kv/{key}", None, shop).body == large[key] for key in large),
              "keys and tokens are restored")
        check(until(lambda: bytes_used(place) == used), "and so is the owner of each key", bytes_used(place))
        check(admin(place, "GET", "/v1/kv/groups").status == 404, "no internal key appears")
        check(take_lock(place) > fence, "the lock is free, and its fencing number has not fallen")
        check(post(place, "after") and until(lambda: all(messages(cluster.api[node]) == ["before", "after"]
                                                         for node in cluster.processes)), "the message log continues")
        check(until(lambda: epoch(place) > old_epoch + 100 * 3600), "epochs continue beyond those of an hour's cut",
              epoch(place))
        check(cluster.ctl("audit", "verify", cluster.data(1) / "audit.db").code == 0
              and until(lambda: len(audit_hashes(cluster)) > len(trail))
              and audit_hashes(cluster)[:len(trail)] == trail, "the audit trail continues")

    with Full(program, ctl_program, folder, more=SHARDS) as old:
        first = old.api[1]
        await_groups(old)
        shop = add_token(first, "shop", bytes=2_000_000)
        check(all(ask(first, "PUT", f"/v1/kv/{key}", large[key], shop).status == 200 for key in large), "puts")
        lease = admin(first, "PUT", "/v1/kv/rented?ttl=600", "kept").headers["Lockstep-Lease"]
        check(post(first, "before") and until(lambda: messages(first)), "a message")
        fence, used, old_epoch = take_lock(first), bytes_used(first), until(lambda: epoch(first))
        trail = until(lambda: audit_hashes(old))
        said = old.ctl("backup", folder / "backup", "--at", 1)
        check(said.code == 0 and not said.err, "a backup", said)
        check(until(lambda: admin(first, "GET", "/v1/status").json()["kv"]["keys"] == 11), "member 1 has all keys")

    (folder / "restored").mkdir()
    new = Full(program, ctl_program, folder / "restored", size=1, more=["--groups.shards", "=w,b=x,n=y,q=z"])
    said = new.ctl("restore", folder / "backup", "--data", new.data(1), "--keep-leases")
    check(said.code == 0, "a restore", said)
    for node in (2, 3):
        new.make_key(node)
    with new:
        await_groups(new)
        new.join(new.ctl("members", "add", new.place(2), new.place(3)))
        check(until(lambda: has_three_voters(new.api[1])), "members are added", new.ctl("members"))
        check_state(new, groups=4, shards={"": "w", "b": "x", "n": "y", "q": "z"})
        check(value(new.api[2], "rented") == b"kept", "--keep-leases keeps a key with a TTL")
        admin(new.api[2], "DELETE", "/v1/kv/rented")
        check(until(lambda: admin(new.api[2], "GET", f"/v1/leases/{lease}").status == 404), "whose lease ends with it")

    said = old.ctl("recover", "--from", old.data(1), "--from", old.data(2))
    check("nothing has to be recovered" in said.out, "a majority of every group needs no recovery", said)
    said = old.ctl("recover", "--from", old.data(1), "--yes")
    check(said.code == 0 and "without a majority" in said.out, "one member of three is recovered", said)
    old.api, old.processes, old.members = {1: first}, {}, f"1={old.peer[1]}/{first}"
    old.more = ["--groups.count", "2", "--groups.replicas", "1"]
    with old:
        await_groups(old)
        check_state(old, groups=2, shards={"": "g1"})
        check(admin(first, "GET", "/v1/kv/rented").status == 404, "leases end by default")


def audit_hashes(cluster):
    with contextlib.closing(sqlite3.connect(f"file:{cluster.data(1)}/audit.db?mode=ro", uri=True)) as database:
        return database.execute("SELECT hash FROM events ORDER BY sequence").fetchall()


def check_limits(program, ctl_program, folder):
    words = [*SHARDS, "--limits.store_bytes", "1000000", "--request_timeout", "20 s"]
    with Cluster(program, folder, words=lambda node: words) as cluster:
        await_groups(cluster)
        place = cluster.api[1]

        def fill(who, name, size):
            """Puts 18 keys of that size at once, through every member into every group. Returns those that fit."""
            keys = [f"{'amp'[n % 3]}{name}{n:02}" for n in range(18)]

            def put(n):
                return ask(cluster.api[n // 6 + 1], "PUT", f"/v1/kv/{keys[n]}", b"v" * (size - 264), who, 30).status
            with concurrent.futures.ThreadPoolExecutor(18) as pool:
                statuses = list(pool.map(put, range(18)))
            check(set(statuses) == {200, 507}, "each put is accepted or refused", statuses)
            return [key for key, status in zip(keys, statuses) if status == 200]

        def transact(*steps):
            return ask(place, "POST", "/v1/kv:transaction", json.dumps({"then": steps}), small).status
        small = add_token(place, "small", bytes=10_000)
        owned = fill(small, "q", 1000)
        check(len(owned) == 10, "a token gets exactly its quota", owned)
        check(Ctl(ctl_program, [place])("move", "p", "a", "--token", TOKEN).code == 0, "a shard moves")
        check(bytes_used(place) == {"small": 10_000}, "its keys keep their owner", bytes_used(place))
        check(ask(place, "POST", "/v1/leases?ttl=60", None, small).status == 507, "the quota covers leases")
        check(ask(place, "PUT", f"/v1/kv/{owned[0]}?ttl=60", b"v" * 736, small).status == 507, "also those of writes")
        puts = [{"put": key, "value": "v" * 240} for key in ("ax", "mx")]
        check(transact(*puts) == 507, "and transactions over groups")
        check(transact({"delete": owned[0]}, *puts) == 200, "unless they free as much as they add")
        stored = fill(BEARER, "s", 100_000)
        check(len(stored) == 9, "the store takes exactly what fits", stored)
        metric = rb"^lockstep_store_bytes (\S+)$"
        check(until(lambda: all(float(re.search(metric, admin(one, "GET", "/metrics").body, re.M)[1]) == 910_774
                                for one in cluster.api.values())), "the metric counts all groups")
        admin(place, "DELETE", f"/v1/kv/{stored[0]}")
        check(len(fill(BEARER, "t", 100_000)) == 1, "a delete makes room for any group")

        leaser = add_token(place, "leaser", bytes=10_000)
        ask(place, "PUT", "/v1/kv/mine", b"v" * 8000, leaser)
        with concurrent.futures.ThreadPoolExecutor(18) as pool:
            statuses = set(pool.map(lambda _: ask(place, "POST", "/v1/leases?ttl=600", None, leaser).status, range(18)))
        check(statuses == {200, 507} and bytes_used(place)["leaser"] <= 10_000, "concurrent grants share the quota")


def check_lost_group(program, ctl_program, folder):
    with Cluster(program, folder, words=lambda node: [*SHARDS, "--groups.members", "b=3"]) as cluster:
        await_groups(cluster)
        cluster.kill(3)
        ctl = Ctl(ctl_program, [cluster.api[1]])
        said = ctl("backup", folder / "backup", "--token", TOKEN, "--timeout", "500ms")
        check(said.code != 0 and not list(folder.glob("backup*")), "no backup lacks a group", said)
    said = ctl("recover", "--from", cluster.data(1), "--from", cluster.data(2))
    check('keys from "m" to "p"' in said.out and "Nothing was changed" in said.out, "recover names lost keys", said)


def post_each(cluster, node, numbers, size=1):
    for number in numbers:
        name = {"Idempotency-Key": f"1.{number}"}
        check(until(lambda: ask(cluster.api[node], "POST", "/v1/messages", "x" * size, name).status == 200), "a post")


def messages_at(cluster, node):
    return [(one["stamp"], one["origin"]) for one in ask(cluster.api[node], "GET", "/v1/messages").json()["messages"]]


def check_backup_of_lagging_member(program, ctl_program, folder):
    with Cluster(program, folder, words=lambda node: MESSAGES) as cluster:
        founded(cluster)
        cluster.kill(1)
        for node in (2, 3):
            admin(cluster.api[node], "POST", "/v1/admin/faults", json.dumps({"peer": 1, "delay_ms": 40}))
        post_each(cluster, 2, range(1, 101), size=20_000)
        cluster.start(1)
        until(lambda: ask(cluster.api[1], "GET", "/readyz").status == 200)
        backup = Ctl(ctl_program, [cluster.api[1]])
        said = backup("backup", folder / "backup", "--token", TOKEN, "--timeout", "20s", "--json")
        check(said.json().get("messages", 0) >= 100, "a backup waits for the acknowledged posts", said)
        cluster.kill(1)
        cluster.words = lambda node: []
        cluster.start(1)
        until(lambda: ask(cluster.api[1], "GET", "/v1/cluster/status").json().get("by_service", {}).get("store") == 1)
        said = backup("backup", folder / "other", "--token", TOKEN, "--timeout", "1s")
        check(said.code != 0 and "does not run that service" in said.err, "and fails at a member without them", said)


def check_recovered_messages(program, ctl_program, folder):
    """Survivor 1 is given first and has the same store as survivor 2, but lacks the later posts."""
    with Cluster(program, folder, size=5, words=lambda node: MESSAGES) as cluster:
        founded(cluster)
        post_each(cluster, 1, [1])
        cluster.kill(1)
        post_each(cluster, 2, range(2, 21))
        check(until(lambda: len(messages_at(cluster, 2)) == 20), "member 2 has all posts")
        before = messages_at(cluster, 2)
    said = Ctl(ctl_program, [])("recover", "--from", cluster.data(1), "--from", cluster.data(2), "--yes")
    check(said.code == 0, "a recovery", said)
    node = int(re.search(r"Member (\d) is now", said.out)[1])
    cluster.api, cluster.processes = {node: cluster.api[node]}, {}
    with cluster:
        post_each(cluster, node, [21])
        after = messages_at(cluster, node)
        check(after[:-1] == before, "the posts of all survivors keep their stamps", after)
        clock = ask(cluster.api[node], "GET", "/v1/messages").json()["clock"]
        answer = ask(cluster.api[node], "GET", f"/v1/messages?after={clock + 1_000_000}.1")
        check(answer.status == 410, "a position beyond the clock is an error", answer)


if __name__ == "__main__":
    sys.exit(run_all(check_cut, check_restore_and_recover, check_limits, check_lost_group,
                     check_backup_of_lagging_member, check_recovered_messages))
