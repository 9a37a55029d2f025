"""Where this package lies: in a checkout, or in share/lockstep of an installed Lockstep."""

import pathlib

_ROOT = pathlib.Path(__file__).resolve().parent.parent
_INSTALLED_PROGRAM = _ROOT.parent.parent / "lib/lockstep/lockstep"
_INSTALLED = _ROOT.match("share/lockstep") and _INSTALLED_PROGRAM.exists()

COMMAND = "lockstep" if _INSTALLED else "./lockstep"
PROGRAM = _INSTALLED_PROGRAM if _INSTALLED else _ROOT / "build/lockstep"
