"""lockstep plot: a plot spec, or results, to a figure."""

import argparse
import pathlib
import sys
import time
from typing import Any

from . import choose, first_look, kinds, matrices, output, remarks, results, spec, tables
from ..errors import USAGE, BadSpec, NoInput, UserError
from .._internal.installation import COMMAND
from .drawn import Drawn
from .kinds import common

WITHOUT_SPEC = ("kind", "value", "broke", "x", "by", "panels", "statistic", "formula")  # a spec says these itself


class Parser(argparse.ArgumentParser):
    def error(self, message):
        print(f"lockstep: {message}; see {self.prog} --help", file=sys.stderr)
        sys.exit(USAGE)


def formats(text):
    wanted = list(dict.fromkeys(text.split(",")))
    unknown = [kind for kind in wanted if kind not in output.FORMATS]
    if unknown:
        raise argparse.ArgumentTypeError(f"unknown format '{unknown[0]}'; choose from svg,pdf,png")
    return wanted


def assignment(text: str) -> str:
    if "=" not in text[1:]:
        raise argparse.ArgumentTypeError(f"'{text}' gives no value; write it as in nodes=5")
    return text


def add_looks(made: Parser) -> None:
    made.add_argument("--size", choices=spec.SIZES, help="88, 180, 59 or 44 mm wide")
    made.add_argument("--no-caption", action="store_true",
                      help="omit the title and caption from the image, and write them to NAME.tex for LaTeX")


def looks(options: argparse.Namespace) -> dict[str, Any]:
    """The flags of add_looks() as keys of a spec."""
    return ({"size": options.size} if options.size else {}) | ({"caption": False} if options.no_caption else {})


def words_of_looks(options: argparse.Namespace) -> list[str]:
    return (["--size", options.size] if options.size else []) + (["--no-caption"] if options.no_caption else [])


def parser():
    made = Parser(prog="lockstep plot", allow_abbrev=False, description=(
        "Plot results, either from a plot spec (docs/how-to/plot.md) or directly from a sweep "
        "folder, a runs.csv, a run folder, a regions file, a campaign's folder or the output of fuzz --json. Also "
        "writes NAME.csv with the plotted data and NAME.cmd with the command that recreates the plot."))
    made.add_argument("inputs", nargs="+", type=results.of_word, metavar="SPEC|RESULTS",
                      help="an optional plot spec, then the results to plot (default: those the spec names); "
                      "NAME=RESULTS labels a sweep in the plot")
    made.add_argument("--format", type=formats, default=["svg"], metavar="svg,pdf,png",
                      help="one or more output formats (default: svg)")
    made.add_argument("--out", default="results/figures", metavar="FOLDER",
                      help="output folder (default: results/figures)")
    made.add_argument("--name", help="name of the output files, without an extension")
    made.add_argument("--kind", choices=tuple(spec.KEYS), help="kind of plot (only without a spec)")
    drawn = made.add_mutually_exclusive_group()
    drawn.add_argument("--value", metavar="COLUMN",
                       help="metric or distribution to plot (only without a spec); 'latency_ms' is the latency of "
                       "each operation, and 'broke' is the share of runs with any violation")
    drawn.add_argument("--broke", metavar="RULE", help="plot the share of runs violating RULE (only without a spec)")
    made.add_argument("--x", metavar="COLUMN", help="column for the x axis (only without a spec)")
    made.add_argument("--by", metavar="COLUMN", help="one line, bar or box per value of COLUMN, such as an axis, "
                      "region, client or verb; separate several by commas (only without a spec)")
    made.add_argument("--panels", metavar="COLUMN", help="one panel per value of COLUMN (only without a spec)")
    made.add_argument("--statistic", metavar="NAME,…",
                      help="what lines and bars show, such as mean, median or p99.9 (only without a spec)")
    made.add_argument("--formula", metavar="TEXT",
                      help="reference line, such as '0.5*log2(nodes)' (only without a spec)")
    made.add_argument("--where", type=assignment, action="append", default=[], metavar="COLUMN=VALUE",
                      help="plot only the matching runs; may be repeated")
    add_looks(made)
    made.add_argument("--time", action="store_true", help="print how long reading and drawing took")
    return made


def asked_by(options: argparse.Namespace) -> dict[str, Any]:
    """The flags as keys of a spec."""
    asked = {flag: getattr(options, flag) for flag in WITHOUT_SPEC if getattr(options, flag)}
    if options.broke:
        asked["value"] = {"broke": asked.pop("broke")}
    if options.formula:
        asked["curves"] = [{"formula": asked.pop("formula")}]
    asked |= {flag: asked[flag].split(",") for flag in ("by", "statistic") if "," in asked.get(flag, "")}
    for column, _, value in (text.partition("=") for text in options.where):
        asked.setdefault("where", {}).setdefault(column, []).append(value)
    return asked | looks(options)


def of_spec(file: str, given: list[results.Result], asked: dict[str, Any]) -> tuple[spec.Spec, list[results.Result]]:
    written = spec.parse_json(file)
    where = spec.read(file, written)["where"] | asked.get("where", {})
    found = spec.read(file, written | asked | {"where": where})
    folder = pathlib.Path(file).parent
    data = found["data"] or [("", "scenario.json")] * (folder / "scenario.json").is_file()
    command = "run" if found.kind in choose.RUN_KINDS and not found.fields.get("rows") else "sweep"
    sources = given or [results.Result(results.of_scenario(folder / path, command)
                                       if choose.is_scenario(folder / path) else folder / path, name)
                        for name, path in data]
    if not sources:
        raise NoInput(f"{file}: data: names no results; add it, or name them after the spec")
    if len(sources) == len(found["data"]):
        sources = [results.Result(own.path, own.name or name) for own, (name, _) in zip(sources, found["data"])]
    # Who names sweeps wants to tell them apart.
    free = [key for key in ("by", "panels") if key in found.fields and found[key] is None]
    if free and len({source.name for source in sources}) > 1 and tables.SWEEP not in found.axes():
        if tables.varies_within(common.load(found, sources).frame, tables.SWEEP, found.axes()):
            found = found.changed(**{free[0]: spec.Series(tables.SWEEP, {})})
    return found, sources


def warn(text: str) -> None:
    print(f"lockstep: warning: {text}", file=sys.stderr)


def warn_of_unused(asked: dict[str, Any], kind: str, inputs: list[results.Result]) -> None:
    """For a plot that is not drawn from a table."""
    unused = [key for key in WITHOUT_SPEC if key in asked and (key != "kind" or asked[key] != kind)]
    for key in unused:
        flag = "broke" if isinstance(asked[key], dict) and "broke" in asked[key] else key
        warn(f"--{flag} has no effect on a plot of kind {kind} of {inputs[0]}; leave it out, or plot a sweep or a "
             "distribution, as with --kind bar --value latency_ms")


def warn_of_results(found: spec.Spec, drawn: Drawn, sources: list[results.Result]) -> None:
    """What the plot ignores or leaves out."""
    if found["where"] and not drawn.selection:
        warn(f"the filter on {' and '.join(found['where'])} was not applied, because this plot is not drawn from a "
             "table; remove it, or plot a sweep or a distribution")
    if found.kind in choose.RUN_KINDS and "omissions" not in drawn.extra and sources[0].name:
        warn(f"the label '{sources[0].name}' has no effect on a plot of kind {found.kind}; leave it out")
    for text in drawn.warnings:
        warn(text)


def chosen(inputs, asked):
    """(name, spec, results); the keys `asked` take the place of those that a spec has, or that would be chosen."""
    first, rest = inputs[0], inputs[1:]
    what = choose.what_is(first)
    if what == "spec":
        return pathlib.Path(first).stem.removesuffix(".plot"), *of_spec(str(first), rest, asked)
    for path in rest:
        if choose.what_is(path) == "spec":
            raise UserError(f"{path}: a plot spec comes first, then its results")
    if what == "table" or what == "run" and choose.wants_distribution(first, asked):
        try:
            name, made = first_look.of(inputs, asked)
        except BadSpec as error:
            is_plain_heat = asked.get("kind", "heat") == "heat" and not {*WITHOUT_SPEC, "where"} & set(asked) - {"kind"}
            if rest or not is_plain_heat or not matrices.may_be_region_table(first):
                raise
            name, made = choose.for_region_table(first, str(error))
            made |= asked
        return name, spec.read(str(first), made), inputs
    for key in ("x", "by", "panels", "where"):
        if key in asked:
            raise UserError(f"--{key} is for sweeps and distributions, and this plot of {first} is neither; "
                            "leave it out")
    if what == "growth" or asked.get("kind") == "growth" and what == "matrix":
        name, made = choose.for_growth(first)
    elif what == "matrix":
        name, made = choose.for_matrix(first)
    else:
        if rest:
            raise BadSpec(f"{rest[0]}: one run at a time; {COMMAND} compare shows two")
        name, made = choose.for_run(first, asked.get("kind"))
    warn_of_unused(asked, made["kind"], inputs)
    return name, spec.read(str(first), made | {key: asked[key] for key in asked if key not in WITHOUT_SPEC}), inputs


def words_of(inputs: list[results.Result]) -> list[str]:
    return [f"{own.name}{'=' if own.name else ''}{output.shown(own.path)}" for own in inputs]


def command_of(options):
    words = words_of(options.inputs)
    words += ["--format", ",".join(options.format), "--out", output.shown(options.out)]
    for flag in ("name", *WITHOUT_SPEC):
        if getattr(options, flag):
            words += [f"--{flag}", getattr(options, flag)]
    words += [word for text in options.where for word in ("--where", text)]
    return output.command_line(words + words_of_looks(options))


def main(words, repeats_remarks=True):
    options = parser().parse_args(words)
    start = time.monotonic()
    for flag in WITHOUT_SPEC:
        if getattr(options, flag) and choose.what_is(options.inputs[0]) == "spec":
            raise UserError(f"--{flag} is for results without a spec; set it in {options.inputs[0]} instead")
    name, found, sources = chosen(options.inputs, asked_by(options))
    module = kinds.module(found.kind)
    drawn = module.data(found, sources)
    read = time.monotonic()
    made = output.figure(found, drawn, module)
    paths = output.write(made, found, drawn, pathlib.Path(options.out) / (options.name or name),
                         options.format, command_of(options))
    warn_of_results(found, drawn, sources)
    if repeats_remarks and found.kind != "growth":
        remarks.repeat(sources)
    if drawn.pooled:
        print(f"lockstep: pooled over {' and '.join(drawn.pooled)}; --where COLUMN=VALUE picks one value",
              file=sys.stderr)
    if options.time:
        print(f"read in {read - start:.1f} s, drawn in {time.monotonic() - read:.1f} s")
    print(" ".join(map(str, paths)))
    return 0
