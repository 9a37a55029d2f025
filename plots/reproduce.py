"""lockstep reproduce: runs sweeps, draws their plots and compares the results with reference values."""

import argparse
import csv
import dataclasses
import importlib
import json
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import time
import types
from typing import Any

from lockstep._plots import csv_cell, kinds, output, run_folder, spec, tables
from lockstep._plots.plot import Parser, add_looks, assignment, formats, looks, words_of_looks
from lockstep.errors import BAD_SPEC, INTERNAL, USAGE, BadSpec, CannotWrite, NoInput, UserError, why

from . import papers, variation

ROOT = output.ROOT
SPECS = ROOT / "plots/papers"
DIFFERENT = 1  # exit code: something is outside of its limit
NOT_PASSED = (1, 2)  # exit codes of the program: violated, undecided
HEAD = """# Simulation results compared with reference values

`./lockstep reproduce` generates this index and a page for each comparison, so manual edits are overwritten. A reference
value is a published result, a value computed from a formula or by graph search, or a measurement. A *miss* is a number
that differs from its reference value by more than its limit, and is printed in bold.

Where parameters were fitted, agreement shows that the model can produce the reference values. It is not an independent
confirmation of the model. The reference values, limits, assumptions and plot specs are in
[plots/papers](../../plots/papers). In the CSV files, the column `published` holds the reference value, whatever its
origin, and `ours` holds the simulated value.

Times are approximate, for two cores. A comparison that is marked "on request" runs only if you name it.
*Version* is the version of Lockstep that gave the numbers.
"""
UNCITED_HEAD = """## Demonstrations without a citable reference

No publication can be cited for these measurements of a deployment, and some of them are inputs of the model. They are
no evidence for the simulator, and are not counted above.
"""
COLUMNS = "| Comparison | Numbers | Misses | Origin of the reference values | Fitted parameters | Time | Version |\n" \
    "|---|--:|--:|---|---|---|---|"


def default_data() -> pathlib.Path:
    """Earlier releases read the data from a folder beside the checkout."""
    inside, beside = ROOT / "datasets", ROOT.parent / "shared/data"
    return beside if beside.exists() and not inside.exists() else inside


def parser():
    made = Parser(prog="lockstep reproduce", allow_abbrev=False, description=(
        "Run simulations, plot them into results/paper/NAME, and compare the results with reference values in "
        "results/paper/README.md. The reference values are published results, computed values or measurements of a "
        "deployment. Exit 1 if a result is outside its limit."))
    made.add_argument("names", nargs="*", metavar="NAME", help=f"any of {', '.join(papers.NAMES)} (default: all)")
    made.add_argument("--set", type=assignment, action="append", default=[], metavar="PATH=VALUE",
                      help="change a scenario value and plot the result next to the original, without checking limits; "
                      "may be repeated")
    made.add_argument("--out", metavar="FOLDER",
                      help="output folder (default: results/paper, or results/figures with --set, --size or "
                           "--no-caption)")
    made.add_argument("--sweeps", default=str(ROOT / "results/sweeps/paper"), metavar="FOLDER",
                      help="folder for the sweep tables (default: results/sweeps/paper)")
    made.add_argument("--data", default=str(default_data()), metavar="FOLDER",
                      help="folder with third-party graph data (default: datasets in the checkout)")
    made.add_argument("--program", default=str(ROOT / "build/lockstep"), metavar="FILE",
                      help="simulator program to run (default: build/lockstep)")
    made.add_argument("--jobs", type=int, default=2, help="worker processes per sweep (default: 2)")
    made.add_argument("--repeat", type=int, help="runs per parameter point, for a quick preview; "
                      "the limits assume the default number of runs")
    made.add_argument("--format", type=formats, default=["svg"], metavar="svg,pdf,png",
                      help="one or more output formats (default: svg)")
    add_looks(made)
    return made


def perform(paper, folder, options, changes=()):
    """{name: folder of a sweep, or folders of the runs of one story, a seed each}; what does not pass makes
    the numbers worthless, and is an error, unless `changes` were made to see what happens."""
    found = {}
    for name, overrides in getattr(paper, "SWEEPS", {}).items():
        repeat = (f"sweep.repeat={options.repeat}",) if options.repeat else ()
        # Afresh: what another build was interrupted in is no obstacle.
        call("sweep", scenario_of(paper, name), folder / name, overrides + repeat, changes, options,
             "--jobs", str(options.jobs), "--afresh")
        found[name] = next((folder / name).glob("*/runs.csv")).parent
    for name, overrides in getattr(paper, "RUNS", {}).items():
        for old in {file.parent.resolve() for file in (folder / name).glob("*/*/*/manifest.json")}:
            shutil.rmtree(old)
        found[name] = []
        for seed in range(1, (options.repeat or paper.SEEDS) + 1):
            out = folder / name / f"seed{seed}"
            call("run", scenario_of(paper, name), out, overrides, changes, options,
                 "--fabric", "loop", "--seed", str(seed))
            found[name].append(next(out.glob("*/latest")).resolve())
    return found


def scenario_of(paper: types.ModuleType, name: str) -> str:
    return str(getattr(paper, "SCENARIOS", {}).get(name, paper.SCENARIO))


def answers(paper: types.ModuleType, options: argparse.Namespace) -> dict[str, Any]:
    return {name: json.loads(execute(list(words), [], options))
            for name, words in getattr(paper, "QUERIES", {}).items()}


def call(word, scenario, out, overrides, changes, options, *more):
    words = [word, scenario, "--quiet", "--out", os.path.abspath(out), *more]
    for override in (*overrides, *changes):
        words += ["--set", override.replace("$DATA", options.data)]
    execute(words, changes, options)


def execute(words: list[str], changes: list[str], options: argparse.Namespace) -> str:
    """Runs the simulator with a subcommand, a scenario and flags, and returns what it prints."""
    try:
        done = subprocess.run([options.program, *words], cwd=ROOT, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE if changes else None, text=True)
    except OSError as error:
        raise UserError(f"{options.program}: {why(error)}; ./lockstep builds it") from None
    if changes and done.returncode in (USAGE, BAD_SPEC):
        raise BadSpec(done.stderr.strip().removeprefix("lockstep: "))
    sys.stderr.write(done.stderr or "")
    if done.returncode and not (changes and done.returncode in NOT_PASSED):
        raise Failed(f"{words[1]}: the {words[0]} ended with exit code {done.returncode}: "
                     f"{done.stdout.strip()}")
    return done.stdout


def missing_data(paper, options):
    """What a reproduction reads that is no part of the project, and is not there."""
    files = [pathlib.Path(options.data) / name for name in getattr(paper, "DATA", ())]
    return next((file for file in files if not file.is_file()), None)


class Failed(UserError):
    code = INTERNAL


class NotHere(NoInput):
    """The reproduction needs data of others, or something that this machine or user lacks."""


def figures(paper: types.ModuleType, found: dict[str, Any]) -> list[variation.Figure]:
    """Of all sweeps; a figure that names some, or one story of RUNS, is drawn of these or of its first seed."""
    made = []
    for file in paper.FIGURES:
        file, names = (file, list(found)) if isinstance(file, str) else file
        sources = [found[name][0] if isinstance(found[name], list) else found[name] for name in names]
        path = SPECS / file
        made.append((path.stem, spec.read(str(path), spec.parse_json(path)), sources))
    return made


def draw(name, wanted, out, options):
    words = [name, *(word for change in options.set for word in ("--set", change)), *words_of_looks(options)]
    command = "./lockstep reproduce " + shlex.join(words + (["--repeat", str(options.repeat)] if options.repeat else []))
    paths = []
    for stem, read, sources in wanted:
        read, module = read.changed(**looks(options)), kinds.module(read.kind)
        drawn = module.data(read, sources)
        paths += output.write(output.figure(read, drawn, module), read, drawn, out / stem, options.format, command)
    return paths


def figures_of(paper):
    return [file if isinstance(file, str) else file[0] for file in paper.FIGURES]


def number(value):
    """Three digits after the point at most, five that say something at least."""
    if value == 0 or isinstance(value, int):
        return str(int(value))
    return f"{value:.1f}" if abs(value) >= 10 and value != round(value) else f"{value:.4g}" \
        if abs(value) < 10_000 else f"{value:.0f}"


def signed(off):
    """One digit after the point, and no sign where nothing is left."""
    return f"{off:+.1f}" if abs(off) >= 0.05 else "0.0" if off else "0"


def write_origin(name: str, folder: pathlib.Path, repeat: int | None) -> list[str]:
    """Records the commit, the command and the hardware. Returns the lines that show them."""
    sys.path.append(str(ROOT / "tools"))
    origins = importlib.import_module("origins")  # only a checkout has it
    origin = origins.Origin.here(f"./lockstep reproduce {name}" + (f" --repeat {repeat}" if repeat else ""))
    (folder / "origin.json").write_text(json.dumps(dataclasses.asdict(origin), indent=1) + "\n", encoding="utf-8")
    return list(origins.block("measured", f"paper {name}", origins.wrap(origins.describe([origin]))))


def section(paper, rows, origin, remark=""):
    """The page of one reproduction."""
    shown = paper.shown(rows) if hasattr(paper, "shown") else rows
    outside = [row for row in rows if not row.within]
    lines = [f"# {paper.TITLE}", "", *origin, "", f"- Source: {paper.SOURCE}",
             f"- Files: [scenario](../../../{paper.SCENARIO}), [all rows](table.csv)", "", paper.SETUP, ""]
    lines += [f"![{paper.TITLE}]({pathlib.Path(file).stem}.svg)" for file in figures_of(paper)]
    verdict = "all within their limits" if not outside else f"{len(outside)} outside of their limits"
    lines += ["", f"{len(rows)} numbers, {verdict}"
              + (". The table shows the largest difference in each group:" if shown is not rows else ":"),
              "", "| Quantity | Reference | Simulated | Difference | Limit | Within limit |",
              "|---|---|---|---|---|---|"]
    for row in shown:
        unit = f" {row.unit}" if row.unit else ""
        of = f" {row.limit_unit}" if row.limit_unit else ""
        cells = [row.what, number(row.published) + unit, number(row.ours) + unit,
                 signed(row.off) + of, f"{row.limit:g}{of}",
                 "yes" if row.within else "no"]
        lines.append("| " + " | ".join(c if row.within else f"**{c}**" for c in cells) + " |")
    return "\n".join(lines + (["", remark] if remark else [])) + "\n"


def write_table(path, rows):
    with open(path, "w", newline="", encoding="utf-8") as file:
        table = csv.writer(file, lineterminator="\n")
        table.writerow([field.name for field in dataclasses.fields(papers.Row)] + ["within"])
        for row in rows:
            table.writerow([f"{v:.8g}" if isinstance(v, float) else csv_cell.escaped(v)
                            for v in dataclasses.astuple(row)] + ["yes" if row.within else "no"])


def index(out: pathlib.Path) -> str:
    """The list of everything that was reproduced into this folder, in the order of papers.NAMES."""
    cited: list[str] = []
    uncited: list[str] = []
    total = 0
    for name in papers.NAMES:
        if not (out / name / "section.md").is_file():
            continue
        with open(out / name / "table.csv", newline="", encoding="utf-8") as file:
            within = [row["within"] == "yes" for row in csv.DictReader(file)]
        entry, origin = papers.INDEX[name], out / name / "origin.json"
        version = json.loads(origin.read_text(encoding="utf-8"))["version"] if origin.exists() else "not recorded"
        total += len(within) if entry.is_cited else 0
        (cited if entry.is_cited else uncited).append(
            f"| [{name}]({name}/section.md): {entry.subject} | {len(within)} | {within.count(False)} | {entry.origin} "
            f"| {entry.fitted} | {entry.time} | {version} |")
    lines = [HEAD, f"## Comparisons with {total} reference values\n", COLUMNS, *cited]
    return "\n".join(lines + (["", UNCITED_HEAD, COLUMNS, *uncited] if uncited else [])) + "\n"


def opened(folders: dict[str, Any]) -> dict[str, Any]:
    return {key: [run_folder.RunFolder(run) for run in folder] if isinstance(folder, list)
            else tables.read_whole(folder / "runs.csv") for key, folder in folders.items()}


def vary(name: str, paper: types.ModuleType, options: argparse.Namespace) -> None:
    """With --set. The changed scenario runs first, so that a mistake in it is told at once."""
    variation.refuse_axes(name, paper, options.set)
    own = variation.folder_name(name, options.set)
    sweeps, out = pathlib.Path(options.sweeps) / own, pathlib.Path(options.out or "results/figures") / own
    changed = perform(paper, sweeps / "changed", options, options.set)
    unchanged = perform(paper, sweeps / "unchanged", options)
    paths = draw(name, variation.side_by_side(figures(paper, unchanged), figures(paper, changed), options.set), out,
                 options)
    queried = answers(paper, options)
    table = variation.compared(name, paper, opened(unchanged) | queried, opened(changed) | queried)
    shown = table.rename(columns={"published": "reference", "ours": "simulated"})  # table.csv keeps its columns
    print(shown.to_string(index=False, float_format=number, na_rep="none"))
    print(*paths, variation.write(table, out / "table.csv"), sep="\n")


def reproduce(name, options):
    paper = importlib.import_module(f"{papers.__name__}.{name}")
    if missing := missing_data(paper, options):
        raise NotHere(f"{missing}: does not exist; {paper.DATA[missing.name]}, and name its folder with --data")
    if hasattr(paper, "ON_REQUEST") and not options.names:
        raise NotHere(f"it {paper.ON_REQUEST}; run it with ./lockstep reproduce {name}")
    if obstacle := getattr(paper, "obstacle", str)():
        raise NotHere(f"{name} was not run: {obstacle}")
    if options.set and hasattr(paper, "measure"):
        raise UserError(f"--set: {name} makes its own runs, which cannot be changed; leave it out")
    if options.set:
        vary(name, paper, options)
        return True
    start = time.monotonic()
    folders = perform(paper, pathlib.Path(options.sweeps) / name, options)
    found = opened(folders)
    if hasattr(paper, "measure"):
        found |= paper.measure(pathlib.Path(options.sweeps) / name, options)
    swept = time.monotonic() - start
    rows = paper.rows(found | answers(paper, options))
    remark = paper.remark(found) if hasattr(paper, "remark") else ""
    out = pathlib.Path(options.out or ("results/figures" if looks(options) else ROOT / "results/paper"))
    try:
        (out / name).mkdir(parents=True, exist_ok=True)
        draw(name, figures(paper, folders), out / name, options)
        write_table(out / name / "table.csv", rows)
        origin = write_origin(name, out / name, options.repeat)
        (out / name / "section.md").write_text(section(paper, rows, origin, remark), encoding="utf-8")
        (out / "README.md").write_text(index(out), encoding="utf-8")
    except OSError as error:
        raise CannotWrite(f"{error.filename or out}: cannot be written: {why(error)}; "
                          "name another place with --out") from None
    outside = [row for row in rows if not row.within]
    runs = sum(map(len, found.values()))
    print(f"{name}: {len(rows)} numbers, {len(outside)} outside of their limits; {runs} runs in {swept:.0f} s, "
          f"{time.monotonic() - start:.0f} s in all", flush=True)
    for row in outside:
        print(f"  {row.what}: reference {number(row.published)}, simulated {number(row.ours)}, "
              f"off by {row.off:+.1f} {row.limit_unit}, limit {row.limit:g}")
    return not outside


def main(words):
    options = parser().parse_args(words)
    for name in options.names:
        if name not in papers.NAMES:
            raise UserError(f"no reproduction is called '{name}'{spec.meant(name, papers.NAMES)}; "
                            f"there are {', '.join(papers.NAMES)}")
    if options.set and not options.names:
        raise UserError(f"--set changes the scenario of a reproduction; name one of {', '.join(papers.NAMES)}")
    done = []
    for name in options.names or papers.NAMES:
        try:
            done.append(reproduce(name, options))
        except NotHere as error:
            # Whoever asks for all wants those that can be made here.
            if options.names:
                raise
            print(f"lockstep: {name}: left out: {error}", file=sys.stderr)
    return 0 if all(done) else DIFFERENT
