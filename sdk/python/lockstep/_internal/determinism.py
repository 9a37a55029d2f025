"""Replaces Python's clocks and randomness, so that an unmodified library follows the simulated node that calls it.

The replacements stay for the life of the interpreter, because a library may keep its own references to them.
"""

from __future__ import annotations

import os
import random
import time
from typing import Any, Callable

EPOCH = 1_700_000_000 * 10**9  # the wall clock when a run begins, in nanoseconds
UPTIME = 1000 * 10**9  # the other clocks; a library may take 0 for "never"
READING = 1000  # each reading takes this long, so that a loop that waits for the clock ends


class Replacements:
    def __init__(self) -> None:
        self.follow(None)
        for name in ("time", "monotonic", "perf_counter", "process_time", "thread_time"):
            self.replace_clock(name, EPOCH if name == "time" else UPTIME)
        setattr(time, "clock_gettime_ns", lambda clock: self.read(EPOCH if clock == time.CLOCK_REALTIME else UPTIME))
        setattr(time, "clock_gettime", lambda clock: time.clock_gettime_ns(clock) / 1e9)
        setattr(time, "sleep", self.sleep)
        for name in random.__all__:
            if isinstance(getattr(getattr(random, name), "__self__", None), random.Random):
                setattr(random, name, self.drawing(name))
        setattr(os, "urandom", self.drawing("randbytes"))
        setattr(random, "_urandom", os.urandom)  # of SystemRandom and the module secrets
        seed = random.Random.seed
        setattr(random.Random, "seed", lambda own, a=None, version=2: seed(
            own, self.generator.getrandbits(64) if a is None else a, version))

    def follow(self, machine: Any) -> None:
        """Call this before each step, and with None before a run."""
        self.generator: random.Random = random.Random(0) if machine is None else machine.random
        self.step_began: int = 0 if machine is None else machine.now
        self.state: dict[str, Any] = {} if machine is None else vars(machine)

    def advance(self, nanoseconds: int) -> int:
        """A node's clock never goes back during one start, even if a step has read it often."""
        now: int = max(self.state.get("_lockstep_clock", self.step_began), self.step_began) + nanoseconds
        self.state["_lockstep_clock"] = now
        return now

    def read(self, origin: int) -> int:
        return origin + self.advance(READING)

    def sleep(self, seconds: float) -> None:
        self.advance(round(seconds * 1e9))

    def replace_clock(self, name: str, origin: int) -> None:
        setattr(time, name, lambda: self.read(origin) / 1e9)
        setattr(time, name + "_ns", lambda: self.read(origin))

    def drawing(self, name: str) -> Callable[..., Any]:
        return lambda *arguments, **options: getattr(self.generator, name)(*arguments, **options)


is_simulated = False  # a unit test shares its interpreter with other code, and keeps the real clocks
installed: Replacements | None = None


def install() -> None:
    global installed
    if is_simulated and installed is None:
        installed = Replacements()
