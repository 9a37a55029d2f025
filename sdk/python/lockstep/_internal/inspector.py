"""Watches a protocol during a search, for state and calls that the search cannot follow."""

from __future__ import annotations

import collections
import functools
import inspect
import os
import random
import re
import sys
import traceback
import types
from typing import Any, Callable, Iterable, TypeVar

from .copying import slots_of
from .encoding import Json
from .origins import is_own_file, is_own_module

_T = TypeVar("_T")
_EMPTY_CELL = types.CellType()
_PLAIN = frozenset((type(None), int, bool, str, bytes))
# From Python 3.14 on, these functions compute annotations. Their closures hold the class's namespace, with its caches.
ANNOTATORS = frozenset(("__annotate__", "__annotate_func__"))


@functools.lru_cache(maxsize=1024)
def _cached_properties(kind: Any) -> set[str]:
    return {name for base in kind.__mro__ for name, member in vars(base).items()
            if isinstance(member, functools.cached_property) and getattr(kind, name, None) is member}


class Globals:
    """A snapshot of all data that the protocol's modules hold, including class attributes and closures."""

    def __init__(self, modules: dict[str, types.ModuleType]) -> None:
        self.objects: dict[int, Any] = {}  # by id
        self.values = {(module_name, name): self.content(value) for module_name, module in modules.items()
                       for name, value in self.data_in(module).items()}
        self.sentinels = [value for value in self.objects.values() if type(value) is object]

    @staticmethod
    def data_in(owner: Any) -> Json:
        """Leaves out modules, and what Python fills in on first use, such as __slotnames__ and cached properties."""
        kind: Any = type(owner)
        cached = _cached_properties(kind)
        return {name: value for name, value in getattr(owner, "__dict__", {}).items()
                if (not name[:1] == "_" == name[-1:] or isinstance(value, types.FunctionType))
                and name not in cached and name not in ANNOTATORS and not isinstance(value, types.ModuleType)}

    def content(self, value: Any) -> Any:
        kind = type(value)
        if kind in _PLAIN:
            return value
        if kind is float:
            return value.hex()  # NaN differs from itself
        if id(value) in self.objects:
            return "seen"
        self.objects[id(value)] = value
        parts = [*value, *value.values()] if kind is dict else self.parts(value)
        return [kind, *[part if type(part) in _PLAIN else self.content(part) for part in parts]]

    def parts(self, value: Any) -> Iterable[Any]:
        if isinstance(value, types.FunctionType):
            if not is_own_file(value.__code__.co_filename):
                return [getattr(value, "__wrapped__", None)]
            cells = [cell.cell_contents for cell in value.__closure__ or () if cell != _EMPTY_CELL]
            return [id(value.__code__), value.__defaults__, value.__kwdefaults__, vars(value), *cells]
        if isinstance(value, type):
            is_own = is_own_module(sys.modules.get(value.__module__))
            return [id(value), *((self.data_in(value), *value.__bases__) if is_own else ())]
        if isinstance(value, (dict, types.MappingProxyType)):
            return [*value, *value.values()]
        if isinstance(value, (list, tuple, set, frozenset, collections.deque)):
            return value
        if isinstance(value, random.Random) and not isinstance(value, random.SystemRandom):
            return [hash(value.getstate())]
        if isinstance(value, types.GeneratorType):
            return [dict(inspect.getgeneratorlocals(value)), value.gi_frame and value.gi_frame.f_lasti]
        if isinstance(value, types.SimpleNamespace) or is_own_module(sys.modules.get(type(value).__module__)):
            return [type(value), self.data_in(value), slots_of(value)]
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
        self.initial = Globals({})
        self.generators: dict[str, object] = {}  # the state of each module's global generator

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
            if is_own_file(frame.f_code.co_filename):
                place = f"{os.path.basename(frame.f_code.co_filename)}:{line}"
                self.finding = f"a search cannot follow {place}, which {problem}"
                return
            if frame.f_globals.get("__name__", "").partition(".")[0] in self.HARMLESS_CALLERS:
                return

    def is_due(self) -> bool:
        """A long search inspects only a sample of its commands. The last one, `fork`, is always inspected."""
        return bool(self.due_among(1))

    def due_among(self, count: int) -> list[int]:
        """Counts so many commands, and returns the positions of those to inspect."""
        first, self.calls = self.calls + 1, self.calls + count
        return [call - first for call in range(first, first + count) if call < 100 or call % 101 == 0]

    def compare_globals(self) -> None:
        now, initial = Globals(self.modules).values, self.initial.values
        changed = [key for key in (*now, *initial) if now.get(key, ...) != initial.get(key, ...)]
        if changed and not self.finding:
            name = ".".join(changed[0]).removeprefix("__protocol__.")
            self.finding = (f"the global variable '{name}' changed, but all paths of a search share it; keep state in "
                            "the machine, and give checks a memory with notify()")
        if self.known_modules != len(sys.modules):
            self.known_modules = len(sys.modules)
            self.modules = {name: module for name, module in sys.modules.items() if is_own_module(module)}
            self.initial = Globals(self.modules)
        self.compare_generator("random", random.getstate())
        if numpy_random := sys.modules.get("numpy.random"):
            _, keys, *rest = numpy_random.get_state()
            self.compare_generator("numpy.random", (keys[0], rest))

    def compare_generator(self, module: str, state: object) -> None:
        """Finds draws by compiled code, which watch() does not see."""
        if self.generators.setdefault(module, state) != state and not self.finding:
            self.finding = f"a search cannot follow the global generator of {module}; use self.choose or self.random"
