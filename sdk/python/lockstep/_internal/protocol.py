"""Collects the machine, handlers and checks that a protocol's file defines."""

from __future__ import annotations

import inspect
import types
import typing
from typing import Any

from ..byzantine import Byzantine, ByzantineMachine
from ..checks import ReadyMadeCheck
from ..machine import RESERVED_ATTRIBUTES, Machine
from ..services import Client
from .added_members import AddedMember
from .check_lookup import collect_checks, ready_made_checks
from .encoding import Codec, Json, codec_of
from .kinds import find_kinds, join_kinds
from .registry import Decorated, require_plain_function


class Protocol:
    """The definitions in a protocol's file."""

    byzantine: Byzantine | None
    hints: dict[str, Any]
    checks: dict[str, Json]
    ready_made: list[ReadyMadeCheck]
    compared_notices: set[str]

    def __init__(self, module: types.ModuleType, decorated: list[Decorated], kind: type[Machine] | None = None) -> None:
        """With `kind`, this is the part of a protocol that concerns one of its kinds of machine."""
        classes = {value for value in vars(module).values() if isinstance(value, type) and issubclass(value, Machine)}
        leaves = classes - {Machine, ByzantineMachine} - {base for one in classes for base in one.__mro__[1:]}
        leaves = {one for one in leaves if not issubclass(one, Client)} or leaves - {Client}
        kinds = {} if kind else find_kinds(module, classes)
        if not kind and (leaves - set(kinds.values()) if kinds else len(leaves) != 1):
            raise TypeError(f"the file must define one subclass of lockstep.Machine, but has {len(leaves)}"
                            + ("; for several kinds of machine, give each class 'kind = Kind(...)'" if leaves else ""))
        self.module = module
        self.timers: set[str] = set()
        self.hooks: dict[type, list[str]] = {}  # the names of each class's @after_step methods
        # By decorator and type name: the type's codec and the method's name.
        self.handlers: dict[str, dict[str, tuple[Codec, str]]] = {"on_message": {}, "on_request": {}, "on_record": {}}
        self.kinds = {name: Protocol(module, [], machine) for name, machine in kinds.items()}
        self.machine = kind or leaves.pop()
        if any(part.byzantine for part in self.kinds.values()):
            raise TypeError("a Byzantine protocol has one kind of machine; use one class with several roles")
        if kinds:
            join_kinds(self, list(self.kinds.values()))
        self.byzantine = self.machine.byzantine if issubclass(self.machine, ByzantineMachine) else None
        if self.byzantine is None and isinstance(getattr(self.machine, "byzantine", None), Byzantine):
            raise TypeError(f"{self.machine.__name__} has a Byzantine declaration; derive it from ByzantineMachine")
        self.hints = _hints_of(self.machine)
        self.config = None if self.hints["config"] is Any else codec_of(self.hints["config"])
        self.checks = collect_checks(module, decorated)
        self.ready_made = ready_made_checks(self.machine)
        self.compared_notices = {codec.name for check in self.ready_made for codec in check.notices().values()}
        if self.byzantine:
            self.compared_notices |= {self.byzantine.decision, self.byzantine.proposal}
        for method in (self.machine.start, self.machine.persisted):
            require_plain_function(method, "method")
        for base in () if kinds else reversed(self.machine.__mro__):
            for name, value in vars(base).items():
                if not name.startswith("__"):
                    self.add_member(name, value)

    def add_member(self, name: str, value: Any) -> None:
        if issubclass(value.__class__, (list, dict, set)) and not value:
            raise TypeError(f"all nodes would share the class attribute '{name}'; set it in __init__")
        purpose = getattr(value, "lockstep_purpose", None)
        if purpose in self.checks:
            raise TypeError(f"the @{purpose} '{name}' receives the whole cluster; move it out of the class")
        base = ByzantineMachine if self.byzantine else Machine
        if (purpose and (hasattr(base, name) or name in RESERVED_ATTRIBUTES)
                and not isinstance(inspect.getattr_static(base, name, None), AddedMember)):
            raise TypeError(f"the handler '{name}' hides {base.__name__}.{name}; rename it")
        if purpose == "on_timer":
            self.timers.add(name)
        elif purpose == "after_step":
            if value.__code__.co_argcount != 1:
                raise TypeError(f"declare the @after_step as {name}(self)")
            self.hooks[self.machine] = list(dict.fromkeys([*self.hooks.get(self.machine, ()), name]))
        elif purpose:
            expected = ["self", "sender", "message"] if purpose == "on_message" else ["self", purpose[3:]]
            parameters = value.__code__.co_varnames[:value.__code__.co_argcount]
            hints = typing.get_type_hints(value)
            if len(parameters) != len(expected) or parameters[-1] not in hints:
                raise TypeError(f"declare the handler as {name}({', '.join(expected)}: SomeDataclass)")
            for codec in map(codec_of, typing.get_args(hints[parameters[-1]]) or [hints[parameters[-1]]]):
                _, other = self.handlers[purpose].setdefault(codec.name, (codec, name))
                if other != name:
                    raise TypeError(f"both '{other}' and '{name}' handle {codec.kind.__name__}; keep one")

    def with_own_checks(self) -> Protocol:
        """A copy from which checks can be removed."""
        copied = object.__new__(Protocol)
        vars(copied).update(vars(self), checks={purpose: dict(checks) for purpose, checks in self.checks.items()})
        return copied

    def encode(self, purpose: str, value: Any) -> str:
        codec = codec_of(value.__class__)
        if codec.name not in self.handlers[purpose]:
            raise TypeError(f"no method handles {type(value).__name__}; add one with @{purpose}")
        return codec.payload(value)


def client_protocol(protocol: Protocol) -> Protocol:
    module = types.ModuleType("client")
    setattr(module, "client", getattr(protocol.machine, "service").client)
    client = Protocol(module, [])
    client.config = protocol.config
    return client


def _hints_of(machine: type) -> dict[str, Any]:
    """The types of the reserved attributes, and of those that the protocol itself annotates."""
    hints = typing.get_type_hints(machine)
    own = [name for base in reversed(machine.__mro__) if base is not Machine for name in inspect.get_annotations(base)]
    return {name: hints[name] for name in (*RESERVED_ATTRIBUTES, *own) if name in hints}
