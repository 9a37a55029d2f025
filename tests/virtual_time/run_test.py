"""The runner passes only a script that passed, with and without the supervisor: run_test.py PROGRAM [CLASS]"""

import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

from host import forbid, obstacle

HERE = pathlib.Path(__file__).resolve().parent
PROGRAM = os.path.abspath(sys.argv.pop(1))
CLOSE = 'print("3 checks held, 0 failed")'


class Outcomes:
    forbidden = ()

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="it's a test ")))

    def call(self, words, source, code):
        (self.folder / "script.py").write_text("import os, subprocess, sys, time\nprint('first words')\n" + source)
        done = subprocess.run([sys.executable, "-B", *words, "script.py", "--{name} '$x"], cwd=self.folder, text=True,
                              env=os.environ | {"TMPDIR": str(self.folder), "WORD": "{name}\n'"}, capture_output=True,
                              preexec_fn=(lambda: forbid(*self.forbidden)) if self.forbidden else None)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertEqual(os.listdir(self.folder), ["script.py"])
        return done.stdout

    def expect(self, source, code, text, *flags):
        output = self.call([HERE / "run.py", *flags, PROGRAM], source, code)
        for part in (self.announcement, "first words\n", text):
            self.assertIn(part, output)

    def test_a_script_gets_its_arguments_and_environment(self):
        self.expect(f"print(sys.argv[1], os.environ['WORD'])\n{CLOSE}", 0, "--{name} '$x {name}\n'\n")

    def test_a_skip_stays_a_skip(self):
        self.expect("print('skipped: no reason'); sys.exit(77)", 77, "skipped: no reason")

    def test_a_closing_line_does_not_excuse_a_bad_end(self):
        for end, text in (("sys.exit(3)", "code 3"), ("1 / 0", "ZeroDivisionError"), ("os.abort()", "FAILED"),
                          ("os.kill(os.getpid(), 9)", "FAILED"), ("os.kill(os.getppid(), 9)", "FAILED")):
            with self.subTest(end):
                self.expect(f"{CLOSE}\n{end}", 1, text)

    def test_the_closing_line_is_required(self):
        for source in ("", CLOSE.replace("3", "0"), CLOSE.replace("0", "10"), f"{CLOSE}\nprint('FAILED later')"):
            with self.subTest(source):
                self.expect(source, 1, "did not end with the line")


class VirtualTime(Outcomes, unittest.TestCase):
    announcement = "running in virtual time"

    def test_waiting_takes_no_time(self):
        self.expect(f"time.sleep(36000)\n{CLOSE}", 0, "3 checks", "--duration=11 h")

    def test_a_hang_fails(self):
        for hang in ("os.read(os.pipe()[0], 1)", "while True: time.sleep(1)"):
            self.expect(f"{CLOSE}\n{hang}", 1, "the script did not end")
        self.expect(f"{CLOSE}\nwhile True: pass", 1, "computed for 1 s", "--cpu-limit=1 s")

    def test_a_broken_supervisor_fails(self):
        for program in ("true", "false"):
            output = self.call([HERE / "run.py", program], CLOSE, 1)
            self.assertIn("FAILED", output)
            self.assertNotIn("first words", output)

    def test_a_test_of_the_supervisor_runs(self):
        self.call([HERE / "host.py"], "sys.exit(5)", 5)


class Fallback(Outcomes, unittest.TestCase):
    announcement = "running in real time: "
    forbidden = ("ptrace",)

    def test_each_forbidden_call_is_noticed(self):
        for call in ("ptrace", "pidfd_open", "pidfd_getfd", "personality"):
            self.forbidden = (call,)
            self.expect(CLOSE, 0, "3 checks")
            self.assertRegex(self.call([HERE / "host.py"], CLOSE, 77), r"\Askipped: .*supervisor needs.*\n\Z")


class Probe(unittest.TestCase):
    def test_the_probe_agrees_with_the_supervisor(self):
        """A probe that wrongly reported an obstacle would skip every test of the supervisor."""
        server = [sys.executable, "-Sc", "import socket; socket.create_server(('', 80)).accept()"]
        with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
            json.dump({"format": 1, "title": "t", "protocol": "programs", "nodes": 1,
                       "config": {"command": server, "ports": 80}}, file)
            file.flush()
            done = subprocess.run([PROGRAM, "run", file.name, "--fabric", "loop", "--no-write", "--strict"],
                                  capture_output=True)
        self.assertEqual(done.returncode != 0, bool(obstacle()), done)


if __name__ == "__main__":
    unittest.main()
