"""Searches for bugs from Python: `lockstep fuzz`, `lockstep shrink` and `lockstep explore`."""

import dataclasses
import json
import os
import pathlib
from typing import Any, Iterable

from ._internal.folders import Place
from ._internal.simulator import call, log_remarks, scenario_path
from .errors import UserError
from .results import Check, checks_in


@dataclasses.dataclass(frozen=True)
class Finding:
    """A scenario that fails, or that reaches a goal. Pass it to run() or shrink() in place of a path."""

    rule: str
    text: str
    path: pathlib.Path | None  # None if the scenario could not be generated
    summary: dict[str, Any] = dataclasses.field(repr=False)
    fabric = "loop"  # the network backend on which it was found

    def __fspath__(self) -> str:
        if self.path is None:
            raise UserError(f"this finding has no scenario file: {self.text}")
        return str(self.path)


@dataclasses.dataclass(frozen=True)
class Search:
    """The result of a search. Assert `passed`, because a search without findings may still be undecided.

    `findings` has one scenario for each kind of failure, and `summary` is the command's output with --json.
    """

    passed: bool
    verdict: str
    findings: list[Finding]
    summary: dict[str, Any] = dataclasses.field(repr=False)

    def __bool__(self) -> bool:
        """Keeps `assert fuzz(...)` from being always true."""
        return self.passed

    @property
    def checks(self) -> list[Check]:
        """The declared checks, and whether the search judged them."""
        return checks_in(self.summary)


@dataclasses.dataclass(frozen=True)
class Campaign(Search):
    """The result of fuzz(). `never_seen` lists, by kind, what no run reached, such as coverage conditions."""

    never_seen: dict[str, list[str]]


@dataclasses.dataclass(frozen=True)
class Exploration(Search):
    """The result of explore(). `goals` has a schedule for each goal that the search reached."""

    goals: list[Finding]


def _finding(entry: dict[str, Any], name: str = "rule") -> Finding:
    return Finding(entry[name], entry["text"], pathlib.Path(entry["file"]).resolve() if entry["file"] else None, entry)


def _seed_range(seeds: range | str | None) -> str | None:
    if seeds is None or isinstance(seeds, str):
        return seeds
    if not isinstance(seeds, range) or not seeds or seeds.step != 1:
        raise UserError(f"seeds: expected consecutive seeds, such as range(1, 101) or '1..100', not {seeds!r}")
    return f"{seeds[0]}..{seeds[-1]}"


def fuzz(protocol: Place, /, *, seeds: range | str | None = None, minutes: float | None = None,
         jobs: int | None = None, stop_at: int | None = None, ignore: str | Iterable[str] = (),
         base: Place | None = None, byzzfuzz: str | None = None, budget: str | None = None, twice: int | None = None,
         patience: int | None = None, junit: Place | None = None, out: Place | None = None, strict: bool = False,
         corpus: Place | None = None, engine: str | None = None, shards: int | None = None,
         sshlogin: str | None = None, sshloginfile: Place | None = None, slurm_option: str | Iterable[str] = (),
         **changes: Any) -> Campaign:
    """Tests a protocol with random scenarios, as `lockstep fuzz` does.

        campaign = lockstep.fuzz("vote.py", seeds=range(1, 101), nodes=3)
        assert campaign.passed, campaign.findings

    `protocol` may also be a scenario file, such as one of a server.
    The keywords are named after the command's flags. `base` is its --from, and changes are those of run().
    """
    named = protocol if isinstance(protocol, str) else os.path.abspath(protocol)
    summary = json.loads(call(
        "fuzz", named, changes, "--json", seeds=_seed_range(seeds), minutes=minutes, jobs=jobs, stop_at=stop_at,
        ignore=ignore if isinstance(ignore, str) else list(ignore), byzzfuzz=byzzfuzz, budget=budget, twice=twice,
        patience=patience, junit=junit, out=out, strict=strict, corpus=corpus, engine=engine, shards=shards,
        sshlogin=sshlogin, sshloginfile=sshloginfile, **{"from": base and scenario_path(base)},
        slurm_option=slurm_option if isinstance(slurm_option, str) else list(slurm_option)))
    log_remarks(summary)
    return Campaign(summary["verdict"] == "pass", summary["verdict"], list(map(_finding, summary["firsts"])), summary,
                    summary["never_seen"])


def shrink(scenario: Place, /, *, out: Place | None = None, rule: str | None = None, seconds: int | None = None,
           jobs: int | None = None, patience: int | None = None) -> Finding:
    """Reduces a file, a Finding or a Run to a small scenario that fails alike. Raises Error if it does not fail."""
    return _finding(json.loads(call("shrink", scenario, {}, "--json", out=out, rule=rule, seconds=seconds, jobs=jobs,
                                    patience=patience)))


def explore(scenario: Place, /, *, seconds: int | None = None, memory: int | None = None, jobs: int | None = None,
            all: bool = False, depth_first: bool = False, recompute: bool = False, out: Place | None = None,
            strict: bool = False, **changes: Any) -> Exploration:
    """Tries every order of steps within a scenario's bounds, as `lockstep explore` does.

    The keywords are named after the command's flags. Changes are those of run(), as in explore__crashes=1.
    """
    summary = json.loads(call("explore", scenario, changes, "--json", seconds=seconds, memory=memory, jobs=jobs,
                              all=all, depth_first=depth_first, recompute=recompute, out=out, strict=strict))
    log_remarks(summary)
    findings, goals = ([_finding(entry, "name") for entry in summary[key]] for key in ("violations", "goals"))
    passed = summary["verdict"] == "complete" and not summary["unreached"]
    return Exploration(passed, summary["verdict"], findings, summary, goals)
