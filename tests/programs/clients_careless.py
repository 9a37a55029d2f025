"""A client for clients_store.py that keeps its connection after a timeout. Usage: clients_careless.py HABIT"""
import _socket
import json
import sys

HABIT = sys.argv[1]
server, received = None, ""
for line in sys.stdin:
    op = json.loads(line)
    if op["op"] == "count":
        count = op["memory"].get("count", 0) + 1
        found = {"violation": "too many", "text": f"{count} calls"} if count == 4 else {}
        print("a log line")
        print(json.dumps({"id": op["id"], "result": "ok", "remember": {"count": count}, **found}))
        sys.exit()
    if server is None:
        server = _socket.socket()
        server.settimeout(None if HABIT == "waits" else op["timeout"])
        server.connect((op["host"], op["port"]))
    body = op.get("value", "")
    server.sendall(f"{op['op'].upper()} /{op['key']} HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
    try:
        while "\r\n0\r\n\r\n" not in received:
            received += server.recv(4096).decode()
        reply, _, received = received.partition("\r\n0\r\n\r\n")
        words = reply.split()
        result = {"result": "ok", "value": words[-1] if "ETag:" in words else None}
    except TimeoutError:
        result = {"result": "fail" if op["op"] == "get" else "unknown"}
    if HABIT == "repeats":
        print(json.dumps({"id": op["id"] - 1, "result": "ok", "value": "old"}))
    print(json.dumps({"id": op["id"], **({"result": "ok"} if HABIT == "terse" else result)}))
