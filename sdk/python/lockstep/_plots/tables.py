"""Tidy tables: runs.csv of a sweep, or any other CSV with a header; and what a caption says of them."""

import dataclasses
import json
import pathlib
import unicodedata
from typing import Any

import numpy as np
import pandas as pd

from . import results, rules, saved_table, table_layout, units
from ..errors import BadSpec, NoInput
from .spec import meant

SWEEP = "sweep"  # the column that tells of which result a row is
RUN_INDEX = " run"  # of samples: tells the runs of all results apart
ORIGIN = " origin"  # only in a table with both kinds of runs: SIMULATED or MEASURED
STAND_IN = " stand-in"  # of samples: marks the row of a point whose runs have no sample
SIMULATED, MEASURED = "simulated", "measured"


@dataclasses.dataclass
class Table:
    frame: pd.DataFrame
    files: list[results.TableFile]
    of_runs: bool  # runs.csv, with a seed and a verdict a row
    decimal_comma: bool
    axes: list[str]  # of any of the sweeps, and SWEEP
    rows_are: str = "runs"

    def is_sampled(self) -> bool:
        return RUN_INDEX in self.frame

    def by_run(self, values: Any) -> "pd.Series[float]":
        """The values of the rows, indexed by their runs."""
        return pd.Series(values, self.frame[RUN_INDEX].to_numpy() if self.is_sampled() else None)


def read(paths, wanted, as_written=()):
    """The columns `wanted` (and axes, seed and verdict, where they are) of all tables, one below the other.

    What a table has no column for is taken from its scenario, as `protocol`. The columns `as_written` hold names,
    so that 1.10 and 007 are not read as numbers.
    """
    named = results.named_tables(paths)
    files, names = [file for _, file in named], list(dict.fromkeys(name for name, _ in named))
    of_runs = all({"run", "seed", "verdict"} <= set(file.header) for file in files)
    axes = list(dict.fromkeys([SWEEP, *(axis for file in files for axis in file.axes)]))
    columns, frames = [*wanted, *axes, *(("seed", "verdict") if of_runs else ())], []
    if any(results.LOWER_BOUNDS in file.header for file in files):
        columns.append(results.LOWER_BOUNDS)
    is_mixed = of_runs and len({bool(file.measured_on) for file in files}) > 1
    for name, file in named:
        frame = file.columns(columns)
        if "broke" in wanted:
            frame = frame.assign(**rules.judged_columns(file))
        if is_mixed:
            frame[ORIGIN] = pd.Categorical.from_codes(np.full(len(frame), int(bool(file.measured_on))),
                                                      [SIMULATED, MEASURED])
        if not of_runs:  # a sweep writes each number in one way
            frame = frame.assign(**{column: file.cells(column) for column in as_written if column in frame})
        if SWEEP not in frame:
            frame[SWEEP] = pd.Categorical.from_codes(np.full(len(frame), names.index(name)), names)
        for column in (column for column in columns if column not in frame):
            setting = file.setting(column)
            if setting is None and column in wanted:
                raise BadSpec(f"{file.path}: has no column '{column}'{meant(column, file.header)}; "
                              f"it has {', '.join(file.header)}")
            frame[column] = as_text(setting) if isinstance(setting, (list, dict)) else setting
        frames.append(frame)
    frame = pd.concat(frames, ignore_index=True) if len(frames) > 1 else frames[0]
    if frame.empty:
        raise NoInput(f"{', '.join(str(file.path) for file in files)}: no rows; run the sweep again")
    for column in frame.select_dtypes(object):
        if respelled := {text: composed(text) for text in frame[column].unique()
                         if isinstance(text, str) and text != composed(text)}:
            frame[column] = frame[column].replace(respelled)
    return Table(frame, files, of_runs, any(file.saved.decimal_comma for file in files), axes)


def read_whole(file):
    """A runs.csv with the axes as texts, as they stand in the file, but for whole numbers."""
    table = results.TableFile(pathlib.Path(file))
    return table.columns([column for column in table.header if column != "digest"])


def varies_within(frame: pd.DataFrame, axis: str, apart: list[str]) -> bool:
    """Whether rows that are alike in the columns `apart` differ in `axis`."""
    return len(frame.drop_duplicates([*apart, axis])) > (len(frame.drop_duplicates(apart)) if apart else 1)


def pooled_values(table: Table, apart: list[str]) -> dict[str, list[str]]:
    """The axes whose values are thrown together where rows are told apart by these columns alone."""
    apart = [*apart, ORIGIN] if ORIGIN in table.frame else apart
    points = table.frame.drop_duplicates([*apart, *table.axes])
    return {axis: [text for text in texts(points[axis]).unique() if text]
            for axis in table.axes if varies_within(points, axis, apart)}


def pooled(table: Table, apart: list[str]) -> list[str]:
    """The pooled axes and their values as --where takes them."""
    found = []
    for axis, values in pooled_values(table, apart).items():
        listed = ", ".join(values)
        found.append(f"{axis} ({listed if len(listed) <= 40 else f'{len(values)} values'})")
    return found


def where(table, conditions, spec_file):
    frame = table.frame
    for column, allowed in conditions.items():
        allowed = allowed if isinstance(allowed, list) else [allowed]
        frame = frame[texts(frame[column]).isin([as_text(value) for value in allowed])]
    if frame.empty:
        raise BadSpec(f"{spec_file}: where: no row is left; {values_of(table.frame, conditions)}")
    return dataclasses.replace(table, frame=frame)


def values_of(frame, columns):
    return "; ".join(f"{c} has {', '.join(sorted(set(texts(frame[c])))[:12])}" for c in columns)


def composed(text: str) -> str:
    """The same text whether its accents are stored as parts of their letters or as characters of their own."""
    return unicodedata.normalize("NFC", text)


def as_text(value):
    if isinstance(value, str):
        return composed(value)
    if isinstance(value, float) and value.is_integer():
        value = int(value)
    return json.dumps(value, separators=(",", ":"))


def texts(column):
    """A column as its values stand in the file."""
    codes, values = pd.factorize(column.values)
    # The code of an empty cell is -1.
    return pd.Series(np.array([*map(as_text, values.tolist()), ""], dtype=object)[codes], column.index)


def numbers(table, quantity):
    """A column as the numbers that are drawn; NaN where there is none."""
    column = table.frame[quantity.column]
    if quantity.broke is not None:
        return rules.violations(table.frame, quantity.broke, table.files)
    for file in table.files:
        if cell := file.saved.ambiguous.get(table_layout.find_column(file.header, quantity.column)):
            raise BadSpec(f"{file.path}: line {cell[0]}: {quantity.column}: '{cell[1]}' is ambiguous in a table with "
                          "decimal commas; save the numbers without thousands separators")
    if not pd.api.types.is_numeric_dtype(column):
        known = {}
        for text in column.dropna().unique():
            known[text] = units.number(text, table.decimal_comma)
            if known[text] is None:
                no_number(table, quantity.column, text)
        column = column.map(known)
    values = column.to_numpy(dtype=float)
    if np.isinf(values).any():
        no_number(table, quantity.column, "inf")
    if quantity.above is not None:
        return np.where(np.isnan(values), np.nan, (values > quantity.above).astype(float))
    return (values - quantity.subtract) / quantity.divide


def no_number(table, column, text):
    """Says where it stands."""
    paths = [file.path for file in table.files if table_layout.find_column(file.header, column)]
    file, line = next(((path, line) for path in paths if (line := saved_table.line_of(path, column, str(text)))),
                      (table.files[0].path, 0))
    todo = ("use a decimal point and no other separators, as in 1234.5" if units.has_odd_marks(str(text))
            else "name another column, or use it under \"by\"")
    raise BadSpec(f"{file}:{f' line {line}:' if line else ''} {column}: '{text}' is not a number; {todo}")


def groups(table, series):
    """[(value as text, rows of it as a mask)]: those of `names` first and in that order, then as in the
    table; one of all rows without a series."""
    if series is None:
        return [("", np.ones(len(table.frame), dtype=bool))]
    column = texts(table.frame[series.column])
    codes, names = pd.factorize(column)
    order = {name: place for place, name in enumerate(series.names)}
    places = sorted(range(len(names)), key=lambda i: order.get(names[i], len(order)))
    return [(names[i], codes == i) for i in places]


def caption(table, drawn, lacking="have no value"):
    """How many runs and which seeds, and what was left out. `drawn`: rows that have the value."""
    rows = len(table.frame) - (int(table.frame[STAND_IN].sum()) if STAND_IN in table.frame else 0)
    if not table.of_runs:
        return f"{count(drawn)} rows"
    runs = table.frame.drop_duplicates(RUN_INDEX) if table.is_sampled() else table.frame
    first, last = count(runs["seed"].min()), count(runs["seed"].max())
    seeds = f"seed {first}" if first == last else f"seeds {first} to {last}"
    said = f"{count(drawn)} runs, {seeds}"
    if table.is_sampled():
        said = f"{count(drawn)} {table.rows_are} of {count(len(runs))} run{'s' * (len(runs) > 1)}, {seeds}"
    if places := " and on ".join(dict.fromkeys(file.measured_on for file in table.files if file.measured_on)):
        share = f"{count(int((runs[ORIGIN] == MEASURED).sum()))} of the runs " if ORIGIN in runs else ""
        said += f"; {share}measured on {places}"
    if drawn < rows:
        said += f"; {count(rows - drawn)} " + ("more had no successful answer" if table.is_sampled() else
                                               f"runs {lacking}")
    failed = int((runs["verdict"] != "pass").sum())
    if failed:
        said += f"; {count(failed)} runs did not pass"
    return said


def count(n):
    return f"{n:,}".replace(",", "\u202f") if n >= 10_000 else str(n)
