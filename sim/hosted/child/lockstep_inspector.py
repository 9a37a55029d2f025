"""Inspects and copies a Python protocol's objects. lockstep_machine loads this module only for a search."""

from __future__ import annotations

import collections
import copy
import copyreg
import enum
import functools
import inspect
import os
import random
import re
import sys
import traceback
import types
import weakref
from typing import Any, Callable, Iterable, NamedTuple, TypeVar

from lockstep_machine import _SCALARS, _Json, _slots_of

_T = TypeVar("_T")
_EMPTY_CELL = types.CellType()
_BASES = (collections.OrderedDict, dict, list, set, collections.deque)
_PICKLE_HOOKS = ("__getstate__", "__setstate__", "__reduce__", "__reduce_ex__")
_NOT_REDUCED = (type, types.FunctionType, types.BuiltinFunctionType, types.CodeType, property, range, weakref.ref)


@functools.cache
def _is_own_file(file: str | None) -> bool:
    """Whether the file belongs to the protocol, and not to Python or to an installed package."""
    return bool(file and os.path.isabs(file) and not file.startswith(os.path.dirname(inspect.__file__) + "/")
                and not re.search(r"/(site|dist)-packages/|/sitecustomize", file))


def _is_own_module(module: Any) -> bool:
    return isinstance(module, types.ModuleType) and _is_own_file(vars(module).get("__file__"))


class _Parts(NamedTuple):
    """The state of an instance of one of the protocol's classes."""

    kind: type
    items: list[Any]  # of the container from which the class derives; pairs for a dict
    attributes: _Json
    slots: _Json
    maxlen: int | None


@functools.lru_cache(maxsize=1024)
def _plain_base(kind: Any) -> Any:
    """For one of the protocol's classes, the built-in type that holds its state apart from the attributes."""
    if not _is_own_module(sys.modules.get(kind.__module__)) or issubclass(kind, (type, enum.Enum)):
        return None
    base: Any = next(one for one in (*_BASES, object) if issubclass(kind, one))
    # A class of another package knows best how to copy its state.
    foreign = [one for one in kind.__mro__ if one not in (*_BASES, collections.defaultdict, collections.Counter, object)
               and not _is_own_module(sys.modules.get(one.__module__))]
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
    if kind in _SCALARS or isinstance(value, _NOT_REDUCED) or _plain_base(kind):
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


def parts_of(value: Any) -> _Parts | None:
    """Ignores hooks such as __getstate__, which may leave out state. Only resources are left to those hooks."""
    kind: Any = type(value)
    if (base := _plain_base(kind)) is None:
        return None
    items = [] if base is object else list(base.items(value) if issubclass(base, dict) else base.__iter__(value))
    attributes, slots = dict(getattr(value, "__dict__", {})), _slots_of(value)
    if _has_hooks(kind):
        rebuilds = hasattr(kind, "__setstate__")
        attributes, slots = ({name: item for name, item in members.items()
                              if not (_is_resource(item) or rebuilds and _is_closure(item))}
                             for members in (attributes, slots))
    return _Parts(kind, items, attributes, slots, value.maxlen if base is collections.deque else None)


def _exact_copy(value: Any, memo: dict[int, Any]) -> Any:
    """As copy.deepcopy, but from the result of parts_of() wherever there is one."""
    kind = type(value)
    if kind in _SCALARS:
        return value
    if id(value) in memo:
        return memo[id(value)]
    if kind in (tuple, frozenset):
        return memo.setdefault(id(value), kind([_exact_copy(item, memo) for item in _kept(value, memo)]))
    if kind in (list, dict, set):
        copied = memo[id(_kept(value, memo))] = kind()
        _fill(kind, copied, value.items() if kind is dict else value, memo)
        return copied
    if parts := parts_of(value):
        return _copy_of_parts(value, parts, memo)
    if isinstance(value, _NOT_REDUCED) or hasattr(value, "__deepcopy__"):
        return copy.deepcopy(value, memo)
    if isinstance(value, types.MethodType):
        return types.MethodType(value.__func__, _exact_copy(value.__self__, memo))
    reducer = copyreg.dispatch_table.get(kind)
    reduced = reducer(value) if reducer else value.__reduce_ex__(4)
    if isinstance(reduced, str):  # the name of a global object
        return value
    return getattr(copy, "_reconstruct")(_kept(value, memo), memo, *reduced, deepcopy=_exact_copy)


def _kept(value: _T, memo: dict[int, Any]) -> _T:
    """Keeps a temporary object alive, so that its id is not used again."""
    memo.setdefault(id(memo), []).append(value)
    return value


def _fill(base: Any, copied: Any, items: Iterable[Any], memo: dict[int, Any]) -> None:
    if issubclass(base, dict):
        for key, item in items:
            base.__setitem__(copied, _exact_copy(key, memo), _exact_copy(item, memo))
    elif base is not object:
        (set.update if base is set else base.extend)(copied, [_exact_copy(item, memo) for item in items])


def _copy_of_parts(value: Any, parts: _Parts, memo: dict[int, Any]) -> Any:
    base = _plain_base(parts.kind)
    copied = memo[id(_kept(value, memo))] = base.__new__(parts.kind)
    if parts.maxlen is not None:
        collections.deque.__init__(copied, (), parts.maxlen)
    attributes, slots = ({name: _exact_copy(item, memo) for name, item in members.items()}
                         for members in (parts.attributes, parts.slots))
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
    names = [name for name in (*getattr(value, "__dict__", ()), *_slots_of(value))
             if name not in parts.attributes and name not in parts.slots]
    if names and hasattr(value, "__setstate__") and not hasattr(value, "__deepcopy__"):
        copied.__setstate__(_exact_copy([*value.__reduce_ex__(4), None][2], memo))
    elif names:
        by_hooks = copy.deepcopy(value, {key: item for key, item in memo.items() if item is not copied})
        for name in names:
            object.__setattr__(copied, name, getattr(by_hooks, name, None))
    for name in names:
        if _is_closure(closure := getattr(value, name)) and getattr(copied, name, None) is closure:
            raise TypeError(f"{parts.kind.__name__}.{name} is a closure or a bound method")


class _Globals:
    """A snapshot of all data that the protocol's modules hold, including class attributes and closures."""

    def __init__(self, modules: dict[str, types.ModuleType]) -> None:
        self.objects: dict[int, Any] = {}  # by id
        self.values = {(module_name, name): self.content(value) for module_name, module in modules.items()
                       for name, value in self.data_in(module).items()}
        self.sentinels = [value for value in self.objects.values() if type(value) is object]

    @staticmethod
    def data_in(owner: Any) -> _Json:
        """Leaves out modules, and what Python fills in on first use, such as __slotnames__ and cached properties."""
        return {name: value for name, value in getattr(owner, "__dict__", {}).items()
                if not isinstance(value, types.ModuleType)
                and not isinstance(getattr(type(owner), name, None), functools.cached_property)
                and (isinstance(value, types.FunctionType) or not name[:1] == "_" == name[-1:])}

    def content(self, value: Any) -> Any:
        if value is None or type(value) in (int, bool, str, bytes):
            return value
        if type(value) is float:
            return value.hex()  # NaN differs from itself
        if id(value) in self.objects:
            return "seen"
        self.objects[id(value)] = value
        return [type(value), *map(self.content, self.parts(value))]

    def parts(self, value: Any) -> Iterable[Any]:
        if isinstance(value, types.FunctionType):
            if not _is_own_file(value.__code__.co_filename):
                return [getattr(value, "__wrapped__", None)]
            cells = [cell.cell_contents for cell in value.__closure__ or () if cell != _EMPTY_CELL]
            return [id(value.__code__), value.__defaults__, value.__kwdefaults__, vars(value), *cells]
        if isinstance(value, type):
            is_own = _is_own_module(sys.modules.get(value.__module__))
            return [id(value), *((self.data_in(value), *value.__bases__) if is_own else ())]
        if isinstance(value, (dict, types.MappingProxyType)):
            return [*value, *value.values()]
        if isinstance(value, (list, tuple, set, frozenset, collections.deque)):
            return value
        if isinstance(value, random.Random) and not isinstance(value, random.SystemRandom):
            return [hash(value.getstate())]
        if isinstance(value, types.GeneratorType):
            return [dict(inspect.getgeneratorlocals(value)), value.gi_frame and value.gi_frame.f_lasti]
        if isinstance(value, types.SimpleNamespace) or _is_own_module(sys.modules.get(type(value).__module__)):
            return [type(value), self.data_in(value), _slots_of(value)]
        if isinstance(value, (staticmethod, classmethod, property, functools.partial, types.MethodType)):
            return [getattr(value, name, None) for name in ("__func__", "__self__", "fget", "func", "args", "keywords")]
        return [repr(value)]


class Inspector:
    """Looks for what a search cannot follow: global state, and the system's clock, randomness and files."""

    RANDOMNESS = {"posix.urandom", "posix.getrandom", "posix.getpid", "_uuid.generate_time_safe"}
    CLOCKS = re.compile(r"time\.(time|monotonic|perf_counter|process_time|thread_time|clock_gettime)(_ns)?$"
                        r"|time\.(localtime|gmtime|ctime|asctime)|posix\.times|None\.date(time)?\.(now|utcnow|today)")
    INPUT_OUTPUT = {"io.open", "_io.open", "posix.open", "posix.stat", "posix.listdir", "posix.putenv"}
    HARMLESS_CALLERS = {"copy", "importlib", "_frozen_importlib", "_frozen_importlib_external", "linecache", "logging",
                        "traceback", "warnings"}

    def __init__(self) -> None:
        self.finding = ""
        self.is_loaded = False  # until then, the protocol may read files and compute constants
        self.is_seeded = False  # the global generator
        self.calls = 0
        self.modules: dict[str, types.ModuleType] = {}
        self.known_modules = 0
        self.initial = _Globals({})
        self.generators: dict[str, object] = {}  # the state of each module's global generator

    copy = staticmethod(_exact_copy)

    def load(self, loader: Callable[[], _T]) -> _T:
        protocol = self.watch(loader)
        self.is_loaded = True
        self.compare_globals()
        return protocol

    def watch(self, function: Callable[..., _T], *arguments: Any) -> _T:
        sys.setprofile(self.see_call)
        try:
            return function(*arguments)
        finally:
            sys.setprofile(None)

    def see_call(self, frame: types.FrameType, event: str, function: Any) -> None:
        if event != "c_call" or self.finding:
            return
        if isinstance(function.__self__, random.Random):
            is_global = function.__self__ is getattr(random.random, "__self__")
            if function.__name__ == "seed":
                self.is_seeded = self.is_seeded or is_global
                if frame.f_locals.get("a", 0) is None:
                    self.report(frame, "seeds a generator from the system's randomness; use self.choose or self.random")
            elif is_global and (self.is_loaded or not self.is_seeded):
                self.report(frame, "uses the global generator of the module random; use self.choose or self.random")
        elif isinstance(function.__self__, (types.ModuleType, type)) and function.__module__ != "builtins":
            name = f"{function.__module__}.{function.__qualname__}"
            if name in self.RANDOMNESS:
                self.report(frame, f"uses the system's randomness ({function.__name__}); use self.choose")
            elif self.is_loaded and self.CLOCKS.match(name):
                self.report(frame, f"reads the system's clock ({function.__name__}); use self.now")
            elif self.is_loaded and name in self.INPUT_OUTPUT:
                self.report(frame, f"uses a file or the environment ({function.__name__}); keep state in the machine")

    def report(self, innermost: types.FrameType, problem: str) -> None:
        for frame, line in traceback.walk_stack(innermost):
            if _is_own_file(frame.f_code.co_filename):
                place = f"{os.path.basename(frame.f_code.co_filename)}:{line}"
                self.finding = f"a search cannot follow {place}, which {problem}"
                return
            if frame.f_globals.get("__name__", "").partition(".")[0] in self.HARMLESS_CALLERS:
                return

    def is_due(self) -> bool:
        """A long search inspects only a sample of its commands. The last one, `fork`, is always inspected."""
        self.calls += 1
        return self.calls < 100 or self.calls % 101 == 0

    def compare_globals(self) -> None:
        now, initial = _Globals(self.modules).values, self.initial.values
        changed = [key for key in (*now, *initial) if now.get(key, ...) != initial.get(key, ...)]
        if changed and not self.finding:
            name = ".".join(changed[0]).removeprefix("__protocol__.")
            self.finding = (f"the global variable '{name}' changed, but all paths of a search share it; keep state in "
                            "the machine, and give checks a memory with notify()")
        if self.known_modules != len(sys.modules):
            self.known_modules = len(sys.modules)
            self.modules = {name: module for name, module in sys.modules.items() if _is_own_module(module)}
            self.initial = _Globals(self.modules)
        self.compare_generator("random", random.getstate())
        if numpy_random := sys.modules.get("numpy.random"):
            _, keys, *rest = numpy_random.get_state()
            self.compare_generator("numpy.random", (keys[0], rest))

    def compare_generator(self, module: str, state: object) -> None:
        """Finds draws by compiled code, which watch() does not see."""
        if self.generators.setdefault(module, state) != state and not self.finding:
            self.finding = f"a search cannot follow the global generator of {module}; use self.choose or self.random"
