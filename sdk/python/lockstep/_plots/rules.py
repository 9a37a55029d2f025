"""Which runs of a sweep broke a rule, from the column `broke` of its runs.csv."""

import json
import re
from typing import Any, Iterator, Sequence

import numpy as np
import pandas as pd

from ..errors import BadSpec
from .._internal.installation import ROOT
from .intervals import Numbers
from .spec import meant

SCHEMA = ROOT / "scenarios/scenario.schema.json"
CLAIMS = {"expected figure", "expected state"}  # claims of `expect` break as rules do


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


def broken(column: pd.Series, wanted: Sequence[str], place: object) -> Numbers:
    """1 for each run that broke one of `wanted`, or any rule where that is empty; else 0.

    Refuses a rule that nobody knows: misspelt, it would be drawn as one that always holds.
    """
    codes, cells = pd.factorize(column)
    found = [named_in(str(cell)) for cell in cells]
    seen = {rule for rules in found for rule in rules}
    for rule in wanted:
        if rule not in seen and rule not in (known := of_schema() | CLAIMS):
            raise BadSpec(f"{place}: broke: no rule is called '{rule}'{meant(rule, sorted(seen | known))}; name one "
                          f"of the protocol's invariants; these runs broke {', '.join(sorted(seen)) or 'none'}")
    hit = [bool(rules & set(wanted) if wanted else rules) for rules in found]
    marks: Numbers = np.array([*hit, False], dtype=float)[codes]  # the code of an empty cell is -1
    return marks
