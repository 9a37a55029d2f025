"""Answers the commands of one run (docs/reference/step_protocol.md)."""

from __future__ import annotations

import functools
import gc
import math
import pathlib
import random
from typing import TYPE_CHECKING, Any, Callable, Container, Iterable, Mapping

from ..cluster import Cluster, Notice
from ..machine import RESERVED_ATTRIBUTES, Machine
from ..units import NodeId
from .dispatch import Dispatcher
from .encoding import Convert, Json, converter, dumps, quote, snake_case
from .guard import UndoingGuard, guard_for
from .judging import is_met, rule_name, violation_of
from .outline import brief
from .protocol import Protocol, client_protocol
from .registry import RULES
from .runtime import Runtime
from .step_end import StepEnd

if TYPE_CHECKING:
    from .inspector import Inspector

Call = Callable[[str, str], Any]  # asks Lockstep to sign, verify, choose or measure
_GUARDED = ("invariant", "eventually", "at_end", "sometimes", "metric", "distribution")  # and monitors, by StepEnd


def _samples(name: str, values: Any) -> list[float]:
    if isinstance(values, (str, Mapping)) or not isinstance(values, Iterable):
        raise TypeError(f"the @distribution '{name}' returned a {type(values).__name__}; return a list of numbers")
    samples = list(map(float, values))
    if not all(map(math.isfinite, samples)):
        raise ValueError(f"the @distribution '{name}' has a sample that is not finite; leave that sample out")
    return samples


class Session(Dispatcher):
    """The machines and checks of one run. Each method `op_NAME` answers the command NAME."""

    def __init__(self, protocol: Protocol, command: Json, call: Call, inspector: Inspector | None) -> None:
        is_client = command.get("clients", False)
        self.all_kinds = protocol.kinds  # a client also knows them
        protocol = client_protocol(protocol) if is_client else protocol
        super().__init__(protocol)
        self.uncached_call = call
        self.call: Call = call
        if protocol.byzantine or is_client:  # all nodes verify the same signatures
            self.call = functools.lru_cache(maxsize=4096)(call)
        self.signed: set[str] = set()  # recent results of sign(), which are known to be valid
        self.leaders: tuple[list[NodeId], list[NodeId]] = ([], [])
        self.coin_secret = 0
        self.nodes: tuple[NodeId, ...] = tuple(map(NodeId, range(1, command["nodes"] + 1)))
        self.traced = command["traced"]
        self.inspector = inspector
        self.warned: set[str] = set()
        self.warnings: list[str] = []  # for the next answer
        self.long_timers: set[str] = set()
        self.running: dict[int, Machine] = {}  # by node: the machines that the checks see
        self.groups: list[Cluster[Machine]] = []  # of the latest check of liveness
        self.message_writers = {codec.kind: codec.payload for codec, _ in self.message_handlers.values()}
        self.notices: dict[type, list[Notice[Any]]] = {}
        self.notice_readers: dict[type, str] = {}  # a check for each type that was read before it was emitted
        self.conflict_makers: set[str] = set()  # the checks that have called conflict()
        self.guard = guard_for(command)
        self.unguarded = protocol.checks
        if self.guard:
            self.protocol = protocol = protocol.with_own_checks()
            for purpose in _GUARDED:
                protocol.checks[purpose] = {name: self.guarded(name, check)
                                            for name, check in protocol.checks[purpose].items()}
        self.unviolated: Json = dict(protocol.checks["invariant"]) if command["checks"] else {}
        self.uncovered = dict(protocol.checks["sometimes"]) if command["checks"] else {}
        self.kinds = {kind["name"]: self.nodes[kind["first"] - 1:][:kind["count"]] for kind in command.get("kinds", ())}
        self.places: dict[int, Json] = {}  # by node or client: its neighbours, its region and the nearest nodes
        self.time: int | None = 0 if "timed" in command else None  # of the run, if the checks read it
        self.step_end: StepEnd | None = None
        if protocol.hooks or protocol.checks["monitor"] or self.time is not None:
            self.step_end = StepEnd(self, command["checks"])
            setattr(self, "result", self.step_end.finish)

    @functools.cached_property
    def cluster(self) -> Cluster[Machine]:
        """Made when a check needs it, so that the start of many nodes takes linear time."""
        return self.group(sorted(self.running))

    def guarded(self, name: str, check: Convert) -> Convert:
        return self.guard.wrap(rule_name(name), check) if self.guard else check

    def close(self) -> None:
        """Breaks the cycles through the machines, so that the next run gets their memory while it is still cached."""
        self.machines.clear()
        self.running.clear()
        self.groups = []
        vars(self).pop("cluster", None)

    def global_time(self) -> int:
        if self.time is None:
            raise RuntimeError("Lockstep did not see that a check reads the time; write it as cluster.now or step.now")
        return self.time

    def monitors(self) -> Iterable[Any]:
        return self.step_end.monitors.values() if self.step_end else ()

    def nodes_of(self, kind: type | str) -> tuple[NodeId, ...]:
        """A class that is no kind of its own stands for all kinds that are derived from it."""
        parts = self.all_kinds
        names = [name for name, part in parts.items()
                 if name == kind or isinstance(kind, type) and issubclass(part.machine, kind)
                 and ("kind" not in vars(kind) or part.machine.kind is getattr(kind, "kind"))]
        if not names:
            raise ValueError(f"{getattr(kind, '__name__', kind)!r} is no kind of machine; the kinds are {list(parts)}")
        return self.kinds[names[0]] if len(names) == 1 else sum((self.kinds[name] for name in names), ())

    def place(self, machine: Machine, name: str) -> Any:
        known = self.places.setdefault(machine.id, {})
        if name == "nearest" and name not in known:
            known[name] = tuple(self.uncached_call("nearest", f'"node":{machine.id}'))
        return tuple(machine.peers) if name == "neighbours" and name not in known else known.get(name)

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

    def op_create(self, command: Json) -> None:
        machine = object.__new__(self.protocol.kinds.get(command.get("kind", ""), self.protocol).machine)
        if "neighbours" in command:
            self.places.setdefault(command["node"], {})["neighbours"] = tuple(command["neighbours"])
        if "region" in command:
            self.places.setdefault(command["node"], {})["region"] = command["region"]
        machine.id, machine.nodes, machine.now, machine.request_id = command["node"], self.nodes, 0, ""
        machine.random = random.Random(command["seed"])
        machine.config = self.protocol.config and self.protocol.config.decode(command["config"])
        machine._lockstep = Runtime(self, [], {}, [], command["seed"])
        if "folder" in command:
            gc.collect()  # the objects of a crashed machine must not write to its files later
            setattr(machine, "folder", pathlib.Path(command["folder"]))
        self.machines[command["machine"]] = machine

    def op_charge(self, command: Json) -> None:
        """Signatures cost time, so Lockstep must see each one that a step makes or verifies, but none of a check."""
        owner = self.step_end or self  # a hook is part of the step
        result = owner.result

        def result_of_free_checks(machine: Any, with_liveness: bool) -> str:
            self.call = lambda name, payload: self.uncached_call("check" if name == "verify" else name, payload)
            answer = result(machine, with_liveness)
            self.call = self.uncached_call
            return answer
        self.call = self.uncached_call
        setattr(owner, "result", result_of_free_checks)

    def op_leaders(self, command: Json) -> None:
        self.leaders = (command["listed"], command["later"])

    def op_coin(self, command: Json) -> None:
        self.coin_secret = command["secret"]

    def op_ignore(self, command: Json) -> None:
        self.protocol = self.protocol.with_own_checks()
        for checks in (self.unviolated, *(self.protocol.checks[purpose] for purpose in RULES)):
            for name in [name for name in checks if rule_name(name) in command["rules"]]:
                del checks[name]

    def op_corrupted(self, command: Json) -> None:
        self.faulty |= {command["node"]}

    def op_observe(self, command: Json) -> None:
        machine = self.machines[command["machine"]]
        self.running[machine.id] = machine
        vars(self).pop("cluster", None)

    def op_destroy(self, command: Json) -> Json | None:
        machine = self.machines.pop(command["machine"])
        if self.running.get(machine.id) is machine:
            del self.running[machine.id]
            vars(self).pop("cluster", None)
        return {"violations": self.violated_invariants(self.unviolated)} if "crashed" in command else None

    def group(self, nodes: list[int]) -> Cluster[Machine]:
        return Cluster(self, [self.running[node] for node in nodes])

    def op_step(self, command: Json) -> str:
        machine = self.machines[command["machine"]]
        self.deliver(machine, command)
        if self.step_end:
            self.step_end.command = command
        if "groups" in command:
            self.set_groups(command["groups"])
        return self.result(machine, "groups" in command)

    def result(self, machine: Any, with_liveness: bool) -> str:
        """The answer to a step, in the form that plain_step.hpp reads fastest. steps.cpp has the native twin."""
        runtime = machine._lockstep
        answer = f'{{"effects":[{",".join(runtime.effects)}]'
        runtime.effects.clear()
        if machine.roles:
            answer = f'{answer},"role":{dumps(machine.role)}'
        if type(term := getattr(machine, "term", 0)) is int and term > 0:
            answer = f'{answer},"term":{term}'
        if type(commit := getattr(machine, "commit", 0)) is int and commit > 0:
            answer = f'{answer},"commit":{commit}'
        if runtime.released:
            answer += f',"released":{runtime.released}'
        if runtime.noticed is not None:  # op_judge checks the copies
            return answer + "}"
        return f"{answer}{self.after_step(machine, with_liveness)}}}"

    def after_step(self, machine: Any, with_liveness: bool) -> str:
        """Runs the checks, and returns the answer's members for them and for the trace. checks.cpp is the twin."""
        answer = ""
        if self.traced:
            hidden = {*RESERVED_ATTRIBUTES, *(["folder"] if getattr(machine, "folders", None) is True else [])}
            answer += ',"state":' + quote(" ".join([f"{name}={brief(value)}" for name, value in vars(machine).items()
                                                     if name not in hidden and name[0] != "_"]))
        if self.unviolated and (violations := self.violations(self.unviolated)):
            answer += f',"violations":{dumps(violations)}'
        for name in self.uncovered:
            if result := self.uncovered[name](self.cluster):
                self.cover(name, result)
        if not with_liveness:
            return answer
        if not (found := self.unsettled()):
            return answer + ',"unsettled":null'
        if "notices" in found:
            return f'{answer},"unsettled":{dumps(found)}'
        return f'{answer},"unsettled":{{"rule":{quote(found["rule"])},"text":{quote(found["text"])}}}'

    def cover(self, name: str, result: Any) -> None:
        if is_met(name, result):
            self.uncovered = {key: other for key, other in self.uncovered.items() if key != name}

    def violations(self, checks: Json) -> list[Json]:
        """Runs the checks, and removes those that fail."""
        found = {}
        for name in checks:
            if violation := violation_of(name, checks[name], self.cluster):
                found[name] = violation
        if not found:
            return []
        for name in found:
            del checks[name]
        return list(found.values())

    def violated_invariants(self, invariants: Json) -> list[Json]:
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

    def unsettled(self) -> Json | None:
        checks = self.protocol.checks["eventually"]
        for group in self.groups:
            for name in checks:
                if violation := violation_of(name, checks[name], group):
                    return violation
        return None

    def op_check(self, command: Json) -> Json:
        self.set_groups(command["groups"])
        return {"unsettled": self.unsettled()}

    def op_finish(self, command: Json) -> Json:
        checks = self.protocol.checks
        if isinstance(self.guard, UndoingGuard):  # only the violations of such a run count
            return {"violations": self.violations(dict(checks["at_end"]))}
        values = {name: measure(self.cluster) for name, measure in checks["metric"].items()}
        holding = dict(checks["at_end"])
        violations = self.violations(holding)
        for name in sorted({*holding, *self.unviolated} & set(map(snake_case, self.conflict_makers))):
            self.warn(f"the check '{rule_name(name)}' called conflict() and still held; return or assert the result, "
                      "and call it only for a violation")
        return {"violations": violations,
                "covered": [name for name in checks["sometimes"] if name not in self.uncovered],
                "metrics": {name: None if value is None else float(value) for name, value in values.items()},
                "distributions": {name: _samples(name, measure(self.cluster))
                                  for name, measure in checks["distribution"].items()},
                **self.observations(self.notices)}

    def observations(self, emitted: Container[type]) -> Json:
        """The members of an answer that describe what the checks themselves have done."""
        missing = [{"type": kind.__name__, "check": rule_name(snake_case(reader))}
                   for kind, reader in self.notice_readers.items() if kind not in emitted]
        found = {"changes": self.guard and self.guard.report(), "missing_notices": missing}
        return {key: items for key, items in found.items() if items}

    def op_inspect(self, command: Json) -> Json:
        machine = self.machines[command["machine"]]
        if self.kinds and not hasattr(machine, command["field"]):
            raise AttributeError(f"{type(machine).__name__} has no field '{command['field']}'; name the nodes in the "
                                 "assertion")
        value = getattr(machine, command["field"])
        return {"value": converter(self.protocol.hints[command["field"]], True)(value)}
