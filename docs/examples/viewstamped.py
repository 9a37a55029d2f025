"""A key-value store with Viewstamped Replication (Liskov and Cowling, "Viewstamped Replication Revisited", 2012).

The primary of a view orders the operations, and executes each one when a majority has logged it. If the primary falls
silent, the next node collects the logs of a majority and continues with the most recent one. The view and the log are
on disk, which replaces the paper's recovery protocol and its wait for a quorum of StartViewChange messages.
Nodes may crash and restart, and the network may lose, duplicate and reorder messages.
"""

from dataclasses import dataclass

from lockstep import Fuzzing, Machine, NodeId, ms, on_message, on_record, on_request, on_timer, seconds
from lockstep.checks import LogCheck
from lockstep.services import Append, Cas, Delete, Get, KeyValueStore, Operation, Put, Redirect, Result

HEARTBEAT = ms(150)
VIEW_TIMEOUT = ms(500)


@dataclass
class Prepare:
    view: int
    start: int  # the number of entries before these
    entries: list[Operation]  # none in a heartbeat
    commit: int


@dataclass
class PrepareOk:
    view: int
    length: int


@dataclass
class GetState:
    view: int
    length: int


@dataclass
class StartViewChange:
    view: int


@dataclass
class DoViewChange:
    view: int
    normal_view: int
    log: list[Operation]


@dataclass
class StartView:
    view: int
    log: list[Operation]


@dataclass
class Saved:
    view: int
    normal_view: int
    start: int
    entries: list[Operation]


@dataclass
class Applied:
    index: int
    value: Operation


class Replica(Machine):
    service = KeyValueStore(Get, Put, Cas, Append, Delete, deduplicates=True)
    checks = [LogCheck(Applied)]
    fuzzing = Fuzzing(recovers_within=seconds(10))
    local_delivery = True  # the primary also acts as its own backup
    roles = ["leader", "follower", "candidate"]  # primary, backup, and either during a view change

    def __init__(self) -> None:
        self.majority = len(self.nodes) // 2 + 1
        self.view = 0
        self.normal_view = 0  # the log is a prefix of the log of this view's primary
        self.log: list[Operation] = []
        self.commit = 0
        self.store: dict[str, str] = {}
        self.results: dict[tuple[int, int], Result] = {}  # by client and serial, so that a retry has no effect
        # Only the primary uses these, and only within one view.
        self.reports: dict[NodeId, DoViewChange] = {}
        self.logged: dict[NodeId, int] = {}
        self.waiting: dict[int, str] = {}  # request IDs by log index

    @property
    def primary(self) -> NodeId:
        return self.nodes[self.view % len(self.nodes)]

    @property
    def role(self) -> str:
        if self.normal_view < self.view:
            return "candidate"
        return "leader" if self.primary == self.id else "follower"

    def save(self, start: int, entries: list[Operation]) -> None:
        """Replaces the end of the log, and writes the change and the views in one record."""
        self.log[start:] = entries
        self.persist(Saved(self.view, self.normal_view, start, entries))

    @on_record
    def restore(self, record: Saved) -> None:
        self.view, self.normal_view = record.view, record.normal_view
        self.log[record.start:] = record.entries

    def start(self) -> None:
        self.set_timer("suspect_primary", VIEW_TIMEOUT)
        self.heartbeat()

    def broadcast(self, message: object) -> None:
        for node in self.nodes:
            self.send_when_durable(node, message)

    # Normal operation (section 4.1)

    @on_request
    def request(self, operation: Operation) -> None:
        if self.role != "leader":
            self.reply(self.request_id, Redirect(self.primary if self.role == "follower" else None))
            return
        self.save(len(self.log), [operation])
        self.waiting[len(self.log)] = self.request_id
        self.broadcast(Prepare(self.view, len(self.log) - 1, [operation], self.commit))

    @on_timer
    def heartbeat(self) -> None:
        if self.role == "leader":
            self.broadcast(Prepare(self.view, len(self.log), [], self.commit))
            self.set_timer("heartbeat", HEARTBEAT)

    @on_message
    def prepare(self, sender: NodeId, message: Prepare) -> None:
        if message.view < self.view:
            return
        self.enter_view(message.view)
        self.set_timer("suspect_primary", VIEW_TIMEOUT)
        if self.role == "candidate":
            self.report_log()  # the primary answers with the StartView that this node missed
        elif message.start > len(self.log):
            self.send(sender, GetState(self.view, len(self.log)))
        else:
            if new := message.entries[len(self.log) - message.start:]:
                self.save(len(self.log), new)
            self.send_when_durable(sender, PrepareOk(self.view, len(self.log)))
            self.execute(message.commit)

    @on_message
    def get_state(self, sender: NodeId, message: GetState) -> None:
        if message.view == self.view:
            self.send_when_durable(sender, Prepare(self.view, message.length, self.log[message.length:], self.commit))

    @on_message
    def prepare_ok(self, sender: NodeId, message: PrepareOk) -> None:
        if message.view == self.view:
            self.logged[sender] = max(message.length, self.logged.get(sender, 0))
            self.execute(sorted(self.logged.get(node, 0) for node in self.nodes)[-self.majority])

    def execute(self, upto: int) -> None:
        for operation in self.log[self.commit:upto]:
            self.commit += 1
            self.notify(Applied(self.commit, operation))
            identity = (operation.client, operation.serial)
            if identity not in self.results:
                self.results[identity] = operation.apply(self.store)
            if self.commit in self.waiting:
                self.reply(self.waiting.pop(self.commit), self.results[identity])

    # View changes (section 4.2)

    @on_timer
    def suspect_primary(self) -> None:
        self.enter_view(self.view + 1)

    @on_message
    def start_view_change(self, sender: NodeId, message: StartViewChange) -> None:
        self.enter_view(message.view)

    def enter_view(self, view: int) -> None:
        if view > self.view:
            self.view = view
            self.reports, self.logged, self.waiting = {}, {}, {}
            self.save(len(self.log), [])
            self.set_timer("suspect_primary", VIEW_TIMEOUT)
            self.send_to_peers(StartViewChange(view))
            self.report_log()

    def report_log(self) -> None:
        self.send_when_durable(self.primary, DoViewChange(self.view, self.normal_view, self.log))

    @on_message
    def do_view_change(self, sender: NodeId, message: DoViewChange) -> None:
        if message.view < self.view:
            return
        self.enter_view(message.view)
        self.reports[sender] = message
        if self.role == "leader":
            self.send_when_durable(sender, StartView(self.view, self.log))
        elif len(self.reports) >= self.majority:
            latest = max(self.reports.values(), key=lambda report: (report.normal_view, len(report.log)))
            self.normal_view = self.view
            self.save(0, latest.log)
            self.broadcast(StartView(self.view, self.log))
            self.heartbeat()

    @on_message
    def start_view(self, sender: NodeId, message: StartView) -> None:
        self.enter_view(message.view)
        if message.view == self.view and self.role == "candidate":
            self.normal_view = self.view
            self.save(0, message.log)
            self.send_when_durable(sender, PrepareOk(self.view, len(self.log)))
