"""What the modules below `session` and `protocol` need from those two, which they cannot import without a cycle.

Only type checkers read this module. They also check that Session and Protocol provide these members.
"""

import typing
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ..units import NodeId
from .encoding import Codec, Convert, Json


class AnyMachine(typing.Protocol):
    """A Machine, as a cluster sees it."""

    id: NodeId


class Definitions(typing.Protocol):
    """A Protocol, or its part for one kind of machine."""

    machine: type[Any]
    hints: dict[str, Any]
    handlers: dict[str, dict[str, tuple[Codec, str]]]
    timers: set[str]
    hooks: dict[type, list[str]]
    checks: dict[str, Json]
    compared_notices: set[str]

    def encode(self, purpose: str, value: Any) -> str: ...


class _Run(typing.Protocol):
    nodes: tuple[NodeId, ...]
    notices: dict[type, list[Any]]

    @property
    def protocol(self) -> Definitions: ...

    @property
    def running(self) -> Mapping[int, AnyMachine]: ...

    def nodes_of(self, kind: type | str) -> tuple[NodeId, ...]: ...


class MachineHost(_Run, typing.Protocol):
    """A Session, as a machine sees it."""

    message_writers: dict[type, Callable[[Any], str]]
    signed: set[str]
    leaders: tuple[list[NodeId], list[NodeId]]
    coin_secret: int

    def call(self, name: str, members: str, /) -> Any: ...

    def uncached_call(self, name: str, members: str, /) -> Any: ...

    def rounded_delay(self, timer: str, delay: float) -> int: ...


class CheckedRun(_Run, typing.Protocol):
    """A Session, as a check sees it."""

    faulty: frozenset[NodeId]
    traced: bool
    notice_readers: dict[type, str]
    conflict_makers: set[str]

    def global_time(self) -> int: ...

    def monitors(self) -> Iterable[Any]: ...

    def warn(self, text: str) -> None: ...


class SteppedRun(CheckedRun, typing.Protocol):
    """A Session, as the end of a step sees it."""

    time: int | None
    unviolated: Json

    def guarded(self, name: str, check: Convert) -> Convert: ...

    def is_handled(self, event: Json) -> bool: ...

    def result(self, machine: Any, with_liveness: bool) -> str: ...
