#!/usr/bin/env python3
"""Runs the commands of the GitHub workflow that `lockstep new` has written, in the way that GitHub does."""

import argparse
import os
import pathlib
import re
import subprocess
import sys
import textwrap


def commands_of(project: pathlib.Path) -> list[tuple[str, str]]:
    """The name and the script of each `run` step. The standard library has no reader for YAML."""
    steps = re.split(r"^      - ", (project / ".github/workflows/lockstep.yml").read_text(), flags=re.M)[1:]
    scripts = [(step.partition("\n")[0].removeprefix("name: "), step.partition("\n        run: ")[2]) for step in steps]
    return [(name, textwrap.dedent(script.removeprefix("|\n"))) for name, script in scripts if script]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("project", type=pathlib.Path)
    parser.add_argument("--package", help="the value of LOCKSTEP_PACKAGE; without it, nothing is installed")
    parser.add_argument("--minutes", default="0.05", help="the time limit of the campaign")
    flags = parser.parse_args()
    environment = os.environ | {"MINUTES": flags.minutes, "LOCKSTEP_PACKAGE": flags.package or ""}
    for name, script in commands_of(flags.project):
        if name.startswith("Install ") and flags.package is None:
            continue
        print(f"== {name}", flush=True)
        if code := subprocess.run(["bash", "-e", "-c", script], cwd=flags.project, env=environment).returncode:
            return code
    return 0


if __name__ == "__main__":
    sys.exit(main())
