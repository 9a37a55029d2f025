"""Finds declarations, hooks and checks of a Python protocol that would be ignored, such as a misspelt attribute.

A name that the protocol's source uses for something else is never a mistake. A near miss of a name that Lockstep reads
is an error, and other unused code gets a warning.
"""

from __future__ import annotations

import ast
import dataclasses
import os
import sys
import types
from typing import Any, Callable, Iterator

from ..adapters import Connections, Library
from ..byzantine import Byzantine, ByzantineMachine
from ..checks import ReadyMadeCheck
from ..machine import Fuzzing, Kind, Machine
from ..services import BaseService, Client
from .protocol import Protocol

_ATTRIBUTES: dict[type, str] = {Fuzzing: "fuzzing", Byzantine: "byzantine", Connections: "connections",
                                Library: "library", Kind: "kind", BaseService: "service", ReadyMadeCheck: "checks"}
_DURATIONS = ("timescale", "latency", "recovers_within", "detect_within", "reopen_within", "recovery_time", "max_pause",
              "max_jump", "max_skew")


def _is_within(edits: int, first: str, second: str) -> bool:
    """Whether this many insertions, deletions, substitutions or swaps turn one text into the other."""
    same = len(os.path.commonprefix([first, second]))
    first, second = first[same:], second[same:]
    if first == second or edits == 0:
        return first == second
    rests = [(first[1:], second), (first, second[1:]), (first[1:], second[1:])]
    if first[:2] == second[:2][::-1]:
        rests.append((first[2:], second[2:]))
    return any(_is_within(edits - 1, *rest) for rest in rests)


def _resembles(name: str, right: str) -> bool:
    name, right = (text.lower().replace("_", "") for text in (name, right))
    return _is_within(1 if len(right) < 10 else 2, name, right)


def _attribute_for(kind: Any) -> str:
    """The attribute of a Machine that takes instances of this class, or ""."""
    return next((name for base, name in _ATTRIBUTES.items() if isinstance(kind, type) and issubclass(kind, base)), "")


def _misspelt(owner: Any, name: str, right: str) -> TypeError:
    return TypeError(f"{owner.__name__}.{name} would be ignored; rename it to '{right}', or remove it")


class Review:
    """`trees` has the syntax tree of each of the protocol's files."""

    def __init__(self, protocol: Protocol, trees: dict[str, ast.Module]) -> None:
        self.protocol, self.machine, self.trees = protocol, protocol.machine, trees
        self.warnings: list[str] = []
        self.read: set[str] = set()
        self.assigned: set[str] = set()
        self.computes_names = False  # so a method may be called without being named
        for tree in trees.values():
            for node in ast.walk(tree):
                self.note_use(node)
        client = getattr(getattr(self.machine, "service", None), "client", None)
        own = [part.machine for part in protocol.kinds.values()] or [self.machine]
        self.machines = [*own, *([client] if isinstance(client, type) and issubclass(client, Client) else [])]
        self.classes = [base for base in dict.fromkeys(base for machine in own for base in machine.__mro__)
                        if base not in (ByzantineMachine, Machine, object)]

    def note_use(self, node: ast.AST) -> None:
        if isinstance(node, (ast.Name, ast.Attribute)):
            names = self.assigned if isinstance(node.ctx, ast.Store) else self.read
            names.add(node.id if isinstance(node, ast.Name) else node.attr)
        elif isinstance(node, ast.Constant) and isinstance(node.value, str):
            self.read.add(node.value)
        elif isinstance(node, ast.Call) and getattr(node.func, "id", "") == "getattr" and len(node.args) > 1:
            self.computes_names = self.computes_names or not isinstance(node.args[1], ast.Constant)

    def run(self) -> list[str]:
        """Raises TypeError for a certain mistake, and returns the warnings."""
        self.require_whole_durations()
        for owner in (self.protocol.module, *self.classes, *self.machines[1:]):
            self.require_used_declarations(owner)
        self.require_assigned_declarations()
        for owner in self.classes:
            self.require_spelt_attributes(owner)
        for kind in self.dataclasses():
            self.require_spelt_fields(kind)
        for machine in self.machines:
            self.review_methods(machine)
        self.review_functions()
        return self.warnings

    def declares(self, name: str) -> bool:
        return any(name in vars(base) for base in self.classes)

    def has_declaration(self, name: str) -> bool:
        """An older protocol may use the name for something else."""
        value = getattr(self.machine, name, None)
        return self.declares(name) and (name == "checks" or value is True or _attribute_for(type(value)) == name)

    def require_whole_durations(self) -> None:
        for declaration in (self.machine.fuzzing, getattr(self.machine, "connections", None)):
            for name in _DURATIONS if isinstance(declaration, (Fuzzing, Connections)) else ():
                if isinstance(value := getattr(declaration, name, None), float):
                    raise TypeError(f"{type(declaration).__name__}.{name} is {value}, but a duration is a whole number "
                                    "of nanoseconds; write it with ms() or seconds()")

    def require_used_declarations(self, owner: Any) -> None:
        for name, held in vars(owner).items():
            value = held[0] if type(held) in (list, tuple) and len(held) == 1 else held  # as after a stray comma
            right = _attribute_for(value if owner in self.classes and isinstance(value, type) else type(value))
            if right in ("", "checks") or name not in self.assigned:
                continue
            error = self.ignored(f"'{name}'", (value if isinstance(value, type) else type(value)).__name__, right)
            is_near = _resembles(name, right) or len(name) > 3 and right.startswith(name.lower())
            is_unused_member = isinstance(owner, type) and name not in self.read
            if self.has_declaration(right):
                if is_near and is_unused_member and right not in vars(owner):  # an attempt to override it
                    raise error
            elif is_near or is_unused_member:
                raise error
            else:  # it may be a spare one
                self.warnings.append(str(error))

    def require_assigned_declarations(self) -> None:
        """Finds `fuzzing: Fuzzing(...)`, a call whose result is dropped, and an assignment to an instance."""
        for file, tree in self.trees.items():
            for node in ast.walk(tree):
                for call in self.misplaced_values(node):
                    kind: Any = self.global_named(call.func, file) if isinstance(call, ast.Call) else None
                    if (right := _attribute_for(kind)) and not self.has_declaration(right):
                        raise self.ignored(f"{os.path.basename(file)}:{call.lineno}", kind.__name__, right)

    @staticmethod
    def misplaced_values(node: ast.AST) -> list[ast.expr]:
        if isinstance(node, (ast.Module, ast.ClassDef)):
            return [one.value if isinstance(one, ast.Expr) else one.annotation for one in node.body
                    if isinstance(one, (ast.Expr, ast.AnnAssign))]
        if isinstance(node, ast.Assign) and getattr(getattr(node.targets[0], "value", None), "id", "") == "self":
            return node.value.elts if isinstance(node.value, (ast.List, ast.Tuple)) else [node.value]
        return []

    @staticmethod
    def global_named(node: ast.expr, file: str) -> Any:
        if isinstance(node, ast.Attribute):
            owner = Review.global_named(node.value, file)
            return vars(owner).get(node.attr) if isinstance(owner, types.ModuleType) else None
        modules = (module for module in list(sys.modules.values()) if getattr(module, "__file__", None) == file)
        return getattr(next(modules, None), node.id, None) if isinstance(node, ast.Name) else None

    def ignored(self, place: str, kind: str, right: str) -> TypeError:
        value = f"[{kind}(...)]" if right == "checks" else f"{kind}(...)"
        return TypeError(f"the {kind} of {place} would be ignored; declare it in the body of the class "
                         f"{self.machine.__name__}, as '{right} = {value}'")

    def require_spelt_attributes(self, owner: type) -> None:
        has_role = "role" in self.assigned or hasattr(self.machine, "role")
        for name, value in vars(owner).items():
            if name == "local_delivery" and name not in self.read and type(value) in (int, float, str, tuple, list):
                raise TypeError(f"{owner.__name__}.local_delivery would be ignored; set it to True or False")
            meant: list[str] = []
            if value is True and name not in self.read:
                meant = ["local_delivery", "folders", "connections"]
            elif type(value) in (list, tuple) and value and all(isinstance(item, str) for item in value):
                meant = ["roles"] if has_role and name not in self.read else []
            for right in meant:
                if right not in vars(owner) and _resembles(name, right):
                    raise _misspelt(owner, name, right)
        for name in getattr(owner, "__annotations__", ()) if self.protocol.config is None else ():
            is_set = hasattr(owner, name) or name in self.stored_attributes()
            if _resembles(name, "config") and not is_set and dataclasses.is_dataclass(self.protocol.hints.get(name)):
                raise _misspelt(owner, name, "config")

    def stored_attributes(self) -> set[str]:
        return {node.attr for tree in self.trees.values() for node in ast.walk(tree)
                if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store)}

    def dataclasses(self) -> list[Any]:
        handled = [codec.kind for handlers in self.protocol.handlers.values() for codec, _ in handlers.values()]
        return [kind for kind in (*handled, self.protocol.hints["config"], *vars(self.protocol.module).values())
                if isinstance(kind, type) and dataclasses.is_dataclass(kind)]

    def require_spelt_fields(self, kind: Any) -> None:
        for name, value in vars(kind).items():
            if (type(value) is int and "wire_size" not in (*dir(kind), *kind.__dataclass_fields__)
                    and name not in self.read and _resembles(name, "wire_size")):
                raise _misspelt(kind, name, "wire_size")
        for field in dataclasses.fields(kind):
            for key in field.metadata if "fuzz" not in field.metadata else ():
                if isinstance(key, str) and (_resembles(key, "fuzz") or key == "fuzzing"):
                    raise TypeError(f"the metadata '{key}' of {kind.__name__}.{field.name} would be ignored; rename "
                                    "it to 'fuzz'")

    def unused_functions(self, owner: Any) -> Iterator[tuple[str, Callable[..., Any]]]:
        for name, value in vars(owner).items():
            if (isinstance(value, types.FunctionType) and value.__code__.co_filename in self.trees
                    and not hasattr(value, "lockstep_purpose") and self.read.isdisjoint([name, value.__name__])):
                yield name, value

    def review_methods(self, machine: type) -> None:
        hooks = {"__init__": 1, "start": 1, "persisted": 2}  # with their numbers of parameters
        if machine in self.classes and self.has_declaration("connections"):
            hooks |= {"connected": 2, "disconnected": 2}
        hooks |= {name: value.__code__.co_argcount for base in machine.__mro__ for name, value in vars(base).items()
                  if isinstance(value, types.FunctionType) and hasattr(value, "lockstep_purpose")}
        for index, owner in enumerate(machine.__mro__):
            for name, method in self.unused_functions(owner):
                if name not in hooks and not any(name in vars(base) for base in machine.__mro__[index + 1:]):
                    self.review_method(owner, name, method, hooks)

    def review_method(self, owner: type, name: str, method: Callable[..., Any], hooks: dict[str, int]) -> None:
        code = method.__code__
        for right, parameters in hooks.items():
            if right in vars(owner) or parameters != code.co_argcount:
                continue
            variants = (f"on_{right}", f"{right}ed", f"on_{right.removesuffix('ed')}")
            is_handler = hasattr(getattr(owner, right, None), "lockstep_purpose")
            if (_resembles(name, right) or name in variants) and (is_handler or not self.returns_value(method)):
                if not self.computes_names:
                    raise _misspelt(owner, name, right)
                self.warnings.append(f"{owner.__name__}.{name} is never named; if Lockstep should call it, rename it "
                                     f"to '{right}'")
        hint = method.__annotations__.get(code.co_varnames[code.co_argcount - 1]) if code.co_argcount > 1 else None
        if code.co_argcount <= 3 and not self.computes_names and dataclasses.is_dataclass(
                method.__globals__.get(hint) if isinstance(hint, str) else hint):
            decorator = "@on_message" if code.co_argcount == 3 else "@on_request or @on_record"
            self.warnings.append(f"{owner.__name__}.{name} is never called; if it is a handler, add {decorator}")

    def returns_value(self, function: Callable[..., Any]) -> bool:
        code = function.__code__
        return any(isinstance(node, ast.Return) and node.value is not None
                   for definition in ast.walk(self.trees[code.co_filename])
                   if isinstance(definition, ast.FunctionDef) and definition.name == code.co_name
                   for node in ast.walk(definition))

    def review_functions(self) -> None:
        for name, function in self.unused_functions(self.protocol.module):
            code = function.__code__
            if code.co_filename != self.protocol.module.__file__ or code.co_argcount != 1:
                continue
            if code.co_varnames[0] == "cluster" or "Cluster" in str(function.__annotations__.get(code.co_varnames[0])):
                self.warnings.append(f"the function '{name}' is never called; if it is a check, add a decorator such "
                                     "as @invariant")
