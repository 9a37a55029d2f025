"""A key-value store with Raft that compacts its log (Ongaro's dissertation, chapters 3, 5 and 6).

When the log has grown enough, a node writes one record with its whole state, and discards the older records once that
record is durable. A follower that needs discarded entries gets the leader's state instead. Reads pass through the log.
Nodes may crash and restart, and the network may lose, duplicate and reorder messages.
"""

from dataclasses import dataclass, field

from lockstep import Fuzzing, Machine, NodeId, ms, on_message, on_record, on_request, on_timer, seconds
from lockstep.checks import LogCheck
from lockstep.services import Append, Cas, Delete, Get, KeyValueStore, Operation, Put, Redirect, Result

HEARTBEAT = ms(100)
ELECTION_TIMEOUT = ms(500)  # up to twice as long
SNAPSHOT_RETRY = seconds(2)
BATCH = 100  # entries in one message


@dataclass
class Config:
    snapshot_every: int = field(default=1000, metadata={"fuzz": (1, 5, 20)})  # entries


@dataclass
class Entry:
    term: int
    operation: Operation | None  # none in a leader's first entry


@dataclass
class Session:
    """The latest write of a client, so that a retry has no effect."""

    serial: int
    result: Result


@dataclass
class State:
    """The result of the entries up to `index`, which is from `term`."""

    index: int
    term: int
    store: dict[str, str]
    sessions: dict[int, Session]


@dataclass
class RequestVote:
    term: int
    last: tuple[int, int]  # the term and index of the candidate's last entry


@dataclass
class Vote:
    term: int


@dataclass
class AppendEntries:
    term: int
    previous: int
    previous_term: int
    entries: list[Entry]
    commit: int


@dataclass
class InstallSnapshot:
    term: int
    state: State


@dataclass
class Appended:
    term: int
    success: bool
    index: int  # the logs match up to here; after a failure, they may match


@dataclass
class Saved:
    term: int
    voted: NodeId | None
    previous: int
    entries: list[Entry]  # replace everything after `previous`


@dataclass
class Snapshot:
    """Replaces all older records."""

    state: State
    rest: Saved


@dataclass
class Applied:
    index: int
    value: Entry


@dataclass
class Restored:
    index: int


class Replica(Machine):
    config: Config
    service = KeyValueStore(Get, Put, Cas, Append, Delete, deduplicates=True)
    checks = [LogCheck(Applied, restored=Restored)]
    fuzzing = Fuzzing(recovers_within=seconds(15))
    local_delivery = True  # a node votes for itself, and acknowledges its own entries
    roles = ["leader", "follower", "candidate"]

    def __init__(self) -> None:
        self.majority = len(self.nodes) // 2 + 1
        self.role = "follower"
        self.term = 0
        self.voted: NodeId | None = None
        self.leader: NodeId | None = None
        self.votes: set[NodeId] = set()
        self.state = State(0, 0, {}, {})
        self.base, self.base_term = 0, 0  # of the last entry that was compacted
        self.log: list[Entry] = []  # the entries after `base`
        self.snapshot_record = 0  # the number of the latest Snapshot since the start
        # Only the leader uses these, and only within one term.
        self.sent: dict[NodeId, int] = {}
        self.matched: dict[NodeId, int] = {}
        self.snapshot_due: dict[NodeId, int] = {}
        self.waiting: dict[int, str] = {}  # request IDs by log index

    @property
    def commit(self) -> int:
        return self.state.index

    @property
    def last(self) -> int:
        return self.base + len(self.log)

    def term_at(self, index: int) -> int:
        return self.log[index - self.base - 1].term if index > self.base else self.base_term

    # Records and compaction (chapter 5)

    def save(self, previous: int, entries: list[Entry]) -> None:
        self.log[previous - self.base:] = entries
        self.persist(Saved(self.term, self.voted, previous, entries))

    def compact(self) -> None:
        """Replaces the applied entries with the state."""
        del self.log[:self.commit - self.base]
        self.base, self.base_term = self.state.index, self.state.term
        self.snapshot_record = self.persist(Snapshot(self.state, Saved(self.term, self.voted, self.base, self.log)))

    def persisted(self, upto: int) -> None:
        if 0 < self.snapshot_record <= upto:
            self.discard_records(self.snapshot_record)

    @on_record
    def restore(self, record: Saved) -> None:
        """The first record may be any discarded one. The log is then wrong until the Snapshot replaces it."""
        self.term, self.voted = record.term, record.voted
        self.log[record.previous - self.base:] = record.entries

    @on_record
    def restore_snapshot(self, record: Snapshot) -> None:
        self.state = record.state
        self.base, self.base_term = record.state.index, record.state.term
        self.restore(record.rest)

    def start(self) -> None:
        if self.base > 0:
            self.notify(Restored(self.base))
        self.await_leader()

    @on_message
    def install_snapshot(self, sender: NodeId, message: InstallSnapshot) -> None:
        if not self.follow(sender, message.term):
            return
        state = message.state
        if state.index > self.commit:
            if state.index > self.last or self.term_at(state.index) != state.term:
                self.log = []
            self.state = state
            self.compact()
            self.notify(Restored(state.index))
        self.send_when_durable(sender, Appended(self.term, True, state.index))

    # Elections (section 3.4)

    def await_leader(self) -> None:
        self.set_timer("campaign", self.random.randint(ELECTION_TIMEOUT, 2 * ELECTION_TIMEOUT))

    def observe_term(self, term: int) -> None:
        if term > self.term:
            if self.role == "leader":
                self.await_leader()
            self.role, self.term, self.voted, self.leader = "follower", term, None, None
            self.votes, self.waiting = set(), {}
            self.save(self.last, [])

    @on_timer
    def campaign(self) -> None:
        self.observe_term(self.term + 1)
        self.role = "candidate"
        self.await_leader()
        request = RequestVote(self.term, (self.term_at(self.last), self.last))
        self.request_vote(self.id, request)
        self.send_to_peers(request)

    @on_message
    def request_vote(self, sender: NodeId, message: RequestVote) -> None:
        self.observe_term(message.term)
        is_current = message.term == self.term and message.last >= (self.term_at(self.last), self.last)
        if is_current and self.voted in (None, sender):
            self.voted = sender
            self.save(self.last, [])
            self.await_leader()
            self.send_when_durable(sender, Vote(self.term))

    @on_message
    def vote(self, sender: NodeId, message: Vote) -> None:
        if message.term != self.term or self.role != "candidate":
            return
        self.votes.add(sender)
        if len(self.votes) >= self.majority and self.id in self.votes:  # its own vote shows that the term is durable
            self.role, self.leader = "leader", self.id
            self.sent = dict.fromkeys(self.peers, self.last)
            self.matched, self.snapshot_due = dict.fromkeys(self.nodes, 0), dict.fromkeys(self.peers, 0)
            self.cancel_timer("campaign")
            self.propose(None)
            self.set_timer("heartbeat", HEARTBEAT)

    # Replication (section 3.5)

    @on_request
    def request(self, operation: Operation) -> None:
        if self.role != "leader":
            self.reply(self.request_id, Redirect(self.leader))
            return
        self.waiting[self.last + 1] = self.request_id
        self.propose(operation)

    def propose(self, operation: Operation | None) -> None:
        self.save(self.last, [Entry(self.term, operation)])
        self.send_when_durable(self.id, Appended(self.term, True, self.last))
        for peer in self.peers:
            self.replicate(peer)

    @on_timer
    def heartbeat(self) -> None:
        if self.role == "leader":
            for peer in self.peers:
                self.replicate(peer)
            self.set_timer("heartbeat", HEARTBEAT)

    def replicate(self, peer: NodeId) -> None:
        if self.sent[peer] < self.base and self.now >= self.snapshot_due[peer]:
            self.sent[peer], self.snapshot_due[peer] = self.commit, self.now + SNAPSHOT_RETRY
            self.send(peer, InstallSnapshot(self.term, self.state))
            return
        previous = max(self.sent[peer], self.base)
        entries = self.log[previous - self.base:previous - self.base + BATCH]
        self.sent[peer] = previous + len(entries)
        self.send(peer, AppendEntries(self.term, previous, self.term_at(previous), entries, self.commit))

    def follow(self, sender: NodeId, term: int) -> bool:
        """Whether the sender is the current leader."""
        self.observe_term(term)
        if term < self.term:
            self.send(sender, Appended(self.term, False, 0))
            return False
        self.role, self.leader = "follower", sender
        self.await_leader()
        return True

    @on_message
    def append_entries(self, sender: NodeId, message: AppendEntries) -> None:
        if not self.follow(sender, message.term):
            return
        previous = message.previous
        if previous > self.last or previous > self.base and self.term_at(previous) != message.previous_term:
            self.send(sender, Appended(self.term, False, self.last if previous > self.last else self.commit))
            return
        for index, entry in enumerate(message.entries, previous + 1):
            if index > self.last or index > self.base and self.term_at(index) != entry.term:
                self.save(index - 1, message.entries[index - 1 - previous:])
                break
        self.send_when_durable(sender, Appended(self.term, True, previous + len(message.entries)))
        self.execute(min(message.commit, previous + len(message.entries)))

    @on_message
    def appended(self, sender: NodeId, message: Appended) -> None:
        self.observe_term(message.term)
        if message.term != self.term or self.role != "leader":
            return
        if not message.success:
            self.sent[sender] = max(self.matched[sender], min(message.index, self.sent[sender]))
            return
        self.matched[sender] = max(self.matched[sender], message.index)
        index = sorted(self.matched.values())[-self.majority]
        if index > self.commit and self.term_at(index) == self.term:
            self.execute(index)
        if sender != self.id and self.sent[sender] < self.last:
            self.replicate(sender)

    def execute(self, upto: int) -> None:
        for index in range(self.commit + 1, upto + 1):
            entry = self.log[index - self.base - 1]
            self.state.index, self.state.term = index, entry.term
            self.notify(Applied(index, entry))
            result = entry.operation and self.apply(entry.operation)
            if (request_id := self.waiting.pop(index, None)) and result:
                self.reply(request_id, result)
        # A larger state is written less often, so the cost for each entry stays the same.
        if self.commit - self.base >= max(self.config.snapshot_every, len(self.state.store)):
            self.compact()

    def apply(self, operation: Operation) -> Result | None:
        """Returns nothing for a write that its client has given up (section 6.3)."""
        if isinstance(operation, Get):
            return operation.apply(self.state.store)
        sessions = self.state.sessions
        if operation.client not in sessions or sessions[operation.client].serial < operation.serial:
            sessions[operation.client] = Session(operation.serial, operation.apply(self.state.store))
        session = sessions[operation.client]
        return session.result if session.serial == operation.serial else None
