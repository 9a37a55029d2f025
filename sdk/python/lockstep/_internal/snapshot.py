"""Remembers the content of the nodes' objects, to find and undo what a check changes in them."""

from __future__ import annotations

import collections
import enum
import functools
import operator
import random
import types
from typing import Any, Iterable, Iterator, NamedTuple

from .copying import slots_of
from .dispatch import Dispatcher

_PLAIN = frozenset((type(None), int, bool, str, bytes, float))
# A draw from a node's generator only leads to another of the possible runs.
_OPAQUE = (type, types.ModuleType, types.FunctionType, types.MethodType, enum.Enum, random.Random, Dispatcher)
_EFFORT_OF_OBJECT = 30  # as a number of plain values


class Change(NamedTuple):
    field: str  # for a message, as in "the field 'log' of a node"
    only_fills_in: bool


def _is_same(old: Any, new: Any) -> bool:
    return old is new or (type(old) is type(new) and type(old) in _PLAIN and old == new)


def _are_same(old: list[Any], new: list[Any]) -> bool:
    return len(old) == len(new) and (all(map(operator.is_, old, new)) or all(map(_is_same, old, new)))


class _Sequence:
    """A list, a deque or a bytearray."""

    def __init__(self, live: Any) -> None:
        self.live, self.values = live, list(live)

    def changes(self, field: str) -> Iterator[Change]:
        if not _are_same(self.values, list(self.live)):
            yield Change(field, False)

    def restore(self) -> None:
        self.live.clear()
        self.live.extend(self.values)


class _Set(_Sequence):
    def changes(self, field: str) -> Iterator[Change]:
        if len(self.live) != len(self.values) or not self.live.issuperset(self.values):
            yield Change(field, False)

    def restore(self) -> None:
        self.live.clear()
        self.live.update(self.values)


class _Dict(_Sequence):
    """A new key is a default or an entry of a cache."""

    def __init__(self, live: Any) -> None:
        self.live, self.values = live, [*live, *live.values()]

    def changes(self, field: str) -> Iterator[Change]:
        keys, values, size = list(self.live), list(self.live.values()), len(self.values) // 2
        if not _are_same(self.values, keys + values):
            yield Change(field, _are_same(self.values, keys[:size] + values[:size]))

    def restore(self) -> None:
        size = len(self.values) // 2
        self.live.clear()
        for key, value in zip(self.values[:size], self.values[size:]):
            self.live[key] = value


class _Attributes(_Sequence):
    """An attribute that was None is a cache. A new one, and those in `ignored`, do not count."""

    def __init__(self, live: Any, ignored: Iterable[str] = ()) -> None:
        self.live, self.before = live, self.attributes_of(live)
        for name in ignored:
            self.before.pop(name, None)
        self.values = list(self.before.values())

    @staticmethod
    def attributes_of(owner: Any) -> dict[str, Any]:
        return {**getattr(owner, "__dict__", {}), **slots_of(owner)}

    def changed_names(self) -> list[str]:
        now = self.attributes_of(self.live)
        if _are_same(self.values, list(now.values())):
            return []
        return [name for name, old in self.before.items() if not _is_same(old, now.get(name, self))]

    def changes(self, field: str) -> Iterator[Change]:
        for name in self.changed_names():
            yield Change(field or _field_of_node(name), self.before[name] is None)

    def restore(self) -> None:
        for name in self.changed_names():
            object.__setattr__(self.live, name, self.before[name])


def _field_of_node(name: str) -> str:
    return "the messages, timers or records of a node" if name == "_lockstep" else f"the field '{name}' of a node"


@functools.lru_cache(maxsize=1024)
def _parts_of(kind: Any) -> tuple[type[_Sequence], ...]:
    if issubclass(kind, _OPAQUE):
        return ()
    containers = (((list, collections.deque, bytearray), _Sequence), ((set,), _Set), ((dict,), _Dict))
    has_attributes = kind.__dictoffset__ != 0 or getattr(kind, "__slots__", ())
    return (*(part for kinds, part in containers if issubclass(kind, kinds)), *[_Attributes] * bool(has_attributes))


class Snapshot:
    """Holds the objects themselves, so it works for objects that cannot be copied. It cannot see into compiled ones."""

    def __init__(self, machines: Iterable[Any], notices: Iterable[Any], ignored: Iterable[str]) -> None:
        self.machines: list[_Attributes] = []
        self.parts: list[tuple[str, _Sequence]] = []
        self.effort = 0
        self.seen: set[int] = set()
        for machine in machines:
            own = _Attributes(machine, ignored)
            self.machines.append(own)
            self.seen.add(id(machine))
            self.parts.append(("", own))
            self.effort += _EFFORT_OF_OBJECT + len(own.values)
            for name, value in own.before.items():
                if type(value) not in _PLAIN and name != "nodes":
                    self.add(_field_of_node(name), [value])
        self.add("the notices", list(notices))

    def add(self, field: str, pending: list[Any]) -> None:
        for value in pending:
            if id(value) in self.seen:
                continue
            self.seen.add(id(value))
            kind: Any = type(value)
            parts = [part(value) for part in _parts_of(kind)]
            self.parts += [(field, part) for part in parts]
            is_constant = issubclass(kind, (tuple, frozenset))
            for values in [value] if is_constant else [part.values for part in parts]:
                self.effort += _EFFORT_OF_OBJECT + len(values)
                if not _PLAIN.issuperset(map(type, values)):
                    pending += [one for one in values if type(one) not in _PLAIN]

    def added_attributes(self) -> set[str]:
        return {name for own in self.machines for name in vars(own.live).keys() - own.before.keys()}

    def change(self) -> Change | None:
        """Prefers a change that does more than fill in a value."""
        changes = (change for field, part in self.parts for change in part.changes(field))
        return min(changes, key=operator.attrgetter("only_fills_in"), default=None)

    def restore(self) -> None:
        for field, part in self.parts:
            if any(part.changes(field)):
                part.restore()
