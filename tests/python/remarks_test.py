"""What has no effect gets a remark, and every command passes remarks on: remarks_test.py PROGRAM [CLASS...]"""

import csv
import json
import unittest
from typing import Any

from project import ROOT, Project

# The fuzzer cannot generate the request, so the nodes stay silent.
SILENT = """
    @dataclass
    class Ask:
        tags: dict[str, list[bytes]]

    class Node(Machine):
        @on_request
        def ask(self, request: Ask):
            self.send_to_peers(Ping())

        @on_message
        def ping(self, sender: NodeId, message: Ping):
            pass

    @invariant
    def harmless(cluster):
        return True
    """

GREETER = """
    class Node(Machine):
        fuzzing = Fuzzing(timescale=ms(20), %s)

        def start(self):
            self.send_to_peers(Ping())

        @on_message
        def ping(self, sender: NodeId, message: Ping):
            pass

    @invariant
    def harmless(cluster):
        return True
    """

LATE_CRASH = [{"at": "1 ms", "crash": "leader"}]
HOSTS = """<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1"><zone id="w" routing="Full">
<cluster id="c" prefix="h" radical="0-3" suffix="" speed="1Gf" bw="20MBps" lat="50us"/></zone></platform>
"""


def keys_of(summary: dict[str, Any]) -> set[tuple[str, str]]:
    return {(remark["kind"], remark["subject"]) for remark in summary["remarks"]}


class Runs(Project):
    def remarks(self, *flags: str, **keys: Any) -> set[tuple[str, str]]:
        return keys_of(json.loads(self.simulate("--json", *flags, **({"protocol": "raft"} | keys))))

    def test_a_fault_that_meets_no_message_or_write(self) -> None:
        links = {"from": "n1", "to": "n2"}
        faults = {"lose": links | {"ratio": "1/1"}, "duplicate": links | {"ratio": "1/1"}, "clog": links, "cut": links,
                  "corrupt": links | {"ratio": "1/1"}, "isolate": "n1", "partition": [["n1"], ["rest"]],
                  "stall_disk": "n1"}
        for kind, value in faults.items():
            with self.subTest(kind):
                # Nothing happens before the first election timeout.
                for lasts, expected in (("5 ms", {("idle_fault", kind)}), ("600 ms", set())):
                    self.assertEqual(self.remarks(faults=[{"at": "1 ms", kind: value, "for": lasts}]), expected)

    def test_a_traitor_that_changes_no_message(self) -> None:
        for message, expected in (("install_snapshot", {("idle_traitor", "silent")}), (None, set())):
            silent = {"message": message} if message else {}
            fault = {"at": "0 s", "traitor": {"who": "n1", "does": [{"silent": silent}]}}
            self.assertEqual(self.remarks(faults=[fault]), expected)

    def test_clients_that_wait_for_dead_nodes(self) -> None:
        keys = {"nodes": 5, "duration": "20 s", "workload": {"clients": 2, "rate": "5 /s"}}
        for protocol in ("raft", "store", "groups", "lamport", "bully", "advanced_bully"):
            with self.subTest(protocol):
                dead = self.simulate(protocol=protocol, faults=[{"at": "3 s", "crash": "all"}], **keys)
                self.assertIn("no operation succeeded for", dead)
                self.assertNotIn("succeeded for", self.simulate(protocol=protocol, **keys))

    def test_a_workload_without_requests(self) -> None:
        empty = ("unused_key", "workload.operations")
        for protocol in ("raft", "groups", "lamport", "advanced_bully", "flood"):
            load = {"rate": "10 /s"} | ({} if protocol == "flood" else {"clients": 2})
            with self.subTest(protocol):
                for operations in (0, 5):
                    remarks = self.remarks(protocol=protocol, workload=load | {"operations": operations})
                    self.assertEqual(empty in remarks, operations == 0)

    def test_a_file_search_without_files(self) -> None:
        for copies in (0, 1):
            remarks = self.remarks(protocol="flood", workload={"rate": "10 /s", "copies": copies})
            self.assertEqual(("no_files", "") in remarks, copies == 0)

    def test_keys_and_flags_without_effect(self) -> None:
        for shape, expected in (("ring", {("unused_key", "config.topology.degree")}), ("tree", set())):
            config = {"topology": {"shape": shape, "degree": 2}}
            self.assertEqual(self.remarks(protocol="flood", config=config, duration="2 s"), expected)
        for clients, expected in ((0, {("unused_key", "workload")}), (1, set())):
            self.assertEqual(self.remarks(workload={"clients": clients, "think": "50 ms"}), expected)
        self.assertEqual(self.remarks(network={"reorder_by": "3 ms"}), {("unused_key", "network.reorder_by")})
        self.assertEqual(self.remarks(network={"reorder_by": "3 ms", "reorder": "1/10"}), set())
        self.assertEqual(self.remarks("--jobs", "2"), {("unused_flag", "--jobs")})


class Sweeps(Project):
    def sweep(self, *flags: str, code: int = 0, **keys: Any) -> str:
        self.scenario(**({"protocol": "raft"} | keys))
        return self.lockstep("sweep", "s.json", "--jobs", "1", "--out", "out", *flags, code=code)

    def rows(self) -> list[dict[str, str]]:
        return list(csv.DictReader((self.folder / "out/raft-s/latest/runs.csv").read_text().splitlines()))

    def test_each_remark_appears_once_with_its_count(self) -> None:
        line = "note: in 4 of 4 runs, faults[0] (crash) had no effect"
        self.assertEqual(self.sweep(faults=LATE_CRASH, sweep={"nodes": [3, 5], "repeat": 2}).count(line), 1)
        self.assertIn(line, self.lockstep("sweep", "out/raft-s/latest", "--status"))
        path = self.folder / "out/raft-s/latest/manifest.json"
        manifest = json.loads(path.read_text())
        self.assertEqual((manifest["runs"], manifest["remarks"][0]["runs"], len(manifest["notes"])), (4, 4, 1))

        del manifest["remarks"]  # as in a sweep of an earlier release
        path.write_text(json.dumps(manifest | {"warnings": ["it is odd"]}))
        self.assertRegex(self.lockstep("sweep", "out/raft-s/latest", "--status"),
                         r"\nwarning: it is odd\nnote: faults\[0\]")

    def test_merge_adds_up_the_shards_and_accepts_bare_tables(self) -> None:
        for shard in ("1/2", "2/2"):
            self.sweep("--shard", shard, faults=LATE_CRASH, sweep={"repeat": 3})
        merge = ("merge", "--out", "all", "out/raft-s/runs.1-of-2.csv", "out/raft-s/runs.2-of-2.csv")
        self.assertIn("note: in 3 of 3 runs, faults[0] (crash)", self.lockstep(*merge))
        (self.folder / "out/raft-s/runs.2-of-2.remarks.json").unlink()
        self.assertRegex(self.lockstep(*merge),
                         r"in 2 of 3 runs, faults\[0\].*\n.*in 1 of 3 runs, the warnings are unknown")

    def test_an_axis_without_effect(self) -> None:
        output = self.sweep(sweep={"nodes": [3, 5], "network.bulk_from": ["1 MB", "2 MB"]})
        self.assertIn("the axis network.bulk_from had no effect", output)
        self.assertNotIn("the axis nodes", output)

    def test_an_axis_chooses_the_seeds(self) -> None:
        for axis, keys in (("seed", {}), ("values.s", {"values": {"s": 1}, "seed": "${s}"})):
            self.assertNotIn("no effect", self.sweep(sweep={axis: [11, 22], "repeat": 2}, **keys))
            rows = self.rows()
            self.assertEqual([(row["first_seed" if axis == "seed" else axis], row["seed"]) for row in rows],
                             [("11", "11"), ("11", "12"), ("22", "22"), ("22", "23")])
            self.assertIn(rows[3]["digest"], self.simulate("--seed", "23", protocol="raft"))

    def test_a_platform_chooses_simgrid(self) -> None:
        self.write("hosts.xml", HOSTS)
        keys = {"network": {"platform": "hosts.xml"}, "sweep": {"nodes": [1, 3]}}
        refusal = self.sweep("--fabric", "loop", code=65, **keys)
        self.assertEqual(refusal.count("only SimGrid reads a platform file"), 1)
        if "has no SimGrid" not in refusal:
            self.assertIn("on simgrid, 0 not passed", self.sweep(**keys))
            self.assertEqual(self.sweep("--set", "sweep.nodes=[5,7]", code=65, **keys).count("4 hosts for"), 1)


class Campaigns(Project):
    def campaign(self, *flags: str, subject: str = "p.py", code: int = 0) -> set[str]:
        """The kinds of the warnings."""
        summary = json.loads(self.lockstep("fuzz", subject, "--seeds=1..12", "--no-write", "--json", *flags, code=code))
        return {remark["kind"] for remark in summary["remarks"] if remark["text"] in summary["warnings"]}

    def test_no_request_and_no_message(self) -> None:
        self.protocol(SILENT)
        expected = {"no_request", "no_message", "unfuzzed_request"}
        self.assertEqual(self.campaign(), expected)
        self.assertEqual(self.campaign("--strict", code=2), expected)

    def test_a_single_node_need_not_send(self) -> None:
        self.protocol(GREETER % "max_nodes=1")
        self.assertEqual(self.campaign("--strict"), set())

    def test_a_byzantine_protocol_must_meet_a_faulty_node(self) -> None:
        bracha = {"subject": "bracha"}
        self.assertEqual(self.campaign("--strict", **bracha), set())
        self.write("variant.py", 'FLAW = "none"\nFAULTS = ["partition", "lose"]\nNEVER_FAIL = []\n')
        self.write("p.py", (ROOT / "property_tests/testbed/subjects/votes.py").read_text())
        self.assertEqual(self.campaign(), {"no_faulty_node"})
        self.assertEqual(self.campaign("--strict", code=2), {"no_faulty_node"})
        self.assertEqual(self.campaign("--strict", "--ignore", "traitors"), set())
        self.assertEqual(self.campaign("--strict", "--set", 'fuzz.faults=["delay"]', **bracha), set())

    def test_a_built_in_service_without_a_workload(self) -> None:
        for protocol in ("store", "lamport", "flood", "bully"):
            self.scenario(protocol=protocol)
            output = self.lockstep("fuzz", protocol, "--from", "s.json", "--seeds", "1..2")
            self.assertEqual("the scenario has no workload" in output, protocol != "bully", output)

    def test_a_fixed_fault_without_effect_is_named(self) -> None:
        output = self.lockstep("fuzz", "bully", "--seeds", "1..2", "--set",
                               'faults=[{"when": "n1 becomes leader", "from": "1 ns", "until": "2 ns", "crash": "n1"}]')
        self.assertIn("faults[0]", output)

    def test_fixed_faults_remove_the_generated_deadline_of_health(self) -> None:
        def system(*flags: str) -> Any:
            return json.loads(self.lockstep("fuzz", "groups", "--print", "4", *flags))["setup"]["system"]

        self.assertIn("healthy_within", system("--set", "config.groups=2"))
        for setting in ("network.latency=300 ms", 'down=["n1"]'):
            self.assertEqual(system("--set", setting).keys() - {"upgrade_at"}, {"maintenance"})

    def test_a_fixed_loss_that_a_heal_ends_is_named(self) -> None:
        for setting, is_named in (("network.loss=1/20", True), ("network.latency=2 ms", False)):
            output = self.lockstep("fuzz", "bully", "--seeds", "1..2", "--set", setting)
            self.assertEqual("held only until a generated 'heal'" in output, is_named, output)

    def test_a_limit_without_its_fault(self) -> None:
        for settings, expected in (('faults=["lose"], max_drift=0.1', {"unused_limit"}),
                                   ('faults=["lose"], max_pause=ms(5)', {"unused_limit"}),
                                   ('faults=["lose"], max_jump=0', set()), ('faults=["clock"], max_drift=0.1', set())):
            self.protocol(GREETER % ("min_nodes=2, " + settings))
            self.assertEqual(self.campaign("--strict"), expected)


if __name__ == "__main__":
    unittest.main()
