"""A Lockstep client for ZooKeeper (docs/reference/program_clients.md) with put and get. Each key is a znode.

It keeps a session with each server. After an error or a timeout, it opens a new one.
"""
import json
import socket
import struct
import sys
from io import BufferedRWPair
from typing import Any

Fields = dict[str, Any]
CREATE, GET_DATA, SET_DATA = 1, 4, 5
NO_NODE, NODE_EXISTS = -101, -110
sessions: dict[str, BufferedRWPair] = {}


def sized(data: bytes) -> bytes:
    return struct.pack(">i", len(data)) + data


def exchange(stream: BufferedRWPair, request: bytes) -> bytes:
    stream.write(sized(request))
    stream.flush()
    size = int.from_bytes(stream.read(4), "big")
    reply = stream.read(size)
    if not reply or len(reply) < size:
        raise ConnectionError("connection closed")
    return reply


def open_session(op: Fields) -> BufferedRWPair:
    server = socket.socket()
    server.settimeout(op["timeout"])
    server.connect((op["host"], op["port"]))
    stream = server.makefile("rwb")
    exchange(stream, struct.pack(">iqiq", 0, 0, 10_000, 0) + sized(bytes(16)))
    return stream


def call(op: Fields, kind: int, arguments: bytes, expected_error: int) -> bytes | None:
    """Returns the reply's content, or None for the expected error."""
    path = sized(f"/{op['key']}".encode())
    reply = exchange(sessions[op["node"]], struct.pack(">ii", op["id"], kind) + path + arguments)
    number, _, error = struct.unpack_from(">iqi", reply)
    if number != op["id"] or error not in (0, expected_error):
        raise ConnectionError(f"error {error} for request {number}")
    return None if error else reply[16:]


def attempt(op: Fields) -> str | None:
    if op["op"] == "get":
        data = call(op, GET_DATA, b"\0", NO_NODE)
        return None if data is None else data[4:4 + int.from_bytes(data[:4], "big")].decode()
    if op["op"] != "put":
        sys.exit(f"this client has no operation {op['op']}; use put and get")
    value, anyone = sized(op["value"].encode()), struct.pack(">ii", 1, 31) + sized(b"world") + sized(b"anyone")
    while call(op, SET_DATA, value + struct.pack(">i", -1), NO_NODE) is None:
        if call(op, CREATE, value + anyone + bytes(4), NODE_EXISTS) is not None:
            break
    return None


def perform(op: Fields) -> Fields:
    try:
        if op["node"] not in sessions:
            sessions[op["node"]] = open_session(op)
        return {"result": "ok", "value": attempt(op)}
    except OSError as error:
        was_sent = sessions.pop(op["node"], None) is not None
        return {"result": "unknown" if was_sent else "fail", "error": str(error)}


for line in sys.stdin:
    operation = json.loads(line)
    print(json.dumps({"id": operation["id"], **perform(operation)}), flush=True)
