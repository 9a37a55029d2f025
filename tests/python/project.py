"""A temporary folder in which a test writes protocols and scenarios, and runs lockstep."""

import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import textwrap
import time
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = os.path.abspath(sys.argv.pop(1))
PRELUDE = """\
from dataclasses import dataclass, field
from lockstep_machine import *

@dataclass
class Ping:
    value: int = 0
"""


def processes_in(folder):
    found = []
    for link in pathlib.Path("/proc").glob("[0-9]*/cwd"):
        try:
            if link.readlink().is_relative_to(folder):
                found.append(link.parent.name)
        except OSError:  # it has ended, or belongs to another user
            pass
    return found


def path_with_this_python():
    """Moves no folder without need, because /usr/bin also has an older compiler and CMake."""
    own, path = os.path.dirname(sys.executable), os.environ["PATH"]
    return path if os.path.dirname(shutil.which("python3") or "") == own else f"{own}:{path}"


class Project(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.environment = os.environ | {"PATH": path_with_this_python(),
                                         "LOCKSTEP_STEP_TIMEOUT": "60 s"}

    def tearDown(self):
        deadline = time.monotonic() + 60
        while processes_in(self.folder) and time.monotonic() < deadline:
            time.sleep(0.01)
        self.assertEqual(processes_in(self.folder), [], "processes were left behind")

    def write(self, name, text):
        (self.folder / name).write_text(text)
        if text.startswith("#!"):
            (self.folder / name).chmod(0o755)

    def protocol(self, source):
        self.write("p.py", PRELUDE + textwrap.dedent(source))

    def scenario(self, **keys):
        self.write("s.json", json.dumps({"format": 1, "title": "t", "protocol": "p.py", "duration": "1 s"} | keys))

    def lockstep(self, *words, code=0):
        """Returns stdout, followed by stderr if the command is expected to reject its input."""
        done = subprocess.run([PROGRAM, *words], cwd=self.folder, env=self.environment, capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stdout[-3000:] + done.stderr[-3000:])
        return done.stdout + (done.stderr if code >= 64 else "")

    def simulate(self, *flags, code=0, **keys):
        self.scenario(**keys)
        return self.lockstep("run", "s.json", "--fabric", "loop", "--no-write", "--quiet", *flags, code=code)
