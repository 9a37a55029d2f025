"""Plant small bugs in the machines of a Python protocol, and run a short campaign on each. Print how
many changes each check caught, and the changes that survived. Your files stay as they are.

Usage: lockstep mutants [FLAG…] FILE.py

Arguments:
  FILE.py                   your protocol; the modules that it imports are changed too

Flags:
  --seeds A..B=1..100       seeds of each campaign
  --changes N               number of changes to try, or all (default: as many as fit a fixed number
                            of steps, which takes about a minute on one core)
  --corpus FOLDER           replay this corpus of fuzz first in each campaign; it is only read
  --set PATH=VALUE          fix a value in every scenario, as in --set nodes=3; may be repeated
  --ignore RULE             switch off this rule; may be repeated
  --strict                  exit 2 if no change violates one of the checks; without --changes, go on
                            until each check was violated or all changes were tried
  --jobs N                  number of campaigns at a time (default: all cores)
  --verbose                 list every change with its outcome
  --json                    print only one JSON object

Exit codes: 0 the changes were tried, 1 the unchanged protocol fails, 2 no change could be tried or
--strict objects, 3 not deterministic, 64 invalid command line, 65 invalid protocol, 66 missing file.
"""

import argparse
import concurrent.futures
import json
import os
import re
import signal
import sys
import tempfile
import time
from pathlib import Path
from typing import NoReturn

from mutation import report
from mutation.campaigns import Campaigns
from mutation.experiment import Experiment
from steps import COMMAND, Failed

# A campaign counts as hung after this many times the time of the unchanged protocol's, but not before the minimum.
SLOWDOWN, MINIMUM_SECONDS = 10, 60


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise Failed(f"{message}; see {COMMAND} mutants FILE.py --help", 64)


def read_flags(arguments: list[str]) -> argparse.Namespace:
    parser = Parser(add_help=False, allow_abbrev=False)
    parser.add_argument("file", nargs="?", default="")
    parser.add_argument("--seeds", default="1..100")
    parser.add_argument("--changes")
    parser.add_argument("--corpus")
    parser.add_argument("--jobs", type=int, default=len(os.sched_getaffinity(0)))
    for name in ("--set", "--ignore"):
        parser.add_argument(name, action="append", default=[])
    for name in ("--strict", "--verbose", "--json"):
        parser.add_argument(name, action="store_true")
    parser.add_argument("-h", "--help", action="store_true")
    flags = parser.parse_args(arguments)
    if flags.help:
        return flags
    if not flags.file.lower().endswith(".py"):
        parser.error("name a protocol in Python, such as vote.py; the other forms of mutants are available only in a "
                     "checkout of Lockstep's source code")
    if not re.fullmatch(r"[0-9]+\.\.[0-9]+", flags.seeds):
        parser.error(f"--seeds: expected a range with both ends, such as 1..500, not '{flags.seeds}'")
    if flags.changes is not None and not re.fullmatch(r"all|[1-9][0-9]{0,8}", flags.changes):
        parser.error(f"--changes: expected a positive number or all, not '{flags.changes}'")
    if not 1 <= flags.jobs <= 1024:
        parser.error(f"--jobs: expected a number from 1 to 1024, not {flags.jobs}")
    if not os.path.isfile(flags.file):
        raise Failed(f"there is no file '{flags.file}'; check the path", 66)
    if flags.corpus is not None and not os.path.isdir(flags.corpus):
        raise Failed(f"--corpus: there is no folder '{flags.corpus}'; make it with {COMMAND} fuzz --corpus", 66)
    return flags


def fuzz_arguments(flags: argparse.Namespace) -> list[str]:
    return [f"--seeds={flags.seeds}", *([f"--corpus={flags.corpus}"] if flags.corpus else []),
            *(f"--set={setting}" for setting in flags.set), *(f"--ignore={rule}" for rule in flags.ignore),
            "--", flags.file]


class Progress:
    """One line on stderr. A terminal shows each update, and a log gets one in ten seconds."""

    def __init__(self) -> None:
        self.is_terminal = sys.stderr.isatty()
        self.due = 0.0

    def show(self, text: str) -> None:
        if self.is_terminal:
            print(f"\r\033[K{text}", end="", file=sys.stderr, flush=True)
        elif text and time.monotonic() >= self.due:
            self.due = time.monotonic() + 10
            print(text, file=sys.stderr, flush=True)


def try_changes(experiment: Experiment, campaigns: Campaigns, flags: argparse.Namespace, progress: Progress) -> None:
    """Takes the results in order, so that the number of jobs does not decide where a strict experiment ends."""
    planned = len(experiment.possible[:None if flags.changes == "all" else
                                      int(flags.changes or experiment.default_count())])
    # A small sample must not fail a sound check.
    chosen = experiment.possible[:None if flags.strict and not flags.changes else planned]
    seconds = min(86_400, max(MINIMUM_SECONDS, round(SLOWDOWN * flags.jobs * experiment.unchanged["wall_seconds"])))
    start = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(flags.jobs) as pool:
        try:
            attempts = [pool.submit(experiment.attempt, mutant, campaigns, seconds) for mutant in chosen]
            progress.show(f"0 of {planned} changes tried")
            for done, attempt in enumerate(attempts, 1):
                experiment.trials.append(attempt.result())
                if done >= planned and not report.never_violated(experiment):
                    break
                total = planned if done < planned else len(chosen)
                progress.show(f"{done} of {total} changes tried, {report.totals(experiment)['caught']} caught, "
                              f"{(time.monotonic() - start) / done * (total - done):.0f} s to go")
        except KeyboardInterrupt:
            experiment.interrupted = True
        finally:
            campaigns.stop()


def measure(flags: argparse.Namespace) -> int:
    progress = Progress()
    if not flags.json:
        corpus = f"the corpus {flags.corpus} and " if flags.corpus else ""
        print(f"mutants {flags.file}: {corpus}seeds {flags.seeds} for each change", flush=True)
    with tempfile.TemporaryDirectory(prefix="lockstep-mutants-") as scratch:
        campaigns = Campaigns(fuzz_arguments(flags), Path(scratch).absolute())
        try:
            if progress.is_terminal:
                progress.show("testing the unchanged protocol")
            summary, lines = campaigns.unchanged(flags.jobs)
            experiment = Experiment(summary)
            if summary["verdict"] == "pass" and experiment.declared_checks:
                experiment.find_changes(lines)
            if not report.obstacle(experiment):
                try_changes(experiment, campaigns, flags, progress)
        finally:
            campaigns.stop()
            progress.show("")
    print(json.dumps(report.as_json(experiment)) if flags.json else report.as_text(experiment, flags.verbose))
    return report.exit_code(experiment, flags.strict)


def main(arguments: list[str]) -> int:
    for number in (signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, signal.default_int_handler)
    try:
        flags = read_flags(arguments)
        if flags.help:
            print(__doc__, end="")
            return 0
        return measure(flags)
    except (Failed, OSError) as error:
        print(f"lockstep mutants: {error}", file=sys.stderr)
        return error.code if isinstance(error, Failed) else 70
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
