#!/usr/bin/env python3
"""Find a bug in a Raft library from Debian, shrink its scenario, and write a report.

  ./lockstep library NAME [--seeds A..B] [--set PATH=VALUE]… [--jobs N] [--out FOLDER]
  ./lockstep library NAME --build

NAME is pysyncobj, etcd or libraft. The command installs the library's package and builds its adapter. It then fuzzes
the library with Raft's internal rules switched off, so that only harm counts. It shrinks the worst finding: a write
that stays lost after the faults have ended, or else another wrong result that a client got, or else any other finding.

  --seeds A..B      seeds of the campaign (default: 1..200)
  --set PATH=VALUE  fix a value in every scenario, as in --set nodes=3; may be repeated
  --jobs N          number of worker processes (default: 1)
  --out FOLDER      write the finding to FOLDER/fuzz and the report to FOLDER/runs (default: results)
  --build           only build the adapter, and print its path for use with `lockstep fuzz`

Exit code: 0 if a bug was found and reported, 2 if none was found, 64 for invalid arguments, 70 if a step fails.
"""

import argparse
import json
import math
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

from steps import ROOT, Failed, Parser, findings_in, lockstep

ADAPTERS = ROOT / "docs" / "examples" / "libraries"
NAMES = ("pysyncobj", "etcd", "libraft")
RECOVERY_SECONDS = 3


def compile_adapter(source: Path, program: Path) -> None:
    """Builds against Debian's Go packages, without the network."""
    environment = os.environ | {"GO111MODULE": "off", "GOFLAGS": "-buildvcs=false", "CGO_ENABLED": "1",
                                "GOPATH": f"{ROOT / 'sim/hosted/go'}:/usr/share/gocode"}
    if subprocess.run(["go", "build", "-ldflags=-w", "-o", program], cwd=source, env=environment).returncode != 0:
        raise Failed(f"cannot build the adapter in {source}; see the compiler's messages above")


def build(name: str) -> Path:
    """Returns the program that scenarios name."""
    if name == "pysyncobj":
        return ADAPTERS / name / f"{name}_adapter.py"
    program = ROOT / "build" / "libraries" / f"{name}_adapter"
    compile_adapter(ADAPTERS / name, program)
    return program


def with_one_final_read(finding: Path) -> Path | None:
    """Postpones a finding's reads until the cluster has recovered. Returns that scenario if its read is still wrong."""
    scenario = json.loads(finding.read_text(encoding="utf-8"))
    if not scenario["why"].startswith("linearizability") or "workload" in scenario:
        return None
    end = math.ceil(scenario_run(finding)["ended_ns"] / 1e9) + RECOVERY_SECONDS
    reads = [fault["get"] for fault in scenario["faults"] if "get" in fault]
    if not reads:
        return None
    scenario["faults"] = [fault for fault in scenario["faults"] if "get" not in fault]
    scenario["faults"].append({"at": f"{end} s", "get": {"who": "leader", "key": reads[-1]["key"]}})
    scenario["duration"] = f"{end + 1} s"
    scenario["expect"] = {"linearizable": True, "ignore": ["raft *"]}
    scenario.pop("until", None)
    file = finding.with_name(f"{finding.stem}-final-read.json")
    file.write_text(json.dumps(scenario, indent=2) + "\n", encoding="utf-8")
    if any(one["rule"] == "linearizability" and " get " in one["text"] for one in scenario_run(file)["violations"]):
        return file
    file.unlink()
    return None


def scenario_run(file: Path) -> Any:
    return json.loads(lockstep("run", str(file), "--fabric", "loop", "--no-write", "--json", codes=(0, 1, 2)))


def find_bug(program: Path, flags: argparse.Namespace) -> None:
    folder = flags.out / "fuzz" / program.name
    earlier = findings_in(folder)
    options = ["--ignore=raft *"] + [f"--set={setting}" for setting in flags.set]
    campaign = json.loads(lockstep("fuzz", os.path.relpath(program), "--seeds", flags.seeds, "--jobs", flags.jobs,
                                   "--out", str(flags.out / "fuzz"), "--json", *options, codes=(0, 1, 2)))
    if not campaign["firsts"]:
        raise Failed(f"{campaign['runs']} runs found nothing (verdict: {campaign['verdict']}); try other --seeds", 2)
    for first in campaign["firsts"]:
        print(f"seed {first['seed']} violates {first['rule']}: {first['text']}")
    print()
    finding = min(campaign["firsts"], key=lambda first: (first["rule"] != "linearizability", first["seed"]))
    saved = [file for _, _, file in sorted(findings_in(folder) - earlier)]
    lost_write = next(filter(None, map(with_one_final_read, saved)), None)
    if lost_write:
        print(f"{lost_write}: a write stays lost after the faults have ended\n")
    shrunk = json.loads(lockstep("shrink", str(lost_write or finding["file"]), "--jobs", flags.jobs, "--json"))
    print(f"{shrunk['file']}: nodes: {shrunk['nodes']}, faults and requests: {shrunk['faults']}\n")
    print(lockstep("run", shrunk["file"], "--fabric", "loop", "--out", str(flags.out / "runs")), end="")


def perform(flags: argparse.Namespace) -> None:
    program = build(flags.name)
    if flags.build:
        print(os.path.relpath(program))
    else:
        find_bug(program, flags)


def main(arguments: list[str]) -> int:
    if "-h" in arguments or "--help" in arguments:
        print((__doc__ or "").strip())
        return 0
    parser = Parser("library")
    parser.add_argument("name", metavar="NAME", choices=NAMES)
    parser.add_argument("--out", type=Path, default=Path("results"))
    parser.add_argument("--build", action="store_true")
    return parser.perform(arguments, perform)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
