"""The effects, timers and records of one machine."""

from __future__ import annotations

import dataclasses
from typing import TYPE_CHECKING, Any

from ..cluster import Notice

if TYPE_CHECKING:
    from .interfaces import MachineHost

_MAX_EFFECTS = 100_000  # messages and timer changes of one step
too_many_effects: type[Exception] = RuntimeError  # stored fingerprints have this name; planting.py sets another
# A snapshot or a recovery may have one of these for each item of the state, so only the timeout limits them.
_UNLIMITED_EFFECTS = ('{"effect":"persist"', '{"effect":"notify"', '{"effect":"answer"')


@dataclasses.dataclass
class Runtime:
    """The library's part of a machine's state."""

    session: MachineHost
    effects: list[str]  # of the current step, as JSON
    timers: dict[str, tuple[str, tuple[object, ...]]]  # by label: the handler's name and arguments
    held: list[tuple[int, str]]  # messages, each with the record for which it waits
    seed: int
    written: int = 0
    durable: int = 0
    released: int = 0
    noticed: list[Notice[Any]] | None = None  # of a copy: its notices since it was made

    def emit(self, effect: str) -> None:
        if len(self.effects) >= _MAX_EFFECTS:
            self.limit_effects()
        self.effects.append(effect)

    def limit_effects(self) -> None:
        """Counts only when the number of effects has doubled, so that the total time is linear."""
        multiple, rest = divmod(len(self.effects), _MAX_EFFECTS)
        if rest or multiple.bit_count() > 1:
            return
        if sum(not effect.startswith(_UNLIMITED_EFFECTS) for effect in self.effects) >= _MAX_EFFECTS:
            raise too_many_effects(f"more than {_MAX_EFFECTS} messages and timer changes in one step; look for an "
                                   "endless loop")

    def sending(self, to: int, message: object) -> str:
        if type(to) is not int or not 1 <= to <= len(self.session.nodes):
            raise ValueError(f"cannot send to {to!r}; the nodes are numbered 1 to {len(self.session.nodes)}")
        write = self.session.message_writers.get(type(message))
        payload = write(message) if write else self.session.protocol.encode("on_message", message)
        return f'{{"effect":"send","to":{to},{payload}}}'

    def timer_label(self, name: str, arguments: tuple[object, ...]) -> str:
        if name not in self.session.protocol.timers:
            raise ValueError(f"no timer is named {name!r}; pass the name of a method that has @on_timer")
        return f"{name}({', '.join(map(repr, arguments))})" if arguments else name
