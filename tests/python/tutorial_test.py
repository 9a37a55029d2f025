"""Follows the Python tutorial with an installed Lockstep: tutorial_test.py PROGRAM"""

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
    def test_every_command_prints_what_the_page_shows(self):
        subprocess.run(["cmake", "--install", os.path.dirname(PROGRAM), "--component", "lockstep",
                        "--prefix", self.folder / "usr"], check=True, stdout=subprocess.DEVNULL)
        self.environment["PATH"] = f"{self.folder}/usr/bin:{self.environment['PATH']}"
        project = self.folder / "vote"
        for block in Page("docs/tutorials/python_protocol.md").blocks:
            if block.tag == "sh":
                done = subprocess.run(["sh", "-ec", block.text], cwd=project if project.exists() else self.folder,
                                      env=self.environment, capture_output=True, text=True)
            elif block.tag == "text":
                self.assertTrue(matches(block.text, done.stdout), f"{block}\n{done.stdout}{done.stderr}")
                self.assertEqual(done.returncode, int("verdict: violated" in block.text), str(block))
            elif block.tag == "diff":
                old, new = ("".join(re.findall(f"^[ {sign}](.*\n)", block.text, re.M)) for sign in "-+")
                (project / "vote.py").write_text((project / "vote.py").read_text().replace(old, new))
            else:  # a file, named in its first line
                (project / block.lines[0].split()[-1]).write_text(block.text)


if __name__ == "__main__":
    unittest.main()
