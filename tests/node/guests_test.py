#!/usr/bin/env python3
"""Election, messages and files while members change and logs are cut: guests_test.py BUILD_FOLDER."""

import pathlib
import re
import shutil
import sys
import threading

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import TOKEN, Cluster, Ctl, until  # noqa: E402
from members_test import founded, get, is_settled, members, put, run_all, stop  # noqa: E402
from node_test import ask, check  # noqa: E402

MIB = 1 << 20


class Full(Cluster):
    """Its members run all three, but for those in `bare`."""

    def __init__(self, program, ctl_program, folder, mode="replicated", size=3, more=()):
        super().__init__(program, folder, size=size, words=self.words_of)
        self.ctl_program, self.mode, self.more, self.bare = ctl_program, mode, list(more), set()
        self.lamport_time = 0
        (folder / "keys").mkdir()
        for node in self.api:
            self.make_key(node)

    def make_key(self, node):
        self.ctl("keygen", "--node", node, "--out", self.folder / "keys")

    def words_of(self, node):
        keys = self.folder / "keys"
        return [] if node in self.bare else [
            "--election.quorum", "majority", "--election.profile", "lan", "--election.predicts", "false",
            "--election.keys", str(keys), "--election.secret", str(keys / f"node-{node}.secret"),
            "--messages.mode", self.mode, "--files.mode", "on", *self.more]

    def ctl(self, *words):
        return Ctl(self.ctl_program, [self.api[n] for n in self.processes])(*words, env={"LOCKSTEP_ADMIN_TOKEN": TOKEN})

    def become(self, voters):
        check(until(lambda: all(is_settled(self, n, voters) for n in voters)), f"the voters are {voters}",
              [members(self, n) for n in voters])
        for node in set(self.processes) - set(voters):
            self.kill(node)

    def post(self, node, number, text=None):
        """Without Lamport-Time, a new leader could stamp this message before the previous one."""
        headers = {"Idempotency-Key": f"7.{number}", "Lamport-Time": str(self.lamport_time)}
        answer = ask(self.api[node], "POST", "/v1/messages", text or str(number), headers, timeout=1)
        if answer.status == 200:
            self.lamport_time = max(self.lamport_time, answer.json()["stamp"]["time"])
        return answer.status == 200

    def messages(self, node):
        found, after = [], "0.0"
        while page := ask(self.api[node], "GET", f"/v1/messages?after={after}").json().get("messages"):
            found += [(one["stamp"]["time"], one["stamp"]["node"], one["text"]) for one in page]
            after = "{}.{}".format(*found[-1])
        return found

    def guard(self, key, value=b"v"):
        """The epoch of the token with which somebody has written it."""
        def epoch():
            answers = (ask(self.api[n], "POST", f"/v1/guarded/{key}", value) for n in self.processes)
            return next((one.json()["token"]["epoch"] for one in answers if one.status == 200), 0)
        return until(epoch)

    def bytes_of_log(self, node):
        return ask(self.api[node], "GET", "/v1/status").json()["log"]["bytes_on_disk"]


class Poster:
    """Posts 1, 2, … at all members in turn, each until it is acknowledged."""

    def __init__(self, cluster):
        self.cluster, self.done, self.over = cluster, 0, threading.Event()
        self.thread = threading.Thread(target=self.post)

    def post(self):
        while not self.over.wait(0.01):
            for node in list(self.cluster.processes):
                self.done += self.cluster.post(node, self.done + 1)

    def goes_on(self):
        before = self.done
        check(until(lambda: self.done > before + 5), "posts are acknowledged", before)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.over.set()
        self.thread.join()


def around_first_error(cluster, node):
    """The messages near the first one that is out of place, or else the last ones."""
    found = cluster.messages(node)
    first = next((n for n, (_, _, text) in enumerate(found) if text != str(n + 1)), len(found))
    return found[max(0, first - 3):first + 6]


def check_all_machines_change(program, ctl_program, folder, mode):
    """The leader of both loses its folder, then dies and is replaced; in the end none of the first three is left."""
    with Full(program, ctl_program, folder, mode) as cluster:
        founded(cluster)
        epochs = []
        cluster.guard("early", b"of the founders")
        with Poster(cluster) as poster:
            def become(voters):
                cluster.become(voters)
                poster.goes_on()
                epochs.append(cluster.guard("bed"))

            become([1, 2, 3])
            cluster.kill(3)
            shutil.rmtree(cluster.data(3))
            cluster.start(3)
            become([1, 2, 3])
            for node in (7, 20, 1000):
                cluster.make_key(node)
            cluster.kill(3)
            cluster.join(cluster.ctl("members", "replace", 3, cluster.place(7)))
            become([1, 2, 7])
            cluster.join(cluster.ctl("members", "add", cluster.place(20), cluster.place(1000)))
            become([1, 2, 7, 20, 1000])
            (cluster.data(1000) / "files/shared/notes").write_text("of a newcomer")
            ask(cluster.api[1000], "POST", "/v1/files/index")
            ask(cluster.api[1], "POST", "/v1/files/notes/fetch")
            check(until(lambda: ask(cluster.api[1], "GET", "/v1/files/notes").body == b"of a newcomer"),
                  "a founder finds a newcomer's file")
            cluster.ctl("members", "remove", 1, 2)
            become([7, 20, 1000])
        check(0 < epochs[0] and epochs == sorted(set(epochs)), "each list's tokens outrank the last one's", epochs)
        for node in (7, 20, 1000):
            cluster.kill(node)
            cluster.start(node)
        posted = [str(n + 1) for n in range(poster.done)]
        for node in (7, 20, 1000):
            check(until(lambda: [text for _, _, text in cluster.messages(node)][:len(posted)] == posted),
                  f"{mode}: member {node} has every message once, and in order", around_first_error(cluster, node))
            check("byzantine_detected" not in cluster.log(node), "nobody is taken for a liar")
        values = [ask(cluster.api[n], "GET", "/v1/guarded/early").body for n in (7, 20, 1000)]
        check(values.count(b"of the founders") >= 2, "a quorum has what was guarded before any of them came", values)
        stampers = {node for _, node, _ in cluster.messages(7)}
        check({3, 1000} <= stampers <= set(cluster.api), "stamps name members by their ids", stampers)


def check_replicated(*where):
    check_all_machines_change(*where, "replicated")


def check_multicast(*where):
    check_all_machines_change(*where, "multicast")


def check_what_a_change_waits_for(program, ctl_program, folder):
    with Full(program, ctl_program, folder, size=1) as cluster:
        founded(cluster)
        check(until(lambda: cluster.post(1, 1)), "a message is posted")

        def waits(words):
            check(until(lambda: words in cluster.ctl("members").out), f"it waits: {words}", cluster.ctl("members").out)
            check(members(cluster, 1)["change"] == "learning", "and can still be taken back")
            stop(cluster, 2)

        cluster.bare = {2}
        cluster.join(cluster.ctl("members", "replace", 1, cluster.place(2)))
        waits("member 2 runs no election; start it with the election.* keys of the others")
        own = shutil.copytree(folder / "keys", folder / "own")
        cluster.ctl("keygen", "--node", 2, "--out", own)
        cluster.bare = set()
        cluster.more = ["--election.keys", str(own), "--election.secret", str(own / "node-2.secret")]
        cluster.start(2)
        waits("at member 1: there is no key of member 2; copy its node-2.pub")
        shutil.copy(own / "node-2.pub", folder / "keys")
        cluster.more += ["--election.id_weight", "0"]
        cluster.start(2)
        waits("members 1 and 2 differ in election.quorum, f, weights, id_weight or a public key")
        del cluster.more[-2:]
        cluster.start(2)
        cluster.become([2])
        check([text for _, _, text in cluster.messages(2)] == ["1"], "the only member's message has moved with it")


def check_bounds(program, ctl_program, folder):
    """Each machine in turn writes many times the bound, while the others are quiet."""
    more = ["--wal.segment_bytes", MIB, "--wal.checkpoint_bytes", 4096, "--raft.snapshot_bytes", MIB // 4,
            "--messages.keep_bytes", MIB // 4, "--limits.body_bytes", 65536]
    with Full(program, ctl_program, folder, size=1, more=map(str, more)) as cluster:
        founded(cluster)
        api, shared, large = cluster.api[1], cluster.data(1) / "files/shared", "x" * 60_000
        (shared / "early").write_text("file")
        check(put(cluster, 1, "early") and cluster.guard("early"), "all have something to keep")
        for turn in range(40):
            (shared / ("long name " * 10 + "end")).write_text("x" * turn)
            ask(api, "POST", "/v1/files/index")
        loads = {"messages": lambda n: cluster.post(1, n, f"{n} {large}"),
                 "the election": lambda n: cluster.guard("large", large),
                 "the store": lambda n: put(cluster, 1, "large", large)}
        for name, write in loads.items():
            check(all(until(lambda: write(n)) for n in range(1, 301)), f"{name} takes 18 MB")
            check(until(lambda: cluster.bytes_of_log(1) <= 5 * MIB), "and the log is short", cluster.bytes_of_log(1))
        kept = cluster.messages(1)
        check([text.split()[0] for _, _, text in kept] == ["297", "298", "299", "300"], "the newest messages stay")
        cluster.kill(1)
        files = cluster.ctl("wal", "dump", cluster.data(1) / "files").out
        # Each remaining segment may hold a copy of the same record.
        offers = set(re.findall(r"offered .*\(files (\d+)\)", files))
        check("checkpoint" in files and 0 < len(offers) < 40, "files has let go of earlier records", files)
        check(cluster.ctl("audit", "verify", cluster.data(1) / "audit.db").code == 0, "the audit trail is whole")
        for file in cluster.data(1).glob("audit.db*"):
            file.unlink()
        check(cluster.ctl("recover", "--from", cluster.data(1), "--yes").code == 0, "the folder is recovered")
        cluster.start(1)
        check(until(lambda: get(cluster, 1, "early").body == b"v"), "the store has its key", cluster.log(1)[-500:])
        check(ask(api, "GET", "/v1/guarded/early").body == b"v" and cluster.guard("late"), "the resource its value")
        check(ask(api, "GET", "/v1/files/early").body == b"file", "the file is offered")
        check(cluster.messages(1) == kept and until(lambda: cluster.post(1, 301)), "and the messages go on")
        clock = ask(api, "GET", "/v1/messages?last=1").json()["clock"]
        epoch = cluster.guard("late")
        check(clock > 3600e6 and epoch > 3600, "above the times and epochs of any lost member", (clock, epoch))
        codes = [cluster.ctl("audit", "verify", cluster.data(1) / "audit.db", *flag).code
                 for flag in ([], ["--shortened"])]
        check(codes == [1, 0], "a database that was lost begins late, and says so", codes)


if __name__ == "__main__":
    sys.exit(run_all(check_replicated, check_multicast, check_what_a_change_waits_for, check_bounds))
