#!/usr/bin/env python3
"""Data folders that released versions left open as they are: released_test.py BUILD_FOLDER.

They lie in tests/released/data, one folder a version. Three members start on each:
every key, the session, the message log, the shared files and the audit trails are there and go on. Then one member runs the released
program itself, beside two of this version.
"""

import json
import lzma
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import PATIENCE, TOKEN, Ctl, environment, free_ports, until  # noqa: E402
from node_test import ask, check, report  # noqa: E402
from released_programs import can_run  # noqa: E402

RELEASED = pathlib.Path(__file__).resolve().parents[3] / "shared" / "released"  # the programs
DATA = pathlib.Path(__file__).resolve().parents[1] / "released" / "data"
MEMBERS = (1, 2, 3)


class Released:
    """The members of a release, on free ports; `programs` says which one each runs."""

    def __init__(self, folder, programs):
        self.folder, self.programs, self.processes = folder, programs, {}
        ports = free_ports(2 * len(MEMBERS))
        self.api = {n: f"127.0.0.1:{ports[n - 1]}" for n in MEMBERS}
        self.members = ",".join(f"{n}=127.0.0.1:{ports[n + 2]}/{self.api[n]}" for n in MEMBERS)

    def __enter__(self):
        for n in MEMBERS:
            with open(self.folder / f"log-{n}", "ab") as log:
                self.processes[n] = subprocess.Popen(
                    [self.programs[n], "--config", f"n{n}.json", "--members", self.members, "--admin.token", TOKEN, *PATIENCE], cwd=self.folder,
                    env=environment(), stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        return self

    def __exit__(self, *_):
        for process in self.processes.values():
            process.terminate()
        for process in self.processes.values():
            process.wait(20)

    def logs(self):
        return {n: (self.folder / f"log-{n}").read_text(errors="replace")[-500:] for n in MEMBERS}

    def get(self, node, target):
        return ask(self.api[node], "GET", target)


def check_folders(ctl, folder):
    for n in MEMBERS:
        for log in ("", "election", "messages", "files"):
            said = ctl("wal", "verify", folder / f"data-{n}" / log)
            check(said.code == 0, f"the log {log or 'of the store'} of member {n} is whole", said)
        said = ctl("audit", "verify", folder / f"data-{n}" / "audit.db")
        check(said.code == 0, f"the audit trail of member {n} holds", said)


def check_store(cluster, expected):
    def agree_on_leader():
        leaders = {cluster.get(n, "/v1/status").json().get("leader") for n in MEMBERS}
        return len(leaders) == 1 and None not in leaders
    check(until(agree_on_leader), "a leader is elected, and every member knows it", cluster.logs())
    different = [key for key, value in expected["keys"].items()
                 if cluster.get(1, f"/v1/kv/{key.replace('/', '%2F')}?forward=1").body != value.encode()]
    check(not different, f"all of {len(expected['keys'])} keys are there", different[:5])
    place = "/v1/kv/of%20a%20session?forward=1"

    def put(serial, value):
        return ask(cluster.api[2], "PUT", place, value, {"Idempotency-Key": f"{expected['session']}.{serial}"}).status
    check(put(expected["last_serial"], b"again") == 200, "a write that was acknowledged is answered again")
    check(cluster.get(3, place).status == 404, "and has no second effect")
    check(put(expected["last_serial"] + 1, b"next") == 200 and cluster.get(3, place).body == b"next", "its session goes on")


def check_guests(cluster, ctl, folder):
    expected = [line.split(maxsplit=1) for line in (folder / "messages.txt").read_text().splitlines()]

    def messages():
        return [line.split(maxsplit=1) for line in ctl("messages", "read").out.splitlines()][:len(expected)]
    check(until(lambda: messages() == expected), "the message log is there in its order", messages())
    for n in MEMBERS:
        for file in (folder / f"data-{n}/files/shared").iterdir():
            there = until(lambda: cluster.get(n, f"/v1/files/{file.name}").body == file.read_bytes())
            check(there, f"member {n} offers {file.name}", cluster.get(n, f"/v1/files/{file.name}"))
    check(until(lambda: cluster.get(3, "/v1/search?name=hello.txt").json().get("sources")), "files are found")

    def elected():
        return {cluster.get(n, "/v1/election/status").json().get("leader") for n in MEMBERS} - {None}
    check(until(lambda: len(elected()) == 1), "the members elect one of them", elected())


def check_upgrade(cluster, ctl):
    """All members run this version: the log names them, and they are where they were."""
    check(cluster.get(1, "/v1/kv?forward=1").status == 409, "before that nothing is listed")
    said = ctl("upgrade", "--finish", "--token", TOKEN)
    check(said.code == 0, "the upgrade is finished", said)

    def level():
        return {cluster.get(n, "/v1/members").json().get("level") for n in MEMBERS}
    check(until(lambda: level() == {7}), "all members are at the new level", level())
    # A follower shows the level before it learns that the level is committed, and redirects until then.
    check(until(lambda: all(cluster.get(n, "/v1/kv?follower").status == 200 for n in MEMBERS)), "every member lists")
    lists = [cluster.get(n, "/v1/kv?follower&limit=10000").json().get("keys", []) for n in MEMBERS]
    check(lists[0] == lists[1] == lists[2] and len({one["etag"] for one in lists[0]}) == 1,
          "and give all that was there one ETag", lists[0][:3])


def check_release(build, release, folder, programs, what):
    print(f"{release.name}: {what}", flush=True)
    with tarfile.open(release / "data.tar.xz") as archive:
        archive.extractall(folder)
    expected = json.loads((folder / "expected.json").read_text())
    check(expected["keys"], "there is something to find")
    check_folders(Ctl(build / "lockstepctl", []), folder)
    with Released(folder, programs) as cluster:
        ctl = Ctl(build / "lockstepctl", cluster.api.values())
        check_store(cluster, expected)
        check_guests(cluster, ctl, folder)
        if len(set(programs.values())) == 1:
            said = ctl("backup", folder / "backup", "--json", "--token", TOKEN)
            check(said.json().get("keys", 0) > len(expected["keys"]), "a backup is made before the upgrade is finished", said)
            check_upgrade(cluster, ctl)
        else:
            refused = ctl("upgrade", "--finish", "--token", TOKEN)
            check(refused.code != 0, "no upgrade is finished beside an older member", refused)
        check(until(lambda: ctl("messages", "post", "one more").code == 0), "a further message is posted")
    check_folders(ctl, folder)
    # Before the upgrade is finished all can go back; after it the guests' records lie in two logs.
    with Released(folder, dict.fromkeys(MEMBERS, programs[1])) as cluster:
        ctl = Ctl(build / "lockstepctl", cluster.api.values())
        check_guests(cluster, ctl, folder)
        check(until(lambda: "one more" in ctl("messages", "read").out), "and is there after a restart", cluster.logs())


def check_recovered(build, release, folder, programs):
    """One folder of that version makes a new cluster, with keys and nothing else of the old one."""
    with tarfile.open(release / "data.tar.xz") as archive:
        archive.extractall(folder)
    keys = json.loads((folder / "expected.json").read_text())["keys"]
    said = Ctl(build / "lockstepctl", [])("recover", "--from", folder / "data-1", "--yes")
    check(said.code == 0, "a released folder is recovered", said)
    with Released(folder, programs) as cluster:
        check(until(lambda: cluster.get(1, "/v1/status").json().get("role") == "leader"), "it leads", cluster.logs())
        check(all(cluster.get(1, f"/v1/kv/{key.replace('/', '%2F')}").body == value.encode() for key, value in keys.items()),
              "and has every key")
        ctl = Ctl(build / "lockstepctl", [cluster.api[1]])
        ctl("members", "add", *cluster.members.split(",")[1:], "--token", TOKEN)
        check(until(lambda: "lacks the key" in (folder / "log-1").read_text()), "old members, which have no cluster id, are refused",
              cluster.logs())


def check_guarded_values(build, release, folder, released, ours):
    """The released program guards two values, each while another member is away."""
    with tarfile.open(release / "data.tar.xz") as archive:
        archive.extractall(folder)
    for away in (1, 2):
        with Released(folder, dict.fromkeys(MEMBERS, released)) as cluster:
            cluster.processes[away].kill()
            check(until(lambda: any(ask(api, "POST", f"/v1/guarded/without-{away}", b"v").status == 200
                                    for api in cluster.api.values())), "a value is guarded", cluster.logs())
    with Released(folder, ours) as cluster:
        check(until(lambda: cluster.get(3, "/v1/guarded/without-1").body == b"v"), "it is read before the upgrade")
        check(b"upgrade --finish" in cluster.get(3, "/v1/guarded").body, "a list has to wait for that")
        ctl = Ctl(build / "lockstepctl", cluster.api.values())
        until(lambda: ctl("upgrade", "--finish", "--token", TOKEN).code == 0)
        for n in MEMBERS:
            def listed():
                return cluster.get(n, "/v1/guarded?prefix=without").json()
            check(until(lambda: listed().get("not_taken_over") == []) and len(listed()["values"]) == 2,
                  f"afterwards member {n} has both", listed())


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    releases = sorted(DATA.glob("*/data.tar.xz"))
    check(releases, f"there is released data in {DATA}")
    for release in (data.parent for data in releases):
        with tempfile.TemporaryDirectory(prefix="lockstep-released-") as name:
            folder = pathlib.Path(name)
            ours = {n: str(build / "lockstepd") for n in MEMBERS}
            check_release(build, release, folder / "ours", ours, "all members of this version")
            check_recovered(build, release, folder / "recovered", ours)
            packed = RELEASED / release.name / "lockstepd.xz"
            if not can_run() or not packed.exists():
                print("skipped: the released program does not run here")
                continue
            program = folder / "lockstepd"
            with lzma.open(packed) as source, open(program, "wb") as target:
                shutil.copyfileobj(source, target)
            os.chmod(program, 0o755)
            check_release(build, release, folder / "both", {**ours, 1: str(program)}, "one member of that version")
            check_guarded_values(build, release, folder / "guarded", str(program), ours)
    return report()


if __name__ == "__main__":
    sys.exit(main())
