"""What the clients of a run asked for, and how long each answer took.

What failed or was given up has no latency: it counts as longer than everything that was answered. So does what is
still open at the end, if it has waited longer than anything took; otherwise the end of the run cut it short, and it
says nothing.
"""

import dataclasses

import numpy as np

from ..errors import BadSpec
from .run_folder import NANOSECONDS


@dataclasses.dataclass
class Operations:
    """One place for each operation, in the order of their requests."""

    asked: np.ndarray    # s
    ended: np.ndarray    # s; NaN: no outcome was told
    took: np.ndarray     # ms; infinite: no good answer; NaN: cut short by the end
    outcome: np.ndarray  # "ok", "fail" or "unknown"
    client: np.ndarray


def of(run):
    asked, ended, outcome, given_up = {}, {}, {}, set()
    for number, record in enumerate(run.history(), 1):
        try:
            key, event, at = (record["client"], record["id"]), record["event"], record["t"]
            if event == "invoke":
                asked[key] = at
                continue
            outcome[key] = event
            if event != "unknown":
                ended[key] = max(at, asked[key])
            elif record.get("reason"):
                given_up.add(key)
        except (KeyError, TypeError):
            raise BadSpec(f"{run.path / 'history.ndjson'}:{number}: an operation without its "
                          "beginning; run the scenario again") from None
    order = sorted(asked, key=asked.get)
    begun = np.array([asked[key] for key in order], dtype=float) / NANOSECONDS
    until = np.array([ended.get(key, np.nan) for key in order], dtype=float) / NANOSECONDS
    told = np.array([outcome.get(key, "unknown") for key in order], dtype=object)
    lost = np.array([outcome.get(key) == "fail" or key in given_up for key in order], dtype=bool)
    return Operations(begun, until, waits(run.end - begun, until - begun, told == "ok", lost), told,
                      np.array([client for client, _ in order], dtype=str))


def waits(so_far, took, ok, lost):
    """In milliseconds. `so_far`: from each request to the end of the run."""
    longest = took[ok].max(initial=0.0)
    open_at_the_end = np.where(so_far > longest, np.inf, np.nan)
    return 1e3 * np.where(ok, took, np.where(lost, np.inf, open_at_the_end))
