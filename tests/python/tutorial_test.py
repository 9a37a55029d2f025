"""Follows the Python tutorials with an installed Lockstep: tutorial_test.py PROGRAM"""

import csv
import os
import re
import subprocess
import sys
import unittest

from project import PROGRAM, ROOT, Project

sys.path.insert(0, str(ROOT / "tests/pages"))

from commands_test import matches  # noqa: E402
from page import Page  # noqa: E402


class Tutorial(Project):
    def test_vote(self):
        self.follow("docs/tutorials/python_protocol.md", "vote")

    def test_register(self):
        self.follow("docs/tutorials/replicated_register.md", "register")
        runs, = self.folder.glob("register/results/sweeps/*compare/runs.csv")
        round_trips = {(row["protocol"], round(float(row["latency_p50_ms"]) / float(row["network.latency"][:-3]) / 2))
                       for row in csv.DictReader(runs.read_text().splitlines())}
        self.assertEqual(round_trips, {("register.py", 3), ("raft", 2)})

    def follow(self, page, name):
        """Every command must print what the page shows."""
        subprocess.run(["cmake", "--install", os.path.dirname(PROGRAM), "--component", "lockstep",
                        "--prefix", self.folder / "usr"], check=True, stdout=subprocess.DEVNULL)
        self.environment["PATH"] = f"{self.folder}/usr/bin:{self.environment['PATH']}"
        project = self.folder / name
        for block in Page(page).blocks:
            if block.tag == "sh":
                done = subprocess.run(["sh", "-ec", block.text], cwd=project if project.exists() else self.folder,
                                      env=self.environment, capture_output=True, text=True)
            elif block.tag == "text":
                self.assertTrue(matches(block.text, done.stdout), f"{block}\n{done.stdout}{done.stderr}")
                self.assertEqual(done.returncode, int("verdict: violated" in block.text), str(block))
            elif block.tag == "diff":
                old, new = ("".join(re.findall(f"^[ {sign}](.*\n)", block.text, re.M)) for sign in "-+")
                (project / f"{name}.py").write_text((project / f"{name}.py").read_text().replace(old, new))
            else:  # a file, named in its first line
                (project / block.lines[0].split()[-1]).write_text(block.text)


if __name__ == "__main__":
    unittest.main()
