#!/usr/bin/env python3
"""Clients that cannot reach the addresses in the member list: outside_test.py BUILD_FOLDER."""

import contextlib
import itertools
import pathlib
import select
import socket
import socketserver
import sys
import tempfile
import threading
import time

from checks import check, expect, verdict
from cluster import TOKEN, Cluster, Ctl, free_ports, until

DISTANCE = 0.3  # seconds to connect to a distant member


@contextlib.contextmanager
def proxy(ports, delay=0.0):
    """An address whose connections go to each of these ports in turn."""
    turns = itertools.cycle(ports)

    class Connection(socketserver.BaseRequestHandler):
        def handle(self):
            time.sleep(delay)
            # Either side may reset the connection.
            with contextlib.suppress(ConnectionError), socket.create_connection(("127.0.0.1", next(turns))) as far:
                other = {far: self.request, self.request: far}
                while data := (source := select.select(list(other), [], [])[0][0]).recv(65536):
                    other[source].sendall(data)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Connection) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        yield f"127.0.0.1:{server.server_address[1]}"
        server.shutdown()


def check_clients(build, name, servers):
    ctl = Ctl(build / "lockstepctl", servers)
    expect(ctl("put", "greeting", name), 0, f"{name}: put")
    expect(ctl("get", "greeting"), 0, f"{name}: get", out=name)
    expect(ctl("messages", "post", name), 0, f"{name}: a post")
    expect(Ctl(build / "store_example", [])(",".join(servers)), 0, f"{name}: the C++ client")
    expect(ctl("--token", TOKEN, "members", "cancel"), 3, f"{name}: a request that followers redirect",
           err="no change is waiting")


def check_status(build, name, given, expected):
    answer = Ctl(build / "lockstepctl", given)("--json", "status")
    shown = [one["server"] if "status" in one else "unreachable" for one in answer.json().get("members", [])]
    check(sorted(shown) == sorted(expected), f"{name}: status shows every member", shown)


def leader_at(ctl):
    leaders = {one.get("status", {}).get("leader") for one in ctl("--json", "status").json().get("members", [])}
    return len(leaders) == 1 and leaders.pop()


def main(build, stack):
    def words(node):
        advertised = ",".join(f"{n}=http://{address}" for n, address in public.items())
        return ["--listen.api", public[node], "--advertise", advertised, "--messages.mode", "replicated"]
    folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
    cluster = Cluster(build / "lockstepd", folder, words=words)
    for listed in cluster.api.values():  # nothing ever answers here
        stack.enter_context(socket.create_server(("127.0.0.1", int(listed.split(":")[1]))))
    ports = dict(zip(cluster.api, (port for port in free_ports(6) if f":{port}/" not in cluster.members)))
    public = {node: f"127.0.0.1:{port}" for node, port in ports.items()}
    stack.enter_context(cluster)
    direct = Ctl(build / "lockstepctl", public.values())
    check(until(lambda: direct("list").code == 0 and direct("messages", "post", "a").code == 0), "the cluster serves")
    leader = until(lambda: leader_at(direct))
    near, far = (node for node in ports if node != leader)

    outside = [stack.enter_context(proxy([ports[n]], 0 if n == near else DISTANCE)) for n in (near, far, leader)]
    check_clients(build, "a distant leader", outside)
    check_status(build, "a distant leader", outside, outside)
    check_clients(build, "one follower", outside[:1])
    check_clients(build, "a load balancer", [stack.enter_context(proxy([ports[near], ports[far]]))])
    check_status(build, "one advertised address", [public[near]], public.values())
    cluster.kill(leader)
    expect(Ctl(build / "lockstepctl", outside)("--timeout", "20s", "put", "a", "b"), 0, "a write after a failover")
    return verdict()


if __name__ == "__main__":
    with contextlib.ExitStack() as resources:
        sys.exit(main(pathlib.Path(sys.argv[1]), resources))
