"""A flooding broadcast has the message counts and latencies that Maelstrom's tutorial publishes for it.

published_test.py LOCKSTEP FLOOD_NODE [SEEDS]
"""

import statistics
import sys
import unittest

from harness import summaries

FLOOD_NODE = sys.argv.pop(1)
SEEDS = int(sys.argv.pop(1)) if sys.argv[1:] else 2


class Published(unittest.TestCase):
    def test_flood(self):
        for topology, latency, messages, median, longest in [("grid", 100, 27.8, 452, 791),
                                                             ("tree4", 100, 12.0, 386, 505),
                                                             ("line", 10, 12.0, 86, 224)]:
            runs = summaries(f"-w broadcast --node-count 25 --time-limit 20 --rate 100 --topology {topology} "
                             f"--latency {latency} --test-count {SEEDS}", [FLOOD_NODE])
            self.assertEqual([one["verdict"] for one in runs], ["pass"] * SEEDS)
            for name, published, tolerance in [("messages_per_op", messages, 0.05),
                                               ("stable_latency_p50_ms", median, 0.15),
                                               ("stable_latency_max_ms", longest, 0.15)]:
                with self.subTest(topology=topology, metric=name):
                    mean = statistics.mean(one["figures"][name] for one in runs)
                    print(f"{topology} {name}: {mean:.1f}, published {published}")
                    self.assertAlmostEqual(mean, published, delta=published * tolerance)


unittest.main()
