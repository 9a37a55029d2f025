#!/usr/bin/env python3
"""deploy/README.md, followed to the letter: deploy_page.py BUILD_FOLDER.

Its commands run as root in a mount namespace, where /etc, /usr/local and /var/lib are layers that are thrown away, and in a network of its own with the
page's three addresses. The nodes run as the service does: as its user, with the certificates, secrets and keys of the page. Skipped where that cannot be had.
"""

import contextlib
import http.client
import json
import os
import pathlib
import re
import shutil
import ssl
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from cluster import environment, until  # noqa: E402
from node_test import check, report  # noqa: E402

DEPLOY = pathlib.Path(__file__).resolve().parents[2] / "deploy"
CONFIG = pathlib.Path("/etc/lockstep/lockstepd.json")
SKIPPED = 77
ROOTS = environment({"PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"})
# What the package does; `./lockstep test deploy` installs the real one.
PACKAGE = """install -m 755 lockstepd lockstepctl /usr/local/bin/
useradd --system --no-create-home --shell /usr/sbin/nologin lockstep
install -d -m 755 /etc/lockstep /etc/lockstep/tls
"""
LAYERS = """
set -e
mount -t tmpfs tmpfs "$1"
for folder in etc usr/local var/lib; do
  mkdir -p "$1/$folder/new" "$1/$folder/work"
  mount -t overlay overlay -o "lowerdir=/$folder,upperdir=$1/$folder/new,workdir=$1/$folder/work" "/$folder"
done
ip link set lo up
for member in 1 2 3; do ip address add "10.0.0.$member/32" dev lo; done
shift
exec "$@"
"""


def blocks(title):
    """The commands below a heading of the page, one text a block."""
    page = (DEPLOY / "README.md").read_text()
    return re.findall(r"```sh\n(.*?)```", page.split(f"\n## {title}\n")[1].split("\n## ")[0], re.S)


def obey(commands, folder, member=1):
    """As a reader does it who is machine 1."""
    text = re.sub(r"^apt-get .*\n", PACKAGE, commands, flags=re.M).replace("/usr/share/lockstep/", "")
    text = re.sub(r"\bnode-N\b", f"node-{member}", text).replace("--node N", f"--node {member}")
    said = subprocess.run(["sh", "-ec", text], cwd=folder, env=ROOTS, capture_output=True, text=True, timeout=60)
    check(said.returncode == 0, "the commands of the page work", (text, said.stdout, said.stderr))
    return said.stdout


def configure(change):
    config = json.loads(re.sub(r"^\s*//.*$", "", CONFIG.read_text(), flags=re.M))
    change(config)
    CONFIG.write_text(json.dumps(config))


def ask(member, path, token=None, source=""):
    """The status of an answer over HTTPS; 0 without one."""
    trust = ssl.create_default_context(cafile="/etc/lockstep/tls/authority.pem")
    connection = http.client.HTTPSConnection(f"10.0.0.{member}:7000", timeout=60, context=trust, source_address=(source, 0))
    with contextlib.closing(connection):
        try:
            connection.request("GET", path, headers={"Authorization": f"Bearer {token}"} if token else {})
            return connection.getresponse().status
        except (OSError, http.client.HTTPException):
            return 0


@contextlib.contextmanager
def service(what, member=1, config=CONFIG):
    """A node as the unit starts it."""
    unit = (DEPLOY / "lockstepd.service").read_text()
    start, user, secrets = (re.search(rf"^{key}=-?(.*)$", unit, re.M).group(1) for key in ("ExecStart", "User", "EnvironmentFile"))
    variables = dict(line.split("=") for line in pathlib.Path(secrets).read_text().split())
    with tempfile.TemporaryFile("w+") as log:
        node = subprocess.Popen(["runuser", "-u", user, "--", *start.replace(str(CONFIG), str(config)).split()],
                                env={**ROOTS, **variables}, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=log)
        try:
            up = until(lambda: node.poll() is not None or ask(member, "/livez") == 200) and node.poll() is None
            check(up, f"{what}: the node runs as {user}", os.pread(log.fileno(), 2000, 0))
            yield
        finally:
            node.terminate()
            node.wait(60)


def check_configuration(what):
    step = re.search(r"^2\. `(.*?)`", (DEPLOY / "README.md").read_text(), re.M).group(1)
    said = subprocess.run(["sh", "-c", step], env=ROOTS, capture_output=True, text=True, timeout=60)
    check(said.returncode == 0, f"{what}: the configuration is good", said)


def state_directory(path):
    """As StateDirectory= makes it."""
    os.makedirs(path, mode=0o700)
    shutil.chown(path, "lockstep", "lockstep")


def other_machine(member, install, made):
    """Its files stand beside those of machine 1; this is its configuration."""
    obey("".join(line for line in install.splitlines(True) if line.startswith("install") and "node-N" in line), made, member)
    state_directory(f"/var/lib/lockstep-{member}")
    config = CONFIG.with_name(f"lockstepd-{member}.json")
    config.write_text(CONFIG.read_text().replace('"id": 1,\n', f'"id": {member},\n').replace("node-1", f"node-{member}")
                      .replace("/var/lib/lockstep", f"/var/lib/lockstep-{member}"))
    config.chmod(0o644)
    return config


def check_founding(found, folder, others):
    with service("at first"), service("machine 2", 2, others[2]), service("machine 3", 3, others[3]):
        check(ask(1, "/v1/status") == 401, "it is closed before it is founded")
        secret = max(obey(found, folder).split() or [""], key=len)
        admin = pathlib.Path("/etc/lockstep/secrets.env").read_text().split("ADMIN_TOKEN=")[1].strip()
        answers = [ask(1, "/v1/members", admin, source) for source in ("10.0.0.1", "10.0.0.2")]
        check(answers[0] == 200 and answers[1] in (401, 403), "the admin token works on the member's machine only", answers)
        for member in (1, 2, 3):
            check(until(lambda: ask(member, "/readyz") == 200), f"member {member} is ready")
            said = obey(f"lockstepctl --authority authority.pem --servers 10.0.0.{member}:7000 ready", folder)
            check(said == f"https://10.0.0.{member}:7000: ready\n", "and lockstepctl says so, without a token", said)
            check(until(lambda: ask(member, "/v1/kv/shop/a", secret) == 404), "the token of the page reads its keys", secret)
            check((ask(member, "/v1/kv/bank", secret), ask(member, "/v1/kv/shop/a")) == (403, 401), "no others, and nobody without one")


def inside(build):
    with tempfile.TemporaryDirectory(prefix="lockstep-page-") as name:
        folder = pathlib.Path(name)
        for file in [*(build / program for program in ("lockstepd", "lockstepctl")), *filter(os.path.isfile, DEPLOY.iterdir())]:
            shutil.copy(file, folder)
        make, install, found = blocks("Set up three machines")
        obey(make, folder)
        for file in ("node-1.pem", "node-1.key", "authority.pem", "secrets.env"):
            shutil.copy(folder / "tls" / file, folder)
        obey(install, folder)
        key = os.stat("/etc/lockstep/tls/node-1.key")
        check(key.st_mode & 0o777 == 0o640 and key.st_uid == 0, "the key is for root and the service", oct(key.st_mode))
        state_directory("/var/lib/lockstep")
        check_configuration("at first")
        check_founding(found, folder, {member: other_machine(member, install, folder / "tls") for member in (2, 3)})

        obey(blocks("Enable the leader election")[0], folder)
        for other in (2, 3):
            obey(f"lockstepctl keygen --node {other} --out . && cp node-{other}.pub /etc/lockstep/election/keys", folder)
        shutil.copy("/etc/lockstep/election/node-1.pub", "/etc/lockstep/election/keys")
        configure(lambda config: config.update(election={"quorum": "majority", "id_weight": 0, "keys": "/etc/lockstep/election/keys",
                                                         "secret": "/etc/lockstep/election/node-1.secret"}))
        check_configuration("with an election")
        with service("with an election"):
            check(ask(1, "/v1/election/status") == 401, "which is closed as well")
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
