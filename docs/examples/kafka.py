"""Kafka's replication of one partition, with leader epochs (KIP-101, KIP-279, KIP-320) and a key-value store on top.

An entry is committed once all in-sync replicas (the ISR) have it. A controller stores the ISR and appoints the leader
from it. Unlike Kafka, brokers sync every write. The ISR may shrink to one broker, so a majority does not ensure
progress, and no liveness is declared.
"""

from dataclasses import dataclass, replace

from lockstep import Fuzzing, Kind, Machine, NodeId, ms, on_message, on_record, on_request, on_timer
from lockstep.checks import LogCheck
from lockstep.services import Get, KeyValueStore, Put, Redirect, Result

TICK = ms(50)
MAX_LAG = ms(200)  # after which the leader removes a silent follower from the ISR
SESSION_TIMEOUT = ms(300)


@dataclass
class Entry:
    epoch: int
    operation: Get | Put


@dataclass
class Written:
    offset: int
    entries: list[Entry]


@dataclass
class Checkpoint:
    incarnation: int
    high_watermark: int


@dataclass
class Partition:
    version: int
    epoch: int
    leader: NodeId | None
    isr: list[NodeId]
    incarnations: dict[NodeId, int]


@dataclass
class Heartbeat:
    incarnation: int


@dataclass
class AlterIsr:
    version: int
    isr: list[NodeId]


@dataclass
class FindEpochEnd:
    epoch: int
    last_epoch: int
    length: int


@dataclass
class EpochEnd:
    request: FindEpochEnd
    found: int  # the leader's latest epoch that is not after request.last_epoch
    end: int


@dataclass
class Fetch:
    epoch: int
    offset: int


@dataclass
class Fetched:
    request: Fetch
    entries: list[Entry]
    high_watermark: int


@dataclass
class Applied:
    index: int
    value: str


class Broker(Machine):
    kind = Kind(nodes=3, max_nodes=5)
    roles = ("follower", "leader")
    service = KeyValueStore(Get, Put, deduplicates=True)
    checks = [LogCheck(Applied)]
    fuzzing = Fuzzing(timescale=SESSION_TIMEOUT)
    local_delivery = True

    def __init__(self) -> None:
        self.role, self.is_truncating = "follower", True
        self.term = self.commit = self.epoch_start = 0  # commit is the high watermark
        self.partition, self.checkpoint = Partition(0, 0, None, [], {}), Checkpoint(0, 0)
        self.proposal: AlterIsr | None = None
        self._log: list[Entry] = []
        self._fetches: dict[NodeId, Fetch] = {}
        self._heard: dict[NodeId, int] = {}
        self._store: dict[str, str] = {}
        self._results: dict[tuple[int, int], Result] = {}
        self._waiting: dict[tuple[int, int], str] = {}

    @on_record
    def load(self, record: Written | Checkpoint) -> None:
        if isinstance(record, Written):
            self._log[record.offset:] = record.entries
        else:
            self.checkpoint = record

    def save(self, record: Written | Checkpoint) -> None:
        self.load(record)
        self.persist(record)

    def start(self) -> None:
        self.save(replace(self.checkpoint, incarnation=self.checkpoint.incarnation + 1))
        self.apply(self.checkpoint.high_watermark)
        self.tick()

    @on_timer
    def tick(self) -> None:
        self.set_timer("tick", TICK)
        controller = self.nodes_of(Controller)[0]
        self.send_when_durable(controller, Heartbeat(self.checkpoint.incarnation))
        if self.commit != self.checkpoint.high_watermark:
            self.save(replace(self.checkpoint, high_watermark=self.commit))
        if self.proposal:
            self.send(controller, self.proposal)
        elif self.role == "leader":
            self.propose([n for n in self.partition.isr if n == self.id or self.now - self._heard[n] < MAX_LAG])
        self.poll()

    def propose(self, isr: list[NodeId]) -> None:
        if not self.proposal and isr != self.partition.isr:
            self.proposal = AlterIsr(self.partition.version, isr)
            self.send(self.nodes_of(Controller)[0], self.proposal)

    @on_message
    def update(self, sender: NodeId, m: Partition) -> None:
        if m.version <= self.partition.version or m.incarnations.get(self.id) != self.checkpoint.incarnation:
            return
        self.partition, self.proposal = m, None
        if m.epoch > self.term:
            self.term, self.epoch_start = m.epoch, len(self._log)
            self._fetches, self._heard = {}, dict.fromkeys(self.nodes, self.now)
            self.role = "leader" if m.leader == self.id else "follower"
            self.is_truncating = self.role == "follower"
            self.poll()

    def end_of(self, epoch: int) -> int:
        return sum(entry.epoch <= epoch for entry in self._log)

    def epoch_before(self, offset: int) -> int:
        return self._log[offset - 1].epoch if offset else 0

    def question(self) -> FindEpochEnd:
        return FindEpochEnd(self.term, self.epoch_before(len(self._log)), len(self._log))

    def poll(self) -> None:
        """The leader also fetches from itself, to learn how much of its log is durable."""
        if self.partition.leader:
            message = self.question() if self.is_truncating else Fetch(self.term, len(self._log))
            self.send_when_durable(self.partition.leader, message)

    @on_message
    def find_epoch_end(self, sender: NodeId, m: FindEpochEnd) -> None:
        if self.role == "leader" and m.epoch == self.term:
            end = self.end_of(m.last_epoch)
            self.send(sender, EpochEnd(m, self.epoch_before(end), end))

    @on_message
    def epoch_end(self, sender: NodeId, m: EpochEnd) -> None:
        if self.is_truncating and m.request == self.question():
            self.save(Written(min(m.end, self.end_of(m.found)), []))
            self.is_truncating = self.epoch_before(len(self._log)) != m.found
            self.poll()

    @on_message
    def fetch(self, sender: NodeId, m: Fetch) -> None:
        if self.role != "leader" or m.epoch != self.term:
            return
        self._fetches[sender], self._heard[sender] = m, self.now
        if sender not in self.partition.isr and m.offset >= max(self.commit, self.epoch_start):
            self.propose(sorted([*self.partition.isr, sender]))
        isr = self.partition.isr + (self.proposal.isr if self.proposal else [])
        self.apply(min(self._fetches[n].offset if n in self._fetches else 0 for n in isr))
        self.answer(sender, m)

    def answer(self, follower: NodeId, m: Fetch) -> None:
        if follower != self.id:
            self.send_when_durable(follower, Fetched(m, self._log[m.offset:m.offset + 32], self.commit))

    @on_message
    def fetched(self, sender: NodeId, m: Fetched) -> None:
        if not self.is_truncating and m.request == Fetch(self.term, len(self._log)):
            if m.entries:
                self.save(Written(len(self._log), m.entries))
                self.poll()
            self.apply(m.high_watermark)

    def apply(self, upto: int) -> None:
        while self.commit < min(upto, len(self._log)):
            operation = self._log[self.commit].operation
            key = (operation.client, operation.serial)
            self.commit += 1
            self.notify(Applied(self.commit, repr(operation)))
            if key not in self._results:
                self._results[key] = operation.apply(self._store)
            if key in self._waiting:
                self.reply(self._waiting.pop(key), self._results[key])

    @on_request
    def produce(self, operation: Get | Put) -> Redirect | None:
        if self.role != "leader":
            return Redirect(self.partition.leader)
        self._waiting[operation.client, operation.serial] = self.request_id
        self.save(Written(len(self._log), [Entry(self.term, operation)]))
        for follower, fetch in self._fetches.items():
            if fetch.offset == len(self._log) - 1:
                self.answer(follower, fetch)
        self.poll()
        return None


class Controller(Machine):
    kind = Kind(nodes=1)

    def __init__(self) -> None:
        self.partition = Partition(0, 0, None, list(self.nodes_of(Broker)), {})
        self.live: set[NodeId] = set()

    @on_record
    def load(self, record: Partition) -> None:
        self.partition = record

    def start(self) -> None:
        for broker in self.nodes_of(Broker):
            self.set_timer("expire", SESSION_TIMEOUT, broker)

    def publish(self, new: Partition, elect: bool = False) -> None:
        if elect:
            new = replace(new, epoch=new.epoch + 1, leader=min(self.live.intersection(new.isr), default=None))
        self.partition = replace(new, version=new.version + 1)
        self.persist(self.partition)
        for broker in self.nodes_of(Broker):
            self.send_when_durable(broker, self.partition)

    @on_message
    def heartbeat(self, sender: NodeId, m: Heartbeat) -> None:
        self.live.add(sender)
        self.set_timer("expire", SESSION_TIMEOUT, sender)
        old = self.partition
        if m.incarnation > old.incarnations.get(sender, 0):
            self.publish(replace(old, incarnations={**old.incarnations, sender: m.incarnation}), old.leader == sender)
        elif old.leader is None and sender in old.isr:
            self.publish(old, elect=True)
        else:
            self.send_when_durable(sender, old)

    @on_timer
    def expire(self, broker: NodeId) -> None:
        self.live.discard(broker)
        old = self.partition
        if broker in old.isr:
            self.publish(replace(old, isr=[n for n in old.isr if n != broker] or old.isr), old.leader == broker)

    @on_message
    def alter_isr(self, sender: NodeId, m: AlterIsr) -> None:
        if m.version == self.partition.version:
            self.publish(replace(self.partition, isr=m.isr))
