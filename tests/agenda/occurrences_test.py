#!/usr/bin/env python3
"""Single occurrences of a series, and files as calendar programs write them, through CalDAV and the JSON API."""

import sys

from common import by_password, check, ics, run, shown

HOST = "ORGANIZER:mailto:ana@agenda.invalid"
ZOE, BOB = (f"ATTENDEE:mailto:{name}@agenda.invalid" for name in ("zoe", "bob"))
HALL, LAB = (f"ATTENDEE;CUTYPE=ROOM:mailto:{name}@agenda.invalid" for name in ("hall", "lab"))
INVITATION = "/dav/zoe/agenda/ana~s.ics"
WEEKLY = {"name": "s", "title": "T", "start": "2030-04-01T09:00", "rule": "FREQ=WEEKLY;BYDAY=MO;COUNT=5"}


def single(*lines, day=1):
    return "\n".join(["UID:s", f"DTSTART;TZID=Europe/Paris:203004{day:02}T090000", "DURATION:PT1H", *lines])


def series(*lines):
    """On Mondays: 1, 8 and 15 April."""
    return single("RRULE:FREQ=WEEKLY;COUNT=3", *lines)


def on(day, *lines):
    return single(f"RECURRENCE-ID;TZID=Europe/Paris:203004{day:02}T090000", *lines, day=day)


def days(who):
    return [int(one["start"][8:10]) for one in shown(who)]


def each(who, field):
    return [one.get(field) for one in shown(who)]


def news(who):
    return [one["news"] for one in who.must("GET", "/notices?after=0")["notices"]]


def same(found, expected, what):
    check(found == expected, what, found)


class Office:
    def __init__(self, site):
        self.site = site
        self.ana, self.zoe, self.bob = (site.enrol(name, zone="Europe/Paris") for name in ("ana", "zoe", "bob"))
        for room in ("hall", "lab"):
            site.admin.must("POST", "/rooms", {"name": room})

    def dav(self, method, path, body=None):
        return by_password(self.site, path.split("/")[2]).ask(method, path, body)

    def put(self, *events, head=""):
        answer = self.dav("PUT", "/dav/ana/agenda/s.ics", ics(*events, head=head))
        check(answer.status in (201, 204), "the PUT is accepted", (answer, events))

    def get(self, path="/dav/ana/agenda/s.ics"):
        return self.dav("GET", path).body.decode().replace("\r\n ", "")

    def busy(self, name):
        spans = self.ana.must("GET", f"/busy?of={name}&from=2030-01-01&to=2031-01-01")["busy"][name]
        return [int(one["start"][8:10]) for one in spans]


def check_privacy(site):
    office = Office(site)
    secret = series(HOST, BOB, HALL, "SUMMARY:secret", "DESCRIPTION:secret", "LOCATION:secret", "X-A:secret")
    office.put(secret, on(8, HOST, ZOE, "SUMMARY:Open"), on(15, HOST, BOB, "SUMMARY:secret too"))
    same((days(office.zoe), days(office.bob), office.busy("zoe")), ([8], [1, 15], [8]), "each day has its guests")
    seen = office.get(INVITATION) + "".join(office.zoe.ask("GET", path).body.decode() for path in (
        "/export", "/events/ana~s", "/events/ana~s?day=2030-04-01", "/events/ana~s?day=2030-04-15", "/notices?after=0"))
    same([word for word in ("secret", "bob", "hall", "WEEKLY", "Open") if word in seen], ["Open"], "nothing else leaks")
    other = office.get("/dav/bob/agenda/ana~s.ics")
    check("Open" not in other and "zoe" not in other, "nor does the occurrence leak to a guest of the series", other)
    office.dav("PUT", INVITATION, office.get(INVITATION).replace("NEEDS-ACTION", "ACCEPTED"))
    office.put(secret.replace("secret", "secret 2"), on(8, HOST, ZOE, "SUMMARY:Open"))
    same((news(office.zoe), each(office.zoe, "answer")), (["invited"], ["accepted"]), "other days are not her news")
    office.put(secret)
    last = office.zoe.must("GET", "/notices?after=0")["notices"][-1]
    same((days(office.zoe), last["news"], last["title"]), ([], "cancelled", "Open"), "the cancellation has her title")


def check_rooms_and_status(site):
    office = Office(site)
    office.put(series(), on(8, HOST, HALL))
    same(office.busy("hall"), [8], "a room of one occurrence")
    office.put(series(HOST, HALL), on(8, HOST, LAB, "TRANSP:TRANSPARENT"), on(15, HOST, HALL, "STATUS:CANCELLED"))
    same([office.busy(name) for name in ("hall", "lab", "ana")], [[1], [8], [1]], "another room, free, and cancelled")
    office.bob.must("POST", "/events", {"name": "b", "start": "2030-04-15T09:00", "room": "hall"})
    again = office.ana.ask("PATCH", "/events/ana~s?day=2030-04-15", {"cancelled": False})
    same(again.json().get("why"), "room_taken", "confirming again needs the room")
    office.put(single(HOST, ZOE, LAB))
    office.put(single(HOST, ZOE, LAB, "STATUS:CANCELLED"))
    same((office.busy("lab"), days(office.zoe), news(office.zoe)), ([], [], ["invited", "cancelled"]), "cancelled")
    office.dav("PUT", "/dav/ana/agenda/s.ics", office.get().replace("CANCELLED", "CONFIRMED"))
    same([office.busy(name) for name in ("lab", "ana", "zoe")], [[1]] * 3, "confirmed again")
    office.put(on(8, HOST, ZOE, HALL), on(22, HOST, ZOE, HALL))
    office.ana.must("PATCH", "/events/ana~s", {"room": "lab", "people": []})
    same((office.busy("lab"), days(office.zoe)), ([8, 22], []), "an edit reaches occurrences without their series")


def check_answers(site):
    office = Office(site)
    ana, zoe = office.ana, office.zoe
    office.put(series(HOST, ZOE))
    yes, no = (ZOE.replace(":", f";PARTSTAT={word}:", 1) for word in ("ACCEPTED", "DECLINED"))
    same(office.dav("PUT", INVITATION, ics(series(HOST, yes), on(8, HOST, no))).status, 204, "a guest declines one day")
    same((each(zoe, "answer"), office.busy("zoe")), (["accepted", "declined", "accepted"], [1, 15]), "and is free then")
    check("DECLINED" in office.get().split("RECURRENCE-ID")[-1], "the organizer sees it", office.get())
    office.dav("PUT", "/dav/ana/agenda/s.ics", office.get())
    same(ana.must("GET", "/events/ana~s")["changed"], [], "an answer does not become an edit")
    same(office.dav("PUT", INVITATION, office.get(INVITATION).replace("T09", "T08")).status, 403, "she cannot move it")
    same([office.dav("PUT", INVITATION, office.get(INVITATION).replace("END:VEVENT", f"{line}\r\nEND:VEVENT", 1)).status
          for line in (HALL, BOB, "STATUS:CANCELLED", "TRANSP:TRANSPARENT")], [403] * 4, "or book, invite or cancel")
    alarm = "BEGIN:VALARM\nACTION:DISPLAY\nTRIGGER:-PT9M\nEND:VALARM"
    office.dav("PUT", INVITATION, ics(series(HOST, yes, "EXDATE:20300408T070000Z", alarm)))
    same((days(zoe), days(ana)), ([1, 15], [1, 8, 15]), "she deletes a day from her own calendar")
    check("PT9M" in office.get(INVITATION) and "PT9M" not in office.get(), "her alarm is her own")
    office.put(series(HOST, ZOE, "X-MOZ-LASTACK:20300401T065500Z", "X-MOZ-GENERATION:2",
                      "LAST-MODIFIED:20300401T065500Z", alarm.replace("END", "ACKNOWLEDGED:20300401T065500Z\nEND")))
    same(news(zoe), ["invited"], "dismissing an alarm notifies nobody")
    ana.must("PATCH", "/events/ana~s?day=2030-04-15", {"start": "2030-04-16T09:00"})
    same(each(zoe, "answer"), ["accepted", "open"], "moving one day resets one answer")
    office.dav("PUT", INVITATION, ics(series(HOST, yes).replace("COUNT=3", "COUNT=1")))
    same(days(zoe), [1], "a guest's shorter rule deletes the following days")


def check_guest_edits(site):
    office = Office(site)
    yes, far, title = ZOE.replace(":", ";PARTSTAT=ACCEPTED:", 1), "ATTENDEE:mailto:far@example.com", "SUMMARY:A b"
    usual, own = [BOB, HALL, far, title], [LAB, "SUMMARY:Own"]
    office.put(series(HOST, ZOE, *usual), on(8, HOST, ZOE, *own))

    def send(answer, first, second):
        return office.dav("PUT", INVITATION, ics(series(HOST, answer, *first), on(8, HOST, ZOE, *second))).status

    for edit in (([HALL, far, title], own), ([BOB, far, title], own), ([BOB, HALL, title], own), (usual, own + [BOB]),
                 (usual, own + [far]), ([BOB, LAB, far, title], [HALL, "SUMMARY:Own"]), (usual, [LAB, "SUMMARY:Hers"]),
                 (usual + ["DESCRIPTION:Hers"], own), (usual + ["STATUS:CANCELLED"], own)):
        same([send(answer, *edit) for answer in (ZOE, yes)], [403, 403], f"a guest cannot save {edit}")
    same(send(ZOE, usual, own + ["TRANSP:TRANSPARENT"]), 403, "or make one day free")
    same(office.dav("PUT", INVITATION, office.get(INVITATION)).status, 204, "an unchanged copy is accepted")
    rewritten = [far, HALL, BOB, HOST.replace("ORGANIZER", "ATTENDEE"), "SUMMARY:A\u00a0b\\n", "TRANSP:TRANSPARENT"]
    same(send(yes, rewritten, own), 204, "a client may reformat the event when it answers")
    same(each(office.zoe, "answer"), ["accepted", "open", "accepted"], "an edited day keeps its answer")


def check_omitted_details(site):
    office = Office(site)
    office.put(series(HOST, ZOE, HALL.replace(";CUTYPE=ROOM", "")), on(8, HOST, BOB, LAB, "TRANSP:TRANSPARENT"))
    same(office.busy("hall"), [1, 15], "a room needs no CUTYPE")
    office.ana.must("PATCH", "/events/ana~s", {"changed": [{"day": "2030-04-08", "title": "New"}]})
    same((days(office.zoe), each(office.bob, "title"), office.busy("lab"), office.busy("ana")),
         ([1, 15], ["New"], [8], [1, 15]), "an occurrence keeps omitted details")
    office.ana.must("PATCH", "/events/ana~s", {"changed": [{"day": "2030-04-08", "room": "hall", "people": ["zoe"]}]})
    same((days(office.zoe), days(office.bob), office.busy("lab")), ([1, 8, 15], [], []), "and takes given ones")
    office.put(series(HOST, HALL, "RDATE:20900403T070000Z", "SEQUENCE:5"))
    same(each(office.ana, "room")[:3], ["hall"] * 3, "a series with a distant date has its room")
    office.bob.must("POST", "/events", {"start": "2090-04-03T09:00", "room": "hall"})  # but not yet on that date
    office.ana.must("POST", "/import", ics(series("SUMMARY:Old", "SEQUENCE:1")))
    same(each(office.ana, "title"), ["Old"] * 3, "an import replaces a series whatever its SEQUENCE")


def check_scopes(site):
    office = Office(site)
    ana, zoe = office.ana, office.zoe
    ana.must("POST", "/events", {**WEEKLY, "room": "hall", "people": ["zoe"]})
    ana.must("DELETE", "/events/ana~s?day=2030-04-08")
    ana.must("PATCH", "/events/ana~s?day=2030-04-15", {"title": "Own", "people": ["zoe", "bob"], "room": "lab"})
    ana.must("PATCH", "/events/ana~s", {"start": "2030-04-02T09:00"})
    same((days(ana), each(ana, "title"), days(office.bob), office.busy("lab")),
         ([2, 16, 23, 30], ["T", "Own", "T", "T"], [16], [16]), "exceptions move with their series")
    same(ana.must("GET", "/events/ana~s")["rule"], "FREQ=WEEKLY;COUNT=5;BYDAY=TU", "and so does BYDAY")
    zoe.must("POST", "/events/ana~s/answer?day=2030-04-16&scope=following", {"answer": "accepted"})
    edit = {"title": "New", "edition": ana.must("GET", "/events/ana~s")["edition"]}
    rest, again = (ana.must("PATCH", "/events/ana~s?day=2030-04-23&scope=following", edit)["id"] for _ in range(2))
    same((again, each(zoe, "title"), each(zoe, "answer"), office.busy("hall")),
         (rest, ["T", "Own", "New", "New"], ["open"] + ["accepted"] * 3, [2, 23, 30]), "a split keeps everything")
    office.bob.must("POST", "/events", {"start": "2030-04-30T11:00", "room": "hall"})
    refused = ana.ask("PATCH", f"/events/{rest}?day=2030-04-30&scope=following", {"start": "2030-04-30T11:00"})
    same((refused.status, days(ana)), (409, [2, 16, 23, 30]), "a refused split changes nothing")
    zoe.must("DELETE", f"/events/{rest}?day=2030-04-30&scope=following")
    ana.must("DELETE", "/events/ana~s?day=2030-04-16&scope=following")
    same((days(ana), days(zoe), office.busy("lab")), ([2, 23, 30], [2, 23], []), "the following days are deleted")
    same([ana.ask("DELETE", f"/events/ana~s?{query}").status for query in ("day=2030-04-03", "scope=this")], [404, 400],
         "a wrong selection deletes nothing")


def check_ordinary_files(site):
    office = Office(site)
    for events, expected in (
            ([single("RRULE:FREQ=MONTHLY;BYDAY=MO;BYSETPOS=2;COUNT=3", day=8)], [8, 13, 10]),
            ([single("RRULE:FREQ=YEARLY;BYWEEKNO=14,16;BYDAY=MO;COUNT=2")], [1, 15]),
            ([series("RDATE:20300418T070000Z,20300408T120000Z", "RDATE;VALUE=PERIOD:20300420T120000Z/PT3H")],
             [1, 8, 8, 15, 18, 20]),
            ([single("RRULE:")], [1]),
            ([single("RRULE:FREQ=WEEKLY;BYDAY=MO, WE;COUNT=3;")], [1, 3, 8]),
            ([single().replace("Europe/Paris", "Romance Standard Time")], [1]),
            ([single("SEQUENCE:2", day=5), single("SEQUENCE:1")], [5]),
            ([series(), "UID:s\nRECURRENCE-ID:20300408T070000Z\nDTSTART;VALUE=DATE:20300409"], [1, 9, 15]),
            ([on(8, "SEQUENCE:2", "SUMMARY:new"), on(8, "SEQUENCE:1", "SUMMARY:old"), on(15)], [8, 15])):
        office.dav("DELETE", "/dav/ana/agenda/s.ics")
        office.put(*events)
        same(days(office.ana), expected, f"the days of {events}")
        before = shown(office.ana)
        office.dav("PUT", "/dav/ana/agenda/s.ics", office.get())
        same(shown(office.ana), before, "and they survive a GET and PUT")
    same((office.get().count("RECURRENCE-ID"), office.get().count("BEGIN:VEVENT")), (2, 2), "no series is invented")
    office.ana.must("POST", "/import", ics(on(8, "SEQUENCE:1", "SUMMARY:old"), on(22, "SUMMARY:more")))
    same(each(office.ana, "title"), ["new", "", "more"], "imported occurrences merge, and the higher SEQUENCE wins")
    told = office.bob.must("POST", "/import", ics(single(), single(), single(day=2), "UID:x\nnot a line"))
    same((days(office.bob), [one["uid"] for one in told["refused"]]), ([1, 2], ["x"]), "a repeated UID, a broken event")


def check_round_trip(site):
    office = Office(site)
    lines = ["UID:s", "DTSTART:20300401T090000", "DTEND:20300401T100000", "SEQUENCE:7", "SUMMARY;LANGUAGE=de:Tag",
             "LAST-MODIFIED:20260101T000000Z", r'DESCRIPTION;ALTREP="cid:a;b":C:\Users\x', HOST,
             'ATTENDEE;CN="Z, Zoe";ROLE=OPT-PARTICIPANT;PARTSTAT=NEEDS-ACTION;RSVP=TRUE:mailto:zoe@agenda.invalid']
    office.put("\n".join(lines))
    same(set(lines) - set(office.get().split("\r\n")), set(), "every line comes back")
    office.ana.must("PATCH", "/events/ana~s", {"description": "new", "start": "2030-04-02T09:00"})
    check("ALTREP" not in office.get() and "SEQUENCE:8" in office.get(), "an edit updates them", office.get())
    path = "/dav/ana/agenda/a%2Fb~c.ics"
    same([office.dav("PUT", path, ics(single().replace("UID:s", f"UID:{uid}"))).status for uid in "sts"],
         [409, 201, 409], "neither a new nor a changed resource takes a UID that is in use")
    check(path.encode() in office.dav("PROPFIND", "/dav/ana/agenda/").body and "UID:t" in office.get(path), "%2F")


def check_addresses(site):
    office = Office(site)
    event = single("ORGANIZER:mailto:Ana@example.org", "ATTENDEE:mailto:zoe@example.org", HALL)
    answer = office.dav("PUT", "/dav/ana/agenda/s.ics", ics(event))
    check(answer.status == 403 and b"Ana@example.org" in answer.body, "an unknown organizer is named", answer)
    for name in ("ana", "zoe"):
        site.admin.must("PUT", f"/users/{name}/addresses", {"addresses": [f"{name}@example.org"]})
    same([who.ask("PUT", "/users/bob/addresses", {"addresses": ["zoe@example.org"]}).status
          for who in (site.admin, office.bob)], [409, 403], "an address has one holder, whom an admin names")
    office.put(event)
    same((office.busy("hall"), days(office.zoe)), ([1], [1]), "a known address books and invites")
    office.dav("PUT", INVITATION, office.get(INVITATION).replace("NEEDS-ACTION", "ACCEPTED"))
    check("ACCEPTED:mailto:zoe@example.org" in office.get(), "and answers", office.get())
    office.put(single("ORGANIZER:mailto:far@example.com", "ATTENDEE:mailto:ana@example.org", BOB))
    same(days(office.bob), [], "a received invitation is a private copy")


if __name__ == "__main__":
    sys.exit(run(check_privacy, check_rooms_and_status, check_answers, check_scopes, check_ordinary_files,
                 check_round_trip, check_addresses, check_guest_edits, check_omitted_details))
