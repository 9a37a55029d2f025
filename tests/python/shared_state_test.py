"""Simulated nodes must not depend on variables that real nodes cannot share: shared_state_test.py PROGRAM"""

import json
import resource
import sys
import textwrap
import unittest

from project import Project

# Each node announces the value of an expression, and no two values may be equal.
IDS = """
%s
@dataclass
class Got:
    number: int

class Node(Machine):
    %s
    def start(self):
        self.notify(Got(%s))

@invariant
def unique(cluster):
    numbers = [notice.value.number for notice in cluster.notices(Got)]
    return len(numbers) == len(set(numbers))
"""
STORE = """
STORE = {}

class Node(Machine):
    service = KeyValueStore(Get, Put)

    @on_request
    def serve(self, operation: Get | Put):
        return operation.apply(STORE)
"""
LOAD = {"duration": "300 ms",
        "workload": {"clients": 4, "keys": 2, "think": "5 ms", "timeout": "30 ms", "mix": {"get": 3, "put": 1}}}
CRASH = [{"at": "100 ms", "crash": "n1", "for": "10 ms"}]
HARMLESS = """
import functools
steps, SQUARES, GHOST = 0, {}, []

@functools.cache
def cube(number):
    return number ** 3

class Node(Machine):
    created = 0

    def start(self):
        Node.created += 1
        self.debug_id, self.squares, self.total = Node.created, SQUARES, 0
        print("started")
        self.send_to_peers(Ping(self.choose(range(3))))

    @on_message
    def ping(self, sender, message: Ping):
        global steps
        steps += 1
        GHOST.append((self.id, sender))
        self.total += self.squares.setdefault(message.value, message.value ** 2) + cube(sender)
        self.notify(Ping(self.total))

@invariant
def ghost_is_complete(cluster):
    assert len(GHOST) == len(cluster.notices(Ping)) == steps
    for node in cluster:
        assert node.total >= 0, f"node {node.debug_id}"

@metric
def newest(cluster):
    return max((node.debug_id for node in cluster), default=0)
"""
SCRIPT = f"""#!{sys.executable} -I
import json, sys
count = 0
for line in sys.stdin:
    command, answer = json.loads(line), {{}}
    if command["op"] == "describe":
        answer = {{"version": 1, "settings": [{{"name": "step", "kind": "integer", "default": 0}}]}}
    elif command["op"] == "create":
        step = command["config"]["step"]
    elif command["op"] == "step":
        count += step
        answer = {{"effects": [{{"effect": "notify", "type": "got", "body": {{"number": count}}}}]}}
    print(json.dumps(answer), flush=True)
"""


class SharedState(Project):
    def violation(self, **keys):
        [found] = json.loads(self.simulate("--json", code=1, **keys))["violations"]
        self.assertEqual(found["rule"], "shared state")
        return found["text"]

    def passes_the_test(self, **keys):
        summary = json.loads(self.simulate("--json", **keys))
        self.assertIn(("shared state", True), [(check["name"], check["judged"]) for check in summary["checks"]])
        self.assertEqual(summary["reasons"], [])
        return summary

    def test_every_hiding_place_is_found_and_named(self):
        self.write("helper.py", "import itertools\nids = itertools.count()\n")
        (self.folder / "elsewhere").mkdir()
        self.write("elsewhere/far.py", "ids = list(range(9))\n")
        self.environment["PYTHONPATH"] = str(self.folder / "elsewhere")
        for name, definitions, members, expression in [
            ("ids", "import itertools\nids = itertools.count()", "", "next(ids)"),
            ("count", "count = 0\ndef take():\n global count\n count += 1\n return count", "", "take()"),
            ("Node.free", "", "free = [1, 2, 3]", "self.free.pop()"),
            ("Node.count", "def take(kind):\n kind.count += 1\n return kind.count", "count = 0", "take(Node)"),
            ("Node.last", "def take(kind):\n kind.last = getattr(kind, 'last', 0) + 1\n return kind.last", "",
             "take(type(self))"),
            ("take", "def take(free=[1, 2, 3]): return free.pop()", "", "take()"),
            ("take", "def make(n):\n def f():\n  nonlocal n\n  n += 1\n  return n\n return f\ntake = make(0)", "",
             "take()"),
            ("take", "def take():\n take.n += 1\n return take.n\ntake.n = 0", "", "take()"),
            ("helper.ids", "import helper", "", "next(helper.ids)"),
            ("far.ids", "import far", "", "far.ids.pop()"),
            ("BOX", "@dataclass(frozen=True)\nclass Box:\n free: list\nBOX = Box([1, 2, 3])", "", "BOX.free.pop()"),
            ("Id.number", "import itertools\n@dataclass\nclass Id:\n"
             " number: int = field(default_factory=itertools.count().__next__)", "", "Id().number"),
            ("Pool._field_defaults", "import typing\nclass Pool(typing.NamedTuple):\n free: list = [1, 2, 3]", "",
             "Pool().free.pop()"),
            ("FREE", "FREE = [1, 2, 3]\ndef take(items): return items.pop()", "", "take(FREE)"),
            ("free", "import functools\n@functools.cache\ndef free(): return [1, 2, 3]", "", "free().pop()"),
        ]:
            with self.subTest(definitions or members):
                self.protocol(IDS % (definitions, members, expression))
                self.assertRegex(self.violation(nodes=2), f"^n2 behaves differently .*'{name}'")

    def test_a_variable_that_is_restored_before_the_end(self):
        self.protocol("""
            LOCK = set()
            class Node(Machine):
                def start(self):
                    self.notify(Ping(len(LOCK)))
                    LOCK.add(self.id)
                    self.set_timer("release", ms(1))
                @on_timer
                def release(self):
                    LOCK.remove(self.id)
            """)
        self.assertIn("'LOCK'", self.violation())

    def test_a_store_that_replicates_nothing_passes_nowhere(self):
        self.protocol(STORE)
        self.assertIn("'STORE'", self.violation(**LOAD))
        self.assertIn("'STORE'", self.lockstep("run", "s.json", "--twice", "--no-write", code=1))
        campaigns = [self.lockstep("fuzz", "p.py", "--seeds", "101..110", "--jobs", jobs, "--no-write", code=1)
                     for jobs in "12"]
        self.assertRegex(campaigns[0], "shared state.*'STORE'")
        self.assertEqual(*[[line for line in one.splitlines() if "'STORE'" in line] for one in campaigns])
        self.assertIn("shared state", self.lockstep("shrink", "s.json"))
        self.scenario(**LOAD, sweep={"repeat": 2})
        self.assertIn("shared state", self.lockstep("sweep", "s.json", code=1))

    def test_the_rule_can_be_expected_or_ignored(self):
        self.protocol(STORE)
        self.simulate(**LOAD, expect={"violates": "shared state"})
        self.assertIn("ignored: shared state", self.simulate(**LOAD, expect={"ignore": ["shared state"]}))

    def test_a_global_variable_does_not_survive_a_crash(self):
        self.protocol(STORE)
        self.simulate(**LOAD, nodes=1)
        self.assertIn("n1, after a restart,", self.violation(**LOAD, nodes=1, faults=CRASH))

    def test_a_campaign_tests_runs_with_crashes(self):
        self.protocol("""
            STARTED = set()
            class Node(Machine):
                def start(self):
                    self.notify(Ping(self.id in STARTED))
                    STARTED.add(self.id)
            @invariant
            def holds(cluster): pass
            """)
        for seeds in ("2..60", "302..360", "602..660"):
            self.assertIn("after a restart", self.lockstep("fuzz", "p.py", "--seeds", seeds, "--no-write", code=1))

    def test_a_folder_does_survive_a_crash(self):
        self.protocol("""
            import os
            class Node(Machine):
                folders = True
                def start(self):
                    self.file = open(self.folder / "starts", "a")
                    self.notify(Ping(os.path.getsize(self.folder / "starts")))
                    self.file.write("x")
            """)
        self.passes_the_test(faults=CRASH)

    def test_a_check_must_not_read_shared_state_from_the_machines(self):
        for members in ("def __init__(self): self.data = DATA", "data = property(lambda self: DATA)"):
            self.protocol(f"""
                DATA = set()
                class Node(Machine):
                    {members}
                    def start(self):
                        self.data.add(self.id)
                @at_end
                def converged(cluster):
                    return all(node.data == {{1, 2, 3}} for node in cluster)
                """)
            self.assertRegex(self.violation(nodes=3), "another value of 'data'.*'DATA'")

    def test_clients_share_nothing_either(self):
        self.protocol(STORE.replace("STORE = {}", textwrap.dedent("""
            STORE = {}
            class Local(Client):
                @on_request
                def serve(self, operation: Get | Put):
                    return operation.apply(STORE)
            """)).replace("Get, Put)", "Get, Put, client=Local)"))
        self.assertRegex(self.violation(**LOAD), r"^c\d behaves differently .*'STORE'")

    def test_caches_counters_and_ghost_variables_pass(self):
        self.protocol(HARMLESS)
        tested = self.passes_the_test(faults=CRASH)
        untested = json.loads(self.simulate("--json", faults=CRASH, expect={"ignore": ["shared state"]}))
        self.assertEqual(tested["digest"], untested["digest"])
        self.lockstep("fuzz", "p.py", "--seeds", "1..6", "--no-write")

    def test_a_protocol_with_only_constants_is_not_replayed(self):
        self.protocol(IDS % ("import enum\nclass Kind(enum.Enum): A = 1\nTABLE = {1: 5, 2: 6}", "order = [2, 1]",
                             "TABLE[self.order[self.id - 1]]"))
        self.assertNotIn("shared state", self.simulate("--json", nodes=2))

    def test_randomness_is_not_mistaken_for_shared_state(self):
        self.protocol(IDS % ("import random", "", "random.getrandbits(50)"))
        self.assertIn("other outputs in a new process, so 'shared state' was not checked", self.simulate())
        self.simulate(expect={"strict": True}, code=2)

    def test_a_program_in_any_language(self):
        self.write("counter", SCRIPT)
        self.assertIn("n2 behaves differently", self.violation(protocol="./counter", nodes=2, config={"step": 1}))
        self.passes_the_test(protocol="./counter", nodes=2)


class ProcessorTime(Project):
    def test_a_campaign_waits_for_its_interpreters(self):
        self.protocol("""
            import time
            class Node(Machine):
                def start(self):
                    until = time.process_time() + 0.5
                    while self.id == 1 and self.now == 0 and time.process_time() < until:
                        pass
            @invariant
            def holds(cluster): pass
            """)
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        self.lockstep("fuzz", "p.py", "--seeds", "1..4", "--no-write", "--set", 'expect.ignore=["shared state"]')
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        self.assertGreater(after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, 1.9)


if __name__ == "__main__":
    unittest.main()
