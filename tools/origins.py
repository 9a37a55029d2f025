"""What all records of published measurements share: their origin, and the marked blocks that they fill in pages."""

import functools
import os
import platform
import re
import subprocess
import textwrap
import zlib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
NOT_RECORDED = "not recorded"
# The files that can change a measurement, for git.
CODE = (".", ":!*.md", ":!results", ":!tests/records")


class RecordError(Exception):
    """A list of measurements, a record or a page has a mistake."""


@dataclass(frozen=True, order=True)
class Origin:
    version: str = NOT_RECORDED
    commit: str = NOT_RECORDED
    hardware: str = NOT_RECORDED
    command: str = NOT_RECORDED
    is_exact: bool = True  # False if the commit is only known to have published the result

    @staticmethod
    def here(command: str) -> "Origin":
        return Origin(version(), commit(), f"{os.cpu_count()} CPUs, {processor()}", command)

    def is_current(self, command: str) -> bool:
        """Whether the command would measure the same code on the same hardware again."""
        now = Origin.here(command)
        return self.is_exact and (self.command, self.hardware) == (command, now.hardware) and is_this_code(self.commit)


def _git(*words: str) -> bytes | None:
    """None without git, outside a clone, and if the history lacks a commit."""
    try:
        done = subprocess.run(["git", *words], cwd=ROOT, capture_output=True)
    except FileNotFoundError:
        return None
    return None if done.returncode else done.stdout


@functools.cache
def commit() -> str:
    """The checkout's commit, with a checksum of the uncommitted changes to its code."""
    head, changes = _git("rev-parse", "--short=8", "HEAD"), _git("diff", "HEAD", "--", *CODE)
    if head is None:
        return NOT_RECORDED
    return head.decode().strip() + (f"+{zlib.crc32(changes):08x}" if changes else "")


@functools.cache
def is_this_code(other: str) -> bool:
    """Stays true when only pages and results are committed."""
    return other != NOT_RECORDED and (other == commit() or _git("diff", "--quiet", other, "--", *CODE) is not None)


@functools.cache
def version(of_commit: str = "") -> str:
    """The version of a commit, or else of the checkout."""
    text = (_git("show", f"{of_commit.partition('+')[0]}:CMakeLists.txt") if of_commit
            else (ROOT / "CMakeLists.txt").read_bytes())
    found = re.search(rb"project\(lockstep VERSION ([\d.]+)", text or b"")
    return found[1].decode() if found else NOT_RECORDED


def processor() -> str:
    model = re.search(r"model name\s*: (.+)", Path("/proc/cpuinfo").read_text(encoding="utf-8"))
    return model[1] if model else platform.machine()


def listed(words: Iterable[str]) -> str:
    *others, last = dict.fromkeys(words)
    return f"{', '.join(others)} and {last}" if others else last


def note_on_versions(versions: Iterable[str]) -> str:
    """A sentence with a space before it, for places that are too short for `describe`. Empty if all are current."""
    used = set(versions)
    older = sorted(used - {version(), NOT_RECORDED})
    names = [f"the older version{'s' * (len(older) > 1)} {listed(older)}"] if older else []
    names += ["an unrecorded version"] if NOT_RECORDED in used else []
    return f" {'Partly measured on' if version() in used else 'Measured on'} {listed(names)}." if names else ""


def describe(origins: Iterable[Origin]) -> str:
    def place(one: Origin) -> str:
        return (f"commit {NOT_RECORDED}" if one.commit == NOT_RECORDED
                else f"{'' if one.is_exact else 'published in '}commit `{one.commit}`")

    def code(number: str) -> str:
        name = ("**an unrecorded version**" if number == NOT_RECORDED
                else f"version {number}" if number == version() else f"**the older version {number}**")
        places = listed(place(one) for one in some if one.version == number)
        return f"{name} ({re.sub('(?<=.)published in commit ', '', places)})"

    some = sorted(origins)
    commands = (one.command if one.command == NOT_RECORDED else f"`{one.command}`" for one in some)
    return (f"Command: {listed(commands)}. Hardware: {listed(one.hardware for one in some)}. "
            f"Code: {listed(code(one.version) for one in some)}.")


def number_origins(origins: Iterable[Origin]) -> tuple[dict[Origin, int], list[str]]:
    """For a table whose column *Origin* refers to a list. Returns the numbers and the lines of the list."""
    numbers = {one: number for number, one in enumerate(sorted(set(origins)), 1)}
    return numbers, [f"{number}. {describe([one])}" for one, number in numbers.items()]


def wrap(text: str) -> list[str]:
    """Breaks no link and no code, and leaves a unit with its number."""
    glued = re.sub(r"\[[^]]*\]\([^)]*\)|`[^`]*`|\d \S{1,3}(?!\w)", lambda found: found[0].replace(" ", "\0"),
                   " ".join(text.split()))
    return [line.replace("\0", " ")
            for line in textwrap.wrap(glued, 116, break_long_words=False, break_on_hyphens=False)]


def block(marker: str, name: str, lines: list[str]) -> list[str]:
    gap = [""] if any(not line or line.startswith(("|", "- ")) for line in lines) else []
    return [f"<!-- {marker}: {name} -->", *gap, *lines, *gap, "<!-- end -->"]


def fill_blocks(file: Path, marker: str, parts: Mapping[str, list[str]]) -> tuple[str, set[str]]:
    """Returns the file with new lines between each `<!-- MARKER: PART -->` and `<!-- end -->`, and the used parts."""
    used = set()

    def replace(found: re.Match[str]) -> str:
        indent, name, old = found.groups()
        if name not in parts:
            raise RecordError(f"{file}: there is no part '{name}'; choose from {', '.join(parts)}")
        if not old.endswith("<!-- end -->"):
            raise RecordError(f"{file}: the block '{name}' does not end; add the line '<!-- end -->'")
        used.add(name)
        return "\n".join((indent + line).rstrip() for line in block(marker, name, parts[name]))

    text = re.sub(rf"^( *)<!-- {marker}: ([^\n]+?) -->$(.*?(?:<!-- [^\n]*? -->|\Z))", replace,
                  file.read_text(encoding="utf-8"), flags=re.MULTILINE | re.DOTALL)
    return text, used


def replace_file(file: Path, text: str) -> None:
    draft = file.with_name(f".{file.name}.new")
    draft.write_text(text, encoding="utf-8")
    draft.replace(file)
