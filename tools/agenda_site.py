"""An agenda on this machine, for its demonstration, its bench and its tests: members and coordinators."""

import pathlib
import typing

from bench.cluster import Caller, Cluster

SHARDS = "=events_a_m,events/n=events_n_z,groups/=groups,users/=users"
PASSWORD = "lockstep"


class Site(Cluster):
    """Members from 1, and behind them coordinators, which serve the agenda; without any the first member does."""

    def __init__(self, build: pathlib.Path, folder: pathlib.Path, members: int = 3, coordinators: int = 1,
                 flags: typing.Sequence[str] = (), port: int = 0) -> None:
        super().__init__(folder, members + coordinators, flags, build)
        self.members = members
        self.agenda = {node: next(self.unused_addresses) for node in self.nodes[members:] or [1]}
        if port:
            self.agenda[min(self.agenda)] = f"127.0.0.1:{port}"
        self.place = self.agenda[min(self.agenda)]
        self.admin = Caller(self.place, f"Bearer {self.token}")

    def node_flags(self, node: int) -> list[str]:
        listen = ["--listen.agenda", self.agenda[node]] if node in self.agenda else []
        if node <= self.members:
            return [*super().node_flags(node), "--groups.shards", SHARDS, *listen]
        return ["--coordinator", "--join", self.api[1], "--join_as", f"{self.peer[node]}/{self.api[node]}", *listen]

    def is_ready(self, node: int) -> bool:
        place, path = (self.agenda[node], "/health") if node in self.agenda else (self.api[node], "/v1/kv?count")
        return Caller(place).ask("GET", path).status in (200, 307)

    def enrol(self, name: str, **more: str) -> Caller:
        self.admin.must("POST", "/users", {"name": name, "password": PASSWORD, **more})
        session = self.admin.must("POST", "/sessions", {"name": name, "password": PASSWORD})
        return Caller(self.place, f"Bearer {session['token']}")

    def start_all(self) -> None:
        for node in self.nodes:
            self.start(node)
            if node >= self.members:
                self.wait_for(node)

    def stop(self, node: int) -> None:
        self.kill(node)
