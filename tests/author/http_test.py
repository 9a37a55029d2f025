#!/usr/bin/env python3
"""The HTTP port of a generic node: its guards, its health, and the example store on three nodes."""

import concurrent.futures
import json
import random
import ssl
import subprocess
import sys
import urllib.request

from common import ROOT, main
from served import Served, holds
from ssh_hosts import wait_until

sys.path.append(str(ROOT / "tests/fuzz"))
from damaged_values import ROUNDS, damaged  # noqa: E402

TOKEN = "0123456789abcdef"
WRITE = ("POST", "/v1/requests/write", '{"records": 1}')

LAST_REPLIES = """
from dataclasses import dataclass
from lockstep import Machine, on_message, on_request
from lockstep.services import Get, KeyValueStore, Operation, Put

@dataclass
class Forward:
    request_id: str
    operation: Operation

class Node(Machine):
    service = KeyValueStore(Get, Put)

    def __init__(self):
        self.store = {}

    @on_request
    def ask(self, operation: Get | Put):
        self.send(self.nodes[-1], Forward(self.request_id, operation))

    @on_message
    def forward(self, sender, message: Forward):
        self.reply(message.request_id, message.operation.apply(self.store))
"""


class Port(Served):
    def test_refusals(self):
        self.start("--request-bytes=100")
        self.assertIn("POST /v1/requests/write", self.call("GET", "/v1")[1]["calls"])
        for status, reason, *request in ((404, "did you mean 'write'", "POST", "/v1/requests/wrote"),
                                         (404, "GET /v1", "GET", "/"), (404, "GET /v1", "POST", "/v1/requests/%ff"),
                                         (405, "use POST", "GET", WRITE[1]), (405, "use GET", "POST", "/metrics"),
                                         (400, "records", "POST", WRITE[1]), (413, "", "POST", WRITE[1], " " * 101),
                                         (400, "in the body", "POST", WRITE[1] + "?records=1")):
            actual, body = self.call(*request)
            self.assertEqual(actual, status, request)
            self.assertIn(reason, body["reason"])
        for headers in ({"Host": "other.example"}, {"Origin": "http://other.example"},
                        {"Sec-Fetch-Site": "cross-site"}):
            self.assertEqual(self.call(*WRITE, **headers)[0], 403, headers)
        self.assertEqual(self.call(*WRITE, Host="localhost"), (200, holds(1)))
        self.assertEqual((self.metric('requests_total{status="403"}'), self.metric("records_total")), (3, 1))

    def test_damaged_requests_are_answered_or_refused(self):
        self.start()
        chance, statuses = random.Random(1), set()
        for _ in range(20 * ROUNDS):
            body, _ = damaged('{"text": "a 1", "numbers": [1, 2]}', chance)
            body = body[:chance.choice([None, chance.randrange(len(body))])]
            status, reply = self.call("POST", "/v1/requests/echo", body)
            self.assertIn(status, (200, 400), (body, reply))
            statuses.add(status)
        self.assertEqual(statuses, {200, 400})

    def test_a_token_over_https(self):
        (self.folder / "token").write_text(TOKEN + "\n")
        node = self.start("--http-token-file=token")
        for headers in ({}, {"Authorization": f"Bearer {TOKEN[::-1]}"}, {"Authorization": f"Basic {TOKEN}"}):
            self.assertEqual([self.call(*request, **headers)[0] for request in (WRITE, ("GET", "/metrics"))], [401] * 2)
        self.assertEqual([self.call("GET", path)[0] for path in ("/livez", "/readyz")], [200, 200])
        self.assertEqual(self.call(*WRITE, Authorization=f"Bearer {TOKEN}", Host="node.example"), (200, holds(1)))

        subprocess.run("openssl req -x509 -newkey ed25519 -nodes -subj /CN=n1 -addext subjectAltName=IP:127.0.0.1 "
                       "-keyout key -out certificate".split(), cwd=self.folder, check=True, capture_output=True)
        self.restart(node, "--http-token-file=token", "--https-certificate=certificate", "--https-key=key")
        request = urllib.request.Request(f"https://{self.http[0]}{WRITE[1]}", WRITE[2].encode(),
                                         {"Authorization": f"Bearer {TOKEN}"})
        https = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self.folder / "certificate"))
        with urllib.request.build_opener(urllib.request.ProxyHandler({}), https).open(request) as response:
            self.assertEqual(json.load(response), holds(2))

    def test_wrong_flags(self):
        (self.folder / "short").write_text("secret")
        port = f"--http={self.http[0]}"
        for error, *flags in (("add --http-token-file", "--http=" + self.http[0].replace("127.0.0.1", "0.0.0.0")),
                              ("16 to 1024", port, "--http-token-file=short"),
                              ("cannot read", port, "--http-token-file=none"), ("give both", port, "--https-key=k"),
                              ("add --http PORT", "--http-token-file=short"),
                              ("lists 3", f"--http-members={','.join(self.http)}")):
            node = self.launch(*flags)
            self.assertIn(error, node.communicate()[1])
            self.assertEqual(node.returncode, 64)

    def test_health_and_requests_without_a_reply(self):
        node = self.launch("--http", self.http[0], "--http-timeout=200 ms", nodes=2)
        next(line for line in node.stderr if "started" in line)
        status, body = self.call("GET", "/readyz")
        self.assertEqual((status, body["ready"]), (503, False))
        self.assertIn("reaches 1 of 2 nodes", body["reason"])
        status, body = self.call("POST", "/v1/requests/transfer", '{"size": 1}')
        self.assertEqual((status, body["outcome"], self.metric("pending_requests")), (504, "unknown", 0))
        self.assertEqual(self.call("POST", WRITE[1] + "?wait=false", WRITE[2]), (202, {"outcome": "accepted"}))
        wait_until(lambda: self.metric("records_total") == 1)
        peer = self.start(nodes=2, number=2)
        self.await_ready()
        self.assertEqual(self.metric('peer_connected{peer="2"}'), 1)
        peer.kill()
        self.await_ready(status=503)

    def test_a_failed_step_ends_the_node(self):
        node = self.start()
        self.assertRaises(ConnectionError, self.ask, "shrink", size=2 ** 63)
        self.assertIn("OverflowError", node.communicate()[1])
        self.assertEqual(node.returncode, 70)


class Store(Served):
    protocol = str(ROOT / "docs/examples/raft_store.py")

    def start_member(self, number):
        return self.start("--set=config.snapshot_every=20", f"--http-members={','.join(self.http)}", nodes=3,
                          number=number, timeout="15 s", stdout=subprocess.DEVNULL)

    def follow(self, number, name, **arguments):
        """Retries as `curl -L --retry` does."""
        replies = []

        def attempt():
            target = number
            status, reply = self.call("POST", f"/v1/requests/{name}", json.dumps(arguments), target)
            if status == 307 and (target := reply["body"]["to"]) in self.running:
                status, reply = self.call("POST", f"/v1/requests/{name}", json.dumps(arguments), target)
            self.assertIn(status, (200, 307, 503, 504), reply)  # a deposed leader never answers its open requests
            replies.append(reply)
            return status == 200
        wait_until(attempt)
        return replies[-1]

    def test_a_new_node_gets_the_compacted_state(self):
        self.running = {number: self.start_member(number) for number in (1, 2)}
        value = "v" * 50_000
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            list(pool.map(lambda i: self.follow(1, "put", key=f"k{i % 2}", value=value + str(i % 2)), range(200)))
        self.assertLess(self.metric("log_bytes"), 100 * len(value))

        self.running[3] = self.start_member(3)
        wait_until(lambda: self.metric("commit", 3) > 200)
        status, reply = self.call("POST", "/v1/requests/get", '{"key": "k0"}', 3)
        if status == 307:  # unless there is an election
            self.assertEqual(self.headers["Location"], f"http://{self.http[reply['body']['to'] - 1]}/v1/requests/get")
        for node in self.running.values():
            node.kill()
            node.wait()
        self.running = {number: self.start_member(number) for number in (2, 3)}
        self.assertEqual(self.follow(3, "get", key="k1"), {"type": "found", "body": {"value": value + "1"}})


class Relay(Served):
    def test_the_reply_of_another_node_reaches_its_client(self):
        self.protocol = str(self.folder / "last.py")
        (self.folder / "last.py").write_text(LAST_REPLIES)
        for number in (1, 2, 3):
            self.start(nodes=3, number=number)
        for number, peer in ((1, 3), (2, 3), (3, 1), (3, 2)):
            wait_until(lambda: self.metric(f'peer_connected{{peer="{peer}"}}', number) == 1)

        def put_and_get(i):
            self.ask("put", 1 + i % 3, key=f"k{i}", value=f"v{i}")
            return self.ask("get", 1 + i // 3 % 3, key=f"k{i}")["body"]["value"]
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            self.assertEqual(list(pool.map(put_and_get, range(36))), [f"v{i}" for i in range(36)])


if __name__ == "__main__":
    main()
