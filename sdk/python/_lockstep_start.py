"""_lockstep_start.py PROTOCOL: the script with which Lockstep starts a protocol (sim/hosted/child/interpreter.hpp).

The modules beside this file come from the running program. They take the place of any installed or copied version,
which may belong to another release.
"""

from __future__ import annotations

import gc
import os
import sys
from importlib.machinery import FileFinder, PathFinder, SourceFileLoader
from types import CodeType

HERE = os.path.dirname(os.path.realpath(__file__))


class CachingLoader(SourceFileLoader):
    """Keeps the bytecode of Lockstep's modules. The interpreter runs with -B, to leave the user's folders alone."""

    def get_code(self, fullname: str) -> CodeType | None:
        before, sys.dont_write_bytecode = sys.dont_write_bytecode, False
        try:
            return super().get_code(fullname)
        finally:
            sys.dont_write_bytecode = before


def caching_finder(folder: str) -> FileFinder:
    if not (folder + "/").startswith(HERE + "/"):
        raise ImportError(f"{folder} is not part of Lockstep")
    return FileFinder(folder, (CachingLoader, [".py"]))


def import_package(protocol: str, path: list[str]) -> None:
    """Leaves the name `lockstep` to a module that the user has beside the protocol or in `path`."""
    from _lockstep_loader import import_under_spare_name, is_package
    found = PathFinder.find_spec("lockstep", [os.path.dirname(protocol), *path])
    if found and found.origin and found.origin != protocol and not is_package(found):
        with open(found.origin, "rb") as file:
            is_older_release = file.readline().endswith(b"plots.lockstep import *\n")
        if not is_older_release:
            import_under_spare_name()
            return
    import lockstep
    if found and not found.origin:  # the user's modules are in a folder of that name without __init__.py
        lockstep.__path__ = [*lockstep.__path__, *(found.submodule_search_locations or ())]


def main(protocol: str) -> None:
    if sys.version_info < (3, 10):
        sys.exit(f"lockstep: {sys.executable} is older than Python 3.10; name a newer one in LOCKSTEP_PYTHON")
    if sys.implementation.name != "cpython":
        sys.exit(f"lockstep: {sys.executable} is {sys.implementation.name}, but protocols need CPython; name that in "
                 "LOCKSTEP_PYTHON")
    path = [folder for folder in sys.path if folder and folder != HERE]
    sys.path_hooks.insert(0, caching_finder)
    sys.path_importer_cache.pop(HERE, None)
    sys.path[:] = [HERE, *path]
    gc.disable()  # these imports leave no garbage that is worth a search
    import_package(protocol, path)
    import lockstep_machine
    gc.enable()
    sys.path[:] = [*path, HERE]
    lockstep_machine.serve(protocol)


if __name__ == "__main__":
    main(os.path.abspath(sys.argv[1]))
