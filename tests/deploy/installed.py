"""The packages and the sources, as somebody takes them who has no checkout: docs/how-to/install.md."""

import shutil
import sys

from support import PACKAGES, ROOT, attempt, blocks, check, must, need

PAGE = "docs/how-to/install.md"


def check_lintian(_):
    said = attempt("lintian", "--allow-root", "--fail-on", "error", *sorted(PACKAGES.glob("*.deb")))
    print(said.stdout, end="")
    check(said.returncode == 0, "lintian finds no error", said.stderr)


def lend_toolchain(root, folder):
    """Installs GCC and CMake as ./lockstep does where they are missing, and returns their folder in the root."""
    need("micromamba")
    checkout = folder / "checkout"
    shutil.copytree(ROOT / "tools", checkout / "tools", ignore=shutil.ignore_patterns("__pycache__"))
    must("env", "LOCKSTEP_SYSTEM_PATH=/usr/bin:/bin", f"root={checkout}", "bash", "-c",
         'source "$root/tools/setup.sh"; take_lock; install_compilers')
    inner = root / checkout.relative_to("/")
    inner.mkdir(parents=True)
    must("mount", "--bind", checkout, inner)
    return checkout / "build/toolchain/bin"


def check_bare_root(folder):
    root = folder / "root"
    must(ROOT / "tools/packaging/debian_root.sh", root, "--variant=apt", timeout=1800)
    for name in ("proc", "dev"):
        must("mount", "--rbind", f"/{name}", root / name)
    shutil.copy("/etc/hosts", root / "etc")
    shutil.copytree(PACKAGES, root / "home/build/packages", ignore=shutil.ignore_patterns("*.tar"))
    (root / "etc/apt/apt.conf.d/small").write_text('APT::Install-Recommends "false";\n')

    def inside(commands):
        return must("chroot", root, "env", "-i", "-C", "/home", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/tmp",
                    "DEBIAN_FRONTEND=noninteractive", "bash", "-ec", commands, timeout=1800)
    _, install = blocks(PAGE, "Debian packages")
    said = inside(f"apt-get update\n{install}")
    check(said.count("verdict: pass") == 2 and list(root.glob("home/results/runs/**/report.html")),
          "the demo runs, and its results lie below the current folder", said[-1500:])
    check("verdict: pass" in inside("lockstep run scenarios/raft/leader_partitioned.json --on processes"),
          "a story runs on real nodes")
    inside("apt-get install -y libc6-dev make doctest-dev man-db")
    tools = lend_toolchain(root, folder)
    check("--servers" in inside("man lockstepctl") and "--seeds" in inside("man lockstep"), "the manual pages open")
    built = inside(f"PATH={tools}:$PATH\n"
                   "lockstep new my_ring; cd my_ring; cmake -S . -B build; cmake --build build -j2\n"
                   "build/lockstep run first.json; build/lockstep run first.json --on processes")
    check(built.count("verdict: pass") == 2, "a protocol of one's own builds with lockstep-dev", built[-1500:])


def check_alerts(_):
    need("promtool")
    print(must(sys.executable, "-B", ROOT / "tests/node/monitoring_test.py", ROOT / "build"), end="")
    check(attempt("promtool", "check", "rules", ROOT / "deploy/monitoring/rules.yml").returncode == 0, "the rules")


def check_sources(folder):
    """What is committed, since a URL has nothing else."""
    must("git", "clone", "--quiet", f"file://{ROOT}", folder / "clone")
    check("verdict: pass" in must("./lockstep", "demo", cwd=folder / "clone", timeout=3600), "a clone builds its demo")
