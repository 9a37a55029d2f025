"""A single election: any node may ask for votes, each node votes once, and a majority wins."""

from dataclasses import dataclass

from lockstep import Cluster, Machine, NodeId, invariant, on_message, on_record, on_request, sometimes


@dataclass
class Campaign:
    pass


@dataclass
class Vote:
    candidate: NodeId


@dataclass
class Won:
    pass


class Voter(Machine):
    def __init__(self) -> None:
        self.choice: NodeId | None = None
        self.votes: set[NodeId] = set()

    @on_request
    def campaign(self, request: Campaign) -> None:
        for node in self.nodes:
            self.send(node, request)

    @on_message
    def asked(self, sender: NodeId, message: Campaign) -> None:
        if self.choice is None:
            self.choice = sender
            self.persist(Vote(sender))
            self.send_when_durable(sender, Vote(sender))

    @on_record
    def recover(self, record: Vote) -> None:
        self.choice = record.candidate

    @on_message
    def count(self, sender: NodeId, message: Vote) -> None:
        if 2 * len(self.votes) <= len(self.nodes):
            self.votes.add(sender)
            if 2 * len(self.votes) > len(self.nodes):
                self.notify(Won())


@invariant
def one_winner(cluster: Cluster[Voter]) -> None:
    winners = sorted({notice.node for notice in cluster.notices(Won)})
    assert len(winners) <= 1, f"the nodes {winners} have all won"


@sometimes
def elected(cluster: Cluster[Voter]) -> bool:
    return bool(cluster.notices(Won))
