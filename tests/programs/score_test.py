#!/usr/bin/env python3
"""Tests `lockstep program score` with a stand-in for the simulator, its pages, and the checks of etcd's watches."""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tools"), str(ROOT / "scenarios/programs")]

from etcd_grpc import encode, fields_of  # noqa: E402
from etcd_guarantees import Watch  # noqa: E402
from program_score_report import PAGES, Score  # noqa: E402

# An example's file gives the violations of each seed, and further fields of the campaign's summary.
SIMULATOR = """#!{python} -S
import json, os, sys
command, file, *words = sys.argv[1:]
example, _, seed = file.partition("#")
given, flags = json.load(open(example)), dict(word.split("=", 1) for word in words if "=" in word)
print(command, file, *words, file=open("calls", "a"))
if command == "show":
    print(json.dumps(dict(config=dict(client=dict(rules=["own"])))))
elif command == "run":
    os.makedirs(words[3] + "/node-logs", exist_ok=True)
    open(words[3] + "/node-logs/n1.log", "w").write("log of seed " + seed)
    rules = given.get("again", given["seeds"][seed])
    print(json.dumps(dict(path=words[3], violations=[dict(rule=rule, text="text") for rule in rules])))
elif "error" in given:
    sys.exit(given["error"])
else:
    first = int(flags["--seeds"].split("..")[0])
    firsts = [dict(seed=int(seed), end="violated", rule=rules[0], text="text", file=file + "#" + seed)
              for seed, rules in given.get("seeds", dict()).items() if int(seed) >= first][:1]
    summary = dict(runs=firsts[0]["seed"] - first + 1 if firsts else 5, undecided=0, timed_out=0, firsts=firsts)
    print(json.dumps(summary | given.get("summary", dict())))
"""
LIST = """not_packaged = { x = "y" }
[campaigns]
search = { example = "search", seconds = 1000 }
control = { example = "control", seconds = 1000, control = "Fixed." }
"""
BUG = '[bugs.{}]\nset = "outside"\nreport = "r"\nfailure = "f"\ncampaign = "search"\ncontrols = ["control"]\n{}\n'


class Tool(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "scenarios/programs").mkdir(parents=True)
        (self.root / "results").mkdir()
        for page in PAGES:
            (self.root / page).write_text("before\n<!-- score: totals -->\n<!-- end -->\nafter\n")
        (self.root / "simulator").write_text(SIMULATOR.format(python=sys.executable))
        (self.root / "simulator").chmod(0o755)

    def measure(self, bugs, search, control, *names, code=0):
        (self.root / "results/program_bugs.toml").write_text(LIST + "".join(BUG.format(*bug) for bug in bugs.items()))
        for name, example in (("search", search), ("control", control)):
            (self.root / f"scenarios/programs/{name}.json").write_text(json.dumps(example))
        (self.root / "calls").write_text("")
        done = subprocess.run([sys.executable, "-B", ROOT / "tools/program_score.py", "--root", self.root, "--program",
                               self.root / "simulator", *names], capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        score = Score(self.root)
        self.calls = (self.root / "calls").read_text()
        return [*map(score.result_of_bug, bugs), score.result_of_control("control")]

    def test_only_a_finding_with_the_whole_symptom_counts(self):
        bugs = {"first": 'rules = ["own"]', "later": 'rules = ["b"]\nevidence = ["text", "log of seed 4"]',
                "spoilt": 'rules = ["c"]\nunless = ["d"]', "doubtful": 'rules = ["d"]\nconfirmed = false',
                "hidden": "rules = []"}
        search = {"seeds": {"2": ["own", "b"], "4": ["b"], "5": ["c", "d"]}}
        self.assertEqual(self.measure(bugs, search, {}), ["found", "found", "missed, other findings",
                                                          "unconfirmed finding", "missed, other findings", "clean"])
        measured = Score(self.root).measured["search"]
        self.assertEqual((measured.first("later").seed, measured.runs), (4, 10))
        self.assertIn('--set=expect.ignore=["own"] --seeds=3..', self.calls)
        self.assertRegex((self.root / "README.md").read_text(), r"(?s)^before\n.*found 2 of 5 failures.*\nafter\n$")

    def test_a_campaign_without_a_judged_run_is_neither_a_miss_nor_clean(self):
        bugs = {"bug": 'rules = ["a"]'}
        self.assertEqual(self.measure(bugs, {}, {}, "--pages"), ["not measured", "not measured"])
        self.assertEqual(self.measure(bugs, {"error": "no server"}, {"summary": {"interrupted": True}}, code=1),
                         ["failed to run", "failed to run"])
        self.assertEqual(self.measure(bugs, {"summary": {"runs": 0}}, {"summary": {"undecided": 4, "timed_out": 1}},
                                      code=1), ["undecided", "undecided"])
        self.assertIn("1 of all these failures have no result", Score(self.root).totals())

    def test_a_finding_that_does_not_repeat_is_no_find_but_spoils_a_control(self):
        example = {"seeds": {"1": ["a"]}, "again": []}
        self.assertEqual(self.measure({"bug": 'rules = ["a"]'}, example, example, code=1),
                         ["missed, other findings", "violates `a (did not repeat)`"])

    def test_another_call_measures_only_what_is_missing_or_has_changed(self):
        self.assertEqual(self.measure({"bug": 'rules = ["a"]'}, {}, {}, "search"), ["missed", "not measured"])
        self.assertEqual(self.measure({"bug": 'rules = ["a"]'}, {}, {}), ["missed", "clean"])
        self.assertNotIn("search.json", self.calls)
        self.assertEqual(self.measure({"bug": 'rules = ["b"]'}, {}, {}, "--pages"), ["not measured", "clean"])


class Pages(unittest.TestCase):
    def test_the_pages_agree_with_the_record(self):
        score = Score(ROOT)
        for page in PAGES:
            self.assertEqual((ROOT / page).read_text(), score.page(page), "run ./lockstep program score --pages")
        for bug in score.bugs.values():
            self.assertIn(bug.failure, score.page(PAGES[0]))


class Watches(unittest.TestCase):
    def rules(self, *responses, answered=0):
        """A response is the revision of a progress notification, or a list of the revisions of its events."""
        watch, violations = Watch("k", 5), []
        watch.answered = answered
        changes = {4: "put", 5: "delete", 6: "put", 8: "put"}
        for one in responses:
            violations += (watch.progress(one) if isinstance(one, int)
                           else watch.receive([(revision, "k1", changes[revision]) for revision in one]))
        memory = {f"change {revision}": [["k1", kind], ["t1", "put"]] for revision, kind in changes.items()}
        return [rule for rule, _ in (*violations, *watch.compare(memory))]

    def test_each_guarantee(self):
        self.assertEqual(self.rules(4, [5, 6], 7, [8], 9, answered=4), [])
        self.assertEqual(self.rules([4]), ["watch starts early"])
        self.assertEqual(self.rules([5, 6], [6]), ["watch goes back"])
        self.assertEqual(self.rules([6]), ["watch misses deletion"])
        self.assertEqual(self.rules([5], 7), ["watch misses write"])
        self.assertEqual(self.rules([5], answered=5), ["progress overtakes event"])
        self.assertEqual(self.rules(3), ["progress before start"])

    def test_the_wire_format(self):
        self.assertEqual(encode({1: 150, 2: b"k"}), b"\x08\x96\x01\x12\x01k")
        self.assertEqual(dict(fields_of(encode({2: 2**64 - 1, 11: b"x" * 300}))), {2: 2**64 - 1, 11: b"x" * 300})


if __name__ == "__main__":
    unittest.main()
