"""The packages for arm64, made by `./lockstep package` in a Debian 12 of that architecture, which QEMU emulates.

The compiler alone is this machine's cross compiler, the same version: an emulated one would take hours.
"""

import contextlib
import pathlib
import platform
import re
import shutil
import urllib.request

from support import ROOT, TOKEN, Cluster, Ctl, LeftOut, attempt, check, must, need, script, wait_for

HANDLERS = pathlib.Path("/proc/sys/fs/binfmt_misc")
HANDLER = pathlib.Path("/usr/lib/binfmt.d/qemu-aarch64.conf")
# Each takes this machine's program less than that, so that emulating all is a matter of minutes.
QUICK_SECONDS = 0.1


@contextlib.contextmanager
def emulator():
    """The kernel starts QEMU for programs of arm64. systemd has told it so, where that runs."""
    must("mount", "-t", "binfmt_misc", "none", HANDLERS)
    entry = HANDLERS / "qemu-aarch64"
    with contextlib.ExitStack() as stack:
        if not entry.exists():
            (HANDLERS / "register").write_text(HANDLER.read_text().strip())
            stack.callback(entry.write_text, "-1")
        yield


class Root:
    def __init__(self, folder):
        self.folder = folder
        for name in ("proc", "dev"):
            must("mount", "--rbind", f"/{name}", folder / name)
        shutil.copy("/etc/hosts", folder / "etc")
        (folder / "etc/apt/apt.conf.d/small").write_text('APT::Install-Recommends "false";\n')

    def run(self, commands):
        return must("chroot", self.folder, "env", "-i", "-C", "/home", "PATH=/usr/sbin:/usr/bin:/sbin:/bin",
                    "HOME=/tmp", "DEBIAN_FRONTEND=noninteractive", "bash", "-ec", commands, timeout=3 * 3600)

    def lend_compiler(self):
        """As /lent/g++. It takes all but the standard library from this root."""
        (self.folder / "lent/usr").mkdir(parents=True)
        must("mount", "--bind", "-o", "ro", "/usr", self.folder / "lent/usr")
        (self.folder / "lent/g++").symlink_to("usr/bin/aarch64-linux-gnu-g++")
        (self.folder / "lib64").symlink_to("lent/usr/lib/x86_64-linux-gnu")
        for name in ("usr/lib/x86_64-linux-gnu", "usr/aarch64-linux-gnu"):
            (self.folder / name).symlink_to(f"/lent/{name}")


def check_digests(root):
    def runs(program, limit, scenarios, fabric):
        return (f'for file in {" ".join(scenarios)}; do echo "$file" $(timeout {limit} {program} run "$file" '
                f"--fabric {fabric} --json --no-write | tr -d ' \\n' | grep -o '\"digest\":\"[0-9a-f]*\"'); done")

    def digests(said):
        return dict(re.findall(r'^(\S+) "digest":"(\w+)"', said, re.M))
    stories = [str(file.relative_to(ROOT)) for file in sorted(ROOT.glob("scenarios/*/*.json"))
               if file.parent.name not in ("studies", "programs") and '"protocol"' in file.read_text()]
    for fabric, some in (("loop", stories), ("simgrid", stories[::4])):
        ours = digests(must("bash", "-c", runs("lockstep", QUICK_SECONDS, some, fabric), cwd=ROOT))
        theirs = digests(root.run(runs("lockstep", 600, ours, fabric)))
        check(len(ours) >= 10 and theirs == ours, f"{len(ours)} stories have the digests of amd64 on {fabric}",
              sorted(ours.items() - theirs.items()))


def check_mixed_cluster(root, folder):
    """Member 1 is of amd64, the others are of arm64; then each starts on its folder as the other kind."""
    native, emulated = ROOT / "build/lockstepd", folder / "lockstepd"
    script(emulated, f'#!/bin/sh\nexec qemu-aarch64-static -L {root.folder} {root.folder}/usr/bin/lockstepd "$@"\n')
    cluster = Cluster(native, folder)
    ctl = Ctl(ROOT / "build/lockstepctl", cluster.api.values())
    value = bytes(range(256)) * 64

    def start(*programs):
        for node, program in zip(cluster.api, programs):
            cluster.program = str(program)
            cluster.start(node)

    def ask(node, path, method="GET"):
        """Nothing while it cannot answer."""
        call = urllib.request.Request(f"http://{cluster.api[node]}/v1/{path}", method=method,
                                      headers={"Authorization": f"Bearer {TOKEN}"})
        try:
            with urllib.request.urlopen(call, timeout=10) as answer:
                return answer.read()
        except OSError:
            return b""
    with contextlib.ExitStack() as stack:
        stack.push(cluster)
        start(native, emulated, emulated)
        wait_for("a write is taken", lambda: ctl("put", "bytes", "-", stdin=value).code == 0)
        for node in cluster.api:
            wait_for(f"member {node} has it", lambda: ask(node, "kv/bytes?consistency=stale") == value)
            wait_for(f"member {node} begins a snapshot", lambda: ask(node, "admin/snapshot", "POST"))
            wait_for(f"member {node} has a snapshot", lambda: re.search(rb'"snapshot":[1-9]', ask(node, "status")))
        for node in cluster.api:
            cluster.kill(node)
        start(emulated, native, native)
        for node in cluster.api:
            wait_for(f"member {node} has it again", lambda: ask(node, "kv/bytes?consistency=stale") == value)
        check(ctl("put", "again", "1").code == 0, "both kinds make one cluster, and open each other's folders")


def check_arm64(folder):
    if platform.machine() != "x86_64":
        raise LeftOut("it is for amd64; on arm64 the other trials show it")
    need("aarch64-linux-gnu-g++", "qemu-aarch64-static")
    if int(must("aarch64-linux-gnu-g++", "-dumpversion").split(".")[0]) < 16:
        raise LeftOut("the cross compiler aarch64-linux-gnu-g++ is older than GCC 16")
    with emulator():
        must(ROOT / "tools/packaging/debian_root.sh", folder / "builder", "--variant=apt", "--architectures=arm64",
             "--skip=check/qemu", timeout=3600)
        must("cp", "-a", folder / "builder", folder / "user")
        builder, user = Root(folder / "builder"), Root(folder / "user")
        builder.lend_compiler()
        must("git", "clone", "--quiet", f"file://{ROOT}", builder.folder / "home/clone")
        made = builder.run(
            "cd clone; LOCKSTEP_SYSTEM_PATH=/lent:$PATH ./lockstep package --quick --out ../packages").split()
        check(len(made) == 3 and all(name.endswith("_arm64.deb") for name in made), "three packages for arm64", made)
        packages = shutil.copytree(builder.folder / "home/packages", user.folder / "home/packages")
        said = attempt("lintian", "--allow-root", "--fail-on", "error", *sorted(packages.glob("*.deb")))
        check(said.returncode == 0, "lintian finds no error", said.stdout + said.stderr)
        said = user.run("apt-get update; apt-get install -y ./packages/lockstep{,-node}_*.deb; lockstep demo")
        check("verdict: pass" in said, "in another root they install, and the demo runs", said[-1500:])
        check_digests(user)
        check_mixed_cluster(user, folder)
