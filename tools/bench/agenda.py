"""Measure the agenda on one member with four groups and a coordinator, and compare with Radicale if installed."""

import base64
import datetime
import functools
import pathlib
import statistics
import subprocess
import sys
import time
import typing

from agenda_site import PASSWORD, Site
from bench.cluster import BUILD, Caller, ProgramError, other_server, reserve_address, until
from bench.command import Command, Metrics
from bench.load import run_wrk

FIRST = datetime.datetime(2030, 1, 1, 9)
MONTH = "/events?from=2030-05-27&to=2030-07-08"
# Each booking is of a free hour of some year, as people's are; the next one is of another person and room.
BOOKINGS = """local n, tokens = 0, {%s}
request = function()
  n = n + 1
  local turn = math.floor(n / 20)
  local hour = math.floor(turn / 1000) * 1000 + turn * 389 %% 1000
  return wrk.format('POST', '/events', {Authorization = tokens[1 + (n + turn) %% #tokens]}, string.format(
    '{"title":"Meeting","start":"%%s","room":"%%s-room"}', os.date('!%%Y-%%m-%%dT%%H:00', 1893456000 + hour * 7200),
    string.char(97 + n %% 20 + 3)))
end
"""
DAV = """local n, kind, home, event = 0
init = function(words)
  kind, home, event, wrk.headers.Authorization = words[1], words[2], words[3], words[4]
  wrk.headers.Depth = '1'
end
request = function()
  n = n + 1
  if kind == 'get' then return wrk.format('GET', home .. 'e' .. n % 1000 .. '.ics') end
  if kind == 'put' then return wrk.format('PUT', home .. 'p' .. n .. '.ics', nil, (event:gsub('#', n))) end
  return wrk.format('REPORT', home, nil, [[<c:calendar-query xmlns:d="DAV:" xmlns:c="urn:ietf:params:xml:ns:caldav">
    <d:prop><d:getetag/><c:calendar-data/></d:prop><c:filter><c:comp-filter name="VCALENDAR">
    <c:comp-filter name="VEVENT"><c:time-range start="20300201T000000Z" end="20300208T000000Z"/></c:comp-filter>
    </c:comp-filter></c:filter></c:calendar-query>]])
end
"""
ROWS = (("month_ms", "a month of a person with 10 000 events", "ms", "below 20"),
        ("first_month_ms", "  the first one that a coordinator is asked for", "ms", ""),
        ("ics_ms", "  all of them as .ics", "ms", "below 300"),
        ("bookings_per_s", "events with a room, 200 people and 20 rooms", "a second", "above 5000"),
        ("spread_per_s", "  with calendars and rooms in all four groups", "a second", "above 5000"),
        *((f"{kind}_{name}", text, unit, wanted) for kind, what in
          (("get", "GET of an event"), ("report", "REPORT of a week"), ("put", "PUT of an event"))
          for name, text, unit, wanted in (("per_s", f"CalDAV, 1000 events: {what}", "a second", ""),
                                           ("ratio", "  to Radicale's", "times", "above 20"))))


def event_text(uid: str, number: int, zone: str = ";TZID=Europe/Madrid", end: str = "") -> str:
    """Nine a day; one in a hundred recurs weekly for half a year."""
    start = FIRST + datetime.timedelta(days=number // 9, hours=number % 9)
    rule = "RRULE:FREQ=WEEKLY;COUNT=26\r\n" if number % 100 == 50 else ""
    return (f"BEGIN:VEVENT\r\nUID:{uid}\r\nDTSTAMP:20300101T000000Z\r\nDTSTART{zone}:{start:%Y%m%dT%H%M%S}{end}\r\n"
            f"DURATION:PT45M\r\n{rule}SUMMARY:Meeting number {number}\r\nLOCATION:Second floor\r\nEND:VEVENT\r\n")


def file_of(events: typing.Iterable[str]) -> str:
    return f"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:bench\r\n{''.join(events)}END:VCALENDAR\r\n"


def ms_of(caller: Caller, path: str) -> float:
    begun = time.monotonic()
    if caller.ask("GET", path).status != 200:
        raise ProgramError(f"GET {path} is refused")
    return 1000 * (time.monotonic() - begun)


def rate_of(place: str, script: str, connections: int, *arguments: str) -> float:
    return run_wrk(place, script, f"-c{connections}", "-d5s", "--timeout", "5s", "--", *arguments)[0]


def measure_views(site: Site) -> Metrics:
    ana = site.enrol("ana")
    for first in range(0, 10_000, 2000):
        ana.must("POST", "/import", file_of(event_text(f"e{n}", n) for n in range(first, first + 2000)))
    firsts = []
    for _ in range(9):
        site.kill(2)
        site.start(2)
        site.wait_for(2)
        ana = Caller(site.place, ana.authorization)
        firsts.append(ms_of(ana, MONTH))
    return {"first_month_ms": statistics.median(firsts),
            "month_ms": statistics.median(ms_of(ana, MONTH) for _ in range(51)),
            "ics_ms": statistics.median(ms_of(ana, "/export") for _ in range(11))}


def measure_bookings(site: Site) -> Metrics:
    tokens = [site.enrol(f"{chr(97 + n * 7 % 26)}{n}").authorization for n in range(200)]
    for room in range(20):
        site.admin.must("POST", "/rooms", {"name": f"{chr(100 + room)}-room"})
    return {"bookings_per_s": rate_of(site.place, BOOKINGS % ",".join(map(repr, tokens)), 64)}


def measure_spread(site: Site) -> Metrics:
    """The groups of people and of teams take a quarter of the calendars each."""
    admin = site.caller(1)
    for key, group in (("events/i", "groups"), ("events/s", "users")):
        admin.must("POST", "/v1/admin/groups", {"split": key})
        admin.must("POST", "/v1/admin/groups", {"move": key, "to": group})
        until("the shard has moved", lambda: not admin.must("GET", "/v1/groups")["moves"])
    return {"spread_per_s": measure_bookings(site)["bookings_per_s"]}


def dav_rates(site: Site, place: str, home: str) -> Metrics:
    caller = Caller(place, "Basic " + base64.b64encode(f"dav:{PASSWORD}".encode()).decode())
    events = [event_text(f"e{number}", number, "", "Z") for number in range(1000)]
    if place == site.place:
        for number, one in enumerate(events):
            caller.must("PUT", f"{home}e{number}.ics", file_of([one]))
    else:
        caller.must("PUT", home, file_of(events))  # one by one would take it minutes
    event = file_of([event_text("p#", 2000, "", "Z")])
    return {kind: rate_of(place, DAV, 4, kind, home, event, caller.authorization)
            for kind in ("get", "report", "put")}


def measure_dav(site: Site) -> Metrics:
    site.enrol("dav")
    ours = dav_rates(site, site.place, "/dav/dav/agenda/")
    result = {f"{kind}_per_s": rate for kind, rate in ours.items()}
    if subprocess.run(["/usr/bin/python3", "-c", "import radicale"], capture_output=True, check=False).returncode:
        print("Radicale is left out: install python3-radicale", file=sys.stderr)
        return result
    place = reserve_address(site)
    # In its default configuration, Radicale checks no password.
    with other_server("Radicale", place, "/usr/bin/python3", "-m", "radicale", "--config", "", "--server-hosts", place,
                      "--storage-filesystem-folder", site.folder / "radicale"):
        return result | {f"{kind}_ratio": ours[kind] / rate for kind, rate in dav_rates(site, place, "/dav/a/").items()}


def on_site(measure: typing.Callable[[Site], Metrics], folder: pathlib.Path) -> Metrics:
    with Site(BUILD, folder, 1, 1, ["--agenda.hash_cost", "10"]) as site:
        return measure(site)


PARTS = {name: functools.partial(on_site, measure) for name, measure in
         (("views", measure_views), ("bookings", measure_bookings), ("spread", measure_spread),
          ("caldav", measure_dav))}

if __name__ == "__main__":
    Command("agenda", __doc__).run_parts(PARTS, ROWS)
