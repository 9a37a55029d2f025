"""The workload and the metrics of file search: file_search_test.py PROGRAM [CLASS...]"""

import json
import math
import unittest
from typing import Any

from project import Project

RING = {"topology": {"shape": "ring"}, "health_check": "0 s"}
SONG = {"name": "song", "on": ["n3"]}
SEARCH = {"at": "1 s", "node": "n1", "search": "song"}


def hit_chance(peers: int, reached: int, copies: int) -> float:
    """That one of the copies, placed at random on the other peers, is on a peer that answers."""
    return 1 - math.comb(peers - 1 - reached, copies) / math.comb(peers - 1, copies)


class FileSearch(Project):
    def summary(self, *flags: str, code: int = 0, **keys: Any) -> Any:
        return json.loads(self.simulate("--json", *flags, code=code, **({"protocol": "flood"} | keys)))

    def metrics(self, **keys: Any) -> Any:
        return self.summary(**keys)["figures"]

    def assert_has(self, metrics: dict[str, float | None], **expected: float | None) -> None:
        self.assertEqual({name: metrics[name] for name in expected}, expected)


class ClosedForm(FileSearch):
    PEERS, SEARCHES = 40, 3000

    def on_ring(self, ttl: int, **workload: Any) -> Any:
        load = {"rate": "100 /s", "operations": self.SEARCHES, "keys": 3000, "value_bytes": 8} | workload
        metrics = self.metrics(nodes=self.PEERS, duration="40 s", config=RING | {"ttl": ttl}, workload=load)
        self.assert_has(metrics, searches_asked=self.SEARCHES, searches_refused=0, requests_skipped=0)
        return metrics

    def assert_near(self, share: float, chance: float) -> None:
        self.assertAlmostEqual(share, chance, delta=4 * math.sqrt(chance * (1 - chance) / self.SEARCHES))

    def test_hit_rate_and_messages(self) -> None:
        for ttl, copies in (1, 1), (3, 4), (7, 1), (7, 4):
            with self.subTest(ttl=ttl, copies=copies):
                metrics = self.on_ring(ttl, copies=copies)
                self.assert_near(metrics["hit_rate"], hit_chance(self.PEERS, 2 * ttl, copies))
                # Two peers are d hops away, and the hit of each takes d messages.
                hits = copies / (self.PEERS - 1) * ttl * (ttl + 1)
                self.assertAlmostEqual(metrics["messages_per_search"], 2 * ttl + hits, delta=0.05 * ttl)

    def test_liars_raise_only_the_apparent_hit_rate(self) -> None:
        metrics = self.on_ring(3, copies=3, liars="50 %")
        self.assert_near(metrics["hit_rate"], hit_chance(self.PEERS, 6, 3))
        self.assertGreater(metrics["searches_with_hits"], 0.9 * self.SEARCHES)
        self.assertEqual(metrics["searches_answered_truly"] + metrics["searches_answered_falsely"],
                         metrics["searches_with_hits"])

    def test_free_riders_withhold_their_copies(self) -> None:
        # A flood on this ring reaches all peers, and the only copy is on a free rider in a quarter of the cases.
        self.PEERS = 12
        self.assert_near(self.on_ring(6, free_riders="25 %")["hit_rate"], 0.75)
        self.assertEqual(self.on_ring(6, free_riders="100 %")["hit_rate"], 0)


class Searches(FileSearch):
    def test_a_false_hit_is_no_hit(self) -> None:
        config = RING | {"rogues": [{"node": "n2", "false_hits": True}]}
        self.assert_has(self.metrics(nodes=8, duration="5 s", config=config, setup={"orders": [SEARCH]}),
                        searches_with_hits=1, searches_answered_falsely=1, searches_answered_truly=0, hit_rate=0,
                        first_true_hit_p50_ms=None)

    def test_a_liar_does_not_shorten_the_time_to_a_true_hit(self) -> None:
        config = RING | {"rogues": [{"node": "n2", "false_hits": True}]}
        # With the longer latency, the true hit comes after the answer.
        for latency, truly in (10, 1), (150, 0):
            metrics = self.metrics(nodes=8, duration="5 s", config=config, network={"latency": f"{latency} ms"},
                                   setup={"files": [SONG], "orders": [SEARCH]})
            self.assert_has(metrics, first_true_hit_p50_ms=4 * latency, searches_answered_truly=truly,
                            messages_per_search=6 + 1 + 2)

    def test_refused_searches_are_misses(self) -> None:
        metrics = self.metrics(nodes=4, duration="5 s", config={"max_open": 1, "max_waiting": 1},
                               setup={"files": [SONG], "orders": [SEARCH] * 5})
        self.assert_has(metrics, searches=2, searches_asked=5, searches_refused=3, hit_rate=0.4)

    def test_a_search_has_the_messages_of_all_its_rings_and_of_no_fetch(self) -> None:
        orders = [SEARCH | {"strategy": "ring"}, {"at": "1 s", "node": "n1", "fetch": "song"}]
        metrics = self.metrics(nodes=8, duration="5 s", config=RING, setup={"files": [SONG], "orders": orders})
        self.assert_has(metrics, messages_per_search=2 + 4 + 2, first_true_hit_p50_ms=254)

    def test_the_end_of_the_run_does_not_favour_hits(self) -> None:
        late = [SEARCH | {"at": "4500 ms", "search": name} for name in ("song", "other")]
        setup = {"files": [SONG], "orders": [SEARCH | {"search": "other"}, *late]}
        self.assert_has(self.metrics(duration="5 s", setup=setup), searches_answered_truly=1, hit_rate=0)

    def test_peers_that_find_nothing_have_not_recovered(self) -> None:
        keys = {"nodes": 10, "duration": "15 s", "workload": {"rate": "10 /s", "stop": "12 s"},
                "expect": {"recovers_within": "5 s"}}
        for fault in {"isolate": "all"}, {"log_out": "all"}:
            summary = self.summary(faults=[{"at": "3 s"} | fault], **keys)
            self.assertIsNone(summary["figures"]["recovery_ms"])
            self.assertIn("no search found its file after the faults", " ".join(summary["reasons"]))
        healed = self.summary(faults=[{"at": "3 s", "isolate": "all", "for": "1 s"}], **keys)
        self.assertIsNotNone(healed["figures"]["recovery_ms"])

    def test_a_peer_that_has_the_file_does_not_raise_the_hit_rate(self) -> None:
        load = {"rate": "10 /s", "stop": "10 s", "keys": 1, "copies": 5, "mix": {"search": 1, "fetch": 1}}
        metrics = self.metrics(nodes=10, duration="15 s", network={"loss": "1/1"}, workload=load)
        self.assertGreater(metrics["searches_answered_truly"], 0)
        self.assert_has(metrics, hit_rate=0, files_finished=0)

    def test_without_a_request_there_is_no_rate(self) -> None:
        summary = self.summary(duration="5 s", workload={"rate": "10 /s", "start": "2 s", "operations": 9},
                               faults=[{"at": "1 s", "crash": "all"}])
        self.assert_has(summary["figures"], searches_asked=0, requests_skipped=9, hit_rate=None,
                        messages_per_search=None)
        self.assertIn("skipped_requests", [remark["kind"] for remark in summary["remarks"]])


class Fetches(FileSearch):
    FILES = [{"name": "film", "size": "2 MiB", "on": ["n2"]}, SONG]
    ORDERS = [{"at": "1 s", "node": "n1", "fetch": "film"}, {"at": "100 ms", "node": "n1", "fetch": "song"}]

    def with_crash(self, crash: dict[str, str], duration: str, *flags: str, code: int = 0) -> Any:
        return self.summary(*flags, code=code, duration=duration, network={"bandwidth": "5 Mbps"},
                            setup={"files": self.FILES, "orders": self.ORDERS}, faults=[{"at": "2 s"} | crash],
                            expect={"recovers_within": "10 s"})

    def test_a_fetch_that_never_finishes_has_not_recovered(self) -> None:
        for seconds in 15, 150:  # it is still searching, or has given up
            summary = self.with_crash({"crash": "n2"}, f"{seconds} s")
            self.assert_has(summary["figures"], recovery_ms=None, fetches_asked=2, fetches_unfinished=1,
                            fetch_max_ms=(seconds - 1) * 1000)
            self.assertLessEqual({"fetch_p50_ms", "fetch_max_ms"}, set(summary["lower_bounds"]))
            self.assertIn("a fetch never finished, so recovery was not checked", " ".join(summary["reasons"]))

    def test_a_fetch_lasts_through_a_restart(self) -> None:
        for node in "n1", "n2":
            summary = self.with_crash({"crash": node, "for": "5 s"}, "40 s")
            self.assert_has(summary["figures"], fetches_unfinished=0)
            self.assertIsNotNone(summary["figures"]["recovery_ms"])
            self.assertGreater(summary["figures"]["fetch_max_ms"], 8000)
            self.assertEqual(summary["lower_bounds"], [])

    def test_a_local_or_cancelled_fetch_has_no_time(self) -> None:
        orders = [{"at": "1 s", "node": "n3", "fetch": "song"}, {"at": "1 s", "node": "n1", "fetch": "song"},
                  {"at": "1100 ms", "node": "n1", "unshare": "song"}]
        self.assert_has(self.metrics(duration="9 s", setup={"files": [SONG], "orders": orders}),
                        fetches_asked=2, fetches_unfinished=0, fetch_p50_ms=None, recovery_ms=0)


class Workload(FileSearch):
    def test_popular_files_are_requested_more_often(self) -> None:
        load = {"rate": "20 /s", "operations": 60, "mix": {"fetch": 1}, "keys": 1000}
        uniform, skewed = (self.metrics(nodes=4, duration="9 s", workload=load | {"zipf": zipf}) for zipf in (0, 4))
        self.assert_has(uniform, files_finished=60, fetches_unfinished=0)
        self.assertLess(skewed["files_finished"], 15)

    def test_it_makes_no_remark_and_every_rule_is_checked(self) -> None:
        summary = self.summary("--strict", nodes=12, duration="15 s", config=RING,
                               workload={"rate": "10 /s", "stop": "5 s", "copies": 4, "free_riders": "25 %"})
        self.assertEqual(summary["remarks"], [])

    def test_mistakes_are_refused(self) -> None:
        for keys, message in (({"clients": 2}, "has no clients"), ({"copies": 4}, "workload.copies"),
                              ({"liars": "90 %"}, "all peers would lie"), ({"mix": {"get": 1}}, "unknown operation"),
                              ({"timeout": "1 s"}, "workload.timeout"),
                              ({"keys": 1000, "value_bytes": 16_000_000}, "of memory")):
            self.assertIn(message, self.simulate(code=65, protocol="flood", workload={"rate": "1 /s"} | keys))
        self.assertIn("rate", self.simulate(code=65, protocol="flood", workload={"keys": 2}))


class RealNodes(FileSearch):
    LOAD: dict[str, Any] = {"rate": "20 /s", "mix": {"search": 2, "fetch": 1}, "start": "500 ms", "operations": 20,
                            "keys": 20}

    def measure(self, *flags: str, **workload: Any) -> Any:
        """Real nodes get the same requests. Their speed depends on the machine's load."""
        simulated = self.metrics(nodes=4, duration="4 s", workload=self.LOAD | workload)
        real = json.loads(self.lockstep("run", "s.json", "--on", "processes", "--json", *flags))["figures"]
        self.assert_has(real, searches_asked=simulated["searches_asked"], fetches_asked=simulated["fetches_asked"])
        self.assertGreater(real["hit_rate"], 0)
        self.assertGreater(real["fetch_p50_ms"], 0)
        return real

    def test_lockstepd(self) -> None:
        self.assert_has(self.measure(), searches_answered_falsely=0, messages_per_search=None)
        refusal = self.lockstep("run", "s.json", "--on", "processes", "--set", "workload.liars=25 %", code=65)
        self.assertRegex(refusal, "workload.liars.*--node generic")

    def test_generic_nodes(self) -> None:
        real = self.measure("--node", "generic", liars="25 %", free_riders="25 %")
        self.assertGreater(real["searches_answered_falsely"], 0)
        self.assertGreater(real["first_true_hit_p50_ms"], 0)


if __name__ == "__main__":
    unittest.main()
