#!/usr/bin/env python3
"""Trials of a store that outlives its disks, machines and versions: lasting.py BUILD_FOLDER [TRIAL…].

Called by `./lockstep test lasting`. Each is an accident or an ordinary day of a real cluster while clients write: every
write that was acknowledged is there afterwards.
"""

import json
import lzma
import os
import pathlib
import random
import shutil
import signal
import sys
import tempfile
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import TOKEN, Cluster, Ctl, free_ports, until  # noqa: E402
from members_test import (check_changes, check_emptied_folder, check_snapshots, founded, get,  # noqa: E402
                          is_settled, members, put, stop)
from node_test import ask, check, leader_of, report, settle, status  # noqa: E402
from upkeep_test import check_paused_leader, check_restored  # noqa: E402

RELEASED = pathlib.Path(__file__).resolve().parents[3] / "shared" / "released" / "f885ff7" / "lockstepd.xz"
SMALL = ["--raft.snapshot_bytes", "200000", "--wal.segment_bytes", "1048576"]
BEARER = {"Authorization": f"Bearer {TOKEN}"}


class Writer:
    """A client that writes numbers in turn, at any member that answers, and knows what was acknowledged."""

    def __init__(self, cluster, size=100):
        self.cluster, self.size, self.known, self.longest, self.over = cluster, size, {}, 0.0, threading.Event()
        self.thread = threading.Thread(target=self.write)

    def write(self):
        number, last = 0, time.monotonic()
        while not self.over.is_set():
            number += 1
            key = f"written-{number % 40}"
            value = b"%d " % number + b"x" * self.size
            while not any(put(self.cluster, node, key, value) for node in list(self.cluster.processes)):
                if self.over.is_set():
                    return
            now = time.monotonic()
            self.longest, last = max(self.longest, now - last), now
            self.known[key] = value

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.over.set()
        self.thread.join()
        lost = [key for key, value in self.known.items() if not until(lambda: self.is_there(key, value), 10)]
        check(self.known and not lost, f"{len(self.known)} keys have what was acknowledged", lost[:3])

    def is_there(self, key, value):
        """The last write may have been taken without an answer."""
        found = get(self.cluster, next(iter(self.cluster.processes)), key).body
        return found == value or (found[:1].isdigit() and int(found.split()[0]) > int(value.split()[0]))


def same_everywhere(cluster):
    settle(cluster)
    commits = until(lambda: len({status(cluster, n).get("log", {}).get("applied") for n in cluster.processes}) == 1)
    check(commits, "all members have the same", [status(cluster, n).get("log") for n in cluster.processes])


def check_far_behind(program, _, folder):
    """A follower is away until the entries that it lacks are gone."""
    with Cluster(program, folder, words=lambda node: SMALL) as cluster:
        leader = settle(cluster)
        away = next(n for n in cluster.api if n != leader)
        stop(cluster, away)
        with Writer(cluster, 5000):
            last = status(cluster, leader)["log"]["last"]
            check(until(lambda: status(cluster, leader)["log"]["first"] > last + 5), "its entries are gone")
            cluster.start(away)
            check(until(lambda: status(cluster, away).get("log", {}).get("snapshot", 0) > last), "it gets a snapshot")
        same_everywhere(cluster)


def check_killed_receiver(program, ctl, folder):
    """The receiver of a snapshot is killed, again and again, at any moment."""
    moments = random.Random(1)
    with Cluster(program, folder, words=lambda node: SMALL) as cluster:
        leader = settle(cluster)
        receiver = next(n for n in cluster.api if n != leader)
        for n in range(40):
            put(cluster, leader, f"large-{n}", bytes([n]) * 500_000)
        stop(cluster, receiver)
        shutil.rmtree(cluster.data(receiver))
        with Writer(cluster):
            for _ in range(20):
                cluster.start(receiver)
                time.sleep(moments.uniform(0.02, 0.7))
                cluster.kill(receiver)
                said = Ctl(ctl, [])("wal", "verify", cluster.data(receiver))
                check(said.code == 0 or "torn tail" in said.out + said.err or "no log segment" in said.out + said.err,
                      "what it has is whole", said)
            cluster.start(receiver)
            check(until(lambda: is_settled(cluster, receiver, [1, 2, 3])), "in the end it is a member",
                  members(cluster, leader))
        same_everywhere(cluster)
        check(get(cluster, receiver, "large-39").body == bytes([39]) * 500_000, "and has everything")


def check_wrong_address(program, ctl_program, folder):
    """Members are added at addresses where nobody is, and taken back."""
    with Cluster(program, folder) as cluster:
        settle(cluster)
        until(lambda: is_settled(cluster, 1, [1, 2, 3]))
        ports = free_ports(4)
        ctl = Ctl(ctl_program, cluster.api.values())
        with Writer(cluster):
            nowhere = [f"{n}=127.0.0.1:{ports[2 * n - 8]}/127.0.0.1:{ports[2 * n - 7]}" for n in (4, 5)]
            said = ctl("members", "add", *nowhere, "--token", TOKEN)
            check(said.code == 0, "two are added", said)
            check(until(lambda: members(cluster, 1).get("wanted") == [1, 2, 3, 4, 5]), "they are waited for",
                  members(cluster, 1))
            check(ctl("members", "cancel", "--token", TOKEN).code == 0, "and are taken back")
            check("latest change: taken_back" in ctl("members").out, "which is the outcome", ctl("members"))
            check(until(lambda: is_settled(cluster, 1, [1, 2, 3])), "as if nothing had been", members(cluster, 1))


def check_removed_leader(program, ctl_program, folder):
    """The leader is replaced while it leads."""
    with Cluster(program, folder) as cluster:
        leader = settle(cluster)
        until(lambda: is_settled(cluster, 1, [1, 2, 3]))
        ctl = Ctl(ctl_program, cluster.api.values())
        with Writer(cluster) as writer:
            time.sleep(0.5)
            said = ctl("members", "replace", leader, cluster.place(4), "--token", TOKEN)
            check(said.code == 0, "it is replaced", said)
            cluster.join(said)
            left = sorted({1, 2, 3, 4} - {leader})
            check(until(lambda: is_settled(cluster, 4, left)), "the others go on", members(cluster, 4))
            check(until(lambda: b"use another member" in get(cluster, leader, "any").body), "it sends its clients away")
            stop(cluster, leader)
            time.sleep(0.5)
        check(writer.longest < 0.6, "writes pause for less than an election", writer.longest)


def check_reboots(program, _, folder):
    """Machines start again one shortly after another, round after round."""
    with Cluster(program, folder, words=lambda node: SMALL) as cluster:
        settle(cluster)
        with Writer(cluster, 2000):
            for turn in range(10):
                for node in (1, 2, 3):
                    (cluster.kill if turn % 2 else lambda n: stop(cluster, n))(node)
                    cluster.start(node)
                    time.sleep(0.3)
            settle(cluster)
        same_everywhere(cluster)


def check_gibibyte(program, _, folder):
    """A gibibyte is written over a thousand keys."""
    with Cluster(program, folder) as cluster:
        leader, most, taken = founded(cluster), 0, 0
        for n in range(1 << 16):
            taken += put(cluster, leader, f"key-{n % 1000}", b"v" * (1 << 14))
            if n % 200 == 0:
                most = max(most, *(status(cluster, node)["log"]["bytes_on_disk"] for node in cluster.api))
        check(taken == 1 << 16 and most < 200 << 20, "no folder ever has 200 MiB", (taken, most))


def check_grown_and_replaced(program, ctl, folder):
    """Under 200 writes a second three grow to five, a dead one is replaced, they shrink to one and grow to five."""
    longest = check_changes(program, ctl, folder)
    print(f"  the longest wait of a write: {longest * 1000:.0f} ms")
    check(longest < 0.5, "no write waits half a second", longest)


def check_roll_back(program, _, folder):
    """One member of an old cluster runs this version for a while, and then the old one again, while clients write."""
    if not RELEASED.exists():
        print("skipped: no released program to go back to")
        return
    old = folder / "lockstepd"
    with lzma.open(RELEASED) as source, open(old, "wb") as target:
        shutil.copyfileobj(source, target)
    os.chmod(old, 0o755)
    with Cluster(old, folder) as cluster:
        settle(cluster)
        with Writer(cluster, 1000):
            for version in (program, old, program, old):
                for node in (2, 3):
                    stop(cluster, node)
                    cluster.program = str(version)
                    cluster.start(node)
                    check(until(lambda: status(cluster, node).get("ready")), "it takes part")
        same_everywhere(cluster)


def check_cut_swap(program, ctl_program, folder):
    """A member is cut off while another one is replaced."""
    with Cluster(program, folder) as cluster:
        settle(cluster)
        until(lambda: is_settled(cluster, 1, [1, 2, 3]))
        ctl = Ctl(ctl_program, cluster.api.values())

        def cut(words):
            ask(cluster.api[2], "POST", "/v1/admin/faults", json.dumps(words), BEARER)
        with Writer(cluster):
            said = ctl("members", "replace", 3, cluster.place(4), "--token", TOKEN)
            check(said.code == 0, "member 3 is replaced", said)
            for other in (1, 3):
                cut({"peer": other, "direction": "both", "cut": True})
            cluster.join(said)
            time.sleep(3)
            cut({"clear": True})
            check(until(lambda: is_settled(cluster, 4, [1, 2, 4])), "it is done when the link is whole",
                  members(cluster, 4))
            stop(cluster, 3)
        check(until(lambda: leader_of(cluster)), "and one leads")


TRIALS = {trial.__name__.removeprefix("check_"): trial
          for trial in (check_gibibyte, check_far_behind, check_killed_receiver, check_grown_and_replaced,
                        check_wrong_address, check_removed_leader, check_emptied_folder, check_reboots,
                        check_paused_leader, check_snapshots, check_restored, check_roll_back, check_cut_swap)}


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    for name in sys.argv[2:] or TRIALS:
        print(f"{name}: {TRIALS[name].__doc__}", flush=True)
        with tempfile.TemporaryDirectory(prefix="lockstep-lasting-") as folder:
            TRIALS[name](build / "lockstepd", build / "lockstepctl", pathlib.Path(folder))
    return report()


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    sys.exit(main())
