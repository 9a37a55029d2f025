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
        self.assertEqual(self.search(timers={"blinc": 1}, code=1)["unreached"], ["a timer named 'blinc'"])

    def test_the_benchmark(self) -> None:
        self.environment["PATH"] = ""  # compiling SPIN's verifier takes seconds
        result = json.loads(self.lockstep("bench", "explore", "--participants", "3", "--proposals", "0", "--json"))
        self.assertEqual((result["two_phase_commit"]["states"], result["spin"]), (288, None))


if __name__ == "__main__":
    unittest.main()
