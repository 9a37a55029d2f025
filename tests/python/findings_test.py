"""A finding tests the project that holds it, from any directory: findings_test.py PROGRAM [CLASS…]"""

import json
import shutil
import subprocess
import sys
import unittest

from project import PRELUDE, PROGRAM, ROOT, Project

PROTOCOL = PRELUDE + """
class Sample(Machine):
    def start(self):
        self.heard = 0
        for neighbour in self.neighbours:
            self.send(neighbour, Ping())

    @on_message
    def ping(self, sender, message: Ping):
        self.heard = 1  # the bug

@invariant
def silent(cluster):
    return all(node.heard == 0 for node in cluster)
"""
ECHO = """
import json, sys
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if "echo" in body:
        reply["echo"] = "wrong"
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
"""


class Findings(Project):
    def setUp(self):
        super().setUp()
        (self.folder / "first").mkdir()

    def summary(self, cwd, *words):
        done = subprocess.run([PROGRAM, *words], cwd=self.folder / cwd, env=self.environment, capture_output=True,
                              text=True)
        self.assertIn(done.returncode, (0, 1, 2), done.stdout + done.stderr)
        return json.loads(done.stdout)

    def write_scenario(self, **keys):
        self.write("first/s.json", json.dumps({"format": 1, "title": "t"} | keys))

    def violates(self, cwd, file):
        return bool(self.summary(cwd, "run", self.folder / file, "--fabric=loop", "--no-write", "--json")["violations"])

    def check(self, finding, source, bug, fix):
        """Leaves the bug in other/copy, and corrects it in the first project."""
        shrunk = self.summary(".", "shrink", f"first/{finding}", "--seconds=600", "--json")["file"]
        (self.folder / "first/kept").mkdir()
        shutil.copy(self.folder / shrunk, self.folder / "first/kept/moved.json")
        shutil.copytree(self.folder / "first", self.folder / "other/copy", symlinks=True)
        self.write(f"first/{source}", (self.folder / "first" / source).read_text().replace(bug, fix))
        for file in (finding, shrunk.removeprefix("first/"), "kept/moved.json"):
            self.assertNotIn(str(self.folder), (self.folder / "first" / file).read_text())
            self.assertTrue(self.violates("first", f"other/copy/{file}"), file)
        self.assertFalse(self.violates("other/copy", shrunk))
        self.summary("first", "shrink", "../other/copy/kept/moved.json", "--seconds=600", "--json")
        self.assertTrue(self.violates(".", "other/copy/kept/moved.shrunk.json"))


class Protocols(Findings):
    def test_a_finding_of_a_campaign(self):
        self.write("first/p.py", PROTOCOL)
        found = self.summary("first", "fuzz", "p.py", "--seeds=1..50", "--stop-at=1", "--json")
        self.check(found["firsts"][0]["file"], "p.py", "1  # the bug", "0")

    def test_a_schedule_with_a_graph(self):
        self.write("first/p.py", PROTOCOL)
        self.write("first/graph.txt", "1 2\n")
        self.write_scenario(protocol="p.py", nodes=2, topology={"shape": "file", "path": "graph.txt"}, explore={})
        found = self.summary("first", "explore", "s.json", "--json")
        self.check(found["violations"][0]["file"], "p.py", "1  # the bug", "0")


class Programs(Findings):
    def test_a_server(self):
        subprocess.run(["cc", "-o", self.folder / "first/tiny_store", ROOT / "tests/fuzz/tiny_store.c"], check=True)
        self.write("first/start.sh", '#!/bin/sh\nexec "$1" hasty\n')
        client = {"http": {"put": {"path": "/{key}", "body": "{value}"}, "get": {"path": "/{key}", "absent": 404}}}
        self.write_scenario(
            protocol="programs", nodes=1, duration="2 s", fuzz={"faults": ["crash"]},
            config={"command": "./start.sh {scenario}/tiny_store", "ports": 8080, "settle": "100 ms", "client": client},
            workload={"clients": 1, "rate": "20 /s", "keys": 16, "mix": {"put": 3, "get": 1}, "timeout": "300 ms"})
        flags = ("--seeds=1..40", "--stop-at=1", "--json")
        self.check(self.summary("first", "fuzz", "s.json", *flags)["firsts"][0]["file"], "start.sh", "hasty", "correct")
        self.assertTrue(self.summary("first", "fuzz", "../other/copy/s.json", *flags)["firsts"])

    def test_a_maelstrom_program(self):
        self.write("first/echo.py", ECHO)
        run = self.summary("first", "maelstrom", "test", "-w", "echo", "--node-count=1", "--time-limit=1", "--json",
                           "--bin", sys.executable, "--", "-S", "echo.py")["path"]
        self.check(f"{run}/scenario.json", "echo.py", '"wrong"', 'body["echo"]')
        self.assertEqual(self.summary("first", "shrink", f"../other/copy/{run}", "--json")["operations"], 1)


if __name__ == "__main__":
    unittest.main()
