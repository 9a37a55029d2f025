"""Generic nodes (lockstep-serve) that run a user's protocol."""

import json
import os
import re
import shlex
import subprocess
import typing
from pathlib import Path

from bench.cluster import Caller
from cluster_folder import Folder
from cluster_foreground import SavedCluster
from cluster_programs import find_programs
from steps import Failed

MOST_NODES = 50
MOST_EXAMPLES = 6


class Subject:
    """The scenario to serve, and the program that contains its protocol."""

    def __init__(self, file: Path, settings: list[str], scratch: Path) -> None:
        if not file.exists():
            raise Failed(f"there is no file {file}; name a protocol, a scenario, or the folder of a project", 66)
        self.scenario = scenario_of_project(file) if file.is_dir() else file
        self.settings = list(settings)
        self.is_bare = self.scenario.suffix.lower() != ".json"
        own_server = None if self.is_bare else server_of_project(self.scenario.parent)
        self.server = own_server or find_programs("lockstep-serve")[0]
        if self.is_bare:
            self.scenario = scratch / "scenario.json"
            self.scenario.write_text(json.dumps({"format": 1, "title": "A cluster", "protocol": str(file.absolute())}))
        self.facts = self.describe()
        if self.is_bare and not any(setting.startswith(("nodes", "kinds")) for setting in settings):
            usual = max(self.facts["nodes"], self.facts["min_nodes"], 4 * self.facts["needs_keys"])
            if (nodes := min(usual, self.facts["max_nodes"])) != self.facts["nodes"]:
                self.settings.append(f"nodes={nodes}")
                self.facts = self.describe()
        if self.facts["nodes"] > MOST_NODES:
            raise Failed(f"{file} has {self.facts['nodes']} nodes, but one machine runs at most {MOST_NODES}; "
                         "add --set nodes=N", 64)

    def describe(self) -> typing.Any:
        done = subprocess.run([self.server, "--describe", self.scenario.absolute(), *self.settings],
                              stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace", check=False)
        if done.returncode == 64:  # only a program that lacks --describe reads these words as a command line
            raise Failed(f"{self.server} was built with an older Lockstep; build the project again")
        if done.returncode != 0:
            # The user has not written the scenario of a bare protocol, so a place in it would not help.
            place = rf"({re.escape(str(self.scenario))}[:\d]*: (protocol: )?)?" if self.is_bare else ""
            raise Failed(re.sub(f"(?m)^lockstep-serve: {place}", "", done.stderr.strip()), 65)
        return json.loads(done.stdout)


def scenario_of_project(folder: Path) -> Path:
    if not (folder / "first.json").is_file():
        raise Failed(f"the folder {folder} has no first.json; name a scenario file or a protocol", 66)
    return folder / "first.json"


def server_of_project(folder: Path) -> Path | None:
    """The node of the C++ project that contains the folder, if there is one."""
    for project in (folder.resolve(), *folder.resolve().parents):
        lists = project / "CMakeLists.txt"
        if not lists.is_file() or b"find_package(Lockstep" not in lists.read_bytes():
            continue
        if not (project / "build/lockstep-serve").is_file():
            raise Failed(f"the project {project} has no build/lockstep-serve; in that folder, run: "
                         "cmake -S . -B build && cmake --build build -j", 66)
        return project / "build/lockstep-serve"
    return None


class GenericNodes(SavedCluster):
    def __init__(self, path: Path | None, subject: Subject) -> None:
        self.subject, facts = subject, subject.facts
        if facts["needs_keys"]:
            self.control, = find_programs("lockstepctl")
        name = Path(facts["protocol"]).stem
        path = path or Path(f"results/cluster-{name}")
        self.home = Folder(path, f"{name} on {facts['nodes']} node{'s' * (facts['nodes'] > 1)}")
        self.program = subject.server.name
        super().__init__(path, facts["nodes"], [f"--set={one}" for one in subject.settings], subject.server.parent)

    def node_flags(self, node: int) -> list[str]:
        flags = [str(self.subject.scenario.absolute()), "--id", str(node), "--data", str(self.data(node)),
                 "--members", ",".join(self.peer.values()), "--http-members", ",".join(self.api.values())]
        if self.subject.facts["needs_keys"]:
            secret, public = self.keys_of(node)
            flags += ["--secret-key", secret, "--public-keys", public]
        return flags

    def process_options(self) -> dict[str, typing.Any]:
        return super().process_options() | {"env": os.environ}  # LOCKSTEP_PYTHON names the protocol's interpreter

    def is_ready(self, node: int) -> bool:
        return Caller(self.api[node]).ask("GET", "/readyz").status == 200

    def prepare(self) -> None:
        if self.subject.facts["needs_keys"]:
            self.make_keys()

    def variables(self) -> dict[str, str]:
        return {f"NODE_{node}": f"http://{address}" for node, address in self.api.items()}

    def example(self, request: typing.Any) -> str:
        """Only a service is known to reply. The retries cover an election, and end before the node's timeout."""
        url = f"http://{self.api[request['node']]}/v1/requests/{request['name']}"
        words = ["-fsSL", "--retry", "9", "--retry-max-time", "9"] if request["replies"] else ["-fsS"]
        return shlex.join(["curl", *words, "-d", json.dumps(request["example"]),
                           url if request["replies"] else f"{url}?wait=false"])

    def instructions(self, command: str) -> str:
        requests = sorted((one for one in self.subject.facts["requests"] if one["example"] is not None),
                          key=lambda one: (not one["replies"], one["name"] != "put", not one["reads"]))
        tries = [(one["name"], self.example(one)) for one in requests[:MOST_EXAMPLES]]
        tries += [("role", f"curl -fsS http://{self.api[1]}/readyz"), ("calls", f"curl -fsS http://{self.api[1]}/v1"),
                  ("log", shlex.join(["tail", str(self.folder / "log-1")]))]
        width = max(len(name) for name, _ in tries)
        return "\n".join([*(f"Node {node}  http://{address}/v1" for node, address in self.api.items()),
                          "", "Try it in another terminal:", *(f"  {name:<{width}}  {line}" for name, line in tries)])
