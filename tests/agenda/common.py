"""What the tests of the agenda share. Each is called as NAME_test.py BUILD_FOLDER [CHECK…]."""

import base64
import importlib.util
import os
import pathlib
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.dont_write_bytecode = True
sys.path += [str(ROOT / folder) for folder in ("tools", "tests/ctl", "tests/node")]
from agenda_site import PASSWORD, Caller, Site  # noqa: E402
from cluster import PATIENCE, Cluster, Ctl, free_ports, until  # noqa: E402
from node_test import check, report  # noqa: E402
from streams import WebSocket  # noqa: E402

__all__ = ["PASSWORD", "ROOT", "Caller", "Cluster", "Ctl", "Site", "WebSocket", "check", "free_ports", "until"]
DEBIANS = "/usr/bin/python3"
# A Site passes no LOCKSTEP_ variable to its nodes, but virtual_time/run.py sets this one for them.
KEEP_AWAKE = ["--keep_awake", os.environ["LOCKSTEP_KEEP_AWAKE"]] if "LOCKSTEP_KEEP_AWAKE" in os.environ else []


def need(*modules):
    """Debian's packages belong to Debian's Python. Without them the test is skipped."""
    if all(importlib.util.find_spec(name) for name in modules):
        return
    if sys.executable != DEBIANS and os.path.exists(DEBIANS):
        os.execv(DEBIANS, [DEBIANS, *sys.argv])
    print(f"skipped: it needs {', '.join(modules)}; ./lockstep test agenda installs them")
    sys.exit(77)


def by_password(site, name, password=PASSWORD):
    return Caller(site.place, "Basic " + base64.b64encode(f"{name}:{password}".encode()).decode())


def ics(*events, head=""):
    lines = "".join(f"BEGIN:VEVENT\n{event.strip()}\nEND:VEVENT\n" for event in events)
    return f"BEGIN:VCALENDAR\nVERSION:2.0\nPRODID:test\n{head}{lines}END:VCALENDAR\n".replace("\n", "\r\n")


def shown(who, since="2030-01-01", before="2031-01-01"):
    return who.must("GET", f"/events?from={since}&to={before}")["events"]


def run(*checks, members=1, coordinators=0):
    """Each check gets an agenda of its own."""
    for one in checks:
        if one.__name__ in sys.argv[2:] or not sys.argv[2:]:
            with tempfile.TemporaryDirectory(prefix="lockstep-agenda-") as folder, \
                    Site(pathlib.Path(sys.argv[1]).resolve(), pathlib.Path(folder), members, coordinators,
                         ["--agenda.hash_cost", "10", *PATIENCE, *KEEP_AWAKE]) as site:
                one(site)
                ended = [node for node, process in site.processes.items() if process.poll() is not None]
                check(not ended, "no node has ended", [(site.folder / f"log-{n}").read_text()[-600:] for n in ended])
    return report()
