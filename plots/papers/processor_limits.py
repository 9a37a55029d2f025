"""The throughput of real processes that share one core, predicted from costs that were measured at another size."""

import argparse
import itertools
import json
import os
import pathlib
import shutil
import statistics
import subprocess
import tempfile
from typing import Any

from lockstep.errors import UserError
from lockstep._plots.output import ROOT
from . import Row, by_share

TITLE = "Real processes that are limited by the processor"
SOURCE = "measurements of `lockstep-serve` on the machine that runs the command"
SETUP = """\
All nodes run as real processes on one core, which the simulation models as one host with one core. The clients and the
checks run on another core, and the logs are in `/dev/shm`. Messages and syncs take 1 ms in both. PBFT and HotStuff sign
with Ed25519. The workload is a closed loop of writes that keeps the core busy, and the throughput is that of 3 seconds
after a warm-up of 1 second. PBFT and HotStuff complete far fewer operations than Raft, so their window is 15 seconds.

`lockstep calibrate` measures the costs at the smallest size of each protocol. The simulation then predicts two larger
sizes with the same costs, and `lockstep calibrate --check` runs them for real. No parameter was fitted to a throughput.
The rows of the calibrated sizes are no predictions: they show how well the model reproduces its own source.

The speed of a virtual machine changes from minute to minute. The command therefore repeats the calibration and the
checks, three times by default, and compares the means. The time of a signature check on a virtual AMD EPYC can
change by half within a minute, so a single round can be 30 % off. Errors on a shared Xeon reach 46 %."""
SCENARIO = "scenarios/pbft/signature_costs.json"
ON_REQUEST = "runs real processes on two cores for about eleven minutes"
FIGURES = ()
LIMIT = 25
ROUNDS = 3
SIZES = {"raft": (3, 5, 7), "pbft": (4, 7, 10), "hotstuff": (4, 7, 10)}
LABELS = {"raft": "Raft", "pbft": "PBFT", "hotstuff": "HotStuff"}
COMMON = {"duration": "5 s", "disk": {"latency": "1 ms"}, "network": {"latency": "1 ms", "ordering": "fifo"}}
WORKLOAD = {"keys": 1000, "mix": {"put": 1}, "value_bytes": 64, "start": "1 s", "warm_up": "1 s",
            "timeout": "5 s", "attempt_timeout": "5 s"}
OWN: dict[str, dict[str, Any]] = {
    "raft": {"config": {"election_timeout": "500..800 ms"}, "workload": WORKLOAD | {"clients": 256}},
    "pbft": {"duration": "17 s", "config": {"view_timeout": "4 s"}, "workload": WORKLOAD | {"clients": 8}},
    "hotstuff": {"duration": "17 s", "config": {"block_interval": "0 ms", "round_timeout": "2 s"},
                 "workload": WORKLOAD | {"clients": 32}}}


def obstacle() -> str:
    if len(os.sched_getaffinity(0)) < 2:
        return "it needs two cores"
    return "" if shutil.which("taskset") and os.access("/dev/shm", os.W_OK) else "it needs taskset and /dev/shm"


def calibrate(options: argparse.Namespace, keys: dict[str, Any], *flags: str) -> dict[str, Any]:
    words = [options.program, "calibrate", SCENARIO, "--json", "--cpu", str(max(os.sched_getaffinity(0))), *flags]
    for key, value in keys.items():
        words += ["--set", f"{key}={json.dumps(value)}"]
    with tempfile.TemporaryDirectory(dir="/dev/shm") as logs:
        done = subprocess.run(words, cwd=ROOT, env=os.environ | {"TMPDIR": logs}, stdout=subprocess.PIPE, text=True)
    if done.returncode:
        raise UserError(f"{keys['protocol']} with {keys['nodes']} nodes: calibrate ended with exit code "
                        f"{done.returncode}; see its message above")
    answer: dict[str, Any] = json.loads(done.stdout)
    return answer


def measure(folder: pathlib.Path, options: argparse.Namespace) -> dict[str, Any]:
    folder.mkdir(parents=True, exist_ok=True)
    found: dict[str, Any] = {}
    for number, (protocol, sizes) in itertools.product(range(options.repeat or ROUNDS), SIZES.items()):
        keys = COMMON | OWN[protocol] | {"protocol": protocol}
        costs = str((folder / f"{protocol}_costs_{number + 1}.json").resolve())
        calibrate(options, keys | {"nodes": sizes[0]}, "--out", costs)
        for n in sizes:
            case = f"{LABELS[protocol]}, {n} nodes, {'calibrated' if n == sizes[0] else 'predicted'}"
            check = calibrate(options, keys | {"nodes": n, "processors": {"costs": costs}}, "--check")
            found.setdefault(case, []).append(check)
    return found


def mean(checks: list[dict[str, float]], key: str) -> float:
    return statistics.fmean(check[key] for check in checks)


def rows(found: dict[str, Any]) -> list[Row]:
    return [by_share(case, "/s", mean(checks, "measured_per_s"), mean(checks, "simulated_per_s"), LIMIT, len(checks))
            for case, checks in found.items()]


def remark(found: dict[str, Any]) -> str:
    lines = ["The next table has each round, with errors above the limit in bold. Its last column says how busy the",
             "real nodes kept their core. The load begins after one second, so Raft reaches at most 80 %. HotStuff",
             "answers all clients at once, so its values move in steps of about 2 /s.", "",
             "| Case | Real operations per second | Errors of the simulation | Core busy |", "|---|---|---|---|"]
    for case, checks in found.items():
        real = ", ".join(f"{check['measured_per_s']:.0f}" for check in checks)
        errors = [100 * (check["simulated_per_s"] / check["measured_per_s"] - 1) for check in checks]
        cells = [f"**{error:+.0f} %**" if abs(error) > LIMIT else f"{error:+.0f} %" for error in errors]
        lines.append(f"| {case} | {real} | {', '.join(cells)} | {100 * mean(checks, 'busy_cores'):.0f} % |")
    return "\n".join(lines)
