"""Measure the disk use, memory and restart time of real nodes after millions of writes."""

import argparse
import concurrent.futures
import json
import pathlib
import shutil
import time
import typing

from bench.cluster import MEBIBYTE, SLOW_ELECTIONS, Caller, Cluster, until
from bench.command import Command, Metrics, table
from bench.load import RATE, SteadyLoad

LARGE_VALUE, FILLERS = 4096, 32


def folder_bytes(folder: pathlib.Path) -> int:
    total = 0
    for file in folder.rglob("*"):
        try:
            total += file.stat().st_size
        except FileNotFoundError:  # a segment that was deleted meanwhile
            continue
    return total


class Nodes(Cluster):
    """A cluster that remembers the peak disk use and memory of its members."""

    peak_folder_mib = peak_memory_mib = 0.0

    def log(self, node: int, field: str) -> int:
        return int(self.status(node).get("log", {}).get(field, 0))

    def sample_until_done(self, tasks: list[concurrent.futures.Future[typing.Any]]) -> list[typing.Any]:
        while True:
            pending = concurrent.futures.wait(tasks, 0.1).not_done
            for node in self.nodes:
                self.peak_folder_mib = max(self.peak_folder_mib, folder_bytes(self.data(node)) / MEBIBYTE)
                self.peak_memory_mib = max(self.peak_memory_mib, self.memory_mib(node))
            if not pending:
                return [task.result() for task in tasks]

    def rest(self) -> None:
        """Until nobody writes a snapshot or deletes what one has replaced."""
        def is_still() -> bool:
            before = [self.log(n, "bytes_on_disk") for n in self.nodes]
            time.sleep(2.5)
            return (before == [self.log(n, "bytes_on_disk") for n in self.nodes]
                    and not any(self.log(n, "writes_snapshot") for n in self.nodes))
        until("the members are idle", is_still, 600)

    def start_again(self, emptied: bool) -> float:
        """Seconds until a follower has everything that its leader had a moment before."""
        leader = self.leader()
        follower = next(n for n in self.nodes if n != leader)
        self.stop(follower)
        if emptied:
            shutil.rmtree(self.data(follower))
        begun = time.monotonic()
        self.start(follower)
        until("a member catches up",
              lambda: self.log(leader, "commit") <= self.log(follower, "durable") and self.is_ready(follower), 600)
        return time.monotonic() - begun

    def bench(self, seconds: int, keys: int) -> int:
        """Returns the number of writes."""
        with concurrent.futures.ThreadPoolExecutor() as pool:
            task = pool.submit(self.ctl, ",".join(self.api.values()), "bench", "--clients", "256",
                               "--for", f"{seconds}s", "--value-bytes", "256", "--keys", str(keys))
            return int(json.loads(self.sample_until_done([task])[0])["operations"])


def measure_long(nodes: Nodes, flags: argparse.Namespace) -> Metrics:
    written = 0
    while written < flags.writes:
        written += nodes.bench(10, flags.keys)
    return {"writes": written, "folder_mib": nodes.peak_folder_mib, "memory_mib": nodes.peak_memory_mib,
            "restart_s": nodes.start_again(emptied=False)}


def usual_p99_ms(load: SteadyLoad) -> float:
    """The middle one of three stretches: one stall here would make any snapshot look harmless."""
    stretches = []
    for _ in range(3):
        time.sleep(5)
        stretches.append(load.take_p99_ms())
    return sorted(stretches)[1]


def measure_snapshot(nodes: Nodes, load: SteadyLoad) -> Metrics:
    leader = nodes.leader()
    before, memory = usual_p99_ms(load), [nodes.memory_mib(leader, peak=False)]
    begun = time.monotonic()
    index = int(nodes.caller(leader).must("POST", "/v1/admin/snapshot")["index"])

    def is_written() -> bool:
        memory.append(nodes.memory_mib(leader, peak=False))
        return nodes.log(leader, "snapshot") >= index and bool(load.times)
    until("a snapshot is written", is_written, 600)
    took, during = time.monotonic() - begun, load.take_p99_ms()
    nodes.rest()
    return {"snapshot_s": took, "p99_ms": before, "p99_ratio": during / before, "memory_ratio": max(memory) / memory[0],
            "deleting_p99_ms": load.take_p99_ms()}


def fill(api: str, keys: range) -> None:
    caller = Caller(api)
    for key in keys:
        caller.must("PUT", f"/v1/kv/large-{key}?forward=1", b"v" * LARGE_VALUE)


def measure_large(nodes: Nodes, flags: argparse.Namespace) -> Metrics:
    keys, api = range(flags.live_mib * MEBIBYTE // LARGE_VALUE), nodes.api[nodes.leader()]
    with concurrent.futures.ThreadPoolExecutor(FILLERS) as pool:
        nodes.sample_until_done([pool.submit(fill, api, keys[n::FILLERS]) for n in range(FILLERS)])
    nodes.rest()
    with SteadyLoad(nodes.api[nodes.leader()]) as load:
        result = measure_snapshot(nodes, load)
        result |= {"large_restart_s": nodes.start_again(emptied=False), "fresh_s": nodes.start_again(emptied=True)}
    return result | {"live_mib": flags.live_mib, "failed_writes": load.failed,
                     "large_folder_mib": nodes.peak_folder_mib, "large_memory_mib": nodes.peak_memory_mib}


def measure(flags: argparse.Namespace, folder: pathlib.Path) -> Metrics:
    result: Metrics = {}
    for part, size in ((measure_long, flags.writes), (measure_large, flags.live_mib)):
        if size > 0:
            with Nodes(folder / part.__name__, 3, SLOW_ELECTIONS) as nodes:
                result |= part(nodes, flags)
    return {name: round(value, 2) for name, value in result.items()}


ROWS = (("writes", "writes of 256 bytes to three members", "", ""),
        ("folder_mib", "  peak size of a data directory", "MiB", "below 200"),
        ("memory_mib", "  peak memory of a member", "MiB", "below 200"),
        ("restart_s", "  restart and catch-up of a member", "s", "below 1"),
        ("live_mib", f"values of 4 KiB, then {RATE} writes a second", "MiB", ""),
        ("large_folder_mib", "  peak data directory size while loading", "MiB", ""),
        ("large_memory_mib", "  peak memory of a member while loading", "MiB", ""),
        ("p99_ms", "  p99 of a write", "ms", ""),
        ("snapshot_s", "  the leader writes a snapshot", "s", ""),
        ("p99_ratio", "  p99 during the snapshot, relative to before", "times", "below 2"),
        ("memory_ratio", "  leader's memory, relative to before", "times", "below 1.3"),
        ("deleting_p99_ms", "  p99 while old segments are deleted", "ms", ""),
        ("large_restart_s", "  restart and catch-up of a member", "s", "below 15"),
        ("fresh_s", "  catch-up from an empty data directory", "s", "below 60"),
        ("failed_writes", "  writes that failed", "", "below 1"))


def main() -> None:
    command = Command("lasting", __doc__)
    command.add_argument("--writes", type=int, default=20_000_000, help="minimum writes in the first part; 0 skips it")
    command.add_argument("--keys", type=int, default=1000, help="number of distinct keys")
    command.add_argument("--live-mib", type=int, default=1024, help="MiB of values in the second part; 0 skips it")
    flags = command.parse_args()
    if flags.keys < 1 or max(flags.writes, flags.live_mib) < 1:
        command.fail(64, "--keys, and --writes or --live-mib, must be at least 1")
    command.run(flags, measure, lambda result: table(result, ROWS, "{:<46} {:>9} {:<6} {}"))


if __name__ == "__main__":
    main()
