#!/usr/bin/env python3
"""interface_test.py BUILD_FOLDER: every name that a release offered still exists.

Each line of a kit's interface.txt, in tests/released/data, is a kind, a tab and a name. Interface has one method for
each kind. Names are looked up in the running programs where these can list them, and otherwise in the source tree.
"""

import contextlib
import functools
import importlib.util
import inspect
import json
import pathlib
import pydoc
import re
import shutil
import socket
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / folder)
                for folder in ("tests/cli", "tests/ctl", "tests/node", "clients/python", ".")]

import go_names  # noqa: E402
import headers  # noqa: E402
from cluster import Cluster, Ctl, environment, free_ports, until  # noqa: E402
from generic_node_test import running  # noqa: E402
from node_test import ask  # noqa: E402
from support import Checks  # noqa: E402

# Only a node with certificates has these metrics, so they are looked up in the source.
NEEDS_CERTIFICATES = ("lockstep_certificate_end_time_seconds", "lockstep_https_certificate_end_time_seconds")
NEEDS_PLOT_PACKAGES = ("lockstep plot ", "lockstep reproduce ", "lockstep saturate", "lockstep evaluate")
DEFAULTS = {"ansible": "deploy/ansible/roles/lockstep/defaults/main.yml", "helm": "deploy/kubernetes/chart/values.yaml"}
# Each check must be able to fail.
NEVER_RELEASED = {
    "agenda_http": "PUT /rooms", "choice": "lockstep lin --model jepsen", "cmake_target": "Lockstep::none",
    "command": "lockstepctl members none", "configuration": "raft", "exit_code": "lockstepd 3",
    "flag": "lockstep run --see", "header": "core/none.hpp", "http": "PUT /v1/status",
    "http_parameter": "GET /v1/log ttl", "metric": "lockstep_build_info counter",
    "metric_label": "lockstep_build_info peer", "python": "lockstep_client.Client.put(key) at 1",
    "go": "Node.ID string", "pip": "lockstep_machine.none", "package": "lockstep.fuzz(none)",
    "serve_http": "GET /none", "deploy": "terraform/modules/services variable names",
    "scenario_file": "scenarios/none.json", "scenario_key": "faults[].cut.none"}


@functools.cache
def source(path):
    return (ROOT / path).read_text(encoding="utf-8")


def has_word(text, word):
    return re.search(rf"(?<![\w.-]){re.escape(word)}(?![\w-]|\.\w)", text)


def keys_in(schema, node, path="", followed=()):
    """The paths of all keys below a node of the schema, such as faults[].cut.to."""
    if not isinstance(node, dict):
        return
    yield path.lstrip(".")
    is_shallow = path.count(".") < 8 and "[][][]" not in path  # definitions may contain themselves
    if (target := node.get("$ref")) and (target, path) not in followed and is_shallow:
        found = functools.reduce(lambda part, step: part[int(step) if step.isdigit() else step],
                                 target.split("/")[1:], schema)
        yield from keys_in(schema, found, path, (*followed, (target, path)))
    below = [(f"{path}.{key}", part) for key, part in node.get("properties", {}).items()]
    below += [(f"{path}.*", part)
              for part in (node.get("additionalProperties"), *node.get("patternProperties", {}).values())]
    below += [(f"{path}[]", node.get("items")), (path, node.get("then")), (path, node.get("else"))]
    below += [(path, part) for key in ("allOf", "anyOf", "oneOf") for part in node.get(key, [])]
    for place, part in below:
        yield from keys_in(schema, part, place, followed)


class Interface:
    def __init__(self, build, cluster, agenda, generic, folder, missing_in_go):
        self.build, self.cluster, self.agenda, self.generic = build, cluster, agenda, generic
        schema = json.loads(source("scenarios/scenario.schema.json"))
        self.keys = set(keys_in(schema, schema))
        self.calls = {f"{call['method']} {call['path']}" for call in ask(cluster.api[1], "GET", "/v1").json()["calls"]}
        self.metrics = ""
        self.missing_in_go = missing_in_go
        self.wheel = folder / "wheel"
        subprocess.run(["cmake", "--install", build, "--component", "wheel-python", "--prefix", self.wheel], check=True,
                       stdout=subprocess.DEVNULL)
        sys.path.append(str(self.wheel))

    def scrape(self):
        for place in (*self.cluster.api.values(), self.generic):
            self.metrics += ask(place, "GET", "/metrics").body.decode()

    @functools.cache
    def help(self, command):
        """Calls the program behind ./lockstep directly, so that nothing is built or installed."""
        program, *words = command.split()
        call = [self.build / program, *words]
        if program == "lockstep":
            if words in (["plot"], ["reproduce"], ["saturate"], ["evaluate"]):
                call = [sys.executable, "-B", "-m", "plots", *words]
            elif words[:1] in (["library"], ["mutants"]) or words == ["program", "score"]:
                script = "_".join(words) if words in (["mutants", "examples"], ["program", "score"]) else words[0]
                call = [sys.executable, "-B", ROOT / f"tools/{script}.py"]
            elif words == ["cluster"]:
                call = [sys.executable, "-B", ROOT / "tools/cluster_command.py"]
            elif words == ["wheel"]:
                call = [sys.executable, "-B", ROOT / "tools/packaging/release/build.py"]
            elif words in ([], ["test"], ["package"]) or (ROOT / "tools" / f"{'/'.join(words)}.py").exists():
                call = [ROOT / "lockstep", *words]
        done = subprocess.run([*call, "--help"], cwd=ROOT, env=environment(), capture_output=True, text=True)
        return done.stdout if done.returncode == 0 else ""

    def command(self, name):
        parent, _, word = name.rpartition(" ")
        if parent in ("lockstep", "lockstep test"):
            return has_word(self.help(parent), f"./{name}") or (parent == "lockstep" and name in self.help(name))
        if parent in ("lockstep library", "lockstep demo"):
            return re.search(rf"^{parent.split()[1]} {word} ", source("tools/subcommands.txt"), re.M)
        return name in self.help(name) or (parent and re.search(rf"^  {word}\s", self.help(parent), re.M))

    def flag(self, name):
        command, _, flag = name.rpartition(" ")
        return has_word(self.help(command), flag)

    def choice(self, name):
        command, flag, value = name.rsplit(" ", 2)
        return any(value in values.split(",") for values in re.findall(rf"{flag}\s+{{(.*?)}}", self.help(command)))

    def configuration(self, name):
        return self.flag(f"lockstepd --{name}")

    def exit_code(self, name):
        program, code = name.split()
        return re.search(rf"^  {code} ", self.help(program).partition("Exit codes:")[2], re.M)

    def http(self, name):
        return name in self.calls

    def http_parameter(self, name):
        method, path, parameter = name.split()
        table = source("node/api/routes.cpp")
        row = re.search(rf'{{"{method}",\s+"{re.escape(path)}",(.*?)(?={{"[A-Z]+",|\Z)', table, re.S)
        return row and any(parameter in names.split() for names in re.findall(r'"([a-z_ ]+)"', row[1]))

    def agenda_http(self, name):
        """Without credentials most calls are refused, but not as unknown."""
        answer = ask(self.agenda, *name.replace("*", "x").split())
        return answer.status >= 200 and not re.search(rb"no_such_(path|method)", answer.body)

    def metric(self, name):
        if name.startswith(NEEDS_CERTIFICATES):
            return any(name.split()[0] in source(file) for file in ROOT.glob("node/api/*.cpp"))
        return f"# TYPE {name}\n" in self.metrics

    def metric_label(self, name):
        metric, label = name.split()
        return re.search(rf"\n{metric}{{(.*,)?{label}=", self.metrics)

    def python(self, name):
        path, parameter, position, base = re.fullmatch(r"([\w.]+)(?:\((\w+)\)(?: at (\d+))?| is (\w+))?", name).groups()
        parent, _, member = path.rpartition(".")
        owner = pydoc.locate(parent)
        if not hasattr(owner, member):
            declared = (getattr(one, "__annotations__", {}) for one in getattr(owner, "__mro__", [owner]))
            return not (parameter or base) and any(member in names for names in declared)
        if base:
            return base in (one.__name__ for one in getattr(owner, member).__mro__)
        if not parameter:
            return True
        parameters = inspect.signature(getattr(owner, member)).parameters
        positional = [key for key, one in parameters.items() if key != "self" and one.kind <= one.POSITIONAL_OR_KEYWORD]
        return (int(position), parameter) in enumerate(positional) if position else parameter in parameters

    def pip(self, name):
        if name.startswith("distribution "):
            return f'\nname = "{name.split()[1].replace("_", "-")}"\n' in source("pyproject.toml")
        module = name.partition(".")[0]
        files = {f"{module}.py", f"{module}/__init__.py", name.replace(".", "/") + ".py"}
        is_packed = any((self.wheel / file).is_file() for file in files)
        return is_packed and (name == module or pydoc.locate(name) or self.python(name))

    def package(self, name):
        if not name.startswith("pytest "):
            return self.python(name)
        option = "--fixtures" if name.startswith("pytest fixture ") else "--help"
        return re.search(rf"^ *{name.split()[-1]}[ =]", self.pytest_output(option), re.M)

    @functools.cache
    def pytest_output(self, option):
        return subprocess.check_output([sys.executable, "-B", "-m", "pytest", "-p", "lockstep.pytest_plugin", option],
                                       cwd=self.wheel, text=True)

    def serve_http(self, name):
        return ask(self.generic, *name.split()).status == 200

    def go(self, name):
        return name not in self.missing_in_go

    def scenario_key(self, name):
        """The test scenario_schema keeps the schema equal to what the program accepts."""
        return name in self.keys

    def header(self, name):
        """The test released.projects compiles the headers from an installation."""
        return name in headers.SOURCES and all((ROOT / path).is_file() for path in headers.SOURCES[name])

    def scenario_file(self, name):
        return (ROOT / name).is_file()

    def deploy(self, name):
        part, _, key = name.partition(" ")
        if part == "service":
            return key in json.loads(source("deploy/services.json"))
        if part in DEFAULTS:
            return re.search(rf"^{key}:", source(DEFAULTS[part]), re.M)
        block, key = key.split()
        return any(f'{block} "{key}"' in source(file) for file in (ROOT / "deploy" / part).glob("*.tf"))

    def cmake_target(self, name):
        exported = re.findall(r"install\(TARGETS ([^)]*)EXPORT Lockstep", source("tools/packaging/install.cmake"))
        return name.replace("Lockstep::", "lockstep_") in " ".join(exported).split()


def full_cluster(build, folder, agenda, collector):
    """Two members that run every service."""
    (folder / "keys").mkdir()
    for node in (1, 2):
        for part in ("own", "shared"):
            (folder / f"{part}-{node}").mkdir()
        Ctl(build / "lockstepctl", [])("keygen", "--node", node, "--out", folder / f"own-{node}")
        shutil.copy(folder / f"own-{node}/node-{node}.pub", folder / "keys")
    return Cluster(build / "lockstepd", folder, size=2, words=lambda node: [
        "--election.quorum", "majority", "--election.profile", "lan", "--election.keys", str(folder / "keys"),
        "--election.secret", str(folder / f"own-{node}/node-{node}.secret"), "--messages.mode", "replicated",
        "--files.mode", "on", "--files.shared", str(folder / f"shared-{node}"), "--groups.count", "2",
        "--traces.collector", f"127.0.0.1:{collector.getsockname()[1]}",
        *(["--listen.agenda", agenda] if node == 1 else [])])


@contextlib.contextmanager
def generic_nodes(build, folder):
    """Starts two generic nodes, and gives the HTTP address of the first."""
    places = [f"127.0.0.1:{port}" for port in free_ports(4)]
    (folder / "generic.json").write_text(json.dumps({"format": 1, "title": "A store", "nodes": 2, "duration": "1 s",
                                                     "protocol": str(ROOT / "docs/examples/raft_store.py")}))
    command = [build / "lockstep-serve", "generic.json", f"--members={','.join(places[:2])}",
               f"--http-members={','.join(places[2:])}"]
    with running([*command, "--id=1", "--data=generic-1"], folder, "generic-1.log"), \
            running([*command, "--id=2", "--data=generic-2"], folder, "generic-2.log"):
        yield places[2]


def main():
    build, checks = pathlib.Path(sys.argv[1]).resolve(), Checks()
    lists = sorted(ROOT.glob("tests/released/data/*/interface.txt"))
    checks.that(lists, "there are lists of released names")
    names = sorted({tuple(line.split("\t")) for file in lists for line in source(file).splitlines()})
    can_plot = all(map(importlib.util.find_spec, ("matplotlib", "numpy", "pandas", "scipy")))
    names = [(kind, name) for kind, name in names if can_plot or not name.startswith(NEEDS_PLOT_PACKAGES)]
    has_pytest = importlib.util.find_spec("pytest")
    names = [(kind, name) for kind, name in names if has_pytest or not name.startswith("pytest ")]
    has_go = shutil.which("go")
    names = [(kind, name) for kind, name in names if has_go or kind != "go"]
    in_go = [name for kind, name in (*names, *NEVER_RELEASED.items()) if kind == "go"]
    missing_in_go = go_names.missing(in_go) if has_go else in_go
    agenda = f"127.0.0.1:{free_ports(1)[0]}"
    with tempfile.TemporaryDirectory(prefix="lockstep-") as folder, socket.create_server(("127.0.0.1", 0)) as sink, \
            full_cluster(build, pathlib.Path(folder), agenda, sink) as cluster, \
            generic_nodes(build, pathlib.Path(folder)) as generic:
        places = (*cluster.api.values(), generic)
        ready = until(lambda: all(ask(place, "GET", "/readyz").status == 200 for place in places))
        if not checks.that(ready, "the members are ready", cluster.log(1)):
            return checks.finish()
        ask(generic, "POST", "/v1/requests/get", '{"key": "k"}')  # for the metrics of requests
        interface = Interface(build, cluster, agenda, generic, pathlib.Path(folder), missing_in_go)

        def has_all_metrics():
            interface.scrape()
            return all(getattr(interface, kind)(name) for kind, name in names if kind.startswith("metric"))

        until(has_all_metrics)  # some appear only after an election or a ping; the missing ones are named below
        for kind, name in names:
            checks.that(getattr(interface, kind)(name), f"{kind} {name} was released and must still exist")
        for kind, name in NEVER_RELEASED.items():
            checks.that(not getattr(interface, kind)(name), f"{kind} {name} is reported as missing")
    if not (can_plot and has_go and has_pytest):
        print("skipped: names for plots, Go and pytest need packages; ./lockstep test released.interface installs them")
    return checks.finish() or (0 if can_plot and has_go and has_pytest else 77)


if __name__ == "__main__":
    sys.exit(main())
