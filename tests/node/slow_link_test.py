#!/usr/bin/env python3
"""Bulk data leaves a slow link to small messages: slow_link_test.py BUILD_FOLDER.

The bottleneck is a relay with an unlimited buffer, so the members' sockets never fill. The test measures the bytes that
wait in the relay, because a busy machine changes them less than it changes a latency.
"""

import contextlib
import pathlib
import queue
import random
import socket
import statistics
import sys
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from addresses import tls_words  # noqa: E402
from cluster import free_ports, until  # noqa: E402
from files_test import arrives, fetch, index, settle, shared  # noqa: E402
from guests_test import Full  # noqa: E402
from members_test import founded, put, run_all  # noqa: E402
from node_test import ask, check  # noqa: E402

BYTES_PER_S = 1_250_000


class SlowRelay:
    """Passes connections from one loopback port to another. `backlogs` has the bytes that waited behind each piece."""

    def __init__(self, port, target):
        self.server, self.target, self.backlogs = socket.create_server(("127.0.0.1", port)), target, []
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            near, far = self.server.accept()[0], socket.socket()
            if far.connect_ex(("127.0.0.1", self.target)) != 0:
                near.close()
                far.close()
                continue
            for source, sink in ((near, far), (far, near)):
                sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                pieces, taken = queue.SimpleQueue(), [0]
                threading.Thread(target=self.read, args=(source, pieces, taken), daemon=True).start()
                threading.Thread(target=self.write, args=(sink, pieces, taken), daemon=True).start()

    @staticmethod
    def read(source, pieces, taken):
        with contextlib.suppress(ConnectionError):  # the member was killed
            while piece := source.recv(16384):
                taken[0] += len(piece)
                pieces.put(piece)
        pieces.put(b"")

    def write(self, sink, pieces, taken):
        passed = 0
        with contextlib.suppress(OSError):  # likewise
            while piece := pieces.get():
                time.sleep(len(piece) / BYTES_PER_S)
                passed += len(piece)
                if len(piece) > 4096:
                    self.backlogs.append(taken[0] - passed)
                sink.sendall(piece)
            sink.shutdown(socket.SHUT_RDWR)


class SlowToFirst(Full):
    """Member 1 receives through the relay."""

    def __init__(self, program, ctl_program, folder, has_tls):
        super().__init__(program, ctl_program, folder)
        self.tls = tls_words(folder) if has_tls else lambda node: []
        self.relay = SlowRelay(int(self.peer[1].split(":")[1]), *free_ports(1))

    def words_of(self, node):
        behind_relay = ["--listen.peer", f"127.0.0.1:{self.relay.target}"] if node == 1 else []
        return [*super().words_of(node), *behind_relay, *map(str, self.tls(node))]

    def check_backlog(self, what, most):
        backlogs, self.relay.backlogs = self.relay.backlogs, []
        check(len(backlogs) > 50 and statistics.median(backlogs) < most, f"{what} builds no queue on the link",
              sorted(backlogs)[::10])


def check_bulk_yields(*where, has_tls=False):
    with SlowToFirst(*where, has_tls) as cluster:
        founded(cluster)
        settle(cluster)
        content = random.randbytes(2 * BYTES_PER_S)
        (shared(cluster, 2) / "film").write_bytes(content)
        index(cluster, 2)
        fetch(cluster, 1, "film")
        check(until(lambda: put(cluster, 1, "meanwhile")), "the store takes a write")
        arrives(cluster, 1, "film", content, "a download")
        cluster.check_backlog("a download", 300_000)

        cluster.kill(1)
        check(all(until(lambda: cluster.post(3, n, f"{n} ".ljust(60_000, "x"))) for n in range(1, 41)), "posts succeed")
        cluster.start(1)
        # Reading all messages again and again would leave a sanitized member no time to catch up.
        until(lambda: ask(cluster.api[1], "GET", "/v1/lamport").json().get("log", {}).get("messages") == 40)
        check(until(lambda: len(cluster.messages(1)) == 40), "the member catches up with the message log")
        cluster.check_backlog("the catch-up", 300_000)


def check_bulk_yields_over_tls(*where):
    check_bulk_yields(*where, has_tls=True)


if __name__ == "__main__":
    sys.exit(run_all(check_bulk_yields, check_bulk_yields_over_tls))
