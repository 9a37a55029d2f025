#!/usr/bin/env python3
"""Start the shared calendar on this machine, with three members, a coordinator and sample accounts.
Called by `./lockstep agenda`. It runs until it is interrupted, and then deletes its data.

Exit codes: 0 interrupted, 64 usage, 70 a node failed.
"""

import argparse
import pathlib
import signal
import sys
import tempfile

from agenda_samples import PEOPLE, add_samples
from agenda_site import PASSWORD, Site
from bench.cluster import BUILD, ProgramError, listens
from cluster_foreground import interrupt_on_signals

USUAL_PORT = 8700


def show(site: Site) -> None:
    members = ", ".join(str(site.processes[node].pid) for node in site.nodes[:site.members])
    print(f"The agenda is at http://{site.place}/\n"
          f"Sign in as {', '.join(PEOPLE)}, with the password {PASSWORD}; or make an account.\n"
          f"CalDAV: http://{site.place}/dav/    The cluster: http://{site.api[1]}/\n"
          f"The members are the processes {members}: kill one, and the agenda goes on.\n"
          "Ctrl-C stops the nodes and deletes their data.", flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(prog="lockstep agenda", description=(__doc__ or "").splitlines()[0])
    parser.add_argument("--port", type=int, help=f"port of the web page (default: {USUAL_PORT}, or else a free one)")
    try:
        flags = parser.parse_args()
        if not 0 <= (flags.port or 0) < 65536:
            parser.error("a port is from 1 to 65535")
    except SystemExit as end:
        return 64 if end.code else 0
    port = flags.port if flags.port is not None else 0 if listens(f"127.0.0.1:{USUAL_PORT}") else USUAL_PORT
    interrupt_on_signals()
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
