#!/usr/bin/env python3
"""A short campaign on the real lockstepd with all its services, in virtual time.

lockstepd_test.py PROGRAM     (lockstepd is beside the program)
"""

import pathlib
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from support import SCENARIOS, Checks, program_from_arguments  # noqa: E402


def main():
    program, checks = program_from_arguments("lockstepd_test.py PROGRAM"), Checks()
    for name, seeds in (("lockstepd", "1..2"), ("lockstepd_services", "3..4")):
        with tempfile.TemporaryDirectory() as folder:
            answer = program.run("fuzz", SCENARIOS / f"programs/{name}.json", "--seeds", seeds, "--twice", 0,
                                 "--set", "duration=2500 ms", cwd=folder)
        checks.equal((answer.code, answer.verdict().get("undecided")), (0, "0"), f"every seed of {name} passes",
                     answer.out + answer.err)
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
