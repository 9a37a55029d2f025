"""Chooses the changes to try, and finds the checks that catch each of them."""

import collections
import dataclasses
import hashlib
import importlib.util
import os
import re
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from steps import Failed

from .campaigns import Campaigns, Summary
from .changes import Change, changes_of_files

# The default number of changes follows from these, so that it is the same on every machine.
BUDGET_STEPS = 3_500_000  # of nodes, in all campaigns together: about a minute of one processor
START_STEPS = 30_000  # take as long as the start of a campaign
FOLDER_STEPS = 15  # take as long as one step of a machine that writes to a folder
FEWEST_CHANGES = 20

# Lockstep adds these to every protocol. They test the code or the campaign, and no promise of the protocol.
ADDED_CHECKS = {"shared state", "repeatability", "the tolerance of faults"}
EXCEPTION_RULES = {"machine failure", "library failure", "internal check", "malformed reply", *ADDED_CHECKS}
# An exception and an endless step violate the same rule. Their fingerprints, which are a stored format, differ.
ENDLESS_STEP = re.compile(r"(?:machine|library) failure: (?:raised EndlessStep\b|[^:]*did not answer within )")
OUTCOMES = ("caught", "survived", "exception", "hang", "undecided")


class Mutant(NamedTuple):
    path: str
    change: Change


class Trial(NamedTuple):
    mutant: Mutant
    outcome: str  # one of OUTCOMES
    checks: list[str]  # all that caught the change; each ran with the earlier ones switched off
    text: str = ""  # of the first finding, or why the campaign was undecided


@dataclasses.dataclass
class Experiment:
    unchanged: Summary
    sources: dict[str, str] = dataclasses.field(default_factory=dict)  # by path
    shared: list[str] = dataclasses.field(default_factory=list)  # see Changes
    skipped: list[Mutant] = dataclasses.field(default_factory=list)  # their lines never ran
    possible: list[Mutant] = dataclasses.field(default_factory=list)  # all others, in the order in which to try them
    trials: list[Trial] = dataclasses.field(default_factory=list)
    interrupted: bool = False

    @property
    def declared_checks(self) -> list[str]:
        """A campaign also lists `recovery` if nobody promised it, or if it is only the deadline of other checks."""
        has_clients = "operations" in self.unchanged["judged"]
        return [check["name"] for check in self.unchanged["checks"]
                if check["name"] not in ADDED_CHECKS and not check["name"].startswith("the result of ")
                and (check["judged"] and has_clients if check["name"] == "recovery"
                     else check["judged"] or not check.get("waived"))]

    @property
    def catches(self) -> dict[str, int]:
        """The number of changes that each check caught, from the lowest."""
        counts = collections.Counter(dict.fromkeys(self.declared_checks, 0))
        counts.update(check for trial in self.trials for check in trial.checks)
        return dict(sorted(counts.items(), key=lambda item: (item[1], item[0])))

    def find_changes(self, lines: dict[str, set[int]]) -> None:
        self.sources = {path: importlib.util.decode_source(Path(path).read_bytes())
                        for path in sorted(lines) if path.lower().endswith(".py") and os.path.isfile(path)}
        try:
            by_file, self.shared = changes_of_files(self.sources)
        except SyntaxError as error:
            raise Failed(f"{error.filename}:{error.lineno}: {sys.executable} cannot read this: {error.msg}; put the "
                         "protocol's own Python first in PATH", 65) from None
        mutants = [Mutant(path, change) for path, changes in by_file.items() for change in changes]
        self.skipped = [mutant for mutant in mutants if mutant.change.line not in lines[mutant.path]]
        self.possible = spread([mutant for mutant in mutants if mutant.change.line in lines[mutant.path]])

    def default_count(self) -> int:
        steps = int(self.unchanged["judged"]["steps"])
        if any(re.search(r"\bself\.folder\b", source) for source in self.sources.values()):
            steps *= FOLDER_STEPS
        return max(FEWEST_CHANGES, BUDGET_STEPS // (steps + START_STEPS))

    def attempt(self, mutant: Mutant, campaigns: Campaigns, seconds: int) -> Trial:
        """Repeats the campaign without each check that has failed, because that check may hide another one."""
        sources = self.sources | {mutant.path: mutant.change.applied_to(self.sources[mutant.path])}
        trial = Trial(mutant, "caught", [])
        while not set(self.declared_checks) <= set(trial.checks):
            try:
                outcome, rule, text = outcome_of(campaigns.changed(sources, trial.checks, seconds), self.unchanged)
            except Failed as refusal:
                if refusal.code != 65:
                    raise
                outcome, rule, text = "exception", "", str(refusal)  # the changed protocol does not even load
            if not trial.checks:
                trial = trial._replace(outcome=outcome, text=text)
            if outcome != "caught" or rule in trial.checks:
                break
            trial.checks.append(rule)
        return trial


def spread(mutants: list[Mutant]) -> list[Mutant]:
    """Shuffles the changes, with one of each line first. The order depends on their text, so an edit keeps most."""
    texts = numbered(f"{change.before} {change.after}" for _, change in mutants)
    hashes = [hashlib.sha256(repr(text).encode()).digest() for text in texts]
    shuffled = [mutant for _, mutant in sorted(zip(hashes, mutants))]
    ranks = {mutant: rank for mutant, (_, rank) in zip(shuffled, numbered(
        f"{path}:{change.line}" for path, change in shuffled))}
    return sorted(shuffled, key=ranks.__getitem__)


def numbered(texts: Iterable[str]) -> Iterator[tuple[str, int]]:
    """Each text, with the number of times that it has occurred so far."""
    counts = collections.Counter[str]()
    for text in texts:
        counts[text] += 1
        yield text, counts[text]


def outcome_of(summary: Summary, unchanged: Summary) -> tuple[str, str, str]:
    """One of OUTCOMES, the rule that was violated, and an explanation."""
    if summary["firsts"]:
        end, rule, text = (summary["firsts"][0][key] for key in ("end", "rule", "text"))
        if end == "hung" or rule == "message storm" or ENDLESS_STEP.match(summary["firsts"][0]["fingerprint"]):
            return "hang", rule, text
        return "caught" if end == "violated" and rule not in EXCEPTION_RULES else "exception", rule, text
    if summary["timed_out"] or summary["runs"] < unchanged["runs"]:
        return "hang", "", "the campaign took many times as long as that of the unchanged protocol"
    return ("survived", "", "") if summary["verdict"] == "pass" else ("undecided", "", summary["reason"])
