"""The size of messages on the simulated wire, and the local delivery of a node's messages to itself."""

import json
import unittest

from project import Project

SIZES = """
@dataclass
class Config:
    message: str = ""

@dataclass
class Fixed:
    wire_size = 1000

@dataclass
class Sized:
    wire_size: int | None

@dataclass
class Blob:
    data: bytes | None = None
    text: str = 'ab"],:{'
    by_name: dict[str, bytes] = field(default_factory=dict)
    pairs: dict[bytes, tuple[str, bytes]] = field(default_factory=dict)
    parts: "list[Blob | Fixed | Sized]" = field(default_factory=list)

def nested(data, text=""):
    return Blob(parts=[Blob(data, by_name={"a": data, "b": data}, pairs={data: (text, data)}), Blob()])

class Node(Machine):
    config: Config
    local_delivery = True

    def start(self):
        for to in self.nodes if self.id == 1 else ():
            self.send(to, eval(self.config.message))

    @on_message
    def receive(self, sender, message: Blob | Fixed | Sized):
        pass
"""
LOCAL = """
class Node(Machine):
    local_delivery = %s

    def start(self):
        self.waiting = []

    @on_request
    def ask(self, request: Ping):
        self.waiting = [self.now, self.now]
        self.send(self.id, request)
        self.send(self.id, request)

    @on_message
    def ping(self, sender, message: Ping):
        assert self.waiting.pop() == self.now and sender == self.id

@invariant
def at_most_two(cluster):
    return all(len(node.waiting) <= 2 for node in cluster)

@at_end
def all_arrived(cluster):
    return not any(node.waiting for node in cluster)
"""
JOURNAL = """
@dataclass
class Config:
    record: str = ""

@dataclass
class Data:
    text: str = ""
    data: bytes = b""

@dataclass
class Fixed:
    wire_size = 10_000

class Node(Machine):
    service = KeyValueStore(Get, Put)
    config: Config

    def start(self):
        self.store = {}

    @on_request
    def serve(self, request: Get | Put):
        self.persist(eval(self.config.record))
        self.reply_when_durable(self.request_id, request.apply(self.store))

    @on_record
    def restore(self, record: Data | Fixed):
        pass
"""
PING = {"ping": {"who": "n1"}}


class Sizes(Project):
    def figures(self, message, *flags, **keys):
        self.protocol(SIZES)
        return json.loads(self.simulate("--json", *flags, nodes=2, config={"message": message}, **keys))["figures"]

    def size(self, message):
        return self.figures(message)["bytes_sent"]

    def test_bytes_count_once_wherever_they_are(self):
        self.assertIn(self.size("Blob(bytes(100_000))"), range(100_000, 100_100))
        self.assertEqual(self.size("nested(bytes(1000), 'abcd')") - self.size("nested(b'')"), 5004)

    def test_declared_sizes(self):
        self.assertEqual(self.size("Fixed()"), 1000)
        self.assertEqual(self.size("Sized(None)"), len('.sized.{"wire_size":null}'))
        self.assertIn(self.size("Blob(parts=[Fixed(), Sized(500), Fixed()])"), range(2500, 2650))

    def test_the_size_decides_the_time_of_a_message_and_of_a_flow(self):
        for size in (1000, 1_000_000):
            for early in (0, 1):
                figures = self.figures(f"Sized({size})", network={"bandwidth": "8 Mbps", "latency": "1 ms"},
                                       duration=f"{1000 + size - early} us")
                self.assertEqual(figures["messages_delivered"], 2 - early)

    def writes(self, record, *flags):
        self.protocol(JOURNAL)
        self.scenario(nodes=1, config={"record": record}, disk={"bandwidth": "8 Mbps"}, workload={"clients": 2})
        return json.loads(self.lockstep("run", "s.json", "--json", *flags))["figures"]["operations_ok"]

    def test_a_disk_of_1_mb_per_second_writes_100_records_of_10_kb(self):
        for record in ("Data('x' * 10_000)", "Data(data=bytes(10_000))", "Fixed()"):
            self.assertIn(self.writes(record, "--fabric", "loop"), (98, 99, 100), record)
        self.assertIn(self.writes("Fixed()", "--on", "processes", "--set=duration=5 s"), range(1, 501))

    def test_a_size_that_would_be_ignored_is_refused(self):
        for size in ("= property(len)", "= 1e3", ": int = field(init=False, default=3)"):
            self.protocol(SIZES.replace("= 1000", size))
            self.assertIn("Fixed.wire_size would be ignored", self.simulate(code=65))

    def test_real_nodes_emulate_sizes_and_local_delivery(self):
        self.protocol(SIZES)
        self.scenario(nodes=2, duration="100 ms", config={"message": "Fixed()"}, network={"loss": "1/1"})
        figures = json.loads(self.lockstep("run", "s.json", "--on", "processes", "--json"))["figures"]
        self.assertEqual([figures[key] for key in ("bytes_sent", "messages_sent", "messages_lost")], [1000, 2, 1])


class LocalDelivery(Project):
    def test_no_fault_of_the_network_applies(self):
        keys = {"network": {"latency": "50 ms", "loss": "1/2", "duplicate": "1/1", "ordering": "fifo"},
                "faults": [{"at": "0 s", "isolate": "n1"}, {"at": "1 ms", "twins": "n1"}, {"at": "5 ms"} | PING]}
        for local, code in ((True, 0), (False, 1)):
            self.protocol(LOCAL % local)
            self.simulate("--trace", **keys, code=code)

    def test_a_search_neither_loses_nor_duplicates_nor_keeps_it_across_a_crash(self):
        for bounds in ({"losses": 1}, {"duplicates": 1}, {"duplicates": "unlimited"}, {"crashes": 1, "restarts": 1}):
            self.scenario(nodes=1, explore={"requests": [PING], "check_end": "losses" in bounds} | bounds)
            for local, code in ((True, 0), (False, 1)):
                with self.subTest(bounds, local=local):
                    self.protocol(LOCAL % local)
                    self.lockstep("explore", "s.json", "--jobs", "1", code=code)


if __name__ == "__main__":
    unittest.main()
