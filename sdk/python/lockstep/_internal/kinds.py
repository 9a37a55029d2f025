"""Joins several kinds of machine into one class, whose handlers pass each event on to the node's own kind."""

from __future__ import annotations

import types
import typing
from typing import TYPE_CHECKING, Any, Callable

from ..machine import Kind, Machine
from .check_lookup import ready_made_checks
from .encoding import snake_case

if TYPE_CHECKING:
    from .interfaces import Definitions

_SHARED = ("fuzzing", "service", "local_delivery", "connections", "folders", "library")  # any kind may declare these


def find_kinds(module: types.ModuleType, classes: set[type[Machine]]) -> dict[str, type[Machine]]:
    """By name, in the order of the file. A subclass that declares no kind of its own replaces its base."""
    def declarer(machine: type) -> type | None:
        return next((base for base in machine.__mro__ if isinstance(vars(base).get("kind"), Kind)), None)

    found: dict[type, type[Machine]] = {}
    for machine in vars(module).values():
        if isinstance(machine, type) and machine in classes and (base := declarer(machine)):
            known = found.setdefault(base, machine)
            if issubclass(machine, known):
                found[base] = machine
            elif not issubclass(known, machine):
                raise TypeError(f"{known.__name__} and {machine.__name__} share one Kind; give each class its own")
    kinds = {vars(base)["kind"].name or snake_case(base.__name__): machine for base, machine in found.items()}
    if len(kinds) < len(found):
        raise TypeError("two kinds have the same name; rename one")
    return kinds


def _forwarder(name: str, purpose: str, methods: dict[type, Callable[..., Any]]) -> Callable[..., Any]:
    def forward(machine: Machine, *arguments: Any) -> Any:
        if (method := methods.get(type(machine))) is None:
            raise TypeError(f"no method of {type(machine).__name__} handles '{name}'; add an @{purpose}, or send it "
                            "to another kind")
        return method(machine, *arguments)
    return forward


def _one_value(name: str, values: list[Any], default: Any) -> Any:
    declared = [value for value in values if value is not default]
    if any(value != declared[0] for value in declared):
        raise TypeError(f"two kinds have different values of '{name}', which applies to all; declare it once")
    return declared[0] if declared else default


def join_kinds(protocol: Definitions, parts: list[Definitions]) -> None:
    """Sets the protocol's machine, and adds the handlers, timers and hooks of each kind."""
    machines = [part.machine for part in parts]
    hints = {name: hint for part in reversed(parts) for name, hint in part.hints.items()}
    hints["config"] = _one_value("config", [part.hints["config"] for part in parts], Any)
    body: dict[str, Any] = {
        "__annotations__": hints, "kind": machines[0].kind,
        "roles": list(dict.fromkeys(role for machine in machines for role in machine.roles)),
        "checks": list({id(check): check for machine in machines for check in ready_made_checks(machine)}.values())}
    for name in _SHARED:
        default = getattr(Machine, name, None)
        if (value := _one_value(name, [getattr(one, name, None) for one in machines], default)) is not None:
            body[name] = value
    for purpose, handlers in protocol.handlers.items():
        for name, (codec, _) in {key: one for part in parts for key, one in part.handlers[purpose].items()}.items():
            own = {part.machine: part.handlers[purpose][name] for part in parts if name in part.handlers[purpose]}
            if any(other.kind is not codec.kind for other, _ in own.values()):
                raise TypeError(f"two types are named '{name}'; rename one")
            handlers[name] = (codec, f"{purpose}_{name}")
            body[f"{purpose}_{name}"] = _forwarder(name, purpose, {machine: getattr(machine, method)
                                                                   for machine, (_, method) in own.items()})
    for part in parts:
        protocol.timers |= part.timers
        protocol.hooks |= part.hooks
    protocol.machine = typing.cast("type[Machine]", type(machines[0].__name__, (Machine,), body))
