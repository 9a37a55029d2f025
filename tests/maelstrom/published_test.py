"""A flooding broadcast has the message counts and latencies that Maelstrom's tutorial publishes for it."""

import random
import statistics
import unittest

from harness import NODE, main, summaries


def ideal_line_median(rng):
    """The median stable latency if a value needs 10 ms for each hop, computed without the simulator."""
    requests, time = [], 0
    while time < 20000:
        requests.append((time, rng.randrange(25), rng.random() < 0.5))
        time += rng.uniform(0, 20)
    return statistics.median(
        max((at - sent for at, node, reads in requests[index:index + 50]
             if reads and at - sent < 10 * abs(node - origin)), default=0)
        for index, (sent, origin, is_read) in enumerate(requests) if not is_read)


class Published(unittest.TestCase):
    def test_flood(self):
        # The tutorial's one run on a line has a median of 86 ms, which links of exactly 10 ms cannot give.
        line_median = statistics.mean(ideal_line_median(random.Random(seed)) for seed in range(10))
        for topology, latency, messages, median, longest in [("grid", 100, 27.8, 452, 791),
                                                             ("tree4", 100, 12.0, 386, 505),
                                                             ("line", 10, 12.0, line_median, 224)]:
            runs = summaries(f"-w broadcast --node-count 25 --time-limit 20 --rate 100 --topology {topology} "
                             f"--latency {latency} --test-count 2", [*NODE, "broadcast", "no-retry"])
            self.assertEqual([one["verdict"] for one in runs], ["pass"] * 2)
            for name, published, tolerance in [("messages_per_op", messages, 0.05),
                                               ("stable_latency_p50_ms", median, 0.15),
                                               ("stable_latency_max_ms", longest, 0.15)]:
                with self.subTest(topology=topology, metric=name):
                    mean = statistics.mean(one["figures"][name] for one in runs)
                    self.assertAlmostEqual(mean, published, delta=published * tolerance)


main()
