"""lockstep explore from outside, mostly on protocols in Python with planted bugs."""

import json
import unittest
from typing import Any

from project import ROOT, Project

ELECTION = (ROOT / "docs/examples/one_vote.py").read_text()
CANDIDATES = [{"campaign": ["n1", "n2"]}]
TWO_PINGS = """
    class Receiver(Machine):
        def start(self) -> None:
            self.got: list[int] = []
            if self.id == 1:
                self.send(2, Ping(1))
                self.send(2, Ping(2))

        @on_message
        def ping(self, sender: NodeId, message: Ping) -> None:
            HANDLER

    @invariant
    def rule(cluster):
        got = [value for node in cluster for value in node.got]
        return RULE
"""
# Four nodes count to 3. Every step is known by depth 3, so the deeper clusters are judged in batches.
COUNTERS = """
    import os
    from lockstep.checks import ConsensusCheck

    @dataclass
    class Decided:
        value: int

    class Counter(Machine):
        DECLARATION

        def start(self) -> None:
            self.count = 0
            self.set_timer("tick", 0)

        @on_timer
        def tick(self) -> None:
            self.count += 1
            if self.count < 3:
                self.set_timer("tick", 0)
            ACTION

        @on_record
        def restore(self, record: Ping) -> None:
            pass

    def counts(cluster):
        return [node.count for node in cluster]

    @invariant
    def rule(cluster):
        return RULE

    @sometimes
    def rare(cluster):
        return counts(cluster) == [3, 0, 2, 1]
"""


class Explore(Project):
    def search(self, *flags: str, code: int = 0, keys: Any = None, **bounds: Any) -> Any:
        self.scenario(explore=bounds, **({"nodes": 2} | (keys or {})))
        output = self.lockstep("explore", "s.json", "--json", *flags, code=code)
        return json.loads(output) if code < 3 else output

    def finding(self, **bounds: Any) -> Any:
        """The first violation, which `run` must repeat."""
        found = self.search(code=1, **bounds)["violations"][0]
        self.assertIn(f"{found['name']}: {found['text']}", self.lockstep("run", found["file"], code=1))
        return found

    def pings(self, rule: str, handler: str = "self.got.append(message.value)", more: str = "") -> None:
        self.protocol(TWO_PINGS.replace("HANDLER", handler).replace("RULE", rule) + more)

    def counters(self, rule: str, action: str = "", declaration: str = "") -> Any:
        """Returns the arguments of a search."""
        self.protocol(COUNTERS.replace("RULE", rule).replace("ACTION", action).replace("DECLARATION", declaration))
        return {"keys": {"nodes": 4}, "timers": "unlimited", "syncs": "immediate", "sometimes": ["rare"]}

    def test_batches_of_checks_agree_with_single_checks(self) -> None:
        for action, declaration in (("", ""), ("self.persist(Ping())", ""),
                                    ("if self.count == 3 and self.id < 3: self.notify(Decided(1))",
                                     "checks = [ConsensusCheck(Decided)]")):
            with self.subTest(action):
                bounds = self.counters("True", action, declaration)
                batched, single = self.search(**bounds), self.search("--depth-first", **bounds)
                self.assertEqual([batched[key] for key in ("verdict", "states", "transitions", "checker_states")],
                                 ["complete", single["states"], single["transitions"], single["checker_states"]])
                found = self.finding(**self.counters("counts(cluster) != [1, 3, 0, 2]", action, declaration))
                self.assertEqual((found["name"], sum("fired" in step for step in found["schedule"])), ("rule", 6))

    def test_a_batch_of_checks_sees_notices_and_crashes(self) -> None:
        bounds = self.counters("[one.node for one in cluster.notices(Ping)] != [3, 1, 2]",
                               "if self.count == 2: self.notify(Ping())")
        self.assertEqual([step[:2] for step in self.finding(**bounds)["schedule"]][-1], "n2")
        found = self.finding(crashes=1, restarts=0, **self.counters("counts(cluster) != [2, 1, 3]"))
        self.assertEqual(len(found["schedule"]), 7)

    def test_a_check_that_fails_in_a_batch_is_traced_to_its_cluster(self) -> None:
        for failure, text in (("1 // 0", "ZeroDivisionError"), ("os._exit(7)", "7")):
            with self.subTest(failure):
                found = self.finding(**self.counters(f"counts(cluster) != [1, 3, 0, 2] or {failure}"))
                self.assertEqual((found["name"], len(found["schedule"])), ("machine failure", 6))
                self.assertIn(text, found["text"])

    def test_a_vote_before_its_sync_is_found_and_drawn(self) -> None:
        self.write("p.py", ELECTION.replace("send_when_durable", "send"))
        self.assertEqual(self.search(requests=CANDIDATES, sometimes=["elected"])["verdict"], "complete")
        found = self.finding(requests=CANDIDATES, crashes=2, drop_ignored=True)
        self.assertEqual(found["name"], "one winner")
        self.assertIn("n1 crashed", next(self.folder.glob("results/runs/*/latest/report.html")).read_text())
        self.write("p.py", ELECTION)
        self.assertIn("of the schedule is not possible", self.lockstep("run", found["file"], code=2))

    def test_reordering_loss_and_duplication(self) -> None:
        fifo = {"network": {"ordering": "fifo"}}
        self.pings("got == [1, 2][:len(got)]")
        self.assertEqual(self.search(keys=fifo)["states"], 3)
        first, second = "n2 received n1 ping{value=1}", "n2 received n1 ping{value=2}"
        self.assertEqual(self.finding()["schedule"], [second])
        self.assertEqual(self.finding(keys=fifo, losses=1)["schedule"], ["lost: " + first, second])
        self.assertEqual(self.finding(keys=fifo, duplicates=1)["schedule"], ["copy: " + first, first])

    def test_paths_with_equal_machines_and_different_notices_stay_apart(self) -> None:
        self.pings("[one.value.value for one in cluster.notices(Ping)][:2] != [2, 1]", "self.notify(message)")
        self.assertEqual(len(self.finding()["schedule"]), 2)

    def test_a_message_that_is_ignored_only_at_first_is_not_dropped(self) -> None:
        self.pings("got != [1, 2]", "if message.value == len(self.got) + 1: self.got.append(message.value)")
        self.assertEqual(len(self.finding(drop_ignored=True)["schedule"]), 2)

    def test_end_states(self) -> None:
        self.pings("True", more="""
    @eventually
    def both(group):
        return any(len(node.got) == 2 for node in group)""")
        self.assertIn("both", self.search(losses=1)["not_checked"])
        self.assertEqual(self.search(check_end=True)["checked_at_end"], ["both"])
        self.assertEqual(self.finding(check_end=True, losses=1)["schedule"][-1], "end")

    def test_an_exception_is_a_finding(self) -> None:
        self.pings("True", "self.got.append(self.got[0] if message.value == 2 else 1)")
        self.assertIn("IndexError", self.finding()["text"])

    def test_state_that_cannot_be_saved_is_refused(self) -> None:
        self.pings("SEEN.append(got) is None", more="\n    SEEN = []")
        self.assertIn("the global variable 'SEEN' changed", self.search(code=65))
        self.pings("True", "self.later = lambda: self.got")
        self.assertIn("cannot copy the local function", self.search(code=65))

    def test_objects_without_equality_are_compared_by_their_content(self) -> None:
        self.pings("True", "self.box = Box(); self.box.counts = defaultdict(lambda: 0, a=deque([self.start]))",
                   "\n    from collections import defaultdict, deque\n    class Box: pass")
        self.assertEqual(self.search()["states"], 4)

    def test_recompute_notices_outside_state(self) -> None:
        self.pings("True", "import os; os.count = getattr(os, 'count', 0) + 1; self.got.append(os.count)")
        self.search("--recompute", duplicates=1, code=3)

    def test_a_periodic_timer_has_few_states_under_frozen_clocks(self) -> None:
        self.protocol("""
            class Blinker(Machine):
                def start(self) -> None:
                    self.on = True
                    self.blink()

                @on_timer
                def blink(self) -> None:
                    self.on = not self.on
                    self.set_timer("blink", ms(5))""")
        self.assertEqual(self.search(timers=4)["states"], 25)
        self.assertEqual(self.search(timers="unlimited", clocks="frozen")["states"], 4)
        self.assertEqual(self.search("--memory", "1", timers="unlimited", code=2)["verdict"], "stopped")
        self.assertEqual(self.search(timers={"blinc": 1}, code=2)["unreached"], ["a timer named 'blinc'"])

    def test_the_benchmark(self) -> None:
        self.environment["PATH"] = ""  # compiling SPIN's verifier takes seconds
        result = json.loads(self.lockstep("bench", "explore", "--participants", "3", "--proposals", "0", "--json"))
        self.assertEqual((result["two_phase_commit"]["states"], result["spin"]), (288, None))


if __name__ == "__main__":
    unittest.main()
