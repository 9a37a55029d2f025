"""Runs `lockstep maelstrom test` for the tests in this folder, which take the program's path as their argument."""

import json
import pathlib
import shlex
import subprocess
import sys

LOCKSTEP = str(pathlib.Path(sys.argv.pop(1)).resolve())
PYTHON = [sys.executable, "-S"]
NODE = [*PYTHON, str(pathlib.Path(__file__).resolve().with_name("node.py"))]


def command(options, program):
    return [LOCKSTEP, "maelstrom", "test", *shlex.split(options), "--bin", program[0], "--", *program[1:]]


def summaries(options, program, **more):
    """The summary of each run."""
    quiet = "" if "--out" in options else "--no-write"
    done = subprocess.run(command(f"--json {quiet} {options}", program), capture_output=True, text=True, **more)
    assert done.returncode in (0, 1, 2), done.stderr
    found = [json.loads(line) for line in done.stdout.splitlines()]
    assert found[-1]["verdict"] == ("pass", "violated", "undecided")[done.returncode]
    return found


def run(options, program, **more):
    return summaries(options, program, **more)[-1]
