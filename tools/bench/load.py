"""Load generators that several benchmarks use."""

import contextlib
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import threading
import time
import typing

from bench.cluster import MEBIBYTE, Caller, ProgramError

RATE, WRITERS = 1000, 8
Measured = typing.TypeVar("Measured")


def in_turns(measure: typing.Callable[[int], Measured], turn: int) -> tuple[Measured, Measured]:
    """Returns measure(0) and measure(1). Taking turns to go first cancels a drift in the machine's speed."""
    measured = {side: measure(side) for side in (turn % 2, 1 - turn % 2)}
    return measured[0], measured[1]


def write_random(path: pathlib.Path, mebibytes: int) -> None:
    with open(path, "wb") as out:
        out.writelines(os.urandom(MEBIBYTE) for _ in range(mebibytes))


@contextlib.contextmanager
def wrk(address: str, script: str, *arguments: str) -> typing.Iterator[subprocess.Popen[str]]:
    with tempfile.NamedTemporaryFile("w", suffix=".lua") as file:
        print(script, file=file, flush=True)
        command = ["wrk", "-t1", "-s", file.name, f"http://{address}", *arguments]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
            try:
                yield process
            finally:
                process.kill()


def run_wrk(address: str, script: str, *arguments: str, stop_after: float = 0) -> tuple[float, int]:
    """Returns the requests per second and their number. `stop_after` is for durations below wrk's minimum of 1 s."""
    with wrk(address, script, *arguments) as process:
        if stop_after:
            time.sleep(stop_after - 0.03)  # wrk ends at its next tenth of a second
            process.send_signal(signal.SIGINT)
        output = process.communicate()[0]
    found = re.search(r"(\d+) requests in.*Requests/sec: *([\d.]+)", output, re.S)
    if not found or "Non-2xx" in output or (found[1] == "0" and not stop_after):
        raise ProgramError(f"some requests failed:\n{output}")
    return float(found[2]), int(found[1])


class SteadyLoad:
    """RATE writes a second, or the share of fewer writers. Each is timed from when it was due, so a stall counts for
    all that it holds up."""

    def __init__(self, api: str, key: str = "steady", writers: int = WRITERS) -> None:
        self.api, self.key, self.over, self.failed = api, key, threading.Event(), 0
        self.times: list[float] = []
        self.threads = [threading.Thread(target=self.write, args=(n,)) for n in range(writers)]

    def write(self, number: int) -> None:
        caller, due = Caller(self.api), time.monotonic() + number / RATE
        while not self.over.wait(max(0.0, due - time.monotonic())):
            if caller.ask("PUT", f"/v1/kv/{self.key}-{number}?forward=1", b"v" * 256).status != 200:
                self.failed += 1
            self.times.append(time.monotonic() - due)
            due += WRITERS / RATE
        caller.connection.close()

    def take_p99_ms(self) -> float:
        times, self.times = sorted(self.times), []
        return 1000 * times[len(times) * 99 // 100]

    def __enter__(self) -> "SteadyLoad":
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.over.set()
        for thread in self.threads:
            thread.join()
