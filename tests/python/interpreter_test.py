"""How a protocol gets its interpreter and the package `lockstep`: interpreter_test.py PROGRAM"""

import os
import shutil
import subprocess
import sys
import unittest

from project import PROGRAM, ROOT, Project

REPORTER = """
    import lockstep, os
    print("package:", lockstep.__path__[0], "environment:", max(map(len, os.environ.values())))

    class Node(Machine):
        def start(self):
            self.send(1, Ping())

        @on_message
        def ping(self, sender, message: Ping):
            self.last = sender
    """


class Interpreter(Project):
    def setUp(self):
        super().setUp()
        self.protocol(REPORTER)
        self.scenario(nodes=1)
        (self.folder / "home").mkdir()
        self.environment = {"PATH": self.environment["PATH"], "HOME": str(self.folder / "home")}

    def report(self, program=PROGRAM):
        done = subprocess.run([program, "run", "s.json", "--fabric", "loop", "--no-write"], cwd=self.folder,
                              env=self.environment, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        words = done.stderr.splitlines()[0].split()
        return dict(zip(words[::2], words[1::2]))

    def test_a_program_that_was_copied_alone_brings_the_package_and_keeps_its_bytecode(self):
        report = self.report(shutil.copy(PROGRAM, self.folder / "home"))
        package, = self.folder.glob("home/.cache/lockstep-python/*/lockstep")
        self.assertEqual(report["package:"], str(package))
        self.assertLess(int(report["environment:"]), len(self.environment["PATH"]) + 1000)
        bytecode, = package.glob("_internal/__pycache__/dispatch.*.pyc")
        written = bytecode.stat().st_mtime_ns
        self.report()
        self.assertEqual(bytecode.stat().st_mtime_ns, written)
        self.assertEqual([path.name for path in self.folder.glob("*") if path.is_dir()], ["home"])

        (package / "machine.py").unlink()
        (package / "units.py").write_text("raise SystemExit(3)")
        self.report()

    def test_a_cache_that_others_may_change_or_that_cannot_be_made_is_not_used(self):
        self.environment["XDG_CACHE_HOME"] = str(self.folder / "cache")
        self.assertTrue(self.report()["package:"].startswith(f"{self.folder}/cache/lockstep-python/"))
        (self.folder / "cache/lockstep-python").chmod(0o777)
        self.assertIn(f"/lockstep-python-{os.geteuid()}/", self.report()["package:"])
        self.environment["XDG_CACHE_HOME"] = str(self.folder / "p.py/cache")
        self.assertIn(f"/lockstep-python-{os.geteuid()}/", self.report()["package:"])

    def test_a_call_uses_its_own_interpreter_and_needs_no_other_packages(self):
        subprocess.run([sys.executable, "-m", "venv", "--without-pip", self.folder / "a=b"], check=True)
        site, = self.folder.glob("a=b/lib/*/site-packages")
        (site / "only_here.py").touch()
        self.protocol(REPORTER + "import only_here\n    @invariant\n    def holds(cluster): return True")
        self.assertIn("only_here", self.simulate(code=65))
        calls = ("import lockstep\n"
                 "run = lockstep.run('s.json', fabric='loop')\n"
                 "print(run.verdict, lockstep.fuzz('p.py', seeds='1..2').verdict)\n"
                 "try: run.history\n"
                 "except lockstep.Error as error: print(error)")
        printed = subprocess.check_output(
            [self.folder / "a=b/bin/python", "-Bc", calls], cwd=self.folder, text=True,
            env=self.environment | {"PYTHONPATH": str(ROOT / "sdk/python"), "LOCKSTEP_PROGRAM": PROGRAM})
        self.assertRegex(printed, r"^pass pass\ntables and plots need pandas; run .*a=b/bin/python -m pip install")

    def test_a_missing_interpreter_is_named(self):
        for wrong in ("/no/such/python", "no-such-python", str(self.folder)):
            self.environment["LOCKSTEP_PYTHON"] = wrong
            self.assertIn(f"LOCKSTEP_PYTHON names {wrong}, which cannot be run", self.simulate(code=65))


if __name__ == "__main__":
    unittest.main()
