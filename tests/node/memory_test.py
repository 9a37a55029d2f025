#!/usr/bin/env python3
"""The memory budget of a node's services: memory_test.py BUILD_FOLDER [ulimit].

The checks under ulimit are a test of their own, because they need the real kernel.
"""

import json
import pathlib
import re
import resource
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from messages_test import post, read, words  # noqa: E402
from cluster import SHARDS, TOKEN, Cluster, Ctl, free_ports, until  # noqa: E402
from guests_test import Full  # noqa: E402
from message_promises_test import await_final_order, complete, page  # noqa: E402
from node_test import ask, check, report  # noqa: E402

LARGE = "m" * 65_000
MEMORY = 256 << 20
SMALL = ["--limits.memory_bytes", "10000000"]  # for a budget of 1 MB
SKIPPED = 77


def metric(cluster, node, series):
    text = ask(cluster.api[node], "GET", "/metrics").body.decode()
    found = re.search(rf"^{re.escape(series)} (\S+)$", text, re.M)
    return float(found[1]) if found else -1


def used(cluster, node, service):
    return metric(cluster, node, f'lockstep_memory_used_bytes{{kind="{service}"}}')


def key(cluster, method, name, value=None):
    return ask(cluster.api[1], method, f"/v1/kv/{name}?forward=1", value)


def health(cluster):
    return ask(cluster.api[1], "GET", "/v1/cluster/status").json()


def fill(write, most):
    """Writes until the first 507, and returns the number of accepted writes."""
    for count in range(most):
        answer = until(lambda: (one := write(count)).status in (200, 507) and one)
        if not answer or answer.status == 507:
            check(answer and b"memory budget" in answer.body, "the refusal names the budget", answer)
            return count
    check(False, f"one of {most} writes is refused")
    return most


def restart(cluster, node, *flags):
    cluster.kill(node)
    cluster.start(node, *flags)


def check_shared_budget(build, folder, mode, sharded):
    """Member 2 has the smallest budget, and member 1 takes all requests."""
    def flags(node):
        return words(mode, *(SMALL if node == 2 else []))(node)

    with Cluster(build / "lockstepd", folder, words=flags, sharded=sharded) as cluster:
        await_final_order(cluster)
        check(until(lambda: metric(cluster, 1, "lockstep_memory_budget_bytes") == 1e6), "the smallest budget counts")
        check(until(lambda: key(cluster, "PUT", "k", "v" * 300_000).status == 200), "a key is written")
        check(until(lambda: health(cluster).get("healthy")), "the cluster is healthy", health(cluster))
        for _ in range(8):
            complete(cluster, 1, LARGE)
        status = health(cluster)
        check(not status["healthy"] and "more than 80% full" in str(status), "health warns first", status)
        check(until(lambda: ask(cluster.api[1], "GET", "/readyz?restart").status == 200), "a restart is allowed")
        check(fill(lambda n: post(cluster, 1, LARGE, f"1.{n + 1}"), 5) == 2, "messages get what the keys leave")
        check(fill(lambda n: post(cluster, 1, "m", f"2.{n + 1}"), 130) > 100, "tiny messages count with their overhead")
        check(post(cluster, 1, LARGE, "1.1").status == 200, "a stored post can be repeated")
        check(key(cluster, "PUT", "more", LARGE).status == 507, "keys get what the messages leave")
        check(key(cluster, "GET", "k").status == 200 and len(read(cluster, 1)) > 110, "reads go on")
        check(key(cluster, "DELETE", "k").status == 200, "deletes go on")
        complete(cluster, 1, LARGE)
        for node in (1, 3):
            restart(cluster, node, "--messages.keep_bytes", "100000")
        check(until(lambda: 0 < used(cluster, 1, "messages") < 200_000 and
                    0 < metric(cluster, 1, "lockstep_store_capacity_bytes") < 300_000), "the fullest member counts")
        restart(cluster, 2, "--messages.keep_bytes", "100000")
        check(until(lambda: key(cluster, "PUT", "k", "v" * 600_000).status == 200), "retention makes room")
        check(until(lambda: health(cluster).get("healthy")), "the warning ends", health(cluster))
        cluster.kill(2)
        restart(cluster, 1)
        serves = until(lambda: key(cluster, "DELETE", "k").status == 200)
        check(serves and metric(cluster, 1, "lockstep_memory_budget_bytes") == 1e6,
              "the budget of a member that is down survives a restart")


def check_election_and_files(build, folder):
    with Full(build / "lockstepd", build / "lockstepctl", folder, more=SMALL) as cluster:
        def guarded(method, name, value=None):
            return ask(cluster.api[1], method, f"/v1/guarded/{name}?forward=1", value)

        await_final_order(cluster)
        # 15 values fit. A recount misses the write that is under way.
        count = fill(lambda n: guarded("POST", n, LARGE), 20)
        check(count in (15, 16), "guarded values fill the budget", count)
        check(until(lambda: used(cluster, 1, "election") > 900_000), "every member counts them")
        check(post(cluster, 1, LARGE).status == 507, "they leave no room for messages")
        for number in range(30):
            (cluster.data(1) / "files/shared" / str(number)).write_text(str(number))
        ask(cluster.api[1], "POST", "/v1/files/index")
        check(until(lambda: used(cluster, 1, "files") == 30 * 1024), "shared files count")
        check(ask(cluster.api[1], "POST", "/v1/files/other/fetch").status == 507, "a fetch is refused")
        check(until(lambda: guarded("POST", 0, LARGE).status == 200), "a guarded value can be replaced")
        check(until(lambda: all(guarded("DELETE", n).status == 200 for n in range(13, count))), "and deleted")
        complete(cluster, 1, LARGE)


def check_store_limit(build, folder):
    flags = words("replicated", *SMALL, "--limits.store_bytes", "100000")
    with Cluster(build / "lockstepd", folder, size=1, words=flags) as cluster:
        await_final_order(cluster)
        for _ in range(5):
            complete(cluster, 1, LARGE)
        statuses = [until(lambda: (one := key(cluster, "PUT", name, LARGE).status) in (200, 507) and one)
                    for name in "ab"]
        check(statuses == [200, 507], "limits.store_bytes limits the store, and nothing else", statuses)
        restart(cluster, 1, "--limits.store_bytes", "3000000")
        check(until(lambda: metric(cluster, 1, "lockstep_memory_budget_bytes") == 3e6), "a larger one is the budget")


def check_small_learner(build, folder, sharded):
    def flags(node):
        return words("replicated", *(SMALL if node == 2 else []))(node)

    with Cluster(build / "lockstepd", folder, size=1, words=flags, sharded=sharded) as cluster:
        def ctl(*command):
            return Ctl(build / "lockstepctl", [cluster.api[1]])(*command, "--token", TOKEN)

        await_final_order(cluster)
        for name in "ab":
            check(until(lambda: key(cluster, "PUT", name, "v" * 700_000).status == 200), "a key is written")
        cluster.join(ctl("members", "add", "--learner", cluster.place(2)))
        # The voter has heard the learner's budget once it has stored it.
        check(until((cluster.data(1) / "peer_budgets").exists), "the learner reports its budget", cluster.log(2))
        check((key(cluster, "PUT", "c", "v").status, post(cluster, 1, "m").status) == (200, 200), "writes go on")
        step = ("groups", "add", SHARDS.split(",")[0].partition("=")[2], 2) if sharded else (
            "members", "promote", 2, "--even")
        check(until(lambda: ctl(*step).code == 0), "it gets a vote", step)
        check(until(lambda: metric(cluster, 1, "lockstep_memory_budget_bytes") == 1e6), "then its budget counts")


def check_retention_above_budget(build, folder):
    calendar = f"127.0.0.1:{free_ports(1)[0]}"
    flags = words("replicated", *SMALL, "--messages.keep_bytes", "2000000", "--listen.agenda", calendar)
    account = json.dumps({"name": "ana", "password": "a long one"})
    with Cluster(build / "lockstepd", folder, size=1, words=flags, sharded=True) as cluster:
        await_final_order(cluster)
        check("lower messages.keep_bytes" in cluster.log(1), "the start warns", cluster.log(1))
        admin = {"Authorization": f"Bearer {TOKEN}"}
        check(until(lambda: ask(calendar, "POST", "/users", account, admin).status == 201), "a person enrols")
        fill(lambda n: post(cluster, 1, LARGE, f"1.{n + 1}"), 20)
        fill(lambda n: post(cluster, 1, "m", f"2.{n + 1}"), 200)
        statuses = {ask(calendar, "POST", "/sessions", account).status for _ in range(12)}
        check(statuses == {201}, "people can sign in although the budget is full", statuses)


def limit_memory(cluster, kind):
    cluster.prepare = lambda: resource.setrlimit(kind, (MEMORY, MEMORY))


def check_full_store(build, folder, kind, sharded):
    cluster = Cluster(build / "lockstepd", folder, size=1, sharded=sharded,
                      words=words("replicated", "--messages.keep_bytes", "1000000"))
    limit_memory(cluster, kind)
    with cluster:
        await_final_order(cluster)
        for _ in range(20):
            complete(cluster, 1, LARGE)
        count = fill(lambda n: key(cluster, "PUT", n, LARGE), 500)
        check(count > 350, "the store gets the rest of the budget", count)
        for turn in "abc":
            for number in range(count):
                if not until(lambda: key(cluster, "PUT", number, turn * len(LARGE)).status == 200):
                    return check(False, "a full store takes overwrites", cluster.log(1))
            restart(cluster, 1)
            check(until(lambda: key(cluster, "GET", count - 1).body[:1] == turn.encode()), "it restarts",
                  cluster.log(1))
            complete(cluster, 1, LARGE)  # the log is at its retention limit


def check_concurrent_overwrites(build, folder, sharded):
    cluster = Cluster(build / "lockstepd", folder, sharded=sharded, words=words("replicated"))
    limit_memory(cluster, resource.RLIMIT_DATA)
    value = b"v" * 900_000
    with cluster, ThreadPoolExecutor(256) as clients:
        def overwrite(number):
            return ask(cluster.api[number % 3 + 1], "PUT", f"/v1/kv/{number % count}?forward=1", value).status

        count = fill(lambda n: key(cluster, "PUT", n, value), 50)
        check(200 in list(clients.map(overwrite, range(600))), "a full store takes overwrites from many clients")
        for node, process in cluster.processes.items():
            check(process.poll() is None, f"member {node} has room for the requests", cluster.log(node)[-600:])


def check_recovery(build, folder, mode):
    """The directory was filled with more memory than the node has now."""
    with Cluster(build / "lockstepd", folder, size=1, words=words(mode, "--wal.segment_bytes", "8388608")) as cluster:
        def serves():
            return until(lambda: key(cluster, "GET", "k").body == b"v")

        await_final_order(cluster)
        check(until(lambda: key(cluster, "PUT", "k", "v").status == 200), "a key is written")
        stamps = [complete(cluster, 1, LARGE) for _ in range(2000)]
        limit_memory(cluster, resource.RLIMIT_AS)
        restart(cluster, 1)
        check(cluster.processes[1].wait(60) == 78 and "set or lower messages.keep_bytes" in cluster.log(1),
              "the refused start says what to do", cluster.log(1))
        with_messages, cluster.words = cluster.words, lambda node: []
        restart(cluster, 1)
        check(serves(), "the node starts with the log off", cluster.log(1))
        cluster.words = with_messages
        for flags in (["--messages.keep_bytes", "1000000"], []):
            restart(cluster, 1, *flags)
            check(serves(), f"the node starts with {flags}", cluster.log(1))
            stamps.append(complete(cluster, 1, "new"))
            kept = [stamp for stamp, _, _ in read(cluster, 1)]
            check(10 < len(kept) < 20 and kept == stamps[-len(kept):], "the newest messages stay", kept)
            check(page(cluster, 1, "{}.{}".format(*stamps[5]))["missed"], "a reader is told of the others")
            check(until(lambda: 0 < metric(cluster, 1, "lockstep_messages_wal_bytes") < 20e6), "they leave the disk")


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    checks = [(check_shared_budget, "replicated", False), (check_shared_budget, "multicast", True),
              (check_election_and_files,), (check_store_limit,), (check_small_learner, False),
              (check_small_learner, True), (check_retention_above_budget,)]
    if sys.argv[2:] == ["ulimit"]:
        if b"__sanitizer" in (build / "lockstepd").read_bytes():
            print("skipped: sanitizers need an unlimited address space")
            return SKIPPED
        checks = [(check_full_store, resource.RLIMIT_AS, False), (check_full_store, resource.RLIMIT_DATA, True),
                  (check_concurrent_overwrites, False), (check_concurrent_overwrites, True),
                  (check_recovery, "replicated"), (check_recovery, "multicast")]
    for run, *arguments in checks:
        with tempfile.TemporaryDirectory(prefix="lockstep-memory-") as folder:
            run(build, pathlib.Path(folder), *arguments)
    return report()


if __name__ == "__main__":
    sys.exit(main())
