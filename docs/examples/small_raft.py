"""Raft with snapshots, single membership changes and leadership transfers (Ongaro's dissertation, chapters 3 to 5).

It uses what Lockstep offers to the adapter of a library: connections, a folder, standard administration requests and
the Raft check. Reads pass through the log. See docs/reference/libraries.md.
"""

import json
import pathlib
from dataclasses import dataclass
from typing import Any

from lockstep import Fuzzing, Machine, NodeId, ms, on_message, on_request, on_timer, raft, seconds
from lockstep.adapters import AddVoter, Compact, RemoveVoter, TransferLeadership
from lockstep.checks import RaftCheck
from lockstep.services import Get, KeyValueStore, Put, Redirect


@dataclass
class Config:
    initial_voters: int = 0


@dataclass
class Ask:
    term: int
    last: tuple[int, int]  # the term and index of the candidate's last entry


@dataclass
class Grant:
    term: int


@dataclass
class Entries:
    term: int
    after: tuple[int, int]  # an index and its term
    entries: list[Any]
    commit: int
    snapshot: Any  # ends at `after`, if the follower needs it


@dataclass
class Ack:
    term: int
    index: int  # the last that matches or, after a failure, the last that may match
    ok: bool


@dataclass
class Campaign:
    term: int


class Node(Machine):
    config: Config
    folder: pathlib.Path
    connections = folders = True
    checks = [RaftCheck()]
    service = KeyValueStore(Get, Put)
    roles = ("leader", "candidate", "follower")
    fuzzing = Fuzzing(timescale=ms(300), recovers_within=seconds(10), max_nodes=5)

    def start(self) -> None:
        voters = list(self.nodes[:self.config.initial_voters or None])
        saved = [0, 0, {"index": 0, "term": 0, "store": {}, "members": [0, voters]}, []]
        if (self.folder / "state").exists():
            saved = json.loads((self.folder / "state").read_text())
        self._saved = json.dumps(saved)
        self.term, self.vote, self._snapshot, self._log = json.loads(self._saved)  # an entry is [term, kind, argument]
        self.commit = self.applied = self._snapshot["index"]
        self.store = dict(self._snapshot["store"])
        self.role = "follower"
        self.match: dict[int, int] = {}
        self._next: dict[int, int] = {}
        self._votes: set[int] = set()
        self._waiting: dict[tuple[int, int], tuple[str, Get | Put]] = {}  # by index and term
        self._reporter = raft.Reporter(self)
        self.wait()
        self.finish()

    @property
    def base(self) -> int:
        return int(self._snapshot["index"])

    @property
    def last(self) -> int:
        return self.base + len(self._log)

    def term_at(self, index: int) -> int:
        return int(self._log[index - self.base - 1][0] if index > self.base else self._snapshot["term"])

    def members(self, upto: int) -> Any:
        """The index and the voters of the latest configuration up to that entry."""
        found = [[index, entry[2]] for index, entry in enumerate(self._log[:upto - self.base], self.base + 1)
                 if entry[1] == "voters"]
        return found[-1] if found else self._snapshot["members"]

    def is_quorum(self, nodes: set[int]) -> bool:
        voters = self.members(self.last)[1]
        return 2 * len(nodes.intersection(voters)) > len(voters)

    def finish(self) -> None:
        """Ends every step. A crash comes only between steps, so the file is written before any message leaves."""
        if self.role == "leader":
            self.count_copies()
        while self.applied < self.commit:
            self.applied += 1
            term, kind, argument = self._log[self.applied - self.base - 1]
            if kind == "put":
                self.store[argument[0]] = argument[1]
            if waiting := self._waiting.pop((self.applied, term), None):
                self.reply(waiting[0], waiting[1].apply(self.store))
        if (state := json.dumps([self.term, self.vote, self._snapshot, self._log])) != self._saved:
            self._saved = state
            (self.folder / "state").write_text(state)
        index, voters = self.members(self.last)
        self._reporter.report(
            term=self.term, is_leader=self.role == "leader", commit=self.commit, applied=self.applied, vote=self.vote,
            log=[(at, entry[0], entry[2]) for at, entry in enumerate(self._log, self.base + 1)],
            snapshot=(self.base, self._snapshot["term"]), voters=voters, voters_index=index,
            progress={peer: (self._next[peer], self.match[peer]) for peer in self.match if peer in voters})

    def count_copies(self) -> None:
        for index in range(self.commit + 1, self.last + 1):
            holders = {self.id, *(peer for peer, match in self.match.items() if match >= index)}
            if self.term_at(index) == self.term and self.is_quorum(holders):
                self.commit = index
        index, voters = self.members(self.last)
        if self.id not in voters and index <= self.commit:
            self.role = "follower"

    def wait(self) -> None:
        self.set_timer("tick", ms(100) if self.role == "leader" else ms(self.random.uniform(150, 300)))

    def is_current(self, term: int) -> bool:
        if term > self.term:
            self.term, self.vote, self.role = term, 0, "follower"
        return bool(term == self.term)

    def connected(self, peer: NodeId) -> None:
        if self.role == "leader":
            self.replicate(peer)

    @on_timer
    def tick(self) -> None:
        index, voters = self.members(self.last)
        if self.role == "leader":
            self.replicate(*self.peers)
        elif self.id in voters or index > self.commit:  # a removal that is not committed may need this node
            self.term, self.vote, self.role, self._votes = self.term + 1, self.id, "candidate", set()
            self.send_to_peers(Ask(self.term, (self.term_at(self.last), self.last)))
            self.count_vote(self.id)
        self.wait()
        self.finish()

    def count_vote(self, voter: int) -> None:
        self._votes.add(voter)
        if self.role == "candidate" and self.is_quorum(self._votes):
            self.role = "leader"
            self.match, self._next = dict.fromkeys(self.peers, 0), dict.fromkeys(self.peers, self.last + 1)
            self.append("noop", None)
            self.wait()

    def append(self, kind: str, argument: Any) -> None:
        self._log.append([self.term, kind, argument])
        self.replicate(*self.peers)

    def replicate(self, *peers: int) -> None:
        for peer in set(peers).intersection(self.members(self.last)[1]):
            after = max(self._next[peer] - 1, self.base)
            self.send(peer, Entries(self.term, (after, self.term_at(after)), self._log[after - self.base:][:2],
                                    self.commit, self._snapshot if self._next[peer] <= self.base else None))

    @on_message
    def ask(self, sender: NodeId, message: Ask) -> None:
        is_up_to_date = message.last >= (self.term_at(self.last), self.last)
        if self.is_current(message.term) and self.vote in (0, sender) and is_up_to_date:
            self.vote = sender
            self.send(sender, Grant(self.term))
            self.wait()
        self.finish()

    @on_message
    def grant(self, sender: NodeId, message: Grant) -> None:
        if self.is_current(message.term):
            self.count_vote(sender)
        self.finish()

    @on_message
    def entries(self, sender: NodeId, message: Entries) -> None:
        if not self.is_current(message.term):
            return self.send(sender, Ack(self.term, 0, False))
        self.role = "follower"
        self.wait()
        after, term = message.after
        matches = after < self.base or (after <= self.last and self.term_at(after) == term)
        if message.snapshot and not matches:
            self._snapshot, self._log, self.store = message.snapshot, [], dict(message.snapshot["store"])
            self.commit = self.applied = after
        elif not matches:
            self.send(sender, Ack(self.term, min(after - 1, self.last), False))
            return self.finish()
        for index, entry in enumerate(message.entries, after + 1):
            if index > self.last or (index > self.base and self.term_at(index) != entry[0]):
                self._log[index - self.base - 1:] = [entry]
        self.commit = max(self.commit, min(message.commit, after + len(message.entries)))
        self.send(sender, Ack(self.term, after + len(message.entries), True))
        self.finish()

    @on_message
    def ack(self, sender: NodeId, message: Ack) -> None:
        if self.is_current(message.term) and self.role == "leader":
            before = self._next[sender]
            self.match[sender] = max(self.match[sender], message.index if message.ok else 0)
            self._next[sender] = max(self.match[sender], min(message.index, before - 1)) + 1
            if before != self._next[sender] <= self.last:
                self.replicate(sender)
        self.finish()

    @on_message
    def campaign(self, sender: NodeId, message: Campaign) -> None:
        if message.term == self.term:
            self.tick()

    @on_request
    def operate(self, request: Get | Put) -> Redirect | None:
        if self.role != "leader":
            return Redirect()
        self.append(type(request).__name__.lower(), [request.key, getattr(request, "value", None)])
        self._waiting[self.last, self.term] = (self.request_id, request)
        self.finish()
        return None

    @on_request
    def change(self, request: AddVoter | RemoveVoter) -> None:
        index, voters = self.members(self.last)
        if self.role == "leader" and index <= self.commit and self.term_at(self.commit) == self.term:
            others = [voter for voter in voters if voter != request.node]
            self.append("voters", sorted(others + [request.node]) if isinstance(request, AddVoter) else others)
            self.finish()

    @on_request
    def transfer(self, request: TransferLeadership) -> None:
        if self.role == "leader" and self.match.get(request.to) == self.last:
            self.send(request.to, Campaign(self.term))

    @on_request
    def compact(self, request: Compact) -> None:
        snapshot = {"index": self.applied, "term": self.term_at(self.applied), "store": dict(self.store),
                    "members": self.members(self.applied)}
        self._snapshot, self._log = snapshot, self._log[self.applied - self.base:]
        self.finish()
