"""Kinds of machine, neighbours, regions, hooks, monitors, the global time and distributions, in every language."""

import csv
import json
import os
import shutil
import subprocess
import sys
from unittest import mock

from common import ROOT, Case, main

HERE = ROOT / "tests/author"
CLOCK = {"at": "1 ms", "clock": {"who": "all", "jump": "5 s"}}


def poke(at, who):
    return {"at": at, "poke": who}


class Shared:
    def write(self, scenario):
        path = self.folder / "scenario.json"
        path.write_text(json.dumps({"format": 1, "title": "test", "protocol": self.protocol, "duration": "200 ms",
                                    **scenario}))
        return path

    def test_places(self):
        (self.folder / "sites.csv").write_text(",a,b,c\na,0,10,50\nb,10,0,20\nc,50,20,0\n")
        (self.folder / "links.txt").write_text("1 2\n1 4\n3 4\n4 5\n2 5\n")
        summary = self.summary({"kinds": {"store": 3}, "topology": {"shape": "file", "path": "links.txt"},
                                "network": {"regions": "sites.csv", "placement": ["c", "a", "b", "a", "c"]}})
        first = (summary["path"] / "trace.ndjson").read_text().split("\n")[0].replace("n", "")
        self.assertRegex(first, r"stores=.3 4 5. eighbours=.2 4. earest=.5 3 (2 4|4 2). regio=\W*c")
        self.assertEqual([summary["figures"][f"degree_{part}"] for part in ("count", "mean", "max")], [3, 2, 3])
        self.assertIn("degree", (summary["path"] / "samples.csv").read_text())

    def test_clients_use_their_kind_and_the_hook_sends(self):
        summary = self.summary({"kinds": {"store": 3}, "workload": {"clients": 6, "think": "20 ms"}})
        self.assertGreater(summary["figures"]["operations_ok"], 30)
        self.assertNotIn("redirect", (summary["path"] / "trace.ndjson").read_text())

    def test_wrong_input(self):
        for scenario, message in (({"nodes": 5}, 'the sum of "kinds": {"front": 2, "store": 1}'),
                                  ({"kinds": {"stores": 2}}, "did you mean 'store'"),
                                  ({"kinds": {"front": 0}}, "no node serves")):
            self.assertIn(message, self.lockstep("validate", self.write(scenario), code=65))
        summary = self.summary({"config": {"pokes": 0}, "faults": [poke("1 ms", "n1")]}, code=(0, 2))
        self.assertIn("kind 'front' does not take the request 'poke'", str(summary))

    def test_monitors_and_checks_see_the_global_time(self):
        faults = [CLOCK, poke("10 ms", "n3"), {"at": "20 ms", "crash": "n3", "for": "5 ms"}, poke("30 ms", "n3")]
        self.assertIn("poke 2 of n3 at 30000000", self.violation({"config": {"pokes": 1}, "faults": faults}))
        self.assertIn("it is 30000000", self.violation({"config": {"deadline": "27 ms"}, "faults": faults}))
        crash = [CLOCK, {"at": "40 ms", "crash": "n1"}]
        self.assertIn("it is 40000000", self.violation({"config": {"deadline": "27 ms"}, "faults": crash}))

    def test_a_search_compares_monitors(self):
        # A poke leaves its machine as it was, so only the monitor tells the states apart.
        path = self.write({"kinds": {"store": 2}, "explore": {"requests": [{"poke": ["n3", "n4"]}]}})
        self.assertIn("poke 2 of", self.lockstep("explore", path, "--jobs=1", "--set=config.pokes=1", code=1))
        self.assertIn("complete", self.lockstep("explore", path, "--jobs=1", "--set=config.pokes=2"))

    def test_sweep(self):
        path = self.write({"topology": {"shape": "ring"}, "sweep": {"kinds.store": [1, 4]}})
        self.lockstep("sweep", path, "--jobs=1", "--fabric=loop", "--out=swept")
        with next(self.folder.glob("swept/**/runs.csv")).open() as table:
            self.assertEqual([(row["degree_count"], row["degree_max"]) for row in csv.DictReader(table)],
                             [("1", "2"), ("4", "2")])

    def test_fuzz_and_shrink(self):
        self.assertNotIn("does not take", self.lockstep("fuzz", self.protocol, "--seeds=1..12", "--jobs=1"))
        self.lockstep("fuzz", self.protocol, "--seeds=1..200", "--jobs=1", "--stop-at=1", "--set=config.split=true",
                      code=1)
        path = self.write({"kinds": {"store": 3, "front": 3}, "config": {"split": True},
                           "workload": {"clients": 6, "keys": 1, "operations": 40}})
        self.lockstep("shrink", path, "--jobs=1", "--out=small.json", "--seconds=600")
        self.assertEqual(json.loads((self.folder / "small.json").read_text())["kinds"], {"front": 2, "store": 2})


class Python(Shared, Case):
    protocol = str(HERE / "tiers.py")

    def changed(self, old, new):
        source = (HERE / "tiers.py").read_text()
        self.assertIn(old, source)
        (self.folder / "changed.py").write_text(source.replace(old, new))
        return {"protocol": "changed.py", "workload": {"clients": 1}}

    def test_mistakes(self):
        self.assertIn("give each class 'kind = Kind(...)'",
                      self.lockstep("validate", self.write(self.changed("kind = Kind(max_nodes=3)", "")), code=65))
        self.assertIn("no method of Front handles 'forward'",
                      self.violation(self.changed('nodes_of("store")', 'nodes_of("front")')))

    def test_unit_test(self):
        with mock.patch.object(sys, "path", [str(ROOT / "sdk/python"), *sys.path]):
            import tiers
            from lockstep.testing import Node, Send
        node = Node(tiers.Front, kinds={tiers.Front: 1, tiers.Store: 2}, region="west")
        self.assertEqual(node.start()[0].notice, tiers.Placed((2, 3), (2, 3), (2, 3), "west"))
        self.assertEqual(node.request(tiers.Get("k1")), [Send(2, tiers.Forward("1", None))])


class PurePython(Shared, Case):
    protocol = Python.protocol

    def setUp(self):
        super().setUp()
        self.enterContext(mock.patch.dict(os.environ, LOCKSTEP_NATIVE="off"))


class Cpp(Shared, Case):
    protocol = "tiers"


class Go(Shared, Case):
    def setUp(self):
        super().setUp()
        shutil.copy(HERE / "tiers.go", self.folder)
        library = json.dumps(str(ROOT / "sim/hosted/go/src/lockstep"))
        (self.folder / "go.mod").write_text(
            f"module tiers\ngo 1.19\nrequire lockstep v0.0.0\nreplace lockstep => {library}\n")
        subprocess.run(["go", "build"], cwd=self.folder, check=True,
                       env=os.environ | {"GOPROXY": "off", "GOFLAGS": "-buildvcs=false", "GO111MODULE": "on"})
        self.protocol = str(self.folder / "tiers")


class RealNodes(Case):
    def test_kinds(self):
        for protocol in (Python.protocol, Cpp.protocol):
            scenario = {"protocol": protocol, "topology": {"shape": "ring"}, "workload": {"clients": 2}}
            summary = self.run_until(lambda run: run["figures"]["operations_ok"] > 5, scenario, "--on=processes")
            self.assertEqual(summary["figures"]["degree_max"], 2)


if __name__ == "__main__":
    main()
