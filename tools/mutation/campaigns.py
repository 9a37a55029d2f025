"""Runs `lockstep fuzz` on the user's protocol, as it is or with other source text. No file of the user is written.

sdk/python/lockstep/_internal/planting.py is the other side, in the protocol's interpreter.
"""

import json
import os
import subprocess
import sys
import tempfile
import threading
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from steps import SIMULATOR, Failed

Summary = dict[str, Any]  # what `lockstep fuzz --json` prints
JUDGED = (0, 1, 2, 3)  # exit codes
REFUSED = (64, 65, 66, 73)


class Campaigns:
    """`arguments` are those that all campaigns share. Several threads may run campaigns at once."""

    def __init__(self, arguments: list[str], scratch: Path) -> None:
        self.arguments, self.scratch = arguments, scratch
        # The python3 in PATH may be a slow wrapper of this one, and each campaign starts it again.
        self.environment = os.environ | {"LOCKSTEP_PYTHON": os.environ.get("LOCKSTEP_PYTHON") or sys.executable}
        self.running: set[subprocess.Popen[bytes]] = set()
        self.is_stopped = False
        self.lock = threading.Lock()

    def stop(self) -> None:
        with self.lock:
            self.is_stopped = True
            for process in self.running:
                process.terminate()

    def fuzz(self, task: str, *flags: str) -> Summary:
        command = [str(SIMULATOR), "fuzz", "--json", "--no-write", "--stop-at=1", *flags, *self.arguments]
        with tempfile.TemporaryFile(dir=self.scratch) as errors:  # a changed protocol may print without end
            with self.lock:
                if self.is_stopped:
                    raise KeyboardInterrupt
                process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors,
                                           env=self.environment | {"_LOCKSTEP_MUTANTS": task})
                self.running.add(process)
            output, _ = process.communicate()
            with self.lock:
                self.running.remove(process)
            if process.returncode in JUDGED and output:
                summary: Summary = json.loads(output)
                return summary
            if process.returncode == 130 or self.is_stopped:
                raise KeyboardInterrupt
            errors.seek(max(0, errors.seek(0, os.SEEK_END) - 4000))
            why = errors.read().decode(errors="replace").strip().removeprefix("lockstep: ")
        if process.returncode in REFUSED:
            raise Failed(why, process.returncode)
        raise Failed(f"lockstep fuzz ended with exit code {process.returncode}: {why}")

    def unchanged(self, jobs: int) -> tuple[Summary, dict[str, set[int]]]:
        """Also returns the lines that ran, by the path of each of the protocol's own modules."""
        record = self.scratch / "lines"
        summary = self.fuzz(f"lines:{record}", f"--jobs={jobs}")
        if not record.exists():
            raise Failed("no line of the protocol was seen to run; if it is part of an installed package, name the "
                         "file in its source folder, and unset LOCKSTEP_PROGRAM if that names an older version")
        lines: dict[str, set[int]] = {}
        for path, line in map(json.loads, record.read_text(encoding="ascii").splitlines()):
            lines.setdefault(path, set()).add(line)
        return summary, lines

    def changed(self, sources: Mapping[str, str], ignored: Iterable[str], seconds: int) -> Summary:
        """A campaign that takes longer than `seconds` ends before its last seed."""
        with tempfile.NamedTemporaryFile("w", dir=self.scratch, encoding="ascii") as file:
            json.dump(sources, file)
            file.flush()
            return self.fuzz(f"sources:{file.name}", "--twice=0", f"--minutes={seconds / 60}", f"--patience={seconds}",
                             *(f"--ignore={rule}" for rule in ("shared state", *ignored)))
