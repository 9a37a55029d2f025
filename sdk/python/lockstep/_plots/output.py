"""Writes a figure: each format asked for, its data (NAME.csv) and the command that remakes it (NAME.cmd).

The same input gives the same bytes: no dates, no chance. What the caption says stands in the metadata too.
"""

import os
import pathlib
import re
import shlex
import types

import matplotlib
import matplotlib.figure
import pandas as pd
import pyparsing
from matplotlib import ticker
from matplotlib.backends.backend_agg import FigureCanvasAgg

from . import csv_cell, labels, style
from .._internal import installation
from ..errors import BadSpec, CannotWrite, why
from .._internal.installation import COMMAND
from .kinds import Drawn, common
from .spec import Spec

FORMATS = ("svg", "pdf", "png")
MM = 1 / 25.4
CAPTION_SIZE, LINE_INCHES = 6, 0.115
LATEX = {**{sign: "\\" + sign for sign in "&%$#_{}"}, "\\": r"\textbackslash{}", "^": r"\^{}", "~": r"\~{}",
         "<": "$<$", ">": "$>$", "|": "$|$", "\u202f": r"\,"}
ROOT = installation.ROOT


def figure(spec, drawn, module):
    try:
        made = laid_out(spec, drawn, module)
        for text in made.texts:
            text.get_window_extent(made.canvas.get_renderer())
        return made
    except ValueError as error:
        if not isinstance(error.__context__, pyparsing.ParseBaseException):
            raise
        raise BadSpec(f"{spec.file}: a title, label or name has an invalid formula between two $ "
                      f"({error.__context__.msg}); fix it, or write \\$ for a dollar sign") from None


def laid_out(spec: Spec, drawn: Drawn, module: types.ModuleType) -> matplotlib.figure.Figure:
    style.use()
    width = (style.COLUMN_MM if spec["size"] == "column" else style.PAGE_MM) * MM
    letters = int(width * 72 / (CAPTION_SIZE * 0.56))
    caption, title = (labels.wrapped(text, most).splitlines() if spec["caption"] else [] for text, most in (
        (escaped_caption(spec, drawn).replace(" %", "\u00a0%"), letters), (spec.title, int(width * 72 / (9 * 0.6)))))
    below = LINE_INCHES * len(caption) + 0.05 if caption else 0
    above = (0.17 * len(title) + 0.06) if title else 0.02
    body = getattr(module, "height", common.height)(spec, drawn, width)
    made = matplotlib.figure.Figure((width, body), layout="constrained")
    module.draw(made, spec, drawn)
    renderer = FigureCanvasAgg(made).get_renderer()
    legend = sum(own.get_window_extent(renderer).height for own in made.legends) / made.dpi
    body += fit_names(made)
    height = round(body + below + above + legend, 3)
    made.set_figheight(height)
    made.get_layout_engine().set(rect=(0, below / height, 1, body / height), w_pad=0.04, h_pad=0.04)
    for own in made.legends:
        own.set_bbox_to_anchor((0.5, 1 - above / height))
    fit_labels(made)
    if title:
        made.text(0.06 / width, 1 - 0.05 / height, "\n".join(title), ha="left", va="top", fontsize=9,
                  fontweight="bold")
    made.text(0.06 / width, 0.03 / height, "\n".join(caption), ha="left", va="bottom",
              fontsize=CAPTION_SIZE, color=style.QUIET, linespacing=1.25)
    return made


def fit_names(made: matplotlib.figure.Figure) -> float:
    """Names along x that would touch are broken into lines, or else slanted. Returns the inches this takes."""
    first, renderer = made.axes[0], FigureCanvasAgg(made).get_renderer()
    if not isinstance(first.xaxis.get_major_locator(), ticker.FixedLocator) or first.images:
        return 0
    down, across = first.get_gridspec().get_geometry()
    names = [label.get_text() for label in first.get_xticklabels()]
    room = (made.get_figwidth() / across - 0.65) / len(names)  # the y axis takes the rest
    slant = {"rotation": 40, "ha": "right", "rotation_mode": "anchor"} if room > 0.17 else {"rotation": 90}
    for texts, look in ((names, {}), ([labels.wrapped(name, max(1, int(room * 16)), break_long_words=False)
                                       for name in names], {}),
                        ([re.sub(r"(?<=–)|(?<=[^_]_)(?=[^_])| ", "\n", name, count=2) for name in names], {}),
                        ([labels.shortened(name) for name in names], slant)):
        for axes in made.axes:
            boxes = [label.get_window_extent(renderer) for label in axes.set_xticklabels(texts, **look)]
        if max(box.width for box in boxes) / made.dpi <= room - 0.03:
            break
    return down * max(0, max(box.height for box in boxes) / made.dpi - 0.11)


def fit_labels(made):
    """Labels of axes that are longer than their axis go into further lines, before they run into what is beside it."""
    renderer = FigureCanvasAgg(made).get_renderer()
    made.draw_without_rendering()
    for axes in made.axes:
        for label, side in ((axes.xaxis.label, "width"), (axes.yaxis.label, "height")):
            length, room = (getattr(box, side) for box in (label.get_window_extent(renderer), axes.bbox))
            if length > room:
                letters = int(len(label.get_text()) * room / length)
                name, bracket, unit = label.get_text().partition(" (")
                whole = name + bracket + unit.replace(" ", "\0")  # a unit stays in one line
                label.set_text(labels.wrapped(whole, max(letters, 10), break_long_words=False).replace("\0", " "))
    settle(made)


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
    pooled = f". Pooled over {' and '.join(drawn.pooled)}" if drawn.pooled else ""
    return labels.literal(drawn.caption + pooled) + (f". {spec['note']}" if spec["note"] else "") + "."


def latex(spec: Spec, drawn: Drawn, name: str) -> str:
    """A float for a figure without title and caption, which says both."""
    title = labels.unescaped(spec.title) + ("" if not spec.title else " " if spec.title[-1] in ".?!" else ". ")
    caption = (title + caption_of(spec, drawn)).translate(str.maketrans(LATEX))
    kind = "figure" if spec["size"] == "column" else "figure*"
    return (f"\\begin{{{kind}}}\n  \\centering\n  \\includegraphics[width=\\linewidth]{{{name}}}\n"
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
