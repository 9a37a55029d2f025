"""PySyncObj acknowledges a write and then loses it, over TCP on 127.0.0.1 and without Lockstep.

Three nodes use the library's own transport and clock. The first node is reached through a relay, which the test cuts.
"""

import contextlib
import random
import socket
import time
import unittest

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated

HOST = "127.0.0.1"


class Store(SyncObj):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.values = {}

    @replicated
    def put(self, key, value):
        self.values[key] = value


class Relay:
    """Forwards connections to a port, up to 16 KiB at a time."""

    def __init__(self, listener, port):
        self.listener, self.port, self.pairs, self.is_cut = listener, port, [], False
        listener.listen()
        listener.setblocking(False)

    def cut(self):
        self.is_cut = True
        for source, _ in self.pairs:
            source.close()
        self.pairs = []

    def forward(self):
        with contextlib.suppress(BlockingIOError):  # nobody is connecting
            incoming = self.listener.accept()[0]
            if self.is_cut:
                incoming.close()
            else:
                outgoing = socket.create_connection((HOST, self.port))
                self.pairs += [(incoming, outgoing), (outgoing, incoming)]
        for source, target in self.pairs:
            with contextlib.suppress(BlockingIOError, ConnectionError):  # no data, or a node has closed its end
                target.sendall(source.recv(16384, socket.MSG_DONTWAIT))


class LostWrite(unittest.TestCase):
    def setUp(self):
        sockets = [self.enterContext(socket.create_server((HOST, 0))) for _ in range(4)]
        sockets.sort(key=lambda listener: str(listener.getsockname()[1]))  # the smallest address never connects
        ports = [listener.getsockname()[1] for listener in sockets]
        for listener in sockets[1:]:
            listener.close()
        self.relay = Relay(sockets[0], ports[3])
        self.addCleanup(self.relay.cut)
        addresses = [f"{HOST}:{port}" for port in ports[:3]]
        self.nodes = []
        for address, port, timeout in zip(addresses, (ports[3], ports[1], ports[2]), (0.4, 600, 600)):
            settings = SyncObjConf(autoTick=False, bindAddress=f"{HOST}:{port}", connectionRetryTime=0.1,
                                   raftMinTimeout=timeout, raftMaxTimeout=timeout + 0.1, connectionTimeout=1000)
            self.nodes.append(Store(address, [other for other in addresses if other != address], settings))
            self.addCleanup(self.nodes[-1].destroy)

    def run_until(self, condition):
        deadline = time.monotonic() + 120
        while not condition():
            self.assertLess(time.monotonic(), deadline, "the cluster made no progress")
            self.relay.forward()
            for node in self.nodes:
                node.doTick(0.001)

    def put(self, node, key, value):
        """Returns a list that receives the outcome."""
        outcome = []
        node.put(key, value, callback=lambda _, error: outcome.append(error))
        return outcome

    def test_an_acknowledged_write_is_on_no_node(self):
        old, new, other = self.nodes
        self.run_until(lambda: old._isLeader() and all(node.isReady() for node in self.nodes))
        new.conf.raftMinTimeout, new.conf.raftMaxTimeout = 2, 2.1  # applies from the next message of the leader
        old.put("first", "value")
        self.run_until(lambda: "first" in new.values and "first" in other.values)
        self.relay.cut()
        lost = self.put(old, "lost", "value")
        self.run_until(new._isLeader)

        # The snapshot must be too large to arrive in one piece.
        outcomes = [self.put(new, number, random.Random(number).randbytes(30_000)) for number in range(10)]
        self.run_until(lambda: all(outcomes))
        new.forceLogCompaction()
        self.run_until(lambda: new._getRaftLogSize() <= 2)
        self.assertEqual(lost, [])

        self.relay.is_cut = False
        self.run_until(lambda: lost and all(9 in node.values for node in self.nodes))
        self.assertEqual(lost, [FAIL_REASON.SUCCESS])
        self.assertEqual(["lost" in node.values for node in (old, new, other)], [False] * 3)


if __name__ == "__main__":
    unittest.main()
