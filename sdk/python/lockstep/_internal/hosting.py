"""Tells the simulator how a campaign's worker can run this interpreter (sim/hosted/child/in_process.hpp)."""

from __future__ import annotations

import ast
import os
import sys
import sysconfig
from typing import Iterable

from .encoding import Json

# With these, a protocol could change the process of the simulator, or leave threads and processes behind.
_PROCESS_MODULES = {"asyncio", "concurrent", "ctypes", "faulthandler", "importlib", "locale", "mmap", "multiprocessing",
                    "posix", "pty", "resource", "signal", "subprocess", "threading"}
_PROCESS_FUNCTIONS = {"chdir", "close", "dup2", "fork", "getpid", "getppid", "kill", "killpg", "nice",
                      "popen", "setrecursionlimit", "system", "umask"}
# Debian's python3 is linked statically, and runs Python code a third faster than its shared library. For commands that
# take longer than this, that outweighs the two switches between processes.
_BREAK_EVEN_NS = 150_000


def _shared_library() -> tuple[str, bool]:
    """The path of libpython or "", and whether this interpreter uses it."""
    with open("/proc/self/maps", errors="replace") as maps:
        files = {line[line.index("/"):].rstrip("\n") for line in maps if "/libpython3." in line}
    if files:
        return files.pop(), True
    folder, name = sysconfig.get_config_vars("LIBDIR", "INSTSONAME")
    path = os.path.join(folder or "", name or "")
    return (path if ".so" in (name or "") and os.path.isfile(path) else ""), False


def _needs_own_process(tree: ast.AST, own_modules: set[str]) -> bool:
    for node in ast.walk(tree):
        names = [alias.name for alias in node.names] if isinstance(node, (ast.Import, ast.ImportFrom)) else []
        if isinstance(node, ast.ImportFrom):
            if node.module in ("os", "sys") and _PROCESS_FUNCTIONS.intersection(names):
                return True
            names = [] if node.level else [node.module or ""]
        for package in (name.partition(".")[0] for name in names):
            is_harmless = package in sys.stdlib_module_names and package not in _PROCESS_MODULES
            if package not in own_modules and (not is_harmless or package[0] == "_" != package[-1]):
                return True
        if isinstance(node, ast.Attribute) and getattr(node.value, "id", "") in ("os", "sys"):
            if node.attr in _PROCESS_FUNCTIONS:
                return True
    return False


def describe_interpreter(trees: Iterable[ast.AST], own_modules: set[str]) -> Json:
    """Answers the command `interpreter`. Only a protocol of plain Python, without other packages, shares a process."""
    if any(_needs_own_process(tree, own_modules) for tree in trees) or not os.path.exists("/proc/self/maps"):
        return {}
    library, is_in_use = _shared_library()
    return {"library": library, "version": sys.version.split()[0], "process": os.getpid(),
            "break_even": None if is_in_use else _BREAK_EVEN_NS}
