"""Tests lockstep.testing, which steps a machine without the simulator."""

import pathlib
import sys
import unittest
from dataclasses import dataclass, replace

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "sdk/python"))

from lockstep import on_message, on_record, on_request, on_timer  # noqa: E402
from lockstep.byzantine import ByzantineMachine, Signed  # noqa: E402
from lockstep.testing import CancelTimer, Node, Notify, Persist, Reply, Send, SetTimer, signed  # noqa: E402


@dataclass
class Config:
    period: int = 10


@dataclass
class Entry:
    data: bytes


@dataclass
class Log:
    entries: list[bytes]


@dataclass(frozen=True)
class Vote(Signed):
    value: int


class Sample(ByzantineMachine):
    config: Config

    def __init__(self):
        self.log = []

    @on_record
    def restore(self, record: Entry):
        self.log.append(record.data)

    @on_request
    def append(self, request: Entry):
        self.restore(request)
        self.persist(request)
        self.send_when_durable(2, request)
        return Log(self.log)

    def persisted(self, upto):
        if self.log[-1] == b"snapshot":
            self.discard_records(upto)

    @on_message
    def entry(self, sender, message: Entry):
        if message.data:
            self.set_timer("tick", self.config.period, sender)
        else:
            self.cancel_timer("tick", sender)

    @on_timer
    def tick(self, peer):
        self.notify(notice=Config(self.now))
        self.set_timer("tick", self.config.period, peer)

    @on_message
    def vote(self, sender, message: Vote):
        if self.verify(message):
            self.send(message.value, self.sign(Vote(self.choose(range(100, 200)))))


class Stepping(unittest.TestCase):
    def setUp(self):
        self.node = Node(Sample, nodes=4, config=Config(period=5))
        self.node.start(Entry(b"a"))

    def test_effects_are_copies_and_wait_for_the_sync(self):
        first = self.node.request(Entry(b"b"))
        self.node.request(Entry(b"c"))
        self.assertEqual(first, [Persist(Entry(b"b")), Reply("1", Log([b"a", b"b"]))])
        self.assertEqual(self.node.sync(), [Send(2, Entry(b"b")), Send(2, Entry(b"c"))])
        self.assertEqual(self.node.sync(), [])

    def test_a_restart_keeps_only_durable_records(self):
        for data, log in (b"b", [b"a", b"b"]), (b"snapshot", [b"snapshot"]), (b"c", [b"snapshot", b"c"]):
            self.node.request(Entry(data))
            self.node.sync()
            self.node.request(Entry(b"lost"))
            self.node.receive(2, Entry(b"x"))
            self.node.restart()
            self.assertEqual((self.node.machine.log, self.node.timers, self.node.sync()), (log, [], []))

    def test_timers_fire_in_order(self):
        node = self.node
        self.assertEqual(node.receive(2, Entry(b"x")), [SetTimer("tick", 5, (2,))])
        self.assertEqual(node.advance(2), [])
        node.receive(3, Entry(b"x"))
        self.assertEqual(node.advance(8)[::2], [Notify(Config(at)) for at in (5, 7, 10)])
        self.assertEqual(node.timers, [SetTimer("tick", 2, (3,)), SetTimer("tick", 5, (2,))])
        self.assertEqual(node.receive(3, Entry(b"")), [CancelTimer("tick", (3,))])
        self.assertEqual(node.fire("tick", 2)[0], Notify(Config(15)))
        self.assertRaisesRegex(ValueError, r"tick\(3\) is not set", node.fire, "tick", 3)

    def test_signatures_and_choices(self):
        vote = signed(Vote(3), by=2)
        self.node.choices = [7]
        self.assertEqual(self.node.receive(2, vote), [Send(3, signed(Vote(107), by=1))])
        for forged in Vote(3), replace(vote, value=4), replace(vote, signer=3):
            self.assertEqual(self.node.receive(2, forged), [])

    def test_mistakes_are_named(self):
        for text, call in (("call start", Node(Sample).sync), ("already running", self.node.start),
                           ("no node 4", lambda: Node(Sample, id=4)), ("the class itself", lambda: Node(Sample())),
                           ("annotates 'config'", lambda: Node(Sample, config={})),
                           ("no method handles Log", lambda: self.node.receive(2, Log([]))),
                           ("cannot send to 9", lambda: self.node.receive(2, signed(Vote(9), by=2)))):
            self.assertRaisesRegex(Exception, text, call)


if __name__ == "__main__":
    unittest.main()
