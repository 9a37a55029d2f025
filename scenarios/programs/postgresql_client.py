"""A Lockstep client for PostgreSQL (docs/reference/program_clients.md). It closes its connection after every error.

It speaks the simple query protocol as the user postgres without a password, and needs the table
store (key text PRIMARY KEY, value text).
"""
import json
import socket
import struct
import sys
import time
from typing import Any

Fields = dict[str, Any]
PROTOCOL_3 = 196608


class ServerError(Exception):
    """An error reply."""


class Connection:
    def __init__(self, address: tuple[str, int], deadline: float) -> None:
        self.deadline = deadline
        self.socket = socket.socket()
        self.limit()
        self.socket.connect(address)
        self.replies = self.socket.makefile("rb")
        self.call(b"", struct.pack("!i", PROTOCOL_3) + b"user\0postgres\0\0")

    def limit(self) -> None:
        self.socket.settimeout(max(self.deadline - time.monotonic(), 0.001))

    def read(self, size: int) -> bytes:
        self.limit()
        data = self.replies.read(size)
        if len(data) < size:
            raise ConnectionError("connection closed")
        return data

    def call(self, kind: bytes, body: bytes) -> list[str]:
        """Sends one message, and returns the single column of each row in the reply."""
        self.limit()
        self.socket.sendall(kind + struct.pack("!i", len(body) + 4) + body)
        rows: list[str] = []
        while kind != b"Z":
            kind, size = struct.unpack("!ci", self.read(5))
            body = self.read(size - 4)
            if kind == b"E":
                raise ServerError(*(field[1:].decode() for field in body.split(b"\0") if field.startswith(b"M")))
            if kind == b"D":
                rows.append(body[6:].decode())
        return rows


def quoted(text: str) -> str:
    return "'" + text.replace("'", "''") + "'"


def statement_of(op: Fields) -> str:
    key = quoted(op["key"])
    if op["op"] == "get":
        return f"SELECT value FROM store WHERE key = {key}"
    if op["op"] == "delete":
        return f"DELETE FROM store WHERE key = {key}"
    value = quoted(op["value"])
    insert = f"INSERT INTO store VALUES ({key}, {value}) ON CONFLICT (key) DO"
    if op["op"] != "cas":
        new = {"put": value, "append": f"store.value || {value}"}[op["op"]]
        return f"{insert} UPDATE SET value = {new}"
    if op["expected"] is None:
        return f"{insert} NOTHING RETURNING key"
    return f"UPDATE store SET value = {value} WHERE key = {key} AND value = {quoted(op['expected'])} RETURNING key"


def perform(op: Fields, connections: dict[tuple[str, int], Connection]) -> Fields:
    address, deadline = (op["host"], op["port"]), time.monotonic() + op["timeout"]
    may_have_effect = False
    try:
        if address not in connections:
            connections[address] = Connection(address, deadline)
        connections[address].deadline = deadline
        may_have_effect = op["op"] != "get"
        rows = connections[address].call(b"Q", statement_of(op).encode() + b"\0")
    except (OSError, ServerError) as error:
        connections.clear()
        return {"result": "unknown" if may_have_effect else "fail", "error": str(error)}
    return {"result": "ok", "value": rows[0] if rows else None, "swapped": bool(rows)}


def main() -> None:
    connections: dict[tuple[str, int], Connection] = {}
    for line in sys.stdin:
        op = json.loads(line)
        sys.stdout.write(json.dumps({"id": op["id"], **perform(op, connections)}) + "\n")
        sys.stdout.flush()


if __name__ == "__main__":
    main()
