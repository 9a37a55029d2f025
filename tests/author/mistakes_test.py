#!/usr/bin/env python3
"""Mistakes in a C++ protocol (mistakes.cpp) that must give neither `pass` nor `complete`."""

import json
import re

from common import Case, main


class Mistakes(Case):
    def search(self, mode, code, **keys):
        scenario = self.write({"protocol": "mistakes", "config": {"mode": mode}, **keys})
        output = self.lockstep("explore", scenario, "--json", code=code)
        return json.loads(output.splitlines()[0]) if code < 3 else output  # progress lines may follow

    def test_a_static_constant_and_unused_choices_are_harmless(self):
        self.assertEqual(self.search("", 0)["caveats"], [])

    def test_an_assert_is_on_in_every_build(self):
        self.assertIn('assert(mode != "assert") failed',
                      self.violation({"protocol": "mistakes", "config": {"mode": "assert"}}))

    def test_invariants_run_after_a_crash(self):
        crash = {"protocol": "mistakes", "duration": "300 ms", "faults": [{"at": "100 ms", "crash": "all"}]}
        for words in ([], ["--on", "processes"]):
            summary = self.summary(crash, *words, code=1)
            self.assertEqual([one["rule"] for one in summary["violations"]], ["n2 survives", "a node runs"])
        self.assertIn("a node runs", self.lockstep("replay", summary["path"], code=1))
        self.assertEqual(self.search("", 1, explore={"crashes": 1})["violations"][0]["schedule"], ["n2 crashed"])
        self.assertEqual(self.search("", 1, **crash, explore={"from": "200 ms"})["violations"][0]["schedule"], [])

    def test_a_check_names_the_notices_that_conflict(self):
        told = [("n1", 1, 7), ("n1", 2, 7), ("n1", 1, 7), ("n2", 1, 8), ("n1", 3, 7)]
        faults = [{"at": f"{at} ms", "decide": {"who": who, "slot": slot, "value": value}}
                  for at, (who, slot, value) in enumerate(told, 1)]
        for rule, steps in (("agreement", ["4", "7"]), ("final agreement", ["4", "7"]), ("names none", ["7"])):
            scenario = self.write({"protocol": "conflicts", "duration": "1 s", "faults": faults,
                                   "expect": {"violates": rule}})
            printed = self.lockstep("run", scenario, "--fabric", "loop", "--no-write")
            self.assertEqual(re.findall(r"^  [A-Z] +(\d+) ", printed, re.M), steps, printed)
            self.assertNotIn("inferred", printed)

    def test_a_dropped_conflict_gets_a_warning(self):
        scenario = self.write({"protocol": "conflicts", "duration": "1 s", "nodes": 2})
        self.assertIn("warning: the check 'drops it' called conflict() and still held",
                      self.lockstep("run", scenario, "--fabric", "loop", "--no-write"))

    def test_a_walk_that_ends_its_process_leaves_its_scenario(self):
        output = self.lockstep("fuzz", "ledger", "--walks", "--seeds", "1..20", "--stop-at", "1", "--json",
                               "--set", "config.flaw=aborts", code=1)
        first = json.loads(output.splitlines()[0])["firsts"][0]
        run = ["run", first["file"], "--fabric", "loop", "--no-write"]
        self.lockstep(*run, code=3)  # the ledger's own exit code
        self.assertIn("verdict: pass", self.lockstep(*run, "--set", "config.flaw=none"))

    def test_a_shutdown_is_no_crash(self):
        summary = self.summary({"protocol": "mistakes", "duration": "300 ms"}, "--on", "processes")
        self.assertIn("verdict: pass", self.lockstep("replay", summary["path"]))

    def test_inspection_names_the_cause(self):
        for mode, cause in (("rand", "used rand"), ("device", "std::random_device"), ("time", "used time"),
                            ("chrono", "steady_clock"), ("static", "::pings' changed")):
            self.assertIn(cause, self.search(mode, 65))

    def test_repetition_finds_what_inspection_misses(self):
        self.assertIn("from the same state", self.search("thread_local", 3))
        self.assertIn("in two processes", self.search("first", 3))

    def test_state_that_copies_or_comparisons_leave_out(self):
        for mode in ("copy", "comparison"):
            self.assertIn("never bad", self.violation({"protocol": "mistakes", "config": {"mode": mode}}))
            self.assertIn("than on its copies", self.search(mode, 3))

    def test_all_members_of_a_monitor_count(self):
        self.assertEqual(self.search("order", 1)["violations"][0]["text"], "reversed")

    def test_choices(self):
        [found] = self.search("choice", 1)["violations"]
        self.assertEqual(found["schedule"][0], "the nodes started and chose 1 0 0")
        self.assertRegex(found["schedule"][1], "^n1 received n2 ping.* and chose 2$")
        self.assertIn("never bad", self.lockstep("run", found["file"], code=1))

    def test_a_machine_with_a_generator_is_searched_for_one_sequence(self):
        self.assertIn("only one sequence was tried", self.lockstep("explore", self.write({"nodes": 2})))


if __name__ == "__main__":
    main()
