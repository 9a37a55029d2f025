"""Ready-made checks of consensus, logs, elections, broadcast and Raft, which read a protocol's notices.

    class Node(Machine):
        checks = [ConsensusCheck(Decided, proposed=Proposed)]

Each check takes the types of the notices, and the names of their fields. The name of a field may be "" for the default,
or None for no field. With `liveness=True`, a check also requires progress. See docs/reference/ready_made_checks.md.
"""

from __future__ import annotations

import dataclasses
from typing import Sequence

from ._internal import registry
from ._internal.encoding import Codec, Json, codec_of, converter, sort_pairs

__all__ = ["BroadcastCheck", "ConsensusCheck", "ElectionCheck", "LogCheck", "RaftCheck"]


@dataclasses.dataclass(frozen=True, kw_only=True)
class ReadyMadeCheck:
    """The base of the ready-made checks, which Lockstep validates and runs."""

    liveness: bool = False
    name: str = ""  # the first word of the check's rules

    def __post_init__(self) -> None:
        if registry.decorated is None:
            raise RuntimeError(f"the {type(self).__name__} is created too late; list it in the class's `checks`")
        registry.ready_made.append(self)

    def notices(self) -> dict[str, Codec]:
        """The codecs of the notices that the check reads, by parameter."""
        keys = [field.name for field in dataclasses.fields(self) if str(field.type).startswith("type")]
        return {key: codec_of(getattr(self, key)) for key in keys if getattr(self, key) is not None}

    def describe(self) -> Json:
        """The check in the form of the step protocol."""
        kind = type(self).__name__.removesuffix("Check").lower()
        return {"check": kind} | vars(self) | {key: codec.name for key, codec in self.notices().items()}


@dataclasses.dataclass(frozen=True)
class ConsensusCheck(ReadyMadeCheck):
    """All nodes decide the same proposed value, in each slot if the notice has one."""

    decided: type
    _: dataclasses.KW_ONLY
    proposed: type | None = None
    value: str = "value"
    slot: str | None = ""
    once: bool = False  # a node repeats a decision only after a restart


@dataclasses.dataclass(frozen=True)
class LogCheck(ReadyMadeCheck):
    """All nodes apply the same submitted values, in order and without gaps."""

    applied: type
    _: dataclasses.KW_ONLY
    submitted: type | None = None
    restored: type | None = None  # the node has installed a snapshot that ends at `index`
    index: str = "index"
    value: str = "value"
    first_index: int = 1
    noop: object = None  # needs no submission, and may repeat
    unique: bool = False  # no value has two indexes

    def describe(self) -> Json:
        encode = codec_of(self.applied).encoders.get(self.value) or converter(type(self.noop), True)
        return super().describe() | {"noop": None if self.noop is None else sort_pairs(encode(self.noop))}


@dataclasses.dataclass(frozen=True)
class ElectionCheck(ReadyMadeCheck):
    """There is at most one leader in each term or, with term=None, at any time."""

    elected: type
    _: dataclasses.KW_ONLY
    resigned: type | None = None
    term: str | None = "term"
    leader: str | None = ""  # without this field, the node that emits the notice is the leader


@dataclasses.dataclass(frozen=True)
class BroadcastCheck(ReadyMadeCheck):
    """Nodes deliver only messages that were broadcast, at most once each, and in the declared order."""

    delivered: type
    _: dataclasses.KW_ONLY
    sent: type
    value: str = "value"
    origin: str | None = ""
    id: str | None = ""
    order: str | Sequence[str] = ()  # "fifo", "causal" or "total"
    redelivers: bool = False  # a node may deliver a message again after a restart
    uniform: bool = False  # liveness also covers the messages that only crashed nodes delivered


@dataclasses.dataclass(frozen=True)
class RaftCheck(ReadyMadeCheck):
    """The invariants of Raft, for the notices in `lockstep.raft`."""
