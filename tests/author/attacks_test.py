#!/usr/bin/env python3
"""Twins sweeps and the fuzzer against HotStuff, Zyzzyva and FaB."""

import csv
import json
import tempfile

from common import ROOT, Case, main


class Attacks(Case):
    def violations(self, scenario: str, *settings: str) -> list[str]:
        """The violated invariants of each run of a sweep."""
        out = self.folder / tempfile.mkdtemp(dir=self.folder)
        self.lockstep("sweep", ROOT / f"scenarios/{scenario}.json", "--out", out, "--jobs=1",
                      *(f"--set={setting}" for setting in settings))
        with next(out.glob("*/latest/runs.csv")).open() as table:
            return [run["broke"] for run in csv.DictReader(table)]

    def test_agreement_breaks_where_both_sides_have_a_quorum_and_a_leader(self) -> None:
        for name, quorum, expected in (("twins_beyond_f", 3, (8, 62)), ("twins_small_quorum", 2, (6, 15))):
            runs = self.violations(f"hotstuff/{name}")
            failed = [index for index, broke in enumerate(runs) if broke]
            self.assertEqual((len(failed), len(runs)), expected)
            for index in failed:
                printed = self.lockstep("twins", ROOT / f"scenarios/hotstuff/{name}.json", f"--print={index}")
                held, = json.loads(printed)["rounds"]
                for side in held["partition"]:
                    keys = {copy.rstrip("'") for copy in side}
                    self.assertGreaterEqual(len(keys), quorum)
                    self.assertIn(held["leader"], keys)

    def test_the_correct_commit_rules_survive_a_sample(self) -> None:
        for rule in ("three_chain", "two_chain"):
            runs = self.violations("hotstuff/twins", "sweep.twins.sample=300", f"config.commit_rule={rule}")
            self.assertEqual(runs, [""] * 300)

    def test_a_sweep_finds_the_attack_on_fab(self) -> None:
        self.assertIn("leader can propose", self.violations("fast_bft/fab_search"))
        self.assertEqual(self.violations("fast_bft/fab_search", "config.selection=repaired"), [""] * 225)

    def test_a_hotstuff_round_costs_two_messages_for_each_peer(self) -> None:
        for n in (4, 13):  # ten rounds of 20 ms
            summary = self.summary(ROOT / "scenarios/hotstuff/normal_case.json", f"--set=nodes={n}",
                                   "--set=duration=199 ms", "--set=expect={}")
            self.assertEqual(summary["figures"]["messages_sent"], 10 * 2 * (n - 1))

    def test_the_fuzzer_finds_nothing_in_the_correct_protocols(self) -> None:
        for protocol in ("hotstuff", "fast_bft"):
            self.assertIn("findings: 0", self.lockstep("fuzz", protocol, "--seeds=1..50", "--jobs=1"))


if __name__ == "__main__":
    main()
