#!/usr/bin/env python3
"""clients/python against three real nodes: python_test.py BUILD_FOLDER.

Every call once; then leaders are killed under appends, a watch and contended locks; then a closed cluster with HTTPS.
What a client must make of lost answers is shown by a server that answers from a list.
"""

import concurrent.futures
import contextlib
import http.server
import json
import os
import pathlib
import signal
import ssl
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request

sys.dont_write_bytecode = True
ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "clients/python"), str(ROOT / "tests/ctl"), str(ROOT / "tests/node")]
import lockstep_client as lc  # noqa: E402
from checks import check, verdict  # noqa: E402
from cluster import Cluster, environment, free_ports, until  # noqa: E402
from lockstep_client import Client, Do, If  # noqa: E402
from node_test import ask, leader_of  # noqa: E402

FIRST_TOKEN = "the-first-token-of-a-test"
KILLS = 3


def raises(kind, what, call, *arguments, **options):
    try:
        got = call(*arguments, **options)
    except lc.Error as error:
        got = error
    check(type(got) is kind, what, repr(got))
    return got


def client_of(cluster, **options):
    return Client(cluster.api.values(), token="", **options)


def check_keys(client):
    first = client.put("a key/ä?&%", "one")
    check(client.get("a key/ä?&%") == lc.Entry("a key/ä?&%", b"one", first.etag), "a get has what a put wrote")
    check(client.get("absent") is None, "an absent key is None")
    second = client.append("a key/ä?&%", b"\xff", if_match=first.etag)
    raises(lc.ConditionFailed, "an old ETag writes nothing", client.put, "a key/ä?&%", "x", if_match=first.etag)
    raises(lc.ConditionFailed, "and deletes nothing", client.delete, "a key/ä?&%", if_match=first.etag)
    raises(lc.ConditionFailed, "a key that is there is not absent", client.put, "a key/ä?&%", "x", if_absent=True)
    check(client.get("a key/ä?&%").value == b"one\xff", "bytes stay bytes")
    client.delete("a key/ä?&%", if_match=second.etag)
    client.put("a key/ä?&%", "", if_absent=True)
    check(client.get("a key/ä?&%").value == b"", "an empty value is one")
    large = raises(lc.Refused, "a value that is too large is refused", client.put, "large", bytes(20 << 20))
    check(getattr(large, "status", 0) == 413, "with 413", large)


def check_lists(client):
    keys = [b"list/%02d" % n for n in range(20)] + [b"list/\xfe +", b"list/\xff"]
    written = client.transaction(then=[Do.put(key, key) for key in keys])
    listing = client.list("list/", page=3)
    entries = list(listing)
    check([entry.value for entry in entries] == keys, "pages follow one another, also after no UTF-8", entries)
    check({entry.etag for entry in entries} == {written.position} and listing.position, "with ETags and a position")
    check(client.get(entries[-1].key) == entries[-1], "a key that was listed can be asked for")
    check([e.value for e in client.list(b"list/\xff", values=False)] == [b""], "a list without values")
    check((client.count("list/"), client.count("none/"), list(client.list("none/"))) == (22, 0, []), "counts")


def check_transactions(client):
    etag = client.put("t/a", b"\xfe").etag
    asked = ([If.etag("t/a", etag), If.value("t/a", b"\xfe"), If.present("t/a"), If.absent("t/b")],
             [Do.put("t/b", "1"), Do.append("t/b", "2"), Do.delete("t/a"), Do.get("t/a")], [Do.get("t/b")])
    done = client.transaction(*asked)
    check(done.succeeded and done.results == [None] * 4, "conditions that hold", done)
    again = client.transaction(*asked)
    check(not again.succeeded and again.results == [lc.Entry("t/b", b"12", done.position)], "and that do not", again)
    brief = client.transaction(then=[Do.put("t/c", "1")], ttl=30.5)
    check(brief.lease and client.transaction([If.lease("t/c", brief.lease)]).succeeded, "a ttl makes a lease", brief)


def check_leases(client):
    with client.watch(prefix="lease/") as watch, client.lease(2) as lease:
        client.put("lease/kept", "1", lease=lease)
        brief = client.put("lease/brief", "1", ttl=3)
        told = [next(watch).changes[0] for _ in range(3)]
        check([one.lease for one in told[:2]] == [lease.id, brief.lease], "a watch names leases", told)
        check(told[2] == lc.Change("delete", "lease/brief", b"", None, True), "a key with a ttl runs out", told)
        check(client.get("lease/kept").lease == lease.id, "one of a shorter lease that is kept alive does not")
    check(client.get("lease/kept") is None and lease.may_be_lost, "it goes with its lease")
    raises(lc.LeaseEnded, "which takes no key then", client.put, "lease/late", "1", lease=lease)
    with client.watch("quiet") as watch, concurrent.futures.ThreadPoolExecutor() as pool:
        rest = pool.submit(list, watch)
        until(watch._reading.locked)
        watch.close()
        check(rest.result(3) == [], "another thread ends a watch")


def check_locks(client):
    with client.lock("door", note="mine") as lock:
        check(client.get("locks/door").text == "mine" and not lock.wait_for_loss(0.01), "a lock is held")
        raises(lc.Held, "nobody else gets it", client.lock, "door", wait=0)
        raises(lc.Held, "nor after a wait", client.lock, "door", wait=0.2)
        client.put("behind the door", "1", fence=lock)
    raises(lc.Fenced, "its token is worthless afterwards", client.put, "behind the door", "2", fence=lock)
    later = client.lock("door", ttl=3, wait=0)
    check(later.number > lock.number, "the next one's is greater", (later.token, lock.token))
    lc.Lease(client, later.lease.id, 3, lc._now()).close()  # as an operator would
    check(later.wait_for_loss(10) and until(lambda: isinstance(later.lease.error, lc.LeaseEnded)), "a loss is told")
    raises(lc.LeaseEnded, "by the release as well", later.release)


def check_example(cluster):
    said = subprocess.run([sys.executable, "-B", ROOT / "clients/python/example.py"], capture_output=True, text=True,
                          env=environment({"LOCKSTEP_SERVERS": ",".join(cluster.api.values())}), timeout=60)
    check(said.returncode == 0 and said.stdout.splitlines() == [
        "sold: True", "[('append', 'shop/orders', b'tea;')]",
        "[('put', 'shop/stock', b'9'), ('put', 'shop/sold', b'1')]", "shop/sold=1, shop/stock=9"], "the example", said)
    page, example = ((ROOT / name).read_text()
                     for name in ("docs/how-to/client_libraries.md", "clients/python/example.py"))
    check(example.split("\n\n", 1)[1] in page, "docs/how-to/client_libraries.md shows it as it is")


def check_killed_leaders(cluster):
    client, stop = client_of(cluster, timeout=60), threading.Event()
    appended, heard, held = [], [], []
    watch = client.watch("tape")

    def append(writer):
        for n in range(10 ** 9):
            if stop.is_set():
                return
            client.append("tape", f"{writer}.{n};")
            appended.append(f"{writer}.{n}")

    def listen():
        for event in watch:
            heard.extend(change.value for change in event.changes)

    def contend():
        while not stop.is_set():
            with client.lock("counter", ttl=30) as lock:  # without a fence, so that the lock alone keeps the count
                before = client.get("counter")
                client.put("counter", str(int(before.text) + 1 if before else 1))
                held.append(lock.number)

    def gets_on():
        marks = [(done, len(done) + more) for done, more in ((appended, 30), (heard, 30), (held, 2))]
        return until(lambda: all(len(done) >= mark for done, mark in marks), 60)

    with concurrent.futures.ThreadPoolExecutor(8) as pool, watch:
        listener = pool.submit(listen)
        workers = [pool.submit(append, writer) for writer in range(4)] + [pool.submit(contend) for _ in range(3)]
        try:
            for _ in range(KILLS):
                check(gets_on(), "appends, the watch and locks get on", (len(appended), len(heard), len(held)))
                leader = until(lambda: leader_of(cluster))
                cluster.kill(leader)
                check(gets_on(), "also without their leader", (len(appended), len(heard), len(held)))
                cluster.start(leader)
            watching = list(cluster.api)[watch._server % 3]  # so far it may have been a follower's all along
            cluster.kill(watching)
            check(gets_on(), "and without the member of the watch", (len(appended), len(heard), len(held)))
            cluster.start(watching)
        finally:
            stop.set()
        for worker in workers:
            worker.result()
        tape = client.get("tape")
        until(lambda: listener.done() or len(heard) >= len(appended))
    listener.result()
    check(sorted(tape.text.split(";")[:-1]) == sorted(appended), "each append is there exactly once", len(appended))
    check(b"".join(heard) == tape.value, "the watch has no gap and no double", (len(heard), len(appended)))
    check(client.get("counter").text == str(len(held)), "no two held the lock at once", len(held))
    check(held == sorted(set(held)), "fencing tokens grow from holder to holder", held)


def check_silence(cluster):
    """Nobody answers: the holder learns by its own clock, and a write that was sent is not said to have failed."""
    client = client_of(cluster, timeout=1, patience=0.3)
    check(until(lambda: all(ask(one, "GET", "/readyz").status == 200 for one in cluster.api.values())),
          "the restarted members are ready")
    client._sessions.append(client._session(lc._now() + 30))
    lock = client_of(cluster).lock("silence", ttl=2)
    for process in cluster.processes.values():
        process.send_signal(signal.SIGSTOP)
    stopped = time.monotonic()
    try:
        check(not lock.wait_for_loss(0) and lock.wait_for_loss(10), "a lock without keep-alives may be lost")
        time_left = lock.lease._sure_until - lc._now() + time.monotonic() - stopped
        check(time_left <= 2.01, "within its time to live from the last one", time_left)
        raises(lc.Unknown, "a write without an answer is unknown", client.put, "silence", "1")
        raises(lc.Unavailable, "a read is not", client.get, "silence")
    finally:
        for process in cluster.processes.values():
            process.send_signal(signal.SIGCONT)
    lock.lease.close()


def check_too_old(cluster):
    client = client_of(cluster)
    old = client.put("flood", "0").etag
    for _ in range(12):
        client.put("flood", bytes(500_000))

    def begins():
        with client.watch("flood", after=old) as watch:
            return next(watch)
    raises(lc.TooOld, "a position that all have forgotten", begins)


@contextlib.contextmanager
def scripted(answers, **options):
    """A client whose writes get these statuses, or for None no answer; and the keys with which they came."""
    keys, sessions = [], []

    class Handler(http.server.BaseHTTPRequestHandler):
        def reply(self, status, body):
            self.send_response(status)
            self.send_header("Retry-After", "0")
            self.end_headers()
            self.wfile.write(json.dumps(body).encode())

        def do_POST(self):
            sessions.append(len(sessions) + 1)
            self.reply(200, {"session": sessions[-1]})

        def do_DELETE(self):
            keys.append(self.headers["Idempotency-Key"])
            if status := answers[min(len(keys), len(answers)) - 1]:
                self.reply(status, {"outcome": "not_swapped" if status == 412 else "refused"})

        def log_message(self, *_):
            pass

    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield Client(f"127.0.0.1:{server.server_port}", token="", **options), keys
        server.shutdown()


def check_retries():
    for answers, kind, expected in (([503, 504, 429, None, 200], type(None), ["1.1"] * 5),
                                    ([503, 410, 200], type(None), ["1.1", "1.1", "2.1"]),
                                    ([504, 410], lc.Unknown, ["1.1"] * 2),
                                    ([None, 409], lc.Unknown, ["1.1"] * 2),
                                    ([None, 401], lc.Unknown, ["1.1"] * 2),
                                    ([None, 412], lc.ConditionFailed, ["1.1"] * 2),
                                    ([503, 507], lc.Refused, ["1.1"] * 2)):
        with scripted(answers) as (client, keys):
            raises(kind, f"what comes of {answers}", client.delete, "k")
            check(keys == expected, f"the keys of {answers}", keys)
    with scripted([504, 503], timeout=2) as (client, _):
        raises(lc.Unknown, "a 503 does not undo the doubt of a 504", client.delete, "k")
    for idle, expected in ((3600, ["1.1", "1.2"]), (0, ["1.1", "2.1"])):
        with scripted([200], session_idle=idle) as (client, keys):
            client.delete("k")
            client.delete("k")
            check(keys == expected, f"sessions that are idle for {idle} s end", keys)
    nobody = Client(f"127.0.0.1:{free_ports(1)[0]}", token="", timeout=0.2)
    raises(lc.Unavailable, "a write that was never sent has failed", nobody.put, "k", "v")


def check_closed(build, folder):
    tls = folder / "tls"
    subprocess.run([ROOT / "deploy/make-certificates.sh", tls, *(f"{n}=127.0.0.1" for n in (1, 2, 3)), "9"],
                   check=True, capture_output=True, timeout=60)
    authority, shown = str(tls / "authority.pem"), {"certificate": tls / "node-9.pem", "key": tls / "node-9.key"}

    def words(node):
        return ["--https.certificate", str(tls / f"node-{node}.pem"), "--https.key", str(tls / f"node-{node}.key"),
                "--https.client_authority", authority, "--auth.first_token", FIRST_TOKEN]

    def admin(method, path, body=None):
        context = ssl.create_default_context(cafile=authority)
        context.load_cert_chain(*shown.values())
        request = urllib.request.Request(f"https://{cluster.api[1]}/v1/admin/{path}?forward=1", body, method=method,
                                         headers={"Authorization": f"Bearer {FIRST_TOKEN}"})
        with urllib.request.urlopen(request, context=context, timeout=20) as answer:
            return json.load(answer)

    with Cluster(build / "lockstepd", folder, words=words) as cluster:
        def client(token, **options):
            return Client(cluster.api.values(), token=token, **{"authority": authority, **shown, **options})
        for api in cluster.api.values():
            Client(api, token=FIRST_TOKEN, authority=authority, **shown).append("shop/a", "1")
        check(client(FIRST_TOKEN).get("shop/a").text == "111", "each member serves HTTPS and the first token")
        refused = raises(lc.Refused, "without a token", client("").get, "shop/a")
        check(getattr(refused, "status", 0) == 401, "the answer is 401", refused)
        untrusted = raises(lc.Unavailable, "without the authority", client(FIRST_TOKEN, authority=None).get, "shop/a")
        check("check the authority" in str(untrusted), "the error says so", untrusted)
        raises(lc.Unavailable, "without a certificate", client(FIRST_TOKEN, certificate=None, timeout=1).put, "k", "v")
        shop = client(admin("POST", "tokens", b'{"name":"shop","write":["shop/","locks/shop/"],"rate":5}')["token"])
        raises(lc.Refused, "a token writes only its own", shop.put, "bank/a", "1")
        with shop.watch(prefix="shop/") as watch:
            with shop.lock("shop/a") as lock:
                for _ in range(12):
                    shop.append("shop/b", "x", fence=lock)
            check(shop.get("shop/b").text == "x" * 12, "beyond its rate it waits")
            check([next(watch).changes[0].kind for _ in range(12)] == ["append"] * 12, "a watch over HTTPS")
            admin("DELETE", "tokens/shop")
            raises(lc.Refused, "ends with its token", next, watch)


def main():
    build = pathlib.Path(sys.argv[1])
    for variable in set(os.environ) - set(environment()):  # what an operator has set for lockstepctl
        del os.environ[variable]
    check_retries()
    with tempfile.TemporaryDirectory(prefix="lockstep-python-") as name:
        with Cluster(build / "lockstepd", pathlib.Path(name),
                     words=lambda _: ["--raft.watch_bytes", str(2 << 20)]) as cluster, client_of(cluster) as client:
            for part in (check_keys, check_lists, check_transactions, check_leases, check_locks):
                part(client)
            with Client(cluster.api[until(lambda: leader_of(cluster)) % 3 + 1], token="") as of_follower:
                check(of_follower.put("far", "1").etag == of_follower.get("far").etag, "a follower alone is enough")
            for part in (check_example, check_killed_leaders, check_silence, check_too_old):
                part(cluster)
    with tempfile.TemporaryDirectory(prefix="lockstep-python-") as name:
        check_closed(build, pathlib.Path(name))
    return verdict()


if __name__ == "__main__":
    sys.exit(main())
