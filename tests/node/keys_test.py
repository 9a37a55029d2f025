#!/usr/bin/env python3
"""ETags, lists, watches, leases, locks and transactions of real members (docs/reference/keys_api.md).

keys_test.py BUILD_FOLDER [memory]

The check of memory is a test of its own, because it needs the real kernel.
"""

import concurrent.futures
import contextlib
import json
import pathlib
import random
import socket
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import TOKEN, Cluster, Ctl, until  # noqa: E402
from node_test import ask, check, report, settle, wait_until_ready  # noqa: E402
from streams import Events, WebSocket  # noqa: E402

ADMIN = {"Authorization": f"Bearer {TOKEN}"}


def etag_of(reply):
    return (reply.headers.get("ETag") or "").strip('"')


def transact(place, wish, headers=None):
    return ask(place, "POST", "/v1/kv:transaction?forward=1", json.dumps(wish), headers)


def lease_for(place, ttl):
    return ask(place, "POST", f"/v1/leases?forward=1&ttl={ttl}").json().get("lease")


def check_etags(place):
    first = ask(place, "PUT", "/v1/kv/e", b"1", {"If-None-Match": "*"})
    tag = first.headers.get("ETag")
    check(first.json() == {"outcome": "done"} and tag, "a write tells its ETag", first)
    check(ask(place, "GET", "/v1/kv/e").headers.get("ETag") == tag, "and a read the same")
    check(ask(place, "GET", "/v1/kv/e", None, {"If-None-Match": tag}).status == 304, "what is known is not sent")
    check(ask(place, "PUT", "/v1/kv/e", b"2", {"If-None-Match": "*"}).status == 412, "a key is made once")
    second = ask(place, "PUT", "/v1/kv/e", b"1", {"If-Match": tag})
    check(second.status == 200 and second.headers.get("ETag") != tag, "an equal value has another ETag", second)
    for method, old in (("PUT", tag), ("DELETE", tag), ("PUT", '"rubbish"')):
        check(ask(place, method, "/v1/kv/e", None, {"If-Match": old}).status == 412, f"{method} with {old}")
    check(ask(place, "DELETE", "/v1/kv/e", None, {"If-Match": etag_of(second)}).status == 200, "a delete that matches")
    check(ask(place, "PUT", "/v1/kv/e", b"", {"If-Match": "*"}).status == 412, "* is no absent key")
    absent = etag_of(second).rsplit("-", 1)[0] + "-0"
    check(ask(place, "PUT", "/v1/kv/e", b"", {"If-Match": absent}).status == 412, "no ETag is an absent key's")


def check_lists(place, follower):
    transact(place, {"then": [{"put": f"l/{i:03}", "value": str(i)} for i in range(120)]})
    ask(place, "PUT", "/v1/kv/l/%FF", b"\xff\xfe")
    keys, target = [], "/v1/kv?prefix=l/&limit=50&values"
    page = ask(place, "GET", target).json()
    while keys.extend(page.get("keys", [])) or page.get("next"):
        page = ask(follower, "GET", f"{target}&follower&after={page['next']}").json()
    check([one.get("value") for one in keys[:-1]] == [str(i) for i in range(120)], "pages have every key in order")
    check(keys[-1].get("key_base64") == "bC//" and keys[-1].get("value_base64") == "//4=", "bytes in base64", keys[-1])
    counted = ask(place, "GET", "/v1/kv?prefix=l/0&count").json()
    check(counted.get("count") == 100 and "keys" not in counted, "a count alone", counted)
    with concurrent.futures.ThreadPoolExecutor(40) as pool:
        targets = ["/v1/kv?prefix=l/" + way for way in ("&forward=1", "&follower", "&consistency=stale")] * 40
        counts = list(pool.map(lambda one: ask(follower, "GET", one).json().get("count"), targets))
    # A stale list may lack the latest writes.
    check({*counts[0::3], *counts[1::3]} == {121} and all(count in range(122) for count in counts[2::3]),
          "many lists at once are all answered", set(counts))
    check(until(lambda: ask(follower, "GET", targets[2]).json().get("count") == 121), "a stale list catches up")
    for wrong in ("limit=0", "limit=10001", "limit=x", "prefix=" + "k" * 1025, "consistency=none"):
        check(ask(place, "GET", "/v1/kv?" + wrong).status == 400, f"a list refuses {wrong[:20]}")


def check_transactions(place):
    put = ask(place, "PUT", "/v1/kv/t/a", b"1")
    tag = etag_of(put)
    check(tag, "the key to compare is written", put)
    wish = {"if": [{"key": "t/a", "etag": tag}, {"key": "t/b", "absent": True}],
            "then": [{"get": "t/a"}, {"delete": "t/a"}, {"append": "t/b", "value": "x"}], "else": [{"get": "t/b"}]}
    once = {"Idempotency-Key": f"{ask(place, 'POST', '/v1/sessions').json().get('session')}.1"}
    done = transact(place, wish, once).json()
    check(done.get("succeeded") and done["results"][0] == {"outcome": "found", "value": "1", "etag": tag}, "then", done)
    check(transact(place, wish, once).json() == done, "a repeat is told what the first one read")
    other = transact(place, wish).json()
    check(other.get("succeeded") is False and other["results"][0]["etag"] == done["position"], "else", other)
    gone = transact(place, {"then": [{"delete": "t/b"}, {"put": "t/c", "value": "", "lease": tag}]})
    check(gone.status == 404 and ask(place, "GET", "/v1/kv/t/b").body == b"x", "all or nothing", gone)
    check(transact(place, {"then": [{"get": "a"}] * 129}).status == 400, "128 operations at most")
    chance, text = random.Random(1), json.dumps(wish).encode()
    statuses = set()
    for _ in range(300):
        at = chance.randrange(len(text))
        damaged = text[:at] + bytes([chance.choice(b'"{}[],:\\0a\xff')]) + text[at + chance.randrange(3):]
        statuses.add(ask(place, "POST", "/v1/kv:transaction", damaged).status)
    check(statuses == {200, 400}, "damaged transactions are done or refused", statuses)


def check_watches(place, follower):
    before = ask(place, "GET", "/v1/kv?prefix=w/").json().get("position")
    first = etag_of(ask(place, "PUT", "/v1/kv/w/a", b"1"))
    with Events(follower, f"/v1/kv?prefix=w/&watch&after={before}") as all_of, WebSocket(follower, "/v1/watch") as ws:
        check(all_of.next() == {"event": "watching", "position": before}, "a watch says where it begins")
        check(all_of.next() == {"event": "changes", "position": first, "changes": [{"put": "w/a", "value": "1"}]}
              and all_of.last_id == first, "and what happened since")
        told = []
        for wish in ({"watch": "b", "key": "w/b"}, {"watch": "gone", "prefix": "w/"}, {"cancel": "gone"},
                     {"watch": "wrong", "key": ""}, b"{", {"watch": "old", "key": "k", "after": "1-0-1"}):
            ws.say(wish)
            if wish != {"cancel": "gone"}:
                event = ws.next()
                told.append((event.get("watch"), event.get("event")))
        check(told == [("b", "watching"), ("gone", "watching"), ("wrong", "ended"), ("", "ended"), ("old", "too_old")],
              "each wish of a WebSocket is answered", told)
        transact(place, {"then": [{"delete": "w/a"}, {"put": "x", "value": ""}, {"append": "w/b", "value": "2"}]})
        appended = {"append": "w/b", "value": "2"}
        check(all_of.next().get("changes") == [{"delete": "w/a"}, appended], "an event an entry")
        event = ws.next()
        check(event.get("watch") == "b" and event.get("changes") == [appended], "a key", event)
        later = etag_of(ask(place, "PUT", "/v1/kv/w/c", b""))
        check(until(lambda: (ws.read() or {}).get("position") == later), "progress goes on over other keys")
    with Events(place, "/v1/kv/w/a?watch&after=1-0-1", {"Last-Event-ID": first}) as again:
        check([again.next(), again.next()][1].get("changes") == [{"delete": "w/a"}], "a browser goes on by its header")
    check(ask(place, "GET", "/v1/kv/w/a?watch&after=7").status == 400, "a number is no position")
    for _ in range(3):
        ask(place, "PUT", "/v1/kv/u", b"x" * 400_000)
    forgotten = ask(place, "GET", f"/v1/kv/w/a?watch&after={before}")
    check(forgotten.status == 410 and forgotten.json().get("outcome") == "too_old", "what is forgotten", forgotten)


def check_leases(place, follower):
    before = ask(place, "GET", "/v1/kv?prefix=s/").json().get("position")
    lease = lease_for(follower, "1m")
    ask(place, "PUT", f"/v1/kv/s/long?lease={lease}", b"")
    begun = time.monotonic()
    own = ask(place, "PUT", "/v1/kv/s/short?ttl=1", b"").headers.get("Lockstep-Lease")
    with Events(follower, f"/v1/kv?prefix=s/&watch&after={before}") as events:
        changes = [events.next().get("changes") for _ in range(4)][1:]
        check(changes == [[{"put": "s/long", "value": "", "lease": lease}],
                          [{"put": "s/short", "value": "", "lease": own}], [{"delete": "s/short", "expired": True}]]
              and time.monotonic() - begun >= 1, "a key goes after its time to live, and no sooner", changes)
        check(ask(place, "POST", f"/v1/leases/{own}/keep-alive").status == 404, "and its lease is no more")
        shown = ask(follower, "GET", f"/v1/leases/{lease}").json()
        check(shown.get("keys") == [{"key": "s/long"}] and 0 < shown["left_seconds"] <= 60, "a lease is shown", shown)
        check(ask(place, "POST", f"/v1/leases/{lease}/keep-alive").status == 200, "is kept alive")
        check(ask(place, "DELETE", f"/v1/leases/{lease}").status == 200, "is revoked")
        check(events.next().get("changes") == [{"delete": "s/long"}], "and takes its keys along")
    for wrong in ("POST /v1/leases", "PUT /v1/kv/k?ttl=0", "PUT /v1/kv/k?append&ttl=5", "PUT /v1/kv/k?lease=7"):
        check(ask(place, *wrong.split()).status == 400, f"{wrong} is refused")


def check_locks(place, follower):
    one, other = lease_for(place, 60), lease_for(place, 60)
    token = ask(place, "POST", f"/v1/locks/a?lease={one}").json().get("token", "")
    check(ask(follower, "POST", f"/v1/locks/a?lease={one}").json().get("token") == token != "", "a holder asks again")
    check(ask(follower, "POST", f"/v1/locks/a?lease={other}&wait=50ms").json() == {"outcome": "held"}, "a lock is held")
    check(ask(place, "DELETE", f"/v1/locks/a?lease={other}").status == 412, "and is not another's to give back")
    check(ask(place, "PUT", "/v1/kv/guarded", b"", {"Fencing-Token": token}).status == 200, "its token is good")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        waiting = pool.submit(ask, follower, "POST", f"/v1/locks/a?lease={other}&wait=60", timeout=20)
        check(until(lambda: b"\nlockstep_kv_watches 1\n" in ask(follower, "GET", "/metrics").body), "another waits")
        ask(place, "DELETE", f"/v1/locks/a?lease={one}")
        check(waiting.result().json().get("outcome") == "locked", "and gets it", waiting.result())
    late = transact(place, {"then": [{"put": "guarded", "value": "late"}]}, {"Fencing-Token": token})
    check(late.status == 409 and late.json().get("outcome") == "fenced", "the earlier holder writes nothing", late)


def check_cut_off_leader(cluster, leader, follower):
    place = cluster.api[leader]
    lease = lease_for(place, 600)
    with Events(place, "/v1/kv/k?watch") as events:
        for peer in cluster.api.keys() - {leader}:
            ask(place, "POST", "/v1/admin/faults", json.dumps({"peer": peer, "direction": "both", "cut": True}), ADMIN)
        kept = ask(place, "POST", f"/v1/leases/{lease}/keep-alive")
        check(kept.status in (503, 504), "a leader that is cut off prolongs no lease", kept)
        check([events.next().get("event") for _ in range(2)] == ["watching", "ended"], "and sends its watchers away")
    check(until(lambda: ask(follower, "POST", f"/v1/leases/{lease}/keep-alive?forward=1").status == 200),
          "the lease goes on under the next one")
    ask(place, "POST", "/v1/admin/faults", '{"clear":true}', ADMIN)


def check_restart_and_restore(cluster, build, folder):
    wait_until_ready(*cluster.api.values())
    place = cluster.api[settle(cluster)]
    lease = lease_for(place, 600)
    tag = etag_of(ask(place, "PUT", "/v1/kv/kept", b"1"))
    ask(place, "PUT", f"/v1/kv/leased?lease={lease}", b"1")
    listed = ask(place, "GET", "/v1/kv?limit=10000").json().get("keys")
    ctl = Ctl(build / "lockstepctl", cluster.api.values())
    check(ctl("--token", TOKEN, "backup", folder / "backup").code == 0, "a backup is made")
    for node, api in cluster.api.items():
        ask(api, "POST", "/v1/admin/snapshot", None, ADMIN)
        until(lambda: ask(api, "GET", "/v1/status").json()["log"]["snapshot"] > 0)
    for node in cluster.api:
        cluster.kill(node)
        cluster.start(node)
    place = cluster.api[settle(cluster)]
    # The groups may still be electing, but the first list that is answered must be right.
    first = until(lambda: (reply := ask(place, "GET", "/v1/kv?limit=10000&forward=1")).status != 503 and reply)
    check(first and first.json().get("keys") == listed, "ETags and leases outlast a snapshot", first)
    (folder / "anew").mkdir()
    anew = Cluster(build / "lockstepd", folder / "anew", size=1, sharded=False)  # a restore creates a plain cluster
    check(ctl("restore", folder / "backup", "--data", anew.data(1), "--id", 1).code == 0, "it is restored")
    with anew:
        place = anew.api[settle(anew)]
        check(ask(place, "PUT", "/v1/kv/kept", b"2", {"If-Match": tag}).status == 412, "where an old ETag is none")
        check(ask(place, "GET", f"/v1/kv/kept?watch&after={tag}").status == 410, "nor an old position")
        check(until(lambda: ask(place, "GET", "/v1/kv/leased").status == 404), "and the leases are over")
        check(ask(place, "GET", "/v1/kv/kept").body == b"1", "and the rest is there")


def check_large_reads(build, folder):
    """200 times 16 MiB, which nobody reads, are not a member's memory."""
    folder.mkdir()
    with Cluster(build / "lockstepd", folder, size=1) as cluster, contextlib.ExitStack() as stack:
        place = cluster.api[settle(cluster)]
        for _ in range(16):
            ask(place, "PUT", "/v1/kv/large?append", b"x" * (1 << 20))
        host, port = place.split(":")
        reads = json.dumps({"then": [{"get": "large"}]})
        requests = ("GET /v1/kv/large HTTP/1.1\r\nHost: localhost\r\n\r\n",
                    f"POST /v1/kv:transaction HTTP/1.1\r\nHost: localhost\r\n"
                    f"Content-Length: {len(reads)}\r\n\r\n{reads}")
        idlers = [stack.enter_context(socket.create_connection((host, int(port)), 300)) for _ in range(200)]
        for number, idler in enumerate(idlers):
            idler.sendall(requests[number % 2].encode())
        for idler in idlers:
            with contextlib.suppress(ConnectionResetError):  # it was closed for a later one
                idler.recv(1)
        told = pathlib.Path(f"/proc/{cluster.processes[1].pid}/status").read_text()
        most = int(told.split("VmHWM:")[1].split()[0]) // 1024
        check(most < 1000, "large reads take turns, and answers that nobody reads go", f"{most} MiB")
        check(len(ask(place, "GET", "/v1/kv/large").body) == 16 << 20, "who reads gets all of it")
        session = ask(place, "POST", "/v1/sessions").json()["session"]
        for serial, other in enumerate(("large-too", "a"), 1):  # in one group, and across groups
            once = {"Idempotency-Key": f"{session}.{serial}"}
            first = ask(place, "PUT", "/v1/kv/large-too", b"1", once)
            read = transact(place, {"then": [{"get": "large"}, {"put": other, "value": "2"}]})
            check(read.status == 200 and len(read.body) > 16 << 20, "a transaction reads 16 MiB", read.status)
            again = ask(place, "PUT", "/v1/kv/large-too", b"1", once)
            check(again.status == 200 and etag_of(again) == etag_of(first), "other sessions go on", again)
            check(ask(place, "GET", f"/v1/kv/{other}").body == b"2", "and its write stays")


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    words = ["--raft.watch_bytes", "1000000", "--request_timeout", "3 s"]
    with tempfile.TemporaryDirectory(prefix="lockstep-keys-") as name:
        if sys.argv[2:] == ["memory"]:
            check_large_reads(build, pathlib.Path(name) / "large")
            return report()
        with Cluster(build / "lockstepd", pathlib.Path(name), words=lambda node: words) as cluster:
            until(lambda: all(ask(api, "GET", "/livez").status == 200 for api in cluster.api.values()))
            check(etag_of(ask(cluster.api[1], "PUT", "/v1/kv/first?forward=1", b"")), "the first write has an ETag")
            wait_until_ready(*cluster.api.values())
            leader = settle(cluster)
            place, follower = cluster.api[leader], cluster.api[leader % 3 + 1]
            check_etags(place)
            check_transactions(place)
            for one in (check_lists, check_watches, check_leases, check_locks):
                one(place, follower)
            check_cut_off_leader(cluster, leader, follower)
            check_restart_and_restore(cluster, build, pathlib.Path(name))
    return report()


if __name__ == "__main__":
    sys.exit(main())
