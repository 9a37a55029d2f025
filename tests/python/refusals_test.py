"""A command that cannot work for a protocol says so before it runs anything: refusals_test.py PROGRAM"""

import csv
import unittest

from project import ROOT, Project


class Refusals(Project):
    def test_real_nodes_have_no_connections(self):
        self.assertIn("protocol: real processes cannot do this: only the simulator provides connections",
                      self.lockstep("run", ROOT / "docs/examples/small_raft.json", "--on", "processes", code=65))

    def test_processes_are_neither_explored_nor_run_on_real_nodes(self):
        for protocol, config in (("maelstrom", {"bin": "/bin/cat", "workload": "echo"}),
                                 ("programs", {"command": "cat"})):
            self.scenario(protocol=protocol, config=config)
            self.assertRegex(self.lockstep("explore", "s.json", code=65), "(programs|servers) cannot be explored")
            self.assertIn("only in the simulator", self.lockstep("run", "s.json", "--on", "processes", code=65))

    def test_a_sweep_has_no_two_columns_of_one_name(self):
        self.scenario(sweep={"nodes": [1]})
        for name in ("run", "seed", "digest", "nodes"):
            self.protocol(f"""
    class Node(Machine): ...

    @metric
    def {name}(cluster):
        return 7""")
            self.assertIn(f"'{name}' is in the column 'metric_{name}'", self.lockstep("sweep", "s.json", "--out", name))
            header, row = csv.reader(next((self.folder / name).rglob("runs.csv")).read_text().splitlines())
            self.assertEqual((header.count(name), row[header.index(f"metric_{name}")]), (1, "7"))


if __name__ == "__main__":
    unittest.main()
