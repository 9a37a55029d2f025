"""MongoDB's replication (Zhou and Mu, NSDI 2021), with a key-value store whose reads go through the log.

Elections are as in Raft, but a secondary pulls entries from any node that is ahead of it, whatever that node's term.
Positions travel back along the same chain to the primary. An entry's index takes the place of its timestamp.
"""

from dataclasses import dataclass

from lockstep import Fuzzing, Machine, NodeId, ms, on_message, on_record, on_request, on_timer, seconds
from lockstep.checks import LogCheck
from lockstep.services import Get, KeyValueStore, Put, Redirect, Result

HEARTBEAT = ms(50)
SOURCE_TIMEOUT = ms(150)
OpTime = tuple[int, int]  # the term and the index of an entry


@dataclass
class Entry:
    term: int
    operation: Get | Put | None


@dataclass
class Ballot:
    term: int
    vote: NodeId | None


@dataclass
class Written:
    start: int
    entries: list[Entry]


@dataclass
class RequestVote:
    term: int
    last: OpTime


@dataclass
class Vote:
    term: int


@dataclass
class Heartbeat:
    term: int
    is_primary: bool
    last: OpTime
    commit_point: OpTime


@dataclass
class Find:
    term: int
    after: OpTime


@dataclass
class Batch:
    term: int
    after: OpTime
    entries: list[Entry]


@dataclass
class Diverged:
    term: int
    last: OpTime
    terms: list[int]  # of all entries of the sync source


@dataclass
class UpdatePosition:
    term: int
    positions: dict[NodeId, OpTime]


@dataclass
class Applied:
    index: int
    value: str


class Member(Machine):
    roles = ("follower", "candidate", "leader")
    service = KeyValueStore(Get, Put, deduplicates=True)
    checks = [LogCheck(Applied)]
    fuzzing = Fuzzing(timescale=ms(400), recovers_within=seconds(6), min_nodes=3, max_nodes=5)
    local_delivery = True

    def __init__(self) -> None:
        self.role, self.term, self.commit = "follower", 0, 0
        self.vote: NodeId | None = None
        self.primary: NodeId | None = None
        self.source: NodeId | None = None
        self.commit_point: OpTime = (0, 0)
        self._log: list[Entry] = []
        self._votes: set[NodeId] = set()
        self._positions: dict[NodeId, OpTime] = {}
        self._cursors: dict[NodeId, OpTime] = {}  # of the nodes that wait for the next entry
        self._store: dict[str, str] = {}
        self._results: dict[tuple[int, int], Result] = {}
        self._waiting: dict[tuple[int, int], str] = {}

    @on_record
    def load(self, record: Ballot | Written) -> None:
        if isinstance(record, Ballot):
            self.term, self.vote = record.term, record.vote
        else:
            self._log[record.start:] = record.entries

    def save(self, record: Ballot | Written) -> None:
        self.load(record)
        self.persist(record)

    def start(self) -> None:
        self.wait()
        self.beat()

    def wait(self) -> None:
        self.set_timer("election", ms(self.random.randint(200, 400)))

    def optime(self, index: int) -> OpTime:
        return (self._log[index - 1].term if 0 < index <= len(self._log) else 0, index)

    def last(self) -> OpTime:
        return self.optime(len(self._log))

    def is_behind(self, other: OpTime) -> bool:
        return self.last() < other

    def observe(self, term: int) -> None:
        if term > self.term:
            self.save(Ballot(term, None))
            self.role, self.primary = "follower", None

    @on_timer
    def election(self) -> None:
        self.wait()
        if self.role != "leader":
            self.save(Ballot(self.term + 1, self.id))
            self.role, self.primary, self.source, self._votes = "candidate", None, None, set()
            for node in self.nodes:
                self.send_when_durable(node, RequestVote(self.term, self.last()))

    @on_message
    def request_vote(self, sender: NodeId, m: RequestVote) -> None:
        self.observe(m.term)
        if m.term == self.term and self.vote in (None, sender) and m.last >= self.last():
            self.save(Ballot(self.term, sender))
            self.wait()
            self.send_when_durable(sender, Vote(self.term))

    @on_message
    def count_vote(self, sender: NodeId, m: Vote) -> None:
        if self.role == "candidate" and m.term == self.term:
            self._votes.add(sender)
            if 2 * len(self._votes) > len(self.nodes):
                self.role, self.primary = "leader", self.id
                self.append([Entry(self.term, None)])
                self.beat()

    @on_timer
    def beat(self) -> None:
        self.set_timer("beat", HEARTBEAT)
        self.send_to_peers(Heartbeat(self.term, self.role == "leader", self.last(), self.commit_point))

    @on_message
    def heartbeat(self, sender: NodeId, m: Heartbeat) -> None:
        self.observe(m.term)
        is_primary = m.is_primary and m.term == self.term
        if is_primary:
            self.role, self.primary = "follower", sender
            self.wait()
        if m.commit_point[0] == self.last()[0]:  # so the commit point is on this node's branch of the history
            self.advance(m.commit_point)
        if self.role == "follower" and self.source in (None, sender) and (is_primary or self.is_behind(m.last)):
            self.source = sender
            self.set_timer("drop_source", SOURCE_TIMEOUT)
            self.pull()

    @on_timer
    def drop_source(self) -> None:
        self.source = None

    def pull(self) -> None:
        positions = {**self._positions, self.id: self.last()}
        self.send_when_durable(self.source or self.id, UpdatePosition(self.term, positions))
        if self.source:
            self.send_when_durable(self.source, Find(self.term, self.last()))

    @on_message
    def find(self, sender: NodeId, m: Find) -> None:
        self.observe(m.term)
        index = m.after[1]
        if m.after == self.last():
            self._cursors[sender] = m.after
        elif m.after == self.optime(index):
            self.send_when_durable(sender, Batch(self.term, m.after, self._log[index:index + 32]))
        else:
            self.send_when_durable(sender, Diverged(self.term, self.last(), [entry.term for entry in self._log]))

    def append(self, entries: list[Entry]) -> None:
        self.save(Written(len(self._log), entries))
        cursors, self._cursors = self._cursors, {}
        for node, after in cursors.items():
            self.find(node, Find(self.term, after))
        self.pull()

    @on_message
    def batch(self, sender: NodeId, m: Batch) -> None:
        self.observe(m.term)
        if sender == self.source and m.after == self.last():
            self.append(m.entries)

    @on_message
    def roll_back(self, sender: NodeId, m: Diverged) -> None:
        self.observe(m.term)
        if sender == self.source and self.is_behind(m.last):
            common = sum(entry.term == term for entry, term in zip(self._log, m.terms))
            self.save(Written(common, []))
            self.pull()

    @on_message
    def update_position(self, sender: NodeId, m: UpdatePosition) -> None:
        self.observe(m.term)
        news = {node: at for node, at in m.positions.items() if at > self._positions.get(node, (0, 0))}
        self._positions.update(news)
        if self.role == "leader":
            indexes = sorted((index for term, index in self._positions.values() if term == self.term), reverse=True)
            if 2 * len(indexes) > len(self.nodes):
                self.advance((self.term, indexes[len(self.nodes) // 2]))
        elif news and self.source:
            self.send(self.source, UpdatePosition(self.term, dict(self._positions)))

    def advance(self, commit_point: OpTime) -> None:
        self.commit_point = max(self.commit_point, commit_point)
        while self.commit < min(commit_point[1], len(self._log)):
            entry = self._log[self.commit]
            self.commit += 1
            self.notify(Applied(self.commit, repr(entry)))
            if entry.operation:
                key = (entry.operation.client, entry.operation.serial)
                if key not in self._results:
                    self._results[key] = entry.operation.apply(self._store)
                if key in self._waiting:
                    self.reply(self._waiting.pop(key), self._results[key])

    @on_request
    def operation(self, operation: Get | Put) -> Redirect | None:
        if self.role != "leader":
            return Redirect(self.primary)
        self._waiting[operation.client, operation.serial] = self.request_id
        self.append([Entry(self.term, operation)])
        return None
