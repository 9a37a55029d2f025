#!/usr/bin/env python3
"""Planted bugs against the default fuzzer: each patch of property_tests/mutants is applied to a
scratch copy of the sources, built, attacked, and the first finding is shrunk. Called by
`./lockstep mutants`; docs/how-to/work_on_the_fuzzer.md says what a patch is and how to read the table.
`./lockstep mutants examples` measures the bugs of the Python examples instead.
`./lockstep mutants FILE.py` plants bugs in your own protocol; add --help for its options.

Exit codes: 0 every mutant was killed in every campaign, 1 one lives, does not apply or does not
build, 64 usage, 70 the unmutated program does not build or run, 130 interrupted.
"""

import argparse
import json
import os
import pathlib
import shutil
import subprocess
import sys
import time

sys.dont_write_bytecode = True

from mutants_report import protocol_of, read_record, write_report  # noqa: E402
from origins import Origin  # noqa: E402

ROOT = pathlib.Path(__file__).resolve().parent.parent
PATCHES = ROOT / "property_tests" / "mutants"
FORMATS = ROOT / "sim" / "protocols"
SCRATCH = ROOT / "build" / "mutants"
# What the program is built from.
SOURCES = ("CMakeLists.txt", "tools/cmake", "tools/packaging", "tools/new", "core", "support", "sim", "sdk/python")
FIELDS = ("Title", "Kind", "Rule", "Source")
OPTIONAL = {"Protocol": "raft"}  # which `lockstep fuzz` attacks it, and whose rules are checked
KINDS = ("safety", "liveness")
CAMPAIGNS_APART = 1_000_000  # seeds of campaign k begin behind k times this many


class PatchError(Exception):
    """A patch that is not whole or does not apply."""


class SetUpError(Exception):
    """The sources do not build, or the program does not answer."""


def files_with_rules(protocol: str) -> list[pathlib.Path]:
    """The sources that name a protocol's invariants: its own first, then those that it inherits."""
    files = [file for name in ("format.cpp", "protocol.cpp") if (file := FORMATS / protocol / name).exists()]
    own = [file.read_text(encoding="utf-8") for file in files]
    files[:0] = FORMATS.glob(f"{protocol}/rule_table.cpp")
    files += [file for name in ("format.cpp", "rule_table.cpp") for file in FORMATS.glob(f"*/{name}")
              if f"/{file.parent.name}/format.hpp" in own[0]]
    if any("byzantine::" in text for text in own):
        files += (ROOT / "sim/world/byzantine").glob("*.?pp")
    if any("sim/hosted/author/" in text or "author::" in text for text in own):
        files += (ROOT / "sim/hosted").glob("*.?pp")
    return [*files, ROOT / "sim/scenario/rule_table.cpp", ROOT / "sim/check/state_check.cpp"]


class Patch:
    """One planted bug: the header's fields, two lines that say what is wrong, and the diff."""

    def __init__(self, path):
        self.path, self.name = path, path.stem
        head, found, _ = path.read_text(encoding="utf-8").partition("\ndiff --git ")
        if not found:
            raise PatchError(f"{path}: no diff; make it with git diff, below the header")
        self.fields, what = dict(OPTIONAL), []
        for line in head.splitlines():
            name, colon, value = line.partition(": ")
            if colon and (name in FIELDS or name in OPTIONAL) and not what:
                self.fields[name] = value.strip()
            elif line.strip():
                what.append(line.strip())
        self.what = " ".join(what)
        self._check(what)

    def _check(self, what):
        for name in FIELDS:
            if not self.fields.get(name):
                raise PatchError(f"{self.path}: the field '{name}:' is missing; write it above the diff")
        if self.fields["Kind"] not in KINDS:
            raise PatchError(f"{self.path}: Kind is one of {', '.join(KINDS)}")
        protocols = [path.parent.name for path in FORMATS.glob("*/protocol.cpp")]
        if self.protocol not in protocols:
            raise PatchError(f"{self.path}: Protocol is one of {', '.join(sorted(protocols))}")
        files = files_with_rules(self.protocol)
        if not any(f'"{self.fields["Rule"]}"' in file.read_text(encoding="utf-8") for file in files):
            raise PatchError(f"{self.path}: no rule is named '{self.fields['Rule']}'; "
                             f"{files[0].relative_to(ROOT)} lists them")
        if len(what) != 2:
            raise PatchError(f"{self.path}: two lines between header and diff say what is wrong, "
                             f"not {len(what)}")

    @property
    def protocol(self):
        return self.fields["Protocol"]

    def apply(self, folder, check_only=False):
        apply_patch(self.path, folder, check_only)


def apply_patch(path: pathlib.Path, folder: pathlib.Path, check_only: bool = False) -> None:
    """To the tree at `folder`, with no regard to a checkout that it may lie in."""
    if shutil.which("git"):
        command = ["git", "apply"] + (["--check"] if check_only else []) + [str(path)]
    else:
        command = ["patch", "-p1", "--fuzz=0", "--batch", "--forward", f"--input={path}"]
        command += ["--dry-run"] if check_only else []
    env = {**os.environ, "GIT_CEILING_DIRECTORIES": str(pathlib.Path(folder).parent)}
    done = subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True)
    if done.returncode != 0:
        raise PatchError(f"{path}: does not apply; make it anew against these sources: "
                         f"{(done.stderr or done.stdout).strip()}")


def read_patches(folder, names=()):
    paths = sorted(folder.glob("*.patch"))
    unknown = set(names) - {path.stem for path in paths}
    if unknown:
        raise PatchError(f"{folder}: no mutant is named {', '.join(sorted(unknown))}")
    if not paths:
        raise PatchError(f"{folder}: there are no patches")
    return [Patch(path) for path in paths if not names or path.stem in names]


def same_file(one, other):
    a, b = one.stat(), other.stat()
    return a.st_size == b.st_size and a.st_mtime_ns == b.st_mtime_ns


def mirror(source, target, only=None):
    """Makes `target` equal to `source` with its times, so that ninja sees what differs only."""
    wanted = set()
    for path in sorted(source.rglob("*")) if only is None else only:
        if path.is_dir():
            continue
        copy = target / path.relative_to(source)
        wanted.add(copy)
        if not copy.exists() or not same_file(path, copy):
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(path, copy)
    for path in target.rglob("*"):
        if not path.is_dir() and path not in wanted:
            path.unlink()


def tracked():
    if (ROOT / ".git").exists() and shutil.which("git"):
        out = subprocess.run(["git", "ls-files", "--cached", "--others", "--exclude-standard", "-z",
                              "--", *SOURCES], cwd=ROOT, check=True, capture_output=True, text=True)
        return [ROOT / name for name in out.stdout.split("\0") if name and (ROOT / name).exists()]
    return [path for name in SOURCES for path in [ROOT / name, *(ROOT / name).rglob("*")]]


class Workshop:
    """A copy of the sources and its build, to which one patch at a time is applied. Both are put
    back from copies, so a mutant costs the files that it changes and the link."""

    def __init__(self, jobs, folder=SCRATCH):
        self.jobs = jobs
        self.tree, self.build = folder / "tree", folder / "build"
        self.plain = folder / "plain"
        folder.mkdir(parents=True, exist_ok=True)

    def program(self, protocol):
        """The fuzzer for this protocol alone."""
        return self.build / f"lockstep-fuzz-{protocol}"

    def _ninja(self, protocols):
        log = SCRATCH / "build.log"
        targets = [self.program(protocol).name for protocol in protocols]
        with open(log, "w", encoding="utf-8") as out:
            code = subprocess.run(["ninja", "-C", str(self.build), "-j", str(self.jobs), *targets],
                                  stdout=out, stderr=subprocess.STDOUT).returncode
        return code == 0, log

    def configure(self):
        mirror(ROOT, self.tree, tracked())
        if not (self.build / "build.ninja").exists():
            path = f"{ROOT}/build/toolchain/bin:{os.environ['PATH']}"  # see tools/toolchain.sh
            subprocess.run(["cmake", "-S", str(self.tree), "-B", str(self.build), "-G", "Ninja",
                            "-DCMAKE_BUILD_TYPE=Release", "-DCMAKE_CXX_COMPILER=g++",
                            "-DLOCKSTEP_TESTS=OFF", "-DLOCKSTEP_NODE=OFF", "-DLOCKSTEP_SIMGRID=OFF",
                            "-DLOCKSTEP_CORE_BY_FILE=ON"],
                           check=True, stdout=subprocess.DEVNULL, env=os.environ | {"PATH": path})

    def prepare(self, protocols):
        if self.plain.exists():
            mirror(self.plain, self.build)
        self.configure()
        good, log = self._ninja(protocols)
        if not good:
            raise SetUpError(f"the sources do not build; see {log}")
        mirror(self.build, self.plain)

    def mutate(self, patch):
        """None, or why it is no mutant."""
        patch.apply(self.tree)
        good, log = self._ninja([patch.protocol])
        if good:
            return None
        kept = SCRATCH / f"{patch.name}.log"
        shutil.copy2(log, kept)
        return f"does not build; see {kept}"

    def restore(self):
        mirror(ROOT, self.tree, tracked())
        mirror(self.plain, self.build)


def command_of(campaigns: int, seeds: int, walks: bool = False) -> str:
    """The command as the record names it, with the flags that decide whether a mutant is killed."""
    return f"./lockstep mutants --campaigns {campaigns} --seeds {seeds}{' --walks' * walks}"


PUBLISHED_COMMAND = command_of(campaigns=1, seeds=3000)


def campaign(workshop, name, protocol, number, flags):
    first = number * CAMPAIGNS_APART + 1
    command = [str(workshop.program(protocol)), "fuzz", protocol, "--seeds",
               f"{first}..{first + flags.seeds - 1}", "--jobs", str(flags.jobs), "--stop-at", "1", "--json",
               "--out", str(SCRATCH / "found" / name), *["--walks"] * flags.walks]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    if done.returncode not in (0, 1, 2, 3):
        raise SetUpError(f"{name}: fuzz ends with {done.returncode}: {done.stderr.strip()}")
    told = json.loads(done.stdout)
    found = told["lowest_seed_found"]
    row = {"first_seed": first, "runs": told["runs"], "wall_seconds": told["wall_seconds"],
           "simulated_seconds": told["simulated_seconds"], "seeds_to_kill": None}
    if found is not None:
        # The lowest may look like one that was told before it.
        finding = next((one for one in told["firsts"] if one["seed"] == found), told["firsts"][0])
        row.update(seeds_to_kill=found - first + 1, rule=finding["rule"], end=finding["end"],
                   text=finding["text"], file=finding["file"])
    return row


def shrunk(program, file, flags):
    """Of the scenario that shrinking leaves: rule, faults, operations, seconds it took."""
    done = subprocess.run([str(program), "shrink", file, "--json", "--jobs", str(flags.jobs),
                           "--seconds", str(flags.shrink_seconds)], cwd=ROOT, capture_output=True, text=True)
    if done.returncode != 0:
        return {"error": done.stderr.strip() or f"shrink ends with {done.returncode}"}
    told = json.loads(done.stdout)
    return {key: told[key] for key in ("rule", "nodes", "faults", "operations", "generated_load",
                                       "seconds", "runs", "complete")}


def measure(workshop, patch, flags):
    start = time.monotonic()
    row = {"name": patch.name, "protocol": patch.protocol, "title": patch.fields["Title"],
           "kind": patch.fields["Kind"],
           "rule_expected": patch.fields["Rule"], "source": patch.fields["Source"],
           "what": patch.what, "seed_limit": flags.seeds, "campaigns": []}
    try:
        row["error"] = workshop.mutate(patch)
        row["build_seconds"] = time.monotonic() - start
        if row["error"] is None:
            row["campaigns"] = [campaign(workshop, patch.name, patch.protocol, number, flags)
                                for number in range(flags.campaigns)]
            files = [one["file"] for one in row["campaigns"] if one.get("file")]
            if files and flags.shrink_seconds > 0:
                row["shrunk"] = shrunk(workshop.program(patch.protocol), files[0], flags)
    finally:
        workshop.restore()
    killed = [one for one in row["campaigns"] if one["seeds_to_kill"] is not None]
    row["killed"] = bool(row["campaigns"]) and len(killed) == len(row["campaigns"])
    row["wall_seconds"] = time.monotonic() - start
    for one in row["campaigns"]:  # where it is kept differs from machine to machine
        one.pop("file", None)
    return row


def control(workshop, protocol, flags):
    """The same seeds against the sources as they are: whatever is found there is no kill."""
    rows = [{"protocol": protocol} | campaign(workshop, "unmutated", protocol, number, flags)
            for number in range(flags.campaigns)]
    for one in rows:
        one.pop("file", None)
        if one["seeds_to_kill"] is not None:
            seed = one["first_seed"] + one["seeds_to_kill"] - 1
            raise SetUpError(f"the unmutated {protocol} breaks a rule with seed {seed}: "
                             f"{one['rule']}: {one['text']}; mend that first")
    return rows


def line_of(row):
    if row["error"]:
        return f"{row['name']}: {row['error']}"
    seeds = ", ".join(str(one["seeds_to_kill"] or f"> {row['seed_limit']}") for one in row["campaigns"])
    rules = sorted({one["rule"] for one in row["campaigns"] if "rule" in one})
    small = row.get("shrunk", {})
    size = (f"; shrunk to {small['faults']} faults, {small['operations']} operations in "
            f"{small['seconds']:.0f} s") if "faults" in small else ""
    return (f"{row['name']}: {'killed' if row['killed'] else 'NOT ALWAYS KILLED' if rules else 'ALIVE'} after {seeds} seeds"
            f"{' by ' + ', '.join(rules) if rules else ''}{size} ({row['wall_seconds']:.0f} s)")


def run(flags):
    patches = read_patches(PATCHES, flags.names)
    for patch in patches:
        patch.apply(ROOT, check_only=True)
    if flags.check:
        print(f"mutants: {len(patches)} patches apply")
        return 0
    start = time.monotonic()
    workshop = Workshop(flags.jobs)
    workshop.prepare(sorted({patch.protocol for patch in patches}))
    print(f"the unmutated program is built after {time.monotonic() - start:.0f} s", flush=True)
    out = pathlib.Path(flags.out)
    out.mkdir(parents=True, exist_ok=True)
    origin = Origin.here(command_of(flags.campaigns, flags.seeds, flags.walks))
    earlier, unmutated = read_record(out) if flags.names else ([], [])
    # The other mutants stay as they were measured. A control says nothing about changed code or other seeds.
    rows = {row["name"]: row for row in earlier if (PATCHES / f"{row['name']}.patch").exists()}
    unmutated = [one for one in unmutated if one["origin"].is_current(origin.command)
                 or protocol_of(one) not in {patch.protocol for patch in patches}]
    for protocol in sorted({patch.protocol for patch in patches} - set(map(protocol_of, unmutated))):
        survived = control(workshop, protocol, flags)
        unmutated += [one | {"origin": origin} for one in survived]
        print(f"the unmutated {protocol} survives {sum(one['runs'] for one in survived)} seeds", flush=True)
    for patch in patches:
        rows[patch.name] = measure(workshop, patch, flags) | {"origin": origin}
        print(line_of(rows[patch.name]), flush=True)
        write_report(out, [rows[name] for name in sorted(rows)], unmutated)
    alive = [patch.name for patch in patches if not rows[patch.name]["killed"]]
    print(f"{len(patches) - len(alive)} of {len(patches)} killed in {time.monotonic() - start:.0f} s: "
          f"{out / 'mutants.md'}{'; alive: ' + ', '.join(alive) if alive else ''}")
    return 1 if alive else 0


def main(arguments):
    parser = argparse.ArgumentParser(prog="lockstep mutants", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help="only these; default: all")
    parser.add_argument("--seeds", type=int, default=3000, help="seeds a campaign gives up after (%(default)s)")
    parser.add_argument("--campaigns", type=int, default=5, help="disjoint ranges of seeds (%(default)s)")
    parser.add_argument("--jobs", type=int, default=2, help="processes (%(default)s)")
    parser.add_argument("--shrink-seconds", type=int, default=60, help="0: findings are not shrunk (%(default)s)")
    parser.add_argument("--out", default=str(ROOT / "results"), help="folder for mutants.md and mutants.json")
    parser.add_argument("--walks", action="store_true", help="pass --walks to the fuzzer; use it with another --out")
    parser.add_argument("--check", action="store_true", help="only whether every patch is whole and applies")
    try:
        flags = parser.parse_args(arguments)
    except SystemExit as end:
        return 64 if end.code else 0
    if min(flags.seeds, flags.campaigns, flags.jobs) < 1 or flags.seeds > CAMPAIGNS_APART:
        parser.print_usage(sys.stderr)
        print("mutants: seeds, campaigns and jobs are at least 1", file=sys.stderr)
        return 64
    try:
        return run(flags)
    except PatchError as error:
        print(f"mutants: {error}", file=sys.stderr)
        return 1
    except (SetUpError, subprocess.CalledProcessError) as error:
        print(f"mutants: {error}", file=sys.stderr)
        return 70
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
