"""Where the values of a column stand along x: numbers at their value, ranges and names one beside the other."""

import dataclasses
import re

import pandas as pd

from . import labels, tables, units
from .intervals import Numbers
from .spec import Quantity

RANGE = re.compile(r"(?:uniform )?([\d.]*\d) *([^\d. ]*) *\.\. *([\d.]*\d) *([^\d. ]*)")
MOST_NAMES = 64  # more are numbers with a mistake among them


@dataclasses.dataclass
class Places:
    at: Numbers         # of each row; NaN: nowhere
    quantity: Quantity  # with label and unit
    names: list[str] = dataclasses.field(default_factory=list)  # of 0, 1, 2, …; none of numbers
    ticks: list[str] = dataclasses.field(default_factory=list)  # as they are printed
    ordered: bool = True  # whether a line from one place to the next means something


def ends_of(text: str) -> tuple[float, float] | None:
    """Of a range such as 150..300 ms, durations in ms; a number is both of its ends."""
    match = RANGE.fullmatch(text)
    ends = (f"{match[1]} {match[2] or match[4]}", f"{match[3]} {match[4]}") if match else (text, text)
    low, high = map(units.number, ends)
    return None if low is None or high is None else (low, high)


def unit_of(texts: list[str]) -> str:
    """The one that their numbers are read in."""
    written = {re.sub(r".*[\d ]", "", text) for text in texts} - {""}
    if written and written <= set(units.DURATIONS):
        return "ms"
    return "per s" if written and written <= {"/s", "/min"} else ""


def of(table: tables.Table, x: Quantity, as_names: bool = False) -> Places:
    column = table.frame[x.column]
    if x.is_yes_or_no() or pd.api.types.is_numeric_dtype(column) and not (x.names or as_names):
        ticks = ["false", "true"] if pd.api.types.is_bool_dtype(column) else []
        return Places(tables.numbers(table, x), labels.complete(table, x, as_names=bool(ticks)), ticks=ticks)
    texts = tables.texts(column)
    values = [text for text in texts.unique() if text]
    words = [text for text in values if units.number(text, table.decimal_comma) is None]
    computed = x.log or x.subtract or x.divide != 1
    named = words or x.names or as_names
    if computed or not named or len(values) > MOST_NAMES or any(map(units.has_odd_marks, words)):
        return Places(tables.numbers(table, x), labels.complete(table, x, unit_of(values)))
    ends = {text: found for text in values if (found := ends_of(text))}
    ordered = len(ends) == len(values)
    if ordered:
        values.sort(key=lambda text: ends[text])
    values = [text for text in x.names if text in values] + [text for text in values if text not in x.names]
    names = list(dict.fromkeys(x.names.get(text, text) for text in values))
    # The unit is said once, in the label, which leaves room for the numbers.
    unit = unit_of(values) if ordered and not x.names else ""
    ticks = ["–".join(f"{end:g}" for end in dict.fromkeys(ends[name])) if unit else
             labels.of_value(name, x.names, x.column) for name in names]
    at = texts.map({text: names.index(x.names.get(text, text)) for text in values}).to_numpy(dtype=float)
    return Places(at, labels.complete(table, x, unit, as_names=True), names, ticks, ordered)
