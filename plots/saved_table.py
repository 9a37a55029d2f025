"""Tables of text as people and spreadsheets save them: separated by commas, semicolons or tabs, in UTF-8 or UTF-16,
with line ends in quotes, blank lines, and lines of remarks above the header. sim/stats/table.cpp reads the same.

What is not certain is refused with its line. Tables as programs write them go to pandas as they are.
"""

import codecs
import csv
import dataclasses
import io
import re

from .csv_cell import unescaped
from .errors import BadSpec, NoInput, why

SEPARATORS = (",", ";", "\t")
# What may be a cell that csv_cell.escaped() has changed.
ESCAPED = re.compile(rb"'[ \t\r\n]*[=+\-@]")
# A line of blanks, quotes and separators alone.
BARE = re.compile(rb'\n[ \t",]+\r?(?:\n|\Z)')


@dataclasses.dataclass
class Saved:
    header: list
    text: io.IOBase  # for pandas: commas, a header, no blank lines
    decimal_comma: bool = False


def contents(path):
    try:
        with open(path, "rb") as file:
            return file.read()
    except OSError as error:
        raise NoInput(f"{path}: cannot be read: {why(error)}") from None


def read(path):
    data = contents(path)
    header = plain_header(data)
    if header and is_even(data, len(header)):
        return Saved(header, io.BytesIO(data))
    rows, separator = rows_of(path, to_text(path, data))
    first = next(rows, None)
    if first is None:
        raise NoInput(f"{path}: is empty; run the sweep again")
    whole = io.StringIO()
    writer = csv.writer(whole, lineterminator="\n")
    writer.writerow(first[1])
    writer.writerows(fields for _, fields in rows)
    whole.seek(0)
    return Saved(first[1], whole, separator == ";")


def line_of(path, column, value):
    """The line of the first row with this value."""
    rows, _ = rows_of(path, to_text(path, contents(path)))
    place = next(rows)[1].index(column)
    return next((line for line, fields in rows if fields[place] == value), 0)


def plain_header(data):
    """The names of the columns where the table begins as ours do; None elsewhere."""
    line = data[:data.find(b"\n") + 1]
    if not line or re.search(rb'[^\x20-\x7e\r\n]|;|" | "|^ | ,|, |^#.?[^,]|^sep=', line):
        return None
    header = next(csv.reader([line.decode()]))
    return header if len(header) > 1 or '"' not in line.decode() else None


def is_even(data, columns):
    """Whether each line has as many fields, and nothing in it that pandas reads otherwise than we do."""
    if BARE.match(b"\n" + data[:data.find(b"\n") + 1]):
        return False
    if not is_utf8(data) or b"\0" in data or data.count(b"\r") != data.count(b"\r\n") or BARE.search(data) or b', "' in data:
        return False
    if ESCAPED.search(data):
        return False
    if b'"' not in data:
        lines = data.count(b"\n") + (not data.endswith(b"\n"))
        return data.count(b",") == lines * (columns - 1) and b"\n\n" not in data and b"\n\r\n" not in data
    try:
        return all(len(row) == columns for row in csv.reader(io.TextIOWrapper(io.BytesIO(data), "utf-8", newline=""),
                                                             strict=True))
    except csv.Error:
        return False


def is_utf8(data):
    try:
        return data.isascii() or bool(data.decode())
    except UnicodeDecodeError:
        return False


def to_text(path, data):
    """As core/text/saved_text.cpp: a mark says the encoding, or the zeros of a first letter in UTF-16 do."""
    if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        encoding = "utf-16"
    elif len(data) > 1 and (data[0] == 0) != (data[1] == 0):
        encoding = "utf-16-be" if data[0] == 0 else "utf-16-le"
    else:
        encoding = "utf-8-sig"
    try:
        text = data.decode(encoding)
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise BadSpec(f"{path}: line {line}: is not UTF-8; save the file as UTF-8") from None
    if "\0" in text:
        raise BadSpec(f"{path}: is not a text table; save it as CSV")
    return text.replace("\r\n", "\n").replace("\r", "\n")


def rows_of(path, text):
    """(rows as (line, fields), the separator); the header is the first row."""
    at = line = 0
    separator, remarks = None, True
    lines = text.split("\n", 100)
    for line, first in enumerate(lines[:100], 1):
        if first.strip(" \t") and not re.match(r"#[^,;\t\"]", first):
            remarks = False
            break
        at += len(first) + 1
    if remarks:
        return iter(()), ","
    if hint := re.fullmatch(r"sep=(.)", lines[line - 1], re.IGNORECASE):
        separator, at, line = hint[1], at + 6, line + 1
    else:
        counts = [len(next(split(path, text, at, line, one))[1]) for one in SEPARATORS]
        separator = SEPARATORS[counts.index(max(counts))]
    return whole_rows(path, split(path, text, at, line, separator)), separator


def split(path, text, at, line, separator):
    """(line, fields) of each line with something in it. A quote opens a quoted part only where a field begins."""
    end = re.escape(separator)
    field = re.compile(rf' *(?:"((?:[^"]|"")*)"([^{end}\n]*)|([^{end}\n]*))({end}|\n|\Z)')
    while at < len(text):
        fields, begun = [], line
        while True:
            match = field.match(text, at)
            if (match[3] or "").startswith('"'):
                raise BadSpec(f"{path}: line {line}: a quote is opened and never closed; close it, or run it again")
            at = match.end()
            line += match[0].count("\n")
            fields.append((match[3] if match[1] is None else match[1].replace('""', '"') + match[2]).strip())
            if match[4] != separator:
                break
        if any(fields):
            yield begun, [unescaped(field) for field in fields]


def whole_rows(path, rows):
    """Each as long as the header; empty fields behind its last one are dropped."""
    header = next(rows, None)
    if header is None:
        return
    yield header
    expected = len(header[1])
    for line, fields in rows:
        while len(fields) > expected and not fields[-1]:
            fields.pop()
        if len(fields) != expected:
            raise BadSpec(f"{path}: line {line}: {len(fields)} fields, expected {expected}; fix the line, or run it "
                          "again")
        yield line, fields
