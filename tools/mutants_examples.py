#!/usr/bin/env python3
"""Measures how soon the fuzzer, with its default settings, finds the known bugs of the example protocols.

Also fuzzes the correct protocols. docs/reference/example_protocols.md describes the method and how to add a bug.

Exit codes: 0 the median campaign found each bug and the correct protocols passed, 1 otherwise or if a patch or its
scenario is wrong, 64 usage, 70 the program does not run, 130 interrupted.
"""

import argparse
import json
import math
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
from typing import Any

from cpu_limit import run_with_cpu_limit
from mutants import CAMPAIGNS_APART, ROOT, PatchError, SetUpError, apply_patch
from mutants_examples_report import BugResult, Campaign, Results
from origins import Origin

EXAMPLES = ROOT / "docs/examples"
COMMAND = "./lockstep mutants examples"
CAMPAIGNS, CPU_SECONDS, SEEDS = 5, 60, 5000


class Bug:
    """The file bugs/SET/NAME.patch. The scenario NAME.json beside it shows that the bug is real."""

    def __init__(self, patch: pathlib.Path) -> None:
        self.patch, self.name, self.set = patch, patch.stem, patch.parent.name
        self.scenario = patch.with_suffix(".json")
        self.title = self._line("Title: (.+)", "Title: WHAT IS WRONG")
        self.rule = self._line("Rule: (.+)", "Rule: THE VIOLATED INVARIANT")
        self.protocol = self._line(r"\+\+\+ b/docs/examples/(\w+)\.py", "+++ b/docs/examples/PROTOCOL.py")
        if not self.scenario.exists():
            raise PatchError(f"{self.scenario} is missing; write a scenario that fails only with the patch")

    def _line(self, pattern: str, form: str) -> str:
        found = re.search(f"^{pattern}$", self.patch.read_text(encoding="utf-8"), re.MULTILINE)
        if not found:
            raise PatchError(f"{self.patch}: the line '{form}' is missing; write the header, then append git diff")
        return found[1].strip()

    def plant(self, scratch: pathlib.Path) -> pathlib.Path:
        """Returns a patched copy of the protocol."""
        folder = scratch / self.name / EXAMPLES.relative_to(ROOT)
        folder.mkdir(parents=True, exist_ok=True)
        copy = pathlib.Path(shutil.copy(EXAMPLES / f"{self.protocol}.py", folder))
        apply_patch(self.patch, scratch / self.name)
        return copy

    def check(self, program: str, scratch: pathlib.Path) -> None:
        """The scenario must pass without the patch, and violate the patch's rule with it."""
        for protocol, expected in ((EXAMPLES / f"{self.protocol}.py", "pass"), (self.plant(scratch), self.rule)):
            summary = summary_of(subprocess.run(
                [program, "run", str(self.scenario), "--set", f"protocol={protocol}", "--fabric", "loop", "--no-write",
                 "--json"], capture_output=True, text=True))
            actual = [violation["rule"] for violation in summary["violations"]] or [summary["verdict"]]
            if expected not in actual:
                raise PatchError(f"{self.scenario}: {'without' if expected == 'pass' else 'with'} the patch, the "
                                 f"result is '{', '.join(actual)}', not '{expected}'; fix the scenario or the patch")


def summary_of(done: subprocess.CompletedProcess[str]) -> Any:
    if done.returncode not in (0, 1, 2, 3, 130) or not done.stdout:
        raise SetUpError(f"'{' '.join(done.args)}' exited with {done.returncode}: {done.stderr.strip() or done.stdout}")
    return json.loads(done.stdout)


def fuzz(program: str, protocol: pathlib.Path, first: int, seeds: int, cpu_limit: float, jobs: int = 1) -> Campaign:
    done, used = run_with_cpu_limit([program, "fuzz", str(protocol), "--seeds", f"{first}..{first + seeds - 1}",
                                     "--jobs", str(jobs), "--stop-at", "1", "--no-write", "--json"], cpu_limit)
    if used >= cpu_limit and not done.stdout:  # interrupted before the campaign began
        return Campaign(first, 0, round(used, 2), "interrupted")
    summary = summary_of(done)
    campaign = Campaign(first, summary["runs"], round(used, 2), summary["verdict"])
    if summary["firsts"] and used <= cpu_limit:
        campaign.seeds_to_find = summary["lowest_seed_found"] - first + 1
        campaign.rule = summary["firsts"][0]["rule"]
    return campaign


def origin(*flags: tuple[str, float, float]) -> Origin:
    """Each flag has its value and its default."""
    return Origin.here(COMMAND + "".join(f" {flag} {value}" for flag, value, default in flags if value != default))


def measure(bugs: list[Bug], flags: argparse.Namespace, results: Results, scratch: pathlib.Path) -> bool:
    """Returns whether all bugs were found, and nothing else."""
    succeeded = True
    for name in sorted({bug.protocol for bug in bugs}) if flags.seeds else []:
        campaign = fuzz(flags.program, EXAMPLES / f"{name}.py", 1, flags.seeds, math.inf, flags.jobs)
        results.add_correct(name, campaign, origin(("--seeds", flags.seeds, SEEDS)))
        print(f"correct {name}: {campaign.outcome} ({campaign.runs} runs, {campaign.cpu_seconds} CPU s)", flush=True)
        succeeded &= campaign.verdict == "pass"
    for bug in bugs if flags.campaigns else []:
        protocol = bug.plant(scratch)
        campaigns = [fuzz(flags.program, protocol, number * CAMPAIGNS_APART + 1, CAMPAIGNS_APART, flags.cpu_seconds)
                     for number in range(flags.campaigns)]
        row = BugResult(bug.set, bug.title, flags.cpu_seconds, campaigns)
        results.add_bug(bug.name, row, origin(("--campaigns", flags.campaigns, CAMPAIGNS),
                                              ("--cpu-seconds", flags.cpu_seconds, CPU_SECONDS)))
        print(f"{bug.name}: median {row.median_seeds} seeds, {row.median_cpu_seconds} CPU s "
              f"({row.seeds}) {row.rules}", flush=True)
        succeeded &= row.is_found
    print(*(f"{name}: {results.total(name)}" for name in results.sets), f"results: {results.page}", sep="\n")
    return succeeded


def first_shrunk(program: str, protocol: pathlib.Path, first: int, cpu_limit: float) -> tuple[float, int] | None:
    """Returns the CPU seconds of fuzz and shrink, and the sum of the finding's nodes, faults and operations."""
    done, fuzzing = run_with_cpu_limit([program, "fuzz", str(protocol), "--seeds",
                                        f"{first}..{first + CAMPAIGNS_APART - 1}", "--jobs", "1", "--stop-at", "1",
                                        "--out", str(protocol.parent / "findings"), "--json"], cpu_limit)
    if fuzzing >= cpu_limit or not (found := summary_of(done)["firsts"]):
        return None
    done, shrinking = run_with_cpu_limit([program, "shrink", found[0]["file"], "--seconds=86400", "--json"], math.inf)
    small = summary_of(done)
    return fuzzing + shrinking, small["nodes"] + small["faults"] + small["operations"]


def compare(bugs: list[Bug], flags: argparse.Namespace, scratch: pathlib.Path) -> bool:
    """Returns whether the program had a finding in each campaign in which the other one had."""
    ratios, lost, larger = [], 0, 0
    for bug in bugs:
        protocol = bug.plant(scratch)
        for first in range(1, flags.campaigns * CAMPAIGNS_APART, CAMPAIGNS_APART):
            old, new = (first_shrunk(one, protocol, first, flags.cpu_seconds) for one in (flags.against, flags.program))
            texts = (f"{one[0]:.2f} CPU s, size {one[1]}" if one else "not found" for one in (old, new))
            print(f"{bug.name} from seed {first}: {' -> '.join(texts)}", flush=True)
            if old and new:
                ratios.append(new[0] / old[0])
                larger += new[1] > old[1]
            elif old:
                lost += 1
    mean = statistics.geometric_mean(ratios) if ratios else math.nan
    print(f"{len(ratios)} pairs: {mean:.2f} times the CPU time (geometric mean), {larger} larger, {lost} lost")
    return lost == 0


def parse(arguments: list[str], bugs: list[Bug]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="lockstep mutants examples", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("names", nargs="*", metavar="NAME", help="bugs, protocols or sets of bugs (default: all)")
    add("--program", default=str(ROOT / "build/lockstep"), help="the simulator to measure (build/lockstep)")
    add("--campaigns", type=int, default=CAMPAIGNS, help="campaigns for each bug; 0 skips the bugs (%(default)s)")
    add("--cpu-seconds", type=float, default=CPU_SECONDS, help="CPU time at which such a campaign stops (%(default)s)")
    add("--seeds", type=int, default=SEEDS, help="seeds for each correct protocol; 0 skips them (%(default)s)")
    add("--jobs", type=int, default=2, help="processes for the correct protocols (%(default)s)")
    add("--out", type=pathlib.Path, default=ROOT / "results", help="folder for example_bugs.md and .json (results)")
    add("--against", metavar="PROGRAM", help="only compare the time to the first shrunk finding with this simulator")
    add("--check", action="store_true", help="only run each bug's scenario, with and without its patch")
    flags = parser.parse_args(arguments)
    if min(flags.campaigns, flags.seeds) < 0 or flags.campaigns == flags.seeds == 0:
        parser.error("--campaigns and --seeds must not be negative, and only one of them may be 0")
    if flags.against and (flags.check or not flags.campaigns):
        parser.error("--against needs campaigns; omit --check and --campaigns 0")
    if flags.jobs < 1 or not 0 < flags.cpu_seconds < math.inf:
        parser.error("--jobs and --cpu-seconds must be positive")
    known = {name for bug in bugs for name in (bug.name, bug.protocol, bug.set)}
    if unknown := set(flags.names) - known:
        parser.error(f"unknown name '{min(unknown)}'; choose from {', '.join(sorted(known))}")
    return flags


def run(arguments: list[str]) -> int:
    bugs = [Bug(patch) for patch in sorted(EXAMPLES.glob("bugs/*/*.patch"))]
    try:
        flags = parse(arguments, bugs)
    except SystemExit as end:
        return 64 if end.code else 0
    chosen = [bug for bug in bugs if not flags.names or {bug.name, bug.protocol, bug.set} & set(flags.names)]
    with tempfile.TemporaryDirectory() as folder:
        scratch = pathlib.Path(folder)
        if flags.against:
            return 0 if compare(chosen, flags, scratch) else 1
        if not flags.check:
            return 0 if measure(chosen, flags, Results(flags.out, {bug.name for bug in bugs}), scratch) else 1
        for bug in chosen:
            bug.check(flags.program, scratch)
            print(f"{bug.name}: the scenario passes, and violates '{bug.rule}' with the patch", flush=True)
    return 0


def main(arguments: list[str]) -> int:
    try:
        return run(arguments)
    except (PatchError, SetUpError, OSError) as error:
        print(f"mutants examples: {error}", file=sys.stderr)
        return 1 if isinstance(error, PatchError) else 70
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
