"""Invariants that see every step and have a memory."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, TypeVar

from ._internal.encoding import Json, decode_named, snake_case
from ._internal.forgotten_return import require_used_condition
from ._internal.registry import mark, require_plain_function
from .units import NodeId

if TYPE_CHECKING:
    from ._internal.interfaces import CheckedRun

_C = TypeVar("_C", bound=type)


class Step:
    """One step of a node. A monitor must not change the machine, and should keep only plain data about it.

    machine  The machine after the step.
    event    "started", "received", "timer_fired", "requested", "persisted", "connected" or "disconnected".
    sender   The sender of a message, or None.
    timer    The label of the timer that fired, or None.
    effects  All effects in their order, as objects of the step protocol.
    """

    def __init__(self, session: CheckedRun, machine: Any, event: Json, effects: list[Json]) -> None:
        self._session, self._event = session, event
        self.machine, self.effects = machine, effects
        self.event: str = event["event"]
        self.sender: NodeId | None = event.get("from")
        self.timer: str | None = event.get("timer")

    @property
    def now(self) -> int:
        """The time of the run in nanoseconds, whatever the node's clock shows."""
        return self._session.global_time()

    @property
    def message(self) -> Any:
        """The message or request that has arrived, or None."""
        purpose = {"received": "on_message", "requested": "on_request"}.get(self.event)
        return purpose and self._decode(purpose, self._event)

    @property
    def sent(self) -> list[tuple[NodeId, Any]]:
        """Each message that left in this step, after its receiver."""
        return [(effect["to"], self._decode("on_message", effect)) for effect in self._of("send")]

    @property
    def records(self) -> list[Any]:
        """The records that the step has appended."""
        return [self._decode("on_record", effect) for effect in self._of("persist")]

    @property
    def replies(self) -> list[Any]:
        """The replies that left in this step."""
        return [decode_named(effect) for effect in self._of("answer")]

    @property
    def notices(self) -> list[Any]:
        """The values that the step has passed to notify()."""
        return [decode_named(effect) for effect in self._of("notify")]

    def _of(self, kind: str) -> list[Json]:
        return [effect for effect in self.effects if effect["effect"] == kind]

    def _decode(self, purpose: str, payload: Json) -> Any:
        return self._session.protocol.handlers[purpose][payload["type"]][0].decode(payload["body"])


def monitor(kind: _C) -> _C:
    """Marks a class whose `observe(self, step)` must hold after every step, as an @invariant must.

    Each run creates one instance, without arguments. It survives crashes, and `lockstep explore` compares its state.
    """
    if not isinstance(kind, type) or not callable(observe := getattr(kind, "observe", None)):
        raise TypeError("write @monitor directly above a class that has the method observe(self, step)")
    require_plain_function(observe, "method")
    warning = require_used_condition(observe, "method")

    def create(cluster: object) -> Any:
        return kind()
    create.__name__ = create.__qualname__ = snake_case(kind.__name__)
    create.__doc__ = kind.__doc__
    mark(create, "monitor", warning)
    return kind
