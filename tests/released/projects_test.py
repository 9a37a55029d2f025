#!/usr/bin/env python3
"""projects_test.py BUILD_FOLDER COMPILER: the projects that each release generates work with this version."""

import importlib.util
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

import headers

ROOT = pathlib.Path(__file__).resolve().parents[2]
# The projects of 18bf908 have the names of built-in protocols that came later.
RELEASES = {"18bf908": ["bracha", "pbft"], "c045483": ["my_ring"]}
# From this release on, the projects are part of the released data.
KITS = ["d64806e", "44b99f1", "111e662"]
INITIALISERS = """
int main() {
  using lockstep::NodeId, lockstep::sim::Treason;
  const auto lie = Treason::Kind::lie;
  const std::vector nodes{NodeId(1), NodeId(2)};
  for (const Treason& older : {Treason{lie, {NodeId(1), NodeId(2)}}, Treason{lie, nodes}})
    if (older.to != nodes || older.times != UINT32_MAX) return 1;
  for (const Treason& newer : {Treason{lie, 3, nodes}, Treason{.kind = lie, .times = 3, .to = nodes}})
    if (newer.to != nodes || newer.times != 3) return 2;
  return Treason{lie, {}}.times == UINT32_MAX ? 0 : 3;
}
"""
CONSTRUCTORS = """#include "sim/world/byzantine/round_faults.hpp"
using namespace lockstep::byzantine;
static_assert(std::is_constructible_v<RoundFaults, const Host&, const Declaration&, const Schedule&>);
"""


def run(*command, **options):
    print(*command, flush=True)
    subprocess.run(command, check=True, **options)


def check_cpp(project, name, prefix, compiler):
    run("cmake", "-Bbuild", "-GNinja", f"-DCMAKE_PREFIX_PATH={prefix}", "-DCMAKE_BUILD_TYPE=None",
        f"-DCMAKE_CXX_COMPILER={compiler}", cwd=project)
    run("ninja", "-Cbuild", "-j2", "lockstep", cwd=project)
    run("build/lockstep", "run", "first.json", cwd=project)
    run("build/lockstep", "fuzz", name, "--seeds", "1..3", cwd=project)


def check_go(project, lockstep):
    """With the project's own copy of the package, and then with the current one."""
    for package in (None, ROOT / "sim/hosted/go/src/lockstep"):
        if package:
            shutil.rmtree(project / "lockstep")
            shutil.copytree(package, project / "lockstep")
        run("go", "build", cwd=project,
            env=os.environ | {"GOPROXY": "off", "GOFLAGS": "-buildvcs=false", "GO111MODULE": "on"})
        run(lockstep, "run", "first.json", cwd=project)


def check_kit(release, folder, prefix, compiler):
    lockstep = prefix / "bin/lockstep"
    folder.mkdir()
    run("tar", "-xf", ROOT / "tests/released/data" / release / "projects.tar.xz", "-C", folder)
    check_cpp(folder / "cpp", "my_ring", prefix, compiler)
    check_go(folder / "go", lockstep)
    for scenario in ("python/first.json", "register/first.json", "examples/paxos.json", "examples/viewstamped.json"):
        run(lockstep, "run", scenario, cwd=folder)
    for commands in folder.glob("commands.txt"):
        for project, *words in map(str.split, commands.read_text().splitlines()):
            run(lockstep, *words, cwd=folder / project)
    environment = os.environ | {"LOCKSTEP_PROGRAM": str(lockstep)}
    run(lockstep, "sweep", "compare.json", cwd=folder / "register")
    for project, protocol in (("python", "my_ring.py"), ("register", "register.py")):
        run(lockstep, "fuzz", protocol, "--seeds", "1..3", cwd=folder / project)
        pytest = sys.executable, "-m", "pytest", "-q"
        if project == "python":
            run(*pytest, cwd=folder / project, env=environment)  # with the project's copies of the library
            for copy in (folder / project).glob("*lockstep_*.py"):
                copy.unlink()
            for package in (folder / project).glob("lockstep"):
                shutil.rmtree(package)
        run(*pytest, cwd=folder / project, env=environment | {"PYTHONPATH": str(prefix / "share/lockstep/python")})


def main():
    build, compiler = sys.argv[1:]
    if any(subprocess.run(["git", "-C", ROOT, "cat-file", "-e", one], capture_output=True).returncode
           for one in RELEASES):
        print(f"skipped: the git history does not have all of {', '.join(RELEASES)}")
        return 77
    if not (shutil.which("ninja") and shutil.which("go") and importlib.util.find_spec("pytest")):
        print("skipped: it needs the packages ninja-build, golang-go and python3-pytest")
        return 77
    with tempfile.TemporaryDirectory(prefix="lockstep-released-") as scratch:
        folder = pathlib.Path(scratch)
        prefix = folder / "prefix"
        run("cmake", "--install", build, "--prefix", prefix, stdout=subprocess.DEVNULL)
        for release, names in RELEASES.items():
            tree = folder / release
            tree.mkdir()
            run("tar", "-x", "-C", tree, input=subprocess.check_output(["git", "-C", ROOT, "archive", release]))
            for name in names:
                run(sys.executable, tree / "tools/new.py", name, "--outside", folder / name)
                check_cpp(folder / name, name, prefix, compiler)
        run(sys.executable, tree / "tools/new.py", "python_ring", "--python", cwd=folder)
        run(prefix / "bin/lockstep", "run", "python_ring/first.json", cwd=folder)
        for release in KITS:
            check_kit(release, folder / release, prefix, compiler)

        paths = {path for release in (*RELEASES, *KITS) for path in headers.installed_by(release)
                 if not path.startswith("node/client/")}  # the C++ client is used from a checkout
        compile_ = [compiler, "-std=c++20", f"-I{prefix}/include/lockstep", "-xc++", "-"]
        run(*compile_, "-fsyntax-only", input="".join(f'#include "{path}"\n' for path in sorted(paths)), text=True)
        run(*compile_, "-fsyntax-only", input=CONSTRUCTORS, text=True)
        run(*compile_, "-o", folder / "forms", input='#include "sim/scenario/treason.hpp"' + INITIALISERS, text=True)
        run(folder / "forms")
    return 0


if __name__ == "__main__":
    sys.exit(main())
