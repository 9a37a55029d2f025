#!/usr/bin/env python3
"""Measure the cost and the throughput of many Raft groups, on real nodes of this machine and in the simulator.
Called by `./lockstep bench groups`; docs/reference/benchmarks.md says what was measured. It needs wrk.

Exit codes: 0, 64 usage, 70 a program failed, 130 interrupted.
"""

import argparse
import contextlib
import json
import os
import pathlib
import re
import signal
import statistics
import subprocess
import sys
import tempfile
import time
import typing

from agenda_site import Caller
from bench_beside import in_turns
from bench_files import Trouble, free_ports, until
from bench_lasting import MEBIBYTE, TOKEN, SteadyLoad

ROOT = pathlib.Path(__file__).resolve().parent.parent
BUILD = ROOT / "build"
# Each key is in another one of 64 shards than the one before.
SCRIPT = """local n, keys, value = 0
init = function(words) keys, value = tonumber(words[1]), string.rep('x', tonumber(words[2])) end
request = function()
  n = (n + 1) % keys
  return wrk.format('PUT', string.format('/v1/kv/key-%02d-%d', n % 64, n), nil, value)
end
"""
MANY = ["--groups.shards", ",".join(f"{f'key-{n:02}' if n else ''}=g{n}" for n in range(64))]
Figures = dict[str, float]


class Servers:
    """So many members with these flags; clients ask the first."""

    def __init__(self, folder: pathlib.Path, count: int, flags: list[str]) -> None:
        self.folder, self.flags = pathlib.Path(tempfile.mkdtemp(dir=folder)), flags
        ports = free_ports(2 * count)
        self.api = f"127.0.0.1:{ports[0]}"
        self.members = ",".join(f"{n + 1}=127.0.0.1:{ports[2 * n + 1]}/127.0.0.1:{ports[2 * n]}" for n in range(count))
        self.count = count
        self.processes: list[subprocess.Popen[bytes]] = []
        (self.folder / "load.lua").write_text(SCRIPT, encoding="ascii")

    def __enter__(self) -> "Servers":
        for node in range(1, self.count + 1):
            command = [str(BUILD / "lockstepd"), "--id", str(node), "--members", self.members, "--admin.token", TOKEN,
                       "--data", str(self.folder / str(node)), "--log.level", "error", *self.flags]
            self.processes.append(subprocess.Popen(command, stdin=subprocess.DEVNULL))
        try:
            until("every group answers", lambda: self.ctl("list", "none", "--count", must=False)
                  and self.ctl("groups", must=False) or not self.flags and self.ctl("ready", must=False), 120)
        except Trouble:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.send_signal(signal.SIGCONT)
        while self.processes:
            process = self.processes.pop()
            process.terminate()
            process.wait(60)

    def ctl(self, *words: str, must: bool = True) -> str:
        command = [str(BUILD / "lockstepctl"), "--json", "--servers", self.api, "--token", TOKEN, *words]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if must and done.returncode != 0:
            raise Trouble(f"lockstepctl {words[0]}: {done.stderr.strip()}")
        return done.stdout if done.returncode == 0 else ""

    def keys(self) -> int:
        """0 while a group does not answer."""
        said = self.ctl("groups", must=False)
        return sum(group["keys"] for group in json.loads(said)["groups"]) if said else 0

    @contextlib.contextmanager
    def wrk(self, keys: int, size: int) -> typing.Iterator[subprocess.Popen[str]]:
        command = ["wrk", "-t1", "-c64", "-d1h", "-s", str(self.folder / "load.lua"), f"http://{self.api}", "--",
                   str(keys), str(size)]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as load:
            try:
                yield load
            finally:
                load.kill()

    def writes_per_s(self) -> float:
        with self.wrk(1024, 256) as load:
            time.sleep(0.47)  # wrk ends at its next tenth of a second
            load.send_signal(signal.SIGINT)
            said = load.communicate()[0]
        rate = re.search(r"Requests/sec:\s+(\S+)", said)
        if not rate or "Non-2xx" in said:
            raise Trouble(f"wrk: {said}")
        return float(rate[1])

    def fill(self, size: int, value: int) -> None:
        with self.wrk(size // value, value):
            until("the store is filled", lambda: self.keys() >= size // value, 900)

    def send_signal(self, number: signal.Signals) -> None:
        for process in self.processes:
            process.send_signal(number)

    def processor_s(self) -> float:
        fields = pathlib.Path(f"/proc/{self.processes[0].pid}/stat").read_text(encoding="ascii").split()
        return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")


def measure_node(folder: pathlib.Path) -> Figures:
    with Servers(folder, 1, MANY) as many, Servers(folder, 1, ["--groups.shards", "=g"]) as one, \
            Servers(folder, 1, []) as store:
        before = many.processor_s()
        time.sleep(10)
        idle = 10 * (many.processor_s() - before)
        for servers in (many, one, store):
            with servers.wrk(1024, 256):
                time.sleep(10)  # until logs and feeds are full, many groups seem cheaper than they are
        turns = [(*in_turns(lambda side: (many, one)[side].writes_per_s(), n), store.writes_per_s()) for n in range(60)]
    rates = [statistics.mean(side) for side in zip(*turns)]
    return {"idle_percent": idle, "writes_per_s": rates[0], "ratio_one_group": rates[0] / rates[1],
            "ratio_store": rates[0] / rates[2]}


def measure_restart(folder: pathlib.Path) -> Figures:
    servers = Servers(folder, 1, [*MANY, "--limits.store_bytes", str(2048 * MEBIBYTE)])
    with servers:
        servers.fill(1024 * MEBIBYTE, 4096)
    begun = time.monotonic()
    with servers:
        until("all keys are there", lambda: servers.keys() == 1024 * MEBIBYTE // 4096)
        return {"restart_s": time.monotonic() - begun}


def simulate(story: str, *settings: str) -> Figures:
    command = [str(BUILD / "lockstep"), "run", str(ROOT / "scenarios/groups" / story), "--fabric", "loop", "--no-write",
               "--json", *(word for setting in settings for word in ("--set", setting))]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Trouble(f"{story}: {done.stderr.strip() or done.stdout[-600:]}")
    return typing.cast(Figures, json.loads(done.stdout)["figures"])


def measure_simulated(_: pathlib.Path) -> Figures:
    eight = simulate("eight_disks.json", "duration=4 s")["operations_ok"]
    one = simulate("eight_disks.json", "duration=4 s", "nodes=3", "config.groups=1", "expect={}")["operations_ok"]
    begun = time.monotonic()
    simulate("node_hands_over.json", "nodes=30", "config.groups=1000", "duration=60 s", "workload.rate=200 /s",
             "workload.keys=1000", "faults=[]", "expect={}")
    return {"ratio_eight_groups": eight / one, "thousand_groups_s": time.monotonic() - begun}


class Turn(typing.NamedTuple):
    """Of a cluster that stands still before and after it. Times are seconds."""

    length: float
    others: list[float]  # of the writes to another shard
    longest_inside: float
    failed: int
    moves: bool  # at its end


def take_turn(servers: Servers) -> Turn:
    begun = time.monotonic()
    with SteadyLoad(servers.api) as others, SteadyLoad(servers.api, "inside", 1) as inside:
        servers.send_signal(signal.SIGCONT)
        time.sleep(0.03)  # the writers connect
        others.times.clear()
        time.sleep(0.5)
    moves = Caller(servers.api, f"Bearer {TOKEN}").must("GET", "/v1/groups?map")["moves"]
    servers.send_signal(signal.SIGSTOP)
    return Turn(time.monotonic() - begun, others.times, max(inside.times), others.failed + inside.failed, bool(moves))


def p99_of(*turns: Turn) -> float:
    return statistics.quantiles([one for turn in turns for one in turn.others], n=100)[-1]


def measure_move(folder: pathlib.Path) -> Figures:
    """Two equal clusters take turns under equal loads while the shard moves in one: a shared machine's p99 changes
    more from minute to minute than a move changes it. Their election timeouts outlast the standing still."""
    flags = ["--groups.shards", "=from,l=other", "--groups.members", "to=1+2+3", "--raft.election_timeout", "3..4 s"]
    with Servers(folder, 3, flags) as moving, Servers(folder, 3, flags) as still:
        for servers in (moving, still):
            servers.fill(100 * 10**6, 1000)
        time.sleep(12)  # their snapshots end
        still.send_signal(signal.SIGSTOP)
        moving.ctl("move", "key", "to", "--detach")
        during, beside = [take_turn(moving)], [take_turn(still)]
        while during[-1].moves:
            if len(during) > 2000:
                raise Trouble("the shard has not moved within 1000 s")
            during.append(take_turn(moving))
            beside.append(take_turn(still))
    return {"move_s": sum(turn.length for turn in during), "p99_ms": 1000 * p99_of(*beside),
            "p99_ratio": p99_of(*during) / p99_of(*beside),
            "turn_p99_ratio": statistics.median(p99_of(one) / p99_of(other) for one, other in zip(during, beside)),
            "pause_ms": 1000 * max(turn.longest_inside for turn in during),
            "failed_writes": sum(turn.failed for turn in during + beside)}


PARTS = {"node": measure_node, "restart": measure_restart, "simulated": measure_simulated, "move": measure_move}
# Name in the result, what it is, unit, and its target.
ROWS = (("idle_percent", "one node with 64 groups: idle", "% of a core", "below 2"),
        ("writes_per_s", "  writes of 256 bytes over 64 connections", "a second", ""),
        ("ratio_one_group", "  relative to one group", "times", "above 0.9"),
        ("ratio_store", "  relative to a node without groups", "times", ""),
        ("restart_s", "  restart with 1 GiB", "s", "below 15"),
        ("ratio_eight_groups", "simulated: 8 groups on 24 disks versus 1 on 3", "times", "above 6"),
        ("thousand_groups_s", "  60 s of 1000 groups on 30 nodes take", "s", "below 60"),
        ("move_s", "three nodes: a shard of 100 MB moves in", "s", "below 30"),
        ("p99_ms", "  p99 of 1000 writes/s to another shard, no move", "ms", ""),
        ("p99_ratio", "  p99 during the move, relative to no move", "times", "below 2"),
        ("turn_p99_ratio", "  the same ratio, median of 0.5 s rounds", "times", "below 2"),
        ("pause_ms", "  slowest write to the moving shard", "ms", "below 500"),
        ("failed_writes", "  writes that failed", "", "below 1"))


def table(result: Figures, rows: typing.Iterable[tuple[str, str, str, str]]) -> str:
    def line(name: str, text: str, unit: str, wanted: str) -> str:
        side, _, bound = wanted.partition(" ")
        is_missed = wanted and (result[name] < float(bound)) != (side == "below")
        judged = wanted and f"target {wanted}{': MISSED' if is_missed else ''}"
        return f"{text:<50} {result[name]:>9} {unit:<12} {judged}".rstrip()

    return "\n".join(line(*row) for row in rows if row[0] in result)


def run_bench(name: str, about: str, parts: typing.Mapping[str, typing.Callable[[pathlib.Path], Figures]],
              rows: typing.Iterable[tuple[str, str, str, str]]) -> int:
    """Each part gets a folder of its own."""
    parser = argparse.ArgumentParser(prog=f"lockstep bench {name}", description=about.partition("\n")[0])
    parser.add_argument("--json", action="store_true", help="print one JSON object")
    parser.add_argument("--only", nargs="+", choices=parts, default=list(parts), help="run only these parts")
    parser.add_argument("--folder", help="folder for the nodes' data, on the disk to be measured")
    try:
        flags = parser.parse_args()
    except SystemExit as end:
        return 64 if end.code else 0
    result: Figures = {}
    try:
        for part in flags.only:
            with tempfile.TemporaryDirectory(prefix="lockstep-bench-", dir=flags.folder) as folder:
                result |= {name: round(value, 2) for name, value in parts[part](pathlib.Path(folder)).items()}
    except (Trouble, OSError) as error:
        print(f"{parser.prog}: {error}", file=sys.stderr)
        return 70
    except KeyboardInterrupt:
        return 130
    print(json.dumps(result) if flags.json else table(result, rows))
    return 0


if __name__ == "__main__":
    sys.exit(run_bench("groups", __doc__ or "", PARTS, ROWS))
