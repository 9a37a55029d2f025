"""A lockstepctl that goes on while a test does other things."""

import os
import subprocess
import tempfile
from typing import IO

from cluster import LIMIT_SECONDS, Ctl, environment, until


def text_in(file: IO[bytes]) -> str:
    return os.pread(file.fileno(), 1 << 20, 0).decode("utf-8", "replace")


class Running:
    def __init__(self, ctl: Ctl, *words: str) -> None:
        self.files = (tempfile.TemporaryFile(), tempfile.TemporaryFile())
        self.process = subprocess.Popen(
            [ctl.program, *words], env=environment({"LOCKSTEP_SERVERS": ctl.servers}), stdin=subprocess.DEVNULL,
            stdout=self.files[0], stderr=self.files[1])

    @property
    def out(self) -> str:
        return text_in(self.files[0])

    @property
    def err(self) -> str:
        return text_in(self.files[1])

    def prints(self, text: str) -> bool:
        return bool(until(lambda: text in self.out))

    def says(self, text: str) -> bool:
        return bool(until(lambda: text in self.err))

    def end(self, by: int | None = None) -> int | None:
        """Its exit code, after that signal if any; None where it does not end."""
        if by is not None:
            self.process.send_signal(by)
        try:
            return self.process.wait(LIMIT_SECONDS)
        except subprocess.TimeoutExpired:
            return None

    def __enter__(self) -> "Running":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()

    def __str__(self) -> str:
        return f"exit {self.process.poll()}, stdout {self.out[:500]!r}, stderr {self.err[:500]!r}"
