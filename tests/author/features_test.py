#!/usr/bin/env python3
"""Tries each feature with each kind of subject, and compares the answers with the table in docs/reference/subjects.md.

features_test.py FOLDER [--rewrite] [CLASS...]

Each class is a column. A cell is "yes" if the output shows that the feature took effect, and "no" if Lockstep gives a
reason that the class lists in `refusals`. Unsynced writes also get a "no" if they survive a crash. Any other answer
fails the test, also with --rewrite.
"""

import functools
import http.client
import json
import re
import shutil
import subprocess
import sys
import unittest

from common import PROGRAMS, ROOT, Case, add

sys.path += [str(ROOT / "tools"), str(ROOT / "tests/virtual_time")]

import host  # noqa: E402
from library import compile_adapter  # noqa: E402

PAGE = ROOT / "docs/reference/subjects.md"
OWN_SUBJECTS = ROOT / "tests/author/features"
TESTBED = ROOT / "property_tests/testbed/subjects"
REWRITES = "--rewrite" in sys.argv
REFUSED = (64, 65)  # the exit codes for a wrong command and a wrong scenario

CLUSTER = {"nodes": 3, "duration": "1 s", "workload": {"clients": 2, "keys": 2, "think": "50 ms"}}
CRASH = {"at": "600 ms", "crash": "n1", "for": "100 ms"}

FEATURES = {
    "`fuzz FILE`": lambda subject: subject.fuzzes(),
    "Dense runs": lambda subject: subject.uses("dense"),
    "Epochs": lambda subject: subject.uses("epochs"),
    "Feedback": lambda subject: subject.uses("feedback"),
    "Walks": lambda subject: subject.uses("walks"),
    "`fuzz.faults`": lambda subject: subject.keeps_to_listed_faults(),
    "Linearizability": lambda subject: subject.judges(subject.store, "linearizable", "linearizability"),
    "Weaker models": lambda subject: subject.judges(subject.store, "sequential", "sequential consistency"),
    "Choice of isolation level": lambda subject: subject.judges(subject.transactions, "read-committed", "isolation"),
    "Loss of unsynced writes": lambda subject: subject.loses_unsynced_writes(),
    "`explore`": lambda subject: subject.explores(),
    "`debug`": lambda subject: subject.debugs(),
    "Real nodes": lambda subject: subject.runs_on_real_nodes(),
}


def read_table():
    """Returns the page's cells by column and feature."""
    header, *rows = (line.split(" | ") for line in re.findall(r"^\| (.*) \|$", PAGE.read_text(), re.M))
    return {column: {row[0]: row[i] for row in rows} for i, column in enumerate(header) if i > 0}


def write_table(table):
    rows = [["Feature", *table], *([name, *(cells.get(name, "?") for cells in table.values())] for name in FEATURES)]
    lines = [f"| {' | '.join(row)} |\n" for row in rows]
    lines.insert(1, "|---" * len(rows[0]) + "|\n")
    PAGE.write_text(re.sub(r"(^\|.*\n)+", "".join(lines), PAGE.read_text(), flags=re.M))


class Refused(Exception):
    """Holds Lockstep's reason for not providing a feature."""


class Subject:
    """The trials of the features. Each returns its cell, or raises Refused."""

    column: str
    store: dict  # the scenario of a correct key-value store
    transactions: dict  # the scenario of a correct store with transactions
    refusals = {}  # by feature, a part of the reason
    search = {}  # what `explore` needs in addition to `store`
    seeds = 200  # feedback and walks begin after 128 seeds
    campaign_check = "linearizability"

    def test_column(self):
        cells = {}
        for feature in FEATURES:
            with self.subTest(feature):
                cells[feature] = self.cell(feature)
        if len(cells) < len(FEATURES):
            return  # the test has failed already
        if REWRITES:
            write_table(read_table() | {self.column: cells})
        self.maxDiff = None
        self.assertEqual(read_table().get(self.column), cells, f"if this is intended, update {PAGE} with --rewrite")

    def cell(self, feature):
        try:
            cell = FEATURES[feature](self)
        except Refused as reason:
            self.assertTrue(feature in self.refusals, f"unexpected refusal: {reason}")
            self.assertIn(self.refusals[feature], str(reason))
            return "no"
        self.assertFalse(feature in self.refusals, "the feature is not refused; remove it from `refusals`")
        return cell

    def lockstep(self, *words, code=0):
        done = subprocess.run([PROGRAMS / "lockstep", *words], cwd=self.folder, capture_output=True, text=True,
                              timeout=600)
        if done.returncode in REFUSED:
            raise Refused(done.stderr)
        self.assertIn(done.returncode, code if isinstance(code, tuple) else (code,), done.stdout + done.stderr)
        return done.stdout

    def answer(self, command, scenario, *flags):
        return json.loads(self.lockstep(command, self.write(scenario), "--json", *flags))

    def fuzz(self, scenario, seeds):
        return self.answer("fuzz", scenario, f"--seeds=1..{seeds}", "--jobs=1", "--twice=0", "--patience=60")

    def assert_judged(self, answer, check):
        self.assertIn(check, [one["name"] for one in answer["checks"] if one["judged"]], answer["checks"])

    @functools.cached_property
    def campaign(self):
        return self.fuzz(self.store, self.seeds)

    def fuzzes(self):
        self.assertEqual(self.campaign["runs"], self.seeds)
        self.assertTrue(self.campaign["coverage"]["struck"])
        self.assert_judged(self.campaign, self.campaign_check)
        return "yes"

    def uses(self, strategy):
        strategies = self.campaign["strategies"]
        if strategy in strategies["skipped"]:
            raise Refused(strategies["skipped"][strategy])
        self.assertGreater(strategies["used"][strategy], 0)
        return "yes"

    def keeps_to_listed_faults(self):
        campaign = self.fuzz(self.store | {"fuzz": {"faults": ["pause"]}}, min(self.seeds, 10))
        requests_and_repairs = {"get", "put", "cas", "append", "delete", "heal", "restart", "resume"}
        self.assertEqual({one["kind"] for one in campaign["coverage"]["struck"]} - requests_and_repairs, {"pause"})
        return "yes"

    def judges(self, scenario, model, check):
        self.assert_judged(self.summary(scenario | {"expect": {"consistency": model}}), check)
        return "yes"

    def loses_unsynced_writes(self, scenario=None, requests=()):
        faults = [{"at": "400 ms", "stall_disk": "n1", "for": "300 ms"}, *requests, CRASH]
        self.summary((scenario or self.store) | {"faults": faults, "expect": {"sometimes": ["records_lost"]}})
        return "yes"

    def explores(self):
        self.assertEqual(self.answer("explore", self.store | self.search, "--jobs=1")["verdict"], "complete")
        return "yes"

    def debugs(self):
        with subprocess.Popen([PROGRAMS / "lockstep", "debug", self.write(self.store)], cwd=self.folder, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as server:
            try:
                line = server.stdout.readline()
                address = re.match(r"Open http://(127\.0\.0\.1:\d+)/(\?token=\w+)", line)
                if not address:
                    line += server.communicate(timeout=600)[0]
                    self.assertIn(server.returncode, REFUSED, line)
                    raise Refused(line)
                connection = http.client.HTTPConnection(address[1], timeout=600)
                self.addCleanup(connection.close)
                connection.request("POST", f"/ask{address[2]}", json.dumps({"ask": "view", "position": 5}))
                response = connection.getresponse()
                view = response.read().decode()
            finally:
                server.terminate()
        self.assertEqual(response.status, 200, view)
        self.assertEqual(json.loads(view)["state"]["position"], 5)
        return "yes"

    def runs_on_real_nodes(self):
        self.run_until(lambda summary: summary["figures"]["operations_ok"] > 0, self.store, "--on=processes",
                       "--node=generic")
        return "yes"


class BuiltIn(Subject, Case):
    column = "Built-in"
    store = CLUSTER | {"protocol": "raft"}
    transactions = CLUSTER | {"protocol": "store", "workload": CLUSTER["workload"] | {"mix": {"transact": 1}}}
    search = {"nodes": 2, "explore": {"timers": {"election": 1}, "max_term": 1}}
    refusals = (dict.fromkeys(["Dense runs", "Epochs", "Feedback"], "does not describe its messages and records")
                | dict.fromkeys(["Weaker models", "Choice of isolation level"], "checks only 'linearizable'"))


class Cpp(Subject, Case):
    column = "C++"
    store = CLUSTER | {"protocol": "primary"}
    transactions = CLUSTER | {"protocol": "apart", "nodes": 1}
    ledger = {"protocol": "ledger", "duration": "1 s"}  # unlike those stores, it has messages and records
    campaign_check = "durability"

    @functools.cached_property
    def campaign(self):
        return self.fuzz(self.ledger, self.seeds)

    def loses_unsynced_writes(self):
        return super().loses_unsynced_writes(self.ledger, [add("500 ms", "n1", 42)])


class Python(Subject, Case):
    column = "Python"
    store = CLUSTER | {"protocol": "store.py"}
    transactions = CLUSTER | {"protocol": "transactions.py"}

    def setUp(self):
        super().setUp()
        for name in "store.py", "transactions.py":
            shutil.copy(TESTBED / name, self.folder)
        (self.folder / "variant.py").write_text(
            'FLAW, FAULTS, NEVER_FAIL = "none", ["partition", "pause", "crash", "restart"], []\n')


class Go(Subject, Case):
    column = "Go"
    store = CLUSTER | {"protocol": "./store"}
    transactions = CLUSTER | {"protocol": "./transactions"}

    def setUp(self):
        super().setUp()
        compile_adapter(OWN_SUBJECTS, self.folder / "store")
        shutil.copy(self.folder / "store", self.folder / "transactions")


class Library(Subject, Case):
    column = "Library"
    refusals = {"`explore`": "declares connections", "Real nodes": "only the simulator provides connections"}
    store = CLUSTER | {"protocol": "store.py"}
    transactions = CLUSTER | {"protocol": "transactions.py"}

    def setUp(self):
        super().setUp()
        for name in "store.py", "transactions.py":
            shutil.copy(OWN_SUBJECTS / "adapter.py", self.folder / name)

    def loses_unsynced_writes(self):
        faults = [{"at": "599 ms", "put": {"who": "n1", "key": "x", "value": "1"}}, CRASH,
                  {"at": "900 ms", "get": {"who": "n1", "key": "x"}}]
        summary = self.summary({"protocol": "store.py", "duration": "1 s", "faults": faults}, code=(0, 1))
        self.assert_judged(summary, "linearizability")
        return {(): "no", ("linearizability",): "yes"}[tuple(one["rule"] for one in summary["violations"])]


class Program(Subject):
    """An unmodified program, which runs under the supervisor."""

    seeds = 2
    refusals = dict.fromkeys(["Dense runs", "Epochs", "Feedback", "Walks"], "cannot see the steps") | {
        "`explore`": "a search cannot copy a process", "Real nodes": "run only in the simulator"}

    def setUp(self):
        if reason := host.obstacle():
            self.skipTest(reason)
        super().setUp()

    def loses_unsynced_writes(self):
        # At each start, the node prints whether its file has data, and then writes the file without a sync.
        log = self.output_around_a_crash("if [ -s file ]; then echo file=full; else echo file=empty; fi; echo x > file")
        return {("empty", "empty"): "yes", ("empty", "full"): "no"}[tuple(re.findall(r"file=(\w+)", log))]


def python(script, *arguments):
    return [sys.executable, "-S", str(ROOT / "tests" / script), *arguments]


def maelstrom(workload, bug="", wrapper=()):
    program, *arguments = *wrapper, *python("maelstrom/node.py", workload, bug)
    return {"protocol": "maelstrom", "nodes": 2, "duration": "1 s",
            "config": {"bin": program, "args": arguments, "workload": workload, "rate": "100 /s", "key_count": 1}}


class Maelstrom(Program, Case):
    column = "Maelstrom"
    store = maelstrom("lin-kv")
    transactions = maelstrom("txn-list-append")
    campaign_check = "the workload lin-kv"

    def judges(self, scenario, model, check):
        """The list of checks names no model, so one program must satisfy just this model, and a worse one must not."""
        enough, too_weak, rule = {"linearizable": ("lin-kv", "seq-kv", check),
                                  "sequential": ("seq-kv", "lww-kv", check),
                                  "read-committed": ("seq-kv", "deny", "aborted read")}[model]
        workload = scenario["config"]["workload"]
        self.assertIn(f"{rule}: ", self.violation(maelstrom(workload, too_weak) | {"expect": {"consistency": model}}))
        return super().judges(maelstrom(workload, enough), model, f"the workload {workload}")

    def output_around_a_crash(self, commands):
        log = self.folder / "log"
        shell = ["/bin/sh", "-c", f'({commands}) >> "$0"; exec "$@"', str(log)]
        self.summary(maelstrom("lin-kv", wrapper=shell) | {"nodes": 1, "faults": [CRASH]})
        return log.read_text()


def server(client, **workload):
    return CLUSTER | {
        "protocol": "programs", "nodes": 1, "workload": CLUSTER["workload"] | workload,
        "config": {"command": python("programs/clients_store.py", "n1", "none"), "ports": 8000, "client": client},
        "fuzz": {"faults": ["clock", "delay"]}}  # the server has no files


class Server(Program, Case):
    column = "Server"
    store = server({"http": {"put": {"path": "/{key}", "body": "{value}"}, "get": {"path": "/{key}", "absent": 404}}})
    transactions = server({"command": python("programs/clients_transactions.py", "versions")}, mix={"transact": 1})
    refusals = Program.refusals | {"`debug`": "cannot step through servers"}

    def output_around_a_crash(self, commands):
        config = {"command": ["/bin/sh", "-c", f"{commands}; exec sleep 60"], "ready": "file="}
        run = self.summary({"protocol": "programs", "nodes": 1, "duration": "1 s", "config": config, "faults": [CRASH]})
        return (run["path"] / "node-logs/n1.log").read_text()


if __name__ == "__main__":
    classes = [word for word in sys.argv[2:] if word != "--rewrite"]
    result = unittest.main(argv=sys.argv[:1] + classes, exit=False).result
    for test, why in result.skipped:
        print(f"skipped: the column {test.column}: {why}")
    sys.exit(1 if not result.wasSuccessful() else host.SKIPPED if result.skipped else 0)
