"""Keeps text in a CSV file from becoming a formula in a spreadsheet, by the rule of core/text/csv_cell.hpp."""

import re
from typing import Any

import pandas as pd

FORMULA = re.compile(r"[' \t\r\n]*[=+\-@]")
NUMBER = re.compile(r"[+-](inf|nan|([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][+-]?[0-9]+)?)")


def escaped(value: Any) -> Any:
    return "'" + value if isinstance(value, str) and FORMULA.match(value) and not NUMBER.fullmatch(value) else value


def unescaped(cell: str) -> str:
    return cell[1:] if cell.startswith("'") and FORMULA.match(cell) else cell


def escaped_table(table: pd.DataFrame) -> pd.DataFrame:
    """A copy of the table in which column names and texts are escaped."""
    table = table.rename(columns=escaped)
    for place, (_, column) in enumerate(list(table.items())):
        if not pd.api.types.is_numeric_dtype(column) and any(escaped(value) is not value for value in column):
            table.isetitem(place, column.map(escaped))
    return table
