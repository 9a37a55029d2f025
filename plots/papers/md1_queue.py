"""The time that requests wait for a link, against the M/D/1 queue."""

import json
from typing import Any

from lockstep._plots.closed_forms import md1_wait
from . import Row, by_share

TITLE = "Waiting times of an M/D/1 queue"
SOURCE = "the Pollaczek-Khinchine formula"
SETUP = """\
Requests of about 1000 bytes arrive as a Poisson process at a link of 8 Mbit/s, so the service time D is 1 ms. At the
load ρ, the mean waiting time is D ρ / (2 (1 − ρ)). No parameter was fitted.

Each load has two simulated values. The first is the metric `link_wait_ms`. The second does not depend on that metric:
it is the clients' mean latency, minus the latency of a client that has only one open request. Each load is based on 20
runs of 30 s."""
SCENARIO = "scenarios/raft/paper_md1_queue.json"
PERCENTAGES, LIMIT = (20, 40, 60, 70, 80, 90), 5
RATES = [f"{10 * percentage} /s" for percentage in PERCENTAGES]
CLOSED_LOOP = {"workload": {"closed": {"workload.rate": None}}}
SWEEPS = {"loads": ("duration=32 s", f"sweep={json.dumps({'workload.rate': RATES, 'repeat': 20})}"),
          "alone": ("duration=32 s", f"sweep={json.dumps(CLOSED_LOOP)}")}
FIGURES = (("md1_queue.json", ["loads"]),)


def rows(tables: dict[str, Any]) -> list[Row]:
    alone = tables["alone"]["window_latency_mean_ms"].mean()
    made = []
    for percentage, rate in zip(PERCENTAGES, RATES):
        runs = tables["loads"][tables["loads"]["workload.rate"] == rate]
        waits = {"wait for the link": runs["link_wait_ms"], "added latency": runs["window_latency_mean_ms"] - alone}
        expected = md1_wait(10 * percentage)
        made += [by_share(f"{percentage} % load, {what}", "ms", expected, wait.mean(), LIMIT, len(runs))
                 for what, wait in waits.items()]
    return made
