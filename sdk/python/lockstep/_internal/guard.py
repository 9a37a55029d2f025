"""Finds and undoes the changes that checks make to nodes. sim/hosted/changing_checks.hpp explains the method."""

from __future__ import annotations

import functools
from typing import Any, Iterable

from ..cluster import Cluster
from .encoding import Convert, Json
from .snapshot import Change, Snapshot

_EFFORT_OF_CALL = 2  # is added for each call of a check, so that a long run is sampled to its end
_EFFORT_OF_COPY = 100  # likewise for each machine that a search has made


class Guard:
    """Watches the checks as far as its effort allows. Only the runs that have a guard pay for it."""

    def __init__(self, effort: int) -> None:
        self.effort = effort
        self.memory: set[str] = set()  # the attributes that checks have added to machines for their own use
        self.changes: dict[str, Change] = {}  # by check
        self.shares: dict[str, int] = {}  # by check: its part of the effort, so that no check takes all samples

    def wrap(self, name: str, check: Convert) -> Convert:
        self.shares = dict.fromkeys([*self.shares, name], self.effort // (len(self.shares) + 1))
        return functools.partial(self.call, name, check)

    def snapshot(self, cluster: Cluster[Any]) -> Snapshot:
        snapshot = Snapshot(cluster, cluster._session.notices.values(), self.memory)
        self.effort -= snapshot.effort
        return snapshot

    def note(self, name: str, change: Change | None) -> None:
        if change and (name not in self.changes or self.changes[name].only_fills_in):
            self.changes[name] = change

    def call(self, name: str, check: Convert, cluster: Cluster[Any]) -> Any:
        self.shares[name] += _EFFORT_OF_CALL
        if self.shares[name] <= 0:
            return check(cluster)
        snapshot = self.snapshot(cluster)
        self.shares[name] -= snapshot.effort
        try:
            return check(cluster)
        finally:
            self.memory |= snapshot.added_attributes()
            self.note(name, snapshot.change())

    def report(self) -> list[Json]:
        return [{"check": name, **change._asdict()} for name, change in self.changes.items()]


class UndoingGuard(Guard):
    """Undoes all changes of the named checks. Once its effort is used up, it leaves these checks out."""

    def __init__(self, effort: int, names: Iterable[str]) -> None:
        super().__init__(effort)
        self.names = set(names)

    def call(self, name: str, check: Convert, cluster: Cluster[Any]) -> Any:
        if name in self.names and self.effort <= 0:
            return None
        snapshot = self.snapshot(cluster) if name in self.names else None
        try:
            return check(cluster)
        except AssertionError:
            raise
        except Exception:  # it ran in the first run, so it relies on a change that has been undone
            return None
        finally:
            if snapshot:
                self.memory |= snapshot.added_attributes()
                snapshot.restore()


class SearchGuard(Guard):
    """Undoes each change at once, because all paths of a search share the copies of a machine. Defaults may stay."""

    def __init__(self, effort: int) -> None:
        super().__init__(effort)
        self.judged: set[int | None] = set()  # the numbers of copies
        self.is_due = True
        self.has_undone = False

    def begin(self, copies: list[Any]) -> bool:
        """Whether the checks of a cluster need the guard. A change shows when a check first sees a copy."""
        self.is_due = self.has_undone or not self.judged.issuperset(copies)
        if self.is_due:
            self.effort += _EFFORT_OF_COPY
            self.judged.update(copies)
        return self.is_due

    def call(self, name: str, check: Convert, cluster: Cluster[Any]) -> Any:
        if not self.has_undone and not (self.is_due and self.effort > 0):
            return check(cluster)
        snapshot = self.snapshot(cluster)
        try:
            return check(cluster)
        finally:
            self.memory |= snapshot.added_attributes()
            if (change := snapshot.change()) and not change.only_fills_in:
                snapshot.restore()
                self.note(name, change)
                self.has_undone = True


def guard_for(command: Json) -> Guard | None:
    """`command` is `open`."""
    if not (wanted := command.get("guard")):
        return None
    if "undo" in wanted:
        return UndoingGuard(wanted["effort"], wanted["undo"])
    return (SearchGuard if command.get("search") else Guard)(wanted["effort"])
