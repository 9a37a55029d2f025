#!/usr/bin/env python3
"""Drawn rules in drawn zones, through the API, against python3-dateutil and against libical, which reads our own
export with its VTIMEZONEs. Where those two differ, the reason is named and the RFC decides.
"""

import collections
import datetime
import itertools
import random
import subprocess
import sys
import zoneinfo

from common import ROOT, check, need, run

need("dateutil")
from dateutil import rrule  # noqa: E402

RULES, A_PERSON, COMPARED = 10_000, 250, 12
DAYS = ["MO", "TU", "WE", "TH", "FR", "SA", "SU"]
ZONES = ["UTC", "Europe/Madrid", "America/New_York", "America/Santiago", "Australia/Lord_Howe", "Asia/Jerusalem",
         "Europe/Dublin", "Africa/Cairo", "Asia/Kathmandu", "America/Sao_Paulo", "America/Nuuk", "Africa/Casablanca"]
YEARS = 6  # behind a rule's start


def draw_rule(dice):
    frequency = dice.choice(["DAILY", "WEEKLY", "MONTHLY", "YEARLY"])
    parts = {"FREQ": frequency}
    if dice.random() < 0.5:
        parts["INTERVAL"] = dice.randint(2, 4)
    if dice.random() < 0.3:
        parts["BYMONTH"] = ",".join(map(str, sorted(dice.sample(range(1, 13), dice.randint(1, 4)))))
    if dice.random() < 0.5:
        most = 52 if frequency == "YEARLY" and "BYMONTH" not in parts else 5
        numbered = frequency in ("MONTHLY", "YEARLY") and dice.random() < 0.5
        parts["BYDAY"] = ",".join(f"{dice.choice((1, -1)) * dice.randint(1, most) if numbered else ''}{day}"
                                  for day in dice.sample(DAYS, dice.randint(1, 3)))
    if frequency != "WEEKLY" and not any(c.isdigit() for c in parts.get("BYDAY", "")) and dice.random() < 0.3:
        parts["BYMONTHDAY"] = ",".join(map(str, sorted(dice.sample([*range(1, 32), -1, -2, -30], dice.randint(1, 4)))))
    if dice.random() < 0.4:
        parts["WKST"] = dice.choice(["SU", "SU", "WE"])
    return parts


def text_of(parts):
    return ";".join(f"{name}={value}" for name, value in parts.items())


def lacks_month(parts):
    return parts["FREQ"] == "YEARLY" and "BYMONTHDAY" in parts and "BYMONTH" not in parts


def by_dateutil(parts, start):
    """For a day that never comes it searches until the year 9999. The calendar repeats, so it is asked near there."""
    shift = 9600 - 2000
    plain = {name: value for name, value in parts.items() if name != "UNTIL"}
    if lacks_month(parts):
        plain["BYMONTH"] = start.month
    walls = rrule.rrulestr(text_of(plain), dtstart=start.replace(year=start.year + shift, tzinfo=None))
    starts = (wall.replace(year=wall.year - shift, tzinfo=start.tzinfo) for wall in itertools.islice(walls, COMPARED))
    until = parts.get("UNTIL", "99991231T000000Z")
    return [one for one in starts if f"{one.astimezone(datetime.timezone.utc):%Y%m%dT%H%M%SZ}" <= until]


def draw_event(dice):
    """Its start is one of its rule's, since the RFC leaves others undefined."""
    while True:
        parts = draw_rule(dice)
        day = dice.choice([datetime.datetime(2015, 1, 1) + datetime.timedelta(dice.randrange(5500))] * 9
                          + [datetime.datetime(2028, 2, 29)])
        start = day.replace(hour=dice.choice([0, 1, 2, 2, 9, 23]), minute=dice.choice([0, 30]),
                            tzinfo=zoneinfo.ZoneInfo(dice.choice(ZONES)))
        starts = by_dateutil(parts, start)
        if len(starts) == COMPARED and starts[0].year < 2031:
            break
    within = [one for one in starts if one.year < 2100]
    if dice.random() < 0.3:
        parts["COUNT"] = dice.randint(1, len(within))
    elif dice.random() < 0.4:
        until = dice.choice(within[1:] or within).astimezone(datetime.timezone.utc)
        parts["UNTIL"] = f"{until - datetime.timedelta(seconds=dice.choice([0, len(within) > 1])):%Y%m%dT%H%M%SZ}"
    return parts, starts[0]


def is_near_shift(moment, zone):
    return len({datetime.datetime.fromtimestamp(moment + way, zone).utcoffset() for way in (-3601, 3601)}) == 2


def why_libical_differs(parts, start, right, theirs):
    if all(is_near_shift(moment, start.tzinfo) for moment in set(right) ^ set(theirs)):
        return "libical differs; 3.3.5: a time that is twice is the first, one that is skipped has the earlier offset"
    if parts["FREQ"] == "DAILY" and "-" in parts.get("BYMONTHDAY", ""):
        return "libical differs; 3.3.10: BYMONTHDAY below 0 counts from the end, also where it limits a daily rule"
    return None


def compare(site, oracle, number, events, reasons):
    person = site.enrol(f"p{number}")
    ours = {}
    for name, (parts, start) in enumerate(events):
        person.must("POST", "/events", {"name": str(name), "start": f"{start:%Y-%m-%dT%H:%M}", "zone": start.tzinfo.key,
                                        "rule": text_of(parts), "free": True})
    for year in range(2014, 2031 + YEARS, 2):
        for one in person.must("GET", f"/events?from={year}-01-01&to={year + 2}-01-01")["events"]:
            ours.setdefault(one["id"], {})[one["start"]] = None
    said = subprocess.run([oracle], input=person.ask("GET", "/export").body, capture_output=True, check=True).stdout
    libicals = {line.split()[0]: list(map(int, line.split()[1:])) for line in said.decode().splitlines()}
    for name, (parts, start) in enumerate(events):
        uid, end = f"p{number}~{name}", start.timestamp() + YEARS * 365 * 86400
        right, own, theirs = ([moment for moment in moments if moment < end] for moments in (
            [int(one.timestamp()) for one in by_dateutil(parts, start)],
            [int(datetime.datetime.fromisoformat(one).timestamp()) for one in list(ours[uid])[:COMPARED]],
            libicals[uid]))
        what = f"{text_of(parts)} from {start:%Y-%m-%d %H:%M} {start.tzinfo}"
        check(own == right, f"{what} is as dateutil has it", (own, right))
        agreed = "dateutil is told the month; 3.3.10: one that a rule lacks is DTSTART's" if lacks_month(parts) else \
            "all three agree"
        reason = agreed if theirs == right else why_libical_differs(parts, start, right, theirs)
        check(reason, f"{what} is as libical has it", [[f"{datetime.datetime.fromtimestamp(m, start.tzinfo):%F %R}"
                                                       for m in side if m not in other][:3]
                                                      for side, other in ((right, theirs), (theirs, right))])
        reasons[reason] += 1


def check_rules(site):
    oracle = site.folder / "libical_starts"
    made = subprocess.run(["g++", ROOT / "tests/agenda/libical_starts.cpp", "-lical", "-o", oracle], check=False)
    if made.returncode != 0:
        print("skipped: it needs libical-dev; ./lockstep test agenda installs it")
        sys.exit(77)
    dice, reasons = random.Random(1), collections.Counter()
    for number in range(RULES // A_PERSON):
        compare(site, oracle, number, [draw_event(dice) for _ in range(A_PERSON)], reasons)
    for reason, count in reasons.most_common():
        print(f"{count:6} {reason}")


def check_positions_and_weeks(site):
    """BYSETPOS, BYWEEKNO and BYYEARDAY, against dateutil."""
    person, dice = site.enrol("ana"), random.Random(2)
    for _ in range(200):
        def some(most):
            return ",".join(str(dice.choice((1, -1)) * dice.randint(1, most)) for _ in range(2))
        days = {"BYDAY": ",".join(dice.sample(DAYS, 3))}
        parts = dice.choice([{"FREQ": dice.choice(["MONTHLY", "YEARLY"]), "INTERVAL": 2, "BYSETPOS": some(9), **days},
                             {"FREQ": "YEARLY", "BYWEEKNO": f"1,-1,{some(50)}", "WKST": dice.choice(DAYS), **days},
                             {"FREQ": "YEARLY", "BYYEARDAY": some(365)}])
        right = by_dateutil(parts, datetime.datetime(dice.randint(2020, 2040), 6, 1, tzinfo=datetime.timezone.utc))
        made = person.must("POST", "/events", {"start": f"{right[0]:%F}", "rule": text_of(parts | {"COUNT": COMPARED})})
        own = [one["start"] for one in person.must("GET", "/events?from=2020-01-01&to=2100-01-01")["events"]]
        check(own == [f"{one:%F}" for one in right], f"{text_of(parts)} is as dateutil has it", own)
        person.must("DELETE", f"/events/{made['id']}")


def check_zones(site):
    """Every zone of this machine, at noon of every third week, against Python's reading of the same files."""
    person = site.enrol("ana")
    for zone in sorted(zoneinfo.available_timezones() - {"localtime"}):
        made = person.must("POST", "/events", {"start": "2005-01-03T12:00", "zone": zone, "free": True,
                                               "rule": "FREQ=WEEKLY;INTERVAL=3"})
        seen = person.must("GET", "/events?from=2005-01-01&to=2045-01-01")["events"]
        read, rules = datetime.datetime.fromisoformat, zoneinfo.ZoneInfo(zone)
        wrong = [one for one in seen if read(one["start"]) != read(one["day"] + "T12:00").replace(tzinfo=rules)]
        check(len(seen) > 690 and not wrong, f"{zone} has Python's offsets", wrong[:2])
        person.must("DELETE", f"/events/{made['id']}")


if __name__ == "__main__":
    sys.exit(run(check_rules, check_positions_and_weeks, check_zones))
