#!/usr/bin/env python3
"""One leader, fencing tokens, guarded values and reads at followers: fencing_test.py BUILD_FOLDER."""

import concurrent.futures
import itertools
import json
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import Cluster, until  # noqa: E402
from guests_test import Full  # noqa: E402
from members_test import BEARER, founded, get, lead, put, run_all  # noqa: E402
from node_test import ask, check  # noqa: E402


def leaders(cluster, node):
    return ask(cluster.api[node], "GET", "/v1/status").json().get("leaders", {})


def one_leader(cluster, nodes=None):
    """Who leads everything by the word of all these, and its token."""
    nodes = nodes or list(cluster.processes)

    def agreed():
        said = [leaders(cluster, n) for n in nodes]
        if not all(one.get("one") and one == said[0] for one in said) or said[0]["store"] not in nodes:
            return None
        status = ask(cluster.api[said[0]["store"]], "GET", "/v1/election/status").json()
        return status["granted"] and (status["node"], "{epoch}.{number}".format(**status["token"]))
    found = until(agreed)
    check(found, "one member leads all three", [leaders(cluster, n) for n in nodes])
    return found


def cut_off(cluster, node, cut=True):
    for peer in set(cluster.api) - {node}:
        fault = {"peer": peer, "direction": "both", "cut": True} if cut else {"clear": True}
        ask(cluster.api[node], "POST", "/v1/admin/faults", json.dumps(fault), BEARER)


def guarded(cluster):
    return {one["key"]: one["value"]
            for one in map(json.loads, cluster.ctl("election", "guarded", "--json").out.splitlines())}


def actions(cluster, node, key):
    events = ask(cluster.api[node], "GET", "/v1/election/events").json()["events"]
    return [(one["fields"]["action"], one["fields"]["outcome"]) for one in events
            if one["kind"] == "critical_action" and one["fields"]["key"] == key]


def check_tokens(cluster):
    old, old_token = one_leader(cluster)

    def write(node, token, target="/v1/kv/k?forward=1", method="PUT", body="v", more=()):
        return ask(cluster.api[node], method, target, body, {"Fencing-Token": token, **dict(more)})
    for token, status in [("999999.0", 409), (old_token + "0", 409), ("lock:" + old_token, 409), ("0.0", 409),
                          ("9", 400), ("9.", 400), (":9.2", 400), ("-1.1", 400), ("1.1.1", 400), ("9" * 30 + ".1", 400),
                          (old_token, 200), ("election:" + old_token, 200)]:
        check(write(old, token).status == status, f"the token {token} is answered {status}", write(old, token))
    grant = bytes([0, 1, 1, 0, 5, 8]) + b"election" + bytes([99, 1, 1])
    check(b"tokens are not accepted" in ask(cluster.api[old], "POST", "/v1/rpc", grant).body,
          "no client grants a token")

    cluster.guard("bed", "before")
    cut_off(cluster, old)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        alone = pool.submit(ask, cluster.api[old], "POST", "/v1/guarded/bed", "wrong")
        new, token = one_leader(cluster, list(set(cluster.api) - {old}))
        cut_off(cluster, old, False)
        check(alone.result().status != 200, "a leader that was cut off has not acted", alone.result())
    new, token = one_leader(cluster)
    for node in cluster.api:
        kept = ask(cluster.api[node], "GET", "/v1/guarded/bed?consistency=linearizable")
        check(kept.body == b"before", f"member {node} has no trace of it", kept)

    once = {"Idempotency-Key": f"{ask(cluster.api[new], 'POST', '/v1/sessions').json()['session']}.1"}
    late = [write(old, old_token, "/v1/kv/untouched?forward=1" + how) for how in ("", "&append", "&absent")]
    late += [write(new, old_token, method="DELETE", body=None), write(new, old_token, more=once),
             write(new, old_token, "/v1/guarded/bed", "POST")]
    check([(one.status, one.json()["outcome"]) for one in late] == [(409, "fenced")] * 6, "its token fails", late)
    batch = json.dumps({"operations": [{"put": "untouched", "value": "v"}, {"get": "untouched"}]})
    for under, outcomes in ((old_token, ["fenced", "missing"]), (token, ["done", "found"])):
        results = write(new, under, "/v1/kv:batch", "POST", batch).json()["results"]
        check([one["outcome"] for one in results] == outcomes, "a batch has one token for its writes", results)
    trail = [(action, outcome) for action in ("put", "append", "cas") for outcome in ("begun", "fenced")]
    check(until(lambda: actions(cluster, old, "untouched")[:6] == trail), "the trail has each attempt",
          actions(cluster, old, "untouched"))


def check_values(cluster):
    leader, _ = one_leader(cluster)
    api = cluster.api[leader]
    keys = [f"visit-{n:04}" for n in range(1100)]
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        check(all(pool.map(cluster.guard, keys)), "there is room for more than 1024 keys")
    check(cluster.ctl("election", "unguard", "bed").code == 0, "a value is deleted")
    check(list(guarded(cluster)) == keys, "all others are listed, in order")
    check(until(lambda: any(("unguard", "done") in actions(cluster, n, "bed") for n in cluster.api)), "a trail has it")
    page = ask(api, "GET", "/v1/guarded?prefix=visit-000&after=visit-0007&limit=2").json()
    check([one["key"] for one in page["values"]] == keys[8:10] and not page["more"], "a prefix ends a page", page)
    for query in ("limit=0", "limit=1001", "limit=1x", "consistency=x"):
        check(ask(api, "GET", "/v1/guarded?" + query).status == 400, f"{query} is refused")
    check(get(cluster, leader, keys[0]).status == 404, "plain keys are others")
    check(cluster.ctl("backup", cluster.folder / "backup").code == 0, "a backup is made")


def check_tokens_after_sharding(program, ctl_program, folder):
    with Full(program, ctl_program, folder) as cluster:
        founded(cluster)
        for words in (("shard", 2), ("split", "m"), ("move", "m", "g2")):
            said = cluster.ctl(*words)
            check(said.code == 0, f"lockstepctl {words}", said)
        check_tokens(cluster)
        leader, token = one_leader(cluster)
        both = json.dumps({"then": [{"put": key, "value": "both"} for key in "az"], "ttl": 60})
        for under, status, read in (("0.1", 409, 404), (token, 200, 200)):
            said = ask(cluster.api[leader], "POST", "/v1/kv:transaction", both, {"Fencing-Token": under})
            check(said.status == status and all(get(cluster, leader, key).status == read for key in "az"),
                  f"a transaction across groups with the token {under}", said)


def check_one_leader(program, ctl_program, folder):
    with Full(program, ctl_program, folder, more=["--enable_faults", "true"]) as cluster:
        founded(cluster)
        _, first_token = one_leader(cluster)
        check_tokens(cluster)
        check_values(cluster)
        before, _ = one_leader(cluster)
        cluster.ctl("election", "hand-over")
        check(until(lambda: one_leader(cluster)[0] != before), "all three go with a hand-over")
        leader, _ = one_leader(cluster)
        check(until(lambda: cluster.post(before, 1)) and cluster.messages(leader)[0][1] == leader, "who leads stamps")
        lead(cluster, before)

        def told():
            events = ask(cluster.api[before], "GET", "/v1/events").json()["events"]
            return [one["kind"] for one in events if one["kind"] in ("one_leader", "leaders_apart")]
        check(until(lambda: told()[-1:] == ["leaders_apart"]) and "one_leader" in told(),
              "events tell of both", told())
        check(f"member {before} leads the store" in leaders(cluster, before)["why"], "the status says why")
        check(cluster.ctl("audit", "verify", cluster.data(before) / "audit.db").code == 0, "the trail is whole")

    (folder / "anew").mkdir()
    restored = Full(program, ctl_program, folder / "anew", size=1)
    restored.ctl("restore", folder / "backup", "--data", restored.data(1), "--id", 1)
    with restored:
        one_leader(restored)
        check(restored.guard("late") and len(guarded(restored)) == 1101, "a restored cluster has the values, and acts")
        late = ask(restored.api[1], "PUT", "/v1/kv/k", "v", {"Fencing-Token": first_token})
        check(late.status == 409, "and takes no token of the old one", late)


def check_store_elects_by_itself(program, ctl_program, folder):
    """The election is so patient that it does not notice."""
    with Full(program, ctl_program, folder, more=["--election.timeout", "600 s"]) as cluster:
        founded(cluster)
        until(lambda: ask(cluster.api[3], "POST", "/v1/election/start").status and leaders(cluster, 3)["election"])
        dead, _ = one_leader(cluster)
        cluster.kill(dead)
        other = next(iter(cluster.processes))
        check(until(lambda: put(cluster, other, "k") and cluster.post(other, 1)), "writes and posts go on")
        said = leaders(cluster, other)
        check(said["election"] == dead != said["store"] and not said["one"], "while the dead one is elected", said)


def check_leader_that_differs(program, ctl_program, folder):
    """The store's leader lets its message log elect, as in the midst of a change of election.leads."""
    cluster = Full(program, ctl_program, folder)
    cluster.words = lambda n: cluster.words_of(n) + ["--election.leads", "all" if n == 3 else "election"]
    with cluster:
        founded(cluster)
        until(lambda: ask(cluster.api[3], "GET", "/v1/guarded").json().get("not_taken_over") == [])
        cluster.guard("k")

        def posted():
            lead(cluster, 1)
            return all(cluster.post(n, next(numbers)) for n in (1, 2, 3) * 5) and leaders(cluster, 3)["store"] == 1
        numbers = itertools.count(1)
        check(until(posted), "posts go on at all members", leaders(cluster, 3))


def check_follower_reads(program, _, folder):
    def words(node):
        return ["--enable_faults", "true", "--request_timeout", "1 s", "--raft.follower_reads", str(node == 2).lower()]
    with Cluster(program, folder, words=words) as cluster:
        founded(cluster)
        lead(cluster, 1)
        found = []
        for n in range(50):
            until(lambda: put(cluster, 1, "k", str(n)))
            found += [ask(cluster.api[2], "GET", "/v1/kv/k").body, ask(cluster.api[3], "GET", "/v1/kv/k?follower").body]
        check(found == [str(n // 2).encode() for n in range(100)], "each read has the write before it", found)
        check(b"follower_reads_total 50\n" in ask(cluster.api[2], "GET", "/metrics").body, "followers answered them")
        check(ask(cluster.api[3], "GET", "/v1/kv/k").status == 307, "unasked, a follower redirects")
        cut_off(cluster, 2)
        check(ask(cluster.api[2], "GET", "/v1/kv/k").status == 503, "one that is cut off tells no value")


if __name__ == "__main__":
    sys.exit(run_all(check_one_leader, check_store_elects_by_itself, check_leader_that_differs,
                     check_follower_reads, check_tokens_after_sharding))
