#!/usr/bin/env python3
"""No single request stops a node: limits_test.py BUILD_FOLDER [CHECK…].

Sends deep, wide and long bodies to every route of the node and of the agenda, and asks for the largest responses.
The node runs under a memory cap, and must keep answering /livez. A delay is counted in the CPU time of the node's
worker thread, so other load on the machine does not change it.
"""

import base64
import contextlib
import json
import pathlib
import re
import resource
import select
import sys
import tempfile
import threading

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path += [str(ROOT / "tests/ctl"), str(ROOT / "tools")]
from abuse import HOST, MEBIBYTE, connect, worked  # noqa: E402
from agenda_site import PASSWORD, Site  # noqa: E402
from calls_test import everything, is_ready  # noqa: E402
from cluster import PATIENCE, TOKEN, Cluster, Ctl, until  # noqa: E402
from node_test import ask, check, report  # noqa: E402

BUILD = pathlib.Path(sys.argv[1]).resolve()
SANITIZED = b"__sanitizer" in (BUILD / "lockstepd").read_bytes()
MEMORY_CAP = 768 * MEBIBYTE
LONGEST_DELAY = 0.3  # seconds; above the heartbeat interval, to allow for slower processors
UNHURRIED = ["--request_timeout", "60 s"]  # on a busy machine, a large request takes seconds

DEEP = "[" * 400_000 + "]" * 400_000
FIELDS = "".join(f',"k{i}":0' for i in range(60))
JSON_BODIES = {
    "64 levels": '{"peer":' + DEEP + FIELDS + "}",
    "64 fields": json.dumps({f"{i}": 0 for i in range(80_000)}),
    "200000 values": "[" + "{}," * 340_000 + "0]",
    "objects that grow around a list": '{"a":' * 60 + "[" + "{}," * 100_000 + "0]" + (FIELDS + "}") * 60,
    "a long name": json.dumps({"\1" * 170_000: 0}),
    "a long number": "1" * MEBIBYTE,
    "long white space": "\n" * (MEBIBYTE - 1) + "x",
    "long bytes": b"\xff" * MEBIBYTE,
}
# An encoded kv::Request with a transaction of 200 000 steps.
WIDE_RPC = bytes([0, 1, 1, 0, 9, 0, 0, 0, 0, 0, 0xC0, 0x9A, 0x0C]) + b"\0\1k\0\0" * 200_000 + bytes(3)
PROPFIND = '<d:propfind xmlns:d="DAV:" xmlns:x="{}" {}><d:prop>{}</d:prop></d:propfind>'.format
XML_BODIES = {
    "deep XML": "<a>" * 300_000,
    "wide XML": PROPFIND("u", "", "<a/>" * 250_000),
    "many attributes": PROPFIND("u" * 100_000, " ".join(f'x:a{i}=""' for i in range(10_000)), ""),
    "a long namespace": PROPFIND("u" * 30_000, "", '<d:a x:a=""/>' * 70_000),
    "XML at the limits": PROPFIND("u" * 256, "", '<x:a x:a=""/>' * 16_000),
}


class Probe(threading.Thread):
    """Keeps asking for /livez, and records how long the node works while such a request waits."""

    def __init__(self, place, process):
        super().__init__(daemon=True)
        self.socket, self.process, self.over = connect(place), process, threading.Event()
        self.doing, self.delays = "", {}

    def run(self):
        while not self.over.wait(0.002):
            self.socket.sendall(b"GET /livez" + HOST + b"\r\n")
            before = now = worked(self.process)
            while not select.select([self.socket], [], [], 0.002)[0]:
                self.delays[self.doing] = max(self.delays.get(self.doing, 0), now - before)
                now = worked(self.process)
            self.socket.recv(4096)

    def ask(self, what, place, method, target, body=None, authorization=""):
        self.doing = f"{method} {target}: {what}"
        answer = ask(place, method, target, body, {"Authorization": authorization} if authorization else {}, 100)
        check(answer.status not in (0, 401, 429, 500), f"{self.doing}: reaches its handler and is answered", answer)
        return answer


@contextlib.contextmanager
def probed(place, process):
    if not SANITIZED:
        resource.prlimit(process.pid, resource.RLIMIT_DATA, (MEMORY_CAP, MEMORY_CAP))
    probe = Probe(place, process)
    probe.start()
    yield probe
    check(probe.is_alive() and process.poll() is None, "the node still answers", process.poll())
    probe.over.set()
    probe.join()
    for rank, (what, delay) in enumerate(sorted(probe.delays.items(), key=lambda one: -one[1])):
        check(delay < LONGEST_DELAY or SANITIZED, f"{what}: does not hold up others", f"{delay:.3f} s")
        if rank < 8:
            print(f"{delay * 1000:4.0f} ms  {what}")


def walk(probe, place, routes, bodies):
    """Returns the targets that refuse every body which is named after a limit, and name that limit."""
    bounded = set()
    for method, target, authorization in routes:
        # The first three bodies are enough for a method that takes none.
        sent = list(bodies.items())[:3 if method in ("GET", "HEAD", "DELETE", "OPTIONS") else None]
        said = {what: probe.ask(what, place, method, target, body, authorization()) for what, body in sent}
        if all(one.status == 400 and what.encode() in one.body for what, one in said.items() if what[0].isdigit()):
            bounded.add(target)
    return bounded


def node_routes(place, token):
    return [(call["method"], re.sub(r"{\w+}", "x", call["path"]), lambda: f"Bearer {token}")
            for call in ask(place, "GET", "/v1").json()["calls"]]


def ask_for_much(probe, place):
    def post(what, target, body):
        return probe.ask(what, place, "POST", target, json.dumps(body))

    def value_in(result):
        return result["value"].encode() if "value" in result else base64.b64decode(result["value_base64"])

    values = {"ascii": b"x" * MEBIBYTE, "control": b"\1" * MEBIBYTE, "binary": b"\xff" * MEBIBYTE}
    for key, value in values.items():
        probe.ask(key, place, "PUT", f"/v1/kv/{key}", value)
    results = post("55000 gets", "/v1/kv:batch", {"operations": [{"get": "ascii"}] * 55_000}).json()["results"]
    check([one["outcome"] for one in results] == ["found"] * 62 + ["failed"] * 54_938, "a batch ends at 62 MiB")
    results = post("small gets", "/v1/kv:batch", {"operations": [{"get": "none"}] * 10_000}).json()["results"]
    check(results == [{"outcome": "missing"}] * 10_000, "a long batch is run to its end")
    late = post("a late mistake", "/v1/kv:batch", {"operations": [{"delete": "ascii"}] * 45_000 + [{}]})
    check(late.status == 400 and b"operations[45000]" in late.body, "a batch is checked before it runs", late)
    beyond = post("128 MiB", "/v1/kv:transaction", {"then": [{"get": "ascii"}] * 128})
    check(beyond.status == 413, "a transaction reads at most 31 MiB", beyond)
    wide = probe.ask("200000 steps", place, "POST", "/v1/rpc", WIDE_RPC)
    check(wide.status == 400 and b"128" in wide.body, "and has at most 128 steps", wide)
    for _ in range(7):
        probe.ask("", place, "PUT", "/v1/kv/control?append", values["control"])
    whole = values["control"] * 8
    check(probe.ask("8 MiB", place, "GET", "/v1/kv/control").body == whole, "a get returns a large value whole")
    listed = probe.ask("8 MiB", place, "GET", "/v1/kv?values&prefix=control").json()["keys"]
    check(list(map(value_in, listed)) == [whole], "so does a list")
    found = probe.ask("8 MiB", place, "PUT", "/v1/kv/control?prev=other", "new").json()["found"]
    check(found.encode() == whole, "so does a compare-and-set")
    keys = ["control"] + ["ascii", "binary"] * 11
    results = post("30 MiB", "/v1/kv:transaction", {"then": [{"get": key} for key in keys]}).json()["results"]
    check(list(map(value_in, results)) == [whole, *map(values.get, keys[1:])], "so does a transaction")
    probe.ask("large entries", place, "GET", "/v1/log?limit=1000")
    probe.doing = "pipelined requests"
    with connect(place) as one:
        request = b"HEAD /v1/openapi.json" + HOST
        one.sendall((request + b"\r\n") * 999 + request + b"Connection: close\r\n\r\n")
        check(one.makefile("rb").read().count(b"200 OK") == 1000, "pipelined requests are all answered")


def plain(folder):
    words = [*everything(Ctl(BUILD / "lockstepctl", []), folder), *UNHURRIED]
    with Cluster(BUILD / "lockstepd", folder, size=1, words=lambda node: words) as cluster:
        place = cluster.api[1]
        check(until(lambda: is_ready(place)), "the member is ready", cluster.log(1)[-500:])
        with probed(place, cluster.processes[1]) as probe:
            ask_for_much(probe, place)
            bounded = walk(probe, place, node_routes(place, TOKEN), JSON_BODIES)
        check(bounded >= {"/v1/kv:batch", "/v1/kv:transaction", "/v1/directory/login", "/v1/admin/members",
                          "/v1/admin/faults", "/v1/admin/tokens", "/v1/admin/vitals"}, "limits are named", bounded)


def agenda_routes(site):
    def session():  # a new one each time, because one of the routes signs out
        return "Bearer " + site.admin.must("POST", "/sessions", {"name": "ann", "password": PASSWORD})["token"]

    source = (ROOT / "node/services/agenda/service.cpp").read_text()
    rows = re.findall(r'Route{"(\w+)",\s+"(\S+)",\s+Asker::(\w+)', source)
    check(len(rows) == source.count('Route{"') > 30, "the agenda's route table is read", rows)
    subscription = "/calendar/" + site.enrol("ann").must("GET", "/me")["subscription"].rsplit("/", 1)[-1]
    names = {"DELETE": "nobody"}  # the walk must not remove its own account
    return [(method, subscription if asker == "subscriber" else path.replace("*", names.get(method, "ann")),
             session if asker == "person" else lambda: site.admin.authorization) for method, path, asker in rows]


def sharded(folder):
    with Site(BUILD, folder, 1, 0, ["--agenda.hash_cost", "10", "--enable_faults", *PATIENCE, *UNHURRIED]) as site, \
            probed(site.api[1], site.processes[1]) as probe:
        bounded = walk(probe, site.place, agenda_routes(site), JSON_BODIES)
        basic = "Basic " + base64.b64encode(f"ann:{PASSWORD}".encode()).decode()
        methods = ask(site.place, "OPTIONS", "/dav/").headers["Allow"].split(", ")
        walk(probe, site.place, [(method, "/dav/ann/agenda/" + name, lambda: basic)
                                 for method in methods for name in ("", "x.ics")], XML_BODIES)
        ask_for_much(probe, site.api[1])
        bounded |= walk(probe, site.api[1], node_routes(site.api[1], site.token), JSON_BODIES)
        check(bounded >= {"/v1/admin/groups", "/sessions", "/events"}, "limits are named", bounded)


def idle_connections(folder):
    with Cluster(BUILD / "lockstepd", folder, size=1, files=(256, 256)) as cluster, contextlib.ExitStack() as stack:
        place = cluster.api[1]
        check(until(lambda: ask(place, "GET", "/readyz").status == 200), "the member is ready", cluster.log(1))
        idle = [stack.enter_context(connect(place)) for _ in range(300)]
        check(ask(place, "GET", "/livez").status in (200, 503), "more connections than files leave nobody waiting")
        check(until(lambda: ask(place, "PUT", "/v1/kv/a", "1").status == 200), "idle connections give way")
        check(idle[0].recv(1) == b"", "beginning with the longest idle one")
        used = len(list(pathlib.Path(f"/proc/{cluster.processes[1].pid}/fd").iterdir()))
        check(used < 200, "descriptors are left for the log and the peers", used)


def main():
    for one in plain, sharded, idle_connections:
        if one.__name__ in sys.argv[2:] or not sys.argv[2:]:
            print(one.__name__)
            with tempfile.TemporaryDirectory(prefix="lockstep-limits-") as folder:
                one(pathlib.Path(folder))
    return report()


if __name__ == "__main__":
    sys.exit(main())
