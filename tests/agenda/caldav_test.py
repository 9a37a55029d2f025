#!/usr/bin/env python3
"""CalDAV with Debian's clients: python3-caldav, vdirsyncer and khal; and request by request."""

import datetime
import os
import subprocess
import sys
from xml.etree import ElementTree

from common import PASSWORD, Caller, by_password, check, ics, need, run, shown

need("caldav", "vdirsyncer", "khal", "icalendar")
import caldav  # noqa: E402
import icalendar  # noqa: E402

SPACES = 'xmlns:D="DAV:" xmlns:C="urn:ietf:params:xml:ns:caldav" xmlns:CS="http://calendarserver.org/ns/"'
HOME = "/dav/ana/agenda/"
WEEKLY = ics("UID:w\nDTSTART;TZID=Europe/Madrid:20300325T090000\nDTEND;TZID=Europe/Madrid:20300325T100000\n"
             "RRULE:FREQ=WEEKLY;COUNT=3\nSUMMARY:Weekly <&>")


def xml(caller, method, path, element, inner, depth="0"):
    answer = caller.ask(method, path, f'<?xml version="1.0"?><{element} {SPACES}>{inner}</{element}>', Depth=depth)
    return ElementTree.fromstring(answer.body)


def texts(tree, name):
    return [one.text for one in tree.iterfind(f".//{{*}}{name}")]


def synchronize(caller, token, home=HOME):
    """Of each resource its ETag, or None where it is gone; and the next token."""
    tree = xml(caller, "REPORT", home, "D:sync-collection", f"<D:sync-token>{token}</D:sync-token><D:sync-level>1"
               "</D:sync-level><D:prop><D:getcontenttype/><D:getetag/></D:prop>", "1")
    return ({texts(one, "href")[0]: (texts(one, "getetag") or [None])[0] for one in tree.iterfind("{*}response")},
            (texts(tree, "sync-token") or [tree[0].tag])[0])


def check_requests(site):
    ana, zoe = (site.enrol(name) and by_password(site, name) for name in ("ana", "zoe"))
    site.admin.must("POST", "/rooms", {"name": "hall"})
    check(ana.ask("PROPFIND", "/.well-known/caldav").headers["location"] == "/dav/", "it is found by the host alone")
    check("Basic" in Caller(site.place).ask("PROPFIND", "/dav/").headers["www-authenticate"], "and asks who it is")
    tree = xml(ana, "PROPFIND", "/dav/", "D:propfind",
               "<D:prop><D:current-user-principal/><C:calendar-home-set/></D:prop>")
    check(texts(tree, "href") == ["/dav/", "/dav/ana/", "/dav/ana/"], "a principal and its home", texts(tree, "href"))
    tree = xml(ana, "PROPFIND", "/dav/ana/", "D:propfind", "<D:prop><D:resourcetype/><D:displayname/><D:owner/>"
               "<D:current-user-privilege-set/><D:supported-report-set/><C:supported-calendar-component-set/>"
               '<CS:getctag/><A:calendar-color xmlns:A="http://apple.com/ns/ical/"/></D:prop>', "1")
    check(all(texts(tree[1][1], name) for name in ("calendar", "write", "sync-collection", "comp", "getctag"))
          and texts(tree[1][2], "status") == ["HTTP/1.1 404 Not Found"], "the calendar, and what it lacks")
    check("calendar-access" in ana.ask("OPTIONS", "/dav/ana/").headers["dav"], "OPTIONS")
    check(zoe.ask("PROPFIND", HOME).status == 404, "nobody else sees it")

    meeting = WEEKLY.replace("SUMMARY", "ORGANIZER:mailto:ana@agenda.invalid\r\nATTENDEE:mailto:zoe@agenda.invalid\r\n"
                             "ATTENDEE;CUTYPE=ROOM:mailto:hall@agenda.invalid\r\nSUMMARY")
    path = HOME + "a%20b%40c.ics"
    check([ana.ask("PUT", path, meeting, If_None_Match="*").status for _ in range(2)] == [201, 412], "it is made once")
    check(ana.ask("PUT", HOME + "other.ics", meeting).status == 409, "a UID has one resource")
    hers = meeting.replace("UID:w", "UID:z").replace("ana@", "zoe@")
    check(zoe.ask("PUT", "/dav/zoe/agenda/z.ics", hers).status == 409, "and the room is taken")
    tags, token = synchronize(ana, "")
    tree = xml(ana, "REPORT", HOME, "C:calendar-multiget", f"<D:prop><D:getetag/><C:calendar-data/></D:prop>"
               f"<D:href>{path}</D:href><D:href>{HOME}none.ics</D:href>", "1")
    check(texts(tree, "getetag") == [tags[path]] and "Weekly <&>\r\n" in texts(tree, "calendar-data")[0]
          and "404" in texts(tree[1], "status")[0], "multiget")

    (invitation, tag), = synchronize(zoe, "", "/dav/zoe/agenda/")[0].items()
    accepted = zoe.ask("GET", invitation).body.replace(b"NEEDS-ACTION", b"ACCEPTED").replace(b"Weekly", b"Weekly!")
    check(zoe.ask("PUT", invitation, accepted, If_Match=tag).status == 204, "a guest answers with a PUT")
    changed, token = synchronize(ana, token)
    text = ana.ask("GET", path).body.replace(b"\r\n ", b"")
    check(list(changed) == [path] and b"ACCEPTED:mailto:zoe" in text and b"Weekly!" not in text,
          "which alone is taken")
    check(ana.ask("PUT", path, text, If_Match=tags[path]).status == ana.ask("DELETE", path, If_Match=tags[path]).status
          == 412, "an old ETag changes nothing")
    check(synchronize(ana, token)[0] == {} and ana.ask("DELETE", path, If_Match=changed[path]).status == 204
          and synchronize(ana, token)[0] == {path: None}, "a deletion is told")
    check(synchronize(ana, token + "0")[1] == "{DAV:}valid-sync-token", "a token of elsewhere is refused")


def check_python_caldav(site):
    ana = site.enrol("ana")
    calendar, = caldav.DAVClient(f"http://{site.place}/", username="ana", password=PASSWORD).principal().calendars()
    calendar.save_event(WEEKLY)
    synced = calendar.objects_by_sync_token(load_objects=True)
    april = {"start": datetime.datetime(2030, 4, 1), "end": datetime.datetime(2030, 5, 1)}
    check(len(calendar.date_search(**april, expand=False)) == 1, "a series is found by its instances")
    check(calendar.date_search(**april, expand=True)[0].data.count("RECURRENCE-ID") == 2, "and expanded")
    check(calendar.date_search(datetime.datetime(2030, 4, 2), datetime.datetime(2030, 4, 7)) == [], "and not between")
    check(calendar.freebusy_request(**april).data.count("FREEBUSY:2030") == 2 and calendar.todos() == [], "busy times")
    event = calendar.event_by_uid("w")
    event.vobject_instance.vevent.summary.value = "Other"
    event.save()
    check([one["title"] for one in shown(ana)] == ["Other"] * 3, "it is changed", shown(ana))
    ana.must("POST", "/events", {"start": "2030-06-01", "title": "Ñu"})
    event.delete()
    updated, deleted = synced.sync()
    check(["Ñu" in one.data for one in updated] == [True] and len(deleted) == 1, "and synchronized")
    read = icalendar.Calendar.from_ical(Caller(site.place).ask("GET", ana.must("GET", "/me")["subscription"]).body)
    check([(one["SUMMARY"], one.decoded("DTEND"), "DTSTAMP" in one, one.errors) for one in read.walk("VEVENT")]
          == [("Ñu", datetime.date(2030, 6, 2), True, [])], "python3-icalendar reads the subscription")


def check_vdirsyncer_and_khal(site):
    ana, folder = site.enrol("ana"), site.folder
    (folder / "vdirsyncer").write_text(
        f'[general]\nstatus_path = "{folder}/status"\n[pair both]\na = "here"\nb = "there"\ncollections = ["from b"]\n'
        f'[storage here]\ntype = "filesystem"\npath = "{folder}/local"\nfileext = ".ics"\n[storage there]\n'
        f'type = "caldav"\nurl = "http://{site.place}/"\nusername = "ana"\npassword = "{PASSWORD}"\n')
    (folder / "khal").write_text(
        f"[calendars]\n[[own]]\npath = {folder}/local/agenda\n[sqlite]\npath = {folder}/khal.db\n[locale]\n"
        "timeformat = %H:%M\ndateformat = %Y-%m-%d\nlongdateformat = %Y-%m-%d\ndatetimeformat = %Y-%m-%d %H:%M\n"
        "longdatetimeformat = %Y-%m-%d %H:%M\nlocal_timezone = Europe/Madrid\ndefault_timezone = Europe/Madrid\n")

    def call(program, *words):
        done = subprocess.run([f"/usr/bin/{program}", "-c", folder / program, *words], input="y\n", text=True,
                              timeout=60, capture_output=True,
                              env={"HOME": str(folder), "LANG": "C.UTF-8", "PATH": os.defpath})
        check(done.returncode == 0, f"{program} {words[0]}", done.stderr[-600:])
        return done.stdout + done.stderr

    ana.must("POST", "/import", WEEKLY)
    call("vdirsyncer", "discover")
    call("vdirsyncer", "sync")
    check("09:00-10:00 Weekly" in call("khal", "list", "2030-04-01", "1d"), "khal shows it, in summer time")
    call("khal", "new", "-a", "own", "2030-07-01", "12:00", "13:00", "From khal", "-r", "daily", "-u", "2030-07-02")
    call("vdirsyncer", "sync")
    own = [one["start"] for one in shown(ana) if one["title"] == "From khal"]
    check(own[:1] == ["2030-07-01T10:00:00Z"], "and what it makes arrives", shown(ana))
    ana.must("DELETE", f"/events/{shown(ana)[0]['id']}")
    call("vdirsyncer", "sync")
    check("Weekly" not in call("khal", "list", "2030-04-01", "1d"), "a deletion reaches it")
    check("Copying" not in call("vdirsyncer", "sync"), "and then there is peace")


if __name__ == "__main__":
    sys.exit(run(check_requests, check_python_caldav, check_vdirsyncer_and_khal))
