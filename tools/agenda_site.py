"""An agenda on this machine, for its demonstration, its bench and its tests: members, coordinators, and callers."""

import contextlib
import http.client
import json
import os
import pathlib
import secrets
import subprocess
import typing

from bench_files import Trouble, free_ports, until

SHARDS = "=events_a_m,events/n=events_n_z,groups/=groups,users/=users"
PASSWORD = "lockstep"


class Answer(typing.NamedTuple):
    status: int  # 0: there was none
    headers: dict[str, str]
    body: bytes

    def json(self) -> typing.Any:
        return json.loads(self.body) if self.body.startswith(b"{") else {}


class Caller:
    """One connection, with one Authorization."""

    def __init__(self, place: str, authorization: str = "") -> None:
        self.place, self.authorization = place, authorization
        self.connection = http.client.HTTPConnection(place, timeout=60)

    def ask(self, method: str, path: str, body: object = None, **headers: str) -> Answer:
        """A text goes as it is, and anything else as JSON. If_Match is the header If-Match."""
        text = body if body is None or isinstance(body, (str, bytes)) else json.dumps(body)
        sent = {name.replace("_", "-"): value for name, value in headers.items()}
        try:
            self.connection.request(method, path, text.encode() if isinstance(text, str) else text,
                                    {"Authorization": self.authorization, **sent})
            answer = self.connection.getresponse()
            return Answer(answer.status, {name.lower(): value for name, value in answer.getheaders()}, answer.read())
        except (OSError, http.client.HTTPException) as error:
            self.connection.close()
            return Answer(0, {}, str(error).encode())

    def must(self, method: str, path: str, body: object = None) -> typing.Any:
        answer = self.ask(method, path, body)
        if not 200 <= answer.status < 300:
            raise Trouble(f"{method} {path}: {answer.status} {answer.body[:300].decode(errors='replace')}")
        return answer.json()


class Site:
    """Members from 1, and behind them coordinators, which serve the agenda; without any the first member does."""

    def __init__(self, build: pathlib.Path, folder: pathlib.Path, members: int = 3, coordinators: int = 1,
                 flags: typing.Sequence[str] = (), port: int = 0) -> None:
        self.build, self.folder, self.members, self.flags = build, folder, members, list(flags)
        self.nodes = range(1, members + coordinators + 1)
        free = iter(f"127.0.0.1:{one}" for one in free_ports(3 * len(self.nodes)))
        self.peer, self.api = ({node: next(free) for node in self.nodes} for _ in range(2))
        self.agenda = {node: next(free) for node in self.nodes[members:] or [1]}
        if port:
            self.agenda[min(self.agenda)] = f"127.0.0.1:{port}"
        self.place = self.agenda[min(self.agenda)]
        self.token = secrets.token_hex(16)
        self.admin = Caller(self.place, f"Bearer {self.token}")
        self.processes: dict[int, subprocess.Popen[bytes]] = {}

    def start(self, node: int, *flags: str) -> None:
        places = {one: f"{self.peer[one]}/{self.api[one]}" for one in self.nodes}
        words = ["--coordinator", "--join", self.api[1], "--join_as", places[node]]
        if node <= self.members:
            words = ["--id", str(node), "--data", str(self.folder / f"data-{node}"), "--groups.shards", SHARDS,
                     "--members", ",".join(f"{one}={places[one]}" for one in self.nodes[:self.members])]
        if node in self.agenda:
            words += ["--listen.agenda", self.agenda[node]]
        environment = {name: value for name, value in os.environ.items() if not name.startswith("LOCKSTEP_")}
        with open(self.folder / f"log-{node}", "ab") as log:
            self.processes[node] = subprocess.Popen(
                [str(self.build / "lockstepd"), *words, *self.flags, *flags], stdin=subprocess.DEVNULL, stdout=log,
                stderr=log, env={**environment, "LOCKSTEP_ADMIN_TOKEN": self.token, "TMPDIR": str(self.folder)})

    def wait_for(self, node: int) -> None:
        place, path = (self.agenda[node], "/health") if node in self.agenda else (self.api[node], "/v1/kv?count")

        def is_ready() -> bool:
            if self.processes[node].poll() is not None:
                said = (self.folder / f"log-{node}").read_text(encoding="utf-8", errors="replace")
                raise Trouble(f"node {node} has ended: {said[-400:]}")
            return Caller(place).ask("GET", path).status in (200, 307)

        until(f"node {node} answers", is_ready)

    def kill(self, node: int) -> None:
        process = self.processes.pop(node)
        process.kill()
        process.wait()

    def enrol(self, name: str, **more: str) -> Caller:
        self.admin.must("POST", "/users", {"name": name, "password": PASSWORD, **more})
        session = self.admin.must("POST", "/sessions", {"name": name, "password": PASSWORD})
        return Caller(self.place, f"Bearer {session['token']}")

    def __enter__(self) -> "Site":
        with contextlib.ExitStack() as unless_started:
            unless_started.callback(self.__exit__)
            for node in self.nodes:
                self.start(node)
                if node >= self.members:
                    self.wait_for(node)
            unless_started.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        for node in list(self.processes):
            self.kill(node)
