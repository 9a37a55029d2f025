#!/usr/bin/env python3
"""A traceparent goes through a request and its replication, to a collector: traces_test.py BUILD_FOLDER."""

import collections
import contextlib
import http.server
import json
import pathlib
import re
import secrets
import sys
import tempfile
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import TOKEN, Cluster, until  # noqa: E402
from node_test import ask, check, report, settle, wait_until_ready  # noqa: E402

CALLER = "00f067aa0ba902b7"


def values(attributes):
    return {one["key"]: next(iter(one["value"].values())) for one in attributes}


class Collector(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    spans, bodies, answer = collections.defaultdict(list), [], 200
    refused = []  # when

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        answer = self.answer
        if answer != 200:
            self.refused.append(time.monotonic())
        is_otlp = (self.path, self.headers["Content-Type"]) == ("/v1/traces", "application/json")
        for part in json.loads(body)["resourceSpans"] if is_otlp and answer == 200 else []:
            member = int(values(part["resource"]["attributes"])["service.instance.id"])
            for span in part["scopeSpans"][0]["spans"]:
                self.spans[span["traceId"]].append(span | values(span["attributes"]) | {"member": member})
        self.bodies.append(body)
        self.send_response(answer)
        if answer == 429:
            self.send_header("Retry-After", "1")
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def collector():
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Collector) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield f"127.0.0.1:{server.server_port}"
        server.shutdown()


def traced(place, method, path, count, flags="01"):
    """The answer, and so many spans of its trace."""
    trace = secrets.token_hex(16)
    body = b"private value" if method == "PUT" else None
    reply = ask(place, method, path, body, {"traceparent": f"00-{trace}-{CALLER}-{flags}"})
    until(lambda: len(Collector.spans[trace]) >= count)
    return reply, Collector.spans[trace]


def took_ms(span):
    return (int(span["endTimeUnixNano"]) - int(span["startTimeUnixNano"])) / 1e6


def check_write(cluster, leader, near, far):
    ask(cluster.api[far], "POST", "/v1/admin/faults", json.dumps({"disk_delay_ms": 200}),
        {"Authorization": f"Bearer {TOKEN}"})
    reply, spans = traced(cluster.api[near], "PUT", "/v1/kv/private-key?forward=1", 7)
    found = {(span["name"], span["member"], int(span.get("raft.peer", 0))): span for span in spans}
    wanted = {("PUT /v1/kv/{key}", near, 0), ("commit", leader, 0), ("replicate", leader, near),
              ("replicate", leader, far), *(("append", member, 0) for member in cluster.api)}
    check(reply.status == 200 and set(found) == wanted and len(spans) == 7, "a write has its spans", spans)
    request = found.pop(("PUT /v1/kv/{key}", near, 0))
    check((request["parentSpanId"], request["http.response.status_code"]) == (CALLER, "200"), "below the caller's",
          request)
    check({span["parentSpanId"] for span in found.values()} == {request["spanId"]}, "the others below that", spans)
    check(len({span["spanId"] for span in spans}) == 7 and not any("status" in span for span in spans), "apart, good")
    check(len({span["raft.index"] for span in found.values()}) == 1, "all tell of one entry", spans)
    check(min(took_ms(found["append", far, 0]), took_ms(found["replicate", leader, far])) >= 200,
          "the slow disk shows at its member and at the leader", spans)
    check(abs(int(request["startTimeUnixNano"]) / 1e9 - time.time()) < 60, "times count from 1970", request)
    check(not any(b"private" in body for body in Collector.bodies), "the collector learns no key and no value")


def check_others(cluster, leader, far):
    place = cluster.api[leader]
    unsampled = traced(place, "PUT", "/v1/kv/a", 0, flags="00")[1]
    check(ask(place, "PUT", "/v1/kv/a", b"1", {"traceparent": "rubbish"}).status == 200, "rubbish is passed over")
    names = [span["name"] for span in traced(place, "GET", "/v1/kv/a", 1)[1]]
    cluster.kill(far)
    spans = traced(place, "PUT", "/v1/kv/a", 6)[1]
    errors = [(span["name"], span["raft.peer"]) for span in spans if "status" in span]
    check(errors == [("replicate", str(far))], "a member that is down is an error in the trace", spans)
    check((names, unsampled) == (["GET /v1/kv/{key}"], []), "a read has one span, what is not sampled none")


def check_refusing_collector(cluster, leader):
    def dropped():
        text = ask(cluster.api[leader], "GET", "/metrics").body.decode()
        return float(re.search(r"^lockstep_trace_spans_dropped_total (\S+)", text, re.M)[1])
    for status, delay in ((503, 0.25), (429, 1)):
        Collector.answer, Collector.refused = status, []
        spans = traced(cluster.api[leader], "GET", "/v1/kv/a", 0)[1]
        until(lambda: Collector.refused)
        Collector.answer = 200
        check(until(lambda: spans) and len(spans) == 1, f"after {status} the span is sent again", spans)
        check(time.monotonic() - Collector.refused[0] >= delay, f"and not before {delay} s have passed")
    check(dropped() == 0, "no span was lost so far")
    Collector.answer = 400
    for count in (1, 2):
        check(traced(cluster.api[leader], "GET", "/v1/kv/a", 0)[0].status == 200, "clients do not mind the collector")
        check(until(lambda: dropped() == count), "what it refuses is counted")
    Collector.answer = 200
    check(traced(cluster.api[leader], "GET", "/v1/kv/a", 1)[1], "spans come again")
    check(until(lambda: "takes spans again" in cluster.log(leader))
          and cluster.log(leader).count("spans are lost") == 1,
          "the log tells both, once", cluster.log(leader))


def main():
    program = pathlib.Path(sys.argv[1]) / "lockstepd"
    with tempfile.TemporaryDirectory() as name, collector() as address:
        with Cluster(program, pathlib.Path(name), words=lambda _: ["--traces.collector", address]) as cluster:
            wait_until_ready(*cluster.api.values())
            leader = settle(cluster)
            near, far = (member for member in cluster.api if member != leader)
            check(ask(cluster.api[leader], "PUT", "/v1/kv/first", b"1").status == 200, "the cluster serves")
            check_write(cluster, leader, near, far)
            check_others(cluster, leader, far)
            check_refusing_collector(cluster, leader)
    return report()


if __name__ == "__main__":
    sys.exit(main())
