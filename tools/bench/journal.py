"""Measure the cost of --journal: load three nodes with wrk, alternately without and with journals."""

import argparse
import math
import os
import pathlib
import shutil
import statistics
import sys
import tempfile

from bench.cluster import BUILD, SLOW_ELECTIONS, Cluster, ProgramError
from bench.load import in_turns, run_wrk

# The first load meets a new cluster, which pauses until its log's second segment is ready. The length of that pause
# varies widely, with or without journals, so the same load follows again.
LOADS = [("PUT", 64), ("PUT", 64), ("PUT", 1), ("GET", 64), ("GET", 1)]


class RecordingCluster(Cluster):
    def node_flags(self, node: int) -> list[str]:
        return [*super().node_flags(node), "--journal", str(self.folder / f"journal-{node}")]


def measure(flags: argparse.Namespace, kind: type[Cluster]) -> list[tuple[float, float]]:
    """Returns the operations per second and the nodes' CPU microseconds per operation, for each load."""
    results = []
    with tempfile.TemporaryDirectory() as folder:
        cluster = kind(pathlib.Path(folder), 3, SLOW_ELECTIONS)
        cluster.program = os.path.abspath(shutil.which(flags.program) or flags.program)
        with cluster:
            key = f"{cluster.api[cluster.leader()]}/v1/kv/key"
            for method, connections in LOADS[:flags.loads]:
                script = f'wrk.method = "PUT"; wrk.body = ("v"):rep({flags.bytes})' if method == "PUT" else ""
                before = cluster.cpu_seconds()
                rate, requests = run_wrk(key, script, f"-c{connections}", f"-d{flags.seconds}")
                results.append((rate, 1e6 * (cluster.cpu_seconds() - before) / requests))
    return results


def print_comparison(label: str, plain: list[float], recorded: list[float]) -> None:
    """Prints the medians, and the mean change within pairs of runs with its standard error."""
    changes = [math.log(after / before) for before, after in zip(plain, recorded)]
    error = f" ± {statistics.stdev(changes) / math.sqrt(len(changes)):.1%}" if len(changes) > 1 else ""
    print(f"{label} {statistics.median(plain):9.1f}  with journals {statistics.median(recorded):9.1f}  "
          f"{math.expm1(statistics.mean(changes)):+.1%}{error}")


def main() -> None:
    parser = argparse.ArgumentParser(prog="lockstep bench journal", description=__doc__)
    parser.add_argument("--program", default=BUILD / "lockstepd", help="the lockstepd to measure")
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
    try:
        pairs = [in_turns(lambda side: measure(flags, (Cluster, RecordingCluster)[side]), n) for n in range(flags.runs)]
    except (ProgramError, OSError) as error:
        sys.exit(str(error))
    for load, (method, connections) in enumerate(LOADS[:flags.loads]):
        name = f"{method} {connections:2} connections{', new cluster' if load == 0 else ''}"
        for column, unit in enumerate(["operations/s", "CPU us/operation"]):
            plain, recorded = ([pair[side][load][column] for pair in pairs] for side in (0, 1))
            print_comparison(f"{name:32} {unit:16}", plain, recorded)


if __name__ == "__main__":
    main()
