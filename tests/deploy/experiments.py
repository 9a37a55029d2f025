"""lockstepctl's experiments on members with the delays of three continents, beside the simulator's runs of the same.

The delays are those of scenarios/platforms/gcp3.json, made by the nodes' own fault shim. The clients stand beside every
member, as lockstepctl does here, so the scenarios have slow links in place of regions.
"""

import collections
import csv
import itertools
import json
import re
import statistics
import time

from support import ROOT, attempt, check

# The scenarios' profile wan, as keys of a node.
SETTINGS = {"enable_faults": True,
            "messages": {"mode": "replicated", "heartbeat": "1 s", "heartbeat_timeout": "5 s", "answer_timeout": "2 s",
                         "coordinator_timeout": "4 s", "sync": "300 ms"}}
PLATFORM = json.loads(re.sub(r"(?m)^//.*", "", (ROOT / "scenarios/platforms/gcp3.json").read_text()))
NAMES = dict(enumerate(PLATFORM["regions"], 1))
ONE_WAY_MS = {(a, b): int(PLATFORM["round_trip"][NAMES[a]][NAMES[b]].split()[0]) // 2
              for a, b in itertools.combinations(NAMES, 2)}
SEEDS, FAILOVERS, ALLOWED = range(1, 16), 5, 0.1


def delay_links(ctl):
    for (a, b), delay in ONE_WAY_MS.items():
        for member, peer in ((a, b), (b, a)):
            ctl("faults", member, "--peer", peer, "--out", "--delay", f"{delay}ms")


def simulate(folder, seed, workload, faults=()):
    """Figures and trace of a run."""
    links = [{"at": "0 s", "slow_link": {"from": f"n{a}", "to": f"n{b}", "by": f"{delay} ms"}}
             for (a, b), delay in ONE_WAY_MS.items()]
    (folder / "twin.json").write_text(json.dumps({
        "format": 1, "title": "An experiment", "protocol": "lamport", "nodes": 3, "seed": seed, "duration": "30 s",
        "network": {"latency": "100 us"}, "disk": {"latency": "500 us"}, "config": {"profile": "wan"},
        "workload": {"start": "10 s", **workload}, "faults": [*links, *faults]}))
    said = attempt("lockstep", "run", folder / "twin.json", "--no-write", "--json", "--trace")
    check(said.returncode == 0, "the simulator's run passes", said.stderr[-500:])
    return json.loads(said.stdout)["figures"], said.stderr


def simulated_posts(folder):
    """Their times, by the member that was asked."""
    times, asked = collections.defaultdict(list), {}
    for seed in SEEDS:
        trace = simulate(folder, seed, {"clients": 10, "operations": 100})[1]
        for at, client, member in re.findall(r"([\d.]+) ms (c\d+) +(?:requested|received (n\d) posted)", trace):
            if member:
                times[member].append(float(at) - asked[client])
            else:
                asked[client] = float(at)
    return times.values()


def samples(folder, name):
    with open(folder / name / "latest/samples.csv") as file:
        return list(csv.DictReader(file))


def compare(what, real, twin):
    real, twin = statistics.median(real), statistics.median(twin)
    print(f"  {what:<42} deployed {real:7.1f} ms   simulated {twin:7.1f} ms   {real / twin - 1:+6.1%}", flush=True)
    check(abs(real / twin - 1) < ALLOWED, f"{what}: the medians are within a tenth")


def compare_with_simulator(ctl, folder):
    ctl("experiment", "regions", "--names", ",".join(NAMES.values()), "--out", folder)
    for (a, b), delay in ONE_WAY_MS.items():
        pings = [float(row["round_trip_ms"]) for row in samples(folder, "regions")
                 if {row["from"], row["to"]} == {NAMES[a], NAMES[b]}]
        compare(f"regions: {NAMES[a]} and {NAMES[b]}", pings, [2 * delay])

    # A post takes one of three times, by the member that its client asks. Half of all have the shortest, so the median
    # of all is either that or twice as much.
    ctl("experiment", "messages", "--out", folder)
    posts = [[float(row["latency_ms"]) for row in samples(folder, "messages") if int(row["client"]) % 3 == turn]
             for turn in range(3)]
    for where, real, twin in zip(("leader", "nearer follower", "farther follower"),
                                 sorted(posts, key=statistics.median),
                                 sorted(simulated_posts(folder), key=statistics.median), strict=True):
        compare(f"messages: a post at the {where}", real, twin)

    elected = []
    for turn in range(FAILOVERS):
        time.sleep(turn / FAILOVERS)  # to strike at several points between two heartbeats
        said = json.loads(ctl("--json", "experiment", "failover", "--pause", "9s", "--out", folder))
        elected.append(said["figures"]["elected_ms"])
    death = {"random": {"times": 1, "from": "15 s", "until": "16 s"}, "crash": "coordinator"}
    compare("failover: until another member leads", elected,
            [simulate(folder, seed, {"clients": 1, "rate": "20 /s"}, [death])[0]["failover_ms"] for seed in SEEDS])
