"""A Lockstep client for the services beside lockstepd's store (docs/reference/program_clients.md).

Each key is a set, which lives in one of three services: the message log, the election's guarded values or the
calendar. The operation `fetch` makes a member fetch another member's file, and compares the file's content.
"""
from __future__ import annotations

import json
import socket
import sys
import time

TYPE_CHECKING = False  # importing `typing` would slow down every start
if TYPE_CHECKING:
    from typing import Any

AGENDA_PORT_OFFSET = 1700
FILES_PER_NODE, LINES_PER_FILE = 4, 20000  # as in the scenario's `prepare`


class Failed(Exception):
    """The operation had no effect."""


class Client:
    def __init__(self) -> None:
        self.op: dict[str, Any] = {}
        self.deadline = 0.0
        self.session = ""

    def http(self, method: str, path: str, body: str = "", offset: int = 0) -> tuple[int, bytes]:
        address = (self.op["host"], self.op["port"] + offset)
        for _ in range(3):
            with socket.socket() as server:
                server.settimeout(max(self.deadline - time.monotonic(), 0.001))
                if server.connect_ex(address) != 0:
                    raise Failed("no connection")
                token = f"Authorization: Bearer {self.session}\r\n" if offset and self.session else ""
                server.sendall(f"{method} {path} HTTP/1.0\r\nHost: {address[0]}\r\n{token}"
                               f"Content-Length: {len(body)}\r\n\r\n{body}".encode())
                server.settimeout(max(self.deadline - time.monotonic(), 0.001))
                head, _, content = server.makefile("rb").read().partition(b"\r\n\r\n")
            headers = dict(line.lower().partition(": ")[::2] for line in head.decode().split("\r\n"))
            if not head or len(content) < int(headers.get("content-length", 0)):
                raise ConnectionError("connection closed")
            status = int(head.split()[1])
            if status != 307:
                return status, content
            host, port = headers["location"].split("/")[2].split(":")
            address = (host, int(port))
        raise Failed("too many redirects")

    def call(self, method: str, path: str, body: str = "", offset: int = 0) -> Any:
        status, content = self.http(method, path, body, offset)
        if status >= 300:
            # The calendar's 503 leaves the outcome open.
            raise (Failed if status == 503 and not offset else ConnectionError)(f"{status} {content[:100].decode()}")
        return json.loads(content)

    def messages(self, value: str | None) -> list[str]:
        if value:
            self.call("POST", "/v1/messages", f"{self.op['key']} {value}")
            return []
        texts = [one["text"].split() for one in self.call("GET", "/v1/messages?last=1000")["messages"]]
        return [text for key, text in texts if key == self.op["key"]]

    def guarded(self, value: str | None) -> list[str]:
        if value:
            self.call("POST", f"/v1/guarded/{self.op['key']}-{value.encode().hex()}", value)
            return []
        page = self.call("GET", f"/v1/guarded?prefix={self.op['key']}-&limit=1000&consistency=linearizable")
        return [one["value"] for one in page["values"]]

    def calendar(self, value: str | None) -> list[str]:
        if not self.session:
            account = json.dumps({"name": "ana", "password": "an example"})
            self.http("POST", "/users", account, AGENDA_PORT_OFFSET)  # another client may have done it
            self.session = self.call("POST", "/sessions", account, AGENDA_PORT_OFFSET)["token"]
        if value:
            event = {"title": f"{self.op['key']} {value}", "start": "2030-01-04T09:30", "zone": "UTC"}
            self.call("POST", "/events", json.dumps(event), AGENDA_PORT_OFFSET)
            return []
        events = self.call("GET", "/events?from=2030-01-01&to=2030-02-01", "", AGENDA_PORT_OFFSET)["events"]
        return [text for key, text in (one["title"].split() for one in events) if key == self.op["key"]]

    def fetch(self) -> dict[str, Any]:
        owner, number = divmod(self.op["id"] % (len(self.op["nodes"]) * FILES_PER_NODE), FILES_PER_NODE)
        name, first = f"n{owner + 1}-{number}", (owner + 1) * 10 + number
        if self.call("POST", f"/v1/files/{name}/fetch")["outcome"] != "done":
            return {}
        status, content = self.http("GET", f"/v1/files/{name}")
        if status == 200 and content != b"".join(b"%d\n" % line for line in range(first, LINES_PER_FILE + 1)):
            return {"violation": "file differs", "text": f"{self.op['node']} serves a wrong copy of {name}"}
        return {"value": f"{name}: {status}"}

    def perform(self, op: dict[str, Any]) -> dict[str, Any]:
        self.op, self.deadline = op, time.monotonic() + op["timeout"]
        try:
            if op["op"] == "fetch":
                return {"result": "ok", **self.fetch()}
            service = (self.messages, self.guarded, self.calendar)[sum(op["key"].encode()) % 3]
            return {"result": "ok", "value": service(op["value"] if op["op"] == "add" else None)}
        except Failed as error:
            return {"result": "fail", "error": str(error)}
        except OSError as error:
            return {"result": "unknown", "error": str(error)}


def main() -> None:
    client = Client()
    for line in sys.stdin:
        op = json.loads(line)
        print(json.dumps({"id": op["id"], **client.perform(op)}), flush=True)


if __name__ == "__main__":
    main()
