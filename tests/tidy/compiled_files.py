"""Finds compiled programs and libraries that git has, or that `git add` would take."""

import os
import shutil
import subprocess
from pathlib import Path

# ELF, a static library, 64-bit Mach-O and PE
SIGNATURES = (b"\x7fELF", b"!<arch>\n", b"\xcf\xfa\xed\xfe", b"MZ\x90\x00")


def is_compiled(path: Path) -> bool:
    if path.is_symlink() or not path.is_file():
        return False
    with path.open("rb") as file:
        return file.read(8).startswith(SIGNATURES)


def compiled_files(root: str) -> list[str] | None:
    """None if git cannot list the files, as in an unpacked archive."""
    if not shutil.which("git"):
        return None
    listed = subprocess.run(["git", "-C", root, "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                            capture_output=True)
    if listed.returncode != 0:
        return None
    return sorted(name for name in os.fsdecode(listed.stdout).split("\0") if is_compiled(Path(root, name)))
