"""The released name for the calls of the package `lockstep`. New code imports `lockstep`."""

import typing

from _lockstep_loader import load

__all__ = ["Campaign", "Check", "Error", "Exploration", "Finding", "Plot", "Run", "Sweep", "explore", "fuzz", "open",
           "plot", "run", "shrink", "sweep"]

if typing.TYPE_CHECKING:
    from lockstep import (Campaign, Check, Error, Exploration, Finding, Plot, Run, Sweep, explore, fuzz, open, plot,
                          run, shrink, sweep)
else:
    globals().update({name: getattr(load(), name) for name in __all__})
