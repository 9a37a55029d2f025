"""A Lockstep client for PostgreSQL (docs/reference/program_clients.md).

It speaks the simple query protocol as the user postgres without a password, and needs the table
store (key text PRIMARY KEY, value text). A transaction has the server's default isolation level. The client closes its
connection after every error, except after a conflict between transactions.
"""
import json
import socket
import struct
import sys
import time
from typing import Any

Fields = dict[str, Any]
PROTOCOL_3 = 196608
CONFLICTS = (b"C40001", b"C40P01")  # the error codes of a serialization failure and of a deadlock


class ServerError(Exception):
    """An error reply."""


class Conflict(ServerError):
    """The server has aborted the transaction."""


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
        conflict = None
        while kind != b"Z":
            kind, size = struct.unpack("!ci", self.read(5))
            body = self.read(size - 4)
            if kind == b"E":
                fields = body.split(b"\0")
                messages = [field[1:].decode() for field in fields if field.startswith(b"M")]
                if not any(code in fields for code in CONFLICTS):
                    raise ServerError(*messages)
                conflict = Conflict(*messages)
            if kind == b"D":
                rows.append(body[6:].decode())
        if conflict:
            raise conflict
        return rows

    def query(self, statement: str) -> list[str]:
        return self.call(b"Q", statement.encode() + b"\0")


def quoted(text: str) -> str:
    return "'" + text.replace("'", "''") + "'"


def statement_of(op: Fields, has_lists: bool) -> str:
    key = quoted(op["key"])
    if op["op"] == "get":
        return f"SELECT value FROM store WHERE key = {key}"
    if op["op"] == "delete":
        return f"DELETE FROM store WHERE key = {key}"
    value = quoted(op["value"] + (" " if has_lists else ""))
    insert = f"INSERT INTO store VALUES ({key}, {value}) ON CONFLICT (key) DO"
    if op["op"] != "cas":
        new = {"put": value, "append": f"store.value || {value}"}[op["op"]]
        return f"{insert} UPDATE SET value = {new}"
    if op["expected"] is None:
        return f"{insert} NOTHING RETURNING key"
    return f"UPDATE store SET value = {value} WHERE key = {key} AND value = {quoted(op['expected'])} RETURNING key"


def value_in(rows: list[str], has_lists: bool) -> str | list[str] | None:
    if not rows:
        return None
    return rows[0].split() if has_lists else rows[0]


def begin_transaction(connection: Connection, steps: list[Fields], has_lists: bool) -> Fields:
    connection.query("BEGIN")
    found = []
    try:
        for step in steps:
            rows = connection.query(statement_of(step, has_lists))
            if step["op"] == "get":
                found.append(value_in(rows, has_lists))
    except Conflict:
        connection.query("ROLLBACK")
        raise
    return {"result": "ok", "value": found}


def perform(op: Fields, connections: dict[tuple[str, int], Connection]) -> Fields:
    address, deadline = (op["host"], op["port"]), time.monotonic() + op["timeout"]
    may_have_effect, has_lists = False, op["type"] == "list"
    try:
        if address not in connections:
            connections[address] = Connection(address, deadline)
        connection = connections[address]
        connection.deadline = deadline
        if op["op"] == "transact":
            result = begin_transaction(connection, op["steps"], has_lists)
            may_have_effect = True
            connection.query("COMMIT")
            return result
        may_have_effect = op["op"] != "get"
        rows = connection.query(statement_of(op, has_lists))
    except Conflict as error:
        return {"result": "fail", "error": str(error)}
    except (OSError, ServerError) as error:
        connections.clear()
        return {"result": "unknown" if may_have_effect else "fail", "error": str(error)}
    return {"result": "ok", "value": value_in(rows, has_lists), "swapped": bool(rows)}


def main() -> None:
    connections: dict[tuple[str, int], Connection] = {}
    for line in sys.stdin:
        op = json.loads(line)
        sys.stdout.write(json.dumps({"id": op["id"], **perform(op, connections)}) + "\n")
        sys.stdout.flush()


if __name__ == "__main__":
    main()
