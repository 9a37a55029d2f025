#!/usr/bin/env python3
"""Tests the changes that `lockstep mutants FILE.py` makes. It needs no simulator."""

import pathlib
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tools"))
from mutation.changes import changes_of, changes_of_files  # noqa: E402


def handler(*lines: str) -> str:
    return "class Node(Machine):\n    def handle(self, a, b):\n" + "".join(f"        {line}\n" for line in lines)


def results(source: str) -> set[str]:
    return {change.after for change in changes_of(source)}


class Changes(unittest.TestCase):
    def test_each_kind(self) -> None:
        for line, expected in {
                "return a < b": {"a <= b"},
                "return a == b": {"a >= b", "a <= b"},
                "return a == 'leader'": {"a != 'leader'"},
                "return len(a) >= b": {"len(a) > b", "len(a) + 1 >= b"},
                "return 1 if a else 2": {"True", "False"},
                "return a + 1": {"a + 0", "a + 2"},
                "return max(a, b)": {"min(a, b)"},
                "self.done = True": {"self.done = False", "pass"},
                "self.send_when_durable(a, b)": {"self.send(a, b)", "pass"},
                "local = a": set()}.items():
            self.assertEqual(results(handler(line)), expected, line)

    def test_numbers_in_messages(self) -> None:
        source = "class Vote:\n    name: str\n    term: int\n" + handler("return Vote(a, b), Vote(b, term=a.term)")
        self.assertEqual(results(source), {"Vote(a, b + 1)", "Vote(b, term=a.term + 1)"})

    def test_what_serves_the_checks_stays(self) -> None:
        source = handler("assert a < b", "self.notify(Decided(a + 1))", "if a < b: raise Error")
        self.assertEqual(results(source), set())

    def test_planted_bugs_stay_off(self) -> None:
        source = handler("if self.config.bug == 'x' and a < b:", "    self.wrong()", "else:", "    self.right()",
                         "if self.config.bug != 'y' and a > b:", "    self.also_right()")
        self.assertEqual({change.before for change in changes_of(source)},
                         {"self.right()", "a > b", "self.also_right()"})

    def test_checks_and_their_helpers_stay(self) -> None:
        source = """
from lockstep import invariant as always
def own(a): return a + 1
def both(a): return a + 2
def of_check(a): return a + 3
def unused(a): return a + 4
class Model:
    def apply(self, operation): return operation.result() + 5
class Increment:
    def result(self): return self.n + 6
class Mixin:
    def inherited(self): return self.n + 7
class Node(Mixin, Machine):
    service = Service(Increment, model=Model)
    @property
    def last(self): return self.n + 8
    def term_at(self): return self.n + 9
    def apply(self): return own(1), both(1), self.n + 10
@always
def check(cluster: Cluster[Node]): return of_check(both(cluster[1].last)) < 11
@my_decorator
def wrapped(cluster): return cluster[1].term_at() < 12
@monitor
class Watch:
    def observe(self, step): return step.now < 13
class Attack(Adversary):
    def start(self): self.attack()
"""
        self.assertEqual({change.before for change in changes_of(source)}, {"a + 1", "self.n + 7", "self.n + 10"})
        self.assertEqual(changes_of_files({"a.py": source}).shared, ["both", "last", "result", "term_at"])

    def test_a_machine_with_an_unknown_base(self) -> None:
        self.assertEqual(results("class Node(Installed):\n    @on_timer\n    def tick(self): self.go()\n"), {"pass"})

    def test_modules_know_each_other(self) -> None:
        found = changes_of_files({"main.py": "@invariant\ndef check(cluster): return rules.both(1) < 2\n",
                                  "rules.py": "def both(a): return a + 1\ndef own(a): return a + 2\n",
                                  "node.py": handler("return rules.both(a), rules.own(a)")})
        self.assertEqual({(file, change.line) for file, changes in found.by_file.items() for change in changes},
                         {("rules.py", 2)})

    def test_unusual_text(self) -> None:
        plain = handler("if('é' < a  # a < b", "      )and(b", "    ):", "    self.send(a,", "  b); self.n += 1",
                        "if not(a)or b is not None: return")
        for source in (plain, "\ufeff" + plain, plain.replace("\n", "\r\n"), plain.replace("    ", "\t")):
            self.assertEqual([(change.line, change.after) for change in changes_of(source)],
                             [(change.line, change.after) for change in changes_of(plain)])
            self.assertIn("'é' <= a", results(source))
            self.assert_valid(source)

    def test_examples(self) -> None:
        for name in ("paxos", "signed_echo"):
            self.assert_valid((ROOT / f"docs/examples/{name}.py").read_text())

    def assert_valid(self, source: str) -> None:
        mutants = [change.applied_to(source) for change in changes_of(source)]
        self.assertGreater(len(mutants), 5)
        self.assertEqual(len({source, *mutants}), len(mutants) + 1)
        for mutant in mutants:
            compile(mutant.encode(), "mutant", "exec")
            self.assertEqual(mutant.count("\n"), source.count("\n"))


if __name__ == "__main__":
    unittest.main()
