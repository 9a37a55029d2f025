#!/usr/bin/env python3
"""Operating an agenda: removals, quotas, oversized requests, and the upgrade from release 18bf908."""

import shutil
import sys

from common import PASSWORD, Caller, Site, by_password, check, ics, run, shown, until
from occurrences_test import HALL, HOST, INVITATION, WEEKLY, ZOE, Office, days, each, news, on, same, series, single
from released_kit_test import RELEASED, unpacked
from released_programs import can_run


def restart(site, node, *flags):
    site.kill(node)
    site.start(node, *flags)
    site.wait_for(node)
    site.admin.connection.close()


def check_removal(site):
    office = Office(site)
    ana, zoe, bob = office.ana, office.zoe, office.bob
    site.admin.must("PUT", "/users/ana/addresses", {"addresses": ["a@example.org"]})
    ana.must("POST", "/groups", {"name": "team"})
    for who in (ana, zoe):
        who.must("PUT", "/groups/team/members/zoe")
    office.put(series(HOST, ZOE, HALL))
    bob.must("POST", "/events", {**WEEKLY, "room": "lab", "people": ["ana"],
                                 "changed": [{"day": "2030-04-22", "room": "hall"}]})
    same([zoe.ask("DELETE", path).status for path in ("/users/ana", "/rooms/lab", "/groups/team")], [403] * 3, "rights")
    same([site.admin.ask("DELETE", f"/users/{name}").status for name in ("ana", "ana", "lab")], [204, 404, 404], "once")
    same((ana.ask("GET", "/me").status, days(zoe), news(zoe)[-1], bob.must("GET", "/events/bob~s")["guests"]),
         (401, [], "cancelled", []), "her session, events and invitations are gone")
    keys = Caller(site.api[1]).must("GET", "/v1/kv?prefix=events/ana/")["keys"]
    same([one["key"] for one in keys], ["events/ana/feed"], "only the change number remains")
    same(bob.ask("PATCH", "/events/bob~s", {"people": ["ana"]}).status, 404, "she cannot be invited")
    office.ana = site.enrol("ana", addresses=["a@example.org"])
    same((days(office.ana), news(office.ana), office.ana.must("GET", "/groups")["groups"]), ([], [], []),
         "the next holder of her name inherits nothing")
    zoe.must("DELETE", "/groups/team")
    same(zoe.must("GET", "/groups")["groups"], [], "the remaining member leads the group, and deletes it")
    site.admin.must("DELETE", "/rooms/lab")
    same((each(bob, "room"), news(bob)), ([None] * 3 + ["hall", None], ["collided"]), "events lose a removed room")
    same(bob.ask("PATCH", "/events/bob~s", {"room": "lab"}).status, 404, "which cannot be booked")
    site.admin.must("POST", "/rooms", {"name": "lab"})
    same((office.busy("lab"), office.busy("hall")), ([], [22]), "no booking is left over")


def check_limits(site):
    zones = site.folder / "zones"
    (zones / "Asia").mkdir(parents=True)
    shutil.copy("/usr/share/zoneinfo/Asia/Kolkata", zones / "Asia")
    (zones / "tzdata.zi").write_text("# version 2026a\nL Asia/Kolkata Asia/Calcutta\n")
    restart(site, 1, "--agenda.quota_events", "2", "--agenda.quota_bytes", "4000", "--agenda.zones", str(zones))
    ana = site.enrol("ana", zone="Asia/Calcutta")
    told = ana.must("POST", "/import", ics(*(f"UID:{n}\nDTSTART:20300101T090000" for n in range(3))))
    check(told["imported"] == 2 and "agenda.quota_events" in told["refused"][0]["reason"], "the quota of events", told)
    same(each(ana, "start")[0], "2030-01-01T03:30:00Z", "a former zone name needs no file of its own")
    answer = ana.ask("PATCH", f"/events/{shown(ana)[0]['id']}", {"description": "x" * 4000})
    check(answer.status == 507 and b"agenda.quota_bytes" in answer.body, "the quota of bytes", answer)
    for one in shown(ana):
        ana.must("DELETE", f"/events/{one['id']}")
    same(ana.must("GET", "/me")["used"], {"events": 0, "bytes": 0}, "deleting gives it all back")
    same(ana.ask("POST", "/me").headers.get("allow"), "GET, HEAD, PATCH, OPTIONS", "a 405 names the methods")

    dates = ",".join(f"{1971 + n // 300}{1 + n % 300 // 25:02}{1 + n % 25:02}T000000" for n in range(30_000))
    zone = ("BEGIN:VTIMEZONE\nTZID:Own\nBEGIN:STANDARD\nDTSTART:19700101T000000\nTZOFFSETFROM:+0100\nTZOFFSETTO:+0100\n"
            f"RDATE:{dates}\nEND:STANDARD\nEND:VTIMEZONE\n")
    events = [f"UID:{n}\nDTSTART;TZID=Own:20300101T100000" for n in range(6000)]
    refused = ana.must("POST", "/import", ics(*events, head=zone))["refused"]
    same(sum("1024 clock changes" in one["reason"] for one in refused), 6000, "an oversized zone names its limit")
    dav = by_password(site, "ana")
    answer = dav.ask("PUT", "/dav/ana/agenda/a.ics", ics(f"DTSTART:19700101T000000\nRDATE:{dates}"))
    check(answer.status == 422 and b"5000" in answer.body, "and so does an oversized series", answer)
    answer = ana.ask("POST", "/events", {**WEEKLY, "description": "x" * 200_000, "changed": [
        {"day": date[:8]} for date in dates.split(",")[:3000]]})
    check(answer.status == 422 and b"256 KiB" in answer.body, "or one that multiplies a text", answer)
    same(ana.ask("POST", "/sessions", {"name": "ana", "password": PASSWORD * 100_000}).status, 401, "a huge password")


def check_upgrade(new):
    archive = RELEASED / "18bf908/programs.tar.xz"
    if not archive.exists() or not can_run():
        return print("left out: the released programs are missing, or do not run on this machine")
    with unpacked(archive) as old, Site(old, old, 3, 0, new.flags) as site:
        site.wait_for(1)
        office = Office(site)

        def run_on(node, build):
            site.build = build
            restart(site, node)
            for who in (office.ana, office.zoe, office.bob):
                who.connection.close()
                until(lambda: who.ask("GET", "/export").status == 200)

        office.put(single(HOST, ZOE, HALL))
        run_on(1, new.build)
        office.put(series(HOST, ZOE, HALL, "SEQUENCE:3", "SUMMARY;LANGUAGE=en:Mixed"))
        office.dav("PUT", INVITATION, office.get(INVITATION).replace("NEEDS-ACTION", "ACCEPTED"))
        extended = (series(HOST, ZOE, HALL), on(8))
        same([answer.json().get("why") for answer in (office.dav("PUT", "/dav/ana/agenda/s.ics", ics(*extended)),
                                                      site.admin.ask("DELETE", "/users/bob"))],
             ["upgrade_needed"] * 2, "a mixed cluster refuses what an old member would not understand")
        before = shown(office.zoe)
        run_on(1, old)
        same((shown(office.zoe), each(office.zoe, "answer")), (before, ["accepted"] * 3), "the old version reads it")
        for node in site.nodes:
            run_on(node, new.build)
        admins = [Caller(place, site.admin.authorization) for place in site.api.values()]
        until(lambda: any(admin.ask("POST", "/v1/admin/upgrade").status == 200 for admin in admins))
        check(until(lambda: site.admin.ask("DELETE", "/users/bob").status == 204), "the upgrade is finished")
        site.admin.must("POST", "/renewals")
        same(office.ana.must("GET", "/me")["used"]["events"], 1, "a renewal counts old events towards the quota")
        office.put(*extended)
        same((office.busy("hall"), each(office.zoe, "answer")), ([1, 15], ["accepted"] * 2), "an old event is extended")


if __name__ == "__main__":
    sys.exit(run(check_removal, check_limits, check_upgrade))
