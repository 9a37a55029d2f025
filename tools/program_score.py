#!/usr/bin/env python3
"""Measures which published failures of unmodified servers the campaigns find, and runs their controls.

results/program_bugs.toml lists them, and results/program_bugs.md describes the method. The record and the pages are
saved after each campaign. Another call continues with the campaigns that have no result for this code.

Exit codes: 0 every chosen campaign judged a run and every chosen control was clean, even if failures were missed,
1 otherwise, 64 usage, 70 the list or the program is broken, 130 interrupted.
"""

import argparse
import json
import math
import os
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import Future, ProcessPoolExecutor, as_completed
from pathlib import Path
from typing import Any

from cpu_limit import run_with_cpu_limit
from mutants import SetUpError
from mutants_examples import summary_of
from origins import RecordError, commit, is_this_code, processor
from program import packages_of
from program_score_report import CLEAN, PAGES, Finding, Measurement, Score
from steps import ROOT, Failed
from unpack import store, unpack

LAST_SEED = 1_000_000


def portable(text: str) -> str:
    """A server may log the path of its program, which differs between hosts."""
    return text.replace(str(store()), "$LOCKSTEP_PACKAGES")


class Search:
    """One campaign. It continues after each finding, until it has found all its failures or spent its budget."""

    def __init__(self, score: Score, name: str, program: str, result: Measurement) -> None:
        self.campaign, self.wanted = score.campaigns[name], score.bugs_of(name)
        self.program, self.result = program, result
        self.scenario = [f"scenarios/programs/{self.campaign.example}.json",
                         *(f"--set={setting}" for setting in self.campaign.set)]
        self.found_rules: set[str] = set()

    def call(self, words: list[str], limit: float = math.inf) -> Any:
        """Returns None if the limit has ended the command before it could print a summary."""
        done, used = run_with_cpu_limit([self.program, *words, "--json"], limit)
        self.result.cpu_seconds = round(self.result.cpu_seconds + used, 1)
        if used >= limit and not done.stdout:
            return None
        summary = summary_of(done)
        if used < limit and (summary.get("interrupted") or done.returncode == 130):
            raise SetUpError("the command was interrupted before the end of its budget")
        return summary

    def examine(self, first: Any, scratch: str) -> None:
        """Repeats a finding's run, to get all its violations and its logs."""
        seconds, violations, logs = self.result.cpu_seconds, [], ""
        if first["end"] == "violated":
            run = self.call(["run", first["file"], "--fabric", "loop", "--out", scratch])
            violations = run["violations"]
            logs = "\n".join(log.read_text(encoding="utf-8", errors="replace")
                             for log in sorted(Path(run["path"], "node-logs").glob("*")))
        rules = [one["rule"] for one in violations]
        if first["rule"] not in rules:  # the run has hung or crashed, or it does not repeat
            rule = f"{first['rule']} (did not repeat)" if first["end"] == "violated" else first["end"]
            self.result.findings.append(Finding(first["seed"], rule, portable(first["text"]), seconds, []))
        for one in violations:
            shown = [name for name, bug in self.wanted.items()
                     if bug.is_shown_by(one["rule"], one["text"], rules, logs)]
            self.result.findings.append(Finding(first["seed"], one["rule"], portable(one["text"]), seconds, shown))
            self.found_rules |= {one["rule"]} if shown else set()

    def run(self, scratch: str) -> None:
        scenario = summary_of(subprocess.run([self.program, "show", *self.scenario], capture_output=True, text=True))
        for package in packages_of(scenario):
            unpack(package)
        own_rules = set(scenario["config"].get("client", {}).get("rules", []))
        seed, ignore = 1, list[str]()
        while (left := self.campaign.seconds - self.result.cpu_seconds) > 0:
            words = ["fuzz", *self.scenario, *ignore, f"--seeds={seed}..{LAST_SEED}", "--stop-at=1", "--jobs=1",
                     "--twice=0"]
            self.result.commands.append(shlex.join(["lockstep", *words]))
            if (summary := self.call([*words, "--out", scratch], left)) is None:
                return
            self.result.runs += summary["runs"]
            self.result.undecided += summary["undecided"] + summary["timed_out"]
            if not summary["firsts"]:
                return
            self.examine(summary["firsts"][0], scratch)
            needed = {rule for name, bug in self.wanted.items() if not self.result.first(name) for rule in bug.rules}
            if not needed:
                return
            # A failure that has been found would stop the campaign again in most runs.
            if done_with := sorted(self.found_rules & own_rules - needed):
                ignore = [f"--set=expect.ignore={json.dumps(scenario.get('expect', {}).get('ignore', []) + done_with)}"]
            seed = summary["firsts"][0]["seed"] + 1


def measure(score: Score, name: str, program: str, version: str, keep: Path | None) -> Measurement:
    """Runs in a process of its own, because the processor time of all children is counted."""
    os.chdir(score.root)
    # A wrapper of Python such as pyenv's would run inside the simulation, and cost more than the servers.
    os.environ["PATH"] = f"{os.defpath}:{os.environ['PATH']}"
    result = Measurement(version, processor(), score.definition(name))
    try:
        with tempfile.TemporaryDirectory() as scratch:
            Search(score, name, program, result).run(str(keep / name) if keep else scratch)
    except (SetUpError, Failed, json.JSONDecodeError) as error:
        result.error = str(error).replace(program, "lockstep")
    return result


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="lockstep program score", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("names", nargs="*", metavar="NAME", help="failures or sets, with their controls, or campaigns (default: all)")
    add("--program", default=str(ROOT / "build/lockstep"), help="the simulator to measure (build/lockstep)")
    add("--jobs", type=int, default=2, help="campaigns that run at a time (%(default)s)")
    add("--again", action="store_true", help="also repeat the campaigns that have a result for this code")
    add("--keep", type=Path, metavar="FOLDER", help="keep each finding's scenario, logs and report there")
    add("--root", type=Path, default=ROOT, help="the folder with the list, the scenarios and the pages (this checkout)")
    add("--pages", action="store_true", help="only write the pages from the record")
    flags = parser.parse_args(arguments)
    if flags.jobs < 1:
        parser.error("--jobs must be positive")
    return flags


def choose(score: Score, names: list[str]) -> list[str]:
    """The campaigns and controls, with the largest budget first, so that the jobs end at about the same time."""
    known = {name: [name] for name in score.campaigns}
    for name, bug in score.bugs.items():
        for key in (name, bug.set):
            known.setdefault(key, []).extend([bug.campaign, *bug.controls])
    if unknown := set(names) - known.keys():
        raise Failed(f"unknown name '{min(unknown)}'; choose from {', '.join(sorted(known))}", 64)
    chosen = {campaign for name in names or known for campaign in known[name]}
    return sorted(chosen, key=lambda name: (-score.campaigns[name].seconds, name))


def is_due(score: Score, name: str) -> bool:
    earlier = score.measured.get(name)
    return not earlier or bool(earlier.error) or earlier.processor != processor() or not is_this_code(earlier.commit)


def run(flags: argparse.Namespace) -> int:
    score = Score(flags.root.resolve())
    chosen = choose(score, flags.names)
    score.save()
    if flags.pages:
        return 0
    version, program = commit(), os.path.abspath(flags.program)
    if not os.access(program, os.X_OK):
        raise Failed(f"{program} is not a program; build it, or name another one with --program")
    due = [name for name in chosen if flags.again or is_due(score, name)]
    print(f"{len(due)} of {len(chosen)} campaigns are due, with budgets of "
          f"{sum(score.campaigns[name].seconds for name in due) / 60:.0f} processor minutes in all", flush=True)
    pool = ProcessPoolExecutor(flags.jobs)
    try:
        # Only running campaigns are submitted, so that none begins after an interruption.
        running: dict[Future[Measurement], str] = {}
        while due or running:
            while due and len(running) < flags.jobs:
                name = due.pop(0)
                running[pool.submit(measure, score, name, program, version, flags.keep and flags.keep.resolve())] = name
            name = running.pop(future := next(as_completed(running)))
            score.measured[name] = one = future.result()
            score.save()
            results = [f"{bug}: {score.result_of_bug(bug)}" for bug in score.bugs_of(name)]
            print(f"{name} ({one.runs} runs, {one.cpu_seconds:.0f} s): "
                  f"{'; '.join(results) or score.result_of_control(name)} {one.error}".rstrip(), flush=True)
    finally:
        pool.shutdown()
    print(f"{score.totals()}\nresults: {score.root / PAGES[0]}")
    return int(any(score.result_of_control(name) != CLEAN if name in score.controls else score.problem(name)
                   for name in chosen))


def main(arguments: list[str]) -> int:
    try:
        return run(parse(arguments))
    except SystemExit as end:
        return 64 if end.code else 0
    except (Failed, RecordError, OSError, subprocess.CalledProcessError) as error:
        print(f"lockstep program score: {error}", file=sys.stderr)
        return error.code if isinstance(error, Failed) else 70
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
