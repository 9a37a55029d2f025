"""Decides whether the next run may use the protocol as it is loaded, because loading takes longer than a short run.

No state may pass from one run to the next. A protocol is therefore reused only if loading it resets nothing outside its
own modules, and if every object in those modules is exactly as the load left it. In any doubt, it is loaded again.
"""

from __future__ import annotations

import ast
import builtins
import collections
import copyreg
import functools
import gc
import itertools
import operator
import re
import sys
import types
import typing
from typing import Any, Callable, Iterable

from . import native
from .origins import PROTOCOL_MODULES, is_library_module, is_own_file

STATELESS_MODULES = {"__future__", "base64", "bisect", "collections", "copy", "dataclasses", "enum", "functools",
                     "hashlib", "heapq", "itertools", "json", "math", "operator", "re", "string", "struct", "typing",
                     "zlib", *PROTOCOL_MODULES}
ESCAPES = {"__builtins__", "__del__", "__import__", "__subclasses__", "breakpoint", "eval", "exec", "open"}
CONSTANTS = {type(None), type(...), bool, bytes, complex, float, int, object, range, str, re.Pattern, types.CodeType,
             types.GetSetDescriptorType, types.MemberDescriptorType, types.MethodDescriptorType,
             types.WrapperDescriptorType, type(vars(collections.namedtuple("Pair", "first"))["first"]),
             type(getattr(typing, "NoDefault", None)), getattr(builtins, "sentinel", object)}
# The garbage collector sees the whole state of these. A set is missing because its order depends on its history.
_TRANSPARENT = {classmethod, dict, frozenset, list, property, staticmethod, tuple, functools.partial,
                types.BuiltinFunctionType, types.CellType, types.DynamicClassAttribute, types.GenericAlias,
                types.MappingProxyType, types.MethodType, types.UnionType, getattr(builtins, "frozendict", dict),
                *CONSTANTS}
_TRANSPARENT_MODULES = {"dataclasses", "enum", "typing"}
# A load may call these too. Calling them again would reset nothing on which a machine's behaviour depends.
_CALLABLE_MODULES = {*STATELESS_MODULES, "abc", "builtins", "frozen_importlib", "importlib", "logging"}
_CACHE = type(functools.cache(len))
_MAX_OBJECTS = 20_000  # to compare more would take longer than a load
_MAX_MISSES = 5  # in a row, before no more snapshots are taken


class _Opaque(Exception):
    """The protocol may have state that a snapshot does not show."""


def _nodes_of(file: str) -> list[ast.AST]:
    if not file.lower().endswith(".py"):
        raise _Opaque(file)
    with open(file, "rb") as source:
        return list(ast.walk(ast.parse(source.read())))


@functools.cache
def _registers_classes(file: str) -> bool:
    return any(getattr(node, "attr", None) == "register" for node in _nodes_of(file))


@functools.cache
def _imports_of(file: str) -> set[str]:
    """The top-level packages that any part of the file imports."""
    nodes = _nodes_of(file)
    kinds = set(map(type, nodes))
    # The cleanup code of a suspended generator could run during a later run, as __del__ could.
    cleans_up_late = kinds & {ast.Yield, ast.YieldFrom} and kinds & {ast.Try, ast.With}
    names = {getattr(node, "id", None) for node in nodes} | {
        name for node in nodes if (name := getattr(node, "attr", None) or getattr(node, "name", None)) and "__" in name}
    if cleans_up_late or ast.AsyncFunctionDef in kinds or names & ESCAPES:
        raise _Opaque(file)
    imported = [alias.name for node in nodes if isinstance(node, ast.Import) for alias in node.names]
    imported += [node.module or "" for node in nodes if isinstance(node, ast.ImportFrom) and not node.level]
    return {name.partition(".")[0] for name in imported}


def _call_and_watch(load: Callable[[], Any], called: set[str]) -> Any:
    """Adds the packages that the protocol's own code calls meanwhile."""
    def see(frame: types.FrameType, event: str, function: Any) -> None:
        caller = frame.f_back if event == "call" else frame if event == "c_call" else None
        if caller and is_own_file(caller.f_code.co_filename):
            module = (frame.f_globals.get("__name__") if event == "call"
                      else function.__module__ or type(function.__self__).__module__)
            called.add(str(module).partition(".")[0])

    before = sys.getprofile()
    sys.setprofile(see)
    try:
        return load()
    finally:
        sys.setprofile(before)


def _identical(first: list[Any], second: list[Any]) -> bool:
    return len(first) == len(second) and all(map(operator.is_, first, second))


def _entries(mappings: list[dict[Any, Any]]) -> list[Any]:
    flatten = itertools.chain.from_iterable
    return [*flatten(map(dict.keys, mappings)), *flatten(map(dict.values, mappings))]


class _Snapshot:
    """The references between all objects that the protocol's modules and checks can reach.

    The load has `called` these packages. `only_reads` says whether the source shows that no variable is ever changed.
    """

    def __init__(self, modules: dict[str, types.ModuleType], checks: list[Any], called: set[str],
                 only_reads: Callable[[], bool]) -> None:
        self.modules = modules
        self.only_reads = only_reads
        self.caches: list[Any] = []  # which the load has left empty
        self.foreign: list[dict[str, Any]] = []  # the attributes of other modules and of their classes, not followed
        self.dicts: list[dict[Any, Any]] = []
        self.others: list[Any] = []
        imported = {name for module in modules.values() for name in _imports_of(module.__file__ or "")}
        # Loading again would not reset a standard module that the load does not call.
        own = {name.partition(".")[0] for name in modules}
        is_idle = all({name, name.lstrip("_")} & _CALLABLE_MODULES or name.startswith("namedtuple_")
                      for name in called - own)
        self.packages = {*STATELESS_MODULES, *(sys.stdlib_module_names if is_idle else ())}
        if not imported <= (self.packages | modules.keys()) & sys.modules.keys():
            raise _Opaque(imported)
        pending = [*modules.values(), *checks, *(sys.modules[name] for name in sorted(imported))]
        pending += filter(None, map(sys.modules.get, sorted(PROTOCOL_MODULES)))  # reachable through the package
        seen: dict[int, Any] = {}
        while pending:
            value = pending.pop()
            if type(value) not in CONSTANTS and id(value) not in seen:
                seen[id(value)] = value
                pending += self.add(value)
            if len(seen) + len(pending) > _MAX_OBJECTS:
                raise _Opaque("too many objects")
        self.foreign.sort(key=id)
        self.dicts += self.foreign
        self.sized = [*self.dicts, *(value for value in self.others if isinstance(value, list))]
        self.sizes = list(map(len, self.sized))
        self.initial = self.references()

    def references(self) -> list[Any]:
        return _entries(self.dicts) + gc.get_referents(*self.others)

    def is_current(self) -> bool:
        for cache in self.caches:
            cache.cache_clear()
        if self.sizes != list(map(len, self.sized)):
            return False
        if native.module:
            return bool(native.module.has_references(self.dicts, self.others, self.initial))
        return _identical(self.initial, self.references())

    def add(self, value: Any) -> Iterable[Any]:
        """Includes the value in the snapshot, and returns the objects that must be included too."""
        if isinstance(value, (type, types.ModuleType)):
            return self.add_namespace(value)
        getattr(value, "__dict__", None)  # Python creates it on first use, which would look like a change
        if isinstance(value, types.FunctionType):
            self.others.append(value)
            cells = dict(zip(value.__code__.co_freevars, value.__closure__ or ()))
            if value.__globals__.get("__name__") in ("dataclasses", "reprlib"):
                cells.pop("repr_running", None)  # a set that is empty outside of __repr__
            return [vars(value), value.__defaults__, value.__kwdefaults__, value.__annotations__, *cells.values()]
        if (parts := self.add_special(value)) is not None:
            return parts
        if not all(base in _TRANSPARENT or base.__module__ in self.modules
                   or base.__module__ in _TRANSPARENT_MODULES or is_library_module(base.__module__)
                   for base in type(value).__mro__):
            raise _Opaque(type(value))
        if isinstance(value, dict):
            self.dicts.append(value)
        if type(value) not in (dict, tuple, frozenset):
            self.others.append(value)
        return gc.get_referents(value) + (_entries([value]) if isinstance(value, dict) else [])

    def add_special(self, value: Any) -> Iterable[Any] | None:
        """As add(), for values that hide some of their state from the garbage collector."""
        kind = type(value)
        if kind is set and self.only_reads():
            self.others.append(value)
            return list(value)
        if kind is _CACHE and value.cache_info().currsize == 0:
            self.caches.append(value)
            return [vars(value), value.__wrapped__]
        if kind.__module__ == "_abc" and not any(_registers_classes(one.__file__) for one in self.modules.values()):
            return ()  # it holds only the answers that isinstance() has cached
        if kind.__module__ == "logging" and kind.__name__.endswith("Logger"):  # each load gets the same one
            self.foreign.append(vars(value))
            return ()
        return None

    def add_namespace(self, owner: Any) -> Iterable[Any]:
        if isinstance(owner, types.ModuleType):
            if owner.__name__ in self.modules:
                self.dicts.append(vars(owner))
                return [value for name, value in vars(owner).items()
                        if name not in ("__builtins__", "__loader__", "__spec__")]
            package = owner.__name__.partition(".")[0]
            if package != "builtins" and self.packages.isdisjoint([package, package.removeprefix("_")]):
                raise _Opaque(owner)
            self.foreign.append(vars(owner))
        elif owner.__module__ != "builtins" or gc.is_tracked(owner):  # a built-in type is immutable
            getattr(copyreg, "_slotnames")(owner)  # copy.deepcopy would add this attribute later
            if owner.__module__ in self.modules:
                self.others.append(owner)
                return [type(owner), *gc.get_referents(owner)]
            self.foreign += gc.get_referents(vars(owner))  # the dict behind the read-only view
        return ()


class Loader:
    """Calls `load`, unless its last result is as good as new. `roots` returns the loaded modules and checks."""

    def __init__(self, load: Callable[[], Any], roots: Callable[[], tuple[dict[str, types.ModuleType], list[Any]]],
                 only_reads: Callable[[], bool]) -> None:
        self.load = load
        self.roots = roots
        self.only_reads = functools.cache(only_reads)
        self.snapshot: _Snapshot | None = None
        self.reusable: Any = None
        self.misses = 0

    def fresh(self) -> Any:
        is_latest = self.reusable and self.reusable.module is sys.modules.get("__protocol__")
        if is_latest and self.snapshot and self.snapshot.is_current():
            self.misses = 0
            return self.reusable
        self.reusable = None
        self.misses += 1
        if self.misses > _MAX_MISSES:
            return self.load()
        foreign = self.snapshot.foreign if self.snapshot else []
        before = _entries(foreign)
        called: set[str] = set()
        protocol = _call_and_watch(self.load, called)
        try:
            self.snapshot = _Snapshot(*self.roots(), called, self.only_reads)
        except Exception:  # _Opaque, or an error from an object that resists inspection
            self.misses = _MAX_MISSES
            return protocol
        # A load that stores objects in other modules, as `Machine.seen = []` does, hides them from the snapshot.
        if _identical(foreign, self.snapshot.foreign) and _identical(before, _entries(foreign)):
            self.reusable = protocol
        return protocol
