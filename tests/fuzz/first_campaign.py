#!/usr/bin/env python3
"""A campaign finds the bug in the README's Python protocol, and finds none in Paxos: first_campaign.py PROGRAM"""

import pathlib
import re
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from support import ROOT, Checks, program_from_arguments  # noqa: E402


def check_campaigns(checks, program, folder):
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    (folder / "lowest.py").write_text(re.search(r"```python\n(.*?)```", readme, re.S)[1])
    found = program.run("fuzz", "lowest.py", "--seeds", "1..1000", "--stop-at", "1", "--json", cwd=folder)
    if checks.equal(found.code, 1, "the campaign finds the bug", found):
        shrunk = program.run("shrink", found.json()["firsts"][0]["file"], "--json", cwd=folder)
        checks.equal((shrunk.code, shrunk.json().get("rule")), (0, "one leader"), "the finding shrinks", shrunk)
        again = program.run("run", shrunk.json().get("file"), "--fabric", "loop", cwd=folder)
        checks.that("invariant violated: one leader" in again.out, "the shrunk finding fails again", again)
    correct = program.run("fuzz", ROOT / "docs/examples/paxos.py", "--seeds", "1..100", cwd=folder)
    checks.equal((correct.code, correct.verdict().get("verdict")), (0, "pass"), "a correct protocol passes", correct)


def main():
    checks = Checks()
    with tempfile.TemporaryDirectory() as folder:
        check_campaigns(checks, program_from_arguments("first_campaign.py PROGRAM"), pathlib.Path(folder))
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
