"""The faults flip_last and lose_tail on a user's protocol: lost_records_test.py PROGRAM"""

import json
import unittest

from project import Project

# Each start adds a record, so a node finds as many records as it has completed starts.
COUNTER = """
    class Node(Machine):
        fuzzing = Fuzzing(timescale=ms(20), min_nodes=3, max_nodes=3%s)

        def start(self):
            self.persist(Ping())

        def persisted(self, upto):
            self.found += 1
            self.notify(Ping(self.found))

        @on_record
        def record(self, record: Ping):
            self.found += 1

        found = 0

    @invariant
    def keeps_records(cluster):
        counts = [(one.node, one.value.value) for one in cluster.notices(Ping)]
        return len(set(counts)) == len(counts)
    """
REQUEST = """
    @dataclass
    class LoseTail:
        pass

    class Node(Machine):
        def start(self):
            self.persist(Ping())

        @on_record
        def record(self, record: Ping):
            pass

        @on_request
        def lose(self, request: LoseTail):
            self.notify(Ping())

    @invariant
    def is_never_asked(cluster):
        return not cluster.notices(Ping)
    """


class LostRecords(Project):
    def test_a_lost_tail_takes_any_record(self) -> None:
        self.protocol(COUNTER % "")
        self.simulate(faults=[{"at": "100 ms", "crash": "n1", "for": "10 ms"}])
        printed = self.simulate("--json", code=1, faults=[{"at": "100 ms", "lose_tail": "n1", "for": "10 ms"}])
        self.assertEqual([one["rule"] for one in json.loads(printed)["violations"]], ["keeps records"])

    def test_a_damaged_last_record_refuses_the_start(self) -> None:
        self.protocol(COUNTER % "")
        self.simulate(faults=[{"at": "100 ms", "flip_last": "n1", "for": "10 ms"}],
                      expect={"sometimes": ["bit_flipped", "start_refused"]})

    def test_campaigns_lose_a_tail_only_on_request(self) -> None:
        self.protocol(COUNTER % ', faults=["crash", "restart"]')
        self.lockstep("fuzz", "p.py", "--seeds", "1..100")
        self.protocol(COUNTER % ', faults=["lose_tail", "restart"]')
        self.assertIn("keeps records", self.lockstep("fuzz", "p.py", "--seeds", "1..100", "--stop-at", "1", code=1))

    def test_flip_last_alone_makes_its_coverage_conditions_reachable(self) -> None:
        self.protocol("""
            class Node(Machine):
                fuzzing = Fuzzing(faults=["flip_last", "restart"])

                @on_record
                def record(self, record: Ping):
                    pass

            @invariant
            def is_silent(cluster):
                return not cluster.notices(Ping)
            """)
        printed = self.lockstep("fuzz", "p.py", "--seeds", "1..20", "--verbose")
        unreachable = [line for line in printed.splitlines() if "does not list the fault" in line]
        self.assertTrue(any("misdirected" in line for line in unreachable), printed)
        self.assertFalse(any("bit_flipped" in line or "start_refused" in line for line in unreachable), printed)

    def test_a_request_with_the_name_of_the_fault_keeps_its_meaning(self) -> None:
        self.protocol(REQUEST)
        printed = self.simulate("--json", code=1, faults=[{"at": "100 ms", "lose_tail": "n1"}])
        self.assertEqual([one["rule"] for one in json.loads(printed)["violations"]], ["is never asked"])


if __name__ == "__main__":
    unittest.main()
