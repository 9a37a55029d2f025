"""The reason for a missing check agrees with what the run did."""

import json
import unittest

from project import ROOT, Project


class Reasons(Project):
    def test_successful_operations_that_linearizability_does_not_cover(self):
        scenario = json.loads((ROOT / "scenarios/agenda/same_hour.json").read_text())
        scenario |= {"faults": [], "expect": {}, "workload": scenario["workload"] | {"clients": 2}}
        output = self.simulate(**scenario | {"duration": "3 s"})
        self.assertIn("none of the successful operations is a plain read or write", output)
        self.assertNotIn("no operation succeeded", output)
        self.assertIn("no operation succeeded", self.simulate(**scenario | {"duration": "10 ms"}))


if __name__ == "__main__":
    unittest.main()
