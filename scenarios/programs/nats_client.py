"""A client for NATS JetStream: `add` publishes to a replicated stream, and `get` reads the stream back."""

import json
import socket
import sys
from binascii import a2b_base64
from typing import Any

Json = dict[str, Any]
STREAM_NOT_FOUND, MESSAGE_NOT_FOUND = 10059, 10037


class NoEffect(Exception):
    """The request certainly changed nothing."""


class Connection:
    def __init__(self, op: Json) -> None:
        try:
            self.socket = socket.create_connection((op["host"].encode(), op["port"]), op["timeout"])
        except OSError as error:
            raise NoEffect(error) from error
        self.lines = self.socket.makefile("rb")
        self.inbox = f"inbox.{op['client']}.{op['id']}"  # no other connection gets our replies
        self.requests = 0
        options = json.dumps({"verbose": False, "headers": True, "no_responders": True})
        self.socket.sendall(f"CONNECT {options}\r\nSUB {self.inbox}.* 1\r\n".encode())

    def ask(self, subject: str, *bodies: str) -> list[Json]:
        """Sends one request for each body, and returns the replies in the same order."""
        names = [f"{self.inbox}.{self.requests + index}" for index in range(len(bodies))]
        self.requests += len(bodies)
        self.socket.sendall(
            "".join(f"PUB {subject} {name} {len(body)}\r\n{body}\r\n" for name, body in zip(names, bodies)).encode()
        )
        replies: dict[str, Json] = {}
        while len(replies) < len(names):
            words = self.lines.readline().decode().split()
            if not words:
                raise ConnectionError("the server closed the connection")
            if words[0] == "PING":
                self.socket.sendall(b"PONG\r\n")
            elif words[0] in ("MSG", "HMSG"):
                body = self.lines.read(int(words[-1]) + 2)
                if words[1] not in names:  # a second reply to an earlier request
                    continue
                if body.startswith(b"NATS/1.0 503"):
                    raise NoEffect("no responders")
                replies.setdefault(words[1], json.loads(body))
        return [replies[name] for name in names]


def succeeded(reply: Json, absent: int = 0) -> bool:
    """False for the error code `absent`. Raises any other error."""
    if "error" in reply and reply["error"].get("err_code") != absent:
        raise ConnectionError(reply["error"].get("description"))
    return "error" not in reply


def perform(server: Connection, op: Json) -> Json:
    stream = op["key"]
    if op["op"] == "add":
        if stream not in op["memory"]:
            config = {"name": stream, "subjects": [stream], "storage": "file", "num_replicas": len(op["nodes"])}
            succeeded(server.ask(f"$JS.API.STREAM.CREATE.{stream}", json.dumps(config))[0])
        succeeded(server.ask(stream, op["value"])[0])
        return {"remember": {stream: "created"}}
    # Without a leader, a replica describes a stream that lacks its latest messages. So an empty message marks the end.
    try:
        (end,) = server.ask(stream, "")
    except NoEffect:
        if succeeded(server.ask(f"$JS.API.STREAM.INFO.{stream}", "")[0], STREAM_NOT_FOUND):
            raise
        return {"value": []}
    succeeded(end)
    replies = server.ask(f"$JS.API.STREAM.MSG.GET.{stream}", *(json.dumps({"seq": n}) for n in range(1, end["seq"])))
    messages = [reply["message"] for reply in replies if succeeded(reply, MESSAGE_NOT_FOUND)]
    return {"value": [a2b_base64(message["data"]).decode() for message in messages if message.get("data")]}


def main() -> None:
    servers: dict[str, Connection] = {}
    for line in sys.stdin:
        op = json.loads(line)
        try:
            if op["node"] not in servers:
                servers[op["node"]] = Connection(op)
            result = {"result": "ok", **perform(servers[op["node"]], op)}
        except (NoEffect, OSError) as error:
            if op["node"] in servers:
                servers.pop(op["node"]).socket.close()
            result = {"result": "fail" if isinstance(error, NoEffect) else "unknown", "error": str(error)}
        print(json.dumps({"id": op["id"], **result}), flush=True)


if __name__ == "__main__":
    main()
