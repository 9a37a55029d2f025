"""Runs an existing library as a protocol: connections, binary data, administration, clocks and randomness.

See docs/reference/libraries.md.
"""

import binascii
import builtins
import dataclasses
import os
import types
from typing import NamedTuple

from ._internal import determinism
from .units import NodeId, ms

__all__ = ["AddVoter", "Binary", "ChangeVoters", "Compact", "Connections", "Library", "RemoveVoter",
           "TransferLeadership", "replace_clocks_and_randomness"]


def replace_clocks_and_randomness() -> None:
    """Makes `time`, `random` and `os.urandom` follow the node that takes a step. Import the library afterwards."""
    determinism.install()


class Library:
    """The imported package that a Machine wraps. An exception that it raises violates `library failure`."""

    def __init__(self, module: types.ModuleType, version: str = "") -> None:
        self.name = f"{module.__name__} {version}".strip()
        file = module.__file__ or module.__name__
        self.prefix = os.path.join(os.path.dirname(file), "") if hasattr(module, "__path__") else file


class Connections(NamedTuple):
    """Nodes talk over connections, as with TCP. The Machine may define connected(peer) and disconnected(peer).

    Each end learns of a reset within `detect_within`, and a connection opens again within `reopen_within`.
    """

    detect_within: int = ms(20)
    reopen_within: int = ms(20)


@dataclasses.dataclass(frozen=True)
class Binary:
    """Bytes in a message or record, of which traces show only the size."""

    base64: str

    @staticmethod
    def of(data: builtins.bytes) -> "Binary":
        """Wraps these bytes."""
        return Binary(binascii.b2a_base64(data, newline=False).decode())

    @property
    def bytes(self) -> builtins.bytes:
        """The wrapped bytes."""
        return binascii.a2b_base64(self.base64)


@dataclasses.dataclass(frozen=True)
class AddVoter:
    """Asks the cluster to make this node a voter."""

    node: NodeId


@dataclasses.dataclass(frozen=True)
class RemoveVoter:
    """Asks the cluster to remove this node from the voters."""

    node: NodeId


@dataclasses.dataclass(frozen=True)
class ChangeVoters:
    """One change through a joint configuration."""

    add: list[NodeId]
    remove: list[NodeId]


@dataclasses.dataclass(frozen=True)
class TransferLeadership:
    """Asks the leader to hand its leadership to this node."""

    to: NodeId


@dataclasses.dataclass(frozen=True)
class Compact:
    """Asks the node to take a snapshot, and to drop the log before it."""
