#!/usr/bin/env python3
"""Every alert of deploy/monitoring is fired by real members in trouble: monitoring_test.py BUILD_FOLDER.

Their /metrics are read before and after the trouble. promtool then plays half an hour in which every minute is like
that one.
"""

import concurrent.futures
import contextlib
import json
import pathlib
import re
import resource
import shutil
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import TOKEN, Cluster, Ctl, free_ports, until  # noqa: E402
from node_test import ask, check, report, settle, status  # noqa: E402
from rewritten_log import rewrite  # noqa: E402

DEPLOY = pathlib.Path(__file__).resolve().parents[2] / "deploy"
RULES = DEPLOY / "monitoring/rules.yml"
MINUTES = 30
SKIPPED = 77
fired = set()


def scrape(places):
    """As Prometheus stores it: by series, with job and instance."""
    samples = {}
    for node, place in places.items():
        reply, target = ask(place, "GET", "/metrics"), f'job="lockstep",instance="n{node}"'
        samples[f"up{{{target}}}"] = float(reply.status == 200)
        text = reply.body.decode() if reply.status == 200 else ""
        for name, labels, value in re.findall(r"^(\w+)(?:\{(.*)\})? (\S+)$", text, re.M):
            samples[f"{name}{{{target},{labels}}}"] = float(value)
    return samples


def series_of(before, after, growing=()):
    """Counters, and gauges that are `growing`, go on as they did; the others stay. promtool's clock begins in 1970."""
    for series, value in after.items():
        name = series.split("{")[0]
        counts = name.endswith(("_total", "_bucket", "_count", "_sum", *growing))
        step = value - before.get(series, 0) if counts else 0
        if step < 0:  # the member has restarted, and counts from zero
            step = value
        first = value - time.time() * name.endswith("_time_seconds")
        yield {"series": series, "values": f"{first:f}+{step:f}x{MINUTES}"}


def play(what, series, questions):
    """`questions`: queries, and whether each is to have an answer."""
    cases = [{"expr": f"count({query}) > bool 0", "eval_time": f"{MINUTES}m",
              "exp_samples": [{"labels": "{}", "value": 1}] * has_answer} for query, has_answer in questions.items()]
    with tempfile.NamedTemporaryFile("w", suffix=".yml") as file:
        json.dump({"rule_files": [str(RULES)], "evaluation_interval": "1m",
                   "tests": [{"interval": "1m", "input_series": list(series), "promql_expr_test": cases}]}, file)
        file.flush()
        said = subprocess.run(["promtool", "test", "rules", file.name], capture_output=True, text=True, timeout=120)
    check(said.returncode == 0, what, said.stdout + said.stderr)


@contextlib.contextmanager
def fires(places, *alerts, quiet=(), growing=()):
    """Alerts are "Name" or "Name:severity"."""
    def query(alert):
        name, _, severity = alert.partition(":")
        return f'ALERTS{{alertstate="firing",alertname="Lockstep{name}",severity=~"{severity or ".*"}"}}'
    before = scrape(places)
    yield
    questions = {query(one): one in alerts for one in (*alerts, *quiet)}
    play(", ".join(alerts), series_of(before, scrape(places), growing), questions)
    fired.update(alerts)


def order(cluster, node, fault):
    reply = ask(cluster.api[node], "POST", "/v1/admin/faults", json.dumps(fault), {"Authorization": f"Bearer {TOKEN}"})
    check(reply.status == 200, "a fault is ordered", reply)


def put(place, key="k", value=b"v"):
    return ask(place, "PUT", f"/v1/kv/{key}?forward=1", value).status


def check_well(cluster):
    place = cluster.api[settle(cluster)]
    until(lambda: put(place) == 200)
    late = {"lockstep_peer_ping_seconds", "lockstep_disk_free_bytes"}
    until(lambda: late <= {name.split("{")[0] for name in scrape(cluster.api)})
    # Each member's metrics show its own last health poll, which this request renews.
    until(lambda: all(ask(one, "GET", "/v1/cluster/status").json().get("healthy") for one in cluster.api.values()))
    before = scrape(cluster.api)
    for _ in range(20):
        put(place)
    series = list(series_of(before, scrape(cluster.api)))
    # How long a sync takes is up to the machine that this runs on.
    play("nothing fires in a cluster that is well", series, {'ALERTS{alertname!~".*Slow|.*Durations"}': False})
    metrics = ask(place, "GET", "/metrics").body
    said = subprocess.run(["promtool", "check", "metrics"], input=metrics, capture_output=True)
    check(said.returncode == 0, "/metrics keeps Prometheus' conventions", said)
    return series


def check_dashboard(series):
    panels = json.loads((DEPLOY / "monitoring/dashboard.json").read_text())["panels"]
    queries = [target["expr"].replace("$job", "lockstep").replace("$__rate_interval", "5m")
               for one in panels for target in one["targets"]]
    play("every query of the dashboard has an answer", series, dict.fromkeys(queries, True))


def check_slowness(cluster):
    leader = settle(cluster)
    place, other = cluster.api[leader], leader % 3 + 1
    with fires(cluster.api, "HighFsyncDurations:warning", "HighCommitDurations", "RequestsSlow",
               "MemberCommunicationSlow"):
        for node in cluster.api:
            order(cluster, node, {"disk_delay_ms": 550})
        for _ in range(3):
            put(place)
        for node in cluster.api:
            order(cluster, node, {"clear": True})
    with fires(cluster.api, "HighFsyncDurations:critical"):
        order(cluster, other, {"disk_delay_ms": 1100})
        put(place)
        last = status(cluster, leader)["log"]["last"]
        until(lambda: status(cluster, other).get("log", {}).get("durable", 0) >= last)
        order(cluster, other, {"clear": True})


def check_failures(cluster, ctl):
    with fires(cluster.api, "HighNumberOfLeaderChanges", quiet=["NoLeader"]):
        leader = settle(cluster)
        ctl("transfer", leader % 3 + 1, env={"LOCKSTEP_ADMIN_TOKEN": TOKEN})
        until(lambda: status(cluster, leader).get("leader") not in (leader, None))
        leader = settle(cluster)
    first, second = (node for node in cluster.api if node != leader)
    with fires(cluster.api, "MembersDown", "MemberLags", "NoFailureTolerated", "RedundancyDegraded",
               quiet=["InsufficientMembers", "NoLeader"]):
        cluster.kill(first)
        put(cluster.api[leader])
        until(lambda: any(name.startswith("lockstep_raft_replication_lag_seconds") and age > 5
                          for name, age in scrape(cluster.api).items()))
    with fires(cluster.api, "InsufficientMembers", "NoLeader", "HighNumberOfFailedProposals",
               "HighNumberOfFailedRequests:warning", "HighNumberOfFailedRequests:critical"):
        cluster.kill(second)
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            list(pool.map(put, [cluster.api[leader]] * 4))
        until(lambda: status(cluster, leader).get("leader") is None)


def check_hidden_faults(cluster):
    leader = settle(cluster)
    first, second = (node for node in cluster.api if node != leader)

    def shows(name, node, value):
        return until(lambda: scrape(cluster.api).get(f'{name}{{job="lockstep",instance="n{node}",}}') == value)

    # Members of an older version report different figures, so the lowest one has to count.
    lowest = [{"series": f'lockstep_cluster_{name}{{job="lockstep",instance="n{node}"}}',
               "values": f"{int(node == leader)}+0x{MINUTES}"}
              for name in ("healthy", "failures_tolerated") for node in (leader, second)]
    play("one member's figure is enough", lowest, {
        f'ALERTS{{alertstate="firing",alertname="Lockstep{name}"}}': True
        for name in ("NoFailureTolerated", "RedundancyDegraded")})
    with fires(cluster.api, "DiskStalled", "NoFailureTolerated"):
        order(cluster, first, {"disk_delay_ms": 8000})
        shows("lockstep_disk_stalled", first, 1)
        shows("lockstep_cluster_healthy", leader, 0)
    order(cluster, first, {"clear": True})
    shows("lockstep_cluster_healthy", leader, 1)


def check_contents(program, folder):
    (folder / "contents").mkdir()
    with Cluster(program, folder / "contents") as cluster:
        place = cluster.api[settle(cluster)]
        until(lambda: put(place, value=b"a value to change") == 200)
        with fires(cluster.api, "ContentsDiffer", "RedundancyDegraded", quiet=["NoFailureTolerated"]):
            rewrite(cluster, 3, b"a value to change")
            until(lambda: all(
                (one.get("failures_tolerated"), one.get("contents", {}).get("store", {}).get("differing")) == (1, [3])
                for one in (status(cluster, node).get("health", {}) for node in cluster.api)))
        after = scrape(cluster.api)
        play("the alert names the member", series_of(after, after), {
            f'ALERTS{{alertname="LockstepContentsDiffer",contents="store",member="{node}"}}': node == 3
            for node in cluster.api})


def alone(program, folder, *words):
    folder.mkdir()
    return Cluster(program, folder, size=1, words=lambda node: [str(word) for word in words])


def check_room(program, folder):
    with alone(program, folder / "store", "--limits.store_bytes", 2_000_000) as cluster:
        place = cluster.api[settle(cluster)]
        with fires(cluster.api, "ExcessiveStoreGrowth", quiet=["StoreQuotaLowSpace"], growing=["lockstep_store_bytes"]):
            put(place, "first", b"x" * 20_000)
        with fires(cluster.api, "StoreQuotaLowSpace", quiet=["ExcessiveStoreGrowth", "DiskLowSpace"]):
            put(place, "second", b"x" * 950_000)
            put(place, "third", b"x" * 950_000)
    flags = ("--limits.memory_bytes", 5_000_000, "--limits.store_bytes", 400_000, "--messages.mode", "replicated")
    with alone(program, folder / "messages", *flags) as cluster:
        with fires(cluster.api, "MemoryBudgetLow", quiet=["StoreQuotaLowSpace"]):
            until(lambda: ask(cluster.api[1], "POST", "/v1/messages", b"x" * 60_000).status == 507)
    with alone(program, folder / "log", "--raft.snapshot_bytes", 0) as cluster, fires(cluster.api, "LogNotCut"):
        place = cluster.api[settle(cluster)]
        for _ in range(130):
            until(lambda: put(place, value=b"x" * (1 << 20)) == 200)
    cramped = alone(program, folder / "disk")
    cramped.prepare = lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (8 << 20, 8 << 20))  # of one segment, the first
    with cramped as cluster, fires(cluster.api, "DiskLowSpace"):
        place = cluster.api[settle(cluster)]
        until(lambda: put(place, value=b"x" * 200_000) == 507)


def check_services(build, folder):
    (folder / "services").mkdir()
    for node in (1, 2, 3):
        subprocess.run([build / "lockstepctl", "keygen", "--node", str(node), "--out", folder / "services"],
                       capture_output=True, check=True)

    def words(node):
        return ["--groups.count", "1", "--messages.mode", "replicated", "--messages.patience", "1 s",
                "--files.mode", "on", "--election.quorum", "majority", "--election.profile", "lan",
                "--election.keys", str(folder / "services"),
                "--election.secret", str(folder / f"services/node-{node}.secret")]

    def values(name):
        return [value for series, value in scrape(cluster.api).items() if series.startswith(f"lockstep_{name}{{")]

    def is_well():
        sample = scrape(cluster.api)
        lowest = [min((value for series, value in sample.items() if series.startswith(name)), default=0)
                  for name in ("lockstep_group_has_leader", "lockstep_files_neighbours")]
        acts = any(value for series, value in sample.items() if series.startswith("lockstep_election_may_act"))
        return all(lowest) and acts and sample

    with Cluster(build / "lockstepd", folder / "services", words=words) as cluster:
        well = until(is_well, 120)
        play("no alert of a service fires in a cluster that is well", series_of(well, well),
             {'ALERTS{service!=""}': False})
        with fires(cluster.api, "ElectionMemberBanned"):
            until(lambda: ask(cluster.api[1], "POST", "/v1/admin/vote_twice", "",
                              {"Authorization": f"Bearer {TOKEN}"}).status == 202, 120)
            until(lambda: any(values("election_struck_members")), 120)
        with fires(cluster.api, "GroupNoLeader", "ElectionNoLeader", "MessagesFailing", "FilesNoNeighbours"):
            # It would take minutes to give up on dead neighbours.
            ask(cluster.api[1], "POST", "/v1/admin/logout", "", {"Authorization": f"Bearer {TOKEN}"})
            cluster.kill(2)
            cluster.kill(3)
            until(lambda: not any(values("group_has_leader") + values("election_may_act")
                                  + values("files_neighbours")), 120)
            ask(cluster.api[1], "POST", "/v1/messages", b"lost")


def check_certificate(program, folder):
    """The series of a member with a certificate."""
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-days", "20", "-subj", "/CN=localhost",
                    "-keyout", folder / "key", "-out", folder / "certificate"], capture_output=True, check=True)
    monitor = {1: f"127.0.0.1:{free_ports(1)[0]}"}
    with alone(program, folder / "https", "--https.certificate", folder / "certificate",
               "--https.key", folder / "key", "--listen.monitor", monitor[1]) as cluster:
        with fires(monitor, "CertificateEnds"):
            until(lambda: ask(monitor[1], "GET", "/readyz").status == 200)
        check(until(lambda: "certificate for clients is expiring" in cluster.log(1)), "the log says so", cluster.log(1))
        return [one for one in series_of({}, scrape(monitor)) if "certificate" in one["series"]]


def main():
    if not shutil.which("promtool"):
        print("skipped: promtool is missing; apt-get install prometheus")
        return SKIPPED
    build = pathlib.Path(sys.argv[1]).resolve()
    with tempfile.TemporaryDirectory(prefix="lockstep-monitoring-") as name:
        folder, words = pathlib.Path(name), ["--request_timeout", "3 s", "--raft.election_timeout", "1500..2000 ms"]
        with Cluster(build / "lockstepd", folder, words=lambda node: words) as cluster:
            well = check_well(cluster)
            check_slowness(cluster)
            check_hidden_faults(cluster)
            check_failures(cluster, Ctl(build / "lockstepctl", cluster.api.values()))
        check_contents(build / "lockstepd", folder)
        check_room(build / "lockstepd", folder)
        check_services(build, folder)
        check_dashboard(well + check_certificate(build / "lockstepd", folder))
    rules = re.findall(r"alert: Lockstep(\w+).*?severity: (\w+)", RULES.read_text(), re.S)
    check(rules and all({name, f"{name}:{severity}"} & fired for name, severity in rules), "no rule is left out", rules)
    page = (DEPLOY / "monitoring/README.md").read_text()
    check(set(re.findall(r"^\| `Lockstep(\w+)`", page, re.M)) == {name for name, _ in rules}, "the page has each")
    return report()


if __name__ == "__main__":
    sys.exit(main())
