#!/usr/bin/env python3
"""Measure the success rate, throughput and latency of concurrent searches and downloads on three real nodes.
Called by `./lockstep bench sharing`; docs/reference/benchmarks.md says what was measured.

Exit codes: 0, 64 usage, 70 a program failed, 130 interrupted.
"""

import argparse
import concurrent.futures
import contextlib
import filecmp
import functools
import itertools
import json
import os
import pathlib
import statistics
import sys
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from typing import Any

sys.dont_write_bytecode = True

from bench_files import MEBIBYTE, Trouble, free_ports, listens, post, started, until, write_random  # noqa: E402

Figures = dict[str, float]


class Asker:
    """Member 3, which has nothing at first. Each operation says whether it came to the right end."""

    def __init__(self, api: str, folder: pathlib.Path) -> None:
        self.api, self.shared, self.source = api, folder / "3/files/shared", folder / "1/files/shared"

    def get(self, path: str) -> Any:
        with urllib.request.urlopen(f"http://{self.api}{path}", timeout=60) as answer:
            return json.load(answer)

    def search(self, number: int) -> bool:
        return any(source["node"] == 1 for source in self.get(f"/v1/search?name=file-{number}")["sources"])

    def miss(self, number: int) -> bool:
        return not self.get(f"/v1/search?name=nothing-{number}")["sources"]

    def fetch(self, number: int) -> bool:
        name = f"file-{number}"
        post(self.api, f"/v1/files/{name}/fetch")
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
        post(self.api, "/v1/files/index")


def timed(operation: Callable[[int], bool], number: int) -> tuple[bool, float]:
    begun = time.monotonic()
    try:
        succeeded = operation(number)
    except urllib.error.HTTPError:
        succeeded = False  # a refusal counts, and is not tried again
    return succeeded, time.monotonic() - begun


def load(asker: Asker, operation: Callable[[int], bool], flags: argparse.Namespace) -> Figures:
    ends: list[tuple[bool, float]] = []
    begun = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(flags.at_once) as pool:
        for _ in range(flags.rounds):
            ends += pool.map(functools.partial(timed, operation), range(flags.at_once))
            asker.forget()
    times = [seconds for succeeded, seconds in ends if succeeded]
    if not times:
        raise Trouble(f"no {operation.__name__} succeeded; run ./lockstep test node.files for details")
    return {"succeeded_percent": 100 * len(times) / len(ends), "per_s": len(times) / (time.monotonic() - begun),
            "mean_s": statistics.mean(times), "longest_s": max(times)}


def measure(flags: argparse.Namespace, folder: pathlib.Path) -> dict[str, Figures]:
    ports = free_ports(6)
    members = ",".join(f"{i + 1}=127.0.0.1:{ports[i + 3]}/127.0.0.1:{ports[i]}" for i in range(3))
    env = {name: value for name, value in os.environ.items() if not name.startswith("LOCKSTEP_")}
    asker = Asker(f"127.0.0.1:{ports[2]}", folder)
    words = [flags.build / "lockstepd", "--members", members, "--files.mode", "on"]
    with contextlib.ExitStack() as running:
        nodes = [running.enter_context(started([*words, "--id", i, "--data", folder / i], folder / f"{i}.log", env))
                 for i in "123"]
        until("all peers are linked", lambda: listens(ports[2]) and len(asker.get("/v1/directory")["neighbours"]) == 2)
        for number in range(flags.at_once):
            write_random(asker.source / f"file-{number}", MEBIBYTE)
        post(f"127.0.0.1:{ports[0]}", "/v1/files/index")
        loads = {"searches": asker.search, "searches in vain": asker.miss, "fetches of 1 MiB": asker.fetch,
                 "half and half": asker.either}
        result = {name: load(asker, operation, flags) for name, operation in loads.items()}
        nodes[1].kill()
        result["the same, one killed"] = load(asker, asker.either, flags)
    return result


def table(result: dict[str, Figures], at_once: int) -> str:
    rows = [f"{f'{at_once} at once':<22}succeed  a second     mean  longest",
            f"{'target':<22} > 85 %      > 10    < 1 s"]
    for name, figures in result.items():
        share, rate, mean, longest = figures.values()
        verdict = "" if share > 85 and rate > 10 and mean < 1 else "  MISSED"
        rows.append(f"{name:<22}{share:5.0f} %{rate:10.1f}{mean:7.2f} s{longest:7.2f} s{verdict}")
    return "\n".join(rows)


def main() -> int:
    parser = argparse.ArgumentParser(prog="lockstep bench sharing", description=(__doc__ or "").splitlines()[0])
    parser.add_argument("--json", action="store_true", help="print one JSON object")
    parser.add_argument("--at-once", type=int, default=20, help="concurrent operations per round")
    parser.add_argument("--rounds", type=int, default=5, help="consecutive rounds of each workload")
    parser.add_argument("--build", type=pathlib.Path, default=pathlib.Path(__file__).resolve().parent.parent / "build",
                        help="the folder that contains lockstepd")
    try:
        flags = parser.parse_args()
    except SystemExit as end:
        return 64 if end.code else 0
    if flags.rounds < 1 or not 1 <= flags.at_once <= 500:
        print("lockstep bench sharing: --rounds must be at least 1, and --at-once from 1 to 500", file=sys.stderr)
        return 64
    try:
        with tempfile.TemporaryDirectory(prefix="lockstep-bench-") as folder:
            result = measure(flags, pathlib.Path(folder))
    except (Trouble, OSError) as error:
        print(f"lockstep bench sharing: {error}", file=sys.stderr)
        return 70
    except KeyboardInterrupt:
        return 130
    print(json.dumps(result) if flags.json else table(result, flags.at_once))
    return 0


if __name__ == "__main__":
    sys.exit(main())
