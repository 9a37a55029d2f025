#!/usr/bin/env python3
"""The clients of whole programs and the checks of their history, against a store with chosen flaws.

clients_test.py PROGRAM
"""

import json
import pathlib
import sys
import tempfile

sys.dont_write_bytecode = True
HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "cli"))

from support import Checks, program_from_arguments  # noqa: E402

PUT = {"path": "/{key}", "body": "{value}"}
GET = {"path": "/{key}", "absent": 404}
HTTP = {"put": PUT, "get": GET, "delete": {"path": "/{key}"}, "append": PUT,
        "cas": {**PUT, "path": "/{key}?prev={expected}", "not_swapped": 412},
        "cas_absent": {**PUT, "path": "/{key}?absent", "not_swapped": 412}}
VERSIONS = {"setup": {"path": "/table"}, "put": PUT, "get": {**GET, "version": "header:ETag"},
            "cas": {**PUT, "path": "/{key}?version={version}", "not_swapped": 412}}
SETS = {"add": {**PUT, "path": "/{key}?add"}, "get": {**GET, "value": "body|lines"}}
ALL = {"put": 2, "get": 3, "cas": 2, "delete": 1, "append": 1}
UNORDERED = {"linearizable": False}


def careless(habit, **more):
    return {"command": ["python3", "-S", str(HERE / "clients_careless.py"), habit], **more}


def shortcuts(copies, *local, **more):
    return {"command": ["python3", "-S", str(HERE / "clients_shortcuts.py"), str(copies), *local], **more}


class Cases:
    def __init__(self, program, folder):
        self.program, self.folder, self.checks = program, folder, Checks()

    def run(self, flaw, client, nodes=1, expect=None, patience="2 s", **workload):
        scenario = {
            "format": 1, "title": flaw, "protocol": "programs", "nodes": nodes, "duration": "2 s",
            "config": {"command": ["python3", "-S", str(HERE / "clients_store.py"), "{name}", flaw], "ports": 8000,
                       "recovery_timeout": patience, "client": client},
            "workload": {"clients": 2, "rate": "30 /s", "keys": 2, "timeout": "200 ms", **workload},
            "expect": expect or {}}
        (self.folder / "case.json").write_text(json.dumps(scenario))
        return self.program.run("run", "case.json", "--fabric", "loop", cwd=self.folder)

    def ends(self, what, answer, verdict, *texts):
        got = answer.verdict().get("verdict", answer.code)
        missing = [text for text in texts if text not in answer.out + answer.err]
        self.checks.equal((got, missing), (verdict, []), what, answer.out[-1500:] + answer.err)


def templates(cases):
    http = {"http": HTTP}
    correct = cases.run("none", http, nodes=2, mix=ALL)
    cases.ends("a correct store passes, also through redirects", correct, "pass", "0 unknown, 0 failed",
               "lost write", "linearizability", "recovery")
    history, = cases.folder.glob("results/runs/*/*-seed1/history.ndjson")
    cases.checks.that('"swapped":true' in history.read_text(), "a cas swaps")
    cases.checks.equal(cases.program.run("lin", history, "--model", "kv").code, 0, "lin accepts the history")
    cases.ends("cas works on versions", cases.run("none", {"http": VERSIONS}, mix={"cas": 2, "get": 1}), "pass")
    cases.ends("late replies are not misread", cases.run("late", http, mix=ALL), "pass")
    cases.ends("keep-alive is given up", cases.run("once", http), "pass", " 2 unknown")


def wrong_histories(cases):
    http = {"http": HTTP}
    cases.ends("a set loses elements", cases.run("forgets", {"http": SETS}), "violated", "lost write: #", "lacks it")
    cases.ends("a string loses appended values", cases.run("forgets", http, mix={"append": 1}, expect=UNORDERED),
               "violated", "lost write: #")
    cases.ends("checks can be switched off", cases.run("forgets", http, expect={"ignore": ["lost write"], **UNORDERED}),
               "pass", "not checked: lost write (expect.ignore)", "not checked: linearizability")
    cases.ends("a stale read", cases.run("stale", http), "violated", "linearizability: key")
    cases.ends("a failed write appears", cases.run("denies", {"http": {**SETS, "add": {**SETS["add"], "fail": 503}}}),
               "violated", "unwritten value: ", "was reported as failed")
    cases.ends("a replica that lags has lost nothing",
               cases.run("lags", http, nodes=2, expect=UNORDERED, patience="9 s"), "pass")
    cases.ends("a replica that never catches up has", cases.run("diverges", http, nodes=2, expect=UNORDERED),
               "violated", "lost write: #", "through n2 found nothing")


def values_of_reads(cases):
    http, sets, strict = {"http": HTTP}, {"http": SETS}, {**UNORDERED, "strict": True}
    appends = {"mix": {"append": 1, "get": 1}}
    for name, client, load in (("set", sets, {}), ("list", http, appends)):
        cases.ends(f"a correct {name}", cases.run("none", client, expect=strict, **load), "pass", "duplicate value")
        cases.ends(f"a {name} has an element twice", cases.run("doubles", client, expect=UNORDERED, **load),
                   "violated", "duplicate value: the read #", "twice, although #")
    for name, client, load in (("set", sets, {}), ("list", http, appends), ("register", http, {})):
        cases.ends(f"an early read of a {name} invents a value", cases.run("invents", client, expect=UNORDERED, **load),
                   "violated", "unwritten value: the read #", "ghost")
    cases.ends("they can be allowed", cases.run("doubles", sets, expect={**strict, "ignore": ["duplicate value"]}),
               "pass")
    few = {"clients": 1, "rate": "10 /s", **appends}
    cases.ends("a client program sends once", cases.run("doubles", shortcuts(1), expect=UNORDERED, **few), "violated",
               "duplicate value: ")
    cases.ends("a client program retries", cases.run("none", shortcuts(2), expect=strict, **few), "pass",
               "warning: the read #", "may have sent that write again")
    cases.ends("the advice names the model of sets", cases.run("none", sets), "pass", '"consistency": "linearizable"')


def disagreement(cases):
    def run(**expect):
        return cases.run("disputes", {"http": SETS}, nodes=2, expect={**UNORDERED, **expect}, mix={"add": 1})

    cases.ends("nodes that disagree cause a warning", run(), "pass", "warning: the nodes still disagree on the key k")
    cases.ends("strict mode asks for a decision", run(strict=True), "undecided", "convergence was never judged")
    cases.ends("they may disagree", run(strict=True, ignore=["convergence"]), "pass")
    cases.ends("they must converge", run(consistency="convergence"), "violated", "convergence: ")
    cases.ends("linearizability implies that", run(linearizable=True), "violated", "linearizability: ")


def contact(cases):
    def run(*local, **more):
        return cases.run("none", shortcuts(1, *local, operations=["ping"]), **{"clients": 1, "rate": "10 /s", **more})

    cases.ends("a client that asks the server", run(expect={"strict": True}), "pass")
    offline = run("put", "get", clients=2)
    cases.ends("a client that never does", offline, "undecided", "no operation reached a server")
    cases.checks.that("linearizability" not in offline.out.partition("\nchecked: ")[2].partition("\n")[0],
                      "its history does not count as checked", offline.out)
    cases.ends("a client that reads from its memory", run("get"), "undecided", "a final read did not reach a server",
               "successful 'get' operations did not reach a server")
    cases.ends("only an own operation reaches the server", run("put", "get", mix={"put": 1, "get": 1, "ping": 1}),
               "undecided", "no write reached a server")
    cases.ends("only an own operation does not", run("ping", mix={"put": 1, "get": 1, "ping": 1}), "pass",
               "successful 'ping' operations did not reach a server")


def own_rules(cases):
    def listed(mix, *local):
        client = shortcuts(1, *local, operations=["ping"], rules=["any", "echo"], exercised_by={"echo": ["ping"]})
        cases.run("none", client, clients=1, rate="10 /s", mix=mix)
        run, = cases.folder.glob("results/runs/*/latest")
        checks = json.loads((run / "summary.json").read_text())["checks"]
        return {one["name"]: one["judged"] for one in checks if one["name"] in client["rules"]}

    both = {"put": 1, "ping": 1}
    cases.checks.equal(listed(both), {"any": True, "echo": True}, "own rules are checked by their operations")
    cases.checks.equal(listed({"put": 1}), {"any": True}, "a rule on an unused operation is not listed")
    cases.checks.equal(listed(both, "ping"), {"any": True, "echo": False}, "its operation must reach a server")
    cases.checks.equal(listed(both, "ping", "put"), {"any": False, "echo": False}, "so must any operation")
    cases.ends("the rule must exist", cases.run("none", shortcuts(1, exercised_by={"echo": ["get"]})), 65, "echo")


def missing_evidence(cases):
    http = {"http": HTTP}
    cases.ends("final reads fail", cases.run("dies", http), "violated", "recovery: the final get", "no leader")
    cases.ends("a shrunk file may expect that", cases.run("dies", http, expect={"violates": "recovery"}), "pass")
    cases.ends("a template without 'absent' raises no alarm",
               cases.run("none", {"http": {**HTTP, "get": {"path": "/{key}"}}}, keys=1, mix={"delete": 1}),
               "undecided", 'add "absent": 404')
    cases.ends("no pass without that rule", cases.run("dies", http, expect={"ignore": ["recovery"]}), "undecided")
    cases.ends("writes do not recover", cases.run("freezes", http), "violated", "recovery: the final put")
    cases.ends("the load stalls", cases.run("stalls", http, expect={"recovers_within": "500 ms"}), "violated",
               "recovery: no operation succeeded")
    cases.ends("without a deadline, that is a warning", cases.run("stalls", http, backoff="10 ms"), "pass",
               "warning: no operation succeeded for", "although no fault was in effect")
    cases.ends("so is a stall until the end of the workload", cases.run("fades", http), "pass",
               "warning: no operation succeeded for", "until the end of the workload")
    cases.ends("too little succeeds", cases.run("rarely", {**http, "min_success": "30%"}), "undecided", "too few")
    cases.ends("only the leader reads", cases.run("leads", {**http, "final_reads": "any"}, nodes=2), "pass")
    cases.ends("a wrong path is not the server's fault",
               cases.run("none", {"http": {**HTTP, "get": {**GET, "value": "$.typo"}}}), "undecided", "lacks $.typo")
    cases.ends("a verb needs a template", cases.run("none", http, mix={"add": 1}), 65, "no such template")


def programs(cases):
    few = {"clients": 1, "rate": "10 /s"}
    for habit in ("times_out", "waits", "repeats"):
        cases.ends(f"a client that {habit} raises no false alarm", cases.run("late", careless(habit), **few), "pass")
    cases.ends("without restarts, it does", cases.run("late", careless("times_out", restart="timeout"), **few),
               "violated")
    cases.ends("a get needs a value", cases.run("none", careless("terse"), **few), 65, "without 'value'")
    own = careless("waits", operations=["count"], rules=["too many"])
    cases.ends("own rules remember across restarts", cases.run("none", own, mix={"count": 1}, operations=4, **few),
               "violated", "too many: c1 reports", "4 calls")
    ignored = cases.program.run("fuzz", "case.json", "--ignore", "too many", "--seeds", "1..1", "--twice", 0,
                                "--shrink-seconds", 0, cwd=cases.folder)
    cases.checks.that(ignored.code != 64 and "ignored: too many" in ignored.out and "c1 reports" not in ignored.out,
                      "a campaign can ignore an own rule", ignored.out + ignored.err)


def models(cases):
    def agrees(what, answer, verdict, *texts):
        cases.ends(what, answer, verdict, *texts)
        run, = cases.folder.glob("results/runs/*/latest")
        cases.checks.equal(cases.program.run("lin", run).code, answer.code, f"lin agrees: {what}")

    http, weak = {"http": HTTP}, {"consistency": "sequential,causal,convergence", "strict": True}
    agrees("weak models", cases.run("none", http, nodes=2, expect=weak), "pass", "sequential consistency",
           "convergence")
    agrees("weak models of sets", cases.run("none", {"http": SETS}, expect=weak), "pass", "causal consistency")
    agrees("a stale read in a session", cases.run("stale", http, expect=weak), "violated", "causal consistency: ")
    agrees("final reads belong to no session",
           cases.run("lags", {**http, "routing": "fixed"}, nodes=2, clients=1, patience="9 s",
                     expect={"consistency": "causal,convergence"}), "pass")
    agrees("divergence", cases.run("diverges", http, nodes=2, expect={"consistency": "convergence"}), "violated",
           "convergence: the final reads disagree")
    queued = [{"at": "1 s", "client": "c1", "put": {"x": "1"}}, {"at": "1 s", "client": "c1", "get": "x"}]
    agrees("a queued read follows the write", cases.run("stale", http, script=queued, operations=0), "violated")
    cases.ends("a model must apply", cases.run("none", http, mix=ALL, expect={"consistency": "serializable"}), 65,
               "choose one of linearizable, sequential")
    load = {"mix": {"transact": 1}, "rate": "300 /s", "operations": 30}
    careful, reckless = ({"command": ["python3", "-S", str(HERE / "clients_transactions.py"), isolation]}
                         for isolation in ("versions", "none"))
    agrees("transactions", cases.run("none", careful, expect={"strict": True}, **load), "pass", "isolation")
    agrees("transactions without isolation", cases.run("none", reckless, **load), "violated", "isolation: ")
    agrees("they read only what is committed",
           cases.run("none", reckless, expect={"consistency": "read-committed", "ignore": ["lost write"]}, **load),
           "pass")
    cases.ends("steps are validated",
               cases.run("none", careful, script=[{"at": "1 s", "client": "c1", "transact": {"x": "put x"}}]), 65,
               "is no transaction")


def main():
    with tempfile.TemporaryDirectory() as folder:
        cases = Cases(program_from_arguments(__doc__), pathlib.Path(folder))
        for group in (templates, wrong_histories, values_of_reads, disagreement, contact, own_rules,
                      missing_evidence, programs, models):
            group(cases)
        return cases.checks.finish()


if __name__ == "__main__":
    sys.exit(main())
