"""Describes a protocol to Lockstep, as the answer to the command `describe`."""

from __future__ import annotations

import ast
import inspect
import pathlib
from collections.abc import Iterable

from ..adapters import AddVoter, ChangeVoters, Compact, Connections, Library, RemoveVoter, TransferLeadership
from ..machine import RESERVED_ATTRIBUTES
from ..services import BaseService, KeyValueStore, Register, Service
from ..units import NodeId
from . import registry
from .byzantine_parts import describe_byzantine
from .check_lookup import ready_made_checks
from .encoding import KINDS, Json, codec_of, optional_of
from .judging import rule_name
from .protocol import Protocol, client_protocol
from .wire_layouts import WireLayouts


def describe(protocol: Protocol) -> Json:
    fuzzing = protocol.machine.fuzzing
    has_liveness = protocol.checks["eventually"] or any(check.liveness for check in protocol.ready_made)
    if (has_liveness or protocol.byzantine) and fuzzing.recovers_within is None:
        max_delay = protocol.byzantine.max_delay if protocol.byzantine else 0
        fuzzing = fuzzing._replace(recovers_within=20 * max(fuzzing.timescale, 4 * max_delay))
    handled = [codec.kind for handlers in protocol.handlers.values() for codec, _ in handlers.values()]
    settings = protocol.config.describe() if protocol.config else []
    for setting in settings:
        if "default" not in setting:
            raise TypeError(f"the setting '{setting['name']}' needs a default value")
    return {
        "version": 1,
        "service": _describe_service(protocol),
        "settings": settings,
        "messages": [{"name": name, "fields": list(codec.paths())}
                     for name, (codec, _) in protocol.handlers["on_message"].items()],
        "requests": [{"name": name, "fields": codec.describe()}
                     for name, (codec, _) in protocol.handlers["on_request"].items()],
        "state": [{"name": name, "kind": "node" if optional_of(hint) is NodeId else KINDS.get(hint, "any")}
                  for name, hint in protocol.hints.items() if name not in (*RESERVED_ATTRIBUTES, "role")
                  and hint is not pathlib.Path],
        "roles": protocol.machine.roles,
        "timers": sorted(protocol.timers),
        "invariants": [rule_name(name) for purpose in ("invariant", "monitor", "at_end")
                       for name in protocol.checks[purpose]],
        "has_monitors": bool(protocol.checks["monitor"]),
        "kinds": _describe_kinds(protocol),
        "liveness": [rule_name(name) for name in protocol.checks["eventually"]],
        "sentences": {rule_name(name): " ".join(inspect.cleandoc(check.__doc__).split("\n\n")[0].split())
                      for purpose in registry.RULES for name, check in protocol.checks[purpose].items()
                      if check.__doc__ and check.__doc__.strip()},
        "coverage": list(protocol.checks["sometimes"]),
        **{purpose + "s": [{"name": name, "meaning": " ".join((measure.__doc__ or name).split())}
                           for name, measure in protocol.checks[purpose].items()]
           for purpose in ("metric", "distribution")},
        "durable": bool(protocol.handlers["on_record"]),
        **_describe_ready_made(protocol.machine),
        **_describe_adapter(protocol),
        "wire_layouts": WireLayouts([*handled, *vars(protocol.module).values()]).by_name,  # replies have no handler
        "local_delivery": getattr(protocol.machine, "local_delivery", None) is True,
        "fuzzing": {**fuzzing._asdict(), "never_fail": _spared_nodes(fuzzing.never_fail)},
        "byzantine": describe_byzantine(protocol),
    }


def describe_uses(protocol: Protocol, trees: Iterable[ast.Module]) -> Json:
    """What the source reads. The global time slows a run down, so only a protocol that needs it gets it."""
    nodes = [node for tree in trees for node in ast.walk(tree)]
    observers = {"cluster", "group", "step"}
    observers |= {name for checks in protocol.checks.values() for check in checks.values()
                  for name in inspect.signature(check).parameters}
    observers |= {node.args.args[-1].arg for node in nodes
                  if isinstance(node, ast.FunctionDef) and node.name == "observe" and len(node.args.args) == 2}
    read = [node for node in nodes if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Load)]
    return {"has_neighbours": any(node.attr == "neighbours" for node in read),
            "reads_time": any(node.attr == "global_time" or node.attr == "now"
                              and getattr(node.value, "id", "") in observers for node in read)}


def _describe_service(protocol: Protocol) -> Json | None:
    """An older protocol may use the attribute `service` for something else."""
    service = getattr(protocol.machine, "service", None)
    if not isinstance(service, BaseService):
        values = [value for owner in (protocol.module, *protocol.machine.__mro__) for value in vars(owner).values()]
        if any(isinstance(value, BaseService) for value in values) or any(
                service is kind for kind in (Register, KeyValueStore, Service)):
            raise TypeError(f"the service would be ignored; declare it in the class {protocol.machine.__name__}, as "
                            "in 'service = Register(Get, Put)'")
        return None
    receiver = client_protocol(protocol) if service.client else protocol
    for codec in map(codec_of, service.operations):
        if codec.name not in receiver.handlers["on_request"]:
            raise TypeError(f"no method of {receiver.machine.__name__} handles the operation {codec.kind.__name__}; "
                            "add one with @on_request")
    return service.describe()


def _describe_kinds(protocol: Protocol) -> list[Json]:
    return [{**part.machine.kind._asdict(), "name": name, "requests": list(part.handlers["on_request"]),
             "serves": getattr(part.machine, "service", None) is not None, "checked": bool(part.ready_made)}
            for name, part in protocol.kinds.items()]


def _describe_ready_made(machine: type) -> Json:
    for check in registry.ready_made:
        if not any(check in ready_made_checks(base) for base in machine.__mro__):
            raise TypeError(f"the {type(check).__name__} would never run; list it in {machine.__name__}.checks")
    checks = ready_made_checks(machine)
    notices = {codec.kind: codec for check in checks for codec in check.notices().values()}
    for kind in notices:
        if derived := [one.__name__ for one in kind.__subclasses__() if one not in notices]:
            raise TypeError(f"the check of {kind.__name__} would ignore its subclass {derived[0]}; use one class")
    return {"checks": [check.describe() for check in checks],
            "notices": [{"name": codec.name, "fields": list(codec.paths())} for codec in notices.values()]}


def _spared_nodes(nodes: Iterable[int | str] | int | str) -> list[int | str]:
    return [nodes] if isinstance(nodes, (int, str)) else sorted(nodes, key=str)


def _describe_adapter(protocol: Protocol) -> Json:
    """Older protocols may use these attributes for something else."""
    library, connections = (getattr(protocol.machine, name, None) for name in ("library", "connections"))
    standard = (AddVoter, RemoveVoter, ChangeVoters, TransferLeadership, Compact)
    described = {"library": isinstance(library, Library) and library.name,
                 "connections": connections._asdict() if isinstance(connections, Connections) else connections is True,
                 "folders": getattr(protocol.machine, "folders", None) is True,
                 "administration": [name for name, (codec, _) in protocol.handlers["on_request"].items()
                                    if codec.kind in standard]}
    return {key: value for key, value in described.items() if value}
