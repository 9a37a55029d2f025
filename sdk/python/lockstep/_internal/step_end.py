"""What follows a handler in a protocol that has hooks or monitors, or whose checks read the global time."""

from __future__ import annotations

import functools
import json
from typing import TYPE_CHECKING, Any

from ..monitors import Step
from .encoding import Json

if TYPE_CHECKING:
    from .interfaces import SteppedRun


class StepEnd:
    """Takes the place of Session.result, which the native module also calls. Other protocols pay nothing for it."""

    def __init__(self, session: SteppedRun, with_checks: bool) -> None:
        self.session = session
        self.result = session.result
        self.command: Json | None = None  # of the current step, unless that is a short one
        self.step: Step | None = None  # while the checks of a step run
        creators = session.protocol.checks["monitor"] if with_checks else {}
        self.monitors = {name: create(None) for name, create in creators.items()}
        session.unviolated |= {name: session.guarded(name, functools.partial(self.observe, one))
                               for name, one in self.monitors.items()}

    def observe(self, monitor: Any, cluster: object) -> object:
        """Lets a monitor run as an invariant. It does not see crashes."""
        return self.step and monitor.observe(self.step)

    def finish(self, machine: Any, with_liveness: bool) -> str:
        session, runtime = self.session, machine._lockstep
        command, self.command = self.command, None
        for hook in session.protocol.hooks.get(type(machine), ()):
            getattr(machine, hook)()
        if session.time is not None:
            session.time = command["time"] if command else machine.now
            self.stamp_notices(runtime.noticed)
        if self.monitors and command and session.running.get(machine.id) is machine and session.is_handled(command):
            self.step = Step(session, machine, command, [*map(json.loads, runtime.effects)])
        answer: str = self.result(machine, with_liveness)
        self.step = None
        return answer

    def stamp_notices(self, of_copy: list[Any] | None) -> None:
        for notices in self.session.notices.values() if of_copy is None else [of_copy]:
            for notice in reversed(notices):
                if "_global_time" in vars(notice):
                    break
                vars(notice)["_global_time"] = self.session.time
