"""Reduces the state of a machine to plain data, by which a search recognises states."""

from __future__ import annotations

import enum
import random
import types
from typing import Any, Iterator

from .copying import parts_of
from .dispatch import Dispatcher

_UNBOUND = (types.ModuleType, type, type(None))  # the owners of built-in functions


class Refused(Exception):
    """The protocol cannot be searched."""


class Fingerprint:
    """`seen` numbers the mutable objects by their ids. If `is_exact`, the protocol's own copying hooks are ignored."""

    def __init__(self, seen: dict[int, tuple[int, Any]], is_exact: bool) -> None:
        self.seen = seen
        self.is_exact = is_exact

    def items_of(self, items: Any) -> Any:
        """A set of objects that are hashed by their addresses has another order in each copy, so it is sorted."""
        by_address: Any = object.__hash__
        if type(items) in (set, frozenset) and any(type(item).__hash__ is by_address for item in items - {None}):
            return sorted(items, key=lambda item: repr(Fingerprint(dict(self.seen), self.is_exact).of(item)))
        return items.items() if type(items) is dict else items

    def of(self, value: Any) -> Any:
        """Data that is equal only for values that behave alike, including their order and the objects they share."""
        kind, seen = type(value), self.seen
        if value is None or kind in (int, bool, str, bytes, float):
            return value
        if kind in (tuple, frozenset):
            return [kind.__name__, *map(self.of, self.items_of(value))]
        if isinstance(value, types.FunctionType):
            if "<locals>" in value.__qualname__ and (value.__closure__ or value.__defaults__ or value.__kwdefaults__):
                raise Refused(f"a search cannot copy the local function {value.__qualname__}; store plain data "
                              "instead")
            return ["function", id(value.__code__)]
        if isinstance(value, types.BuiltinMethodType) and not isinstance(value.__self__, _UNBOUND):
            raise Refused(f"a search cannot copy the bound method {value.__qualname__}; store its object instead")
        if isinstance(value, (type, enum.Enum, types.ModuleType, Dispatcher)):
            return ["constant", id(value)]
        if id(value) in seen:
            return ["shared", seen[id(value)][0]]
        if not getattr(getattr(kind, "__dataclass_params__", None), "frozen", False):
            seen[id(value)] = (len(seen), value)  # keeps a temporary object alive, so that its id is not used again
        if kind is random.Random:
            return ["random", value.getstate()]
        if kind in (list, set, dict):
            return [kind.__name__, *map(self.of, self.items_of(value))]
        try:
            parts = (self.is_exact and parts_of(value)) or value.__reduce_ex__(4)
        except TypeError as error:
            raise Refused(f"a search cannot save a {kind.__name__} ({error}); keep plain data instead") from error
        return ["object", *(self.of(tuple(part) if isinstance(part, Iterator) else part) for part in parts)]
