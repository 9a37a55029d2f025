#!/usr/bin/env python3
"""Links BUILD/optimized/PROGRAM, a simulator whose hot parts have profile-guided and link-time optimisation.

BUILD is a Ninja build with g++, in which PROGRAM and lockstep-train are up to date. The hot parts are compiled twice
with the build's own commands: first to record a profile of lockstep-train, and then with that profile. The other
objects are reused. The build's libraries do not change, so authors can link them with any compiler.
"""

import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

SCENARIOS = Path(__file__).resolve().parents[2] / "scenarios"
TRAINER = "lockstep-train"
OUT = Path("optimized")
# The slowest to compile come first.
HOT_PARTS = ("protocol_raft", "core_kv", "core_raft", "sim_world", "sim_check", "core_base", "allocator")
# -flto changes the early passes, so the profile fits only if both builds have it.
RECORD_PROFILE = ["-fprofile-generate", "-flto"]
# Without partial training, code that only other protocols run would be optimised for size.
USE_PROFILE = ["-fprofile-use", "-fprofile-partial-training", "-Werror=missing-profile", "-flto"]
COMPARED = ("leader_partitioned", "duplicated_and_reordered", "members_change", "bit_rot", "narrow_link")


def run(command: list[str]) -> str:
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True)
    if done.returncode != 0:
        sys.exit(f"optimize: exit code {done.returncode} from {shlex.join(command)}\n{done.stdout}")
    return done.stdout


def output_of(command: list[str]) -> str:
    return command[command.index("-o") + 1]


def redirected(command: list[str]) -> list[str]:
    """Returns the command with its output below OUT."""
    at = command.index("-o") + 1
    (OUT / command[at]).parent.mkdir(parents=True, exist_ok=True)
    return [*command[:at], str(OUT / command[at]), *command[at + 1:]]


def hot_commands() -> list[list[str]]:
    # A precompiled header is valid only for the flags that it was compiled with, so its text is included instead.
    def without_precompiled(word: str) -> str:
        if not word.endswith("cmake_pch.hxx"):
            return word
        return str(shutil.copy(word, OUT / f"{Path(word).parent.stem}.hxx"))

    commands = [entry["command"] for entry in json.loads(Path("compile_commands.json").read_text())]
    hot = []
    for part in HOT_PARTS:
        found = [command for command in commands if re.search(rf" -o \S*/lockstep_{part}\.dir/", command)]
        if not found:
            sys.exit(f"optimize: the build has no part {part}; update HOT_PARTS in {__file__}")
        hot += [[without_precompiled(word) for word in shlex.split(command)] for command in found]
    return hot


def link_command(program: str, objects: list[str]) -> list[str]:
    """The new objects come first, so the linker does not take the old ones from the libraries."""
    words = shlex.split(run(["ninja", "-t", "commands", "-s", program]))
    compiler, *rest = [word for word in words if word not in (":", "&&", *objects) and "--dependency-file" not in word]
    # CMake escapes $ORIGIN inside double quotes, which shlex does not undo.
    rest = [word.replace("\\$", "$") for word in rest]
    return redirected([compiler, *(str(OUT / name) for name in objects), *rest])


def build(program: str, commands: list[list[str]], flags: list[str], jobs: int) -> None:
    print(f"optimize: building {program} with {flags[0]}", flush=True)
    with ThreadPoolExecutor(jobs) as pool:
        list(pool.map(run, [redirected(command) + flags for command in commands]))
    link_flags = [f"-flto={jobs}" if flag == "-flto" else flag for flag in flags]
    run(link_command(program, [output_of(command) for command in commands]) + link_flags)


def compare_digests(program: str) -> None:
    for module in Path().glob("lockstep-simgrid.so"):
        shutil.copy(module, OUT)
    for name in COMPARED:
        arguments = ["run", str(SCENARIOS / "raft" / f"{name}.json"), "--json", "--no-write"]
        plain, optimized = (json.loads(run([f"{folder}/{program}", *arguments]))["digest"] for folder in (".", OUT))
        if plain != optimized:
            sys.exit(f"optimize: {name} has the digest {optimized} instead of {plain}; please report this as a bug")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", metavar="BUILD", type=Path)
    parser.add_argument("program", metavar="PROGRAM")
    parser.add_argument("--jobs", type=int, default=1, help="number of compilers that run at once")
    options = parser.parse_args()
    os.chdir(options.build)
    stamp = OUT / f"{options.program}.checked"
    if stamp.exists() and all(os.path.getmtime(source) < stamp.stat().st_mtime
                              for source in (options.program, TRAINER, __file__)):
        return
    if OUT.exists():
        shutil.rmtree(OUT)
    OUT.mkdir()
    commands = hot_commands()
    build(TRAINER, commands, RECORD_PROFILE, options.jobs)
    run([str(OUT / TRAINER)])
    build(options.program, commands, USE_PROFILE, options.jobs)
    compare_digests(options.program)
    stamp.touch()


if __name__ == "__main__":
    main()
