"""Services with a declared model: each model passes a store that has it, and fails one that does not."""

import itertools
import json
import re
import sys
import unittest

from project import PROGRAM, ROOT, Project

sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tools"))

from mutants_examples import EXAMPLES, Bug, fuzz  # noqa: E402

LOAD = {"clients": 3, "keys": 2, "operations": 90, "timeout": "100 ms"}
SPREAD = {"latency": "uniform 1..20 ms"}

# Each node serves from its own state, and sends its writes to the others.
EAGER = """
    from lockstep.objects import *

    class Node(Machine):
        service = DECLARATION
        fuzzing = Fuzzing(faults=["partition"], timescale=ms(20))

        def __init__(self):
            self.store, self.count = {}, 0

        @on_request
        def serve(self, request: Get | Put | Increment | Read | Transaction):
            if isinstance(request, (Put, Increment)):
                self.send_to_peers(request)
                self.take(self.id, request)
                return Done()
            return Count(self.count) if isinstance(request, Read) else request.apply(self.store)

        @on_message
        def take(self, sender, write: Put | Increment):
            if isinstance(write, Put):
                write.apply(self.store)
            else:
                self.count += write.amount
"""

# One store that never answers some kinds. Cas both reads and writes, so linearizability is still checked.
SILENT = """
    class Node(Machine):
        service = KeyValueStore(Get, Put, Cas)
        fuzzing = Fuzzing(faults=["partition"], timescale=ms(20))

        def __init__(self):
            self.store = {}

        @on_request
        def serve(self, request: Get | Put | Cas):
            if self.id != 1:
                return Redirect(1)
            return None if isinstance(request, KINDS) else request.apply(self.store)
"""

# One store, whose transactions read a snapshot that is 5 ms old. The first committer wins.
SNAPSHOTS = """
    from lockstep.objects import *

    class Node(Machine):
        service = Transactions(isolation="snapshot-isolation", appends=APPENDS)

        def __init__(self):
            self.store, self.open = {}, {}

        @on_request
        def begin(self, request: Transaction):
            self.open[self.request_id] = request, dict(self.store)
            self.set_timer("commit", ms(5), self.request_id)

        @on_timer
        def commit(self, request_id):
            request, snapshot = self.open.pop(request_id)
            written = [step.key for step in request.steps if step.verb != "get"]
            if any(self.store.get(key) != snapshot.get(key) for key in written):
                return self.reply(request_id, Aborted())
            self.reply(request_id, request.apply(snapshot))
            self.store |= {key: snapshot[key] for key in written}
"""

BAG = """
    @dataclass
    class Add:
        item: int

    @dataclass
    class Take: ...

    @dataclass
    class Model:
        items: set[int] = field(default_factory=set)

        def apply(self, operation, choose):
            if isinstance(operation, Add):
                self.items.add(operation.item)
                return Done()
            self.items.discard(item := choose(self.items or [0]))
            return Ping(item)

    class Node(Machine):
        service = Service(Add, Take, model=Model)

        def __init__(self):
            self.items = []

        @on_request
        def serve(self, request: Add | Take):
            if isinstance(request, Add):
                self.items.append(request.item)
                return Done()
            return Ping(self.items.pop(self.random.randrange(len(self.items))) if self.items else 0)
"""


class Models(Project):
    def eager(self, declaration):
        self.protocol(EAGER.replace("DECLARATION", declaration))

    def checked(self, **keys):
        self.scenario(**keys)
        lines = self.lockstep("run", "s.json", "--fabric", "loop", "--no-write").splitlines()
        return next(line for line in lines if line.startswith("checked: "))

    def test_clients_move_unless_the_service_is_sticky(self):
        self.eager('KeyValueStore(Get, Put, consistency="read-your-writes")')
        slow = [{"at": "0 s", "slow_link": {"from": "n1", "to": "n2", "by": "99 ms"}}]
        one = {"nodes": 2, "workload": LOAD | {"clients": 1, "attempt_timeout": "10 ms"}}
        self.assertRegex(self.simulate(code=1, faults=slow, **one), r"read your writes: .*#\d+ c1 put")
        self.simulate("--set", "workload.move=0/1", faults=slow, **one)
        self.eager('KeyValueStore(Get, Put, consistency="read-your-writes", sticky=True)')
        self.assertIn("read your writes", self.checked(faults=[*slow, {"at": "30 ms", "crash": "n1"}], **one))
        self.assertIn("choose their own nodes", self.simulate(code=65, workload=LOAD | {"move": "1/2"}))

    def test_a_scenario_overrides_the_model(self):
        store = {"protocol": str(EXAMPLES / "causal_store.py"), "workload": LOAD, "network": SPREAD}
        for expect in ({"consistency": "linearizable"}, {"linearizable": True}):
            self.assertIn("linearizability: ", self.simulate(code=1, expect=expect, **store))
        self.assertIn("causal consistency", self.checked(expect={"linearizable": False}, **store))
        self.assertIn("set 'consistency'", self.simulate(code=65, expect={"violates": "linearizability"}, **store))
        self.assertIn("one operation at a time", self.simulate(code=65, **store | {"workload": LOAD | {"pipeline": 2}}))
        self.scenario(**store, explore={"timers": 0})
        self.assertIn("carry session tokens", self.lockstep("explore", "s.json", code=2))

    def test_an_unchecked_model_is_no_pass(self):
        self.eager('KeyValueStore(Get, Put, consistency="causal")')
        self.assertIn("'causal consistency' was not checked", self.simulate(code=2))
        self.protocol(EAGER.replace("DECLARATION", 'Register(Get, Put, consistency="causal")').replace(
            "else request.apply(self.store)", "else None"))
        self.assertIn("no run could check causal", self.lockstep("fuzz", "p.py", "--seeds", "1..4", code=2))
        self.eager('Counter(Increment, Read, consistency="causal")')
        self.assertIn("choose one of linearizable, sequential, convergence", self.simulate(code=65))
        self.protocol(EAGER.replace("DECLARATION", 'Counter(Increment, Read, consistency="convergence")').replace(
            "return Count(self.count) if", "return (Count(self.count) if self.id < 3 else None) if"))
        self.assertIn("n3 did not complete its final read", self.simulate(code=2, workload=LOAD))

    def test_a_campaign_needs_a_success_of_each_kind(self):
        for silent, flags in itertools.product(("()", "Get", "Put"), ([], ["--walks"])):
            with self.subTest(silent=silent, flags=flags):
                self.protocol(SILENT.replace("KINDS", silent))
                output = self.lockstep("fuzz", "p.py", "--seeds", "1..200", *flags, code=0 if silent == "()" else 2)
                self.assertEqual(re.findall(r"none of \d+ '(\w+)' operations succeeded", output),
                                 [] if silent == "()" else [silent.lower()])

    def test_a_few_operations_without_a_success_cause_a_warning(self):
        self.protocol(SILENT.replace("KINDS", "Put"))
        campaign = ("fuzz", "p.py", "--seeds", "1..10", "--walks", "--ignore", "recovery")
        self.assertRegex(self.lockstep(*campaign), r"warning: none of \d\d? 'put' operations succeeded")
        self.assertRegex(self.lockstep(*campaign, "--strict", code=2), "strict mode requires .*the result of put")

    def test_a_counter_converges_only_if_no_increment_is_lost(self):
        self.eager('Counter(Increment, Read, consistency="convergence")')
        self.simulate(workload=LOAD)
        self.assertIn("convergence: ", self.simulate(code=1, workload=LOAD, network={"loss": "1/10"}))
        self.simulate(workload=LOAD, nodes=1, expect={"consistency": "linearizable"})
        self.simulate(workload=LOAD, faults=[{"at": "0 s", "delay": {"from": "n1", "to": "n2", "by": "30 s"}}])

    def test_staleness(self):
        self.eager('Register(Get, Put, consistency="convergence")')
        faults = [{"at": "0 s", "slow_link": {"from": "n1", "to": "n2", "by": "99 ms"}},
                  {"at": "950 ms", "put": {"who": "n1", "value": "a"}},
                  *({"at": "980 ms", "get": {"who": node}} for node in ("n1", "n2"))]
        self.scenario(faults=faults, workload={"clients": 0, "poll": "7 ms"}, expect={"converges_within": "100 ms"})
        figures = json.loads(self.lockstep("run", "s.json", "--fabric", "loop", "--no-write", "--json"))["figures"]
        self.assertEqual([figures[name] for name in ("stale_read_share", "stale_age_max_ms", "convergence_ms")],
                         [0.5, 30, 99])

    def test_isolation_levels(self):
        for appends in ("False", "True"):
            self.protocol(SNAPSHOTS.replace("APPENDS", appends))
            self.assertIn("isolation", self.checked(nodes=1, workload=LOAD))
            text = self.simulate(code=1, nodes=1, workload=LOAD, expect={"consistency": "serializable"})
            self.assertRegex(text, r"isolation: anti-dependency cycle: .*#\d+ c\d")
        step = {"at": "0 s", "client": "c1", "transaction": {"steps": [{"verb": "put", "key": "x", "value": "a"}]}}
        self.assertIn("expected a list of steps", self.simulate(code=65, workload={"clients": 1, "script": [step]}))

    def test_a_search_uses_the_model(self):
        self.eager('Register(Get, Put, consistency="sequential")')
        self.scenario(nodes=2)
        self.assertIn("sequential consistency", self.lockstep("explore", "s.json"))
        self.lockstep("explore", "s.json", "--set", "expect.consistency=linearizable", code=1)
        self.eager("Transactions()")
        steps = [{"verb": "get", "key": "x"}], [{"verb": "put", "key": "x", "value": "a"}]
        script = [{"at": "0 s", "client": "c1", "transaction": {"steps": one}} for one in reversed(steps)]
        self.scenario(nodes=2, workload={"clients": 1, "script": script})
        self.assertIn("real-time cycle", self.lockstep("explore", "s.json", code=1))
        self.lockstep("explore", "s.json", "--set", "expect.consistency=serializable")

    def test_a_model_with_several_results(self):
        self.protocol(BAG)
        load = {"clients": 3, "operations": 40}
        for model in ("linearizable", "sequential"):
            self.simulate(nodes=1, workload=load, expect={"consistency": model})
        self.protocol(BAG.replace("self.items.pop(self.random.randrange(len(self.items)))", "self.items[0]"))
        for model in ("linearizable", "sequential"):
            self.simulate(code=1, nodes=1, workload=load, expect={"consistency": model})


class Campaigns(Project):
    def test_the_fuzzer_finds_the_known_bugs(self):
        for patch in sorted(EXAMPLES.glob("bugs/weak_models/*.patch")):
            with self.subTest(patch.stem):
                bug = Bug(patch)
                self.assertEqual(fuzz(PROGRAM, bug.plant(self.folder), 1, 1000, 600).rule, bug.rule)

    def test_the_examples_pass(self):
        for name in ("causal_store.py", "or_set.py"):
            self.lockstep("fuzz", str(EXAMPLES / name), "--seeds", "1..100", "--no-write")

    def test_real_nodes_go_on_during_the_final_phase(self):
        output = self.lockstep("run", str(EXAMPLES / "or_set.json"), "--on", "processes")
        self.assertIn("checked: convergence", output)

    def test_shrinking_keeps_the_chosen_model(self):
        self.lockstep("fuzz", str(EXAMPLES / "causal_store.py"), "--seeds", "1..100", "--stop-at", "1", "--out", "out",
                      "--set", "expect.consistency=sequential", code=1)
        self.lockstep("shrink", str(next(self.folder.rglob("seed-*.json"))), "--out", "small.json")
        expect = json.loads((self.folder / "small.json").read_text())["expect"]
        self.assertEqual(expect, {"consistency": "sequential", "violates": "sequential consistency"})
        self.lockstep("run", "small.json", "--fabric", "loop", "--no-write")


if __name__ == "__main__":
    unittest.main()
