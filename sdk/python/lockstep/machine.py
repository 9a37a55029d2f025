"""The base class of a node, and the decorators that mark its handlers."""

import copy
import random
import typing
from typing import Any, Callable, Iterable, NamedTuple, Sequence, TypeVar

from ._internal.added_members import FromScenario, added_method, expose_hidden_setters
from ._internal.copying import copy_of
from ._internal.encoding import Json, dumps, notice_payload, payload_of, quote
from ._internal.registry import mark
from ._internal.runtime import Runtime
from .adapters import Connections, Library
from .checks import ReadyMadeCheck
from .cluster import Notice
from .units import NodeId, ms

_T = TypeVar("_T")
_Method = TypeVar("_Method", bound=Callable[..., object])
_MessageHandler = TypeVar("_MessageHandler", bound=Callable[[Any, NodeId, Any], object])
_Handler = TypeVar("_Handler", bound=Callable[[Any, Any], object])

# Lockstep sets or reads these for every protocol. An older protocol may use the other names for its own state.
RESERVED_ATTRIBUTES = ("id", "nodes", "now", "random", "config", "request_id", "roles", "_lockstep")


class Fuzzing(NamedTuple):
    """The faults that the protocol tolerates, and the conditions under which it must make progress.

    faults           The fault actions to generate. None stands for network faults, crashes, restarts, pauses, clocks
                     and slow disks.
    timescale        The typical duration of a fault. Use the protocol's longest timeout.
    latency          The longest latency under which liveness is required.
    recovers_within  The deadline of the @eventually checks. None stands for 20 times the timescale.
    needs_majority   Whether liveness is required only of a connected majority, and not of every running node.
    min_nodes        The smallest cluster.
    max_nodes        The largest cluster.

    The other settings are the protocol's assumptions, which hold in each generated run. None sets no limit.

    max_down         The most nodes that are crashed at one time.
    max_crashed      The most different nodes that crash in a run.
    recovery_time    The time for which a restarted node still counts towards max_down.
    never_fail       Nodes, as 1, "n1" or "n1..n3", and names of kinds. Only the network can cut them off.
    max_pause        The longest pause.
    max_drift        The largest drift of a clock: 0.1 stands for 10 % fast or slow.
    max_jump         The longest jump of a clock. With 0, clocks never jump.
    max_skew         The largest difference between two clocks.
    """

    faults: Sequence[str] | None = None
    timescale: int = ms(500)
    latency: int = ms(5)
    recovers_within: int | None = None
    needs_majority: bool = True
    min_nodes: int = 1
    max_nodes: int = 7
    max_down: int | None = None
    max_crashed: int | None = None
    recovery_time: int | None = None
    never_fail: Sequence[int | str] = ()
    max_pause: int | None = None
    max_drift: float | None = None
    max_jump: int | None = None
    max_skew: int | None = None


class Kind(NamedTuple):
    """Makes a subclass of Machine one of the protocol's kinds of machine.

    nodes      Its number of nodes, unless the scenario's `kinds` has another.
    min_nodes  The fewest that the fuzzer and the shrinker use. None stands for `nodes`.
    max_nodes  The most that the fuzzer uses. None stands for `nodes`.
    name       Its name in scenarios. None stands for the name of the class, as in `lock_server`.
    """

    nodes: int = 1
    min_nodes: int | None = None
    max_nodes: int | None = None
    name: str | None = None


class ServiceDeclaration(typing.Protocol):
    """An instance of Register, KeyValueStore or Service, from `lockstep.services`."""

    operations: tuple[Any, ...]

    def describe(self) -> Json:
        """The service in the form of the step protocol."""


class Machine:
    """One node. A crash discards the object, and a restart creates a new one.

    Handlers must be deterministic: they use `now` and `random` in place of the modules `time` and `random`, and perform
    no I/O. A subclass may define __init__ without parameters. Lockstep sets these attributes before it runs:

    id          This node's number, from 1.
    nodes       All nodes, including this one.
    now         The node's clock, in nanoseconds.
    random      A generator that is seeded from the run's seed, differently for each node and each start.
    config      The protocol's settings, if the subclass annotates `config` with a dataclass.
    request_id  The ID of the request being handled, for a later reply().
    neighbours  The nodes next to this one in the scenario's `topology`. Without that key, all other nodes.
    region      The name of the region of this node or client, or None.
    nearest     All other nodes, by their round trip from here.

    The body of a subclass may declare:

    kind            Kind(...), if the protocol has several kinds of machine.
    roles           The values of an attribute or property `role`.
    fuzzing         The faults that the protocol tolerates, as Fuzzing(...).
    service         The operations of its clients, such as Register(Get, Put) from `lockstep.services`.
    checks          Ready-made checks, such as [ConsensusCheck(Decided)] from `lockstep.checks`.
    local_delivery  True lets a node's messages to itself bypass the network.
    connections     True, or Connections(...) from `lockstep.adapters`, makes nodes talk over connections.
    folders         True gives each node a folder, in the attribute `folder`.
    library         The package that the machine wraps, as Library(...) from `lockstep.adapters`.
    """

    id: NodeId
    nodes: tuple[NodeId, ...]
    now: int
    random: random.Random
    config: Any
    request_id: str
    neighbours = FromScenario[tuple[NodeId, ...]]()
    region = FromScenario[str | None]()
    nearest = FromScenario[tuple[NodeId, ...]]()

    roles: Sequence[str] = ()
    fuzzing = Fuzzing()
    # These have no defaults, which would hide the values of a mixin that follows Machine among the base classes.
    kind: Any
    service: ServiceDeclaration | None
    checks: Sequence[ReadyMadeCheck] | ReadyMadeCheck
    local_delivery: bool
    connections: Connections | bool
    folders: bool
    library: Library | None

    _lockstep: Runtime

    def __init_subclass__(cls, **options: Any) -> None:
        super().__init_subclass__(**options)
        expose_hidden_setters(cls, Machine)

    def __eq__(self, other: object) -> bool:
        """A machine equals its ID, so that `notice.node in cluster.honest` and `node in cluster.faulty` work."""
        if type(other) is int:
            return self.id == other
        return NotImplemented

    def __hash__(self) -> int:
        return getattr(self, "id", 0)

    def start(self) -> None:
        """Called at every start, after the @on_record handlers have received the durable records."""

    def persisted(self, upto: int) -> None:
        """Called when every record up to this number is durable."""

    @property
    def peers(self) -> list[NodeId]:
        """All other nodes."""
        return [node for node in self.nodes if node != self.id]

    @added_method
    def nodes_of(self, kind: "type[Machine] | str") -> tuple[NodeId, ...]:
        """The nodes of a kind, which is given by its class or its name."""
        return self._lockstep.session.nodes_of(kind)

    @added_method
    def choose(self, options: Iterable[_T]) -> _T:
        """Returns one of the options. A run draws it from the seed, and `lockstep explore` tries every option."""
        listed: Sequence[Any] = options if isinstance(options, range) else tuple(options)
        if not listed:
            raise ValueError("there is nothing to choose from; pass at least one option")
        chosen: _T = listed[int(self._lockstep.session.uncached_call("choose", f'"count":{len(listed)}'))]
        return chosen

    def send(self, to: int, message: object) -> None:
        """Tries once to send a copy of the message."""
        runtime = self._lockstep
        runtime.emit(runtime.sending(to, message))

    def send_to_peers(self, message: object) -> None:
        """Tries once to send a copy of the message to each of the other nodes."""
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
        runtime.emit(f'{{"effect":"set_timer","timer":{quote(label)},"at":{at}}}')

    def cancel_timer(self, name: str, *arguments: object) -> None:
        """Cancels the timer with this name and these arguments, if it is pending."""
        runtime = self._lockstep
        label = runtime.timer_label(name, arguments)
        runtime.timers.pop(label, None)
        runtime.emit(f'{{"effect":"cancel_timer","timer":{quote(label)}}}')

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
        """Replies to an earlier request, whose handler saved `self.request_id`."""
        self._lockstep.emit(f'{{"effect":"answer","id":{dumps(request_id)},{payload_of(reply)}}}')

    @added_method
    def reply_when_durable(self, request_id: str, reply: object) -> None:
        """Replies once all records so far are durable."""
        runtime = self._lockstep
        Machine.reply(self, request_id, reply)
        if runtime.durable < runtime.written:
            runtime.held.append((runtime.written, runtime.effects.pop()))

    def notify(self, notice: object) -> None:
        """Reports something to the trace and the checks. Unlike the node's state, notices survive a crash."""
        runtime = self._lockstep
        payload = notice_payload(notice, runtime.session.protocol.compared_notices)
        runtime.emit(f'{{"effect":"notify",{payload}}}')
        if runtime.noticed is not None:
            runtime.noticed.append(Notice(self.id, self.now, copy.deepcopy(notice)))
        elif runtime.session.running.get(self.id) is self:
            runtime.session.notices.setdefault(type(notice), []).append(Notice(self.id, self.now, copy_of(notice)))


def on_message(method: _MessageHandler) -> _MessageHandler:
    """Marks `method(self, sender, message: SomeDataclass)` as the handler of that type of message."""
    return mark(method, "on_message")


def on_request(method: _Handler) -> _Handler:
    """Marks `method(self, request: SomeDataclass)` as the handler of that request. It may return a reply."""
    return mark(method, "on_request")


def on_record(method: _Handler) -> _Handler:
    """Marks `method(self, record: SomeDataclass)` as the handler that restores such a record after a restart."""
    return mark(method, "on_record")


def after_step(method: _Method) -> _Method:
    """Marks `method(self)` to run at the end of every step, before the checks. Its effects belong to that step."""
    return mark(method, "after_step")


def on_timer(method: _Method) -> _Method:
    """Marks `method(self, *arguments)` as the handler of the timer with the method's name."""
    return mark(method, "on_timer")
