#!/usr/bin/env python3
"""Measure the disk use, memory and restart time of real nodes after millions of writes.
Called by `./lockstep bench lasting`; docs/reference/benchmarks.md says what was measured.

Exit codes: 0, 64 usage, 70 a program failed, 130 interrupted.
"""

import argparse
import concurrent.futures
import http.client
import json
import pathlib
import secrets
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import typing
import urllib.error
import urllib.request

from bench_files import Trouble, free_ports, until

MEBIBYTE = 1 << 20
LARGE_VALUE, RATE, WRITERS, FILLERS = 4096, 1000, 8, 32
TOKEN = secrets.token_hex()
MEMBERS = (1, 2, 3)


def folder_bytes(folder: pathlib.Path) -> int:
    total = 0
    for file in folder.rglob("*"):
        try:
            total += file.stat().st_size
        except FileNotFoundError:  # a segment that was deleted meanwhile
            continue
    return total


class Nodes:
    """Three members on this machine; each remembers the most that it ever took."""

    def __init__(self, build: pathlib.Path, folder: pathlib.Path) -> None:
        folder.mkdir()
        self.build, self.folder = build, folder
        ports = free_ports(2 * len(MEMBERS))
        self.api = {n: f"127.0.0.1:{ports[2 * n - 2]}" for n in MEMBERS}
        self.members = ",".join(f"{n}=127.0.0.1:{ports[2 * n - 1]}/{self.api[n]}" for n in MEMBERS)
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        self.folder_mib, self.memory_mib = 0.0, 0.0

    def start(self, node: int) -> None:
        with open(self.folder / f"log-{node}", "ab") as log:
            command = [str(self.build / "lockstepd"), "--id", str(node), "--members", self.members,
                       "--data", str(self.folder / str(node)), "--raft.election_timeout", "600..1200 ms",
                       "--admin.token", TOKEN]
            self.processes[node] = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def stop(self, node: int) -> None:
        process = self.processes.pop(node)
        process.terminate()
        process.wait(30)

    def status(self, node: int) -> dict[str, typing.Any]:
        try:
            with urllib.request.urlopen(f"http://{self.api[node]}/v1/status", timeout=5) as answer:
                return typing.cast(dict[str, typing.Any], json.load(answer))
        except (urllib.error.URLError, OSError):
            return {}

    def is_ready(self, node: int) -> bool:
        return self.status(node).get("ready") is True

    def log(self, node: int, field: str) -> int:
        return int(self.status(node).get("log", {}).get(field, 0))

    def leader(self) -> int:
        until("a member leads", lambda: self.status(1).get("leader"))
        return int(self.status(1)["leader"])

    def memory(self, node: int, field: str = "VmRSS") -> float:
        text = pathlib.Path(f"/proc/{self.processes[node].pid}/status").read_text(encoding="ascii")
        return int(text.split(field + ":")[1].split()[0]) / 1024

    def look(self) -> None:
        for node in self.processes:
            self.folder_mib = max(self.folder_mib, folder_bytes(self.folder / str(node)) / MEBIBYTE)
            self.memory_mib = max(self.memory_mib, self.memory(node, "VmHWM"))

    def rest(self) -> None:
        """Until nobody writes a snapshot or deletes what one has replaced."""
        def is_still() -> bool:
            before = [self.log(n, "bytes_on_disk") for n in MEMBERS]
            time.sleep(2.5)
            return (before == [self.log(n, "bytes_on_disk") for n in MEMBERS]
                    and not any(self.log(n, "writes_snapshot") for n in MEMBERS))
        until("the members are idle", is_still, 600)

    def start_again(self, emptied: bool) -> float:
        """Seconds until a follower has everything that its leader had a moment before."""
        leader = self.leader()
        follower = next(n for n in MEMBERS if n != leader)
        self.stop(follower)
        if emptied:
            shutil.rmtree(self.folder / str(follower))
        begun = time.monotonic()
        self.start(follower)
        until("a member catches up",
              lambda: self.log(leader, "commit") <= self.log(follower, "durable") and self.is_ready(follower), 600)
        return time.monotonic() - begun

    def bench(self, seconds: int, keys: int) -> int:
        """How many writes that made."""
        command = [str(self.build / "lockstepctl"), "--json", "--servers", ",".join(self.api.values()), "bench",
                   "--clients", "256", "--for", f"{seconds}s", "--value-bytes", "256", "--keys", str(keys)]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as run:
            while run.poll() is None:
                self.look()
                time.sleep(0.1)
            out, err = run.communicate()
        if run.returncode != 0:
            raise Trouble(f"lockstepctl bench: {err.strip()}")
        return int(json.loads(out)["operations"])

    def __enter__(self) -> "Nodes":
        for node in MEMBERS:
            self.start(node)
        until("the members are ready", lambda: all(self.is_ready(n) for n in MEMBERS))
        return self

    def __exit__(self, *_: object) -> None:
        for node in list(self.processes):
            self.stop(node)


class SteadyLoad:
    """RATE writes a second, or the share of fewer writers. Each is timed from when it was due, so a stall counts for
    all that it holds up."""

    def __init__(self, api: str, key: str = "steady", writers: int = WRITERS) -> None:
        self.api, self.key, self.over, self.failed = api, key, threading.Event(), 0
        self.times: list[float] = []
        self.threads = [threading.Thread(target=self.write, args=(n,)) for n in range(writers)]

    def write(self, number: int) -> None:
        connection, due = http.client.HTTPConnection(self.api, timeout=30), time.monotonic() + number / RATE
        while not self.over.wait(max(0.0, due - time.monotonic())):
            try:
                connection.request("PUT", f"/v1/kv/{self.key}-{number}?forward=1", b"v" * 256)
                with connection.getresponse() as answer:
                    answer.read()
                    self.failed += answer.status != 200
            except (OSError, http.client.HTTPException):
                connection.close()
                self.failed += 1
            self.times.append(time.monotonic() - due)
            due += WRITERS / RATE
        connection.close()

    def take_p99_ms(self) -> float:
        times, self.times = sorted(self.times), []
        return 1000 * times[len(times) * 99 // 100]

    def __enter__(self) -> "SteadyLoad":
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.over.set()
        for thread in self.threads:
            thread.join()


def measure_long(nodes: Nodes, flags: argparse.Namespace) -> dict[str, float]:
    written = 0
    while written < flags.writes:
        written += nodes.bench(10, flags.keys)
    return {"writes": written, "folder_mib": nodes.folder_mib, "memory_mib": nodes.memory_mib,
            "restart_s": nodes.start_again(emptied=False)}


def usual_p99_ms(load: SteadyLoad) -> float:
    """The middle one of three stretches: one stall here would make any snapshot look harmless."""
    stretches = []
    for _ in range(3):
        time.sleep(5)
        stretches.append(load.take_p99_ms())
    return sorted(stretches)[1]


def measure_snapshot(nodes: Nodes, load: SteadyLoad) -> dict[str, float]:
    leader = nodes.leader()
    before, memory = usual_p99_ms(load), [nodes.memory(leader)]
    order = urllib.request.Request(f"http://{nodes.api[leader]}/v1/admin/snapshot", method="POST",
                                   headers={"Authorization": f"Bearer {TOKEN}"})
    begun = time.monotonic()
    with urllib.request.urlopen(order, timeout=5) as answer:
        index = int(json.load(answer)["index"])

    def is_written() -> bool:
        memory.append(nodes.memory(leader))
        return nodes.log(leader, "snapshot") >= index and bool(load.times)
    until("a snapshot is written", is_written, 600)
    took, during = time.monotonic() - begun, load.take_p99_ms()
    nodes.rest()
    return {"snapshot_s": took, "p99_ms": before, "p99_ratio": during / before, "memory_ratio": max(memory) / memory[0],
            "deleting_p99_ms": load.take_p99_ms()}


def fill(api: str, keys: range) -> None:
    connection = http.client.HTTPConnection(api, timeout=30)
    for key in keys:
        connection.request("PUT", f"/v1/kv/large-{key}?forward=1", b"v" * LARGE_VALUE)
        with connection.getresponse() as answer:
            said = answer.read()
            if answer.status != 200:
                raise Trouble(f"a write failed with status {answer.status}: {said!r}")
    connection.close()


def measure_large(nodes: Nodes, flags: argparse.Namespace) -> dict[str, float]:
    keys, api = range(flags.live_mib * MEBIBYTE // LARGE_VALUE), nodes.api[nodes.leader()]
    with concurrent.futures.ThreadPoolExecutor(FILLERS) as pool:
        shares = [pool.submit(fill, api, keys[n::FILLERS]) for n in range(FILLERS)]
        while concurrent.futures.wait(shares, 0.1).not_done:
            nodes.look()
    for share in shares:
        share.result()
    nodes.rest()
    with SteadyLoad(nodes.api[nodes.leader()]) as load:
        result = measure_snapshot(nodes, load)
        result |= {"large_restart_s": nodes.start_again(emptied=False), "fresh_s": nodes.start_again(emptied=True)}
    return result | {"live_mib": flags.live_mib, "failed_writes": load.failed, "large_folder_mib": nodes.folder_mib,
                     "large_memory_mib": nodes.memory_mib}


def measure(flags: argparse.Namespace, build: pathlib.Path, folder: pathlib.Path) -> dict[str, float]:
    result: dict[str, float] = {}
    for part, size in ((measure_long, flags.writes), (measure_large, flags.live_mib)):
        if size > 0:
            with Nodes(build, folder / part.__name__) as nodes:
                result |= part(nodes, flags)
    return {name: round(value, 2) for name, value in result.items()}


# Name in the result, what it is, unit, and the target that it should be below.
ROWS = (("writes", "writes of 256 bytes to three members", "", None),
        ("folder_mib", "  peak size of a data directory", "MiB", 200),
        ("memory_mib", "  peak memory of a member", "MiB", 200),
        ("restart_s", "  restart and catch-up of a member", "s", 1),
        ("live_mib", f"values of 4 KiB, then {RATE} writes a second", "MiB", None),
        ("large_folder_mib", "  peak data directory size while loading", "MiB", None),
        ("large_memory_mib", "  peak memory of a member while loading", "MiB", None),
        ("p99_ms", "  p99 of a write", "ms", None),
        ("snapshot_s", "  the leader writes a snapshot", "s", None),
        ("p99_ratio", "  p99 during the snapshot, relative to before", "times", 2),
        ("memory_ratio", "  leader's memory, relative to before", "times", 1.3),
        ("deleting_p99_ms", "  p99 while old segments are deleted", "ms", None),
        ("large_restart_s", "  restart and catch-up of a member", "s", 15),
        ("fresh_s", "  catch-up from an empty data directory", "s", 60),
        ("failed_writes", "  writes that failed", "", 1))


def table(result: dict[str, float]) -> str:
    def line(name: str, text: str, unit: str, wanted: float | None) -> str:
        judged = "" if wanted is None else f"target below {wanted:g}" + ("" if result[name] < wanted else ": MISSED")
        return f"{text:<46} {result[name]:>9} {unit:<6} {judged}".rstrip()

    return "\n".join(line(*row) for row in ROWS if row[0] in result)


def main() -> int:
    parser = argparse.ArgumentParser(prog="lockstep bench lasting", description=(__doc__ or "").splitlines()[0])
    parser.add_argument("--json", action="store_true", help="print one JSON object")
    parser.add_argument("--writes", type=int, default=20_000_000, help="minimum writes in the first part; 0 skips it")
    parser.add_argument("--keys", type=int, default=1000, help="number of distinct keys")
    parser.add_argument("--live-mib", type=int, default=1024, help="MiB of values in the second part; 0 skips it")
    parser.add_argument("--folder", help="folder for the nodes' data, on the disk to be measured")
    try:
        flags = parser.parse_args()
    except SystemExit as end:
        return 64 if end.code else 0
    if flags.keys < 1 or max(flags.writes, flags.live_mib) < 1:
        print("lockstep bench lasting: --keys, and --writes or --live-mib, must be at least 1", file=sys.stderr)
        return 64
    build = pathlib.Path(__file__).resolve().parent.parent / "build"
    try:
        with tempfile.TemporaryDirectory(prefix="lockstep-bench-", dir=flags.folder) as folder:
            result = measure(flags, build, pathlib.Path(folder))
    except (Trouble, OSError) as error:
        print(f"lockstep bench lasting: {error}", file=sys.stderr)
        return 70
    except KeyboardInterrupt:
        return 130
    print(json.dumps(result) if flags.json else table(result))
    return 0


if __name__ == "__main__":
    sys.exit(main())
