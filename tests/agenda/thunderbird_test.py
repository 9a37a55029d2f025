#!/usr/bin/env python3
"""Debian's Thunderbird finds a calendar, and writes and reads it while others use the JSON calls."""

import shutil
import sys

from common import PASSWORD, check, run, shown
from thunderbird import Thunderbird

MEETING = """UID:weekly
DTSTART;TZID=Europe/Madrid:20300325T090000
DTEND;TZID=Europe/Madrid:20300325T100000
RRULE:FREQ=WEEKLY;COUNT=4
SUMMARY:Reunión <&>
ORGANIZER:mailto:ana@agenda.invalid
ATTENDEE;PARTSTAT=NEEDS-ACTION;RSVP=TRUE:mailto:zoe@agenda.invalid
ATTENDEE;CUTYPE=ROOM:mailto:hall@agenda.invalid
BEGIN:VALARM
ACTION:DISPLAY
TRIGGER:-PT15M
DESCRIPTION:Soon
END:VALARM"""
EXCEPTIONS = """
    const second = event.recurrenceInfo.getNextOccurrence(event.startDate).clone();
    event.recurrenceInfo.removeOccurrenceAt(event.recurrenceInfo.getNextOccurrence(second.startDate).recurrenceId);
    second.startDate = time('20300402T100000Z').getInTimezone(cal.dtz.defaultTimezone);
    second.endDate = time('20300402T110000Z').getInTimezone(cal.dtz.defaultTimezone);
    event.recurrenceInfo.modifyException(second, true);"""
ACCEPT = """
    const guest = event.getAttendeeById('mailto:ana@agenda.invalid'), answer = guest.clone();
    answer.participationStatus = 'ACCEPTED';
    event.removeAttendee(guest);
    event.addAttendee(answer);"""


def starts(who):
    return [one["start"][5:13] for one in shown(who)]


def check_thunderbird(site):
    ana, zoe = site.enrol("ana"), site.enrol("zoe")
    site.admin.must("POST", "/rooms", {"name": "hall"})
    with Thunderbird(site.folder / "profile") as bird:
        found = bird.subscribe("ana", PASSWORD, f"http://{site.place}/dav/")
        check(found == [f"http://{site.place}/dav/ana/agenda/"], "it finds the calendar", found)
        bird.add(MEETING)
        check(starts(zoe) == ["03-25T08", "04-01T07", "04-08T07", "04-15T07"], "its series reaches a guest", shown(zoe))
        check(zoe.ask("POST", "/events", {"start": "2030-04-08T07:30", "room": "hall"}).status == 409, "and the room")
        zoe.must("POST", "/events/ana~weekly/answer", {"answer": "accepted"})
        seen = bird.shown()
        check(len(seen) == 4 and seen[1] == "20300401T070000Z, Reunión <&>, zoe ACCEPTED, hall ACCEPTED",
              "it hears the answer", seen)

        bird.change("weekly", EXCEPTIONS)
        check(starts(zoe) == ["03-25T08", "04-02T10", "04-15T07"], "it moves one and drops one", shown(zoe))
        seen = bird.shown()
        check(seen[1] == "20300402T100000Z, Reunión <&>, zoe NEEDS-ACTION, hall ACCEPTED", "which asks anew", seen)
        bird.delete("weekly")
        check(starts(zoe) == [], "it cancels")

        lunch = zoe.must("POST", "/events", {"title": "Lunch", "start": "2030-06-01T13:00", "people": ["ana"]})["id"]
        seen = bird.shown()
        check(seen == ["20300601T130000Z, Lunch, ana NEEDS-ACTION"], "it is invited", seen)
        bird.change(lunch, ACCEPT)
        check([one["answer"] for one in shown(ana)] == ["accepted"], "and accepts", shown(ana))
        zoe.must("DELETE", f"/events/{lunch}")
        check(bird.shown() == [], "what is cancelled goes")


if __name__ == "__main__":
    if not shutil.which("thunderbird"):
        print("skipped: it needs thunderbird; ./lockstep test agenda installs it")
        sys.exit(77)
    sys.exit(run(check_thunderbird))
