"""Protocols in Python, through the lockstep program: machines_test.py PROGRAM"""

import json
import re
import unittest

from project import ROOT, Project

RELAY = """
    @dataclass
    class Config:
        delay: Duration = ms(10)

    @dataclass
    class Broadcast:
        value: int
        to: NodeId = NodeId(2)

    class Relay(Machine):
        config: Config
        total: int = 0
        fuzzing = Fuzzing(faults=["crash"], min_nodes=2)

        @on_request
        def broadcast(self, request: Broadcast):
            self.set_timer("later", self.config.delay, request.to, request.value)
            return Ping(self.random.randrange(10**9))

        @on_timer
        def later(self, to, value):
            print("printing does no harm")
            self.persist(Ping(value))
            self.send_when_durable(to, Ping(value))

        @on_record
        def restore(self, record: Ping):
            self.total -= record.value

        @on_message
        def ping(self, sender, message: Ping):
            self.total += message.value
            self.notify(message)

    @metric
    def first_at_ms(cluster):
        return min((notice.at / ms(1) for notice in cluster.notices(Ping)), default=None)
"""
REQUEST = {"at": "100 ms", "broadcast": {"who": "n1", "value": 42}}


def totals(**nodes):
    return {"states": [{"at": "end"} | {node: {"total": total} for node, total in nodes.items()}]}


class Machines(Project):
    def test_requests_timers_records_and_settings(self):
        self.protocol(RELAY)
        faults = [REQUEST, {"at": "101 ms", "broadcast": {"who": "n1", "value": 7, "to": "n3"}},
                  {"at": "500 ms", "crash": "n1", "for": "1 ms"}]
        summary = self.simulate("--json", faults=faults, disk={"latency": "constant 5 ms"},
                                servers={"n1": {"config": {"delay": "30 ms"}}}, expect=totals(n1=-49, n2=42, n3=7))
        self.assertEqual(json.loads(summary)["figures"]["first_at_ms"], 100 + 30 + 5 + 1)

    def test_a_crash_loses_a_record_that_is_not_durable_and_the_message_behind_it(self):
        self.protocol(RELAY)
        self.simulate(faults=[REQUEST, {"at": "112 ms", "crash": "n1", "for": "1 ms"}],
                      disk={"latency": "constant 5 ms"}, expect=totals(n1=0, n2=0))

    def test_records_can_be_discarded(self):
        self.protocol(RELAY + """
    class Forgetful(Relay):
        def persisted(self, upto):
            self.discard_records(before=upto)
    """)
        faults = [{"every": "20 ms", "broadcast": {"who": "n1", "value": 1}},
                  {"at": "90 ms", "crash": "n1", "for": "1 ms"}]
        traces = (self.simulate("--trace", faults=faults, duration="95 ms", seed=seed) for seed in range(1, 31))
        # Of three records, the node has discarded two.
        self.assertEqual({re.findall(r"n1 +started (.*)", trace)[-1].count("ping") for trace in traces}, {1, 2, 3})

    def test_wrong_arguments_are_located(self):
        self.protocol(RELAY)
        for request, error in (("n1", "needs arguments"), ({"who": "n1", "valeu": 1}, "did you mean 'value'"),
                               ({"who": "n1", "value": "many"}, "faults[0].broadcast.value"),
                               ({"who": "n1", "value": 1, "to": "n9"}, "faults[0].broadcast.to")):
            self.assertIn(error, self.simulate(faults=[REQUEST | {"broadcast": request}], code=65))

    def test_randomness_follows_the_seed(self):
        self.protocol(RELAY)
        traces = [self.simulate("--trace", faults=[REQUEST], seed=seed) for seed in (1, 1, 2)]
        self.assertEqual(traces[0], traces[1])
        self.assertNotEqual(*(re.search("answer .*", trace)[0] for trace in traces[1:]))

    def test_byzantine_faults_reach_the_fields(self):
        self.protocol(RELAY)
        traitor = {"who": "n1", "does": [{"lie": {"message": "ping", "field": "value", "add": 8}}]}
        self.simulate(faults=[{"at": "1 ms", "traitor": traitor}, {"at": "1 ms", "twins": "n2"}, REQUEST],
                      expect=totals(n2=50))
        self.simulate(faults=[{"every": "2 ms", "broadcast": {"who": "all", "value": 123456}},
                              {"at": "0 s", "corrupt": "1/1"}], config={"delay": "1 ms"},
                      network={"checksum": False}, expect={"sometimes": ["message_corrupted"]})

    def test_a_notice_keeps_the_nested_values_that_it_had(self):
        self.protocol("""
            @dataclass
            class Batch:
                values: list[int]

            @dataclass
            class Seen:
                ping: Ping
                other: Ping | Batch

            class Node(Machine):
                def start(self):
                    seen = Seen(Ping(1), Batch([2]))
                    self.notify(seen)
                    seen.ping.value = 3
                    seen.other.values.append(4)

            @at_end
            def unchanged(cluster):
                assert [notice.value for notice in cluster.notices(Seen)] == [Seen(Ping(1), Batch([2]))]
            """)
        self.assertIn("verdict: pass", self.simulate(nodes=1))

    def test_values_arrive_with_their_types_and_as_copies(self):
        self.protocol("""
            import enum
            Colour = enum.Enum("Colour", "red green")

            @dataclass(frozen=True)
            class Block:
                parent: "Block | None"

            @dataclass
            class Mixed:
                votes: dict[NodeId, set[tuple[int, str]]]
                names: dict[str, bytes]
                items: list[Block | Ping]
                rest: tuple[Colour, float, int, str | None]

            def sample():
                return Mixed({1: {(2, "é\\n\\"😀"), (3, "")}}, {"k": b"\\0\\xff"}, [Block(Block(None)), Ping(1)],
                             (Colour.green, 0.1, 2**200 + 1, None))

            class Echo(Machine):
                def start(self):
                    message = sample()
                    self.send(self.id, message)
                    message.items.clear()

                @on_message
                def mixed(self, sender, message: Mixed):
                    self.got = message

            @at_end
            def is_unchanged(cluster):
                return [node.got for node in cluster] == [sample()] * 3

            @at_end
            def is_changed(cluster):
                assert not is_unchanged(cluster)
            """)
        self.assertEqual(self.simulate(code=1).splitlines()[:-1],
                         ["is changed: assert not is_unchanged(cluster) failed"])

    def test_sweeps_keep_the_program_and_bundles_do_not_run_it(self):
        self.write("helper.py", "starts = []\n")
        self.protocol(RELAY + """
    import helper
    helper.starts.append(1)
    assert len(helper.starts) == 1, "a global variable outlived its run"
    open("executed", "w").close()
    """)
        self.scenario(faults=[REQUEST], sweep={"config.delay": ["10 ms", "20 ms"], "repeat": 2})
        self.lockstep("sweep", "s.json", "--fabric", "loop", "--jobs", "2")
        table = next(self.folder.glob("results/sweeps/*/*/runs.csv"))
        header, *rows = (line.split(",") for line in table.read_text().splitlines())
        self.assertEqual([float(row[header.index("first_at_ms")]) for row in rows], [111, 111, 121, 121])
        for name in ("p.py", "helper.py"):
            (self.folder / name).unlink()
        self.lockstep("replay", table.parent)
        self.lockstep("bundle", table.parent)
        (self.folder / "executed").unlink()
        self.assertIn("if you trust the sender", self.lockstep("replay", "study.tar.zst", code=2))
        self.assertFalse((self.folder / "executed").exists())

    def test_the_fuzzer_keeps_to_the_listed_faults(self):
        self.protocol(RELAY)
        coverage = json.loads(self.lockstep("fuzz", "p.py", "--seeds", "1..30", "--json"))["coverage"]
        self.assertEqual({name for name, runs in coverage["witnesses"].items() if runs} - {"message_lost"}, {"crashed"})

    def test_the_fuzzer_finds_a_message_that_leaves_before_its_record_is_durable(self):
        promise = RELAY.replace('faults=["crash"], ', "").replace("self.notify(message)", "self.notify(Ping(sender))")
        promise += """
    class Promiser(Relay):
        remembers = False

        def restore(self, record):
            self.remembers = True

        def later(self, to, value):
            self.remembers = True
            self.persist(Ping(value))
            self.%s(to, Ping(value))

    @invariant
    def senders_remember(cluster):
        senders = {notice.value.value for notice in cluster.notices(Ping)}
        return all(node.remembers for node in cluster if node.id in senders)
    """
        for method, code in (("send", 1), ("send_when_durable", 0)):
            self.protocol(promise % method)
            output = self.lockstep("fuzz", "p.py", "--seeds", "1..40", "--stop-at", "1", code=code)
            self.assertEqual("violated: senders remember" in output, code == 1)

    def test_a_liveness_bug_is_found_and_shrunk(self):
        ring = (ROOT / "tools/new/python/ring_election.py").read_text()
        self.write("p.py", ring.replace("else:\n            self.start_election()", "else:\n            pass"))
        found = json.loads(self.lockstep("fuzz", "p.py", "--seeds", "1..50", "--stop-at", "1", "--json", code=1))
        shrunk = json.loads(self.lockstep("shrink", found["firsts"][0]["file"], "--json", "--seconds", "600"))
        self.assertEqual(shrunk["rule"], "greatest leads")
        self.assertLessEqual(shrunk["faults"], 2)
        self.write("p.py", ring)
        self.assertIn("found none", self.lockstep("run", shrunk["file"], "--fabric", "loop", code=1))

    def test_the_example_of_the_step_protocol_runs(self):
        page = (ROOT / "docs/reference/step_protocol.md").read_text()
        self.write("hello", re.search(r"```python\n(.*?)```", page, re.S)[1])
        self.scenario(protocol="./hello", expect={"messages": {"hello": 3}})
        run = json.loads(self.lockstep("run", "s.json", "--fabric", "loop", "--json"))["path"]
        (self.folder / "hello").unlink()
        self.lockstep("replay", run)


if __name__ == "__main__":
    unittest.main()
