"""Tells the protocol's own code from that of Lockstep, of Python and of installed packages."""

from __future__ import annotations

import functools
import inspect
import os
import re
import sys
import types
from typing import Any

PACKAGE = __name__.partition(".")[0]  # differs from "lockstep" if the user has a module of that name
_PARENT = os.path.dirname(os.path.dirname(os.path.dirname(__file__)))
_LIBRARY_FILES = tuple(os.path.join(_PARENT, prefix) for prefix in (
    "lockstep/", "lockstep_machine.py", "lockstep_testing.py", "_lockstep_loader.py", "_lockstep_start.py"))
# What a protocol may import from Lockstep without gaining state.
PROTOCOL_MODULES = {"lockstep_machine", PACKAGE, *(f"{PACKAGE}.{name}" for name in (
    "adapters", "byzantine", "checks", "cluster", "invariants", "machine", "raft", "services", "units"))}


def is_library_file(file: str) -> bool:
    return file.startswith(_LIBRARY_FILES)


def is_library_module(name: str) -> bool:
    return is_library_file(getattr(sys.modules.get(name), "__file__", None) or "")


@functools.cache
def is_own_file(file: str | None) -> bool:
    """Whether the file belongs to the protocol, and not to Lockstep, Python or an installed package."""
    return bool(file and os.path.isabs(file) and not file.startswith(os.path.dirname(inspect.__file__) + "/")
                and not re.search(r"/(site|dist)-packages/|/sitecustomize", file) and not is_library_file(file))


def is_own_module(module: Any) -> bool:
    return isinstance(module, types.ModuleType) and is_own_file(vars(module).get("__file__"))
