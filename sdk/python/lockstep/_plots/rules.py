"""Which runs of a sweep broke a rule, and which ones checked it, from the columns of its runs.csv."""

import json
import re
from typing import Any, Iterable, Iterator, Sequence

import numpy as np
import pandas as pd

from . import results
from ..errors import BadSpec
from .._internal.installation import ROOT
from .intervals import Numbers
from .spec import meant

SCHEMA = ROOT / "scenarios/scenario.schema.json"
# Assertions are violated as rules are. The list of checks has them under their keys.
CLAIMS = {"expected figure": "expect.figures", "expected state": "expect.states"}
GUARDS = {"internal check", "machine failure", "message storm", "malformed reply"}  # always on, and never listed
PARTLY_JUDGED = " partly judged"  # a column: the checks that only some runs of an earlier version's sweep judged


def named_in(cell: str) -> set[str]:
    """Where no rule broke the cell may tell why else the run did not pass: a sentence, with a colon or a comma."""
    return set() if re.search("[:,]", cell) else set(cell.split("; ")) - {""}


def of_schema() -> set[str]:
    """What `violates` may name, in any protocol."""
    schema = json.loads(SCHEMA.read_bytes())

    def words(part: Any, inside: bool) -> Iterator[str]:
        for key, below in part.items() if isinstance(part, dict) else enumerate(part):
            if inside and key == "enum":
                yield from below
            elif inside and key == "$ref":
                yield from words(schema["definitions"][below.rpartition("/")[2]], True)
            elif isinstance(below, (dict, list)):
                yield from words(below, inside or key == "violates")

    return set(words(schema, False))


def broken(column: pd.Series, wanted: Sequence[str], place: object, declared: Iterable[str] = ()) -> Numbers:
    """1 for each run that broke one of `wanted`, or any rule where that is empty; else 0.

    Refuses a rule that nobody knows: misspelt, it would be drawn as one that always holds.
    """
    codes, cells = pd.factorize(column)
    found = [named_in(str(cell)) for cell in cells]
    seen = {rule for rules in found for rule in rules}
    for rule in wanted:
        if rule not in seen and rule not in (known := of_schema() | {*CLAIMS, *declared}):
            raise BadSpec(f"{place}: broke: no rule is called '{rule}'{meant(rule, sorted(seen | known))}; name one "
                          f"of the protocol's invariants; these runs broke {', '.join(sorted(seen)) or 'none'}")
    hit = [bool(rules & set(wanted) if wanted else rules) for rules in found]
    marks: Numbers = np.array([*hit, False], dtype=float)[codes]  # the code of an empty cell is -1
    return marks


def lists(column: pd.Series, name: str) -> Any:
    """For each cell, such as "election safety; log matching", whether it has this name."""
    codes, cells = pd.factorize(column)
    return np.array([*(f"; {name};" in f"; {cell};" for cell in cells), False])[codes]


def judged_columns(file: results.TableFile) -> dict[str, Any]:
    """A table of an earlier version does not list the checks of each run, but its manifest may count them. The
    cells are None where nothing is recorded."""
    if results.CHECKS_JUDGED in file.header:
        return {results.CHECKS_JUDGED: file.columns([results.CHECKS_JUDGED])[results.CHECKS_JUDGED].fillna(""),
                PARTLY_JUDGED: ""}
    judged = [check for check in file.checks or () if check["judged"]]
    runs = file.manifest.get("runs", 1)
    partly = [check["name"] for check in judged if check.get("runs_judged", runs) < runs]
    always = "; ".join(check["name"] for check in judged if check["name"] not in partly)
    return {results.CHECKS_JUDGED: always if file.checks else None, PARTLY_JUDGED: "; ".join(partly)}


def checked(runs: pd.DataFrame, wanted: Sequence[str]) -> Any:
    """For each run, whether it may have checked all of `wanted`, or any rule where that is empty."""
    judged, partly = runs[results.CHECKS_JUDGED], runs[PARTLY_JUDGED]
    found = np.ones(len(runs), dtype=bool) if wanted else ((judged != "") | (partly != "")).to_numpy()
    for rule in set(wanted) - GUARDS:
        name = CLAIMS.get(rule, rule)
        listed = lists(judged, name) | lists(partly, name) | judged.isna().to_numpy()
        # A rule that a run violated without listing it is one of those that are always on.
        if not (lists(runs["broke"], rule) & ~listed).any():
            found &= listed
    return found


def may_be_unchecked(runs: pd.DataFrame, wanted: Sequence[str]) -> Any:
    """For each run, whether it is of a sweep in which some unknown runs did not check one of `wanted`."""
    return np.any([np.zeros(len(runs), dtype=bool),
                   *(lists(runs[PARTLY_JUDGED], CLAIMS.get(rule, rule)) for rule in wanted)], axis=0)


def declared_in(files: Sequence[results.TableFile]) -> list[str]:
    return [check["name"] for file in files for check in file.checks or ()]


def violations(runs: pd.DataFrame, wanted: Sequence[str], files: Sequence[results.TableFile]) -> Numbers:
    """As broken(), but NaN for a run that did not check the rules."""
    marks = broken(runs["broke"], wanted, files[0].path, declared_in(files))
    return np.where((marks == 1) | checked(runs, wanted), marks, np.nan)


def in_words(wanted: Sequence[str]) -> str:
    return " and ".join(f"'{rule}'" for rule in wanted) or "any rule"


def why_unchecked(wanted: Sequence[str], files: Sequence[results.TableFile]) -> str:
    """The reason and the remedy that the results give."""
    for check in (check for file in files for check in file.checks or ()):
        if check["name"] in [CLAIMS.get(rule, rule) for rule in wanted] and check.get("reason"):
            if check.get("waived"):
                return f"{check['reason']} switches it off; remove that setting"
            return f"{check['reason']}; {check['remedy']}"
    return "it does not apply to these runs; name a rule that the sweep lists after 'checked:'"
