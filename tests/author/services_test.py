#!/usr/bin/env python3
"""Protocols that serve clients: in C++ (services.cpp), on real nodes, and in a sweep beside Raft."""

import csv
import json

from common import ROOT, Case, main

ONE_SERVER = ROOT / "docs/examples/one_server.py"


def scenario(protocol, flaw=None):
    return {"protocol": str(protocol), "duration": "1 s", "config": {"flaw": flaw} if flaw else {},
            "workload": {"clients": 4, "keys": 2, "operations": 200}}


class Services(Case):
    def test_runs(self):
        for protocol in ("primary", "counter"):
            with self.subTest(protocol):
                self.assertEqual(self.summary(scenario(protocol), "--twice")["figures"]["operations_ok"], 200)
                self.assertIn("linearizability: ", self.violation(scenario(protocol, "serves_everywhere")))
        self.assertIn("malformed reply: ", self.violation(scenario("primary", "wrong_reply")))

    def test_other_models(self):
        self.assertIn("causal consistency", self.lockstep("run", self.write(scenario("homes")), "--no-write"))
        self.assertIn("causal consistency: ", self.violation(scenario("homes", "serves_everywhere")))
        self.summary(scenario("apart") | {"nodes": 1})
        self.assertIn("isolation: ", self.violation(scenario("apart")))
        short = {"workload": {"clients": 4, "operations": 30}}
        self.summary(scenario("lossy_counter", "serves_everywhere") | short)

    def test_searches(self):
        for protocol, flaw, code, text in [("primary", None, 0, "verdict: complete"),
                                           ("primary", "serves_everywhere", 1, "cannot be linearized"),
                                           ("primary", "wrong_reply", 1, "reply with 'found'")]:
            with self.subTest(flaw):
                self.assertIn(text, self.lockstep("explore", self.write(scenario(protocol, flaw)), code=code))
        own_client = scenario("counter") | {"explore": {"crashes": 1}}
        self.assertIn("own client takes no steps", self.lockstep("explore", self.write(own_client), code=2))

    def test_a_custom_history_shrinks_to_a_script(self):
        self.lockstep("shrink", self.write(scenario("counter", "serves_everywhere")), "--out", "small.json",
                      "--seconds=600")
        script = json.loads((self.folder / "small.json").read_text())["workload"]["script"]
        self.assertEqual([list(step)[-1] for step in script], ["add", "read"])

    def test_real_nodes(self):
        for protocol in ("primary", ONE_SERVER):
            with self.subTest(protocol):
                self.run_until(lambda summary: summary["figures"]["operations_ok"] >= 20, scenario(protocol),
                               "--on", "processes")

    def test_one_sweep_compares_with_raft(self):
        protocols = ["raft", "primary", str(ONE_SERVER)]
        path = self.write(scenario("raft") | {"duration": "3 s", "sweep": {"protocol": protocols, "repeat": 1}})
        self.lockstep("sweep", path, "--fabric", "loop", "--jobs", "1")
        rows = list(csv.DictReader(next(self.folder.rglob("runs.csv")).read_text().splitlines()))
        self.assertEqual([float(row["operations_ok"]) for row in rows], [200] * 3)
        self.assertGreater(float(rows[0]["latency_p50_ms"]), float(rows[1]["latency_p50_ms"]))


if __name__ == "__main__":
    main()
