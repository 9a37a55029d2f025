"""Loads the native module (sim/hosted/child/native), and lets it take the place of the library's hottest functions.

The module handles the usual values, and leaves all others and every error to its twins in plain Python. Both give the
same answers, byte for byte, so a missing module costs only time.
"""

from __future__ import annotations

import enum
import importlib.machinery
import os
import sys
from typing import Any

from ..cluster import Notice
from ..machine import Machine
from . import copying, determinism, encoding, judging
from .layouts import layouts
from .session import Session

VERSION = 1  # as in module.cpp
_NAME = "_lockstep_native"
_METHODS = {Machine: ("send", "send_when_durable", "set_timer", "cancel_timer", "persist", "reply", "notify"),
            Session: ("result",)}

module: Any = None
problem = "it was not asked for"  # why there is no module


def load(path: str) -> Any:
    """Raises ImportError. The module's functions payload(), decode() and copy() return None to decline."""
    if "t" in sys.abiflags:  # a free-threaded interpreter would crash in the attempt
        raise ImportError("it needs the stable ABI of CPython, which a free-threaded build lacks")
    loader = importlib.machinery.ExtensionFileLoader(_NAME, path)
    loaded: Any = loader.create_module(importlib.machinery.ModuleSpec(_NAME, loader, origin=path))
    if getattr(loaded, "VERSION", None) != VERSION:
        raise ImportError(f"{path} belongs to another version of Lockstep")
    loaded.configure(layouts, encoding.dumps, encoding.scan, copying.copy_of, Notice, determinism, getattr, enum.Enum,
                     judging.violation_from)
    return loaded


def is_hosted() -> bool:
    """Whether this interpreter runs in the process of a campaign's worker."""
    return bool(module and module.is_hosted())


def install(program: type[Any]) -> None:
    """Uses the module that the simulator has named, if it loads. `program` is the class that responds to lines."""
    global module, problem
    path = os.environ.get("LOCKSTEP_NATIVE", "off")
    if path == "off":
        problem = "it was not built, or LOCKSTEP_NATIVE is off"
        return
    try:
        module = load(path)
    except ImportError as error:
        problem = str(error)
        return
    for owner, names in (*_METHODS.items(), (program, ("respond",))):
        for name in names:
            setattr(owner, name, module.method(vars(owner)[name]))
    setattr(Machine, "peers", property(module.method(vars(Machine)["peers"].fget)))
    encoding.native = module
