"""Finds the Lockstep that this package belongs to: a checkout, or share/lockstep of an installation."""

import os
import pathlib

_PACKAGE = pathlib.Path(__file__).resolve().parents[1]
_NOTE = _PACKAGE / "checkout.txt"  # exists in the copies that pip and `lockstep new` make
if _NOTE.exists():
    ROOT = pathlib.Path(os.fsdecode(_NOTE.read_bytes()))
else:
    ROOT = _PACKAGE.parent.parent if _PACKAGE.match("share/lockstep/python/lockstep") else _PACKAGE.parent.parent.parent
_INSTALLED_PROGRAM = ROOT.parent.parent / "lib/lockstep/lockstep"
_INSTALLED = ROOT.match("share/lockstep") and os.path.exists(_INSTALLED_PROGRAM)

COMMAND = "lockstep" if _INSTALLED else "./lockstep"
PROGRAM = _INSTALLED_PROGRAM if _INSTALLED else ROOT / "build/lockstep"
PACKAGE_SOURCE = ROOT / ("python" if _INSTALLED else "sdk/python") / "lockstep"
