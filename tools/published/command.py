#!/usr/bin/env python3
"""Measures the README's headline figures again, and rewrites their records and the pages.

The records and pages are saved after each measurement. Another call continues with those that have no result for this
code and hardware. docs/how-to/publish_measurements.md describes the records.

Exit codes: 0 every chosen measurement has a result, even a bad one, 1 one has failed, 64 usage, 70 a record or a page
is broken, 130 interrupted.
"""

import argparse
import json
import os
import shlex
import subprocess
import sys
import tempfile
from abc import ABC, abstractmethod
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import mutants
import mutants_examples
import mutants_report
import program_score
from mutants_examples_report import Results
from origins import NOT_RECORDED, Origin, RecordError, commit
from program_score_report import Score
from published import benchmarks, pages
from published.libraries import Libraries
from published.records import Record, Records
from steps import ROOT, Failed


@dataclass
class Checkout:
    root: Path
    lockstep: str
    records: Records

    def call(self, command: str, *words: str, codes: tuple[int, ...] = (0,), capture: bool = False) -> str:
        """Runs a command that begins with ./lockstep. Returns the last line of its output, if that is captured."""
        print("+", command, *words[:8], *["…"] * (len(words) > 8), flush=True)
        done = subprocess.run([self.lockstep, *shlex.split(command)[1:], *words], cwd=self.root, text=True,
                              stdout=subprocess.PIPE if capture else None)
        if done.returncode == 130:
            raise KeyboardInterrupt
        if done.returncode not in codes:
            raise Failed(f"{command} ended with exit code {done.returncode}")
        return (done.stdout or "").strip().rpartition("\n")[2]


@dataclass
class Measurement(ABC):
    name: str
    command: str
    minutes: float  # processor time, without the first build
    is_headline: bool = True

    @abstractmethod
    def due(self, checkout: Checkout) -> list[str]:
        """The parts that have no result for this code and hardware."""

    @abstractmethod
    def measure(self, checkout: Checkout) -> Any:
        """Returns the values for measurements.json, or None if the command writes a record of its own."""


class Benchmark(Measurement):
    def due(self, checkout: Checkout) -> list[str]:
        records = checkout.records
        is_done = not records.problem(self.name) and records[self.name].origin.is_current(self.command)
        return [] if is_done else [self.name]

    def measure(self, checkout: Checkout) -> Any:
        values = json.loads(checkout.call(self.command, "--json", capture=True))
        benchmarks.SECTIONS[self.name](values)  # fails if a value is missing
        return values


class LibraryCampaign(Benchmark):
    def measure(self, checkout: Checkout) -> Any:
        libraries = Libraries(checkout.root)
        checkout.call(f"./lockstep library {libraries.campaigns[self.name].library} --build", capture=True)
        with tempfile.TemporaryDirectory() as folder:
            summary = checkout.call(self.command, "--jobs=1", "--out", folder, "--json", codes=(0, 1), capture=True)
            return libraries.values(self.name, json.loads(summary), Path(folder))


class ExampleBugs(Measurement):
    """A bug has a result only if its correct protocol passes."""

    def due(self, checkout: Checkout) -> list[str]:
        results = Results(checkout.root / "results", pages.example_bugs(checkout.root))
        good = {name for name, origin in results.origins.items() if origin.is_current(self.command)
                and (name in results.bugs or results.correct[name].verdict == "pass")}
        patches = sorted(checkout.root.glob(f"docs/examples/bugs/{'unseen' if self.is_headline else '*'}/*.patch"))
        return [bug.name for bug in map(mutants_examples.Bug, patches) if not {bug.name, bug.protocol} <= good]

    def measure(self, checkout: Checkout) -> None:
        checkout.call(self.command, *self.due(checkout), codes=(0, 1))


class PlantedBugs(Measurement):
    def due(self, checkout: Checkout) -> list[str]:
        rows = mutants_report.read_record(checkout.root / "results")[0]
        return sorted(pages.planted_bugs(checkout.root)
                      - {row["name"] for row in rows if row["campaigns"] and row["origin"].is_current(self.command)})

    def measure(self, checkout: Checkout) -> None:
        checkout.call(self.command, *self.due(checkout), codes=(0, 1))


class Servers(Measurement):
    def due(self, checkout: Checkout) -> list[str]:
        score = Score(checkout.root)
        return [name for name in score.campaigns if program_score.is_due(score, name)]

    def measure(self, checkout: Checkout) -> None:
        checkout.call(self.command, codes=(0, 1))


def measurements(root: Path) -> list[Measurement]:
    return [
        ExampleBugs("unseen", mutants_examples.COMMAND, 12),
        *(LibraryCampaign(name, one.command, one.minutes) for name, one in Libraries(root).campaigns.items()),
        Benchmark("restart", "./lockstep bench lasting --writes 3000000", 10),
        PlantedBugs("planted", mutants.PUBLISHED_COMMAND, 90),
        Servers("servers", "./lockstep program score", sum(one.seconds for one in Score(root).campaigns.values()) / 60),
        Benchmark("predictor", "./lockstep bench predict", 0.5, is_headline=False),
        Benchmark("handovers", "./lockstep bench advanced_bully", 3, is_headline=False),
        Benchmark("simulator", "./lockstep bench sim", 2, is_headline=False),
        Benchmark("fuzzer", "./lockstep bench fuzz", 1, is_headline=False),
        ExampleBugs("examples", mutants_examples.COMMAND, 43, is_headline=False)]


def attempt(one: Measurement, checkout: Checkout) -> None:
    """Replaces the record, also if the measurement fails."""
    records = checkout.records
    try:
        if (values := one.measure(checkout)) is not None:
            records[one.name] = Record(Origin.here(one.command), values)
        if missing := one.due(checkout):
            raise Failed(f"{one.command} gave no result for {', '.join(missing)}")
    except (Failed, OSError) as error:
        records[one.name] = Record(Origin.here(one.command), error=str(error))
    except (ValueError, LookupError, TypeError) as error:
        records[one.name] = Record(Origin.here(one.command), error=f"its result is incomplete: {error!r}")


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="lockstep bench published", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("names", nargs="*", metavar="NAME", help="measurements that --list names (default: the headline figures)")
    add("--all", action="store_true", help="also take the measurements that the README does not show")
    add("--list", action="store_true", help="only print the measurements, their cost, and whether they are due")
    add("--pages", action="store_true", help="only write the pages from the records")
    add("--root", type=Path, default=ROOT, help="the folder with the records and the pages (this checkout)")
    add("--lockstep", default=str(ROOT / "lockstep"), metavar="PROGRAM", help="what to run in place of ./lockstep")
    return parser.parse_args(arguments)


def run(flags: argparse.Namespace) -> int:
    root = flags.root.resolve()
    checkout, known = Checkout(root, os.path.abspath(flags.lockstep), Records(root)), measurements(root)
    records = checkout.records
    if unknown := set(flags.names) - {one.name for one in known}:
        raise Failed(f"unknown name '{min(unknown)}'; choose from {', '.join(one.name for one in known)}", 64)
    if not flags.list:
        pages.write(root, records)  # a broken page should not be noticed only after hours
    if flags.pages:
        return 0
    chosen = [one for one in known if flags.all or (one.name in flags.names if flags.names else one.is_headline)]
    due = [one for one in chosen if one.due(checkout)]
    for one in known if flags.list else []:
        print(f"{one.name:22} {'headline' * one.is_headline:8} {one.minutes:5.1f} min  "
              f"{'due' if one.due(checkout) else 'done':4}  {one.command}")
    print(f"{len(due)} of {len(chosen)} chosen measurements are due, with up to about "
          f"{sum(one.minutes for one in due):.0f} processor minutes in all", flush=True)
    if flags.list:
        return 0
    if commit() == NOT_RECORDED:
        raise Failed("results are recorded with their commit; use a git clone", 64)
    try:
        for one in chosen:
            if one.due(checkout):
                attempt(one, checkout)
            if one.name in records and records[one.name].error and not one.due(checkout):
                del records[one.name]
            records.save()
            pages.write(root, records)
    except KeyboardInterrupt:
        pages.write(root, records)
        raise
    errors = [f"{one.name}: {records[one.name].error}" for one in chosen
              if one.name in records and records[one.name].error]
    for error in errors:
        print(f"lockstep bench published: {error}; see the messages above, and run the command again", file=sys.stderr)
    print(f"{len(chosen) - len(errors)} of {len(chosen)} measurements have a result; git diff shows the changes")
    return 1 if errors else 0


def main(arguments: list[str]) -> int:
    try:
        return run(parse(arguments))
    except SystemExit as end:
        return 64 if end.code else 0
    except (Failed, RecordError, mutants.PatchError, OSError) as error:
        print(f"lockstep bench published: {error}", file=sys.stderr)
        return error.code if isinstance(error, Failed) else 70
    except KeyboardInterrupt:
        print("lockstep bench published: interrupted; run the command again to resume", file=sys.stderr)
        return 130


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
