#!/usr/bin/env python3
"""node/deploy/README.md, followed to the letter: deploy_page.py BUILD_FOLDER.

Its commands run as root in a mount namespace, where /etc, /usr/local and /var/lib are layers that are thrown away, and the node then runs as
the service does: as its user, with the certificates and keys of the page. Skipped where that cannot be had.
"""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import environment, free_ports, until  # noqa: E402
from node_test import ask, check, report  # noqa: E402

DEPLOY = pathlib.Path(__file__).resolve().parents[2] / "node/deploy"
CONFIG = pathlib.Path("/etc/lockstep/lockstepd.json")
SKIPPED = 77
ROOTS = environment({"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"})
LAYERS = """
set -e
mount -t tmpfs tmpfs "$1"
for folder in etc usr/local var/lib; do
  mkdir -p "$1/$folder/new" "$1/$folder/work"
  mount -t overlay overlay -o "lowerdir=/$folder,upperdir=$1/$folder/new,workdir=$1/$folder/work" "/$folder"
done
ip link set lo up
shift
exec "$@"
"""


def blocks(title):
    """The commands below a heading of the page, one text a block."""
    page = (DEPLOY / "README.md").read_text()
    return re.findall(r"```sh\n(.*?)```", page.split(f"\n## {title}\n")[1].split("\n## ")[0], re.S)


def obey(commands, folder, member=1):
    """As a reader does it who is machine 1, where packages are installed already."""
    text = re.sub(r"^apt-get .*\n", "", commands, flags=re.M)
    text = re.sub(r"\bnode-N\b", f"node-{member}", text).replace("--node N", f"--node {member}")
    said = subprocess.run(["sh", "-ec", text], cwd=folder, env=ROOTS, capture_output=True, text=True, timeout=60)
    check(said.returncode == 0, "the commands of the page work", (text, said.stdout, said.stderr))


def configure(change):
    config = json.loads(re.sub(r"^\s*//.*$", "", CONFIG.read_text(), flags=re.M))
    change(config)
    CONFIG.write_text(json.dumps(config))


def runs(what):
    """The check of the page, and the node as the unit starts it."""
    step = re.search(r"^3\. `(.*?)`", (DEPLOY / "README.md").read_text(), re.M).group(1)
    said = subprocess.run(["sh", "-c", step], env=ROOTS, capture_output=True, text=True, timeout=20)
    check(said.returncode == 0, f"{what}: the configuration is good", said)
    unit = (DEPLOY / "lockstepd.service").read_text()
    start = re.search(r"^ExecStart=(.*)$", unit, re.M).group(1)
    user = re.search(r"^User=(.*)$", unit, re.M).group(1)
    node = subprocess.Popen(["runuser", "-u", user, "--", *start.split()], env=ROOTS, stdin=subprocess.DEVNULL,
                            stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
    place = json.loads(CONFIG.read_text())["members"][0]["api"]
    lives = until(lambda: node.poll() is not None or ask(place, "GET", "/livez").status == 200)
    up = lives and node.poll() is None
    node.terminate()
    errors = node.communicate(timeout=20)[1]
    check(up, f"{what}: the node runs as {user}", errors[-400:])


def inside(build):
    with tempfile.TemporaryDirectory(prefix="lockstep-page-") as name:
        folder = pathlib.Path(name)
        for file in [*(build / program for program in ("lockstepd", "lockstepctl")), *DEPLOY.iterdir()]:
            shutil.copy(file, folder)
        obey(blocks("Three machines, step by step")[0], folder)
        ports = free_ports(6)

        def own_addresses(config):
            for n, member in enumerate(config["members"]):
                member.update(peer=f"127.0.0.1:{ports[n]}", api=f"127.0.0.1:{ports[n + 3]}")
        configure(own_addresses)
        os.makedirs("/var/lib/lockstep", mode=0o700)  # as StateDirectory= does it
        shutil.chown("/var/lib/lockstep", "lockstep", "lockstep")
        runs("at first")

        make, install = blocks("TLS between members")
        obey(make, folder)
        obey(install, folder / "tls")
        tls = "/etc/lockstep/tls"
        configure(lambda config: config.update(tls={"certificate": f"{tls}/node-1.pem", "key": f"{tls}/node-1.key",
                                                    "authority": f"{tls}/authority.pem"}))
        runs("with TLS")
        key = os.stat(f"{tls}/node-1.key")
        check(key.st_mode & 0o777 == 0o640 and key.st_uid == 0, "the key is for root and the service", oct(key.st_mode))

        obey(blocks("An election beside the store")[0], folder)
        for other in (2, 3):
            obey(f"lockstepctl keygen --node {other} --out . && cp node-{other}.pub /etc/lockstep/election/keys", folder)
        shutil.copy("/etc/lockstep/election/node-1.pub", "/etc/lockstep/election/keys")
        configure(lambda config: config.update(election={"quorum": "majority", "id_weight": 0, "keys": "/etc/lockstep/election/keys",
                                                         "secret": "/etc/lockstep/election/node-1.secret"}))
        runs("with an election")
    return report()


def main():
    build = pathlib.Path(sys.argv[1]).resolve()
    if "--inside" in sys.argv:
        return inside(build)
    with tempfile.TemporaryDirectory(prefix="lockstep-layers-") as layers:
        space = ["unshare", "--mount", "--net", "--propagation", "private", "sh", "-c", LAYERS, "sh", layers]
        if not shutil.which("unshare") or subprocess.run([*space, "true"], capture_output=True).returncode != 0:
            print("skipped: no mount namespace with layers of its own can be had here")
            return SKIPPED
        return subprocess.run([*space, sys.executable, __file__, str(build), "--inside"]).returncode


if __name__ == "__main__":
    sys.exit(main())
