"""Runs seeded random protocols on both network backends and compares them. TEST_SEEDS sets the number of seeds."""

import json
import os
import random
import unittest

from project import Project

SEEDS = range(int(os.environ.get("TEST_SEEDS", "12")))
# A protocol is a table. On a message of kind k, node n carries out the actions in table[k][n - 1]: after a delay,
# it sends a message of kind k + 1 with a given size to a given node. n1 starts with kind 0.
INTERPRETER = """
    @dataclass
    class Config:
        table: list[list[list[list[int]]]] = field(default_factory=list)

    @dataclass
    class Blob:
        kind: int
        data: str

    class Node(Machine):
        config: Config

        def __init__(self):
            self.received = self.timers = 0

        def start(self):
            if self.id == 1:
                self.blob(self.id, Blob(0, ""))

        @on_message
        def blob(self, sender: NodeId, blob: Blob):
            self.received += len(blob.data)
            if blob.kind < len(self.config.table):
                for delay, size, to in self.config.table[blob.kind][self.id - 1]:
                    self.timers += 1
                    self.set_timer("forward", ms(delay), self.timers, blob.kind + 1, size, to)

        @on_timer
        def forward(self, number, kind, size, to):
            self.send(to, Blob(kind, "x" * size))

    @metric
    def received(cluster):
        return sum(node.id * node.received for node in cluster)
"""


def random_scenario(dice, fan_out, faults, queues):
    nodes = dice.randint(2, 4)

    def actions():
        return [[dice.choice([0, 0, 7, 90]), dice.choice([1, 300, 1500, 4000]), dice.randint(1, nodes)]
                for _ in range(dice.randint(1, fan_out))]

    def fault():
        kind, node = dice.choice(faults), f"n{dice.randint(2, nodes)}"
        value = {"clog": {"from": "n1", "to": node}, "delay": "uniform 1..40 ms", "lose": "1/3",
                 "throttle": {"who": node, "bandwidth": "200 kbps"}}.get(kind, node)
        return {"at": f"{dice.randint(1, 200)}.001 ms", kind: value, "for": f"{dice.randint(1, 300)} ms"}

    return {"nodes": nodes, "seed": dice.randint(1, 1000), "faults": [fault() for _ in range(dice.randint(0, 2))],
            "config": {"table": [[actions() for _ in range(nodes)] for _ in range(dice.randint(1, 5))]},
            "network": {"bandwidth": "800 kbps", "bulk_from": "1000 B", "ordering": dice.choice(["any", "fifo"]),
                        "latency": dice.choice(["1 ms", "30 ms", "uniform 1..20 ms"]), "queues": queues}}


def deliveries(table, node=1):
    """The receiver and size of every message, if none is lost."""
    for _, size, to in table[0][node - 1] if table else []:
        yield to, size
        yield from deliveries(table[1:], to)


class Backends(Project):
    def setUp(self):
        super().setUp()
        if "=simgrid" not in self.lockstep("run", "--help"):
            self.skipTest("this build has no SimGrid")
        self.protocol(INTERPRETER)

    def on_both(self, **keys):
        self.scenario(**keys)
        return [json.loads(self.lockstep("run", "s.json", "--no-write", "--json", "--fabric", fabric))
                for fabric in ("loop", "simgrid")]

    def test_one_message_at_a_time_gives_the_same_steps_wherever_the_run_ends(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                dice = random.Random(seed)
                keys = random_scenario(dice, 1, ["clog", "delay", "pause", "lose", "isolate", "crash"], False)
                loop, simgrid = self.on_both(**keys, duration=f"{dice.randint(201, 400)} ms")
                for key in ("messages", "figures", "digest"):
                    self.assertEqual(loop[key], simgrid[key])

    def test_with_queues_competing_messages_give_the_same_steps(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                keys = random_scenario(random.Random(seed), 3, ["clog", "lose", "isolate", "crash", "throttle"], True)
                loop, simgrid = self.on_both(**keys, duration="400 ms")
                for key in ("messages", "figures", "digest", "utilisation"):
                    self.assertEqual(loop[key], simgrid[key])

    def test_competing_messages_all_arrive(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                keys = random_scenario(random.Random(seed), 3, ["clog", "delay", "pause", "throttle"], seed % 2 == 0)
                expected = list(deliveries(keys["config"]["table"]))
                for summary in self.on_both(**keys, duration="100 s"):
                    self.assertEqual(summary["messages"]["delivered"], len(expected))
                    self.assertEqual(summary["figures"]["received"], sum(to * size for to, size in expected))

    def test_a_flow_arrives_up_to_the_last_instant_although_the_next_event_is_later(self):
        keys = {"nodes": 2, "config": {"table": [[[[0, 70_000, 2], [5000, 1, 2]], []]]},
                "network": {"bandwidth": "8 Mbps", "latency": "1 ms"}}
        size = json.loads(self.simulate("--json", **keys))["figures"]["bytes_sent"]
        arrival = 1_000_000 + 1000 * int(size)
        for duration, delivered in ((arrival, 1), (arrival - 1, 0), (arrival // 2, 0)):
            for summary in self.on_both(**keys, duration=f"{duration} ns"):
                self.assertEqual(summary["messages"]["delivered"], delivered)
                self.assertEqual(summary["messages"]["pending"]["not_due"], 1 - delivered)


if __name__ == "__main__":
    unittest.main()
