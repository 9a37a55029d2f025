#!/usr/bin/env python3
"""projects_test.py BUILD_FOLDER COMPILER: the projects that each release generates work with this version."""

import pathlib
import shutil
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
# The projects of 18bf908 have the names of built-in protocols that came later.
RELEASES = {"18bf908": ["bracha", "pbft"], "c045483": ["my_ring"]}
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


def run(*command, **options):
    print(*command, flush=True)
    subprocess.run(command, check=True, **options)


def main():
    build, compiler = sys.argv[1:]
    if any(subprocess.run(["git", "-C", ROOT, "cat-file", "-e", one], capture_output=True).returncode
           for one in RELEASES):
        print(f"skipped: the git history does not have all of {', '.join(RELEASES)}")
        return 77
    if not shutil.which("ninja"):
        print("skipped: it needs the package ninja-build")
        return 77
    with tempfile.TemporaryDirectory(prefix="lockstep-released-") as scratch:
        folder = pathlib.Path(scratch)
        prefix, headers = folder / "prefix", set()
        run("cmake", "--install", build, "--prefix", prefix, stdout=subprocess.DEVNULL)
        for release, names in RELEASES.items():
            tree = folder / release
            tree.mkdir()
            run("tar", "-x", "-C", tree, input=subprocess.check_output(["git", "-C", ROOT, "archive", release]))
            headers |= {str(path.relative_to(tree)) for part in ("core", "sim", "command_line")
                        for path in (tree / part).rglob("*.hpp") if "_for_tests" not in path.name}
            for name in names:
                project = folder / name
                run(sys.executable, tree / "tools/new.py", name, "--outside", project)
                run("cmake", "-Bbuild", "-GNinja", f"-DCMAKE_PREFIX_PATH={prefix}", "-DCMAKE_BUILD_TYPE=None",
                    f"-DCMAKE_CXX_COMPILER={compiler}", cwd=project)
                run("ninja", "-Cbuild", "-j2", "lockstep", cwd=project)
                run("build/lockstep", "run", "first.json", cwd=project)
                run("build/lockstep", "fuzz", name, "--seeds", "1..3", cwd=project)
        run(sys.executable, tree / "tools/new.py", "python_ring", "--python", cwd=folder)
        run(prefix / "bin/lockstep", "run", "python_ring/first.json", cwd=folder)

        compile_ = [compiler, "-std=c++20", f"-I{prefix}/include/lockstep", "-xc++", "-"]
        run(*compile_, "-fsyntax-only", input="".join(f'#include "{path}"\n' for path in sorted(headers)), text=True)
        run(*compile_, "-o", folder / "forms", input='#include "sim/scenario/treason.hpp"' + INITIALISERS, text=True)
        run(folder / "forms")
    return 0


if __name__ == "__main__":
    sys.exit(main())
