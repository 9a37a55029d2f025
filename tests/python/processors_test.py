"""Computing that takes time, for a protocol in Python: signatures, platforms, files of costs, and calibration."""

import json
import pathlib
import unittest
from typing import Any

from project import PROGRAM, ROOT, Project

SIGNER = """
@dataclass(frozen=True)
class Vote(Signed):
    round: int

class Node(ByzantineMachine):
    byzantine = Byzantine(round=["round"], decision=None)

    def start(self):
        self.vote = None
        self.heard_at = 0

    @on_request
    def ask(self, request: Ping):
        self.vote = self.sign(Vote(1))
        self.sign(Vote(1))
        for _ in range(request.value):
            assert self.verify(self.vote)
        self.send(self.nodes[-1], self.vote)

    @on_message
    def hear(self, sender, vote: Vote):
        self.heard_at = self.now

@invariant
def own_votes_are_valid(cluster):
    return all(node.vote is None or node.verify(node.vote) for node in cluster)

@metric
def heard_at_ms(cluster):
    return max(node.heard_at for node in cluster) / 1e6
"""
PLATFORM = """<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1"><zone id="zone" routing="Full">
  <host id="slow" speed="500Mf"/><host id="wide" speed="2Gf" core="4"/><host id="last" speed="1Gf"/>
  <link id="link" bandwidth="1000GBps" latency="1ms"/>
  <route src="slow" dst="wide"><link_ctn id="link"/></route>
  <route src="slow" dst="last"><link_ctn id="link"/></route>
  <route src="wide" dst="last"><link_ctn id="link"/></route>
</zone></platform>
"""
COSTS = {"signature": "3 ms", "verification": "10 ms"}


def asks(*nodes: str) -> list[dict[str, Any]]:
    return [{"at": "100 ms", "ping": {"who": node, "value": 4}} for node in nodes]


class Costs(Project):
    def setUp(self) -> None:
        super().setUp()
        self.protocol(SIGNER)

    def computing_ms(self, fabric: str = "loop", **keys: Any) -> float:
        """How long the last vote took, without its millisecond on the network."""
        self.scenario(**{"nodes": 4, "faults": asks("n1")} | keys)
        summary = json.loads(self.lockstep("run", "s.json", "--json", "--fabric", fabric))
        return round(float(summary["figures"]["heard_at_ms"]) - 101, 3)

    def test_each_signature_of_a_step_is_charged_but_none_of_an_invariant(self) -> None:
        self.assertEqual(self.computing_ms(), 0)
        self.assertEqual(self.computing_ms(processors=COSTS), 2 * 3 + 4 * 10)
        self.assertEqual(self.computing_ms(processors=COSTS | {"cores": 2}), 2 * 3 + 2 * 10)

    def test_full_signatures_cost_the_same(self) -> None:
        self.assertEqual(self.computing_ms(processors=COSTS, network={"full_signatures": True}), 2 * 3 + 4 * 10)

    def test_busy_pbft_replicas_lose_no_throughput_to_retransmissions(self) -> None:
        def throughput(status_interval: str) -> float:
            self.scenario(protocol="pbft", nodes=10, duration="8 s",
                          config={"view_timeout": "4 s", "status_interval": status_interval},
                          processors={"signature": "150 us", "verification": "200 us", "hosts": 1},
                          workload={"clients": 8, "warm_up": "1 s", "attempt_timeout": "5 s"})
            return float(json.loads(self.lockstep("run", "s.json", "--json"))["figures"]["window_throughput_per_s"])

        self.assertGreater(throughput("100 ms"), 0.9 * throughput("2 s"))

    @unittest.skipUnless(pathlib.Path(PROGRAM).with_name("lockstep-simgrid.so").exists(), "needs SimGrid")
    def test_a_platform_gives_speeds_cores_and_shared_hosts(self) -> None:
        self.write("p.xml", PLATFORM)
        for hosts, asked, expected in ((["slow", "wide", "wide", "last"], ["n1"], 92),
                                       (["wide", "slow", "slow", "last"], ["n1"], (6 + 10) / 2),
                                       (["slow", "slow", "wide", "last"], ["n1", "n2"], 2 * 92)):
            with self.subTest(hosts):
                self.assertEqual(self.computing_ms("simgrid", processors=COSTS, faults=asks(*asked),
                                                   network={"platform": "p.xml", "hosts": hosts}), expected)

    def test_a_file_of_costs_is_kept_with_the_results(self) -> None:
        self.write("costs.json", json.dumps(COSTS))
        self.assertEqual(self.computing_ms(processors={"costs": "costs.json", "signature": "0 s"}), 40)
        (self.folder / "costs.json").unlink()
        self.lockstep("replay", str(next(self.folder.glob("results/runs/*/latest"))))

    def test_wrong_files_of_costs_are_refused(self) -> None:
        for costs, error in (({"protocol": "raft"}, "costs of the protocol 'raft'"), ({"cores": 2}, "costs.json:1:")):
            self.write("costs.json", json.dumps(costs))
            self.assertIn(error, self.simulate(processors={"costs": "costs.json"}, code=65))

    def test_a_search_refuses_processors(self) -> None:
        self.scenario(nodes=4, processors=COSTS)
        self.assertIn("processors: a search", self.lockstep("explore", "s.json", code=65))


class Calibration(Project):
    def calibrated(self, file: pathlib.Path, *flags: str) -> dict[str, Any]:
        printed: dict[str, Any] = json.loads(self.lockstep("calibrate", str(file), "--out", "c.json", "--json", *flags))
        self.assertEqual(printed, json.loads((self.folder / "c.json").read_text()))
        return printed

    def test_pbft_pays_for_signatures_and_the_file_can_be_used(self) -> None:
        file = ROOT / "scenarios/pbft/signature_costs.json"
        flags = ("--set", "duration=1 s", "--set", 'processors={"costs": "c.json"}')
        costs = self.calibrated(file, *flags)
        for key in ("step", "signature", "verification"):
            self.assertGreater(float(costs[key].removesuffix(" us")), 0, key)
        self.assertLessEqual({"pre_prepare", "prepare", "commit"}, set(costs["message_types"]))
        checked = json.loads(self.lockstep("calibrate", str(file), "--check", "--json", *flags))
        self.assertGreater(min(checked.values()), 0)

    def test_the_time_of_a_python_machine_is_included(self) -> None:
        self.protocol("""
            import time

            class Node(Machine):
                def start(self):
                    self.set_timer("work", ms(1))

                @on_timer
                def work(self):
                    until = time.process_time() + 0.02
                    while time.process_time() < until:
                        pass
            """)
        self.scenario(nodes=1, duration="300 ms")
        step_us = float(self.calibrated(self.folder / "s.json")["step"].removesuffix(" us"))
        self.assertGreater(step_us, 20_000 / 2 * 0.9)  # the mean of the start and the timer

    def test_a_check_needs_costs_and_clients(self) -> None:
        self.scenario(protocol="raft")
        self.assertIn("needs costs", self.lockstep("calibrate", "s.json", "--check", code=65))
        self.scenario(protocol="raft", processors={})
        self.assertIn("add clients", self.lockstep("calibrate", "s.json", "--check", code=65))
        self.assertIn("scenario itself", self.lockstep("calibrate", "s.json", "--out", "./s.json", code=64))


if __name__ == "__main__":
    unittest.main()
