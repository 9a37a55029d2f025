"""A log of BookKeeper ledgers (Junqueira, Kelly and Reed, 2013), with a key-value store on top.

A ledger has one writer, which sends each entry to all bookies and waits for a majority. Another writer takes over by
fencing the ledger, recovering its last entries, and closing it in the metadata store. That writer owns the next ledger.
Positions count through all ledgers. The ensemble of bookies never changes.
"""

from bisect import bisect_right
from dataclasses import dataclass

from lockstep import Fuzzing, Kind, Machine, NodeId, ms, on_message, on_record, on_request, on_timer, seconds
from lockstep.checks import LogCheck
from lockstep.services import Get, KeyValueStore, Put, Redirect, Result

TICK = ms(50)


@dataclass
class Heartbeat:
    ledger: int


@dataclass
class Open:
    pass


@dataclass
class Close:
    ledger: int
    end: int
    attempt: int


@dataclass
class Ledgers:
    ends: list[int]  # of the closed ledgers; the next one is open
    owner: int  # the attempt that closed the latest ledger


@dataclass
class Add:
    ledger: int
    position: int
    operation: Get | Put
    confirmed: int  # BookKeeper's "last add confirmed"
    is_recovery: bool


@dataclass
class Added:
    ledger: int
    position: int
    is_refused: bool


@dataclass
class Fence:
    ledger: int


@dataclass
class Fenced:
    ledger: int
    confirmed: int


@dataclass
class Read:
    attempt: int
    ledger: int
    position: int
    fences: bool


@dataclass
class Entries:
    request: Read
    operations: list[Get | Put]


@dataclass
class Applied:
    index: int
    value: str


class Writer(Machine):
    kind = Kind(nodes=2, max_nodes=3)
    roles = ("follower", "candidate", "leader")
    service = KeyValueStore(Get, Put, deduplicates=True)
    checks = [LogCheck(Applied)]
    fuzzing = Fuzzing(timescale=ms(400), recovers_within=seconds(6))

    def __init__(self) -> None:
        self.role, self.phase = "follower", "idle"
        self.leader: NodeId | None = None
        self.term = self.commit = self.confirmed = self._attempt = 0  # term is the number of the open ledger
        self._bookies = self.nodes_of(Bookie)
        self._ack_quorum = len(self._bookies) // 2 + 1
        self._coverage = len(self._bookies) - self._ack_quorum + 1  # so many bookies meet every ack quorum
        self._ends: list[int] = []
        self._log: list[Get | Put] = []
        self._answered: set[NodeId] = set()
        self._acks: dict[int, set[NodeId]] = {}
        self._store: dict[str, str] = {}
        self._results: dict[tuple[int, int], Result] = {}
        self._waiting: dict[tuple[int, int], str] = {}

    def start(self) -> None:
        self.follow(None)
        self.tick()

    def follow(self, leader: NodeId | None) -> None:
        self.role, self.phase, self.leader = "follower", "idle", leader
        self.set_timer("take_over", ms(self.random.randint(200, 400)))

    @on_message
    def heartbeat(self, sender: NodeId, m: Heartbeat) -> None:
        if m.ledger > self.term or (m.ledger == self.term and self.role == "follower"):
            self.term = m.ledger
            self.follow(sender)

    @on_timer
    def take_over(self) -> None:
        del self._log[self.commit:]
        self.role, self.leader, self._attempt, self._acks = "candidate", None, self.random.getrandbits(50), {}
        self.enter("open")

    def enter(self, phase: str) -> None:
        self.phase, self._answered = phase, set()
        self.ask()

    @on_timer
    def tick(self) -> None:
        self.set_timer("tick", TICK)
        self.ask()
        if self.phase in ("read", "close", "write"):
            for position in range(self.confirmed, len(self._log))[:32]:
                self.add(position)

    def to_bookies(self, message: object) -> None:
        for bookie in self._bookies:
            self.send(bookie, message)

    def ask(self) -> None:
        """Sends the message of the current phase."""
        metadata, position = self.nodes_of(Metadata)[0], len(self._log)
        if self.phase == "open":
            self.send(metadata, Open())
        elif self.phase == "fence":
            self.to_bookies(Fence(self.term))
        elif self.phase == "read":
            is_recovery = position >= self.confirmed
            self.to_bookies(Read(self._attempt, bisect_right(self._ends, position), position, fences=is_recovery))
        elif self.phase == "close" and self.confirmed == position:
            self.send(metadata, Close(self.term, position, self._attempt))
        elif self.phase == "write":
            for writer in self.nodes_of(Writer):
                if writer != self.id:
                    self.send(writer, Heartbeat(self.term))

    @on_message
    def ledgers(self, sender: NodeId, m: Ledgers) -> None:
        if self.phase == "open" and len(m.ends) >= self.term:
            self.term, self._ends, self.confirmed = len(m.ends), m.ends, max([self.commit, *m.ends])
            self.enter("fence")
        elif self.phase == "close" and len(m.ends) > self.term:
            self.term = len(m.ends)
            if m.owner != self._attempt:
                return self.follow(None)
            self.role, self.leader, self._acks = "leader", self.id, {}
            self.apply()
            self.enter("write")

    @on_message
    def fenced(self, sender: NodeId, m: Fenced) -> None:
        if self.phase == "fence" and m.ledger == self.term:
            self._answered.add(sender)
            self.confirmed = max(self.confirmed, m.confirmed)
            if len(self._answered) >= self._coverage:
                self.enter("read")

    @on_message
    def entries(self, sender: NodeId, m: Entries) -> None:
        position = len(self._log)
        if self.phase != "read" or (m.request.attempt, m.request.position) != (self._attempt, position):
            return
        if m.operations and position < self.confirmed:
            self._log += m.operations[:[*self._ends, self.confirmed][m.request.ledger] - position]
            self.enter("read")
        elif m.operations:
            self._log.append(m.operations[0])
            self.add(position)
            self.enter("read")
        elif position >= self.confirmed:
            self._answered.add(sender)
            if len(self._answered) >= self._coverage:
                self.enter("close")

    def add(self, position: int) -> None:
        self.to_bookies(Add(self.term, position, self._log[position], self.commit, self.role != "leader"))

    @on_message
    def added(self, sender: NodeId, m: Added) -> None:
        if m.ledger != self.term or self.phase not in ("read", "close", "write"):
            return
        if m.is_refused:
            return self.follow(None) if self.role == "leader" else None
        self._acks.setdefault(m.position, set()).add(sender)
        while self.confirmed < len(self._log) and len(self._acks.get(self.confirmed, ())) >= self._ack_quorum:
            self.confirmed += 1
            if self.phase == "close":
                self.ask()
        if self.role == "leader":
            self.apply()

    def apply(self) -> None:
        while self.commit < self.confirmed:
            operation = self._log[self.commit]
            key = (operation.client, operation.serial)
            self.commit += 1
            self.notify(Applied(self.commit, repr(operation)))
            if key not in self._results:
                self._results[key] = operation.apply(self._store)
            if key in self._waiting:
                self.reply(self._waiting.pop(key), self._results[key])

    @on_request
    def operation(self, operation: Get | Put) -> Redirect | None:
        if self.role != "leader":
            return Redirect(self.leader)
        self._waiting[operation.client, operation.serial] = self.request_id
        self._log.append(operation)
        self.add(len(self._log) - 1)
        return None


class Bookie(Machine):
    kind = Kind(nodes=3, max_nodes=5)

    def __init__(self) -> None:
        self.fenced: set[int] = set()
        self.confirmed: dict[int, int] = {}
        self._entries: dict[tuple[int, int], Get | Put] = {}

    @on_record
    def load(self, record: Add | Fence) -> None:
        if isinstance(record, Fence):
            self.fenced.add(record.ledger)
        else:
            self._entries[record.ledger, record.position] = record.operation
            self.confirmed[record.ledger] = max(self.confirmed.get(record.ledger, 0), record.confirmed)

    def save(self, record: Add | Fence) -> None:
        self.load(record)
        self.persist(record)

    @on_message
    def add(self, sender: NodeId, m: Add) -> None:
        is_refused = m.ledger in self.fenced and not m.is_recovery
        if not is_refused and (m.ledger, m.position) not in self._entries:
            self.save(m)
        self.send_when_durable(sender, Added(m.ledger, m.position, is_refused))

    @on_message
    def fence(self, sender: NodeId, m: Fence) -> None:
        if m.ledger not in self.fenced:
            self.save(m)
        self.send_when_durable(sender, Fenced(m.ledger, self.confirmed.get(m.ledger, 0)))

    @on_message
    def read(self, sender: NodeId, m: Read) -> None:
        if m.fences and m.ledger not in self.fenced:
            self.save(Fence(m.ledger))
        operations: list[Get | Put] = []
        while len(operations) < 64 and (key := (m.ledger, m.position + len(operations))) in self._entries:
            operations.append(self._entries[key])
        self.send_when_durable(sender, Entries(m, operations))


class Metadata(Machine):
    """Takes the place of ZooKeeper."""

    kind = Kind(nodes=1)

    def __init__(self) -> None:
        self.ledgers = Ledgers([], 0)

    @on_record
    def load(self, record: Close) -> None:
        self.ledgers = Ledgers([*self.ledgers.ends, record.end], record.attempt)

    @on_message
    def request(self, sender: NodeId, m: Open | Close) -> None:
        if isinstance(m, Close) and m.ledger == len(self.ledgers.ends):
            self.load(m)
            self.persist(m)
        self.send_when_durable(sender, self.ledgers)
