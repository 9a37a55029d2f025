#!/usr/bin/env python3
"""The short part of `./lockstep test deploy`: the packages are built and unpacked, and their programs work outside of
the checkout; a project takes the library from a git URL. It needs no root and no network."""

import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from support import ROOT, attempt, check, must, report

SKIPPED = 77
PROGRAM = """#include "core/wire/crc32c.hpp"
int main() { return lockstep::wire::crc32c("123456789") == 0xE3069283 ? 0 : 1; }
"""


def check_packages(folder):
    root, home = folder / "root", folder / "home"
    packages = must(ROOT / "lockstep", "package", "--quick", "--out", folder, cwd=folder).split()
    check(sorted(name.split("_")[0] for name in packages) == ["lockstep", "lockstep-dev", "lockstep-node"], "three",
          packages)
    home.mkdir()

    def unpack(name):
        must("dpkg-deb", "--extract", next(folder.glob(f"{name}_*.deb")), root)

    def lockstep(*words):
        return attempt(root / "usr/bin/lockstep", *words, cwd=home)
    unpack("lockstep")
    check("verdict: pass" in lockstep("demo").stdout and list(home.glob("results/runs/**/report.html")),
          "the demo leaves its report below the current folder")
    story = lockstep("list").stdout.split()[0]
    check(lockstep("validate", story).returncode == 0, "a story is called as the list has it", story)
    (home / "mine.json").write_text((ROOT / "scenarios/lamport/paper_regions.json").read_text())
    check(lockstep("validate", "mine.json").returncode == 0, "one's own finds the platforms")
    with subprocess.Popen([root / "usr/bin/lockstep", "debug", story], cwd=home, stdout=subprocess.PIPE) as debugger:
        printed = debugger.stdout.readline()
        debugger.terminate()
    check(printed.startswith(b"Open http://127.0.0.1:"), "the debugger finds its server", printed)
    check("failover" in lockstep("study").stdout, "the studies are there")
    check(lockstep("docs", "--no-open").stdout.endswith("/usr/share/lockstep/site/docs/index.html\n"),
          "so is the manual's site")
    check("etcd_lease" in lockstep("program").stdout, "so are the examples of whole programs")
    check("lockstep-node" in lockstep("run", story, "--on", "processes").stderr, "lockstepd is another package")
    check("lockstep-dev" in lockstep("new", "my_ring").stderr, "so are the headers")
    check(lockstep("new", "my_ring", "--python").returncode == 0, "a protocol in Python needs neither")
    planted = lockstep("mutants", "my_ring/my_ring.py", "--changes", "1", "--seeds", "1..20")
    check("changes: 1 " in planted.stdout, "mutants plants a bug in it", planted.stdout + planted.stderr)
    real = lockstep("run", "my_ring/first.json", "--on", "processes", "--set", "duration=1 s", "--set", "faults=[]",
                    "--set", "expect={}")
    check("verdict: pass" in real.stdout, "and runs on real nodes", real)
    commands = [json.loads(file.read_text())["command"] for file in home.glob("results/runs/*/latest/manifest.json")]
    check({command.split()[0] for command in commands} == {"lockstep"}, "results name the installed command", commands)
    found = must(sys.executable, "-Bc", "from plots.installation import *; print(COMMAND, PROGRAM.is_file())",
                 cwd=root / "usr/share/lockstep")
    check(found.split() == ["lockstep", "True"], "plots and notebooks use the installed program", found)
    check(lockstep("test").returncode == lockstep("no-such-word").returncode == 64, "what cannot be is refused")
    unpack("lockstep-node")
    check(lockstep("ctl", "--servers", "127.0.0.1:1", "ready").returncode == 1, "nobody is ready at port 1")
    started = re.findall(r"^ExecStart=(?:/usr/bin/python3 -B )?(\S+)", "".join(
        unit.read_text() for unit in root.glob("lib/systemd/system/*")), re.M)
    check(len(started) == 3 and all((root / path[1:]).is_file() for path in started), "the units start what is there",
          started)
    rules = [root / "usr/share/lockstep" / name for name in ("services.json", "member/services.py")]
    check(all(file.is_file() and not file.is_symlink() for file in rules), "the services' rules are files, not links")


def check_fetch_content(folder):
    """As docs/how-to/install.md has it."""
    cmake_program = (shutil.which("cmake"), f"-DCMAKE_CXX_COMPILER={shutil.which('g++')}")  # not those in /usr/bin
    lines = re.search(r"```cmake\n(.*?)```", (ROOT / "docs/how-to/install.md").read_text(), re.S)[1]
    (folder / "CMakeLists.txt").write_text(
        f"cmake_minimum_required(VERSION 4.4)\nproject(mine CXX)\nadd_executable(mine main.cpp)\n{lines}")
    (folder / "main.cpp").write_text(PROGRAM)
    commit = must("git", "-C", ROOT, "rev-parse", "HEAD").strip()
    must(*cmake_program, "-S", folder, "-B", folder / "build", "-G", "Ninja", f"-DLOCKSTEP_URL=file://{ROOT}",
         f"-DLOCKSTEP_COMMIT={commit}", "-DLOCKSTEP_CORE_ONLY=ON",
         *(f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON" for name in ("Boost", "fmt", "nlohmann_json", "xtensor", "ZLIB")))
    must("ninja", "-C", folder / "build", "-j2", timeout=None)  # the limit of the whole test applies
    check(attempt(folder / "build/mine").returncode == 0, "a program has the core from a git URL")
    must(*cmake_program, folder / "build", "-DLOCKSTEP_CORE_ONLY=OFF", "-UCMAKE_DISABLE_FIND_PACKAGE_*")
    output = must("ninja", "-C", folder / "build", "-j2", timeout=None)
    check("lockstep_sim" not in output, "and builds no more than it links")

    project = folder / "my_ring"
    must(ROOT / "lockstep", "new", "my_ring", "--outside", project)
    cmake = project / "CMakeLists.txt"
    cmake.write_text(cmake.read_text().replace("find_package(Lockstep REQUIRED)", lines.partition("target_link")[0]))
    must(*cmake_program, "-S", project, "-B", project / "build", "-G", "Ninja", f"-DLOCKSTEP_URL=file://{ROOT}",
         f"-DLOCKSTEP_COMMIT={commit}")
    commands = must("ninja", "-C", project / "build", "-t", "commands", "protocol-lockstep")
    check("-o _deps/lockstep-build/lockstep-simgrid.so" in commands
          and f"-rpath,{project}/build/_deps/lockstep-build" in commands,
          "a project with lockstep_protocol() builds SimGrid's module, and its program looks for the module there")


def main():
    trials = [one for one in (check_packages, check_fetch_content) if one.__name__ in sys.argv[1:] or not sys.argv[1:]]
    built = shutil.which("dh") and (ROOT / "build/lockstepd").exists() and not attempt(
        "dpkg-query", "--status", "build-essential").returncode
    if check_packages in trials and not built or not (ROOT / ".git").exists():
        print("skipped: it needs debhelper, build-essential and a clone with a build/; run ./lockstep test packages")
        return SKIPPED
    if check_fetch_content in trials and not shutil.which("ninja"):
        print("skipped: it needs the package ninja-build")
        return SKIPPED
    for trial in trials:
        with tempfile.TemporaryDirectory(prefix="lockstep-packages-") as name:
            trial(pathlib.Path(name))
    return report()


if __name__ == "__main__":
    sys.exit(main())
