"""The explanation of a shrunk finding shows its cause in 40 lines: causes_test.py PROGRAM

The scenarios are what campaigns have found and shrunk. Each test reads the screen that `fuzz` prints for one.
"""

import json
import re
import sys
import unittest

from project import ROOT, Project

PROTOCOLS = ROOT / "tests/python/causes"
EXAMPLES = ROOT / "docs/examples"


def script(*operations):
    return {"clients": 1, "script": [{"at": at, "client": "c1", verb: body} for at, verb, body in operations]}


class Causes(Project):
    def screen(self, source, rule, bug=("", ""), **scenario):
        """`bug` is a text of the source and its replacement."""
        self.assertIn(bug[0], source.read_text())
        self.write("p.py", source.read_text().replace(*bug))
        self.scenario(expect={"violates": rule} | scenario.pop("expect", {}), **scenario)
        run = json.loads(self.lockstep("run", "s.json", "--fabric", "loop", "--json", "--with-timeline"))
        self.text = "".join(line + "\n" for line in run["timeline"]) + run["chain"]
        self.assertLessEqual(len(self.text.splitlines()) + 2, 40, self.text)  # with the file and the report

    def shows(self, *parts):
        """The parts must appear in this order. "…" stands for any text within a line."""
        pattern = r"(?s:.*)".join(".*".join(map(re.escape, part.split("…"))) for part in parts)
        self.assertRegex(self.text, pattern, "\n" + self.text)

    def test_an_ignored_remove_and_the_states_that_differ(self):
        element = {"element": "k1"}
        self.screen(PROTOCOLS / "orswot.py", "convergence", nodes=2, seed=3, duration="4.136 s",
                    config={"bug": "equal_clocks"},
                    workload=script(("3 s", "add", element), ("4 s", "remove", element)))
        self.shows('c1 requested #1 add{element="k1"} at n1', 'c1 requested #2 remove{element="k1"} at n1',
                   "n2 received n1 state{clock=[1 0] dots={}} | no visible change",
                   "n1 state=State(clock=[1 0] dots={})", "n2 state=State(clock=[1 0] dots={'k1':[[1 1]]})")

    def test_the_merges_in_which_an_element_vanishes(self):
        element = {"element": "k2"}
        self.screen(PROTOCOLS / "orswot.py", "convergence", nodes=2, duration="420 ms", config={"bug": "one_dot"},
                    workload=script(("100 ms", "add", element), ("300 ms", "add", element),
                                    ("400 ms", "remove", element)),
                    faults=[{"at": "100 ms", "clog": {"from": "n1", "to": "n2"}}])
        self.shows("#1 add", "#2 add", "n1 received n2 state…dots.k2=[[1 1]]→[[1 2]]", "#3 remove",
                   "n1 received n2 state…dots={'k2':[[1 2]]}→{}")

    def test_the_whole_quorum_and_the_last_changes_of_its_senders(self):
        self.screen(PROTOCOLS / "caspaxos.py", "linearizability", nodes=3, seed=2, duration="110 ms",
                    config={"bug": "erase_forgets_promise"}, network={"duplicate": "1/2", "duplicate_by": "100 ms"},
                    faults=[{"at": "20 us", "get": "n3"}, {"at": "20 ms", "cas": {"who": "n1", "value": "v1"}},
                            {"at": "100 ms", "get": "n1"}], expect={"linearizable": True})
        self.shows("#r1 get", "n1 n2 received n3 erase…promised=[1 3]→[0 0]", "#r2 cas",
                   "n1 received n3 accept…(duplicate, sent at 0.002 s)…value='v1'→None", "#r3 get",
                   "n1 received n1 promise…accepted=[1 3] value=none}",
                   'n1 received n2 promise…accepted=[1 1] value="v1"}',
                   "n1 received n1 n2 accepted")
        self.assertEqual(self.text.count("cas"), 2, self.text)  # the step and its mark, but not the timeline
        self.assertIn("before: 3 nodes, 0 faults, 3 requests", self.lockstep("shrink", "s.json", "--seconds", "1"))

    def test_a_stall_names_the_operation_and_the_message_that_is_ignored(self):
        reply = "        self.send_when_durable(sender, Stored"
        self.screen(EXAMPLES / "abd.py", "recovery", (reply, "    " + reply), nodes=1, duration="10 s",
                    workload=script(("100 ms", "get", "k1")), expect={"recovers_within": "5 s"})
        self.shows("n1 received n1 store…| no visible change", 'get{key="k1"} begins, and ends with failed')

    def test_concurrent_operations_of_a_client_keep_their_numbers(self):
        self.screen(EXAMPLES / "abd.py", "linearizability", ("tag > self.version", "tag != self.version"), nodes=1,
                    duration="3 s",
                    workload=script(("1 s", "put", {"k1": "7"}), ("1 s", "get", "k1"), ("2 s", "get", "k1")))
        self.shows("#2 get", "n1 received n1 store…value='7'→None")
        self.assertNotIn("#1 get", self.text)

    def test_votes_show_their_values_and_no_signatures(self):
        attack = str(ROOT / "scenarios/fast_bft/zyzzyva_attack.json")
        self.text = json.loads(self.lockstep("run", attack, "--fabric", "loop", "--json"))["chain"]
        self.shows("n2 received n1 n3 n4 vote{ballot={view=2 value=", "n3 received n1 n4 vote{ballot={view=3 value=")
        self.assertNotIn("signature", self.text)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
