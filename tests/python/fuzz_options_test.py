"""The flags --set, --ignore and --junit of `fuzz`, and its summary: fuzz_options_test.py PROGRAM"""

import json
import unittest
from xml.etree import ElementTree

from project import ROOT, Project

PROTOCOL = r"""
@dataclass
class Config:
    broken: str = ""

@dataclass
class Unsent:
    pass

class Sample(Machine):
    config: Config

    def start(self):
        self.ticked = False
        self.send_to_peers(Ping())
        self.set_timer("tick", ms(1), 7)
        self.set_timer("cancelled", ms(1))
        self.cancel_timer("cancelled")

    @on_message
    def receive(self, sender, message: Ping | Unsent):
        pass

    @on_timer
    def tick(self, number):
        self.ticked = True

    @on_timer
    def cancelled(self):
        pass

def broken(cluster, name):
    return [node for node in cluster if name in node.config.broken]

@invariant
def early_rule(cluster):
    assert not broken(cluster, "early"), '<a> & "b" \x01 \uffff'

@invariant
def later(cluster):
    assert not any(node.ticked for node in broken(cluster, "later"))

@at_end
def final(cluster):
    assert not broken(cluster, "final")

@eventually
def first(group):
    assert not broken(group, "first")

@eventually
def second(group):
    assert not broken(group, "second")

@sometimes
def ticked(cluster):
    return any(node.ticked for node in cluster)

@sometimes
def impossible(cluster):
    return False
"""


class Options(Project):
    def setUp(self):
        super().setUp()
        self.protocol(PROTOCOL)

    def fuzz(self, *flags, code=0):
        return self.lockstep("fuzz", "p.py", "--seeds", "1..20", "--stop-at", "1", *flags, code=code)

    def printed(self, protocol, *flags):
        return [json.loads(self.lockstep("fuzz", protocol, "--print", str(seed), *flags)) for seed in range(20, 26)]

    def junit(self):
        suite = ElementTree.parse(self.folder / "ci/r.xml").find("testsuite")
        for count, tag in ("tests", "testcase"), ("failures", "failure"), ("errors", "error"), ("skipped", "skipped"):
            self.assertEqual(int(suite.get(count)), len(list(suite.iter(tag))))
        return {case.get("name"): case[0].tag for case in suite}

    def test_every_scenario_has_the_settings(self):
        for protocol in "p.py", "raft":
            for one in self.printed(protocol, "--set", "nodes=2", "--set", "network.ordering=fifo"):
                self.assertEqual((one["nodes"], one["network"]["ordering"]), (2, "fifo"))
        self.scenario(protocol="raft", expect={"ignore": ["log matching"]})
        for one in self.printed("raft", "--from", "s.json", "--set", "nodes=9", "--ignore", "recovery"):
            self.assertEqual((one["nodes"], one["expect"]["ignore"]), (9, ["log matching", "recovery"]))

    def test_deadlines_follow_the_settings(self):
        self.lockstep("fuzz", "raft", "--seeds", "20..30", "--set", "config.election_timeout=10..20 s")
        self.assertIn("liveness was never required, so first, second were not checked",
                      self.fuzz("--set", "network.latency=1 s", "--set", "config.broken=first"))

    def test_mistakes_are_refused(self):
        for flag, value, code, text in (("--set", "config.brokn=x", 65, "did you mean 'broken'"),
                                        ("--set", "nodes=99", 65, "max_nodes"), ("--set", "seed=1", 64, "--seeds"),
                                        ("--ignore", "early_rule", 64, "did you mean 'early rule'"),
                                        ("--ignore", "machine failure", 64, "ends the run"),
                                        ("--junit", "p.py/r.xml", 73, "cannot write")):
            self.assertIn(text, self.fuzz(flag, value, code=code))
        self.assertIn("did you mean 'later'", self.simulate(expect={"ignore": ["latr"]}, code=65))
        self.assertIn("remove one", self.simulate(expect={"ignore": ["later"], "violates": "later"}, code=65))

    def test_a_finding_behind_an_ignored_rule_repeats_and_shrinks(self):
        for rule in "later", "final":
            flags = "--set", f"config.broken=early {rule}", "--ignore", "early rule"
            found, = json.loads(self.fuzz(*flags, "--json", code=1))["firsts"]
            small = json.loads(self.lockstep("shrink", found["file"], "--json", "--seconds=600"))
            for file, code in (found["file"], 1), (small["file"], 0):
                run = json.loads(self.lockstep("run", file, "--fabric", "loop", "--no-write", "--json", code=code))
                self.assertEqual([one["rule"] for one in run["violations"]], [rule])
        self.assertIn("--set 'config.broken=early final' --ignore 'early rule'",
                      self.fuzz(*flags, "--no-write", code=1))

    def test_an_ignored_liveness_rule_hides_no_other(self):
        expect = {"ignore": ["first"], "recovers_within": "100 ms"}
        self.simulate(config={"broken": "first"}, expect=expect)
        self.assertIn("second: ", self.simulate(config={"broken": "first second"}, expect=expect, code=1))

    def test_every_verdict_names_the_ignored_rule(self):
        verdict = r"verdict: (pass|complete).*  ignored: early rule\n"
        self.assertRegex(self.fuzz("--set", "config.broken=early", "--ignore", "early rule"), verdict)
        self.assertRegex(self.simulate(nodes=2, config={"broken": "early"}, expect={"ignore": ["early rule"]}), verdict)
        self.assertRegex(self.lockstep("explore", "s.json"), verdict)
        self.assertIn("not checked: early rule", self.lockstep("sweep", "s.json", "--set", "sweep.repeat=2"))

    def test_a_built_in_rule_can_be_ignored(self):
        def violated(ignored):
            output = self.lockstep("run", ROOT / "scenarios/raft/twin_voter.json", "--fabric=loop", "--no-write",
                                   "--json", "--set", "expect=" + json.dumps({"ignore": ignored}), code=1)
            return [one["rule"] for one in json.loads(output)["violations"]]

        rules = violated([])
        self.assertEqual(violated(rules[:1]), [rule for rule in rules if rule != rules[0]])

    def test_a_pass_names_what_it_never_saw(self):
        self.assertIn("messages never received: unsent\ntimers never fired: cancelled\n"
                      "coverage conditions never met: impossible\njudged", self.fuzz("--jobs", "2"))
        self.assertEqual(json.loads(self.fuzz("--set", "nodes=1", "--json"))["never_seen"]["messages"],
                         ["ping", "unsent"])

    def test_only_a_pass_is_green_in_junit(self):
        self.fuzz("--junit", "ci/r.xml", "--ignore", "later")
        self.assertEqual(self.junit(), {"campaign": "system-out", "later": "skipped"})
        self.fuzz("--junit", "ci/r.xml", "--ignore", "latr", code=64)
        self.assertEqual(self.junit(), {"campaign": "error"})
        self.fuzz("--junit", "ci/r.xml", "--set", "config.broken=early", code=1)
        self.assertEqual(self.junit(), {"campaign": "failure", "early rule": "failure"})
        self.lockstep("fuzz", "raft", "--junit", "ci/r.xml", "--stop-at", "0", code=2)
        self.assertEqual(self.junit(), {"campaign": "error", "recovery": "skipped"})


if __name__ == "__main__":
    unittest.main()
