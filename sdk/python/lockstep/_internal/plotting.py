"""Imports the modules that need pandas, matplotlib and scipy, when a call first uses them."""

import importlib
import os
import sys
from typing import Any

from ..errors import INTERNAL, UserError
from .installation import PACKAGE_SOURCE
from .origins import PACKAGE


def plotting(module: str) -> Any:
    """Returns a module of `_plots`. Type checkers do not follow this call, so they need no stubs for pandas."""
    path = sys.modules[PACKAGE].__path__
    if not any(os.path.isdir(os.path.join(folder, "_plots")) for folder in path):
        path.append(str(PACKAGE_SOURCE))  # a project's copy of the package leaves these modules out
    try:
        return importlib.import_module(f"{PACKAGE}._plots.{module}")
    except ModuleNotFoundError as missing:
        if missing.name == f"{PACKAGE}._plots":
            error = UserError(f"{path[0]}: this copy of the package has no tables and plots; remove it, and run pip "
                              "install on Lockstep's wheel or checkout")
        elif missing.name in ("matplotlib", "numpy", "pandas", "scipy"):
            error = UserError(f"tables and plots need {missing.name}; run {sys.executable} -m pip install matplotlib "
                              "pandas scipy")
        else:
            raise
        error.code = INTERNAL
        raise error from None
