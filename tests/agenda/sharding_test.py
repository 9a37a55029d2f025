#!/usr/bin/env python3
"""Calendars in several Raft groups: a team in a group of its own, and bookings across groups during an upgrade."""

import pathlib
import re
import sys

from common import Caller, Site, check, run, shown, until
from released_kit_test import RELEASED, unpacked
from released_programs import can_run


def book(host: Caller, guest: Caller, guest_name: str, room: str, hour: int) -> None:
    start = f"2030-01-{7 + hour // 24:02}T{hour % 24:02}:00"
    event = host.must("POST", "/events", {"name": str(hour), "start": start, "room": room, "people": [guest_name]})
    guest.must("POST", f"/events/{event['id']}/answer", {"answer": "accepted"})


def commit_indices(site: Site) -> dict[str, int]:
    metrics = site.caller(1).ask("GET", "/metrics").body.decode()
    found = re.findall(r'^lockstep_group_commit_index\{group="(\w+)"\} (\d+)$', metrics, re.M)
    return {group: int(index) for group, index in found}


def check_team(site: Site) -> None:
    """The steps of docs/how-to/shard.md, for a team that already has calendars."""
    ana, bob, zoe = (site.enrol(name) for name in ("sales.ana", "sales.bob", "zoe"))
    site.admin.must("POST", "/rooms", {"name": "sales.hall"})
    book(ana, bob, "sales.bob", "sales.hall", 0)
    for step in ("groups create sales", "split events/sales.", "split events/sales/", "move events/sales. sales"):
        site.ctl(site.api[1], *step.split())
    before = commit_indices(site)
    book(ana, bob, "sales.bob", "sales.hall", 1)
    after = commit_indices(site)
    check([group for group in after if after[group] != before[group] and group != "map"] == ["sales"],
          "a meeting within the team writes to its group alone", (before, after))
    book(ana, zoe, "zoe", "sales.hall", 2)
    check(commit_indices(site)["events_n_z"] > after["events_n_z"], "a guest from outside involves another group")
    check([len(shown(who)) for who in (ana, bob, zoe)] == [3, 2, 1], "everybody has their meetings")


def check_upgrade_to_level_7(new: Site) -> None:
    archive = RELEASED / "111e662/programs.tar.xz"
    if not archive.exists() or not can_run():
        return print("left out: the released programs are missing, or do not run on this machine")
    with unpacked(archive) as old, Site(old, old, 3, 0, new.flags) as site:
        site.wait_for(1)
        ana, zoe = site.enrol("ana"), site.enrol("zoe")
        site.admin.must("POST", "/rooms", {"name": "hall"})
        hours: list[int] = []

        def run_on(build: pathlib.Path, *nodes: int) -> None:
            site.build = build
            for node in nodes:
                site.kill(node)
                site.start(node)
                site.wait_for(node)
            for who in (ana, zoe):
                who.connection.close()
                until(lambda: who.ask("GET", "/export").status == 200)

        def meet(when: str) -> None:
            for hour in range(len(hours), len(hours) + 4):
                book(ana, zoe, "zoe", "hall", hour)
                hours.append(hour)
            check([event["answer"] for event in shown(zoe)] == ["accepted"] * len(hours), f"bookings {when}")
            check(all(process.poll() is None for process in site.processes.values()), f"all members run {when}")

        meet("with the released programs")
        run_on(new.build, 1, 2)
        meet("with both versions")
        run_on(new.build, 3)
        meet("before the upgrade is finished")
        run_on(old, 1, 2, 3)
        meet("after a downgrade")
        run_on(new.build, 1, 2, 3)
        until(lambda: any(site.caller(node).ask("POST", "/v1/admin/upgrade").status == 200 for node in site.nodes))
        check(until(lambda: all(site.caller(node).must("GET", "/v1/members")["level"] >= 7 for node in site.nodes)),
              "the upgrade is finished")
        meet("at level 7")
        run_on(new.build, 1, 2, 3)
        meet("after a restart")
        taken = ana.ask("POST", "/events", {"start": "2030-01-07T17:00", "room": "hall"})
        check(taken.status == 409, "a room that was booked at level 7 stays taken", taken)


if __name__ == "__main__":
    sys.exit(run(check_team, check_upgrade_to_level_7))
