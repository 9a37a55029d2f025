"""The ready-made checks in every way of running a protocol. sim/hosted/checks/brute_force_test.cpp tests the rules."""

import json
import re
import unittest

from project import ROOT, Project

SOURCE = """
@dataclass
class Out:
    value: int = 1
    index: int = 1

@dataclass
class In:
    value: int = 1

@dataclass
class Text:
    value: str

@dataclass
class Table:
    value: dict[int, float]

@dataclass
class Say:
    notice: str

class Node(Machine):
    checks = %s

    @on_request
    def say(self, request: Say):
        self.notify(eval(request.notice))
"""
CRASH = {"crash": "n1", "for": "1 ms"}


def say(node, notice):
    return {"say": {"who": f"n{node}", "notice": notice}}


def timed(*actions):
    return [{"at": f"{10 * number} ms"} | action for number, action in enumerate(actions, 1)]


class Checks(Project):
    def declare(self, checks, more=""):
        self.protocol(SOURCE % checks + more)

    def play(self, *actions, code=0, **keys):
        return self.simulate(nodes=3, faults=timed(*actions), code=code, **keys)

    def explore(self, *requests, code=0, **bounds):
        self.scenario(nodes=2, explore={"requests": requests} | bounds)
        return json.loads(self.lockstep("explore", "s.json", "--json", "--jobs", "1", code=code))

    def test_each_check_remembers_across_a_crash(self):
        for check, last, text in [
            ("ConsensusCheck(Out)", say(1, "Out(2)"), "consensus agreement: n1 decided 2, but n1 had decided 1"),
            ("LogCheck(Out)", say(1, "Out(1, 3)"), "log order: n1 applied index 3, but its next entry is 2"),
            ("ElectionCheck(Out, term='index')", say(2, "Out()"), "election safety: n2 became leader in index 1"),
            ("BroadcastCheck(Out, sent=In)", say(1, "Out()"), "broadcast integrity: n1 delivered 1 2 times"),
        ]:
            with self.subTest(check):
                self.declare(f"[{check}]")
                self.assertIn(text, self.play(say(1, "In()"), say(1, "Out()"), CRASH, last, code=1))

    def test_equal_values_agree_whatever_their_order(self):
        self.declare("ConsensusCheck(Table)")
        self.play(say(1, "Table({1: 1, 2: 2})"), say(2, "Table({2: 2.0, 1: 1})"))

    def test_a_traitor_counts_only_while_it_is_honest(self):
        self.declare("[ConsensusCheck(Out)]")
        twins = {"twins": "n1"}
        self.play(twins, say(1, "Out(1)"), say(2, "Out(2)"))
        self.play(say(1, "Out(1)"), twins, say(2, "Out(2)"), code=1)
        self.assertIn("warning: the consensus check had no notice", self.play(twins, say(1, "Out(1)")))

    def test_an_idle_check_never_passes_although_another_has_judged(self):
        self.declare("[ConsensusCheck(Out), ConsensusCheck(In, name='second')]")
        self.assertIn("the second check had no notice 'in'", self.play(say(1, "Out()"), code=2))
        self.assertIn("warning: the second check", self.play(say(1, "Out()"), CRASH))
        self.assertIn("undecided: no honest node decided", self.lockstep("sweep", "s.json", "--jobs", "1", code=2))
        self.assertIn("second agreement", self.explore(say(1, "Out()"), code=2)["not_checked"])
        self.protocol("class Node(Machine):\n    checks = [ConsensusCheck(Ping)]")
        self.lockstep("fuzz", "p.py", "--seeds", "1..2", "--budget", "none", "--jobs", "1", code=2)

    def test_a_search_tells_orders_apart_that_lead_to_the_same_machines(self):
        for more in ("", "@invariant\ndef holds(cluster): pass"):
            self.declare("[ElectionCheck(Out, resigned=In, term=None)]", """
    def start(self):
        self.send(self.id, Ping())

    @on_message
    def ping(self, sender, message: Ping):
        self.notify(Out())
        if self.id == 1:
            self.notify(In())
""" + more)
            self.assertEqual(self.explore(code=1)["violations"][0]["name"], "election safety")

    def test_a_search_forks_the_memory_and_continues_that_of_the_run(self):
        self.declare("[ConsensusCheck(Out)]")
        self.assertIn("consensus agreement", self.explore(say(1, "Out(self.choose([1, 2]))"))["checked"])
        self.scenario(faults=timed(say(1, "Out(1)"), CRASH), explore={"from": "50 ms", "requests": [say(1, "Out(2)")]})
        self.assertIn("n1 had decided 1", self.lockstep("explore", "s.json", "--jobs", "1", code=1))

    def test_liveness(self):
        self.declare("[ConsensusCheck(Out, proposed=In, liveness=True)]")
        actions, expect = [say(1, "In()"), say(1, "Out()"), say(2, "Out()")], {"recovers_within": "200 ms"}
        self.assertIn("consensus liveness: n3 has not decided", self.play(*actions, expect=expect, code=1))
        self.play(*actions, {"isolate": "n3"}, expect=expect)
        self.play(*actions, expect={**expect, "ignore": ["consensus liveness"]})
        self.declare("[LogCheck(Out, liveness=True)]")
        self.assertEqual(self.explore(say(1, "Out()"), check_end=True, code=1)["violations"][0]["name"], "log liveness")

    def test_a_busy_log_is_live_until_a_node_stops_applying(self):
        for last, code in ((1000, 0), (50, 1)):
            self.declare("[LogCheck(Out, liveness=True)]", f"""
    def start(self):
        self.set_timer("tick", ms(25) * (self.id - 1), 1)

    @on_timer
    def tick(self, index):
        self.notify(Out(1, index))
        if self.id < 3 or index < {last}:
            self.set_timer("tick", ms(10), index + 1)
""")
            output = self.play(CRASH | {"crash": "n2"}, expect={"recovers_within": "200 ms"}, code=code)
        self.assertIn("n3 has yet to apply index 51", output)

    def test_real_nodes_and_their_journals(self):
        for notice, code, text in (("Out(self.id)", 1, "consensus agreement"), ("In()", 2, "had no notice 'out'")):
            self.declare("[ConsensusCheck(Out)]", f"    def start(self): self.notify({notice})")
            self.scenario(nodes=2, duration="100 ms")
            output = self.lockstep("run", "s.json", "--on", "processes", "--json", code=code)
            self.assertIn(text, output)
            journals = (self.folder / json.loads(output)["path"]).glob("nodes/*/journal")
            self.assertIn(text, self.lockstep("replay", *journals, "--no-write", code=code))

    def test_twins_find_a_small_quorum(self):
        echo = "from lockstep.checks import ConsensusCheck\n" + (ROOT / "docs/examples/signed_echo.py").read_text()
        echo = echo.replace('round=["round"])', 'round=["round"], decision="", proposal="", progress="none")\n'
                            "    checks = [ConsensusCheck(Decided, proposed=Proposed)]\n    local_delivery = True")
        self.scenario(nodes=4, duration="20 ms", sweep={"twins": {"rounds": 1}})
        for quorum, code in (("3", 0), ("2", 1)):
            self.write("p.py", echo.replace("self.quorum", quorum))
            output = self.lockstep("sweep", "s.json", "--jobs", "1", "--out", quorum, code=code)
        self.assertIn("consensus agreement", output)

    def test_the_fuzzer_finds_the_bug_in_the_manual(self):
        page = (ROOT / "docs/reference/ready_made_checks.md").read_text()
        self.write("p.py", re.findall(r"```python\n(.*?)```", page, re.DOTALL)[0])
        output = self.lockstep("fuzz", "p.py", "--seeds", "1..10", "--budget", "none", "--jobs", "1", code=1)
        self.assertIn("consensus agreement", output)

    def test_mistakes_are_refused_on_loading(self):
        for checks, text in [
            ("[ConsensusCheck(Out, slot='indx')]", "did you mean 'index'"),
            ("[ConsensusCheck('out')]", "out is not a dataclass"),
            ("[ConsensusCheck]", "may hold only checks"),
            ("()\n    check = ConsensusCheck(Out)", "would never run"),
            ("[ConsensusCheck(Out)]\n    class Late(Out): pass", "would ignore its subclass Late"),
            ("[LogCheck(Out, submitted=Text)]", "give both the same type"),
        ]:
            with self.subTest(checks):
                self.declare(checks)
                self.assertIn(text, self.play(code=65))

    def test_an_older_protocol_may_use_the_attribute_for_something_else(self):
        self.declare("3")
        self.play()


class StepProtocol(Project):
    def run_program(self, *checks, body=None, code=65, **keys):
        fields = [{"name": "value", "kind": "text"}, {"name": "index", "kind": "integer"}]
        notices = [{"name": "a", "fields": fields}, {"name": "b", "fields": fields}, {"name": "empty"}]
        description = json.dumps({"version": 1, "notices": notices, "checks": checks} | keys)
        step = json.dumps({"effects": [{"effect": "notify", "type": "a", "body": body}]})
        self.write("p.sh", f"#!/bin/sh\nwhile read -r line; do case $line in *describe*) echo '{description}';;"
                           f" *started*) echo '{step}';; *) echo '{{}}';; esac; done")
        return self.simulate(protocol="p.sh", code=code)

    def test_wrong_declarations(self):
        log, election = {"check": "log", "applied": "a"}, {"check": "election", "elected": "a"}
        broadcast = {"check": "broadcast", "delivered": "a", "sent": "b"}
        for check, text in [
            (7, "must be an object"),
            ({"check": "paxos"}, "does not exist"),
            ({"check": "consensus"}, "needs a notice as 'decided'"),
            ({"check": "consensus", "decided": "a", "slot": "value"}, "could never fail"),
            (log | {"applied": "c"}, "not among the protocol's notices"),
            (log | {"submitted": "a"}, "names the notice 'a' twice"),
            (log | {"submited": "b"}, "did you mean 'submitted'"),
            (log | {"restored": "empty"}, "needs the field 'index' in the notice 'empty'"),
            (log | {"index": "value"}, "needs an integer"),
            (log | {"value": None}, "needs the name of a field"),
            (log | {"first_index": "0"}, "an integer from 0"),
            (log | {"unique": 1}, "true or false"),
            (election, "needs the field 'term'"),
            (election | {"term": "index", "liveness": True}, "set 'resigned' or 'leader'"),
            (broadcast | {"order": ["fifo", "casual"]}, "fifo, causal or total"),
            (broadcast | {"uniform": True}, "set both"),
            (broadcast | {"sent": "empty"}, "needs the field 'value'"),
        ]:
            with self.subTest(check):
                self.assertIn(text, self.run_program(check))
        self.assertIn("set its 'name'", self.run_program(log, log))
        self.assertIn("rename yours", self.run_program(log, invariants=["log order"]))
        for layout in ("@a", -1, {"data": "byte"}, {"data": "@b"}, {"data": [1]}):
            self.assertRegex(self.run_program(wire_layouts={"a": layout}), "wire (size in|layout of) 'a'")

    def test_a_notice_must_have_its_declared_fields(self):
        log = {"check": "log", "applied": "a"}
        self.run_program(log, body={"index": 1, "value": "x"}, code=0)
        self.assertIn("a check needs a value in 'value'", self.run_program(log, body={"index": 1}, code=1))
        self.assertIn("a check needs an integer", self.run_program(log, body={"index": "1", "value": "x"}, code=1))


if __name__ == "__main__":
    unittest.main()
