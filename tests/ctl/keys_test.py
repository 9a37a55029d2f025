#!/usr/bin/env python3
"""lockstepctl list, watch, put --ttl and lock, and the example of the C++ client, against three nodes.

keys_test.py BUILD_FOLDER [terminal]
"""

import base64
import json
import os
import pathlib
import pty
import select
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request
from typing import Any

sys.dont_write_bytecode = True

from checks import check, expect, verdict  # noqa: E402
from cluster import LIMIT_SECONDS, TOKEN, Cluster, Ctl, environment, until  # noqa: E402
from running import Running  # noqa: E402


def post(server: str, target: str, body: Any = None) -> Any:
    request = urllib.request.Request(f"http://{server}{target}", json.dumps(body).encode(), method="POST")
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=LIMIT_SECONDS) as answer:
        return json.load(answer)


def leader_of(ctl: Ctl) -> int:
    def leader() -> int:
        members = ctl("--json", "status").json().get("members", [])
        return next((one["id"] for one in members if one.get("status", {}).get("role") == "leader"), 0)
    return int(until(leader))


def is_running(process: int) -> bool:
    try:
        return pathlib.Path(f"/proc/{process}/stat").read_text().rpartition(") ")[2][0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


def lists(ctl: Ctl, cluster: Cluster) -> None:
    for key, value in (("app/b", b"two\nlines"), ("app/a", b"1"), ("app/c", b"\xff\xfe"), ("apq", b"")):
        expect(ctl("put", key, "-", stdin=value), 0, f"put {key}")
    expect(ctl("list", "app/"), 0, "a list is in order", "app/a\napp/b\napp/c\n")
    expect(ctl("list", "app/", "--values"), 0, "a value takes one line",
           "app/a\t1\napp/b\ttwo\\x0alines\napp/c\tbase64://4=\n")
    expect(ctl("list", "--count"), 0, "all keys are counted", "4\n")
    expect(ctl("list", "nothing/"), 0, "an empty list", "")
    listed = ctl("--json", "list", "app/", "--values").json()
    check([one.get("value") for one in listed.get("keys", [])] == ["1", "two\nlines", None] and listed["count"] == 3,
          "a list as JSON", listed)
    check(ctl("--json", "list", "app/", "--count").json().get("count") == 3, "a count as JSON")

    # More than a page, which ends with a key that is no text.
    keys = [base64.b64encode(b"many/\xff%05d" % number).decode() for number in range(10_100)]
    server = cluster.api[leader_of(ctl)]
    for at in range(0, len(keys), 128):
        post(server, "/v1/kv:transaction", {"then": [{"put_base64": key, "value": ""} for key in keys[at:at + 128]]})
    expect(ctl("list", "many/"), 0, "pages follow one another", "".join(f"base64:{key}\n" for key in keys))
    check(len(ctl("--json", "list", "many/").json().get("keys", [])) == len(keys), "and make one JSON object")


def watches(ctl: Ctl, cluster: Cluster) -> None:
    before = ctl("--json", "list", "w/").json()["position"]
    with Running(ctl, "watch", "--prefix", "w/") as many, Running(ctl, "--json", "watch", "w/a b") as one:
        check(many.says("watching at") and one.says("watching at"), "watches begin", many)
        for words in (("put", "w/a b", "1"), ("put", "elsewhere", "x"), ("append", "w/a b", "2"), ("delete", "w/a b"),
                      ("put", "w/brief", "3", "--ttl", "1s")):
            expect(ctl(*words), 0, " ".join(words), "done\n")
        check(many.prints("expire\tw/brief"), "a key with a time to live goes", many)
        expect(ctl("get", "w/brief"), 1, "and is gone")

        watched = next(node for node, api in cluster.api.items() if f"watching at {api}" in many.err)
        cluster.kill(watched)
        expect(ctl("--timeout", "20s", "put", "w/later", "4"), 0, "a put without the watched member")
        check(many.prints("w/later"), "a watch goes on at another member", many)
        cluster.start(watched)
        check(many.end(signal.SIGINT) == 0 and one.end(signal.SIGTERM) == 0, "watches end by a signal", many)
    lines = many.out.splitlines()
    check([line.partition("\t")[2] for line in lines] ==
          ["put\tw/a b\t1", "append\tw/a b\t2", "delete\tw/a b", "put\tw/brief\t3", "expire\tw/brief",
           "put\tw/later\t4"], "each change is told once", many)
    check([json.loads(line)["changes"] for line in one.out.splitlines()] ==
          [[{"put": "w/a b", "value": "1"}], [{"append": "w/a b", "value": "2"}], [{"delete": "w/a b"}]],
          "those of one key as JSON", one)
    with Running(ctl, "watch", "--prefix", "w/", "--after", before) as again:
        check(again.prints("w/later") and again.out == many.out, "and again after the position of a list", again)
    expect(ctl("watch", "w/a", "--for", "300ms"), 0, "a watch for a time", "")
    expect(ctl("watch", "w/a", "--after", "0123456789abcdef-0-1"), 1, "another cluster's position", "",
           "no longer has the changes")
    expect(ctl("watch", "w/a", "--after", "nonsense"), 64, "what is no position", "")


def locks(ctl: Ctl, cluster: Cluster) -> None:
    told = [ctl("lock", "job", "--", "sh", "-c", "echo $LOCKSTEP_FENCING_TOKEN; exit 7") for _ in range(2)]
    numbers = [int(one.out.removeprefix("locks/job:").partition(".")[0]) for one in told if one.code == 7]
    check(len(numbers) == 2 and numbers[0] < numbers[1], "tokens grow, and the exit code is the command's", told[0])
    expect(ctl("list", "locks/"), 0, "the lock is released", "")
    expect(ctl("lock", "job", "--", "cat", stdin=b"through"), 0, "stdin and stdout are the command's", "through")
    expect(ctl("lock", "job", "--", "/nowhere"), 127, "no such command", "", "cannot run /nowhere")
    expect(ctl("lock", "a b", "--", "true"), 64, "no name", "", "letters, digits")
    sockets = ctl("lock", "job", "--", "ls", "-l", "/proc/self/fd")
    check(sockets.code == 0 and "socket" not in sockets.out, "the command inherits no connection", sockets)
    left = ctl("lock", "job", "--", "sh", "-c", "sleep 100 & echo $!")
    check(left.code == 0 and not is_running(int(left.out)), "what it leaves behind is ended", left)

    script = "trap 'exit 9' USR1; echo $LOCKSTEP_FENCING_TOKEN; while :; do sleep 0.05; done"
    with Running(ctl, "lock", "job", "--ttl", "2s", "--", "sh", "-c", script) as holder:
        check(holder.prints("locks/job:"), "a holder runs", holder)
        with Running(ctl, "lock", "job", "--", "echo", "next") as waiter:
            expect(ctl("lock", "job", "--wait", "0", "--", "echo"), 1, "it is held", "", "another client holds")
            expect(ctl("lock", "job", "--wait", "3s", "--", "echo"), 1, "and beyond its time to live", "")
            server = cluster.api[leader_of(ctl)]
            lease = ctl("--json", "list", "locks/job").json()["keys"][0]["lease"]
            check(post(server, f"/v1/locks/job?lease={lease}")["token"] == holder.out.strip(),
                  "the token is the one that the servers tell", holder)
            check(waiter.out == "", "who waits has not run", waiter)
            check(holder.end(signal.SIGUSR1) == 9, "a signal is passed on", holder)
            check(waiter.end() == 0 and waiter.out == "next\n", "and the next one has its turn", waiter)


def locks_spare_other_leases(ctl: Ctl) -> None:
    for number in range(30):
        ctl("put", f"other/{number}", "v", "--ttl", "600s")
    codes = {ctl("lock", f"job{number}", "--", "true").code for number in range(25)}
    check(codes == {0}, "25 locks are taken and released", codes)
    left = ctl("--json", "list", "other/").json().get("keys", [])
    check(len(left) == 30, "and the keys of other leases are all there", len(left))
    expect(ctl("list", "locks/"), 0, "and no lock is left", "")


def lock_at_a_terminal(ctl: Ctl) -> None:
    process, terminal = pty.fork()
    if process == 0:
        os.execve("/bin/sh", ["sh", "-c", '"$0" lock job -- sh -c "read a; echo under \\$a"; read b; echo after $b',
                              ctl.program], environment({"LOCKSTEP_SERVERS": ctl.servers}))
    os.write(terminal, b"one\ntwo\n")
    shown = b""
    while b"after two" not in shown and select.select([terminal], [], [], LIMIT_SECONDS)[0]:
        shown += os.read(terminal, 1000)
    check(b"under one" in shown and b"after two" in shown, "the command has the terminal, and gives it back", shown)
    os.kill(process, signal.SIGKILL)
    os.waitpid(process, 0)
    os.close(terminal)


STUBBORN = "trap 'echo asked to end' TERM; (trap '' TERM; exec sleep 100) & echo $! runs; while :; do sleep 0.05; done"


def lost_locks(ctl: Ctl, cluster: Cluster) -> None:
    for fate in (signal.SIGKILL, signal.SIGSTOP):
        with Running(ctl, "lock", "job", "--ttl", "2s", "--", "sh", "-c", STUBBORN) as holder:
            check(holder.prints("runs"), "a holder runs", holder)
            holder.process.send_signal(fate)
            state = ctl("lock", "job", "--", "sh", "-c", f"grep -s State /proc/{holder.out.split()[0]}/status")
            check(state.code in (0, 2) and "sleeping" not in state.out,
                  f"after {fate.name} to lockstepctl its command is gone before the next one runs", state)
            check(holder.end(signal.SIGCONT) == (75 if fate == signal.SIGSTOP else -fate), "and it fails", holder)

    with Running(ctl, "lock", "job", "--ttl", "2s", "--", "sh", "-c", STUBBORN) as holder:
        check(holder.prints("runs"), "a holder runs", holder)
        expect(ctl("delete", "locks/job"), 0, "its lock is broken")
        check(holder.end() == 75 and "deleted" in holder.err, "which ends the command", holder)

    with Running(ctl, "lock", "job", "--ttl", "12s", "--", "sh", "-c", "echo runs; sleep 10") as holder:
        check(holder.prints("runs"), "a holder runs", holder)
        leader = leader_of(ctl)
        cluster.kill(leader)
        check(holder.end() == 0, "a lock outlasts its leader", holder)
        cluster.start(leader)

    with Running(ctl, "lock", "job", "--ttl", "4s", "--", "sh", "-c", STUBBORN) as holder:
        check(holder.prints("runs"), "a holder runs", holder)
        check(is_running(int(holder.out.split()[0])), "and /proc shows its command")
        for node in (1, 2):
            cluster.kill(node)
        cut = time.monotonic()
        check(until(lambda: not is_running(int(holder.out.split()[0]))) and time.monotonic() - cut < 4,
              "without a majority the command is killed before the lease can end", holder)
        check(holder.end() == 75 and "asked to end" in holder.out and "was lost" in holder.err,
              "after it was asked to end", holder)


def example(build: pathlib.Path, cluster: Cluster) -> None:
    runs = [subprocess.Popen([build / "store_example", cluster.api[node]], stdout=subprocess.PIPE, text=True)
            for node in cluster.api]
    said = sorted(run.communicate(timeout=LIMIT_SECONDS)[0] for run in runs)
    check(all(text.startswith(f"example/runs = {count}\nexample/running = locks/example:")
              for count, text in enumerate(said, 1)), "three runs of the example at once count to three", said)


def main() -> int:
    if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["terminal"]):
        sys.exit(f"usage: {__doc__}")
    build = pathlib.Path(sys.argv[1]).resolve()
    with tempfile.TemporaryDirectory() as name, Cluster(build / "lockstepd", pathlib.Path(name)) as cluster:
        ctl = Ctl(build / "lockstepctl", cluster.api.values())
        if not leader_of(ctl):
            sys.exit(f"the cluster has no leader: {ctl('status')}\n{cluster.log(1)}")
        if sys.argv[2:]:  # a test of its own, because a terminal needs the real kernel
            lock_at_a_terminal(ctl)
            return int(verdict())
        lists(ctl, cluster)
        expect(ctl("upgrade"), 0, "a cluster of this version", "level 7: nothing to finish\n")
        expect(ctl("tokens", "--token", TOKEN), 0, "is open", "none: the cluster is open to anyone who can reach it\n")
        example(build, cluster)
        locks(ctl, cluster)
        locks_spare_other_leases(ctl)
        watches(ctl, cluster)
        lost_locks(ctl, cluster)
    return int(verdict())


if __name__ == "__main__":
    sys.exit(main())
