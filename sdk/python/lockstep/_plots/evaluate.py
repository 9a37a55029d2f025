"""lockstep evaluate: runs the scenarios of an evaluation, draws its plots, and writes the draft of a paper.

All plots are drawn in this process, because starting the plotter takes longer than drawing a plot.
"""

import contextlib
import io
import json
import os
import pathlib
import re
import shutil
import subprocess
import time

from . import choose, evaluation, plot, remarks
from .. import runs
from .._internal import installation, simulator
from ..errors import INTERNAL, CannotWrite, UserError, why

FIVE_SYSTEMS = installation.ROOT / "plots/five_systems.json"
EXIT_CODES = {"pass": 0, "violated": 1, "undecided": 2}
MOST_PAGES = 6


class NotPrinted(UserError):
    code = INTERNAL


def parser() -> plot.Parser:
    made = plot.Parser(prog="lockstep evaluate", allow_abbrev=False, description=(
        "Run the scenarios behind a list of plots, draw the plots, and write the draft of a paper in IEEE's format, "
        "as a PDF too if pdflatex is installed. Exit 1 if a run or an assertion did not pass, and 2 if a result is "
        "undecided. The draft is written in both cases."))
    made.add_argument("file", nargs="?", type=pathlib.Path, default=FIVE_SYSTEMS, metavar="FILE",
                      help="evaluation file (docs/reference/reports.md); by default, that of the five systems")
    made.add_argument("--set", type=plot.assignment, action="append", default=[], metavar="PATH=VALUE",
                      help="override a value of every scenario, as in --set sweep.repeat=2; may be repeated")
    made.add_argument("--out", type=pathlib.Path, default="results/evaluations", metavar="FOLDER",
                      help="write to FOLDER/<name of FILE>/<stamp>/ (default: results/evaluations)")
    return made


class Results:
    """Runs each scenario once, however many plots show it."""

    def __init__(self, folder: pathlib.Path, overrides: list[str]) -> None:
        self.folder, self.overrides = folder, overrides
        self.made: dict[tuple[pathlib.Path, bool], pathlib.Path] = {}
        self.verdicts: set[str] = set()

    def of(self, data: pathlib.Path, needs_trace: bool) -> pathlib.Path:
        if not choose.is_scenario(data):
            return data
        key = data.resolve(), needs_trace
        if key not in self.made:
            self.made[key] = self.run(data, needs_trace)
        return self.made[key]

    def run(self, scenario: pathlib.Path, needs_trace: bool) -> pathlib.Path:
        start, out = time.monotonic(), self.folder / "results" / scenario.resolve().parent.name
        if needs_trace:
            summary = json.loads(simulator.call("run", scenario, {}, "--json", out=out / "runs", fabric="loop",
                                                set=self.overrides))
            path, verdict, count = pathlib.Path(summary["path"]), summary["verdict"], 1
        else:
            sweep = runs.sweep(scenario, out=out / "sweeps", overrides=self.overrides, quiet=True)
            path, verdict, count = sweep.path, sweep.manifest["verdict"], len(sweep.runs)
        print(f"  {scenario}: {count} run{'s' * (count != 1)} in {time.monotonic() - start:.1f} s: {verdict}",
              flush=True)
        remarks.repeat([path])
        self.verdicts.add(verdict)
        return path

    def verdict(self) -> str:
        return "violated" if "violated" in self.verdicts else "undecided" if self.verdicts - {"pass"} else "pass"


def draw(figure: evaluation.Figure, sources: list[pathlib.Path], folder: pathlib.Path) -> pathlib.Path:
    """The spec is saved beside the plot, so that the plot's .cmd file draws the same again."""
    file = folder / "plots" / f"{figure.name}.json"
    file.write_text(json.dumps(figure.keys, indent=2) + "\n", encoding="utf-8")
    with contextlib.redirect_stdout(io.StringIO()):
        plot.main([os.path.relpath(file), *map(os.path.relpath, sources), f"--out={file.parent}"],
                  repeats_remarks=False)
    return file.with_suffix(".svg")


def print_pdf(tex: pathlib.Path) -> int:
    """Returns the number of pages. The second pass resolves the references."""
    for _ in range(2):
        done = subprocess.run(["pdflatex", "-interaction=nonstopmode", "-halt-on-error", "-no-shell-escape", tex.name],
                              cwd=tex.parent, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8",
                              errors="replace")
        pages = re.search(r"Output written on .*\((\d+) page", done.stdout)
        if done.returncode or not pages:
            raise NotPrinted(f"{tex}: pdflatex failed; see {tex.with_suffix('.log')}. It needs Debian's "
                             "texlive-publishers and texlive-fonts-recommended")
    return int(pages[1]) if pages else 0


def write_paper(outline: pathlib.Path) -> None:
    paper = outline.parent / "paper"
    print(simulator.call("report", outline, {}, template="ieee", out=paper), end="")
    if not shutil.which("pdflatex"):
        print("no PDF: pdflatex is missing; install Debian's texlive-publishers and texlive-fonts-recommended")
        return
    pages = print_pdf(paper / "report.tex")
    print_pdf(paper / "supplement.tex")
    print(f"printed: {paper / 'report.pdf'}, {pages} page{'s' * (pages != 1)}, and supplement.pdf")
    if pages > MOST_PAGES:
        plot.warn(f"the draft has more than {MOST_PAGES} pages; choose fewer plots or a smaller size")


def new_folder(home: pathlib.Path) -> pathlib.Path:
    folder = home / f"{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}-{os.getpid()}"
    (folder / "plots").mkdir(parents=True)
    return folder


def evaluate(wanted: evaluation.Evaluation, folder: pathlib.Path, overrides: list[str]) -> str:
    results, sections = Results(folder, overrides), []
    for section in wanted.sections:
        print(section.title, flush=True)
        figures = {}
        for figure in section.figures:
            sources = [results.of(pathlib.Path(os.path.relpath(data)), figure.needs_trace) for data in figure.data]
            figures[os.path.relpath(draw(figure, sources, folder), folder)] = [
                os.path.relpath(source.resolve(), folder.resolve()) for source in sources
                if (source / "manifest.json").is_file()]
        sections.append({"title": section.title, "text": section.text, "figures": figures})
    outline = folder / "outline.json"
    outline.write_text(json.dumps(wanted.texts | {"sections": sections}, indent=2) + "\n", encoding="utf-8")
    latest = folder.with_name("latest")
    latest.unlink(missing_ok=True)
    latest.symlink_to(folder.name)
    write_paper(latest / outline.name)
    return results.verdict()


def main(words: list[str]) -> int:
    options = parser().parse_args(words)
    wanted = evaluation.read(options.file)
    try:
        verdict = evaluate(wanted, new_folder(options.out / options.file.stem), options.set)
    except BrokenPipeError:
        raise
    except OSError as error:
        raise CannotWrite(f"{error.filename or options.out}: cannot be written: {why(error)}; name another place with "
                          "--out") from None
    print(f"verdict: {verdict}")
    return EXIT_CODES[verdict]
