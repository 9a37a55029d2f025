#!/usr/bin/env python3
"""Members that lose their folders, come, go and are founded: members_test.py BUILD_FOLDER.

What operators do to a cluster, on real nodes: no write that was acknowledged is lost, and who cannot help says why.
"""

import pathlib
import shutil
import signal
import sys
import tempfile
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import TOKEN, Cluster, Ctl, until  # noqa: E402
from node_test import ask, check, leader_of, report, settle, status  # noqa: E402

BEARER = {"Authorization": f"Bearer {TOKEN}"}


def members(cluster, node):
    return ask(cluster.api[node], "GET", "/v1/members").json()


def roles(cluster, node):
    return {member["id"]: member["role"] for member in members(cluster, node).get("members", [])}


def is_settled(cluster, node, voters):
    now = members(cluster, node)
    named = now.get("level", 1) >= 2 and now["committed"] and not now["changing"]
    named = named and all(member["counts"] for member in now["members"])
    return named and roles(cluster, node) == dict.fromkeys(voters, "voter")


def put(cluster, node, key, value=b"v"):
    return ask(cluster.api[node], "PUT", f"/v1/kv/{key}?forward=1", value).status == 200


def get(cluster, node, key):
    return ask(cluster.api[node], "GET", f"/v1/kv/{key}?forward=1")


def lead(cluster, node):
    until(lambda: leader_of(cluster) == node or ask(
        cluster.api[node], "POST", f"/v1/admin/transfer?to={node}", headers=BEARER).status == 0)


def stop(cluster, node):
    process = cluster.processes.pop(node)
    process.send_signal(signal.SIGTERM)
    process.wait(30)


def check_emptied_folder(program, _, folder):
    """Of the two that acknowledged a write one loses its folder, and the other is away."""
    with Cluster(program, folder) as cluster:
        settle(cluster)
        check(until(lambda: is_settled(cluster, 1, [1, 2, 3])), "a new cluster's log names its members",
              members(cluster, 1))
        lead(cluster, 1)
        stop(cluster, 3)
        check(put(cluster, 1, "order", b"paid"), "a write is acknowledged by 1 and 2")
        stop(cluster, 1)
        stop(cluster, 2)
        shutil.rmtree(cluster.data(2))
        cluster.start(2)
        cluster.start(3)
        check(until(lambda: status(cluster, 3).get("term")), "member 3 stands")
        check(leader_of(cluster) is None, "who forgot the write and who never had it elect nobody")
        cluster.start(1)
        settle(cluster)
        check(get(cluster, 2, "order").body == b"paid", "the write is there when 1 is back", get(cluster, 2, "order"))
        check(until(lambda: is_settled(cluster, 2, [1, 2, 3])), "member 2 votes again", members(cluster, 2))
        stop(cluster, 3)
        check(until(lambda: put(cluster, 2, "after")), "and its word counts")


def check_older_copy(program, _, folder):
    """A member's folder is restored from a copy, and it has forgotten what it promised since."""
    with Cluster(program, folder) as cluster:
        settle(cluster)
        stop(cluster, 3)
        shutil.copytree(cluster.data(3), folder / "copy")
        cluster.start(3)
        settle(cluster)
        check(until(lambda: put(cluster, 3, "since")), "a write after the copy")
        until(lambda: '"starts":2' in (cluster.data(1) / "identity").read_text().split('"id":3')[-1])
        stop(cluster, 3)
        shutil.rmtree(cluster.data(3))
        shutil.copytree(folder / "copy", cluster.data(3))
        cluster.start(3)
        refused = "node 3 runs on an older copy of its data directory"
        check(until(lambda: refused in cluster.log(3)), "the older copy is told so", cluster.log(3)[-600:])
        check(put(cluster, 1, "without"), "the others go on")
        stop(cluster, 3)
        shutil.rmtree(cluster.data(3))
        cluster.start(3)
        check(until(lambda: is_settled(cluster, 3, [1, 2, 3])), "with an empty folder it learns everything",
              members(cluster, 3))


class Writers:
    """200 writes a second, each with one retry at another of `nodes`; counts what failed, and the longest wait."""

    def __init__(self, cluster, nodes):
        self.cluster, self.nodes, self.failed, self.done, self.over = cluster, nodes, [], 0, threading.Event()
        self.thread, self.longest = threading.Thread(target=self.write), 0

    def write(self):
        due = time.monotonic()
        while not self.over.wait(max(0, due - time.monotonic())):
            key, begun = f"load-{self.done % 50}", time.monotonic()
            if any(put(self.cluster, node, key) for node in self.nodes[:2]):
                self.done += 1
            else:
                self.failed.append(key)
            self.longest, due = max(self.longest, time.monotonic() - begun), due + 0.005

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.over.set()
        self.thread.join()


def founded(cluster):
    """Its leader, once the log names the members."""
    settle(cluster)
    check(until(lambda: all(is_settled(cluster, n, cluster.api) for n in cluster.api)), "the log names the members",
          members(cluster, 1))
    return settle(cluster)


def check_changes(program, ctl_program, folder):
    """Three grow to five, a dead one is replaced, all shrink to one and grow again. The longest wait of a write."""
    with Cluster(program, folder) as cluster:
        founded(cluster)
        lead(cluster, 2)
        ctl = Ctl(ctl_program, [cluster.api[1]])

        def change(voters, *words):
            said = ctl("members", *words, "--token", TOKEN)
            check(said.code == 0, f"members {words[0]} begins", said)
            cluster.join(said)
            check(until(lambda: all(is_settled(cluster, n, voters) for n in voters)), f"the voters are {voters}",
                  members(cluster, 1))
        with Writers(cluster, [1, 1]) as writers:
            one = ctl("members", "add", cluster.place(4), "--token", TOKEN)
            check(one.code == 3 and "no more failures than 3" in one.err, "four voters bear no more than three", one)
            change([1, 2, 3, 4, 5], "add", cluster.place(4), cluster.place(5))
            cluster.kill(3)
            change([1, 2, 4, 5, 6], "replace", 3, cluster.place(6))
            change([1, 2, 6], "remove", 4, 5)
            change([1], "remove", 2, 6)
            change([1, 7, 8, 9, 10], "add", *map(cluster.place, (7, 8, 9, 10)))
        check(writers.done > 20 and not writers.failed, "no write failed meanwhile",
              f"{writers.done}, {writers.failed[:5]}")
        check(get(cluster, 10, "load-0").body == b"v", "and all are there")
        return writers.longest


def check_joining(program, ctl_program, folder):
    """A learner needs its key, votes when it is told to, and starts again without the member that it joined at."""
    words = {1: ["--cluster", "ours"], 2: ["--request_timeout", "500 ms"]}
    with Cluster(program, folder, size=1, words=words.get) as cluster:
        founded(cluster)
        put(cluster, 1, "secret")
        ctl = Ctl(ctl_program, [cluster.api[1]])
        cluster.joins[2] = ["--join", cluster.api[1], "--join_key", "guessed"]
        cluster.start(2)
        check(cluster.processes.pop(2).wait(30) == 78 and "has no member 2" in cluster.log(2), "nobody joins unasked",
              cluster.log(2))
        said = ctl("members", "add", "--learner", cluster.place(2), "--token", TOKEN)
        cluster.start(2)
        check(until(lambda: "lacks the key" in cluster.log(2)), "a wrong key is refused", cluster.log(2)[-500:])
        check(status(cluster, 2)["log"]["last"] == 0, "and gets nothing")
        stop(cluster, 2)
        cluster.join(said)
        check(until(lambda: status(cluster, 2).get("kv", {}).get("keys") == 1), "the right one gets the log")
        check(cluster.joins[2][-1].encode() not in (cluster.data(1) / "segment-00000001").read_bytes(),
              "which does not hold the key")
        check(until(lambda: ctl("members").out.split()[-5:] == ["0", "learner", "latest", "change:", "done"]),
              "it has caught up, and stays a learner", ctl("members"))
        check(until(lambda: put(cluster, 2, "passed-on")), "it passes writes on")
        said = ctl("members", "replace", 1, 2, "--token", TOKEN)
        check(until(lambda: is_settled(cluster, 2, [2])), "it takes the only voter's place", said)
        check(get(cluster, 2, "secret").body == b"v", "and does not spend its one attempt on who has gone")
        for node in (1, 2):
            stop(cluster, node)
        cluster.start(2)
        check(until(lambda: get(cluster, 2, "secret").body == b"v"), "and starts again alone", cluster.log(2)[-500:])


def check_moves(program, ctl_program, folder):
    """One member moves and the log is told; then all have moved, and only their configurations know."""
    with Cluster(program, folder) as cluster:
        founded(cluster)
        lead(cluster, 1)
        stop(cluster, 3)
        said = Ctl(ctl_program, [cluster.api[1]])("members", "address", cluster.place(3), "--token", TOKEN)
        cluster.joins[3] = ["--join", cluster.api[1]]
        cluster.start(3)
        check(until(lambda: put(cluster, 3, "moved")), "a member is reached where it has moved", said)
        for node in cluster.api:
            stop(cluster, node)
        cluster.members, cluster.joins = ",".join(map(cluster.place, (1, 2, 3))), {}
        for node in cluster.api:
            cluster.start(node)
        check(until(lambda: get(cluster, 2, "moved").body == b"v"), "all find one another", cluster.log(2)[-500:])


def check_founding(program, ctl_program, folder):
    """Members that do not all say that they are on this machine wait for an operator."""
    with Cluster(program, folder, host="127.1", words=lambda node: ["--insecure"]) as cluster:
        waits = "the cluster is not bootstrapped; when all members are running, run lockstepctl bootstrap once"
        check(until(lambda: all(waits in cluster.log(n) for n in cluster.api)), "they wait and name the command",
              cluster.log(1)[-500:])
        ready = ask(cluster.api[1], "GET", "/readyz")
        check(ready.status == 503 and waits.encode() in ready.body, "and so does the health check", ready)
        ctl = Ctl(ctl_program, cluster.api.values())
        stop(cluster, 3)
        cluster.start(3)
        done = until(lambda: ctl("bootstrap", "--token", TOKEN).code == 0)
        check(done, "the cluster is founded", ctl("bootstrap", "--token", TOKEN))
        settle(cluster)
        check(until(lambda: is_settled(cluster, 3, [1, 2, 3])), "its log names the members", members(cluster, 3))
        again = ctl("bootstrap", "--token", TOKEN)
        check(again.code == 3 and "there is a cluster already" in again.err, "and it is not founded twice", again)
        check(put(cluster, 1, "k"), "it takes writes")
        for node in (1, 2, 3):
            stop(cluster, node)
        for node in (1, 2):
            shutil.rmtree(cluster.data(node))
        for node in (3, 1, 2):
            cluster.start(node)
        learns = "member 3 has a log already; this node will catch up from the existing cluster"
        check(until(lambda: learns in cluster.log(1) + cluster.log(2)), "two fresh ones found no other beside it",
              cluster.log(1)[-500:])
        check(leader_of(cluster) is None, "and nobody leads")


def check_snapshots(program, ctl_program, folder):
    """The log is cut short; most folders are lost, and the last one makes a new cluster."""
    words = ["--raft.snapshot_bytes", "100000", "--wal.segment_bytes", "1048576"]
    with Cluster(program, folder, words=lambda node: words) as cluster:
        settle(cluster)
        ctl = Ctl(ctl_program, [cluster.api[3]])
        for turn in range(8):
            check(until(lambda: put(cluster, 3, f"large-{turn % 3}", bytes([turn]) * 900_000)), "a large value")
        for n in range(100):
            put(cluster, 3, f"small-{n}", b"%d" % n)
        gone = cluster.data(1) / "segment-00000001"
        check(until(lambda: not gone.exists()), "the first segment is deleted", sorted(cluster.data(1).iterdir()))
        check(status(cluster, 1)["log"]["first"] > 1, "and its entries are gone", status(cluster, 1)["log"])
        for node in (1, 2, 3):
            stop(cluster, node)
        shutil.copytree(cluster.data(2), folder / "old")
        for node in (1, 2):
            shutil.rmtree(cluster.data(node))
        said = ctl("recover", "--from", cluster.data(3))
        check(said.code == 0 and "Nothing was changed" in said.out, "it says what is left", said)
        last = int(said.out.split("up to entry ")[1].split(".")[0])
        for committed, missing in ((last + 7, 7), (last - 1, 0)):
            said = ctl("recover", "--from", cluster.data(3), "--committed", committed)
            check(f"at least {missing} of the {committed} committed" in said.out, "and what is missing", said)
        said = ctl("recover", "--from", cluster.data(3), "--yes")
        check(said.code == 0 and "is now a single-node cluster" in said.out, "one folder makes a new cluster", said)
        check(ctl("wal", "verify", cluster.data(3)).code == 0, "its log is whole")
        cluster.start(3)
        check(until(lambda: is_settled(cluster, 3, [3])), "member 3 is alone", members(cluster, 3))
        check(get(cluster, 3, "small-99").body == b"99" and get(cluster, 3, "large-1").body == bytes([7]) * 900_000,
              "and has everything")
        shutil.move(folder / "old", cluster.data(2))
        cluster.start(2)
        said = ctl("members", "add", *(f"{n}={cluster.peer[n]}/{cluster.api[n]}" for n in (1, 2)), "--token", TOKEN)
        check(said.code == 0, "the others are added", said)
        refused = "it belongs to another cluster of this name"
        check(until(lambda: refused in cluster.log(2)), "who comes back with an old folder is refused",
              cluster.log(2)[-500:])
        stop(cluster, 2)
        shutil.rmtree(cluster.data(2))
        cluster.join(said)
        check(until(lambda: is_settled(cluster, 2, [1, 2, 3])), "with empty folders they learn from it",
              members(cluster, 3))
        check(get(cluster, 1, "small-42").body == b"42", "and answer")


def check_former_member(program, ctl_program, folder):
    """A replaced member still runs, and is the first or the only one of the servers."""
    with Cluster(program, folder, words=lambda node: ["--messages.mode", "replicated"]) as cluster:
        founded(cluster)
        ctl = Ctl(ctl_program, cluster.api.values())
        said = ctl("members", "replace", 1, f"4={cluster.peer[1]}/{cluster.api[1]}", "--token", TOKEN)
        check(said.code != 0 and "keeps its address" in said.err, "a successor needs another address", said)
        cluster.join(ctl("members", "replace", 1, cluster.place(4), "--token", TOKEN))
        check(until(lambda: is_settled(cluster, 4, [2, 3, 4]) and status(cluster, 1).get("left")), "member 1 leaves")
        for name, servers in ("all", cluster.api.values()), ("only", [cluster.api[1]]):
            ctl = Ctl(ctl_program, servers)
            check(until(lambda: "\nhealthy: 1 more" in ctl("status").out), "status asks the voters", ctl("status").out)
            check(f"member 1 at {cluster.api[1]} has left" in ctl("status").out, "and names the former member")
            for command in ("messages", "post", "x"), ("backup", folder / name, "--token", TOKEN):
                said = ctl(*command)
                check(said.code == 0, f"{command[0]} uses the voters", said)


def run_all(*trials):
    build = pathlib.Path(sys.argv[1]).resolve()
    for trial in trials:
        with tempfile.TemporaryDirectory(prefix="lockstep-members-") as name:
            trial(build / "lockstepd", build / "lockstepctl", pathlib.Path(name))
    return report()


if __name__ == "__main__":
    sys.exit(run_all(check_emptied_folder, check_older_copy, check_changes, check_joining, check_moves, check_founding,
                     check_snapshots, check_former_member))
