"""A heat map: of what is rows by columns by itself (matrices.py), or of two columns of a table."""

import itertools

import numpy as np
import pandas as pd

from .. import captions, labels, marks, matrices, statistics, style, tables, ticks
from ...errors import BadSpec
from ..omissions import COUNTS, LOWER_BOUNDS, NOT_PASSED, TOTAL, Omissions
from ..spec import Spec
from ..drawn import Drawn
from . import common

MOST_NUMBERS = 40  # rows; a cell of a column more than 14 is too narrow
MOST_NUMBERS_ACROSS = 14


def data(spec, sources):
    matrix = matrices.of(sources[0]) if len(sources) == 1 else None
    if matrix is not None:
        return drawn(*matrix)
    missing = [key for key in ("rows", "columns") if spec[key] is None]
    if missing:
        problem = (f"{spec.file or 'heat'}: {missing[0]}: is missing; name the column of a table, "
                   "or give a file of regions, a run or a campaign")
        if len(missing) == 2 and len(sources) == 1 and matrices.may_be_region_table(sources[0]):
            return drawn(*matrices.of_region_table(sources[0], problem))
        raise BadSpec(problem)
    if spec["value"] is None and spec["statistic"] != "count":
        raise BadSpec(f"{spec.file}: value: is missing; add it, or \"statistic\": \"count\"")
    table = common.load(spec, sources)
    if tables.ORIGIN in table.frame:
        raise BadSpec(f"{spec.file}: a heat map cannot keep simulated and measured runs apart; draw one for each")
    values = common.values_of(spec, table) if spec["value"] else np.ones(len(table.frame))
    rows = tables.texts(table.frame[spec["rows"].column]).map(spec["rows"].name)
    columns = tables.texts(table.frame[spec["columns"].column]).map(spec["columns"].name)
    left_out = Omissions(table, spec["value"], values)
    places = pd.DataFrame({"row": rows, "column": columns}).groupby(["row", "column"]).indices
    cells = []
    for key in itertools.product(dict.fromkeys(rows), dict.fromkeys(columns)):
        inside = places.get(key, np.array([], dtype=int))
        own = values[inside][left_out.has_value[inside]]
        cells.append([*key, float(statistics.named(spec["statistic"])(own)) if len(own) else np.nan, len(own),
                      *left_out.counts(inside)])
    whole = pd.DataFrame(cells, columns=["row", "column", "value", "n", *COUNTS])
    # A cell without rows is no point of the sweep, and stays blank.
    made = common.described(table, whole[whole[TOTAL] > 0], int(left_out.has_value.sum()), left_out)
    made.table = whole if TOTAL in made.table else whole[["row", "column", "value"]]
    made.caption += f". Cells: {spec['statistic']}; blank: none{key_of_marks(spec, whole, left_out)}"
    value = labels.complete(table, spec["value"]) if spec["value"] else None
    made.extra["label"], made.pooled = value.axis_label() if value else "rows", tables.pooled(table, spec.axes())
    made.selection = captions.of_selection(spec, table)
    if value and spec["statistic"] not in ("sum", "count"):
        made.extra["bounds"] = value.bounds
    return made


def has_numbers(spec: Spec, cells: pd.DataFrame) -> bool:
    return bool(spec["numbers"] and cells["row"].nunique() <= MOST_NUMBERS and
                cells["column"].nunique() <= MOST_NUMBERS_ACROSS)


def key_of_marks(spec: Spec, cells: pd.DataFrame, left_out: Omissions) -> str:
    partial = f"second line: the {left_out.rows_are} that a cell covers" if has_numbers(spec, cells) else \
        f"*: some {left_out.rows_are} are left out"
    return "".join(f"; {text}" for text, applies in (
        (f"×: {left_out.absent}", (cells["n"] == 0) & (cells[TOTAL] > 0)), ("≥: at least", cells[LOWER_BOUNDS]),
        ("!: runs did not pass", cells[NOT_PASSED]), (partial, left_out.is_partial(cells))) if applies.any())


def drawn(rows, columns, found, caption, label):
    table = [[r, c, found.get((r, c), np.nan)] for r in rows for c in columns]
    return Drawn(pd.DataFrame(table, columns=["row", "column", "value"]), caption, {"label": label})


def height(spec, drawn, width):
    rows = drawn.table["row"].nunique()
    if TOTAL in drawn.table:  # a cell may have two lines
        return max(0.62 * width, 0.8 + (0.23 if has_numbers(spec, drawn.table) else 0.17) * rows)
    return max(0.62 * width, 0.8 + 0.17 * rows) if rows > 9 else 0.62 * width


def short(value):
    """Three digits that say something, and no powers of ten."""
    return f"{value:.3g}" if abs(value) < 1000 else f"{value:.0f}" if abs(value) < 100_000 else f"{value / 1000:.0f}k"


def draw(figure, spec, drawn):
    axes = figure.subplots()
    rows, columns = (list(dict.fromkeys(drawn.table[key])) for key in ("row", "column"))
    cells = drawn.table["value"].to_numpy().reshape(len(rows), len(columns))
    # Around a single value, matplotlib invents a range of colours that may leave the bounds of a share.
    least, most = drawn.extra.get("bounds") if drawn.extra.get("bounds") and \
        np.isclose(np.nanmin(cells), np.nanmax(cells), rtol=1e-12, atol=0) else (None, None)
    positive = spec["log"] and np.nanmin(cells) > 0 and least is None
    image = axes.imshow(cells, cmap=style.HEAT, norm="log" if positive else "linear", aspect="auto", vmin=least,
                        vmax=most)
    short_names = max(map(len, columns)) * len(columns) <= 28
    slant = {} if short_names else {"rotation": 40, "ha": "right", "rotation_mode": "anchor"}
    axes.set_xticks(range(len(columns)), [labels.in_series(name, spec["columns"]) for name in columns], **slant)
    axes.set_yticks(range(len(rows)), [labels.in_series(name, spec["rows"]) for name in rows])
    axes.grid(False)
    axes.tick_params(length=0)
    for side in axes.spines.values():
        side.set_visible(False)
    with_numbers = has_numbers(spec, drawn.table)
    numbers = [short(value) if with_numbers and not np.isnan(value) else "" for value in cells.flat]
    for (r, c), text in zip(np.ndindex(cells.shape), marks.of_cells(drawn, numbers)):
        if text:
            dark = not np.isnan(cells[r, c]) and image.norm(cells[r, c]) < 0.6
            axes.text(c, r, text, ha="center", va="center", fontsize=6, color="white" if dark else "black")
    bar = figure.colorbar(image, ax=axes, pad=0.02, aspect=40 if len(rows) > 14 else 20)
    if positive:
        bar.set_ticks([at for at in ticks.logarithmic(*image.get_clim()) if image.norm.vmin <= at <= image.norm.vmax])
        bar.ax.yaxis.set_major_formatter(ticks.plain)
        bar.minorticks_off()
    bar.set_label(drawn.extra["label"])
    bar.outline.set_visible(False)
    if spec["rows"] is not None:
        axes.set_ylabel(spec["rows"].label or labels.of_series(spec["rows"]))
        axes.set_xlabel(spec["columns"].label or labels.of_series(spec["columns"]))
