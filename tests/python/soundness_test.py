"""A search is `complete` only if it has covered every behaviour: soundness_test.py PROGRAM"""

import json
import unittest

from project import Project

PINGS = """
import builtins, datetime, functools, logging, os, random, time
{top}
class Node(Machine):
    def start(self):
        self.bad = False
        {start}
        if self.id != 1:
            self.send(1, Ping())

    @on_message
    def ping(self, sender, message: Ping):
        {handler}

@{decorator}
def never_bad(cluster):
    return not any(node.bad for node in cluster)
"""
# The same protocol without the library. It knows nothing of checks after a crash.
PROGRAM = """#!/usr/bin/env -S python3 -S
import json, os, sys, time
machines, shared = {}, {}
def choose(count):
    print(json.dumps({"call": "choose", "count": count}), flush=True)
    return json.loads(sys.stdin.readline())["result"]
def verdict(bad):
    return {"violations": [{"rule": "never bad", "text": "bad"}] if bad else []}
for line in sys.stdin:
    command = json.loads(line)
    op, number = command["op"], command.get("machine")
    answer = {"describe": {"version": 1, "invariants": ["never bad"]}, "fork": {"forked": True}}.get(op, {})
    if op == "create":
        machines[number] = [command["node"], False]
    elif op == "copy":
        machines[command["to"]], answer = list(machines[number]), {"copied": True}
    elif op == "save":
        answer = {"saved": str(machines[number])}
    elif op == "judge":
        answer = verdict(any(one is None or (one and machines[one][1] is True) for one in command["machines"]))
    elif op == "step" and command["event"] == "received":
        machines[number][1] = %s
        answer = verdict(number <= 3 and machines[number][1] is True)
    elif op == "step" and machines[number][0] != 1:
        answer = {"effects": [{"effect": "send", "to": 1, "type": "ping"}]}
    print(json.dumps(answer), flush=True)
"""


class Soundness(Project):
    def search(self, code, **keys):
        self.scenario(**keys)
        output = self.lockstep("explore", "s.json", "--json", code=code)
        return json.loads(output) if code < 3 else output

    def pings(self, handler="pass", top="", start="", decorator="invariant"):
        self.protocol(PINGS.format(handler=handler, top=top, start=start, decorator=decorator))

    def program(self, state, code, **keys):
        self.write("program", PROGRAM % state)
        return self.search(code, protocol="./program", **keys)

    def test_state_outside_the_machine(self):
        self.write("other.py", "first = None")
        closure = "def make():\n  seen = set()\n  return lambda one: seen.add(one)\nnote = make()"
        for name, parts in (("Shared", ["Shared.first = sender", "class Shared: first = None"]),
                            ("other.first", ["other.first = sender", "import other"]),
                            ("note", ["note(sender)", closure]),
                            ("BOX", ["self.box.append(1)", "BOX = []", "self.box = BOX"]),
                            ("NODES", ["pass", "NODES = {}", "NODES[self.id] = self"])):
            self.pings(*parts)
            self.assertIn(f"the global variable '{name}' changed", self.search(65))

    def test_the_randomness_and_clock_of_the_system(self):
        for error, parts in (("global generator", ["random.random()"]), ("global generator", ["0", "random.random()"]),
                             ("randomness (urandom)", ["os.urandom(1)"]), ("clock (now)", ["datetime.datetime.now()"]),
                             ("seeds a generator", ["pass", "", "self.own = random.Random()"]),
                             ("clock (time)", ["now()", "from time import time as now"]),
                             ("a file", ["os.path.exists('flag')"])):
            self.pings(*parts)
            self.assertIn(error, self.search(65))

    def test_state_that_only_repetition_finds(self):
        self.pings("self.bad = vars(builtins).setdefault('first', sender) == 3")
        self.search(3)
        for state in ("shared.setdefault(0, command['from']) == 3", "os.urandom(1)[0] // 250", "int(time.time())"):
            self.program(state, 3)

    def test_the_function_that_computes_annotations_is_no_state(self):
        """From Python 3.14 on, such a function refers to the namespace of its class, in which copy() leaves a cache."""
        self.pings("import copy; copy.copy(Box())",
                   "class Box: pass\nBox.__annotate_func__ = (lambda names: lambda form: names and {})(vars(Box))")
        self.assertEqual(self.search(0)["caveats"], [])

    def test_constants_caches_and_logging_are_harmless(self):
        self.pings("import decimal; LOG.warning(double(sender)); self.bad = self.value is not NOTHING",
                   "LOG, NOTHING, NAN = logging.getLogger(), object(), float('nan')\nclass Box: pass\n"
                   "double = functools.cache(lambda n: 2 * n)",
                   "self.value, self.boxes = NOTHING, {Box(), Box(), 1, 2}")
        self.assertEqual(self.search(0)["caveats"], [])
        self.assertEqual(self.program("command['from']", 0)["caveats"], [])

    def test_the_verdict_mentions_random_numbers(self):
        self.pings("self.random.random()")
        self.scenario()
        self.assertRegex(self.lockstep("explore", "s.json"), "verdict: .*were drawn and only one sequence was tried")

    def test_every_combination_of_choices_is_tried(self):
        self.pings("self.value = self.choose(range(self.choose([1, 2, 3])))", start="self.input = self.choose('ab')")
        result = self.search(0, nodes=2)
        self.assertEqual((result["states"], result["transitions"], result["caveats"]), (4 * 4, 4 * 6, []))
        self.pings("while not self.choose([False, True]): pass")
        self.assertIn("look for a loop", self.search(65))

    def test_a_schedule_repeats_choices(self):
        self.pings("self.bad = self.choose(range(50)) == 41 and self.input", start="self.input = self.choose([0, 1])")
        [found] = self.search(1, nodes=2, explore={"drop_ignored": True})["violations"]
        self.assertEqual(found["schedule"],
                         ["the nodes started and chose 1 0", "n1 received n2 ping{value=0} and chose 41"])
        self.assertIn("never bad", self.lockstep("run", found["file"], code=1))
        self.pings("self.choose(range(5))", start="self.choose([0, 1])")
        self.assertIn("step 2 of the schedule is not possible", self.lockstep("run", found["file"], code=2))
        self.assertIn("and chose 7", self.program("choose(9) == 7", 1)["violations"][0]["schedule"][0])

    def test_a_run_draws_choices_from_its_seed(self):
        self.pings("assert False, self.choose(range(10**9))")
        first, again, other = (self.simulate(seed=seed, code=1).splitlines()[0] for seed in (1, 1, 2))
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)

    def test_a_program_is_judged_after_a_crash(self):
        self.assertEqual(self.program("0", 1, explore={"crashes": 1})["violations"][0]["schedule"], ["n1 crashed"])

    def test_a_search_that_judged_nothing_is_undecided(self):
        self.pings(decorator="at_end")
        self.assertIn("no step was possible", self.search(2, down=["n1", "n2", "n3"])["undecided"])
        self.assertIn("explore.check_end", self.search(2)["undecided"])

    def test_a_byzantine_search_needs_a_decision(self):
        for notice, code, verdict in (("Decided", 0, "complete"), ("Ping", 2, "undecided")):
            self.pings(f"self.notify({notice}(1))", "@dataclass\nclass Decided: value: int\n"
                       "class Machine(ByzantineMachine): byzantine = Byzantine(['value'], proposal='')",
                       decorator="at_end")
            self.assertEqual(self.search(code, nodes=2)["verdict"], verdict)


if __name__ == "__main__":
    unittest.main()
