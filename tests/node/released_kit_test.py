#!/usr/bin/env python3
"""The data of releases from 18bf908 on opens whole: released_kit_test.py BUILD_FOLDER.

The kits lie in tests/released/data, and their README describes them. Each has a cluster that
requires tokens, a sharded cluster with an agenda, backups of both, and results of the simulator. The clusters start
with this version on all members, and again with the released program on one. The logs name the members' ports, so the
ports are fixed. released_test.py opens the older kit, which has another layout.
"""

import base64
import contextlib
import csv
import functools
import hashlib
import importlib.util
import json
import os
import pathlib
import subprocess
import sys
import tarfile
import tempfile
import urllib.parse

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import Ctl, environment, free_ports, until  # noqa: E402
from node_test import ask, check, report  # noqa: E402
from released_programs import can_run  # noqa: E402
from streams import Events  # noqa: E402

RELEASED = pathlib.Path(__file__).resolve().parents[3] / "shared" / "released"  # the programs
DATA = pathlib.Path(__file__).resolve().parents[1] / "released" / "data"
SKIPPED = 77
# A kit leaves out the clusters whose formats did not change. Those of this one then stand for them.
LAST_COMPLETE = DATA / "d64806e"
# Guarded values are served only by a member that runs an election.
ELECTION = ["--election.quorum", "majority", "--election.profile", "lan", "--election.keys", "../store/keys",
            "--election.secret", "../store/k1/node-1.secret"]


def bytes_of(item, field):
    return item[field].encode() if field in item else base64.b64decode(item[f"{field}_base64"])


def includes(found, expected):
    """Whether `found` has all that `expected` has. A later version may add fields to an object."""
    if isinstance(expected, dict):
        return isinstance(found, dict) and all(key in found and includes(found[key], expected[key]) for key in expected)
    if isinstance(expected, list):
        return isinstance(found, list) and len(found) == len(expected) and all(map(includes, found, expected))
    return found == expected


class Members:
    """Running members in one folder: `commands` and `api` are by member."""

    def __init__(self, folder, commands, api, token, probe="/readyz"):
        self.folder, self.commands, self.api, self.token, self.probe = folder, commands, api, token, probe
        self.processes = []

    def __enter__(self):
        for n, command in self.commands.items():
            with open(self.folder / f"log-{n}", "ab") as log:
                self.processes.append(subprocess.Popen(command, cwd=self.folder, env=environment(),
                                                       stdin=subprocess.DEVNULL, stdout=log, stderr=log))
        ready = until(lambda: all(self.ask("GET", self.probe, node=n).status == 200 for n in self.api))
        logs = {n: (self.folder / f"log-{n}").read_text(errors="replace")[-500:] for n in self.api}
        check(ready, f"{self.folder.name}: all members are ready", logs)
        return self

    def __exit__(self, *_):
        for process in self.processes:
            process.terminate()
        for process in self.processes:
            process.wait(20)

    def ask(self, method, target, body=None, node=None, token=None, **headers):
        headers = {name.replace("_", "-"): value for name, value in headers.items()}
        place = self.api[node or max(self.api)]
        return ask(place, method, target, body, {"Authorization": f"Bearer {token or self.token}", **headers})

    def key(self, method, key, body=None, **more):
        return self.ask(method, f"/v1/kv/{urllib.parse.quote(key, safe='')}?forward=1", body, **more)

    def shows(self, target, expected, node=None):
        def answer():
            return self.ask("GET", target, node=node)
        holds = until(lambda: includes(answer().json(), expected))
        check(holds, f"{self.folder.name}: {target} is as released", answer())


def released_members(folder, expected, programs):
    """The members of a kit's folder. The first one runs programs[0], and the others programs[1]."""
    config = json.loads((folder / "n1.json").read_text())
    first_port = int(config["members"][0]["api"].rpartition(":")[2])
    commands = {n: [programs[n != 1], "--config", f"n{n}.json"] for n in expected["members"]}
    api = {n: f"127.0.0.1:{first_port + n - 1}" for n in expected["members"]}
    return Members(folder, commands, api, config["admin"]["token"])


def check_keys(members, keys):
    def differs(item):
        reply = members.key("GET", bytes_of(item, "key"))
        etag = reply.headers.get("ETag", "").strip('"')
        return reply.status != 200 or reply.body != bytes_of(item, "value") or item.get("etag", etag) != etag
    different = [bytes_of(item, "key") for item in keys if differs(item)]
    check(keys and not different, f"{members.folder.name}: all {len(keys)} keys are as released", different[:5])


def check_session_and_lease(members, expected):
    key, session, serial = expected.get("last_key", "of a session"), expected["session"], expected["last_serial"]
    before = members.key("GET", key)
    again = members.key("PUT", key, b"again", Idempotency_Key=f"{session}.{serial}")
    after = members.key("GET", key)
    check(again.status == 200 and (after.status, after.body) == (before.status, before.body),
          "a repeated write is acknowledged and has no second effect", again)
    members.key("PUT", key, b"next", Idempotency_Key=f"{session}.{serial + 1}")
    check(members.key("GET", key).body == b"next", "the session goes on")
    lease = expected["lease"]
    members.shows(f"/v1/leases/{lease['id']}?forward=1",
                  {"ttl_seconds": lease["ttl_seconds"], "keys": [{"key": key} for key in lease["keys"]]})


def check_level_6(members, expected):
    """Leases that a write created, and the deletions that let a watch resume from before a snapshot."""
    for key, lease in expected.get("bound_leases", {}).items():
        members.shows(f"/v1/leases/{lease}?forward=1", {"keys": [{"key": key}]})
    if "watch" not in expected:
        return
    for kind, resumes in (("idle", True), ("deleted", False)):
        key, after = expected["watch"][kind], expected["watch"]["after"]
        with Events(members.api[max(members.api)], f"/v1/kv/{key}?watch&after={after}",
                    {"Authorization": f"Bearer {members.token}"}) as events:
            members.key("PUT", key, b"changed")
            while (event := events.next() if events.status == 200 else {}).get("event") == "watching":
                pass
            sees_only_put = event.get("changes", [{}])[0].get("put") == key
            check(sees_only_put == resumes and events.status in (200, 410),
                  f"{members.folder.name}: a watch of the {kind} key misses no change", (events.status, event))


def check_secrets(members, secrets):
    found = {name: members.key("GET", "key/absent", token=secret).status for name, secret in secrets.items()}
    check(found == {"ops": 404, "shop": 404, "late": 403, "revoked": 401}, "each token has its rights", found)


def check_store(members, expected):
    members.shows("/v1/members", {"cluster_id": expected["cluster_id"],
                                  "members": [{"id": n} for n in expected["members"]]})
    check_keys(members, expected["keys"])
    members.shows("/v1/admin/tokens?forward=1", {"tokens": expected["tokens"]})
    check_secrets(members, expected["secrets"])
    check_session_and_lease(members, expected)
    lock = members.ask("POST", f"/v1/locks/{expected['lock']['name']}?lease={expected['lease']['id']}&forward=1")
    check(lock.json().get("token") == expected["lock"]["token"], "the lock is held with its fencing token", lock)
    members.shows("/v1/guarded", {"values": expected["guarded"]})
    for n in expected["members"]:
        members.shows("/v1/messages?limit=1000", {"messages": expected["messages"]}, n)
        files = expected["files"][str(n)]
        members.shows("/v1/files", {"files": files}, n)
        for name in (file["name"] for file in files):
            content = members.ask("GET", f"/v1/files/{urllib.parse.quote(name)}", node=n).body
            check(hashlib.sha256(content).hexdigest() == expected["files_sha256"][name], f"member {n} serves {name}")


def check_agenda(members, agenda):
    place = json.loads((members.folder / "n1.json").read_text())["listen"]["agenda"]
    for name, answers in agenda["answers"].items():
        session = ask(place, "POST", "/sessions", json.dumps({"name": name, "password": agenda["password"]}))
        login = {"Authorization": f"Bearer {session.json().get('token')}"}
        for target, expected in answers.items():
            answer = ask(place, "GET", target, headers=login)
            check(includes(answer.json(), expected), f"the agenda answers {target} for {name} as released", answer)
        exported = ask(place, "GET", "/export", headers=login).body.decode().replace("\r\n ", "").splitlines()
        missing = [line for line in agenda["export"][name] if line not in exported]
        check(not missing, f"the export of {name} is whole", missing)
        clash = ask(place, "POST", "/events", json.dumps(agenda["taken"]), login)
        check(clash.status == 409, f"{name} cannot book the room that is taken", clash)


def check_groups(members, expected):
    members.shows("/v1/groups", {"shards": expected["shards"]})
    if "replicas" in expected:
        members.shows("/v1/status", {"health": {"desired_replicas": expected["replicas"]}})
    check_keys(members, expected["keys"])
    listed = [bytes_of(item, "key") for prefix in expected["prefixes"]
              for item in members.ask("GET", f"/v1/kv?prefix={prefix}&forward=1").json().get("keys", [])]
    check(listed == [bytes_of(item, "key") for item in expected["keys"]], "lists have every key", listed[:5])
    check_session_and_lease(members, expected)
    check_agenda(members, expected["agenda"])


CLUSTERS = {"store": check_store, "groups": check_groups}


def check_folders(ctl, folder, expected):
    """Without starting a member."""
    for n in expected["members"]:
        said = ctl("wal", "verify", folder / f"data-{n}")
        check(said.code == 0, f"{folder.name}: the log of member {n} is whole", said)
    for n, trail in expected.get("audit", {}).items():
        said = ctl("audit", "verify", folder / f"data-{n}" / "audit.db", "--json",
                   *(["--shortened"] if trail["format"] > 1 else []))
        check(said.code == 0 and trail["head"] in said.out, f"the audit trail of member {n} ends as released", said)


def check_backups(build, folder):
    for name, expected in json.loads((folder / "expected.json").read_text()).items():
        data = folder / f"{name}.data"
        said = Ctl(build / "lockstepctl", [])("restore", folder / name, "--data", data, "--id", 1)
        check(said.code == 0, f"{name} is restored", said)
        peer, api = (f"127.0.0.1:{port}" for port in free_ports(2))
        command = [build / "lockstepd", "--id", "1", "--data", data, "--cluster", expected["cluster"],
                   "--members", f"1={peer}/{api}", "--admin.token", "token-of-the-restored-cluster"]
        election = ELECTION if "guarded" in expected else []
        with Members(folder, {1: command + election}, {1: api}, command[-1]) as members:
            check_keys(members, expected["keys"])
            if "secrets" in expected:
                check_secrets(members, expected["secrets"])
                members.shows("/v1/guarded", {"values": expected["guarded"]})


def check_results(build, folder):
    expected = json.loads((folder / "expected.json").read_text())

    def lockstep(*words, codes=(0,)):
        done = subprocess.run([build / "lockstep", *words], cwd=folder, capture_output=True, text=True, timeout=120)
        check(done.returncode in codes, f"lockstep {' '.join(words)} exits with one of {codes}",
              done.stdout[-300:] + done.stderr[-300:])
        return done.stdout

    for path, rows in expected["stats"].items():
        statistics = json.loads(lockstep("stats", path, "--json") or "{}")
        check(includes(statistics, rows), f"the statistics of {path} are as released")
    digest = expected.get("digest_of_run") or json.loads(
        (folder / expected["run"] / "summary.json").read_text())["digest"]
    check(digest in lockstep("replay", expected["run"]), "the run repeats with its digest")
    lockstep("replay", expected["bundle"], codes=expected.get("replay_codes", {}).get(expected["bundle"], [0]))
    lockstep("report", expected["run"], expected["sweep"], "-o", "report.html")
    for file, rule in expected.get("violations", {}).items():
        done = subprocess.run([build / "lockstep", "run", file], cwd=folder, capture_output=True, text=True)
        check(done.returncode in (0, 1) and rule in done.stdout, f"{file} still violates '{rule}'", done)
    for path in expected.get("replays", []):
        lockstep("replay", path)
    for file, part in expected.get("passes", {}).items():
        check(part in lockstep("run", file), f"{file} still passes, and prints '{part}'")
    for spec, table in expected.get("plots", {}).items():
        check_plot(folder, spec, folder / table)


def check_plot(folder, spec, table):
    if not all(map(importlib.util.find_spec, ("matplotlib", "pandas", "scipy"))):
        print(f"skipped: {spec} needs the packages for plots")
        return
    released = list(csv.DictReader(table.read_text().splitlines()))
    table.unlink()
    done = subprocess.run([sys.executable, "-B", "-m", "plots", "plot", spec, "--format=svg", "--out", table.parent],
                          cwd=folder, env=os.environ | {"PYTHONPATH": str(DATA.parents[2])}, capture_output=True)
    check(done.returncode == 0 and includes(list(csv.DictReader(table.read_text().splitlines())), released),
          f"{spec} plots the released numbers", done)


def check_journals(build, folder, release):
    """A journal repeats exactly, or the replay names the version that wrote it."""
    for file in folder.glob("expected.json"):
        for name, expected in json.loads(file.read_text()).items():
            done = subprocess.run([build / "lockstep", "replay", *expected["folders"]], cwd=folder, text=True,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            check(done.returncode == 0 and expected["digest"] in done.stdout
                  or done.returncode == 3 and release in done.stdout, f"the journals of {name} open", done)


@contextlib.contextmanager
def unpacked(archive, *folders):
    """The whole archive, or those of the named folders that it has."""
    with tempfile.TemporaryDirectory(prefix="lockstep-released-") as name:
        with tarfile.open(archive) as packed:
            packed.extractall(name, (member for member in packed
                                     if not folders or os.path.normpath(member.name).split("/")[0] in folders))
        yield pathlib.Path(name)


@functools.cache
def folders_of(kit):
    with tarfile.open(kit / "folders.tar.xz") as packed:
        return {os.path.normpath(name).split("/")[0] for name in packed.getnames()}


def check_cluster(build, kit, name, first_program):
    with unpacked(kit / "folders.tar.xz", name) as folder:
        expected = json.loads((folder / name / "expected.json").read_text())
        check_folders(Ctl(build / "lockstepctl", []), folder / name, expected)
        with released_members(folder / name, expected, [first_program, build / "lockstepd"]) as members:
            CLUSTERS[name](members, expected)
            check_level_6(members, expected)


def check_alone(build, folder):
    """What a member answers without its peers can come only from its own directory."""
    for name, expected in json.loads((folder / "store/expected.json").read_text()).get("alone", {}).items():
        token = json.loads((folder / name / "n1.json").read_text())["admin"]["token"]
        with Members(folder / name, {1: [build / "lockstepd", "--config", "n1.json"]},
                     {1: f"127.0.0.1:{expected['port']}"}, token, probe="/livez") as member:
            for target, answer in expected["answers"].items():
                member.shows(target, answer)
            for line in expected.get("metrics", []):
                check(until(lambda: line in member.ask("GET", "/metrics").body.decode()), f"{name} reports {line}")


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    kits = [archive.parent for archive in sorted(DATA.glob("*/folders.tar.xz"))]
    check(kits, f"there is released data in {DATA}")
    for kit in kits:
        with unpacked(kit / "folders.tar.xz", "results") as folder:
            check_results(build, folder / "results")
        if "store" in folders_of(kit):
            print(f"{kit.name}: all members of this version", flush=True)
            for name in sorted(CLUSTERS.keys() & folders_of(kit)):
                check_cluster(build, kit, name, build / "lockstepd")
            with unpacked(kit / "folders.tar.xz") as folder:
                check_alone(build, folder)
                check_backups(build, folder / "backup")
                check_journals(build, folder / "journals", kit.name)
        archive = RELEASED / kit.name / "programs.tar.xz"
        if not archive.exists() or not can_run():
            print(f"skipped: clusters of mixed versions need {archive}")
            continue
        print(f"{kit.name}: one member of that version", flush=True)
        with unpacked(archive) as programs:
            for name in CLUSTERS:
                check_cluster(build, kit if name in folders_of(kit) else LAST_COMPLETE, name, programs / "lockstepd")
    return report()


if __name__ == "__main__":
    sys.exit(main())
