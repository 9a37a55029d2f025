#!/usr/bin/env python3
"""What unmodified programs see of the simulated network, and that they reach nothing outside it.

network_test.py PROGRAM
"""

import contextlib
import json
import os
import pathlib
import resource
import select
import socket
import sys
import tempfile

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "cli"))

from support import Checks, program_from_arguments  # noqa: E402

PROBE = ["python3", "-S", str(HERE / "network_probe.py")]


def few_descriptors():
    resource.setrlimit(resource.RLIMIT_NOFILE, (200, 200))


def observe(program, checks, folder, scenario, expected):
    """Runs the scenario, compares what n1 printed, and returns what the simulator printed."""
    scenario = {"format": 1, "title": "network", "protocol": "programs", "duration": "8 s", **scenario}
    scenario["config"]["on_exit"] = "stay_down"
    (folder / "case.json").write_text(json.dumps(scenario))
    answer = program.run("run", "case.json", "--fabric", "loop", cwd=folder, preexec_fn=few_descriptors)
    log = "".join(path.read_text() for path in folder.glob("results/runs/*/*/node-logs/n1.log"))
    checks.that("exited with code 0" in answer.out, "the probe runs to its end", answer.out + answer.err + log)
    for name, seen in expected.items():
        checks.that(f" {name}: {seen}\n" in log, f"{name}: {seen}", log[-1500:])
    return answer.out


def guard(program, checks, folder):
    abstract, local = f"lockstep-test-{os.getpid()}", socket.AF_UNIX
    stream, datagram = socket.SOCK_STREAM, socket.SOCK_DGRAM
    wanted = [(socket.AF_INET, stream, ("127.0.0.1", 0)), (socket.AF_INET, datagram, ("127.0.0.1", 0)),
              (local, stream, "\0" + abstract), (local, datagram, "\0" + abstract),
              (local, stream, str(folder / "stream")), (local, datagram, str(folder / "datagram"))]
    with contextlib.ExitStack() as stack:
        listeners = [stack.enter_context(socket.socket(family, kind)) for family, kind, _ in wanted]
        for listener, (_, kind, address) in zip(listeners, wanted):
            listener.bind(address)
            if kind == stream:
                listener.listen()
        names = [*(str(one.getsockname()[1]) for one in listeners[:2]), abstract, wanted[4][2], wanted[5][2]]
        printed = observe(program, checks, folder, {"nodes": 1, "config": {"command": [*PROBE, "guard", *names]}}, {
            **dict.fromkeys(["tcp", "mapped", "udp", "abstract", "abstract sendto", "abstract sendmsg"],
                            "ECONNREFUSED"),
            **dict.fromkeys(["path", "path sendto", "path sendmsg"], "ENOENT"),
            **dict.fromkeys(["own path", "own path sendto", "own abstract", "own abstract sendto"], 2),
            "replaced descriptor": "EBADF",
            "raw": "EPERM", "packet": "EAFNOSUPPORT", "names": ["10.0.0.1", "127.0.0.1"],
            "unknown name": "unknown host", "name server": "10.0.0.1", "interfaces": [(1, "lo"), (2, "eth0")]})
        checks.equal(select.select(listeners, [], [], 0)[0], [], "nothing reaches the listeners of the real host")
    checks.that("asks for a socket of family 17" in printed, "the verdict names a refused socket", printed)


def faults(program, checks, folder):
    observe(program, checks, folder, {
        "nodes": 2, "config": {"command": [*PROBE, "observe"]},
        "servers": {"n2": {"config": {"command": [*PROBE, "serve", "{name}", "{port}"], "ports": 7002}}},
        "faults": [{"at": "1 s", "isolate": "n2", "for": "1 s"}, {"at": "3 s", "kill": "n2", "for": "500 ms"},
                   {"at": "5 s", "crash": "n2", "for": "1 s"}]},
        {"cut connect": "timed out", "after the cut": ("n2", True), "kill": (b"", 3), "killed connect": "ECONNREFUSED",
         "restarted": "n2", "power failure": "timed out", "after the power failure": "ECONNRESET"})


def main():
    program, checks = program_from_arguments("network_test.py PROGRAM"), Checks()
    for case in (guard, faults):
        with tempfile.TemporaryDirectory() as folder:
            case(program, checks, pathlib.Path(folder))
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
