"""Unpacks a server's package into a folder of its own, without root and without starting a service.

A package is Debian's, or conda-forge's if its name starts with "conda-forge/". Its folder appears only when it is
complete. The simulator looks in the same place (docs/reference/programs.md), and runs `unpack.py PACKAGE` if the folder
is missing.
"""

import fcntl
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from steps import Failed

CONDA_FORGE = "conda-forge/"


def store() -> Path:
    cache = os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache"
    return Path(os.environ.get("LOCKSTEP_PACKAGES") or Path(cache, "lockstep", "packages")).absolute()


def call(*command: str | Path, cwd: Path, **variables: str) -> str:
    """Returns a package tool's output, or fails with the tool's first error."""
    done = subprocess.run(command, cwd=cwd, env=os.environ | {"LC_ALL": "C"} | variables, stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, errors="replace")
    if done.returncode != 0:
        errors = re.findall(r"^E: (.*)", done.stderr, re.M)
        raise Failed(errors[0] if errors else " ".join(done.stderr.split()[-60:]) or f"exit code {done.returncode}")
    return done.stdout


def download(package: str, folder: Path, *options: str) -> None:
    """Downloads a Debian package and those of its dependencies that this system lacks."""
    apt = ("apt-get", "-q", "-o", "APT::Cmd::Pattern-Only=true", "-o", f"Dir::Cache::pkgcache={folder}/cache.bin",
           *options)
    plan = call(*apt, "--simulate", "--no-install-recommends", "install", package, cwd=folder)
    name = package.partition("=")[0]
    # Another C library would not match the system's loader.
    lacking = set(re.findall(r"^Inst (\S+)", plan, re.M)) - {name, "libc6"}
    call(*apt, "download", package, *sorted(lacking), cwd=folder)


def with_own_lists(folder: Path) -> tuple[str, ...]:
    """Fetches current package lists into the folder, since only root may update the system's. Returns apt's options."""
    (folder / "lists" / "partial").mkdir(parents=True)
    (folder / "apt.conf").write_text("#clear APT::Update::Post-Invoke;\n#clear APT::Update::Post-Invoke-Success;\n")
    options = ("-c", f"{folder}/apt.conf", "-o", f"Dir::State::Lists={folder}/lists", "-o", f"Dir::Cache={folder}")
    call("apt-get", "-q", *options, "update", cwd=folder)
    return options


def repair_links(root: Path) -> None:
    """Points each link to the unpacked file if there is one, and otherwise to the installed file."""
    for link in [path for path in root.rglob("*") if path.is_symlink()]:
        installed = Path(os.path.normpath(Path("/", link.parent.relative_to(root), os.readlink(link))))
        unpacked = root / installed.relative_to("/")
        link.unlink()
        link.symlink_to(os.path.relpath(unpacked, link.parent) if os.path.lexists(unpacked) else installed)
    # Java's and PostgreSQL's programs get into PATH only through scripts that run at installation.
    for program in sorted(root.glob("usr/lib/*/*/bin/*")):
        link = root / "usr/bin" / program.name
        link.parent.mkdir(exist_ok=True)
        link.unlink(missing_ok=True)
        link.symlink_to(os.path.relpath(program, link.parent))


def compile_modules(root: Path) -> None:
    """Writes the bytecode that an installation would. Without it, each start of a server compiles its modules."""
    modules, python = root / "usr/lib/python3/dist-packages", Path("/usr/bin/python3")
    if not (modules.is_dir() and python.exists()):
        return
    if subprocess.run([python, "-m", "compileall", "-qq", modules], stdin=subprocess.DEVNULL).returncode != 0:
        print("some Python modules could not be compiled in advance, so they will start more slowly", flush=True)


def unpack_debian(package: str, folder: Path, scratch: Path) -> None:
    if not (shutil.which("apt-get") and shutil.which("dpkg-deb")):
        raise Failed("this system does not use Debian's packages")
    try:
        download(package, scratch)
    except Failed as error:
        print(f"{error}; trying again with current package lists", flush=True)
        download(package, scratch, *with_own_lists(scratch))
    for archive in sorted(scratch.glob("*.deb")):
        call("dpkg-deb", "--extract", archive, "root", cwd=scratch)
    repair_links(scratch / "root")
    compile_modules(scratch / "root")
    (scratch / "root").rename(folder)


def unpack_conda(package: str, folder: Path, scratch: Path) -> None:
    tool = next(filter(shutil.which, ("micromamba", "mamba", "conda")), None)
    if tool is None:
        raise Failed("none of micromamba, mamba and conda is in PATH; install one, which needs no root")
    # An environment contains its own path, so it cannot be moved when it is complete.
    environment = folder.with_name(f".{folder.name}")
    if environment.exists():
        shutil.rmtree(environment)
    call(tool, "create", "--yes", "--prefix", environment, "--override-channels", "--channel", "conda-forge",
         package.removeprefix(CONDA_FORGE), cwd=scratch, CONDA_PKGS_DIRS=str(scratch), MAMBA_ROOT_PREFIX=str(scratch))
    folder.unlink(missing_ok=True)
    folder.symlink_to(environment.name)


def unpack(package: str) -> Path:
    """Returns the package's folder. Does nothing else if the folder exists."""
    folder = store() / package
    if folder.is_dir():
        return folder
    try:
        folder.parent.mkdir(parents=True, exist_ok=True)
        lock = open(store() / ".lock", "a")
    except OSError as error:
        raise Failed(f"cannot write to {store()}: {error.strerror}; name another folder in LOCKSTEP_PACKAGES") from None
    with lock, tempfile.TemporaryDirectory(prefix=".download-", dir=store()) as scratch:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not folder.is_dir():
            print(f"fetching {package}", flush=True)
            try:
                (unpack_conda if package.startswith(CONDA_FORGE) else unpack_debian)(package, folder, Path(scratch))
            except Failed as error:
                raise Failed(f"cannot fetch {package}: {error}\n  Check config.packages and your network connection, "
                             f"or copy the server's programs into {folder}/bin.") from None
    return folder


if __name__ == "__main__":
    try:
        unpack(sys.argv[1])
    except (Failed, OSError) as failure:
        sys.exit(f"lockstep: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)
