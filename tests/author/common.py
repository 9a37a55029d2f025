"""What the tests of this folder share. Each takes the folder with lockstep and lockstep-serve as its first argument."""

import json
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAMS = pathlib.Path(sys.argv[1]).resolve()
os.environ["LOCKSTEP_STEP_TIMEOUT"] = "60 s"  # the default of 5 s is too short for a busy machine


def add(at, who, value):
    return {"at": at, "add": {"who": who, "value": value}}


# n2 misses 42 while it is cut off, and n1 must find 42 on its disk after a crash.
RECOVERY = {
    "duration": "150 s", "until": {"recovered_for": "200 ms"},
    "network": {"latency": "uniform 1..5 ms", "loss": "1/10", "duplicate": "9/10"},
    "faults": [{"at": "0 s", "isolate": "n2"}, add("100 ms", "n2", 7),
               {"when": "n2 commits 1", "add": {"who": "n1", "value": 42}},
               {"when": "n1 commits 1", "after": "300 ms", "crash": "leader", "for": "300 ms"},
               {"after": "400 ms", "heal": "all"}],
    "expect": {"recovers_within": "60 s", "sometimes": ["answered", "restarted", "message_lost", "message_duplicated"]},
}
# The answer leaves before the sync, which never ends.
LOST_WRITE = {
    "nodes": 1, "duration": "400 ms", "config": {"flaw": "answers_early"},
    "faults": [{"at": "0 s", "stall_disk": "n1", "for": "300 ms"}, add("50 ms", "n1", 42),
               {"at": "100 ms", "crash": "n1", "for": "100 ms"}],
}


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="lockstep author ")
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def reserve_address(self):
        reserved = socket.socket()
        self.addCleanup(reserved.close)
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("127.0.0.1", 0))
        return "%s:%d" % reserved.getsockname()

    def write(self, scenario):
        path = self.folder / "scenario.json"
        path.write_text(json.dumps({"format": 1, "title": "test", "protocol": "ledger", "nodes": 3, **scenario}))
        return path

    def lockstep(self, *words, code=0):
        done = subprocess.run([PROGRAMS / "lockstep", *words], cwd=self.folder, capture_output=True, text=True,
                              timeout=600)
        self.assertIn(done.returncode, code if isinstance(code, tuple) else (code,), done.stdout + done.stderr)
        return done.stdout + done.stderr

    def summary(self, scenario, *words, code=0):
        path = self.write(scenario) if isinstance(scenario, dict) else scenario
        summary = json.loads(self.lockstep("run", path, "--fabric", "loop", "--json", *words, code=code))
        summary["path"] = self.folder / summary["path"]
        return summary

    def run_until(self, reached, scenario, *words):
        """Lengthens the run until it gets far enough, however busy the machine is. No run may be violated."""
        for seconds in (1, 3, 10, 60):
            summary = self.summary(scenario, *words, f"--set=duration={seconds} s", code=(0, 2))
            if summary["verdict"] == "pass" and reached(summary):
                return summary
        self.fail(f"the longest run did not get far enough: {summary}")

    def violation(self, scenario, *words):
        first = self.summary(scenario, *words, code=1)["violations"][0]
        return f"{first['rule']}: {first['text']}"

    def check_recovery(self, *words):
        summary = self.summary(RECOVERY, *words)
        self.assertEqual(summary["figures"]["answers"], 2)
        for node in ("n1", "n2", "n3"):
            self.assertIn("values=[7 42]", steps_of(summary, node)[-1]["state"])
        self.assertIn("recovered=1", steps_of(summary, "n1")[-1]["state"])
        return summary


def steps_of(summary, node):
    lines = map(json.loads, (summary["path"] / "trace.ndjson").read_text().splitlines())
    return [line for line in lines if line.get("node") == node and "state" in line]


def main():
    unittest.main(argv=sys.argv[:1] + sys.argv[2:])
