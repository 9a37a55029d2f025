"""Checks tables of round trips, clients in regions and the conflict rate."""

import collections
import json
import unittest

from project import Project

# Each has the round trips a-b 10.5 ms, a-c 20 ms and b-c 1030 ms.
TABLES = {
    "plain": ",a,b,c\na,0,10.5,20\nb,10.5,0,1030\nc,20,1030,0",
    "Excel": "\ufeffsep=;\r\nRTT;a;b;c;\r\na;-;10,5;20;\r\nb;10,5;-;1.030,0;\r\nc;20;1.030,0;-;\r\n;;;;\r\n",
    "thousands": 'Title,,,,\n,"from, to",a,b,c\n,c,20,"1,030",\n,a,,10.5,20\n,b,10.5,N/A,"1,030"\n',
    "units in cells": "\ta\tb\tc\ra\t\t10500 µs\t20ms\rb\t10,5\u00a0ms\t\t1,03 s\rc\t20 ms\t1030 ms\r",
    "upper triangle": "rtt (us),b,c\na,10500,20000\nb,,1030000\n",
    "lower triangle with zeros": "# numpy\n,a,b,c\na,0,0,0\nb,1.05e+01,0,0\nc,2e+01,1.03e+03,0\n",
    "no corner": '"a" "b" "c"\n"a" 0 10.5 20\n"b" 10.5 0 1030\n"c" 20 1030 0\n',
    "no row names": "a,b,c\n0,10.5,20\n10.5,0,1030\n20,1030,0\nMeasured in the US\n",
    "Markdown": "| One-way delay | a | b | c |\n|---|--:|--:|--:|\n| b | 5.25 |\n| c | 10 | 515 |\n",
    "pairs": "a b 10.5ms\nc a 20ms\nb c 1030ms\n",
    "pings": "time,dst,src,min,avg\n1,b,a,9,10\n2,b,a,9,11\n3,b,a,,\n1,c,a,9,20\n1,c,b,9,1030\n",
    "summaries of ping": "from;to;rtt\na;b;9.1/10.5/12.0/0.3 ms\na;c;19/20/21/1 ms\nb;c;1000/1030/1100/9 ms\n",
}
# Each has the round trip A-B 80 ms. The value is a part of the note.
COLUMNS = {
    "src,dst,latency_ms,avg_jitter_ms\nA,B,80,2": "'latency_ms'",
    "src,dst,avg_queue_ms,rtt_stddev_ms,delay_ms\nA,B,1,2,80": "'delay_ms'",
    "src,dst,latency (ms),mean throughput (MB/s)\nA,B,80,0.5": "'latency (ms)'",
    "src,dst,rtt_p99_ms,rtt_min_ms,rtt_ms\nA,B,300,70,80": "'rtt_ms'",
    "src,dst,avg_cpu,rtt_p50_ms,rtt_avg_ms\nA,B,3,70,80": "'rtt_avg_ms'",
    "src,dst,loss,rtt min/avg/max/mdev\nA,B,1,70/80/90/2 ms": "'rtt min",
    "round,src,dst,ping_ms\n1,A,B,80\n2,A,B,80": "'ping_ms'",
    "from,to,ping,jitter_ms\nA,B,80,2\nB,C,1,2": "'ping'",
    "from,to,ping,timeout_ms\nA,B,80,500": "'ping'",
    "from,to,rtt_ms,rtt_us\nA,B,80,80000": "'rtt_ms'",
    "src,dst,rtt_v4,rtt_v6\nA,B,80,90": "if you meant 'rtt_v6'",
    "src,dst,rtt_ms\nA,B,80\nA,B,0": "without the zeros",
    "rtt_ms,to,from\n80,B,A\n120,C,A\n60,C,B": "",
    "ms,To,From\n80,B,A": "",
    "Latencia Promedio,Origen,Destino\n80 ms,A,B\n120 ms,A,C\n60 ms,B,C": "",
    "Origen,Destino,Latencia Promedio,Notas\nA,B,80 ms,de noche\nA,C,120 ms,\nB,C,60 ms,2 intentos": "'Latencia",
    "Uwagi,Czas,Od,Do\nnoc,80,A,B\nrano,120,A,C\nnoc,60,B,C": "'Czas'",
    "Od,Proby,Czas,Do\nA,3,80 ms,B\nA,5,120 ms,C\nB,3,60 ms,C": "'Czas'",
    "Czas,Od,Do\n80,A,B": "",
    "80 ms,A,B\n120 ms,A,C\n60 ms,B,C\n10 ms,A,D\n20 ms,B,D\n30 ms,C,D": "",
    "RTT (MS),a,b,CE\nA,0,80,120\nB,80,0,60\nCe,120,60,0": "",
}
MISTAKES = {
    ",a,b,c\na,0,1,2\nb,1,0,\nc,2,3,0": "cell D3: no round trip from 'b' to 'c'",
    ",a,b,c\na,0,1,2\nb,1,0,0\nc,2,3,0": "cell D3: no round trip from 'b' to 'c'",
    ",a,b,c\na\nb,1\nc,2,": "cell C4: no round trip between 'b' and 'c'",
    "from,to,rtt\na,b,1\na,c,2": "no round trip between 'b' and 'c'",
    ",a,b\na,0,slow\nb,1,0": "cell C2: 'slow' is not a time",
    ",a,b\na,0,-1\nb,1,0": "cell C2: '-1' is not a time",
    ",a,b\na,0,1,5\nb,1,5,0": "cell D2: has no heading",
    ',a,b\na,0,"1,030"\nb,"1,030",0': "can mark decimals or thousands",
    "ping,src,dst,time_ms\n1,a,b,80": "cell A1: cannot tell which column",
    "src,dst,avg_jitter_ms,loss\na,b,1,2": "cannot tell which column",
    "Origen,Destino,Ida,Vuelta\na,b,1,2": "cannot tell which column",
    "src,dst,jitter_ms\na,b,1": "'jitter_ms' is not a round trip",
    "throughput (MB/s),a,b\na,0,1\nb,1,0": "is not a round trip",
    "1\n" * 500_000: "expected a file of regions",
    "<html>": "expected a file of regions",
}
# Every node has its own store, so only a workload without reads is linearizable.
SERVER = """
    class Server(Machine):
        service = KeyValueStore(Get, Put)

        @on_request
        def serve(self, request: Get | Put):
            self.reply(self.request_id, request.apply({}))
"""


class Setups(Project):
    def setUp(self):
        super().setUp()
        self.protocol(SERVER)
        self.write("t.csv", TABLES["plain"])

    def history(self, network=None, **keys):
        self.scenario(network={"regions": "t.csv"} | (network or {}), **keys)
        self.summary = json.loads(self.lockstep("run", "s.json", "--fabric", "loop", "--json", "--out", "out"))
        lines = (self.folder / self.summary["path"] / "history.ndjson").read_text().splitlines()
        events = [json.loads(line) for line in lines]
        returned = {event["id"]: event["t"] for event in events if event["event"] == "ok"}
        return [event | {"returned": returned[event["id"]]} for event in events
                if event["event"] == "invoke" and event["id"] in returned]

    def latencies(self, network=None, **keys):
        """Of each client's last operation, in ms."""
        found = {one["client"]: (one["returned"] - one["t"]) / 1e6 for one in self.history(network, **keys)}
        return [found[client] for client in sorted(found)]

    def test_every_form_of_a_table_gives_the_same_round_trips(self):
        load = {"clients": 2, "placement": ["a", "c"], "operations": 2, "attempt_timeout": "3 s", "mix": {"get": 1},
                "start": "1 s"}
        for name, table in TABLES.items():
            with self.subTest(name):
                (self.folder / "t.csv").write_bytes(table.encode("latin-1" if name == "units in cells" else "utf-8"))
                found = self.latencies({"placement": ["b"]}, protocol="raft", nodes=1, duration="6 s", workload=load)
                self.assertEqual(found, [10.5, 1030])
                self.assertEqual("in ms, because it names no unit" in str(self.summary["reasons"]), name not in (
                    "units in cells", "upper triangle", "pairs", "summaries of ping"))

    def test_the_round_trips_are_found_among_other_columns(self):
        self.scenario(protocol="raft", network={"regions": "t.csv", "placement": ["A", "B"]})
        for table, note in COLUMNS.items():
            with self.subTest(table):
                self.write("t.csv", table)
                read = json.loads(self.lockstep("show", "s.json", "--regions"))
                self.assertEqual(read["round_trip_ms"], [[0, 80], [80, 0]])
                self.assertIn(note, read["note"])

    def test_a_mistake_in_a_table_is_named(self):
        self.scenario(protocol="raft", network={"regions": "t.csv"})
        for table, message in MISTAKES.items():
            self.write("t.csv", table)
            self.assertIn(message, self.lockstep("validate", "s.json", code=65))
        self.write("t.csv", next(iter(MISTAKES)))
        self.simulate(protocol="raft", network={"regions": "t.csv", "placement": ["a", "b"]})

    def test_clients_connect_to_the_nearest_node_and_then_to_the_next(self):
        load = {"clients": 3, "placement": ["c", "b", "a"], "mix": {"put": 1}, "think": "100 ms"}
        network = {"placement": ["a", "a", "b"], "regions_unit": "ms"}
        for seed in (1, 2, 3):
            self.assertEqual(self.latencies(network, seed=seed, workload=load | {"connect": "nearest"}), [20, 0, 0])
        self.assertNotIn("note:", str(self.summary["reasons"]))
        self.assertEqual(self.latencies(network, down=["n3"], workload=load | {"connect": "nearest"}), [20, 10.5, 0])
        (self.folder / "t.csv").unlink()
        self.lockstep("replay", self.summary["path"])
        self.write("t.csv", TABLES["plain"])
        self.history(network, workload=load)
        self.assertIn("each client connects to a random node", str(self.summary["reasons"]))

    def test_built_in_clients_share_the_nodes_of_their_region(self):
        for protocol in ("raft", "lamport", "groups"):
            with self.subTest(protocol):
                self.history({"placement": ["a", "a", "b"]}, protocol=protocol, duration="2 s", workload={
                    "clients": 3, "placement": ["b", "a", "a"], "connect": "nearest", "think": "1 s"})
                lines = (self.folder / self.summary["path"] / "trace.ndjson").read_text().splitlines()
                first = {}
                for step in map(json.loads, lines):
                    if step.get("sent") and step["node"].startswith("c"):
                        first.setdefault(step["node"], step["sent"][0]["to"])
                self.assertEqual(first, {"c1": "n3", "c2": "n1", "c3": "n2"})

    def test_only_the_shared_key_has_conflicts(self):
        history = self.history({"placement": ["a"], "latency": "10 ms"}, workload={
            "clients": 4, "rate": "1000 /s", "conflict_rate": "20 %", "mix": {"put": 1}})
        by_key = collections.defaultdict(list)
        for operation in history:
            by_key[operation["key"]].append(operation)
        self.assertAlmostEqual(len(by_key.pop("k1")) / len(history), 0.2, delta=0.04)
        for operations in by_key.values():
            for before, after in zip(operations, operations[1:]):
                self.assertEqual(before["client"], after["client"])
                self.assertLessEqual(before["returned"], after["t"])

    def test_keys_that_cannot_take_effect_are_refused(self):
        for protocol, load, message in (("raft", {"connect": "nearest"}, "set network.regions"),
                                        ("raft", {"placement": ["a"]}, "a placement without regions"),
                                        ("raft", {"conflict_rate": "2 %", "keys": 3}, "keep one of them"),
                                        ("lamport", {"conflict_rate": "2 %"}, "has no keys")):
            self.assertIn(message, self.simulate(code=65, protocol=protocol, workload={"clients": 1} | load))


if __name__ == "__main__":
    unittest.main()
