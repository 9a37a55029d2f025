#!/usr/bin/env python3
"""This build beside another one: short rounds in turns, since on a shared machine two long measurements of one program
differ by more than two versions do. Prints, for each rate, this build's to the other's: the geometric mean of the
rounds, and two standard errors to each side.

`fuzz` and `node` run that bench of both builds. `standing` has the puts and gets of `bench node` against two clusters
that stay up, a second a round; of the other build it needs lockstepd alone.

Exit codes: 0, 2 usage, 70 a bench fails.
"""

import argparse
import contextlib
import json
import math
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import typing

from bench_files import Trouble, until
from bench_lasting import Nodes

COMMANDS = {"fuzz": ("lockstep", "bench", "fuzz", "--batches", "1", "--runs", "10"),
            "node": ("lockstep-bench-node", "--runs", "1", "--seconds", "1", "--kills", "0")}
LOADS = ("put_64", "put_256", "put_1", "get_64", "get_1")  # as in processes/bench/loads.hpp
SCRIPT = """local requests, n = {}, 0
init = function(words)
  local value = words[1] == 'PUT' and string.rep('x', 256) or nil
  for i = 1, 1000 do requests[i] = wrk.format(words[1], '/v1/kv/key-' .. i, nil, value) end
end
request = function()
  n = n % 1000 + 1
  return requests[n]
end
"""

Rates = dict[str, float]


def rates_of_bench(build: pathlib.Path, bench: str) -> Rates:
    program, *words = COMMANDS[bench]
    told = json.loads(subprocess.run([build / program, *words, "--json"], capture_output=True, check=True).stdout)
    if bench == "fuzz":
        return {"runs_per_s": told["runs_per_s"]}
    return {name: load["per_s"] for name, load in told.items() if isinstance(load, dict) and "per_s" in load}


def rate_of_load(nodes: Nodes, load: str) -> Rates:
    """Nothing where a request was refused, as when the leader changed."""
    method, connections = load.split("_")
    said = subprocess.run(["wrk", "-t1", f"-c{connections}", "-d1s", "-s", nodes.folder.parent / "load.lua",
                           f"http://{nodes.api[nodes.leader()]}", "--", method.upper()],
                          capture_output=True, text=True, check=True).stdout
    rate = re.search(r"Requests/sec:\s+(\S+)", said)
    return {load: float(rate[1])} if rate and float(rate[1]) > 0 and "Non-2xx" not in said else {}


def compare(measure: typing.Callable[[int], Rates], rounds: int) -> None:
    """measure(0) is of this build, measure(1) of the other."""
    logarithms: dict[str, list[float]] = {}
    for turn in range(rounds):
        measured = {side: measure(side) for side in (turn % 2, 1 - turn % 2)}
        for name in sorted(measured[0].keys() & measured[1].keys()):
            logarithms.setdefault(name, []).append(math.log(measured[0][name] / measured[1][name]))
    if min(map(len, logarithms.values()), default=0) < rounds / 2:
        raise Trouble("most rounds have no rate of one of the two")
    for name, values in logarithms.items():
        mean, margin = statistics.mean(values), 2 * statistics.stdev(values) / math.sqrt(len(values))
        print(f"{name:<12} {math.exp(mean):.3f}   {math.exp(mean - margin):.3f} to {math.exp(mean + margin):.3f}"
              f"   {len(values)} rounds", flush=True)


def compare_standing(builds: list[pathlib.Path], loads: list[str], rounds: int) -> None:
    """Each load has clusters of its own: a version without snapshots keeps all that it was sent."""
    for load in loads:
        with contextlib.ExitStack() as stack:
            folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="lockstep-bench-")))
            (folder / "load.lua").write_text(SCRIPT, encoding="ascii")
            clusters = [stack.enter_context(Nodes(build, folder / str(side))) for side, build in enumerate(builds)]
            for nodes in clusters:
                until("the keys are written", lambda: rate_of_load(nodes, "put_64").get("put_64", 0) > 1100)
            compare(lambda side: rate_of_load(clusters[side], load), rounds)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bench", choices=[*COMMANDS, "standing"])
    parser.add_argument("other", type=pathlib.Path, help="the folder with the other build's programs")
    parser.add_argument("--rounds", type=int, default=20, choices=range(10, 1001), metavar="10..1000")
    parser.add_argument("--loads", nargs="+", choices=LOADS, default=list(LOADS), help="of `standing`")
    flags = parser.parse_args()
    builds = [pathlib.Path(__file__).resolve().parent.parent / "build", flags.other.resolve()]
    try:
        if flags.bench == "standing":
            compare_standing(builds, flags.loads, flags.rounds)
        else:
            compare(lambda side: rates_of_bench(builds[side], flags.bench), flags.rounds)
    except (OSError, Trouble, subprocess.CalledProcessError) as error:
        print(f"bench_beside: {error}; build both, and try that program by itself", file=sys.stderr)
        return 70
    return 0


if __name__ == "__main__":
    sys.exit(main())
