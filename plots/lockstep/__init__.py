"""Lockstep from Python: runs and sweeps as pandas tables, and their figures. docs/how-to/analyse.md is the manual.

    from plots import lockstep

    lockstep.open("results/sweeps/raft-paper_wan_elections").runs
    lockstep.run("scenarios/raft/leader_partitioned.json", nodes=7).history
    lockstep.fuzz("vote.py", seeds=range(1, 101)).findings

Whatever is refused raises `Error`, with the line that the command would print. A run that does not pass is a result
like any other.
"""

from ..errors import UserError as Error
from .checks import Check
from .drawing import Plot, plot
from .folders import Run, Sweep, open
from .program import run, sweep
from .searches import Campaign, Exploration, Finding, explore, fuzz, shrink

__all__ = ["Campaign", "Check", "Error", "Exploration", "Finding", "Plot", "Run", "Sweep", "explore", "fuzz", "open",
           "plot", "run", "shrink", "sweep"]
