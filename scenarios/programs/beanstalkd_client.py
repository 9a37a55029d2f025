"""A Lockstep client for beanstalkd (docs/reference/program_clients.md). It closes its connections after every error.

Each key is a tube with a connection of its own. A dequeue reserves a job and deletes it.
"""
import json
import socket
import sys
import time
from typing import Any

Fields = dict[str, Any]
SECONDS_TO_RUN = 3  # after which the server offers a reserved job again


class Tube:
    def __init__(self, address: tuple[str, int], name: str, deadline: float) -> None:
        self.deadline = deadline
        self.socket = socket.socket()
        self.limit()
        self.socket.connect(address)
        self.replies = self.socket.makefile("rb")
        self.call(f"use {name}", "USING")
        self.call(f"watch {name}", "WATCHING")

    def limit(self) -> None:
        self.socket.settimeout(max(self.deadline - time.monotonic(), 0.001))

    def read_job(self, size: int) -> str:
        self.limit()
        data = self.replies.read(size + 2)
        if len(data) < size + 2:
            raise ConnectionError("connection closed")
        return data[:size].decode(errors="replace")

    def call(self, command: str, *accepted: str) -> list[str]:
        self.limit()
        self.socket.sendall(f"{command}\r\n".encode())
        line = self.replies.readline()
        if not line.endswith(b"\r\n"):
            raise ConnectionError("connection closed")
        words = line.decode().split()
        if words[0] not in accepted:
            raise ConnectionError(words[0])
        return words


def perform(op: Fields, tubes: dict[tuple[str, str], Tube]) -> Fields:
    place, deadline = (op["node"], op["key"]), time.monotonic() + op["timeout"]
    may_have_effect, job = False, None
    try:
        if place not in tubes:
            tubes[place] = Tube((op["host"], op["port"]), op["key"], deadline)
        tube = tubes[place]
        tube.deadline = deadline
        if op["op"] == "enqueue":
            may_have_effect = True
            tube.call(f"put 0 0 {SECONDS_TO_RUN} {len(op['value'].encode())}\r\n{op['value']}", "INSERTED")
        elif (reply := tube.call("reserve-with-timeout 0", "RESERVED", "TIMED_OUT"))[0] == "RESERVED":
            job = tube.read_job(int(reply[2]))
            may_have_effect = True
            tube.call(f"delete {reply[1]}", "DELETED")
    except OSError as error:
        tubes.clear()
        return {"result": "unknown" if may_have_effect else "fail", "value": job, "error": str(error)}
    return {"result": "ok", "value": job}


def main() -> None:
    tubes: dict[tuple[str, str], Tube] = {}
    for line in sys.stdin:
        op = json.loads(line)
        sys.stdout.write(json.dumps({"id": op["id"], **perform(op, tubes)}) + "\n")
        sys.stdout.flush()


if __name__ == "__main__":
    main()
