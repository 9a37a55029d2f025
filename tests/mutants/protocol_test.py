#!/usr/bin/env python3
"""protocol_test.py PROGRAM [CLASS]: `lockstep mutants FILE.py` reports what the checks of a protocol can catch."""

import json
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = os.path.abspath(sys.argv.pop(1))

NODE = """\
from dataclasses import dataclass
from lockstep import Fuzzing, Machine, invariant, on_message
@dataclass
class Ping: ...
class Node(Machine):
    fuzzing = Fuzzing(faults=["partition"], min_nodes=2, max_nodes=3)
    def start(self):
        self.level = min(1, 2)
        self.send_to_peers(Ping())
    @on_message
    def ping(self, sender, message: Ping): ...
    def unused(self):
        self.level += 1
"""
SOUND = "@invariant\ndef low(cluster): return all(node.level < 2 for node in cluster)\n"
HIDDEN = "@invariant\ndef odd(cluster): return all(node.level % 2 == 1 for node in cluster)\n"
USELESS = "@invariant\ndef useless(cluster): return all(node.level > 0 for node in cluster)\n"


def with_start(*lines: str) -> str:
    return NODE.replace("        self.send_to_peers(Ping())\n", "".join(f"        {line}\n" for line in lines))


class Project(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.scratch = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = os.environ | {"LOCKSTEP_PROGRAM": PROGRAM, "LOCKSTEP_STEP_TIMEOUT": "60 s",
                                         "TMPDIR": str(self.scratch)}

    def write(self, text: str, name: str = "p.py") -> None:
        (self.folder / name).parent.mkdir(exist_ok=True)
        (self.folder / name).write_bytes(text.encode())

    def files(self) -> dict[pathlib.Path, tuple[int, int]]:
        return {path: (path.stat().st_mtime_ns, path.stat().st_size) for path in self.folder.rglob("*")}

    def command(self, *flags: str) -> list[str]:
        return [sys.executable, "-B", str(ROOT / "tools/mutants_protocol.py"), "--seeds=1..8", "--jobs=1", *flags]

    def mutants(self, *flags: str, code: int = 0, file: str = "p.py") -> str:
        before = self.files()
        done = subprocess.run(self.command(file, *flags), cwd=self.folder, env=self.environment, capture_output=True,
                              text=True)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertEqual(self.files(), before, "the user's files are untouched")
        self.assertEqual(list(self.scratch.glob("lockstep-mutants-*")), [])
        return done.stderr if code >= 64 else done.stdout

    def result(self, *flags: str, code: int = 0) -> Any:
        return json.loads(self.mutants("--json", *flags, code=code))

    def outcomes(self, *flags: str) -> dict[tuple[str, int, str], str]:
        return {(one["file"], one["line"], one["after"]): one["outcome"] for one in self.result(*flags)["changes"]}


class Quick(Project):
    def test_a_useless_check_is_named_first_and_a_hidden_one_is_not(self) -> None:
        self.write(NODE + SOUND + HIDDEN + USELESS)
        lines = self.mutants("--strict", code=2).splitlines()
        self.assertEqual(lines[1], "never violated, even with the other checks off: useless")
        self.assertEqual(lines[4:], [
            "changes caught, of 2:", "    0  useless", "    1  low", "    1  odd", "",
            "survived:", "  p.py:9: without self.send_to_peers(Ping())", "",
            "skipped 1 change in lines that never ran: p.py:13",
            "changes: 2  caught: 1  survived: 1  exceptions: 0  hangs: 0  undecided: 0"])

    def test_an_imported_machine_is_changed(self) -> None:
        self.write("\ufeff" + NODE.replace("    ", "\t").replace("\n", "\r\n"), "parts/node.py")
        self.write("from lockstep import invariant\nfrom parts.node import Node\n" + SOUND)
        subprocess.run([sys.executable, "-m", "compileall", "-q", self.folder], check=True)
        self.assertEqual(self.outcomes("--strict"),
                         {("parts/node.py", 8, "max(1, 2)"): "caught", ("parts/node.py", 9, "pass"): "survived"})

    def test_invalid_arguments(self) -> None:
        self.assertIn("no file 'p.py'", self.mutants(code=66))
        self.write(NODE)
        self.assertIn("both ends", self.mutants("--seeds=1..", code=64))
        self.assertIn("no folder 'c'", self.mutants("--corpus=c", code=66))


class Cases(Project):
    def test_nothing_to_measure_is_no_success(self) -> None:
        unchangeable = with_start().replace("min(1, 2)", "1")
        for source, code, reason in (
                (NODE.replace("min(1, 2)", "2") + SOUND, 1, "already fails, so fix that first: low"),
                (NODE, 2, "has no check"),
                (NODE.replace("invariant, ", "checks, invariant, ").replace(
                    "    def start", "    checks = [checks.ElectionCheck(Ping, term=None)]\n    def start"),
                 2, "is undecided"),
                (unchangeable + SOUND, 2, "no line that can be changed ran"),
                (unchangeable.replace("self.level += 1", "pass") + SOUND, 2, "nothing to change")):
            with self.subTest(reason):
                self.write(source)
                self.assertIn(reason, self.mutants(code=code))
                result = self.result(code=code)
                self.assertIn(reason, result["reason"])
                self.assertEqual(result["changes"], [])

    def test_refusals_of_fuzz_are_passed_on(self) -> None:
        self.write("def broken(:\n")
        self.assertIn("SyntaxError", self.mutants(code=65))
        self.write(NODE + SOUND)
        self.assertIn("no rule", self.mutants("--ignore=absent", code=64))
        self.assertIn("only in a checkout", self.mutants(file="figure_8", code=64))

    def test_only_strict_objects_and_an_ignored_check_is_left_out(self) -> None:
        self.write(NODE + SOUND + USELESS)
        self.assertEqual(self.result()["never_violated"], ["useless"])
        self.assertEqual(self.result("--strict", "--ignore=useless")["checks"], [{"name": "low", "caught": 1}])

    def test_exceptions_and_hangs_are_no_catches(self) -> None:
        self.write(with_start("[0][min(0, 1)]", "left = 1", "while left: left -= 1") + USELESS)
        self.environment["LOCKSTEP_STEP_TIMEOUT"] = "3 s"
        result = self.result("--strict", code=2)
        self.assertEqual({one["after"]: one["outcome"] for one in result["changes"]},
                         {"max(1, 2)": "survived", "max(0, 1)": "exception", "False": "survived", "pass": "hang"})
        self.assertEqual(result["checks"], [{"name": "useless", "caught": 0}])

    def test_a_function_in_one_line_is_skipped_if_it_never_runs(self) -> None:
        self.write(NODE.replace("def unused(self):\n        self.level", "def unused(self): self.level") + SOUND)
        self.assertEqual(self.result("--changes=1")["lines_never_run"], {"p.py": [12]})

    def test_a_step_that_sends_without_end_is_a_hang(self) -> None:
        self.write(with_start("left = 1", "while left: left -= 1; self.send_to_peers(Ping())") + USELESS)
        self.assertIn("hang", [one["outcome"] for one in self.result("--changes=all")["changes"]])

    def test_a_function_that_a_check_uses_stays(self) -> None:
        self.write(NODE.replace("min(1, 2)", "limit()") + "def limit(): return min(1, 2)\n"
                   "@invariant\ndef of_itself(cluster): return limit() == 1\n")
        result = self.result()
        self.assertEqual((result["used_by_checks"], result["never_violated"]), (["limit"], ["of itself"]))

    def test_the_corpus_catches_what_the_seeds_miss(self) -> None:
        self.write(with_start("self.send_to_peers(Ping())", "if len(self.nodes) // 9: self.level = min(1, 3)") + SOUND)
        self.write("", "corpus/empty")
        self.assertIn("nothing to replay", self.mutants("--corpus=corpus", "--changes=1"))
        self.assertEqual(self.outcomes()["p.py", 10, "max(1, 3)"], "survived")
        (self.folder / "corpus/p.py").mkdir()
        self.write(json.dumps({"format": 1, "title": "t", "protocol": "p.py", "nodes": 9, "duration": "1 s"}),
                   "corpus/p.py/findings/nine.json")
        self.assertEqual(self.outcomes("--corpus=corpus")["p.py", 10, "max(1, 3)"], "caught")

    def test_an_example_repeats_exactly_with_any_number_of_jobs(self) -> None:
        self.write((ROOT / "docs/examples/paxos.py").read_text())
        results = [self.result("--changes=6", "--seeds=1..40", f"--jobs={jobs}") for jobs in (1, 3)]
        self.assertEqual(results[0], results[1])
        self.assertEqual(results[0]["counts"]["tried"], 6)
        self.assertGreater(results[0]["counts"]["caught"], 0)

    def test_many_survivors_fit_one_screen(self) -> None:
        self.write(with_start(*[f"self.send_to_peers(Ping() or {'1' * 150})"] * 36) + USELESS)
        lines = self.mutants("--changes=all", "--seeds=1..2").splitlines()
        self.assertEqual(len(lines), 40)
        self.assertLessEqual(max(map(len, lines)), 120)
        self.assertEqual(sum("more; --verbose lists all" in line for line in lines), 1)

    def test_strict_goes_on_until_each_check_was_violated(self) -> None:
        """The pings and the folder use up the budget, and the one harmful change is late in the order."""
        source = with_start(*(f"abs({number})" for number in range(30)),
                            "for _ in range(600): self.send_to_peers(Ping())", "assert self.folder")
        self.write(source.replace("min(1, 2)", "min(1, 5)").replace("    fuzzing", "    folders = True\n    fuzzing")
                   + SOUND)
        usual, strict = self.result(), self.result("--strict", "--jobs=2")
        self.assertEqual((usual["counts"]["tried"], usual["never_violated"]), (20, ["low"]))
        self.assertEqual((strict["counts"]["caught"], strict["never_violated"]), (1, []))
        self.assertGreater(strict["counts"]["not_tried"], 0)

    def test_an_interruption_claims_nothing(self) -> None:
        self.write(with_start("left = 1", "while left: left -= 1") + USELESS)
        with subprocess.Popen(self.command("p.py", "--json", "--strict"), cwd=self.folder, env=self.environment,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
            assert process.stderr
            self.assertEqual(process.stderr.readline(), "0 of 3 changes tried\n")
            process.send_signal(signal.SIGTERM)
            result = json.loads(process.communicate()[0])
        self.assertEqual((process.returncode, result["interrupted"], result["never_violated"]), (130, True, []))
        self.assertEqual(list(self.scratch.glob("lockstep-mutants-*")), [])


if __name__ == "__main__":
    unittest.main()
