"""The protocols' pictures in the report and the debugger: picture_test.py PROGRAM [Data | Browser]"""

import html
import json
import re
import subprocess
import sys
import unittest
from typing import Any

from debug_test import Debugger
from project import ROOT

DEMOS = {"store": "raft", "calendar": "groups", "election": "advanced_bully", "messages": "lamport", "files": "flood"}
MARKUP = "</script><img src=x>"
# A search with liars, one while an owner and a tenth of the peers are down, and one in a partition.
CROWD = {
    "protocol": "flood", "nodes": 1000, "duration": "4 s", "network": {"latency": "uniform 10..30 ms"},
    "config": {"topology": {"shape": "random_regular", "degree": 4}, "ttl": 6, "health_check": "0 s",
               "rogues": [{"node": f"n{n}", "false_hits": True} for n in range(500, 520)]},
    "setup": {"files": [{"name": "<img src=x>", "on": ["n150", "n900", "n901"]}],
              "orders": [{"at": f"{at} s", "node": "n1", "search": "<img src=x>"} for at in (1, 2, 3)]},
    "faults": [{"at": "1900 ms", "crash": [f"n{n}" for n in range(101, 201)]},
               {"at": "2900 ms", "partition": [[f"n{n}" for n in range(801, 1001)], ["rest"]]}]}
DEAD_GROUPS = {
    "protocol": "groups", "nodes": 5, "duration": "3 s",
    "config": {"level": 5, "groups": 2, "shards": {"": "g1", MARKUP: "g2"}},
    "faults": [{"at": "1 s", "isolate": ["n1", "n2", "n3", "n4", "n5"]}, {"at": "2 s", "crash": "all"}]}


class Pictures(Debugger):
    def report(self, name: str, scenario: str | dict[str, Any], *flags: str) -> dict[str, Any]:
        """Writes NAME.html, and returns its data."""
        if isinstance(scenario, dict):
            self.scenario(**scenario)
        path = "s.json" if isinstance(scenario, dict) else str(ROOT / "scenarios" / scenario)
        self.printed = self.lockstep("run", path, "--fabric", "loop", *flags)
        self.result = (self.folder / re.findall(r"^report: (.*)", self.printed, re.M)[0]).parent
        self.page = (self.result / "report.html").read_text(encoding="utf-8")
        (self.folder / f"{name}.html").write_text(self.page, encoding="utf-8")
        data: dict[str, Any] = json.loads(re.findall(r'type="application/json">(.*?)</script>', self.page)[0])
        return data


def final_facts(picture: dict[str, Any]) -> dict[tuple[int, str], list[str]]:
    """By node number and name."""
    facts, changes, texts, i = {}, picture["changes"], picture["texts"], 0
    while i < len(changes):
        _, row, name, count = changes[i:i + 4]
        facts[row + 1, texts[name]] = [texts[-1 - value] if value < 0 else str(value)
                                       for value in changes[i + 4:i + 4 + count]]
        i += 4 + count
    return facts


class Data(Pictures):
    def assert_small_share(self, data: dict[str, Any]) -> None:
        """The picture's data and scripts add at most a fifth to the rest of the page."""
        scripts = ["report/js/62_picture.js", f"protocols/{data['picture']['name']}/picture.js"]
        added = len(json.dumps(data["picture"], separators=(",", ":"), ensure_ascii=False).encode())
        added += sum((ROOT / "sim" / script).stat().st_size for script in scripts)
        self.assertLess(added, (len(self.page.encode()) - added) / 5)

    def test_each_demo_has_its_own_picture_of_every_step(self) -> None:
        for demo, name in DEMOS.items():
            with self.subTest(demo):
                data = self.report(demo, f"demo/{demo}.json")
                self.assertEqual(re.findall(r"^pictures\.(\w+) = ", self.page, re.M), [name])
                self.assertEqual(data["picture"]["stretches"], [[1, data["stepsTotal"]]])
                self.assert_small_share(data)

    def test_a_partition_of_a_thousand_peers_is_recorded(self) -> None:
        data = self.report("crowd", CROWD)
        (_, *ranges), = data["picture"]["blocked"]
        self.assertEqual([data["picture"]["texts"][place] for place in ranges],
                         ["801-1000", "1-800", "1-800", "801-1000"])
        self.assertEqual(data["picture"]["stretches"], [[1, data["stepsTotal"]]])
        self.assert_small_share(data)

    def test_cuts_and_clogs_are_recorded_until_they_end(self) -> None:
        faults = [{"at": "100 ms", "cut": {"from": "n1", "to": ["n2", "n4"]}, "for": "100 ms"},
                  {"at": "300 ms", "clog": {"from": "n3", "to": "n1"}, "for": "100 ms"}]
        picture = self.report("links", {"protocol": "raft", "nodes": 4, "faults": faults})["picture"]
        self.assertEqual([[picture["texts"][place] for place in ranges] for _, *ranges in picture["blocked"]],
                         [["1", "2 4"], [], ["3", "1"], []])

    def test_a_stored_trace_keeps_the_picture(self) -> None:
        """A page on several results has the diagram of a run with a violation."""
        picture = self.report("violation", "studies/found_bug/small.json")["picture"]
        self.lockstep("report", str(self.result), "-o", "stored.html")
        stored = html.unescape((self.folder / "stored.html").read_text(encoding="utf-8"))
        self.assertIn(json.dumps(picture["changes"], separators=(",", ":")), stored)

    def test_the_debugger_keeps_the_facts_of_steps_that_it_drops(self) -> None:
        self.scenario(protocol="raft", nodes=3, duration="10 s", workload={"clients": 32, "rate": "2500/s"},
                      faults=[{"at": "1 s", "crash": "n3"}], expect={"linearizable": False})
        self.serve("s.json", "--fabric", "loop")
        view = self.ask("view", position=110_000)
        self.assertEqual(view["diagram"]["picture"]["stretches"], [[90_001, 110_000]])
        facts = final_facts(view["diagram"]["picture"])
        for n, node in enumerate(view["state"]["nodes"], 1):
            (_, last, commit), newest = facts[n, "log"], facts[n, "terms"][0].split()[1]
            self.assertIn(f"last={last}/{newest} commit={commit}", node["state"])

    def test_the_picture_ends_where_the_trace_has_a_gap(self) -> None:
        data = self.report("short", "demo/store.json", "--trace-steps", "500")
        self.assertEqual(data["picture"]["stretches"], [[1, 500]])

    def test_the_logs_agree_with_the_states_in_the_trace(self) -> None:
        facts = final_facts(self.report("store", "demo/store.json")["picture"])
        lines = map(json.loads, (self.result / "trace.ndjson").read_text().splitlines())
        states = {line["node"]: line["state"] for line in lines if "state" in line}
        for n in (1, 2, 3):
            (_, last, commit), newest = facts[n, "log"], facts[n, "terms"][0].split()[1]
            self.assertIn(f"last={last}/{newest} commit={commit}", states[f"n{n}"])

    def test_the_timeline_names_the_groups(self) -> None:
        for flags in ([], ["--trace-steps", "10"]):
            self.report("calendar", "demo/calendar.json", *flags)
            self.assertEqual(set(re.findall(r"n\d is leader of group (\w+) in term \d", self.printed)),
                             {"map", "events_a_m", "events_n_z", "groups", "users"})
            self.assertRegex(self.printed, r"crashed n1 \(n1 was leader of group \w+ in term \d")
            self.assertNotRegex(self.printed, r"is (leader(?! of group)|coordinator)")


class Browser(Pictures):
    def look(self, *words: str) -> None:
        script = 'source dashboard/find_browser.sh; find_browser || skip "$missing"; node report/picture_test.js "$@"'
        code = subprocess.run(["bash", "-c", script, "bash", *words], cwd=ROOT / "tests").returncode
        if code == 77:
            self.skipTest("no browser")
        self.assertEqual(code, 0)

    def test_reports(self) -> None:
        for demo in DEMOS:
            self.report(demo, f"demo/{demo}.json")
        self.report("short", "demo/store.json", "--trace-steps", "500")
        self.report("prediction", "advanced_bully/drill_3_prediction.json")
        self.report("split", "advanced_bully/drill_4_split_brain.json")
        self.report("markup", "demo/messages.json", "--set", f"workload.script[0].post={MARKUP}")
        self.report("crowd", CROWD)
        self.report("dead_groups", DEAD_GROUPS)
        self.look("reports", str(self.folder))

    def test_debugger(self) -> None:
        self.serve(str(ROOT / "scenarios/demo/store.json"), "--fabric", "loop")
        self.look("debugger", self.address)


if __name__ == "__main__":
    result = unittest.main(exit=False).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
