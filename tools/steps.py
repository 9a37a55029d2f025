"""What the subcommands that run a campaign, shrink its finding and write the report have in common."""

import argparse
import os
import shlex
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import NoReturn

ROOT = Path(__file__).resolve().parent.parent  # a checkout, or share/lockstep of an installation
INSTALLED = not (ROOT / "CMakeLists.txt").exists()
COMMAND = "lockstep" if INSTALLED else "./lockstep"
SIMULATOR = os.environ.get("LOCKSTEP_PROGRAM") or (ROOT.parent.parent / "lib/lockstep/lockstep" if INSTALLED
                                                   else ROOT / "lockstep")


class Failed(Exception):
    def __init__(self, message: str, code: int = 70) -> None:
        super().__init__(message)
        self.code = code


class Parser(argparse.ArgumentParser):
    """Has the flags of a campaign. `prog` is the subcommand."""

    def __init__(self, subcommand: str) -> None:
        super().__init__(prog=subcommand, add_help=False, allow_abbrev=False)
        self.add_argument("--seeds", default="1..200")
        self.add_argument("--set", action="append", default=[])
        self.add_argument("--jobs", default="1")

    def error(self, message: str) -> NoReturn:
        raise Failed(f"{message}; see {COMMAND} {self.prog} --help", 64)

    def perform(self, arguments: list[str], action: Callable[[argparse.Namespace], None]) -> int:
        """Returns the exit code."""
        try:
            action(self.parse_args(arguments))
        except (Failed, OSError) as error:
            print(f"lockstep {self.prog}: {error}", file=sys.stderr)
            return error.code if isinstance(error, Failed) else 70
        except KeyboardInterrupt:
            return 130
        return 0


def lockstep(*words: str, codes: tuple[int, ...] = (0,), capture: bool = True) -> str:
    """Shows a command and runs it. Returns its stdout if that is captured."""
    print("+", COMMAND, shlex.join(words), flush=True)
    done = subprocess.run([SIMULATOR, *words], stdout=subprocess.PIPE if capture else None, text=True)
    if done.returncode not in codes:
        raise Failed(f"{done.stdout or ''}lockstep {words[0]} ended with exit code {done.returncode}",
                     64 if done.returncode in (64, 65) else 70)
    return done.stdout or ""


def findings_in(folder: Path) -> set[tuple[int, int, Path]]:
    """The seed, modification time and path of each scenario that a campaign has saved in or below the folder."""
    return {(int(seed), file.stat().st_mtime_ns, file) for file in folder.rglob("seed-*.json")
            if (seed := file.stem.removeprefix("seed-")).isdecimal()}
