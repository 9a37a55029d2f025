"""Records the decorators and the ready-made checks that a protocol uses while it is loaded."""

from __future__ import annotations

import inspect
import sys
import traceback
from typing import Any, Callable, NamedTuple, TypeVar

from .forgotten_return import require_used_condition

_F = TypeVar("_F", bound=Callable[..., Any])
RULES = ("invariant", "eventually", "at_end", "monitor")
CHECKS = (*RULES, "sometimes", "metric", "distribution")


class Decorated(NamedTuple):
    """One use of a decorator such as @invariant."""

    purpose: str
    function: Any
    file: str
    line: int
    importers: list[str]  # the modules that were being executed
    warning: str = ""


decorated: list[Decorated] | None = []  # None once the protocol is loaded
ready_made: list[object] = []  # each ReadyMadeCheck that was created since loading began


def require_plain_function(function: Any, role: str) -> None:
    lazy = inspect.CO_GENERATOR | inspect.CO_COROUTINE | inspect.CO_ASYNC_GENERATOR
    if hasattr(function, "__code__") and function.__code__.co_flags & lazy:
        raise TypeError(f"the body of the {role} '{function.__name__}' would never run; remove its yield or async")


def mark(function: _F, purpose: str, warning: str = "") -> _F:
    if not hasattr(function, "__code__"):
        raise TypeError(f"write @{purpose} without arguments, directly above a def")
    require_plain_function(function, "@" + purpose)
    if purpose in RULES:
        warning = warning or require_used_condition(function, "@" + purpose)
    if purpose in CHECKS:
        if decorated is None:
            raise RuntimeError(f"the @{purpose} '{function.__name__}' is defined after the protocol was loaded; "
                               "define or import it at the top level")
        caller = sys._getframe(2)
        importers = [frame.f_globals.get("__name__", "") for frame, _ in traceback.walk_stack(caller)
                     if frame.f_code.co_name == "<module>"]
        decorated.append(Decorated(purpose, function, caller.f_code.co_filename, caller.f_lineno, importers, warning))
    setattr(function, "lockstep_purpose", purpose)
    return function
