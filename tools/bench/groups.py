"""Measure the cost and the throughput of many Raft groups, on real nodes of this machine and in the simulator."""

import json
import pathlib
import signal
import statistics
import tempfile
import time
import typing

from bench.cluster import BUILD, MEBIBYTE, Cluster, ProgramError, output_of, until
from bench.command import Command, Metrics
from bench.load import SteadyLoad, in_turns, run_wrk, wrk

# Each key is in another one of 64 shards than the one before.
SCRIPT = """local n, keys, value = 0
init = function(words) keys, value = tonumber(words[1]), string.rep('x', tonumber(words[2])) end
request = function()
  n = (n + 1) % keys
  return wrk.format('PUT', string.format('/v1/kv/key-%02d-%d', n % 64, n), nil, value)
end
"""
MANY = ["--groups.shards", ",".join(f"{f'key-{n:02}' if n else ''}=g{n}" for n in range(64))]


class Servers(Cluster):
    """A cluster whose clients all ask the first member."""

    def __init__(self, folder: pathlib.Path, size: int, flags: list[str]) -> None:
        super().__init__(pathlib.Path(tempfile.mkdtemp(dir=folder)), size, ["--log.level", "error", *flags])

    def is_ready(self, node: int) -> bool:
        lists_keys = self.caller(1).ask("GET", "/v1/kv?prefix=none&count").status == 200
        return lists_keys and ("--groups.shards" not in self.flags or self.keys() >= 0)

    def keys(self) -> int:
        """Returns -1 while a group does not answer."""
        try:
            return sum(group["keys"] for group in json.loads(self.ctl(self.api[1], "groups"))["groups"])
        except ProgramError:
            return -1

    def writes_per_s(self) -> float:
        return run_wrk(self.api[1], SCRIPT, "-c64", "-d1h", "--", "1024", "256", stop_after=0.5)[0]

    def fill(self, size: int, value: int) -> None:
        with wrk(self.api[1], SCRIPT, "-c64", "-d1h", "--", str(size // value), str(value)):
            until("the store is filled", lambda: self.keys() >= size // value, 900)

    def send_signal(self, number: signal.Signals) -> None:
        for process in self.processes.values():
            process.send_signal(number)


def measure_node(folder: pathlib.Path) -> Metrics:
    with Servers(folder, 1, MANY) as many, Servers(folder, 1, ["--groups.shards", "=g"]) as one, \
            Servers(folder, 1, []) as store:
        before = many.cpu_seconds()
        time.sleep(10)
        idle = 10 * (many.cpu_seconds() - before)
        for servers in (many, one, store):
            with wrk(servers.api[1], SCRIPT, "-c64", "-d1h", "--", "1024", "256"):
                time.sleep(10)  # until logs and feeds are full, many groups seem cheaper than they are
        turns = [(*in_turns(lambda side: (many, one)[side].writes_per_s(), n), store.writes_per_s()) for n in range(60)]
    rates = [statistics.mean(side) for side in zip(*turns)]
    return {"idle_percent": idle, "writes_per_s": rates[0], "ratio_one_group": rates[0] / rates[1],
            "ratio_store": rates[0] / rates[2]}


def measure_restart(folder: pathlib.Path) -> Metrics:
    servers = Servers(folder, 1, [*MANY, "--limits.store_bytes", str(2048 * MEBIBYTE)])
    with servers:
        servers.fill(1024 * MEBIBYTE, 4096)
    begun = time.monotonic()
    with servers:
        until("all keys are there", lambda: servers.keys() == 1024 * MEBIBYTE // 4096)
        return {"restart_s": time.monotonic() - begun}


def simulate(story: str, *settings: str) -> Metrics:
    output = output_of(BUILD / "lockstep", "run", BUILD.parent / "scenarios/groups" / story, "--fabric", "loop",
                       "--no-write", "--json", *(f"--set={setting}" for setting in settings))
    return typing.cast(Metrics, json.loads(output)["figures"])


def measure_simulated(_: pathlib.Path) -> Metrics:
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
    with SteadyLoad(servers.api[1]) as others, SteadyLoad(servers.api[1], "inside", 1) as inside:
        servers.send_signal(signal.SIGCONT)
        time.sleep(0.03)  # the writers connect
        others.times.clear()
        time.sleep(0.5)
    moves = servers.caller(1).must("GET", "/v1/groups?map")["moves"]
    servers.send_signal(signal.SIGSTOP)
    return Turn(time.monotonic() - begun, others.times, max(inside.times), others.failed + inside.failed, bool(moves))


def p99_of(*turns: Turn) -> float:
    return statistics.quantiles([one for turn in turns for one in turn.others], n=100)[-1]


def measure_move(folder: pathlib.Path) -> Metrics:
    """Two equal clusters take turns under equal loads while the shard moves in one: a shared machine's p99 changes
    more from minute to minute than a move changes it. Their election timeouts outlast the standing still."""
    flags = ["--groups.shards", "=from,l=other", "--groups.members", "to=1+2+3", "--raft.election_timeout", "3..4 s"]
    with Servers(folder, 3, flags) as moving, Servers(folder, 3, flags) as still:
        for servers in (moving, still):
            servers.fill(100 * 10**6, 1000)
        time.sleep(12)  # their snapshots end
        still.send_signal(signal.SIGSTOP)
        moving.ctl(moving.api[1], "move", "key", "to", "--detach")
        during, beside = [take_turn(moving)], [take_turn(still)]
        while during[-1].moves:
            if len(during) > 2000:
                raise ProgramError("the shard has not moved within 1000 s")
            during.append(take_turn(moving))
            beside.append(take_turn(still))
    return {"move_s": sum(turn.length for turn in during), "p99_ms": 1000 * p99_of(*beside),
            "p99_ratio": p99_of(*during) / p99_of(*beside),
            "turn_p99_ratio": statistics.median(p99_of(one) / p99_of(other) for one, other in zip(during, beside)),
            "pause_ms": 1000 * max(turn.longest_inside for turn in during),
            "failed_writes": sum(turn.failed for turn in during + beside)}


PARTS = {"node": measure_node, "restart": measure_restart, "simulated": measure_simulated, "move": measure_move}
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


if __name__ == "__main__":
    Command("groups", __doc__).run_parts(PARTS, ROWS)
