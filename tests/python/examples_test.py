"""The example protocols pass, their known bugs are real, and the benchmark reports what it measured."""

import json
import shutil
import subprocess
import sys
import unittest

from project import PROGRAM, ROOT, Project

sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tools"))

from cpu_limit import run_with_cpu_limit  # noqa: E402
from mutants_examples import EXAMPLES, Bug, PatchError  # noqa: E402
from mutants_examples_report import BugResult, Campaign, Results  # noqa: E402
from origins import Origin, version  # noqa: E402

PROTOCOLS = ("abd", "chain", "paxos", "swim", "tendermint", "viewstamped", "causal_store", "or_set",
             "kafka", "mongo", "bookkeeper")
FURTHER_PROTOCOLS = ("e3pc", "raft_kv", "zab")
EASY_BUG = "swim_refutation_keeps_timer"


def result(*seeds, name="development"):
    return BugResult(name, "t", 60, [Campaign(1, n or 7, n / 10 if n else 60, "", n) for n in seeds])


class Examples(Project):
    def benchmark(self, *words, code=0):
        done = subprocess.run([sys.executable, "-B", ROOT / "tools/mutants_examples.py", "--program", PROGRAM,
                               "--out", self.folder, *words], env=self.environment, capture_output=True, text=True)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_each_example_passes_its_scenario(self):
        for name in (*PROTOCOLS, "raft_store"):
            with self.subTest(name):
                self.lockstep("run", str(EXAMPLES / f"{name}.json"), "--fabric", "loop", "--no-write")

    def test_each_bug_is_real(self):
        checked = [line.partition(":")[0] for line in self.benchmark("--check").splitlines()]
        self.assertCountEqual(checked, {path.stem for path in EXAMPLES.glob("bugs/*/*")})
        self.assertEqual({name.partition("_")[0] for name in checked},
                         {name.partition("_")[0] for name in (*PROTOCOLS, *FURTHER_PROTOCOLS)})

    def test_a_wrong_patch_or_scenario_is_rejected(self):
        patch = self.folder / "s.patch"
        shutil.copy(EXAMPLES / f"bugs/development/{EASY_BUG}.patch", patch)
        self.assertRaisesRegex(PatchError, "s.json is missing", Bug, patch)
        self.scenario()
        self.assertRaisesRegex(PatchError, "with the patch.* is 'pass'", Bug(patch).check, PROGRAM, self.folder)
        self.scenario(expect={"messages": {"ping": 0}})
        self.assertRaisesRegex(PatchError, "without the patch", Bug(patch).check, PROGRAM, self.folder)
        patch.write_text(patch.read_text().replace("cancel_timer", "other"))
        self.assertRaisesRegex(PatchError, "does not apply", Bug(patch).plant, self.folder)
        patch.write_text(patch.read_text().replace("Rule:", ""))
        self.assertRaisesRegex(PatchError, "Rule: ", Bug, patch)

    def test_the_benchmark_finds_a_bug_only_within_its_limit(self):
        words = (EASY_BUG, "--campaigns", "1", "--jobs", "1")
        self.assertIn("development: 1 of 1", self.benchmark(*words, "--seeds", "2"))
        self.assertIn("development: 0 of 1", self.benchmark(*words, "--seeds", "0", "--cpu-seconds", "0.001", code=1))
        self.assertRegex(self.benchmark(*words, "--against", PROGRAM), "1 pairs: .* 0 larger, 0 lost")
        self.assertEqual(json.loads((self.folder / "example_bugs.json").read_text())["correct"]["swim"]["runs"], 2)
        self.assertIn("unknown name 'raft'", self.benchmark("raft", code=64))

    def test_misses_count_in_the_median(self):
        for row, expected in ((result(30, None, 10, None, 20), (True, "30", "3.0")),
                              (result(None, 10, None), (False, "> 7", "> 60")),
                              (result(10, None), (False, "> 7", "> 60"))):
            self.assertEqual((row.is_found, row.median_seeds, row.median_cpu_seconds), expected)

    def test_sets_are_reported_separately(self):
        for name, row in (("removed", result(1)), ("a", result(1)), ("b", result(None, name="other"))):
            Results(self.folder, {"a", "b"}).add_bug(name, row, Origin())
        page = (self.folder / "example_bugs.md").read_text()
        self.assertRegex(page, "(?s)development.*1 of 1.*`a`.*other.*0 of 1.*`b`")

    def test_a_row_keeps_its_origin(self):
        Results(self.folder, set("abc")).add_bug("a", result(1), Origin())
        data = self.folder / "example_bugs.json"
        released = {"bugs": json.loads(data.read_text())["bugs"], "processors": {"a": "an abacus"}}
        data.write_text(json.dumps(released))
        Results(self.folder, set("abc")).add_bug("b", result(1), Origin("0.0.1", "abc", "a slide rule", "count"))
        Results(self.folder, set("abc")).add_bug("c", result(1), Origin.here("count"))
        self.assertRegex((self.folder / "example_bugs.md").read_text(),
                         rf"1\. .*slide rule.*older version 0.0.1.*\n2\. .*Code: version {version()} .*\n"
                         r"3\. .*abacus.*unrecorded version(.|\n)*`a`.* 3 \|\n.*`b`.* 1 \|\n.*`c`.* 2 \|")

    def test_the_cpu_limit_counts_an_orphan(self):
        program = ("import os, signal, time\n"
                   "signal.signal(signal.SIGINT, signal.default_int_handler)\n"
                   "if os.fork(): signal.pause()\n"
                   "elif not os.fork():\n"
                   "    while time.process_time() < 0.3: pass")
        done, used = run_with_cpu_limit([sys.executable, "-c", program], 0.2)
        self.assertIn("KeyboardInterrupt", done.stderr)
        self.assertGreater(used, 0.25)


if __name__ == "__main__":
    unittest.main()
