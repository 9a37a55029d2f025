"""Finds the Lockstep that this package belongs to: a checkout, or share/lockstep of an installation or of the wheel."""

import os
import pathlib

_PACKAGE = pathlib.Path(__file__).resolve().parents[1]
_NOTE = _PACKAGE / "checkout.txt"  # exists in the copy that `lockstep new` makes
_IS_WHEEL = (_PACKAGE / "_prefix").exists()
if _IS_WHEEL:
    ROOT = _PACKAGE / "_prefix/share/lockstep"
elif _NOTE.exists():
    ROOT = pathlib.Path(os.fsdecode(_NOTE.read_bytes()))
else:
    ROOT = _PACKAGE.parent.parent if _PACKAGE.match("share/lockstep/python/lockstep") else _PACKAGE.parent.parent.parent
_INSTALLED_PROGRAM = ROOT.parent.parent / "lib/lockstep/lockstep"
_INSTALLED = _IS_WHEEL or ROOT.match("share/lockstep") and os.path.exists(_INSTALLED_PROGRAM)

IS_CHECKOUT = not _INSTALLED and os.path.isfile(ROOT / "lockstep")
COMMAND = "./lockstep" if IS_CHECKOUT else "lockstep"
PROGRAM = _INSTALLED_PROGRAM if _INSTALLED else ROOT / "build/lockstep"
PACKAGE_SOURCE = _PACKAGE if _IS_WHEEL else ROOT / ("python" if _INSTALLED else "sdk/python") / "lockstep"
