#!/usr/bin/env python3
"""Traitors, twins and rounds, against an outside protocol (certify.cpp) and against Bracha's broadcast."""

import collections
import json
import re

from common import ROOT, Case, main

PROPOSE = {"at": "10 ms", "propose": {"who": "leader", "value": 7}}
BASE = {"protocol": "certify", "nodes": 4, "faults": [PROPOSE]}
BUG = {"config": {"compare_votes": False}}
LIE = {"lie": {"message": "certificate", "to": "n4", "field": "value", "add": 1}}
CUT_OFF = [["n4"], ["rest"]]


def trace(summary):
    return [json.loads(line) for line in (summary["path"] / "trace.ndjson").read_text().splitlines()]


def messages(summary):
    return [message for line in trace(summary) for message in line.get("sent", [])]


class Byzantine(Case):
    def deciders(self, **keys):
        lines = trace(self.summary({**BASE, **keys}))
        return sorted(line["node"] for line in lines if "decided{" in "".join(line.get("effects", [])))

    def test_a_lie_exposes_the_planted_bug(self):
        attack = {**BASE, "rounds": [{"changes": [{"from": "n1", **LIE}]}], "expect": {"sometimes": ["lied"]}}
        self.assertEqual(self.violation({**attack, **BUG}), "agreement: n4 decided 8, but n2 decided 7")
        [lie] = [message for message in messages(self.summary(attack, "--twice")) if message.get("altered")]
        self.assertIn("certificate{value=7", lie["original"])
        self.assertIn("certificate{value=8", lie["altered"])

    def test_the_explanation_shows_the_lie(self):
        attack = {**BASE, **BUG, "rounds": [{"changes": [{"from": "n1", **LIE}]}]}
        self.assertRegex(self.summary(attack, code=1)["chain"],
                         r"! step \d+: n1 altered a message to n4\n +original: certificate{value=7.*\n"
                         r" +sent: +certificate{value=8")
        silent = {**BASE, "rounds": [{"changes": [{"from": "n1", "silent": {"to": "n4"}}]}],
                  "calm": {"after": "1 s", "progress_within": "1 s"}}
        self.assertRegex(self.summary(silent, code=1)["chain"],
                         r"(?s)violation of progress.* n1 omitted a message to n4 \(the first lie of the run\)")

    def test_votes_can_be_changed_only_with_the_voters_keys(self):
        votes = {"lie": {**LIE["lie"], "field": "votes.value"}}
        for traitors, convinced in ((["n1"], False), (["n1", "n2"], False), (["n1", "n2", "n3"], True)):
            rounds = [{"changes": [{"from": traitors, **LIE}, {"from": "n1", **votes}]}]
            self.assertEqual("n4" in self.deciders(rounds=rounds), convinced)

    def test_invariants_learn_of_a_fault_that_names_a_role(self):
        for who, code in (("leader", 0), ("follower", 1)):
            for fault in ({"traitor": {"who": who, "does": [LIE]}}, {"twins": who}):
                self.summary({**BASE, "rounds": [{"leader": "n3"}], "faults": [{"at": "1 ms", **fault}, PROPOSE],
                              "expect": {"sometimes": ["faulty_leader"]}}, code=code)

    def test_partitions_by_round_and_phase(self):
        everyone = ["n1", "n2", "n3", "n4"]
        for entry, expected in (({"partition": CUT_OFF}, everyone[:3]),
                                ({"partition": CUT_OFF, "round": 2}, everyone),
                                ({"partition": CUT_OFF, "leader": "n4"}, []),
                                ({"partition": CUT_OFF, "phases": {"certificate": []}}, everyone),
                                ({"drop": [{"to": ["n2", "n3"], "phase": "certificate"}]}, ["n1", "n4"]),
                                ({"crash": ["n2"]}, ["n1", "n3", "n4"])):
            self.assertEqual(self.deciders(rounds=[entry]), expected, entry)

    def test_two_twins_break_agreement(self):
        split = {**BASE, "twins": ["n1", "n2"], "rounds": [{"partition": [["n1", "n2", "n3"], ["rest"]]}]}
        self.assertEqual(self.violation(split), "agreement: n4 decided 8, but n3 decided 7")
        self.assertIn("n4 decided 0", self.violation(split, "--set", "faults[0].propose.value=1"))
        self.summary({**split, "twins": ["n1"]})
        crash = {"at": "1 ms", "crash": "n2'"}
        self.summary({**split, "faults": [crash, PROPOSE]})
        self.summary({**split, "faults": [{**crash, "for": "1 ms"}, PROPOSE]}, code=1)
        self.summary({**split, "rounds": [{**split["rounds"][0], "wipe": ["n1'"]}]})

    def test_progress(self):
        stalled = {**BASE, "rounds": [{"partition": CUT_OFF}], "calm": {"after": "1 s", "progress_within": "1 s"}}
        self.assertIn("progress: n4 has decided nothing", self.violation(stalled))
        self.summary(stalled, "--set", "calm.after=1 ms")
        self.assertEqual(self.summary({**stalled, "duration": "2 s"}, code=2)["verdict"], "undecided")

    def test_progress_is_not_required_of_a_node_that_stays_unreachable(self):
        for action in ("crash", "pause", "isolate"):
            for who, code in ((["n4"], 0), (["n3", "n4"], 1)):
                faults = [{"at": "1 ms", action: who}, PROPOSE]
                self.summary({**BASE, "faults": faults, "calm": {"progress_within": "1 s"}}, code=code)

    def test_wrong_scenarios(self):
        def change(**strategy):
            return {"rounds": [{"changes": [{"from": "n1", **strategy}]}]}

        for keys, error in (({"protocol": "ledger", "faults": [], "twins": ["n1"]}, "no Byzantine declaration"),
                            ({"rounds": [{"partition": [["n1'"], ["rest"]]}]}, "n1 has no second copy"),
                            ({"rounds": [{"partition": [["n1"], ["n1"]]}]}, "named twice"),
                            ({"rounds": [{"repeat": 2}, {"round": 2}]}, "write 3 or more"),
                            ({"rounds": [{}, {"repeat": 10000}]}, "past round 10000"),
                            ({"rounds": [{"phases": {"vot": []}}]}, "did you mean 'vote'"),
                            ({"faults": [{"at": "0 s", "pause": "n1'"}]}, "can name a second copy"),
                            ({"expect": {"violates": "progress"}}, "calm.progress_within"),
                            (change(lie={"field": "value", "add": 1, "heard": 1}), "exclude each other"),
                            (change(silent={"to": "clients"}), "there are no clients"),
                            (change(equivocate={"field": "value", "camps": [["n2"]], "values": [1, 2]}), "2 values")):
            self.assertIn(error, self.lockstep("run", self.write({**BASE, **keys}), code=65))

    def test_bracha_sends_as_many_messages_as_its_formula_says(self):
        for n in (1, 4, 6, 13):
            summary = self.summary(ROOT / "scenarios/bracha/normal_case.json", "--set", f"nodes={n}")
            counts = collections.Counter(message["name"] for message in messages(summary))
            self.assertEqual(counts, collections.Counter(initial=n - 1, echo=n * (n - 1), ready=n * (n - 1)))

    def test_the_coin_is_common_and_differs_between_seeds(self):
        tosses = [{effect for line in trace(self.summary({"protocol": "lottery", "nodes": 4, "seed": seed}))
                   for effect in line.get("effects", []) if "decided{" in effect} for seed in (1, 2)]
        self.assertEqual([len(toss) for toss in tosses], [1, 1])
        self.assertNotEqual(*tosses)

    def test_an_adversary_in_cpp_holds_messages_and_speaks_for_a_traitor(self):
        attack = {"protocol": "lottery", "nodes": 4, "limits": {"max_delay": "20 ms"},
                  "adversary": {"traitors": ["n4"], "code": "divider"}}
        self.assertAlmostEqual(self.summary(attack, "--twice")["figures"]["time_per_decision_ms"], 20, delta=0.01)
        self.assertRegex(self.summary({**attack, "config": {"trusts_proofs": True}}, code=1)["chain"],
                         r"(?s)violation of agreement.* n4 composed a message to n\d\n +sent: +proof")

    def test_a_campaign_composes_a_short_threshold_signature(self):
        campaign = ("fuzz", "lottery", "--seeds", "1..300", "--stop-at", "1", "--without", "adversaries")
        self.lockstep(*campaign, "--set", "config.trusts_proofs=false")
        self.assertIn("agreement", self.lockstep(*campaign, "--set", "config.trusts_proofs=true", code=1))

    def test_the_guide(self):
        page = (ROOT / "docs/how-to/test_byzantine_in_cpp.md").read_text()
        source = " ".join((ROOT / "tests/author/certify.cpp").read_text().split())
        for block in re.findall(r"```cpp\n(.*?)```", page, re.S):
            self.assertIn(" ".join(block.split()), source)
        attack = json.loads(re.search(r"```jsonc\n(.*?)```", page, re.S)[1])
        self.assertIn(self.violation(attack), page)
        self.assertIn(self.violation(attack), (ROOT / "docs/how-to/test_in_cpp.md").read_text())
        search = re.search(r"`build/lockstep (fuzz certify --from .*?)`", page)[1]
        self.write(attack).rename(self.folder / "attack.json")
        self.assertIn("agreement", self.lockstep(*search.split(), code=1))


if __name__ == "__main__":
    main()
