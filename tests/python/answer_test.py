"""A campaign explains its finding on one screen, and a pass is short: answer_test.py PROGRAM"""

import json
import re
import sys
import unittest

from project import PRELUDE, ROOT, Project

FIRST_FINDING = ("--seeds", "1..1000", "--stop-at", "1", "--shrink-seconds", "600")
DEAF = """
from lockstep import Machine, on_request
from lockstep.services import Done, Found, Get, Put, Register

class Deaf(Machine):
    service = Register(Get, Put)

    @on_request
    def operation(self, request: Get | Put):
        if isinstance(request, KIND):
            self.reply(self.request_id, REPLY)
"""
TWO_RULES = PRELUDE + """
class Sample(Machine):
    def start(self):
        self.heard = 0
        self.send_to_peers(Ping())

    @on_message
    def ping(self, sender, message: Ping):
        self.heard += 1

@invariant
def silent(cluster):
    return len(cluster) != 2 or all(node.heard == 0 for node in cluster)

@invariant
def quiet(cluster):
    return all(node.heard < 2 for node in cluster)
"""


class Answer(Project):
    def setUp(self):
        super().setUp()
        readme = (ROOT / "README.md").read_text(encoding="utf-8")
        self.write("lowest.py", re.search(r"```python\n(.*?)```", readme, re.S)[1])

    def test_the_readme_example_shows_the_missed_message_and_the_values(self):
        output = self.lockstep("fuzz", "lowest.py", *FIRST_FINDING, code=1)
        self.assertLessEqual(len(output.splitlines()), 25, output)
        self.assertRegex(output, r"not sent again:\n.* n1 to n2: hello\n")
        self.assertIn("at the check:\n  n1 leader=1\n  n2 leader=2\n", output)
        self.assertTrue((self.folder / re.search(r"^report: (.*)", output, re.M)[1]).is_file())
        self.assertEqual([line.split()[0] for line in output.splitlines()
                          if line.lstrip().startswith(("seed", "again:", "verdict:"))], ["seed", "again:", "verdict:"])

    def test_the_shrunk_file_is_not_among_the_findings(self):
        self.lockstep("fuzz", "lowest.py", *FIRST_FINDING, code=1)
        self.write("lowest.py", (self.folder / "lowest.py").read_text().replace("min(self.leader, sender)", "1")
                   .replace("= self.id", "= 1"))
        suite = json.loads(self.lockstep("run", "results/fuzz", "--fabric", "loop", "--json"))
        self.assertEqual(len(suite["runs"]), 1)

    def test_nothing_is_shrunk_without_files_or_time_or_for_json(self):
        for flags in (["--no-write"], ["--shrink-seconds", "0"], ["--json"]):
            output = self.lockstep("fuzz", "lowest.py", "--seeds", "1..1000", "--stop-at", "1", *flags, code=1)
            self.assertNotIn("shrunk", output)
        self.assertEqual(list(self.folder.rglob("*shrunk*")), [])

    def test_each_rule_is_explained_once(self):
        self.write("two.py", TWO_RULES)
        output = self.lockstep("fuzz", "two.py", "--seeds", "1..40", "--shrink-seconds", "600", code=1)
        self.assertEqual(sorted(re.findall(r"^steps before the violation of (\w+)", output, re.M)), ["quiet", "silent"])

    def test_a_failure_of_shrinking_keeps_the_verdict(self):
        (self.folder / "results/fuzz/lowest.py").mkdir(parents=True)
        self.write("results/fuzz/lowest.py/results", "a file in place of the folder")
        self.assertRegex(self.lockstep("fuzz", "lowest.py", *FIRST_FINDING, code=1),
                         r"(?s)\nnot shrunk: .*lowest.py/results.*\nverdict: violated")

    def test_an_undeclared_check_is_no_warning_unless_strict(self):
        store = ("fuzz", str(ROOT / "docs/examples/causal_store.py"), "--seeds", "1..10")
        output = self.lockstep(*store)
        self.assertIn("not checked: liveness (the protocol promises none)", output)
        self.assertNotIn("warning", output)
        self.assertIn("promises no liveness, so recovery was not", self.lockstep(*store, "--strict", code=2))
        self.assertIn("not checked: recovery (--ignore)", self.lockstep(*store, "--strict", "--ignore", "recovery"))

    def test_a_byzantine_protocol_may_promise_no_progress(self):
        source = (ROOT / "docs/examples/signed_echo.py").read_text()
        self.write("echo.py", source.replace('Byzantine(round=["round"]', 'Byzantine(progress="none", round=["round"]'))
        output = self.lockstep("fuzz", "echo.py", "--seeds", "1..10", "--strict")
        self.assertIn("not checked: recovery (the Byzantine declaration promises no progress)", output)
        self.assertNotIn("warning", output)

    def test_a_protocol_without_checks_says_so(self):
        self.write("two.py", TWO_RULES.partition("@invariant")[0])
        self.assertIn("checked: nothing", self.lockstep("fuzz", "two.py", "--seeds", "1..3"))
        self.simulate(protocol="two.py")
        self.assertIn("checked: nothing", self.lockstep("run", "s.json", "--fabric", "loop"))

    def test_a_service_that_ignores_reads_or_writes_does_not_pass(self):
        for answered, reply, missing in (("Put", "Done()", "read"), ("Get", "Found(None)", "write")):
            self.write("deaf.py", DEAF.replace("KIND", answered).replace("REPLY", reply))
            output = self.lockstep("fuzz", "deaf.py", "--seeds", "1..40", code=2)
            self.assertIn(f"no {missing} succeeded, so linearizability was not checked; check that the nodes", output)
            only = json.dumps({answered.lower(): 1})
            self.assertIn(f"add a workload with {missing}s",
                          self.lockstep("fuzz", "deaf.py", "--seeds", "1..40", "--set", f"workload.mix={only}"))

    def test_a_gap_is_reported_once(self):
        output = self.simulate(protocol=str(ROOT / "docs/examples/paxos.py"), code=2)
        self.assertEqual(output.count("had no notice 'decided'"), 1, output)
        output = self.simulate(protocol="raft", duration="1 s", faults=[{"at": "900 ms", "crash": "all"}],
                               expect={"recovers_within": "2 s"}, code=2)
        self.assertEqual(output.count("make it longer"), 1, output)

    def test_inventories_need_verbose(self):
        paxos = ("fuzz", str(ROOT / "docs/examples/paxos.py"), "--seeds", "1..200")
        self.assertLessEqual(len([line for line in self.lockstep(*paxos).splitlines() if " found" not in line]), 8)
        self.assertRegex(self.lockstep(*paxos, "--verbose"), r"(?s)fault injected.*never reached.*strategies used")


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[2:]])
