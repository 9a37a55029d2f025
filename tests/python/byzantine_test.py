"""Searches a Byzantine protocol in Python with Twins and ByzzFuzz, and shrinks the findings."""

import json
import re
import unittest
from typing import Any

from project import ROOT, Project

EXAMPLE = ROOT / "docs/examples"
FILE = "signed_echo.json"
ONE_ROUND = ("--set", "sweep.twins.rounds=1")


class Search(Project):
    def setUp(self) -> None:
        super().setUp()
        self.source = (EXAMPLE / "signed_echo.py").read_text()
        self.write("signed_echo.py", self.source)
        self.write(FILE, (EXAMPLE / FILE).read_text())

    def plant(self, correct: str, wrong: str) -> None:
        self.assertIn(correct, self.source)
        self.write("signed_echo.py", self.source.replace(correct, wrong))

    def read(self, pattern: str) -> str:
        return str(next(self.folder.glob(pattern)).read_text())

    def shrunk(self, file: object) -> Any:
        self.lockstep("shrink", str(file), "--out", "small.json", "--seconds", "600")
        return json.loads(self.read("small.json"))

    def test_the_example_survives(self) -> None:
        self.assertIn("15 runs of 15", self.lockstep("sweep", FILE, *ONE_ROUND))
        self.lockstep("fuzz", "signed_echo.py", "--seeds", "1..8")

    def test_twins_find_a_small_quorum_in_the_predicted_partitions(self) -> None:
        self.plant("self.quorum", "2")
        self.assertIn("agreement: 6 runs", self.lockstep("sweep", FILE, *ONE_ROUND, "--out", "whole", code=1))
        findings = sorted({path.resolve() for path in self.folder.glob("whole/**/findings/*.json")})
        self.assertEqual(len(findings), 6)
        for path in findings:
            for group in json.loads(path.read_text())["rounds"][0]["partition"]:
                self.assertTrue(len(group) >= 2 and {"n1", "n1'"} & set(group))
        small = self.shrunk(findings[0])
        self.assertEqual((small["nodes"], small["twins"], small["expect"]), (4, ["n1"], {"violates": "agreement"}))

    def test_the_fuzzer_finds_votes_that_are_not_verified(self) -> None:
        self.plant(" and self.verify(vote)", "")
        output = self.lockstep("fuzz", "signed_echo.py", "--seeds", "1..300", "--stop-at", "1", code=1)
        self.assertRegex(output, r"seed \d+: violated: (agreement|validity)")

    def test_shards_of_a_sample_merge_into_the_same_table(self) -> None:
        sample = ("sweep", FILE, "--set", "sweep.twins.sample=4", "--jobs", "1")
        self.lockstep(*sample, "--out", "whole")
        for shard in ("1/2", "2/2"):
            self.lockstep(*sample, "--shard", shard, "--out", "parts")
        self.lockstep("merge", "--out", "merged", *map(str, self.folder.glob("parts/**/runs.*.csv")))
        self.assertEqual(self.read("merged/runs.csv"), self.read("whole/**/runs.csv"))

    def test_byzzfuzz_finds_an_unchecked_value_and_the_report_shows_the_lie(self) -> None:
        self.plant(" and vote.value == value", "")
        found = json.loads(self.lockstep("fuzz", "signed_echo.py", "--from", FILE, "--byzzfuzz", "4,1,4",
                                         "--seeds", "1..300", "--stop-at", "1", "--json", code=1))
        small = self.shrunk(found["firsts"][0]["file"])
        self.assertEqual([change["lie"]["field"] for entry in small["rounds"] for change in entry.get("changes", [])],
                         ["value"])
        self.lockstep("run", "small.json", "--fabric", "loop")
        page = json.loads(re.findall(r'type="application/json">(.*?)</script>', self.read("**/report.html"))[0])
        original, altered = (page["strings"][place] for place in page["messages"]["altered"][0][1:])
        self.assertNotEqual(original, altered)
        self.assertIn(json.dumps(altered), self.read("**/trace.ndjson"))

    def test_checks_know_a_random_traitor_and_receivers_drop_its_malformed_messages(self) -> None:
        self.write("p.py", self.source + "from lockstep_machine import at_end\n@at_end\n"
                   "def one_traitor(cluster): assert (len(cluster.faulty), len(cluster.honest)) == (1, 3)\n")
        traitor = {"who": "random", "does": [{"lie": {"field": "round", "set": [[]]}}]}
        self.simulate(nodes=4, faults=[{"at": "1 ms", "traitor": traitor}], expect={"sometimes": ["lied"]})

    def test_a_lie_ends_after_its_number_of_messages(self) -> None:
        lie = {"from": "n1", "lie": {"field": "value", "add": 1, "times": 2}}
        self.scenario(protocol="signed_echo.py", nodes=4, duration="40 ms", rounds=[{"changes": [lie]}])
        self.lockstep("run", "s.json", "--fabric", "loop")
        self.assertEqual(self.read("**/trace.ndjson").count('"altered":'), 2)

    def test_large_searches_are_counted_but_not_run(self) -> None:
        large = (FILE, "--set", "sweep.twins.rounds=30")
        self.assertEqual(json.loads(self.lockstep("twins", *large, "--json"))["scenarios"], str(15 ** 30))
        last = json.loads(self.lockstep("twins", *large, "--print", str(15 ** 30 - 1)))
        self.assertEqual(last["rounds"][0]["repeat"], 30)
        self.assertIn("index below", self.lockstep("twins", *large, "--print", str(15 ** 30), code=64))
        self.assertIn("sweep.twins.sample", self.lockstep("sweep", *large, code=65))

    def test_byzzfuzz_warns_of_partitions_that_the_protocol_does_not_declare(self) -> None:
        self.plant("Fuzzing(", 'Fuzzing(faults=["traitor", "twins", "delay"], ')
        self.assertIn("does not declare that it tolerates 'partition'",
                      self.lockstep("fuzz", "signed_echo.py", "--byzzfuzz", "1,1,4", "--seeds", "1..3"))

    def test_mistakes_are_explained(self) -> None:
        self.assertIn("at most R", self.lockstep("fuzz", "signed_echo.py", "--byzzfuzz", "3,0,2", code=64))
        self.assertIn("no Byzantine declaration", self.lockstep("fuzz", "raft", "--byzzfuzz", "1,0,2", code=64))
        self.assertIn("cannot be an axis", self.lockstep("sweep", FILE, "--set", "sweep.nodes=[4,7]", code=65))
        self.plant('round=["round"]', 'round=["view"]')
        self.assertIn("'view', which no message has", self.lockstep("validate", FILE, code=65))


if __name__ == "__main__":
    unittest.main()
