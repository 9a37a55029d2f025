"""Tables and specs as people and spreadsheets save them give the figure that they give as we write them; what is not
certain is refused with its line. `lockstep stats` reads the same tables to the same numbers."""

import codecs
import csv
import io
import json

from plots import saved_table
from plots.results import TableFile

from plotting import call, rows_of

PLAIN = 'who,took_ms,note\n"n1, n2",10.5,x\nn3,1.125,"said ""yes"""\nn3,,\nn4,2000,y\n'
TOOK = [1.125, 10.5, 2000]
SPEC = {"kind": "ecdf", "value": "took_ms"}


def again(separator=",", quoting=csv.QUOTE_MINIMAL, decimal="."):
    rows = [[field.replace(".", decimal) if i == 1 else field for i, field in enumerate(row)]
            for row in csv.reader(io.StringIO(PLAIN))]
    out = io.StringIO()
    csv.writer(out, delimiter=separator, quoting=quoting, lineterminator="\n").writerows(rows)
    return out.getvalue()


FORMS = {
    "as we write it": PLAIN.encode(),
    "with a mark": codecs.BOM_UTF8 + PLAIN.encode(),
    "UTF-16 with tabs, as Unicode text of a spreadsheet": again("\t").replace("\n", "\r\n").encode("utf-16"),
    "UTF-16 without a mark": PLAIN.encode("utf-16-le"),
    "semicolons and decimal commas": again(";", decimal=",").encode(),
    "every field in quotes": again(quoting=csv.QUOTE_ALL).encode(),
    "carriage returns": PLAIN.replace("\n", "\r").encode(),
    "blank lines": PLAIN.replace("\n", "\n\n").encode() + b"  \n,,\n\n",
    "a line that names the separator": b"sep=;\n" + again(";").encode(),
    "remarks above": b"# of Monday\n" + PLAIN.encode(),
    "line ends in quotes": PLAIN.replace(",x", ',"x\n\ny"').encode(),
    "words for nothing": PLAIN.replace("n3,,", "n3,NaN,").encode(),
    "a unit in each cell": PLAIN.replace("2000", "2 s").encode(),
    "a column without a name": PLAIN.replace("\n", ",\n").encode(),
}
REFUSED = {
    "1.234 beside decimal commas": ("share;took_ms\n0,5;560\n1;1.200\n", "line 3", "'1.200' is ambiguous"),
    "1,234": ("who,took_ms\na,1\n\nb,\"1,234\"\n", "line 4", "'1,234' is not a number; use a decimal point"),
    "a line that is torn": ("who,took_ms\na,1\nb\n", "line 3", "1 fields, expected 2"),
    "a quote that is never closed": ("who,took_ms\na,1\n\"b,2\n", "line 3", "a quote is opened"),
    "infinite": ("who,took_ms\na,1\nb,inf\n", "line 3", "'inf' is not a number"),
}


def check_formulas(checks, scratch, program):
    """The simulator and the plotter escape the same texts, and read back what the other has written."""
    cells = {text: "'" + text for text in ("=1+1", "+A1", "-2+3", "@SUM(1,2)", '="x"', "-", "-1e", "'=x", "'-5")}
    cells |= {text: text for text in ("-5", "+.5", "-1.5e-07", "a=b", "'tis")}
    scenario, spec = scratch / "formulas.json", scratch / "spec.json"
    scenario.write_text(json.dumps({"format": 1, "title": "t", "protocol": "raft", "nodes": 1, "duration": "1 s",
                                    "sweep": {"title": list(cells)}}))
    swept = program.run("sweep", scenario, "--out", scratch / "swept")
    checks.equal(swept.code, 0, "a sweep over texts", swept)
    runs = scratch / "swept/raft-formulas/runs.csv"
    spec.write_text(json.dumps({"kind": "ecdf", "value": "seed", "by": "title"}))
    checks.equal(call(spec, runs, "--out", scratch / "out").code, 0, "a plot of it")
    (scratch / "stats.csv").write_text(program.run("stats", runs, "--by", "title", "--column", "seed", "--csv").out)
    for table in runs, runs.with_name("points.csv"), scratch / "stats.csv", scratch / "out/spec.csv":
        column = "series" if table.name == "spec.csv" else "title"
        checks.equal({row[column] for row in rows_of(table)}, set(cells.values()), f"{table.name} has no formula")
        checks.equal(set(TableFile(table).columns([column])[column]), set(cells), f"{table.name} is read back")


def check_tables(checks, scratch, program):
    spec, table = scratch / "spec.json", scratch / "table.csv"
    spec.write_text(json.dumps(SPEC))
    for what, data in FORMS.items():
        table.write_bytes(data)
        answer = call(spec, table, "--out", scratch / "out")
        drawn = [float(row["x"]) for row in rows_of(scratch / "out/spec.csv")] if answer.code == 0 else answer
        checks.equal(drawn, TOOK, f"plot: {what}")
        told = program.run("stats", table, "--column", "took_ms", "--json")
        rows = [(row["n"], row["min"], row["p50"], row["max"]) for row in told.json().get("rows", [])]
        checks.equal(rows, [(3, *TOOK)], f"stats: {what}", told)


def check_refused(checks, scratch, program):
    spec, table = scratch / "spec.json", scratch / "table.csv"
    spec.write_text(json.dumps(SPEC))
    for what, (text, *says) in REFUSED.items():
        table.write_text(text)
        for who, answer in (("plot", call(spec, table, "--out", scratch / "out")),
                            ("stats", program.run("stats", table, "--column", "took_ms"))):
            checks.that(answer.code == 65 and all(words in answer.err for words in says), f"{who}: {what}", answer)


def check_specs(checks, scratch, program):
    (scratch / "table.csv").write_text(PLAIN)
    text = json.dumps(SPEC | {"title": "µs", "data": ["table.csv"]}, ensure_ascii=False, indent=1)
    for what, data in {"a mark": codecs.BOM_UTF8 + text.encode(), "UTF-16": text.encode("utf-16"),
                       "carriage returns": text.replace("\n", "\r\n").encode(),
                       "another case": text.replace("ecdf", " ECDF").encode()}.items():
        (scratch / "spec.json").write_bytes(data)
        checks.equal(call(scratch / "spec.json", "--out", scratch / "out").code, 0, f"a spec with {what}")


def check_straight(checks, scratch, program):
    """Tables as programs write them are not read twice."""
    for name, text in (("plain", PLAIN), ("short", "a,b\n1,2\n"), ("without an end", "a,b\n1,2")):
        (scratch / "t.csv").write_text(text)
        checks.equal(type(saved_table.read(scratch / "t.csv").text), io.BytesIO, f"{name}: straight to pandas")


CHECKS = (check_formulas, check_tables, check_refused, check_specs, check_straight)
