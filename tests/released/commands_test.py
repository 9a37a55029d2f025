#!/usr/bin/env python3
"""commands_test.py PROGRAM FOLDER...: released corpora, findings, samples and schedules give the released answers.

In each release's folders.tar.xz, FOLDER/expected.json may list commands with their exit codes and some output.
"""

import json
import pathlib
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("ctl", "node")]
from node_test import check, report  # noqa: E402
from released_kit_test import DATA, includes, unpacked  # noqa: E402


def check_command(program, folder, expected):
    done = subprocess.run([program, *expected["words"]], cwd=folder, capture_output=True, text=True)
    name = f"{folder.name}: lockstep {' '.join(expected['words'])}"
    check(expected.keys() <= {"words", "codes", "shows", "json"}, f"{name} has no unknown expectation", expected)
    check(done.returncode in expected["codes"], f"{name} exits with one of {expected['codes']}", done)
    if "shows" in expected:
        check(expected["shows"] in done.stdout, f"{name} prints '{expected['shows']}'", done)
    if "json" in expected:
        check(includes(json.loads(done.stdout or "{}"), expected["json"]), f"{name} answers as released", done)


def main():
    program, names, tested = pathlib.Path(sys.argv[1]).resolve(), sys.argv[2:], set()
    for archive in sorted(DATA.glob("*/folders.tar.xz")):
        with unpacked(archive, *names) as folder:
            for file in sorted(folder.glob("*/expected.json")):
                for expected in json.loads(file.read_text()).get("commands", []):
                    check_command(program, file.parent, expected)
                    tested.add(file.parent.name)
    check(names and tested == set(names), f"there are commands for each of {names}", tested)
    return report()


if __name__ == "__main__":
    sys.exit(main())
