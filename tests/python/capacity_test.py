"""Checks the capacity of links on both network backends and on platform files, and what a run reports about it."""

import csv
import itertools
import json
import os
import pathlib
import random
import unittest
from typing import Any, NamedTuple

from project import ROOT, Project

SEEDS = range(int(os.environ.get("TEST_SEEDS", "4")))
MS = 1_000_000
NS_PER_BYTE = 1000  # at 8 Mbps
# Each line of the plan is a time in ms, a sender, a receiver and a size.
PLANNED = """
    @dataclass
    class Config:
        plan: list[list[int]] = field(default_factory=list)

    @dataclass
    class Blob:
        data: str

    class Node(Machine):
        config: Config

        def start(self):
            for line, (at, sender, _, _) in enumerate(self.config.plan):
                if sender == self.id:
                    self.set_timer("due", ms(at), line)

        @on_timer
        def due(self, line):
            _, _, to, size = self.config.plan[line]
            self.send(to, Blob("x" * size))

        @on_message
        def blob(self, sender: NodeId, blob: Blob):
            pass
"""
# n1 and n2 are on the left of the link "middle", and n3 and n4 on its right.
DUMBBELL = """<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1">{config}<zone id="z" routing="Full">
<host id="a" speed="1Gf"/> <host id="b" speed="1Gf"/> <host id="c" speed="1Gf"/> <host id="d" speed="1Gf"/>
<link id="middle" bandwidth="1MBps" latency="1ms" sharing_policy="{policy}" {more}/>
<link id="near" bandwidth="1GBps" latency="0ms" sharing_policy="FATPIPE"/>
<route src="a" dst="b"><link_ctn id="near"/></route> <route src="c" dst="d"><link_ctn id="near"/></route>
{routes}</zone></platform>
"""
ACROSS = '<route src="{}" dst="{}"><link_ctn id="near"/><link_ctn id="middle" {}/></route>\n'


class Message(NamedTuple):
    sender: int
    to: int
    size: int  # without the few bytes of the encoding
    sent: int
    arrived: int


def random_plan(dice: random.Random, pairs: list[tuple[int, int]]) -> list[list[int]]:
    return [[at, *dice.choice(pairs), dice.choice([1, 200, 1400, 1600, 9000, 65_000, 66_000])]
            for at in sorted(dice.sample(range(1, 200), 40))]


class Capacity(Project):
    def setUp(self) -> None:
        super().setUp()
        self.fabrics = ["loop", "simgrid"] if "=simgrid" in self.lockstep("run", "--help") else ["loop"]
        self.protocol(PLANNED)

    def run_scenario(self, *words: str) -> dict[str, Any]:
        return dict(json.loads(self.lockstep("run", *words, "--json", "--out", "out")))

    def deliver(self, fabric: str, plan: list[list[int]], **keys: Any) -> list[Message]:
        """The messages that arrive, in the order of the plan. Of those sent at one time, only the last counts."""
        self.scenario(nodes=4, duration="20 s", config={"plan": plan}, **keys)
        self.summary = self.run_scenario("s.json", "--fabric", fabric)
        lines = (self.folder / self.summary["path"] / "trace.ndjson").read_text().splitlines()
        steps = [step for step in map(json.loads, lines) if step["type"] == "step"]
        numbers = {step["t"]: sent["id"] for step in steps for sent in step.get("sent", [])}
        arrivals = {step["message"]: step["t"] for step in steps if "message" in step}
        return [Message(sender, to, size, at * MS, arrivals[numbers[at * MS]])
                for at, sender, to, size in plan if numbers.get(at * MS) in arrivals]

    def on_dumbbell(self, policy: str, plan: list[list[int]], more: str = "", config: dict[str, str] | None = None,
                    **network: Any) -> list[Message]:
        if "simgrid" not in self.fabrics:
            self.skipTest("this build has no SimGrid")
        direction = 'direction="UP"' if policy == "SPLITDUPLEX" else ""
        routes = "".join(ACROSS.format(left, right, direction) for left in "ab" for right in "cd")
        settings = "".join(f'<prop id="{key}" value="{value}"/>' for key, value in (config or {}).items())
        self.write("platform.xml", DUMBBELL.format(policy=policy, more=more, routes=routes,
                                                   config=settings and f"<config>{settings}</config>"))
        return self.deliver("simgrid", plan, network={"platform": "platform.xml"} | network)

    def assert_within_capacity(self, messages: list[Message], ns_per_byte: int = NS_PER_BYTE) -> None:
        for first in messages:
            later = sorted((one for one in messages if one.sent >= first.sent), key=lambda one: one.arrived)
            carried = 0
            for one in later:
                carried += one.size
                self.assertGreaterEqual(one.arrived, first.sent + carried * ns_per_byte + MS)

    def test_no_link_of_a_node_exceeds_its_bandwidth_and_no_message_overtakes(self) -> None:
        pairs = [(sender, to) for sender in range(1, 5) for to in range(1, 5) if sender != to]
        throttle = {"at": "0 s", "throttle": {"who": "n1", "bandwidth": "4 Mbps"}}
        for seed, turns in itertools.product(SEEDS, ({}, {"quantum": "64 KiB"})):
            plan = random_plan(random.Random(seed), pairs)
            found = [self.deliver(fabric, plan, faults=[throttle],
                                  network={"bandwidth": "8 Mbps", "bulk_from": bulk_from, **turns})
                     for fabric, bulk_from in zip(self.fabrics, ("1 B", "64 KiB"))]
            with self.subTest(seed=seed, **turns):
                self.assertEqual(found[0], found[-1])
                self.assertEqual(len(found[0]), len(plan))
                for node in range(1, 5):
                    ns_per_byte = NS_PER_BYTE * (2 if node == 1 else 1)
                    self.assert_within_capacity([one for one in found[0] if one.sender == node], ns_per_byte)
                    self.assert_within_capacity([one for one in found[0] if one.to == node], ns_per_byte)
                for pair in pairs:
                    arrivals = [one.arrived for one in found[0] if (one.sender, one.to) == pair]
                    self.assertEqual(arrivals, sorted(arrivals))

    def test_each_node_keeps_its_own_upload_and_download(self) -> None:
        up, down = {1: 4000, 2: 1000, 3: 500, 4: 500}, {1: 1000, 2: 2000, 3: 500, 4: 250}  # in ns per byte
        keys: dict[str, Any] = {"servers": {"n1": {"network": {"upload": "2 Mbps"}},
                                            "n2..n4": {"network": {"download": "4 Mbps"}},
                                            "n3..n4": {"network": {"bandwidth": "16 Mbps"}},
                                            "n4": {"network": {"download": "32 Mbps"}}}}
        network = {"upload": "8 Mbps", "download": "8 Mbps"}
        pairs = list(itertools.permutations(up, 2))
        plan = random_plan(random.Random(1), pairs)
        alone = [[1 + 500 * line, sender, to, 100_000] for line, (sender, to) in enumerate(pairs)]
        for fabric in self.fabrics:
            messages = self.deliver(fabric, plan, network=network, **keys)
            self.assertEqual(len(messages), len(plan))
            for node in up:
                self.assert_within_capacity([one for one in messages if one.sender == node], up[node])
                self.assert_within_capacity([one for one in messages if one.to == node], down[node])
            for queues in (True, False):
                for one in self.deliver(fabric, alone, network=network | {"queues": queues}, **keys):
                    self.assertAlmostEqual((one.arrived - one.sent - MS) / one.size,
                                           max(up[one.sender], down[one.to]), delta=2)

    def test_each_node_keeps_its_own_disk_bandwidth(self) -> None:
        for fabric, speeds in itertools.product(self.fabrics, ((8, 16, 80), (24, 8, 24))):
            servers = {f"n{node}": {"disk": {"bandwidth": f"{mbps} Mbps"}} for node, mbps in enumerate(speeds, 1)}
            self.scenario(protocol="raft", duration="3 s", servers=servers, workload={
                "clients": 8, "mix": {"put": 1}, "value_bytes": 10_000, "start": "1 s", "warm_up": "1 s"})
            figures = self.run_scenario("s.json", "--fabric", fabric, "--trace-steps", "10")["figures"]
            limit = sorted(speeds)[1] * 1e6 / 8 / 10_000  # a commit needs two disks
            self.assertTrue(0.9 * limit < figures["window_throughput_per_s"] <= limit + 8, figures)

    def test_a_large_quantum_sends_the_copies_of_a_broadcast_one_after_another(self) -> None:
        plan = [[to, 1, to, 60_000] for to in (2, 3, 4)]
        for turns, lengths in (({}, [3, 3, 3]), ({"quantum": "1500 B"}, [3, 3, 3]), ({"quantum": "64 KiB"}, [1, 2, 3])):
            with self.subTest(**turns):
                messages = self.deliver("loop", plan, network={"bandwidth": "8 Mbps", **turns})
                self.assertEqual([round(one.arrived / (60 * MS)) for one in messages], lengths)

    def test_a_long_turn_carries_all_messages_of_a_step_to_one_receiver(self) -> None:
        self.protocol(PLANNED.replace('self.send(to, Blob("x" * size))', """for peer in (2, 3, 4):
                self.send(peer, Blob("x" * size))
            self.send(to, Blob("vote"))"""))
        network = {"bandwidth": "8 Mbps", "quantum": "64 KiB"}
        for fabric, to, size in itertools.product(self.fabrics, (2, 3, 4), (500, 60_000)):
            with self.subTest(fabric=fabric, to=to, size=size):
                [vote] = self.deliver(fabric, [[1, 1, to, size]], network=network | {"latency": "1 us"})
                self.assertEqual(round((vote.arrived - vote.sent) / (size * MS / 1000)), to - 1)

    def test_full_signatures_are_valid_and_as_long_as_real_ones(self) -> None:
        def figures(is_full: bool) -> dict[str, Any]:
            self.scenario(protocol="hotstuff", nodes=4, duration="100 us", network={"full_signatures": is_full})
            first = self.run_scenario("s.json", "--set", 'expect={"messages": {"proposal": 3}}')["figures"]
            self.assertGreater(self.run_scenario("s.json", "--set", "duration=100 ms")["judged"]["decisions"], 20)
            return dict(first)

        short, full = figures(False), figures(True)
        self.assertEqual(full["bytes_sent"] - short["bytes_sent"], full["messages_sent"] * 2 * (64 - 8))

    def test_a_quantum_out_of_range_is_refused(self) -> None:
        for quantum in ("0 B", "1499 B", "65537 B"):
            self.scenario(network={"bandwidth": "8 Mbps", "quantum": quantum})
            self.assertIn("network.quantum: is out of range", self.lockstep("validate", "s.json", code=65))

    def test_the_check_fails_without_queues(self) -> None:
        plan = [[at, 1, 2, 9000] for at in (1, 2, 3)]
        with self.assertRaises(AssertionError):
            self.assert_within_capacity(self.deliver("loop", plan, network={"bandwidth": "8 Mbps", "queues": False}))

    def test_a_shared_link_of_a_platform_keeps_its_bandwidth(self) -> None:
        rightwards = [(left, right) for left in (1, 2) for right in (3, 4)]
        for seed in SEEDS:
            with self.subTest(seed=seed):
                plan = random_plan(random.Random(seed), rightwards + [(to, sender) for sender, to in rightwards])
                messages = self.on_dumbbell("SHARED", plan)
                self.assertEqual(len(messages), len(plan))
                self.assert_within_capacity(messages)

    def test_sharing_policies(self) -> None:
        plan = [[1, 1, 3, 100_000], [2, 2, 4, 100_000], [3, 3, 1, 100_000]]
        for policy, shared_by in (("SHARED", [3, 3, 3]), ("SPLITDUPLEX", [2, 2, 1]), ("FATPIPE", [1, 1, 1])):
            with self.subTest(policy=policy):
                took = [round((one.arrived - one.sent) / (100 * MS)) for one in self.on_dumbbell(policy, plan)]
                self.assertEqual(took, shared_by)
                self.assertTrue(self.summary["bottleneck"]["name"].startswith("middle"))

    def test_a_profile_changes_the_bandwidth_of_a_message_that_is_under_way(self) -> None:
        self.write("bandwidth.profile", "0.101 100000\n")
        message, = self.on_dumbbell("SHARED", [[1, 1, 3, 200_000]], 'bandwidth_file="bandwidth.profile"')
        self.assertAlmostEqual(message.arrived / MS, 1102, delta=40)

    def test_messages_continue_when_a_bandwidth_of_zero_ends(self) -> None:
        self.write("bandwidth.profile", "0.1 0\n1.1 1000000\n")
        during, before = (500, 1000, 1102), (51, 100_000, 1152)
        for network, (at, size, arrives) in [({"quantum": "64 KiB"}, during),
                                             *itertools.product(({}, {"queues": False}), (during, before))]:
            with self.subTest(network, at=at):
                message, = self.on_dumbbell("SHARED", [[at, 1, 3, size]], 'bandwidth_file="bandwidth.profile"',
                                            **network)
                self.assertAlmostEqual(message.arrived / MS, arrives, delta=4)

    def test_a_profile_may_have_a_byte_order_mark(self) -> None:
        for encoding in ("utf-8-sig", "utf-16"):
            (self.folder / "slow.profile").write_text("0 100000\r\n", encoding=encoding)
            message, = self.on_dumbbell("SHARED", [[1, 1, 3, 10_000]], 'bandwidth_file="slow.profile"')
            self.assertAlmostEqual(message.arrived / MS, 102, delta=0.5)
        self.write("slow.profile", "time bandwidth\n")
        self.assertIn("has text where a number belongs", self.lockstep("run", "s.json", code=65))

    def test_constant_factors_of_a_platform_apply_and_other_settings_get_a_warning(self) -> None:
        factors = {"network/latency-factor": "10", "network/bandwidth-factor": "0.5"}
        for queues, size in itertools.product((True, False), (1000, 100_000)):
            with self.subTest(queues=queues, size=size):
                message, = self.on_dumbbell("SHARED", [[1, 1, 3, size]], config=factors, queues=queues)
                self.assertAlmostEqual((message.arrived - message.sent) / MS, 10 + size / 500, delta=0.1)
                self.assertNotIn("is ignored", str(self.summary["reasons"]))
        for key, value in {"smpi/lat-factor": "0:2;1000:3", "network/model": "LV08"}.items():
            self.on_dumbbell("SHARED", [[1, 1, 3, 1]], config={key: value})
            self.assertIn(f"warning: the platform's setting {key} = '{value}' is ignored",
                          self.lockstep("run", "s.json", "--no-write"))

    def test_a_closed_loop_without_latency_is_refused_or_ends_and_is_no_storm(self) -> None:
        keys = {"protocol": str(ROOT / "docs/examples/abd.py"), "nodes": 5, "network": {"latency": "0 s"}}
        self.assertIn("never advances the clock",
                      self.simulate(**keys | {"nodes": 1}, workload={"clients": 1}, code=65))
        self.simulate(**keys, workload={"clients": 1, "operations": 6000})

    def test_a_crash_loses_the_unsent_messages_and_later_ones_do_not_wait_for_them(self) -> None:
        plan = [[1, 1, 2, 50_000], [2, 1, 2, 50_000], [3, 1, 2, 1], [500, 1, 2, 7]]
        crash = {"at": "70 ms", "crash": "n1", "for": "10 ms"}
        self.scenario(nodes=2, duration="1 s", config={"plan": plan}, faults=[crash],
                      network={"bandwidth": "8 Mbps", "ordering": "fifo", "duplicate": "1/1"})
        messages = self.run_scenario("s.json", "--fabric", "loop")["messages"]
        # Only one copy of the first message has left at the crash. The restarted node sends the whole plan again.
        self.assertEqual((messages["lost"]["cut"], messages["delivered"], messages["pending"]["fifo"]), (5, 9, 0))

    def slow_links(self, *settings: str) -> list[str]:
        scenario = ROOT / "scenarios/raft/paper_leader_link.json"
        return [str(scenario), "--fabric", "loop", *(word for setting in settings for word in ("--set", setting))]

    def test_the_leaders_link_limits_raft_and_is_named(self) -> None:
        summary = self.run_scenario(*self.slow_links())
        self.assertTrue(290 < summary["figures"]["window_throughput_per_s"] <= 312.5, summary["figures"])
        bottleneck = summary["bottleneck"]
        self.assertEqual((bottleneck["state"], bottleneck["kind"]), ("saturated", "link"))
        self.assertRegex(bottleneck["name"], r"^n\d out$")
        folder = self.folder / summary["path"]
        with open(folder / "utilisation.csv", newline="") as file:
            busiest = next(csv.DictReader(file))
        self.assertEqual(busiest["name"], bottleneck["name"])
        self.assertAlmostEqual(float(busiest["utilisation"]), summary["figures"]["link_utilisation"], places=5)
        self.assertIn(bottleneck["text"], (folder / "report.html").read_text())
        self.assertIn(f"\nbottleneck: {bottleneck['text']}\n", self.lockstep("run", *self.slow_links(), "--no-write"))

    def throughput(self, *settings: str) -> float:
        summary = json.loads(self.lockstep("run", *self.slow_links(*settings), "--json", "--no-write"))
        return float(summary["figures"]["window_throughput_per_s"])

    def test_overload_keeps_the_peak_throughput_unless_congestion_control_is_off(self) -> None:
        def throughput(*settings: str) -> float:
            return self.throughput("nodes=4", "duration=21 s", "network.bandwidth=1 Mbps", "workload.clients=4",
                                   "workload.warm_up=10 s", *settings)

        # A crowd of clients delays the heartbeats, so every protocol gets long timeouts.
        self.write("p.py", (ROOT / "docs/examples/viewstamped.py").read_text().replace("ms(500)", "ms(20_000)"))
        configs = {"raft": {"election_timeout": "600..900 ms"},
                   "pbft": {"view_timeout": "5 s", "status_interval": "5 s"},
                   "hotstuff": {"round_timeout": "5 s", "batch_size": 4}, self.folder / "p.py": {}}
        for protocol, config in configs.items():
            with self.subTest(protocol):
                closed_loop = [f"protocol={protocol}", f"config={json.dumps(config)}"]
                overload = [*closed_loop, "workload.rate=150 /s"]
                peak = throughput(*closed_loop)
                self.assertGreater(throughput(*overload), 0.85 * peak)
                self.assertLess(throughput(*overload, "workload.congestion_control=false"), 0.1 * peak)
                crowd = [*overload, "workload.clients=250", "duration=161 s", "workload.warm_up=120 s"]
                self.assertGreater(throughput(*crowd), 0.85 * peak)

    def test_raft_keeps_its_peak_throughput_with_many_clients_and_with_large_values(self) -> None:
        for size, load in ((1000, ["workload.clients=1000"]), (1000, ["workload.clients=500", "workload.rate=3000 /s"]),
                           (1000, ["workload.clients=2000", "workload.rate=3000 /s"]),
                           (20_000, ["workload.rate=100 /s"])):
            rate = self.throughput("duration=21 s", "workload.warm_up=10 s", f"workload.value_bytes={size}", *load)
            self.assertAlmostEqual(rate * size / 312_500, 1, delta=0.1, msg=load)

    def test_raft_recovers_from_an_overload_that_deposes_the_leader(self) -> None:
        crowd = ("config={}", "network.ordering=any", "network.latency=uniform 9..11 ms", "workload.clients=4000",
                 "workload.rate=600 /s", "duration=101 s", "workload.warm_up=80 s")
        self.assertGreater(self.throughput(*crowd), 290)
        self.assertLess(self.throughput(*crowd, "workload.max_pause=0 s"), 30)

    def test_clients_resume_soon_after_an_outage(self) -> None:
        outage = {"at": "2 s", "partition": [["n1"], ["n2"], ["n3"], ["rest"]], "for": "30 s"}
        rate = self.throughput(f"faults={json.dumps([outage])}", "duration=36 s", "workload.warm_up=33 s")
        self.assertGreater(rate, 290)

    def assert_warns_only_of_missing_reads(self, output: str) -> None:
        self.assertEqual([line.partition(";")[0] for line in output.splitlines() if "warning" in line],
                         ["warning: no read succeeded, so linearizability was not checked"])

    def test_a_window_with_failed_operations_gets_a_warning(self) -> None:
        def output(*settings: str) -> str:
            words = self.slow_links("duration=12 s", "workload.warm_up=9 s", *settings)
            return self.lockstep("run", *words, "--no-write")

        self.assert_warns_only_of_missing_reads(output())
        self.assertRegex(output("workload.rate=1000 /s"), r"warning: \d+ of \d+ operations in the measured window")
        self.assertIn("warning: no operation succeeded in the measured window",
                      output("workload.rate=3000 /s", "workload.congestion_control=false"))

    def test_a_sweep_counts_the_windows_with_failed_operations(self) -> None:
        def output(*rates: str) -> str:
            sweep = json.dumps({"workload.rate": rates, "repeat": 1})
            words = self.slow_links("duration=12 s", "workload.warm_up=9 s", f"sweep={sweep}")
            return self.lockstep("sweep", *words, "--out", f"out{len(rates)}")

        self.assert_warns_only_of_missing_reads(output("10 /s"))
        self.assertIn("warning: in 1 of 2 runs, ", output("10 /s", "1000 /s"))

    def test_other_bottlenecks(self) -> None:
        def bottleneck(*settings: str) -> dict[str, Any]:
            words = self.slow_links("workload.clients=4", "workload.window=300 ms", *settings)
            return dict(json.loads(self.lockstep("run", *words, "--json", "--no-write"))["bottleneck"])

        self.assertEqual(bottleneck("network.bandwidth=1 Gbps")["state"], "unsaturated")
        self.assertEqual(bottleneck("network={}")["text"], "none; nothing in the model limits throughput")
        self.assertIn("links are not measured", bottleneck("network.queues=false")["text"])
        syncing = bottleneck("network={}", "disk.latency=10 ms")
        self.assertEqual(syncing["state"], "unlimited")
        self.assertIn("a sync takes all waiting records", syncing["text"])
        writing = bottleneck("disk.bandwidth=200 kbps")
        self.assertEqual((writing["name"], sorted(writing["saturated"])), (None, [f"disk n{n}" for n in range(1, 6)]))
        self.assertIn("a single run cannot tell", writing["text"])

    def test_results_of_a_release_without_queues_replay_without_them(self) -> None:
        short = ("workload.clients=4", "duration=1300 ms", 'workload.warm_up=0 s', "workload.window=300 ms")
        axis = 'sweep={"network": [{"bandwidth": "10 Mbps", "queues": false}]}'
        self.lockstep("run", *self.slow_links(*short, "network.queues=false"), "--out", "run")
        self.lockstep("sweep", *self.slow_links(*short, axis), "--out", "sweep")
        for kind in ("run", "sweep"):
            path = next(pathlib.Path(self.folder / kind).glob("*/latest/manifest.json"))
            manifest = json.loads(path.read_text())
            scenario = manifest["effective_scenario"]
            del (scenario["network"] if kind == "run" else scenario["sweep"]["network"][0])["queues"]
            path.write_text(json.dumps(manifest | {"link_queues": True}))
            self.lockstep("replay", str(path.parent), code=3)
            del manifest["link_queues"]
            path.write_text(json.dumps(manifest))
            self.lockstep("replay", str(path.parent))


if __name__ == "__main__":
    unittest.main()
