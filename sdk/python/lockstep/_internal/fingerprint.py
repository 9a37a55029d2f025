"""Reduces the state of a machine to plain data, by which a search recognises states."""

from __future__ import annotations

import enum
import functools
import hashlib
import random
import types
from typing import Any, Iterable, Iterator

from .copying import has_only_attributes, parts_of
from .dispatch import Dispatcher

_UNBOUND = (types.ModuleType, type, type(None))  # the owners of built-in functions
_PLAIN = frozenset((type(None), int, bool, str, bytes, float))


class Refused(Exception):
    """The protocol cannot be searched."""


def digest_of(data: Any) -> str:
    return hashlib.sha256(repr(data).encode()).hexdigest()


_digest_of_words = functools.lru_cache(maxsize=256)(digest_of)


def state_of_generator(generator: random.Random) -> tuple[Any, ...]:
    """Abbreviates the generator's 625 words, which would take longer to print than the rest of a machine."""
    version, words, spare = generator.getstate()
    return version, _digest_of_words(words), spare


class Fingerprint:
    """`seen` numbers the mutable objects by their ids. If `is_exact`, the protocol's own copying hooks are ignored."""

    def __init__(self, seen: dict[int, tuple[int, Any]], is_exact: bool) -> None:
        self.seen = seen
        self.is_exact = is_exact

    def members_of(self, items: Any) -> Any:
        """A set of objects that are hashed by their addresses has another order in each copy, so it is sorted."""
        by_address: Any = object.__hash__
        if not _PLAIN.issuperset(map(type, items)) and any(type(item).__hash__ is by_address
                                                           for item in items - {None}):
            return sorted(items, key=lambda item: repr(Fingerprint(dict(self.seen), self.is_exact).of(item)))
        return items

    def of_each(self, items: Iterable[Any]) -> list[Any]:
        return [item if type(item) in _PLAIN else self.of(item) for item in items]

    def of(self, value: Any) -> Any:
        """Data that is equal only for values that behave alike, including their order and the objects they share."""
        kind: Any = type(value)
        seen = self.seen
        if kind in _PLAIN:
            return value
        if kind is tuple:
            return ["tuple", self.of_each(value)]
        if kind is frozenset:
            return ["frozenset", self.of_each(self.members_of(value))]
        is_container = kind is list or kind is dict or kind is set
        is_simple = not is_container and self.is_exact and has_only_attributes(kind)
        if not is_container and not is_simple and (constant := self.of_constant(value)):
            return constant
        if id(value) in seen:
            return ["shared", seen[id(value)][0]]
        if is_container or not getattr(getattr(kind, "__dataclass_params__", None), "frozen", False):
            seen[id(value)] = (len(seen), value)  # keeps a temporary object alive, so that its id is not used again
        if is_container and not value:
            return [kind.__name__]
        if kind is dict:
            return ["dict", self.of_each(value), self.of_each(value.values())]
        if is_container:
            return [kind.__name__, self.of_each(self.members_of(value) if kind is set else value)]
        if is_simple:
            return ["instance", id(kind), self.of_each(vars(value)), self.of_each(vars(value).values())]
        if kind is random.Random:
            return ["random", state_of_generator(value)]
        try:
            parts = (self.is_exact and parts_of(value)) or value.__reduce_ex__(4)
        except TypeError as error:
            raise Refused(f"a search cannot save a {kind.__name__} ({error}); keep plain data instead") from error
        return ["object", self.of_each(tuple(part) if isinstance(part, Iterator) else part for part in parts)]

    @staticmethod
    def of_constant(value: Any) -> list[Any] | None:
        """Identifies a value that all copies share, such as a function."""
        if isinstance(value, types.FunctionType):
            if "<locals>" in value.__qualname__ and (value.__closure__ or value.__defaults__ or value.__kwdefaults__):
                raise Refused(f"a search cannot copy the local function {value.__qualname__}; store plain data "
                              "instead")
            return ["function", id(value.__code__)]
        if isinstance(value, types.BuiltinMethodType) and not isinstance(value.__self__, _UNBOUND):
            raise Refused(f"a search cannot copy the bound method {value.__qualname__}; store its object instead")
        return ["constant", id(value)] if isinstance(value, (type, enum.Enum, types.ModuleType, Dispatcher)) else None
