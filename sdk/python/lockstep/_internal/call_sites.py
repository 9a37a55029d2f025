"""Examines the running calls of a check, to tell what becomes of a result of the cluster."""

from __future__ import annotations

import dis
import functools
import types
from typing import Iterator

from .origins import is_library_file


def _own_frames(frame: types.FrameType | None) -> Iterator[types.FrameType]:
    """From the innermost frame to the one that Lockstep has called."""
    while frame is not None and not is_library_file(frame.f_code.co_filename):
        yield frame
        frame = frame.f_back


def calling_check(frame: types.FrameType) -> str:
    """The name of the function that Lockstep has called, or that of a monitor's class. Empty without either."""
    for outermost in [*_own_frames(frame)][-1:]:
        name = outermost.f_code.co_name
        return type(outermost.f_locals.get("self")).__name__ if name == "observe" else name
    return ""


@functools.lru_cache(maxsize=256)
def _operation_after(code: types.CodeType, offset: int) -> str:
    following = [one.opname for one in dis.get_instructions(code) if one.offset > offset]
    while following[:2] in (["SWAP", "POP_TOP"], ["ROT_TWO", "POP_TOP"]):  # a return from within a loop
        del following[:2]
    return following[0] if following else ""


def drops_result(caller: types.FrameType) -> bool:
    """Whether the result of the frame's current call is thrown away, there or by those to whom it is returned."""
    for frame in _own_frames(caller):
        operation = _operation_after(frame.f_code, frame.f_lasti)
        if operation != "RETURN_VALUE":
            # `assert holds or cluster.conflict(...)` only tests the message, which is always true.
            return operation == "POP_TOP" or (frame is caller and operation.startswith(("POP_JUMP", "TO_BOOL")))
    return False
