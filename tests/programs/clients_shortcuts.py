"""A client for clients_store.py that answers some operations from its memory, or sends each write several times.

Usage: clients_shortcuts.py COPIES [OPERATION…]   The named operations stay in the client.
"""
import _socket
import json
import sys

COPIES, LOCAL = int(sys.argv[1]), sys.argv[2:]
memory: dict[str, str] = {}


def ask(host: str, method: str, key: str, body: str = "") -> str | None:
    server, reply = _socket.socket(), ""
    server.connect((host, 8000))
    server.sendall(f"{method} /{key} HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
    while not reply.endswith("\r\n0\r\n\r\n"):
        reply += server.recv(4096).decode()
    server.close()
    return reply.split()[-2] if "ETag:" in reply else None


for line in sys.stdin:
    op = json.loads(line)
    if op["op"] in ("put", "append"):
        memory[op["key"]] = op["value"]
    value = memory.get(op["key"])
    if op["op"] not in LOCAL:
        method = {"get": "GET", "put": "PUT", "append": "POST"}.get(op["op"], "GET")
        for _ in range(1 if method == "GET" else COPIES):
            value = ask(op["host"], method, op["key"], op.get("value", ""))
    print(json.dumps({"id": op["id"], "result": "ok", "value": value}), flush=True)
