"""Copies notices, the data of modules, and the machines of a search."""

from __future__ import annotations

import collections
import copy
import copyreg
import enum
import functools
import sys
import types
import weakref
from typing import Any, Iterable, NamedTuple, TypeVar

from .encoding import CONTAINERS, SCALARS, Json, codec_of
from .origins import is_own_module

_T = TypeVar("_T")
_BASES = (collections.OrderedDict, dict, list, set, collections.deque)
_PICKLE_HOOKS = ("__getstate__", "__setstate__", "__reduce__", "__reduce_ex__")
_are_scalars = frozenset(SCALARS).issuperset
_NOT_REDUCED = (type, types.FunctionType, types.BuiltinFunctionType, types.CodeType, property, range, weakref.ref)


def copy_of(value: Any) -> Any:
    """As copy.deepcopy, but faster for a dataclass that holds only scalars and other dataclasses.

    The value must have been encoded before, which shows that its fields form no cycle.
    """
    codec = codec_of(value.__class__)
    if not codec.copies_plainly:
        return copy.deepcopy(value)
    copied = object.__new__(value.__class__)
    for name, field in vars(value).items():
        if type(field) not in SCALARS:
            if type(field) not in codec.nested.get(name, ()):
                return copy.deepcopy(value)
            field = copy_of(field)
        object.__setattr__(copied, name, field)
    return copied


def copy_of_data(value: Any, copies: dict[int, Any]) -> Any:
    """Copies the mutable containers, but no other objects, which may have an identity."""
    if type(value) in CONTAINERS and id(value) not in copies:
        copies[id(value)] = copied = copy.copy(value)
        for key in value if isinstance(value, dict) else range(len(value)) if type(value) is list else ():
            copied[key] = copy_of_data(value[key], copies)
    return copies.get(id(value), value)


@functools.lru_cache(maxsize=1024)
def _slot_names(kind: Any) -> list[str]:
    return [name for base in kind.__mro__ for name, member in vars(base).items()
            if isinstance(member, types.MemberDescriptorType)]


def slots_of(value: Any) -> Json:
    kind: Any = type(value)
    names = _slot_names(kind)
    return {name: getattr(value, name) for name in names if hasattr(value, name)} if names else {}


class _Parts(NamedTuple):
    """The state of an instance of one of the protocol's classes."""

    kind: type
    items: list[Any]  # of the container from which the class derives; pairs for a dict
    attributes: Json
    slots: Json
    maxlen: int | None


@functools.lru_cache(maxsize=1024)
def _plain_base(kind: Any) -> Any:
    """For one of the protocol's classes, the built-in type that holds its state apart from the attributes."""
    if not is_own_module(sys.modules.get(kind.__module__)) or issubclass(kind, (type, enum.Enum)):
        return None
    base: Any = next(one for one in (*_BASES, object) if issubclass(kind, one))
    # A class of another package knows best how to copy its state.
    foreign = [one for one in kind.__mro__ if one not in (*_BASES, collections.defaultdict, collections.Counter, object)
               and not is_own_module(sys.modules.get(one.__module__))]
    if any(hook in vars(one) for one in foreign for hook in ("__deepcopy__", *_PICKLE_HOOKS, "__getnewargs__")):
        return None
    try:
        base.__new__(kind)
    except TypeError:  # it derives from another built-in type
        return None
    return base


@functools.lru_cache(maxsize=1024)
def _has_hooks(kind: Any) -> bool:
    return any(isinstance(getattr(kind, hook, None), types.FunctionType) for hook in ("__deepcopy__", *_PICKLE_HOOKS))


def _is_resource(value: Any) -> bool:
    """Whether the value is or holds something that cannot be copied, such as a lock or a file."""
    if type(value) in (list, tuple, set, dict):
        items = value.values() if type(value) is dict else value
        return any(type(item) not in (list, dict) and _is_resource(item) for item in items)
    kind: Any = type(value)
    if kind in SCALARS or isinstance(value, _NOT_REDUCED) or _plain_base(kind):
        return False
    try:
        value.__reduce_ex__(4)
    except TypeError:
        return True
    return False


def _is_closure(value: Any) -> bool:
    if isinstance(value, types.BuiltinMethodType):
        return not isinstance(value.__self__, types.ModuleType | type | None)
    return isinstance(value, types.FunctionType) and "<locals>" in value.__qualname__


@functools.lru_cache(maxsize=1024)
def has_only_attributes(kind: Any) -> bool:
    """Whether parts_of() would find nothing but the whole __dict__, as for most of a protocol's classes."""
    return _plain_base(kind) is object and kind.__dictoffset__ != 0 and not _slot_names(kind) and not _has_hooks(kind)


def parts_of(value: Any) -> _Parts | None:
    """Ignores hooks such as __getstate__, which may leave out state. Only resources are left to those hooks."""
    kind: Any = type(value)
    if (base := _plain_base(kind)) is None:
        return None
    items = [] if base is object else list(base.items(value) if issubclass(base, dict) else base.__iter__(value))
    attributes, slots = dict(getattr(value, "__dict__", {})), slots_of(value)
    if _has_hooks(kind):
        rebuilds = hasattr(kind, "__setstate__")
        attributes, slots = ({name: item for name, item in members.items()
                              if not (_is_resource(item) or rebuilds and _is_closure(item))}
                             for members in (attributes, slots))
    return _Parts(kind, items, attributes, slots, value.maxlen if base is collections.deque else None)


def exact_copy(value: Any, memo: dict[int, Any]) -> Any:
    """As copy.deepcopy, but from the result of parts_of() wherever there is one."""
    kind: Any = type(value)
    if kind in SCALARS:
        return value
    if id(value) in memo:
        return memo[id(value)]
    if kind is tuple and _are_scalars(map(type, value)):
        return value
    if kind is tuple or kind is frozenset:
        return memo.setdefault(id(value), kind([exact_copy(item, memo) for item in _kept(value, memo)]))
    if kind is list or kind is dict or kind is set:
        copied = memo[id(_kept(value, memo))] = kind()
        if value:
            _fill(kind, copied, value.items() if kind is dict else value, memo)
        return copied
    if has_only_attributes(kind):
        copied = memo[id(_kept(value, memo))] = object.__new__(kind)
        vars(copied).update(copy_of_attributes(vars(value), memo))
        return copied
    if parts := parts_of(value):
        return _copy_of_parts(value, parts, memo)
    if isinstance(value, _NOT_REDUCED) or hasattr(value, "__deepcopy__"):
        return copy.deepcopy(value, memo)
    if isinstance(value, types.MethodType):
        return types.MethodType(value.__func__, exact_copy(value.__self__, memo))
    reducer = copyreg.dispatch_table.get(kind)
    reduced = reducer(value) if reducer else value.__reduce_ex__(4)
    if isinstance(reduced, str):  # the name of a global object
        return value
    return getattr(copy, "_reconstruct")(_kept(value, memo), memo, *reduced, deepcopy=exact_copy)


def copy_of_attributes(attributes: Json, memo: dict[int, Any]) -> Json:
    return {name: item if type(item) in SCALARS else exact_copy(item, memo) for name, item in attributes.items()}


def _kept(value: _T, memo: dict[int, Any]) -> _T:
    """Keeps a temporary object alive, so that its id is not used again."""
    memo.setdefault(id(memo), []).append(value)
    return value


def _fill(base: Any, copied: Any, items: Iterable[Any], memo: dict[int, Any]) -> None:
    if issubclass(base, dict):
        for key, item in items:
            base.__setitem__(copied, exact_copy(key, memo), exact_copy(item, memo))
    elif base is not object:
        (set.update if base is set else base.extend)(
            copied, [item if type(item) in SCALARS else exact_copy(item, memo) for item in items])


def _copy_of_parts(value: Any, parts: _Parts, memo: dict[int, Any]) -> Any:
    base = _plain_base(parts.kind)
    copied = memo[id(_kept(value, memo))] = base.__new__(parts.kind)
    if parts.maxlen is not None:
        collections.deque.__init__(copied, (), parts.maxlen)
    attributes, slots = copy_of_attributes(parts.attributes, memo), copy_of_attributes(parts.slots, memo)
    if _has_hooks(parts.kind):
        _rebuild_resources(value, copied, parts, memo)
    if attributes:
        vars(copied).update(attributes)
    for name, item in slots.items():
        object.__setattr__(copied, name, item)
    _fill(base, copied, parts.items, memo)
    return copied


def _rebuild_resources(value: Any, copied: Any, parts: _Parts, memo: dict[int, Any]) -> None:
    """Lets the class's hooks supply the attributes that `parts` leaves out."""
    names = [name for name in (*getattr(value, "__dict__", ()), *slots_of(value))
             if name not in parts.attributes and name not in parts.slots]
    if names and hasattr(value, "__setstate__") and not hasattr(value, "__deepcopy__"):
        copied.__setstate__(exact_copy([*value.__reduce_ex__(4), None][2], memo))
    elif names:
        by_hooks = copy.deepcopy(value, {key: item for key, item in memo.items() if item is not copied})
        for name in names:
            object.__setattr__(copied, name, getattr(by_hooks, name, None))
    for name in names:
        if _is_closure(closure := getattr(value, name)) and getattr(copied, name, None) is closure:
            raise TypeError(f"{parts.kind.__name__}.{name} is a closure or a bound method")
