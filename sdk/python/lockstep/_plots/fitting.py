"""Breaks texts into lines by their measured width, and makes room for the lines, so that no label is cut short.

Lengths are in inches. The width of a figure is that of a printed column or page, so only its height can grow.
"""

import math
import re

from matplotlib import cbook, ticker
from matplotlib.axes import Axes
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from matplotlib.font_manager import FontProperties
from matplotlib.text import Text
from matplotlib.textpath import text_to_path

from . import labels

HINTING = 1.02  # a PNG may draw a text this much wider than its outlines are
NAME_LINE, LABEL_LINE = 0.12, 0.14
Y_AXIS, COLOUR_BAR = 0.65, 0.75  # what they take of the width
X_AXIS = 0.5  # what it takes of the height
LONGEST_SLANTED = 1.3  # a longer name would push the axes aside
ROW_NAMES = 0.3  # of the width of the figure
MOST_PASSES = 6
# No line ends inside a formula or an escaped dollar sign.
PIECE = re.compile(r"\\\$|\$(?:\\.|[^$\\])+\$|.")
UNIT = re.compile(r"\([^()]{1,20}\)$")


def width_of(text: str, font: FontProperties) -> float:
    def of_line(line: str) -> float:
        is_math = cbook.is_math_text(line)
        shown = line if is_math else labels.unescaped(line)
        return float(text_to_path.get_text_width_height_descent(shown, font, is_math)[0])

    return HINTING * max((of_line(line) for line in text.split("\n") if line), default=0) / 72


def words_of(line: str) -> list[list[str]]:
    """Each word as the pieces between which it may be broken. A unit in brackets counts as one word."""
    unit = UNIT.search(line)
    words: list[list[str]] = [[]]
    for piece in PIECE.finditer(line):
        if piece[0] == " " and not (unit and piece.start() > unit.start()):
            words.append([])
        else:
            words[-1].append(piece[0])
    return words


def wrapped(text: str, font: FontProperties, room: float) -> str:
    """A word is broken only if it is wider than a line, as a sentence in Chinese may be."""
    if width_of(text, font) <= room:
        return text
    lines = []
    for paragraph in text.split("\n"):
        line = ""
        for pieces in words_of(paragraph):
            word = "".join(pieces)
            if width_of(longer := f"{line} {word}" if line else word, font) <= room:
                line = longer
                continue
            lines += [line] if line else []
            line = ""
            for piece in [word] if width_of(word, font) <= room else pieces:
                if line and width_of(line + piece, font) > room:
                    lines.append(line)
                    line = ""
                line += piece
        lines.append(line)
    return "\n".join(lines)


def paragraph(text: str, letters: int, font: FontProperties, room: float) -> list[str]:
    """The lines of a title or a caption: of so many letters, unless the letters are too wide or form a formula."""
    lines = labels.wrapped(text, letters)
    if cbook.is_math_text(text) or width_of(lines, font) > room:
        lines = wrapped(text, font, room)
    return lines.splitlines()


def lines_in(texts: list[str]) -> int:
    return max((text.count("\n") + 1 for text in texts), default=1)


def make_room(made: Figure) -> float:
    """Fits the names along both axes and the titles of panels, before the layout. Returns the height that they add."""
    down, across = made.axes[0].get_subplotspec().get_topmost_subplotspec().get_gridspec().get_geometry()
    if made.axes[0].images:
        return fit_heat_map(made)
    beside = made.axes[0].yaxis.label
    lines = lines_in([wrapped(beside.get_text(), beside.get_fontproperties(), made.get_figheight() / down - X_AXIS)])
    room = (made.get_figwidth() - LABEL_LINE * (lines - 1)) / across - Y_AXIS
    more = fit_names(made, made.axes, room) * down + sum(fit_rows(made, axes) for axes in made.axes)
    for texts in ([axes.title for axes in made.axes], [axes.xaxis.label for axes in made.axes]):
        lines = lines_in([wrapped(text.get_text(), text.get_fontproperties(), room) for text in texts])
        more += down * LABEL_LINE * max(0, lines - 2)
    return float(more)


def fit_heat_map(made: Figure) -> float:
    axes = made.axes[0]
    more = fit_rows(made, axes)
    rows, columns = (max(width_of(label.get_text(), label.get_fontproperties()) for label in names)
                     for names in (axes.get_yticklabels(), axes.get_xticklabels()))
    room, names = made.get_figwidth() - rows - COLOUR_BAR - 2 * LABEL_LINE, axes.get_xticklabels()
    if columns > (ROW_NAMES * made.get_figwidth() if names[0].get_rotation() else room / len(names)):
        axes.set_xticklabels([name.get_text() for name in names], rotation=0, ha="center", rotation_mode="default")
        more += fit_names(made, [axes], room)
    label = axes.xaxis.label
    return more + LABEL_LINE * max(0, lines_in([wrapped(label.get_text(), label.get_fontproperties(), room)]) - 2)


def fit_rows(made: Figure, axes: Axes) -> float:
    """Long names of rows or lanes go into further lines, and the rows become as high as those need."""
    if not axes.yaxis_inverted():  # only names are listed from the top
        return 0
    names = [label.get_text() for label in axes.get_yticklabels()]
    texts = [wrapped(label.get_text(), label.get_fontproperties(), ROW_NAMES * made.get_figwidth())
             for label in axes.get_yticklabels()]
    if texts == names:
        return 0
    axes.set_yticklabels(texts)
    grid = axes.get_subplotspec().get_topmost_subplotspec().get_gridspec()
    more = len(texts) * NAME_LINE * (lines_in(texts) - 1)
    if grid.nrows > 1:  # the lanes of over_time, whose ratios are inches
        *others, own = grid.get_height_ratios()
        grid.set_height_ratios([*others, own + more])
    return more


def fit_names(made: Figure, panels: list[Axes], width: float) -> float:
    """Names along x that would touch are broken into lines, or else slanted. Returns the height this takes."""
    first, renderer = panels[0], FigureCanvasAgg(made).get_renderer()
    if not isinstance(first.xaxis.get_major_locator(), ticker.FixedLocator) or not first.get_xticklabels():
        return 0
    names, font = [label.get_text() for label in first.get_xticklabels()], first.get_xticklabels()[0].get_font()
    room = width / len(names)
    ways = [names, [labels.wrapped(name, max(1, int(room * 16)), break_long_words=False) for name in names],
            [re.sub(r"(?<=–)|(?<=[^_]_)(?=[^_])| ", "\n", name, count=2) for name in names]]
    for texts in ways:
        for axes in panels:
            boxes = [label.get_window_extent(renderer) for label in axes.set_xticklabels(texts)]
        if max(box.width for box in boxes) / made.dpi <= room - 0.03:
            break
    else:
        texts, look = turned(names, font, room)
        for axes in panels:
            boxes = [label.get_window_extent(renderer) for label in axes.set_xticklabels(texts, **look)]
    return float(max(0, max(box.height for box in boxes) / made.dpi - 0.11))


def turned(names: list[str], font: FontProperties, room: float) -> tuple[list[str], dict[str, object]]:
    """Short names are slanted. Long names stand upright, in as many lines as fit side by side."""
    longest = max(width_of(name, font) for name in names)
    if longest <= LONGEST_SLANTED and room > 0.17:
        return names, {"rotation": 40, "ha": "right", "rotation_mode": "anchor"}
    most = max(1, math.floor(room / NAME_LINE) - 1)
    length = max(LONGEST_SLANTED, longest / most)
    while lines_in(texts := [wrapped(name, font, length) for name in names]) > max(most, lines_in(names)):
        length *= 1.15
    return texts, {"rotation": 90, "multialignment": "right"}


def fit_labels(made: Figure) -> None:
    """Titles and labels that are longer than their axis go into further lines, which may shorten the other axis."""
    whole: dict[Text, str] = {}
    for _ in range(MOST_PASSES):
        made.draw_without_rendering()
        changed = False
        for axes in made.axes:
            width, height = axes.bbox.size / made.dpi
            for label, room in ((axes.title, width), (axes.xaxis.label, width), (axes.yaxis.label, height)):
                font, text = label.get_fontproperties(), label.get_text()
                if width_of(text, font) > HINTING * room:
                    label.set_text(wrapped(whole.setdefault(label, text), font, room))
                    changed |= label.get_text() != text
        if not changed:
            return
