"""The clients of the two Bully elections, and the metrics and the number of traitors: elections_test.py PROGRAM"""

import csv
import json
import unittest
from typing import Any

from project import Project

TIMEOUTS = {"bully": {"heartbeat_timeout": "300 ms", "answer_timeout": "100 ms"},
            "advanced_bully": {"profile": "lan", "heartbeat": "100 ms", "election_timeout": "300 ms",
                               "lease": "1 s", "renew_every": "100 ms"}}
CLIENTS = {"clients": 2, "think": "50 ms", "start": "1 s", "timeout": "1 s", "attempt_timeout": "100 ms",
           "backoff": "10..20 ms"}
SHARED = ("elections", "election_messages", "coordinator_changes", "last_coordinator", "last_coordinator_at_ms",
          "failover_ms", "longest_vacancy_ms")
GREETER = """
    class Node(Machine):
        def start(self):
            self.send_to_peers(Ping())

        @on_message
        def ping(self, sender: NodeId, message: Ping):
            pass

    @invariant
    def harmless(cluster):
        return True
    """


def silence(who: Any, *messages: str, at: str = "3 s") -> dict[str, Any]:
    does = [{"silent": {"message": name}} for name in messages] or [{"silent": {}}]
    return {"at": at, "traitor": {"who": who, "does": does}}


class Elections(Project):
    def summary(self, protocol: str, *faults: dict[str, Any], **keys: Any) -> dict[str, Any]:
        scenario = {"protocol": protocol, "nodes": 4, "duration": "10 s", "network": {"latency": "5 ms"},
                    "config": TIMEOUTS.get(protocol, {}), "faults": faults}
        summary: dict[str, Any] = json.loads(self.simulate("--json", **scenario | keys))
        return summary

    def figures(self, protocol: str, *faults: dict[str, Any], **keys: Any) -> dict[str, Any]:
        figures: dict[str, Any] = self.summary(protocol, *faults, **keys)["figures"]
        return figures

    def sweep(self, **keys: Any) -> list[dict[str, str]]:
        self.scenario(**keys)
        printed = self.lockstep("sweep", "s.json", "--out", "out")
        self.assertNotIn("no effect", printed)
        with next(self.folder.glob("out/*/latest/runs.csv")).open() as table:
            return list(csv.DictReader(table))


class Clients(Elections):
    def test_a_write_takes_two_round_trips_and_sends_no_election_message(self) -> None:
        for protocol in TIMEOUTS:
            with self.subTest(protocol):
                idle, busy = self.figures(protocol), self.figures(protocol, workload=CLIENTS | {"clients": 1})
                self.assertEqual((busy["availability"], busy["latency_p50_ms"]), (1, 20))
                self.assertEqual([busy[name] for name in SHARED], [idle[name] for name in SHARED])
                self.assertGreater(idle["election_messages"], 0)

    def test_only_the_advanced_bully_waits_for_a_lease(self) -> None:
        for protocol, shortest, longest in ("bully", 300, 410), ("advanced_bully", 900, 1020):
            with self.subTest(protocol):
                patient = CLIENTS | {"timeout": "5 s"}
                figures = self.figures(protocol, {"at": "3 s", "crash": "leader"}, workload=patient)
                self.assertLess(figures["failover_ms"], 510)
                self.assertTrue(shortest <= figures["longest_vacancy_ms"] <= longest, figures)
                self.assertTrue(0 < figures["recovery_ms"] - figures["longest_vacancy_ms"] < 300, figures)

    def test_clients_leave_a_minority_that_redirects_them(self) -> None:
        cut = {"at": "3 s", "partition": [["n1", "n7"], ["n2..n6"]]}
        for protocol in TIMEOUTS:
            with self.subTest(protocol):
                figures = self.figures(protocol, cut, nodes=7, workload=CLIENTS, expect={"recovers_within": "3 s"})
                self.assertGreater(figures["availability"], 0.7)

    def test_a_minority_acknowledges_nothing(self) -> None:
        for protocol in TIMEOUTS:
            with self.subTest(protocol):
                figures = self.figures(protocol, {"at": "3 s", "crash": ["n1", "n2"]}, workload=CLIENTS)
                self.assertAlmostEqual(figures["availability"], 2 / 9, delta=0.02)
                self.assertIsNone(figures["recovery_ms"])


class Traitors(Elections):
    def test_a_silent_leader_costs_as_much_as_a_crashed_one(self) -> None:
        for protocol in "bully", "advanced_bully", "raft":
            silent = self.figures(protocol, silence("leader"))
            crashed = self.figures(protocol, {"at": "3 s", "crash": "leader"})
            for name in "failover_ms", "recovery_ms", "longest_vacancy_ms":
                with self.subTest(protocol=protocol, metric=name):
                    self.assertAlmostEqual(silent.get(name, 0), crashed.get(name, 0), delta=20)
            self.assertGreater(silent["recovery_ms"], 100)

    def test_a_coordinator_that_only_answers_keeps_the_plain_bully_from_serving(self) -> None:
        stall = silence("n4", "coordinator", "heartbeat")
        for keys in {}, {"workload": CLIENTS}:
            summary = self.summary("bully", stall, **keys)
            self.assertIsNone(summary["figures"]["recovery_ms"])
            for name in "failover_ms", "longest_vacancy_ms":
                self.assertGreater(summary["figures"][name], 6500)
                self.assertIn(name, summary["lower_bounds"])
        self.assertLess(summary["figures"]["availability"], 0.3)

    def test_a_harmless_traitor_keeps_leading(self) -> None:
        for protocol in TIMEOUTS:
            figures = self.figures(protocol, silence("leader", "election"))
            self.assertEqual([figures[name] for name in ("recovery_ms", "longest_vacancy_ms", "failover_ms")],
                             [0, 0, None])

    def test_a_random_traitor_is_not_judged_as_honest(self) -> None:
        summary = self.summary("advanced_bully", {"at": "0 s", "twins": "1 of n4..n4"},
                               {"every": "100 ms", "act": "all"}, {"at": "3 s", "hand_over": "leader"},
                               config={"profile": "lan"}, network={"latency": "uniform 1..9 ms"})
        self.assertEqual(summary["violations"], [])

    def test_the_quorum_is_lost_with_the_third_of_seven(self) -> None:
        for who in "${k}", "${k} of n1..n6":
            rows = self.sweep(protocol="advanced_bully", nodes=7, duration="6 s", config=TIMEOUTS["advanced_bully"],
                              values={"k": 0}, faults=[silence(who)], sweep={"values.k": [0, 1, 2, 3]})
            self.assertEqual([row["recovery_ms"] for row in rows], ["0", "0", "0", ""])
            self.assertEqual([float(row["longest_vacancy_ms"]) for row in rows], [0, 0, 0, 3000])

    def test_the_number_is_an_axis_for_a_protocol_of_a_user(self) -> None:
        self.protocol(GREETER)
        faults = [silence(0, at="10 ms") | {"for": "500 ms"}, {"after": "1 ms", "crash": "all", "for": "1 ms"}]
        rows = self.sweep(nodes=4, faults=faults, sweep={"faults[0].traitor.who": [0, 1, 2]})
        # All nodes greet at the start, and the honest ones again after the crash.
        self.assertEqual([int(row["messages_sent"]) for row in rows], [12 + 12, 12 + 9, 12 + 6])

    def test_the_number_is_an_axis_of_an_adversary_and_of_twins(self) -> None:
        pbft = {"protocol": "pbft", "nodes": 7, "duration": "200 ms", "workload": {"clients": 1, "think": "20 ms"}}
        for keys, axis in (({"adversary": {"traitors": 0, "compose": {}}}, "adversary.traitors"),
                           ({"faults": [{"at": "0 s", "twins": 0}]}, "faults[0].twins")):
            digests = [row["digest"] for row in self.sweep(**pbft, **keys, sweep={axis: [0, 1, 2]})]
            self.assertEqual(len(set(digests)), 3)
            self.assertEqual(digests[0], json.loads(self.simulate("--json", **pbft))["digest"])

    def test_a_wrong_number_is_refused(self) -> None:
        for number in -1, 1.5, 5:
            refusal = self.simulate(code=65, protocol="bully", nodes=4, faults=[silence(number, at="0 s")])
            self.assertIn("traitor.who: the cluster has 4 nodes; write a whole number from 0 to 4", refusal)


if __name__ == "__main__":
    unittest.main()
