"""Every consumer of a run reports every kind of check as judged or not judged. Stalls are noticed."""

import json
import subprocess
import sys
import unittest
from xml.etree import ElementTree

from project import PROGRAM, ROOT, Project

# With `idle`, only the invariants have anything to judge: nobody decides, and the workload has no reads.
EVERY_KIND = """
@dataclass
class Settings:
    idle: bool = False

@dataclass
class Decided:
    value: int

@dataclass
class Chosen:
    value: int

class Node(ByzantineMachine):
    config: Settings
    service = KeyValueStore(Get, Put, deduplicates=True)
    checks = [ConsensusCheck(Chosen, liveness=True)]
    byzantine = Byzantine(decision="decided", proposal="", progress="once")
    fuzzing = Fuzzing(faults=["delay"], min_nodes=1, max_nodes=1, recovers_within=seconds(1))

    def start(self) -> None:
        self.store: dict[str, str] = {}
        self.replies: dict = {}
        if not self.config.idle:
            self.notify(Decided(1))
            self.notify(Chosen(1))

    @on_request
    def serve(self, operation: Get | Put) -> None:
        identity = operation.client, operation.serial
        if identity not in self.replies:
            self.replies[identity] = operation.apply(self.store)
        self.reply(self.request_id, self.replies[identity])

    @on_message
    def ping(self, sender: NodeId, message: Ping) -> None:
        pass

@invariant
def safe(cluster):
    return True

@eventually
def live(cluster):
    return True
"""
UNJUDGED = {"live", "consensus liveness", "consensus agreement", "linearizability", "agreement", "progress"}
IDLE = {"nodes": 1, "config": {"idle": True}, "network": {"bandwidth": "1 Mbps"},
        "workload": {"clients": 2, "mix": {"put": 1}, "think": "20 ms"},
        "expect": {"figures": {"operations_ok": "> 0"}}}
BUSY = {"nodes": 1, "duration": "1.5 s", "workload": {"clients": 1, "think": "10 ms", "stop": "600 ms"},
        "calm": {"progress_within": "500 ms", "stop": False},
        "expect": {"recovers_within": "500 ms", "figures": {"operations_ok": "> 0"}}}


def unjudged(checks):
    return {check["name"] for check in checks if not check["judged"]}


class Consumers(Project):
    def setUp(self):
        super().setUp()
        self.protocol(EVERY_KIND)
        self.scenario(**IDLE)

    def assert_reported(self, text, names=UNJUDGED):
        lines = [line.strip() for line in text.splitlines()]
        self.assertTrue(any(line.startswith("checked") and "safe" in line for line in lines), text)
        for name in names:
            self.assertRegex(text, rf"warning: .+, so (.+, )?'?{name}'?(, .+)? (was|were) not checked; \w")

    def assert_listed(self, checks, names=UNJUDGED):
        self.assertLessEqual(names, unjudged(checks))
        self.assertIn("safe", {check["name"] for check in checks} - unjudged(checks))
        self.assertTrue(all(check["reason"] and check["remedy"] for check in checks if not check["judged"]))

    def python(self, *words, code=0):
        done = subprocess.run([sys.executable, "-B", *words], cwd=self.folder, capture_output=True, text=True,
                              env=self.environment | {"PYTHONPATH": str(ROOT), "LOCKSTEP_PROGRAM": PROGRAM})
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done

    def test_run_and_report(self):
        self.assert_reported(self.lockstep("run", "s.json"))
        summary = json.loads(self.lockstep("run", "s.json", "--json"))
        self.assert_listed(summary["checks"])
        page = (self.folder / summary["path"] / "report.html").read_text()
        data = json.loads(page.split('type="application/json">')[1].split("</script>")[0])
        self.assertEqual(data["summary"]["checks"], summary["checks"])
        self.assertIn("never judged", self.lockstep("run", "s.json", "--strict", code=2))
        self.assertIn("never judged", self.lockstep("run", "s.json", "--set", "expect.strict=true", code=2))

    def test_a_run_that_judges_everything_passes_in_strict_mode(self):
        summary = json.loads(self.simulate("--json", "--strict", "--twice", **BUSY))
        self.assertEqual(summary["reasons"], [])
        self.assertLessEqual(UNJUDGED | {"safe", "recovery", "expect.figures"},
                             {check["name"] for check in summary["checks"] if check["judged"]})

    def test_strict_mode_accepts_a_check_that_is_switched_off(self):
        keys = BUSY | {"workload": BUSY["workload"] | {"mix": {"put": 1}}}
        self.simulate("--strict", **keys, code=2)
        self.assertIn("not checked: linearizability (expect.linearizable)",
                      self.simulate("--strict", "--set", "expect.linearizable=false", **keys))

    def test_real_nodes(self):
        self.assert_reported(self.lockstep("run", "s.json", "--on", "processes"))
        self.assertIn("never judged", self.lockstep("run", "s.json", "--on", "processes", "--strict", code=2))

    def test_sweep(self):
        self.scenario(**IDLE, sweep={"repeat": 3})
        self.assert_reported(self.lockstep("sweep", "s.json"))
        self.assert_reported(self.lockstep("sweep", "s.json", "--status"))
        self.assert_reported(self.lockstep("sweep", "s.json", "--shard", "1/2"))
        self.assert_listed(json.loads(self.lockstep("sweep", "s.json", "--status", "--json"))["checks"])
        self.assertIn("undecided: strict mode", self.lockstep("sweep", "s.json", "--strict", code=2))

    def test_a_strict_sweep_needs_each_check_in_some_run(self):
        self.scenario(**BUSY, sweep={"workload.mix": [{"put": 1}, {"put": 1, "get": 1}]})
        self.assertIn("warning: in 1 of 2 runs, no read succeeded", self.lockstep("sweep", "s.json", "--strict"))

    def test_saturate(self):
        words = "-m", "plots", "saturate", "s.json", "--repeat", "1", "--to", "2"
        self.assert_reported(self.python(*words, code=2).stdout)
        self.assertIn("never judged", self.python(*words, "--strict", "--out", "strict", code=2).stdout)

    def test_fuzz_and_junit(self):
        words = "fuzz", "p.py", "--seeds", "1..12", "--set", "network.latency=20 ms"  # above the declared latency
        names = {"live", "consensus liveness", "progress"}
        self.assert_reported(self.lockstep(*words, "--junit", "r.xml"), names)
        skipped = {case.get("name"): case[0].get("message")
                   for case in ElementTree.parse(self.folder / "r.xml").iter("testcase") if case[0].tag == "skipped"}
        self.assertEqual(set(skipped), names)
        self.assertIn("fuzzing declaration", skipped["live"])
        self.assert_listed(json.loads(self.lockstep(*words, "--strict", "--json", code=2))["checks"], names)
        self.lockstep(*words, "--strict", "--budget", "none", "--ignore", "traitors")
        self.assert_reported(self.lockstep(*words, "--set", "config.idle=true", "--set", 'workload.mix={"put": 1}',
                                           code=2))
        self.assertNotIn("warning", self.lockstep("fuzz", "p.py", "--seeds", "1..30", "--strict",
                                                  "--ignore", "traitors"))

    def test_explore(self):
        self.scenario(nodes=1, config={"idle": True}, explore={"proposals": 1})
        self.assert_reported(self.lockstep("explore", "s.json", code=2), UNJUDGED - {"progress"})
        self.scenario(nodes=1, explore={"proposals": 4, "check_end": True})
        summary = json.loads(self.lockstep("explore", "s.json", "--json"))
        self.assertEqual(unjudged(summary["checks"]), set())
        self.scenario(nodes=1, explore={"proposals": 4})
        self.assertIn("never judged", self.lockstep("explore", "s.json", "--strict", code=2))

    def test_python_calls(self):
        for call in ("run('s.json', strict=True)", "sweep('s.json', {'repeat': 2}, strict=True)",
                     "fuzz('p.py', seeds='1..5', strict=True)", "explore('s.json', strict=True)"):
            done = self.python("-c", f"from plots import lockstep; result = lockstep.{call}\n"
                                     "print(getattr(result, 'verdict', None) or result.manifest['verdict'])\n"
                                     "print([check.judged for check in result.checks if check.name == 'live'])")
            self.assertEqual(done.stdout, "undecided\n[False]\n")
            self.assertRegex(done.stderr, "warning: .* live.* not checked")

    def test_built_in_protocols(self):
        def summary(**keys):
            return json.loads(self.simulate("--json", duration="5 s", **keys))["checks"]

        self.assertEqual(unjudged(summary(protocol="bully")),
                         {"one coordinator", "highest coordinator", "everyone knows"})
        self.assertEqual(unjudged(summary(protocol="bully", expect={"recovers_within": "2 s"})), set())
        self.assertEqual(unjudged(summary(protocol="raft")), set())
        self.assertEqual(unjudged(summary(protocol="raft", workload={"clients": 1, "mix": {"get": 1}})),
                         {"linearizability"})
        slow = [{"at": "1 s", "slow_disk": {"who": "n1", "latency": "1 ms"}}]
        self.assertEqual(unjudged(summary(protocol="raft", faults=slow,
                                          expect={"recovers_within": "1 s", "steady": True})),
                         {"steady leader", "follower left behind"})
        steady = {"protocol": "raft", "expect": {"recovers_within": "1 s", "steady": True}}
        self.assertEqual([(check["name"], check["remedy"]) for check in summary(**steady) if not check["judged"]],
                         [("follower left behind", "add a workload")])
        self.assertEqual(unjudged(summary(**steady, workload={"clients": 1})), set())


STALLING = """
@dataclass
class Settings:
    requests: int = 1_000_000
    writes: int = 1_000_000

class Store(Machine):
    config: Settings
    service = KeyValueStore(Get, Put)
    fuzzing = Fuzzing(faults=["delay"], min_nodes=1, max_nodes=1, recovers_within=seconds(1))

    def start(self) -> None:
        self.store: dict[str, str] = {}
        self.requests = self.writes = 0

    @on_request
    def serve(self, operation: Get | Put) -> None:
        self.requests += 1
        self.writes += isinstance(operation, Put)
        if self.requests <= self.config.requests and (isinstance(operation, Get) or self.writes <= self.config.writes):
            self.reply(self.request_id, operation.apply(self.store))
"""


class BuiltInRules(Project):
    """A built-in checker that leaves a rule out does not list the rule as judged."""

    def listed(self, protocol, **keys):
        self.scenario(**{"protocol": protocol, "nodes": 3, "duration": "3 s", "network": {"latency": "1 ms"}, **keys})
        done = subprocess.run([PROGRAM, "run", "s.json", "--json", "--no-write", "--fabric", "loop"],
                              cwd=self.folder, capture_output=True, text=True)
        self.assertIn(done.returncode, (0, 2), done.stdout + done.stderr)
        return {check["name"]: check["judged"] for check in json.loads(done.stdout)["checks"]}

    def test_leases_need_true_clocks(self):
        jump = [{"at": "1 s", "clock": {"who": "n1", "jump": "1 ms"}}]
        leases = {"reads": "lease", "members": 3}
        for protocol in "raft", "store", "raft_and_flood":
            self.assertNotIn("stale lease", self.listed(protocol))
        self.assertTrue(self.listed("raft", config=leases)["stale lease"])
        self.assertFalse(self.listed("raft", config=leases, faults=jump)["stale lease"])
        locks = {"clients": 2, "think": "100 ms", "mix": {"lock": 1}}
        self.assertTrue(self.listed("store", workload=locks)["lease time lost"])
        self.assertFalse(self.listed("store", workload=locks, faults=jump)["lease time lost"])
        crash = [{"at": "500 ms", "crash": "coordinator"}]
        election = {"nodes": 4, "config": {"profile": "lan"}}
        self.assertTrue(self.listed("advanced_bully", **election, faults=crash)["leases overlap"])
        self.assertFalse(self.listed("advanced_bully", **election, faults=crash + jump)["leases overlap"])

    def test_progress_needs_requests_during_a_lasting_fault(self):
        full = {"at": "1 s", "full_disk": "n1"}
        load = {"every": "1 s", "from": "1 s", "act": "all"}
        self.assertNotIn("no progress", self.listed("advanced_bully"))
        self.assertFalse(self.listed("advanced_bully", faults=[full])["no progress"])
        self.assertFalse(self.listed("advanced_bully", faults=[full, load])["no progress"])
        self.assertTrue(self.listed("advanced_bully", faults=[full, load], nodes=5, duration="200 s")["no progress"])
        self.assertFalse(self.listed("one_leader", faults=[full])["no progress"])

    def test_logs_must_have_been_compared(self):
        keys = {"workload": {"clients": 1, "think": "200 ms"}, "duration": "20 s"}
        self.assertFalse(self.listed("lamport", faults=[{"at": "9 s", "crash": "n1"}], **keys)["message lost"])
        self.assertTrue(self.listed("lamport", workload={"clients": 1, "operations": 5},
                                    duration="5 s")["message lost"])
        self.assertTrue(self.listed("lamport", expect={"recovers_within": "2 s"}, **keys)["message lost"])

    def test_the_reach_of_a_query_needs_an_undisturbed_network(self):
        setup = {"files": [{"name": "a", "size": "1 KiB", "on": ["n3"]}],
                 "orders": [{"at": "1 s", "node": "n1", "search": "a"}]}
        self.assertTrue(self.listed("flood", setup=setup)["reach"])
        self.assertNotIn("fetch stalled", self.listed("flood", setup=setup))
        self.assertFalse(self.listed("flood", setup=setup, faults=[{"at": "2 s", "crash": "n2"}])["reach"])
        self.assertFalse(self.listed("flood", setup=setup, duration="1001 ms")["search unanswered"])


class Stalls(Project):
    def setUp(self):
        super().setUp()
        self.protocol(STALLING)

    def stall(self, code=0, deadline=True, **keys):
        return self.simulate(nodes=1, duration="10 s", workload={"clients": 3, "think": "100 ms"}, code=code,
                             expect={"recovers_within": "1 s"} if deadline else {}, **keys)

    def test_a_service_must_keep_working(self):
        self.assertNotIn("warning", self.stall())
        self.assertIn("recovery: no operation succeeded for", self.stall(config={"requests": 9}, code=1))
        self.assertIn("recovery: no 'put' succeeded for", self.stall(config={"writes": 2}, code=1))

    def test_without_a_deadline_a_stall_is_a_warning(self):
        self.assertNotIn("warning", self.stall(deadline=False))
        self.assertIn("set expect.recovers_within", self.stall(config={"requests": 9}, deadline=False))
        self.assertIn("warning: no 'put' succeeded", self.stall(config={"writes": 2}, deadline=False))

    def test_reads_alone_are_no_evidence(self):
        self.stall(config={"writes": 0}, code=2)
        self.assertIn("no write succeeded", self.stall(config={"writes": 0}, deadline=False, code=2))

    def test_only_a_severe_fault_excuses_a_silent_service(self):
        for bandwidth, code in ("500 kbps", 2), ("1 kbps", 0):
            self.stall(config={"requests": 0}, deadline=False, code=code,
                       faults=[{"at": "0 s", "throttle": {"who": "n1", "bandwidth": bandwidth}}])

    def test_the_fuzzer_finds_a_store_that_only_reads(self):
        words = "fuzz", "p.py", "--seeds", "1..40", "--stop-at", "1", "--no-write"
        self.assertIn("recovery: no 'put' succeeded", self.lockstep(*words, "--set", "config.writes=2", code=1))
        self.lockstep(*words)


if __name__ == "__main__":
    unittest.main()
