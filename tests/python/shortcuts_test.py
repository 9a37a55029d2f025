"""The mailbox and the reuse of a loaded protocol change no result: shortcuts_test.py PROGRAM"""

import json
import os
import subprocess
import sys
import unittest

from project import PROGRAM, ROOT, Project

RALLY = """
    import os, time

    @dataclass
    class Ball:
        count: int
        text: str

    def has_mailbox():
        return "lockstep-mailbox" in open("/proc/self/maps").read()

    def text_of(count):  # around the size above which a line goes through the pipe
        return "x" * (30_800 + count) if 1800 < count < 2000 else "\\n\\u2028\\"" * (50_000 if count == 1700 else 1)

    class Node(Machine):
        def start(self):
            if self.id == 1:
                self.send(2, Ball(0, text_of(0)))

        @on_message
        def ball(self, sender, ball: Ball):
            assert ball.text == text_of(ball.count)
            if ball.count == %d:
                %s
            else:
                self.send(self.choose(self.peers), Ball(ball.count + 1, text_of(ball.count + 1)))
    """


class Mailbox(Project):
    def rally(self, length, last_statement, code):
        self.protocol(RALLY % (length, last_statement))
        return self.simulate(duration="100 s", code=code, expect={"ignore": ["shared state"]})  # it has no mailbox

    def test_it_gives_the_same_run_as_pipes(self):
        with_mailbox = self.rally(2100, "assert has_mailbox()", code=0)
        self.assertRegex(with_mailbox, r"steps: 210\d")
        self.write("python3", f'#!/bin/sh\n{sys.executable} "$@"\nexit\n')
        self.environment["PATH"] = f"{self.folder}:{self.environment['PATH']}"
        self.assertEqual(self.rally(2100, "assert not has_mailbox()", code=0), with_mailbox)

    def test_failures_are_still_reported(self):
        self.assertIn("ended with exit code 3", self.rally(1100, "os._exit(2 + has_mailbox())", code=1))
        self.environment["LOCKSTEP_STEP_TIMEOUT"] = "2 s"
        self.assertRegex(self.rally(1100, "while has_mailbox(): time.sleep(1)", code=1),
                         r"(?s)did not answer within 2 s.*in ball")


# Answers the commands of nine runs for each file. Only the sixth and seventh run execute the statement.
RUNS = """
import json, sys, lockstep_machine
from lockstep._internal.program import Program
for path in sys.argv[1:]:
    program, results = Program(path, print), []
    for run in range(9):
        program.answer({"op": "open", "nodes": 1, "checks": True, "traced": False})
        program.answer({"op": "create", "machine": 1, "node": 1, "seed": 1, "config": {}})
        program.answer({"op": "observe", "machine": 1})
        step = {"op": "step", "machine": 1, "now": int(run in (5, 6)), "event": "started", "records": []}
        results.append((program.answer(step), program.session.protocol.machine))
        program.answer({"op": "ignore", "rules": ["never"]})
    print(json.dumps([len(set(column)) for column in zip(*results)]))
"""
PROBE = """\
from dataclasses import dataclass, field
from lockstep_machine import *
%s
@dataclass
class Seen:
    texts: list[str]
class Node(Machine):
    def start(self):
        global x
        self.notify(Seen([repr(%s)]))
        if self.now: %s
@invariant
def never(cluster): return False
"""


class Reuse(Project):
    def runs(self, cases):
        """For each definition, expression and statement: the numbers of different results and of loads."""
        self.write("helper.py", "items = []\n")
        for index, case in enumerate(cases):
            self.write(f"p{index}.py", (PROBE % case).replace("global x", "" if case[2] == "pass" else "global x"))
        environment = os.environ | {"PYTHONPATH": f"{ROOT}/sdk/python:{self.folder}"}
        files = [self.folder / f"p{index}.py" for index in range(len(cases))]
        lines = subprocess.check_output([sys.executable, "-B", "-c", RUNS, *files], env=environment).splitlines()
        return zip(cases, map(json.loads, lines), strict=True)

    def test_an_unchanged_protocol_is_not_loaded_again(self):
        for case, counts in self.runs([
            ("x = {'a': [1, (2, 3)]}", "x", "pass"), ("import helper, math", "helper.items", "pass"),
            ("import enum\nclass E(enum.Enum): A = 1", "E(1)", "pass"),
            ("from typing import NamedTuple, Optional\nclass P(NamedTuple): a: Optional[int]", "P(1)", "pass"),
            ("from collections import Counter, deque\nfrom hashlib import sha256", "Counter('a')", "pass"),
            ("from lockstep import *\nfrom lockstep.services import Get, Register\nx = Register(Get)", "1", "pass"),
            ("x = {1, 2}", "1 in x", "pass"),
            ("import functools\n@functools.cache\ndef f(): return []", "f()", "f().append(1)"),
            ("import abc\nclass A(abc.ABC): pass", "isinstance(1, A)", "pass"),
            ("import logging, os, random, sys\nlog = logging.getLogger('p')\nx = Fuzzing(latency=ms(1))",
             "random.Random(1).random()", "log.info(1)"),
        ]):
            self.assertEqual(counts, [1, 4], case)

    def test_no_state_reaches_the_next_run(self):
        for case, (results, _) in self.runs([
            ("x = 0", "x", "x += 1"), ("x = 1", "x", "x = True"), ("", "'x' in globals()", "x = 1"),
            ("x = ({'a': [[]]},)", "x", "x[0]['a'][0].append(1)"), ("x = {'a': 1}", "x", "x['b'] = x.pop('a')"),
            ("x = [[], [1], []]", "x", "x[0].append(x[1].pop())"), ("x = set()", "x", "x.add(1)"),
            ("x = bytearray(1)", "x", "x[0] += 1"), ("x = iter(range(99))", "next(x)", "pass"),
            ("class C: n = 0", "C.n", "C.n += 1"), ("class C: pass\nx = C()", "vars(x)", "x.n = 1"),
            ("class C: __slots__ = 'n'\nx = C(); x.n = 0", "x.n", "x.n += 1"),
            ("def f(a=[]): return a", "f()", "f().append(1)"), ("def f(): pass", "vars(f)", "f.n = 1"),
            ("f = (lambda a: lambda: a)([])", "f()", "f().append(1)"), ("f = [].append", "f.__self__", "f(1)"),
            ("def g(n):\n def f(d):\n  nonlocal n; n += d; return n\n return f\nf = g(0)", "f(0)", "f(1)"),
            ("import functools\nf = functools.cache(list)", "f()", "f().append(1)"),
            ("import itertools\nx = itertools.count()", "x", "next(x)"),
            ("import collections\nx = collections.OrderedDict(a=1, b=2)", "x", "x.move_to_end('a')"),
            ("import hashlib\nx = hashlib.sha256()", "x.digest()", "x.update(b'a')"),
            ("from random import seed\nseed(1)\ndel seed\ndef f():\n import random\n return random.random()",
             "f()", "pass"),
            ("import random\ndef f(): random.seed(1)\nf()", "random.random()", "pass"),
            ("import os\nos.environ['N'] = ''", "os.environ['N']", "os.environ['N'] += 'x'"),
            ("import sys\nsys.a = []", "sys.a", "sys.a.append(1)"),
            ("import logging\nx = logging.getLogger('p')\nx.a = []", "x.a", "x.a.append(1)"),
            ("import abc\nclass A(abc.ABC): pass", "isinstance(1, A)", "A.register(int)"),
            ("x = {0, 8}", "x", "x.update(range(99)); x.intersection_update({0, 8}); x.remove(0); x.add(0)"),
            ("import helper", "helper.items", "helper.items.append(1)"),
            ("def f():\n import helper\n return helper.items", "f()", "f().append(1)"),
            ("import math\nmath.n = 0", "math.n", "math.n += 1"),
            ("import lockstep\nlockstep.services.a = []", "lockstep.services.a", "lockstep.services.a.append(1)"),
            ("Cluster.a = []", "Cluster.a", "Cluster.a.append(1)"),
            ("import dataclasses\nC = dataclasses.make_dataclass('C', [], namespace={'a': []})",
             "C.a", "C.a.append(1)"),
        ]):
            self.assertEqual(results, 1, case)

    def test_a_campaign_reuses_the_protocol(self):
        self.protocol("print('loading')\nclass Node(Machine): pass\n@invariant\ndef holds(cluster): pass")
        done = subprocess.run([PROGRAM, "fuzz", "p.py", "--seeds", "1..30", "--jobs", "1", "--no-write"],
                              cwd=self.folder, env=self.environment, capture_output=True, text=True)
        self.assertIn("30 runs", done.stdout)
        self.assertLess(done.stderr.count("loading"), 15)


if __name__ == "__main__":
    unittest.main()
