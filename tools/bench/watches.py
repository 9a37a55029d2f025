"""Measure a real node's memory with 10 000 watches, and with two stalled watchers under heavy writes.
Each is measured beside a node that takes the same writes unwatched."""

import argparse
import base64
import contextlib
import json
import os
import pathlib
import socket
import struct
import tempfile
from collections.abc import Callable, Iterator
from typing import Any

from bench.cluster import MEBIBYTE, Caller, Cluster, ProgramError
from bench.command import Command

SOCKETS, WATCHES_EACH = 100, 100
WANTED_MIB = 50
FLOOD_VALUE_BYTES, FLOOD_KEYS = 64 << 10, 16
PATIENCE = 30  # seconds

Metrics = dict[str, Any]


class Stream:
    """An answer without an end, of which nothing is read unasked."""

    def __init__(self, port: int, target: str, headers: str = "", status: bytes = b"200") -> None:
        version = "1.1" if headers else "1.0"  # which knows no chunks
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE)
        self.socket.sendall(f"GET {target} HTTP/{version}\r\nHost: 127.0.0.1:{port}\r\n{headers}\r\n".encode())
        self.file = self.socket.makefile("rb")
        first = self.file.readline()
        if first.split()[1:2] != [status]:
            raise ProgramError(f"GET {target} was answered {first!r}; rebuild lockstepd")
        while self.file.readline().strip():
            pass

    def close(self) -> None:
        self.file.close()
        self.socket.close()

    def events(self) -> Iterator[Metrics]:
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

    def events(self) -> Iterator[Metrics]:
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


def next_of(stream: Stream, kind: str, count: int) -> list[Metrics]:
    found: list[Metrics] = []
    for event in stream.events():
        if event["event"] == kind:
            found.append(event)
        elif event["event"] != "progress":
            raise ProgramError(f"a watch sent {event} instead of {kind}; run ./lockstep test node")
        if len(found) == count:
            return found
    raise ProgramError(f"a connection ended after {len(found)} of {count} {kind} events; run ./lockstep test node")


def many(node: Caller, watched: bool, held: contextlib.ExitStack) -> Metrics:
    """Every other watch is of a prefix; each has one key of its own."""
    keys = [[f"many/{one:03}/{n:03}" for n in range(WATCHES_EACH)] for one in range(SOCKETS)]
    sockets = []
    for own in keys if watched else []:
        sockets.append(held.enter_context(contextlib.closing(WebSocket(node.connection.port))))
        for n, key in enumerate(own):
            sockets[-1].watch(key, "prefix" if n % 2 else "key", key)
        next_of(sockets[-1], "watching", len(own))
    for own in keys:
        puts = [{"put": key, "value": key} for key in own]
        node.must("POST", "/v1/kv:transaction", {"then": puts})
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


def flood(mebibytes: int) -> Callable[[Caller, bool, contextlib.ExitStack], Metrics]:
    def load(node: Caller, watched: bool, held: contextlib.ExitStack) -> Metrics:
        deaf: list[Stream] = []
        if watched:
            web = held.enter_context(contextlib.closing(WebSocket(node.connection.port)))
            web.watch("deaf", "prefix", "flood/")
            events = Stream(node.connection.port, "/v1/kv?prefix=flood/&watch")
            deaf = [web, held.enter_context(contextlib.closing(events))]
        for stream in deaf:
            next_of(stream, "watching", 1)
        writes = mebibytes * MEBIBYTE // FLOOD_VALUE_BYTES
        for n in range(writes):
            node.must("PUT", f"/v1/kv/flood/{n % FLOOD_KEYS}", b"x" * FLOOD_VALUE_BYTES)
        return {"written_mib": mebibytes, "deaf": len(deaf), "dropped": sum(is_dropped(one, writes) for one in deaf)}
    return load


def measure(flags: argparse.Namespace, parent: pathlib.Path) -> dict[str, Metrics]:
    def on_a_node(load: Callable[[Caller, bool, contextlib.ExitStack], Metrics], watched: bool) -> Metrics:
        with tempfile.TemporaryDirectory(dir=parent) as folder, \
                Cluster(pathlib.Path(folder), 1, build=flags.build) as cluster, contextlib.ExitStack() as held:
            metrics = {**load(cluster.caller(1), watched, held), "mib": cluster.memory_mib(1)}
        return metrics

    return {name: {**on_a_node(load, True), "unwatched_mib": on_a_node(load, False)["mib"]}
            for name, load in (("many", many), ("flood", flood(flags.flood_mib)))}


def table(result: dict[str, Metrics]) -> str:
    def lines(title: str, figures: Metrics, part: int, whole: int, what: str) -> str:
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


def main() -> None:
    command = Command("watches", __doc__, measures_disk=False)
    command.add_argument("--flood-mib", type=int, default=512, help="MiB to write while two watchers do not read")
    flags = command.parse_args()
    if flags.flood_mib < 2 * WANTED_MIB:
        command.fail(64, f"--flood-mib must be at least {2 * WANTED_MIB} to detect unbounded buffering")
    command.run(flags, measure, table)


if __name__ == "__main__":
    main()
