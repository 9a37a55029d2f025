"""Writes a figure: each format asked for, its data (NAME.csv) and the command that remakes it (NAME.cmd).

The same input gives the same bytes: no dates, no chance. What the caption says stands in the metadata too.
"""

import os
import pathlib
import shlex
import types

import matplotlib
import matplotlib.figure
import pandas as pd
import pyparsing
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.font_manager import FontProperties

from . import csv_cell, fitting, fonts, labels, style
from .._internal import installation
from ..errors import BadSpec, CannotWrite, why
from .._internal.installation import COMMAND
from .drawn import Drawn
from .kinds import common
from .spec import Spec

FORMATS = ("svg", "pdf", "png")
MM = 1 / 25.4
CAPTION_SIZE, LINE_INCHES = 6, 0.115
LATEX = {**{sign: "\\" + sign for sign in "&%$#_{}"}, "\\": r"\textbackslash{}", "^": r"\^{}", "~": r"\~{}",
         "<": "$<$", ">": "$>$", "|": "$|$", "\u202f": r"\,"}
ROOT = installation.ROOT


def figure(spec, drawn, module):
    try:
        with fonts.quiet():
            made = laid_out(spec, drawn, module, [style.FONT])
            letters = fonts.letters_of(made)
            families = fonts.families_for(letters)
            if families != [style.FONT]:  # the other fonts have other widths
                made = laid_out(spec, drawn, module, families)
            for text in made.texts:
                text.get_window_extent(made.canvas.get_renderer())
            fonts.report(letters, families)
        return made
    except ValueError as error:
        if not isinstance(error.__context__, pyparsing.ParseBaseException):
            raise
        raise BadSpec(f"{spec.file}: a title, label or name has an invalid formula between two $ "
                      f"({error.__context__.msg}); fix it, or write \\$ for a dollar sign") from None


def laid_out(spec: Spec, drawn: Drawn, module: types.ModuleType, families: list[str]) -> matplotlib.figure.Figure:
    style.use(families)
    width = style.WIDTH_MM[spec["size"]] * MM
    letters = int(width * 72 / (CAPTION_SIZE * 0.56))
    caption, title = (fitting.paragraph(text, most, font, width - 0.1) if spec["caption"] else []
                      for text, most, font in (
        (escaped_caption(spec, drawn).replace(" %", "\u00a0%"), letters, FontProperties(size=CAPTION_SIZE)),
        (spec.title, int(width * 72 / (9 * 0.6)), FontProperties(size=9, weight="bold"))))
    below = LINE_INCHES * len(caption) + 0.05 if caption else 0
    above = (0.17 * len(title) + 0.06) if title else 0.02
    body = getattr(module, "height", common.height)(spec, drawn, width)
    made = matplotlib.figure.Figure((width, body), layout="constrained")
    module.draw(made, spec, drawn)
    renderer = FigureCanvasAgg(made).get_renderer()
    legend = sum(own.get_window_extent(renderer).height for own in made.legends) / made.dpi
    body += fitting.make_room(made)
    height = round(body + below + above + legend, 3)
    made.set_figheight(height)
    made.get_layout_engine().set(rect=(0, below / height, 1, body / height), w_pad=0.04, h_pad=0.04)
    for own in made.legends:
        own.set_bbox_to_anchor((0.5, 1 - above / height))
    fitting.fit_labels(made)
    settle(made)
    if title:
        made.text(0.06 / width, 1 - 0.05 / height, "\n".join(title), ha="left", va="top", fontsize=9,
                  fontweight="bold")
    made.text(0.06 / width, 0.03 / height, "\n".join(caption), ha="left", va="bottom",
              fontsize=CAPTION_SIZE, color=style.QUIET, linespacing=1.25)
    return made


def settle(made):
    """The layout's solver differs in the last digit from run to run, and the ids in an SVG tell; rounded, it is the same."""
    made.set_dpi(matplotlib.rcParams["savefig.dpi"])  # letters are wider or narrower at another one
    made.draw_without_rendering()
    made.set_layout_engine("none")
    for axes in made.axes:
        axes.set_position([round(value, 6) for value in axes.get_position(original=True).bounds])


def caption_of(spec: Spec, drawn: Drawn) -> str:
    return labels.unescaped(escaped_caption(spec, drawn))


def escaped_caption(spec: Spec, drawn: Drawn) -> str:
    return labels.literal(drawn.caption + drawn.selection) + (f". {spec['note']}" if spec["note"] else "") + "."


def latex(spec: Spec, drawn: Drawn, name: str) -> str:
    """A float for a figure without title and caption, which says both."""
    title = labels.unescaped(spec.title) + ("" if not spec.title else " " if spec.title[-1] in ".?!" else ". ")
    caption = (title + caption_of(spec, drawn)).translate(str.maketrans(LATEX))
    kind = "figure*" if spec["size"] == "page" else "figure"
    size = "" if spec["size"] in ("third", "quarter") else "[width=\\linewidth]"
    return (f"\\begin{{{kind}}}\n  \\centering\n  \\includegraphics{size}{{{name}}}\n"
            f"  \\caption{{{caption}}}\n  \\label{{fig:{name}}}\n\\end{{{kind}}}\n")


def metadata(kind, spec, drawn, command):
    """Title, caption and command, by the names that the format has for them."""
    title, caption = labels.unescaped(spec.title) or spec.kind, caption_of(spec, drawn)
    if kind == "svg":
        return {"Date": None, "Title": title, "Description": f"{caption} Made by: {command}"}
    if kind == "pdf":
        return {"CreationDate": None, "Title": title, "Subject": caption, "Keywords": command}
    return {"Title": title, "Description": caption, "Comment": command}


def write(made, spec, drawn, stem, formats, command):
    """Each file whole or not at all; returns their paths."""
    stem = pathlib.Path(stem)
    paths = []
    try:
        stem.parent.mkdir(parents=True, exist_ok=True)
        for kind in formats:
            data = metadata(kind.lower(), spec, drawn, command)
            with fonts.saving(made):
                paths.append(_whole(beside(stem, kind), lambda path, kind=kind, data=data: made.savefig(
                    path, format=kind.lower(), metadata=data)))
        paths.append(write_csv(drawn.table, beside(stem, "csv")))
        paths.append(_whole(beside(stem, "cmd"), lambda path: path.write_text(command + "\n")))
        if not spec["caption"]:
            paths.append(_whole(beside(stem, "tex"), lambda path: path.write_text(
                latex(spec, drawn, stem.name), encoding="utf-8")))
    except OSError as error:
        raise CannotWrite(f"{error.filename or stem}: cannot be written: {why(error)}; "
                          "name another place with --out") from None
    return paths


def write_csv(table: pd.DataFrame, path: pathlib.Path) -> pathlib.Path:
    table = csv_cell.escaped_table(table)
    return _whole(path, lambda partial: table.to_csv(partial, index=False, lineterminator="\n", float_format="%.10g"))


def beside(stem, suffix):
    return stem.with_name(f"{stem.name}.{suffix}")


def _whole(path, fill):
    partial = beside(path, "partial")
    try:
        fill(partial)
        os.replace(partial, path)
    finally:
        partial.unlink(missing_ok=True)
    return path


def shown(path):
    """From the root of the checkout where the path is inside it: the same in every copy."""
    whole = pathlib.Path(os.path.abspath(path))
    return str(whole.relative_to(ROOT)) if whole.is_relative_to(ROOT) else str(path)


def command_line(words):
    return f"{COMMAND} plot " + shlex.join(words)
