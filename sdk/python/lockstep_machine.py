"""The released name for the part of the package `lockstep` that protocols use. New code imports `lockstep`."""

import dataclasses
import os
import sys
import typing

_FOLDER = os.path.dirname(os.path.realpath(__file__))  # the released paths are links to this file
if _FOLDER not in sys.path:
    sys.path.append(_FOLDER)

try:
    from _lockstep_loader import load as _load
except ModuleNotFoundError:
    raise ImportError(f"{__file__} needs the package `lockstep`; run pip install on Lockstep's wheel, or copy all "
                      "of its folder sdk/python") from None

__all__ = ["AddVoter", "Append", "Binary", "BroadcastCheck", "Byzantine", "ByzantineMachine", "Cas", "ChangeVoters",
           "Client", "Cluster", "Compact", "Connections", "ConsensusCheck", "Delete", "Done", "Duration",
           "ElectionCheck", "Found", "Fuzzing", "Get", "KeyValueStore", "Library", "LogCheck", "Machine", "NodeId",
           "Notice", "Operation", "Put", "RaftCheck", "Redirect", "Register", "RemoveVoter", "Result", "Service",
           "Signed", "Swapped", "TransferLeadership", "at_end", "eventually", "invariant", "metric", "ms", "on_message",
           "on_record", "on_request", "on_timer", "replace_clocks_and_randomness", "seconds", "sometimes"]

if typing.TYPE_CHECKING:
    import lockstep.raft
    from lockstep import (Cluster, Duration, Fuzzing, Machine, NodeId, Notice, at_end, eventually, invariant, metric,
                          ms, on_message, on_record, on_request, on_timer, seconds, sometimes)
    from lockstep._internal import server
    from lockstep.adapters import (AddVoter, Binary, ChangeVoters, Compact, Connections, Library, RemoveVoter,
                                   TransferLeadership, replace_clocks_and_randomness)
    from lockstep.byzantine import Byzantine, ByzantineMachine, Signed
    from lockstep.checks import BroadcastCheck, ConsensusCheck, ElectionCheck, LogCheck, RaftCheck
    from lockstep.services import (Append, Cas, Client, Delete, Done, Found, Get, KeyValueStore, Operation, Put,
                                   Redirect, Register, Result, Service, Swapped)
    raft = lockstep.raft
    serve = server.serve
else:
    _package, _encoding = _load(), _load("._internal.encoding")
    globals().update({name: getattr(_package, name) for name in (*__all__, "raft")})
    serve = _load("._internal.server").serve

    # A project's copy of the released lockstep_testing.py imports these.
    _codec, _payload, _Json = _encoding.codec_of, _encoding.payload_of, _encoding.Json
    _Protocol, _Session = _load("._internal.protocol").Protocol, _load("._internal.session").Session

    # A pickle names the module of each class, and libraries such as PySyncObj send and store operations as pickles.
    # With the released name, their digests stay the same, and nodes of both versions can read them.
    for _kind in (getattr(_package, name) for name in (*_package.services.__all__, *_package.adapters.__all__)):
        if dataclasses.is_dataclass(_kind):
            _kind.__module__ = "lockstep_machine"
