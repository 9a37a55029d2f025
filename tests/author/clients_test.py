#!/usr/bin/env python3
"""`--clients hosts`: clients in processes of their own, on this machine (Local) and on distant hosts (Distant)."""

import json
import shutil
import statistics
import sys

import ssh_hosts
from common import PROGRAMS, Case, main
from ssh_hosts import ADDRESSES

REMOTE = ("--on", "processes", "--clients", "hosts")
RAFT = {"protocol": "raft", "config": {"election_timeout": "500..1000 ms"},
        "servers": {"n1": {"config": {"election_timeout": "100..200 ms"}}}}
# Each node keeps a store of its own, so a client of n2 never sees what a client of n1 wrote.
UNREPLICATED = """
from lockstep import Machine, on_request
from lockstep.services import Get, KeyValueStore, Put

class Node(Machine):
    service = KeyValueStore(Get, Put, sticky=True)

    def __init__(self):
        self.store = {}

    @on_request
    def serve(self, request: Get | Put):
        self.reply(self.request_id, request.apply(self.store))
"""
# The client's messages contain the number of its operation.
OWN_CLIENT = UNREPLICATED.replace("class Node", """
from dataclasses import dataclass
from lockstep import on_message
from lockstep.services import Client, Done

@dataclass
class Ping:
    number: int

class Numbering(Client):
    @on_request
    def begin(self, operation: Get | Put):
        self.open = self.request_id
        self.send(1, Ping(self.request_id))

    @on_message
    def pong(self, sender, message: Ping):
        if message.number == self.open:
            self.reply(self.open, Done())

class Node""").replace("sticky=True", "client=Numbering") + """
    @on_request
    def echo(self, request: Ping):
        self.reply(self.request_id, request)
"""
TWO_CLIENTS = {"protocol": "unreplicated.py", "nodes": 2,
               "workload": {"clients": 2, "think": "20 ms", "keys": 1, "attempt_timeout": "4 s"}}
# The ways to and from the first two hosts are uneven, so that their clocks seem 80 ms apart.
DELAYS = [[0, 85, 5, 40], [5, 0, 1, 1], [85, 1, 0, 1], [40, 1, 1, 0]]


def history(summary):
    """The pairs of each operation's invocation and its end."""
    events = {}
    for line in map(json.loads, (summary["path"] / "history.ndjson").read_text().splitlines()):
        events.setdefault(line["id"], []).append(line)
    return list(events.values())


def latencies_ms(summary):
    return [(end["t"] - begin["t"]) / 1e6 for begin, end in history(summary) if end["event"] == "ok"]


def has_operations(count):
    return lambda summary: summary["figures"]["operations_ok"] >= count


class Local(Case):
    def test_faults_reach_the_clients(self):
        scenario = RAFT | {
            "network": {"latency": "uniform 1..3 ms", "loss": "1/50", "duplicate": "1/5"},
            "workload": {"clients": 3, "think": "5 ms", "attempt_timeout": "100 ms", "backoff": "5..20 ms"},
            "faults": [{"at": "0 s", "isolate": "c3"}, {"at": "400 ms", "crash": "n2", "for": "100 ms"},
                       {"at": "600 ms", "clog": {"from": "c1", "to": "all"}, "for": "100 ms"}],
            "expect": {"linearizable": True}}
        summary = self.run_until(has_operations(20), scenario, *REMOTE)
        self.assertEqual({begin["client"] for begin, end in history(summary) if end["event"] == "ok"}, {"c1", "c2"})
        self.assertGreaterEqual(min(latencies_ms(summary)), 2)
        self.assertLessEqual({"restarted", "message_duplicated"}, set(summary["witnesses"]))
        self.lockstep("replay", summary["path"], "--no-write")

    def test_an_open_loop_with_a_limit(self):
        workload = {"clients": 3, "rate": "200 /s", "operations": 10, "timeout": "60 s"}
        summary = self.run_until(has_operations(10), {"protocol": "lamport", "workload": workload}, *REMOTE)
        self.assertEqual([begin["client"] for begin, _ in history(summary)], ["c1", "c2", "c3"] * 3 + ["c1"])

    def test_clients_that_sign(self):
        scenario = {"protocol": "pbft", "nodes": 4, "workload": {"clients": 2, "think": "20 ms"}}
        self.run_until(has_operations(6), scenario, *REMOTE)

    def test_refusals(self):
        for words, error in ((["--clients", "hosts"], "only to real nodes"),
                             ([*REMOTE, "--node", "lockstepd"], "needs generic nodes")):
            self.assertIn(error, self.lockstep("run", self.write(RAFT), *words, code=64))
        for line, error in (("lab only=clients", "add a host for the nodes"), ("lab only=nodes", "only=clients")):
            (self.folder / "hosts").write_text(line)
            self.assertIn(error, self.lockstep("run", "scenario.json", "--on", "hosts", "hosts", code=65))


class Distant(Case):
    def on_hosts(self, *lines):
        (self.folder / "unreplicated.py").write_text(UNREPLICATED)
        return ssh_hosts.flags(self.folder, [f"{line} directory=/mnt program=/run/lockstep-serve" for line in lines])

    def test_the_place_of_the_clients(self):
        scenario = TWO_CLIENTS | {"nodes": 1}
        here = self.run_until(has_operations(4), scenario, *self.on_hosts(ADDRESSES[2]))
        self.assertRegex(" ".join(here["reasons"]), r"warning: the clients ran in .* \d\d+\.\d ms.*--clients")
        there = self.run_until(has_operations(10), scenario, *self.on_hosts(ADDRESSES[2]), "--clients", "hosts")
        # Only the request's way is certain to count. The reply's way overlaps with the client's thinking.
        one_way = DELAYS[0][3]
        self.assertLess(min(latencies_ms(there)), one_way)
        self.assertGreater(statistics.median(latencies_ms(here)), one_way)
        self.assertNotIn("the clients ran in", " ".join(there["reasons"]))

    def test_wrong_clocks_raise_no_false_alarm(self):
        hosts = self.on_hosts(ADDRESSES[2], *(f"{address} only=clients" for address in ADDRESSES[:2]))
        summary = self.run_until(has_operations(10), TWO_CLIENTS | {"nodes": 1, "expect": {"strict": True}}, *hosts)
        manifest = json.loads((summary["path"] / "manifest.json").read_text())
        self.assertEqual(manifest["client_hosts"], ADDRESSES[:2])
        self.assertRegex(manifest["differences"][0], r"clocks: .* \d\d+\.\d ms")
        written = [begin["value"] for begin, _ in history(summary) if begin["verb"] == "put"]
        self.assertEqual(len(written), len(set(written)))

    def test_a_protocols_own_client(self):
        (self.folder / "own.py").write_text(OWN_CLIENT)
        workload = TWO_CLIENTS["workload"] | {"mix": {"put": 1}}
        self.run_until(has_operations(6), {"protocol": "own.py", "nodes": 2, "workload": workload},
                       *self.on_hosts(*ADDRESSES[:2]), "--clients", "hosts")

    def test_wrong_clocks_hide_no_stale_read(self):
        scenario = TWO_CLIENTS | {"duration": "10 s"}
        self.assertIn("linearizability", self.violation(scenario, *self.on_hosts(*ADDRESSES[:2]), "--clients", "hosts"))


if __name__ == "__main__":
    if sys.argv[2:3] != ["Local"]:
        ssh_hosts.start(DELAYS)
        shutil.copy(PROGRAMS / "lockstep-serve", "/run")
    main()
