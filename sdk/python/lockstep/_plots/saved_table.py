"""Tables of text as people and spreadsheets save them: separated by commas, semicolons or tabs, in UTF-8 or UTF-16,
with line ends in quotes, blank lines, remarks, titles, units and totals. sim/base/stats/table.cpp reads the same.

What is not certain is refused with its line. Tables as programs write them go to pandas as they are.
"""

import codecs
import contextlib
import csv
import dataclasses
import io
import itertools
import re
import sys

from .csv_cell import unescaped
from . import table_layout
from ..errors import BadSpec, NoInput, why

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
    ambiguous: dict = dataclasses.field(default_factory=dict)  # see thousands_points()


def contents(path):
    try:
        with open(path, "rb") as file:
            return file.read()
    except OSError as error:
        raise NoInput(f"{path}: cannot be read: {why(error)}") from None


def read(path):
    data = contents(path)
    header = plain_header(data)
    if header and is_even(data, len(header)) and has_only_data(data, header):
        return Saved(header, io.BytesIO(data))
    rows, separator, notes = rows_of(path, to_text(path, data))
    first = next(rows, None)
    if first is None:
        raise NoInput(f"{path}: is empty; run the sweep again")
    rows, whole = list(rows), io.StringIO()
    writer = csv.writer(whole, lineterminator="\n")
    writer.writerow(first[1])
    writer.writerows(fields for _, fields in rows)
    whole.seek(0)
    for line, note in notes:
        print(f"{path}: line {line}: {note}", file=sys.stderr)
    return Saved(first[1], whole, separator == ";", thousands_points(first[1], rows) if separator == ";" else {})


def thousands_points(header, rows):
    """In a table with decimal commas: by column, (line, text) of the first cell like 1.234."""
    if not any("," in cell and table_layout.is_number(cell) for _, cells in rows for cell in cells):
        return {}
    return {name: (line, cell) for line, cells in reversed(rows) for name, cell in zip(header, cells)
            if re.fullmatch(r"-?[1-9]\d{0,2}\.\d{3}", cell)}


def line_of(path, column, value):
    """The line of the first row with this value."""
    rows, _, _ = rows_of(path, to_text(path, contents(path)))
    header = next(rows)[1]
    place = header.index(table_layout.find_column(header, column))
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


def has_only_data(data, header):
    """Whether an even table needs nothing skipped or renamed."""
    lines = itertools.islice(io.BytesIO(data), 1, 2)
    first = next(csv.reader(line.decode() for line in lines), [])
    return (header[-1] != "" and header == table_layout.restored_names(header)
            and not (len(header) == 1 and re.search(rb"[;\t]", data))
            and not all(table_layout.is_unit(cell.strip()) for cell in first)
            and not table_layout.MAY_HAVE_SUMMARIES.search(data))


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
    """(rows as (line, fields), the separator, notes as (line, text)); the header is the first row."""
    at = line = 0
    separators, remarks = SEPARATORS, True
    lines = text.split("\n", 100)
    for line, first in enumerate(lines[:100], 1):
        if first.strip(" \t") and not re.match(r"#[^,;\t\"]", first):
            remarks = False
            break
        at += len(first) + 1
    if remarks:
        return iter(()), ",", []
    if hint := re.fullmatch(r"sep=(.)", lines[line - 1], re.IGNORECASE):
        separators, at, line = (hint[1],), at + 6, line + 1
    separator, titles, columns = ",", 0, 0
    for candidate in separators:
        top = []
        # With the wrong separator a quote may seem unclosed. With the right one, the error is raised again below.
        with contextlib.suppress(BadSpec):
            top.extend(itertools.islice(split(path, text, at, line, candidate), table_layout.TOP_ROWS))
        above = table_layout.count_titles(top)
        if top and len(top[above][1]) > columns:
            separator, titles, columns = candidate, above, len(top[above][1])
    rows, notes = measurements(list(split(path, text, at, line, separator)), titles)
    return whole_rows(path, iter(rows)), separator, notes


def measurements(rows, titles):
    """(the header and the rows of data, notes on the other rows)."""
    if not rows:
        return [], []
    notes = [(line, "skipped a title above the header") for line, _ in rows[:titles]]
    (header_line, header), *body = rows[titles:]
    if table_layout.starts_with_units(body[:table_layout.TOP_ROWS]):
        notes.append((body.pop(0)[0], "skipped a row of units"))
    summaries, doubtful = table_layout.find_summaries(body)
    notes += [(line, "several rows are labelled as totals and are counted as data; delete them if they are sums")
              for line in doubtful[:1]]
    notes += [(line, "skipped a summary row") for line in summaries]
    skipped = set(summaries)
    return [(header_line, table_layout.restored_names(header)), *(row for row in body if row[0] not in skipped)], notes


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
