"""Answers the commands with which a search copies, compares and judges machines."""

from __future__ import annotations

import copy
import functools
import hashlib
import random
from typing import TYPE_CHECKING, Any

from .copying import exact_copy, slots_of
from .encoding import Convert, Json
from .fingerprint import Fingerprint, Refused
from .judging import is_met, rule_name
from .session import Session

if TYPE_CHECKING:
    from .inspector import Inspector


@functools.lru_cache(maxsize=256)
def _initial_random_state(seed: int) -> Any:
    return random.Random(seed).getstate()


class SearchSession(Session):
    """A run from which a search may branch."""

    is_forked = False

    def op_copy(self, command: Json) -> Json:
        original = self.machines[command["machine"]]
        # A global object stays shared, as in a run, so that the inspector sees it change.
        shared = self.inspector.initial.objects if self.inspector else {}
        try:
            memo = {id(self): self, id(original.random): copy.copy(original.random)} | shared
            machine = exact_copy(original, memo) if self.inspector else copy.deepcopy(original, memo)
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
        state = Fingerprint(seen, is_exact=self.inspector is not None).of(sorted(attributes.items()))
        return {"saved": hashlib.sha256(repr(state).encode()).hexdigest(),
                "drew": any(isinstance(value, random.Random) or type(value).__module__.startswith("numpy.random")
                            for _, value in seen.values())}

    def op_compare(self, command: Json) -> Json:
        return {"equal": self.op_save(command) == self.op_save({"machine": command["with"]})}

    def op_fork(self, command: Json) -> Json:
        checks = self.protocol.checks
        self.is_forked = True
        return {"forked": True, "at_end": [rule_name(name) for name in checks["at_end"]],
                "covered": [name for name in checks["sometimes"] if name not in self.uncovered]}

    def op_judge(self, command: Json) -> Json:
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
                   if view.running and (result := condition(view.cluster)) and is_met(name, result)]
        view.cluster, view.groups = self.cluster, []  # breaks the reference cycle
        return {"violations": violations, "covered": covered}

    def answer_inspected(self, inspector: Inspector, method: Convert, command: Json) -> Any:
        """Only a search, which begins with `fork`, is refused. A saved schedule still runs."""
        op = command["op"]
        is_due = op == "fork" or (op in ("save", "judge") and inspector.is_due())
        answer = inspector.watch(method, command) if op == "step" or (op == "judge" and is_due) else method(command)
        if is_due:
            inspector.compare_globals()
        if inspector.finding and self.is_forked and op in ("fork", "save", "judge"):
            raise Refused(inspector.finding)
        return answer
