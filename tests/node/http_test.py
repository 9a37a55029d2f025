#!/usr/bin/env python3
"""What RFC 9110, RFC 9112 and a browser's EventSource expect of a node: http_test.py BUILD_FOLDER."""

import base64
import email.utils
import json
import pathlib
import sys
import tempfile
import time

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path += [str(ROOT / "tests/ctl"), str(ROOT / "tools")]
from abuse import pour, status_of  # noqa: E402
from agenda_site import PASSWORD, Site  # noqa: E402
from cluster import PATIENCE, Cluster, until  # noqa: E402
from node_test import ask, check, report  # noqa: E402

EVENT = ("BEGIN:VCALENDAR\r\nVERSION:2.0\r\nBEGIN:VEVENT\r\nUID:a\r\nSUMMARY:a\r\nDTSTART:20300101T100000Z\r\n"
         "DTEND:20300101T110000Z\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n")


def check_reads(place, target, login):
    whole = ask(place, "GET", target, headers=login)
    etag = whole.headers["ETag"]
    for match, none_match, expected in [
            (etag, None, 200), ("*", None, 200), (f'"x", {etag}', None, 200), ('"x"', None, 412),
            ("W/" + etag, None, 412), (None, etag, 304), (None, "*", 304), (None, f'"x", W/{etag}', 304),
            (None, '"x"', 200), ('"x"', etag, 412), (etag, etag, 304)]:
        headers = {name: value for name, value in (("If-Match", match), ("If-None-Match", none_match)) if value}
        got, head = (ask(place, method, target, headers=login | headers) for method in ("GET", "HEAD"))
        check(got.status == head.status == expected and got.headers["ETag"] == etag
              and (got.body == whole.body) == (expected == 200), f"{target} with {headers} is {expected}", got)


def check_writes(place, target, body, login):
    check(ask(place, "PUT", target, body, login).status in (200, 201), f"{target} is written")
    etag = ask(place, "GET", target, headers=login).headers["ETag"]
    for name, value, expected in [("Content-Range", "bytes 5-9/10", 400), ("If-None-Match", "W/" + etag, 412),
                                  ("If-Match", "W/" + etag, 412)]:
        got = ask(place, "PUT", target, body, login | {name: value})
        check(got.status == expected, f"PUT {target} with {name}: {value} is {expected}", got)
    check(ask(place, "GET", target, headers=login).headers["ETag"] == etag, "and nothing is changed")
    check(ask(place, "PUT", target, body, login | {"If-None-Match": 'W/"x"'}).status in (200, 204), "another ETag")
    check_reads(place, target, login)


def check_headers(place, websocket):
    got = ask(place, "GET", websocket)
    check(got.status == 426 and got.headers["Upgrade"] == "websocket" and got.headers["Connection"] == "Upgrade",
          f"{websocket} names its protocol", got.headers)
    for target, expected in (f"https://{place}/", 200), ("/none", 404), ("/%zz", 400):
        before, got = time.time(), ask(place, "GET", target)
        check(got.status == expected and "Date" in got.headers
              and before - 2 < email.utils.parsedate_to_datetime(got.headers["Date"]).timestamp() <= time.time(),
              f"{target} is {expected}, with a Date", f"{got} {got.headers}")


def check_site(build, folder):
    (folder / "shared").mkdir()
    (folder / "shared/a.txt").write_text("a file")
    flags = ["--agenda.hash_cost", "10", "--files.mode", "on", "--files.shared", str(folder / "shared"), *PATIENCE]
    with Site(build, folder, 1, 0, flags) as site:
        place = site.api[1]
        check_writes(place, "/v1/kv/a", "value", {})
        etag = ask(place, "GET", "/v1/kv/a").headers["ETag"]
        heard, _ = pour(place, f'GET /v1/kv/a HTTP/1.0\r\nIf-None-Match: "x"\r\nIf-None-Match: {etag}\r\n\r\n'.encode())
        check(status_of(heard) == 304, "repeated header lines are one list", heard)
        check(ask(place, "GET", "/v1/kv/b", headers={"If-Match": etag}).status == 404, "an error takes precedence")
        check(until(lambda: ask(place, "GET", "/v1/files/a.txt").status == 200), "the file is offered")
        check_reads(place, "/v1/files/a.txt", {})
        site.enrol("ann")
        login = {"Authorization": "Basic " + base64.b64encode(f"ann:{PASSWORD}".encode()).decode()}
        check_writes(site.place, "/dav/ann/agenda/a.ics", EVENT, login)
        for at, websocket in (place, "/v1/watch"), (place, "/v1/events/stream"), (site.place, "/notices/stream"):
            check_headers(at, websocket)


def check_watch_without_leader(build, folder):
    with Cluster(build / "lockstepd", folder, size=2, words=lambda node: ["--request_timeout", "300 ms"]) as cluster:
        place = cluster.api[1]
        position = until(lambda: ask(place, "PUT", "/v1/kv/a?forward=1", "1").headers.get("ETag")).strip('"')
        cluster.kill(2)
        check(until(lambda: ask(place, "HEAD", "/v1/kv/a?watch").status == 503), "a program is told 503")
        browser = {"Accept": "text/event-stream", "Last-Event-ID": position}
        got = ask(place, "GET", "/v1/kv/a?watch", headers=browser)
        fields = dict(line.partition(": ")[::2] for line in got.body.decode().splitlines())
        check(got.status == 200 and got.headers["Content-Type"] == "text/event-stream" and got.body.endswith(b"\n\n")
              and (fields["retry"], fields["id"]) == ("1000", position)
              and json.loads(fields["data"]) == {"event": "ended", "reason": "no_leader"},
              "a browser is told to reconnect at its position", got)
        wrong = ask(place, "GET", "/v1/kv/a?watch", headers=browser | {"Last-Event-ID": "x"})
        check(wrong.status == 400, "but not after a permanent error", wrong)


def main():
    for one in check_site, check_watch_without_leader:
        with tempfile.TemporaryDirectory(prefix="lockstep-http-") as folder:
            one(pathlib.Path(sys.argv[1]).resolve(), pathlib.Path(folder))
    return report()


if __name__ == "__main__":
    sys.exit(main())
