"""The ABD register (Attiya, Bar-Noy and Dolev, 1995) with several writers (Lynch and Shvartsman, 1997).

Any node coordinates an operation in two phases. It asks a majority for the latest version, and then stores a version at
a majority: a newer one for a write, and the same one for a read. There is no leader. Nodes may crash and restart, and
the network may lose, duplicate and reorder messages.
"""

from dataclasses import dataclass, field

from lockstep import Fuzzing, Machine, NodeId, on_message, on_record, on_request, on_timer, seconds
from lockstep.services import Done, Found, Get, Put, Register


@dataclass
class Version:
    tag: tuple[int, str]  # a counter, and the ID of the write request to break ties
    value: str | None


@dataclass
class Query:
    request_id: str


@dataclass
class Report:
    request_id: str
    version: Version


@dataclass
class Store:
    request_id: str
    version: Version


@dataclass
class Stored:
    request_id: str


@dataclass
class Pending:
    operation: Get | Put
    reports: dict[NodeId, Version] = field(default_factory=dict)
    result: Found | Done | None = None  # set when the first phase ends
    stored_at: set[NodeId] = field(default_factory=set)


class Abd(Machine):
    service = Register(Get, Put)
    fuzzing = Fuzzing(recovers_within=seconds(5))
    local_delivery = True

    def __init__(self) -> None:
        self.majority = len(self.nodes) // 2 + 1
        self.version = Version((0, ""), None)
        self.pending: dict[str, Pending] = {}

    @on_record
    def restore(self, record: Version) -> None:
        self.version = record

    @on_request
    def begin(self, operation: Get | Put) -> None:
        self.pending[self.request_id] = Pending(operation)
        self.set_timer("forget", seconds(5), self.request_id)  # if messages are lost, the client times out
        for node in self.nodes:
            self.send(node, Query(self.request_id))

    @on_message
    def query(self, sender: NodeId, message: Query) -> None:
        self.send(sender, Report(message.request_id, self.version))

    @on_message
    def report(self, sender: NodeId, message: Report) -> None:
        pending = self.pending.get(message.request_id)
        if pending is None or pending.result is not None:
            return
        pending.reports[sender] = message.version
        if len(pending.reports) < self.majority:
            return
        latest = max(pending.reports.values(), key=lambda version: version.tag)
        if isinstance(pending.operation, Put):
            latest = Version((latest.tag[0] + 1, message.request_id), pending.operation.value)
            pending.result = Done()
        else:
            pending.result = Found(latest.value)
        for node in self.nodes:
            self.send(node, Store(message.request_id, latest))

    @on_message
    def store(self, sender: NodeId, message: Store) -> None:
        if message.version.tag > self.version.tag:
            self.version = message.version
            self.persist(self.version)
        self.send_when_durable(sender, Stored(message.request_id))

    @on_message
    def stored(self, sender: NodeId, message: Stored) -> None:
        if pending := self.pending.get(message.request_id):
            pending.stored_at.add(sender)
            if len(pending.stored_at) >= self.majority:
                self.reply(message.request_id, pending.result)
                self.forget(message.request_id)

    @on_timer
    def forget(self, request_id: str) -> None:
        del self.pending[request_id]
        self.cancel_timer("forget", request_id)
