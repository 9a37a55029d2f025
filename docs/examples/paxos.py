"""Single-decree Paxos (Lamport, "Paxos Made Simple", 2001). Every node is a proposer, an acceptor and a learner.

A proposer asks a majority to promise its ballot, and then to accept a value. If any promise reports an accepted value,
the proposer must use the one with the highest ballot. Nodes may crash and restart, and the network may lose, duplicate
and reorder messages.
"""

from dataclasses import dataclass

from lockstep import Cluster, Machine, NodeId, eventually, ms, on_message, on_record, on_request, on_timer
from lockstep.checks import ConsensusCheck

Ballot = tuple[int, int]  # a round, and the proposer's ID to break ties


@dataclass
class Propose:
    value: int


@dataclass
class Prepare:
    ballot: Ballot


@dataclass
class Accept:
    ballot: Ballot
    value: int


@dataclass
class Promise:
    ballot: Ballot
    accepted: Accept | None


@dataclass
class Accepted:
    ballot: Ballot
    value: int


@dataclass
class Reject:
    promised: Ballot


@dataclass
class Round:
    number: int


@dataclass
class Proposed:
    value: int


@dataclass
class Decided:
    value: int


class Paxos(Machine):
    checks = [ConsensusCheck(Decided, proposed=Proposed)]

    def __init__(self) -> None:
        self.majority = len(self.nodes) // 2 + 1
        # Proposer
        self.wanted: int | None = None
        self.round = 0  # the highest that this node has used or lost to
        self.ballot: Ballot | None = None  # set while it collects promises
        self.promises: dict[NodeId, Accept | None] = {}
        # Acceptor
        self.promised: Ballot = (0, 0)
        self.accepted: Accept | None = None
        # Learner
        self.votes: dict[Ballot, set[NodeId]] = {}
        self.decision: int | None = None

    @on_record
    def restore_round(self, record: Round) -> None:
        self.round = record.number

    @on_record
    def restore_promise(self, record: Prepare) -> None:
        self.promised = record.ballot

    @on_record
    def restore_vote(self, record: Accept) -> None:
        self.promised, self.accepted = record.ballot, record

    @on_request
    def propose(self, request: Propose) -> None:
        if self.wanted is None and self.decision is None:
            self.wanted = request.value
            self.notify(Proposed(request.value))
            self.begin_ballot()

    @on_timer
    def begin_ballot(self) -> None:
        self.round += 1
        self.ballot, self.promises = (self.round, self.id), {}
        self.persist(Round(self.round))  # a restarted proposer must not use a ballot again
        for node in self.nodes:
            self.send_when_durable(node, Prepare(self.ballot))
        self.set_timer("begin_ballot", ms(self.random.randint(100, 200)))

    @on_message
    def prepare(self, sender: NodeId, message: Prepare) -> None:
        if message.ballot < self.promised:
            self.send(sender, Reject(self.promised))
            return
        self.promised = message.ballot
        self.persist(message)
        self.send_when_durable(sender, Promise(message.ballot, self.accepted))

    @on_message
    def promise(self, sender: NodeId, message: Promise) -> None:
        if self.wanted is None or message.ballot != self.ballot:
            return
        self.promises[sender] = message.accepted
        if len(self.promises) >= self.majority:
            reported = [accepted for accepted in self.promises.values() if accepted]
            value = max(reported, key=lambda accepted: accepted.ballot).value if reported else self.wanted
            for node in self.nodes:
                self.send(node, Accept(self.ballot, value))
            self.ballot = None

    @on_message
    def accept(self, sender: NodeId, message: Accept) -> None:
        if message.ballot < self.promised:
            self.send(sender, Reject(self.promised))
            return
        self.promised, self.accepted = message.ballot, message
        self.persist(message)
        for node in self.nodes:
            self.send_when_durable(node, Accepted(message.ballot, message.value))

    @on_message
    def reject(self, sender: NodeId, message: Reject) -> None:
        self.round = max(self.round, message.promised[0])

    @on_message
    def learn(self, sender: NodeId, message: Accepted) -> None:
        voters = self.votes.setdefault(message.ballot, set())
        voters.add(sender)
        if len(voters) >= self.majority and self.decision is None:
            self.decision = message.value
            self.notify(Decided(message.value))
            self.cancel_timer("begin_ballot")


@eventually
def proposers_decide(group: Cluster[Paxos]) -> None:
    waiting = [node.id for node in group if node.wanted is not None and node.decision is None]
    assert not (group.is_majority and waiting), f"the nodes {waiting} have not decided"
