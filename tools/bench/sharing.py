"""Measure the success rate, throughput and latency of concurrent searches and downloads on three real nodes."""

import argparse
import concurrent.futures
import filecmp
import functools
import itertools
import pathlib
import statistics
import time
from collections.abc import Callable
from typing import Any

from bench.cluster import Cluster, ProgramError, Refused, until
from bench.command import Command, Metrics
from bench.load import write_random


class Asker:
    """Member 3, which has nothing at first. Each operation says whether it came to the right end."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.shared, self.source = (cluster.data(node) / "files/shared" for node in (3, 1))

    def get(self, path: str) -> Any:
        return self.cluster.caller(3).must("GET", path)

    def search(self, number: int) -> bool:
        return any(source["node"] == 1 for source in self.get(f"/v1/search?name=file-{number}")["sources"])

    def miss(self, number: int) -> bool:
        return not self.get(f"/v1/search?name=nothing-{number}")["sources"]

    def fetch(self, number: int) -> bool:
        name = f"file-{number}"
        self.cluster.caller(3).must("POST", f"/v1/files/{name}/fetch")
        looks = itertools.count(1)

        def has_ended() -> bool:
            if next(looks) % 20 and not (self.shared / name).exists():
                return False  # twenty who ask all the time would be a load of their own
            return all(one["name"] != name for one in self.get("/v1/fetches")["under_way"])

        until(f"the fetch of {name} ends", has_ended)
        return (self.shared / name).exists() and filecmp.cmp(self.shared / name, self.source / name, shallow=False)

    def either(self, number: int) -> bool:
        return self.fetch(number) if number % 2 else self.search(number)

    def forget(self) -> None:
        for file in self.shared.iterdir():
            file.unlink()
        self.cluster.caller(3).must("POST", "/v1/files/index")


def timed(operation: Callable[[int], bool], number: int) -> tuple[bool, float]:
    begun = time.monotonic()
    try:
        succeeded = operation(number)
    except Refused:
        succeeded = False  # a refusal counts, and is not tried again
    return succeeded, time.monotonic() - begun


def load(asker: Asker, operation: Callable[[int], bool], flags: argparse.Namespace) -> Metrics:
    ends: list[tuple[bool, float]] = []
    begun = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(flags.at_once) as pool:
        for _ in range(flags.rounds):
            ends += pool.map(functools.partial(timed, operation), range(flags.at_once))
            asker.forget()
    times = [seconds for succeeded, seconds in ends if succeeded]
    if not times:
        raise ProgramError(f"no {operation.__name__} succeeded; run ./lockstep test node.files for details")
    return {"succeeded_percent": 100 * len(times) / len(ends), "per_s": len(times) / (time.monotonic() - begun),
            "mean_s": statistics.mean(times), "longest_s": max(times)}


def measure(flags: argparse.Namespace, folder: pathlib.Path) -> dict[str, Metrics]:
    with Cluster(folder, 3, ["--files.mode", "on"], flags.build) as cluster:
        asker = Asker(cluster)
        until("all peers are linked", lambda: len(asker.get("/v1/directory")["neighbours"]) == 2)
        for number in range(flags.at_once):
            write_random(asker.source / f"file-{number}", 1)
        cluster.caller(1).must("POST", "/v1/files/index")
        loads = {"searches": asker.search, "searches in vain": asker.miss, "fetches of 1 MiB": asker.fetch,
                 "half and half": asker.either}
        result = {name: load(asker, operation, flags) for name, operation in loads.items()}
        cluster.kill(2)
        result["the same, one killed"] = load(asker, asker.either, flags)
    return result


def table(result: dict[str, Metrics], at_once: int) -> str:
    rows = [f"{f'{at_once} at once':<22}succeed  a second     mean  longest",
            f"{'target':<22} > 85 %      > 10    < 1 s"]
    for name, figures in result.items():
        share, rate, mean, longest = figures.values()
        verdict = "" if share > 85 and rate > 10 and mean < 1 else "  MISSED"
        rows.append(f"{name:<22}{share:5.0f} %{rate:10.1f}{mean:7.2f} s{longest:7.2f} s{verdict}")
    return "\n".join(rows)


def main() -> None:
    command = Command("sharing", __doc__, measures_disk=False)
    command.add_argument("--at-once", type=int, default=20, help="concurrent operations per round")
    command.add_argument("--rounds", type=int, default=5, help="consecutive rounds of each workload")
    flags = command.parse_args()
    if flags.rounds < 1 or not 1 <= flags.at_once <= 500:
        command.fail(64, "--rounds must be at least 1, and --at-once from 1 to 500")
    command.run(flags, measure, lambda result: table(result, flags.at_once))


if __name__ == "__main__":
    main()
