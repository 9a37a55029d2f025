"""Labels are whole and in words, and a caption names the filter."""

import json
import pathlib
import re
import shutil
import warnings
from typing import Any

from plots import labels, output, results
from plots.saturate import curves_of

from looking import KINDS, data_of, figure_of, sweep, texts_of
from plotting import RUN, call

LONG = "a configuration (of which there are many) with a name that goes on and on and does not want to end"
WIDE = "W" * 44


def words_in(made: Any) -> list[str]:
    return [" ".join(text.get_text().split()) for text in texts_of(made)]


def expect_whole(checks: Any, keys: dict[str, Any], source: Any, *wanted: str) -> None:
    with warnings.catch_warnings(record=True) as warned:
        warnings.simplefilter("always", UserWarning)
        made, _ = figure_of(keys, source)
        made.draw_without_rendering()
    texts, what = texts_of(made), f"{keys['kind']} with {list(keys)}"
    checks.equal([str(one.message) for one in warned if one.category is UserWarning], [], f"{what}: no warning")
    shown = ["".join(text.get_text().split()) for text in texts]
    checks.equal([own for own in wanted if not any("".join(own.split()) in text for text in shown)], [],
                 f"{what}: every letter is there")
    boxes = [(text.get_text(), text.get_window_extent()) for text in texts]
    checks.equal([name for name, box in boxes if not all(made.bbox.padded(1).contains(*at) for at in box.corners())],
                 [], f"{what}: inside the image")
    checks.equal([(a, b) for i, (a, box) in enumerate(boxes) for b, other in boxes[:i]
                  if box.padded(-1).overlaps(other)], [], f"{what}: no text covers another")


def check_long_labels(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    names = [f"{LONG} {number}" for number in range(3)]
    (scratch / "t.csv").write_text("name,wide,n,v\n" + "".join(
        f"{name},{WIDE}{wide},{n},{n + wide}\n" for name in names for wide in (1, 2) for n in (1, 2)))
    name, value = {"column": "name", "label": LONG + " A"}, {"column": "v", "label": LONG + " B", "unit": "ms"}
    for keys in ({"kind": "lines", "x": name, "by": "wide"}, {"kind": "bar", "x": "wide", "by": name},
                 {"kind": "bands", "x": "n", "by": "wide", "panels": name, "size": "page"},
                 {"kind": "box", "by": name, "panels": "wide"}, {"kind": "ecdf", "by": name, "panels": "wide"},
                 {"kind": "histogram", "by": "wide", "panels": name},
                 {"kind": "saturation", "load": "n", "throughput": "n", "by": name, "panels": "wide"},
                 {"kind": "heat", "rows": name, "columns": "wide"}, {"kind": "heat", "rows": "wide", "columns": name}):
        expect_whole(checks, keys | {"value": value, "title": WIDE * 2, "note": WIDE * 2}, scratch / "t.csv",
                     *names, LONG + " A", LONG + " B (ms)", WIDE + "1", WIDE + "2", WIDE * 2)


def check_released_series_names(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    (scratch / "t.csv").write_text("faults[0].times,n,v\n1,3,5\n2,3,6\n")
    by = {"column": ["faults[0].times", "n"], "names": {"faults[0] times 1, n 3": "once"}}
    made, _ = figure_of({"kind": "ecdf", "value": "v", "by": by}, scratch / "t.csv")
    shown = " ".join(words_in(made))
    checks.that("once" in shown and "1st fault times 2, n 3" in shown, "a spec's names still match", shown)


def check_long_labels_of_runs(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    run = shutil.copytree(RUN, scratch / "run")
    manifest = json.loads((run / "manifest.json").read_text())
    (run / "manifest.json").write_text(json.dumps(manifest | {"regions": {"nodes": [LONG], "clients": [LONG]}}))
    expect_whole(checks, {"kind": "over_time", "clients": True, "title": WIDE}, run, LONG + " c1", WIDE)
    for kind in ("roles", "messages"):
        expect_whole(checks, {"kind": kind, "title": WIDE}, run, WIDE)


def check_words(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    table = sweep(scratch)
    for kind, keys in KINDS.items():
        made, _ = figure_of({"kind": kind, "value": "latency_p999_ms", "where": {"workload.value_bytes": 10}} | keys,
                            table)
        shown = words_in(made)
        checks.equal([text for text in shown if re.search(r"_|=|[a-z]\.[a-z]|\.\.|/100", text)], [], f"{kind}: no key")
        checks.that("latency p99.9 (ms)" in shown, f"{kind}: the value and its unit", shown)
        checks.that("Only runs where value is 10 bytes. Pooled over " in " ".join(shown) and
                    "election timeout (150–300 ms, 1–2 s)" in " ".join(shown), f"{kind}: filter and pooling", shown)
    shown = words_in(figure_of({"kind": "box", "by": ["network.loss", "workload.value_bytes"],
                                "value": {"formula": "latency_p999_ms / availability", "above": 2},
                                "where": {"network.loss": "0/100"}}, table)[0])
    checks.that({"network loss, value (bytes)", "0 %, value 10",
                 "share with latency p99.9 (ms) / availability above 2"} <= set(shown), "several columns", shown)
    for column, words in (("faults[0].random.times", "1st fault random times"), ("disk.sync_ms", "disk sync (ms)")):
        checks.equal(labels.with_unit(column), words, column)
    for text, column, words in (("1/1000", "network.loss", "0.1 %"), ("1/3", "network.loss", "1/3"),
                                ("50/50", "mix", "50/50"), ("n=3", "sweep", "n=3"), ("nodes=3", "name", "nodes=3"),
                                ('["n4","n5"], p99', "down", "n4, n5, p99")):
        checks.equal(labels.of_value(text, column=column), words, f"{text} of {column}")


def check_curves_of_saturate(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    """With more than two axes, `saturate` names each line by its settings."""
    curve, = curves_of({"network.loss": ["5/100"], "config.election_timeout": ["1..2 s"], "down": [["n3"]]})
    made, drawn = figure_of({"kind": "saturation", "by": "sweep", "value": "latency_p999_ms"},
                            results.Result(sweep(scratch), curve.name))
    checks.that("network loss 5 %, election timeout 1–2 s, down n3" in words_in(made), "the legend", words_in(made))
    checks.equal(set(drawn.table["series"]), {curve.name}, "the CSV keeps the keys")


def check_filter(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    table = sweep(scratch)
    keys = {"kind": "ecdf", "value": "availability"}
    checks.that("Only" not in output.caption_of(*data_of(keys, table)), "no filter")
    caption = output.caption_of(*data_of(keys | {"by": {"column": "network.loss", "names": {"0/100": "none"}},
                                                 "where": {"network.loss": ["0/100", "5/100"], "seed": 1}}, table))
    checks.that("Only runs where network loss is none or 5 % and seed is 1." in caption, "several values", caption)
    (scratch / "spec.json").write_text(json.dumps(keys | {"where": {"workload.clients": 2}}))
    for words, said in (((table,), "network loss is 5"),
                        ((scratch / "spec.json", table), "clients is 2 and network loss is 5")):
        answer = call(*words, "--where", "network.loss=5/100", "--no-caption", "--out", scratch, "--name", "a")
        checks.that(f"Only runs where {said} %" in (scratch / "a.svg").read_text(), "--where in the metadata", answer)
        checks.that(rf"Only runs where {said} \%" in (scratch / "a.tex").read_text(), "--where in LaTeX", answer)
    checks.that("pooled over config.election_timeout" in answer.err, "stderr keeps the keys that --where takes", answer)
    checks.that("not applied" not in answer.err, "no warning about a filter that was applied", answer)
    for kind in ("over_time", "roles", "messages", "heat"):
        (scratch / "spec.json").write_text(json.dumps({"kind": kind, "where": {"verb": "put"}}))
        answer = call(scratch / "spec.json", RUN, "--out", scratch)
        checks.that("the filter on verb was not applied" in answer.err, f"{kind} of a run reports its filter", answer)


CHECKS = (check_long_labels, check_long_labels_of_runs, check_released_series_names, check_words,
          check_curves_of_saturate, check_filter)
