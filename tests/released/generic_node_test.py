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
from node_test import ask, check, report  # noqa: E402
from released_kit_test import DATA, includes, unpacked  # noqa: E402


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


def check_http_nodes(program, folder, expected):
    size = len(expected["ports"])
    places = [f"127.0.0.1:{port}" for port in free_ports(2 * size)]
    members, http = places[:size], places[size:]
    with contextlib.ExitStack() as stack:
        def node(n, data):
            return running([program, "scenario.json", f"--id={n}", f"--members={','.join(members)}",
                            f"--http-members={','.join(http)}", f"--data={data}"], folder, f"log-{n}")

        for n in range(1, size):
            stack.enter_context(node(n, f"data-{n}"))
        for data in expected.get("refused", []):
            with node(size, data):
                check(until(lambda: b"data directory" in ask(http[-1], "GET", "/readyz").body) and
                      ask(http[-1], "POST", f"/v1/requests/{expected['answers'][0][0]}", "{}").status == 503,
                      f"{folder.name}: {data} is refused", ask(http[-1], "GET", "/readyz"))
        stack.enter_context(node(size, f"data-{size}"))

        def reply_to(request, body):
            """Only the leader answers with 200."""
            replies = (ask(place, "POST", f"/v1/requests/{request}", json.dumps(body)) for place in http)
            return next((reply.json() for reply in replies if reply.status == 200), None)

        for request, body, released in expected["answers"]:
            reply = until(lambda: reply_to(request, body), 300)
            check(includes(reply, released), f"{folder.name}: {request} {body} returns {released}",
                  (reply, (folder / "log-1").read_text()[-500:]))


def main():
    program = pathlib.Path(sys.argv[1]).resolve() / "lockstep-serve"
    kinds, tested = {"generic": check_nodes, "served": check_http_nodes}, set()
    for archive in sorted(DATA.glob("*/folders.tar.xz")):
        with unpacked(archive, *kinds) as folder:
            for file in folder.glob("*/expected.json"):
                for name, expected in json.loads(file.read_text()).items():
                    kinds[file.parent.name](program, file.parent / name, expected)
                    tested.add(file.parent.name)
    check(tested == set(kinds), f"there is data of generic nodes in {DATA}", tested)
    return report()


if __name__ == "__main__":
    sys.exit(main())
