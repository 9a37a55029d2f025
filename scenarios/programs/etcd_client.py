"""A client of etcd's JSON gateway that also checks leases, revisions, watches and locks."""

import binascii
import json
import socket
import sys
import threading
import time
from collections.abc import Iterator
from typing import Any, BinaryIO

TTL = 3  # seconds
MARGIN = 1  # seconds by which a lease may end early, since clocks drift
watchers: dict[str, threading.Thread] = {}


def tell(**line: Any) -> None:
    sys.stdout.write(json.dumps(line) + "\n")
    sys.stdout.flush()


def body_of(stream: BinaryIO) -> Iterator[bytes]:
    """The parts of an HTTP reply's body."""
    headers = b""
    while (line := stream.readline().lower()).strip():
        headers += line
    if b"chunked" not in headers:
        yield stream.read()
    while size := int(stream.readline().strip() or b"0", 16):
        yield stream.read(size + 2)[:-2]


def replies(op: Any, path: str, timeout: float | None, **fields: Any) -> Iterator[Any]:
    """Sends a request on a new connection, so that no late reply can be taken for this one. Encodes bytes."""
    body = json.dumps(fields, default=lambda data: binascii.b2a_base64(data, newline=False).decode())
    token = f"Authorization: {op['token']}\r\n" if op.get("token") else ""
    with socket.socket() as server:
        server.settimeout(timeout)
        server.connect((op["host"], op["port"]))
        server.sendall(f"POST /v3/{path} HTTP/1.1\r\nHost: etcd\r\nConnection: close\r\n{token}"
                       f"Content-Length: {len(body)}\r\n\r\n{body}".encode())
        text = b""
        for part in body_of(server.makefile("rb")):
            *lines, text = (text + part).split(b"\n")
            yield from map(json.loads, lines)
        yield json.loads(text)


def ask(op: Any, path: str, **fields: Any) -> Any:
    reply = next(replies(op, path, max(op["deadline"] - time.time(), 0.001), **fields))
    if "error" in reply:
        raise OSError(reply["error"])
    if path in ("kv/put", "kv/range", "kv/deleterange"):
        revision, earlier = int(reply["header"]["revision"]), op["memory"].get("revision", 0)
        if revision < earlier:
            tell(violation="revision goes back", text=f"{op['node']} is at revision {revision} after {earlier}")
        tell(remember={"revision": revision})
    return reply.get("result", reply)


def put(op: Any) -> None:
    ask(op, "kv/put", key=op["key"].encode(), value=op["value"].encode())


def get(op: Any) -> str | None:
    found = ask(op, "kv/range", key=op["key"].encode()).get("kvs")
    return binascii.a2b_base64(found[0]["value"]).decode() if found else None


def renew(op: Any) -> None:
    """Keeps one lease alive. The lease's key must last for the TTL from the start of each successful renewal."""
    name, began = f"lease of {op['client']}", time.time()
    lease, renewed = op["memory"].get(name) or (None, 0)
    if lease is None:
        lease = ask(op, "lease/grant", TTL=TTL)["ID"]
        ask(op, "kv/put", key=lease.encode(), lease=lease)
    elif "TTL" not in ask(op, "lease/keepalive", ID=lease):
        is_gone, age = "kvs" not in ask(op, "kv/range", key=lease.encode()), time.time() - renewed
        if is_gone and age < TTL - MARGIN:
            tell(violation="lease ends early", text=f"the {name} is gone {age:.2f} s after a renewal for {TTL} s")
        lease = None
    tell(remember={name: [lease, began]})


def compact(op: Any) -> None:
    """Writes and deletes a key of its own, and discards the history up to there."""
    ask(op, "kv/put", key=b"short-lived")
    ask(op, "kv/compaction", revision=ask(op, "kv/deleterange", key=b"short-lived")["header"]["revision"])


def follow(op: Any) -> None:
    latest = 0
    try:
        for reply in replies(op, "watch", None, create_request={"key": b"k", "range_end": b"l"}):
            for event in reply.get("result", {}).get("events", []):
                if (revision := int(event["kv"]["mod_revision"])) <= latest:
                    tell(violation="watch goes back", text=f"{op['node']} sent revision {revision} after {latest}")
                latest = revision
    except (OSError, ValueError) as error:
        print(f"the watch at {op['node']} has ended: {error}", file=sys.stderr)


def watch(op: Any) -> None:
    """Watches all keys at the node, unless this client does so already."""
    if op["node"] not in watchers or not watchers[op["node"]].is_alive():
        watchers[op["node"]] = threading.Thread(target=follow, args=[op], daemon=True)
        watchers[op["node"]].start()


def keep_alive(op: Any, lease: str, released: threading.Event) -> None:
    while not released.wait(TTL / 3):
        try:
            ask(op, "lease/keepalive", ID=lease)
        except (OSError, ValueError) as error:
            print(f"cannot renew the lock's lease: {error}", file=sys.stderr)


def lock(op: Any) -> None:
    """Holds a lock for half a second, and compares that time with the times of the earlier holders."""
    name, lease, released = f"lock {op['id']}", ask(op, "lease/grant", TTL=TTL)["ID"], threading.Event()
    threading.Thread(target=keep_alive, args=[op, lease, released], daemon=True).start()
    try:
        ask(op, "lock/lock", name=b"lock", lease=lease)
        tell(remember={name: time.time()})
        time.sleep(0.5)
    finally:
        released.set()
    ask(op, "lease/revoke", ID=lease)


def check_locks(memory: Any) -> None:
    starts = sorted((at, name) for name, at in memory.items() if name.startswith("lock "))
    for (first, one), (second, other) in zip(starts, starts[1:]):
        if second - first < 0.5:
            tell(violation="two lock holders", text=f"#{other[5:]} got the lock {second - first:.2f} s after "
                                                    f"#{one[5:]}, which held it for 0.5 s")


def main() -> None:
    operations = {one.__name__: one for one in (put, get, renew, compact, watch, lock)}
    for op in map(json.loads, sys.stdin):
        op["deadline"] = time.time() + op["timeout"]
        check_locks(op["memory"])
        try:
            tell(id=op["id"], result="ok", value=operations[op["op"]](op))
        except (OSError, ValueError) as error:
            tell(id=op["id"], result="unknown", error=str(error))


if __name__ == "__main__":
    main()
