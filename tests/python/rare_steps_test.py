"""Default campaigns find published bugs that need several rare steps in a row, and pass the correct protocols."""

import json
import pathlib
import shutil
import sys
import unittest
from typing import Any

from project import ROOT, Project

sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tools"))

from mutants_examples import EXAMPLES, Bug  # noqa: E402

PROTOCOLS = pathlib.Path(__file__).resolve().parent / "causes"


class Campaigns(Project):
    def fuzz(self, protocol: pathlib.Path, seeds: int, *flags: str, code: int = 0) -> Any:
        return json.loads(self.lockstep("fuzz", str(protocol), f"--seeds=1..{seeds}", "--stop-at=1", "--json", *flags,
                                        code=code))

    def check_found(self, wrong: pathlib.Path, correct: pathlib.Path, rule: str, *without: str) -> None:
        """The finding replays, passes without the bug, and is missed by as many seeds with these strategies off."""
        first = self.fuzz(wrong, 4000, code=1)["firsts"][0]
        self.assertEqual(first["rule"], rule)
        replay = ("run", first["file"], "--fabric=loop", "--no-write")
        self.assertIn(rule, self.lockstep(*replay, code=1))
        self.lockstep(*replay, "--set", f"protocol={correct}")
        self.fuzz(wrong, first["seed"], *(f"--without={name}" for name in without))

    def with_bug(self, protocol: pathlib.Path, bug: str) -> pathlib.Path:
        self.write("wrong.py", protocol.read_text().replace('bug: str = ""', f'bug: str = "{bug}"'))
        return self.folder / "wrong.py"

    def planted(self, bug: str) -> pathlib.Path:
        return Bug(next(EXAMPLES.glob(f"bugs/*/{bug}.patch"))).plant(self.folder)

    def test_waves_find_a_merge_that_revives_an_element(self) -> None:
        correct = PROTOCOLS / "orswot.py"
        self.check_found(self.with_bug(correct, "keeps_common"), correct, "convergence", "crowds")

    def test_eclipses_find_a_commit_across_a_gap(self) -> None:
        correct = PROTOCOLS / "two_chain.py"
        self.check_found(self.with_bug(correct, "commits_across_gap"), correct, "agreement", "eclipses")

    def test_takeovers_find_a_gap_in_the_fence(self) -> None:
        self.check_found(self.planted("bookkeeper_recovery_read_does_not_fence"), EXAMPLES / "bookkeeper.py",
                         "log agreement", "takeovers")

    def test_a_walk_requires_recovery_without_the_nodes_that_a_kind_can_spare(self) -> None:
        self.check_found(self.planted("bookkeeper_recovery_waits_for_all"), EXAMPLES / "bookkeeper.py", "recovery",
                         "walks")

    def test_the_correct_protocols_pass(self) -> None:
        for protocol in (PROTOCOLS / "orswot.py", PROTOCOLS / "two_chain.py", EXAMPLES / "causal_store.py",
                         EXAMPLES / "bookkeeper.py", EXAMPLES / "kafka.py"):
            with self.subTest(protocol.stem):
                self.fuzz(protocol, 300, "--without=broad")

    def test_counters_and_transactions_get_valid_crowds(self) -> None:
        subjects = ROOT / "property_tests/testbed/subjects"
        shutil.copy(subjects / "variant.py", self.folder)
        for name in ("counter.py", "transactions.py"):
            with self.subTest(name):
                self.fuzz(pathlib.Path(shutil.copy(subjects / name, self.folder)), 200, "--without=broad")

    def test_fixed_values_fit_these_strategies(self) -> None:
        for name, value in (("or_set.py", "workload.clients=2"), ("or_set.py", 'fuzz.faults=["partition"]'),
                            ("bookkeeper.py", "kinds.bookie=5"), ("bookkeeper.py", 'fuzz.targets=["n1", "n3"]'),
                            ("signed_echo.py", 'twins=["n1"]')):
            with self.subTest(value):
                self.fuzz(EXAMPLES / name, 180, "--without=broad", "--set", value)


if __name__ == "__main__":
    unittest.main()
