#!/usr/bin/env python3
"""Clients of a generic node, and data of any size, with the same protocol in Python, C++ and Go."""

import json
import os
import threading

from common import main, steps_of
from served import HERE, MIB, Served, holds

ECHO = {"text": 'é "quoted"\n' * 1000, "numbers": [*range(100), 2 ** 64 - 1]}


class EachLanguage:
    def test_replies_are_whole(self):
        node = self.start()
        self.assertEqual(self.ask("echo", **ECHO), {"type": "echo", "body": ECHO})
        self.assertEqual(len(self.ask("echo", text="x" * 3 * MIB, numbers=[])["body"]["text"]), 3 * MIB)
        print("echo", json.dumps(ECHO), file=node.stdin)
        text, numbers = r'\xc3\xa9 \"quoted\"\x0a' * 1000, " ".join(map(str, ECHO["numbers"]))
        self.assertEqual(node.stdout.readline(), f'answer #1 echo{{text="{text}" numbers=[{numbers}]}}\n')

        node = self.restart(node, "--json")
        print("ecco", 'shout {"size": 2}', "echo " + json.dumps(ECHO), sep="\n", file=node.stdin)
        refusal, *lines = (json.loads(node.stdout.readline()) for _ in range(4))
        self.assertRegex(f"{refusal['request']} {refusal['error']}", "^1 .*did you mean 'echo'")
        self.assertEqual(lines, [{"notice": {"type": "blob", "body": {"data": "xx"}}}, {"request": 2, "reply": holds()},
                                 {"request": 3, "reply": {"type": "echo", "body": ECHO}}])

    def test_a_malformed_request_leaves_the_node_running(self):
        self.start()
        for body in ('{"text": "", "numbers": ["one"]}', '{"text": "", "numbers": 1}', '{"text": 1, "numbers": []}',
                     '{"text": "", "numbers": [], "more": 1}', "[]", "{", b'{"text": "\xff", "numbers": []}'):
            self.assertEqual(self.call("POST", "/v1/requests/echo", body)[0], 400, body)
        self.assertEqual(self.ask("write", records=1), holds(1))

    def test_unread_output_does_not_stop_the_node(self):
        node = self.start()
        while self.metric("dropped_lines_total") == 0:
            self.assertEqual(self.ask("shout", size=2 * MIB), holds())
        self.assertEqual(self.ask("write", records=1), holds(1))
        node.terminate()
        self.assertEqual(node.wait(60), 0)

    def test_a_long_log_and_a_large_snapshot(self):
        node = self.start("--journal=journal")
        self.assertEqual(self.ask("write", records=110_001), holds(110_001))
        node = self.restart(node, "--journal=journal")
        self.assertEqual(self.ask("write", records=0), holds(110_001))
        self.assertEqual(self.ask("shrink", size=17 * MIB), holds(0, 17 * MIB))
        self.ask("write", records=1000)  # the next segment begins, and the released ones are deleted
        node = self.restart(node, "--journal=journal")
        self.assertEqual(self.ask("write", records=0), holds(1000, 17 * MIB))
        self.assertEqual(self.metric("recovered_records"), 1001)
        node.terminate()
        node.wait()
        self.lockstep("replay", "journal", "--no-write", "--allow-torn")

    def test_a_message_above_the_limit_of_the_transport(self):
        self.start(nodes=2)
        self.start(nodes=2, number=2)
        self.assertEqual(self.ask("transfer", size=33 * MIB), holds(0, 33 * MIB))
        self.assertEqual(self.ask("transfer", size=1), holds(0, 1))


class Python(EachLanguage, Served):
    def changed(self, old, new):
        source = (HERE / "blobs.py").read_text()
        self.assertIn(old, source)
        (self.folder / "changed.py").write_text(source.replace(old, new))
        return "--set=protocol=changed.py", "--cluster=blobs.py"

    def test_an_endless_loop_in_a_long_recovery_is_caught(self):
        node = self.start("--cluster=blobs.py")
        self.ask("write", records=5000)
        node.kill()
        node.wait()
        os.environ["LOCKSTEP_STEP_TIMEOUT"] = "2 s"
        loop = "self.holds.records += 1\n        while self.holds.records == 4500: __import__('time').sleep(1)"
        node = self.launch(*self.changed("self.holds.records += 1", loop))
        self.assertRegex(node.communicate()[1], r"(?s)did not answer within 2 s.*in count")
        self.assertEqual(node.returncode, 70)

    def test_a_large_state_earns_time_for_its_snapshot(self):
        os.environ["LOCKSTEP_STEP_TIMEOUT"] = "2 s"
        slow = ("self.state = [*getattr(self, 'state', []), b'x' * (5 << 20)]\n"
                "        if request.size: __import__('time').sleep(3)\n        blob = B")
        self.start(*self.changed("blob = B", slow))
        for _ in range(40):  # in small steps, which a busy machine also finishes in time
            self.ask("shrink", size=0)
        self.assertEqual(self.ask("shrink", size=1), holds(0, 1))

    def test_a_slow_reader_loses_no_answer(self):
        node = self.start("--json")
        requests = f'echo {json.dumps({"text": "x" * 20_000, "numbers": []})}\n' * 1000
        threading.Thread(target=node.stdin.write, args=[requests]).start()
        self.assertEqual([json.loads(node.stdout.readline())["request"] for _ in range(1000)], [*range(1, 1001)])

    def test_closed_output_does_not_stop_the_node(self):
        node = self.start()
        node.stdout.close()
        node.stderr.close()
        for _ in range(3):
            self.assertEqual(self.ask("shout", size=100_000), holds())


class Cpp(EachLanguage, Served):
    protocol = "blobs"


class Go(EachLanguage, Served):
    def setUp(self):
        super().setUp()
        self.build_in_go()


class Huge(Served):
    """Beyond the 128 MiB of a frame."""

    SIZE = 130 * MIB

    def test_a_record_is_recovered_whole_or_not_at_all(self):
        node = self.start()
        self.ask("write", records=3)
        self.ask("shrink", size=self.SIZE)
        node = self.restart(node)
        self.assertEqual(self.ask("write", records=0), holds(0, self.SIZE))
        node.kill()
        node.wait()
        max((self.folder / "data1").glob("*[0-9]*")).unlink()  # as after a crash before the last part
        node = self.start()
        self.assertEqual(self.ask("write", records=1), holds(4))
        node = self.restart(node)
        self.assertEqual(self.ask("shrink", size=self.SIZE + 1), holds(0, self.SIZE + 1))
        for _ in range(2):
            self.ask("write", records=50_000)
        self.restart(node)
        self.assertEqual(self.ask("write", records=0), holds(100_000, self.SIZE + 1))
        self.assertEqual(self.metric("recovered_records"), 100_001)

    def recoveries(self, faults, *words):
        scenario = {"protocol": self.protocol, "nodes": 1, "duration": "150 s", "until": {"recovered_for": "1 s"},
                    "faults": [{"at": "0 s", "shrink": {"who": "n1", "size": self.SIZE}}, *faults]}
        steps = steps_of(self.summary(scenario, *words, code=(0, 2)), "n1")
        blob = f'blob{{data="{"x" * 24}..."({self.SIZE} bytes)}}'
        return [step["text"].replace(blob, "blob") for step in steps if step["event"] == "started"][1:]

    def test_the_simulator_recovers_it(self):
        crash = {"crash": "n1", "for": "10 ms"}
        faults = [{"at": "100 ms", **crash}, {"at": "200 ms", "write": {"who": "n1", "records": 1}},
                  {"at": "300 ms", **crash}]
        self.assertEqual(self.recoveries(faults), ["started [blob]", "started [blob item]"])

    def test_a_scenario_on_real_nodes_recovers_it(self):
        faults = [{"when": "n1 commits 1", "crash": "n1", "for": "10 ms"}]
        self.assertEqual(self.recoveries(faults, "--on", "processes"), ["started [blob]"])


if __name__ == "__main__":
    main()
