#!/usr/bin/env python3
"""An elected leader that cannot write gives way, and its audit trail stays: elected_leader_test.py BUILD_FOLDER."""

import json
import pathlib
import resource
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import until  # noqa: E402
from guests_test import Full  # noqa: E402
from members_test import BEARER, founded, lead, put, run_all  # noqa: E402
from node_test import ask, check  # noqa: E402

SEGMENT = 8 << 20
WORDS = ["--enable_faults", "true", "--request_timeout", "1 s", "--wal.segment_bytes", str(SEGMENT),
         "--election.min_office", "500 ms", "--election.cool_down", "1 s"]


def election(cluster, node):
    return ask(cluster.api[node], "GET", "/v1/election/status").json()


def fault(cluster, node, **what):
    check(ask(cluster.api[node], "POST", "/v1/admin/faults", json.dumps(what), BEARER).status == 200, "a fault is set")


def guards(cluster, *nodes, key="bed"):
    return any(ask(cluster.api[node], "POST", f"/v1/guarded/{key}", "taken").status == 200 for node in nodes)


def check_gives_way(cluster):
    check(until(lambda: guards(cluster, 1, 2)), "another member takes guarded writes", election(cluster, 2))
    check(until(lambda: not election(cluster, 3)["can_lead"]), "the former leader says that it cannot lead")
    check(until(lambda: ask(cluster.api[3], "POST", "/v1/guarded/bed", "taken").status == 307), "and redirects")


def check_comes_back(cluster):
    check(until(lambda: guards(cluster, 3)), "the fittest member leads again", election(cluster, 3))


def check_bad_disk(program, ctl_program, folder):
    with Full(program, ctl_program, folder, more=WORDS) as cluster:
        founded(cluster)
        check_comes_back(cluster)
        fault(cluster, 3, disk_delay_ms=5000)
        guards(cluster, 3)
        check_gives_way(cluster)
        fault(cluster, 3, disk_delay_ms=0)
        check_comes_back(cluster)

        process, unlimited = cluster.processes[3].pid, resource.RLIM_INFINITY
        resource.prlimit(process, resource.RLIMIT_FSIZE, (SEGMENT - 4096, unlimited))
        check(until(lambda: put(cluster, 1, "k", "v" * 500_000) is not None
                    and not ask(cluster.api[3], "GET", "/v1/status").json()["disk"]["room"], 120),
              "the disk fills up")
        check_gives_way(cluster)
        check(until(lambda: cluster.post(1, 1)), "messages are posted")
        resource.prlimit(process, resource.RLIMIT_FSIZE, (unlimited, unlimited))
        check_comes_back(cluster)


def check_cut_from_store(program, ctl_program, folder):
    with Full(program, ctl_program, folder, more=[*WORDS, "--election.leads", "election"]) as cluster:
        founded(cluster)
        check_comes_back(cluster)

        def is_cut_off():
            """A busy machine may make the store elect another leader."""
            fault(cluster, 3, clear=True)
            lead(cluster, 1)
            fault(cluster, 3, peer=1, direction="out", cut=True)
            return until(lambda: guards(cluster, 1, 2) or guards(cluster, 3)) and not election(cluster, 3)["can_lead"]
        check(until(is_cut_off), "a leader that does not reach the store's leader gives way", election(cluster, 3))
        fault(cluster, 3, clear=True)
        check_comes_back(cluster)


def check_deleted_trail(program, ctl_program, folder):
    with Full(program, ctl_program, folder, size=1, more=["--wal.checkpoint_bytes", "4096"]) as cluster:
        trail = cluster.data(1) / "audit.db"
        keys = [f"bed-{n:02}" for n in range(60)]
        for key in keys:
            if key == keys[30]:
                for file in sorted(trail.parent.glob("audit.db*"), reverse=True):
                    file.unlink(missing_ok=True)
            check(until(lambda key=key: guards(cluster, 1, key=key)), "a guarded write succeeds")

        def is_written():
            audit = election(cluster, 1)["audit"]
            return audit["restored"] > 0 and audit["written"] == audit["last"] and not audit["problem"]
        check(until(is_written), "the node reports that it has restored the trail", election(cluster, 1)["audit"])
        cluster.kill(1)
        check(cluster.ctl("audit", "verify", trail).code == 0, "the trail is whole, from its first event")
        shown = cluster.ctl("audit", "show", trail).out
        check(all(key in shown for key in keys), "it has the writes before and after the deletion")


if __name__ == "__main__":
    sys.exit(run_all(check_bad_disk, check_cut_from_store, check_deleted_trail))
