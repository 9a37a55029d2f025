#!/usr/bin/env python3
"""table_layout_test.py PROGRAM: `stats` and the plotter skip the same spreadsheet rows, and print the same notes."""

import contextlib
import importlib.util
import io
import pathlib
import re
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / folder) for folder in ("tests/cli", ".")]

from support import Checks, program_from_arguments  # noqa: E402

if not all(map(importlib.util.find_spec, ("numpy", "pandas", "scipy"))):
    print(f"skipped: it needs numpy, pandas and scipy for {sys.executable}; ./lockstep test tables installs them")
    sys.exit(77)

from plots import tables, units  # noqa: E402

HEAD, BODY = "who,took_ms,n\n", "a,1,1\nb,2,1\nc,6,1\n"
SWEEP = ("run,point,nodes,seed,verdict,broke,digest,took_ms\n",
         "0,0,3,1,pass,,ab,1\n1,0,3,2,pass,,cd,2\n2,1,5,1,violated,x,ef,6\n")
# Each table has the measurements 1, 2 and 6; the lines that get a note.
TABLES = (
    (HEAD + BODY, []),
    (HEAD + BODY + "Total,9,3\n", [5]),
    (HEAD + BODY + '\n"TOTAL:",9\n', [6]),
    (HEAD + "Total,9,3\n" + BODY, [2]),
    (HEAD + BODY + "Average,3,1\nMax,6,1\n", [5, 6]),
    (HEAD + "a,1,1\na,2,1\na Total,3,2\nc,6,1\nc Total,6,1\nGrand Total,9,3\n", [4, 6, 7]),
    (HEAD + "a,1,1\nSubtotal,1,1\nb,2,1\nc,6,1\nSubtotal,8,2\n", [3, 6]),
    ("id,who,took_ms\n1,a,1\n2,b,2\n3,c,6\n,Total,9\n", [5]),
    ("Timings\n" + HEAD + BODY, [1]),
    ("Timings,,\n" + HEAD + BODY, [1]),
    ("Timings,,\nYear,2026,\n,,\n" + HEAD + BODY, [1, 2]),
    ("Timings, by node\n" + (HEAD + BODY).replace(",", ";"), [1]),
    ("Timings\n" + (HEAD + BODY).replace(",", "\t"), [1]),
    ("Timings\n\ntook_ms\nms\n1\n2\n6\n", [1, 4]),
    (HEAD + ",ms,-\n" + BODY, [2]),
    ("Timings;;\r\n;;\r\nWho;Took MS;N\r\n;[ms];ops/s\r\na;1,0;1\r\nb;2;1\r\nc;6;1\r\nTotal;9;3\r\n", [1, 4, 8]),
    (HEAD.upper() + BODY, []),
    # Data that only resembles such rows.
    ("who,took_ms,TOOK_MS\n" + BODY, []),
    (HEAD + "total,1,1\nparse,2,1\ntotal,6,1\n", [2]),
    (HEAD + "sum,1,1\nsort,2,1\nmax,6,1\n", []),
    (HEAD + "min,1,1\nmean,2,1\nmax,6,1\n", []),
    (HEAD + "a,1,1\nTotally,2,1\nbytes_total,6,1\n", []),
    (HEAD + "s,,\n" + BODY, []),
    (",took_ms,\nx,NaN,slow\na,1,fast\nb,2,\nc,6,\n", []),
)


def check_table(checks, program, file, text, lines):
    file.write_bytes(text.encode())
    told = program.run("stats", file, "--column", "took_ms", "--json")
    rows = [(row["n"], row["min"], row["p50"], row["max"]) for row in told.json().get("rows", [])]
    checks.equal(rows, [(3, 1, 2, 6)], f"stats of {text!r}", told)
    checks.equal([int(line) for line in re.findall(r": line (\d+): ", told.err)], lines, f"notes on {text!r}", told)
    with contextlib.redirect_stderr(io.StringIO()) as notes:
        table = tables.read([file], ["took_ms"])
    values = table.frame["took_ms"].map(lambda cell: units.number(cell, table.decimal_comma)).dropna()
    checks.equal((list(values), notes.getvalue()), ([1, 2, 6], told.err), f"the plotter's reading of {text!r}")


def check_sweep(checks, program, file):
    file.write_text("".join(SWEEP))
    clean = program.run("stats", file).out, tables.read([file], ["took_ms"]).frame.to_csv()
    checks.that("1 of 3 runs did not pass" in clean[0], "the clean table is read as a sweep", clean)
    file.write_text("Monday's sweep\n" + SWEEP[0].title().replace("_", " ") + SWEEP[1] + "Total,,,,,,,9\n")
    with contextlib.redirect_stderr(io.StringIO()):
        edited = program.run("stats", file).out, tables.read([file], ["took_ms"]).frame.to_csv()
    checks.equal(edited, clean, "an edited sweep keeps its axes and verdicts")


def check_accents(checks, program, file):
    file.write_text("Re\u0301gion,took_ms\nZ\u00fcrich,1\nZu\u0308rich,3\nZurich,7\n", encoding="utf-8")
    told = program.run("stats", file, "--by", "r\u00e9gion", "--json")
    checks.equal([row["n"] for row in told.json().get("rows", [])], [2, 1], "one group for both encodings", told)
    table = tables.read([file], ["r\u00e9gion"])
    checks.equal(list(table.frame["r\u00e9gion"].value_counts()), [2, 1], "and the same in the plotter")
    kept = tables.where(table, {"r\u00e9gion": "Zu\u0308rich"}, "spec")
    checks.equal(len(kept.frame), 2, "either encoding selects both")


def main():
    program, checks = program_from_arguments(__doc__), Checks()
    with tempfile.TemporaryDirectory(prefix="lockstep-") as folder:
        file = pathlib.Path(folder) / "table.csv"
        for text, lines in TABLES:
            check_table(checks, program, file, text, lines)
        check_sweep(checks, program, file)
        check_accents(checks, program, file)
        file.write_text("Ms,MS\n1,2\n")
        checks.equal(program.run("stats", file, "--column", "ms").code, 65, "an ambiguous name is refused")
    return checks.finish()


if __name__ == "__main__":
    sys.exit(main())
