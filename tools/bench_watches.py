#!/usr/bin/env python3
"""Measure a real node's memory with 10 000 watches, and with two stalled watchers under heavy writes.
Each is measured beside a node that takes the same writes unwatched. Called by `./lockstep bench watches`.

Exit codes: 0, 64 usage, 70 a program failed, 130 interrupted.
"""

import argparse
import base64
import contextlib
import http.client
import json
import os
import pathlib
import socket
import struct
import sys
import tempfile
from collections.abc import Callable, Iterator
from typing import Any

sys.dont_write_bytecode = True

from bench_files import MEBIBYTE, Trouble, free_ports, listens, peak_mebibytes, started, until  # noqa: E402

SOCKETS, WATCHES_EACH = 100, 100
WANTED_MIB = 50
FLOOD_VALUE_BYTES, FLOOD_KEYS = 64 << 10, 16
PATIENCE = 30  # seconds

Figures = dict[str, Any]


class Node:
    """The API of a cluster of one, over one connection."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.connection = http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)

    def ask(self, method: str, target: str, body: bytes | None = None) -> tuple[int, bytes]:
        self.connection.request(method, target, body)
        answer = self.connection.getresponse()
        return answer.status, answer.read()

    def write(self, method: str, target: str, body: bytes) -> None:
        status, said = self.ask(method, target, body)
        if status != 200:
            raise Trouble(f"{method} {target} was answered {status} {said[:200]!r}; check the free disk space")


class Stream:
    """An answer without an end, of which nothing is read unasked."""

    def __init__(self, port: int, target: str, headers: str = "", status: bytes = b"200") -> None:
        version = "1.1" if headers else "1.0"  # which knows no chunks
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE)
        self.socket.sendall(f"GET {target} HTTP/{version}\r\nHost: 127.0.0.1:{port}\r\n{headers}\r\n".encode())
        self.file = self.socket.makefile("rb")
        first = self.file.readline()
        if first.split()[1:2] != [status]:
            raise Trouble(f"GET {target} was answered {first!r}; rebuild lockstepd")
        while self.file.readline().strip():
            pass

    def close(self) -> None:
        self.file.close()
        self.socket.close()

    def events(self) -> Iterator[Figures]:
        """Server-sent ones; each has one line of data."""
        for line in self.file:
            if line.startswith(b"data:") and line.endswith(b"\n"):
                yield json.loads(line[5:])


class WebSocket(Stream):
    """RFC 6455, as far as a node uses it."""

    def __init__(self, port: int) -> None:
        key = base64.b64encode(os.urandom(16)).decode()
        super().__init__(port, "/v1/watch", "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                         f"Sec-WebSocket-Key: {key}\r\n", b"101")

    def send(self, opcode: int, payload: bytes) -> None:
        """Up to 125 bytes; a mask of zeros leaves them as they are."""
        self.socket.sendall(bytes([0x80 | opcode, 0x80 | len(payload), 0, 0, 0, 0]) + payload)

    def watch(self, name: str, kind: str, key: str) -> None:
        self.send(1, json.dumps({"watch": name, kind: key}).encode())

    def take(self, count: int) -> bytes:
        taken = self.file.read(count)
        if len(taken) < count:
            raise EOFError
        return taken

    def events(self) -> Iterator[Figures]:
        message = b""
        with contextlib.suppress(EOFError):  # the end of the connection is that of its events
            while (head := self.take(2))[0] & 15 != 8:
                size = head[1] & 127
                if size >= 126:
                    size, = struct.unpack(">H", self.take(2)) if size == 126 else struct.unpack(">Q", self.take(8))
                payload = self.take(size)
                if head[0] & 15 == 9:
                    self.send(10, payload)
                elif head[0] & 15 < 8:
                    message += payload
                    if head[0] & 0x80:
                        yield json.loads(message)
                        message = b""


def next_of(stream: Stream, kind: str, count: int) -> list[Figures]:
    found: list[Figures] = []
    for event in stream.events():
        if event["event"] == kind:
            found.append(event)
        elif event["event"] != "progress":
            raise Trouble(f"a watch sent {event} instead of {kind}; run ./lockstep test node")
        if len(found) == count:
            return found
    raise Trouble(f"a connection ended after {len(found)} of {count} {kind} events; run ./lockstep test node")


def many(node: Node, watched: bool, held: contextlib.ExitStack) -> Figures:
    """Every other watch is of a prefix; each has one key of its own."""
    keys = [[f"many/{one:03}/{n:03}" for n in range(WATCHES_EACH)] for one in range(SOCKETS)]
    sockets = []
    for own in keys if watched else []:
        sockets.append(held.enter_context(contextlib.closing(WebSocket(node.port))))
        for n, key in enumerate(own):
            sockets[-1].watch(key, "prefix" if n % 2 else "key", key)
        next_of(sockets[-1], "watching", len(own))
    for own in keys:
        puts = [{"put": key, "value": key} for key in own]
        node.write("POST", "/v1/kv:transaction", json.dumps({"then": puts}).encode())
    told = {event["watch"] for one in sockets for event in next_of(one, "changes", WATCHES_EACH)
            if event["changes"] == [{"put": event["watch"], "value": event["watch"]}]}
    return {"watches": SOCKETS * WATCHES_EACH, "told": len(told)}


def is_dropped(stream: Stream, writes: int) -> bool:
    """Whether what waits for it ends before the last write."""
    try:
        for event in stream.events():
            writes -= event["event"] == "changes"
            if writes == 0 or event["event"] in ("too_old", "ended"):
                break
    except ConnectionError:
        return True
    return writes > 0


def flood(mebibytes: int) -> Callable[[Node, bool, contextlib.ExitStack], Figures]:
    def load(node: Node, watched: bool, held: contextlib.ExitStack) -> Figures:
        deaf: list[Stream] = []
        if watched:
            web = held.enter_context(contextlib.closing(WebSocket(node.port)))
            web.watch("deaf", "prefix", "flood/")
            deaf = [web, held.enter_context(contextlib.closing(Stream(node.port, "/v1/kv?prefix=flood/&watch")))]
        for stream in deaf:
            next_of(stream, "watching", 1)
        writes = mebibytes * MEBIBYTE // FLOOD_VALUE_BYTES
        for n in range(writes):
            node.write("PUT", f"/v1/kv/flood/{n % FLOOD_KEYS}", b"x" * FLOOD_VALUE_BYTES)
        return {"written_mib": mebibytes, "deaf": len(deaf), "dropped": sum(is_dropped(one, writes) for one in deaf)}
    return load


def on_a_node(load: Callable[[Node, bool, contextlib.ExitStack], Figures], watched: bool,
              build: pathlib.Path) -> Figures:
    peer, api = free_ports(2)
    env = {name: value for name, value in os.environ.items() if not name.startswith("LOCKSTEP_")}
    with contextlib.ExitStack() as held:
        folder = pathlib.Path(held.enter_context(tempfile.TemporaryDirectory(prefix="lockstep-bench-")))
        words = [build / "lockstepd", "--id", "1", "--members", f"1=127.0.0.1:{peer}/127.0.0.1:{api}", "--data",
                 folder / "data"]
        process = held.enter_context(started(words, folder / "log", env))
        node = Node(api)
        held.callback(node.connection.close)
        until("the node lists keys", lambda: listens(api) and node.ask("GET", "/v1/kv")[0] == 200)
        figures = {**load(node, watched, held), "mib": peak_mebibytes(process)}
    return figures


def measure(flags: argparse.Namespace) -> dict[str, Figures]:
    result = {}
    for name, load in (("many", many), ("flood", flood(flags.flood_mib))):
        result[name] = on_a_node(load, True, flags.build)
        result[name]["unwatched_mib"] = on_a_node(load, False, flags.build)["mib"]
    return result


def table(result: dict[str, Figures]) -> str:
    def lines(title: str, figures: Figures, part: int, whole: int, what: str) -> str:
        more = figures["mib"] - figures["unwatched_mib"]
        return (f"{title}\n  peak memory {figures['mib']:.1f} MiB, without watches {figures['unwatched_mib']:.1f}: "
                f"{more:+.1f}, target below {WANTED_MIB}{'' if more < WANTED_MIB else '  MISSED'}\n"
                f"  {part} of {whole} {what}{'' if part == whole else '  MISSED'}")
    first, second = result["many"], result["flood"]
    return "\n".join([
        lines(f"{first['watches']} watches over {SOCKETS} WebSockets", first, first["told"], first["watches"],
              "got their change"),
        lines(f"a WebSocket and a stream of events that nobody reads, under {second['written_mib']} MiB of writes",
              second, second["dropped"], second["deaf"], "were dropped")])


def main() -> int:
    parser = argparse.ArgumentParser(prog="lockstep bench watches", description=(__doc__ or "").splitlines()[0])
    parser.add_argument("--json", action="store_true", help="print one JSON object")
    parser.add_argument("--flood-mib", type=int, default=512, help="MiB to write while two watchers do not read")
    parser.add_argument("--build", type=pathlib.Path, default=pathlib.Path(__file__).resolve().parent.parent / "build",
                        help="the folder that contains lockstepd")
    try:
        flags = parser.parse_args()
    except SystemExit as end:
        return 64 if end.code else 0
    if flags.flood_mib < 2 * WANTED_MIB:
        print(f"lockstep bench watches: --flood-mib must be at least {2 * WANTED_MIB} to detect unbounded buffering",
              file=sys.stderr)
        return 64
    try:
        result = measure(flags)
    except (Trouble, OSError, http.client.HTTPException) as error:
        print(f"lockstep bench watches: {error}", file=sys.stderr)
        return 70
    except KeyboardInterrupt:
        return 130
    print(json.dumps(result) if flags.json else table(result))
    return 0


if __name__ == "__main__":
    sys.exit(main())
