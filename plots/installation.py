"""Finds the Lockstep that this package belongs to: a checkout, or share/lockstep of an installation."""

import os
import pathlib

_HERE = pathlib.Path(__file__).resolve().parent
_CHECKOUT = _HERE / "checkout.txt"  # exists if pip installed this package
ROOT = pathlib.Path(os.fsdecode(_CHECKOUT.read_bytes())) if _CHECKOUT.exists() else _HERE.parent
_INSTALLED_PROGRAM = ROOT.parent.parent / "lib/lockstep/lockstep"
_INSTALLED = ROOT.match("share/lockstep") and _INSTALLED_PROGRAM.exists()

COMMAND = "lockstep" if _INSTALLED else "./lockstep"
PROGRAM = _INSTALLED_PROGRAM if _INSTALLED else ROOT / "build/lockstep"
