"""The Python side of sim/hosted/child/mailbox.hpp, which passes lines through shared memory."""

# mypy: disable-error-code="import"

from __future__ import annotations

import ctypes
import mmap
import os
from _multiprocessing import SemLock
from typing import Any, BinaryIO, Callable

_COUNTING = 1  # the kind of SemLock that is a semaphore
_POLLS = (False,) * 2000  # arguments for calls of acquire() that do not block; about 0.1 ms in all


def accept(invitation: dict[str, Any], commands: BinaryIO, answers: BinaryIO) -> Callable[[str], bytes]:
    """Returns a function that sends an answer and waits for the next command. Raises OSError to decline."""
    # A semaphore has no end of file. Only a direct child is sure to be killed when Lockstep ends.
    if os.getppid() != invitation["process"]:
        raise OSError("a wrapper has started this interpreter")
    libc_version = os.confstr("CS_GNU_LIBC_VERSION") if "CS_GNU_LIBC_VERSION" in os.confstr_names else None
    if (libc_version, ctypes.sizeof(ctypes.c_void_p)) != (invitation["libc"], invitation["pointer"]):
        raise OSError("the two programs may lay out a semaphore differently")
    with open(f"/proc/{invitation['process']}/fd/{invitation['file']}", "r+b") as file:
        memory = mmap.mmap(file.fileno(), 0)
    # A call through ctypes would cost ten times as much as one of multiprocessing's wrapper.
    address = ctypes.addressof(ctypes.c_char.from_buffer(memory))
    post = SemLock._rebuild(address + invitation["answer"], _COUNTING, SemLock.SEM_VALUE_MAX, None).release
    wait = SemLock._rebuild(address + invitation["command"], _COUNTING, SemLock.SEM_VALUE_MAX, None).acquire
    longest = invitation["size"] // 2  # the command may fill the other half
    spins = invitation["spins"]
    is_first = True

    def exchange(answer: str) -> bytes:
        nonlocal is_first
        line = f"{answer}\n".encode()
        if is_first or len(line) > longest:
            if not is_first:  # the invitation came through the pipe, and is answered there
                memory.write(b"\n")
                post()
            is_first = False
            answers.write(line)
            answers.flush()
        else:
            memory.write(line)
            post()
        if not (memory[spins] and any(map(wait, _POLLS))):
            wait()
        memory.seek(0)
        line = memory.readline()
        return line if len(line) > 1 else commands.readline()

    return exchange
