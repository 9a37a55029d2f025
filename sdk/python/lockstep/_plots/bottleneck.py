"""Finds the saturated resources on which throughput depends, by runs in which some of them have twice the capacity."""

import functools
from typing import Callable, Sequence

LEAST_GAIN = 1.05  # a smaller one can be noise
MOST_SINGLE_TRIALS = 8
MOST_JOINT_TRIALS = 24
MOST_LISTED = 16

Resources = tuple[str, ...]


def listed(resources: Sequence[str]) -> str:
    rest = f" and {len(resources) - MOST_LISTED} more" if len(resources) > MOST_LISTED else ""
    return ", ".join(resources[:MOST_LISTED]) + rest


def needed_together(resources: Resources, gain: Callable[[Resources], float]) -> tuple[Resources, bool]:
    """Leaves out ever smaller parts, the least busy first. Also returns whether no further resource can be left out."""
    trials, size = 0, len(resources)
    while size > 1:
        size = (size + 1) // 2
        for part in [resources[max(0, end - size):end] for end in range(len(resources), 0, -size)]:
            rest = tuple(resource for resource in resources if resource not in part)
            if trials == MOST_JOINT_TRIALS:
                return resources, False
            trials += 1
            if rest and gain(rest) >= LEAST_GAIN:
                resources = rest
    return resources, True


def explain(saturated: Sequence[str], gain_of: Callable[[Resources], float]) -> str:
    """`gain_of` returns the factor by which the throughput grows if the given resources are doubled."""
    gain, everything = functools.cache(gain_of), tuple(saturated)
    if gain(everything) < LEAST_GAIN:
        return f"not what is saturated, as doubling that adds less than 5 % to the throughput: {listed(everything)}"
    named = tuple(one for one in everything[:MOST_SINGLE_TRIALS] if gain((one,)) >= LEAST_GAIN)
    if named:
        text = ", ".join(f"{one} (doubling it gives {gain((one,)):.2f} times the throughput)" for one in named)
    else:
        named, is_minimal = needed_together(everything, gain)
        text = (f"{'' if is_minimal else 'some of '}{listed(named)}{' together' if len(named) > 1 else ''} (doubling "
                f"{'them' if len(named) > 1 else 'it'} gives {gain(named):.2f} times the throughput)")
    others = [one for one in everything if one not in named]
    return text + (f"; also saturated: {listed(others)}" if others else "")
