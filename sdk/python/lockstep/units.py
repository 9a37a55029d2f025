"""Node numbers and durations."""

from typing import NewType

NodeId = NewType("NodeId", int)  # from 1; a scenario writes "n3"
Duration = NewType("Duration", int)  # in nanoseconds; a scenario writes "100 ms"


def ms(count: float) -> Duration:
    """Returns this many milliseconds, in nanoseconds."""
    return Duration(round(count * 1_000_000))


def seconds(count: float) -> Duration:
    """Returns this many seconds, in nanoseconds."""
    return Duration(round(count * 1_000_000_000))
