#!/usr/bin/env python3
"""A condition on a write is honoured or refused, and never ignored: conditions_test.py BUILD_FOLDER."""

import json
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import free_ports, until  # noqa: E402
from guests_test import Full  # noqa: E402
from members_test import founded, get, put, run_all  # noqa: E402
from node_test import ask, check  # noqa: E402

FENCE = {"Fencing-Token": "999.0"}


def batch(operation, **more):
    return json.dumps({"operations": [operation], **more})


REFUSED = [
    ("DELETE", "/v1/kv/k?prev=other", None, {}),
    ("DELETE", "/v1/kv/k?absent", None, {}),
    ("PUT", "/v1/kv/k?append&prev=other", "x", {}),
    ("PUT", "/v1/kv/k?prev=mine&prev=other", "x", {}),
    ("PUT", "/v1/kv/k?prevv=other", "x", {}),
    ("PUT", "/v1/kv/k?if-match=other", "x", {}),
    ("PUT", "/v1/kv/k", "x", {"If-Unmodified-Since": "Thu, 01 Jan 1970 00:00:00 GMT"}),
    ("POST", "/v1/kv:batch", batch({"delete": "k", "expected": "other"}), {}),
    ("POST", "/v1/kv:batch", batch({"put": "k", "value": "x", "absent": True}), {}),
    ("POST", "/v1/kv:batch", batch({"delete": "k"}, **{"if": []}), {}),
    ("POST", "/v1/kv:batch", batch({"delete": "k"}), {"If-None-Match": "*"}),
    ("POST", "/v1/kv:transaction", json.dumps({"then": [{"delete": "k"}]}), {"If-None-Match": "*"}),
    ("POST", "/v1/guarded/k", "x", {"If-None-Match": "*"}),
    ("POST", "/v1/leases?ttl=60", None, FENCE),
    ("POST", "/v1/messages", "x", FENCE),
]


def check_conditions(program, ctl_program, folder):
    with Full(program, ctl_program, folder) as cluster:
        founded(cluster)
        check(until(lambda: put(cluster, 1, "k", "mine")) and cluster.guard("k"), "the first writes")
        for method, target, body, headers in REFUSED:
            answer = ask(cluster.api[1], method, target, body, headers)
            check(answer.status == 400 and b"nothing was done" in answer.body, f"{method} {target} {body}", answer)
        check(get(cluster, 1, "k").body == b"mine", "none of them changes the key")
        for method, target, body in (("PUT", "/v1/kv/k?forward=1&trace=7&_=1", "x"),
                                     ("POST", "/v1/kv:batch?forward=1", batch({"delete": "k", "note": 1}, id=2))):
            answer = ask(cluster.api[1], method, target, body)
            check(answer.status == 200, "other unknown parameters and fields are harmless", answer)

        session = ask(cluster.api[1], "POST", "/v1/sessions?forward=1").json()["session"]
        once = {"Idempotency-Key": f"{session}.1"}

        def guard(node, value, headers):
            target = "/v1/guarded/k?forward=1"
            return until(lambda: ask(cluster.api[node], "POST", target, value, headers).json().get("token"))
        first = guard(1, "older", once)
        guard(1, "newer", {})
        check(first and all(guard(node, "older", once) == first for node in cluster.api),
              "a retry gets the first token")
        answer = ask(cluster.api[1], "GET", "/v1/guarded/k?consistency=linearizable")
        check(answer.body == b"newer", "and writes nothing", answer)


def check_sharded(program, ctl_program, folder):
    calendar = f"127.0.0.1:{free_ports(1)[0]}"
    more = ["--groups.count", "2", "--groups.replicas", "1", "--listen.agenda", calendar]
    with Full(program, ctl_program, folder, size=1, more=more) as cluster:
        check(cluster.guard("k"), "the first write")
        once = {"Idempotency-Key": f"{ask(cluster.api[1], 'POST', '/v1/sessions').json()['session']}.1"}
        for value, headers in ("older", once), ("newer", {}), ("older", once):
            check(until(lambda: ask(cluster.api[1], "POST", "/v1/guarded/k", value, headers).status == 200), value)
        check(ask(cluster.api[1], "GET", "/v1/guarded/k").body == b"newer", "a retry writes nothing")
        answer = ask(calendar, "DELETE", "/events/1", None, {"If-Match": '"other"'})
        check(answer.status == 400 and b"if-match" in answer.body, "the calendar refuses a condition too", answer)


if __name__ == "__main__":
    sys.exit(run_all(check_conditions, check_sharded))
