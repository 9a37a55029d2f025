#!/usr/bin/env python3
"""Names that ./lockstep new refuses: with one line that says why, exit code 64, and nothing written."""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
REFUSED = {
    "raft": "there is a 'raft' already", "tests": "already", "Ring": "lower-case", "9lives": "lower-case",
    "ring-election": "lower-case", "a__b": "lower-case", "../x": "lower-case", "": "lower-case",
    "switch": "no C++ keyword", "seconds": "means something else in core/base/time.hpp",
    "candidate": "means something else in tools/new/", "maelstrom": "already", "child": "already",
}


def new(*arguments):
    command = [os.path.join(ROOT, "lockstep"), "new", *arguments]
    return subprocess.run(command, capture_output=True, text=True, check=False)


def wrong_with(done, why, folder):
    if done.returncode != 64 or why not in done.stderr or done.stderr.count("\n") != 1 or done.stdout:
        return f"exit code {done.returncode}, said {done.stdout + done.stderr!r}, not one line with {why!r}"
    return f"something was written into {folder}" if os.listdir(folder) else ""


def main():
    failures = []
    with tempfile.TemporaryDirectory() as folder:
        own = os.path.join(folder, "own")
        for name, why in REFUSED.items():
            failures.append((name, wrong_with(new(name, "--outside", own), why, folder)))
        for words in ([], ["a", "b"], ["a", "--outside"], ["--inside", "a"]):
            failures.append((words, wrong_with(new(*words), "usage: ./lockstep new NAME", folder)))
        for name, why in (("random", "something else"), ("machine", "something else"), ("pass", "Python keyword"),
                          ("lockstep", "something else")):
            failures.append((name, wrong_with(new(name, "--python", "--outside", own), why, folder)))
        made = new("token_bus", "--outside", own)
        text = "".join(file.read_text(encoding="utf-8") for file in Path(own).rglob("*") if file.is_file())
        if made.returncode or "class TokenBus {" not in text or "ring_election" in text or "RingElection" in text:
            failures.append(("token_bus", f"names inside do not follow it: {made.stderr}"))
        if '#include "core/' in text or '#include "sim/' in text:
            failures.append(("token_bus", "includes more of our headers than <lockstep.hpp>"))
        again = new("token_bus", "--outside", own)
        if again.returncode != 64 or "is not empty" not in again.stderr:
            failures.append(("token_bus, twice", again.stderr))
    failures = [(name, what) for name, what in failures if what]
    for name, what in failures:
        print(f"new {name}: {what}")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
