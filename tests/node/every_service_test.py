#!/usr/bin/env python3
"""Runs each action of an operator against each of the five systems: every_service_test.py BUILD_FOLDER.

A system passes if it still shows every write that it acknowledged, and accepts a new one. An action that does not apply
to a system needs a sentence of the manual that says why.
"""

import json
import pathlib
import re
import shutil
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import SHARDED, TOKEN, Ctl, free_ports, until  # noqa: E402
from guests_test import Full  # noqa: E402
from members_test import BEARER, founded, run_all, stop  # noqa: E402
from node_test import ask, check  # noqa: E402

REFERENCE = pathlib.Path(__file__).resolve().parents[2] / "docs/reference"
MANUAL = " ".join(word for page in ("health.md", "backups.md") for word in (REFERENCE / page).read_text().split())
NO_SETTINGS = "The store, the calendar and file sharing have no such settings."
NO_READER = "Only the store and the message log have readers that resume on another member."


class Store:
    exempt = {"settings": NO_SETTINGS}
    watch = ["watch", "--prefix", "w/"]

    def write(self, cluster, node, name):
        return ask(cluster.api[node], "PUT", f"/v1/kv/w/{name}?forward=1", name).status == 200

    def shows(self, cluster, node, name):
        return ask(cluster.api[node], "GET", f"/v1/kv/w/{name}?forward=1").body == name.encode()


class Calendar:
    exempt = {"settings": NO_SETTINGS, "reader": NO_READER}

    def write(self, cluster, node, name):
        answer = ask(cluster.agenda[node], "POST", "/rooms", json.dumps({"name": name, "title": name}), BEARER)
        return answer.status == 201 or answer.json().get("why") == "name_taken"

    def shows(self, cluster, node, name):
        account = json.dumps({"name": "ana", "password": "a long password"})
        if not cluster.session:
            ask(cluster.agenda[node], "POST", "/users", account, BEARER)
            cluster.session = ask(cluster.agenda[node], "POST", "/sessions", account).json().get("token")
        rooms = ask(cluster.agenda[node], "GET", "/rooms", None, {"Authorization": f"Bearer {cluster.session}"})
        return rooms.status == 200 and f'"{name}"'.encode() in rooms.body


class Election:
    exempt = {"reader": NO_READER}
    other_settings = ["--election.id_weight", "7"], "election"

    def write(self, cluster, _, name):
        return any(ask(cluster.api[n], "POST", f"/v1/guarded/{name}", name).status == 200 for n in cluster.processes)

    def shows(self, cluster, node, name):
        return ask(cluster.api[node], "GET", f"/v1/guarded/{name}").body == name.encode()


class MessageLog:
    exempt = {}
    other_settings = ["--messages.mode", "multicast"], "message log"
    watch = ["messages", "watch"]

    def __init__(self):
        self.numbers = {}

    def write(self, cluster, node, name):
        return cluster.post(node, self.numbers.setdefault(name, len(self.numbers) + 1), name)

    def shows(self, cluster, node, name):
        return [text for _, _, text in cluster.messages(node)].count(name) == 1


class Files:
    """A file belongs to a member, so it is given to each member that the actions leave alone."""

    exempt = {"backup": "It omits shared files", "settings": NO_SETTINGS, "reader": NO_READER}

    def write(self, cluster, _, name):
        owners = cluster.processes.keys() & {1, 2}
        for node in owners:
            (cluster.data(node) / "files/shared" / name).write_text(name)
        return all(ask(cluster.api[node], "POST", "/v1/files/index", None, BEARER).status == 200 for node in owners)

    def shows(self, cluster, node, name):
        return bool(ask(cluster.api[node], "GET", f"/v1/search?name={name}").json().get("sources"))


class Members(Full):
    """A cluster that runs every system. The calendar needs a sharded one."""

    def __init__(self, program, ctl_program, folder, size=3):
        folder.mkdir(exist_ok=True)
        super().__init__(program, ctl_program, folder, size=size)
        self.agenda, self.session, self.is_alone = {}, None, size == 1

    def words_of(self, node):
        self.agenda.setdefault(node, f"127.0.0.1:{free_ports(1)[0]}")
        calendar = ["--listen.agenda", self.agenda[node], "--agenda.hash_cost", "10"] if SHARDED else []
        alone = ["--groups.replicas", "1"] if SHARDED and self.is_alone else []
        return [*super().words_of(node), *calendar, *alone]

    def health(self):
        return ask(self.api[min(self.processes)], "GET", "/v1/cluster/status").json()

    def await_health(self, when):
        check(until(lambda: self.health().get("healthy")), f"the cluster is healthy {when}", self.health())

    def empty(self, node):
        shutil.rmtree(self.data(node))
        self.start(node)


class Clients:
    """Remembers what the systems have acknowledged during one action."""

    def __init__(self, action):
        self.action, self.names, self.systems = action, [], []
        for system in (Store(), Election(), MessageLog(), Files(), *[Calendar()] * SHARDED):
            if action in system.exempt:
                check(system.exempt[action] in MANUAL, f"the manual says why {self.cell(system)} is not tested")
            else:
                self.systems.append(system)

    def cell(self, system):
        return f"{self.action} of {type(system).__name__}"

    def write(self, cluster):
        name = f"write-{len(self.names) + 1}"
        for system in self.systems:
            check(until(lambda one=system: one.write(cluster, min(cluster.processes), name)),
                  f"{self.cell(system)}: {name} is acknowledged")
        self.names.append(name)

    def judge(self, cluster):
        self.write(cluster)
        for system in self.systems:
            def missing(one=system):
                return [(n, name) for n in cluster.processes for name in self.names if not one.shows(cluster, n, name)]
            check(until(lambda: not missing()), f"{self.cell(system)}: every member shows every write", missing())


def action(name):
    """Runs the function on a healthy cluster of three members, in which each system has acknowledged a write."""
    def wrap(function):
        def trial(program, ctl_program, folder):
            clients = Clients(name)
            with Members(program, ctl_program, folder) as cluster:
                founded(cluster)
                cluster.await_health("at first")
                clients.write(cluster)
                function(cluster, clients)
        return trial
    return wrap


@action("backup")
def check_backup_and_restore(cluster, clients):
    """Each member is asked for a backup as soon as it is back, and has then missed the latest writes."""
    written = {}
    for node in (1, 2, 3):
        cluster.kill(node)
        clients.write(cluster)
        cluster.start(node)
        backup = Ctl(cluster.ctl_program, [cluster.api[node]])
        words = ("backup", cluster.folder / f"backup-{node}", "--at", node, "--token", TOKEN, "--timeout", "20s")
        check(until(lambda command=backup, given=words: command(*given).code == 0), f"a backup of member {node}")
        written[node] = list(clients.names)
    for node in (1, 2, 3):
        cluster.kill(node)
    for node, names in written.items():
        new = Members(cluster.program, cluster.ctl_program, cluster.folder / f"restored-{node}", size=1)
        said = new.ctl("restore", cluster.folder / f"backup-{node}", "--data", new.data(1))
        check(said.code == 0, "a restore", said)
        clients.names = names
        with new:
            clients.judge(new)


@action("recovery")
def check_recovery(cluster, clients):
    """The survivor that is named first lacks the latest writes."""
    cluster.kill(2)
    clients.write(cluster)
    for node in (1, 3):
        cluster.kill(node)
    said = cluster.ctl("recover", "--from", cluster.data(2), "--from", cluster.data(1), "--yes")
    check(said.code == 0, "a recovery", said)
    node = int(re.search(r"Member (\d) is now", said.out)[1])
    cluster.session, cluster.is_alone = None, True
    cluster.start(node)
    clients.judge(cluster)


@action("replacement")
def check_replacement(cluster, clients):
    cluster.kill(3)
    clients.write(cluster)
    cluster.make_key(4)
    cluster.join(cluster.ctl("members", "replace", 3, cluster.place(4)))
    cluster.become([1, 2, 4])
    cluster.await_health("after a replacement")
    clients.judge(cluster)


@action("damage")
def check_damaged_directory(cluster, clients):
    cluster.kill(3)
    segment = max(path for path in cluster.data(3).glob("segment-????????") if any(path.read_bytes()[:64]))
    content = bytearray(segment.read_bytes())
    content[len(content.rstrip(b"\0")) - 2] ^= 0x10
    segment.write_bytes(content)
    cluster.start(3)
    check(cluster.processes.pop(3).wait(30) == 76, "a member with a damaged last record exits", cluster.log(3)[-400:])
    clients.judge(cluster)
    cluster.empty(3)
    cluster.await_health("after the damaged directory was emptied")
    clients.judge(cluster)


def lose_tail(folder, text):
    """Zeroes the log from the first record that has the text, as a disk does that acknowledges a sync too early."""
    segment, = (path for path in folder.glob("segment-????????") if text in path.read_bytes())
    content = segment.read_bytes()
    start, found = 0, content.index(text)
    while (end := start + 8 + int.from_bytes(content[start:start + 4], "little")) <= found:
        start = end
    segment.write_bytes(content[:start].ljust(len(content), b"\0"))


@action("lost tail")
def check_lost_tail(cluster, clients):
    """The leader of the message log has stamped the message that it loses."""
    node = until(lambda: ask(cluster.api[1], "GET", "/v1/lamport").json().get("leader"))
    log, name = next(one for one in clients.systems if isinstance(one, MessageLog)), "the last message"
    check(until(lambda: log.write(cluster, node, name)), "the last message is acknowledged")
    check(until(lambda: all(log.shows(cluster, n, name) for n in cluster.processes)), "and all members have it")
    cluster.kill(node)
    lose_tail(cluster.data(node), name.encode())
    cluster.start(node)
    clients.judge(cluster)
    check(until(lambda: all(log.shows(cluster, n, name) for n in cluster.processes)), "the lost message is back")
    check("copied the lost messages back" in cluster.log(node), "the member says so", cluster.log(node)[-600:])
    cluster.await_health("after the member has copied its records back")


@action("outdated copy")
def check_outdated_directory(cluster, clients):
    stop(cluster, 3)
    shutil.copytree(cluster.data(3), cluster.folder / "copy")
    cluster.start(3)
    cluster.await_health("after a restart")
    clients.judge(cluster)
    stop(cluster, 3)
    shutil.rmtree(cluster.data(3))
    shutil.copytree(cluster.folder / "copy", cluster.data(3))
    cluster.start(3)
    check(until(lambda: "node 3 runs on an older copy" in cluster.log(3)), "the copy is refused", cluster.log(3)[-400:])
    check(cluster.health().get("healthy") is False, "and the cluster is not healthy", cluster.health())
    cluster.kill(3)
    clients.judge(cluster)
    cluster.empty(3)
    cluster.await_health("after the outdated directory was emptied")
    clients.judge(cluster)


@action("settings")
def check_other_settings(cluster, clients):
    for system in clients.systems:
        flags, title = system.other_settings
        stop(cluster, 3)
        cluster.start(3, *flags)

        def is_named(service=title):
            return any(service in text and re.search(r"member 3 (differs|has another)", text)
                       for text in cluster.health().get("problems", []))
        check(until(is_named), f"{clients.cell(system)}: the health names the member", cluster.health())
        check(cluster.health().get("healthy") is False, "and the cluster is not healthy", cluster.health())
        stop(cluster, 3)
        cluster.start(3)
        cluster.await_health("with the same settings")
    clients.judge(cluster)


@action("reader")
def check_following_reader(cluster, clients):
    """Whichever member a reader uses, that member fails."""
    outputs = {system: cluster.folder / type(system).__name__ for system in clients.systems}
    readers = []
    for system, path in outputs.items():
        with open(path, "wb") as file:
            readers.append(Ctl(cluster.ctl_program, cluster.api.values()).start(*system.watch, stdout=file))

    def printed(system):
        return [line.split()[-1] for line in outputs[system].read_text().splitlines()]
    try:
        check(until(lambda: clients.write(cluster) or all(map(printed, outputs))), "the readers begin")
        for node in (1, 2, 3):
            cluster.kill(node)
            clients.write(cluster)
            cluster.start(node)
            cluster.await_health("after a restart")
        for system in outputs:
            expected = clients.names[clients.names.index(printed(system)[0]):]
            check(until(lambda one=system, names=expected: list(dict.fromkeys(printed(one))) == names),
                  f"{clients.cell(system)}: the reader prints every write, in order", printed(system))
    finally:
        for reader in readers:
            reader.kill()
            reader.communicate()


if __name__ == "__main__":
    sys.exit(run_all(check_backup_and_restore, check_recovery, check_replacement, check_damaged_directory,
                     check_lost_tail, check_outdated_directory, check_other_settings, check_following_reader))
