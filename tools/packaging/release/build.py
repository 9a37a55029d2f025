#!/usr/bin/env python3
"""Builds the files of a release for Linux on x86-64, and prints their paths: the wheel lockstep-sim, an archive of the
same programs, and the source of the SimGrid that they contain. Needs micromamba and a network, but no root."""

import argparse
import os
import platform
import shutil
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True

from libraries import bundle_libraries, copy_licences  # noqa: E402
from toolchain import Failure, Toolchain, say  # noqa: E402

ROOT = Path(__file__).resolve().parents[3]
PLATFORM = "manylinux_2_28_x86_64"
MODULES = ("lockstep-simgrid.so", "lockstep-python.so")


def only(folder: Path, pattern: str) -> Path:
    found, = folder.glob(pattern)
    return found


def compile_wheel(tools: Toolchain, build: Path, stage: Path) -> Path:
    """Returns the unpacked wheel, whose programs still load the toolchain's libraries."""
    say("building Lockstep")
    tools.run("python", "-m", "build", "--wheel", "--no-isolation", f"-Cbuild-dir={build}",
              "-Ccmake.define.CMAKE_IGNORE_PREFIX_PATH=/;/usr;/usr/local", "--outdir", stage, ROOT)
    plain = only(stage, "*.whl")
    tools.run("wheel", "unpack", "--dest", stage / "wheel", plain)
    plain.unlink()
    return only(stage / "wheel", "*")


def pack_wheel(tools: Toolchain, files: Path, stage: Path) -> Path:
    prefix = files / "lockstep/_prefix"
    for module in MODULES:
        if not (prefix / "lib/lockstep" / module).exists():
            raise Failure(f"{module} was not built; look for the reason in CMake's output above")
    bundle_libraries(tools, prefix)
    copy_licences(tools, only(files, "*.dist-info") / "licenses")
    tools.run("wheel", "pack", "--dest-dir", stage, files)
    tools.run("wheel", "tags", "--remove", "--platform-tag", PLATFORM, only(stage, "*.whl"))
    return only(stage, "*.whl")


def pack_archive(tools: Toolchain, build: Path, version: str, stage: Path) -> Path:
    prefix = stage / f"lockstep-{version}"
    for component in ("lockstep", "lockstep-node"):
        tools.run("cmake", "--install", build, "--prefix", prefix, "--strip", "--component", component)
    bundle_libraries(tools, prefix)
    licences = prefix / "share/doc/lockstep/licenses"
    copy_licences(tools, licences)
    shutil.copy(ROOT / "LICENSE", licences)
    archive = stage / f"{prefix.name}-linux-x86_64.tar.gz"
    tools.run("tar", "--sort=name", "--owner=0", "--group=0", "-czf", archive, prefix.name, cwd=stage)
    return archive


def build_release(work: Path, out: Path, jobs: int) -> list[Path]:
    if (sys.platform, platform.machine()) != ("linux", "x86_64"):
        raise Failure("a release can be built only on Linux on x86-64; elsewhere, run pip install on this checkout")
    os.umask(0o022)
    out.mkdir(parents=True, exist_ok=True)
    tools, build = Toolchain(work, jobs), work / "build"
    tools.set_up()
    with tempfile.TemporaryDirectory(dir=work) as folder:
        stage = Path(folder)
        wheel = pack_wheel(tools, compile_wheel(tools, build, stage), stage)
        archive = pack_archive(tools, build, wheel.name.split("-")[1], stage)
        return [Path(shutil.copy(file, out)) for file in (wheel, archive, tools.simgrid_package)]


def default_jobs() -> int:
    """A compiler needs up to 1.6 GB."""
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    return max(1, min(os.cpu_count() or 1, memory // (1800 << 20)))


def main() -> int:
    parser = argparse.ArgumentParser("lockstep wheel", description=__doc__)
    parser.add_argument("--out", metavar="FOLDER", type=Path, default=ROOT / "build/dist",
                        help="write the files here (default: build/dist)")
    parser.add_argument("--work", metavar="FOLDER", type=Path, default=ROOT / "build/wheel",
                        help="keep the toolchain and the compiled files here for the next call (default: build/wheel)")
    parser.add_argument("--jobs", metavar="N", type=int, default=default_jobs(), help="run N compilers at once")
    try:
        options = parser.parse_args()
        if options.jobs < 1:
            parser.error("--jobs must be at least 1")
    except SystemExit as ended:
        return 64 if ended.code else 0
    try:
        print(*build_release(options.work.resolve(), options.out, options.jobs), sep="\n")
    except (Failure, OSError) as error:
        say(str(error))
        return 70
    except KeyboardInterrupt:
        say("interrupted; run the command again to resume")
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
