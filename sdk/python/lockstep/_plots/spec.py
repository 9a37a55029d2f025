"""A plot spec: a small JSON file that says what to draw. docs/reference/plots.md has every key.

Every error names the file and the key, and says what to do; unknown keys are refused.
"""

import dataclasses
import difflib
import json
import math
import re
import unicodedata
from typing import Any

from . import closed_forms, saved_table, statistics, units
from ..errors import BadSpec
from .formula import Formula

SIZES = ("column", "page", "third", "quarter")


@dataclasses.dataclass(frozen=True)
class Quantity:
    """A column as it is drawn: (column - subtract) / divide, or 1 where that is above `above`, else 0."""

    column: str
    subtract: float = 0.0
    divide: float = 1.0
    above: float | None = None
    label: str | None = None   # None: labels.complete() finds one
    unit: str | None = None
    log: bool = False
    low: float | None = None   # ends of the axis
    high: float | None = None
    broke: tuple[str, ...] | None = None  # 1 where a run broke one of these rules; (): any
    names: dict[str, str] = dataclasses.field(default_factory=dict)  # of the places along x
    formula: Formula | None = None  # of other columns; `column` is then its text
    bounds: tuple[float, float] | None = None  # of a share, as it is drawn; labels.complete() finds them

    def inputs(self) -> list[str]:
        return self.formula.names if self.formula else [self.column]

    def is_yes_or_no(self) -> bool:
        return self.above is not None or self.broke is not None

    def axis_label(self):
        return f"{self.label} ({self.unit})" if self.unit else self.label


@dataclasses.dataclass(frozen=True)
class Series:
    """One line or box for each value of a column, named as `names` says."""

    column: str
    names: dict
    label: str | None = None
    parts: tuple[str, ...] = ()  # if `column` is made of several

    def inputs(self) -> list[str]:
        return list(self.parts or [self.column])

    def name(self, value):
        return self.names.get(str(value), str(value))


@dataclasses.dataclass(frozen=True)
class Spec:
    file: str   # "" of a figure that was chosen
    kind: str
    title: str
    fields: dict  # the other keys, read; those that were left out have their defaults

    def __getitem__(self, key):
        return self.fields[key]

    def changed(self, **fields: Any) -> "Spec":
        return dataclasses.replace(self, fields=self.fields | fields)

    def axes(self) -> list[str]:
        """The columns by which it tells rows apart."""
        return [column for key in ("x", "load", "by", "panels", "rows", "columns") if self.fields.get(key)
                for column in self[key].inputs()]


class Reader:
    """One JSON object whose keys are taken one by one; what is left at the end is unknown."""

    def __init__(self, file, value, path=""):
        self.file, self.path = file, path
        if not isinstance(value, dict):
            raise BadSpec(f"{file}: {path or 'the file'}: expected an object, as in {{\"key\": …}}")
        self.left, self.known = dict(value), []

    def fail(self, key, what):
        where = f"{self.path}.{key}" if self.path and key else self.path or key
        raise BadSpec(f"{self.file}: {where}: {what}")

    def take(self, key, default=None, required=False):
        self.known.append(key)
        if key not in self.left or required and self.left[key] is None:
            if required:
                self.fail(key, "is missing; add it")
            return default
        return self.left.pop(key)

    def text(self, key, default="", required=False, among=None):
        value = self.take(key, default, required)
        if value is None and default is None:
            return None
        if not isinstance(value, str):
            self.fail(key, f"expected a string, not {json.dumps(value)}")
        if among is not None and value not in among:
            if value.strip().lower() in among:
                return value.strip().lower()
            self.fail(key, f"no '{value}' here{meant(value, among)}; one of {', '.join(among)}")
        return value

    def number(self, key, default=None):
        value = self.take(key, default)
        if isinstance(value, str) and units.NUMBER.fullmatch(value.strip()):
            return float(value)
        if value is not default and not is_number(value):
            self.fail(key, f"expected a number, not {json.dumps(value)}")
        return value

    def boolean(self, key, default=False):
        value = self.take(key, default)
        if value is not default and not isinstance(value, bool):
            self.fail(key, f"expected true or false, not {json.dumps(value)}")
        return value

    def object(self, key):
        value = self.take(key, {})
        if not isinstance(value, dict):
            self.fail(key, "expected an object, as in {\"key\": …}")
        # The keys name values of a table, which has its accents in this form.
        return {unicodedata.normalize("NFC", name) if isinstance(name, str) else name: own
                for name, own in value.items()}

    def list(self, key, default=()):
        value = self.take(key, list(default))
        if not isinstance(value, list):
            self.fail(key, "expected a list, as in […]")
        return value

    def below(self, key, value):
        return Reader(self.file, value, f"{self.path}.{key}" if self.path else key)

    def finish(self):
        for key in self.left:
            self.fail(key, f"unknown key{meant(key, self.known)}; known here: {', '.join(self.known)}")


def is_number(value):
    """JSON's own numbers; Python reads NaN and Infinity as well, and takes true for 1."""
    return isinstance(value, (int, float)) and not isinstance(value, bool) and math.isfinite(value)


def meant(word, known):
    close = difflib.get_close_matches(word, known, 1)
    return f"; did you mean '{close[0]}'?" if close else ""


def of_column(reader, key, value):
    """The reader of what is said of a column: an object, or its name alone."""
    if isinstance(value, str):
        value = {"column": value}
    if not isinstance(value, dict):
        reader.fail(key, "expected the name of a column, or an object with \"column\"")
    return reader.below(key, value)


def broken_rules(reader: Reader) -> tuple[str, ...] | None:
    value = reader.take("broke", True if reader.left.get("column") == "broke" else None)
    if value is None or value is True:
        return () if value else None
    rules = value if isinstance(value, list) else [value]
    if not rules or not all(isinstance(rule, str) for rule in rules):
        reader.fail("broke", 'expected true, a rule, or a list of rules, as in "election safety"')
    return tuple(rules)


def names(reader: Reader) -> dict[str, str]:
    found = reader.object("names")
    for name, shown in found.items():
        if not isinstance(shown, str):
            reader.fail(f"names.{name}", "expected a string")
    return found


def formula(reader: Reader) -> Formula | None:
    text = reader.text("formula", None)
    if text is None:
        return None
    between = reader.list("between", (0, 1))
    if not (len(between) == 2 and all(map(is_number, between)) and between[0] < between[1]):
        reader.fail("between", "expected two rising numbers, as in [0, 100]")
    try:
        return Formula(text, (between[0], between[1]))
    except ValueError as error:
        return reader.fail("formula", str(error))


def quantity(reader, key, required=True):
    value = reader.take(key, None, required)
    if value is None:
        return None
    inner = of_column(reader, key, value)
    broke, computed = broken_rules(inner), formula(inner)
    column = computed.text if computed else inner.text("column", "broke", required=broke is None)
    found = Quantity(
        column=column, subtract=inner.number("subtract", 0.0), divide=inner.number("divide", 1.0),
        above=inner.number("above"), label=inner.text("label", None), unit=inner.text("unit", None),
        log=inner.boolean("log"), low=inner.number("from"), high=inner.number("to"), broke=broke,
        names=names(inner) if key == "x" else {}, formula=computed)
    inner.finish()
    if broke is not None and (column, found.above, found.subtract, found.divide) != ("broke", None, 0, 1):
        inner.fail("broke", "is 1 or 0 for each run; leave out column, above, subtract and divide")
    if found.names and (found.log or found.subtract or found.divide != 1):
        inner.fail("names", "are categories, not numbers; leave out log, subtract and divide")
    if found.divide == 0:
        inner.fail("divide", "is 0; give another number")
    if found.low is not None and found.high is not None and found.low >= found.high:
        inner.fail("to", f"is not above from, {found.low:g}; make it larger")
    if found.log and found.low is not None and found.low <= 0:
        inner.fail("from", "a log axis must start above 0; make it larger")
    return found


def series(reader, key, required=False):
    value = reader.take(key, None, required)
    if value is None:
        return None
    inner = of_column(reader, key, {"column": value} if isinstance(value, list) else value)
    parts = inner.left.get("column")
    if several := isinstance(parts, list) and len(parts) > 0 and all(isinstance(part, str) for part in parts):
        inner.left["column"] = ", ".join(parts)
    found = Series(inner.text("column", required=True), names(inner), inner.text("label", None),
                   tuple(parts) if several and len(parts) > 1 else ())
    inner.finish()
    return found


def is_quantile_pair(pair: Any) -> bool:
    return isinstance(pair, list) and len(pair) == 2 and all(is_number(q) and 0 <= q <= 1 for q in pair) and \
        pair[0] < pair[1]


def bands(reader):
    found = []
    for i, pair in enumerate(reader.list("bands", [[0.05, 0.95], [0.25, 0.75]])):
        if not is_quantile_pair(pair):
            reader.fail(f"bands[{i}]", "expected two quantiles, as in [0.05, 0.95]")
        found.append(tuple(pair))
    return sorted(found, key=lambda pair: pair[0] - pair[1])  # the widest first


def values(reader, key):
    """{box: [value, …]}"""
    found = reader.object(key)
    for name, own in found.items():
        if not (isinstance(own, list) and own and all(is_number(v) for v in own)):
            reader.fail(f"{key}.{name}", "expected numbers, as in [287]")
    return found


def points(reader, key, named=False):
    """{series: [[x, y], …]}; with `named`, an x may be a name."""
    found = reader.object(key)
    for name, pairs in found.items():
        if not (isinstance(pairs, list) and pairs and all(
                isinstance(p, list) and len(p) == 2 and is_number(p[1]) and
                (is_number(p[0]) or named and isinstance(p[0], str)) for p in pairs)):
            reader.fail(f"{key}.{name}", "expected pairs of numbers, as in [[409.5, 0.5]]")
    return found


def curves(reader):
    found = []
    for i, item in enumerate(reader.list("curves")):
        inner = reader.below(f"curves[{i}]", {"formula": item} if isinstance(item, str) else item)
        own = formula(inner)
        form = own.text if own else inner.text("form", required=True)
        known = (own, units.of_identifier(form).replace("*", "·").replace("··", "^")) if own else \
            closed_forms.curve(form)
        if known is None:
            inner.fail("form", f"no closed form is called '{form}'; one of "
                       f"{', '.join(closed_forms.CURVES)}, split_vote NODES AVAILABLE; or give a \"formula\"")
        found.append((form, known[0], inner.text("label", known[1])))
        inner.finish()
    return found


def grouped_keys(reader: Reader, *bars: str, by_required: bool = False) -> dict[str, Any]:
    return {**histogram_keys(reader, by_required),
            "bars": reader.text("bars", "interval", among=("interval", "none", *bars))}


def histogram_keys(reader: Reader, by_required: bool = False) -> dict[str, Any]:
    return {"value": quantity(reader, "value"), "by": series(reader, "by", by_required),
            "panels": series(reader, "panels")}


def ecdf_keys(reader):
    return {**grouped_keys(reader), "published": points(reader, "published"), "tail": reader.boolean("tail"),
            "published_label": reader.text("published_label", "published")}


def bands_keys(reader):
    return {"x": quantity(reader, "x"), **grouped_keys(reader), "bands": bands(reader)}


def box_keys(reader):
    return {**grouped_keys(reader, by_required=True),
            "style": reader.text("style", "box", among=("box", "violin")),
            "published": values(reader, "published"), "published_label": reader.text("published_label", "published")}


def window_keys(reader: Reader) -> dict[str, Any]:
    window = reader.number("window")
    if window is not None and window <= 0:
        reader.fail("window", "is not above 0; give seconds, as in 0.5")
    return {"window": window, "log": reader.boolean("log")}


def over_time_keys(reader):
    return {**window_keys(reader), "clients": reader.boolean("clients", None)}


def roles_keys(reader):
    """{what: seconds after the first crash}"""
    found = reader.object("published")
    for name, at in found.items():
        if not (is_number(at) and at >= 0):
            reader.fail(f"published.{name}", "expected seconds after the first crash, as in 5")
    return {"published": found}


def statistic_of(reader: Reader, *more: str) -> str:
    given = reader.left.get("statistic")
    if isinstance(given, str) and statistics.quantile_in(given) is not None:
        return str(reader.take("statistic"))
    found = reader.text("statistic", "mean", among=("mean", "median", "max", "min", *more, "p90", "p99", "p99.9"))
    return str(found)


def heat_keys(reader):
    return {"rows": series(reader, "rows"), "columns": series(reader, "columns"),
            "value": quantity(reader, "value", required=False),
            "statistic": statistic_of(reader, "sum", "count"),
            "numbers": reader.boolean("numbers", True), "log": reader.boolean("log")}


def lines_keys(reader):
    given = reader.take("statistic", "mean")
    wanted = list(dict.fromkeys(statistic_of(Reader(reader.file, {"statistic": one}, reader.path))
                                for one in (given if isinstance(given, list) and given else [given])))
    if wanted in (["max"], ["min"]) and reader.left.setdefault("bars", "none") == "interval":
        reader.fail("bars", f"a {wanted[0]} has no interval; leave it out, or draw the mean or the median")
    spread = {}
    if isinstance(reader.left.get("bars"), list):
        if not is_quantile_pair(reader.left["bars"]):
            reader.fail("bars", "expected two quantiles, as in [0.01, 0.99]")
        spread = {"bars": tuple(reader.left.pop("bars"))}
    return {"x": quantity(reader, "x"), **grouped_keys(reader, "standard_error", "quartiles"), **spread,
            "curves": curves(reader), "statistic": wanted, "published": points(reader, "published", named=True),
            "published_label": reader.text("published_label", "published")}


def saturation_keys(reader: Reader) -> dict[str, Any]:
    reader.left.setdefault("throughput", {"column": "window_throughput_per_s", "label": "throughput",
                                          "unit": "operations per s", "from": 0})
    reader.left.setdefault("value", {"column": "window_latency_p50_ms", "label": "median latency", "log": True})
    return {"load": quantity(reader, "load", required=False), "throughput": quantity(reader, "throughput"),
            "value": quantity(reader, "value"), "by": series(reader, "by"), "panels": series(reader, "panels")}


def growth_keys(reader: Reader) -> dict[str, Any]:
    return {"log": reader.boolean("log", True)}


KEYS = {"ecdf": ecdf_keys, "bands": bands_keys, "box": box_keys, "over_time": over_time_keys,
        "roles": roles_keys, "heat": heat_keys, "lines": lines_keys, "messages": window_keys,
        "saturation": saturation_keys, "bar": lines_keys, "histogram": histogram_keys, "growth": growth_keys}


def data_of(reader: Reader) -> list[tuple[str, str]]:
    """[(name, path)]; those of a list have no names."""
    data = reader.take("data", [])
    if not isinstance(data, (list, dict)):
        reader.fail("data", 'expected a list of paths, or paths by name, as in {"before": "a", "after": "b"}')
    named = isinstance(data, dict)
    for key, path in data.items() if named else enumerate(data):
        if not isinstance(path, str):
            reader.fail(f"data.{key}" if named else f"data[{key}]", "expected a path relative to the spec")
    return list(data.items()) if named else [("", path) for path in data]


def read(file, value):
    reader = Reader(file, value)
    kind = reader.text("kind", required=True, among=tuple(KEYS))
    title, data = reader.text("title"), data_of(reader)
    where = reader.object("where")
    fields = {"data": data, "where": where, "size": reader.text("size", "column", among=SIZES),
              "note": reader.text("note"), "caption": reader.boolean("caption", True), **KEYS[kind](reader)}
    reader.finish()
    return Spec(file, kind, title, fields)


# Texts are kept, comments become blanks, so that lines and columns stay what they are.
COMMENT = re.compile(r'("(?:\\.|[^"\\])*")|//[^\n]*|/\*.*?\*/', re.DOTALL)


def blank(match):
    return match[1] or re.sub(r"[^\n]", " ", match[0])


def parse_json(path):
    """JSON with comments, as scenarios are."""
    text = saved_table.to_text(path, saved_table.contents(path))
    try:
        return json.loads(COMMENT.sub(blank, text))
    except json.JSONDecodeError as error:
        raise BadSpec(f"{path}:{error.lineno}:{error.colno}: not JSON: {error.msg.lower()}") from None
    except RecursionError:
        raise BadSpec(f"{path}: nested too deep; a plot spec is a small file") from None
