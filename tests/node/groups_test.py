#!/usr/bin/env python3
"""A cluster of many groups, through its coordinators (docs/how-to/shard.md): groups_test.py BUILD_FOLDER [CHECK…].

The checks of keys_test.py run against it unchanged, with their keys on both sides of shards' borders.
"""

import contextlib
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import threading

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.append(str(ROOT / "tests/ctl"))
import keys_test  # noqa: E402
from cluster import PATIENCE, TOKEN, Cluster, Ctl, environment, free_ports, reserve_port, until  # noqa: E402
from keys_test import ADMIN, etag_of, transact  # noqa: E402
from members_test import stop  # noqa: E402
from node_test import ask, check, report, status  # noqa: E402
from streams import Events  # noqa: E402

SHARDS = "=a,l/060=b,locks/=c,s=a,t/b=b,w/b=c,x=a"


def is_ready(place):
    return ask(place, "GET", "/readyz").status == 200 and ask(place, "GET", "/v1/cluster/status").json().get("healthy")


@contextlib.contextmanager
def started(build, folder, *words, size=3):
    with Cluster(build / "lockstepd", folder, size=size, words=lambda node: words) as cluster:
        check(until(lambda: all(map(is_ready, cluster.api.values()))), "groups are founded", cluster.log(1)[-600:])
        yield cluster, lambda *said: Ctl(build / "lockstepctl", cluster.api.values())(*said, "--token", TOKEN)


@contextlib.contextmanager
def running(command, log, more=None):
    with open(log, "ab") as out:
        process = subprocess.Popen(command, env=environment({"LOCKSTEP_ADMIN_TOKEN": TOKEN, **(more or {})}),
                                   stdin=subprocess.DEVNULL, stdout=out, stderr=out)
    try:
        yield process
    finally:
        process.kill()
        process.wait()


@contextlib.contextmanager
def coordinator(cluster, ports=None, then_start=()):
    peer, api = (f"127.0.0.1:{port}" for port in ports or free_ports(2))
    command = [cluster.program, "--coordinator", "--join", cluster.api[1], "--join_as", f"{peer}/{api}", *PATIENCE]
    with running(command, cluster.folder / "log-coordinator", {"TMPDIR": str(cluster.folder)}):
        for node in then_start:
            cluster.start(node)
        check(until(lambda: ask(api, "GET", "/readyz").status == 200), "a coordinator joins",
              cluster.log("coordinator")[-600:])
        yield api


def groups_of(place):
    return {group["name"]: group for group in ask(place, "GET", "/v1/groups", None, ADMIN).json().get("groups", [])}


def voters_of(place):
    return {name: group.get("voters") for name, group in groups_of(place).items()}


def has_rejoined(cluster, node, place):
    """No group is still promoting the node, and the node knows everything that the groups had committed by then."""
    groups = groups_of(place)
    metrics = ask(cluster.api[node], "GET", "/metrics").body.decode()
    commits = sorted(map(int, re.findall(r"^lockstep_group_commit_index{.*} (\d+)$", metrics, re.M)))
    return (len(commits) == len(groups) > 0 and all(one.get("learners") == [] for one in groups.values())
            and all(own >= led for own, led in zip(commits, sorted(one["commit"] for one in groups.values())))
            and ask(cluster.api[node], "GET", "/readyz").status == 200)


class Appends:
    """Two writers count up, each in its own key, through whichever of `places` answers: once, by their session."""

    def __init__(self, places, keys=("count", "m-count")):
        self.places, self.done, self.over = places, dict.fromkeys(keys, 0), threading.Event()
        self.threads = [threading.Thread(target=self.write, args=(key,)) for key in keys]

    def write(self, key):
        session = until(lambda: ask(self.places[0], "POST", "/v1/sessions").json().get("session"))
        while not self.over.is_set():
            serial = self.done[key] + 1
            once = {"Idempotency-Key": f"{session}.{serial}"}
            if not until(lambda: any(ask(place, "PUT", f"/v1/kv/{key}?append", f"{serial} ", once).status == 200
                                     for place in self.places)):
                return
            self.done[key] = serial
            self.over.wait(0.005)

    def go_on(self):
        before = dict(self.done)
        return until(lambda: all(self.done[key] > before[key] + 10 for key in before))

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        self.go_on()
        return self

    def __exit__(self, *_):
        check(self.go_on(), "writes go on", self.done)
        self.over.set()
        for thread in self.threads:
            thread.join()
        for key, count in self.done.items():
            value = ask(self.places[-1], "GET", f"/v1/kv/{key}").body.split()
            check(value == [b"%d" % n for n in range(1, count + 1)], f"{key} has each write once", value[-5:])


def check_watch_over_move(place, other, ctl):
    position = ask(place, "GET", "/v1/kv?prefix=w/").json().get("position")
    tag = etag_of(ask(place, "PUT", "/v1/kv/w/c", b"1"))
    check(ctl("move", "w/c", "b").code == 0, "a shard moves")
    check(etag_of(ask(other, "GET", "/v1/kv/w/c")) == tag, "its keys keep their ETags")
    done = transact(place, {"then": [{"put": "w/a", "value": "2"}, {"delete": "w/c"}], "ttl": 60}).json()
    check(etag_of(ask(other, "GET", "/v1/kv/w/a")) == done.get("position"), "a transaction has one position", done)
    with Events(other, f"/v1/kv?prefix=w/&watch&after={position}") as events:
        told = [events.next().get("changes") for _ in range(3)][1:]
        whole = [{"put": "w/a", "value": "2", "lease": done.get("lease")}, {"delete": "w/c"}]
        check(told == [[{"put": "w/c", "value": "1"}], whole], "a watch misses nothing of the old owner", told)
        lease = done.get("lease")
        ask(place, "PUT", f"/v1/kv/a?lease={lease}", b"")
        check(ask(other, "GET", f"/v1/leases/{lease}").json().get("keys") == [{"key": "a"}, {"key": "w/a"}],
              "a lease has keys in several groups")
        ask(other, "DELETE", f"/v1/leases/{lease}")
        check({ask(place, "GET", f"/v1/kv/{key}").status for key in ("a", "w/a")} == {404}, "and takes all along")
        check(events.next().get("changes") == [{"delete": "w/a"}], "which a watch is told")


def check_api(build, folder):
    with started(build, folder, "--groups.shards", SHARDS) as (cluster, ctl):
        ports = free_ports(2)
        with coordinator(cluster, ports) as place, coordinator(cluster) as other:
            keys_test.check_etags(place)
            keys_test.check_transactions(place)
            for one in (keys_test.check_lists, keys_test.check_leases, keys_test.check_locks):
                one(place, other)
            check_watch_over_move(place, other, ctl)
            batch = json.dumps({"operations": [{"put": "x", "value": "1"}, {"get": "t/b"}]})
            results = ask(place, "POST", "/v1/kv:batch", batch).json().get("results", [0, {}])
            check(results[1].get("value") == "x", "batch")
            check(ctl("lock", "job", "--", "true").code == 0 and ctl("get", "x").out.strip() == "1", "lockstepctl")
            check(ask(place, "PUT", "/v1/kv/k", b"", {"Idempotency-Key": "99999.1"}).status == 410, "a made-up session")
            check(ask(place, "PUT", "/v1/kv/k", b"", {"Fencing-Token": "1.1"}).status == 409, "an ungranted token")
            leaders = ask(place, "GET", "/v1/leaders").json().get("leaders", {})
            check(set(leaders) == {"store", "map", "a", "b", "c"} and all(leaders.values()), "leaders", leaders)
            for wrong in ("", "[]", '{"move":"k"}', '{"join":"z"}', '{"add_replica":77,"of":"a"}', '{"vacate":"1"}'):
                check(ask(place, "POST", "/v1/admin/groups", wrong, ADMIN).status == 400, f"no change: {wrong}")
            check("different groups" in ctl("merge", "l/060").err, "shards of two groups are not merged")
            own = ask(place, "GET", "/v1/status").json()
            check(own.get("replicas", {}).get("count") == 0, "a coordinator holds nothing", own)
        with coordinator(cluster, ports) as place:
            check(ask(place, "GET", "/v1/status").json().get("id") == own.get("id"), "its address keeps its id")
            check(until(lambda: is_ready(place)), "and one that is gone is not missed")
            check_tokens(place, ctl)


def check_tokens(place, ctl):
    one, other = ({"Authorization": "Bearer " + ctl("tokens", "add", name, "--write", "x").out.strip()}
                  for name in "pq")
    check(until(lambda: ask(place, "GET", "/v1/kv/x").status == 401), "a closed cluster is closed at its coordinators")
    check(ask(place, "PUT", "/v1/kv/a", b"", one).status == 403, "roles are judged")
    once = {"Idempotency-Key": f"{ask(place, 'POST', '/v1/sessions', None, one).json().get('session')}.1"}
    tags = [etag_of(ask(place, "PUT", "/v1/kv/x", b"", once | who)) for who in (one, one, other)]
    check(tags[0] == tags[1] != tags[2], "a session's answers are its token's", tags)
    ctl("tokens", "revoke", "p")
    check(ask(place, "GET", "/v1/kv/x", None, one).status == 401, "a revoked token is refused at once")


def check_machines(build, folder):
    """Under load: shards move, nodes die, lose their folders, are replaced, register, and end."""
    words = ("--groups.shards", "=a,m=b", "--groups.members", "spare=3", "--raft.snapshot_bytes", "20000")
    with started(build, folder, *words) as (cluster, ctl), coordinator(cluster) as place, Appends([place]) as load:
        for change in (("split", "c"), ("move", "count", "spare"), ("groups", "add", "spare", 1),
                       ("groups", "add", "spare", 2), ("groups", "join", "spare"), ("balance",)):
            said = ctl(*change)
            check(said.code == 0 and said.out == "done\n", f"lockstepctl {change}", said)
        check('"c" .. "m"  spare' in ctl("groups").out, "lockstepctl groups shows it", ctl("groups").out)
        cluster.kill(2)
        check(load.go_on(), "one of three is killed")
        shutil.rmtree(cluster.data(2))
        cluster.start(2)
        check(until(lambda: status(cluster, 2).get("replicas", {}).get("led")), "emptied, it comes to lead again")
        check(until(lambda: has_rejoined(cluster, 2, place)), "and votes in every group", groups_of(place))
        cluster.kill(3)
        cluster.join(ctl("members", "replace", 3, cluster.place(4)))
        del cluster.api[3]
        everywhere = dict.fromkeys(("map", "a", "b", "spare"), [1, 2, 4])
        check(until(lambda: voters_of(place) == everywhere), "a member is replaced in every group", voters_of(place))
        check(until(lambda: all(one["id"] != 3 for one in status(cluster, 1)["members"])), "and then in the store")
        cluster.joins[5] = ["--join", place, "--join_as", cluster.place(5)[2:], "--groups.hold", "b"]
        cluster.start(5)
        check(until(lambda: voters_of(place).get("b") == [1, 2, 4, 5]), "a node registers itself",
              cluster.log(5)[-500:])
        check("holds replicas" in ctl("members", "remove", 5).err, "and is not removed with its replicas")
        check(ctl("groups", "vacate", 5).code == 0, "it is vacated")
        check(until(lambda: status(cluster, 5).get("replicas", {}).get("count") == 0), "and drops what it had")
        stop(cluster, 1)
        check(all(ask(place, "GET", "/v1/leaders").json().get("leaders", {0: 0}).values()), "who ends hands over")
        cluster.start(1)
        for node in cluster.api:
            cluster.kill(node)
            cluster.start(node)
        check(ctl("wal", "verify", cluster.data(2)).code == 0, "its log is whole")


def check_growth_and_backup(build, folder):
    words = ("--groups.count", "3", "--groups.split_bytes", "100000", "--limits.store_bytes", "1000000")
    with started(build, folder, *words, size=1) as (cluster, ctl):
        place = cluster.api[1]
        for first in range(0, 600, 100):
            transact(place, {"then": [{"put": f"k{n:03}", "value": "v" * 300} for n in range(first, first + 100)]})
        check(until(lambda: all(groups_of(place).get(name, {}).get("keys") for name in ("g1", "g2", "g3"))),
              "shards are split and spread by themselves", groups_of(place))
        check(until(lambda: ask(place, "PUT", "/v1/kv/large", b"v" * 750_000).status == 507
                    or not ask(place, "DELETE", "/v1/kv/large")), "all groups of a node share its limit")
        ask(place, "PUT", "/v1/kv/leased?ttl=600", b"")
        with Appends([place]):
            check(ctl("backup", folder / "backup").code == 0, "a backup is made under load")
    (folder / "anew").mkdir()
    anew = Cluster(build / "lockstepd", folder / "anew", size=1)
    Ctl(build / "lockstepctl", [])("restore", folder / "backup", "--data", anew.data(1), "--id", 1)
    with anew:
        check(until(lambda: ask(anew.api[1], "GET", "/v1/kv?count").json().get("count") == 602), "it has every key")
        counted = ask(anew.api[1], "GET", "/v1/kv/count").body.split()
        check(counted and counted == [b"%d" % (n + 1) for n in range(len(counted))], "as it was at one time", counted)
        check(ask(anew.api[1], "GET", "/v1/groups").status == 404, "in one group")
        stop(anew, 1)
        anew.words = lambda node: (*words, "--groups.replicas", "1")
        anew.start(1)
        check(until(lambda: ask(anew.api[1], "GET", "/v1/kv/k000").status == 200), "groups.* hides no keys later")
        check(until(lambda: "no effect until the cluster is sharded" in anew.log(1)),
              "and converts nothing after the first start")


def check_example(build, folder):
    urls = [f"http://127.0.0.1:{port}" for port in free_ports(20) if port < 64000 and reserve_port(port + 1000)][:4]
    lists = {"SHARDS_CONFIG_JSON": json.dumps({"events_a_m": urls[:1]}), "SHARD_USERS": urls[1], "TMPDIR": str(folder)}
    late = {"SHARD_NAME": "USUARIOS", "NODE_ID": "9", "COORD_URL": urls[2]}
    place = urls[2].removeprefix("http://")
    with contextlib.ExitStack() as stack:
        for number, url in enumerate(urls):
            given = lists | {"NODE_URL": url, "DATA": str(folder / str(number))} | (late if number == 3 else {})
            command = [sys.executable, ROOT / "deploy/groups/from_urls.py", build / "lockstepd", *PATIENCE]
            stack.enter_context(running(command, folder / "log", given))
        check(until(lambda: len(voters_of(place).get("users") or ()) == 2), "the example's cluster grows",
              (folder / "log").read_text()[-800:])
        check(ask(place, "PUT", "/v1/kv/users/ana", b"").status == 200 and groups_of(place)["users"]["keys"] == 1,
              "and keys decide the group")


def check_slow_write(build, folder):
    """The write takes several times as long as the gateway waits before it retries."""
    words = "--groups.shards", "=a", "--raft.election_timeout", "4..5 s", "--request_timeout", "30 s"
    with started(build, folder, *words) as (cluster, _):
        place, value = cluster.api[1], b"v" * 100_000

        def copies():
            return sum(file.read_bytes().count(value) for file in cluster.data(1).rglob("*") if file.is_file())
        check(ask(place, "PUT", "/v1/kv/first", b"").status == 200, "a first write opens a session")
        for one in cluster.api.values():
            check(ask(one, "POST", "/v1/admin/faults", '{"disk_delay_ms": 1500}', ADMIN).status == 200, "slow disk")
        check(ask(place, "PUT", "/v1/kv/slow", value, timeout=40).status == 200, "a slow write succeeds")
        check(ask(place, "PUT", "/v1/kv/last", b"", timeout=40).status == 200, "and so does the next one")
        check(until(copies) == 1, "the slow write is in the log once", copies())


def check_timeout_in_session(build, folder):
    """A group without a majority keeps a call open for four election timeouts."""
    words = "--groups.shards", "=a", "--raft.election_timeout", "4..5 s", "--request_timeout", "2 s"
    with started(build, folder, *words) as (cluster, _):
        place = cluster.api[1]
        session = until(lambda: ask(place, "POST", "/v1/sessions?forward=1").json().get("session"))

        def once(serial):
            return {"Idempotency-Key": f"{session}.{serial}"}
        check(until(lambda: ask(place, "PUT", "/v1/kv/k", b"v", once(1)).status == 200), "a session writes")
        said = ask(place, "POST", "/v1/kv:batch", '{"operations": [{"append": "k", "value": "w"}]}', once(2))
        check(said.status == 400 and b"Idempotency-Key" in said.body, "a batch with an append refuses the header", said)
        repeatable = '{"operations": [{"delete": "k"}, {"put": "k", "value": "v"}]}'
        said = ask(place, "POST", "/v1/kv:batch", repeatable, once(2))
        check(said.status == 200 and b"failed" not in said.body, "one that is safe to repeat runs", said)
        said = ask(place, "POST", "/v1/kv:batch", '{"operations": [{"get": "k"}]}', once(2))
        check(said.json() == {"results": [{"outcome": "found", "value": "v"}]}, "and one of reads ignores it", said)
        cluster.kill(2)
        cluster.kill(3)
        said = ask(place, "PUT", "/v1/kv/k", b"w", once(2), timeout=60)
        check((said.status, said.json()["reason"]) == (504, "timed_out"), "request_timeout ends the write", said)


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    for one in (check_api, check_machines, check_growth_and_backup, check_example, check_slow_write,
                check_timeout_in_session):
        if one.__name__ in sys.argv[2:] or not sys.argv[2:]:
            with tempfile.TemporaryDirectory(prefix="lockstep-groups-") as name:
                one(build, pathlib.Path(name))
    return report()


if __name__ == "__main__":
    sys.exit(main())
