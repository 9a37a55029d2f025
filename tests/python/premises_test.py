"""A run lists a built-in rule as checked only if its premise occurred, and strict mode needs a check."""

import json
import unittest
from typing import Any

from project import Project

FILES = [{"name": "song", "size": "10 KiB", "on": ["n1"]}]
SEARCH = {"files": FILES, "orders": [{"at": "500 ms", "node": "n3", "search": "song"}]}
# Rules that need a client, an order or a fault. None of them has a premise in an idle run.
UNUSED = {"room sold twice", "lease outlives", "lease never ends", "move never ends", "strict serializability",
          "message lost", "acknowledged too early", "search unanswered", "file differs", "stormed through",
          "older token accepted", "honest node struck", "configuration safety", "prepared request kept"}


class Premises(Project):
    def summary(self, code: int, **keys: Any) -> dict[str, Any]:
        self.scenario(**{"nodes": 4, "duration": "3 s"} | keys)
        summary: dict[str, Any] = json.loads(
            self.lockstep("run", "s.json", "--fabric", "loop", "--no-write", "--json", code=code))
        return summary

    def listed(self, code: int, **keys: Any) -> dict[str, bool]:
        return {check["name"]: check["judged"] for check in self.summary(code, **keys)["checks"]}

    def own_rules(self) -> dict[str, set[str]]:
        return {protocol: {rule["name"] for rule in rules if not rule["general"]}
                for protocol, rules in json.loads(self.lockstep("list", "--rules", "--json")).items()
                if protocol not in ("maelstrom", "programs")}

    def test_an_idle_run_lists_no_rule_of_an_unused_feature(self) -> None:
        for protocol in self.own_rules():
            with self.subTest(protocol):
                listed = self.listed(0, protocol=protocol, expect={"messages": {}, "figures": {"messages_lost": 0}})
                self.assertEqual(UNUSED & set(listed), set())

    def test_an_idle_cluster_passes_strict_mode_with_the_rules_that_it_exercises(self) -> None:
        summary = self.summary(0, protocol="groups", expect={"recovers_within": "2 s", "strict": True})
        self.assertEqual(summary["check_warnings"], [])
        self.assertIn("election safety", [check["name"] for check in summary["checks"]])

    def test_a_dead_cluster_checks_none_of_its_rules(self) -> None:
        for protocol, rules in self.own_rules().items():
            for death in {"down": ["n1", "n2", "n3", "n4"]}, {"faults": [{"at": "0 s", "crash": "all"}]}:
                with self.subTest(protocol, **death):
                    listed = self.listed(2, protocol=protocol, expect={"strict": True}, **death)
                    self.assertEqual({rule for rule in rules if listed.get(rule)}, set())

    def test_a_run_without_a_leader_warns_and_is_undecided_in_strict_mode(self) -> None:
        split = {"protocol": "raft", "nodes": 3, "config": {"election_timeout": "150 ms"}}
        self.assertRegex(self.summary(0, **split)["check_warnings"][0], "no elected leader, so 'election safety'")
        listed = self.listed(2, **split, expect={"strict": True})
        self.assertEqual((listed["election safety"], listed["vote changed"]), (False, True))
        self.assertNotIn("leader completeness", listed)
        for protocol in "store", "groups", "one_leader", "raft_and_flood", "advanced_bully":
            with self.subTest(protocol):
                summary = self.summary(0, protocol=protocol, down=["n2", "n3", "n4"])
                self.assertIn("there was no elected leader", "".join(summary["check_warnings"]))

    def test_a_rule_is_checked_once_its_premise_occurs(self) -> None:
        for rule, keys in {
            "leader completeness": {"protocol": "raft", "faults": [{"at": "1 s", "crash": "leader"}]},
            "room sold twice": {"protocol": "groups", "workload": {"clients": 2, "mix": {"meet": 1}, "think": "50 ms"}},
            "acknowledged too early": {"protocol": "lamport", "workload": {"clients": 1, "think": "200 ms"}},
            "search unanswered": {"protocol": "flood", "setup": SEARCH, "duration": "10 s"},
            "atomicity": {"protocol": "two_phase_commit"},
        }.items():
            with self.subTest(rule):
                self.assertTrue(self.listed(0, **keys)[rule])

    def test_a_premise_that_the_scenario_asks_for_is_required(self) -> None:
        self.assertFalse(self.listed(2, protocol="flood", setup=SEARCH, down=["n3"],
                                     expect={"strict": True})["search unanswered"])
        self.assertFalse(self.listed(2, protocol="lamport", workload={"clients": 1}, down=["n2", "n3", "n4"],
                                     expect={"strict": True})["acknowledged too early"])

    def test_a_search_lists_only_what_it_exercised(self) -> None:
        self.scenario(protocol="raft", nodes=3, explore={"timers": 0})
        checks = json.loads(self.lockstep("explore", "s.json", "--json", "--strict", code=2))["checks"]
        self.assertEqual([check["name"] for check in checks if check["judged"]], [])

    def test_strict_mode_needs_one_check(self) -> None:
        self.protocol("""
            class Node(Machine):
                def start(self):
                    self.send(self.nodes[0], Ping())

                @on_message
                def ping(self, sender, message: Ping):
                    pass
        """)
        self.scenario(nodes=2, sweep={"repeat": 2}, explore={})
        for words in (("run", "s.json", "--no-write"), ("sweep", "s.json"), ("explore", "s.json"),
                      ("fuzz", "p.py", "--seeds", "1..3", "--no-write")):
            with self.subTest(words[0]):
                self.lockstep(*words)
                self.assertIn("strict mode requires at least one check", self.lockstep(*words, "--strict", code=2))

    def test_results_say_what_each_rule_requires(self) -> None:
        sentence = "At most one leader is elected in each term."
        checks = self.summary(0, protocol="raft", sweep={"repeat": 2})["checks"]
        self.assertIn({"name": "election safety", "judged": True, "kind": "safety", "sentence": sentence}, checks)
        for words in ("run", "s.json"), ("sweep", "s.json"), ("fuzz", "raft", "--seeds", "1..3"):
            with self.subTest(words[0]):
                self.assertIn(f"  election safety (safety): {sentence}\n", self.lockstep(*words, "--verbose"))
        self.assertIn(sentence, next(self.folder.glob("results/runs/*/*/report.html")).read_text())
        self.assertIn(sentence, self.lockstep("list", "--rules", "--protocol", "store"))
        self.assertIn("raft", self.lockstep("list", "--rules", "--protocol", "rafd", code=64))

        summary = self.summary(1, protocol="raft", down=["n2", "n3"], expect={"recovers_within": "1 s"})
        violation, = summary["violations"]
        self.assertEqual((violation["rule"], violation["kind"]), ("recovery", "liveness"))
        self.assertIn(violation["sentence"], self.lockstep("run", "s.json", "--no-write", "--verbose", code=1))


if __name__ == "__main__":
    unittest.main()
