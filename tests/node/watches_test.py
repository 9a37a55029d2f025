#!/usr/bin/env python3
"""The guarantees of watches on three real members (docs/reference/keys_api.md).

watches_test.py BUILD_FOLDER
"""

import json
import pathlib
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import TOKEN, Cluster, until  # noqa: E402
from node_test import ask, check, report, settle  # noqa: E402
from streams import Events, WebSocket  # noqa: E402

ADMIN = {"Authorization": f"Bearer {TOKEN}"}
SIXTEEN_GROUPS = "=a," + ",".join(f"w/{name}={name}" for name in "bcdefghijklmnop")


def put(place, key, value=b""):
    reply = ask(place, "PUT", f"/v1/kv/{key}?forward=1", value)
    check(reply.status == 200, f"{key} is written", reply)
    return reply.headers.get("ETag", "").strip('"')


def keys_until(events, last):
    """The keys that change, up to `last`. Any other event ends the list."""
    if events.status != 200:
        return [events.status]
    keys = []
    while last not in keys:
        event = events.next()
        if event.get("event") not in ("watching", "changes"):
            return keys + [event]
        keys += [change["put"] for change in event.get("changes", [])]
    return keys


def check_order(places):
    written = [f"w/{key}{turn}" for turn in range(15) for key in ("a/x", "a/y", "a/z", "p/marker")]
    with Events(places[0], "/v1/kv?prefix=w/&watch") as events:
        start = events.next()["position"]
        for number, key in enumerate(written):
            put(places[number % 3], key)
        put(places[0], "w/a/end")
        keys = keys_until(events, "w/a/end")
        check(keys[:-1] == written, "changes arrive in the order of their writes", keys)
    with Events(places[1], f"/v1/kv?prefix=w/&watch&after={start}") as events:
        keys = keys_until(events, "w/a/end")
        check(keys[:-1] == written, "a watch that resumes on another member has the same order", keys)


def check_start_after_etag(places):
    etag = [put(places[0], "w/b/busy") for _ in range(10)][-1]
    put(places[1], "w/c/quiet")
    put(places[2], "w/b/end")
    with Events(places[2], f"/v1/kv?prefix=w/&watch&after={etag}") as events:
        keys = keys_until(events, "w/b/end")
        check(keys == ["w/c/quiet", "w/b/end"], "a watch after an ETag has exactly the later writes", keys)


def check_shared_span(places):
    etags = [put(places[0], f"w/e/{number}") for number in range(5)]
    with WebSocket(places[1], "/v1/watch") as socket:
        for etag in etags:
            socket.say({"watch": etag, "prefix": "w/", "after": etag})
        all_etags = etags + [put(places[0], "w/f"), put(places[0], "w/e/end")]
        seen = {etag: [] for etag in etags}
        while any(all_etags[-1] not in one for one in seen.values()) and "position" in (event := socket.next()):
            seen[event["watch"]].append(event["position"])
        check(list(seen.values()) == [all_etags[n:] for n in range(5)], "each watch keeps its own position", seen)


def check_idle_key(places):
    with Events(places[0], "/v1/kv/w/d/idle?watch") as events:
        start = events.next()["position"]
        for _ in range(9):
            put(places[1], "w/d/large", b"x" * 200_000)
        put(places[1], "w/d/idle")
        check(keys_until(events, "w/d/idle") == ["w/d/idle"], "an idle watch goes on beside large values")
    with Events(places[2], f"/v1/kv/w/d/idle?watch&after={start}") as events:
        check(keys_until(events, "w/d/idle") == ["w/d/idle"], "a busy group can use all of raft.watch_bytes")


def put_leased_keys(places):
    lease = ask(places[0], "POST", "/v1/leases?forward=1&ttl=600").json()["lease"]
    keys = [f"w/{name}/leased" for name in "abcdefghijklmnop"]
    for key in keys:
        ask(places[0], "PUT", f"/v1/kv/{key}?forward=1&lease={lease}", b"")
    return lease, keys


def check_revoked_lease(places, lease, keys):
    with Events(places[1], "/v1/kv?prefix=w/&watch") as events:
        events.next()
        ask(places[2], "DELETE", f"/v1/leases/{lease}?forward=1")
        changes = []
        while len(changes) < len(keys) and (more := events.next().get("changes")):
            changes += more
        check(sorted(changes, key=str) == [{"delete": key} for key in keys], "revoked is not expired", changes)


def check_cut_off_member(cluster):
    leader = settle(cluster)
    member = leader % 3 + 1
    place = cluster.api[member]
    with Events(place, "/v1/kv?prefix=w/&watch") as events:
        start = events.next()["position"]
        for peer in set(cluster.api) - {member}:
            ask(place, "POST", "/v1/admin/faults", json.dumps({"peer": peer, "direction": "out", "cut": True}), ADMIN)
        until(lambda: ask(cluster.api[leader], "PUT", "/v1/kv/w/g?forward=1", b"").status == 200)
        kinds = (event["event"] for _ in range(3) if (event := events.read()))
        kind = next((one for one in kinds if one != "progress"), None)
        check(kind in ("changes", "ended"), "a member that cannot send delivers the change or ends the watch", kind)
        if kind != "changes":
            check(ask(place, "GET", "/readyz").status == 503, "a member that cannot serve watches is not ready")
    ask(place, "POST", "/v1/admin/faults", '{"clear":true}', ADMIN)
    check(until(lambda: ask(place, "GET", "/readyz").status == 200), "the member is ready when its links return")
    until(lambda: ask(place, "GET", "/v1/kv?prefix=w/&count&forward=1").status == 200)
    with Events(place, f"/v1/kv?prefix=w/&watch&after={start}") as events:
        check(keys_until(events, "w/g") == ["w/g"], "the watch resumes without a loss")


def main():
    with tempfile.TemporaryDirectory(prefix="lockstep-watches-") as name:
        cluster = Cluster(pathlib.Path(sys.argv[1]).resolve() / "lockstepd", pathlib.Path(name))
        if cluster.groups:
            cluster.groups = ["--groups.shards", SIXTEEN_GROUPS]
        with cluster:
            places = list(cluster.api.values())
            until(lambda: all(ask(one, "GET", "/v1/kv?prefix=w/&forward=1").status == 200 for one in places))
            leased = put_leased_keys(places)
            for one in (check_order, check_start_after_etag, check_shared_span, check_idle_key):
                one(places)
            check_revoked_lease(places, *leased)
            check_cut_off_member(cluster)
    return report()


if __name__ == "__main__":
    sys.exit(main())
