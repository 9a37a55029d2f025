"""The protocol's side of `lockstep mutants FILE.py` (tools/mutation/campaigns.py).

The protocol stays at its own path, so its imports, its data files and its corpus work as in any other campaign.
"""

from __future__ import annotations

import functools
import inspect
import json
import sys
import types
from importlib.machinery import SourceFileLoader
from typing import Any

from . import runtime
from .origins import is_own_file


class EndlessStep(RuntimeError):
    """Its name in a fingerprint lets `lockstep mutants` count a step that sends without end as a hang."""


def replace_sources(file: str) -> None:
    """`file` has a JSON object with the text that takes the place of each module, by the module's path."""
    with open(file, "rb") as stored:
        sources: dict[str, str] = json.load(stored)
    execute_file = SourceFileLoader.exec_module

    @functools.cache
    def code_of(path: str) -> Any:
        return compile(sources[path], path, "exec", dont_inherit=True, optimize=0)

    def execute(loader: SourceFileLoader, module: types.ModuleType) -> None:
        if loader.path in sources:
            exec(code_of(loader.path), vars(module))
        else:
            execute_file(loader, module)

    setattr(SourceFileLoader, "exec_module", execute)
    runtime.too_many_effects = EndlessStep


def record_lines(file: str) -> None:
    """Appends [path, line] to `file` when a line of the protocol first runs, because a worker ends without notice."""
    seen: set[tuple[str, int]] = set()

    def on_line(frame: types.FrameType, event: str, argument: object) -> Any:
        # The definition of a function in one line must not count as a run of its body.
        line = frame.f_lineno if frame.f_code.co_flags & inspect.CO_NEWLOCALS else 0
        if (place := (frame.f_code.co_filename, line)) not in seen and event == "line":
            seen.add(place)
            with open(file, "a", encoding="ascii") as record:
                record.write(json.dumps(place) + "\n")
        return on_line

    sys.settrace(lambda frame, event, argument: on_line if is_own_file(frame.f_code.co_filename) else None)


def prepare(task: str) -> None:
    """`task` is "sources:FILE" or "lines:FILE"."""
    action, _, file = task.partition(":")
    {"sources": replace_sources, "lines": record_lines}[action](file)
