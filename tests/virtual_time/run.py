#!/usr/bin/env python3
"""Runs a Python test script, with every process that it starts, in Lockstep's virtual time.

The test passes only if the script exits with 0 after the closing line "N checks held, 0 failed". Where the host
forbids the supervisor, the script runs in real time. See docs/how-to/write_a_test.md.
"""

import argparse
import json
import os
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import tempfile

from host import SKIPPED, obstacle

CLOSING_LINE = re.compile(r"^[1-9]\d* checks held, 0 failed\n\Z", re.MULTILINE)


def write_launcher(folder: pathlib.Path, script: list[str]) -> list[str]:
    """Returns a command that runs the script, and leaves its output and its exit code in the folder."""
    # The script's files stay on the host, because the simulated disk ignores RLIMIT_FSIZE. A node that keeps its
    # processor awake would only keep the supervisor busy.
    settings = {**os.environ, "TMPDIR": str(folder / "t"), "LOCKSTEP_KEEP_AWAKE": "0 s"}
    command = ["env", "-C", os.getcwd(), *map("=".join, settings.items()), sys.executable, "-Bu", *script]
    (folder / "t").mkdir()
    (folder / "output").touch()
    (folder / "launch").write_text(f"echo started\ncd {shlex.quote(str(folder))} || exit\n"
                                   f"{shlex.join(command)} </dev/null >>output 2>&1\necho $? >code\n")
    return ["sh", str(folder / "launch")]


def write_scenario(folder: pathlib.Path, command: list[str], options: argparse.Namespace) -> list[str]:
    """Returns a command that runs the given one in virtual time."""
    config = {"command": command, "ready": "started", "on_exit": "stay_down", "cpu_limit": options.cpu_limit}
    scenario = {"format": 1, "title": "A test script", "protocol": "programs", "nodes": 1, "seed": options.seed,
                "duration": options.duration, "config": config}
    (folder / "test.json").write_text(json.dumps(scenario))
    return [options.lockstep, "run", str(folder / "test.json"), "--fabric", "loop", "--no-write"]


def follow(folder: pathlib.Path, command: list[str]) -> int:
    """Shows the script's output while the command runs, so that it is not lost if ctest ends the test."""
    with open(folder / "report", "wb") as report, open(folder / "output", "rb") as output, \
            subprocess.Popen(command, stdout=report, stderr=report) as process:
        try:
            while process.returncode is None:
                try:
                    process.wait(1)
                except subprocess.TimeoutExpired:
                    continue
                finally:
                    sys.stdout.buffer.write(output.read())
                    sys.stdout.flush()
        finally:
            process.kill()
    return process.wait()


def judge(folder: pathlib.Path, run_code: int) -> int:
    output, report = ((folder / name).read_text(errors="replace") for name in ("output", "report"))
    code = (folder / "code").read_text().strip() if (folder / "code").exists() else ""
    if run_code != 0:
        problem = f"the run ended with exit code {run_code}"
    elif not code:
        problem = "the script did not end; if it needs more virtual time, raise --duration"
    elif code == str(SKIPPED):
        return SKIPPED
    elif code != "0":
        problem = f"the script exited with code {code}"
    elif not CLOSING_LINE.search(output):
        problem = 'the script did not end with the line "N checks held, 0 failed"'
    else:
        return 0
    print(f"\nThe run around the script, whose verdict is not that of the test:\n{report}\nFAILED: {problem}")
    return 1


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="seed of the thread order and of all random bytes")
    parser.add_argument("--duration", default="900 s", help="virtual time after which the script counts as hung")
    parser.add_argument("--cpu-limit", default="120 s", help="processor time that a thread may use without waiting")
    parser.add_argument("lockstep", help="the program lockstep")
    parser.add_argument("script")
    parser.add_argument("arguments", nargs=argparse.REMAINDER)
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with tempfile.TemporaryDirectory(prefix="lockstep-") as name:
        folder = pathlib.Path(name)
        command = write_launcher(folder, [options.script, *options.arguments])
        if why := obstacle():
            print(f"running in real time: {why}", flush=True)
        else:
            print(f"running in virtual time with seed {options.seed}", flush=True)
            command = write_scenario(folder, command, options)
        return judge(folder, follow(folder, command))


if __name__ == "__main__":
    sys.exit(main())
