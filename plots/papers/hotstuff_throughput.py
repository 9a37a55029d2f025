"""Throughput of HotStuff with 4 to 128 replicas, against the measurements of its authors."""

import statistics
from typing import Any

from . import Row, by_share

TITLE = "Throughput of HotStuff"
SOURCE = ("Yin, Malkhi, Reiter, Golan Gueta and Abraham, HotStuff: BFT Consensus in the Lens of Blockchain "
          "(arXiv:1803.05069), as tabulated by Berger, Ben Toumia and Reiser in Delphi-BFT/tool (d4b501e)")
SETUP = """\
The authors measured their own program, libhotstuff, on AWS. The simulation follows the set-up with which Berger, Ben
Toumia and Reiser repeated those measurements: blocks of 400 requests, links of 10 Gibit/s, and two client hosts 1 ms
from the replicas.

- Series A has requests and replies of 1024 bytes, 1 ms between replicas, and 2800 open requests.
- Series B has empty requests and replies, 10 ms between replicas, and 1600 open requests. Here the requests and replies
  keep the size that they have in Lockstep, about 200 and 70 bytes.

In libhotstuff (34aa507), a client sends each request to every replica, every replica replies, the client waits for
f + 1 replies, and a block holds only the hashes of its requests. Lockstep's HotStuff does the same with `digests_only`.
It differs in that its leader changes in every round and also proposes blocks that are not full.

Three processor costs were fitted, all to the measurements with 4 and 32 replicas. Everything else is free, including
signatures, and each replica has one core.

| Cost | Value | Fitted to |
|---|---|---|
| Receiving a vote | 42 µs | B with 4 and 32 replicas: the growth of a round with the quorum |
| Receiving a proposal | 744 µs | B with 4 replicas: the rest of a round beyond its 20 ms |
| Receiving a request | 2.2 µs | A with 4 replicas |

The costs stand for all the work of the original program, and are not measurements of those steps. Each number is one
deterministic run. Operations end in blocks, so the short window leaves an uncertainty of up to 5 %. The target is the
last row: the mean error for 8, 16, 64 and 128 replicas."""
SCENARIO = "scenarios/hotstuff/paper_throughput.json"
SIZES, FITTED_SIZES = (4, 8, 16, 32, 64, 128), (4, 32)
# Thousands of operations a second, by series and in the order of SIZES.
MEASURED = {"A": (114.8, 118.9, 120.2, 61.4, 37.3, 22.1), "B": (19.2, 18.8, 18.6, 18.2, 17.5, 15.1)}
THEIR_SIMULATION = {"A": (200.0, 200.0, 151.3, 75.8, 38.7, 20.0), "B": (20.0, 20.0, 20.0, 20.0, 20.0, 19.2)}
MEAN_ERROR, LIMIT = "mean error of the eight predictions", 15
SERIES = {"A": ("workload.pipeline=1400", "config.request_bytes=1024", "config.reply_bytes=1024", "faults=[]"),
          "B": ()}


def sweep_of(series: str, nodes: int) -> tuple[str, ...]:
    # An operation of series A takes about a millisecond for each replica, but at least 25 ms.
    latency = max(nodes, 32)
    warm_up, window = (2 * latency, 3 * latency) if series == "A" else (250, 750)
    return (*SERIES[series], f"workload.warm_up={warm_up} ms", f"duration={warm_up + window} ms",
            "expect.figures={}", f'sweep={{"nodes": [{nodes}]}}')


SWEEPS = {f"{series}{nodes}": sweep_of(series, nodes) for series in SERIES for nodes in SIZES}
FIGURES = ()
ON_REQUEST = "takes about three CPU minutes and 1.2 GB"
MISSES = ("A, 32 replicas (fitting set)",)


def mean_error(simulated: dict[str, Any]) -> float:
    """In per cent, over the sizes to which nothing was fitted."""
    return statistics.mean(100 * abs(float(simulated[series][index]) / MEASURED[series][index] - 1)
                           for series in MEASURED for index, nodes in enumerate(SIZES) if nodes not in FITTED_SIZES)


def rows(found: dict[str, Any]) -> list[Row]:
    simulated = {series: [found[f"{series}{nodes}"]["window_throughput_per_s"].mean() / 1000 for nodes in SIZES]
                 for series in SERIES}
    made = [by_share(f"{series}, {nodes} replicas{' (fitting set)' if nodes in FITTED_SIZES else ''}", "kop/s",
                     published, ours, LIMIT, len(found[f"{series}{nodes}"]))
            for series in SERIES for nodes, published, ours in zip(SIZES, MEASURED[series], simulated[series])]
    error = mean_error(simulated)
    return [*made, Row(MEAN_ERROR, "%", 0, error, error, LIMIT, "%", 8)]


def remark(_: dict[str, Any]) -> str:
    return f"""\
The published simulation of the original program has a mean error of \
{mean_error(THEIR_SIMULATION):.0f} % on the same eight points.

Series A with 32 replicas is a miss. From that size on, the links of the two client hosts limit the simulation: \
they carry
82 000 requests a second to each of 32 replicas. The real system reached only three quarters of that, \
and no parameter was
fitted to close the gap. With 128 replicas it exceeded that limit by 8 %, so its clients had more bandwidth than this
set-up gives them."""
