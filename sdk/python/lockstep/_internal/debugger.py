"""Runs pdb inside a protocol's process.

The process's stdin carries the step protocol, so pdb gets its input through calls. No timeout runs during a call.
"""

from __future__ import annotations

import io
import os
import pdb
import sys
import types
from typing import Any, Callable

from ..machine import Machine
from .origins import is_library_file

_STANDARD_LIBRARY = os.path.join(os.path.dirname(pdb.__file__), "")


class _Input(io.TextIOBase):
    def __init__(self, call: Callable[[str], Any]) -> None:
        self.call = call

    def readline(self, size: int | None = -1, /) -> Any:
        return self.call("input")


def _is_own_code(frame: types.FrameType) -> bool:
    file = frame.f_code.co_filename
    return (os.path.isabs(file) and not is_library_file(file)
            and (not file.startswith(_STANDARD_LIBRARY) or "-packages/" in file))


def _is_handler(frame: types.FrameType) -> bool:
    code = frame.f_code
    machine = frame.f_locals.get(code.co_varnames[0]) if code.co_argcount and _is_own_code(frame) else None
    return isinstance(machine, Machine) and (
        code.co_name in ("__init__", "start", "persisted")
        or any(hasattr(vars(base).get(code.co_name), "lockstep_purpose") for base in type(machine).__mro__))


class Debugger(pdb.Pdb):
    """Shows and steps through only the protocol's own code."""

    def __init__(self, call: Callable[[str], Any]) -> None:
        commands: Any = _Input(call)
        super().__init__(stdin=commands, stdout=sys.stderr, nosigint=True)
        self.call = call
        self.awaits_handler = False

    def enter(self, frame: types.FrameType, header: str | None) -> None:
        """Takes the place of breakpoint()."""
        if self.call("debug"):
            if header is not None:
                self.message(header)
            self.set_trace(frame)

    def stop_in_next_handler(self) -> None:
        self.awaits_handler = True
        self.set_trace()

    def stop_here(self, frame: types.FrameType) -> bool:
        return _is_handler(frame) if self.awaits_handler else _is_own_code(frame) and super().stop_here(frame)

    def user_call(self, frame: types.FrameType, argument_list: Any) -> None:
        if self.awaits_handler and _is_handler(frame):
            self.awaits_handler = False  # the handler's first line is next
            self.call("debug")
        else:
            super().user_call(frame, argument_list)

    def get_stack(self, f: Any, t: Any) -> tuple[list[tuple[types.FrameType, int]], int]:
        stack, index = super().get_stack(f, t)
        own = [entry for entry in stack if _is_own_code(entry[0]) or entry is stack[index]]
        return own, own.index(stack[index])

    def interaction(self, frame: Any, traceback: Any) -> None:
        commands: Any = self.stdin
        before, sys.stdin = sys.stdin, commands  # for the command `interact`
        try:
            super().interaction(frame, traceback)
        finally:
            sys.stdin = before

    def set_quit(self) -> None:
        self.call("quit")
