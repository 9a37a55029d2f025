#!/usr/bin/env python3
"""Imports of files with a calendar-wide zone, stray lines, tasks, ranges and several rules."""

import datetime
import random
import sys

from common import by_password, check, ics, need, run, shown

need("dateutil")
from dateutil.rrule import rrulestr  # noqa: E402

EVENT = "UID:a\nDTSTART:20300301T100000\nSUMMARY:event"
START, END = datetime.datetime(2030, 4, 1, 9), datetime.datetime(2031, 1, 1)
RULES = ("FREQ=DAILY", "FREQ=DAILY;INTERVAL=3", "FREQ=WEEKLY;BYDAY=MO", "FREQ=WEEKLY;BYDAY=MO,TH",
         "FREQ=WEEKLY;INTERVAL=2;BYDAY=MO,SU", "FREQ=MONTHLY;BYDAY=1MO", "FREQ=MONTHLY;BYMONTHDAY=1,30")


def starts(who):
    return [one["start"][5:16] for one in shown(who)]


def check_calendar_zone(site):
    ana = site.enrol("ana", zone="Europe/Paris")
    new_york = "X-WR-TIMEZONE:America/New_York\n"
    for text, expected in (
            (ics(EVENT, head=new_york), ["03-01T15:00"]),
            (ics(EVENT + "\nRRULE:FREQ=WEEKLY;COUNT=3\nEXDATE:20300308T100000", head=new_york),
             ["03-01T15:00", "03-15T14:00"]),
            (ics(EVENT.replace("T100000", "T100000Z"), head=new_york), ["03-01T10:00"]),
            (ics(EVENT.replace("START", "START;TZID=Asia/Tokyo"), head=new_york), ["03-01T01:00"]),
            (ics(head=new_york) + ics(EVENT), ["03-01T09:00"])):
        ana.must("POST", "/import", text)
        ana.must("POST", "/import", ana.ask("GET", "/export").body)
        check(starts(ana) == expected, f"the times of {text!r}", starts(ana))
    result = ana.must("POST", "/import", ics(EVENT, head="X-WR-TIMEZONE:Nowhere\n"))
    check(result["imported"] == 0 and "Nowhere" in result["refused"][0]["reason"], "an unknown zone is named", result)


def check_stray_lines_and_tasks(site):
    ana = site.enrol("ana")
    task = "BEGIN:VTODO\nUID:a\nSEQUENCE:5\nEND:VTODO\n"
    for text, line in ((ics(EVENT) + "X-COMMENT:cached", 10), (ics(EVENT) + "  <!-- cached -->", 10),
                       ("Warning in feed.php\n" + ics(EVENT), 1), (ics(EVENT) + "END:VCALENDAR\r\n", 10),
                       (ics(EVENT, head="no colon\n"), 4), (ics(EVENT, head="END:VEVENT\n"), 4),
                       (ics(EVENT, head=task), 4),
                       (ics(EVENT, head=task.replace("SEQUENCE:5", "RECURRENCE-ID:20300301T100000")), 4)):
        result = ana.must("POST", "/import", text)
        check(result["imported"] == len(shown(ana)) == 1 and [one["line"] for one in result["refused"]] == [line],
              f"the event is imported, and line {line} is named", result)
    for text in ("<html>\n</html>", ics(EVENT) + "x\n" * 1001):
        check(ana.ask("POST", "/import", text).status == 400, "a file that is not a calendar is rejected")


def random_series(rng):
    """The components of one event, and its occurrences by the definitions of RFC 5545."""
    def stamp(time):
        return f"{time:%Y%m%dT%H%M%S}Z"

    rules = [rule + rng.choice(["", ";COUNT=8", ";COUNT=70", ";UNTIL=20301105T090000"])
             for rule in rng.sample(RULES, rng.randint(1, 2))]
    times = sorted({time for rule in rules
                    for time in rrulestr(rule, dtstart=START).between(START, END.replace(month=2), inc=True)})
    excluded, single, *cuts = rng.sample(times[:20], rng.randint(2, 4))
    events = ["\n".join([f"UID:s\nDTSTART:{stamp(START)}\nSUMMARY:series\nEXDATE:{stamp(excluded)}",
                         *(f"RRULE:{rule}" for rule in rules)])]
    expected = {time: (time, "series") for time in times}
    for number, cut in enumerate([*sorted(cuts), single]):
        shift = datetime.timedelta(hours=rng.choice([0, 2, -24, 24, 50]))
        events.append(f"UID:s\nRECURRENCE-ID{'' if cut == single else ';RANGE=THISANDFUTURE'}:{stamp(cut)}\n"
                      f"DTSTART:{stamp(cut + shift)}\nSUMMARY:{number}")
        expected.update({time: (time + shift, str(number)) for time in times if time == cut or single != cut < time})
    del expected[excluded]
    rng.shuffle(events)
    return events, sorted((f"{time:%m-%dT%H:%M}", title) for time, title in expected.values() if time < END)


def check_ranges_and_rules(site):
    ana, dav, rng = site.enrol("ana"), by_password(site, "ana"), random.Random(1)
    for _ in range(40):
        events, expected = random_series(rng)
        text = ics(*events)
        for step in ("as sent", "after a GET and PUT"):
            answer = dav.ask("PUT", "/dav/ana/agenda/s.ics", text)
            found = sorted((one["start"][5:16], one["title"]) for one in shown(ana))
            check(answer.status in (201, 204) and found == expected, f"the occurrences {step}",
                  (answer, events, sorted(set(found) ^ set(expected))[:6]))
            text = dav.ask("GET", "/dav/ana/agenda/s.ics").body
    series = "UID:s\nDTSTART:20300401T090000Z\nDURATION:PT1H\nRRULE:FREQ=WEEKLY"
    later = "UID:s\nRECURRENCE-ID;RANGE=THISANDFUTURE:20300415T090000Z\nDURATION:PT1H\n"
    ana.must("POST", "/import", ics(series, later + "STATUS:CANCELLED"))
    busy = ana.must("GET", "/busy?of=ana&from=2030-01-01&to=2031-01-01")["busy"]["ana"]
    check([one["start"][5:10] for one in busy] == ["04-01", "04-08"], "a range cancels only later occurrences", busy)
    for events in ([later], [series, later.replace("FUTURE", "PRIOR")], [series, later + "RRULE:FREQ=DAILY"]):
        result = ana.must("POST", "/import", ics(*events))
        check(result["imported"] == 0 and "RANGE" in result["refused"][0]["reason"], "the range is refused", result)


if __name__ == "__main__":
    sys.exit(run(check_calendar_zone, check_stray_lines_and_tasks, check_ranges_and_rules))
