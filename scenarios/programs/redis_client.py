"""A Lockstep client for Redis (docs/reference/program_clients.md). It closes its connections after every error.

Usage: redis_client.py [--sentinel NAME] [--wait REPLICAS] [--set users]
  --sentinel NAME  Each node's port is a Sentinel. Ask it for the primary NAME before each operation.
  --wait REPLICAS  Count a write as acknowledged only when this many replicas have it.
  --set users      The workload's set is the list of users, which is saved after each change.
"""
import json
import socket
import sys
import time
from typing import Any

Fields = dict[str, Any]

# Redis sends these errors instead of running a command.
REFUSALS = ("READONLY", "LOADING", "MASTERDOWN", "NOREPLICAS", "MISCONF", "OOM", "BUSY", "CLUSTERDOWN", "MOVED")
CAS = "if redis.call('GET', KEYS[1]) ~= ARGV[2] then return 0 end redis.call('SET', KEYS[1], ARGV[1]) return 1"


class RedisError(Exception):
    """An error reply."""


class Connection:
    def __init__(self, address: tuple[str, int], deadline: float) -> None:
        self.socket = socket.socket()
        self.limit(deadline)
        self.socket.connect(address)
        self.replies = self.socket.makefile("rb")

    def limit(self, deadline: float) -> None:
        self.socket.settimeout(max(deadline - time.monotonic(), 0.001))

    def call(self, *words: str) -> Any:
        parts = [word.encode() for word in words]
        self.socket.sendall(b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(one), one) for one in parts))
        return self.reply()

    def reply(self) -> Any:
        line = self.replies.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("connection closed")
        kind, text = line[:1], line[1:-2].decode()
        if kind == b"-":
            raise RedisError(text)
        if kind == b"+":
            return text
        number = int(text)
        if kind == b":":
            return number
        if number < 0:
            return None
        if kind == b"*":
            return [self.reply() for _ in range(number)]
        data = self.replies.read(number + 2)
        if len(data) < number + 2:
            raise ConnectionError("connection closed")
        return data[:-2].decode(errors="replace")


def command_of(op: Fields) -> list[str]:
    if op["op"] == "get":
        return ["SMEMBERS" if op["type"] == "set" else "GET", op["key"]]
    if op["op"] == "delete":
        return ["DEL", op["key"]]
    if op["op"] != "cas":
        return [{"put": "SET", "add": "SADD", "append": "APPEND"}[op["op"]], op["key"], op["value"]]
    if op["expected"] is None:
        return ["SETNX", op["key"], op["value"]]
    return ["EVAL", CAS, "1", op["key"], op["value"], op["expected"]]


class Client:
    def __init__(self, primary_name: str | None, replicas: str | None, has_users: bool) -> None:
        self.has_users = has_users
        self.primary_name, self.replicas = primary_name, replicas
        self.connections: dict[tuple[str, int], Connection] = {}
        self.deadline = 0.0
        self.may_have_effect = False

    def call(self, address: tuple[str, int], *words: str) -> Any:
        self.connect(address).limit(self.deadline)
        return self.connections[address].call(*words)

    def connect(self, address: tuple[str, int]) -> Connection:
        if address not in self.connections:
            self.connections[address] = Connection(address, self.deadline)
        return self.connections[address]

    def server_for(self, op: Fields) -> tuple[str, int]:
        address = (op["host"], op["port"])
        if not self.primary_name:
            return address
        found = self.call(address, "SENTINEL", "get-master-addr-by-name", self.primary_name)
        if not isinstance(found, list):
            raise RedisError(f"the Sentinel does not monitor {self.primary_name}")
        address = (found[0], int(found[1]))
        # A replica refuses writes, but would answer a read with old data.
        if op["op"] == "get" and self.call(address, "ROLE")[0] != "master":
            raise RedisError("the Sentinel named a replica")
        return address

    def attempt(self, op: Fields) -> Fields:
        address = self.server_for(op)
        self.connect(address)
        self.may_have_effect = op["op"] != "get"
        if self.has_users and op["op"] == "get":
            return {"value": [user for user in self.call(address, "ACL", "USERS") if user != "default"]}
        if self.has_users:
            self.call(address, "ACL", "SETUSER", op["value"])
            return {"value": self.call(address, "ACL", "SAVE")}
        try:
            reply = self.call(address, *command_of(op))
        except RedisError as error:
            self.may_have_effect &= not str(error).startswith(REFUSALS)
            raise
        if self.replicas and self.may_have_effect:
            self.call(address, "WAIT", self.replicas, "0")
        return {"value": reply} if op["op"] == "get" else {"swapped": reply == 1}

    def perform(self, op: Fields) -> Fields:
        self.deadline, self.may_have_effect = time.monotonic() + op["timeout"], False
        try:
            return {"result": "ok", **self.attempt(op)}
        except (OSError, RedisError) as error:
            self.connections.clear()
            return {"result": "unknown" if self.may_have_effect else "fail", "error": str(error)}


def main() -> None:
    options = dict(zip(sys.argv[1::2], sys.argv[2::2]))
    if len(sys.argv) % 2 == 0 or options.keys() - {"--sentinel", "--wait", "--set"}:
        sys.exit("usage: redis_client.py [--sentinel NAME] [--wait REPLICAS] [--set users]")
    client = Client(options.get("--sentinel"), options.get("--wait"), options.get("--set") == "users")
    for line in sys.stdin:
        op = json.loads(line)
        sys.stdout.write(json.dumps({"id": op["id"], **client.perform(op)}) + "\n")
        sys.stdout.flush()


if __name__ == "__main__":
    main()
