#!/usr/bin/env python3
"""The agenda's JSON API (docs/reference/agenda_api.md), its files, and what rubbish does to it."""

import contextlib
import http.client
import json
import random
import re
import shutil
import signal
import ssl
import subprocess
import sys

from common import (PASSWORD, ROOT, Caller, Ctl, Site, WebSocket, by_password, check, free_ports, ics, run,
                    shown, until)

MAKE_CERTIFICATES = ROOT / "deploy/make-certificates.sh"


def refused(answer, status, word=""):
    return answer.status == status and word.encode() in answer.body


def check_people(site):
    ana, nobody = site.enrol("ana", title="Ána"), Caller(site.place)
    routes = set(re.findall(r'Route\{"(\w+)", "(\S+)",', (ROOT / "node/services/agenda/service.cpp").read_text()))
    page = re.findall(r"`(GET|POST|PUT|PATCH|DELETE) (/[^`? ]*)", (ROOT / "docs/reference/agenda_api.md").read_text())
    check(routes == {(method, re.sub(r"[A-Z]+(\.ics)?", "*", path)) for method, path in page}, "the page has each call")
    opened = {(method, path) for method, path in routes
              if nobody.ask(method, path.replace("*", "ana"), {}).status not in (401, 403)}
    check(opened == {("GET", "/"), ("GET", "/health"), ("POST", "/sessions"), ("GET", "/notices/stream")},
          "nothing else is open to strangers", opened)
    for method, path in (("POST", "/users"), ("POST", "/rooms"), ("POST", "/renewals"), ("PUT", "/users/ana/password")):
        check(ana.ask(method, path, {}).status == 403, f"{path} is an admin's")
    check(by_password(site, "ana").ask("GET", "/me").status == 401, "a password opens CalDAV alone")
    check(refused(site.admin.ask("POST", "/users", {"name": "ANA", "password": PASSWORD}), 409), "a name is one")
    check(refused(site.admin.ask("POST", "/users", {"name": "bob", "password": "short"}), 400, "8 to"), "passwords")
    stored = Caller(site.api[1]).ask("GET", "/v1/kv/users/ana").body
    check(b"scrypt$10$" in stored and PASSWORD.encode() not in stored
          and ana.authorization[-40:].encode() not in stored, "neither password nor token is stored", stored)

    feed = ana.must("GET", "/me")["subscription"]
    check(nobody.ask("GET", feed).status == 200, "a subscription needs its address alone")
    ana.must("PATCH", "/me", {"new_subscription": True})
    check(nobody.ask("GET", feed).status == 401, "which can be replaced")
    check(ana.ask("PATCH", "/me", {"password": "another one", "old_password": "wrong"}).status == 403, "the old one")
    check(by_password(site, "ana").ask("PROPFIND", "/dav/").status == 207, "CalDAV takes the password")
    ana.must("PATCH", "/me", {"password": "another one", "old_password": PASSWORD})
    check(ana.ask("GET", "/me").status == by_password(site, "ana").ask("PROPFIND", "/dav/").status == 401,
          "another password ends sessions, and the old one")
    bob = site.enrol("bob")
    bob.must("DELETE", "/sessions")
    check(bob.ask("GET", "/me").status == 401, "signing out ends a session")
    tries = [by_password(site, "bob", f"guess {n}").ask("GET", "/dav/").status for n in range(11)]
    check(tries == [401] * 10 + [429] and by_password(site, "bob").ask("GET", "/dav/").status == 429,
          "guessing is slowed down, and tells nothing meanwhile", tries)


def check_events(site):
    ana, zoe, bob = (site.enrol(name, zone="Europe/Madrid") for name in ("ana", "zoe", "bob"))
    site.admin.must("POST", "/rooms", {"name": "hall"})
    wish = {"name": "w", "title": "Secret", "start": "2030-03-25T09:00", "rule": "FREQ=WEEKLY;COUNT=3", "room": "hall",
            "people": ["Zoe"]}
    for wrong, codes in (({"end": "2030-03-25T08:00"}, {"why": "malformed", "mistake": "bad_end"}),
                         ({"end": "2032-03-25T09:00"}, {"why": "malformed", "mistake": "bad_length"}),
                         ({"end": "2030-05-25T09:00"}, {"why": "malformed", "mistake": "bad_booking"}),
                         ({"start": "1800-03-25T09:00"}, {"why": "malformed", "mistake": "bad_year"}),
                         ({"zone": "Mars"}, {"why": "malformed", "mistake": "bad_zone", "about": "Mars"}),
                         ({"room": "attic"}, {"why": "no_room", "about": "attic"})):
        error = ana.ask("POST", "/events", wish | wrong).json()
        check(error.pop("reason") and error == codes, f"a program can tell what is wrong with {wrong}", error)
    with WebSocket(site.place, "/notices/stream") as stream:
        stream.say({"token": zoe.authorization[7:]})
        check(stream.read() == {"number": 0, "missed": False, "notices": []}, "a stream begins with the present")
        check(ana.must("POST", "/events", wish) == ana.must("POST", "/events", wish), "a repetition does no harm")
        told = until(lambda: stream.read()["notices"])
        check(told == [{"number": 1, "news": "invited", "by": "ana", "event": "ana~w", "title": "Secret"}],
              "its guest is told", told)
    check([one["start"][5:13] for one in shown(zoe)] == ["03-25T08", "04-01T07", "04-08T07"], "summer time", shown(zoe))
    check(refused(bob.ask("POST", "/events", {"start": "2030-04-08T09:30", "room": "hall"}), 409, "T07:00"), "taken")
    check(bob.ask("GET", "/events/ana~w").status == bob.ask("DELETE", "/events/ana~w").status == 404, "not Bob's")
    check(zoe.ask("PATCH", "/events/ana~w", {"title": "Mine"}).status == 403, "nor Zoe's to change")
    own = zoe.must("POST", "/events", {"start": "2030-04-01T09:30", "end": "2030-04-01T11:00"})
    check(own["busy"] == [{"start": "2030-04-01T07:30:00Z", "end": "2030-04-01T08:00:00Z"}], "a person is warned", own)
    check([one.get("conflict") for one in shown(zoe)] == [None, True, True, None], "and sees it")
    busy = bob.ask("GET", "/busy?of=zoe,hall&from=2030-04-01&to=2030-04-02")
    check(b"Secret" not in busy.body and busy.json()["busy"]["zoe"][0]["end"] == "2030-04-01T09:00:00Z"
          and [len(busy.json()["busy"]["hall"]), len(busy.json()["free"])] == [1, 2], "busy times, no titles", busy)

    zoe.must("POST", "/events/ana~w/answer", {"answer": "accepted", "sequence": 0})
    ana.must("PATCH", "/events/ana~w", {"excluded": ["2030-04-08"], "changed": [{"day": "2030-04-01", "title": "2nd"}]})
    check([one["title"] for one in shown(ana)] == ["Secret", "2nd"] and shown(zoe)[0]["answer"] == "accepted", "stays")
    check(ana.ask("PATCH", "/events/ana~w", {"title": "Late", "edition": 1}).status == 412, "an old edition")
    ana.must("PATCH", "/events/ana~w", {"start": "2030-03-25T15:00"})
    check(shown(zoe)[0]["answer"] == "open" and shown(zoe)[0]["end"] == "2030-03-25T15:00:00Z", "a move resets")
    check(shown(ana)[1]["start"] == "2030-04-01T13:00:00Z", "an instance with another title moves too", shown(ana))
    with WebSocket(site.place, "/notices/stream") as stream:
        stream.say({"token": zoe.authorization[7:], "after": 1})
        check([one["news"] for one in stream.read()["notices"]] == ["changed", "moved"], "who was away goes on")
    for number in range(70):
        ana.must("POST", "/events", {"start": "2030-06-01", "people": ["bob"], "title": str(number)})
    late = bob.must("GET", "/notices?after=0")
    check(late["missed"] and len(late["notices"]) == 64 and len(shown(bob)) == 70, "or is told what it has missed")
    check(not bob.must("GET", "/notices?after=6")["missed"], "and only then")
    for part, word in (("FREQ=HOURLY", "HOURLY"), ("FREQ=DAILY;BYSETPOS=0", "BYSETPOS"),
                       ("FREQ=DAILY;BYHOUR=1", "BYHOUR"),
                       ("FREQ=DAILY;COUNT=1000000000", "COUNT"), ("FREQ=WEEKLY;BYDAY=2MO", "BYDAY")):
        answer = ana.ask("POST", "/events", {"start": "2030-01-01", "rule": part})
        check(answer.status in (400, 422) and word.encode() in answer.body, f"{word} is refused by name", answer)
    check(refused(ana.ask("POST", "/events", {"start": "2030-01-01", "rooom": "hall"}), 400, "rooom"), "a misspelling")
    check(ana.ask("POST", "/events", {"start": "2030-01-01", "zone": "../../../etc/passwd"}).status == 400, "a zone")


def check_zone_rules(site):
    """Madrid gives up summer time: the table of a later edition has Lagos's rules under its name."""
    ana = site.enrol("ana", zone="Europe/Madrid")
    site.admin.must("POST", "/rooms", {"name": "hall"})
    for name, hour, zone in (("a", 9, "Europe/Madrid"), ("b", 10, "Europe/Madrid"), ("c", 14, "Europe/Madrid"),
                             ("d", 13, "UTC")):
        ana.must("POST", "/events", {"name": name, "start": f"2090-07-03T{hour:02}:00", "zone": zone, "room": "hall"})
    (site.folder / "zones/Europe").mkdir(parents=True)
    shutil.copy("/usr/share/zoneinfo/Africa/Lagos", site.folder / "zones/Europe/Madrid")
    (site.folder / "zones/tzdata.zi").write_text("# version 2999a\n")
    site.kill(1)
    site.start(1, "--agenda.zones", str(site.folder / "zones"))
    site.wait_for(1)
    ana, admin = Caller(site.place, ana.authorization), Caller(site.place, site.admin.authorization)
    check(shown(ana, "2090-01-01", "2091-01-01")[0]["start"][11:13] == "07", "the rules are those of the log")
    told = admin.must("POST", "/renewals")
    check(told == {"renewed": 3, "forgotten": 0, "collisions": [{"event": "ana~c", "days": ["2090-07-03"]}]},
          "a renewal reports the collision", told)
    after = [(one["start"][11:13], one.get("lacks_room")) for one in shown(ana, "2090-01-01", "2091-01-01")]
    check(after == [("08", None), ("09", None), ("13", True), ("13", None)], "and nobody's room is taken", after)
    check([one["event"] for one in ana.must("GET", "/notices?after=0")["notices"]] == ["ana~c"], "its organizer hears")


OUTLOOK = """BEGIN:VTIMEZONE\nTZID:Romance Standard Time
BEGIN:STANDARD\nDTSTART:16010101T030000\nTZOFFSETFROM:+0200\nTZOFFSETTO:+0100
RRULE:FREQ=YEARLY;INTERVAL=1;BYDAY=-1SU;BYMONTH=10\nEND:STANDARD
BEGIN:DAYLIGHT\nDTSTART:16010101T020000\nTZOFFSETFROM:+0100\nTZOFFSETTO:+0200
RRULE:FREQ=YEARLY;INTERVAL=1;BYDAY=-1SU;BYMONTH=3\nEND:DAYLIGHT\nEND:VTIMEZONE\n"""
SAMPLE = ics('UID:a\nDTSTART;TZID="Romance Standard Time":20300325T090000\nDURATION:PT1H\nRRULE:FREQ=WEEKLY;COUNT=4\n'
             "EXDATE:20300408T070000Z\nSUMMARY:Año\\, uno\nATTENDEE;PARTSTAT=ACCEPTED:MAILTO:ZOE@agenda.invalid\n"
             "ATTENDEE:mailto:zoe@agenda.invalid\nATTENDEE:mailto:else@example.org\nX-OWN:kept\n"
             "BEGIN:VALARM\nACTION:DISPLAY\nTRIGGER:-PT5M\nEND:VALARM",
             "UID:b\nDTSTART;VALUE=DATE:20300601\nSUMMARY:" + "ñ" * 100,
             "UID:a\nRECURRENCE-ID;TZID=America/New_York:20300401T030000\nDTSTART:20300402T070000Z\nSUMMARY:Moved",
             "UID:c\nDTSTART:20300101T090000\nEXRULE:FREQ=DAILY", head=OUTLOOK)


def check_files(site):
    ana, zoe = site.enrol("ana"), site.enrol("zoe")
    whole = SAMPLE.encode()
    for saved in (whole, b"\xef\xbb\xbf" + whole, whole.replace(b"\r", b""), SAMPLE.encode("utf-16"), whole.strip(),
                  whole.replace(b"A\xc3\xb1o", b"A\xc3\r\n \xb1o")):
        told = ana.must("POST", "/import", saved)
        check(told["imported"] == 2 and "EXRULE" in told["refused"][0]["reason"], "a file of several UIDs", told)
    seen = [(one["title"][:8], one["start"][5:13]) for one in shown(ana)]
    check(seen == [("Año, uno", "03-25T08"), ("Moved", "04-02T07"), ("Año, uno", "04-15T07"), ("ñ" * 8, "06-01")],
          "an instance is named by its instant, in any zone", seen)
    check(len(zoe.must("GET", "/notices?after=0")["notices"]) == 1, "one identity a person, and one import of six")
    text = ana.ask("GET", "/export")
    lines = text.body.split(b"\r\n")
    check(all(len(line) <= 75 and line.decode() is not None and b"\n" not in line for line in lines), "lines fold")
    check({b"X-OWN:kept", b"TRIGGER:-PT5M", b"ATTENDEE:mailto:else@example.org"} < set(lines), "the rest is kept", text)
    check(b"VALARM" not in zoe.ask("GET", "/export").body, "a guest gets no alarm")
    check(ana.ask("GET", "/export", If_None_Match=text.headers["etag"]).status == 304, "nothing new")
    before = shown(ana)
    check(ana.must("POST", "/import", text.body) == {"imported": 2, "refused": []} and shown(ana) == before,
          "an export is imported as it was")
    check(refused(ana.ask("POST", "/import", whole[:-40]), 400, "line"), "a file that is cut off")
    check(refused(ana.ask("POST", "/import", SAMPLE.encode("latin-1")), 400, "UTF-8"), "or of a code page")
    Caller(site.api[1]).must("PUT", "/v1/kv/events/zoe/feed", "rubbish")
    check(refused(zoe.ask("GET", "/export"), 500, "events/zoe/feed"), "a damaged key is named")


def check_habits_of_exporters(site):
    ana = site.enrol("ana")
    left_behind = "UID:split\nDTSTART;TZID=Europe/Madrid:20300107T090000\nRRULE:FREQ=WEEKLY;UNTIL=20300106T225959Z"
    instances = [f"UID:theirs\nRECURRENCE-ID:2030020{day}T090000Z\nDTSTART:2030020{day}T100000Z" for day in (1, 8)]
    for stamp in (2020, 2021):
        nameless = [f"DTSTAMP:{stamp}0101T000000Z\nDTSTART:20300301T090000Z\nSUMMARY:{title}" for title in "ab"]
        told = ana.must("POST", "/import", ics(left_behind, *instances, *nameless))
        check(told == {"imported": 4, "refused": []}, "none is refused", told)
        seen = [one["start"][5:13] for one in shown(ana)]
        check(seen == ["02-01T10", "02-08T10", "03-01T09", "03-01T09"],
              "a series that ends before it starts has no instance; those without a series or a UID come once", seen)


def check_pages(site):
    ana = site.enrol("ana")
    ana.must("POST", "/import", ics(*(f"UID:{n}\nDTSTART:20300101T090000Z\nSUMMARY:{n}" for n in range(1100))))
    keys = Caller(site.api[1], site.admin.authorization)
    keys.must("PUT", "/v1/kv/events/ana/entry/ana~!", "no record")
    check(refused(ana.ask("GET", "/export"), 500, "ana~!"), "damage in the first page of several is named")
    keys.must("DELETE", "/v1/kv/events/ana/entry/ana~!")
    check(sorted(int(one["title"]) for one in shown(ana)) == list(range(1100)), "without it each event is there once")


def check_backup(site):
    ana, _ = site.enrol("ana"), site.enrol("zoe")
    site.admin.must("POST", "/rooms", {"name": "hall"})
    ana.must("POST", "/events", {"start": "2030-01-01T09:00", "room": "hall", "people": ["zoe"]})
    restored, other = (Site(site.build, site.folder / name, 1, 0) for name in ("restored", "other"))
    restored.folder.mkdir()
    other.folder.mkdir()
    ctl = Ctl(site.build / "lockstepctl", [site.api[1]])
    check(ctl("backup", site.folder / "backup", "--token", site.token).code == 0
          and ctl("restore", site.folder / "backup", "--data", restored.folder / "data-1").code == 0, "a backup")
    with other, contextlib.ExitStack() as stack:
        stack.push(restored)
        restored.start(1)
        ctl = Ctl(site.build / "lockstepctl", [restored.api[1]])
        check(until(lambda: ctl("shard", 3, "--token", restored.token).code == 0), "is restored and sharded")
        restored.wait_for(1)
        command = [sys.executable, "-B", ROOT / "deploy/groups/copy_keys.py", restored.api[1], other.api[1]]
        check([subprocess.run(command, check=False).returncode for _ in range(2)] == [0, 0], "is copied, also twice")
        for again in (Caller(one.place, ana.authorization) for one in (restored, other)):
            check(shown(again) == shown(ana), "and has the calendars")
            booking = {"start": "2030-01-01T09:00", "room": "hall"}
            check(again.ask("POST", "/events", booking).status == 409, "and rooms")


def check_https(site):
    ana, keys = site.enrol("ana"), site.folder / "keys"
    subprocess.run([MAKE_CERTIFICATES, keys, "1=127.0.0.1"], check=True, capture_output=True)
    site.kill(1)
    site.start(1, "--https.enabled", "--https.certificate", str(keys / "node-1.pem"), "--https.key",
               str(keys / "node-1.key"))
    trust = ssl.create_default_context(cafile=keys / "authority.pem")
    secured = Caller(site.place, ana.authorization)
    secured.connection = http.client.HTTPSConnection(site.place, timeout=60, context=trust)
    check(until(lambda: secured.ask("GET", "/me").status == 200), "it takes the node's HTTPS")
    check(ana.ask("GET", "/me").status != 200, "and nothing plain")


def check_rubbish(site):
    ana, dav, dice = site.enrol("ana"), by_password(site, "ana"), random.Random(1)
    site.enrol("zoe")
    site.admin.must("POST", "/rooms", {"name": "hall"})
    event = json.dumps({"start": "2030-01-31T09:00", "end": "2030-01-31T10:00:00+01:00", "zone": "Asia/Jerusalem",
                        "rule": "FREQ=MONTHLY;BYDAY=-1FR,2MO;BYMONTHDAY=-1,8;UNTIL=20400101", "room": "hall",
                        "excluded": ["2030-04-08"], "changed": [{"day": "2030-01-31", "start": "1999-01-01T00:00"}]})
    query = ('<c:calendar-query xmlns="DAV:" xmlns:c="urn:ietf:params:xml:ns:caldav"><prop><getetag/><c:calendar-data>'
             '<c:expand start="20300101T000000Z" end="20300201T000000Z"/></c:calendar-data></prop><c:filter>'
             '<c:comp-filter name="VCALENDAR"><c:comp-filter name="VEVENT"><c:time-range start="20300101T000000Z"/>'
             "</c:comp-filter></c:comp-filter></c:filter></c:calendar-query>")
    pieces = ["", "9", "0", "-", "9" * 20, "2199", "1900", "\0", '"', ";", ":", ",", "\r\n", "/", "null", "é"]
    statuses = set()
    for _ in range(1500):
        for who, method, path, text in ((ana, "POST", "/events", event), (ana, "POST", "/import", SAMPLE),
                                        (dav, "REPORT", "/dav/ana/agenda/", query)):
            for _ in range(dice.randint(1, 2)):
                at = dice.randrange(len(text))
                text = text[:at] + dice.choice(pieces) + text[at + dice.choice((0, 1, 1, 4, 30)):]
            statuses.add(who.ask(method, path, text).status)
    check({200, 201, 207, 400} <= statuses <= {200, 201, 207, 400, 403, 404, 409, 422},
          "it is refused or taken", statuses)
    check(ana.ask("GET", "/export").status == 200, "and what was taken can be written")
    bomb = '<!DOCTYPE a [<!ENTITY b "bbbb">]><a>&b;</a>'
    check([dav.ask("PROPFIND", "/dav/", text).status for text in (bomb, "<a>" * 100_000)] == [400, 400], "bombs")


def check_demonstration(site):
    for flags, word in ((["--listen.agenda", "127.0.0.1:1"], "groups"),
                        (["--listen.agenda", "0.0.0.0:1", "--groups.count", "1"], "clear text")):
        members = "1=127.0.0.1:{}/127.0.0.1:{}".format(*free_ports(2))
        ended = subprocess.run([site.build / "lockstepd", "--id", "1", "--members", members, "--data",
                                site.folder / word, *flags], capture_output=True, text=True, timeout=30)
        check(ended.returncode != 0 and word in ended.stderr, f"no agenda without {word}", ended.stderr)
    if site.build != ROOT / "build":
        return
    with subprocess.Popen([sys.executable, "-B", ROOT / "tools/agenda.py", "--port", "0"], stdout=subprocess.PIPE,
                          text=True) as demonstration:
        try:
            caller = Caller(re.search(r"http://(\S+)/", demonstration.stdout.readline())[1])
            token = caller.must("POST", "/sessions", {"name": "ana", "password": PASSWORD})["token"]
            check(b"Lab meeting" in Caller(caller.place, f"Bearer {token}").ask("GET", "/export").body, "samples")
        finally:
            demonstration.send_signal(signal.SIGINT)
        check(demonstration.wait(30) == 0 and caller.ask("GET", "/health").status == 0, "the demonstration ends")


if __name__ == "__main__":
    sys.exit(run(check_people, check_events, check_zone_rules, check_files, check_habits_of_exporters, check_pages,
                 check_backup, check_https, check_rubbish, check_demonstration))
