"""Minimal systems in folders, in which an ordinary user without a compiler or a network runs commands."""

import pathlib
import shlex
import shutil
import subprocess

USER = 1000
# Each Python is a conda-forge environment. The newest has no plotting packages in its first months.
ENVIRONMENTS = {
    "base": ["sysroot_linux-64=2.28", "bash", "coreutils", "tar"],
    "oldest": ["python=3.10", "pip", "pytest"],
    "newest": ["python>=3.15", "pip", "pytest"],
    "pip": ["python", "pip", "scikit-build-core>=1.0"],
    "notebook": ["python", "pip", "matplotlib-base", "pandas", "scipy", "nbclient", "ipykernel"]}


def make_once(folder, command):
    done = folder.with_name(folder.name + ".done")
    if not done.exists() or done.read_text() != repr(command):
        print(f"making {folder}", flush=True)
        if folder.exists():
            shutil.rmtree(folder)
        subprocess.run(command, check=True)
        done.write_text(repr(command))
    return folder


def environment(work, name):
    return make_once(work / name, ["micromamba", "create", "--yes", "--quiet", "--no-rc", "--prefix", str(work / name),
                                   "--channel", "conda-forge", *ENVIRONMENTS[name]])


class Root:
    """Mounts exist only in the namespaces of one command, so the folder can be deleted at any time."""

    def __init__(self, folder, python, path, shared):
        self.folder, self.python, self.path, self.shared = folder, python, path, shared

    def command(self, home, script, cwd=""):
        """`home` appears as /user."""
        mounts = [["mount", "-t", "proc", "proc", self.folder / "proc"],
                  ["mount", "--rbind", "/dev", self.folder / "dev"],
                  *(["mount", "-t", "tmpfs", "tmpfs", self.folder / name] for name in ("tmp", "dev/shm")),
                  ["mount", "--mkdir", "--bind", home, self.folder / "user"],
                  *(["mount", "--mkdir", "--bind", "-o", "ro", one, f"{self.folder}{one}"] for one in self.shared)]
        start = ["exec", "chroot", f"--userspec={USER}:{USER}", self.folder, "/usr/bin/env", "-i", "-C",
                 f"/user/{cwd}", "HOME=/user", f"PATH={self.path}", "sh", "-ec", script]
        steps = [["ip", "link", "set", "lo", "up"], *mounts, start]
        return ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "sh", "-ec",
                "\n".join(shlex.join(map(str, step)) for step in steps)]


def old_glibc(work, python):
    """The loader finds nothing but glibc 2.28. The shell and Python load their own libraries."""
    base, interpreter, folder = environment(work, "base"), environment(work, python), work / "glibc-2.28"
    if not (folder / "bin").exists():
        for name in ("lib64", "usr/bin", "etc", "proc", "dev", "tmp"):
            (folder / name).mkdir(parents=True, exist_ok=True)
        for name in ("ld-linux-x86-64", "libc", "libdl", "libm", "libnss_files", "libpthread", "libresolv", "librt",
                     "libutil"):
            for library in pathlib.Path(base, "x86_64-conda-linux-gnu/sysroot/lib64").glob(f"{name}.so.[0-9]"):
                shutil.copy(library, folder / "lib64")
        (folder / "etc/passwd").write_text(f"user:x:{USER}:{USER}::/user:/bin/sh\n")
        (folder / "etc/hosts").write_text("127.0.0.1 localhost\n")
        for tool in ("bash", "env", "tar", "ls", "head", "cat", "chmod", "nproc", "mkdir", "ln", "date",
                     "dirname", "basename", "realpath", "readlink"):
            (folder / "usr/bin" / tool).symlink_to(base / "bin" / tool)
        (folder / "usr/bin/sh").symlink_to("bash")
        (folder / "bin").symlink_to("usr/bin")
    return Root(folder, f"{interpreter}/bin/python3", "/usr/bin", [base, interpreter])


def debian_13(work):
    folder = work / "debian-13"
    make_once(folder, ["mmdebstrap", "--quiet", "--variant=essential", "--include=python3-venv,python3-pytest",
                       "trixie", str(folder), "deb http://deb.debian.org/debian trixie main"])
    return Root(folder, "/usr/bin/python3", "/usr/bin:/bin", [])
