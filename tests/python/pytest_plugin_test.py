"""The pytest plugin, and the commands of the workflow that `lockstep new` writes: pytest_plugin_test.py PROGRAM"""

import importlib.util
import pathlib
import re
import subprocess
import sys
import unittest

from campaigns_test import PROTOCOL, QUICK
from project import PROGRAM, ROOT, Project
from remarks_test import LATE_CRASH, SILENT
from workflow_steps import commands_of

FIXTURES = """
def test_campaign(lockstep_fuzz):
    assert lockstep_fuzz("p.py", seeds="1..2", ignore="few peers").summary["runs"] == 2

def test_scenario(lockstep_run):
    assert lockstep_run("s.json", network={}).verdict == "pass"
    lockstep_run("s.json", nodes=4)
"""


class Plugin(Project):
    def setUp(self):
        super().setUp()
        self.environment["LOCKSTEP_PROGRAM"] = PROGRAM

    def command(self, *words, code=0, start=".", **environment):
        done = subprocess.run([sys.executable, "-B", *words], cwd=self.folder / start,
                              env=self.environment | environment, capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def pytest(self, *words, code=0, start="."):
        return self.command("-m", "pytest", "-p", "lockstep.pytest_plugin", "-q", *words, code=code, start=start,
                            PYTHONPATH=str(ROOT / "sdk/python"))

    def test_a_failure_shows_the_shrunk_steps_and_the_report(self):
        self.protocol(PROTOCOL % True)
        self.scenario(network={"duplicate": "1/1"})
        self.write("pytest.ini", "[pytest]\nlockstep_scenarios = *.json\nlockstep_protocols = p.py\n"
                                 "lockstep_corpus = corpus\ntestpaths = test_own.py\n")
        self.write("test_own.py", FIXTURES)
        output = self.pytest(code=1)
        self.assertIn("3 failed, 1 passed", output)
        reports = re.findall(r"(?s)few peers.*?shrunk scenario: .*?ping.*?report: (\S+)", output)
        self.assertEqual([pathlib.Path(report).is_file() for report in reports], [True] * 3, output)
        self.assertIn("corpus/p.py/findings/", self.pytest("p.py", "--lockstep-seeds", "1000", code=1))

    def test_only_the_files_that_were_asked_for_are_collected(self):
        self.protocol(QUICK)
        self.scenario()
        self.write("other.json", '{"protocol": "tcp"}')
        self.assertIn("no tests ran", self.pytest(code=5))
        self.assertRegex(self.pytest("other.json", code=4),
                         r"ERROR: (not found:|found no collectors for) \S*other.json")
        self.assertIn("no file", self.pytest("-o", "lockstep_scenarios=absent/*.json", code=4))
        self.write("test_slow.py", 'def test_campaign(lockstep_fuzz):\n'
                                   '    lockstep_fuzz("p.py", network__latency="20 ms")\n')
        both = ("s.json", "test_slow.py", "--lockstep-seeds", "1..2")
        self.assertEqual(len(re.findall(r"::(scenario|test_campaign): warning: .*not checked", self.pytest(*both))), 2)
        self.assertIn("2 failed", self.pytest(*both, "--lockstep-strict", code=1))
        self.scenario(network={"latency": "20 ms"})
        configured = ("s.json", "-o", "lockstep_protocols=s.json", "--lockstep-seeds", "1..2")
        self.assertRegex(self.pytest(*configured), r"::campaign: warning: .*not checked")
        self.assertIn("1 failed", self.pytest(*configured, "--lockstep-strict", code=1))

    def test_a_configured_file_is_collected_or_reported(self):
        for name in ("p/tests/test_own.py", "p/a.json", "p/build/b.json", "x/c.json", "y/c.json"):
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            self.write(name, "def test_own(): ..." if name.endswith(".py") else "{}")
        (self.folder / "p/broken.json").symlink_to("absent")
        self.write("p/pytest.ini", "[pytest]\ntestpaths = tests\nlockstep_protocols = a.json\n"
                                   "lockstep_scenarios = *.json a.json build/*.json ../[xy]/c.json\n")
        files = ["a.json", "broken.json", "build/b.json", "../x/c.json", "../y/c.json"]
        for start, words, left_out in [
                ("p", "", []), ("p", ".", []), ("p", "--ignore=other --ignore-glob=*.txt", []),
                ("x", "-c ../p/pytest.ini", []), ("p", "--ignore=build", ["build/b.json"]),
                ("p", "--ignore-glob=a.*", ["a.json"]), ("p", "tests", files), ("p/tests", "", files),
                ("p", "a.json", files[1:])]:
            with self.subTest(start=start, words=words):
                output = self.pytest("--collect-only", *words.split(), start=start)
                tests = ["a.json::campaign", *(f"{file}::scenario" for file in files)]
                self.assertCountEqual(re.findall(r"(?m)^\S+\.json::\w+$", output),
                                      [test for test in tests if test.partition("::")[0] not in left_out])
                self.assertEqual(", ".join(re.findall(r"not run: (.*) \(", output)), ", ".join(left_out))

    def test_a_scenario_that_is_named_beside_its_folder_is_collected(self):
        self.scenario()
        self.write("pytest.ini", "[pytest]\ntestpaths = . s.json\n")
        for words in (". s.json", "s.json .", ". s.json::scenario", ""):
            with self.subTest(words=words):
                output = self.pytest("--collect-only", *words.split())
                self.assertEqual(set(re.findall(r"(?m)^\S+::scenario$", output)), {"s.json::scenario"})

    def test_a_pattern_does_not_match_the_output_of_an_earlier_run(self):
        (self.folder / "results/pytest").mkdir(parents=True)
        for name in ("a.json", "results/pytest/summary.json"):
            self.write(name, "{}")
        self.write("pytest.ini", "[pytest]\nlockstep_scenarios = **/*.json\n")
        self.assertEqual(re.findall(r"(?m)^\S+::scenario$", self.pytest("--collect-only")), ["a.json::scenario"])

    def test_a_folder_is_searched_with_its_subfolders(self):
        for name in ("deep/er/a.json", "deep/damaged.json", "corpus/b.json", ".hidden/c.json", "venv/d.json"):
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            self.write(name, "{" if "damaged" in name else '{"format": 1}')
        self.write("venv/pyvenv.cfg", "")
        self.write("package.json", "{}")
        self.write("pytest.ini", (ROOT / "tools/new/python/pytest.ini").read_text().partition("lockstep_protocols")[0])
        output = self.pytest("--collect-only")
        self.assertEqual(sorted(re.findall(r"(?m)^(\S+)::scenario$", output)), ["deep/damaged.json", "deep/er/a.json"])
        self.assertIn("not run: package.json (no scenario)", output)

    def test_a_file_in_both_settings_is_run_and_fuzzed(self):
        self.protocol(PROTOCOL % False)
        self.scenario(expect={"violates": "few peers"})
        self.write("pytest.ini", "[pytest]\nlockstep_scenarios = s.json\nlockstep_protocols = s.json\n")
        self.assertRegex(self.pytest("--lockstep-seeds", "1..3", code=1),
                         r"FAILED s.json::scenario.*\n(.*\n)*1 failed, 1 passed")

    def test_a_search_is_made_or_reported(self):
        self.protocol(PROTOCOL % True)
        self.scenario(nodes=2, explore={"duplicates": 3})
        self.assertIn("name the file in lockstep_searches", self.pytest("s.json"))
        output = self.pytest("-o", "lockstep_scenarios=s.json", "-o", "lockstep_searches=s.json", code=1)
        self.assertRegex(output, r"(?s)few peers.*schedule: .*FAILED s.json::search.*1 failed, 1 passed")
        self.assertNotIn("was not made", output)

    def test_every_warning_of_a_campaign_or_run_is_shown(self):
        self.protocol(SILENT)
        printed = self.lockstep("fuzz", "p.py", "--seeds", "1..10", "--no-write")
        warnings = re.findall(r"(?m)^(?:warning:|note:|.* never \w+:|faults without effect:) .*", printed)
        self.assertGreaterEqual(len(warnings), 5, printed)
        for flags, code in (((), 0), (("--lockstep-strict",), 1)):
            output = self.pytest("-o", "lockstep_protocols=p.py", "--lockstep-seeds", "1..10", *flags, code=code)
            self.assertEqual([line for line in warnings if line not in output], [])
        self.scenario(protocol="raft", faults=LATE_CRASH)
        self.assertIn("note: faults[0] (crash) had no effect", self.pytest("s.json"))

    def run_workflow(self, code=0):
        return self.command(ROOT / "tests/python/workflow_steps.py", "ring", "--minutes", "10", code=code,
                            PYTEST_ADDOPTS="--lockstep-seeds 1..20")

    def test_the_workflow_of_a_python_project(self):
        self.command(ROOT / "tools/new.py", "ring", "--python")
        self.write("pytest", f'#!/bin/sh\nexec {sys.executable} -P -m pytest "$@"\n')
        self.environment["PATH"] = f"{self.folder}:{self.environment['PATH']}"
        self.assertIn("6 passed", self.run_workflow())
        self.assertTrue((self.folder / "ring/results/junit.xml").exists())
        self.assertTrue((self.folder / "ring/corpus/ring.py").exists())
        workflow = (self.folder / "ring/.github/workflows/lockstep.yml").read_text()
        self.assertNotRegex(workflow, r"\b(vars|secrets)\.", "a pull request from a fork gets neither")
        install = dict(commands_of(self.folder / "ring"))["Install Lockstep"]
        unset = subprocess.run(["bash", "-ec", install], env={}, capture_output=True, text=True)
        self.assertEqual((unset.returncode, "LOCKSTEP_PACKAGE" in unset.stdout), (1, True))


if __name__ == "__main__":
    if not importlib.util.find_spec("pytest"):
        print("skipped: it needs the package python3-pytest")
        sys.exit(77)
    unittest.main()
