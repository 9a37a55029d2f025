"""A key-value store on PySyncObj, with the library's default settings and its own journal and snapshot files.

The adapter replaces only the transport, the clock and the random numbers. Reads go through the log, as writes do.
"""

import pickle
import time
import warnings
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from zlib import crc32

from lockstep import Fuzzing, Machine, NodeId, ms, on_message, on_request, on_timer, raft, seconds
from lockstep.adapters import Binary, Compact, Library, replace_clocks_and_randomness
from lockstep.checks import RaftCheck
from lockstep.services import Append, Cas, Get, KeyValueStore, Put, Result

warnings.simplefilter("ignore", FutureWarning)  # about the library's use of gzip
replace_clocks_and_randomness()  # before the library is imported

import pysyncobj  # noqa: E402
from pysyncobj.node import Node  # noqa: E402
from pysyncobj.transport import Transport  # noqa: E402
from pysyncobj.version import VERSION  # noqa: E402


@dataclass
class Packet:
    kind: str
    term: int
    data: Binary


class Store(pysyncobj.SyncObj):  # type: ignore[misc]
    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self.values: dict[str, str] = {}

    @pysyncobj.replicated  # type: ignore[misc]
    def execute(self, operation: Get | Put | Cas | Append) -> Result:
        return operation.apply(self.values)


class SimulatedTransport(Transport):  # type: ignore[misc]
    def __init__(self, machine: Machine) -> None:
        super().__init__(None, None, [])
        self.machine = machine

    def send(self, node: Node, message: dict[str, Any]) -> bool:
        packet = Packet(message["type"], message.get("term", 0), Binary.of(pickle.dumps(message)))
        self.machine.send(NodeId(int(node.id)), packet)
        time.sleep(0.001)  # only advances the clock; during a compaction, the library sends until 100 ms have passed
        return True


class PySyncObj(Machine):
    folder: Path
    library = Library(pysyncobj, version=VERSION)
    connections = True
    folders = True
    service = KeyValueStore(Get, Put, Cas, Append)
    checks = [RaftCheck()]
    roles = ("follower", "candidate", "leader")  # in the order of the library's numbers
    fuzzing = Fuzzing(timescale=ms(1400), latency=ms(50), recovers_within=seconds(10), min_nodes=2, max_nodes=5)

    def start(self) -> None:
        settings = pysyncobj.SyncObjConf(autoTick=False, useFork=False, journalFile=str(self.folder / "journal"),
                                         fullDumpFile=str(self.folder / "dump"))
        self._transport = SimulatedTransport(self)
        self._store = Store(Node(str(self.id)), [Node(str(peer)) for peer in self.peers], settings,
                            nodeClass=Node, transport=self._transport)
        self._reporter = raft.Reporter(self)
        self._restored = 0
        self.tick()

    def connected(self, peer: NodeId) -> None:
        self._transport._onNodeConnected(Node(str(peer)))

    def disconnected(self, peer: NodeId) -> None:
        self._transport._onNodeDisconnected(Node(str(peer)))

    @on_message
    def receive(self, sender: NodeId, packet: Packet) -> None:
        self._transport._onMessageReceived(Node(str(sender)), pickle.loads(packet.data.bytes))
        self.tick()

    @on_request
    def serve(self, operation: Get | Put | Cas | Append) -> None:
        request_id = self.request_id

        def finish(result: Result, error: int) -> None:
            if error == pysyncobj.FAIL_REASON.SUCCESS:  # otherwise the client times out, with an unknown outcome
                self.reply(request_id, result)

        self._store.execute(operation, callback=finish)

    @on_request
    def compact(self, request: Compact) -> None:
        self._store.forceLogCompaction()

    @on_timer
    def tick(self) -> None:
        """Imitates the library's thread, which ticks after each message, and at least once in `autoTickPeriod`."""
        store = self._store
        store.doTick()
        self.set_timer("tick", ms(round(store.conf.autoTickPeriod * 1000)))
        self.role = self.roles[store._SyncObj__raftState]
        self._restored = self._restored or store.raftLastApplied  # the stored commit index may lag behind the snapshot
        self.term, self.commit = store.raftCurrentTerm, max(store.raftCommitIndex, self._restored)
        vote, matches = store._SyncObj__votedForNodeId, store._SyncObj__raftMatchIndex
        self._reporter.report(
            term=self.term, is_leader=self.role == "leader", commit=self.commit, applied=store.raftLastApplied,
            log=[(index, term, crc32(command)) for command, index, term in store._SyncObj__raftLog[:]],
            vote=NodeId(int(vote)) if vote else None,
            progress={NodeId(int(node.id)): (index, matches[node])
                      for node, index in store._SyncObj__raftNextIndex.items() if self.role == "leader"})
