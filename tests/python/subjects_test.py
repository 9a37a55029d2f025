"""Every subject gets one fault model and all strategies that apply: subjects_test.py PROGRAM [CLASS...]"""

import json
import sys
import unittest

from project import ROOT, Project

sys.path.append(str(ROOT / "tools"))
from mutants import apply_patch  # noqa: E402

EXAMPLES = ROOT / "docs/examples"

# The node itself notices each kind of fault that `config.forbids` names.
WITNESS = """
    @dataclass
    class Config:
        forbids: str = ""

    class Witness(Machine):
        config: Config
        fuzzing = Fuzzing(timescale=ms(20), min_nodes=2, max_nodes=3)

        def start(self):
            self.sent, self.heard = 0, {}
            self.notify(Ping())
            self.set_timer("tick", ms(10))

        @on_timer
        def tick(self):
            self.sent += 1
            self.send_to_peers(Ping(self.sent))
            if self.sent < 4:
                self.set_timer("tick", ms(10))

        @on_message
        def ping(self, sender: NodeId, message: Ping):
            assert "gaps" not in self.config.forbids or message.value == self.heard.get(sender, 0) + 1
            self.heard[sender] = message.value

    @invariant
    def one_start(cluster):
        starts = [notice.node for notice in cluster.notices(Ping)]
        return all(starts.count(node.id) < 2 for node in cluster if f"restart{int(node.id)}" in node.config.forbids)
    """

GOSSIP = """#!/usr/bin/python3 -S
import json, os, select, sys, time
me, peers, elements, unread, due = None, [], set(), b"", time.monotonic() + 1

def send(to, **body):
    print(json.dumps({"src": me, "dest": to, "body": body}), flush=True)

while True:
    if select.select([0], [], [], max(0, due - time.monotonic()))[0]:
        *lines, unread = (unread + os.read(0, 65536)).split(b"\\n")
        for message in map(json.loads, lines):
            body = message["body"]
            if body["type"] == "init":
                me, peers = body["node_id"], [one for one in body["node_ids"] if one != body["node_id"]]
            elements.update(body.get("elements", []))
            if body["type"] == "add":
                elements.add(body["element"])
                for peer in peers:
                    send(peer, type="state", elements=[body["element"]])
            if "msg_id" in body:
                reply = {"value": sorted(elements)} if body["type"] == "read" else {}
                send(message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **reply)
    if time.monotonic() >= due:
        due += 2
        for peer in peers * ("once" not in sys.argv):
            send(peer, type="state", elements=sorted(elements))
"""


def struck(campaign):
    return {one["kind"] for one in campaign["coverage"]["struck"]} - {"heal", "restart", "resume"}


def runs_of(campaign):
    return [campaign[key] for key in ("judged", "coverage", "simulated_seconds", "strategies")]


class Subjects(Project):
    def setUp(self):
        super().setUp()
        self.protocol(WITNESS)

    def fuzz(self, subject, seeds, *words, code=0):
        flags = [word if word.startswith("--") else f"--set={word}" for word in words]
        output = self.lockstep("fuzz", subject, f"--seeds=1..{seeds}", "--json", "--stop-at=1", *flags, code=code)
        return output if code >= 64 else json.loads(output)


class Settings(Subjects):
    def test_a_value_in_force_changes_nothing(self):
        same = "expect.strict=true", "disk.lies=false", "ties=planned", "fuzz.targets=all", "limits={}"
        for subject, more in ("p.py", ['config.forbids=""']), ("bully", []):
            plain = self.fuzz(subject, 150)
            self.assertIn("walks", plain["strategies"]["used"])
            self.assertEqual(runs_of(self.fuzz(subject, 150, *same, *more)), runs_of(plain))

    def test_the_declared_model_changes_no_walk(self):
        plain, named = (self.fuzz(EXAMPLES / "causal_store.py", 10, "--walks", *more)
                        for more in ([], ["expect.consistency=causal"]))
        self.assertEqual(runs_of(named), runs_of(plain))

    def test_a_skipped_strategy_has_its_reason(self):
        self.assertIn("'duration'", self.fuzz("p.py", 5, "duration=60 s")["strategies"]["skipped"]["walks"])
        printed = self.lockstep("fuzz", "bully", "--seeds=1..5", "--verbose")
        self.assertIn("strategies used: broad 5\n", printed)
        self.assertIn("strategies skipped: dense, epochs, feedback (the protocol does not describe", printed)


class Files(Subjects):
    def test_a_file_that_only_names_a_protocol_is_that_protocol(self):
        for protocol in "p.py", "bully":
            self.write("s.json", json.dumps({"format": 1, "title": "t", "protocol": protocol}))
            self.assertEqual(runs_of(self.fuzz("s.json", 40)), runs_of(self.fuzz(protocol, 40)))

    def test_guided_runs_keep_the_cluster_of_a_file(self):
        self.protocol(WITNESS + """
    @invariant
    def as_written(cluster):
        return all(len(node.peers) == 2 and node.config.forbids == "nothing" for node in cluster)
    """)
        self.scenario(config={"forbids": "nothing"})
        self.assertEqual(self.fuzz("s.json", 200)["strategies"]["skipped"], {})
        self.assertEqual(self.fuzz("p.py", 5, "--from=s.json")["strategies"]["used"], {"variations": 5})

    def test_a_file_that_fits_no_guided_run_gets_variations(self):
        self.scenario(nodes=5)
        strategies = self.fuzz("s.json", 5)["strategies"]
        self.assertEqual(strategies["used"], {"variations": 5})
        self.assertIn("max_nodes", strategies["skipped"]["dense"])

    def test_a_file_of_a_built_in_protocol_can_be_walked(self):
        self.scenario(protocol="raft", nodes=9, ties="reversed", workload={"clients": 1, "think": "50 ms"})
        walk = self.fuzz("s.json", 3, "--walks", "--print=3")
        self.assertEqual((walk["title"], walk["nodes"], walk["ties"]), ("A walk, from seed 3", 9, "reversed"))

    def test_a_file_finds_a_bug_that_its_variations_miss(self):
        self.write("abd.json", (EXAMPLES / "abd.json").read_text())
        self.write("abd.py", (EXAMPLES / "abd.py").read_text().replace(
            "pending.result = Found(latest.value)",
            "self.reply(message.request_id, Found(latest.value)); return self.forget(message.request_id)"))
        found, = self.fuzz("abd.json", 300, code=1)["firsts"]
        self.lockstep("run", found["file"], "--fabric=loop", "--no-write", f"--set=protocol={EXAMPLES / 'abd.py'}")


class Faults(Subjects):
    def test_every_strategy_keeps_to_the_listed_kinds(self):
        self.fuzz("p.py", 50, "config.forbids=gaps", code=1)
        self.scenario(network={"ordering": "fifo"}, faults=[{"at": "5 ms", "isolate": "n1", "for": "10 ms"}])
        for subject in "p.py", "s.json":
            campaign = self.fuzz(subject, 200, "config.forbids=gaps", 'fuzz.faults=["pause", "delay"]')
            self.assertEqual((struck(campaign), campaign["strategies"]["skipped"]), ({"pause", "delay"}, {}))
        self.assertEqual(struck(self.fuzz("bully", 150, "fuzz.faults=crash")), {"crash"})

    def test_faults_hit_only_the_targets(self):
        self.fuzz("p.py", 150, "config.forbids=restart1", "fuzz.targets=n2")
        found, = self.fuzz("p.py", 150, "config.forbids=restart1 restart2", "fuzz.targets=n2", code=1)["firsts"]
        shrunk = json.loads(self.lockstep("shrink", found["file"], "--json", "--seconds=600"))
        faults = json.loads((self.folder / shrunk["file"]).read_text())["faults"]
        self.assertEqual([fault["crash"] for fault in faults if "crash" in fault], ["n2"])

    def test_faults_keep_to_their_times(self):
        for window in "fuzz.until=9 ms", "fuzz.from=200 ms":  # all messages are sent from 10 to 40 ms
            self.assertIn("cut", struck(self.fuzz("p.py", 100, "config.forbids=gaps", window,
                                                  'fuzz.faults=["cut", "lose"]')))

    def test_a_fault_without_effect_is_reported(self):
        spared = "fuzz.faults=crash", 'limits.never_fail=["n1..n3"]'
        campaign = self.fuzz("p.py", 20, *spared, "--strict", code=2)
        self.assertEqual(campaign["faults_without_effect"], ["crash"])
        self.assertEqual(self.fuzz("p.py", 20, spared[0], "--strict")["faults_without_effect"], [])

    def test_a_restart_counts_only_for_a_node_that_is_down(self):
        campaign = json.loads(self.lockstep("fuzz", "raft", "--seeds=1..30", "--no-write", "--json"))
        roles = {one["role"] for one in campaign["coverage"]["struck"] if one["kind"] == "restart"}
        self.assertEqual(roles, {"down"})

    def test_a_lost_node_counts_only_against_its_own_kind(self):
        path = "docs/examples/bookkeeper.py"
        (self.folder / path).parent.mkdir(parents=True)
        self.write(path, (ROOT / path).read_text())
        campaign = "fuzz", path, "--without=dense", "--seeds=35..43", "--stop-at=1", "--no-write"
        self.lockstep(*campaign)
        apply_patch(EXAMPLES / "bugs/unseen/bookkeeper_recovery_waits_for_all.patch", self.folder)
        self.assertIn("violated: recovery", self.lockstep(*campaign, code=1))

    def test_raft_keeps_writing_beside_a_cut_and_a_bad_disk(self):
        for disk in "full_disk", "stall_disk":
            faults = [{"at": "10 ms", "campaign": "n5"}, {"at": "1 s", "cut": {"from": ["n1", "n2"], "to": "n5"}},
                      {"at": "1 s", disk: "n3"}]
            self.assertNotIn("succeeded for", self.simulate(
                protocol="raft", nodes=5, duration="60 s", faults=faults, workload={"clients": 2, "think": "200 ms"},
                expect={"recovers_within": "5 s"}))

    def test_a_run_names_its_idle_faults(self):
        crash = {"at": "5 ms", "crash": "n1", "for": "100 ms"}
        self.assertNotIn("no effect", self.simulate(faults=[crash, {"at": "9 ms", "pause": "n2"}]))
        for idle, text in (({"at": "9 ms", "pause": "n1"}, "note: faults[1] (pause) had no effect"),
                           ({"after": "1 h", "crash": "n2"}, "at least 1 of faults[0], faults[1] (crash)")):
            self.assertIn(text, self.simulate(faults=[crash, idle]))

    def test_a_corpus_replays_only_allowed_faults(self):
        self.fuzz("p.py", 100, "config.forbids=restart1", "--corpus=c", code=1)
        corpus = self.fuzz("p.py", 5, "fuzz.faults=pause", "--corpus=c")["corpus"]
        self.assertIn("does not allow", corpus["warnings"][0])

    def test_mistakes_are_refused(self):
        for setting, text in (("fuzz.faults=crsh", "did you mean 'crash'"), ("fuzz.faults=twins", "does not declare"),
                              ("fuzz.targets=leader", "fuzz.targets"), ("fuzz.fault=crash", "did you mean 'faults'")):
            self.assertIn(text, self.fuzz("p.py", 1, setting, code=65))
        self.assertIn("'traitor'", self.fuzz("pbft", 1, "fuzz.faults=crash", "--byzzfuzz=1,0,2", code=64))

    def test_explore_keeps_to_the_model(self):
        self.scenario(nodes=2, config={"forbids": "restart1"}, explore={"crashes": 1})
        for setting, code in (("limits.never_fail=n2", 1), ("limits.never_fail=n1", 0), ("limits.max_down=0", 0),
                              ("fuzz.faults=crash", 1), ("fuzz.faults=lose", 65), ("limits.max_pause=1 s", 65)):
            self.lockstep("explore", "s.json", "--set", setting, code=code)


class Maelstrom(Subjects):
    def setUp(self):
        super().setUp()
        self.write("gossip", GOSSIP)
        self.scenario(protocol="maelstrom", nodes=2, config={"bin": "gossip", "workload": "g-set", "rate": "20 /s"},
                      faults=[{"at": "500 ms", "pause": "n1", "for": "10 ms"}])

    def test_a_correct_program_survives_the_faults_that_it_promises(self):
        self.assertEqual(struck(self.fuzz("s.json", 3)) - {"isolate"}, {"partition", "pause"})
        self.assertEqual(struck(self.fuzz("s.json", 2, 'fuzz.faults=["duplicate", "reorder"]')),
                         {"duplicate", "reorder"})

    def test_a_partition_that_cuts_no_message_has_no_effect(self):
        campaign = self.fuzz("s.json", 2, "nodes=1", "fuzz.faults=partition", "--strict", code=2)
        self.assertEqual(campaign["faults_without_effect"], ["partition"])
        self.assertEqual(self.fuzz("s.json", 2, "fuzz.faults=partition", "--strict")["faults_without_effect"], [])

    def test_a_finding_of_linearizability_shrinks(self):
        arguments = ["-S", str(ROOT / "tests/maelstrom/node.py"), "lin-kv", "seq-kv"]
        self.scenario(protocol="maelstrom", nodes=2, config={
            "bin": sys.executable, "args": arguments, "workload": "lin-kv", "rate": "100 /s", "key_count": 1})
        found, = self.fuzz("s.json", 5, "--twice=0", code=1)["firsts"]
        self.lockstep("shrink", found["file"], "--seconds=1", "--out=small.json")
        self.assertIn("linearizability: ", self.lockstep("run", "small.json", "--fabric=loop", "--no-write"))

    def test_a_finding_fails_again(self):
        found, = self.fuzz("s.json", 20, 'config.args=["once"]', "--corpus=c", code=1)["firsts"]
        self.assertIn("lost value", self.lockstep("run", found["file"], "--fabric=loop", "--no-write", code=1))
        self.assertEqual(self.fuzz("s.json", 1, "--corpus=c", "--twice=0")["corpus"]["findings"]["replayed"], 1)


if __name__ == "__main__":
    unittest.main()
