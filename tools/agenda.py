#!/usr/bin/env python3
"""The shared agenda on this machine: three members with four groups, a coordinator, and sample people.
Called by `./lockstep agenda`. It runs until it is interrupted, and nothing of it stays.

Exit codes: 0, 64 usage, 70 a program does not do what it should.
"""

import argparse
import datetime
import os
import pathlib
import signal
import sys
import tempfile

from agenda_site import PASSWORD, Site
from bench.cluster import BUILD, ProgramError, listens

PEOPLE = {"ana": "Ana", "bruno": "Bruno", "nora": "Nora", "zoe": "Zoe"}
USUAL_PORT = 8700


def own_zone() -> str:
    for name in (os.environ.get("TZ", ""), os.path.realpath("/etc/localtime").partition("zoneinfo/")[2]):
        if name and os.path.isfile(f"/usr/share/zoneinfo/{name}"):
            return name
    return "UTC"


def add_samples(site: Site) -> None:
    ana, bruno, nora, zoe = (site.enrol(name, title=title, zone=own_zone()) for name, title in PEOPLE.items())
    for name, title in (("hall", "The hall"), ("library", "The library")):
        site.admin.must("POST", "/rooms", {"name": name, "title": title})
    ana.must("POST", "/groups", {"name": "lab", "title": "The lab", "hierarchy": True})
    for name, member in (("bruno", bruno), ("zoe", zoe)):
        for who in (ana, member):
            who.must("PUT", f"/groups/lab/members/{name}")
    today = datetime.date.today()

    def day(later: int) -> datetime.date:
        return today + datetime.timedelta(later)

    monday = day(-today.weekday())
    ana.must("POST", "/events", {"title": "Lab meeting", "start": f"{monday}T09:00", "end": f"{monday}T09:30",
                                 "rule": "FREQ=WEEKLY;BYDAY=MO,TH", "room": "library", "groups": ["lab"]})
    review = ana.must("POST", "/events", {"title": "Review", "start": f"{day(1)}T11:00", "room": "hall",
                                          "people": ["nora", "zoe"]})
    nora.must("POST", f"/events/{review['id']}/answer", {"answer": "tentative"})
    zoe.must("POST", "/events", {"title": "Lunch", "start": f"{day(2)}T13:00", "people": ["ana", "nora"]})
    bruno.must("POST", "/events", {"title": "Conference", "start": f"{day(7)}", "end": f"{day(10)}", "people": ["ana"]})


def show(site: Site) -> None:
    members = ", ".join(str(site.processes[node].pid) for node in site.nodes[:site.members])
    print(f"The agenda is at http://{site.place}/\n"
          f"Sign in as {', '.join(PEOPLE)}, with the password {PASSWORD}; or make an account.\n"
          f"CalDAV: http://{site.place}/dav/    The cluster: http://{site.api[1]}/\n"
          f"The members are the processes {members}: kill one, and the agenda goes on.\n"
          "Ctrl-C ends all of it, and nothing stays.", flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(prog="lockstep agenda", description=(__doc__ or "").splitlines()[0])
    parser.add_argument("--port", type=int, help=f"of the page; {USUAL_PORT}, or any where that is taken")
    try:
        flags = parser.parse_args()
        if not 0 <= (flags.port or 0) < 65536:
            parser.error("a port is from 1 to 65535")
    except SystemExit as end:
        return 64 if end.code else 0
    port = flags.port if flags.port is not None else 0 if listens(f"127.0.0.1:{USUAL_PORT}") else USUAL_PORT
    for ending in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(ending, signal.default_int_handler)
    try:
        with tempfile.TemporaryDirectory(prefix="lockstep-agenda-") as folder, \
                Site(BUILD, pathlib.Path(folder), flags=["--agenda.sign_up"], port=port) as site:
            add_samples(site)
            show(site)
            signal.pause()
    except (ProgramError, OSError) as error:
        print(f"lockstep agenda: {error}", file=sys.stderr)
        return 70
    except KeyboardInterrupt:
        print("The agenda has ended.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
