"""Chooses the loads of one saturation curve. It only calls `probe`, so tests can give it a formula."""

import dataclasses
import enum
from typing import Callable

LEAST_GAIN = 1.1  # of a fourfold load in a closed loop
LEAST_LATENCIES_IN_WINDOW = 10
BISECTIONS = 4
MEASURED_ATTEMPTS = 3  # at a load that seems to be too high for real nodes
UNLIMITED_AFTER = 64  # times the first load
MOST_OPERATIONS = 200_000  # in one run
MOST_OPEN = 100_000  # the scenario format's limit of clients and pipeline


@dataclasses.dataclass(frozen=True)
class Probe:
    """One run. The counts and the latency are those of the measured window."""

    throughput: float
    offered: float
    latency_s: float  # the mean; NaN if nothing succeeded
    window_s: float
    operations: float  # in the whole run

    def keeps_up(self) -> bool:
        """A few operations are always under way at the ends of the window."""
        return self.throughput > 0 and (self.offered - self.throughput <= max(0.05 * self.offered, 5 / self.window_s))

    def fits_window(self) -> bool:
        """Otherwise the throughput depends on where the window happens to end."""
        return not self.latency_s * LEAST_LATENCIES_IN_WINDOW > self.window_s


class End(enum.Enum):
    SATURATED = enum.auto()
    UNLIMITED = enum.auto()
    NO_SUCCESS = enum.auto()
    OVERLOADED_AT_ONCE = enum.auto()
    SHORT_WINDOW = enum.auto()
    HIGHEST_LOAD = enum.auto()
    LONG_RUNS = enum.auto()


@dataclasses.dataclass(frozen=True)
class Search:
    open_loop: bool
    first: float
    last: float | None  # None: the limits above apply
    probe: Callable[[float], Probe]
    is_unlimited: Callable[[float], bool]  # whether the model of a probed load has no resource with a capacity
    is_measured: bool = False  # on real nodes, where a stall of the host can spoil any run

    def run(self) -> tuple[list[float], End]:
        """Doubles the load. Returns the loads that are worth measuring, and why there are no more."""
        seen: dict[float, Probe] = {}
        load = self.first
        while True:
            seen[load] = self.confirmed_probe(seen, load)
            end = self.open_loop_end(seen, load) if self.open_loop else self.closed_loop_end(seen, load)
            if end := end or self.limit(seen[load], load):
                return sorted(seen), end
            load = min(2 * load, self.last or 2 * load)

    def confirmed_probe(self, seen: dict[float, Probe], load: float) -> Probe:
        """A stall only slows a run down, so one good run shows that the load is not too high."""
        runs = []
        for _ in range(MEASURED_ATTEMPTS if self.is_measured else 1):
            runs.append(self.probe(load))
            # The copy keeps `seen` as it is, because `closed_loop_end` may remove the run.
            if runs[-1].keeps_up() if self.open_loop else not self.closed_loop_end(seen | {load: runs[-1]}, load):
                return runs[-1]
        return max(runs, key=lambda run: run.throughput)

    def closed_loop_end(self, seen: dict[float, Probe], load: float) -> End | None:
        def has_levelled(since: float, gain: float) -> bool:
            before = [probe.throughput for own, probe in seen.items() if own <= since]
            return bool(before) and max(probe.throughput for probe in seen.values()) < gain * max(before)

        if seen[load].throughput == 0 and len(seen) == 1:
            return End.NO_SUCCESS
        if not seen[load].fits_window():
            if len(seen) == 1:
                return End.SHORT_WINDOW
            # This run is too coarse to plot, but it tells whether the throughput still rises.
            levelled = has_levelled(load / 2, LEAST_GAIN)
            del seen[load]
            is_single_measurement = self.is_measured and len(seen) == 1
            return End.SATURATED if levelled and not is_single_measurement else End.SHORT_WINDOW
        return End.SATURATED if has_levelled(load / 4, LEAST_GAIN) else None

    def open_loop_end(self, seen: dict[float, Probe], load: float) -> End | None:
        if seen[load].keeps_up():
            return None
        if len(seen) == 1:
            return End.OVERLOADED_AT_ONCE if seen[load].throughput > 0 else End.NO_SUCCESS
        low, high = sorted(seen)[-2:]
        for _ in range(BISECTIONS):
            middle = (low + high) / 2
            seen[middle] = self.confirmed_probe(seen, middle)
            low, high = (middle, high) if seen[middle].keeps_up() else (low, middle)
        # Beyond the first overload, the latency only measures the length of the run.
        for beyond in [own for own in seen if own > high]:
            del seen[beyond]
        return End.SATURATED

    def limit(self, probe: Probe, load: float) -> End | None:
        if self.last is not None:
            return End.HIGHEST_LOAD if load >= self.last else None
        long_run = probe.operations > MOST_OPERATIONS
        if (load == self.first * UNLIMITED_AFTER or long_run) and self.is_unlimited(load):
            return End.UNLIMITED
        if long_run:
            return End.LONG_RUNS
        return End.HIGHEST_LOAD if not self.open_loop and 2 * load > MOST_OPEN else None
