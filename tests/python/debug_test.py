"""Edits, and the server and page of `lockstep debug`: debug_test.py PROGRAM [Edits | Server | Browser]"""

import http.client
import json
import random
import re
import socket
import subprocess
import sys
import time
import unittest

from project import PROGRAM, ROOT, Project, processes_in

RAFT = str(ROOT / "docs/examples/local_reads.json")
END = 10**15
RELAY = """
@dataclass
class Pong:
    value: int

class Node(Machine):
    def __init__(self):
        self.seen = []

    @on_request
    def ping(self, request: Ping):
        print("this is not part of an answer")
        while request.value == 99:
            open("hanging", "w").close()
        self.send(2, Pong(12 // request.value))

    @on_message
    def pong(self, sender, message: Pong):
        self.seen.append(message.value)

@invariant
def in_order(cluster):
    assert all(node.seen == sorted(node.seen) for node in cluster)
"""
PINGS = [{"at": "1 ms", "ping": {"who": "n1", "value": value}} for value in (12, 6)]


class Debugger(Project):
    """The steps of RELAY: 1 and 2 start the nodes, 3 and 4 send messages 1 and 2, and 5 and 6 receive them."""

    def relay(self, **keys):
        self.protocol(RELAY)
        self.scenario(nodes=2, faults=PINGS, **keys)

    def serve(self, *words):
        self.server = subprocess.Popen([PROGRAM, "debug", *words], cwd=self.folder, env=self.environment,
                                       stdout=subprocess.PIPE, text=True)
        self.address, port, self.token = re.match(r"Open (http://127\.0\.0\.1:(\d+)/\?token=(\w{32}))\n",
                                                  self.server.stdout.readline()).groups()
        self.port = int(port)

    def stop(self):
        if server := self.__dict__.pop("server", None):
            server.terminate()
            server.communicate()
            self.assertEqual(server.returncode, 0)

    def tearDown(self):
        self.stop()
        super().tearDown()

    def send(self, method, target, body=None, **headers):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=120)
        self.addCleanup(connection.close)
        connection.request(method, target, body, headers)
        return connection

    def fetch(self, *request, **headers):
        response = self.send(*request, **headers).getresponse()
        return response.status, response.read().decode()

    def ask(self, question, status=200, **keys):
        got, text = self.fetch("POST", f"/ask?token={self.token}", json.dumps({"ask": question} | keys))
        self.assertEqual(got, status, text)
        return json.loads(text) if status == 200 else text

    def view(self, position, **keys):
        answer = self.ask("view", position=position, **keys)
        strings = answer["diagram"]["strings"]
        return answer["state"] | {"violations": [strings[row[1]] for row in answer["diagram"]["explanations"]]}

    def repeat(self, saved, code):
        summary = json.loads(self.lockstep("run", saved["file"], "--json", "--no-write", code=code))
        self.assertEqual(summary["digest"], saved["digest"])
        return summary


class Edits(Debugger):
    def received(self, *edits, code=0, **keys):
        self.relay(edits=edits, **keys)
        self.printed = self.lockstep("run", "s.json", "--fabric", "loop", "--no-write", "--trace", code=code)
        return re.findall(r"(\d+)\.0+ ms n2 +received n1 pong\{value=(\d)", self.printed, re.M)

    def test_each_edit_of_a_message(self):
        self.assertEqual(self.received(), [("2", "1"), ("2", "2")])
        self.assertEqual(self.received({"step": 3, "drop": 1}), [("2", "2")])
        self.assertEqual(self.received({"step": 4, "duplicate": 2}), [("2", "1"), ("2", "2"), ("2", "2")])
        self.assertEqual(self.received({"step": 4, "deliver": 2}, code=1), [("1", "2"), ("2", "1")])
        self.assertEqual(self.received({"step": 4, "delay": 1, "by": "5 ms"}, code=1), [("2", "2"), ("7", "1")])

    def test_fifo_links_stay_in_order(self):
        fifo = {"network": {"ordering": "fifo"}}
        self.assertEqual(self.received({"step": 4, "delay": 1, "by": "5 ms"}, **fifo), [("7", "1"), ("7", "2")])
        self.assertEqual(self.received({"step": 4, "drop": 1}, **fifo), [("2", "2")])
        self.received({"step": 4, "deliver": 2}, code=2, **fifo)
        self.assertIn("edits[0] was not applied: an earlier message", self.printed)

    def test_an_impossible_edit_is_no_pass(self):
        for edit, reason in (({"step": 5, "drop": 1}, "message 1 is not in flight"),
                             ({"step": 4, "drop": 1, "message": "x"}, "message 1 is pong from n1 to n2"),
                             ({"step": 7, "drop": 1}, "the run ends after step 6")):
            self.received(edit, code=2)
            self.assertIn(reason, self.printed)

    def test_an_edit_that_would_change_the_set_up_is_refused(self):
        for protocol, action in (("store", {"request": {"client": "c1", "revoke": {"k1": "v"}}}),
                                 ("raft", {"fault": {"restore": "n1"}})):
            printed = self.simulate(code=65, protocol=protocol, workload={"clients": 1}, edits=[{"step": 9} | action])
            self.assertRegex(printed, r"edits\[0\].*move it to")

    def test_edits_keep_the_past_and_repeat(self):
        """Makes random edits of every kind, on links that also delay, lose and queue messages."""
        network = '--set=network={"latency": "uniform 1..5 ms", "loss": "1/50", "bandwidth": "1 Mbps"}'
        flags = [RAFT, network, "--set=duration=3 s", "--set=workload.rate=40 /s", "--set=config.reads=read_index"]
        self.serve(*flags, "--fabric=loop")
        dice, edits, position = random.Random(1), [], 40

        def steps():
            printed = subprocess.run([PROGRAM, "run", *flags, "--fabric=loop", "--no-write", "--trace",
                                      f"--set=edits={json.dumps(edits)}"], capture_output=True, text=True).stdout
            self.assertNotRegex(printed, "not applied|cannot account|violated")
            return re.findall(r"^ *\S+ ms \w+ +(?:started|received|timer_fired|requested|persisted)\b.*", printed, re.M)

        before = steps()
        for label in ["Deliver", "Delay", "Drop", "Duplicate", "Fire", "Crash", "Restart", "Request", "Cut"] * 2:
            offered = {"Request": [{"request": {"client": "c2", "put": {"k1": "x"}}}],
                       "Cut": [{"fault": {"cut": {"from": "n1", "to": "n2"}, "for": "20 ms"}}]}.get(label)
            position += dice.randrange(1, 20)
            while not offered:
                state = self.view(position := position + 1, edits=edits)
                self.assertTrue(state["editable"])
                offered = [action["edit"] for item in state["pending"] + state["nodes"] for action in item["actions"]
                           if action["label"] == label]
            edits.append({"step": position} | dice.choice(offered) | ({"by": "7 ms"} if label == "Delay" else {}))
            after = steps()
            self.assertEqual(after[:position], before[:position], edits[-1])
            self.assertGreater(len(after), position)
            before = after
        saved = self.ask("save", edits=edits)
        self.repeat(saved, 0)
        self.assertNotEqual(saved["digest"], self.ask("outcome", edits=edits[:-2])["digest"])


class Server(Debugger):
    def test_only_an_expected_violation_can_be_gone(self):
        reordered = [{"step": 4, "deliver": 2}]
        self.relay(edits=reordered, expect={"violates": "in order"})
        self.serve("s.json")
        self.assertEqual([self.ask("outcome", edits=edits)["gone"] for edits in (reordered, [])], ["", "in order"])
        self.assertEqual(self.repeat(self.ask("save", edits=[]), 0)["violations"], [])
        self.assertEqual(len(self.repeat(self.ask("save", edits=reordered), 0)["violations"]), 1)
        raises = [{"step": 2, "fault": {"ping": {"who": "n1", "value": 0}}}]
        self.assertEqual(self.ask("outcome", edits=raises)["gone"], "")

    def test_every_suggested_request_is_accepted(self):
        self.serve(str(ROOT / "docs/examples/viewstamped.json"))
        requests = self.ask("open")["requests"]
        self.assertIn("cas", [request["name"] for request in requests])
        for request in requests:
            arguments = json.loads(request["example"].replace("$n", "1")) | {"who": "n1"}
            edits = [{"step": 6, "fault": {request["name"]: arguments}}]
            self.assertEqual(self.view(8, edits=edits)["warnings"], [])

    def test_only_the_page_may_ask(self):
        self.serve(RAFT)
        page = f"/?token={self.token}"
        status, html = self.fetch("GET", page)
        self.assertEqual(status, 200)
        self.assertNotRegex(html, r"(src|href)=.https?:")
        for target, headers in (("/", {}), ("/?token=" + "0" * 32, {}), (page[:-1], {}),
                                (page, {"Host": f"other.invalid:{self.port}"}),
                                (page, {"Host": "localhost.other.invalid"}),
                                (page, {"Origin": "http://127.0.0.1:1"}), (page, {"Origin": "null"})):
            self.assertEqual(self.fetch("GET", target, **headers)[0], 403, (target, headers))
            self.assertEqual(self.fetch("POST", "/ask" + target[1:], '{"ask": "save"}', **headers)[0], 403)
        self.assertFalse((self.folder / "results").exists())
        self.assertIn("unknown key", self.ask("view", 422, protocol="p.py"))
        self.assertIn("edits[0]", self.ask("view", 422, edits=[{"step": 1, "fault": {"wipe": "n1"}}]))
        self.assertEqual(self.fetch("POST", "/ask" + page[1:], "[")[0], 422)
        with open("/proc/net/tcp") as sockets:
            listening = re.findall(rf"(\w+):{self.port:04X} 0+:0000 0A", sockets.read())
        self.assertEqual([int(address, 16) for address in listening], [socket.htonl(socket.INADDR_LOOPBACK)])
        self.assertIn(str(self.port), self.lockstep("debug", RAFT, "--port", str(self.port), code=70))

    def test_run_until(self):
        self.serve(RAFT)
        elected = self.view(END, watch_after=0, trigger="any becomes leader")
        self.assertEqual(elected["stopped_by"], "trigger")
        for position, leaders in ((elected["position"] - 1, 0), (elected["position"], 1)):
            self.assertEqual([node["role"] for node in self.view(position)["nodes"]].count("leader"), leaders)
        end = self.view(END, watch_after=elected["position"], trigger="any becomes leader")
        self.assertEqual((end["ended"], end["position"]), (True, self.ask("outcome")["steps"] + 1))

    def test_violation_and_exception_in_python(self):
        self.relay()
        self.serve("s.json")
        edits = [{"step": 4, "deliver": 2}]
        self.assertEqual(self.view(5, edits=edits)["violations"], [])
        state = self.view(END, edits=edits, watch_after=0)
        self.assertEqual((state["position"], state["stopped_by"]), (6, "violation"))
        self.assertEqual(self.repeat(self.ask("save", edits=edits), 1)["violations"][0]["rule"], "in order")
        edits = [{"step": 4, "fault": {"ping": {"who": "n1", "value": 0}}}]
        self.assertIn("ZeroDivisionError", self.view(5, edits=edits)["violations"][0])
        self.write("p.py", "def")
        self.assertIn("SyntaxError", self.ask("view", 422))

    def test_a_hanging_protocol_is_ended(self):
        self.relay()
        self.serve("s.json")
        edits = [{"step": 2, "fault": {"ping": {"who": "n1", "value": 99}}}]
        connection = self.send("POST", f"/ask?token={self.token}", json.dumps({"ask": "outcome", "edits": edits}))
        self.wait_until((self.folder / "hanging").exists)
        self.assertEqual(self.view(4)["position"], 4)
        connection.close()
        self.wait_until(lambda: processes_in(self.folder) == [str(self.server.pid)])

    def wait_until(self, condition):
        deadline = time.monotonic() + 50
        while not condition():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.01)

    def test_schedule(self):
        self.relay()
        found = re.search(r"run (\S+\.json)", self.lockstep("explore", "s.json", code=1))[1]
        self.serve(found)
        lines = self.ask("open")["list"]
        self.assertEqual(self.view(END, watch_after=0)["position"], len(lines))
        self.assertEqual(len(self.view(len(lines))["violations"]), 1)
        state = self.view(len(lines) - 1)
        self.assertEqual(state["violations"], [])
        drop = next(action["edit"] for item in state["pending"] for action in item["actions"]
                    if action["label"] == "Drop")
        self.assertEqual(self.ask("outcome", schedule=lines[:-1] + [drop])["violated"], "")
        self.repeat(self.ask("save", schedule=lines), 1)


class Browser(Debugger):
    def click_through(self, story):
        script = 'source dashboard/find_browser.sh; find_browser || skip "$missing"; node report/debug_test.js "$@"'
        done = subprocess.run(["bash", "-c", script, "bash", story, self.address, self.folder], cwd=ROOT / "tests",
                              stdout=subprocess.PIPE, text=True)
        if done.returncode == 77:
            self.skipTest("no browser")
        self.assertEqual(done.returncode, 0)
        return done.stdout

    def test_stale_read_by_clicks(self):
        self.serve(RAFT)
        digest, file = re.search(r"digest (\w+).* run (\S+)", self.click_through("staleRead"), re.S).groups()
        summary = self.repeat({"file": file, "digest": digest}, 1)
        self.assertEqual([one["rule"] for one in summary["violations"]], ["linearizability"])

    def test_an_edit_removes_the_expected_violation(self):
        self.relay(edits=[{"step": 4, "deliver": 2}], expect={"violates": "in order"})
        self.protocol(RELAY.replace("self.seen = []", "self.seen, self.links = [], {n: [n] * 8 for n in range(4)}"))
        self.serve("s.json")
        digest, file = re.search(r"digest (\w+).* run (\S+)", self.click_through("violationGone"), re.S).groups()
        self.repeat({"file": file, "digest": digest}, 0)

    def test_keyboard_and_failures(self):
        self.relay(title="<img src=x onerror=alert(1)></script>")
        self.serve("s.json")
        self.click_through("keyboardAndFailures")


if __name__ == "__main__":
    result = unittest.main(exit=False).result
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
