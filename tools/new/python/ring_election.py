"""Leader election on a ring, after Chang and Roberts (Communications of the ACM, May 1979).

A node that stops hearing from its leader sends its own ID around the ring. Nodes forward only IDs that are higher than
their own, and a node whose ID comes back becomes the leader. A node that does not respond is skipped.
During a network partition, each side elects its own leader.
"""

from dataclasses import dataclass

from lockstep import (Cluster, Duration, Fuzzing, Machine, NodeId, eventually, invariant, metric, ms, on_message,
                      on_timer, seconds, sometimes)


@dataclass
class Config:
    """The keys of `config` in a scenario."""

    heartbeat: Duration = ms(100)  # interval of the leader's announcements
    answer_timeout: Duration = ms(20)  # wait before a silent node is skipped
    leader_timeout: Duration = ms(500)  # wait before an election starts

    def __post_init__(self) -> None:
        if not 0 < self.heartbeat < self.leader_timeout:
            raise ValueError("heartbeat must be above 0 and below leader_timeout")


@dataclass
class Candidate:
    """Travels around the ring to propose a node as leader."""

    id: NodeId


@dataclass
class Leader:
    """Travels around the ring to announce the leader."""

    id: NodeId


@dataclass
class Arrived:
    """Acknowledges a message to the node that forwarded it."""


@dataclass
class ElectionStarted:
    """A notice for the trace and the checks."""


@dataclass
class LeaderAccepted:
    """A notice that this node has accepted a leader, which may be the node itself."""

    id: NodeId


class RingElection(Machine):
    config: Config
    leader: NodeId | None  # a scenario can make assertions about attributes that are declared here

    roles = ("leader", "follower", "candidate")
    local_delivery = True  # a node's messages to itself bypass the network
    fuzzing = Fuzzing(latency=ms(9), recovers_within=seconds(3), needs_majority=False)

    def __init__(self) -> None:
        self.leader = None
        self.pending: Candidate | Leader | None = None  # forwarded, but not acknowledged yet
        self.target = self.id  # the node to which the pending message was sent

    @property
    def role(self) -> str:
        return "leader" if self.leader == self.id else "follower" if self.leader else "candidate"

    def start(self) -> None:
        self.start_election()

    @on_message
    def candidate(self, sender: NodeId, message: Candidate) -> None:
        self.send(sender, Arrived())
        if message.id > self.id:
            self.forward(message)
        elif message.id == self.id and self.leader is None:
            self.announce()

    @on_message
    def announcement(self, sender: NodeId, message: Leader) -> None:
        self.send(sender, Arrived())
        if message.id > self.id:
            self.accept(message.id)
            self.set_timer("leader_due", self.config.leader_timeout)
            self.forward(message)

    @on_message
    def arrived(self, sender: NodeId, message: Arrived) -> None:
        if self.pending and sender == self.target:
            self.pending = None
            self.cancel_timer("answer_due")

    @on_timer
    def leader_due(self) -> None:
        if self.leader == self.id:
            self.announce()
        else:
            self.start_election()

    @on_timer
    def answer_due(self) -> None:
        if self.pending and self.pending.id != self.target:
            self.try_next()
        else:
            self.pending = None  # a message that skipped its originator would circulate forever

    def start_election(self) -> None:
        self.leader = None
        self.notify(ElectionStarted())
        self.set_timer("leader_due", self.config.leader_timeout)
        self.forward(Candidate(self.id))

    def announce(self) -> None:
        self.accept(self.id)
        self.set_timer("leader_due", self.config.heartbeat)
        self.forward(Leader(self.id))

    def accept(self, leader: NodeId) -> None:
        if self.leader != leader:
            self.leader = leader
            self.notify(LeaderAccepted(leader))

    def forward(self, message: Candidate | Leader) -> None:
        if self.pending and self.pending.id > message.id:
            return  # the higher ID takes priority, and the originator of this message will retry
        if self.pending == message:
            return  # starting again at every heartbeat could keep it from getting past the silent nodes
        self.pending, self.target = message, self.id
        self.try_next()

    def try_next(self) -> None:
        self.target = NodeId(self.target % len(self.nodes) + 1)
        if self.target != self.id:
            self.send(self.target, self.pending)
            self.set_timer("answer_due", self.config.answer_timeout)
            return
        self.pending = None  # no other node responds
        if self.leader is None:
            self.announce()


@invariant
def no_lower_leader(cluster: Cluster[RingElection]) -> None:
    for node in cluster:
        assert node.leader is None or node.leader >= node.id, f"n{node.id} follows n{node.leader}"


@eventually
def greatest_leads(group: Cluster[RingElection]) -> None:
    greatest = max(node.id for node in group)
    for node in group:
        assert node.leader == greatest, f"n{node.id} does not follow n{greatest}"


@metric
def leader_changes(cluster: Cluster[RingElection]) -> int:
    """Number of times that another node became leader"""
    leaders = [notice.node for notice in cluster.notices(LeaderAccepted) if notice.value.id == notice.node]
    return sum(old != new for old, new in zip(leaders, leaders[1:]))


@sometimes
def leader_changed(cluster: Cluster[RingElection]) -> bool:
    accepted = cluster.notices(LeaderAccepted)
    return len(accepted) > 1 and accepted[0].value.id != accepted[-1].value.id
