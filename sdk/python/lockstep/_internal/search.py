"""Answers the commands with which a search copies, compares and judges machines."""

from __future__ import annotations

import copy
import functools
import random
from typing import TYPE_CHECKING, Any, Iterable

from ..cluster import Cluster
from ..monitors import Step
from .copying import copy_of_attributes, exact_copy, slots_of
from .encoding import Convert, Json
from .fingerprint import Fingerprint, Refused, digest_of
from .guard import SearchGuard
from .judging import is_met, rule_name, violation_of
from .session import Session

if TYPE_CHECKING:
    from ..machine import Machine
    from .inspector import Inspector


@functools.lru_cache(maxsize=256)
def _initial_random_state(seed: int) -> Any:
    return random.Random(seed).getstate()


def _copy_of_generator(generator: random.Random) -> random.Random:
    """copy.copy() would first seed the copy from the system."""
    if type(generator) is not random.Random:
        return copy.copy(generator)
    copied = random.Random.__new__(random.Random)
    copied.setstate(generator.getstate())
    return copied


@functools.lru_cache(maxsize=1024)
def _is_generator(kind: Any) -> bool:
    return issubclass(kind, random.Random) or kind.__module__.startswith("numpy.random")


class SearchSession(Session):
    """A run from which a search may branch."""

    is_forked = False

    @functools.cached_property
    def monitor_states(self) -> dict[str, Json]:
        """By fingerprint: the monitors, by name. They are never changed."""
        return {}

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.emitted: set[type] = set()  # the types of the notices on any path

    def needs_guard(self, copies: list[Any]) -> bool:
        """Call this before the checks of a cluster of copies."""
        return isinstance(self.guard, SearchGuard) and self.guard.begin(copies)

    def monitors(self) -> Iterable[Any]:
        if self.step_end and self.step_end.session is not self:  # this is the view of a search
            raise Refused("a check reads a monitor, which a search does not allow; move the check into the monitor")
        return super().monitors()

    def keep_monitors(self, monitors: Json) -> str:
        key = digest_of(Fingerprint({}, is_exact=True).of(monitors))
        self.monitor_states.setdefault(key, monitors)
        return key

    def copy_of_monitors(self, monitors: Json) -> Json:
        try:
            copied: Json = exact_copy(monitors, {id(self): self})
        except (TypeError, NotImplementedError) as error:
            raise Refused(f"a search cannot copy a monitor ({error}); keep plain data in its attributes") from error
        return copied

    def op_monitor(self, command: Json) -> Json:
        """Shows the step of a copy to copies of the monitors."""
        if not self.is_handled(command):
            return {"monitors": command["monitors"]}
        monitors = self.copy_of_monitors(self.monitor_states[command["monitors"]])
        step = Step(self, self.machines[command["machine"]], command, command["effects"])
        self.needs_guard([command["machine"]])
        cluster = Cluster(self, [step.machine])
        found = [violation_of(name, self.guarded(name, lambda _: one.observe(step)), cluster)
                 for name, one in monitors.items()]
        return {"monitors": self.keep_monitors(monitors), "violations": list(filter(None, found))}

    def op_copy(self, command: Json) -> Json:
        original = self.machines[command["machine"]]
        memo: dict[int, Any] = {id(self): self, id(original.random): _copy_of_generator(original.random)}
        try:
            if self.inspector:
                # A global object stays shared, as in a run, so that the inspector sees it change.
                memo |= self.inspector.initial.objects
                runtime = memo[id(original._lockstep)] = object.__new__(type(original._lockstep))
                machine = exact_copy(original, memo)
                vars(runtime).update(copy_of_attributes(vars(original._lockstep) | {"noticed": None}, memo))
            else:
                machine = copy.deepcopy(original, memo)
        except (TypeError, NotImplementedError) as error:
            raise Refused(f"a search cannot copy the machine ({error}); keep plain data in its attributes") from error
        machine._lockstep.noticed = []
        self.machines[command["to"]] = machine
        return {"copied": True}

    def op_save(self, command: Json) -> Json:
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
            attributes |= slots_of(machine)
        names = sorted(attributes)
        values = Fingerprint(seen, is_exact=self.inspector is not None).of_each(map(attributes.get, names))
        kinds: set[Any] = {type(value) for _, value in seen.values()}
        return {"saved": digest_of((names, values)), "drew": any(map(_is_generator, kinds))}

    def op_compare(self, command: Json) -> Json:
        return {"equal": self.op_save(command) == self.op_save({"machine": command["with"]})}

    def op_fork(self, command: Json) -> Json:
        checks = self.protocol.checks
        self.is_forked = True
        if self.time is not None:
            self.warn("the checks read the global time, which stands still in a search; use lockstep fuzz for them")
        own = self.step_end.monitors if self.step_end else {}
        monitors = self.copy_of_monitors({name: one for name, one in own.items() if name in checks["monitor"]})
        return {"forked": True, "monitors": self.keep_monitors(monitors),
                "at_end": [rule_name(name) for name in checks["at_end"]],
                "covered": [name for name in checks["sometimes"] if name not in self.uncovered],
                **self.observations({*self.emitted, *self.notices})}

    def chosen(self, numbers: list[Any]) -> list[Machine]:
        """The running machines, from one number for each node. 0 stands for the run's own, and None for no machine."""
        if all(numbers):
            return [*map(self.machines.__getitem__, numbers)]
        found = (self.running.get(node) if number == 0 else self.machines.get(number)
                 for node, number in zip(self.nodes, numbers))
        return [machine for machine in found if machine is not None]

    def notices_with(self, copies: list[int]) -> dict[type, list[Any]]:
        """The notices of the run, and then those of these copies."""
        merged = {kind: list(notices) for kind, notices in self.notices.items()} if self.notices else {}
        for number in copies:
            for notice in self.machines[number]._lockstep.noticed or ():
                merged.setdefault(type(notice.value), []).append(notice)
        self.emitted.update(merged)
        return merged

    def op_judge(self, command: Json) -> Json:
        """Runs the checks on a view of this session in which copies have replaced some of the machines."""
        self.needs_guard(command["machines"])
        view = copy.copy(self)
        view.running = {machine.id: machine for machine in self.chosen(command["machines"])}
        view.cluster = view.group(list(view.running))
        view.notices = self.notices_with(command["noticed"])
        if "only_liveness" in command:
            view.set_groups(command["groups"])
            violations = [violation for group in view.groups
                          for name, check in self.protocol.checks["eventually"].items()
                          if (violation := violation_of(name, check, group))]
        elif "groups" in command:
            violations = view.violations(dict(self.protocol.checks["at_end"]))
            violations += filter(None, [view.op_check(command)["unsettled"]])
        else:
            violations = view.violated_invariants(dict(self.protocol.checks["invariant"]))
        covered = [name for name, condition in self.uncovered.items()
                   if view.running and (result := condition(view.cluster)) and is_met(name, result)]
        view.cluster, view.groups = self.cluster, []  # breaks the reference cycle
        return {"violations": violations, "covered": covered}

    def op_judge_all(self, command: Json) -> Json:
        """As `judge` for each cluster, in which some node must be running. Reports only what is new."""
        view, rows, size = copy.copy(self), command["clusters"], len(self.nodes)
        guarded = list(self.protocol.checks["invariant"].items()), list(self.uncovered.items())
        plain = ([(name, self.unguarded["invariant"][name]) for name, _ in guarded[0]],
                 [(name, self.unguarded["sometimes"][name]) for name, _ in guarded[1]])
        guard = self.guard if isinstance(self.guard, SearchGuard) else None
        machine_of = self.machines.__getitem__
        answers: dict[int, Json] = {}

        def report(index: int, key: str, item: object) -> None:
            answers.setdefault(index, {"cluster": index}).setdefault(key, []).append(item)

        def judge(first: int, end: int) -> None:
            for index in range(first, end):
                row = rows[index]
                if len(row) == size and all(row) and not view.notices:
                    cluster = Cluster(view, [*map(machine_of, row)])
                else:
                    view.notices = self.notices_with(row[size:])
                    cluster = Cluster(view, self.chosen(row[:size]))
                is_due = guard and (guard.has_undone or not guard.judged.issuperset(row)) and guard.begin(row)
                invariants, conditions = guarded if is_due else plain
                for name, check in invariants:
                    if violation := violation_of(name, check, cluster):
                        report(index, "violations", violation)
                for name, condition in conditions:
                    if (result := condition(cluster)) and is_met(name, result) and name not in command["known"]:
                        report(index, "covered", name)

        done = 0
        if inspector := self.inspector:
            for due in inspector.due_among(len(rows)):
                judge(done, due)
                inspector.watch(judge, due, due + 1)
                inspector.compare_globals()
                done = due + 1
        judge(done, len(rows))
        return {"judged": len(rows), "answers": list(answers.values())}

    def answer_inspected(self, inspector: Inspector, method: Convert, command: Json) -> Any:
        """Only a search, which begins with `fork`, is refused. A saved schedule still runs."""
        op = command["op"]
        is_due = op == "fork" or (op in ("save", "judge", "monitor") and inspector.is_due())
        is_watched = op in ("step", "monitor") or (op == "judge" and is_due)
        answer = inspector.watch(method, command) if is_watched else method(command)
        if is_due:
            inspector.compare_globals()
        if inspector.finding and self.is_forked and op in ("fork", "save", "judge", "judge_all", "monitor"):
            raise Refused(inspector.finding)
        return answer
