"""What an axis is called where its spec does not say. An instant never reads like a duration."""

import dataclasses
import functools
import json
import re
import textwrap
from typing import Mapping

from . import rules, shares, tables, units
from .spec import Quantity, Series

# For tables without a manifest that tells the kinds of their figures.
OLDER_INSTANTS = ("first_leader_ms", "stable_leader_ms", "last_coordinator_ms")
WORDS = {"availability": "availability, share of time", "success_share": "share of operations ok",
         "leaderless_ms": "time without a leader", "most_reached_by_a_query": "peers reached",
         "setup.orders[0].ttl": "TTL (hops)", "window_latency_ms": "latency", "ok_per_s": "throughput"}
RANGE_DOTS = re.compile(r"((?<![\w.])\d+(?:\.\d+)? ?[^\W\d]*)\.\.(?=\d)")
SHARE_SUFFIXES = ("_share", "_utilisation")
# The keys of a scenario whose values are probabilities.
PROBABILITY = re.compile(r"[^,]*\.(loss|duplicate|reorder|chance|ratio|conflict_rate|preempt|min_success)")
SETTING = re.compile(r"((\w+)[\w.\[\]-]*) ?= ?(.+)")
ESCAPED_DOLLAR = "\ue024"  # one private character stands for the two, so that no cut separates them


def literal(text: str) -> str:
    """Keeps matplotlib from reading a text of the data as a formula. Only a spec may contain formulas."""
    return text.replace("$", r"\$")


def unescaped(text: str) -> str:
    """Undoes literal(), for texts that matplotlib does not draw."""
    return text.replace(r"\$", "$")


def wrapped(text: str, width: int, break_long_words: bool = True) -> str:
    lines = textwrap.fill(text.replace(r"\$", ESCAPED_DOLLAR), width, break_long_words=break_long_words)
    return lines.replace(ESCAPED_DOLLAR, r"\$")


def kind_of(table: tables.Table, column: str) -> str:
    """As manifests name them: instant, duration, share, …; "" of what is no figure."""
    for file in table.files:
        if column in file.manifest.get("figures", {}):
            return str(file.manifest["figures"][column]["kind"])
    if column.endswith("_at_ms") or column in OLDER_INSTANTS:
        return "instant"
    if column == "availability" or column.endswith(SHARE_SUFFIXES):
        return "share"
    return "duration" if table.of_runs and column.endswith("_ms") else ""


def in_series_names(column: str) -> str:
    """A column in the name of a series of several columns. Specs refer to those names, so they must not change."""
    if column == "verb":
        return "operation"
    return str(units.of_column(re.sub(r"^(config|values|workload|setup\.\w+\[0\])\.", "", column))[0])


def of_column(column: str) -> str:
    """config.election_timeout is an election timeout."""
    return literal(in_series_names(column) if " " in column else units.in_words(in_series_names(column)))


def with_unit(column: str) -> str:
    unit = units.of_column(column)[1]
    return f"{of_column(column)} ({unit})" if unit else of_column(column)


def of_series(series: Series) -> str:
    return ", ".join(map(with_unit, series.inputs()))


def of_formula(quantity: Quantity) -> str:
    names = quantity.inputs()
    return re.sub(r"[^\W\d][\w.]*", lambda name: with_unit(name[0]) if name[0] in names else name[0], quantity.column)


def may_be_share(table: tables.Table, column: str) -> bool:
    """A manifest calls a protocol's own metric a number, whatever its name is, and gives no kind for an axis."""
    if kind_of(table, column) == "share" or column.endswith(SHARE_SUFFIXES) or PROBABILITY.fullmatch(column):
        return True
    return column in table.axes and all(text.endswith("%") or units.RATIO.fullmatch(text)
                                        for text in tables.texts(table.frame[column]).unique() if text)


def bounds_of(table: tables.Table, quantity: Quantity) -> tuple[float, float] | None:
    """0 and 1 as they are drawn, if the quantity is a share."""
    if quantity.is_yes_or_no():
        return shares.SHARE
    if quantity.formula or not may_be_share(table, quantity.column):
        return None
    low, high = sorted((end - quantity.subtract) / quantity.divide for end in shares.SHARE)
    # Somebody else's table may give an availability in per cent.
    return (low, high) if shares.is_within(tables.numbers(table, quantity), (low, high)) else None


def complete(table: tables.Table, quantity: Quantity, unit_of_cells: str = "", as_names: bool = False) -> Quantity:
    """With a label and a unit, and with bounds unless its values are drawn as names."""
    label, unit = by_itself(table, quantity, units.of_column(quantity.column)[1] or unit_of_cells)
    return dataclasses.replace(quantity, label=label if quantity.label is None else quantity.label,
                               unit=unit if quantity.unit is None else quantity.unit,
                               bounds=None if as_names else bounds_of(table, quantity))


def by_itself(table: tables.Table, quantity: Quantity, unit: str) -> tuple[str, str]:
    column = quantity.column
    if quantity.broke is not None:
        named = " or ".join(f"“{literal(rule)}”" for rule in quantity.broke)
        return f"share of runs that broke {named or 'a rule'}", ""
    if quantity.formula:
        label = of_formula(quantity)
        return label if quantity.above is None else f"share with {label} above {quantity.above:g}", ""
    kind, label = kind_of(table, column), of_column(column)
    if quantity.above is not None:
        beyond = "after" if kind == "instant" else "above"
        return f"share with {label.removesuffix(' at')} {beyond} {quantity.above:g} {unit}".strip(), ""
    scaled = unit
    if unit and quantity.divide != 1:
        scaled = "s" if (unit, quantity.divide) == ("ms", 1000) else f"{quantity.divide:g} {unit}"
    if kind == "instant" and quantity.subtract:
        return f"time from {quantity.subtract:g} {unit} to {label.removesuffix(' at')}", scaled
    if kind == "instant":
        return f"instant of {label.removesuffix(' at')}", f"{scaled} since start"
    if re.fullmatch(r".*\]\.(at|from|until)", column) and unit and not quantity.subtract:
        return label, f"{scaled} since start"
    if kind == "duration" and "latency" not in label:
        label = f"duration of {label}"
    return WORDS.get(column, label), scaled


def is_collection(text: str) -> bool:
    """Whether the text is a list or an object in JSON, as a sweep writes the values of some axes."""
    try:
        return text.startswith(("[", "{")) and isinstance(json.loads(text), (list, dict))
    except ValueError:
        return False


@functools.cache
def scenario_keys() -> set[str]:
    return set(json.loads(rules.SCHEMA.read_bytes())["properties"])


def of_part(text: str, column: str) -> str:
    """One value in words. `saturate` names each of its sweeps by settings such as network.loss=5/100."""
    if column == tables.SWEEP and (setting := SETTING.fullmatch(text)) and setting[2] in scenario_keys():
        key, value = setting[1], setting[3]
        return f"{unescaped(of_column(key))} {of_part(value, key)} {units.of_column(key)[1]}".rstrip()
    if column and text.startswith(start := in_series_names(column) + " "):
        return f"{unescaped(of_column(column))} {text.removeprefix(start)}"
    if is_collection(text):
        text = re.sub(r'"\w+":', lambda key: units.of_identifier(key[0]), text)
        return re.sub(r"([,:])", r"\1 ", text[1:-1].replace('"', "")) or "none"
    if PROBABILITY.fullmatch(column) and units.RATIO.fullmatch(text) and (share := units.number(text)) is not None:
        # 1/3 has no exact percentage.
        if abs(float(percent := f"{100 * share:.6f}") - 100 * share) < 1e-12:
            return f"{percent.rstrip('0').rstrip('.')} %"
    return text


def of_value(text: str, names: Mapping[str, str] | None = None, column: str = "") -> str:
    """A value of an axis as it is printed: 150–300 ms; n4, n5. `names` are the names that the spec gives to values."""
    is_given = names is not None and text in names.values()
    # The values of several columns, a statistic and an origin are joined by commas, as the names of the columns are.
    parts, columns = [text] if is_collection(text) else text.split(", "), ("" if is_given else column).split(", ")
    text = ", ".join(of_part(part, columns[min(place, len(columns) - 1)]) for place, part in enumerate(parts))
    text = RANGE_DOTS.sub(r"\1–", text)
    return text.replace("${", r"\${") if is_given else literal(text)


def in_series(text: str, series: Series | None) -> str:
    return of_value(text, series.names, series.column) if series else of_value(text)
