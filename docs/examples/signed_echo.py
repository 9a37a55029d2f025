"""Consistent broadcast with signed echoes (Reiter, 1994), once in each round.

The leader of a round proposes a value. Every node signs the first proposal that it receives in that round. The leader
sends a quorum of those votes to everybody as a certificate, and a node that receives a certificate decides its value.
Any two quorums share an honest node, so a faulty leader cannot obtain certificates for two values.
"""

from dataclasses import dataclass

from lockstep import Duration, Fuzzing, NodeId, ms, on_message, on_timer, seconds
from lockstep.byzantine import Byzantine, ByzantineMachine, Signed


@dataclass
class Config:
    round_length: Duration = ms(50)


@dataclass(frozen=True)
class Proposal(Signed):
    round: int
    value: int


@dataclass(frozen=True)
class Vote(Signed):
    round: int
    value: int


@dataclass
class Certificate:
    round: int
    value: int
    votes: list[Vote]


@dataclass
class Proposed:
    slot: int
    value: int


@dataclass
class Decided:
    slot: int
    value: int
    proposer: NodeId


class SignedEcho(ByzantineMachine):
    config: Config
    byzantine = Byzantine(round=["round"])
    fuzzing = Fuzzing(timescale=ms(50), recovers_within=seconds(1), min_nodes=4)

    def __init__(self) -> None:
        self.voted: set[int] = set()
        self.decided: set[int] = set()
        self.votes: dict[tuple[int, int], dict[NodeId, Vote]] = {}

    def start(self) -> None:
        self.begin_round(1)

    def broadcast(self, message: object) -> None:
        for node in self.nodes:
            self.send(node, message)

    @on_timer
    def begin_round(self, round: int) -> None:
        self.set_timer("begin_round", self.config.round_length, round + 1)
        if self.leader_of(round) == self.id:
            value = self.random.randrange(1_000_000)
            self.notify(Proposed(round, value))
            self.broadcast(self.sign(Proposal(round, value)))

    @on_message
    def proposal(self, sender: NodeId, proposal: Proposal) -> None:
        from_leader = proposal.signer == self.leader_of(proposal.round) and self.verify(proposal)
        if from_leader and proposal.round not in self.voted:
            self.voted.add(proposal.round)
            self.send(proposal.signer, self.sign(Vote(proposal.round, proposal.value)))

    @on_message
    def vote(self, sender: NodeId, vote: Vote) -> None:
        votes = self.votes.setdefault((vote.round, vote.value), {})
        if vote.signer not in votes and self.verify(vote):
            votes[vote.signer] = vote
            if len(votes) == self.quorum:
                self.broadcast(Certificate(vote.round, vote.value, list(votes.values())))

    @on_message
    def certificate(self, sender: NodeId, certificate: Certificate) -> None:
        round, value = certificate.round, certificate.value
        signers = {vote.signer for vote in certificate.votes
                   if vote.round == round and vote.value == value and self.verify(vote)}
        if len(signers) >= self.quorum and round not in self.decided:
            self.decided.add(round)
            self.notify(Decided(round, value, self.leader_of(round)))
