"""Measure file transfer between two real nodes on this machine, and compare with curl and nginx if installed."""

import argparse
import contextlib
import filecmp
import os
import pathlib
import shutil
import statistics
import time
import typing

from bench.cluster import Cluster, ProgramError, other_server, output_of
from bench.command import Command, verdict
from bench.load import write_random

NAME = "bench.bin"
NGINX = """daemon off; pid {folder}/nginx.pid; error_log {folder}/nginx.log; worker_processes 1; events {{}}
http {{ access_log off; sendfile on; server {{ listen {address}; root {root}; }} }}
"""
# The name of a metric, its description, decimal places, unit and target.
ROWS = (("fetch", "files fetch, written to disk", 0, "MB/s", ""),
        ("curl_to_file", "curl from nginx to a file", 0, "MB/s", ""),
        ("curl_to_null", "curl from nginx to /dev/null", 0, "MB/s", ""),
        ("ratio", "fetch / curl to a file", 2, "times", "0.60"),
        ("peak_mib", "peak memory of a node", 1, "MiB", "below 64"))


def curl_speed(address: str, into: str | pathlib.Path) -> float:
    return float(output_of("curl", "-sSf", "-o", into, "-w", "%{speed_download}", f"http://{address}/{NAME}")) / 1e6


def fetch_speed(cluster: Cluster, source: pathlib.Path) -> float:
    begun = time.monotonic()
    cluster.ctl(cluster.api[2], "--timeout", "300s", "files", "fetch", NAME)
    took = time.monotonic() - begun
    copy = cluster.data(2) / "files/shared" / NAME
    if not filecmp.cmp(copy, source, shallow=False):
        raise ProgramError("the downloaded file differs from the original")
    copy.unlink()
    cluster.caller(2).must("POST", "/v1/files/index")
    return source.stat().st_size / took / 1e6


def measure(flags: argparse.Namespace, folder: pathlib.Path) -> dict[str, typing.Any]:
    speeds: dict[str, list[float]] = {"fetch": [], "curl_to_file": [], "curl_to_null": []}
    with Cluster(folder, 2, ["--files.mode", "on"]) as cluster, contextlib.ExitStack() as stack:
        source = cluster.data(1) / "files/shared" / NAME
        write_random(source, flags.size)
        cluster.caller(1).must("POST", "/v1/files/index")
        nginx = shutil.which("nginx", path=os.environ.get("PATH", "") + ":/usr/sbin")
        address = next(cluster.unused_addresses)
        if nginx:
            (folder / "nginx.conf").write_text(NGINX.format(folder=folder, address=address, root=source.parent))
            os.chmod(folder, 0o755)  # nginx reads as a user of its own
            stack.enter_context(other_server("nginx", address, nginx, "-c", folder / "nginx.conf", "-p", folder))
        for _ in range(flags.runs):
            if nginx:
                speeds["curl_to_file"].append(curl_speed(address, folder / "curled"))
                (folder / "curled").unlink()
                speeds["curl_to_null"].append(curl_speed(address, "/dev/null"))
            speeds["fetch"].append(fetch_speed(cluster, source))
        peak = max(map(cluster.memory_mib, cluster.nodes))
    medians = {name: statistics.median(values) for name, values in speeds.items() if values}
    ratio = medians["fetch"] / medians["curl_to_file"] if nginx else None
    return {**dict.fromkeys(speeds), **medians, "ratio": ratio, "peak_mib": peak}


def describe(result: dict[str, typing.Any], flags: argparse.Namespace) -> str:
    rows = [f"  {text:<28}{result[name]:>9.{places}f} {unit:<6}{verdict(result[name], target)}"
            for name, text, places, unit, target in ROWS if result[name] is not None]
    if result["ratio"] is None:
        rows.insert(1, "  Debian's package nginx-light is not installed: nothing to compare with")
    return "\n".join([f"a file of {flags.size} MiB between two nodes, medians of {flags.runs} alternating runs", *rows])


def main() -> None:
    command = Command("files", __doc__)
    command.add_argument("--runs", type=int, default=3, help="measurements of each kind; medians are printed in MB/s")
    command.add_argument("--size", type=int, default=1024, help="file size in MiB")
    flags = command.parse_args()
    if flags.runs < 1 or flags.size < 1:
        command.fail(64, "--runs and --size must be at least 1")
    if shutil.which("curl") is None:
        command.fail(69, "curl is not installed; install Debian's package curl")
    command.run(flags, measure, lambda result: describe(result, flags))


if __name__ == "__main__":
    main()
