#!/usr/bin/env python3
"""`bench fuzz` or `bench node` of this build beside another one: short rounds in turns, since on a shared machine two
long measurements of one program differ by more than two versions do. Prints, for each rate, this build's to the
other's: the geometric mean of the rounds, and two standard errors to each side.

Exit codes: 0, 2 usage, 70 a bench fails.
"""

import argparse
import json
import math
import pathlib
import statistics
import subprocess
import sys

COMMANDS = {"fuzz": ("lockstep", "bench", "fuzz", "--batches", "1", "--runs", "10"),
            "node": ("lockstep-bench-node", "--runs", "1", "--seconds", "1", "--kills", "0")}


def rates(build: pathlib.Path, bench: str) -> dict[str, float]:
    program, *words = COMMANDS[bench]
    told = json.loads(subprocess.run([build / program, *words, "--json"], capture_output=True, check=True).stdout)
    if bench == "fuzz":
        return {"runs_per_s": told["runs_per_s"]}
    return {name: load["per_s"] for name, load in told.items() if isinstance(load, dict) and "per_s" in load}


def compare(builds: tuple[pathlib.Path, pathlib.Path], bench: str, rounds: int) -> None:
    logarithms: dict[str, list[float]] = {}
    for turn in range(rounds):
        measured = {side: rates(builds[side], bench) for side in (turn % 2, 1 - turn % 2)}
        for name in sorted(measured[0].keys() & measured[1].keys()):
            logarithms.setdefault(name, []).append(math.log(measured[0][name] / measured[1][name]))
    for name, values in logarithms.items():
        mean, margin = statistics.mean(values), 2 * statistics.stdev(values) / math.sqrt(rounds)
        print(f"{name:<12} {math.exp(mean):.3f}   {math.exp(mean - margin):.3f} to {math.exp(mean + margin):.3f}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bench", choices=COMMANDS)
    parser.add_argument("other", type=pathlib.Path, help="the folder with the other build's programs")
    parser.add_argument("--rounds", type=int, default=20, choices=range(10, 1001), metavar="10..1000")
    flags = parser.parse_args()
    try:
        compare((pathlib.Path(__file__).resolve().parent.parent / "build", flags.other.resolve()),
                flags.bench, flags.rounds)
    except (OSError, subprocess.CalledProcessError) as error:
        print(f"bench_beside: {error}; build both, and try that program by itself", file=sys.stderr)
        return 70
    return 0


if __name__ == "__main__":
    sys.exit(main())
