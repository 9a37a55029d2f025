"""Units: of columns, from the ends of their names, and of values such as "10 ms"."""

import math
import re

SUFFIXES = (("_per_s", "per s"), ("_ms", "ms"), ("_us", "µs"), ("_ns", "ns"), ("_s", "s"),
            ("_bytes", "bytes"))
# In milliseconds, as the figures of runs are.
DURATIONS = {"ns": 1e-6, "us": 1e-3, "\u00b5s": 1e-3, "\u03bcs": 1e-3, "ms": 1.0, "s": 1e3, "min": 6e4, "h": 3.6e6}
SCALES = DURATIONS | {"%": 0.01, "/s": 1.0, "/min": 1 / 60}
PLAIN = r"[+-]?(?:\d+\.?\d*|\.\d+)"
NUMBER = re.compile(rf"{PLAIN}(?:[eE][+-]?\d+)?", re.ASCII)
QUANTITY = re.compile(rf"(?:constant )?({PLAIN}) *(\S+)", re.ASCII)
RATIO = re.compile(rf"({PLAIN}) */({PLAIN})", re.ASCII)
# Words that other programs write where there is no value.
NOTHING = {"", "nan", "na", "n/a", "#n/a", "null"}


def of_identifier(name: str) -> str:
    """With spaces for the underscores between words."""
    return re.sub(r"(?<=[^_])_(?=[^_])", " ", name)


def of_column(name):
    """(label, unit) of a column such as latency_p99_ms."""
    suffix, unit = next((pair for pair in SUFFIXES if name.endswith(pair[0])), ("", ""))
    label = name.removesuffix(suffix)
    if " " in label:  # a person has written it for people
        return label, unit
    return of_identifier(label if unit else re.sub(r"\.(?=\D)", " ", label)), unit


def in_words(label: str) -> str:
    """Also without the indices and dots of a key."""
    label = re.sub(r"([^\W\d]\w*?)s?\[(\d+)\]", lambda item: f"{ordinal(int(item[2]) + 1)} {item[1]}", label)
    return re.sub(r"\bp99(9+)\b", r"p99.\1", re.sub(r"\.(?=\D)", " ", label))


def ordinal(place: int) -> str:
    return f"{place}{'th' if 10 < place % 100 < 14 else {1: 'st', 2: 'nd', 3: 'rd'}.get(place % 10, 'th')}"


def number(text, decimal_comma=False):
    """A number, a duration in ms, a ratio or a rate; NaN where the text says that there is none, None where it is
    something else. sim/base/stats/quantity.cpp reads the same."""
    if not isinstance(text, str):
        return float(text) if isinstance(text, (int, float)) and not isinstance(text, bool) else None
    text = text.strip()
    if text.lower() in NOTHING:
        return math.nan
    if decimal_comma and text.count(",") == 1 and "." not in text:
        text = text.replace(",", ".")
    if NUMBER.fullmatch(text):
        value = float(text)
        return value if math.isfinite(value) else None
    if match := RATIO.fullmatch(text):
        return float(match[1]) / float(match[2]) if float(match[2]) > 0 else None
    match = QUANTITY.fullmatch(text)
    scale = SCALES.get(match[2]) if match else None
    return None if scale is None else float(match[1]) * scale


def has_odd_marks(text):
    """Whether a text is a number but for its commas, which may mean two things, as in 1,234."""
    return bool(re.fullmatch(r"[+-]?\d[\d. ]*(,\d{3})*,[\d. ]*\d", text.strip(), re.ASCII))
