"""Every check runs and can fail, or is refused on loading: checks_test.py PROGRAM"""

import unittest

from project import Project

NODE = "class Node(Machine): pass\n"
HELPERS = """
def agree(c): return len(c) < 0
def forgets(c): len(c) < 0
def require(c): assert agree(c)
class Rules: require = staticmethod(require)
"""
FAILS = "def rule(cluster): assert False, 'it ran'\n"
CRASH = [{"at": "100 ms", "crash": "all"}]
SHELL = """#!/bin/sh
while read -r line; do
  case $line in
    *'"describe"'*) echo '{"version": 1, "invariants": ["safe"], "liveness": ["live"]}' ;;
    *'"op":"%s"'*) echo '%s' ;;
    *) echo '{}' ;;
  esac
done
"""


class Checks(Project):
    def violated(self, **keys):
        lines = self.simulate(code=1, **keys).splitlines()
        return dict(line.split(": ", 1) for line in lines if line.startswith(("rule", "machine failure")))

    def test_results(self):
        holding = ["None", "True", "''", "True, 'why'", "{2}", "3", "{2}, 'why'"]
        failing = ["False", "set()", "0", "'why'", "False, 'why'", "[False]", "(False for _ in cluster)", "{1: False}",
                   "set(), 'why'", "lambda: False", "float('nan')"]
        for decorator in ("invariant", "at_end"):
            self.protocol(NODE + "".join(f"@{decorator}\ndef rule{number}(cluster): return {result}\n"
                                         for number, result in enumerate(failing + holding)))
            found = self.violated()
            self.assertEqual(list(found), [f"rule{number}" for number in range(len(failing))])
            self.assertEqual((found["rule3"], found["rule4"]), ("why", "why"))
            self.assertEqual(self.simulate(code=1).count("counts as holding"), 3)

    def test_results_that_only_look_true(self):
        for check, error in (("@sometimes\ndef f(cluster): return (False for _ in cluster)", "return a bool"),
                             ("@invariant\ndef f(cluster): return not cluster.notices('ping')", "one dataclass")):
            self.protocol(NODE + check)
            self.assertIn(error, self.violated()["machine failure"])

    def test_checks_run_wherever_they_are_defined(self):
        (self.folder / "far/package").mkdir(parents=True)
        for number, name in enumerate(("near.py", "far/package/checks.py")):
            self.write(name, "from lockstep_machine import *\n@invariant\n" + FAILS.replace("rule", f"rule{number}"))
        self.environment |= {"PYTHONOPTIMIZE": "1", "PYTHONPATH": str(self.folder / "far")}
        self.protocol(NODE + f"""
import functools, near
from package import checks
def make():
    @invariant
    {FAILS}
    return rule
rule2, rule3, _ = make(), make(), [make()]
def negated(check):
    return functools.wraps(check)(lambda cluster: not check(cluster))
@negated
@invariant
def rule4(cluster): return True
@metric
@invariant
def rule5(cluster): return False
""")
        self.assertEqual(set(self.violated()), {"rule", *(f"rule{number}" for number in range(6))})

    def test_a_check_may_leave_its_assertions_to_a_helper(self):
        self.protocol(NODE + """
def holds(node): assert node.id < 0
@invariant
def rule(cluster):
    all(holds(node) for node in cluster)
""")
        self.assertEqual(set(self.violated()), {"rule"})

    def test_checks_that_cannot_fail_are_refused(self):
        for body, error in (("agree(c)", "ignores the result of 'agree(c)'"),
                            ("if not c: return True\n  agree(c)", "ignores the result of 'agree(c)'"),
                            ("if c: len(c) < 0\n  else: return True", "ignores the result of 'len(c) < 0'"),
                            ("len(c) < 0\n  assert c", "ignores the result"),
                            ("all(agree(n) for n in [c])", "ignores the result"),
                            ("{n.id for n in c}.issubset({1})", "ignores the result"),
                            ("if agree(c): return True", "can never fail"),
                            ("ok = agree(c)", "can never fail"),
                            ("if not agree(c): AssertionError('why')", "can never fail"),
                            ("def inner(): return agree(c)\n  inner()", "can never fail"),
                            ("return forgets(c)", "can never fail")):
            self.protocol(NODE + HELPERS + f"@invariant\ndef rule(c):\n  {body}")
            self.assertIn(error, self.simulate(code=65), body)
        self.protocol(NODE + "from lockstep import monitor\n@monitor\nclass M:\n  def observe(self, step): step == 1")
        self.assertIn("the method 'observe' ignores the result", self.simulate(code=65))

    def test_checks_that_can_fail_are_not_refused(self):
        bodies = ("require(c)", "len(c) > 0 and require(c)", "agree(c) or later(c)", "return agree(c)",
                  "if not agree(c): return 'why'", "sorted([c], key=require)", "[f(c) for f in [require] if c != 1]",
                  "def inner(): assert agree(c)\n  len(c) > 0 and inner()", "len(c) > 0 and Rules.require(c)")
        self.protocol(NODE + HELPERS + "".join(f"@invariant\ndef rule{number}(c):\n  {body}\n"
                                               for number, body in enumerate(bodies)) + "def later(c): require(c)")
        self.assertEqual(set(self.violated()), {f"rule{number}" for number in range(len(bodies))})

    def test_a_check_may_leave_its_assertions_to_a_property(self):
        node = "class Node(Machine):\n  @property\n  def checked(self): assert self.id {}\n"
        for body in ("for n in c: n.checked", "[n.checked for n in c if n.id > 0]", "ok = [n.checked == 1 for n in c]"):
            check = f"@invariant\ndef rule(c):\n  {body}\n"
            self.protocol(check + node.format("< 0"))
            self.assertEqual(set(self.violated()), {"rule"}, body)
            self.protocol(node.format("> 0") + check)
            self.assertIn("an assertion in the property 'checked'", self.simulate(), body)
        self.protocol(node.format("> 0") + "@invariant\ndef rule(c):\n  for n in c: n.id")
        self.assertIn("ignores the result of 'n.id'", self.simulate(code=65))

    def test_checks_that_cannot_run_are_refused(self):
        for source, error in (("@invariant\ndef f(cluster): yield False", "would never run"),
                              ("@invariant\ndef f(cluster):\n  len(cluster) == 0", "ignores the result of 'len("),
                              ("@eventually\ndef f(c):\n  if not c: return True\n  all(not n for n in c)", "ignores"),
                              ("@at_end\ndef f(c):\n  for n in c:\n    n.id < 0 and n.id", "ignores the result"),
                              ("@eventually\nasync " + FAILS, "would never run"),
                              ("class Lazy(Node):\n  async def start(self): pass", "would never run"),
                              (("@invariant\n" + FAILS) * 2, "hidden by a later definition"),
                              ("import functools\n@functools.cache\n@invariant\n" + FAILS, "above all other"),
                              ("@at_end\n@invariant\n" + FAILS, "two checks are named 'rule'"),
                              ("class Rules:\n  @staticmethod\n  @invariant\n  " + FAILS, "out of the class"),
                              ("if __name__ == '__main__':\n  @invariant\n  " + FAILS, "to the top level"),
                              ("def unused():\n  @invariant\n  " + FAILS, "to the top level"),
                              ("invariant(lambda cluster: False)", "has no name"),
                              ("@eventually\ndef f(): pass", "f(cluster)"),
                              ("@invariant\ndef f(cluster): assert (False, 'why')", "p.py:9 is always true")):
            self.protocol(NODE + source)
            self.assertIn(error, self.simulate(code=65))

    def test_invariants_run_after_a_crash(self):
        self.protocol(NODE + "@invariant\ndef rule(cluster): return len(cluster) > 0\n"
                             "@invariant\ndef rule2(cluster): return max(node.id for node in cluster) > 0")
        self.assertEqual(list(self.violated(faults=CRASH, explore={"crashes": 3})), ["rule"])
        self.assertIn("3 n3 crashed", self.lockstep("explore", "s.json", code=1))

    def test_no_answer_of_a_program_hides_a_violation(self):
        live = {"expect": {"recovers_within": "100 ms"}}
        for op, answer, keys, code, text in (
                ("check", '{"unsettled": null}', live, 0, "verdict: pass"),
                ("check", "{}", live, 2, "no answer to 'check'"),
                ("check", '{"unsetled": {"rule": "live", "text": "t"}}', live, 1, "did you mean 'unsettled'"),
                ("check", '{"violations": [{"rule": "safe", "text": "t"}]}', live, 1, "safe: t"),
                ("destroy", '{"ok": true}', {"faults": CRASH}, 0, "verdict: pass"),
                ("destroy", '{"violations": [{"rule": "safe", "text": "t"}]}', {"faults": CRASH}, 1, "safe: t"),
                ("destroy", '{"violation": {"rule": "safe"}}', {"faults": CRASH}, 1, "did you mean 'violations'")):
            self.write("p.sh", SHELL % (op, answer))
            self.assertIn(text, self.simulate(protocol="p.sh", code=code, **keys))


if __name__ == "__main__":
    unittest.main()
