"""Counts the runs behind a point that lack a value, have only a lower bound of it, or did not pass.

The table of a figure gets the columns COUNTS only if some point has such runs. marks.py draws them.
"""

from typing import Any

import numpy as np
import pandas as pd

from . import results, rules, tables
from .intervals import Numbers
from .spec import Quantity

TOTAL, LOWER_BOUNDS, NOT_PASSED = COUNTS = ["n_total", "n_lower_bounds", "n_not_passed"]
RAISED = " raised"  # a column: the runs for which the result of a formula is a lower bound
# A few operations are always open at the end of a run. A run warns of its measured window from the same share on.
FEW_UNANSWERED = 0.01


def is_lower_bound(table: tables.Table, column: str) -> Any:
    """For each row."""
    if column + RAISED in table.frame:
        return table.frame[column + RAISED].to_numpy()
    if results.LOWER_BOUNDS not in table.frame:
        return np.zeros(len(table.frame), dtype=bool)
    return rules.lists(table.frame[results.LOWER_BOUNDS], column)


def of_formula(table: tables.Table, quantity: Quantity) -> dict[str, Any]:
    """The columns of a formula's results. Where a higher input would lower the result, there is no value."""
    assert quantity.formula
    inputs = {name: tables.numbers(table, Quantity(name)) for name in quantity.inputs()}
    values = quantity.formula(inputs, len(table.frame))
    rises = np.zeros(len(values), dtype=bool)
    for name, own in inputs.items():
        if (bounded := is_lower_bound(table, name)).any():
            raised = quantity.formula(inputs | {name: np.where(bounded, own + abs(own) + 1, own)}, len(values))
            rises |= raised > values
            values = np.where(raised < values, np.nan, values)
    return {quantity.column: values, quantity.column + RAISED: rises}


def values_of(table: tables.Table, quantity: Quantity) -> Numbers:
    """As tables.numbers(), but a lower bound that is divided by a negative number gives no value."""
    values: Numbers = tables.numbers(table, quantity)
    if quantity.divide < 0 and quantity.above is None:
        return np.where(is_lower_bound(table, quantity.column), np.nan, values)
    return values


class Omissions:
    """What the rows of a table lack, for one quantity."""

    def __init__(self, table: tables.Table, quantity: Quantity | None, values: Numbers) -> None:
        frame, nothing = table.frame, np.zeros(len(values), dtype=bool)
        self.has_value = ~np.isnan(values)
        self.is_sampled, self.of_runs, self.rows_are = table.is_sampled(), table.of_runs, table.rows_are
        self.rules = quantity.broke if quantity else None
        self.absent = "no value" if self.rules is None else "not checked"
        self.bounded = nothing if quantity is None else is_lower_bound(table, quantity.column) & self.has_value
        if self.rules is not None:
            self.bounded = rules.may_be_unchecked(frame, self.rules) & (values == 0)
        elif quantity and quantity.above is not None:
            self.bounded = self.bounded & (values == 0)  # the true value may be above the threshold
        self._is_recorded = self.rules is None or bool(frame[results.CHECKS_JUDGED].notna().all())
        # A figure of violations shows these runs itself.
        self._failed = (frame["verdict"] != "pass").to_numpy() if table.of_runs and self.rules is None else nothing
        self._run = frame[tables.RUN_INDEX].to_numpy() if self.is_sampled else np.arange(len(values))
        self._is_row = ~frame[tables.STAND_IN].to_numpy() if tables.STAND_IN in frame else ~nothing

    def counts(self, rows: Any) -> list[int]:
        """COUNTS of these rows, given as a mask or as places. In any other table than one of runs, a cell may be empty
        on purpose, so only rows with a value count."""
        return [int((self._is_row if self.of_runs else self.has_value)[rows].sum()), int(self.bounded[rows].sum()),
                len(np.unique(self._run[rows][self._failed[rows]]))]

    def is_partial(self, rows: pd.DataFrame) -> "pd.Series[bool]":
        """For each point of a figure."""
        return (rows["n"] > 0) & (rows[TOTAL] - rows["n"] > FEW_UNANSWERED * self.is_sampled * rows[TOTAL])

    def is_complete(self, rows: pd.DataFrame) -> bool:
        return not (self.is_partial(rows) | (rows["n"] == 0) | (rows[LOWER_BOUNDS] + rows[NOT_PASSED] > 0)).any()

    def covered(self, n: int, total: int) -> str:
        return f"{100 * n // total} %" if self.is_sampled else f"{n}/{total}"

    def lacking(self) -> str:
        """What a caption says of the runs without a value."""
        return "have no value" if self.rules is None else f"did not check {rules.in_words(self.rules)} and are left out"

    def notes(self) -> list[str]:
        """What a caption says of the lower bounds, and of what the results do not record."""
        bounded, found = tables.count(int(self.bounded.sum())), []
        if self.rules is None:
            return [f"only a lower bound in {bounded} of the runs"] if self.bounded.any() else []
        if self.bounded.any():
            found.append(f"not all runs checked {rules.in_words(self.rules)}, and these results do not record which "
                         "ones did, so the shares are lower bounds")
        if not self._is_recorded and self.rules:
            found.append(f"these results do not record whether the runs checked {rules.in_words(self.rules)}")
        return found

    def warnings(self) -> list[str]:
        """For the terminal, since a share of violations is easily taken for a proof."""
        if self.rules is None:
            return []
        left_out = int((~self.has_value).sum())
        return [*([f"{left_out} of {len(self.has_value)} runs {self.lacking()}"] if left_out else []),
                *(f"{note}; run the sweep again" for note in self.notes())]
