"""The list of checks that every run, sweep, campaign and search reports."""

import dataclasses
import logging
from typing import Any, Mapping


@dataclasses.dataclass(frozen=True)
class Check:
    """A declared check. `reason` and `remedy` are set if some run did not judge it."""

    name: str
    judged: bool
    reason: str = ""
    remedy: str = ""
    waived: bool = False  # the scenario switches the check off


def checks_in(summary: Mapping[str, Any]) -> list[Check]:
    """Empty for the results of a version that kept no list."""
    names = [field.name for field in dataclasses.fields(Check)]
    return [Check(**{name: entry[name] for name in names if name in entry}) for entry in summary.get("checks", [])]


def log_unjudged(summary: Mapping[str, Any]) -> None:
    """Logs the lines that the command prints. By default, Python writes them to stderr."""
    for line in summary.get("check_warnings", []):
        logging.getLogger("lockstep").warning("%s", line)
