"""The Byzantine model, and adversaries that are scripted, that compose messages or that are code."""

import csv
import json
import re
import textwrap
import unittest

from project import ROOT, Project

SUBJECTS = ROOT / "property_tests/testbed/subjects"
BROADCAST = {"protocol": "broadcast.py", "nodes": 3}
VOTES = {"protocol": "votes.py", "nodes": 4}
TALLY = """
from lockstep import Fuzzing
from lockstep.byzantine import Byzantine, ByzantineMachine

@dataclass
class Vote:
    round: int
    value: int

@dataclass
class Decided:
    value: int

@dataclass
class Config:
    stakes: list[int] = field(default_factory=lambda: [3, 3, 4, 20, 30, 40])
    counts_heads: bool = False

class Node(ByzantineMachine):
    config: Config
    local_delivery = True
    byzantine = Byzantine(round=["round"], proposal="", progress="none", stakes=lambda config, nodes: config.stakes)
    fuzzing = Fuzzing(min_nodes=6, max_nodes=6, faults=["traitor", "twins", "partition"])

    def __init__(self):
        self.voted = self.decided = False
        self.voters = {}

    def start(self):
        if self.id == self.leader_of(1):
            self.support(self.random.randrange(1000))

    def support(self, value):
        self.voted = True
        for node in self.nodes:
            self.send(node, Vote(1, value))

    @on_message
    def vote(self, sender, message: Vote):
        if sender == self.leader_of(1) and not self.voted:
            self.support(message.value)
        voters = self.voters.setdefault(message.value, set())
        voters.add(sender)
        stake = sum(self.config.stakes[each - 1] for each in voters)
        if (len(voters) >= 4 if self.config.counts_heads else stake >= 67) and not self.decided:
            self.decided = True
            self.notify(Decided(message.value))
"""


def certificate(*votes):
    return {"certificate": {"round": 1, "votes": [{"signer": signer, "signature": "", "round": 1, "value": value}
                                                  for signer, value in votes]}}


class Case(Project):
    def setUp(self):
        super().setUp()
        for name in ("broadcast.py", "votes.py"):
            self.write(name, (SUBJECTS / name).read_text())
        self.plant("none")

    def plant(self, flaw):
        self.write("variant.py", f"FLAW = {flaw!r}\nFAULTS = ['traitor', 'twins']\nNEVER_FAIL = []\n")

    def extend(self, name, source):
        imports = "\nfrom lockstep.byzantine import Adversary\n"
        self.write(name, (SUBJECTS / name).read_text() + imports + textwrap.dedent(source))

    def summary(self, code=0, **keys):
        self.scenario(**keys)
        return json.loads(self.lockstep("run", "s.json", "--fabric", "loop", "--json", code=code))

    def trace(self, summary):
        return [json.loads(line) for line in (self.folder / summary["path"] / "trace.ndjson").read_text().splitlines()]

    def first_finding(self, *words):
        found = json.loads(self.lockstep("fuzz", *words, "--seeds", "1..2000", "--stop-at", "1", "--json", code=1))
        return found["firsts"][0]["file"]

    def shrunk(self, file):
        self.lockstep("shrink", file, "--out", "small.json", "--seconds", "600")
        return json.loads((self.folder / "small.json").read_text())


class Model(Case):
    def test_a_synchronous_protocol_is_not_blamed_for_what_it_excludes(self):
        self.lockstep("fuzz", "broadcast.py", "--seeds", "1..200")

    def test_a_twins_sweep_keeps_the_bound_and_a_run_that_breaks_it_says_so(self):
        self.scenario(sweep={"twins": {"rounds": 2}}, **BROADCAST)
        self.lockstep("sweep", "s.json", "--jobs", "1")
        self.assertIn("set limits.max_delay to 50 ms",
                      self.simulate(code=1, rounds=[{"partition": [["n1"], ["rest"]]}], **BROADCAST))

    def test_the_bound_protects_a_node_until_it_is_corrupted(self):
        self.simulate(rounds=[{"partition": [["n1"], ["rest"]]}], limits={"max_delay": "50 ms"},
                      adversary={"traitors": ["n1"], "from": "200 ms", "compose": {}}, **BROADCAST)

    def test_twins_split_the_nodes_on_fifo_links_too(self):
        self.plant("ends early")
        for ordering in ("any", "fifo"):
            split = {"twins": ["n1"], "rounds": [{"partition": [["n1", "n2"], ["rest"]]}], "calm": {"after": "60 ms"}}
            output = self.simulate(code=1, network={"ordering": ordering}, **BROADCAST, **split)
            self.assertIn("agreement", output)

    def test_no_delay_exceeds_the_bound_once_the_network_is_stable(self):
        for limits, decided in (({}, 1500), ({"max_delay": "20 ms"}, 60),
                                ({"max_delay": "20 ms", "stable_from": "100 ms"}, 160)):
            figures = self.summary(duration="2 s", network={"latency": "500 ms"}, limits=limits, **VOTES)["figures"]
            self.assertAlmostEqual(figures["time_per_decision_ms"], decided, delta=0.01)

    def test_slow_messages_arrive_just_before_the_bound(self):
        figures = self.summary(limits={"max_delay": "20 ms"}, adversary={"slow": {"ratio": "1/1"}}, **VOTES)["figures"]
        self.assertTrue(59.99 < figures["time_per_decision_ms"] < 60)
        self.assertIn("max_delay", self.simulate(code=65, adversary={"slow": {}}, **VOTES))

    def test_progress_is_owed_only_once_the_network_is_stable(self):
        late = {"limits": {"max_delay": "1 ms", "stable_from": "2 s"}, "adversary": {"slow": {"ratio": "1/1"}},
                "calm": {"progress_within": "100 ms"}, **VOTES}
        self.extend("votes.py", 'Node.byzantine = Node.byzantine._replace(progress="once")')
        self.simulate(code=2, **late)
        self.simulate(duration="3 s", **late)

    def test_variations_of_a_scenario_keep_its_bound(self):
        self.write("variant.py", "FLAW = 'none'\nFAULTS = ['throttle', 'duplicate']\nNEVER_FAIL = []\n")
        self.scenario(limits={"max_delay": "20 ms"}, **VOTES)
        self.lockstep("fuzz", "votes.py", "--from", "s.json", "--seeds", "1..20")

    def test_fixed_and_generated_traitors_stay_within_the_bound(self):
        self.lockstep("fuzz", "votes.py", "--seeds", "1..150", "--set", 'twins=["n1"]')

    def test_byzzfuzz_without_partitions_keeps_the_deadline(self):
        self.plant("one node never decides")
        self.scenario(calm={"progress_within": "500 ms"}, **BROADCAST)
        self.assertIn("times: progress", self.lockstep("fuzz", "broadcast.py", "--from", "s.json", "--verbose",
                                                       "--byzzfuzz", "1,0,2", "--seeds", "1..6", code=1))

    def test_a_campaign_corrupts_by_stake(self):
        self.protocol(TALLY)
        self.lockstep("fuzz", "p.py", "--seeds", "1..150", "--set", "config.stakes=[40,30,20,4,3,3]")
        finding = self.first_finding("p.py", "--set", "config.counts_heads=true")
        self.lockstep("run", finding, "--no-write", "--set", "config.counts_heads=false")

    def test_the_costs_of_a_decision(self):
        summary = self.summary(**VOTES)
        figures = summary["figures"]
        self.assertEqual([figures[name + "_per_decision" + unit] for name, unit in
                          (("time", "_ms"), ("rounds", ""), ("messages", ""))], [3, 1, 12])
        # The size of a threshold signature does not grow with the number of nodes.
        larger = self.summary(**VOTES | {"nodes": 10})["figures"]
        self.assertAlmostEqual(larger["bytes_per_decision"] / 9, figures["bytes_per_decision"] / 3, delta=1)

    def test_recovery_is_the_time_of_the_decisions(self):
        silent = {"rounds": [{"changes": [{"from": "n1", "silent": {}}]}], "calm": {"progress_within": "500 ms"}}
        self.assertEqual(self.summary(**BROADCAST, **silent)["figures"]["recovery_ms"], 100)
        self.plant("one node never decides")
        self.assertIsNone(self.summary(code=1, **BROADCAST, **silent)["figures"].get("recovery_ms"))


class Traitors(Case):
    def test_a_traitor_signs_nested_statements(self):
        self.plant("counts duplicates")
        chain = [{"signer": 1, "signature": "", "value": 7}] * 2
        send = {"at": "70 ms", "from": "n1", "to": "n2", "message": {"relay": {"round": 2, "chain": chain}}}
        lie = {"from": "n1", "lie": {"field": "chain", "set": chain, "to": "n2"}}
        late = {"drop": [{"from": "n1", "to": "n2"}], "changes": [lie]}
        for attack in ({"adversary": {"traitors": ["n1"], "sends": [send]}},
                       {"rounds": [late], "calm": {"after": "60 ms"}}):
            self.assertIn("agreement", self.simulate(code=1, **BROADCAST, **attack))

    def test_a_script_cannot_sign_for_an_honest_node(self):
        send = {"at": "1 us", "from": "n4", "to": "n3", "message": certificate((2, 7), (3, 7), (4, 7))}
        summary = self.summary(adversary={"traitors": ["n4"], "sends": [send]}, **VOTES)
        self.assertIn("invalid signature of n2", " ".join(summary["reasons"]))
        send["message"] = certificate((4, 7), (5, 7), (2, 7), (6, 7))
        self.summary(code=1, adversary={"traitors": ["n2", "n4", "n5", "n6"], "sends": [send]}, **VOTES | {"nodes": 6})

    def test_a_composer_cannot_sign_for_an_honest_node(self):
        self.extend("votes.py", """
            from lockstep import at_end, metric
            def sign(self, value):
                self.signed = value.value
                return ByzantineMachine.sign(self, value)
            def verify(self, vote):
                is_valid = ByzantineMachine.verify(self, vote)
                self.seen = (*self.seen, (vote, is_valid)) if vote.signer in (2, 3, 4) else self.seen
                return is_valid
            Node.sign, Node.verify, Node.signed, Node.seen = sign, verify, None, ()
            @at_end
            def only_true_votes_are_valid(cluster):
                signed = {(node.id, 1, node.signed) for node in cluster}
                return all((vote.signer, vote.round, vote.value) in signed
                           for node in cluster for vote, is_valid in node.seen if is_valid)
            @metric
            def forgeries(cluster):
                return sum(not is_valid for node in cluster for _, is_valid in node.seen)
            """)
        compose = {"ratio": "1/1", "times": 200, "echo": "all"}
        self.scenario(adversary={"traitors": ["n1"], "compose": compose}, sweep={"repeat": 40}, **VOTES)
        self.assertIn("40 runs of 40", self.lockstep("sweep", "s.json", "--jobs", "1"))
        rows = csv.DictReader(next(self.folder.glob("results/**/runs.csv")).read_text().splitlines())
        self.assertGreater(sum(float(row["forgeries"]) for row in rows), 10)

    def test_a_composer_sends_no_request_to_a_node(self):
        self.extend("votes.py", """
            from lockstep import on_request
            @dataclass
            class Nudge:
                value: int = 0
            class Patient(Node):
                @on_request
                def nudge(self, request: Nudge) -> None:
                    self.send(self.id, Proposal(2, request.value))
            del Node
            """)
        nudges = [{"at": f"{ms} ms", "nudge": {"who": "n4", "value": ms}} for ms in range(1, 40)]
        self.scenario(adversary={"traitors": ["n4"], "compose": {"ratio": "1/1", "times": 200}}, faults=nudges,
                      sweep={"repeat": 12}, **VOTES)
        self.lockstep("sweep", "s.json", "--jobs", "1")

    def test_a_composed_attack_is_found_and_shrinks_to_its_messages(self):
        self.plant("counts duplicates")
        small = self.shrunk(self.first_finding("broadcast.py"))
        self.assertNotIn("compose", small["adversary"])
        self.assertLessEqual(len(small["adversary"]["sends"]), 2)
        explanation = self.lockstep("run", "small.json", "--set", "expect={}", code=1)
        self.assertRegex(explanation, r"(?s)! step \d+: n\d .*relay")
        self.plant("none")
        self.lockstep("run", "small.json", "--set", "expect={}", "--no-write")

    def test_mistakes_are_explained(self):
        send = {"at": "1 ms", "from": "n4", "to": "n3", "message": certificate((4, 7))}
        for adversary, advice in (
                ({"traitors": ["n4"]}, "does nothing"),
                ({"compose": {}}, "add 'traitors'"),
                ({"traitors": ["n1"], "sends": [send]}, "n4 is honest"),
                ({"traitors": ["n4"], "sends": [send | {"message": {"certifcate": {}}}]}, "'certificate'"),
                ({"code": "thief"}, "defines no adversary")):
            self.assertIn(advice, self.simulate(code=65, adversary=adversary, **VOTES))
        mistyped = send | {"message": {"proposal": {"round": "1", "value": 7}}}
        self.assertIn("the field round", self.simulate(adversary={"traitors": ["n4"], "sends": [mistyped]}, **VOTES))
        incomplete = send | {"message": {"vote": {"round": 1}}}
        self.assertIn("give every field",
                      self.simulate(code=1, adversary={"traitors": ["n4"], "sends": [incomplete]}, **VOTES))


class Code(Case):
    ATTACK = {"limits": {"max_delay": "20 ms"}, "adversary": {"traitors": ["n4"], "code": "mine"}, **VOTES}

    def test_the_attack_with_the_coin_stalls_only_the_published_protocol(self):
        for name in ("mmr.py", "mmr.json"):
            self.write(name, (ROOT / "docs/examples" / name).read_text())
        output = self.lockstep("run", "mmr.json", "--fabric", "loop", "--no-write")
        self.assertIn("progress", output)
        self.lockstep("run", "mmr.json", "--fabric", "loop", "--no-write", "--set", "expect={}",
                      "--set", "config.confirms=true")

    def test_a_campaign_uses_the_adversary(self):
        self.plant("trusts one vote")
        self.extend("votes.py", """
            class Mine(Adversary):
                adaptive = True
                def see(self, seen):
                    if isinstance(seen.message, Vote) and not self.traitors:
                        self.corrupt(seen.sender)
                        lie = Certificate(1, (self.sign(Vote(1, -1), seen.sender),))
                        self.send(seen.sender, seen.to, lie)
            """)
        small = self.shrunk(self.first_finding("votes.py", "--without", "broad", "--without", "composing"))
        self.assertEqual(small["adversary"], {"code": "mine"})

    def test_a_held_message_arrives_within_the_bound(self):
        self.extend("votes.py", "class Mine(Adversary):\n def see(self, seen): self.hold(seen)")
        self.assertTrue(59.99 < self.summary(**self.ATTACK)["figures"]["time_per_decision_ms"] < 60)

    def test_moves_outside_the_model_are_refused(self):
        for move, advice in (("self.drop(seen)", "both are honest"),
                             ("self.sign(Vote(1, 1), 2)", "n2 is honest"),
                             ("self.send(2, 3, seen.message)", "n2 is honest"),
                             ("self.corrupt(2)", "declare it as adaptive"),
                             ("1 / 0", "ZeroDivisionError")):
            self.extend("votes.py", f"class Mine(Adversary):\n def see(self, seen): {move}")
            self.assertIn(advice, re.sub(r"\s+", " ", self.simulate(code=1, **self.ATTACK)))
        self.extend("votes.py", "class Mine(Adversary):\n adaptive = True\n def start(self): self.corrupt(2)")
        self.assertIn("would exceed", re.sub(r"\s+", " ", self.simulate(code=1, **self.ATTACK)))


if __name__ == "__main__":
    unittest.main()
