#!/usr/bin/env python3
"""`lockstep demo NAME` and `lockstep cluster`, in an installation: laptop_test.py BUILD_FOLDER [TEST…]"""

import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import unittest

sys.dont_write_bytecode = True

from running import HANG_SECONDS, Running, fetch, is_running, until  # noqa: E402

ROOT = pathlib.Path(__file__).resolve().parents[2]
SAMPLES = {"store": "hello", "calendar": "Lab meeting", "election": "coordinator", "messages": "bed 7 is free",
           "files": "first_aid.txt"}


def setUpModule():
    prefix = unittest.enterModuleContext(tempfile.TemporaryDirectory(prefix="lockstep-laptop-"))
    for component in ("lockstep", "lockstep-node"):
        subprocess.run(["cmake", "--install", BUILD, "--prefix", prefix, "--component", component], check=True,
                       stdout=subprocess.DEVNULL)
    os.environ["PATH"] = f"{prefix}/bin:{os.environ['PATH']}"
    os.environ["LOCKSTEP_STEP_TIMEOUT"] = "60 s"
    os.environ["no_proxy"] = "127.0.0.1"
    os.environ.pop("LOCKSTEP_PROGRAM", None)


class InFolder(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="lockstep-laptop-")))

    def lockstep(self, *words, code=0):
        done = subprocess.run(["lockstep", *map(str, words)], cwd=self.home, stdin=subprocess.DEVNULL, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=HANG_SECONDS)
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def start(self, *words):
        return self.enterContext(Running(*words, cwd=self.home))


class Demos(InFolder):
    def demo(self, name):
        """Returns the output, having checked that the report has the protocol's own lines too."""
        output = self.lockstep("demo", name)
        self.assertRegex(output, r"verdict: pass .* fabric: simgrid")
        self.assertNotRegex(output, "warning|omitted|not checked")
        page = (self.home / re.search(r"^report: (.*)", output, re.M)[1]).read_text(encoding="utf-8")
        data = json.loads(re.search(r'type="application/json">(.*?)</script>', page, re.S)[1])
        self.news = [data["strings"][text] for _, _, text in data.get("news", [])]
        for line in self.news:
            self.assertIn(line, output)
        return output

    def test_store(self):
        output = self.demo("store")
        self.assertRegex(output, r"(?s)crashed n1 n2 n3.*is leader.* 0 unknown, 0 failed.*checked: .*linearizability")

    def test_calendar(self):
        self.demo("calendar")
        news = "\n".join(self.news)
        self.assertEqual(len(re.findall(r"\w+ asks n\d for", news)), 6)
        self.assertEqual(re.findall(r"confirms: \w+ has .* at (\S+)", news), ["09:00", "10:00", "11:00"])
        self.assertEqual(re.findall(r"refuses \w+: .* at (\S+) is taken", news), ["09:00", "10:00", "10:00"])

    def test_election(self):
        self.demo("election")
        news = "\n".join(self.news)
        winner, best, others = re.search(r"(n\d) wins the election with (\d+) points; (.*)", news).groups()
        self.assertEqual(winner, "n2")
        self.assertGreater(int(best), max(map(int, re.findall(r"has (-?\d+)", others))))
        self.assertRegex(news, r"(?s)catches n4: its factors.*catches n4: it has signed two votes.*bans n4")

    def test_messages(self):
        output = self.demo("messages")
        received, shown = ({tuple(re.findall(rf'(?:{verbs}) "(.*?)"', "".join(re.findall(f"   {node} .*", output))))
                            for node in ("n1", "n2", "n3")} for verbs in ("stamps|receives", r"message \d:"))
        self.assertEqual([len(order) for order in received], [3, 3, 3])
        self.assertEqual([len(order) for order in shown], [3])

    def test_files(self):
        """Four neighbours, each with three further ones, get one query each."""
        output = self.demo("files")
        self.assertRegex(output, r"finds nobody .*; 16 queries have reached 1\d of 99 peers \(4 \+ 1?\d by hop\)")
        self.assertRegex(output, r"n2 finds concert.mp3 at n1 n90 n91; .* \(4( \+ \d+){4} by hop\)")

    def test_names(self):
        self.assertIn("no demo 'elections'; choose one of store, calendar, election, messages, files",
                      self.lockstep("demo", "elections", code=64))
        self.assertIn("seed: 3", self.lockstep("demo", "election", "--seed", 3, "--quiet", "--no-write"))


class Systems(InFolder):
    def try_printed_commands(self, cluster):
        self.assertEqual(list(cluster.commands), list(SAMPLES))
        for system, command in cluster.commands.items():
            self.assertIn(SAMPLES[system], cluster.shell(command))
        for page in ("Dashboard", "Calendar"):
            self.assertIn("<html", fetch(cluster.address(page)))

    def ctl(self, cluster, words):
        source = re.search(r"run: (source .*)", cluster.output)[1]
        return cluster.shell(f"{source}; lockstep ctl --timeout 60s {words}")

    def test_two_starts(self):
        both = [self.start("--restart-after", 0) for _ in range(2)]
        second = until("one of them ends", lambda: next((one for one in both if one.process.poll() is not None), None))
        self.assertEqual((second.process.returncode, "already running" in second.output), (75, True), second.output)
        first, = (one.ready() for one in both if one is not second)
        self.try_printed_commands(first)
        self.ctl(first, "put mine kept")
        for secret in ("", "env", "cluster.json"):
            self.assertEqual((first.folder / secret).stat().st_mode & 0o077, 0, secret)

        first.shell(re.search(r"run: (kill .*)", first.output)[1])
        first.wait_for("Node 4 has started again")
        self.ctl(first, "messages post 'after the crash'")
        os.kill(first.pids()[0], signal.SIGSTOP)
        first.press_ctrl_c()
        self.assertEqual([*first.folder.glob("pid-*"), *first.folder.glob("env")], [])

        again = self.start().ready()
        self.assertEqual(again.output.partition("\n")[2].partition("To crash")[0],
                         first.output.partition("\n")[2].partition("To crash")[0])
        self.try_printed_commands(again)
        self.assertEqual(self.ctl(again, "get mine"), "kept")
        self.assertEqual(re.findall("bed 7 is free|after the crash", self.ctl(again, "messages read")),
                         ["bed 7 is free", "after the crash"])

    def test_the_folders_of_a_release(self):
        subprocess.run(["tar", "-xf", ROOT / "tests/released/data/111e662/folders.tar.xz", "-C", self.home], check=True)
        self.home /= "cluster"
        five = self.start("--data", "five").ready()
        self.try_printed_commands(five)
        five.press_ctrl_c()
        own = self.start("raft_store.json", "--data", "own").ready()
        self.assertIn("blue", own.shell(re.sub(r'"key": ?"\w+"', '"key": "colour"', own.commands["get"])))
        own.press_ctrl_c()

    def test_a_killed_first_start_and_ports_that_are_taken(self):
        killed = self.start("--data", "my data").wait_for("Starting")
        until("a node has written", lambda: any(killed.folder.glob("data-4/*")))
        pids = killed.pids()
        killed.process.kill()
        until("the nodes have ended too", lambda: not any(map(is_running, pids)))
        first = self.start("--data", "my data").ready()
        self.try_printed_commands(first)
        self.ctl(first, "put mine kept")
        first.press_ctrl_c()

        with contextlib.ExitStack() as others:
            for address in json.loads((first.folder / "cluster.json").read_text())["addresses"]:
                others.enter_context(socket.create_server(("127.0.0.1", int(address.partition(":")[2]))))
            moved = self.start("--data", "my data").ready()
            self.assertEqual(moved.output.count("Another program uses"), 12)
            self.try_printed_commands(moved)
            self.assertEqual(self.ctl(moved, "get mine"), "kept")
            self.assertIn("first_aid.txt is at", self.ctl(moved, "files fetch first_aid.txt --at 1"))


class Refusals(InFolder):
    def test_command_lines(self):
        for words, code, expected in ((["--set", "nodes=5"], 64, "needs FILE"), (["--data", ""], 64, "not be empty"),
                                      (["--restart-after", "nan"], 64, "from 0 to"), (["--port"], 64, "--help"),
                                      (["missing.py"], 66, "no file missing.py"), (["."], 66, "no first.json")):
            self.assertIn(expected, self.lockstep("cluster", *words, code=code))
        self.assertEqual(list(self.home.iterdir()), [])

    def test_other_folders_stay_untouched(self):
        (self.home / "keys").write_text("mine")
        self.assertIn("is not empty", self.lockstep("cluster", "--data", ".", code=73))
        self.assertIn("cannot be used as a folder", self.lockstep("cluster", "--data", "keys", code=73))
        for text in ("", "[]", '{"name": "of another tool"}', '{"subject": "", "format": 2}', '{"subject": ""}'):
            (self.home / "cluster.json").write_text(text)
            self.assertIn("is damaged", self.lockstep("cluster", "--data", ".", code=73))
        self.assertEqual((self.home / "keys").read_text(), "mine")

    def test_protocols_that_cannot_start(self):
        (self.home / "broken.py").write_text("import no_such_module\n")
        error = self.lockstep("cluster", "broken.py", code=65)
        self.assertIn("no_such_module", error)
        self.assertNotIn("scenario.json", error)
        (self.home / "CMakeLists.txt").write_text("find_package(Lockstep REQUIRED)\n")
        (self.home / "first.json").write_text("{}")
        self.assertIn("cmake --build", self.lockstep("cluster", ".", code=66))
        self.assertFalse((self.home / "results").exists())


FRAGILE = """
from dataclasses import dataclass
from lockstep import Machine, on_request

print("loading")

@dataclass
class Divide:
    by: int

class Node(Machine):
    @on_request
    def divide(self, request: Divide):
        print("quotient", 12 // request.by, flush=True)
"""


class Protocols(InFolder):
    def test_a_scenario_with_a_service(self):
        scenario = ROOT / "docs/examples/raft_store.json"
        first = self.start(scenario).ready()
        answers = {name: first.shell(command) for name, command in first.commands.items()}
        self.assertIn("hello", answers["get"])
        first.shell(first.commands["put"].replace("hello", "kept"))
        first.press_ctrl_c()
        self.assertIn("on 3 nodes, not of raft_store on 5 nodes",
                      self.lockstep("cluster", scenario, "--set", "nodes=5", code=73))
        again = self.start(scenario).ready()
        self.assertIn("kept", again.shell(again.commands["get"]))
        again.press_ctrl_c()
        for segment in again.folder.glob("data-2/segment-*"):
            segment.unlink()
        self.assertIn("has lost the log in data-2", self.lockstep("cluster", scenario, code=73))

    def test_a_byzantine_protocol_gets_keys_and_four_nodes(self):
        shutil.copy(ROOT / "docs/examples/tendermint.py", self.home)
        cluster = self.start("tendermint.py").ready()
        self.assertEqual(len(cluster.pids()), 4)
        self.assertEqual(len(list(cluster.folder.glob("keys/public/*.pub"))), 4)
        for command in cluster.commands.values():
            cluster.shell(command)

    def test_a_node_that_fails_stays_down(self):
        (self.home / "fragile.py").write_text(FRAGILE)
        cluster = self.start("fragile.py", "--set", "nodes=2", "--restart-after", 0).ready()
        cluster.shell(cluster.commands["divide"])
        until("the request is handled", lambda: "quotient 12" in cluster.shell(cluster.commands["log"]))
        for node in (1, 2):
            url = cluster.address(f"Node {node}")
            subprocess.run(["curl", "-s", "-d", '{"by": 0}', f"{url}/requests/divide"], capture_output=True)
            cluster.wait_for(f"node {node} has ended with exit code 70")
        self.assertEqual(cluster.process.wait(HANG_SECONDS), 70)
        self.assertIn("ZeroDivisionError", cluster.output)
        self.assertNotIn("started again", cluster.output)


if __name__ == "__main__":
    BUILD = pathlib.Path(sys.argv.pop(1)).resolve()
    unittest.main()
