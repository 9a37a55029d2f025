"""A Maelstrom node for every workload, correct or with one bug: node.py WORKLOAD [BUG].

A handler returns the fields of its reply. A handler that needs a service yields the request and gets the reply back.
"""

import json
import os
import select
import sys
import time

WORKLOAD, BUG = (sys.argv[1:] + [""])[:2]
STARTED = time.monotonic()


class Node:
    def __init__(self):
        self.name, self.peers, self.waiting, self.calls, self.memory = "", [], {}, 0, {}

    def send(self, dest, src=None, **body):
        print(json.dumps({"src": src or self.name, "dest": dest, "body": body}), flush=True)

    def init(self, body):
        self.name = body["node_id"]
        self.peers = [name for name in body["node_ids"] if name != self.name]

    def tick(self):
        """Called twice a second."""

    def update(self, key, change):
        """Applies `change` to a dictionary that all nodes share, and returns its result."""
        if BUG == "local" or (BUG, key) == ("local-commits", "committed"):
            return change(self.memory.setdefault(key, {}))
        service = BUG if BUG.endswith("-kv") else "lin-kv"
        while True:
            before = (yield service, {"type": "read", "key": key}).get("value", {})
            after = json.loads(json.dumps(before))
            result = change(after)
            request = {"type": "cas", "key": key, "from": before, "to": after, "create_if_not_exists": True}
            if BUG == "no-cas":
                request = {"type": "write", "key": key, "value": after}
            if after == before or (yield service, request)["type"] != "error":
                return result

    def serve(self, message):
        body = message["body"]
        age = time.monotonic() - STARTED
        if BUG == "hang" and self.name == "n1" and age > 1:
            return
        if BUG == "recovering" and 5 < age < 13:
            return self.send(message["src"], type="error", code=11, in_reply_to=body["msg_id"])
        result = getattr(self, "append" if body["type"] == "send" else body["type"])(body)
        if hasattr(result, "send"):
            result = yield from result
        if "msg_id" in body:
            self.send(message["src"], **{"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **(result or {})})

    def receive(self, message):
        body = message["body"]
        try:
            if "in_reply_to" in body:
                task = self.waiting.pop(body["in_reply_to"])
                dest, request = task.send(body)
            else:
                task = self.serve(message)
                dest, request = next(task)
        except StopIteration:
            return
        self.calls += 1
        self.waiting[self.calls] = task
        self.send(dest, msg_id=self.calls, **request)

    def run(self):
        rest, next_tick = b"", time.monotonic() + 0.5
        while True:
            if select.select([0], [], [], max(0, next_tick - time.monotonic()))[0]:
                *lines, rest = (rest + (os.read(0, 65536) or sys.exit())).split(b"\n")
                for line in lines:
                    self.receive(json.loads(line))
            else:
                self.tick()
                next_tick += 0.5


class Echo(Node):
    def echo(self, body):
        return {"echo": body["echo"].upper() if BUG == "shout" else body["echo"]}


class UniqueIds(Node):
    count = 0

    def generate(self, body):
        self.count += 1
        if BUG == "refuse" or (BUG == "flaky" and self.count % 2):
            return {"type": "error", "code": 11}
        if BUG == "counter":
            return {"id": [self.name, self.count]}
        return {"id": 2 ** 100 + (yield "lin-tso", {"type": "ts"})["ts"]}


class GrowingSet(Node):
    values = set()

    def topology(self, body):
        self.peers = body["topology"][self.name]

    def add(self, body):
        if BUG == "toggle":
            self.values ^= {body.get("element", body.get("message"))}
            return None
        self.gossip({"values": [body.get("element", body.get("message"))], "sender": None})
        if BUG == "forget" and body["element"] == 0:
            return {"type": "error", "code": 13}

    broadcast = add

    def gossip(self, body):
        new = sorted(set(body["values"]) - self.values)
        self.values.update(new)
        for peer in self.peers:
            if new and peer != body["sender"]:
                self.send(peer, type="gossip", values=new, sender=self.name)

    def tick(self):
        for peer in self.peers if BUG != "no-retry" else []:
            self.send(peer, type="gossip", values=sorted(self.values), sender=self.name)

    def read(self, body):
        values = list(range(100)) if BUG == "guess" else sorted(self.values)
        if BUG == "forget":
            self.values.discard(0)
        return {"messages" if WORKLOAD == "broadcast" else "value": values}


class Counter(Node):
    def add(self, body):
        delta = abs(body["delta"]) if BUG == "unsigned" else body["delta"]
        yield from self.update("counter", lambda state: state.update(sum=state.get("sum", 0) + delta))
        if BUG in ("unsure", "deny") and delta % 2:
            return {"type": "error", "code": 13 if BUG == "unsure" else 14}

    def read(self, body):
        return self.update("counter", lambda state: {"value": state.get("sum", 0)})


class LinKv(Node):
    def receive(self, message):
        if BUG == "forward" and self.name not in ("", "n0"):
            self.send("n0", src=message["src"], **message["body"])
        else:
            super().receive(message)

    def read(self, body):
        if BUG == "not-found" and body["type"] == "read":
            return {"type": "error", "code": 20}
        reply = yield BUG if BUG.endswith("-kv") else "lin-kv", {k: v for k, v in body.items() if k != "msg_id"}
        if BUG == "mismatch-as-absent" and reply.get("code") == 22:
            reply["code"] = 20
        return {k: v for k, v in reply.items() if k != "in_reply_to"}

    write = cas = read


class Kafka(Node):
    def append(self, body):
        def change(state):
            log = state.setdefault("log", [])
            for _ in range(2 if BUG == "twice" else 1):
                log.append([10 * len(log), body["msg"]])
            return {"offset": log[-1][0]}
        return self.update(body["key"], change)

    def poll(self, body):
        part = {"skip": slice(0, None, 2), "empty": slice(0)}.get(BUG, slice(3))
        if BUG == "unreadable" and "1" in body["offsets"]:
            return {"type": "error", "code": 13}
        if BUG == "blind-node" and self.name == "n1":
            part = slice(0)
        messages = {}
        for key, start in body["offsets"].items():
            log = yield from self.update(key, lambda state: state.get("log", []))
            messages[key] = [pair for pair in log if pair[0] >= start or BUG == "from-start"][part]
        return {"msgs": messages}

    def commit_offsets(self, body):
        return self.update("committed", lambda state: state.update({} if BUG == "forget" else body["offsets"]))

    def list_committed_offsets(self, body):
        state = yield from self.update("committed", dict)
        return {"offsets": {key: state.get(key, 0) + (1000 if BUG == "ahead" else 0) for key in body["keys"]}}


class Transactions(Node):
    @staticmethod
    def apply(state, function, key, value):
        if function == "r":
            return ["append" if BUG == "relabel" else "r", key, state.get(str(key))]
        state[str(key)] = state.get(str(key), []) + [value] if function == "append" else value
        return [function, key, value]

    def txn(self, body):
        done = []
        for part in [[one] for one in body["txn"]] if BUG == "interleave" else [body["txn"]]:
            done += yield from self.update("all", lambda state: [self.apply(state, *one) for one in part])
        return {"type": "error", "code": 30} if BUG == "deny" and len(done) == 2 else {"txn": done}


{"echo": Echo, "unique-ids": UniqueIds, "broadcast": GrowingSet, "g-set": GrowingSet, "g-counter": Counter,
 "pn-counter": Counter, "lin-kv": LinKv, "kafka": Kafka, "txn-rw-register": Transactions,
 "txn-list-append": Transactions}[WORKLOAD]().run()
