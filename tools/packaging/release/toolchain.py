"""The compiler and the libraries of a release: pinned conda-forge packages, and SimGrid from its source package."""

import hashlib
import os
import shlex
import shutil
import subprocess
import sys
import urllib.request
from pathlib import Path

HERE = Path(__file__).resolve().parent
TRIPLET = "x86_64-conda-linux-gnu"
SIMGRID_SOURCE = "simgrid_3.32.orig.tar.xz"
SIMGRID_SHA256 = "4b413d8e9d9b29b8e086b2f3edaec5b1149d7eb52b2e134f1ed13d30891ece7b"
SIMGRID_MIRRORS = ("http://deb.debian.org/debian", "http://archive.debian.org/debian")
# Debian's SimGrid links ns-3 and GSL, which are under the GPL. Without its optional parts, SimGrid needs only the
# C and C++ runtimes.
SIMGRID_OPTIONS = [
    *(f"-Denable_{part}=OFF" for part in ("ns3", "smpi", "fortran", "java", "msg", "python", "documentation", "lto")),
    "-Dminimal-bindings=ON", "-DCMAKE_DISABLE_FIND_PACKAGE_Eigen3=ON", "-DCMAKE_DISABLE_FIND_PACKAGE_Graphviz=ON",
    # SimGrid's own choice is -O3, and CMake's would define NDEBUG, with which SimGrid is not tested.
    "-Denable_compile_optimizations=OFF", "-DCMAKE_BUILD_TYPE=Release",
    *(f"-DCMAKE_{language}_FLAGS_RELEASE=-O2 -g0 -fno-strict-aliasing" for language in ("C", "CXX"))]


class Failure(Exception):
    """A step has failed. The text says which, and what to do."""


def say(text: str) -> None:
    print(f"lockstep: {text}", file=sys.stderr, flush=True)


def run(*command: str | Path, env: dict[str, str] | None = None, cwd: Path | None = None) -> None:
    """Standard output is kept for the paths of the results."""
    words = [str(word) for word in command]
    if subprocess.run(words, env=env, cwd=cwd, stdout=sys.stderr).returncode != 0:
        raise Failure(f"this command failed, for the reason printed above: {shlex.join(words)}")


def micromamba(*arguments: str | Path) -> None:
    program = shutil.which("micromamba")
    if program is None:
        raise Failure("micromamba is not in PATH; install it as https://mamba.readthedocs.io describes")
    run(program, *arguments, "--yes", "--quiet", "--no-rc")


def is_done(stamp: Path, inputs: str) -> bool:
    return stamp.exists() and stamp.read_text() == inputs


def download_simgrid(file: Path) -> None:
    problems = []
    for mirror in SIMGRID_MIRRORS:
        url = f"{mirror}/pool/main/s/simgrid/{SIMGRID_SOURCE}"
        try:
            with urllib.request.urlopen(url, timeout=60) as answer:
                file.write_bytes(answer.read())
            return
        except OSError as error:
            problems.append(f"{url}: {error}")
    raise Failure(f"cannot download SimGrid ({'; '.join(problems)}); put a copy at {file}")


class Toolchain:
    """Everything lies in the work folder. A step that has succeeded is repeated only if its inputs change."""

    def __init__(self, work: Path, jobs: int) -> None:
        self.work = work
        self.scratch = work / "scratch"
        self.jobs = jobs
        self.prefix = work / "toolchain"
        self.simgrid = work / "simgrid"
        self.simgrid_package = work / SIMGRID_SOURCE
        self.simgrid_source = work / "simgrid-source"
        self.packages = (HERE / "toolchain.txt").read_text()

    def tool(self, name: str) -> Path:
        prefixed = self.prefix / "bin" / f"{TRIPLET}-{name}"
        return prefixed if prefixed.exists() else self.prefix / "bin" / name

    def environment(self) -> dict[str, str]:
        """Nothing that the caller has exported for other builds reaches this one."""
        kept = {name: value for name, value in os.environ.items() if name in ("HOME", "TMPDIR", "SOURCE_DATE_EPOCH")}
        return kept | {
            "PATH": f"{self.prefix}/bin:/usr/bin:/bin", "LC_ALL": "C.UTF-8", "PYTHONNOUSERSITE": "1",
            "CC": str(self.tool("gcc")), "CXX": str(self.tool("g++")),
            "LDFLAGS": f"-Wl,--as-needed -Wl,-rpath-link,{self.prefix}/lib",
            "CCACHE_DIR": str(self.work / "ccache"), "CMAKE_GENERATOR": "Ninja",
            "CMAKE_PREFIX_PATH": f"{self.prefix}:{self.simgrid}", "CMAKE_BUILD_PARALLEL_LEVEL": str(self.jobs)}

    def run(self, *command: str | Path, cwd: Path | None = None) -> None:
        """Runs in a scratch folder by default, because SimGrid's build leaves a probe in the current directory."""
        run(*command, env=self.environment(), cwd=cwd or self.scratch)

    def set_up(self) -> None:
        self.scratch.mkdir(parents=True, exist_ok=True)
        self.install_packages()
        self.build_simgrid()

    def install_packages(self) -> None:
        stamp = self.work / "toolchain.done"
        if is_done(stamp, self.packages):
            return
        say("installing the toolchain")
        stamp.unlink(missing_ok=True)
        if self.prefix.exists():
            shutil.rmtree(self.prefix)
        micromamba("create", "--prefix", self.prefix, "--file", HERE / "toolchain.txt")
        stamp.write_text(self.packages)

    def build_simgrid(self) -> None:
        stamp, inputs = self.work / "simgrid.done", f"{SIMGRID_SHA256}\n{SIMGRID_OPTIONS}\n{self.packages}"
        if is_done(stamp, inputs):
            return
        say("building SimGrid")
        if not self.simgrid_package.exists():
            download_simgrid(self.simgrid_package)
        if hashlib.sha256(self.simgrid_package.read_bytes()).hexdigest() != SIMGRID_SHA256:
            raise Failure(f"{self.simgrid_package} has the wrong checksum; delete it and run the command again")
        self.simgrid_source.mkdir(exist_ok=True)
        self.run("tar", "-xf", self.simgrid_package, "-C", self.simgrid_source, "--strip-components=1")
        build = self.work / "simgrid-build"
        self.run("cmake", "-Wno-author", "--log-level=ERROR", "-S", self.simgrid_source, "-B", build, *SIMGRID_OPTIONS,
                 f"-DCMAKE_INSTALL_PREFIX={self.simgrid}", "-DCMAKE_INSTALL_LIBDIR=lib",
                 "-DCMAKE_INSTALL_MESSAGE=NEVER", f"-DCMAKE_PROJECT_INCLUDE={HERE / 'simgrid.cmake'}")
        self.run("cmake", "--build", build, "--target", "install")
        stamp.write_text(inputs)
