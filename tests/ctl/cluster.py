"""Three lockstepd on free loopback ports, and lockstepctl to ask them.

Nothing here waits without a deadline, and every process is ended by its id.
"""

import contextlib
import errno
import http.server
import json
import os
import re
import resource
import signal
import socket
import subprocess
import threading
import time

LIMIT_SECONDS = 30
TOKEN = "secret-of-a-test"
# Tests and nodes share few cores: a node that waits for one is not to be taken for dead.
PATIENCE = ["--raft.election_timeout", "600..1200 ms"]
# Tests of the API and of clients run twice: as NAME, and as NAME.sharded with TEST_CLUSTER=sharded in the environment.
SHARDED = os.environ.get("TEST_CLUSTER") == "sharded"
# The borders lie between the keys that those tests use together.
SHARDS = "=a,app/b=b,b=a,l/060=b,locks/=c,many/=b,s=a,t/b=b,w/b=c,x=a"


def free_ports(count, host="127.0.0.1"):
    """Ports that nobody listens on; an IPv6 address may have its brackets.

    The ports stay bound until this process ends, so that the kernel does not give one to another test while its node
    is down. A server that sets SO_REUSEADDR can listen on them."""
    family, kind, _, _, place = socket.getaddrinfo(host.strip("[]"), 0, type=socket.SOCK_STREAM)[0]
    ports = []
    for _ in range(count):
        reservation = socket.socket(family, kind)
        reservation.bind(place)
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        ports.append(reservation.getsockname()[1])
        reservation.detach()
    return ports


def reserve_port(port):
    """Reserves a given loopback port as free_ports() does. Returns False if the port is in use or reserved."""
    with socket.socket() as reservation:
        try:
            reservation.bind(("127.0.0.1", port))
        except OSError as error:
            if error.errno != errno.EADDRINUSE:
                raise
            return False
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reservation.detach()
    return True


def until(holds, seconds=LIMIT_SECONDS):
    """The first true value of holds(), or its last one when the time is over."""
    end = time.monotonic() + seconds
    while True:
        value = holds()
        if value or time.monotonic() > end:
            return value
        time.sleep(0.02)


class Answer:
    def __init__(self, code, out, err):
        self.code, self.raw = code, out
        self.out, self.err = out.decode("utf-8", "replace"), err.decode("utf-8", "replace")

    def json(self):
        try:
            return json.loads(self.out)
        except ValueError:
            return {}

    def __str__(self):
        return f"exit {self.code}, stdout {self.out[:300]!r}, stderr {self.err[:300]!r}"


def environment(more=None):
    """This one without what an operator may have set; a value of None takes a name away.

    LOCKSTEP_KEEP_AWAKE stays, because virtual_time/run.py sets it."""
    clean = {k: v for k, v in os.environ.items() if not k.startswith("LOCKSTEP_") or k == "LOCKSTEP_KEEP_AWAKE"}
    clean.update(more or {})
    return {k: v for k, v in clean.items() if v is not None}


class Ctl:
    def __init__(self, program, servers):
        self.program, self.servers = str(program), ",".join(servers)

    def start(self, *words, env=None, stdout=None):
        return subprocess.Popen([self.program, *map(str, words)],
                                env=environment({"LOCKSTEP_SERVERS": self.servers, **(env or {})}),
                                stdin=subprocess.PIPE, stdout=stdout or subprocess.PIPE,
                                stderr=subprocess.PIPE)

    def __call__(self, *words, stdin=b"", env=None, stdout=None):
        with contextlib.ExitStack() as stack:
            file = stack.enter_context(open(stdout, "wb")) if stdout else None
            process = self.start(*words, env=env, stdout=file)
        try:
            out, err = process.communicate(stdin, timeout=LIMIT_SECONDS)
        except subprocess.TimeoutExpired:
            process.kill()
            out, err = process.communicate()
            err += b"\nno end within the limit"
        return Answer(process.returncode, out or b"", err)


class Cluster:
    """`words(node)` are further words of that node's command line; `files` its limits of open files, soft and hard.

    `sharded` gives the founding members three Raft groups.
    """

    def __init__(self, program, folder, size=3, host="127.0.0.1", words=lambda node: [], files=None, sharded=SHARDED):
        self.program, self.folder, self.words = str(program), folder, words
        self.prepare = files and (lambda: resource.setrlimit(resource.RLIMIT_NOFILE, files))
        ports = free_ports(2 * size, host)
        self.api = {i + 1: f"{host}:{ports[2 * i]}" for i in range(size)}
        self.peer = {i + 1: f"{host}:{ports[2 * i + 1]}" for i in range(size)}
        self.members = ",".join(f"{i}={self.peer[i]}/{self.api[i]}" for i in self.api)
        self.groups = ["--groups.shards", SHARDS] if sharded else []
        self.processes = {}
        self.joins = {}  # of a node that was added: its words in place of --members

    def data(self, node):
        return self.folder / f"data-{node}"

    def start(self, node, *flags):
        with open(self.folder / f"log-{node}", "ab") as log:
            self.processes[node] = subprocess.Popen(
                [self.program, "--id", str(node), *self.joins.get(node, ["--members", self.members, *self.groups]),
                 "--data", str(self.data(node)), "--admin.token", TOKEN, "--enable_faults", *PATIENCE,
                 *self.words(node), *flags],
                env=environment(), stdin=subprocess.DEVNULL, stdout=log, stderr=log, preexec_fn=self.prepare)

    def place(self, node):
        """Fresh addresses for it, as ID=PEER/API."""
        self.peer[node], self.api[node] = (f"127.0.0.1:{port}" for port in free_ports(2))
        return f"{node}={self.peer[node]}/{self.api[node]}"

    def join(self, said):
        """Starts the members as lockstepctl members add told."""
        for node, words in re.findall(r"lockstepd --id (\d+) (.*) --data FOLDER", said.out):
            self.joins[int(node)] = words.split()
            self.start(int(node))

    def log(self, node):
        return (self.folder / f"log-{node}").read_text(errors="replace")

    def kill(self, node):
        process = self.processes.pop(node)
        process.kill()
        process.wait()

    def __enter__(self):
        for node in self.api:
            self.start(node)
        return self

    def __exit__(self, *_):
        for process in self.processes.values():
            process.send_signal(signal.SIGKILL)
            process.wait()


class FakeServers:
    """Each answers every GET with the bytes it was given."""

    def __init__(self, bodies):
        self.servers = []
        for body in bodies:
            self.servers.append(http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler(body)))

    def places(self):
        return [f"127.0.0.1:{server.server_port}" for server in self.servers]

    def __enter__(self):
        for server in self.servers:
            threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_):
        for server in self.servers:
            server.shutdown()
            server.server_close()


def handler(body):
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            text = body(self.server.server_port) if callable(body) else body
            self.send_response(200)
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text)

        def log_message(self, *_):
            pass

    return Handler
