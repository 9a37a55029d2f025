#!/usr/bin/env python3
"""What posters and readers of the message log can rely on: message_promises_test.py BUILD_FOLDER.

The upgrade uses the programs in ../shared/released, and is skipped without them.
"""

import itertools
import json
import pathlib
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from messages_test import lamport, post, read, same_everywhere, stamp_of, words  # noqa: E402
from cluster import TOKEN, Cluster, Ctl, until  # noqa: E402
from guests_test import Full  # noqa: E402
from node_test import ask, check, report  # noqa: E402
from released_kit_test import RELEASED, unpacked  # noqa: E402
from released_programs import can_run  # noqa: E402

KEYS = (f"9.{number}" for number in itertools.count(1))


def page(cluster, node, after="0.0"):
    return ask(cluster.api[node], "GET", f"/v1/messages?limit=1000&after={after}").json()


def complete(cluster, node, text, key=None):
    key = key or next(KEYS)
    stamp = until(lambda: (answer := post(cluster, node, text, key)).status == 200 and stamp_of(answer))
    check(stamp, f"a post at {node} succeeds", lamport(cluster, node))
    return stamp


def fault(cluster, node, **what):
    answer = ask(cluster.api[node], "POST", "/v1/admin/faults", json.dumps(what), {"Authorization": f"Bearer {TOKEN}"})
    check(answer.status == 200, "a fault is set", answer)


def await_leader(cluster, leader, nodes):
    check(until(lambda: all(lamport(cluster, node).get("leader") == leader for node in nodes)), f"{leader} leads")


def await_bootstrap(cluster):
    check(until(lambda: ask(cluster.api[1], "GET", "/v1/members").json().get("cluster_id")), "the cluster has an ID")


def await_final_order(cluster):
    await_bootstrap(cluster)
    check(until(lambda: all(page(cluster, node).get("final") for node in cluster.api)), "the order is final")


def post_across_a_cut(cluster):
    """Leader 3 stamps a post while it is cut off. A reader follows at member 1, and resumes at member 3."""
    await_leader(cluster, 3, cluster.api)
    complete(cluster, 3, "before the cut")
    for peer in (1, 2):
        fault(cluster, 3, peer=peer, direction="both", cut=True)
    key = next(KEYS)
    with ThreadPoolExecutor(1) as pool:
        pool.submit(post, cluster, 3, "urgent", key)
        await_leader(cluster, 2, (1, 2))
        last = [complete(cluster, 2, f"routine {number}") for number in range(120)][-1]
        cursor = "{}.{}".format(*last)
        check(until(lambda: page(cluster, 1)["next"] == cursor), "the reader reaches the end")
        fault(cluster, 3, clear=True)
        check(complete(cluster, 3, "urgent", key) > last, "the post sorts after those that were acknowledged meanwhile")
    check(until(lambda: [one["text"] for one in page(cluster, 3, cursor)["messages"]] == ["urgent"]), "it is read")
    return until(lambda: same_everywhere(cluster))


def watched(ctl, after, last):
    """The texts up to `last` that a watch prints, and its warnings."""
    watch, texts = ctl.start("messages", "watch", "--after", after, "--for", "60s", "--json"), []
    while last not in texts and (line := watch.stdout.readline()):
        texts.append(json.loads(line)["text"])
    watch.terminate()
    return texts, watch.communicate()[1].decode()


def restart(cluster, programs, nodes):
    for node in nodes:
        cluster.kill(node)
    cluster.program = str(programs / "lockstepd")
    for node in nodes:
        cluster.start(node)


def check_cut(build, folder):
    with Cluster(build / "lockstepd", folder, words=words("replicated")) as cluster:
        await_final_order(cluster)
        messages = post_across_a_cut(cluster)
        ctl = Ctl(build / "lockstepctl", cluster.api.values())
        check(watched(ctl, "0.0", "urgent") == ([text for _, _, text in messages], ""), "a watch prints each once")
        restart(cluster, build, (1, 2, 3))
        check(until(lambda: same_everywhere(cluster) == messages), "the order survives a restart")


def check_retention(build, folder, mode):
    with Cluster(build / "lockstepd", folder, words=words(mode, "--messages.keep_bytes", "1000000")) as cluster:
        await_final_order(cluster)
        cursors = ["{}.{}".format(*complete(cluster, 1, "first"))]
        if mode == "replicated":
            cluster.kill(1)  # it will skip what the others drop
        cursors += ["{}.{}".format(*complete(cluster, 2, text)) for text in [*["x" * 60_000] * 30, "last"]]
        restart(cluster, build, (2, 3))
        if mode == "replicated":
            cluster.start(1)
        for node in cluster.api:
            check(until(lambda: page(cluster, node, cursors[-2]).get("next") == cursors[-1]), f"{node} has caught up")
            dropped = len(cursors) - len(read(cluster, node))
            told = [page(cluster, node, cursor)["missed"] for cursor in cursors]
            check(dropped > 1 and told == [place < dropped - 1 for place in range(len(cursors))],
                  f"{mode}: {node} tells exactly the readers that have lost messages", (dropped, told))
        ctl = Ctl(build / "lockstepctl", cluster.api.values())
        check(watched(ctl, cursors[0], "last")[1].count("missed messages") == 1, "a watch warns once")
        check("missed messages" in ctl("messages", "read", "--after", cursors[0]).err, "a read warns")
        check(until(lambda: ctl("messages", "read").err == ""), "but not if it starts at the oldest message",
              ctl("messages", "read"))


def check_appointment(build, folder):
    """An appointment lapses after a heartbeat timeout unless the leader's announcements arrive."""
    with Full(build / "lockstepd", build / "lockstepctl", folder, "replicated") as cluster:
        since = {}

        def has_lasted():
            statuses = [lamport(cluster, node) for node in cluster.api]
            if not all(status.get("appointed") for status in statuses):
                return since.clear()
            return time.monotonic() - since.setdefault(statuses[0]["leader"], time.monotonic()) > 2
        check(until(has_lasted), "all members keep the appointed leader", lamport(cluster, 1))


def check_upgrade(build, released):
    with Cluster(released / "lockstepd", released, words=words("replicated")) as cluster:
        await_bootstrap(cluster)
        stamps = []
        for programs, nodes in ((build, [3]), (build, [1]), (build, [2]), (released, [3]), (build, [3]),
                                (released, [1, 2, 3]), (build, [1, 2, 3])):
            cluster.kill(3)  # so that two leaders stamp under each combination of versions
            stamps.append(complete(cluster, 1, "under leader 2"))
            cluster.start(3)
            restart(cluster, programs, nodes)
            await_leader(cluster, 3, cluster.api)
            stamps += [complete(cluster, node, "under leader 3") for node in cluster.api]
            check(until(lambda: [stamp for stamp, _, _ in same_everywhere(cluster) or []] == sorted(stamps)),
                  f"every message keeps its stamp after {nodes} changed to {programs}", (stamps, read(cluster, 1)))
        await_final_order(cluster)
        post_across_a_cut(cluster)


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    for one, *arguments in ((check_cut,), (check_appointment,), (check_retention, "replicated"),
                            (check_retention, "multicast")):
        with tempfile.TemporaryDirectory(prefix="lockstep-promises-") as folder:
            one(build, pathlib.Path(folder), *arguments)
    archive = RELEASED / "44b99f1" / "programs.tar.xz"
    if archive.exists() and can_run():
        with unpacked(archive) as released:
            check_upgrade(build, released)
    else:
        print(f"the upgrade is skipped: no released programs for this machine in {RELEASED}")
    return report()


if __name__ == "__main__":
    sys.exit(main())
