"""A server of queues, logs and lists with a chosen flaw, for workloads_test.py. Usage: workloads_server.py FLAW

It takes the operations of workloads_client.py, and answers each with its result.
"""
import _socket
import _thread
import json
import sys
import time
from typing import Any

Fields = dict[str, Any]
FLAW = sys.argv[1]
BEGAN = time.monotonic()
data: dict[str, list[Any]] = {}


def is_due(flaw: str, op: Fields) -> bool:
    return FLAW == flaw and op["id"] % 3 == 0


def enqueue(op: Fields, queue: list[Any]) -> Fields:
    if not is_due("forgets", op) and FLAW != "refuses":
        queue.append(op["value"])
    return {"result": "fail" if is_due("denies", op) or FLAW == "refuses" else "ok"}


def dequeue(op: Fields, queue: list[Any]) -> Fields:
    age = time.monotonic() - BEGAN
    if FLAW == "dies" and age > 2 and op["key"] == "k2":
        return {"result": "fail", "error": "no leader"}
    if is_due("invents", op):
        return {"value": "ghost"}
    if not queue or (FLAW == "hides" and age < 4):
        return {"value": None}
    message = queue[0] if is_due("repeats", op) or FLAW == "endless" else queue.pop(0)
    if is_due("breaks", op):
        return {"result": "unknown", "value": message}
    return {"result": "unknown"} if is_due("swallows", op) else {"value": message}


def send(op: Fields, log: list[Any]) -> Fields:
    offset = 2 * len(log)  # offsets may have gaps
    if not is_due("forgets", op):
        log.append([offset, op["value"]])
    if is_due("repeats", op):
        log.append([offset + 2, op["value"]])
    return {"result": "fail"} if is_due("denies", op) else {"value": "first" if FLAW == "garbles" else offset}


def poll(op: Fields, log: list[Any]) -> Fields:
    age = time.monotonic() - BEGAN
    shown = log[:-1] if FLAW == "truncates" or (FLAW == "hides" and age < 4) else log
    first = 0 if FLAW == "rewinds" else op["offset"]
    return {"value": [pair for pair in shown if pair[0] >= first][1 if FLAW == "skips" else 0:][:3]}


def transact(op: Fields) -> Fields:
    """With the flaw "skews", transactions read from snapshots that are 50 ms apart."""
    now = time.monotonic()
    horizon = now - now % 0.05 if FLAW == "skews" else now + 1
    found: list[list[str]] = []
    for step in op["steps"]:
        entries = data.setdefault(step["key"], [])
        if step["op"] == "append":
            entries.append((now, op["id"], step["value"]))
        else:
            is_written = any(other["op"] == "append" and other["key"] == step["key"] for other in op["steps"])
            found.append([value for at, _, value in entries if at < horizon or is_written])
    if is_due("forgets", op):
        for entries in data.values():
            entries[:] = [entry for entry in entries if entry[1] != op["id"]]
    if is_due("invents", op):
        found = [[*values, "ghost"] for values in found]
    return {"value": found}


def answer(op: Fields) -> Fields:
    if op["op"] == "transact":
        return transact(op)
    entries = data.setdefault(op["key"], [])
    if op["op"] == "get":
        return {"value": [value for _, _, value in entries]}
    return {"enqueue": enqueue, "dequeue": dequeue, "send": send, "poll": poll}[op["op"]](op, entries)


def serve(descriptor: int) -> None:
    with open(descriptor, "rb") as requests, open(descriptor, "wb", 0, closefd=False) as replies:
        for op in map(json.loads, requests):
            replies.write(json.dumps({"id": op["id"], "result": "ok", **answer(op)}).encode() + b"\n")


listener: Any = _socket.socket()
listener.bind(("", 8000))
listener.listen()
while True:
    _thread.start_new_thread(serve, (listener._accept()[0],))
