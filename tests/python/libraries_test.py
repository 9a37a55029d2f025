"""What Lockstep offers to the adapter of a library. sim/hosted/checks/raft_test.cpp tests the rules of Raft."""

import json
import re
import unittest

from project import ROOT, Project

RAFT = (ROOT / "docs/examples/small_raft.py").read_text()
# Each node numbers its messages on each connection. The checks hold only if connections keep their guarantees.
COUNTING = """
@dataclass
class Numbered:
    number: int
    start: int
    connection: int

@dataclass
class Got:
    sender: int
    theirs: tuple[int, int]
    ours: tuple[int, int]

class Node(Machine):
    connections = True
    fuzzing = Fuzzing(timescale=ms(40), recovers_within=ms(200), min_nodes=2, max_nodes=3, faults=[
        "partition", "cut", "isolate", "clog", "lose", "duplicate", "corrupt", "reorder", "delay", "pause", "crash",
        "restart"])

    def start(self):
        self.open, self.opened, self.heard, self.resets = {}, 0, set(), 0
        self.identity = self.random.getrandbits(40)
        self.set_timer("tick", ms(10))

    def connected(self, peer):
        assert peer not in self.open
        self.opened += 1
        self.open[peer] = {"sent": 0, "got": 0, "number": self.opened}
        self.write(peer)

    def disconnected(self, peer):
        del self.open[peer]
        self.heard.discard(peer)
        self.resets += 1

    def write(self, peer):
        connection = self.open.get(peer, {"sent": -2, "number": 0})
        for _ in range(2):
            connection["sent"] += 1
            self.send(peer, Numbered(connection["sent"], self.identity, connection["number"]))

    @on_timer
    def tick(self):
        for peer in self.peers:
            self.write(peer)
        self.set_timer("tick", ms(25))

    @on_message
    def numbered(self, sender, message: Numbered):
        connection = self.open[sender]
        connection["got"] += 1
        assert message.number == connection["got"]
        theirs = (message.start, message.connection)
        assert connection.setdefault("theirs", theirs) == theirs
        if message.number == 1:
            self.notify(Got(sender, theirs, (self.identity, connection["number"])))
        self.heard.add(sender)

@at_end
def ends_are_paired(cluster):
    pairs = {}
    for notice in cluster.notices(Got):
        ours, theirs = notice.value.ours, notice.value.theirs
        assert pairs.setdefault(ours, theirs) == theirs and pairs.setdefault(theirs, ours) == ours

@eventually
def the_group_is_connected(group):
    assert all({other.id for other in group} - {node.id} <= node.heard for node in group)

@sometimes
def reset(cluster):
    return any(node.resets for node in cluster)
"""


class Connections(Project):
    def test_guarantees_hold_under_random_faults(self):
        self.protocol(COUNTING)
        self.lockstep("fuzz", "p.py", "--seeds", "1..60", "--jobs", "1")

    def test_noise_resets_but_never_reorders(self):
        self.protocol(COUNTING)
        network = {"latency": "uniform 1..30 ms", "loss": "1/50", "duplicate": "1/3", "reorder": "1/3",
                   "checksum": False}
        self.simulate("--twice", network=network, ties="shuffled", faults=[{"at": "0 s", "corrupt": "1/50"}],
                      expect={"sometimes": ["reset", "message_corrupted"]})
        self.assertIn("keep messages in order", self.simulate(network={"ordering": "any"}, code=65))

    def test_both_ends_learn_of_a_cut_and_the_peer_of_a_crash(self):
        self.protocol(COUNTING)
        for fault, nodes in (({"cut": {"from": "n1", "to": "n2"}}, ["n1", "n2"]), ({"crash": "n1"}, ["n2"]),
                             ({"clog": {"from": "n1", "to": "n2"}}, []), ({"pause": "n1"}, [])):
            trace = self.simulate("--trace", nodes=2, duration="300 ms",
                                  faults=[{"at": "100 ms", "for": "50 ms"} | fault])
            closed = [re.search(r"\bn\d", line)[0] for line in trace.splitlines() if "disconnected{" in line]
            self.assertEqual(sorted(closed), nodes)
            self.assertEqual(len(re.findall(r"\bconnected\{", trace)), 4 if nodes else 2)

    def test_a_search_is_refused(self):
        self.protocol(COUNTING)
        self.scenario(nodes=2)
        self.assertIn("declares connections", self.lockstep("explore", "s.json", code=65))


class Raft(Project):
    def fuzz(self, source, *flags, seeds, code):
        self.write("p.py", source)
        return self.lockstep("fuzz", "p.py", "--seeds", f"1..{seeds}", "--jobs", "1", *flags, code=code)

    def test_a_correct_raft_raises_no_alarm(self):
        self.fuzz(RAFT, seeds=25, code=0)

    def test_a_removed_node_is_stopped(self):
        self.write("p.py", RAFT)
        example = json.loads((ROOT / "docs/examples/small_raft.json").read_text()) | {"protocol": "p.py"}
        trace = self.simulate("--trace", **example)
        self.assertIn("snapshot_installed", trace)
        self.assertIn("crashed n1", trace)

    def test_internal_rules_are_told_from_harm(self):
        keys = {"workload": {"clients": 2, "think": "50 ms"}, "duration": "2 s",
                "faults": [{"at": "1 s", "crash": "all", "for": "1 ms"}]}
        self.write("p.py", RAFT.replace("self.match: dict", "self.term = self.vote = 0\n        self.match: dict"))
        output = self.simulate(code=1, **keys)
        self.assertRegex(output, "raft (election safety|single vote|log matching)")
        self.assertIn("the rules of Raft are internal", output)
        output = self.simulate(expect={"ignore": ["raft *", "linearizability"]}, **keys)
        self.assertIn("ignored: raft election safety", output)

    def test_administration_is_generated_and_can_be_switched_off(self):
        source = RAFT.replace("index, voters = self.members(self.last)\n        if self.role == \"leader\" and index",
                              "assert False\n        if self.role == \"leader\" and index")
        self.assertIn("machine failure", self.fuzz(source, seeds=6, code=1))
        self.fuzz(source, "--without", "membership", seeds=6, code=0)

    def test_wrong_requests_and_declarations_are_refused(self):
        self.write("p.py", RAFT.replace("AddVoter | RemoveVoter", "AddVoter | ChangeVoters")
                   .replace("import AddVoter,", "import AddVoter, ChangeVoters,"))
        for request, error in (({"add_voter": {"who": "n1", "node": "n9"}}, "n9"),
                               ({"change_voters": {"who": "n1"}}, "is empty"),
                               ({"change_voters": {"who": "n1", "add": ["n2"], "remove": ["n2"]}}, "both added")):
            self.assertIn(error, self.simulate(faults=[{"at": "1 ms"} | request], code=65))
        self.assertIn("initial_voters", self.simulate(config={"initial_voters": 4}, code=65))
        self.write("p.py", RAFT.replace("    checks = [RaftCheck()]\n", ""))
        self.assertIn("declare the raft check", self.simulate(code=65))


class Aids(Project):
    def test_a_folder_survives_a_crash_but_not_a_wipe_or_the_run(self):
        self.protocol("""
            class Node(Machine):
                folders = True

                def start(self):
                    count = len(list(self.folder.iterdir()))
                    (self.folder / str(count)).touch()
                    self.notify(Ping(count))
            """)
        (self.folder / "tmp").mkdir()
        self.environment["TMPDIR"] = str(self.folder / "tmp")
        trace = self.simulate("--trace", nodes=2, faults=[
            {"at": "10 ms", "crash": "n1", "for": "1 ms"}, {"at": "20 ms", "wipe": "n1"},
            {"at": "30 ms", "restart": "n1"}])
        self.assertEqual(re.findall(r"ping\{value=(\d)", trace), ["0", "0", "1", "0"])
        self.assertEqual(list((self.folder / "tmp").iterdir()), [])

    def test_clocks_and_randomness_follow_the_node(self):
        self.protocol("""
            replace_clocks_and_randomness()
            import gzip, os, random, secrets, time, uuid
            from time import monotonic

            @dataclass
            class Packet:
                elapsed: int
                data: Binary

            class Node(Machine):
                def start(self):
                    self.began = monotonic()
                    self.set_timer("tick", ms(500))

                @on_timer
                def tick(self):
                    deadline = time.time() + 0.001
                    while time.time() < deadline:
                        pass
                    time.sleep(0.1)
                    drawn = (random.random(), random.Random().random(), os.urandom(4), secrets.token_hex(),
                             uuid.uuid4(), time.clock_gettime(time.CLOCK_MONOTONIC_RAW))
                    self.notify(Packet(0, Binary.of(gzip.compress(repr(drawn).encode()))))
                    self.send(self.id, Packet(round((monotonic() - self.began) * 1000), Binary.of(b"\\xff\\0\\1\\2")))

                @on_message
                def packet(self, sender, message: Packet):
                    assert message.data.bytes == b"\\xff\\0\\1\\2"
            """)
        self.assertIn("packet{elapsed=601 data={base64=<4 bytes>}}", self.simulate("--twice", "--trace"))

    def test_a_default_may_have_the_notation_of_a_scenario(self):
        self.protocol("""
            @dataclass
            class Call:
                to: NodeId = "n2"
                after: Duration = "1 ms"

            class Node(Machine):
                @on_request
                def call(self, request: Call):
                    assert request == Call(2, 1_000_000)
            """)
        self.simulate(faults=[{"at": "1 ms", "call": "n1"}])

    def test_a_failure_of_the_library_differs_from_one_of_the_adapter(self):
        self.write("wrapped.py", "def call(function):\n    return 1 / function()\n")
        for callback, rule in (("0", "library failure"), ("[][0]", "machine failure")):
            self.protocol(f"""
                import wrapped

                class Node(Machine):
                    library = Library(wrapped)

                    def start(self):
                        wrapped.call(lambda: {callback})
                """)
            self.simulate(expect={"violates": rule})
            place = "wrapped.py:2" if rule == "library failure" else "p.py:"
            self.assertIn(f"Error at {place}", self.simulate(code=1))


if __name__ == "__main__":
    unittest.main()
