#!/usr/bin/env python3
"""`./lockstep test release` records passes and resumes. It runs with the real ctest, on stand-ins for the checks."""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
# Each check logs its name, and then does what the file of that name in build/ says.
CHECK = 'cd "$(dirname "$0")"; echo "$1" >>build/calls; if [ -e "build/$1" ]; then . "build/$1"; fi'
LOCKSTEP = f"""case $1:$2 in
  test:full) exec {sys.executable} -B tools/release_passes.py full build/report \
    ctest --test-dir build --output-on-failure ;;
  test:*) exec ./check "$2" ;;
  mutants:*) exec ./check "$2$7" ;;
  wheel:*) exec ./check wheel ;;
esac"""


class Release(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="lockstep release ")))
        for name in ("release_check", "release_passes", "test_records", "mutants", "mutants_report", "origins"):
            self.write(f"tools/{name}.py", (ROOT / f"tools/{name}.py").read_text())
        for name, text in (("check", CHECK), ("lockstep", LOCKSTEP), ("micromamba", ""),
                           ("tests/release/check.py", "./check systems"),
                           ("tests/release/pip_from_git.py", "./check pip")):
            self.write(name, f"#!/bin/sh\n{text}\n").chmod(0o755)
        for name in ("bug1", "bug2"):
            self.write(f"property_tests/mutants/{name}.patch", "")
        self.write(".gitignore", "/build/\n")
        self.write("CMakeLists.txt", "project(lockstep VERSION 1.0.0)")
        self.write("build/CTestTestfile.cmake", "".join(
            f'add_test({name} "{self.root}/check" {name})\n'
            f'set_tests_properties({name} PROPERTIES SKIP_RETURN_CODE 77)\n'
            for name in ("a", "a.b", "c")))
        self.git("init")
        self.commit()

    def write(self, name, text):
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def git(self, *words):
        return subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org", *words],
                              cwd=self.root, check=True, capture_output=True, text=True).stdout

    def commit(self):
        self.git("add", ".")
        self.git("commit", "-m", "next")

    def start(self, *words):
        self.write("build/calls", "")
        return subprocess.Popen([sys.executable, "-B", self.root / "tools/release_check.py", *words], text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, start_new_session=True,
                                env=os.environ | {"PATH": f"{self.root}:{os.environ['PATH']}"})

    def expect(self, words, code, calls):
        with self.start(*words.split()) as process:
            printed = process.stdout.read()
        self.assertEqual((process.returncode, sorted((self.root / "build/calls").read_text().split())),
                         (code, sorted(calls.split())), printed)
        return printed

    def test_every_check_runs_once(self):
        code, wheel = (0, "wheel systems") if os.geteuid() == 0 else (1, "")
        self.expect("", code, f"a a.b c sanitizers determinism bug1 bug2 {wheel} pip")
        self.assertIn(f"full/a.b {self.git('rev-parse', 'HEAD')}",
                      (self.root / "tests/records/release.txt").read_text())
        self.assertIn(f"{6 - code} of 6 stages have passed", self.expect("", code, ""))

    def test_a_pass_lasts_until_another_file_than_a_record_changes(self):
        self.expect("full", 0, "a a.b c")
        self.commit()
        self.expect("full", 0, "")
        (self.root / "property_tests/mutants/bug2.patch").unlink()
        self.assertIn("0 of 6", self.expect("-N", 0, ""))
        self.assertIn("commit all files", self.expect("full", 64, ""))
        self.commit()
        self.expect("full", 0, "a a.b c")

    def test_a_change_repeats_only_the_stages_that_it_can_affect(self):
        stages, tier = "full sanitizers determinism mutants pip", "a a.b c pip"
        everything = f"{tier} sanitizers determinism bug1 bug2"
        self.expect(stages, 0, everything)
        for name, calls in (("docs/page.md", tier), ("results/record.json", tier), ("docs/examples/a.py", everything),
                            ("tests/a_test.py", f"{tier} sanitizers"), ("results/golden/a.txt", everything),
                            ("core/tests/a.md.cpp", everything)):
            self.write(name, "")
            self.commit()
            self.expect(stages, 0, calls)

    def test_a_killed_run_resumes(self):
        self.write("build/a.b", "exec sleep 3600")
        with self.start("full") as process:
            self.assertTrue(any(": a.b" in line for line in process.stdout))
            os.killpg(process.pid, signal.SIGKILL)
        self.write("build/a.b", "")
        self.expect("full", 0, "a.b c")

    def test_a_failure_is_no_pass_whatever_it_prints(self):
        self.write("build/a", "echo '1/1 Test #1: a ......   Passed  0.1 sec'; exit 1")
        self.assertIn("FAILED; 2 of its checks passed", self.expect("full determinism", 1, "a a.b c determinism"))
        self.expect("full determinism", 1, "a")
        self.expect("full", 1, "a")

    def test_a_skipped_test_is_named_and_tried_again(self):
        self.write("build/c", "exit 77")
        self.assertIn("passed, but skipped c", self.expect("full", 0, "a a.b c"))
        self.write("build/c", "exit 1")
        self.assertIn("0 of 6", self.expect("full", 1, "c"))
        self.write("build/c", "")
        self.assertNotIn("skipped", self.expect("full", 0, "c"))

    def test_no_pass_counts_after_an_edit_or_a_sanitizer_report(self):
        for name in ("new.cpp", "build/report.77"):
            self.write("build/a", f"touch {name}")
            self.write("build/c", f"touch {name}; exit 1")
            self.expect("full", 1, "a a.b c")
            (self.root / name).unlink()
            self.assertNotIn("full/", (self.root / "tests/records/release.txt").read_text())

    def test_walks_follow_only_a_campaign_that_missed_its_bug(self):
        self.write("build/bug1", "exit 70")
        self.expect("mutants", 1, "bug1")
        self.write("build/bug1", "exit 1")
        self.write("build/bug1--walks", "exit 1")
        self.assertIn("not found: bug1", self.expect("mutants", 1, "bug1 bug1--walks bug2"))
        self.write("build/bug1--walks", "")
        self.expect("mutants", 0, "bug1 bug1--walks")

    def test_a_published_kill_counts_only_for_the_same_code_and_campaign(self):
        def publish(campaigns, killed):
            origin = subprocess.run(
                [sys.executable, "-B", "-c", "import json, mutants; print(json.dumps(vars(mutants.Origin.here("
                 f"mutants.command_of({campaigns}, 3000)))))"], cwd=self.root / "tools", check=True,
                capture_output=True)
            self.write("results/mutants.json", json.dumps({"mutants": [
                {"name": name, "killed": name == killed, "origin": json.loads(origin.stdout)}
                for name in ("bug1", "bug2")]}))
            self.write("tests/records/release.txt", "")
            self.commit()

        publish(5, "bug1")
        self.expect("mutants", 0, "bug1 bug2")
        publish(1, "bug1")
        self.expect("mutants", 0, "bug2")
        self.write("core/new.cpp", "")
        self.commit()
        self.expect("mutants", 0, "bug1 bug2")

    def test_wrong_input(self):
        self.assertIn("choose from full", self.expect("ful", 64, ""))
        self.write("tests/records/release.txt", "<<<<<<< HEAD\n")
        self.assertIn("release.txt:1:", self.expect("full", 1, ""))


if __name__ == "__main__":
    if not shutil.which("git"):
        print("skipped: it needs git")
        sys.exit(77)
    unittest.main()
