#!/usr/bin/env python3
"""Leases end when they should, and take their keys and locks with them: leases_test.py BUILD_FOLDER."""

import json
import pathlib
import re
import socket
import sys
import tempfile
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import SHARDED, Cluster, until  # noqa: E402
from keys_test import ADMIN, lease_for, transact  # noqa: E402
from node_test import ask, check, report, settle, status  # noqa: E402


def metric(place, name):
    return int(re.search(rf"^lockstep_kv_{name} (\d+)$", ask(place, "GET", "/metrics").body.decode(), re.M)[1])


def check_count(place, count, what):
    check(until(lambda: metric(place, "leases") == count), what, metric(place, "leases"))


def put_with_ttl(place, key):
    return ask(place, "PUT", f"/v1/kv/{key}?ttl=1d", b"v").headers["Lockstep-Lease"]


def check_no_leaks(place):
    leases = [put_with_ttl(place, "a") for _ in range(200)]
    check_count(place, 1, "200 refreshes of a key leave one lease")
    check(ask(place, "GET", "/v1/kv/a").headers.get("Lockstep-Lease") == leases[-1], "the key has the last lease")
    check(ask(place, "PUT", "/v1/kv/a?ttl=1d", b"", {"If-None-Match": "*"}).status == 412, "a condition fails")
    check(ask(place, "PUT", "/v1/kv/a?ttl=1d", b"", {"Fencing-Token": "locks/a:1.1"}).status == 409, "a bad token")
    failed = transact(place, {"if": [{"key": "a", "absent": True}], "then": [{"put": "w/c", "value": ""}], "ttl": 600})
    check(failed.json().get("succeeded") is False, "a transaction across groups fails", failed)
    check_count(place, 1, "refused writes leave no lease")
    ask(place, "DELETE", "/v1/kv/a")
    check_count(place, 0, "a deleted key leaves no lease")


def check_leases_in_use_stay(place):
    transact(place, {"then": [{"put": "a", "value": ""}, {"put": "w/c", "value": ""}], "ttl": 600})
    renewed, attached = put_with_ttl(place, "b"), put_with_ttl(place, "c")
    put_with_ttl(place, "d")
    ask(place, "POST", f"/v1/leases/{renewed}/keep-alive")
    check(ask(place, "PUT", f"/v1/kv/t/c?lease={attached}", b"").status == 200, "a second key joins a lease")
    for key in ("a", "b", "c", "t/c", "d"):
        ask(place, "DELETE", f"/v1/kv/{key}")
    check_count(place, 3, "only the lease without keys or users ends")
    check(ask(place, "GET", "/v1/kv/w/c").status == 200, "the remaining key of a lease stays")
    ask(place, "PUT", "/v1/kv/w/c", b"")
    check_count(place, 2, "that lease ends with its last key")
    for lease in (renewed, attached):
        check(ask(place, "DELETE", f"/v1/leases/{lease}").status == 200, "a lease that a client used has stayed")


def check_fencing(place):
    lease = lease_for(place, 3)
    fence = {"Fencing-Token": ask(place, "POST", f"/v1/locks/fence?lease={lease}").json()["token"]}
    once = fence | {"Idempotency-Key": f"{ask(place, 'POST', '/v1/sessions').json()['session']}.1"}
    check(ask(place, "PUT", "/v1/kv/f", b"in time", once).status == 200, "the holder writes")
    check(until(lambda: ask(place, "GET", f"/v1/leases/{lease}").status == 404), "the lease expires")
    check(ask(place, "PUT", "/v1/kv/f", b"late", fence).status == 409, "the token is refused at once")
    check(ask(place, "PUT", "/v1/kv/f", b"in time", once).status == 200, "a retry still gets its first response")
    check(ask(place, "GET", "/v1/kv/f").body == b"in time", "the late write had no effect")


def check_ended_lease(place):
    lease, session = lease_for(place, 600), ask(place, "POST", "/v1/sessions").json()["session"]
    steps = [{"get": "a/e"}, {"put": "w/e", "value": "", "lease": lease}]

    def write(serial):
        put = ask(place, "PUT", f"/v1/kv/e?lease={lease}", b"", {"Idempotency-Key": f"{session}.{serial}"})
        across = transact(place, {"then": steps}, {"Idempotency-Key": f"{session}.{serial + 1}"})
        return [put.status, across.status, put.headers.get("ETag"), across.json()]

    first = write(1)
    ask(place, "DELETE", f"/v1/leases/{lease}")
    check(first[:2] == [200, 200] and write(1) == first, "a retry gets its response after the lease has ended", first)
    check(write(3)[:2] == write(3)[:2] == [404, 404], "a new write is refused, and so is its retry")
    unused = transact(place, {"then": [{"get": "e"}, {"get": "w/e"}], "else": steps})
    check(unused.json().get("results") == [{"outcome": "missing"}] * 2, "an unused branch may name the lease", unused)


def check_waiter_hangs_up(place):
    holder, waiter, third = (lease_for(place, 600) for _ in range(3))
    ask(place, "POST", f"/v1/locks/wait?lease={holder}")
    with socket.create_connection(place.split(":")) as waiting:
        waiting.sendall(f"POST /v1/locks/wait?lease={waiter}&wait=60 HTTP/1.1\r\nHost: {place}\r\n\r\n".encode())
        check(until(lambda: metric(place, "watches") == 1), "a client waits for the lock")
    ask(place, "DELETE", f"/v1/locks/wait?lease={holder}")
    check(until(lambda: metric(place, "watches") == 0), "the wait ends")
    taken = ask(place, "POST", f"/v1/locks/wait?lease={third}")
    check(taken.status == 200, "a client that has hung up is not given the lock", taken)


def check_transfers(cluster):
    place, began = cluster.api[1], time.monotonic()
    check(ask(place, "PUT", "/v1/kv/brief?ttl=2&forward=1", b"").status == 200, "a key gets a TTL")

    def is_gone():
        ask(place, "POST", "/v1/admin/transfer?forward=1", None, ADMIN)
        return ask(place, "GET", "/v1/kv/brief?forward=1").status == 404
    check(until(is_gone), "the key expires although the leader changes all the time")
    check(time.monotonic() - began >= 2, "but not early")


def check_move(place):
    moved = ask(place, "POST", "/v1/admin/groups", json.dumps({"move": "w/b", "to": "b"}), ADMIN)
    check(moved.status in (200, 202), "a shard begins to move", moved)
    statuses = set()

    def has_moved():
        statuses.update(ask(place, method, "/v1/kv/new" + query, b"").status
                        for method, query in (("PUT", "?ttl=60"), ("DELETE", "")))
        return not ask(place, "GET", "/v1/groups?map").json()["moves"]
    check(until(has_moved) and statuses == {200}, "its second copy takes no space from leases", statuses)


def check_full_store(place):
    put_with_ttl(place, "service")
    ask(place, "POST", f"/v1/leases/{put_with_ttl(place, 'renewed')}/keep-alive")
    ask(place, "PUT", "/v1/kv/lasting", b"v")
    for number in range(14):
        ask(place, "PUT", f"/v1/kv/w/c{number}", b"x" * 5000)
    if SHARDED:
        check_move(place)
        check_count(place, 2, "the leases of deleted keys have ended")
    check(any(ask(place, "POST", "/v1/leases?ttl=1d").status == 507 for _ in range(200)), "the store fills up")
    for key, value in (("new", b"v"), ("lasting", b"v"), ("renewed", b"v"), ("service", b"v" * 1000)):
        check(ask(place, "PUT", f"/v1/kv/{key}?ttl=1d", value).status == 507, "a write that grows is refused", key)
    statuses = {ask(place, "PUT", "/v1/kv/service?ttl=1d", b"v").status for _ in range(20)}
    check(statuses == {200}, "a full store accepts refreshes", statuses)


def check_full_quota(place):
    token = ask(place, "POST", "/v1/admin/tokens", json.dumps({"name": "small", "write": [""], "bytes": 600}), ADMIN)
    owner = {"Authorization": "Bearer " + token.json()["token"]}
    ask(place, "DELETE", "/v1/kv/w/c0", None, owner)
    check(until(lambda: ask(place, "PUT", "/v1/kv/q?ttl=1d", b"v", owner).status == 200), "a token uses its quota")
    statuses = [ask(place, "PUT", f"/v1/kv/{key}?ttl=1d", b"v", owner).status for key in "qqqr"]
    check(statuses == [200, 200, 200, 507], "the token can refresh its key, but not add one", statuses)


def check_limits(folder):
    words = ["--limits.store_bytes", "100000"]
    if SHARDED:
        words += ["--groups.move_bytes_per_s", "200000", "--groups.piece_bytes", "4096"]
    with Cluster(pathlib.Path(sys.argv[1]) / "lockstepd", folder, 1, words=lambda node: words) as cluster:
        place = cluster.api[settle(cluster)]
        check(until(lambda: ask(place, "GET", "/v1/kv").status == 200), "the member serves keys", cluster.log(1))
        check_full_store(place)
        check_full_quota(place)


def check_cut_link(cluster):
    """The store's leader cannot reach the only replica of the locks' group, but the third member reaches both."""
    def leads():
        ask(cluster.api[1], "POST", "/v1/admin/transfer?to=1", None, ADMIN)
        return all(status(cluster, node).get("leader") == 1 for node in cluster.api)
    check(until(leads), "member 1 leads the store")
    place = cluster.api[2]
    ask(cluster.api[1], "POST", "/v1/admin/faults", json.dumps({"peer": 3, "direction": "both", "cut": True}), ADMIN)
    lease, other = lease_for(place, 3), lease_for(place, 600)
    check(ask(place, "POST", f"/v1/locks/cut?lease={lease}").status == 200, "a lock is taken")
    check(ask(place, "PUT", f"/v1/kv/w/short?forward=1&lease={lease}", b"").status == 200, "a key is written")
    ask(place, "PUT", f"/v1/kv/w/long?forward=1&lease={other}", b"")
    taken = ask(place, "POST", f"/v1/locks/cut?lease={other}&wait=20", timeout=30)
    check(taken.status == 200, "the lock expires although a link is cut", taken)
    statuses = [ask(place, "GET", f"/v1/kv/w/{key}?forward=1").status for key in ("short", "long")]
    check(statuses == [404, 200], "and so does the key, but no other", statuses)


def main():
    words = ["--groups.members", "c=3"] if SHARDED else []
    with tempfile.TemporaryDirectory(prefix="lockstep-leases-") as name, \
            Cluster(pathlib.Path(sys.argv[1]) / "lockstepd", pathlib.Path(name), words=lambda node: words) as cluster:
        place = cluster.api[settle(cluster)]
        check(until(lambda: ask(place, "GET", "/v1/kv").status == 200), "the cluster serves keys", cluster.log(1))
        for one in (check_no_leaks, check_leases_in_use_stay, check_fencing, check_ended_lease, check_waiter_hangs_up):
            one(place)
        check_transfers(cluster)
        check_cut_link(cluster)
    with tempfile.TemporaryDirectory(prefix="lockstep-leases-") as name:
        check_limits(pathlib.Path(name))
    return report()


if __name__ == "__main__":
    sys.exit(main())
