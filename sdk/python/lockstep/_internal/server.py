"""Reads the commands of the step protocol from Lockstep, and writes the answers."""

from __future__ import annotations

import gc
import os
import signal
import sys
from typing import Any, Callable

from . import determinism
from .encoding import Json, dumps, scan
from .fingerprint import Refused
from .program import Program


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

    exchange: Callable[[str], bytes] = through_pipes

    def accept_mailbox(invitation: Json) -> Json:
        nonlocal exchange
        try:
            from .mailbox import accept
            exchange = accept(invitation, commands, answers)
        except (AttributeError, ImportError, OSError, TypeError) as error:  # the pipes are only slower
            return {"accepted": False, "reason": str(error)}
        return {"accepted": True}

    def call(name: str, payload: str) -> Any:
        return scan(exchange(f'{{"call":"{name}",{payload}}}').decode(), 0)[0]["result"]

    determinism.is_simulated = True
    program = Program(os.path.abspath(path), call)
    sys.path.insert(0, os.path.dirname(program.path))
    if not os.environ.get("PYTHONBREAKPOINT"):
        setattr(sys, "breakpointhook", lambda *, header=None: program.debugger.enter(sys._getframe(1), header))
    gc.freeze()  # spares the collector the objects of this library and of Python's
    line = commands.readline()
    while line:
        try:
            command = scan(line.decode(), 0)[0]
            if type(command) is list and program.session:
                text = program.session.short_step(*command)
            else:
                answer = accept_mailbox(command) if command["op"] == "mailbox" else program.answer(command)
                text = answer if isinstance(answer, str) else dumps(answer or {})
        except Refused as error:
            text = dumps({"refused": str(error)})
        except BaseException as error:
            text = dumps(program.report(error))
        if program.session and (warnings := program.session.warnings):
            text = f'{{"warnings":{dumps(warnings)}{"" if text == "{}" else ","}{text[1:]}'
            warnings.clear()
        line = exchange(text)
