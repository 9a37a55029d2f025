"""Steps a single node and checks its effects. Run these tests with pytest."""

from lockstep import NodeId, ms
from lockstep.testing import Node, Send, SetTimer

from ring_election import Arrived, Candidate, Leader, RingElection as Machine


def test_a_higher_candidate_is_forwarded() -> None:
    node = Node(Machine, id=1, nodes=3)
    node.start()
    candidate = Candidate(NodeId(3))
    assert node.receive(3, candidate) == [Send(3, Arrived()), Send(2, candidate), SetTimer("answer_due", ms(20))]


def test_a_silent_node_is_skipped() -> None:
    node = Node(Machine, id=1, nodes=3)
    assert Send(2, Candidate(node.id)) in node.start()
    assert Send(3, Candidate(node.id)) in node.fire("answer_due")


def test_a_heartbeat_does_not_restart_the_skipping() -> None:
    node = Node(Machine, id=1, nodes=5)
    node.start()
    leader = Leader(NodeId(5))
    assert Send(2, leader) in node.receive(5, leader)
    assert Send(3, leader) in node.fire("answer_due")
    assert Send(2, leader) not in node.receive(5, leader)
    assert Send(4, leader) in node.fire("answer_due")


def test_a_node_that_hears_nothing_leads() -> None:
    node = Node(Machine, id=1, nodes=3)
    node.start()
    node.advance(ms(40))
    assert node.machine.role == "leader"
