#!/usr/bin/env python3
"""Measure the cost of --journal: load three nodes with wrk, alternately without and with journals."""

import argparse
import json
import math
import os
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parent.parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests" / "ctl"))
from cluster import Cluster, until  # noqa: E402

# The first load meets a new cluster, which pauses until its log's second segment is ready. The length of that pause
# varies widely, with or without journals, so the same load follows again.
LOADS = [("PUT", 64), ("PUT", 64), ("PUT", 1), ("GET", 64), ("GET", 1)]


def leads(address: str) -> bool:
    try:
        with urllib.request.urlopen(f"http://{address}/v1/status", timeout=2) as answer:
            return bool(json.load(answer)["role"] == "leader")
    except OSError:
        return False


def cpu_seconds(pids: list[int]) -> float:
    """Includes the processes that have written checkpoints."""
    stats = [pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split() for pid in pids]
    return sum(int(ticks) for stat in stats for ticks in stat[11:15]) / os.sysconf("SC_CLK_TCK")


def measure(flags: argparse.Namespace, folder: pathlib.Path, records: bool) -> list[tuple[float, float]]:
    """Returns the operations per second and the nodes' CPU microseconds per operation, for each load."""
    def options(node: int) -> list[str]:
        return ["--journal", str(folder / f"journal-{node}")] if records else []

    results = []
    with Cluster(flags.program, folder, words=options) as cluster:
        leader = until(lambda: next(filter(leads, cluster.api.values()), None))
        if not leader:
            sys.exit(f"no leader was elected:\n{cluster.log(1)}")
        pids = [process.pid for process in cluster.processes.values()]
        script = folder / "load.lua"
        for method, connections in LOADS[:flags.loads]:
            script.write_text(f'wrk.method = "PUT"; wrk.body = ("v"):rep({flags.bytes})' if method == "PUT" else "")
            before = cpu_seconds(pids)
            output = subprocess.check_output(["wrk", "-t1", f"-c{connections}", f"-d{flags.seconds}", f"-s{script}",
                                              f"http://{leader}/v1/kv/key"], text=True)
            found = re.search(r"([1-9]\d*) requests in.*Requests/sec: *([\d.]+)", output, re.S)
            if not found or "Non-2xx" in output:
                sys.exit(f"some requests failed:\n{output}")
            results.append((float(found[2]), 1e6 * (cpu_seconds(pids) - before) / int(found[1])))
    return results


def print_comparison(label: str, plain: list[float], recorded: list[float]) -> None:
    """Prints the medians, and the mean change within pairs of runs with its standard error."""
    changes = [math.log(after / before) for before, after in zip(plain, recorded)]
    error = f" ± {statistics.stdev(changes) / math.sqrt(len(changes)):.1%}" if len(changes) > 1 else ""
    print(f"{label} {statistics.median(plain):9.1f}  with journals {statistics.median(recorded):9.1f}  "
          f"{math.expm1(statistics.mean(changes)):+.1%}{error}")


def main() -> None:
    parser = argparse.ArgumentParser(prog="lockstep bench journal", description=__doc__)
    parser.add_argument("--program", default=ROOT / "build" / "lockstepd", help="the lockstepd to measure")
    parser.add_argument("--runs", type=int, default=6,
                        help="pairs of clusters; prints medians, and the mean change ± its standard error")
    parser.add_argument("--seconds", type=int, default=3, help="duration of one measurement")
    parser.add_argument("--bytes", type=int, default=256, help="size of a value")
    parser.add_argument("--loads", type=int, default=len(LOADS), help="measure only this many loads, from the first")
    flags = parser.parse_args()
    if min(flags.runs, flags.seconds, flags.loads) < 1:
        parser.error("--runs, --seconds and --loads must be at least 1")
    if not shutil.which("wrk"):
        sys.exit("wrk is missing; install it with: apt-get install wrk")
    runs: dict[bool, list[list[tuple[float, float]]]] = {False: [], True: []}
    for pair in range(flags.runs):
        # Taking turns to go first cancels a drift in the machine's speed.
        for records in (True, False) if pair % 2 else (False, True):
            with tempfile.TemporaryDirectory() as folder:
                runs[records].append(measure(flags, pathlib.Path(folder), records))
    for load, (method, connections) in enumerate(LOADS[:flags.loads]):
        name = f"{method} {connections:2} connections{', new cluster' if load == 0 else ''}"
        for column, unit in enumerate(["operations/s", "CPU us/operation"]):
            plain, recorded = ([run[load][column] for run in runs[records]] for records in (False, True))
            print_comparison(f"{name:32} {unit:16}", plain, recorded)


if __name__ == "__main__":
    main()
