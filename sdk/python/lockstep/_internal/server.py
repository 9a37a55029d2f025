"""Reads the commands of the step protocol from Lockstep, and writes the answers."""

from __future__ import annotations

import gc
import os
import signal
import sys
from typing import Any, Callable

from . import determinism, native
from .encoding import dumps, scan
from .program import Program


class _Pipes:
    """The connection of a child process to Lockstep, until a mailbox takes its place."""

    def __init__(self) -> None:
        self.commands, self.answers = open(os.dup(0), "rb"), open(os.dup(1), "wb")
        self.exchange: Callable[[str], bytes] = self.through_pipes  # sends a line, and waits for the next
        signal.signal(signal.SIGINT, signal.default_int_handler)  # Lockstep interrupts an endless loop

    def through_pipes(self, answer: str) -> bytes:
        self.answers.write(f"{answer}\n".encode())
        self.answers.flush()
        return self.commands.readline()

    def accept_mailbox(self, invitation: bytes) -> str:
        try:
            from .mailbox import accept
            self.exchange = accept(scan(invitation.decode(), 0)[0], self.commands, self.answers)
        except (AttributeError, ImportError, OSError, TypeError) as error:  # the pipes are only slower
            return dumps({"accepted": False, "reason": str(error)})
        return dumps({"accepted": True})

    def serve(self, program: Program) -> None:
        line = self.commands.readline()
        while line:
            answer = self.accept_mailbox(line) if line.startswith(b'{"op":"mailbox"') else program.respond(line)
            line = self.exchange(answer)


def serve(path: str) -> None:
    """Speaks the step protocol on stdin and stdout for the protocol in this file. print() goes to stderr."""
    native.install(Program)
    pipes = None if native.is_hosted() else _Pipes()
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    sys.stdout = sys.stderr

    def call(name: str, payload: str) -> Any:
        exchange = pipes.exchange if pipes else native.module.call_host
        return scan(exchange(f'{{"call":"{name}",{payload}}}').decode(), 0)[0]["result"]

    determinism.is_simulated = True
    program = Program(os.path.abspath(path), call)
    if log := os.environ.get("_LOCKSTEP_COVERAGE_LOG"):
        from .measuring import Recorder
        setattr(program, "respond", Recorder(program.path, log, program.respond).respond)
    sys.path.insert(0, os.path.dirname(program.path))
    if not os.environ.get("PYTHONBREAKPOINT"):
        setattr(sys, "breakpointhook", lambda *, header=None: program.debugger.enter(sys._getframe(1), header))
    if task := os.environ.get("_LOCKSTEP_MUTANTS"):
        from .planting import prepare
        prepare(task)
    gc.freeze()  # spares the collector the objects of this library and of Python's
    gc.set_threshold(20_000)  # most objects of a run live until its end, and need not be examined before
    if pipes:
        pipes.serve(program)
    else:
        native.module.serve_host(program)
