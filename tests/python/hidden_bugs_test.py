"""Weak checks and kind disks hide no bug, and correct protocols pass: hidden_bugs_test.py PROGRAM"""

import unittest

from project import Project

VOTERS = """
@dataclass
class Vote: value: int
@dataclass
class Chosen: value: int
@dataclass
class Snapshot: voted: bool
@dataclass
class Config:
    snapshot_has_vote: bool = False
class Voter(Machine):
    config: Config
    def __init__(self): self.voted, self.votes = False, {}
    @on_request
    def propose(self, request: Ping):
        for node in self.nodes: self.send(node, request)
    @on_message
    def consider(self, sender, message: Ping):
        if not self.voted:
            self.voted = True
            self.persist(Vote(message.value))
            self.send_when_durable(sender, Vote(message.value))
    @on_message
    def count(self, sender, message: Vote):
        self.votes.setdefault(message.value, set()).add(sender)
        if 2 * len(self.votes[message.value]) > len(self.nodes): self.notify(Chosen(message.value))
    def persisted(self, upto):
        if upto == 1: self.persist(Snapshot(self.config.snapshot_has_vote))
        else: self.discard_records(upto)
    @on_record
    def restore_vote(self, record: Vote): self.voted = True
    @on_record
    def restore_snapshot(self, record: Snapshot): self.voted = self.voted or record.voted
@invariant
def agreement(cluster): assert len({notice.value.value for notice in cluster.notices(Chosen)}) <= 1
"""
TWO_PROPOSALS = [{"at": "10 ms", "ping": {"who": "n1", "value": 1}}, {"at": "20 ms", "ping": {"who": "n2", "value": 2}}]

# Each node logs its own ID first, so the logs differ.
LOGS = """
import collections
from lockstep import monitor
@dataclass(frozen=True)
class Logged: value: int
@dataclass
class Unused: pass
class Node(Machine):
    fuzzing = Fuzzing(faults=["delay"], min_nodes=2, max_nodes=3)
    def __init__(self): self.log, self.counts, self.cache, self.cursor = [], collections.defaultdict(int), None, 0
    def start(self):
        self.log.append(self.id)
        self.notify(Logged(self.id))
        self.send_to_peers(Ping(self.id))
    @on_message
    def ping(self, sender, message: Ping):
        self.log.append(message.value)
        self.cache = None
    def total(self):
        if self.cache is None: self.cache = sum(self.log)
        return self.cache
"""
SAME_ORDER = """
@invariant
def same_order(cluster):
    return len({tuple(node.log) for node in cluster if len(node.log) == cluster.size}) <= 1
"""
SORTS = "\n    for node in cluster: node.log.sort()\n"

STORE = """
from lockstep.services import *
class Node(Machine):
    service = KeyValueStore(Get, Put, Cas)
    fuzzing = Fuzzing(faults=["partition"], timescale=ms(100), recovers_within=seconds(3), min_nodes=2, max_nodes=3)
    def __init__(self): self.store = {}
    @on_request
    def serve(self, operation: Get | Put | Cas):
        if self.id != 1: return Redirect(1)
        if not (%s): return operation.apply(self.store)
"""
MISMATCH = "isinstance(operation, Cas) and self.store.get(operation.key) != operation.expected"


class DiscardedRecords(Project):
    def setUp(self):
        super().setUp()
        self.protocol(VOTERS)

    def test_a_campaign_finds_a_snapshot_that_lacks_the_vote(self):
        campaign = ["fuzz", "p.py", "--seeds", "1..500", "--stop-at", "1", "--no-write"]
        self.assertIn("agreement", self.lockstep(*campaign, code=1))
        self.lockstep(*campaign, "--set", "config.snapshot_has_vote=true")

    def test_a_search_deletes_them_and_its_schedule_replays(self):
        self.scenario(faults=TWO_PROPOSALS, explore={"crashes": 1, "syncs": "immediate"})
        self.assertIn("restarted without its oldest record", self.lockstep("explore", "s.json", code=1))
        saved, = self.folder.glob("results/**/*.json")
        self.assertIn("agreement", self.lockstep("run", saved, "--no-write", code=1))
        self.assertIn("complete", self.lockstep("explore", "s.json", "--set", "config.snapshot_has_vote=true"))


class ChangingChecks(Project):
    def test_no_kind_of_check_hides_a_violation(self):
        at_end = SAME_ORDER.replace("@invariant", "@at_end")
        monitor = "@monitor\nclass Tidy:\n    def observe(self, step): step.machine.log.sort()\n"
        kinds = ("invariant", "eventually", "sometimes", "metric")
        for native in ("on", "off"):
            if native == "off":
                self.environment["LOCKSTEP_NATIVE"] = "off"
            for check in (*(f"@{kind}\ndef tidy(cluster):{SORTS}" for kind in kinds), monitor):
                with self.subTest(check=check, native=native):
                    self.protocol(LOGS + check + at_end)
                    self.assertIn("'tidy' changes the field 'log' of a node, which hides a violation of same order",
                                  self.simulate(code=1, expect={"recovers_within": "100 ms"}))

    def test_a_check_does_not_hide_its_own_violation(self):
        self.protocol(LOGS + "@invariant\ndef pairs(cluster):\n    for node in cluster:\n"
                      "        assert len(node.log) < 3\n        del node.log[1:]\n")
        self.assertIn("which hides a violation of pairs", self.simulate(code=1))

    def test_the_notices_are_guarded_too(self):
        self.protocol(LOGS + "@invariant\ndef drains(cluster):\n"
                      "    while notices := cluster.notices(Logged): notices.pop()\n"
                      "@at_end\ndef few(cluster): return len(cluster.notices(Logged)) < 2\n")
        self.assertIn("the check 'drains' changes the notices", self.simulate(code=1))

    def test_campaigns_and_searches(self):
        self.protocol(LOGS + "@invariant\ndef tidy(cluster):" + SORTS + SAME_ORDER)
        self.assertIn("hides a violation of same order",
                      self.lockstep("fuzz", "p.py", "--seeds", "2..20", "--stop-at", "1", code=1))
        self.scenario()
        self.assertIn("same order", self.lockstep("explore", "s.json", code=1))

    def test_defaults_caches_and_own_memory_are_no_mistake(self):
        self.protocol(LOGS + """
@invariant
def reads(cluster):
    for node in cluster:
        assert node.counts[7] == node.counts.setdefault(8, 0) and node.total() >= getattr(node, "last_total", 0)
        node.last_total = node.total()
""")
        self.assertNotIn("changes", self.simulate("--strict"))
        self.assertNotIn("changes", self.lockstep("fuzz", "p.py", "--seeds", "1..70", "--strict"))
        self.assertNotIn("changes", self.lockstep("explore", "s.json"))

    def test_a_change_that_hides_nothing_is_a_warning(self):
        self.protocol(LOGS + "@invariant\ndef follows(cluster):\n"
                      "    for node in cluster: node.cursor = len(node.log)\n")
        self.assertIn("warning: the check 'follows' changes the field 'cursor' of a node", self.simulate("--strict"))


class WeakChecks(Project):
    def verdict_of(self, body, code, helpers=""):
        self.protocol(f"{LOGS}{helpers}\n@at_end\ndef weak(cluster):\n"
                      f"    logged = cluster.notices(Logged)\n    {body}\n")
        return self.simulate("--strict", code=code)

    def test_machines_and_ids_can_be_compared(self):
        self.verdict_of("node, other, _ = cluster\n"
                        "    assert 1 in cluster and 1 in cluster.honest and 1 in set(cluster.honest)\n"
                        "    assert node == 1 != other and node in {1} and node in cluster and 4 not in cluster\n"
                        "    assert node not in cluster.faulty and node != other and len(set(cluster)) == 3\n"
                        "    assert Logged(1) in logged and Logged(4) not in logged and len(set(logged)) == 3", 0)

    def test_a_dropped_conflict_is_a_violation(self):
        helper = "def find(cluster, all):\n    for one in all: return cluster.conflict('two values', one)"
        for body in ("if logged: cluster.conflict('two values', *logged)", "find(cluster, logged)",
                     "assert not logged or cluster.conflict('two values')"):
            self.assertIn("weak: two values", self.verdict_of(body, 1, helper))

    def test_a_conflict_that_is_kept_is_a_warning(self):
        self.assertIn("warning: the check 'weak' called conflict() and still held",
                      self.verdict_of("message = cluster.conflict('none'); assert logged, message", 0))

    def test_a_notice_that_nobody_emits_is_named(self):
        self.assertNotIn("no node emitted", self.verdict_of("assert logged", 0))
        self.protocol(LOGS + "@invariant\ndef weak(cluster): assert len(cluster.notices(Logged)) <= 3")
        self.assertNotIn("no node emitted", self.lockstep("explore", "s.json"))
        text = "no node emitted the notice 'Unused', which the check 'weak' reads"
        self.assertIn(text, self.verdict_of("assert not cluster.notices(Unused)", 0))
        self.protocol(LOGS + "@invariant\ndef weak(cluster): assert not cluster.notices(Unused)")
        self.assertIn(text, self.lockstep("explore", "s.json"))


class UnansweredOperations(Project):
    def serve(self, ignored, code=0, **keys):
        self.protocol(STORE % ignored)
        return self.simulate("--strict", code=code, duration="10 s", nodes=2,
                             workload={"clients": 3, "keys": 3, "think": "10 ms", "attempt_timeout": "100 ms"}, **keys)

    def test_a_run(self):
        deadline = {"expect": {"recovers_within": "3 s"}}
        self.assertNotIn("timed out", self.serve("False", **deadline))
        self.assertRegex(self.serve(MISMATCH, 1, **deadline), r"recovery: \d+ 'cas' operations timed out")
        self.assertRegex(self.serve(MISMATCH), r"warning: \d+ 'cas' operations timed out")
        self.assertIn("recovery: ", self.serve("operation.key == 'k3'", 1, **deadline))

    def test_a_campaign(self):
        campaign = ["fuzz", "p.py", "--seeds", "1..300", "--strict", "--no-write"]
        self.protocol(STORE % MISMATCH)
        self.assertIn("'cas with a mismatch'", self.lockstep(*campaign, code=2))
        self.protocol(STORE % "False")
        self.lockstep(*campaign)


if __name__ == "__main__":
    unittest.main()
