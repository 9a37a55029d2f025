"""Protocols that tolerate Byzantine faults: their declaration, quorums, leaders and signatures.

See docs/how-to/test_byzantine_protocols.md.
"""

import dataclasses
import typing
from typing import NamedTuple, Sequence, TypeVar

from ._internal.encoding import payload_of
from .machine import Machine
from .units import NodeId

__all__ = ["Byzantine", "ByzantineMachine", "Signed"]

_S = TypeVar("_S", bound="Signed")


class Byzantine(NamedTuple):
    """What the simulator must know to attack a protocol with faulty nodes, and to check the honest ones.

    round             Fields such as "view" or "block.round". The first that a message has is its round.
    phase             The field that holds a message's phase. By default, the phase is the message's name.
    phases            The values of that field.
    nodes_per_fault   The protocol tolerates f faulty nodes among nodes_per_fault * f + 1.
    first_round       The number of the first round.
    has_leaders       Whether the machine uses leader_of().
    reliable_links    Whether a round's partition delays messages instead of dropping them.
    decision          A notice with the field `value`, and optionally `slot` and `proposer`.
    proposal          A notice with `value`, and optionally `slot`. "" turns off the check of validity.
    traitors_propose  Whether it is valid to decide a value that a traitor made up.
    progress          What the honest nodes must achieve after the faults.
    """

    round: Sequence[str] = ()
    phase: str = ""
    phases: Sequence[str] = ()
    nodes_per_fault: int = 3
    first_round: int = 1
    has_leaders: bool = True
    reliable_links: bool = False
    decision: str = "decided"
    proposal: str = "proposed"
    traitors_propose: bool = True
    progress: typing.Literal["continuous", "once", "broadcast", "none"] = "continuous"


@dataclasses.dataclass(frozen=True, kw_only=True)
class Signed:
    """The base of a frozen dataclass that carries its own signature. Signed values may contain one another."""

    signer: NodeId = NodeId(0)
    signature: str = ""


class ByzantineMachine(Machine):
    """A node of a protocol that tolerates Byzantine faults. Declare `byzantine = Byzantine(...)` in a subclass."""

    byzantine = Byzantine()

    @property
    def f(self) -> int:
        """The number of faulty nodes that the protocol tolerates."""
        return (len(self.nodes) - 1) // self.byzantine.nodes_per_fault

    @property
    def quorum(self) -> int:
        """Any two sets of this many nodes have an honest node in common."""
        return (len(self.nodes) + self.f) // 2 + 1

    def leader_of(self, round: int) -> NodeId:
        """The leader that the scenario appoints. By default, the nodes take turns."""
        listed, later = self._lockstep.session.leaders
        index = max(0, round - self.byzantine.first_round)
        if index < len(listed) and listed[index]:
            return listed[index]
        if index >= len(listed) and later:
            return later[(index - len(listed)) % len(later)]
        return self.nodes[index % len(self.nodes)]

    def sign(self, value: _S) -> _S:
        """Returns a copy with this node's signature, which covers the type and all other fields."""
        own = dataclasses.replace(_require_signed(value), signer=self.id)
        session, unsigned = self._lockstep.session, payload_of(own)
        signature = session.call("sign", unsigned)
        signed = dataclasses.replace(own, signature=signature)
        payload = payload_of(signed)
        # A __post_init__ could have changed a field, which makes the signature invalid.
        if (session.call is not session.uncached_call and signed.signature == signature
                and payload.replace(signature, "", 1) == unsigned):
            if len(session.signed) >= 4096:
                session.signed.clear()
            session.signed.add(payload)
        return signed

    def verify(self, value: Signed) -> bool:
        """Whether `value.signer` signed the value. Does not verify the signed values within it."""
        session, payload = self._lockstep.session, payload_of(_require_signed(value))
        return payload in session.signed or bool(session.call("verify", payload))


def _require_signed(value: _S) -> _S:
    if not isinstance(value, Signed):
        raise TypeError(f"{type(value).__name__} has no signature; derive it from Signed")
    return value
