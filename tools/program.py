#!/usr/bin/env python3
"""Fetch a server, fuzz it, shrink the first finding, and write its report.

Usage: lockstep program [NAME|FILE] [FLAG…]

NAME is one of the examples below, and FILE is a scenario of your own. The command unpacks the scenario's
config.packages into ~/.cache/lockstep/packages, or into $LOCKSTEP_PACKAGES. It needs no root and starts no service.

  --fetch           only unpack the packages, for example before you go offline
  --seeds A..B      seeds of the campaign (default: 1..200)
  --set PATH=VALUE  fix a value in every scenario, as in --set nodes=3; may be repeated
  --jobs N          number of worker processes (default: 1)

Exit code: 0 if a failure was found and reported, 2 if none was found, 64 for invalid arguments, 70 if a step fails.
That code is not a verdict. To test a server, use `lockstep fuzz FILE`, which also fetches the packages.
"""

import argparse
import json
import os
import re
import signal
import sys
from pathlib import Path
from typing import Any

from steps import COMMAND, ROOT, Failed, Parser, findings_in, lockstep
from unpack import unpack

EXAMPLES = ROOT / "scenarios" / "programs"


def list_examples() -> None:
    print("Examples:")
    for file in sorted(EXAMPLES.glob("*.json")):
        # The simulator could read the title, but a checkout would have to build the simulator first.
        title = re.findall(r'"title": *"(.*)"', file.read_text(encoding="utf-8"))[0]
        print(f"  {file.stem:<22} {title}")


def scenario_file(name: str) -> str:
    if os.path.isfile(name):
        return name
    example = EXAMPLES / f"{name}.json"
    if not example.is_file():
        raise Failed(f"'{name}' is neither an example nor a file; {COMMAND} program lists the examples", 64)
    return os.path.relpath(example) if example.is_relative_to(Path.cwd()) else str(example)


def packages_of(scenario: Any) -> list[str]:
    configs = [part.get("config", {}) for part in (scenario, *scenario.get("servers", {}).values())]
    for config in configs[:]:
        upgrade = config.get("upgrade", [])
        configs += upgrade if isinstance(upgrade, list) else [upgrade]
    return list(dict.fromkeys(package for config in configs for package in config.get("packages", [])))


def fetch(file: str, settings: list[str]) -> None:
    scenario = json.loads(lockstep("show", file, *settings))
    if scenario["protocol"] != "programs":
        raise Failed(f'{file}: the protocol is not "programs"; use {COMMAND} fuzz --from {file}', 64)
    for package in packages_of(scenario):
        print(f"{package} is in {unpack(package)}")


def find_failure(file: str, settings: list[str], flags: argparse.Namespace) -> None:
    folder = Path("results", "fuzz", "programs", Path(file).stem)
    earlier = findings_in(folder)
    lockstep("fuzz", file, *settings, "--seeds", flags.seeds, "--stop-at", "1", "--jobs", flags.jobs,
             "--shrink-seconds", "0", codes=(0, 1, 2), capture=False)
    saved = findings_in(folder) - earlier
    if not saved:
        raise Failed("the campaign found no failure; try other --seeds", 2)
    print()
    finding = str(min(saved)[2])
    # The campaign names the first violation, but a write that stays lost is the worst one.
    run = json.loads(lockstep("run", finding, "--fabric", "loop", "--no-write", "--json", codes=(0, 1, 2)))
    rule = ["--rule", "lost write"] if any(one["rule"] == "lost write" for one in run["violations"]) else []
    shrunk = json.loads(lockstep("shrink", finding, *rule, "--jobs", flags.jobs, "--json"))
    print(f"nodes: {shrunk['nodes']}, faults: {shrunk['faults']}\n")
    lockstep("run", shrunk["file"], "--fabric", "loop", "--no-write", capture=False)
    print(f"\nfound: {shrunk['rule']}: {shrunk['text']}\nscenario: {shrunk['file']}\nreport: {shrunk['report']}")


def perform(flags: argparse.Namespace) -> None:
    if flags.help or flags.name is None:
        print(__doc__)
        list_examples()
        return
    file, settings = scenario_file(flags.name), [f"--set={setting}" for setting in flags.set]
    fetch(file, settings)
    if not flags.fetch:
        if file == flags.name:
            print("warning: the exit code is not a verdict: 0 means that a failure was found, and 2 that none was; "
                  f"in a test, use {COMMAND} fuzz {file}", file=sys.stderr)
        print()
        find_failure(file, settings, flags)


def main(arguments: list[str]) -> int:
    parser = Parser("program")
    parser.add_argument("name", nargs="?")
    parser.add_argument("--fetch", action="store_true")
    parser.add_argument("-h", "--help", action="store_true")
    return parser.perform(arguments, perform)


if __name__ == "__main__":
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    sys.exit(main(sys.argv[1:]))
