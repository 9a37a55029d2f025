"""The released name of `lockstep.testing`."""

import importlib.util
import os
import sys
import typing

_FOLDER = os.path.dirname(os.path.realpath(__file__))  # the released path is a link to this file
if _FOLDER not in sys.path:
    sys.path.append(_FOLDER)

import lockstep_machine  # noqa: E402
from _lockstep_loader import load as _load  # noqa: E402

__all__ = ["CancelTimer", "Effect", "Node", "Notify", "Persist", "Reply", "Send", "SetTimer", "signed"]

if typing.TYPE_CHECKING:
    from lockstep.testing import CancelTimer, Effect, Node, Notify, Persist, Reply, Send, SetTimer, signed
else:
    _testing = _load(".testing")
    if lockstep_machine.Machine is not _testing.Machine:
        # The project has a copy of the released lockstep_machine.py, so its machines need that copy's classes.
        _testing = importlib.util.module_from_spec(_testing.__spec__)
        _testing.__spec__.loader.exec_module(_testing)
        vars(_testing).update(Machine=lockstep_machine.Machine, Protocol=lockstep_machine._Protocol,
                              Session=lockstep_machine._Session, codec_of=lockstep_machine._codec,
                              payload_of=lockstep_machine._payload)
    globals().update({name: getattr(_testing, name) for name in __all__})
