"""Recognises the rows of a spreadsheet that are not measurements: titles, units and summaries.

sim/base/stats/table_layout.cpp follows the same rules, and docs/reference/statistics.md describes them.
"""

import collections
import math
import re
import string
import unicodedata
from typing import Sequence

from . import units

Row = tuple[int, list[str]]  # line and cells

TOP_ROWS = 30  # how many rows are searched for the header
TOTALS = {"total", "totals", "grand_total"}
AGGREGATES = TOTALS | {"sum", "average", "avg", "mean"}
LABELS = AGGREGATES | {"subtotal", "median", "min", "max", "count", "stdev"}
UNITS = {"", "_", "#", "%", "unit", "units", "count", "ops", "ratio", "percent", "ns", "us", "\u00b5s", "\u03bcs", "ms",
         "s", "sec", "seconds", "milliseconds", "min", "h", "b", "bytes", "kb", "mb", "gb", "kib", "mib", "gib", "mbps"}
# Matches every comma-separated table that has summaries, without splitting its rows.
MAY_HAVE_SUMMARIES = re.compile(rb'\n[ \t",]*(?:(?:grand.|sub)?total|sum|average|avg|mean)', re.IGNORECASE)
FOLDED = str.maketrans(string.ascii_uppercase + " -", string.ascii_lowercase + "__")


def name_key(name: str) -> str:
    """Equal for names that differ only in ASCII letter case, in spaces and hyphens for underscores, or in how their
    accents are encoded."""
    return unicodedata.normalize("NFD", name).translate(FOLDED)


def find_column(names: Sequence[str], name: str) -> str | None:
    """The column with exactly this name, or else the only one with the same key."""
    alike = [name] if name in names else [other for other in names if name_key(other) == name_key(name)]
    return alike[0] if len(alike) == 1 else None


def restored_names(header: list[str]) -> list[str]:
    """Restores the column names of runs.csv, points.csv or metrics.csv if somebody has respelled them."""
    def is_ours(names: list[str]) -> bool:
        return len(names) > 1 and (names[0] == "from_s" or names[:2] in (["run", "point"], ["point", "figure"]))

    keys = [name_key(name) for name in header]
    return keys if is_ours(keys) and not is_ours(header) else header


def is_number(cell: str) -> bool:
    value = units.number(cell, True)
    return value is not None and not math.isnan(value)


def is_unit(cell: str) -> bool:
    key = name_key(cell)
    return key in UNITS or key[0] + key[-1] in ("()", "[]") or (key.endswith("/s") and not is_number(cell))


def width(cells: list[str]) -> int:
    """Spreadsheets pad short rows with empty cells, which do not count."""
    return max((place for place, cell in enumerate(cells, 1) if cell), default=0)


def has_only_names(cells: list[str]) -> bool:
    """The first column may be an index without a name."""
    return all(units.number(cell, True) is None for cell in cells[0 if cells[0] else 1:width(cells)])


def count_titles(top: Sequence[Row]) -> int:
    """The number of rows above the header. A header is wider than the rows above it, or as wide and set apart by an
    empty line. Either way, a row below it must confirm that width with numbers."""
    titles, widest, numbers_above = 0, 0, False
    for i in range(1, len(top) - 1):
        (line_above, above), (line, cells), (line_below, _) = top[i - 1:i + 2]
        widest = max(widest, width(above))
        numbers_above = numbers_above or any(map(is_number, above))
        apart = not numbers_above and line > line_above + 1 and line_below == line + 1
        needed = widest if apart else widest + 1
        if width(cells) >= needed and has_only_names(cells) and any(
                len(row) == len(cells) and width(row) >= needed and any(map(is_number, row)) for _, row in top[i + 1:]):
            titles = i
    return titles


def starts_with_units(rows: Sequence[Row]) -> bool:
    """Whether the first of these rows holds only units, for numbers in the rows below it."""
    return bool(rows) and all(map(is_unit, rows[0][1])) and any(
        unit and is_number(cell) for _, cells in rows for unit, cell in zip(rows[0][1], cells))


def find_summaries(rows: Sequence[Row]) -> tuple[list[int], list[int]]:
    """The lines of summary rows, and the lines of several rows called "Total", which may be a category."""
    keys = (name_key(next(filter(None, cells), "")).removesuffix(":") for _, cells in rows)
    labels = {row: key for row, key in enumerate(keys) if key in LABELS or key.endswith("_total")}
    skipped: list[int] = []
    doubtful: list[int] = []
    if len(labels) == len(rows):
        return skipped, doubtful
    uses = collections.Counter(labels.values())
    # Words such as "max" can also name a measurement, so they count only in a footer.
    footer, has_footer = len(rows), False
    while footer - 1 in labels and uses[labels[footer - 1]] == 1:
        footer -= 1
        has_footer = has_footer or labels[footer] in AGGREGATES
    for row, label in labels.items():
        if label in TOTALS:
            (skipped if uses[label] == 1 else doubtful).append(rows[row][0])
        elif uses["grand_total"] if label.endswith("_total") else label == "subtotal" or (has_footer and row >= footer):
            skipped.append(rows[row][0])
    return skipped, doubtful
