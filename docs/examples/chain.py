"""A key-value store with chain replication (van Renesse and Schneider, 2004).

Writes enter at the head and pass through every node. The tail replies to them, and answers all reads. The store works
as long as one node is left. As in the paper, links are reliable and FIFO, and failures are detected without mistakes.
Heartbeats take the place of the paper's master, so a partition, a pause or a restart is NOT tolerated.
"""

from dataclasses import dataclass

from lockstep import Fuzzing, Machine, NodeId, ms, on_message, on_request, on_timer
from lockstep.services import Append, Cas, Delete, Get, KeyValueStore, Operation, Put, Redirect, Result

MAX_DELAY = ms(100)  # of a message
HEARTBEAT = ms(200)
FAILURE_TIMEOUT = HEARTBEAT + 3 * MAX_DELAY  # by then, all messages of a crashed node have arrived


@dataclass
class Update:
    number: int
    request_id: str
    operation: Operation


@dataclass
class Ack:
    number: int  # the tail has applied all updates up to this one


@dataclass
class Heartbeat:
    pass


class Chain(Machine):
    service = KeyValueStore(Get, Put, Cas, Append, Delete, deduplicates=True)
    fuzzing = Fuzzing(faults=["crash"], timescale=MAX_DELAY, recovers_within=20 * MAX_DELAY, needs_majority=False)

    def __init__(self) -> None:
        self.chain = list(self.nodes)  # from head to tail
        self.store: dict[str, str] = {}
        self.results: dict[tuple[int, int], Result] = {}  # by client and serial, so that a retry has no effect
        self.applied = 0
        self.unacknowledged: list[Update] = []

    @property
    def predecessor(self) -> NodeId | None:
        return max((node for node in self.chain if node < self.id), default=None)

    @property
    def successor(self) -> NodeId | None:
        return min((node for node in self.chain if node > self.id), default=None)

    def start(self) -> None:
        self.beat()
        for peer in self.peers:
            self.set_timer("remove", FAILURE_TIMEOUT, peer)

    @on_request
    def read(self, operation: Get) -> Result | Redirect:
        if self.successor:
            return Redirect(self.chain[-1])
        return operation.apply(self.store)

    @on_request
    def write(self, operation: Put | Cas | Append | Delete) -> None:
        if self.predecessor:
            self.reply(self.request_id, Redirect(self.chain[0]))
        else:
            self.update(self.id, Update(self.applied + 1, self.request_id, operation))

    @on_message
    def update(self, sender: NodeId, update: Update) -> None:
        if update.number <= self.applied:
            return
        self.applied = update.number
        operation = update.operation
        if (operation.client, operation.serial) not in self.results:
            self.results[operation.client, operation.serial] = operation.apply(self.store)
        self.unacknowledged.append(update)
        self.pass_on(update)

    def pass_on(self, update: Update) -> None:
        if self.successor:
            self.send(self.successor, update)
        else:
            self.reply(update.request_id, self.results[update.operation.client, update.operation.serial])
            self.ack(self.id, Ack(update.number))

    @on_message
    def ack(self, sender: NodeId, ack: Ack) -> None:
        self.unacknowledged = [update for update in self.unacknowledged if update.number > ack.number]
        if self.predecessor:
            self.send(self.predecessor, ack)

    @on_timer
    def beat(self) -> None:
        self.send_to_peers(Heartbeat())
        self.set_timer("beat", HEARTBEAT)

    @on_message
    def heartbeat(self, sender: NodeId, message: Heartbeat) -> None:
        if sender in self.chain:
            self.set_timer("remove", FAILURE_TIMEOUT, sender)

    @on_timer
    def remove(self, failed: NodeId) -> None:
        was_successor = failed == self.successor
        self.chain.remove(failed)
        if was_successor:
            for update in self.unacknowledged:
                self.pass_on(update)
