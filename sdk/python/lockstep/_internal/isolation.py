"""The Python side of the test for shared state (sim/hosted/isolation).

Reading the protocol's code only decides whether the test is needed, so in any doubt the code counts as sharing state.
The test itself judges behaviour.
"""

from __future__ import annotations

import ast
import collections
import dataclasses
import enum
import functools
import gc
import hashlib
import inspect
import os
import sys
import types
from typing import Any, Iterable, Iterator

from ..machine import RESERVED_ATTRIBUTES, Machine
from .encoding import Json
from .inspector import ANNOTATORS, Globals
from .origins import PACKAGE, PROTOCOL_MODULES, is_own_module
from .registry import RULES
from .reuse import CONSTANTS, ESCAPES, STATELESS_MODULES

_NEXT_BRANCH = 86  # the exit code with which a branch asks for a successor
_DECLARING_MODULES = {"__future__", "typing", *PROTOCOL_MODULES} - {f"{PACKAGE}.raft"}
_FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.Lambda)
_REFLECTION = {"__dict__", "__globals__", "__setattr__", "_lockstep", "delattr", "globals", "setattr", "vars"}
_READING_METHODS = {"copy", "count", "get", "index", "items", "keys", "values"}
_READING_FUNCTIONS = {"all", "any", "choice", "choose", "dict", "enumerate", "frozenset", "join", "len", "list", "max",
                      "min", "reversed", "set", "sorted", "sum", "tuple", "zip"}
_WRAPPERS = (classmethod, staticmethod, property, functools.cached_property, functools.partial, types.MethodType,
             types.BuiltinMethodType)
_WRAPPED = ("__func__", "__self__", "fget", "fset", "fdel", "func", "args")


def _walk_with_parents(tree: ast.AST) -> Iterator[tuple[ast.AST, ast.AST, Any]]:
    """Each node with its parent, and with the innermost function that contains it or None."""
    pending: list[tuple[ast.AST, Any]] = [(tree, None)]
    while pending:
        parent, function = pending.pop()
        for node in ast.iter_child_nodes(parent):
            yield node, parent, function
            pending.append((node, node if isinstance(node, _FUNCTIONS) else function))


def _name_of(node: ast.AST) -> str:
    """`x` for both `x` and `a.x`."""
    return str(getattr(node, "id", None) or getattr(node, "attr", ""))


def _is_class_of_object(node: ast.AST) -> bool:
    return _name_of(node) == "__class__" or (isinstance(node, ast.Call) and _name_of(node.func) == "type")


def _only_reads(node: ast.AST, parent: ast.AST) -> bool:
    """Whether this use of a collection neither changes it nor gives it another name."""
    if isinstance(parent, ast.Subscript):
        return isinstance(parent.ctx, ast.Load)
    if isinstance(parent, ast.Attribute):
        return parent.attr in _READING_METHODS
    if isinstance(parent, ast.Call):
        return _name_of(parent.func) in _READING_FUNCTIONS
    is_iterated = isinstance(parent, (ast.For, ast.comprehension)) and parent.iter is node
    return is_iterated or isinstance(parent, (ast.BinOp, ast.Compare, ast.FormattedValue, ast.Starred))


def _variables_of(modules: dict[str, types.ModuleType]) -> dict[str, Any]:
    """The global variables and class attributes, by names such as `helper.Node.count`."""
    found: dict[str, Any] = {}
    owners: list[tuple[str, Any]] = [("" if name == "__protocol__" else name + ".", module)
                                     for name, module in modules.items()]
    for prefix, owner in owners:
        for name, field in vars(owner).get("__dataclass_fields__", {}).items():
            if field.default_factory is not dataclasses.MISSING:
                found[prefix + name] = field.default_factory
        for name, value in vars(owner).items():
            is_internal = name[:1] == "_" == name[-1:] or name == "_abc_impl"
            is_method = isinstance(value, (types.FunctionType, classmethod, staticmethod)) and name not in ANNOTATORS
            if is_internal and not is_method:
                continue
            found[prefix + name] = value
            if isinstance(value, type) and value.__module__ in modules and all(value is not one for _, one in owners):
                owners.append((f"{prefix}{name}.", value))
    return found


class _Suspects:
    """Looks for ways in which one machine could leave something for another."""

    def __init__(self, modules: dict[str, types.ModuleType]) -> None:
        self.modules = modules
        self.variables = _variables_of(modules)
        self.short_names = {name.rpartition(".")[2] for name in self.variables}
        self.classes = {id(value) for value in self.variables.values() if isinstance(value, type)}
        self.fields = {name for value in self.variables.values() for name in getattr(value, "__annotations__", ())
                       if isinstance(value, type) and dataclasses.is_dataclass(value)}
        self.visited: set[int] = set()
        self.captured: set[str] = set()  # the variables of the closures that outlive the load
        self.tables: set[str] = set()  # lists, dicts and sets of constants, which the code may only read
        self.names: set[str] = set()
        self.is_opaque = False
        for name, value in self.variables.items():
            if type(value) in (list, dict, set) and self.are_constant(_contents(value)):
                self.tables.add(name.rpartition(".")[2])
            elif not self.is_constant(value):
                self.names.add(name)

    def are_constant(self, values: Iterable[Any]) -> bool:
        return all(map(self.is_constant, values))

    def is_constant(self, value: Any) -> bool:
        kind = type(value)
        if kind in CONSTANTS or isinstance(value, types.ModuleType) or id(value) in self.visited:
            return True
        if isinstance(value, type):  # the attributes of a class that has a name are variables of their own
            return value.__module__ not in self.modules or (id(value) in self.classes and type not in value.__mro__)
        is_declaration = kind.__module__ in _DECLARING_MODULES
        if is_declaration and not isinstance(value, Machine) or kind in (types.GenericAlias, types.UnionType):
            return True
        self.visited.add(id(value))
        parts = self.parts_of(value)
        if parts is not None and self.are_constant(parts):
            return True
        self.visited.remove(id(value))
        return False

    def parts_of(self, value: Any) -> Iterable[Any] | None:
        """What an immutable value refers to, or None for any other value."""
        if isinstance(value, types.FunctionType):
            is_own = value.__code__.co_filename in {module.__file__ for module in self.modules.values()}
            if not is_own:
                return [getattr(value, "__wrapped__", None)]
            self.captured.update(value.__code__.co_freevars)
            return [value.__defaults__, *(value.__kwdefaults__ or {}).values(), *vars(value).values(),
                    *gc.get_referents(*value.__closure__ or ())]
        if isinstance(value, _WRAPPERS):
            return [*(getattr(value, name, None) for name in _WRAPPED), *getattr(value, "keywords", {}).values()]
        if isinstance(value, enum.Enum):
            return [item for name, item in vars(value).items() if name == "_value_" or not name.endswith("_")]
        if isinstance(value, (tuple, frozenset)):
            return value
        if getattr(getattr(value, "__dataclass_params__", None), "frozen", False):
            return [getattr(value, field.name, None) for field in dataclasses.fields(value)]
        return None

    def read(self, tree: ast.AST) -> None:
        known_modules = STATELESS_MODULES | self.modules.keys() | {"abc"}
        escapes = _REFLECTION | ESCAPES | ({"getattr"} if self.tables else set())
        for node, parent, function in _walk_with_parents(tree):
            name = _name_of(node)
            if isinstance(node, ast.Import):
                self.is_opaque |= any(alias.name not in known_modules for alias in node.names)
            elif isinstance(node, ast.ImportFrom):
                self.is_opaque |= node.level > 0 or node.module not in known_modules | {"collections.abc"}
            elif isinstance(node, (ast.Global, ast.Nonlocal)):
                self.names.update(one for one in node.names if isinstance(node, ast.Global) or one in self.captured)
            elif name in escapes and (isinstance(node, ast.Name) or name.startswith("_")):
                self.is_opaque = True
            elif _is_class_of_object(node):
                self.is_opaque |= not (isinstance(parent, ast.Compare) or _name_of(parent) == "__name__")
            elif function and name in self.tables and not _only_reads(node, parent):
                self.names.add(name)
            elif isinstance(node, ast.Attribute) and not isinstance(node.ctx, ast.Load):
                if self.may_set_shared_attribute(node, function):
                    self.names.add(ast.unparse(node))

    def may_set_shared_attribute(self, target: ast.Attribute, function: Any) -> bool:
        """Only modules, classes, functions and the members of enums are left to have such attributes."""
        if function is None or any(_name_of(one) == "classmethod" for one in getattr(function, "decorator_list", ())):
            return True
        if isinstance(target.value, ast.Name) and target.value.id == "self":
            return False
        roots = {node.id for node in ast.walk(target.value) if isinstance(node, ast.Name)}
        return bool(roots & (self.short_names | {"cls"})) or target.attr in self.short_names - self.fields


def _contents(collection: Any) -> list[Any]:
    return [*collection, *(collection.values() if isinstance(collection, dict) else ())]


def _attributes_read_by(checks: Iterable[Any], trees: list[ast.AST], global_names: set[str]) -> frozenset[str]:
    """The names of the attributes that these functions and their helpers read from objects that they are given."""
    definitions = collections.defaultdict(list)
    for tree in trees:
        for node in ast.walk(tree):
            if isinstance(node, ast.FunctionDef):
                definitions[node.name].append(node)
    pending: list[ast.AST] = [one for check in checks for one in definitions.pop(inspect.unwrap(check).__name__, ())]
    names = set()
    while pending:
        node = pending.pop()
        if isinstance(node, ast.Attribute):
            # A check may read a global variable on purpose.
            is_global = getattr(node.value, "id", None) in global_names or _is_class_of_object(node.value)
            names |= set() if is_global else {node.attr}
        elif isinstance(node, ast.Call) and _name_of(node.func) in ("getattr", "attrgetter"):
            names |= {one.value for one in node.args if isinstance(one, ast.Constant) and isinstance(one.value, str)}
        pending += definitions.pop(_name_of(node), ())
        pending += [node.test] if isinstance(node, ast.Assert) else ast.iter_child_nodes(node)
    return frozenset(name for name in names if not name.startswith("__"))


class _CheckedState:
    """Shows what checks can read from a machine, without addresses and without the order of sets and dicts."""

    def __init__(self, names: frozenset[str]) -> None:
        self.names = sorted(names)
        self.enclosing: set[int] = set()

    def attributes(self, owner: Any) -> Iterator[tuple[str, str]]:
        for name in self.names:
            if inspect.getattr_static(owner, name, self) is self:
                continue
            try:
                yield name, self.text(getattr(owner, name))
            except Exception as error:  # a property need not work in every state
                yield name, type(error).__name__

    def text(self, value: Any) -> str:
        if value is None or isinstance(value, (bool, bytes, bytearray, enum.Enum, float, int, str)):
            return repr(value)
        if callable(value) or id(value) in self.enclosing:
            return type(value).__name__
        self.enclosing.add(id(value))
        try:
            return f"{type(value).__name__}({', '.join(self.parts(value))})"
        finally:
            self.enclosing.remove(id(value))

    def parts(self, value: Any) -> Iterable[str]:
        if isinstance(value, (dict, set, frozenset)):
            return sorted(map(self.text, value.items() if isinstance(value, dict) else value))
        if isinstance(value, (list, tuple, collections.deque)):
            return map(self.text, value)
        if dataclasses.is_dataclass(value):
            return [self.text(getattr(value, field.name, None)) for field in dataclasses.fields(value)
                    if field.compare or field.name in self.names]
        return map("=".join, self.attributes(value))


class Isolation:
    """Each method `op_NAME` answers the command NAME for a Program."""

    def __init__(self, program: Any) -> None:
        self.program = program
        self.is_branch = False
        self.initial: Json = {}
        self.checked: dict[str, frozenset[str]] = {}  # by the name of a check

    def modules(self) -> dict[str, types.ModuleType]:
        return {name: sys.modules[name] for name in ("__protocol__", *self.program.imports())}

    def trees(self) -> list[ast.AST]:
        files = [module.__file__ or "" for module in self.modules().values()]
        sources = []
        for file in files:
            if file.lower().endswith(".py"):
                with open(file, "rb") as source:
                    sources.append(source.read())
        return [ast.parse(source) for source in sources]

    def op_variables(self, command: Json) -> Json:
        """Follows `describe`, which has loaded the protocol."""
        if "__protocol__" not in sys.modules:
            self.program.load()
        try:
            suspects, trees = _Suspects(self.modules()), self.trees()
            for tree in trees:
                suspects.read(tree)
        except Exception:  # an object resists inspection, so only the test can tell
            return {"may_share": True, "names": []}
        may_share = bool(suspects.names) or suspects.is_opaque or len(trees) < len(suspects.modules)
        return {"may_share": may_share, "names": sorted(suspects.names)}

    def op_branch(self, command: Json) -> Json:
        """Hands the following commands to a new fork of an interpreter that has only loaded the protocol."""
        if self.is_branch:
            os._exit(_NEXT_BRANCH)
        self.prepare_branches()
        while process := os.fork():
            code = os.waitstatus_to_exitcode(os.waitpid(process, 0)[1])
            if code != _NEXT_BRANCH:
                os._exit(code if code >= 0 else 128 - code)
        self.is_branch = True
        return {"process": os.getpid()}

    def prepare_branches(self) -> None:
        os.dup2(null := os.open(os.devnull, os.O_WRONLY), 1)  # the run has printed everything once
        os.dup2(null, 2)
        sys.breakpointhook = lambda *arguments, **options: None
        protocol = self.program.load()
        self.program.fresh_protocol = lambda: protocol
        trees = self.trees()
        global_names = {name for module in self.modules().values() for name in vars(module)}
        self.checked = {name: _attributes_read_by([check], trees, global_names)
                        for purpose in RULES for name, check in protocol.checks[purpose].items()}
        self.initial = self.snapshot()
        gc.freeze()  # a collection in a branch would copy every page

    def snapshot(self) -> Json:
        modules = {name: module for name, module in sys.modules.items() if is_own_module(module)}
        variables = _variables_of({"__protocol__": sys.modules["__protocol__"]} | modules)
        snapshot = Globals({})
        # A change then counts for the attribute, and not for every variable that refers to its owner.
        snapshot.objects = {id(value): value for value in variables.values()
                            if isinstance(value, (type, types.ModuleType))}
        data_first = sorted(variables.items(), key=lambda item: callable(item[1]))
        return {name: snapshot.content(value) for name, value in data_first}

    def op_checked(self, command: Json) -> Json:
        session = self.program.session
        rules = [name for purpose in RULES for name in session.protocol.checks[purpose]]
        state = _CheckedState(frozenset().union(*(self.checked[name] for name in rules)))
        attributes = state.attributes(session.machines[command["machine"]])
        return {"state": "".join(f"{name} {hashlib.sha256(ascii(text).encode()).hexdigest()[:16]}\n"
                                 for name, text in attributes if name not in RESERVED_ATTRIBUTES)}

    def op_close(self, command: Json) -> Json:
        gc.collect()  # as before the start of a node with a folder
        now = self.snapshot() if command["names"] else {}
        return {"changed": [name for name, content in now.items() if content != self.initial.get(name, "seen")]}
