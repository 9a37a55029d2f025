"""A client that uses most of etcd's API at random: transactions, past revisions, watches, maintenance and permissions.

With --auth, it logs in, and writes its transactions as a user whose permission comes and goes. `--set-up` creates the
users. The standard operations use the keys k1, k2, …, and transactions the keys t0 to t3.
"""

import binascii
import json
import random
import sys
import time
from collections.abc import Callable
from typing import Any

from etcd_client import ask, renew, tell
from etcd_grpc import Stream, encode, fields_of
from etcd_guarantees import Violations, Watch

MOST_WATCHES = random.choice([4, 32])  # of this client
REACH = 20  # how far back the past revisions go
REFUSALS = ("required revision has been compacted", "required revision is a future revision", "permission denied")
WHOLE_STREAM = 2**64 - 1  # the watch ID -1
tokens: dict[tuple[str, str], str] = {}  # by user and node


def call(op: Any, path: str, user: str = "root", **fields: Any) -> Any:
    if "--auth" not in sys.argv:
        return ask(op, path, **fields)
    if (login := (user, op["node"])) not in tokens:
        tokens[login] = ask(op, "auth/authenticate", name=user, password=user)["token"]
    try:
        return ask(op | {"token": tokens[login]}, path, **fields)
    except OSError as error:
        if "invalid auth token" in str(error):
            del tokens[login]
        raise


def refusal(error: OSError) -> str:
    """The reason why etcd has refused a request. Raises any error that leaves the outcome open."""
    for reason in REFUSALS:
        if reason in str(error):
            return reason
    raise error


def text_of(encoded: str) -> str:
    return binascii.a2b_base64(encoded).decode().rstrip()


def padded(value: str) -> bytes:
    return value.encode().ljust(random.randrange(2048))


def latest(op: Any) -> int:
    return int(op["memory"].get("revision", 1))


def past(op: Any) -> int:
    return max(1, latest(op) - random.randrange(REACH))


def note_changes(reply: Any, changes: list[list[str]]) -> None:
    if changes:
        tell(remember={f"change {reply['header']['revision']}": changes})


def put(op: Any) -> None:
    note_changes(call(op, "kv/put", key=op["key"].encode(), value=padded(op["value"])), [[op["key"], "put"]])


def delete(op: Any) -> None:
    reply = call(op, "kv/deleterange", key=op["key"].encode())
    note_changes(reply, [[op["key"], "delete"]] if "deleted" in reply else [])


def get(op: Any) -> str | None:
    found = call(op, "kv/range", key=op["key"].encode()).get("kvs")
    return text_of(found[0]["value"]) if found else None


def txn(op: Any, kinds: tuple[str, ...] = ("put", "put", "delete", "get")) -> str | None:
    """One to four steps on different keys. Returns the reason of a refusal."""
    steps = [[f"t{number}", random.choice(kinds)] for number in random.sample(range(4), random.randint(1, 4))]
    requests = [{"put": {"request_put": {"key": key.encode(), "value": padded(op["value"])}},
                 "delete": {"request_delete_range": {"key": key.encode()}},
                 "get": {"request_range": {"key": key.encode()}},
                 "get past": {"request_range": {"key": key.encode(), "revision": past(op)}}}[kind]
                for key, kind in steps]
    try:
        reply = call(op, "kv/txn", user="app", success=requests)
    except OSError as error:
        tell(remember={f"refused {op['value']}": f"{op['node']} had refused with '{refusal(error)}'"})
        return refusal(error)
    note_changes(reply, [step for step, response in zip(steps, reply["responses"])
                         if step[1] == "put" or "deleted" in response.get("response_delete_range", {})])
    return None


def txn_past(op: Any) -> str | None:
    return txn(op, ("put", "put", "delete", "get", "get past"))


def scan(op: Any) -> str | None:
    """Reads the keys of transactions at the latest or a past revision. Returns the reason of a refusal."""
    try:
        found = call(op, "kv/range", key=b"t", range_end=b"u", revision=random.choice([0, past(op)])).get("kvs", [])
    except OSError as error:
        return refusal(error)
    for value in (text_of(pair["value"]) for pair in found):
        if why := op["memory"].get(f"refused {value}"):
            tell(violation="refused write appears", text=f"{op['node']} has the value {value}, which {why}")
    return None


def compact(op: Any) -> str | None:
    revision = past(op)
    tell(remember={f"compaction {revision}": True})
    try:
        call(op, "kv/compaction", revision=revision)
    except OSError as error:
        return refusal(error)
    return None


def defragment(op: Any) -> None:
    call(op, "maintenance/defragment")


def permit(op: Any) -> None:
    """Gives the user `app` full or read-only access."""
    access = random.choice(["READWRITE", "READ"])
    call(op, "auth/role/grant", name="app", perm={"permType": access, "key": b"t", "range_end": b"u"})


def set_up() -> None:
    op = {"host": "n1", "port": 2379, "deadline": time.time() + 20}
    for name in ("root", "app"):
        ask(op, "auth/user/add", name=name, password=name)
        ask(op, "auth/role/add", name=name)
        ask(op, "auth/user/grant", user=name, role=name)
    permit(op)
    ask(op, "auth/enable")


class Watcher:
    """The client's watches, which share one stream as in etcd's own client. It reads them between operations."""

    def __init__(self) -> None:
        self.stream: Stream | None = None
        self.node = ""
        self.watches: dict[int, Watch] = {}
        self.created: set[int] = set()  # the watches that this stream has confirmed
        self.last_id = 0
        self.busy_until = 0.0

    def connected(self, op: Any) -> Stream:
        """Resumes the watches at the operation's node if their stream has ended."""
        call(op, "maintenance/status")
        if self.stream is None:
            self.stream = Stream(op["host"], op["port"], "/etcdserverpb.Watch/Watch",
                                 max(op["deadline"] - time.time(), 0.001))
            earlier, self.watches, self.node = self.watches, {}, op["node"]
            for watch in earlier.values():
                self.open(self.stream, watch.prefix, watch.complete + 1)
        return self.stream

    def open(self, stream: Stream, prefix: str, start: int) -> None:
        self.last_id += 1
        self.watches[self.last_id] = Watch(prefix, start)
        end = prefix[:-1] + chr(ord(prefix[-1]) + 1)
        stream.send(encode({1: encode({1: prefix.encode(), 2: end.encode(), 3: start, 4: True, 7: self.last_id})}))

    def add(self, op: Any, starts: list[int]) -> None:
        stream = self.connected(op)
        for start in starts:
            if len(self.watches) >= MOST_WATCHES:
                del self.watches[ended := random.choice(list(self.watches))]
                stream.send(encode({2: encode({1: ended})}))
            self.open(stream, random.choice(["k", "t", op["key"]]), start)

    def watch(self, op: Any) -> None:
        self.add(op, [past(op) for _ in range(random.randint(1, MOST_WATCHES // 4))])

    def watch_future(self, op: Any) -> None:
        self.add(op, [latest(op) + random.randint(1, 5 * REACH)])

    def progress(self, op: Any) -> None:
        self.connected(op).send(encode({3: b""}))

    def be_busy(self, op: Any) -> None:
        """Reads no events for up to four seconds."""
        self.connected(op)
        if time.time() >= self.busy_until:
            self.busy_until = time.time() + random.uniform(0, 4)

    def take(self, stream: Stream, message: bytes) -> Violations:
        fields = list(fields_of(message))
        response = dict(fields)
        revision, watch_id = dict(fields_of(response[1])).get(3, 0), response.get(2, 0)
        if watch_id == WHOLE_STREAM:
            for confirmed in self.created & self.watches.keys():
                self.watches[confirmed].answered = max(self.watches[confirmed].answered, revision)
        elif (watch := self.watches.get(watch_id)) is None:
            return
        elif response.get(4):  # cancelled
            del self.watches[watch_id]
            if oldest := response.get(5):  # the oldest revision that a compaction has left
                self.open(stream, watch.prefix, oldest)
        elif response.get(3):
            self.created.add(watch_id)
        elif events := [dict(fields_of(value)) for tag, value in fields if tag == 11]:
            pairs = [dict(fields_of(event[2])) for event in events]
            yield from watch.receive([(pair[3], pair[1].decode(), "delete" if event.get(1) else "put")
                                      for event, pair in zip(events, pairs)])
        else:
            yield from watch.progress(revision)

    def read(self, memory: dict[str, Any]) -> Violations:
        if self.stream is None or time.time() < self.busy_until:
            return
        try:
            for message in self.stream.receive():
                yield from self.take(self.stream, message)
        except OSError as error:
            print(f"the watches at {self.node} have ended: {error}", file=sys.stderr)
            self.stream = None
        for watch in self.watches.values():
            yield from watch.compare(memory)


def main() -> None:
    watcher = Watcher()
    offered: list[Callable[[Any], str | None]] = [
        put, delete, get, txn, txn_past, scan, compact, defragment, permit, renew,
        watcher.watch, watcher.watch_future, watcher.progress, watcher.be_busy]
    operations = {one.__name__: one for one in offered}
    for op in map(json.loads, sys.stdin):
        op["deadline"] = time.time() + op["timeout"]
        for rule, text in dict(reversed(list(watcher.read(op["memory"])))).items():
            tell(violation=rule, text=f"at {watcher.node}, {text}")
        try:
            tell(id=op["id"], result="ok", value=operations[op["op"]](op))
        except (OSError, ValueError) as error:
            tell(id=op["id"], result="unknown", error=str(error))


if "--set-up" in sys.argv:
    set_up()
else:
    main()
