"""The notices that RaftCheck reads, and a Reporter that derives them from a node's state.

See docs/reference/libraries.md.
"""

import dataclasses
import itertools
from typing import Any, Iterable

from .machine import Machine

__all__ = ["Appended", "Applied", "Committed", "Elected", "MembersChanged", "Progress", "Reporter", "SnapshotInstalled",
           "Truncated", "Voted"]


@dataclasses.dataclass
class Voted:
    """The node has voted for `candidate` in `term`."""

    term: int
    candidate: int


@dataclasses.dataclass
class Elected:
    """The node is the leader of `term`."""

    term: int


@dataclasses.dataclass
class Appended:
    """The node's log now ends with this entry."""

    index: int
    term: int
    value: object = None


@dataclasses.dataclass
class Truncated:
    """The node has removed the entries from `index` on."""

    index: int


@dataclasses.dataclass
class Committed:
    """The node, which is in `term`, knows that the entries up to `index` are committed."""

    index: int
    term: int


@dataclasses.dataclass
class Applied:
    """The node has applied the entries up to `index`."""

    index: int


@dataclasses.dataclass
class SnapshotInstalled:
    """A snapshot that ends with this entry has replaced the node's log."""

    index: int
    term: int


@dataclasses.dataclass
class MembersChanged:
    """The node uses the configuration at `index`. `outgoing` has the old voters of a joint configuration."""

    index: int
    voters: object
    outgoing: object = ()


@dataclasses.dataclass
class Progress:
    """The leader's next index and match index for a follower."""

    term: int
    follower: int
    next: int
    match: int


class Reporter:
    """Create one at each start of a node, and call report() at the end of each step."""

    def __init__(self, machine: Machine) -> None:
        self.machine = machine
        self.log: dict[int, tuple[int, Any]] = {}
        self.latest: dict[Any, Any] = {}  # by subject: the latest notice

    def report(self, *, term: int, is_leader: bool, log: Iterable[tuple[int, int, Any]], commit: int, applied: int,
               vote: int | None = None, progress: dict[Any, tuple[int, int]] | None = None,
               voters: Iterable[int] | None = None, voters_index: int = 0, outgoing: Iterable[int] = (),
               snapshot: tuple[int, int] | None = None) -> None:
        """Emits what has changed. `log` has (index, term, value); `snapshot` is the (index, term) before it."""
        self.report_log({index: (its_term, value) for index, its_term, value in log}, snapshot)
        # Most steps change nothing, and comparing fields is several times as fast as making and comparing a notice.
        latest: Any = self.latest.get
        if voters is not None:
            members = (voters_index, sorted(voters), sorted(outgoing))
            if type(old := latest("members")) is not MembersChanged or (old.index, old.voters, old.outgoing) != members:
                self.emit("members", MembersChanged(*members))
        if type(old := latest("commit")) is not Committed or old.index != commit or old.term != term:
            self.emit("commit", Committed(commit, term))
        if type(old := latest("applied")) is not Applied or old.index != applied:
            self.emit("applied", Applied(applied))
        if vote and (type(old := latest("vote")) is not Voted or old.term != term or old.candidate != vote):
            self.emit("vote", Voted(term, vote))
        if is_leader:
            if type(old := latest("leader")) is not Elected or old.term != term:
                self.emit("leader", Elected(term))
            for follower, (following, match) in (progress or {}).items():
                self.emit(follower, Progress(term, follower, following, match))

    def emit(self, subject: Any, notice: object) -> None:
        """Emits the notice unless it equals the latest one on this subject."""
        if self.latest.get(subject) != notice:
            self.latest[subject] = notice
            self.machine.notify(notice)

    def report_log(self, log: dict[int, tuple[int, Any]], snapshot: tuple[int, int] | None) -> None:
        """Emits the changes of the log, which has the term and value at each index."""
        known = self.log
        if snapshot is None and (1 in log or not log) and log == known:
            self.log = log
            return
        if snapshot is None and (first := min(log, default=0)) > 1:
            snapshot = (first, log[first][0])
        base = snapshot[0] if snapshot else 0
        if snapshot and base > 0 and known.get(base, (None,))[0] != snapshot[1]:
            self.machine.notify(SnapshotInstalled(*snapshot))
            known = {}
        if not log.items() <= known.items():
            changed = next(itertools.filterfalse(known.items().__contains__, log.items()))[0]
            for index in range(changed, max(log) + 1):
                self.machine.notify(Appended(index, *log[index]))
        elif max(known, default=0) > (last := max(log, default=base)):
            self.machine.notify(Truncated(last + 1))
        self.log = {snapshot[0]: (snapshot[1], None)} | log if snapshot else log
