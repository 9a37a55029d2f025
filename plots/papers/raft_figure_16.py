"""The Raft paper's figure 16: from the crash of a leader to its successor, on a local network."""

from . import by_share

TITLE = "A crashed leader on a local network"
SOURCE = "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (extended), 2014, figure 16"
SETUP = """\
The reference values are measurements published in the paper. **The disk latency of the model was fitted to them.**

The cluster has five servers, and the heartbeat interval is half of the smallest election timeout. The leader sends a
heartbeat to all followers and then crashes at a uniformly random time within the heartbeat interval. Two of the four
survivors have shorter logs and cannot win the election. The metric is the time from the crash until a stable leader is
elected. Each curve is based on 10 000 crashes; the paper used 1000.

About latencies, the paper says only that a broadcast took roughly 15 ms. The model assumes a one-way network latency of
0.1 to 0.5 ms and log-normal disk writes with a median of 3.4 ms and a sigma of 1.1. With these values, sending a
request to four servers and receiving the last reply takes 15 ms on average. The shape and the median of the disk
latency were chosen by trial and error. If the 15 ms are modelled as one constant delay, of the disk or of the network,
the narrow timeout ranges cause far more split votes than the paper reports. This suggests that most replies in the
original experiment arrived much sooner than the last one."""
SCENARIO = "scenarios/raft/paper_crashed_leader.json"
SWEEPS = {
    "150": (),
    "50": ("config.heartbeat=25 ms", 'sweep={"config.election_timeout":["50..100 ms"],"repeat":10000}',
           "config.election_timeout=50..100 ms"),
    "100": ("config.heartbeat=50 ms", 'sweep={"config.election_timeout":["100..200 ms"],"repeat":10000}',
            "config.election_timeout=100..200 ms"),
}
FIGURES = ("raft_figure_16_spread.json", "raft_figure_16_scale.json")

CRASHED_MS, LIMIT = 2000, 12
# Milliseconds: median, mean.
PUBLISHED = {"150..155 ms": (287, 345), "150..175 ms": (141, 164), "150..200 ms": (146, 156),
             "150..300 ms": (171, 181), "50..100 ms": (67, 71), "100..200 ms": (120, 125)}


def rows(tables):
    found = []
    for runs in tables.values():
        for timeout, own in runs.groupby("config.election_timeout", sort=False):
            missed = own["stable_leader_ms"].dropna() - CRASHED_MS
            for figure, published, ours in zip(("median", "mean"), PUBLISHED[timeout],
                                               (missed.median(), missed.mean())):
                found.append(by_share(f"{timeout.replace('..', '–')}, {figure}", "ms", published, ours,
                                      LIMIT, len(missed)))
    order = [timeout.replace("..", "–") for timeout in PUBLISHED]
    return sorted(found, key=lambda row: order.index(row.what.split(",")[0]))
