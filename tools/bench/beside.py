"""Compare the speed of this build with another build.

The builds run in short alternating rounds, because on a shared machine the noise between two long measurements exceeds
the difference between two versions. For each rate, the output is the ratio of this build to the other: the geometric
mean of the rounds, plus and minus two standard errors.

`fuzz` and `node` run that benchmark in both builds. `standing` starts two fresh clusters per round and sends them the
puts and gets of `bench node`, alternating every 0.2 s. It needs only lockstepd from the other build.

Exit codes: 0, 2 usage, 70 a bench fails.
"""

import argparse
import contextlib
import json
import math
import pathlib
import statistics
import sys
import tempfile
import time

from bench.cluster import BUILD, SLOW_ELECTIONS, Cluster, ProgramError, output_of, until
from bench.load import in_turns, run_wrk

COMMANDS = {"fuzz": ("lockstep", "bench", "fuzz", "--batches", "1", "--runs", "10"),
            "node": ("lockstep-bench-node", "--runs", "1", "--seconds", "1", "--kills", "0")}
LOADS = ("put_64", "put_256", "put_1", "get_64", "get_1")  # as in tools/bench/node/loads.hpp
TURNS = 10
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
    told = json.loads(output_of(build / program, *words, "--json"))
    if bench == "fuzz":
        return {"runs_per_s": told["runs_per_s"]}
    return {name: load["per_s"] for name, load in told.items() if isinstance(load, dict) and "per_s" in load}


def rate_of_load(nodes: Cluster, load: str) -> float:
    """0 where a request was refused, as when the leader changed."""
    method, connections = load.split("_")
    leader = nodes.api[nodes.leader()]
    try:
        return run_wrk(leader, SCRIPT, f"-c{connections}", "-d5s", "--", method.upper(), stop_after=0.2)[0]
    except ProgramError:
        return 0


def standing_round(builds: list[pathlib.Path], load: str, number: int) -> tuple[Rates, Rates]:
    """Two clusters of one program differ for as long as they stand, so no round has those of another."""
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="lockstep-bench-")))
        clusters = [Cluster(folder / str(side), 3, SLOW_ELECTIONS, build) for side, build in enumerate(builds)]
        in_turns(lambda side: stack.enter_context(clusters[side]), number)
        for nodes in clusters:
            until("the keys are written", lambda: rate_of_load(nodes, "put_64") > 6000)
        time.sleep(1)  # for the segments that they make ahead
        turns = [in_turns(lambda side: rate_of_load(clusters[side], load), turn) for turn in range(TURNS)]
    good = [turn for turn in turns if all(turn)]
    if len(good) < TURNS / 2:
        return {}, {}
    return {load: statistics.mean(turn[0] for turn in good)}, {load: statistics.mean(turn[1] for turn in good)}


def compare(rounds: list[tuple[Rates, Rates]]) -> None:
    logarithms: dict[str, list[float]] = {}
    for ours, theirs in rounds:
        for name in sorted(ours.keys() & theirs.keys()):
            logarithms.setdefault(name, []).append(math.log(ours[name] / theirs[name]))
    if min(map(len, logarithms.values()), default=0) < len(rounds) / 2:
        raise ProgramError("one of the builds gave no result in most rounds")
    for name, values in logarithms.items():
        mean, margin = statistics.mean(values), 2 * statistics.stdev(values) / math.sqrt(len(values))
        print(f"{name:<12} {math.exp(mean):.3f}   {math.exp(mean - margin):.3f} to {math.exp(mean + margin):.3f}"
              f"   {len(values)} rounds", flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(prog="lockstep bench beside", description=__doc__)
    parser.add_argument("bench", choices=[*COMMANDS, "standing"])
    parser.add_argument("other", type=pathlib.Path, help="the folder with the other build's programs")
    parser.add_argument("--rounds", type=int, default=20, metavar="10..1000")
    parser.add_argument("--loads", nargs="+", choices=LOADS, default=list(LOADS), help="workloads for `standing`")
    flags = parser.parse_args()
    if not 10 <= flags.rounds <= 1000:
        parser.error("--rounds: say 10 to 1000")
    builds = [BUILD, flags.other.resolve()]
    try:
        if flags.bench == "standing":
            for load in flags.loads:
                compare([standing_round(builds, load, n) for n in range(flags.rounds)])
        else:
            compare([in_turns(lambda side: rates_of_bench(builds[side], flags.bench), n) for n in range(flags.rounds)])
    except (OSError, ProgramError) as error:
        print(f"{parser.prog}: {error}; build both, and run the failing benchmark directly", file=sys.stderr)
        return 70
    return 0


if __name__ == "__main__":
    sys.exit(main())
