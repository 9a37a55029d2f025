#!/usr/bin/env python3
"""generic_node_test.py BUILD_FOLDER: generic nodes start on released data, and answer from that data."""

import contextlib
import json
import pathlib
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / folder) for folder in ("ctl", "node")]
from cluster import free_ports, until  # noqa: E402
from node_test import check, report  # noqa: E402
from released_kit_test import DATA, unpacked  # noqa: E402


@contextlib.contextmanager
def running(command, folder, log):
    with open(folder / log, "wb") as out, subprocess.Popen(command, cwd=folder, stdin=subprocess.PIPE, stdout=out,
                                                           stderr=out, text=True) as node:
        try:
            yield node
        finally:
            node.terminate()


def check_nodes(program, folder, expected):
    members = [f"127.0.0.1:{port}" for port in free_ports(len(expected["ports"]))]
    with contextlib.ExitStack() as stack:
        nodes = []
        for n in range(1, len(members) + 1):
            keys = [f"--secret-key=k{n}/node-{n}.secret", "--public-keys=keys"] if expected["signs"] else []
            command = [program, "scenario.json", f"--id={n}", f"--members={','.join(members)}", f"--data=data-{n}"]
            nodes.append(stack.enter_context(running(command + keys, folder, f"log-{n}")))
        log = folder / "log-1"
        for number, (request, part) in enumerate(expected["answers"].items(), 1):
            print(request, file=nodes[0].stdin, flush=True)
            check(until(lambda: any(f"answer #{number} " in line and part in line
                                    for line in log.read_text().splitlines())),
                  f"{folder.name}: {request} returns {part}", log.read_text()[-500:])


def main():
    tested = False
    for archive in sorted(DATA.glob("*/folders.tar.xz")):
        with unpacked(archive) as folder:
            for file in folder.glob("generic/expected.json"):
                for name, expected in json.loads(file.read_text()).items():
                    check_nodes(pathlib.Path(sys.argv[1]).resolve() / "lockstep-serve", file.parent / name, expected)
                    tested = True
    check(tested, f"there is data of generic nodes in {DATA}")
    return report()


if __name__ == "__main__":
    sys.exit(main())
