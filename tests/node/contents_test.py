#!/usr/bin/env python3
"""Members compare their replicated contents: contents_test.py BUILD_FOLDER [released].

A record that was changed under a valid checksum is found, and nothing else raises the alarm. With `released`, one
member runs the previous release, which lies beside the checkout in ../shared/released.
"""

import contextlib
import itertools
import pathlib
import re
import shutil
import sys
import threading
import time
from typing import Any, Iterator

from keys_test import transact  # sets the path for cluster.py
from cluster import SHARDED, Cluster, until
from guests_test import Full, Poster
from members_test import BEARER, founded, put, run_all, stop
from node_test import ask, check
from released_kit_test import RELEASED, SKIPPED, unpacked
from released_programs import can_run
from rewritten_log import rewrite

KEYS = "groups" if SHARDED else "store"
ALL = {"store", KEYS, "messages"}
# The sharded run has the other mode, so that the two runs cover both.
MODE = "multicast" if SHARDED else "replicated"


def health(cluster: Cluster, node: int = 1) -> Any:
    return ask(cluster.api[node], "GET", "/v1/status").json().get("health", {})


def states(cluster: Cluster, node: int = 1) -> dict[str, str]:
    return {name: one["state"] for name, one in health(cluster, node).get("contents", {}).items()}


def slowly(holds: Any) -> Any:
    """The health changes once a second."""
    def after_a_pause() -> Any:
        time.sleep(0.2)
        return holds()
    return until(after_a_pause, 60)


def await_comparison(cluster: Cluster, when: str) -> None:
    """Waits for passes that begin after this call. Ages are rounded down, and the health is up to a second old."""
    since = time.monotonic()

    def is_fresh() -> bool:
        contents = health(cluster).get("contents", {})
        return set(contents) == ALL and all(
            one["state"] == "equal" and one["age_seconds"] + 2 < time.monotonic() - since for one in contents.values())
    check(slowly(is_fresh), f"all contents are compared and equal {when}", health(cluster))


def names(cluster: Cluster, node: int, expected: dict[str, list[int]]) -> bool:
    contents = health(cluster, node).get("contents", {})
    return {name: one["differing"] for name, one in contents.items() if one["state"] == "different"} == expected


def check_no_alarm(cluster: Cluster) -> None:
    alarms = [line for node in cluster.api for line in cluster.log(node).splitlines() if "contents differ" in line]
    check(not alarms, "no member has ever reported a difference", alarms)


def fill(cluster: Cluster) -> None:
    """More keys than one slice has."""
    for first in range(0, 2500, 100):
        steps = [{"put": f"k{n:04}", "value": f"value {n:04}"} for n in range(first, first + 100)]
        check(until(lambda: transact(cluster.api[1], {"then": steps}).status == 200), "keys are written")


@contextlib.contextmanager
def steady_writes(cluster: Full) -> Iterator[None]:
    """Posts, and keys in several slices that are overwritten, deleted and given their earlier values again."""
    over, done = threading.Event(), []

    def write() -> None:
        for number in itertools.count():
            if over.wait(0.01):
                return
            target = f"/v1/kv/k{number % 3}000?forward=1"
            request = ("DELETE", target) if number % 4 == 0 else ("PUT", target, str(number % 2))
            done.append(ask(cluster.api[1], *request, timeout=1).status == 200)
    writer = threading.Thread(target=write)
    writer.start()
    try:
        with Poster(cluster) as poster:
            yield
    finally:
        over.set()
        writer.join()
    check(sum(done) > 20 and poster.done > 20, "writes and posts were acknowledged", (sum(done), poster.done))


def check_differences(program: pathlib.Path, ctl_program: pathlib.Path, folder: pathlib.Path) -> None:
    with Full(program, ctl_program, folder, MODE) as cluster:
        founded(cluster)
        fill(cluster)
        check(until(lambda: cluster.post(1, 1_000_000, "a message to change")), "a message is posted")
        with steady_writes(cluster):
            rewrite(cluster, 3, b"value 2400")
            check(slowly(lambda: all(names(cluster, n, {KEYS: [3]}) for n in cluster.api)),
                  "under steady writes, every member names the one with a changed value", health(cluster))
            rewrite(cluster, 3, b"a message to change")
            check(slowly(lambda: all(names(cluster, n, {KEYS: [3], "messages": [3]}) for n in cluster.api)),
                  "and with a changed message", health(cluster))
        whole = ask(cluster.api[1], "GET", "/v1/cluster/status").json()
        check(whole["healthy"] is False and whole["problems"][0].endswith("an empty data directory"),
              "the cluster is not healthy, and the remedy comes first", whole)
        said = cluster.ctl("status")
        check("member 3: its contents of the message log differ" in said.out
              and re.search(f"^contents: .*{KEYS} different", said.out, re.M), "lockstepctl names it", said.out)
        for node in (1, 3):
            said = cluster.ctl("backup", folder / f"backup-{node}", "--at", node)
            check(said.code == 0 and ("may hold wrong data" in said.err) == (node == 3),
                  f"a backup of member {node} warns only if that member differs", said)
        metrics = ask(cluster.api[1], "GET", "/metrics").body.decode()
        check(set(re.findall(r'^lockstep_contents_differ\{contents="(\w+)",member="(\d)"\} 1$', metrics, re.M))
              == {(KEYS, "3"), ("messages", "3")}, "and so do the metrics")
        stop(cluster, 3)
        shutil.rmtree(cluster.data(3))
        cluster.start(3)
        check(slowly(lambda: health(cluster)["healthy"] and set(states(cluster).values()) == {"equal"}),
              "an empty data directory repairs it", health(cluster))


def check_too_few_copies(program: pathlib.Path, _: pathlib.Path, folder: pathlib.Path) -> None:
    for size in (1, 2):
        (folder / str(size)).mkdir()
    with Cluster(program, folder / "1", size=1, sharded=False) as cluster:
        check(slowly(lambda: states(cluster) == {"store": "not_compared"}), "one copy is not equal", health(cluster))
    with Cluster(program, folder / "2", size=2, sharded=False) as cluster:
        founded(cluster)
        check(until(lambda: put(cluster, 1, "k", b"one of two copies")), "a key is written")
        rewrite(cluster, 2, b"one of two copies")
        check(slowly(lambda: names(cluster, 1, {"store": [1, 2]})), "of two copies, neither is outvoted",
              health(cluster))
        check(any("no majority" in text for text in health(cluster)["problems"]), "the health says so", health(cluster))


def check_normal_operation(program: pathlib.Path, ctl_program: pathlib.Path, folder: pathlib.Path) -> None:
    with Full(program, ctl_program, folder, MODE, more=["--raft.snapshot_bytes", "30000"]) as cluster:
        founded(cluster)
        fill(cluster)
        check(cluster.guard("guarded"), "a guarded value is written")
        stop(cluster, 2)
        # A message can only be compared while both members keep it, which must be for longer than a pass.
        cluster.start(2, "--messages.keep_bytes", "30000")
        with steady_writes(cluster):
            slow = ask(cluster.api[3], "POST", "/v1/admin/faults", '{"disk_delay_ms":150}', BEARER)
            check(slow.status == 200, "member 3 lags", slow)
            for target in "cbc" * SHARDED:
                check(cluster.ctl("move", "k1000", target).code == 0, f"a shard moves to group {target}")
            await_comparison(cluster, "under writes, lag and retention")
            cluster.kill(3)
            check(slowly(lambda: set(states(cluster).values()) == {"partly_compared"}),
                  "a stopped member has not been compared", health(cluster))
            fill(cluster)
            cluster.start(3)
            await_comparison(cluster, "after a member has installed a snapshot")
        kept = [len(cluster.messages(node)) for node in (1, 2)]
        check(0 < kept[1] < kept[0], "one member has dropped messages that another keeps", kept)
        check_no_alarm(cluster)


def check_released_member(program: pathlib.Path, ctl_program: pathlib.Path, folder: pathlib.Path) -> None:
    with unpacked(RELEASED / "111e662/programs.tar.xz") as released:
        with Full(next(released.rglob("lockstepd")), ctl_program, folder, MODE) as cluster:
            founded(cluster)
            fill(cluster)
            with steady_writes(cluster):
                cluster.program = str(program)
                for node, state in (1, "not_compared"), (2, "partly_compared"), (3, "equal"):
                    check("equal" not in cluster.ctl("status").out, "a released member is not called equal")
                    stop(cluster, node)
                    cluster.start(node)
                    check(slowly(lambda: states(cluster) == dict.fromkeys(ALL, state) and health(cluster)["healthy"]),
                          f"with {node} upgraded members, the contents are {state}", health(cluster))
            check_no_alarm(cluster)


def main() -> int:
    if sys.argv[2:] != ["released"]:
        return int(run_all(check_differences, check_too_few_copies, check_normal_operation))
    if not (RELEASED / "111e662/programs.tar.xz").exists() or not can_run():
        print(f"skipped: no released programs can be run from {RELEASED}")
        return int(SKIPPED)
    return int(run_all(check_released_member))


if __name__ == "__main__":
    sys.exit(main())
