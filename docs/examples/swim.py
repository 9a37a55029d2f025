"""SWIM failure detection (Das, Gupta and Motivala, 2002) for a fixed set of nodes.

In each period a node pings one peer, first directly and then through others. A silent peer becomes a suspect, and is
declared dead unless it refutes the rumour with a higher incarnation number. Rumours travel on the pings and acks.
In the paper, death is final. Here a node can refute its death too, so that it rejoins after a restart or a partition.
"""

from dataclasses import dataclass
from enum import IntEnum

from lockstep import Cluster, Fuzzing, Machine, NodeId, at_end, eventually, ms, on_message, on_timer

PERIOD = ms(200)
PING_TIMEOUT = ms(50)
SUSPICION_TIMEOUT = ms(600)
HELPERS = 3


class Status(IntEnum):
    ALIVE = 0
    SUSPECT = 1
    DEAD = 2


@dataclass(frozen=True, order=True)
class Rumour:
    """Of two rumours about a node, the greater overrides the other (section 4.2)."""

    node: NodeId
    incarnation: int
    status: Status


@dataclass
class Probe:
    origin: NodeId
    target: NodeId
    number: int


@dataclass
class Ping:
    """A receiver other than the target passes it on, like the paper's ping-req."""

    probe: Probe
    rumours: list[Rumour]


@dataclass
class Ack:
    probe: Probe
    rumours: list[Rumour]


class Swim(Machine):
    fuzzing = Fuzzing(needs_majority=False)

    def __init__(self) -> None:
        self.members = {node: Rumour(node, 0, Status.ALIVE) for node in self.nodes}
        self.sends_left: dict[NodeId, int] = {}  # for each recent rumour
        self.targets: list[NodeId] = []
        self.periods = 0
        self.unanswered: Probe | None = None

    def start(self) -> None:
        self.set_timer("next_period", PERIOD)

    @on_timer
    def next_period(self) -> None:
        self.set_timer("next_period", PERIOD)
        self.periods += 1
        if self.unanswered:
            silent = self.members[self.unanswered.target]
            self.learn(Rumour(silent.node, silent.incarnation, Status.SUSPECT))
            self.unanswered = None
        if not self.targets:  # taking turns bounds the time to detection (section 4.3)
            self.targets = list(self.peers)
            self.random.shuffle(self.targets)
        if self.targets:
            self.unanswered = Probe(self.id, self.targets.pop(), self.periods)
            self.transmit(self.unanswered.target, Ping, self.unanswered)
            self.set_timer("ask_helpers", PING_TIMEOUT)

    @on_timer
    def ask_helpers(self) -> None:
        if self.unanswered:
            others = [peer for peer in self.peers
                      if peer != self.unanswered.target and self.members[peer].status == Status.ALIVE]
            for helper in self.random.sample(others, min(HELPERS, len(others))):
                self.transmit(helper, Ping, self.unanswered)

    @on_message
    def ping(self, sender: NodeId, message: Ping) -> None:
        for rumour in message.rumours:
            self.learn(rumour)
        if message.probe.target == self.id:
            self.transmit(sender, Ack, message.probe)
        else:
            self.transmit(message.probe.target, Ping, message.probe)

    @on_message
    def ack(self, sender: NodeId, message: Ack) -> None:
        for rumour in message.rumours:
            self.learn(rumour)
        if message.probe.origin != self.id:
            self.transmit(message.probe.origin, Ack, message.probe)
        elif message.probe == self.unanswered:
            self.unanswered = None

    def transmit(self, to: NodeId, kind: type[Ping] | type[Ack], probe: Probe) -> None:
        """Adds the recent rumours. The one about the target always goes along, so that the target can refute it."""
        subjects = sorted({probe.target, *self.sends_left})
        self.sends_left = {node: left - 1 for node, left in self.sends_left.items() if left > 1}
        self.send(to, kind(probe, [self.members[node] for node in subjects]))

    def learn(self, rumour: Rumour) -> None:
        if rumour <= self.members[rumour.node]:
            return
        if rumour.node == self.id:
            rumour = Rumour(self.id, rumour.incarnation + 1, Status.ALIVE)
        self.members[rumour.node] = rumour
        self.sends_left[rumour.node] = 2 * len(self.nodes).bit_length()
        self.notify(rumour)
        if rumour.status == Status.SUSPECT:
            self.set_timer("declare_dead", SUSPICION_TIMEOUT, rumour.node)
        else:
            self.cancel_timer("declare_dead", rumour.node)

    @on_timer
    def declare_dead(self, node: NodeId) -> None:
        self.learn(Rumour(node, self.members[node].incarnation, Status.DEAD))


@eventually
def views_are_accurate(group: Cluster[Swim]) -> None:
    reachable = {node.id for node in group}
    for node in group:
        for member in node.members.values():
            expected = Status.ALIVE if member.node in reachable else Status.DEAD
            assert member.status == expected, f"n{node.id} considers n{member.node} {member.status.name}"


@at_end
def only_suspects_die(cluster: Cluster[Swim]) -> None:
    seen = set()
    for notice in cluster.notices(Rumour):
        rumour = notice.value
        seen.add(rumour)
        assert rumour.status != Status.DEAD or Rumour(rumour.node, rumour.incarnation, Status.SUSPECT) in seen, \
            f"n{notice.node} declared incarnation {rumour.incarnation} of n{rumour.node} dead, which nobody suspected"
