#!/usr/bin/env python3
"""lockstepctl against three nodes with HTTPS, client certificates and tokens, and after a restore.

access_test.py BUILD_FOLDER
"""

import pathlib
import subprocess
import sys
import tempfile
from typing import Any

sys.dont_write_bytecode = True

from checks import check, expect, verdict  # noqa: E402
from cluster import TOKEN, Cluster, Ctl, until  # noqa: E402
from running import Running  # noqa: E402

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
FIRST = "the-first-token-of-a-test"


class Caller:
    """lockstepctl with certificates and a token in its environment."""

    def __init__(self, ctl: Ctl, tls: pathlib.Path, token: str | None) -> None:
        self.ctl, self.tls, self.token = ctl, tls, token

    def __call__(self, *words: object, **more: str | None) -> Any:
        return self.ctl(*words, env={
            "LOCKSTEP_AUTHORITY": str(self.tls / "authority.pem"), "LOCKSTEP_CERTIFICATE": str(self.tls / "node-9.pem"),
            "LOCKSTEP_KEY": str(self.tls / "node-9.key"), "LOCKSTEP_TOKEN": self.token, **more})

    def add(self, *words: object) -> "Caller":
        made = self("tokens", "add", *words)
        expect(made, 0, f"tokens add {words[0]}", err="only once")
        return Caller(self.ctl, self.tls, made.out.strip())

    def running(self, *words: str) -> Running:
        return Running(self.ctl, "--authority", str(self.tls / "authority.pem"), "--certificate",
                       str(self.tls / "node-9.pem"), "--key", str(self.tls / "node-9.key"), "--token", str(self.token),
                       *words)


def doors(admin: Caller, cluster: Cluster, other: pathlib.Path) -> None:
    expect(admin("put", "k", "v"), 0, "a put by HTTPS with a token", "done\n")
    expect(admin("get", "k", "--servers", cluster.api[2]), 0, "an authority means HTTPS", "v")
    expect(admin("get", "k", "--servers", f"http://{cluster.api[2]}"), 69, "plain HTTP", "", "use https://")
    expect(admin("get", "k", LOCKSTEP_AUTHORITY=str(other / "authority.pem")), 69, "another authority", "",
           "certificate is refused")
    expect(admin("get", "k", LOCKSTEP_CERTIFICATE=None, LOCKSTEP_KEY=None), 69, "no certificate", "", "certificate")
    for words in (["status"], ["get", "k"], ["get", "k", "--stale"], ["list"], ["watch"], ["watch", "k"], ["members"],
                  ["bench"], ["messages", "post", "x"], ["files", "list"], ["lock", "x", "echo"]):
        expect(admin(*words, LOCKSTEP_TOKEN=None), 77, f"{words} without a token", "", "(401)")
    expect(admin("get", "k", LOCKSTEP_TOKEN=None, LOCKSTEP_ADMIN_TOKEN=TOKEN), 0, "the admin's variable", "v")
    expect(admin("get", "k", LOCKSTEP_ADMIN_TOKEN="wrong"), 0, "LOCKSTEP_TOKEN goes before it", "v")
    expect(admin("get", "k", "--token", FIRST, LOCKSTEP_TOKEN="wrong"), 0, "and the flag before that", "v")


def every_word(admin: Caller, folder: pathlib.Path) -> None:
    status = admin("status")
    check(status.code == 0 and status.out.count("https://") == 3 and "unreachable" not in status.out,
          "one address leads to all members", status)
    for words in (["members"], ["get", "k", "--stale"], ["watch", "--for", "300ms"], ["files", "list"],
                  ["messages", "post", "hello"], ["messages", "read"], ["messages", "status"],
                  ["messages", "bench", "--clients", "2", "--for", "200ms"],
                  ["experiment", "regions", "--pings", "2", "--out", str(folder)],
                  ["experiment", "messages", "--messages", "4", "--clients", "2", "--out", str(folder)]):
        expect(admin(*words), 0, f"{words} by HTTPS")
    bench = admin("--json", "bench", "--clients", "4", "--for", "300ms", "--keys", "4", "--get-percent", "50").json()
    check(bench.get("operations", 0) > 0 and bench["errors"] == {}, "bench by HTTPS", bench)


def tokens(admin: Caller) -> Caller:
    shop = admin.add("shop", "--write", "shop/", "--write", "locks/shop/", "--read", "k", "--bytes", 5000)
    expect(admin("tokens", "add", "shop"), 77, "a name that is taken", "")
    rows = [line.split() for line in admin("tokens").out.splitlines()]
    check(["shop", "-", "-", "5000", "0", "read", '"k",', "write", '"shop/",', "write",
           '"locks/shop/"'] in rows, "tokens are listed", rows)
    expect(shop("put", "shop/a", "1"), 0, "a token writes its keys")
    expect(shop("put", "shop/brief", "1", "--ttl", "1h"), 0, "also with a time to live")
    expect(shop("get", "k"), 0, "and reads what it may", "v")
    expect(shop("lock", "shop/job", "--", "echo", "ran"), 0, "and takes its locks", "ran\n")
    for words in (["put", "k", "w"], ["get", "other"], ["list"], ["watch", "other"], ["watch"], ["tokens"],
                  ["bench", "--clients", "4"],
                  ["lock", "job", "echo"], ["messages", "post", "x"], ["messages", "bench", "--clients", "2"],
                  ["transfer"]):
        expect(shop(*words), 77, f"{words} without the role", "")
    expect(shop("put", "shop/large", "x" * 5000), 77, "beyond its bytes", "", "has used its bytes")

    slow = admin.add("slow", "--write", "slow", "--rate", 2)
    answers = [slow("--timeout", "20s", "append", "slow", "x") for _ in range(3)] + [slow("list", "slow", "--values")]
    check([one.out for one in answers] == ["done\n"] * 3 + ["slow\txxx\n"], "429 is waited out",
          list(map(str, answers)))

    gone = admin.add("gone", "--read", "")
    with gone.running("watch", "--prefix", "") as watch:
        check(watch.says("watching at https://"), "a watch by HTTPS", watch)
        expect(admin("put", "told", "1"), 0, "a put")
        check(watch.prints("told"), "is told", watch)
        expect(admin("tokens", "revoke", "gone"), 0, "a revocation", "revoked\n")
        check(watch.end() == 77, "ends the watch", watch)
    expect(gone("get", "k"), 77, "and the token", "")
    expect(admin("tokens", "revoke", "gone"), 77, "once", "", "(404)")
    return shop


def survives(shop: Caller, cluster: Cluster, what: str) -> None:
    cluster.start(1)
    check(until(lambda: shop("get", "shop/a").out == "1"), f"keys and tokens outlast {what}", cluster.log(1)[-500:])
    expect(shop("put", "k", "w"), 77, f"and so do roles, after {what}")
    check(until(lambda: shop("get", "shop/brief").code == 1), f"leases end with {what}")
    expect(shop("put", "shop/brief", "1", "--ttl", "1h"), 0, f"and can be had again after {what}")
    cluster.kill(1)


def upkeep(admin: Caller, shop: Caller, cluster: Cluster, folder: pathlib.Path) -> None:
    expect(admin("--timeout", "20s", "backup", folder / "backup"), 0, "a backup by HTTPS")
    for node in list(cluster.processes):
        cluster.kill(node)
    dump = admin("wal", "dump", cluster.data(1))
    check(dump.code == 0 and "begin_lease_refunds" in dump.out and "add_token" in dump.out
          and "not a valid command" not in dump.out and str(shop.token) not in dump.out, "the log can be read", dump)
    recovered = admin("recover", "--from", cluster.data(1), "--yes")
    cluster.joins[1] = ["--members", f"1={cluster.peer[1]}/{cluster.api[1]}"]
    expect(recovered, 0, "recover")
    survives(shop, cluster, "a recovery")
    cluster.data(1).rename(folder / "recovered")
    expect(admin("restore", folder / "backup", "--data", cluster.data(1)), 0, "restore")
    survives(shop, cluster, "a restore")


def main() -> int:
    if len(sys.argv) != 2:
        sys.exit(f"usage: {__doc__}")
    build = pathlib.Path(sys.argv[1])
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        tls, other = folder / "tls", folder / "other"
        make = ROOT / "deploy/make-certificates.sh"
        subprocess.run([make, tls, "1=127.0.0.1", "2=127.0.0.1", "3=127.0.0.1", "9"], check=True, capture_output=True)
        subprocess.run([make, other, "1"], check=True, capture_output=True)

        def words(node: int) -> list[str]:
            (folder / f"shared-{node}").mkdir(exist_ok=True)
            return ["--https.certificate", f"{tls}/node-{node}.pem", "--https.key", f"{tls}/node-{node}.key",
                    "--https.client_authority", f"{tls}/authority.pem", "--auth.first_token", FIRST,
                    "--messages.mode", "replicated", "--files.mode", "on", "--files.shared", f"{folder}/shared-{node}"]

        with Cluster(build / "lockstepd", folder, words=words) as cluster:
            admin = Caller(Ctl(build / "lockstepctl", [f"https://{cluster.api[1]}"]), tls, FIRST)
            if not until(lambda: admin("get", "k").code == 1):
                sys.exit(f"the cluster does not answer: {admin('get', 'k')}\n{cluster.log(1)}")
            doors(admin, cluster, other)
            every_word(admin, folder)
            shop = tokens(admin)
            expect(admin("transfer"), 0, "an admin's order by HTTPS")
            upkeep(admin, shop, cluster, folder)
    return int(verdict())


if __name__ == "__main__":
    sys.exit(main())
