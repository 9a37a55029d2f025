"""What a caption says of the rows that a figure leaves out or combines, in the words of its axes and legend."""

from typing import Iterable

from . import labels, tables, units
from .spec import Quantity, Series, Spec

LONGEST_LIST = 40  # letters; the values of a pooled axis are counted beyond this


def name_and_values(spec: Spec, column: str, values: Iterable[str]) -> tuple[str, list[str]]:
    """A value has the name that the spec gives it. Both are plain text, since the caption is escaped as a whole."""
    shown = next((own for own in spec.fields.values() if isinstance(own, (Series, Quantity)) and
                  own.column == column and own.names), None)
    names, unit = shown.names if shown else {}, units.of_column(column)[1]

    def words(text: str) -> str:
        if text in names and "$" not in names[text]:
            return str(names[text])
        if unit and units.NUMBER.fullmatch(text):
            return f"{text} {unit}"
        said = labels.unescaped(labels.of_value(text, column=column)) or "empty"
        # Without brackets, one list of two nodes would read as two values.
        return f"[{said}]" if labels.is_collection(text) and "," in text else said

    return labels.unescaped(labels.of_column(column)), list(dict.fromkeys(map(words, values)))


def of_selection(spec: Spec, table: tables.Table) -> str:
    """Sentences that name the filter and the pooled axes, each with the full stop before it."""
    conditions, pooled = [], []
    for column, allowed in spec["where"].items():
        texts = map(tables.as_text, allowed if isinstance(allowed, list) else [allowed])
        name, values = name_and_values(spec, column, texts)
        conditions.append(f"{name} is {' or '.join(values)}")
    for axis, found in tables.pooled_values(table, spec.axes()).items():
        name, values = name_and_values(spec, axis, found)
        listed = ", ".join(values)
        pooled.append(f"{name} ({listed if len(listed) <= LONGEST_LIST else f'{len(found)} values'})")
    rows = table.rows_are if table.of_runs else "rows"
    return ((f". Only {rows} where {' and '.join(conditions)}" if conditions else "") +
            (f". Pooled over {' and '.join(pooled)}" if pooled else ""))
