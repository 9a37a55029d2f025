"""Imports the package `lockstep` for its released names, even if the user has another module of that name."""

import importlib
import importlib.util
import os
import sys
from importlib.machinery import ModuleSpec, PathFinder
from types import ModuleType

SPARE_NAME = "_lockstep"


def is_package(spec: ModuleSpec | None) -> bool:
    """Whether this is the package, or a copy of it, in a folder or a zip file."""
    folders = spec.submodule_search_locations if spec and spec.origin else None
    return PathFinder.find_spec("session", [os.path.join(folder, "_internal") for folder in folders or ()]) is not None


def import_under_spare_name() -> ModuleType:
    """Imports the package beside this file. Its modules refer to one another only by relative names."""
    file = os.path.join(os.path.dirname(__file__), "lockstep", "__init__.py")
    spec = importlib.util.spec_from_file_location(SPARE_NAME, file)
    assert spec and spec.loader
    module = sys.modules[SPARE_NAME] = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def load(module: str = "") -> ModuleType:
    """Returns the package, or one of its modules, such as ".testing"."""
    if SPARE_NAME not in sys.modules:
        present = sys.modules.get("lockstep")
        if is_package(getattr(present, "__spec__", None) if present else importlib.util.find_spec("lockstep")):
            return importlib.import_module("lockstep" + module)
        import_under_spare_name()
    return importlib.import_module(SPARE_NAME + module)
