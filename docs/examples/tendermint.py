"""One height of Tendermint (Buchman, Kwon and Milosevic, "The latest gossip on BFT consensus", 2018).

In each round a leader proposes a value, and the nodes vote twice. A node that precommits a value locks on it, and
prevotes for another only after a quorum has prevoted for that one in a later round. Fewer than a third of the nodes may
be Byzantine. As in the paper, links are reliable and nodes do not restart. Line numbers refer to its Algorithm 1.
"""

from dataclasses import dataclass

from lockstep import NodeId, ms, on_message, on_timer
from lockstep.byzantine import Byzantine, ByzantineMachine, Signed


@dataclass(frozen=True)
class Proposal(Signed):
    round: int
    value: int
    valid_round: int  # an earlier round in which a quorum prevoted for the value, or 0


@dataclass(frozen=True)
class Vote(Signed):
    round: int
    step: str  # "prevote" or "precommit"
    value: int | None


@dataclass
class Proposed:
    value: int


@dataclass
class Decided:
    value: int


class Tendermint(ByzantineMachine):
    byzantine = Byzantine(round=["round"], phase="step", phases=["prevote", "precommit"], reliable_links=True,
                          progress="once")

    def __init__(self) -> None:
        self.round = 0
        self.step = "propose"
        self.locked_round = self.valid_round = 0
        self.locked_value: int | None = None
        self.valid_value: int | None = None
        self.decision: int | None = None
        self.log: dict[int, list[Proposal | Vote]] = {}  # the verified messages of each round
        self.timed_steps: set[str] = set()  # of this round

    def start(self) -> None:
        self.start_round(1)

    def start_round(self, round: int) -> None:
        self.round, self.step, self.timed_steps = round, "propose", set()
        self.start_timeout("propose")
        if self.leader_of(round) == self.id:
            value = self.valid_value
            if value is None:
                value = self.random.randrange(1_000_000)
                self.notify(Proposed(value))
            self.gossip(self.sign(Proposal(round, value, self.valid_round)))
        self.advance()

    @on_message
    def proposal(self, sender: NodeId, proposal: Proposal) -> None:
        if proposal.signer == self.leader_of(proposal.round):
            self.receive(proposal)

    @on_message
    def vote(self, sender: NodeId, vote: Vote) -> None:
        self.receive(vote)

    def receive(self, message: Proposal | Vote) -> None:
        if self.decision is not None or message in self.log.get(message.round, []):
            return
        if not self.verify(message):
            return
        self.gossip(message)
        if message.round > self.round and len({each.signer for each in self.log[message.round]}) > self.f:  # line 55
            self.start_round(message.round)
        else:
            self.advance()

    def gossip(self, message: Proposal | Vote) -> None:
        """Relays every message once, so that all honest nodes receive what any of them has received."""
        self.log.setdefault(message.round, []).append(message)
        for peer in self.peers:
            if peer != message.signer:
                self.send(peer, message)

    def cast(self, step: str, value: int | None) -> None:
        self.step = step
        self.gossip(self.sign(Vote(self.round, step, value)))

    def proposals(self, round: int) -> list[Proposal]:
        return [each for each in self.log.get(round, []) if isinstance(each, Proposal)]

    def votes(self, round: int, step: str) -> list[Vote]:
        return [each for each in self.log.get(round, []) if isinstance(each, Vote) and each.step == step]

    def has_quorum(self, round: int, step: str, value: int | None) -> bool:
        return len({vote.signer for vote in self.votes(round, step) if vote.value == value}) >= self.quorum

    def advance(self) -> None:
        """Applies the rules in an order in which none enables an earlier one."""
        self.try_prevote()
        self.try_precommit()
        for step in ("prevote", "precommit"):  # lines 34 and 47
            voters = {vote.signer for vote in self.votes(self.round, step)}
            if len(voters) >= self.quorum and step in (self.step, "precommit"):
                self.start_timeout(step)
        self.try_decide()

    def try_prevote(self) -> None:
        for proposal in self.proposals(self.round):  # lines 22 and 28
            value, since = proposal.value, proposal.valid_round
            justified = since == 0 or (since < self.round and self.has_quorum(since, "prevote", value))
            if self.step == "propose" and justified:
                allowed = self.locked_round <= since or self.locked_value == value
                self.cast("prevote", value if allowed else None)

    def try_precommit(self) -> None:
        for proposal in self.proposals(self.round):  # line 36
            if self.step != "propose" and self.has_quorum(self.round, "prevote", proposal.value):
                self.valid_round, self.valid_value = self.round, proposal.value
                if self.step == "prevote":
                    self.locked_round, self.locked_value = self.round, proposal.value
                    self.cast("precommit", proposal.value)
        if self.step == "prevote" and self.has_quorum(self.round, "prevote", None):  # line 44
            self.cast("precommit", None)

    def try_decide(self) -> None:
        for round in self.log:  # line 49
            for proposal in self.proposals(round):
                if self.decision is None and self.has_quorum(round, "precommit", proposal.value):
                    self.decision = proposal.value
                    self.notify(Decided(proposal.value))

    def start_timeout(self, step: str) -> None:
        if step not in self.timed_steps:
            self.timed_steps.add(step)
            self.set_timer("timeout", ms(40 + 10 * self.round), self.round, step)

    @on_timer
    def timeout(self, round: int, step: str) -> None:
        if round != self.round or self.decision is not None:
            return
        if step == "precommit":  # line 65
            self.start_round(round + 1)
        elif step == self.step:  # lines 57 and 61
            self.cast("prevote" if step == "propose" else "precommit", None)
            self.advance()
