"""The included searches at their full size, and the same numbers of states in SPIN."""

import json
import shutil
import sys
import unittest

from project import ROOT, Project


class Searches(Project):
    def test_every_included_search_is_complete(self) -> None:
        files = sorted(ROOT.glob("scenarios/*/every_order*.json"))
        self.assertGreaterEqual(len(files), 5)
        for file in files:
            with self.subTest(file):
                self.assertIn("verdict: complete", self.lockstep("explore", str(file)))

    def test_two_phase_commit_has_the_published_numbers_of_states(self) -> None:
        for n in (6, 7, 8):
            result = json.loads(self.lockstep("bench", "explore", "--participants", str(n), "--proposals", "0",
                                              "--repeat", "1", "--json"))
            self.assertEqual(result["two_phase_commit"]["states"], 6**n + 4**n + 2**n)
            self.assertEqual(result["spin"]["states"], 6**n + 4**n + 2**n)


if __name__ == "__main__":
    if not shutil.which("spin"):
        print("skipped: it needs spin; ./lockstep test explore.included installs it")
        sys.exit(77)
    unittest.main()
