"""A lane for each client below a run over time: who was answered when, and who was cut off.

Throughput and the median hide a few clients that get nothing. A request stands for the time until the client's next
one, as in the figure `availability`, and a window shows the worst of its requests.
"""

import collections
import dataclasses
from typing import Any

import numpy as np
from matplotlib.axes import Axes
from numpy.typing import NDArray

from .. import matrices, style
from ..intervals import Numbers
from ..operations import Operations
from ..run_folder import RunFolder

STATES = ("", "answered", "slow", "no good answer")  # each worse than the one before
IDLE, ANSWERED, SLOW, UNANSWERED = range(4)
COLOURS = {ANSWERED: "#cfe3f0", SLOW: "#F0C566", UNANSWERED: style.COLOURS[1]}
SLOW_MEDIANS = 10
MOST_LANES = 16  # of more clients, those of one region that were cut off together share a lane
Spans = tuple[tuple[float, float], ...]


@dataclasses.dataclass
class Lane:
    name: str
    states: NDArray[np.int64]  # a window each
    cut_off: Spans             # s


def cut_off(faults: list[dict[str, Any]], nodes: int, end: float) -> dict[str, Spans]:
    """When each client had no links, there and back, to a majority of the nodes."""
    found: dict[str, Spans] = {}
    for fault, until in zip(faults, [fault["at"] for fault in faults[1:]] + [end]):
        links = {(min(link), max(link)) for link in fault["cut"]}
        lost = collections.Counter(a for a, b in links if a.startswith("c") and b.startswith("n"))
        for client in (client for client, count in lost.items() if 2 * count >= nodes and until > fault["at"]):
            spans = found.get(client, ())
            goes_on = spans and spans[-1][1] == fault["at"]
            found[client] = (*spans[:-1], (spans[-1][0], until)) if goes_on else (*spans, (fault["at"], until))
    return found


def states_of(asked: Numbers, took: Numbers, slow: float, begins: Numbers) -> NDArray[np.int64]:
    """Of the requests of one lane, in the windows that begin at `begins`."""
    own = np.select([np.isinf(took), took > slow, took >= 0], [UNANSWERED, SLOW, ANSWERED], IDLE)
    worst = np.full(len(begins), IDLE)
    np.maximum.at(worst, np.searchsorted(begins, asked, side="right") - 1, own)
    before = np.searchsorted(asked, begins) - 1
    lasts = (before >= 0) & (begins < asked[-1] + np.nan_to_num(took[-1]) / 1e3)
    return np.where((worst == IDLE) & lasts, own[before], worst)


def lanes(run: RunFolder, faults: list[dict[str, Any]], made: Operations,
          begins: Numbers) -> tuple[list[Lane], str]:
    """The lanes, and what a caption says of them."""
    answered = made.took[np.isfinite(made.took)]
    slow = float(f"{SLOW_MEDIANS * np.median(answered):.2g}") if len(answered) else np.inf
    cuts, region = cut_off(faults, run.scenario.get("nodes", 3), run.end), matrices.placement(run)
    clients = sorted(map(str, np.unique(made.client)), key=lambda name: (len(name), name))
    together: dict[tuple[str, Spans, str], list[str]] = {}
    for client in clients:
        key = (region(client) if region(client) != client else "", cuts.get(client, ()))
        together.setdefault((*key, client if len(clients) <= MOST_LANES else ""), []).append(client)
    found = []
    for (place, spans, _), own in sorted(together.items(), key=lambda item: item[0][0]):
        mine = np.isin(made.client, own)
        states = states_of(made.asked[mine], made.took[mine], slow, begins)
        found.append(Lane(f"{place} {own[0]}{f' +{len(own) - 1}' if own[1:] else ''}".strip(), states, spans))
    said = ". Clients: the worst request of a window"
    if any(SLOW in lane.states for lane in found):
        said += f"; slow: above {slow:g} ms"
    return found, said + ("; cut off: reaches no majority of the nodes" if cuts else "")


def troubled(lane: Lane) -> bool:
    return bool(lane.cut_off) or UNANSWERED in lane.states


def draw(axes: Axes, all_lanes: list[Lane], width: float) -> None:
    for state, colour in COLOURS.items():
        for place, lane in enumerate(all_lanes):
            edges = np.flatnonzero(np.diff(np.pad(lane.states == state, 1))) * width
            if len(edges):
                axes.broken_barh(list(zip(edges[::2], edges[1::2] - edges[::2])), (place - 0.36, 0.72),
                                 facecolor=colour, linewidth=0, label=STATES[state])
    for place, lane in enumerate(all_lanes):
        if lane.cut_off:
            axes.broken_barh([(a, b - a) for a, b in lane.cut_off], (place - 0.36, 0.72), facecolor="none",
                             edgecolor=style.INK, linewidth=0.6, hatch="////", label="client cut off")
    axes.set_yticks(range(len(all_lanes)), [lane.name for lane in all_lanes])
    axes.set_ylim(len(all_lanes) - 0.4, -0.6)
    axes.tick_params("y", length=0)
    axes.grid(False, axis="y")
