"""Write a distributed protocol in Python, and run it in Lockstep's simulator or on real nodes.

    @dataclass
    class Ping:
        count: int

    class Pinger(Machine):
        def start(self) -> None:
            self.send_to_peers(Ping(1))

        @on_message
        def ping(self, sender: NodeId, message: Ping) -> None:
            self.send(sender, Ping(message.count + 1))

A protocol is a file with one subclass of Machine and any number of checks. The lockstep program contains this module
and starts the interpreter itself. See docs/reference/python_machines.md.
"""

from __future__ import annotations

import ast
import binascii
import collections
import copy
import dataclasses
import enum
import functools
import gc
import hashlib
import inspect
import itertools
import json
import linecache
import operator
import os
import pathlib
import random
import re
import signal
import sys
import traceback
import types
import typing
from typing import Any, Callable, Generic, Iterable, Iterator, NamedTuple, NewType, Sequence, TypeVar

__all__ = ["Cluster", "Duration", "Fuzzing", "Machine", "NodeId", "Notice", "at_end", "eventually", "invariant",
           "metric", "ms", "on_message", "on_record", "on_request", "on_timer", "seconds", "sometimes",
           "Byzantine", "ByzantineMachine", "Signed", "BroadcastCheck", "ConsensusCheck", "ElectionCheck", "LogCheck"]

NodeId = NewType("NodeId", int)  # from 1; a scenario writes "n3"
Duration = NewType("Duration", int)  # in nanoseconds; a scenario writes "100 ms"

_F = TypeVar("_F", bound=Callable[..., Any])
_M = TypeVar("_M", bound="Machine")
_S = TypeVar("_S", bound="Signed")
_T = TypeVar("_T")
_Json = dict[str, Any]
_Convert = Callable[[Any], Any]
_Call = Callable[[str, str], Any]  # asks Lockstep to sign, verify or choose
_MAILBOX_SOURCE = os.environ.pop("LOCKSTEP_MAILBOX", "")
_REUSE_SOURCE = os.environ.pop("LOCKSTEP_REUSE", "")
_ISOLATION_SOURCE = os.environ.pop("LOCKSTEP_ISOLATION", "")
_DETERMINISM_SOURCE = os.environ.pop("LOCKSTEP_DETERMINISM", "")
_DECLARATIONS_SOURCE = os.environ.pop("LOCKSTEP_DECLARATIONS", "")
_MAX_EFFECTS = 100_000  # of one step
_MAX_SHOWN_VALUES = 100  # of one attribute in a trace; later collections are only counted
_RULES = ("invariant", "eventually", "at_end")
_CHECKS = (*_RULES, "sometimes", "metric")
_INSPECTOR_SOURCE = os.environ.pop("LOCKSTEP_INSPECTOR", "")
_DEBUGGER_SOURCE = os.environ.pop("LOCKSTEP_DEBUGGER", "")


def ms(count: float) -> Duration:
    return Duration(round(count * 1_000_000))


def seconds(count: float) -> Duration:
    return Duration(round(count * 1_000_000_000))


class Fuzzing(NamedTuple):
    """The faults that the protocol tolerates, and the conditions under which it must make progress."""

    faults: Sequence[str] | None = None  # None: network faults, crashes, restarts, pauses, clocks and slow disks
    timescale: int = ms(500)  # the typical duration of a fault
    latency: int = ms(5)  # the longest latency under which liveness is required
    recovers_within: int | None = None  # the deadline of the @eventually checks; None: 20 times the timescale
    needs_majority: bool = True  # for liveness; otherwise one running node is enough
    min_nodes: int = 1
    max_nodes: int = 7


class Machine:
    """One node. A crash discards the object, and a restart creates a new one.

    A subclass may define __init__ without parameters; the attributes below are set before it runs. Handlers must be
    deterministic: they use `now` and `random` in place of the modules `time` and `random`, and perform no I/O.

    The class may also set `checks` to a list of ready-made checks, such as ConsensusCheck, and `local_delivery = True`
    to let a node's messages to itself bypass the network.
    """

    id: NodeId
    nodes: tuple[NodeId, ...]  # including this one
    now: int  # the node's clock, in nanoseconds
    random: random.Random  # seeded from the run's seed, differently for each node and each start
    config: Any  # annotate it with a dataclass to give the protocol settings
    request_id: str  # of the request being handled, for a later reply()

    roles: Sequence[str] = ()  # the values of an attribute or property `role`
    fuzzing = Fuzzing()
    _lockstep: _Runtime

    def start(self) -> None:
        """Called at every start, after the @on_record handlers have received the durable records."""

    def persisted(self, upto: int) -> None:
        """Called when every record up to this number is durable."""

    @property
    def peers(self) -> list[NodeId]:
        return [node for node in self.nodes if node != self.id]

    def choose(self, options: Iterable[_T]) -> _T:
        """Returns one of the options. A run draws it from the seed, and `lockstep explore` tries every option."""
        listed = options if isinstance(options, range) else tuple(options)
        if not listed:
            raise ValueError("there is nothing to choose from; pass at least one option")
        return listed[int(self._lockstep.session.uncached_call("choose", f'"count":{len(listed)}'))]

    def send(self, to: int, message: object) -> None:
        """Tries once to send a copy of the message."""
        runtime = self._lockstep
        runtime.emit(runtime.sending(to, message))

    def send_to_peers(self, message: object) -> None:
        for peer in self.peers:
            self.send(peer, message)

    def send_when_durable(self, to: int, message: object) -> None:
        """Sends the message once all records so far are durable."""
        runtime = self._lockstep
        if runtime.durable == runtime.written:
            self.send(to, message)
        else:
            runtime.held.append((runtime.written, runtime.sending(to, message)))

    def set_timer(self, name: str, delay: float, *arguments: object) -> None:
        """Calls the @on_timer method `name` after `delay` nanoseconds. Replaces a timer with the same arguments."""
        runtime = self._lockstep
        label = runtime.timer_label(name, arguments)
        runtime.timers[label] = (name, arguments)
        at = self.now + (delay if type(delay) is int else runtime.session.rounded_delay(name, delay))
        runtime.emit(f'{{"effect":"set_timer","timer":{_quote(label)},"at":{at}}}')

    def cancel_timer(self, name: str, *arguments: object) -> None:
        runtime = self._lockstep
        label = runtime.timer_label(name, arguments)
        runtime.timers.pop(label, None)
        runtime.emit(f'{{"effect":"cancel_timer","timer":{_quote(label)}}}')

    def persist(self, record: object) -> int:
        """Appends a record to the node's log and returns its number. The record is not durable yet."""
        runtime = self._lockstep
        runtime.emit(f'{{"effect":"persist",{runtime.session.protocol.encode("on_record", record)}}}')
        runtime.written += 1
        return runtime.written

    def discard_records(self, before: int) -> None:
        """Allows the node to delete all records that are older than the durable record with this number."""
        if not 0 < before <= self._lockstep.durable:
            raise ValueError(f"record {before} is not durable; call discard_records from persisted()")
        self._lockstep.released = before

    def reply(self, request_id: str, reply: object) -> None:
        self._lockstep.emit(f'{{"effect":"answer","id":{_dumps(request_id)},{_payload(reply)}}}')

    def reply_when_durable(self, request_id: str, reply: object) -> None:
        """Replies once all records so far are durable."""
        runtime = self._lockstep
        Machine.reply(self, request_id, reply)
        if runtime.durable < runtime.written:
            runtime.held.append((runtime.written, runtime.effects.pop()))

    def notify(self, notice: object) -> None:
        """Reports something to the trace and the checks. Unlike the node's state, notices survive a crash."""
        runtime = self._lockstep
        payload = _notice_payload(notice, runtime.session.protocol.compared_notices)
        runtime.emit(f'{{"effect":"notify",{payload}}}')
        if runtime.noticed is not None:
            runtime.noticed.append(Notice(self.id, self.now, copy.deepcopy(notice)))
        elif runtime.session.running.get(self.id) is self:
            runtime.session.notices.setdefault(type(notice), []).append(Notice(self.id, self.now, _copy_of(notice)))


# Services (docs/reference/services.md).

__all__ += ["Append", "Cas", "Client", "Delete", "Done", "Found", "Get", "KeyValueStore", "Operation", "Put",
            "Redirect", "Register", "Result", "Service", "Swapped"]


@dataclasses.dataclass(frozen=True)
class Found:
    """The reply to Get. The value is None if the key is absent."""

    value: str | None


@dataclasses.dataclass(frozen=True)
class Done:
    """The reply to Put, Delete and Append."""


@dataclasses.dataclass(frozen=True)
class Swapped:
    """The reply to Cas."""

    swapped: bool


@dataclasses.dataclass(frozen=True)
class Redirect:
    """Says that this attempt has no effect. The client tries the node `to`, or any other node."""

    to: NodeId | None = None


@dataclasses.dataclass(frozen=True)
class _KeyOperation:
    """`client` and `serial` identify an operation, and are the same in each retry."""

    key: str
    client: int = dataclasses.field(default=0, kw_only=True)
    serial: int = dataclasses.field(default=0, kw_only=True)


class Get(_KeyOperation):
    def apply(self, store: dict[str, str]) -> Found:
        return Found(store.get(self.key))


class Delete(_KeyOperation):
    def apply(self, store: dict[str, str]) -> Done:
        store.pop(self.key, None)
        return Done()


@dataclasses.dataclass(frozen=True)
class Put(_KeyOperation):
    value: str

    def apply(self, store: dict[str, str]) -> Done:
        store[self.key] = self.value
        return Done()


@dataclasses.dataclass(frozen=True)
class Append(_KeyOperation):
    value: str

    def apply(self, store: dict[str, str]) -> Done:
        store[self.key] = store.get(self.key, "") + self.value
        return Done()


@dataclasses.dataclass(frozen=True)
class Cas(_KeyOperation):
    expected: str | None  # None: the key must be absent
    value: str

    def apply(self, store: dict[str, str]) -> Swapped:
        if matches := store.get(self.key) == self.expected:
            store[self.key] = self.value
        return Swapped(matches)


Operation: typing.TypeAlias = typing.Union[Get, Put, Cas, Delete, Append]
Result: typing.TypeAlias = typing.Union[Found, Done, Swapped]


class Client(Machine):
    """A protocol's own client. Its requests are the operations, and the replies of the nodes arrive as messages."""

    def send(self, to: int, message: object) -> None:
        """Tries once to send a request to a node."""
        self._lockstep.emit(f'{{"effect":"send","to":{_dumps(to)},{_payload(message)}}}')


class _Service:
    kind = ""

    def __init__(self, *operations: Any, deduplicates: bool = False, client: type[Client] | None = None) -> None:
        if client is not None and not (isinstance(client, type) and issubclass(client, Client)):
            raise TypeError("the service's client must be a subclass of lockstep_machine.Client")
        self.operations = tuple(one for listed in operations for one in typing.get_args(listed) or [listed])
        self.deduplicates = deduplicates
        self.client = client

    def describe(self) -> _Json:
        return {"kind": self.kind, "deduplicates": self.deduplicates, "own_client": self.client is not None,
                "operations": [{"name": one.name, "fields": one.describe()} for one in map(_codec, self.operations)]}


class Register(_Service):
    """With `service = Register(Get, Put)`, a Machine serves one linearizable value, which is None at first.

    Clients retry an unanswered write only if the protocol `deduplicates` operations by their `client` and `serial`.
    """

    kind = "register"


class KeyValueStore(_Service):
    """As Register, with one value for each key."""

    kind = "key_value"


class Service(_Service):
    """Operations of your own. `model` is a dataclass whose method apply(operation) executes one and returns its reply.

    `reads` never change the model. With `per_key`, each value of the operations' field `key` has a model of its own.
    """

    kind = "custom"

    def __init__(self, *operations: Any, model: type[Any], reads: Sequence[type] = (), per_key: bool = False,
                 deduplicates: bool = False, client: type[Client] | None = None) -> None:
        super().__init__(*operations, deduplicates=deduplicates, client=client)
        if not (isinstance(model, type) and dataclasses.is_dataclass(model) and hasattr(model, "apply")):
            raise TypeError("the service's model must be a dataclass with the method apply(self, operation)")
        self.model: Any = model
        self.reads, self.per_key = tuple(reads), per_key

    def describe(self) -> _Json:
        return super().describe() | {"reads": [_codec(read).name for read in self.reads], "per_key": self.per_key,
                                     "initial": _codec(self.model).encode(self.model())}

    def apply(self, command: _Json) -> str:
        """Answers the command `apply` of the step protocol."""
        changed = [(owner, name, first) for owner, name, first in self.outside if [vars(owner).get(name)] != [first]]
        if not changed:
            return self.transition(command)
        # A cache or a counter may change, as long as the answer does not depend on it.
        text = _dumps(command)
        answer = self.transition(command)
        latest = [getattr(owner, name) for owner, name, _ in changed]
        copies: dict[int, Any] = {}
        try:
            for owner, name, first in changed:
                setattr(owner, name, _copy_of_data(first, copies))
            if self.transition(json.loads(text)) == answer:
                return answer
            cause = None
        except Exception as error:  # the same operation has just succeeded with the changed data
            cause = error
        finally:
            for (owner, name, _), value in zip(changed, latest):
                setattr(owner, name, value)
        names = " or ".join(f"the {'class attribute' if isinstance(owner, type) else 'global variable'} '{name}'"
                            for owner, name, _ in changed)
        raise TypeError(f"{names} holds state that all copies of the model share; declare it as a field, with an "
                        "annotation") from cause

    @functools.cached_property
    def outside(self) -> list[tuple[Any, str, Any]]:
        """The plain data of the model's classes and module, each with its owner, name and first value."""
        module = sys.modules.get(self.model.__module__)
        copies: dict[int, Any] = {}
        return [(owner, name, _copy_of_data(value, copies)) for owner in (*self.model.__mro__, module)
                for name, value in getattr(owner, "__dict__", {}).items()
                if type(value) in (*_SCALARS, *_CONTAINERS) and not name.endswith("__")]

    def transition(self, command: _Json) -> str:
        codec = _codec(self.model)
        model = codec.decode(command["state"])
        operation = next(one for one in map(_codec, self.operations) if one.name == command["type"])
        reply = model.apply(operation.decode(command["body"]))
        state = codec.encode(model)
        lost = sorted(getattr(model, "__dict__", {}).keys() - codec.encoders.keys())
        if not lost and self.may_hide_attributes:
            lost = list(_lost_attributes(model, codec.decode(state)))
        if lost:
            raise TypeError(f"the attribute '{lost[0]}' would be lost between operations; declare it as a field")
        if reply is None:
            raise TypeError("apply() returned None; return the reply, such as Done()")
        return f'{{"state":{_dumps(state)},{_payload(reply)}}}'

    @functools.cached_property
    def may_hide_attributes(self) -> bool:
        hints = [hint for _, hint in _codec(self.model).fields]
        for hint in hints:
            hints += typing.get_args(hint)
        return hasattr(self.model, "__slots__") or any(map(dataclasses.is_dataclass, hints))


def _copy_of_data(value: Any, copies: dict[int, Any]) -> Any:
    """Copies the mutable containers, but no other objects, which may have an identity."""
    if type(value) in _CONTAINERS and id(value) not in copies:
        copies[id(value)] = copied = copy.copy(value)
        for key in value if isinstance(value, dict) else range(len(value)) if type(value) is list else ():
            copied[key] = _copy_of_data(value[key], copies)
    return copies.get(id(value), value)


def _lost_attributes(value: Any, decoded: Any) -> Iterator[str]:
    """The attributes with plain data, in any dataclass within the value, that encoding and decoding have changed."""
    if dataclasses.is_dataclass(value):
        for name, item in (getattr(value, "__dict__", {}) | _slots_of(value)).items():
            if name in _codec(value.__class__).encoders:
                yield from _lost_attributes(item, getattr(decoded, name, None))
            elif type(item) in (*_SCALARS, *_CONTAINERS, tuple) and item != getattr(decoded, name, ...):
                yield f"{type(value).__name__}.{name}"
    elif isinstance(value, (list, tuple, dict)) and isinstance(decoded, (list, tuple, dict)):
        for pair in zip(*(one.values() if isinstance(one, dict) else one for one in (value, decoded))):
            yield from _lost_attributes(*pair)


def _client_protocol(protocol: _Protocol) -> _Protocol:
    module = types.ModuleType("client")
    setattr(module, "client", getattr(protocol.machine, "service").client)
    client = _Protocol(module, [])
    client.config = protocol.config
    return client


def _describe_service(protocol: _Protocol) -> _Json | None:
    """An older protocol may use the attribute `service` for something else."""
    service = getattr(protocol.machine, "service", None)
    if not isinstance(service, _Service):
        values = [value for owner in (protocol.module, *protocol.machine.__mro__) for value in vars(owner).values()]
        if any(isinstance(value, _Service) for value in values) or any(
                service is kind for kind in (Register, KeyValueStore, Service)):
            raise TypeError(f"the service would be ignored; declare it in the class {protocol.machine.__name__}, as "
                            "in 'service = Register(Get, Put)'")
        return None
    receiver = _client_protocol(protocol) if service.client else protocol
    for codec in map(_codec, service.operations):
        if codec.name not in receiver.handlers["on_request"]:
            raise TypeError(f"no method of {receiver.machine.__name__} handles the operation {codec.kind.__name__}; "
                            "add one with @on_request")
    return service.describe()


class Byzantine(NamedTuple):
    """What the simulator must know to attack a protocol with faulty nodes, and to check the honest ones."""

    round: Sequence[str] = ()  # fields such as "view" or "block.round"; the first that a message has is its round
    phase: str = ""  # the field that holds a message's phase; by default the phase is the message's name
    phases: Sequence[str] = ()  # the values of that field
    nodes_per_fault: int = 3  # the protocol tolerates f faulty nodes among nodes_per_fault * f + 1
    first_round: int = 1
    has_leaders: bool = True  # the machine uses leader_of()
    reliable_links: bool = False  # a round's partition delays messages instead of dropping them
    decision: str = "decided"  # a notice with the field `value`, and optionally `slot` and `proposer`
    proposal: str = "proposed"  # a notice with `value`, and optionally `slot`; "" turns off the check of validity
    traitors_propose: bool = True  # it is valid to decide a value that a traitor made up
    progress: typing.Literal["continuous", "once", "broadcast", "none"] = "continuous"


@dataclasses.dataclass(frozen=True, kw_only=True)
class Signed:
    """The base of a frozen dataclass that carries its own signature. Signed values may contain one another."""

    signer: NodeId = NodeId(0)
    signature: str = ""


class ByzantineMachine(Machine):
    """A node of a protocol that tolerates Byzantine faults."""

    byzantine = Byzantine()

    @property
    def f(self) -> int:
        """The number of faulty nodes that the protocol tolerates."""
        return (len(self.nodes) - 1) // self.byzantine.nodes_per_fault

    @property
    def quorum(self) -> int:
        """Any two sets of this many nodes have an honest node in common."""
        return (len(self.nodes) + self.f) // 2 + 1

    def leader_of(self, round: int) -> NodeId:
        """The leader that the scenario appoints. By default, the nodes take turns."""
        listed, later = self._lockstep.session.leaders
        index = max(0, round - self.byzantine.first_round)
        if index < len(listed) and listed[index]:
            return listed[index]
        if index >= len(listed) and later:
            return later[(index - len(listed)) % len(later)]
        return self.nodes[index % len(self.nodes)]

    def sign(self, value: _S) -> _S:
        """Returns a copy with this node's signature, which covers the type and all other fields."""
        own = dataclasses.replace(_require_signed(value), signer=self.id)
        session, unsigned = self._lockstep.session, _payload(own)
        signature = session.call("sign", unsigned)
        signed = dataclasses.replace(own, signature=signature)
        payload = _payload(signed)
        # A __post_init__ could have changed a field, which makes the signature invalid.
        if (session.call is not session.uncached_call and signed.signature == signature
                and payload.replace(signature, "", 1) == unsigned):
            if len(session.signed) >= 4096:
                session.signed.clear()
            session.signed.add(payload)
        return signed

    def verify(self, value: Signed) -> bool:
        """Whether `value.signer` signed the value. Does not verify the signed values within it."""
        session, payload = self._lockstep.session, _payload(_require_signed(value))
        return payload in session.signed or bool(session.call("verify", payload))


def _require_signed(value: _S) -> _S:
    if not isinstance(value, Signed):
        raise TypeError(f"{type(value).__name__} has no signature; derive it from Signed")
    return value


@dataclasses.dataclass(frozen=True)
class Notice(Generic[_T]):
    node: NodeId
    at: int  # on that node's clock
    value: _T


class Cluster(Generic[_M]):
    """The running machines, in the order of their IDs. A check must not change them."""

    def __init__(self, session: _Session, machines: list[_M]) -> None:
        self._session = session
        self._machines = machines
        self.size = len(session.nodes)  # including the nodes that are down

    def __iter__(self) -> Iterator[_M]:
        return iter(self._machines)

    if not typing.TYPE_CHECKING:  # the same without a Python call, because checks iterate after every step
        __iter__ = property(operator.attrgetter("_machines.__iter__"))  # noqa: F811

    def __len__(self) -> int:
        return len(self._machines)

    @property
    def is_majority(self) -> bool:
        return 2 * len(self._machines) > self.size

    @property
    def faulty(self) -> frozenset[NodeId]:
        """The nodes that are or were traitors or twins."""
        return self._session.faulty

    @property
    def honest(self) -> list[_M]:
        return [machine for machine in self if machine.id not in self.faulty]

    def notices(self, kind: type[_T]) -> Sequence[Notice[_T]]:
        """The notices of this type from all nodes since the run began, oldest first."""
        found = self._session.notices.get(kind)
        if found is None and not (isinstance(kind, type) and hasattr(kind, "__dataclass_fields__")):
            raise TypeError(f"no notice can have the type {kind!r}; pass one dataclass to notices()")
        return found or ()

    def conflict(self, message: str, *notices: Notice[Any]) -> str:
        """Returns `message` for a check to assert or return, and has the report mark the steps of these notices."""
        if not isinstance(message, str) or not all(isinstance(notice, Notice) for notice in notices):
            raise TypeError("conflict() takes a message and then elements of cluster.notices(), without their .value")
        conflict = _Conflict(message or "the notices conflict")  # "" would mean that the check holds
        conflict.notices = notices
        return conflict


class _Conflict(str):
    notices: tuple[Notice[Any], ...]

    def located(self, cluster: Cluster[Any]) -> Iterator[_Json]:
        """Counts, for each notice, the later ones of its node and type."""
        for notice in self.notices:
            kind: Any = type(notice.value)
            for is_same in (operator.is_, operator.eq):  # the check may have made a copy
                own = (one for one in reversed(cluster.notices(kind)) if one.node == notice.node)
                if (later := next((i for i, one in enumerate(own) if is_same(one, notice)), None)) is not None:
                    yield {"node": notice.node, "type": _codec(kind).name, "later": later}
                    break


class _Check(NamedTuple):
    """One use of a decorator such as @invariant."""

    purpose: str
    function: Any
    file: str
    line: int
    importers: list[str]  # the modules that were being executed


_decorated: list[_Check] | None = []  # None once the protocol is loaded


def _require_plain_function(function: Any, role: str) -> None:
    lazy = inspect.CO_GENERATOR | inspect.CO_COROUTINE | inspect.CO_ASYNC_GENERATOR
    if hasattr(function, "__code__") and function.__code__.co_flags & lazy:
        raise TypeError(f"the body of the {role} '{function.__name__}' would never run; remove its yield or async")


def _mark(function: _F, purpose: str) -> _F:
    if not hasattr(function, "__code__"):
        raise TypeError(f"write @{purpose} without arguments, directly above a def")
    _require_plain_function(function, "@" + purpose)
    if purpose in _CHECKS:
        if _decorated is None:
            raise RuntimeError(f"the @{purpose} '{function.__name__}' is defined after the protocol was loaded; "
                               "define or import it at the top level")
        caller = sys._getframe(2)
        importers = [frame.f_globals.get("__name__", "") for frame, _ in traceback.walk_stack(caller)
                     if frame.f_code.co_name == "<module>"]
        _decorated.append(_Check(purpose, function, caller.f_code.co_filename, caller.f_lineno, importers))
    setattr(function, "lockstep_purpose", purpose)
    return function


def on_message(method: _F) -> _F:
    """Marks `method(self, sender, message: SomeDataclass)` as the handler of that type of message."""
    return _mark(method, "on_message")


def on_request(method: _F) -> _F:
    """Marks `method(self, request: SomeDataclass)` as the handler of that request. It may return a reply."""
    return _mark(method, "on_request")


def on_record(method: _F) -> _F:
    """Marks `method(self, record: SomeDataclass)` as the handler that restores such a record after a restart."""
    return _mark(method, "on_record")


def on_timer(method: _F) -> _F:
    """Marks `method(self, *arguments)` as the handler of the timer with the method's name."""
    return _mark(method, "on_timer")


def invariant(check: _F) -> _F:
    """`check(cluster)` must hold after every step and crash. A check uses assert, or returns a bool."""
    return _mark(check, "invariant")


def eventually(check: _F) -> _F:
    """`check(group)` must hold for every group of connected nodes, from `recovers_within` after the last fault."""
    return _mark(check, "eventually")


def at_end(check: _F) -> _F:
    """`check(cluster)` must hold at the end of the run."""
    return _mark(check, "at_end")


def sometimes(condition: _F) -> _F:
    """A coverage condition for `expect.sometimes`: `condition(cluster)` is true after some step."""
    return _mark(condition, "sometimes")


def metric(measure: _F) -> _F:
    """`measure(cluster)` returns a number, or None, at the end of the run. Its docstring describes the metric."""
    return _mark(measure, "metric")


# Ready-made checks (docs/reference/ready_made_checks.md), which Lockstep validates and runs. The name of a field may be
# "" for the default, or None for no field.

@dataclasses.dataclass(frozen=True, kw_only=True)
class _ReadyMadeCheck:
    liveness: bool = False
    name: str = ""  # the first word of the check's rules

    def __post_init__(self) -> None:
        if _decorated is None:
            raise RuntimeError(f"the {type(self).__name__} is created too late; list it in the class's `checks`")
        _ready_made.append(self)

    def notices(self) -> dict[str, _Codec]:
        keys = [field.name for field in dataclasses.fields(self) if str(field.type).startswith("type")]
        return {key: _codec(getattr(self, key)) for key in keys if getattr(self, key) is not None}

    def describe(self) -> _Json:
        kind = type(self).__name__.removesuffix("Check").lower()
        return {"check": kind} | vars(self) | {key: codec.name for key, codec in self.notices().items()}


@dataclasses.dataclass(frozen=True)
class ConsensusCheck(_ReadyMadeCheck):
    """All nodes decide the same proposed value, in each slot if the notice has one."""

    decided: type
    _: dataclasses.KW_ONLY
    proposed: type | None = None
    value: str = "value"
    slot: str | None = ""
    once: bool = False  # a node repeats a decision only after a restart


@dataclasses.dataclass(frozen=True)
class LogCheck(_ReadyMadeCheck):
    """All nodes apply the same submitted values, in order and without gaps."""

    applied: type
    _: dataclasses.KW_ONLY
    submitted: type | None = None
    restored: type | None = None  # the node has installed a snapshot that ends at `index`
    index: str = "index"
    value: str = "value"
    first_index: int = 1
    noop: object = None  # needs no submission, and may repeat
    unique: bool = False  # no value has two indexes

    def describe(self) -> _Json:
        encode = _codec(self.applied).encoders.get(self.value) or _converter(type(self.noop), True)
        return super().describe() | {"noop": None if self.noop is None else _sort_pairs(encode(self.noop))}


@dataclasses.dataclass(frozen=True)
class ElectionCheck(_ReadyMadeCheck):
    """There is at most one leader in each term or, with term=None, at any time."""

    elected: type
    _: dataclasses.KW_ONLY
    resigned: type | None = None
    term: str | None = "term"
    leader: str | None = ""  # without this field, the node that emits the notice is the leader


@dataclasses.dataclass(frozen=True)
class BroadcastCheck(_ReadyMadeCheck):
    """Nodes deliver only messages that were broadcast, at most once each, and in the declared order."""

    delivered: type
    _: dataclasses.KW_ONLY
    sent: type
    value: str = "value"
    origin: str | None = ""
    id: str | None = ""
    order: str | Sequence[str] = ()  # "fifo", "causal" or "total"
    redelivers: bool = False  # a node may deliver a message again after a restart
    uniform: bool = False  # liveness also covers the messages that only crashed nodes delivered


@dataclasses.dataclass(frozen=True)
class RaftCheck(_ReadyMadeCheck):
    """The invariants of Raft, for the notices in `raft`."""


_ready_made: list[_ReadyMadeCheck] = []  # created since loading began


def _ready_made_checks(machine: type) -> list[_ReadyMadeCheck]:
    """An older protocol may use the attribute `checks` for something else."""
    listed = getattr(machine, "checks", ())
    items = list(listed) if isinstance(listed, (list, tuple)) else [listed]
    if not any(issubclass(item if isinstance(item, type) else type(item), _ReadyMadeCheck) for item in items):
        return []
    if not all(isinstance(item, _ReadyMadeCheck) for item in items):
        raise TypeError("`checks` may hold only checks such as ConsensusCheck(Decided); use @invariant for a function")
    return items


def _describe_ready_made(machine: type) -> _Json:
    for check in _ready_made:
        if not any(check in _ready_made_checks(base) for base in machine.__mro__):
            raise TypeError(f"the {type(check).__name__} would never run; list it in {machine.__name__}.checks")
    checks = _ready_made_checks(machine)
    notices = {codec.kind: codec for check in checks for codec in check.notices().values()}
    for kind in notices:
        if derived := [one.__name__ for one in kind.__subclasses__() if one not in notices]:
            raise TypeError(f"the check of {kind.__name__} would ignore its subclass {derived[0]}; use one class")
    return {"checks": [check.describe() for check in checks],
            "notices": [{"name": codec.name, "fields": list(codec.paths())} for codec in notices.values()]}


# Adapters for existing libraries (docs/reference/libraries.md).

__all__ += ["AddVoter", "Binary", "ChangeVoters", "Compact", "Connections", "Library", "RaftCheck", "RemoveVoter",
            "TransferLeadership", "replace_clocks_and_randomness"]
_replacements: Any = None  # of lockstep_determinism.py, once they are installed


def replace_clocks_and_randomness() -> None:
    """Makes `time`, `random` and `os.urandom` follow the node that takes a step. Import the library afterwards."""
    global _replacements
    if _replacements is None and _DETERMINISM_SOURCE:
        _replacements = _embedded("lockstep_determinism", _DETERMINISM_SOURCE)["Replacements"]()


class Library:
    """The imported package that a Machine wraps. An exception that it raises violates `library failure`."""

    def __init__(self, module: types.ModuleType, version: str = "") -> None:
        self.name = f"{module.__name__} {version}".strip()
        file = module.__file__ or module.__name__
        self.prefix = os.path.join(os.path.dirname(file), "") if hasattr(module, "__path__") else file


class Connections(NamedTuple):
    """Nodes talk over connections, as with TCP. The Machine may define connected(peer) and disconnected(peer)."""

    detect_within: int = ms(20)  # each end learns of a reset within this time
    reopen_within: int = ms(20)


@dataclasses.dataclass(frozen=True)
class Binary:
    """Bytes in a message or record, of which traces show only the size."""

    base64: str

    @staticmethod
    def of(data: bytes) -> Binary:
        return Binary(binascii.b2a_base64(data, newline=False).decode())

    @property
    def bytes(self) -> Any:
        return binascii.a2b_base64(self.base64)


@dataclasses.dataclass(frozen=True)
class AddVoter:
    node: NodeId


@dataclasses.dataclass(frozen=True)
class RemoveVoter:
    node: NodeId


@dataclasses.dataclass(frozen=True)
class ChangeVoters:
    """One change through a joint configuration."""

    add: list[NodeId]
    remove: list[NodeId]


@dataclasses.dataclass(frozen=True)
class TransferLeadership:
    to: NodeId


@dataclasses.dataclass(frozen=True)
class Compact:
    """Asks the node to take a snapshot, and to drop the log before it."""


class raft:
    """The notices for RaftCheck, and a Reporter that derives them from a node's state."""

    Voted = dataclasses.make_dataclass("Voted", [("term", int), ("candidate", int)])
    Elected = dataclasses.make_dataclass("Elected", [("term", int)])
    Appended = dataclasses.make_dataclass("Appended", [("index", int), ("term", int),
                                                       ("value", object, dataclasses.field(default=None))])
    Truncated = dataclasses.make_dataclass("Truncated", [("index", int)])
    Committed = dataclasses.make_dataclass("Committed", [("index", int), ("term", int)])
    Applied = dataclasses.make_dataclass("Applied", [("index", int)])
    SnapshotInstalled = dataclasses.make_dataclass("SnapshotInstalled", [("index", int), ("term", int)])
    MembersChanged = dataclasses.make_dataclass("MembersChanged", [("index", int), ("voters", object),
                                                                   ("outgoing", object, dataclasses.field(default=()))])
    Progress = dataclasses.make_dataclass("Progress", [("term", int), ("follower", int), ("next", int), ("match", int)])

    class Reporter:
        """Create one at each start of a node, and call report() at the end of each step."""

        def __init__(self, machine: Machine) -> None:
            self.machine = machine
            self.log: dict[int, tuple[int, Any]] = {}
            self.latest: dict[Any, Any] = {}  # by subject: the latest notice

        def report(self, *, term: int, is_leader: bool, log: Iterable[tuple[int, int, Any]], commit: int, applied: int,
                   vote: int | None = None, progress: dict[Any, tuple[int, int]] | None = None,
                   voters: Iterable[int] | None = None, voters_index: int = 0, outgoing: Iterable[int] = (),
                   snapshot: tuple[int, int] | None = None) -> None:
            """Emits what has changed. `log` has (index, term, value); `snapshot` is the (index, term) before it."""
            self.report_log({index: (its_term, value) for index, its_term, value in log}, snapshot)
            if voters is not None:
                self.emit("members", raft.MembersChanged(voters_index, sorted(voters), sorted(outgoing)))
            self.emit("commit", raft.Committed(commit, term))
            self.emit("applied", raft.Applied(applied))
            if vote:
                self.emit("vote", raft.Voted(term, vote))
            if is_leader:
                self.emit("leader", raft.Elected(term))
                for follower, (following, match) in (progress or {}).items():
                    self.emit(follower, raft.Progress(term, follower, following, match))

        def emit(self, subject: Any, notice: object) -> None:
            if self.latest.get(subject) != notice:
                self.latest[subject] = notice
                self.machine.notify(notice)

        def report_log(self, log: dict[int, tuple[int, Any]], snapshot: tuple[int, int] | None) -> None:
            known, notify = self.log, self.machine.notify
            if snapshot is None and (first := min(log, default=0)) > 1:
                snapshot = (first, log[first][0])
            base = snapshot[0] if snapshot else 0
            if snapshot and base > 0 and known.get(base, (None,))[0] != snapshot[1]:
                notify(raft.SnapshotInstalled(*snapshot))
                known = {}
            changed = next((index for index in log if known.get(index) != log[index]), None)
            if changed is not None:
                for index in range(changed, max(log) + 1):
                    notify(raft.Appended(index, *log[index]))
            elif max(known, default=0) > (last := max(log, default=base)):
                notify(raft.Truncated(last + 1))
            self.log = {snapshot[0]: (snapshot[1], None)} | log if snapshot else log


def _describe_adapter(protocol: _Protocol) -> _Json:
    """Older protocols may use these attributes for something else."""
    library, connections = (getattr(protocol.machine, name, None) for name in ("library", "connections"))
    standard = (AddVoter, RemoveVoter, ChangeVoters, TransferLeadership, Compact)
    described = {"library": isinstance(library, Library) and library.name,
                 "connections": connections._asdict() if isinstance(connections, Connections) else connections is True,
                 "folders": getattr(protocol.machine, "folders", None) is True,
                 "administration": [name for name, (codec, _) in protocol.handlers["on_request"].items()
                                    if codec.kind in standard]}
    return {key: value for key, value in described.items() if value}


class _WireLayouts:
    """Tells Lockstep where messages hold bytes or declare their size."""

    def __init__(self, candidates: Iterable[Any]) -> None:
        self.by_name: _Json = {}
        self.is_recursive: dict[Any, bool] = {}  # for the dataclasses that enclose the current type
        for kind in candidates:
            if isinstance(kind, type) and (layout := self.of_dataclass(kind)) != {}:
                self.by_name.setdefault(_codec(kind).name, layout)

    def of_members(self, hints: Iterable[tuple[Any, Any]]) -> _Json:
        return {str(key): layout for key, hint in hints if (layout := self.of(hint)) != {}}

    def of(self, hint: Any) -> Any:
        """Returns {} if values of this type count as their JSON."""
        hint = _optional_of(hint)
        origin, arguments = typing.get_origin(hint) or hint, typing.get_args(hint)
        if hasattr(hint, "__supertype__"):
            return self.of(hint.__supertype__)
        if origin in (typing.Union, types.UnionType):
            return self.of_members((getattr(option, "__name__", ""), option) for option in arguments)
        if origin is dict and arguments:
            item = self.of(arguments[1]) if arguments[0] is str else self.of_members(enumerate(arguments))
            return {} if item == {} else {"*": item}
        if origin is tuple and ... not in arguments:
            return self.of_members(enumerate(arguments))
        if origin in (list, tuple, set, frozenset):
            return self.of_members(zip("*", arguments))
        return "bytes" if origin is bytes else self.of_dataclass(origin)

    def of_dataclass(self, kind: Any) -> Any:
        try:
            codec = _codec(kind)
        except (NameError, TypeError):  # it cannot be sent
            return {}
        if kind in self.is_recursive:
            self.is_recursive[kind] = True
            return "@" + codec.name
        hints = {field.name: hint for field, hint in codec.fields}
        is_field = any(field.name == "wire_size" for field in dataclasses.fields(kind))
        if not is_field and type(getattr(kind, "wire_size", None)) is int:
            return kind.wire_size
        if (is_field or hasattr(kind, "wire_size")) and _optional_of(hints.get("wire_size")) is not int:
            raise TypeError(f"{kind.__name__}.wire_size would be ignored; make it an integer constant of the class, "
                            "or a field `wire_size: int = 0` that __post_init__ sets")
        self.is_recursive[kind] = False
        layout = self.of_members(hints.items()) | ({"wire_size": "size"} if is_field else {})
        if self.is_recursive.pop(kind):
            self.by_name.setdefault(codec.name, layout)
        return layout


# Values and JSON. Type annotations decide how a field is encoded, so a tuple arrives as a tuple.

_ENCODER = json.JSONEncoder(separators=(",", ":"), allow_nan=False, check_circular=False)
_quote: Callable[[str], str] = getattr(json.encoder, "encode_basestring_ascii")
_encode_chunks = _ENCODER.iterencode
if _make_encoder := getattr(json.encoder, "c_make_encoder", None):  # JSONEncoder would set this up for every value
    _encode_chunks = _make_encoder(None, _ENCODER.default, _quote, None, ":", ",", False, False, False)
_scan: Callable[[str, int], tuple[Any, int]] = getattr(json.JSONDecoder(), "scan_once")
_SCALARS = frozenset([int, bool, str, float, bytes, type(None)])
_COLLECTIONS = (list, tuple, set, frozenset, dict)
_CONTAINERS = (list, set, dict, collections.deque, collections.defaultdict, collections.Counter,
               collections.OrderedDict)
_KINDS: dict[Any, str] = {int: "integer", bool: "boolean", str: "text", Duration: "duration", NodeId: "node"}


def _dumps(value: Any) -> str:
    return _quote(value) if type(value) is str else "".join(_encode_chunks(value, False))


def _same(value: Any) -> Any:
    return value


def _optional_of(hint: Any) -> Any:
    """Returns X for `X | None`, and otherwise the annotation itself."""
    if typing.get_origin(hint) not in (typing.Union, types.UnionType):
        return hint
    return typing.Union[tuple(option for option in typing.get_args(hint) if option not in [type(None)])]


def _converter(hint: Any, encode: bool) -> _Convert:
    """Returns the function that converts a value of this type to JSON data, or back."""
    origin, arguments = typing.get_origin(hint) or hint, typing.get_args(hint)
    if hasattr(hint, "__supertype__"):
        return _converter(hint.__supertype__, encode)
    if origin in (int, bool, str, float, type(None), Any, object, typing.Literal):
        return _same
    if origin is bytes:
        return lambda value: value.hex() if encode else bytes.fromhex(value)
    if dataclasses.is_dataclass(origin):  # looked up late, because a type may contain itself
        return lambda value: _codec(origin).encode(value) if encode else _codec(origin).decode(value)
    if isinstance(origin, enum.EnumMeta):
        return lambda value: value.name if encode else hint[value]
    if origin in (typing.Union, types.UnionType):
        return _union_converter(hint, encode)
    if origin in (list, tuple, set, frozenset, dict):
        return _collection_converter(origin, arguments, encode)
    raise TypeError(f"cannot encode a field of type {hint}; use numbers, str, bytes, enums, dataclasses, "
                    "or a list, tuple, set or dict of those")


def _union_converter(hint: Any, encode: bool) -> _Convert:
    options = typing.get_args(hint)
    if all(_converter(option, encode) is _same for option in options):
        return _same
    if type(None) in options:
        present = _converter(_optional_of(hint), encode)
        return lambda value: None if value is None else present(value)
    if not all(map(dataclasses.is_dataclass, options)):
        raise TypeError(f"cannot tell the alternatives of {hint} apart; make each a dataclass")
    if encode:
        return lambda value: [type(value).__name__, _codec(value.__class__).encode(value)]
    by_name = {option.__name__: option for option in options}
    return lambda data: _codec(by_name[data[0]]).decode(data[1])


def _collection_converter(origin: Any, arguments: tuple[Any, ...], encode: bool) -> _Convert:
    parts = [_converter(argument, encode) for argument in arguments if argument is not ...] or [_same]
    first, last = parts[0], parts[-1]
    if origin is dict and arguments[:1] == (str,):
        return lambda value: {key: last(item) for key, item in value.items()}
    if origin is dict and encode:  # as pairs, because the keys of a JSON object are strings
        return lambda value: _Pairs([first(key), last(item)] for key, item in value.items())
    if origin is dict:
        return lambda pairs: {first(key): last(item) for key, item in (pairs.items() if type(pairs) is dict else pairs)}
    if len(parts) > 1:
        plain_size = len(parts) if set(parts) == {_same} else None
        return lambda value: tuple(value if type(value) in (tuple, list) and len(value) == plain_size
                                   else [part(item) for part, item in zip(parts, value, strict=True)])
    if encode and origin in (set, frozenset):
        return lambda value: sorted(map(first, value), key=_dumps)
    return typing.cast(_Convert, origin) if first is _same else lambda value: origin(map(first, value))


def _has_type(value: Any, hint: Any) -> bool:
    """Whether a decoded value matches its annotation. Decoding alone lets any JSON through as a scalar."""
    if type(value) in _SCALARS and type(value) is getattr(hint, "__supertype__", hint):
        return True
    origin, arguments = typing.get_origin(hint) or hint, typing.get_args(hint)
    if hasattr(hint, "__supertype__"):
        return _has_type(value, hint.__supertype__)
    if origin in (typing.Union, types.UnionType):
        return any(_has_type(value, option) for option in arguments)
    if origin in (Any, typing.Literal):
        return origin is Any or value in arguments
    if not isinstance(value, (int, float) if origin is float else origin):
        return False
    if dataclasses.is_dataclass(origin):
        return all(_has_type(getattr(value, field.name), inner) for field, inner in _codec(origin).fields)
    return not arguments or _items_have_types(value, arguments)


def _items_have_types(items: Any, hints: tuple[Any, ...]) -> bool:
    if isinstance(items, dict):
        return all(_items_have_types(pair, hints) for pair in items.items())
    if len(hints) > 1 and hints[1] is not ...:
        return all(map(_has_type, items, hints))
    return all(_has_type(item, hints[0]) for item in items)


@functools.cache
def _payload_code(name: str, fields: tuple[tuple[str, bool], ...]) -> types.CodeType:
    """Compiles _Codec.payload as a single f-string. Each field has its name, and whether it needs a converter."""
    members = []
    for index, (field, is_converted) in enumerate(fields):
        data = f"encoders[{index}](field)" if is_converted else "field"
        members.append(f'"{field}":{{field if type(field := value.{field}) is int else dumps({data})}}')
    template = '"type":"' + name.replace("{", "{{").replace("}", "}}") + '","body":{{' + ",".join(members) + "}}"
    code: types.CodeType = compile(f"lambda value: f{template!r}", serve.__code__.co_filename, "eval")
    return code


class _Codec:
    """Converts the instances of one dataclass."""

    def __init__(self, kind: Any) -> None:
        if not dataclasses.is_dataclass(kind):
            raise TypeError(f"{getattr(kind, '__name__', kind)} is not a dataclass; messages, requests, replies, "
                            "records, notices and the config must be")
        self.kind = kind
        self.name = re.sub(r"(?<=[a-z0-9])(?=[A-Z])", "_", kind.__name__).lower()
        hints = typing.get_type_hints(kind)
        self.fields = [(field, hints[field.name]) for field in dataclasses.fields(kind) if field.init]
        self.encoders = {field.name: _converter(hint, True) for field, hint in self.fields}
        self.decoders = {field.name: _converter(hint, False) for field, hint in self.fields}
        self.converted = [name for name, convert in self.decoders.items() if convert is not _same]
        self.is_plain = not self.converted
        self.nested = {field.name: tuple(filter(dataclasses.is_dataclass, (hint, *typing.get_args(hint))))
                       for field, hint in self.fields}
        self.copies_plainly = all(getattr(kind, hook, None) is getattr(object, hook, None) for hook in (
            "__deepcopy__", "__getstate__", "__new__", "__reduce__", "__reduce_ex__", "__setstate__", "__slots__"))
        # Returns the keys `type` and `body` as JSON.
        self.payload: Callable[[object], str] = eval(
            _payload_code(self.name, tuple((name, name in self.converted) for name in self.encoders)),
            {"dumps": _dumps, "encoders": list(self.encoders.values())})

    def encode(self, value: object) -> _Json:
        body = {}
        for name in self.encoders:
            body[name] = getattr(value, name)
        for name in self.converted:
            body[name] = self.encoders[name](body[name])
        return body

    def decode(self, body: _Json) -> Any:
        if not self.is_plain:
            body = {**body}
            for name in self.converted:
                if name in body:
                    body[name] = self.decoders[name](body[name])
        return self.kind(**body)

    def accepts(self, body: _Json) -> bool:
        try:
            return _has_type(self.decode(body), self.kind)
        except (AttributeError, LookupError, TypeError, ValueError):
            return False

    def describe(self) -> list[_Json]:
        """The fields as settings or arguments."""
        described = []
        for field, hint in self.fields:
            kind, encode = _KINDS.get(hint, "any"), self.encoders[field.name]
            notation = {"duration": "{} ns".format, "node": "n{}".format}.get(kind, encode)
            entry = {"name": field.name, "kind": kind, "examples": list(map(notation, field.metadata.get("fuzz", ())))}
            if field.default is not dataclasses.MISSING:
                entry["default"] = encode(field.default)
            elif field.default_factory is not dataclasses.MISSING:
                entry["default"] = encode(field.default_factory())
            described.append(entry)
        return described

    def paths(self, prefix: str = "", outer: tuple[Any, ...] = ()) -> Iterator[_Json]:
        """The fields that a traitor can change, such as "entries.term"."""
        for field, hint in self.fields:
            inner = _optional_of(hint)
            if typing.get_origin(inner) in (list, tuple, set, frozenset) and typing.get_args(inner):
                yield {"name": prefix + field.name, "kind": "any", "default": []}
            else:
                yield {"name": prefix + field.name, "kind": _KINDS.get(hint, "any")}
            kinds = [kind for kind in _dataclasses_in(hint) if kind not in outer]
            yield from {path["name"]: path for kind in kinds
                        for path in _codec(kind).paths(f"{prefix}{field.name}.", (*outer, *kinds))}.values()


def _dataclasses_in(hint: Any) -> list[Any]:
    """Looks into the unions and collections that are encoded as lists, because a path passes only through those."""
    origin, arguments = typing.get_origin(hint), typing.get_args(hint)
    if dataclasses.is_dataclass(hint):
        return [hint]
    if origin not in (*_COLLECTIONS, typing.Union, types.UnionType) or (origin is dict and arguments[:1] == (str,)):
        return []
    return [kind for argument in arguments for kind in _dataclasses_in(argument)]


@functools.cache
def _codec(kind: Any) -> _Codec:
    return _Codec(kind)


def _payload(value: Any) -> str:
    return _codec(value.__class__).payload(value)


def _copy_of(value: Any) -> Any:
    """As copy.deepcopy, but faster for a dataclass that holds only scalars and other dataclasses.

    The value must have been encoded before, which shows that its fields form no cycle.
    """
    codec = _codec(value.__class__)
    if not codec.copies_plainly:
        return copy.deepcopy(value)
    copied = object.__new__(value.__class__)
    for name, field in vars(value).items():
        if type(field) not in _SCALARS:
            if type(field) not in codec.nested.get(name, ()):
                return copy.deepcopy(value)
            field = _copy_of(field)
        object.__setattr__(copied, name, field)
    return copied


class _Pairs(list[Any]):
    """An encoded dict whose keys need not be strings."""


def _sort_pairs(data: Any) -> Any:
    if isinstance(data, dict):
        return {key: _sort_pairs(item) for key, item in data.items()}
    if not isinstance(data, (list, tuple)):
        return data
    items = list(map(_sort_pairs, data))
    if isinstance(data, _Pairs):
        items.sort(key=lambda pair: (pair[0] if type(pair[0]) is int else 0, _dumps(pair[0])))
    return items


def _notice_payload(notice: Any, compared: set[str]) -> str:
    """Lockstep compares decisions and proposals as JSON, so equal dicts must become equal lists."""
    codec = _codec(notice.__class__)
    if codec.is_plain or codec.name not in compared:
        return codec.payload(notice)
    return f'"type":"{codec.name}","body":{_dumps(_sort_pairs(codec.encode(notice)))}'


# The program's side of the step protocol (docs/reference/step_protocol.md).

def _names_of(check: _Check, module: types.ModuleType) -> _Json:
    """The names under which a check runs, each with the function or its wrapper."""
    function, name = check.function, check.function.__name__
    home = getattr(inspect.unwrap(function), "__globals__", {})
    for namespace in (vars(module), home):
        bound = {key: value for key, value in namespace.items() if isinstance(value, types.FunctionType)
                 and inspect.unwrap(value, stop=lambda inner: inner is function) is function}
        if bound:
            return bound
    subject = f"the @{check.purpose} '{name}' at {os.path.basename(check.file)}:{check.line}"
    scope = function.__qualname__.rpartition(".")[0]
    if scope and not scope.endswith("<locals>"):
        raise TypeError(f"{subject} receives the whole cluster; move it out of the class")
    if name == "<lambda>":
        raise TypeError(f"{subject} has no name; define it with def")
    if not scope and name in home:
        raise TypeError(f"{subject} is hidden by a later definition or by another decorator; give it a name of its "
                        f"own, and write @{check.purpose} above all other decorators")
    return {name: function}


def _collect_checks(module: types.ModuleType, decorated: list[_Check]) -> dict[str, _Json]:
    """Every decorated function, by decorator and name."""
    checks: dict[str, _Json] = {purpose: {} for purpose in _CHECKS}
    for check in decorated:
        for name, function in _names_of(check, module).items():
            if checks[check.purpose].get(name) is function:
                continue
            if any(name in checks[other] for other in (_RULES if check.purpose in _RULES else [check.purpose])):
                raise TypeError(f"two checks are named '{name}', the second at {os.path.basename(check.file)}:"
                                f"{check.line}; give each check its own name and one decorator")
            checks[check.purpose][name] = function
    return checks


def _require_callable_checks(checks: dict[str, _Json]) -> None:
    for purpose, functions in checks.items():
        for name, function in functions.items():
            _require_plain_function(function, "@" + purpose)
            try:
                inspect.signature(function, follow_wrapped=False).bind(None)
            except TypeError:
                raise TypeError(f"declare the @{purpose} as {name}(cluster)") from None


def _require_effective_asserts(tree: ast.AST, file: str) -> None:
    for node in ast.walk(tree):
        if isinstance(node, ast.Assert) and isinstance(node.test, (ast.Tuple, ast.GeneratorExp, ast.Lambda)):
            raise TypeError(f"the assert at {os.path.basename(file)}:{node.lineno} is always true; write "
                            "'assert condition, message' without parentheses, or use all()")


def _require_executed_decorators(node: ast.AST, file: str, lines: set[int]) -> None:
    """Finds a check whose definition was never reached. An ordinary `if` may switch a check off on purpose."""
    if isinstance(node, ast.expr) or (isinstance(node, ast.If) and "__main__" not in ast.dump(node.test)):
        return
    if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef)):
        for decorator in node.decorator_list:
            purpose = getattr(decorator, "id", None) or getattr(decorator, "attr", None)
            if purpose in _CHECKS and lines.isdisjoint(range(decorator.lineno, node.lineno + 1)):
                raise TypeError(f"the @{purpose} '{node.name}' at {os.path.basename(file)}:{node.lineno} is not "
                                "defined when the protocol is loaded; move it to the top level")
    for child in ast.iter_child_nodes(node):
        _require_executed_decorators(child, file, lines)


class _Protocol:
    """The definitions in a protocol's file."""

    def __init__(self, module: types.ModuleType, decorated: list[_Check]) -> None:
        classes = {value for value in vars(module).values() if isinstance(value, type) and issubclass(value, Machine)}
        leaves = classes - {Machine, ByzantineMachine} - {base for one in classes for base in one.__mro__[1:]}
        leaves = {one for one in leaves if not issubclass(one, Client)} or leaves - {Client}
        if len(leaves) != 1:
            raise TypeError(f"the file must define one subclass of lockstep_machine.Machine, but has {len(leaves)}")
        self.module = module
        self.machine = leaves.pop()
        self.byzantine = self.machine.byzantine if issubclass(self.machine, ByzantineMachine) else None
        if self.byzantine is None and isinstance(getattr(self.machine, "byzantine", None), Byzantine):
            raise TypeError(f"{self.machine.__name__} has a Byzantine declaration; derive it from ByzantineMachine")
        self.hints = typing.get_type_hints(self.machine)
        self.config = None if self.hints["config"] is Any else _codec(self.hints["config"])
        self.checks = _collect_checks(module, decorated)
        self.ready_made = _ready_made_checks(self.machine)
        self.compared_notices = {codec.name for check in self.ready_made for codec in check.notices().values()}
        if self.byzantine:
            self.compared_notices |= {self.byzantine.decision, self.byzantine.proposal}
        for method in (self.machine.start, self.machine.persisted):
            _require_plain_function(method, "method")
        self.timers: set[str] = set()
        # By decorator and type name: the type's codec and the method's name.
        self.handlers: dict[str, dict[str, tuple[_Codec, str]]] = {"on_message": {}, "on_request": {}, "on_record": {}}
        for base in reversed(self.machine.__mro__):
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
        # Protocols that are older than Machine.choose may have a handler of that name.
        if purpose and name != "choose" and (hasattr(base, name) or name in Machine.__annotations__):
            raise TypeError(f"the handler '{name}' hides {base.__name__}.{name}; rename it")
        if purpose == "on_timer":
            self.timers.add(name)
        elif purpose:
            expected = ["self", "sender", "message"] if purpose == "on_message" else ["self", purpose[3:]]
            parameters = value.__code__.co_varnames[:value.__code__.co_argcount]
            hints = typing.get_type_hints(value)
            if len(parameters) != len(expected) or parameters[-1] not in hints:
                raise TypeError(f"declare the handler as {name}({', '.join(expected)}: SomeDataclass)")
            for codec in map(_codec, typing.get_args(hints[parameters[-1]]) or [hints[parameters[-1]]]):
                _, other = self.handlers[purpose].setdefault(codec.name, (codec, name))
                if other != name:
                    raise TypeError(f"both '{other}' and '{name}' handle {codec.kind.__name__}; keep one")

    def encode(self, purpose: str, value: Any) -> str:
        codec = _codec(value.__class__)
        if codec.name not in self.handlers[purpose]:
            raise TypeError(f"no method handles {type(value).__name__}; add one with @{purpose}")
        return codec.payload(value)

    def dispatch(self, machine: Machine, purpose: str, payload: _Json, *sender: int) -> Any:
        if payload["type"] not in self.handlers[purpose]:
            raise TypeError(f"no method of {self.machine.__name__} handles '{payload['type']}'; add an @{purpose}")
        codec, method = self.handlers[purpose][payload["type"]]
        return getattr(self.machine, method)(machine, *sender, codec.decode(payload["body"]))

    def describe(self) -> _Json:
        fuzzing = self.machine.fuzzing
        has_liveness = self.checks["eventually"] or any(check.liveness for check in self.ready_made)
        if (has_liveness or self.byzantine) and fuzzing.recovers_within is None:
            fuzzing = fuzzing._replace(recovers_within=20 * fuzzing.timescale)
        handled = [codec.kind for handlers in self.handlers.values() for codec, _ in handlers.values()]
        settings = self.config.describe() if self.config else []
        for setting in settings:
            if "default" not in setting:
                raise TypeError(f"the setting '{setting['name']}' needs a default value")
        return {
            "version": 1,
            "service": _describe_service(self),
            "settings": settings,
            "messages": [{"name": name, "fields": list(codec.paths())}
                         for name, (codec, _) in self.handlers["on_message"].items()],
            "requests": [{"name": name, "fields": codec.describe()}
                         for name, (codec, _) in self.handlers["on_request"].items()],
            "state": [{"name": name, "kind": "node" if _optional_of(hint) is NodeId else _KINDS.get(hint, "any")}
                      for name, hint in self.hints.items() if name not in (*Machine.__annotations__, "role")
                      and hint is not pathlib.Path],
            "roles": self.machine.roles,
            "timers": sorted(self.timers),
            "invariants": [_rule(name) for name in (*self.checks["invariant"], *self.checks["at_end"])],
            "liveness": [_rule(name) for name in self.checks["eventually"]],
            "coverage": list(self.checks["sometimes"]),
            "metrics": [{"name": name, "meaning": " ".join((measure.__doc__ or name).split())}
                        for name, measure in self.checks["metric"].items()],
            "durable": bool(self.handlers["on_record"]),
            **_describe_ready_made(self.machine),
            **_describe_adapter(self),
            "wire_layouts": _WireLayouts([*handled, *vars(self.module).values()]).by_name,  # replies have no handler
            "local_delivery": not callable(local := getattr(self.machine, "local_delivery", False)) and local,
            "fuzzing": fuzzing._asdict(),
            "byzantine": self.byzantine and self.byzantine._asdict(),
        }


@dataclasses.dataclass
class _Runtime:
    """The library's part of a machine's state."""

    session: _Session
    effects: list[str]  # of the current step, as JSON
    timers: dict[str, tuple[str, tuple[object, ...]]]  # by label: the handler's name and arguments
    held: list[tuple[int, str]]  # messages, each with the record for which it waits
    seed: int
    written: int = 0
    durable: int = 0
    released: int = 0
    noticed: list[Notice[Any]] | None = None  # of a copy: its notices since it was made

    def emit(self, effect: str) -> None:
        if len(self.effects) >= _MAX_EFFECTS:
            raise RuntimeError(f"more than {_MAX_EFFECTS} effects in one step; look for an endless loop")
        self.effects.append(effect)

    def sending(self, to: int, message: object) -> str:
        if type(to) is not int or not 1 <= to <= len(self.session.nodes):
            raise ValueError(f"cannot send to {to!r}; the nodes are numbered 1 to {len(self.session.nodes)}")
        write = self.session.message_writers.get(type(message))
        payload = write(message) if write else self.session.protocol.encode("on_message", message)
        return f'{{"effect":"send","to":{to},{payload}}}'

    def timer_label(self, name: str, arguments: tuple[object, ...]) -> str:
        if name not in self.session.protocol.timers:
            raise ValueError(f"no timer is named {name!r}; pass the name of a method that has @on_timer")
        return f"{name}({', '.join(map(repr, arguments))})" if arguments else name


def _rule(name: str) -> str:
    return name.replace("_", " ")


def _as_bool(value: Any) -> bool | None:
    """Also accepts NumPy's bool."""
    return bool(value) if type(value).__name__ in ("bool", "bool_") else None


def _only_looks_true(result: Any) -> bool:
    holds_false = isinstance(result, (tuple, list, set)) and any(_as_bool(item) is False for item in result)
    return holds_false or callable(result) or isinstance(result, (Iterator, types.CoroutineType))


def _is_evidence(result: Any) -> bool:
    """Whether a result that is no bool, such as a set of common members, makes a check hold."""
    if getattr(result, "ndim", 0) or _only_looks_true(result):
        return False
    return bool(result) and result == result and not (isinstance(result, dict) and _only_looks_true([*result.values()]))


def _problem(name: str, result: Any, session: _Session) -> str:
    """Describes the violation that a check's result stands for, or returns "" if the check holds."""
    if isinstance(result, str):
        return result
    is_pair = type(result) is tuple and len(result) == 2 and isinstance(result[1], str)
    value = result[0] if is_pair else result
    if (holds := _as_bool(value)) is not None:
        return "" if holds else (is_pair and result[1]) or "the check returned False"
    if not _is_evidence(value):
        return f"the check returned {_brief(result)} of type {type(result).__name__}; return a bool, or use assert"
    session.warn(f"the check '{_rule(name)}' returned a value of type {type(value).__name__}, which counts as holding "
                 "even if it lists offenders; return a bool, or use assert")
    return ""


def _violation(name: str, check: _Convert, cluster: Cluster[Any]) -> _Json | None:
    try:
        result = check(cluster)
        if result is None or result is True or not (text := _problem(name, result, cluster._session)):
            return None
    except AssertionError as error:
        if not (text := error.args[0] if error.args and type(error.args[0]) is _Conflict else str(error)):
            *_, (frame, line) = traceback.walk_tb(error.__traceback__)
            text = f"{linecache.getline(frame.f_code.co_filename, line, frame.f_globals).strip()} failed"
    if isinstance(text, _Conflict) and cluster._session.traced:
        return {"rule": _rule(name), "text": text, "notices": list(text.located(cluster))}
    return {"rule": _rule(name), "text": text}


def _is_met(name: str, result: Any) -> bool:
    """Whether a coverage condition is true. Refuses a result that only looks true."""
    if _only_looks_true(result):
        raise TypeError(f"the @sometimes '{name}' returned a {type(result).__name__}; return a bool")
    return bool(result)


def _is_flat(items: Any) -> bool:
    """Whether a collection begins with a scalar, as one of votes or of indices by node does."""
    return type(next(iter(items.values() if isinstance(items, dict) else items), None)) in _SCALARS


@functools.lru_cache(maxsize=256)
def _printed_fields(kind: type) -> tuple[str, ...]:
    """The fields that the generated repr() of a dataclass or a named tuple shows. Empty for other types."""
    if issubclass(kind, tuple):
        return getattr(kind, "_fields", ())
    if not dataclasses.is_dataclass(kind) or not hasattr(kind.__repr__, "__wrapped__"):
        return ()
    return tuple(field.name for field in dataclasses.fields(kind) if field.repr)


def _brief(value: Any) -> str:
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
    if not names and not isinstance(value, (*_COLLECTIONS, collections.deque)):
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


class _Refused(Exception):
    """The protocol cannot be searched."""


_parts_of: _Convert | None = None  # of lockstep_inspector.py, once it is loaded


def _items_of(items: Any, seen: dict[int, tuple[int, Any]]) -> Any:
    """A set of objects that are hashed by their addresses has another order in each copy, so it is sorted."""
    by_address: Any = object.__hash__
    if type(items) in (set, frozenset) and any(type(item).__hash__ is by_address for item in items - {None}):
        return sorted(items, key=lambda item: repr(_saved(item, dict(seen))))
    return items.items() if type(items) is dict else items


def _saved(value: Any, seen: dict[int, tuple[int, Any]]) -> Any:
    """Plain data that is equal only for values that behave alike, including their order and the objects they share."""
    kind = type(value)
    if value is None or kind in (int, bool, str, bytes, float):
        return value
    if kind in (tuple, frozenset):
        return [kind.__name__, *(_saved(item, seen) for item in _items_of(value, seen))]
    if isinstance(value, types.FunctionType):
        if "<locals>" in value.__qualname__ and (value.__closure__ or value.__defaults__ or value.__kwdefaults__):
            raise _Refused(f"a search cannot copy the local function {value.__qualname__}; store plain data instead")
        return ["function", id(value.__code__)]
    if isinstance(value, types.BuiltinMethodType) and not isinstance(value.__self__, types.ModuleType | type | None):
        raise _Refused(f"a search cannot copy the bound method {value.__qualname__}; store its object instead")
    if isinstance(value, (type, enum.Enum, types.ModuleType, _Session)):
        return ["constant", id(value)]
    if id(value) in seen:
        return ["shared", seen[id(value)][0]]
    if not getattr(getattr(kind, "__dataclass_params__", None), "frozen", False):
        seen[id(value)] = (len(seen), value)  # keeps a temporary object alive, so that its id is not used again
    if kind is random.Random:
        return ["random", value.getstate()]
    if kind in (list, set, dict):
        return [kind.__name__, *(_saved(item, seen) for item in _items_of(value, seen))]
    try:
        parts = (_parts_of and _parts_of(value)) or value.__reduce_ex__(4)
    except TypeError as error:
        raise _Refused(f"a search cannot save a {kind.__name__} ({error}); keep plain data instead") from error
    return ["object", *(_saved(tuple(part) if isinstance(part, Iterator) else part, seen) for part in parts)]


@functools.lru_cache(maxsize=256)
def _initial_random_state(seed: int) -> Any:
    return random.Random(seed).getstate()


def _slots_of(value: Any) -> _Json:
    return {name: getattr(value, name) for base in type(value).__mro__ for name, member in vars(base).items()
            if isinstance(member, types.MemberDescriptorType) and hasattr(value, name)}


def _embedded(name: str, source: str) -> _Json:
    """Executes a module that Lockstep has passed to this interpreter, and returns its variables."""
    namespace: _Json = {"__name__": name}
    exec(compile(source, serve.__code__.co_filename, "exec"), namespace)
    return namespace


def _new_inspector() -> Any:
    """Returns an Inspector of lockstep_inspector.py, or None if Lockstep has not started this interpreter."""
    global _parts_of
    namespace = _embedded("lockstep_inspector", _INSPECTOR_SOURCE)
    _parts_of = namespace.get("parts_of")
    return namespace["Inspector"]() if _INSPECTOR_SOURCE else None


class _Session:
    """The machines and checks of one run. Each method `op_NAME` answers the command NAME."""

    def __init__(self, protocol: _Protocol, command: _Json, call: _Call, inspector: Any) -> None:
        self.protocol = protocol = _client_protocol(protocol) if command.get("clients") else protocol
        self.uncached_call = call
        self.call: _Call = functools.lru_cache(maxsize=4096)(call)  # all nodes verify the same signatures
        self.signed: set[str] = set()  # recent results of sign(), which are known to be valid
        self.leaders: tuple[list[NodeId], list[NodeId]] = ([], [])
        self.faulty: frozenset[NodeId] = frozenset()
        self.nodes = tuple(map(NodeId, range(1, command["nodes"] + 1)))
        self.traced = command["traced"]
        self.inspector = inspector
        self.is_forked = False
        self.warned: set[str] = set()
        self.warnings: list[str] = []  # for the next answer
        self.long_timers: set[str] = set()
        self.machines: dict[int, Machine] = {}
        self.running: dict[int, Machine] = {}  # by node: the machines that the checks see
        self.cluster: Cluster[Machine] = Cluster(self, [])
        self.groups: list[Cluster[Machine]] = []  # of the latest check of liveness
        self.message_handlers = protocol.handlers["on_message"]
        self.message_writers = {codec.kind: codec.payload for codec, _ in self.message_handlers.values()}
        self.notices: dict[type, list[Notice[Any]]] = {}
        self.unviolated = dict(protocol.checks["invariant"]) if command["checks"] else {}
        self.uncovered = dict(protocol.checks["sometimes"]) if command["checks"] else {}

    def warn(self, text: str) -> None:
        if text not in self.warned:
            self.warned.add(text)
            self.warnings.append(text)

    def rounded_delay(self, timer: str, delay: float) -> int:
        """Warns of a delay such as 0.5. Of a timer that has had a long delay, a random one may be as short."""
        if delay > 1000:
            self.long_timers.add(timer)
        elif delay > 0 and (round(delay, 3) == delay or delay < 2 and timer not in self.long_timers):
            self.warn(f"a delay of the timer '{timer}' is at most a microsecond, because durations count nanoseconds; "
                      "write it with ms() or seconds()")
        return round(delay)

    def op_create(self, command: _Json) -> None:
        machine = object.__new__(self.protocol.machine)
        machine.id, machine.nodes, machine.now, machine.request_id = command["node"], self.nodes, 0, ""
        machine.random = random.Random(command["seed"])
        machine.config = self.protocol.config and self.protocol.config.decode(command["config"])
        machine._lockstep = _Runtime(self, [], {}, [], command["seed"])
        if "folder" in command:
            gc.collect()  # the objects of a crashed machine must not write to its files later
            setattr(machine, "folder", pathlib.Path(command["folder"]))
        self.machines[command["machine"]] = machine

    def op_charge(self, command: _Json) -> None:
        """Signatures cost time, so Lockstep must see each one that a step makes or verifies, but none of a check."""
        result = self.result

        def result_of_free_checks(machine: Any, with_liveness: bool) -> str:
            self.call = lambda name, payload: self.uncached_call("check" if name == "verify" else name, payload)
            answer = result(machine, with_liveness)
            self.call = self.uncached_call
            return answer
        self.call = self.uncached_call
        setattr(self, "result", result_of_free_checks)

    def op_leaders(self, command: _Json) -> None:
        self.leaders = (command["listed"], command["later"])

    def op_ignore(self, command: _Json) -> None:
        self.protocol = copy.copy(self.protocol)
        self.protocol.checks = {purpose: dict(checks) for purpose, checks in self.protocol.checks.items()}
        for checks in (self.unviolated, *(self.protocol.checks[purpose] for purpose in _RULES)):
            for name in [name for name in checks if _rule(name) in command["rules"]]:
                del checks[name]

    def op_corrupted(self, command: _Json) -> None:
        self.faulty |= {command["node"]}

    def is_readable(self, message: _Json) -> bool:
        """A traitor can break a message's types. A receiver drops such a message, as a real decoder would."""
        is_suspect = message["from"] in self.faulty or "altered" in message
        handler = self.message_handlers.get(message["type"]) if is_suspect else None
        return handler is None or handler[0].accepts(message["body"])

    def op_observe(self, command: _Json) -> None:
        machine = self.machines[command["machine"]]
        self.running[machine.id] = machine
        self.cluster = self.group(sorted(self.running))

    def op_destroy(self, command: _Json) -> _Json | None:
        machine = self.machines.pop(command["machine"])
        if self.running.get(machine.id) is machine:
            del self.running[machine.id]
            self.cluster = self.group(sorted(self.running))
        return {"violations": self.violated_invariants(self.unviolated)} if "crashed" in command else None

    def group(self, nodes: list[int]) -> Cluster[Machine]:
        return Cluster(self, [self.running[node] for node in nodes])

    def deliver(self, machine: Machine, command: _Json) -> None:
        event = command["event"]
        machine.now = command["now"]
        if _replacements:
            _replacements.follow(machine)
        if event == "received" and self.is_readable(command):
            self.protocol.dispatch(machine, "on_message", command, command["from"])
        elif event == "timer_fired":
            self.fire(machine, command["timer"])
        elif event == "requested":
            machine.request_id = command["id"]
            reply = self.protocol.dispatch(machine, "on_request", command)
            if reply is not None:
                machine.reply(command["id"], reply)
        elif event == "persisted":
            self.make_durable(machine, command["upto"])
        elif event in ("connected", "disconnected") and hasattr(machine, event):
            getattr(machine, event)(command["peer"])
        elif event == "started":
            type(machine).__init__(machine)
            for record in command["records"]:
                self.protocol.dispatch(machine, "on_record", record)
            machine.start()

    def fire(self, machine: Machine, label: str) -> None:
        name, arguments = machine._lockstep.timers.pop(label)
        getattr(type(machine), name)(machine, *arguments)

    def make_durable(self, machine: Machine, upto: int) -> None:
        runtime = machine._lockstep
        runtime.durable = upto
        if runtime.held:
            runtime.effects += [effect for record, effect in runtime.held if record <= upto]
            runtime.held = [(record, effect) for record, effect in runtime.held if record > upto]
        machine.persisted(upto)

    def op_step(self, command: _Json) -> str:
        machine = self.machines[command["machine"]]
        self.deliver(machine, command)
        if "groups" in command:
            self.set_groups(command["groups"])
        return self.result(machine, "groups" in command)

    def short_step(self, number: int, now: int, with_liveness: bool, subject: Any, sender: int | None = None,
                   body: Any = None) -> str:
        """As op_step, for the frequent events. The subject is a message's type, a timer's label or a record's number.

        Lockstep sends `check` whenever the groups or their machines have changed, so a short step has no groups.
        """
        machine = self.machines[number]
        machine.now = now
        if _replacements:
            _replacements.follow(machine)
        if sender is not None and subject in self.message_handlers:
            codec, method = self.message_handlers[subject]
            if sender not in self.faulty or codec.accepts(body):
                message = codec.kind(**body) if codec.is_plain else codec.decode(body)
                getattr(self.protocol.machine, method)(machine, sender, message)
        elif sender is not None:  # reports the unknown type
            self.protocol.dispatch(machine, "on_message", {"type": subject, "body": body}, sender)
        elif type(subject) is str:
            self.fire(machine, subject)
        else:
            self.make_durable(machine, subject)
        return self.result(machine, with_liveness)

    def result(self, machine: Any, with_liveness: bool) -> str:
        """Runs the checks after a step. Builds the answer as text, in the form that plain_step.hpp reads fastest."""
        runtime = machine._lockstep
        answer = f'{{"effects":[{",".join(runtime.effects)}]'
        runtime.effects.clear()
        if machine.roles:
            answer = f'{answer},"role":{_dumps(machine.role)}'
        if type(term := getattr(machine, "term", 0)) is int and term > 0:
            answer = f'{answer},"term":{term}'
        if type(commit := getattr(machine, "commit", 0)) is int and commit > 0:
            answer = f'{answer},"commit":{commit}'
        if runtime.released:
            answer += f',"released":{runtime.released}'
        if runtime.noticed is not None:  # op_judge checks the copies
            return answer + "}"
        if self.traced:
            hidden = {*Machine.__annotations__, *(["folder"] if getattr(machine, "folders", None) is True else [])}
            answer += ',"state":' + _quote(" ".join([f"{name}={_brief(value)}" for name, value in vars(machine).items()
                                                     if name not in hidden and name[0] != "_"]))
        if self.unviolated and (violations := self.violations(self.unviolated)):
            answer += f',"violations":{_dumps(violations)}'
        for name in self.uncovered:
            if (result := self.uncovered[name](self.cluster)) and _is_met(name, result):
                self.uncovered = {key: other for key, other in self.uncovered.items() if key != name}
        if not with_liveness:
            return answer + "}"
        if not (found := self.unsettled()):
            return answer + ',"unsettled":null}'
        if "notices" in found:
            return f'{answer},"unsettled":{_dumps(found)}}}'
        return f'{answer},"unsettled":{{"rule":{_quote(found["rule"])},"text":{_quote(found["text"])}}}}}'

    def violations(self, checks: _Json) -> list[_Json]:
        """Runs the checks, and removes those that fail."""
        found = {}
        for name in checks:
            if violation := _violation(name, checks[name], self.cluster):
                found[name] = violation
        if not found:
            return []
        for name in found:
            del checks[name]
        return list(found.values())

    def violated_invariants(self, invariants: _Json) -> list[_Json]:
        """As violations(). An invariant such as `max(node.term for node in cluster) < 9` needs a running node."""
        if self.running:
            return self.violations(invariants)
        found = []
        for name, check in invariants.items():
            try:
                found += self.violations({name: check})
            except (ArithmeticError, AttributeError, LookupError, StopIteration, TypeError, ValueError):
                continue
        return found

    def set_groups(self, groups: list[list[int]]) -> None:
        self.groups = [self.cluster if len(nodes) == len(self.running) else self.group(sorted(nodes))
                       for nodes in groups]

    def unsettled(self) -> _Json | None:
        checks = self.protocol.checks["eventually"]
        for group in self.groups:
            for name in checks:
                if violation := _violation(name, checks[name], group):
                    return violation
        return None

    def op_check(self, command: _Json) -> _Json:
        self.set_groups(command["groups"])
        return {"unsettled": self.unsettled()}

    def op_finish(self, command: _Json) -> _Json:
        checks = self.protocol.checks
        values = {name: measure(self.cluster) for name, measure in checks["metric"].items()}
        return {"violations": self.violations(dict(checks["at_end"])),
                "covered": [name for name in checks["sometimes"] if name not in self.uncovered],
                "metrics": {name: None if value is None else float(value) for name, value in values.items()}}

    def op_inspect(self, command: _Json) -> _Json:
        value = getattr(self.machines[command["machine"]], command["field"])
        return {"value": _converter(self.protocol.hints[command["field"]], True)(value)}

    def op_copy(self, command: _Json) -> _Json:
        original = self.machines[command["machine"]]
        # A global object stays shared, as in a run, so that the inspector sees it change.
        shared = self.inspector.initial.objects if self.inspector else {}
        try:
            memo = {id(self): self, id(original.random): copy.copy(original.random)} | shared
            machine = (self.inspector.copy if self.inspector else copy.deepcopy)(original, memo)
        except (TypeError, NotImplementedError) as error:
            raise _Refused(f"a search cannot copy the machine ({error}); keep plain data in its attributes") from error
        machine._lockstep.noticed = []
        self.machines[command["to"]] = machine
        return {"copied": True}

    def op_save(self, command: _Json) -> _Json:
        machine = self.machines[command["machine"]]
        runtime = machine._lockstep
        library = vars(runtime) | {"noticed": None, "seed": 0, "timers": sorted(runtime.timers.items())}
        seen: dict[int, tuple[int, Any]] = {id(machine): (0, machine)}
        if type(machine.random) is random.Random and machine.random.getstate() == _initial_random_state(runtime.seed):
            seen[id(machine.random)] = (1, None)  # an unused generator does not make the state depend on the seed
        for sentinel in self.inspector.initial.sentinels if self.inspector else ():
            seen[id(sentinel)] = (-id(sentinel), None)
        attributes = vars(machine) | {"now": 0, "_lockstep": library}
        if hasattr(machine, "__slots__"):
            attributes |= _slots_of(machine)
        state = _saved(sorted(attributes.items()), seen)
        return {"saved": hashlib.sha256(repr(state).encode()).hexdigest(),
                "drew": any(isinstance(value, random.Random) or type(value).__module__.startswith("numpy.random")
                            for _, value in seen.values())}

    def op_compare(self, command: _Json) -> _Json:
        return {"equal": self.op_save(command) == self.op_save({"machine": command["with"]})}

    def op_fork(self, command: _Json) -> _Json:
        checks = self.protocol.checks
        self.is_forked = True
        return {"forked": True, "at_end": [_rule(name) for name in checks["at_end"]],
                "covered": [name for name in checks["sometimes"] if name not in self.uncovered]}

    def op_judge(self, command: _Json) -> _Json:
        """Runs the checks on a view of this session in which copies have replaced some of the machines."""
        view = copy.copy(self)
        chosen = (self.running.get(node) if number == 0 else self.machines.get(number)
                  for node, number in zip(self.nodes, command["machines"]))
        view.running = {machine.id: machine for machine in chosen if machine is not None}
        view.cluster = view.group(list(view.running))
        view.notices = {kind: list(notices) for kind, notices in self.notices.items()}
        for number in command["noticed"]:
            for notice in self.machines[number]._lockstep.noticed or ():
                view.notices.setdefault(type(notice.value), []).append(notice)
        if "groups" in command:
            violations = view.violations(dict(self.protocol.checks["at_end"]))
            violations += filter(None, [view.op_check(command)["unsettled"]])
        else:
            violations = view.violated_invariants(dict(self.protocol.checks["invariant"]))
        covered = [name for name, condition in self.uncovered.items()
                   if view.running and (result := condition(view.cluster)) and _is_met(name, result)]
        view.cluster, view.groups = self.cluster, []  # breaks the reference cycle
        return {"violations": violations, "covered": covered}

    def answer_inspected(self, inspector: Any, method: _Convert, command: _Json) -> Any:
        """Only a search, which begins with `fork`, is refused. A saved schedule still runs."""
        op = command["op"]
        is_due = op == "fork" or (op in ("save", "judge") and inspector.is_due())
        answer = inspector.watch(method, command) if op == "step" or (op == "judge" and is_due) else method(command)
        if is_due:
            inspector.compare_globals()
        if inspector.finding and self.is_forked and op in ("fork", "save", "judge"):
            raise _Refused(inspector.finding)
        return answer


class _Program:
    """Loads a protocol's file and answers commands."""

    def __init__(self, path: str, call: _Call) -> None:
        self.path = path
        self.call = call
        self.folder = os.path.join(os.path.dirname(path), "")
        self.session: _Session | None = None
        self.decorated: list[_Check] = []  # by the latest load()
        self.runs = 0

    @functools.cached_property
    def code(self) -> types.CodeType:
        with open(self.path, "rb") as file:
            compiled: types.CodeType = compile(file.read(), self.path, "exec", dont_inherit=True, optimize=0)
        return compiled

    @functools.cached_property
    def service(self) -> Service:
        """The model keeps no state here, so one load serves all runs."""
        return typing.cast(Service, getattr(self.load().machine, "service"))

    @functools.cached_property
    def debugger(self) -> Any:
        namespace: _Json = {"__name__": "lockstep_debugger"}
        exec(compile(_DEBUGGER_SOURCE, serve.__code__.co_filename, "exec"), namespace)
        return namespace["Debugger"](lambda name: self.call(name, '"debugger":"pdb"'))

    def imports(self) -> dict[str, str]:
        """The modules that were imported from the protocol's folder, with their relative paths."""
        files = {name: getattr(module, "__file__", None) or "" for name, module in list(sys.modules.items())}
        return {name: file[len(self.folder):] for name, file in files.items()
                if file.startswith((f"{self.folder}{name.split('.')[0]}/", f"{self.folder}{name}.py"))}

    def load(self) -> _Protocol:
        """Executes the file again, so that no global variable carries over."""
        global _decorated
        for name in {*self.imports(), *(name for check in self.decorated for name in check.importers)} - {"__main__"}:
            package, _, last = name.rpartition(".")
            if sys.modules.pop(name, None) and package in sys.modules:
                vars(sys.modules[package]).pop(last, None)  # or `from package import checks` would not import again
        _decorated = self.decorated = []
        _ready_made.clear()
        _codec.cache_clear()
        module = sys.modules["__protocol__"] = types.ModuleType("__protocol__")
        module.__file__ = self.path
        exec(self.code, vars(module))
        _decorated = None
        return _Protocol(module, self.decorated)

    def describe(self) -> _Json:
        """Also looks for checks that cannot work, which is too slow to repeat for each run."""
        protocol = self.load()
        _require_callable_checks(protocol.checks)
        imports = sorted(self.imports().values())
        if os.path.basename(self.path) in imports:
            raise TypeError("another module imports the protocol's file, which defines all its types twice; move "
                            "the shared types into a module of their own")
        files = {self.path, *(self.folder + name for name in imports), *(check.file for check in self.decorated)}
        if sys.flags.optimize and len(files) > 1:
            raise RuntimeError("python3 runs with -O, which removes the asserts of imported modules; drop that flag")
        trees = {}
        for file in sorted(file for file in files if file.lower().endswith(".py") and os.path.isfile(file)):
            with open(file, "rb") as source:
                trees[file] = tree = ast.parse(source.read(), file)
            _require_effective_asserts(tree, file)
            if file == self.path:  # an imported module may offer more checks than this protocol uses
                _require_executed_decorators(tree, file, {check.line for check in self.decorated if check.file == file})
        review = _embedded("lockstep_declarations", _DECLARATIONS_SOURCE).get("Review")
        warnings = review(protocol, trees).run() if review else []
        return protocol.describe() | {"imports": imports, "warnings": warnings}

    @functools.cached_property
    def isolation(self) -> Any:
        return _embedded("lockstep_isolation", _ISOLATION_SOURCE)["Isolation"](self)

    @functools.cached_property
    def loader(self) -> Any:
        return _embedded("lockstep_reuse", _REUSE_SOURCE)["Loader"](self.load, lambda: (
            {name: sys.modules[name] for name in ("__protocol__", *self.imports())},
            [check.function for check in self.decorated]))

    def fresh_protocol(self) -> _Protocol:
        """As load(), but faster in a series of runs. The caller may change the protocol's table of checks."""
        if self.runs < 2 or not _REUSE_SOURCE:
            return self.load()
        protocol: _Protocol = copy.copy(self.loader.fresh())
        protocol.checks = {purpose: dict(checks) for purpose, checks in protocol.checks.items()}
        return protocol

    def answer(self, command: Any) -> _Json | str | None:
        if type(command) is list and self.session:
            return self.session.short_step(*command)
        op = command["op"]
        if op == "batch":
            return [self.answer(each) for each in command["commands"]][-1]
        if op == "step" and self.session and not self.session.inspector:
            return self.session.op_step(command)
        if op == "apply":
            return self.service.apply(command)
        if op == "describe":
            return self.describe()
        if op in ("variables", "branch", "checked", "close"):
            return typing.cast(_Json, getattr(self.isolation, "op_" + op)(command))
        if op == "break" and _DEBUGGER_SOURCE:
            self.debugger.stop_in_next_handler()
        if op == "configure":
            if config := self.fresh_protocol().config:
                config.decode(command["config"])
            return None
        if op == "open":
            if _replacements:
                _replacements.follow(None)
            inspector = _new_inspector() if command.get("search") else None
            protocol = inspector.load(self.load) if inspector else self.fresh_protocol()
            self.session = _Session(protocol, command, self.call, inspector)
            self.runs += 1
            return None
        method = getattr(self.session, "op_" + op, None)
        if method and self.session and self.session.inspector:
            method = functools.partial(self.session.answer_inspected, self.session.inspector, method)
        return method(command) if method else None

    def report(self, error: BaseException) -> _Json:
        """Describes an exception, without the frames of this library."""
        described = traceback.TracebackException.from_exception(error)
        described.stack[:] = [frame for frame in described.stack if frame.filename != serve.__code__.co_filename]
        library = self.failed_library(described)
        prefix = library.prefix if library else self.folder
        folder = os.path.join(os.path.dirname(prefix.rstrip("/")), "") if library else self.folder
        own = [frame for frame in described.stack if frame.filename.startswith(prefix)]
        place = f" at {own[-1].filename[len(folder):]}:{own[-1].lineno}" if own else ""
        message = f"raised {type(error).__name__}{place}" + (f": {error}" if str(error) else "")
        details = "".join(described.format()).rstrip() if described.stack or isinstance(error, SyntaxError) else ""
        return {"error": message, "details": details} | ({"origin": "library"} if library else {})

    def failed_library(self, error: traceback.TracebackException) -> Library | None:
        """The library, if it has the innermost frame that belongs to the library or to its adapter."""
        library = getattr(self.session.protocol.machine, "library", None) if self.session else None
        if not isinstance(library, Library):
            return None
        files = [frame.filename for frame in error.stack if frame.filename.startswith((library.prefix, self.folder))]
        return library if files and files[-1].startswith(library.prefix) else None


def serve(path: str) -> None:
    """Speaks the step protocol on stdin and stdout for the protocol in this file. print() goes to stderr."""
    commands, answers = open(os.dup(0), "rb"), open(os.dup(1), "wb")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    sys.stdout = sys.stderr
    signal.signal(signal.SIGINT, signal.default_int_handler)  # Lockstep interrupts an endless loop

    def through_pipes(answer: str) -> bytes:
        answers.write(f"{answer}\n".encode())
        answers.flush()
        return commands.readline()

    exchange = through_pipes

    def accept_mailbox(invitation: _Json) -> _Json:
        nonlocal exchange
        try:
            exchange = _embedded("lockstep_mailbox", _MAILBOX_SOURCE)["accept"](invitation, commands, answers)
        except (AttributeError, ImportError, OSError, TypeError) as error:  # the pipes are only slower
            return {"accepted": False, "reason": str(error)}
        return {"accepted": True}

    def call(name: str, payload: str) -> Any:
        return _scan(exchange(f'{{"call":"{name}",{payload}}}').decode(), 0)[0]["result"]

    program = _Program(os.path.abspath(path), call)
    sys.path.insert(0, os.path.dirname(program.path))
    if _DEBUGGER_SOURCE and not os.environ.get("PYTHONBREAKPOINT"):
        setattr(sys, "breakpointhook", lambda *, header=None: program.debugger.enter(sys._getframe(1), header))
    gc.freeze()  # spares the collector the objects of this library and of Python's
    line = commands.readline()
    while line:
        try:
            command = _scan(line.decode(), 0)[0]
            if type(command) is list and program.session:
                text = program.session.short_step(*command)
            else:
                answer = accept_mailbox(command) if command["op"] == "mailbox" else program.answer(command)
                text = answer if isinstance(answer, str) else _dumps(answer or {})
        except _Refused as error:
            text = _dumps({"refused": str(error)})
        except BaseException as error:
            text = _dumps(program.report(error))
        if program.session and (warnings := program.session.warnings):
            text = f'{{"warnings":{_dumps(warnings)}{"" if text == "{}" else ","}{text[1:]}'
            warnings.clear()
        line = exchange(text)
