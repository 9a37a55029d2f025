"""lockstep reproduce NAME --set: a published figure beside the same with its scenario changed."""

import dataclasses
import hashlib
import json
import pathlib
import re
import sys
import types
from typing import Any, Iterator

import pandas as pd

from lockstep._plots import output, results, spec, tables
from lockstep.errors import CannotWrite, UserError, why

Figure = tuple[str, spec.Spec, list[results.Place]]  # the name of its files, and what it is drawn of
UNCHANGED = "as published"
LONGEST_NAME = 80


def refuse_axes(name: str, paper: types.ModuleType, changes: list[str]) -> None:
    """What the sweep or the seeds set at every point would undo the change without a word."""
    axes = {"sweep"} | ({"seed"} if hasattr(paper, "RUNS") else set())
    for overrides in getattr(paper, "SWEEPS", {}).values():
        own = [json.loads(text.removeprefix("sweep=")) for text in overrides if text.startswith("sweep=")]
        axes |= set(own[-1] if own else spec.parse_json(output.ROOT / paper.SCENARIO)["sweep"]) - {"repeat"}
    for path in (change.partition("=")[0] for change in changes):
        for axis in axes:
            if results.steps_of(path)[:len(results.steps_of(axis))] == results.steps_of(axis):
                raise UserError(f"--set {path}: {name} sets {axis} itself; change something else, or choose your own "
                                f"points with ./lockstep sweep {paper.SCENARIO} --set 'sweep={{…}}'")


def folder_name(name: str, changes: list[str]) -> str:
    whole = re.sub(r"[^\w.-]+", "_", "-".join([name, *changes]), flags=re.ASCII).strip("_")
    if len(whole) <= LONGEST_NAME:
        return whole
    return f"{whole[:LONGEST_NAME]}-{hashlib.sha256(whole.encode()).hexdigest()[:8]}"


def side_by_side(unchanged: list[Figure], changed: list[Figure], changes: list[str]) -> Iterator[Figure]:
    """Two panels of the same scales; two figures of a kind that has no panels."""
    said = ", ".join(change.replace("=", " = ", 1) for change in changes)
    for (stem, read, before), (_, _, after) in zip(unchanged, changed):
        if "panels" not in read.fields:
            yield stem, read, before
            yield f"{stem}-changed", read.changed(note=f"Changed: {said}", published={}), after
            continue
        # The ends of the published axis might hide what the change did.
        value = dataclasses.replace(read["value"], low=None, high=None)
        both = read.changed(panels=spec.Series(tables.SWEEP, {}), size="page", value=value,
                            note=read["note"] and f"As published: {read['note']}")
        yield stem, both, [results.Result(path, name) for name, paths in ((UNCHANGED, before), (said, after))
                           for path in paths]


def compared(name: str, paper: types.ModuleType, unchanged: dict[str, Any], changed: dict[str, Any]) -> pd.DataFrame:
    """Each published number, ours, and ours after the change."""
    try:
        after = {row.what: row.ours for row in paper.rows(changed)}
    except (ArithmeticError, AssertionError, LookupError, StopIteration, ValueError) as error:
        # A paper's module counts on its story, which a change may undo: nobody crashes, nobody is elected.
        print(f"lockstep: {name}: the changed runs lack what the comparison measures ({error!r}), so the column "
              "'changed' is empty; the figures show what happened", file=sys.stderr)
        after = {}
    return pd.DataFrame([(row.what, row.unit, float(row.published), float(row.ours), float(after.get(row.what, "nan")))
                         for row in paper.rows(unchanged)], columns=["what", "unit", "published", "ours", "changed"])


def write(table: pd.DataFrame, path: pathlib.Path) -> pathlib.Path:
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        output.write_csv(table, path)
    except OSError as error:
        raise CannotWrite(f"{path}: cannot be written: {why(error)}; name another place with --out") from None
    return path
