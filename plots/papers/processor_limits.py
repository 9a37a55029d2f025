"""The throughput of real processes that share one core, predicted from costs that were measured at another size."""

import argparse
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
from typing import Any

from ..errors import UserError
from ..output import ROOT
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
The rows of the calibrated sizes are no predictions: they show how well the model reproduces its own source."""
SCENARIO = "scenarios/pbft/signature_costs.json"
ON_REQUEST = "runs real processes on two cores for about four minutes"
FIGURES = ()
LIMIT = 25
MISSES = ("PBFT, 7 nodes, predicted",)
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
    for protocol, sizes in SIZES.items():
        keys = COMMON | OWN[protocol] | {"protocol": protocol}
        costs = str((folder / f"{protocol}_costs.json").resolve())
        calibrate(options, keys | {"nodes": sizes[0]}, "--out", costs)
        found[protocol] = [calibrate(options, keys | {"nodes": n, "processors": {"costs": costs}}, "--check")
                           for n in sizes]
    return found


def rows(found: dict[str, Any]) -> list[Row]:
    return [by_share(f"{LABELS[protocol]}, {n} nodes, {'calibrated' if n == sizes[0] else 'predicted'}", "/s",
                     check["measured_per_s"], check["simulated_per_s"], LIMIT, 1)
            for protocol, sizes in SIZES.items() for n, check in zip(sizes, found[protocol])]


def remark(found: dict[str, Any]) -> str:
    busy = "; ".join(", ".join(f"{100 * check['busy_cores']:.0f}" for check in found[protocol]) + f" % for {label}"
                     for protocol, label in LABELS.items())
    return (f"Over the whole run, the real nodes kept their core this busy: {busy}. The load begins after one "
            "second, so Raft reaches at most 80 %. Each reference value is one run, and "
            "depends on the machine. HotStuff answers all clients at once, so its values move in steps of about 2 /s.")
