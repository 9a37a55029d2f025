"""A Lockstep client for MariaDB (docs/reference/program_clients.md). It closes its connection after every error.

It offers `add` and `get` on sets, with one row for each element. It speaks the text protocol as the user root without a
password, and needs the table store.elements (name, value).
"""
import json
import socket
import struct
import sys
import time
from typing import Any

Fields = dict[str, Any]
PROTOCOL_41, SECURE_CONNECTION, UTF8, LARGEST_PACKET = 0x200, 0x8000, 45, 1 << 24
QUERY, OK, END, ERROR = b"\x03", b"\x00", b"\xfe", b"\xff"


class ServerError(Exception):
    """An error reply."""


class Connection:
    def __init__(self, address: tuple[str, int], deadline: float) -> None:
        self.deadline = deadline
        self.socket = socket.socket()
        self.limit()
        self.socket.connect(address)
        self.replies = self.socket.makefile("rb")
        self.receive()
        self.send(1, struct.pack("<IIB23x", PROTOCOL_41 | SECURE_CONNECTION, LARGEST_PACKET, UTF8) + b"root\0\0")
        if not self.receive().startswith(OK):
            raise ServerError("the server asks for a password")

    def limit(self) -> None:
        self.socket.settimeout(max(self.deadline - time.monotonic(), 0.001))

    def read(self, size: int) -> bytes:
        data = self.replies.read(size)
        if len(data) < size:
            raise ConnectionError("connection closed")
        return data

    def send(self, number: int, body: bytes) -> None:
        self.limit()
        self.socket.sendall(len(body).to_bytes(3, "little") + bytes([number]) + body)

    def receive(self) -> bytes:
        body = self.read(int.from_bytes(self.read(4)[:3], "little"))
        if body.startswith(ERROR):
            raise ServerError(body[3:].decode(errors="replace"))
        return body

    def query(self, statement: str) -> list[str]:
        """Returns the single column of each row. A value has at most 250 bytes, so one byte holds its length."""
        self.send(0, QUERY + statement.encode())
        if self.receive().startswith(OK):
            return []
        while not self.receive().startswith(END):
            continue  # the description of the column
        rows = []
        while not (row := self.receive()).startswith(END):
            rows.append(row[1:].decode())
        return rows


def statement_of(op: Fields) -> str:
    name = f"x'{op['key'].encode().hex()}'"
    return {"get": f"SELECT value FROM store.elements WHERE name = {name}",
            "add": f"INSERT INTO store.elements VALUES ({name}, x'{op.get('value', '').encode().hex()}')"}[op["op"]]


def perform(op: Fields, connections: dict[tuple[str, int], Connection]) -> Fields:
    address, deadline = (op["host"], op["port"]), time.monotonic() + op["timeout"]
    may_have_effect = False
    try:
        if address not in connections:
            connections[address] = Connection(address, deadline)
        connections[address].deadline = deadline
        may_have_effect = op["op"] != "get"
        return {"result": "ok", "value": connections[address].query(statement_of(op))}
    except (OSError, ServerError) as error:
        connections.pop(address, None)
        return {"result": "unknown" if may_have_effect else "fail", "error": str(error)}


def main() -> None:
    connections: dict[tuple[str, int], Connection] = {}
    for line in sys.stdin:
        op = json.loads(line)
        sys.stdout.write(json.dumps({"id": op["id"], **perform(op, connections)}) + "\n")
        sys.stdout.flush()


if __name__ == "__main__":
    main()
