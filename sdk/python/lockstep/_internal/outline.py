"""Shows the attributes of a machine in a trace."""

from __future__ import annotations

import collections
import dataclasses
import functools
import itertools
from typing import Any

from ..machine import Machine
from .encoding import COLLECTIONS, SCALARS

_MAX_SHOWN_VALUES = 100  # of one attribute in a trace; later collections are only counted


def _is_flat(items: Any) -> bool:
    """Whether a collection begins with a scalar, as one of votes or of indices by node does."""
    return type(next(iter(items.values() if isinstance(items, dict) else items), None)) in SCALARS


@functools.lru_cache(maxsize=256)
def _printed_fields(kind: type) -> tuple[str, ...]:
    """The fields that the generated repr() of a dataclass or a named tuple shows. Empty for other types."""
    if issubclass(kind, tuple):
        return getattr(kind, "_fields", ())
    if not dataclasses.is_dataclass(kind) or not hasattr(kind.__repr__, "__wrapped__"):
        return ()
    return tuple(field.name for field in dataclasses.fields(kind) if field.repr)


def brief(value: Any) -> str:
    """Shows a value in a trace, in time that does not grow with its size. Reports read the text as a tree."""
    if type(value) is int and value.bit_length() <= 64 or value is None:
        return repr(value)
    return _outline(value, (), [_MAX_SHOWN_VALUES])


def _outline(value: Any, parents: tuple[int, ...], room: list[int]) -> str:
    """`room[0]` is how many more values may be shown. The latest items of a collection use it first."""
    kind: Any = type(value)
    if kind is int and value.bit_length() <= 64 or kind is str and len(value) <= 200 or kind is bool or value is None:
        return repr(value)
    if kind is str or kind is bytes:
        return repr(value[:200] + ("..." if kind is str else b"...") if len(value) > 200 else value)
    names = _printed_fields(kind)
    if not names and kind.__repr__ is object.__repr__ and not isinstance(value, Machine):
        names = tuple(name for name in itertools.islice(getattr(value, "__dict__", ()), 32) if name[0] != "_")
    if not names and not isinstance(value, (*COLLECTIONS, collections.deque)):
        if " at 0x" in (text := repr(value)):  # an address differs between runs
            return type(value).__name__
        return text if len(text) <= 400 else repr(text[:397] + "...")
    is_folded = room[0] <= 0 or len(parents) == 6 or id(value) in parents
    parents += (id(value),)
    if names:
        if is_folded:
            return f"{kind.__name__}(...)"
        room[0] -= len(names)
        fields = [f"{name}={_outline(getattr(value, name), parents, room)}" for name in names]
        return f"{kind.__name__}({', '.join(fields)})"
    size = len(value)
    if is_folded and size:
        return f"[{size} items]"
    shown = size if size <= 8 or size <= 32 and _is_flat(value) else 8
    room[0] -= shown
    if isinstance(value, dict):
        items = [f"{_outline(key, parents, room)}:{_outline(item, parents, room)}"
                 for key, item in itertools.islice(reversed(value.items()), shown)]
    elif isinstance(value, (set, frozenset)):
        if shown < size:  # it has no latest items
            return f"[{size} items]"
        items = [_outline(item, parents, room) for item in value][::-1]
    else:
        items = [_outline(item, parents, room) for item in itertools.islice(reversed(value), shown)]
        if shown < size:
            items = [f"{size - 1 - back}:{item}" for back, item in enumerate(items)]
    text = (f"... {size} items " if shown < size else "") + " ".join(reversed(items))
    return "{" + text + "}" if isinstance(value, dict) else f"[{text}]"
