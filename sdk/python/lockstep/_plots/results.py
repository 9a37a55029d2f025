"""Results as they are named to the plotter: where their files are, what they are called, and their columns.

A table is checked once and each column is read once, however often they are asked for.
"""

import dataclasses
import functools
import glob
import json
import os
import pathlib
import re
import types
from typing import Any, Iterable, Sequence

import pandas as pd

from . import saved_table, table_layout
from .._internal.folders import Place, files_of, read_run, run_at
from .._internal.installation import COMMAND
from ..errors import BadSpec, NoInput

__all__ = ["Place", "Result", "RunTable", "TableFile", "files_of", "named_tables", "of_word", "run_at", "steps_of"]

# Columns of runs.csv that list names. The tables of earlier versions lack both.
LOWER_BOUNDS, CHECKS_JUDGED = "lower_bounds", "checks_judged"


def listed_names(summary: dict[str, Any]) -> dict[str, str]:
    """The cells that a sweep has for the run with this summary."""
    cells = {"broke": "; ".join(dict.fromkeys(violation["rule"] for violation in summary["violations"])),
             LOWER_BOUNDS: "; ".join(summary.get("lower_bounds", ()))}
    if "checks" in summary:
        cells[CHECKS_JUDGED] = "; ".join(check["name"] for check in summary["checks"] if check["judged"])
    return cells


class TableFile:
    """A CSV table; if it is a sweep's, with what the manifest beside it tells."""

    def __init__(self, path: pathlib.Path) -> None:
        self.path = path
        self.saved = saved_table.read(path)
        self.header: list[str] = self.saved.header
        self.of_sweep = self.header[:2] == ["run", "point"] and {"seed", "digest"} <= set(self.header)
        self.axes = self.header[2:self.header.index("seed")] if self.of_sweep else []
        self.figures = self.header[self.header.index("digest") + 1:] if self.of_sweep else []
        self._read: dict[str, pd.Series] = {}

    @functools.cached_property
    def manifest(self) -> dict[str, Any]:
        """Empty of a table that stands alone."""
        path = self.path.with_name("manifest.json")
        if not self.of_sweep or not path.is_file():
            return {}
        try:
            return dict(json.loads(saved_table.contents(path)))
        except (ValueError, TypeError):
            raise BadSpec(f"{path}: is incomplete; run the sweep again, or remove this file") from None

    @functools.cached_property
    def checks(self) -> list[dict[str, Any]] | None:
        """The list of checks; None if these results have none."""
        return self.manifest.get("checks")

    @property
    def scenario(self) -> dict[str, Any]:
        return dict(self.manifest.get("effective_scenario", {}))

    @property
    def measured_on(self) -> str:
        """Where real nodes gave these results, in words; "" for any other table."""
        if self.manifest.get("fabric") != "processes":
            return ""
        placement = self.manifest.get("measured", self.manifest)
        if not placement.get("hosts"):
            return "local processes"
        return "hosts" if placement.get("clients") == "hosts" else "hosts, with the clients on the controlling machine"

    @property
    def name(self) -> str:
        """As of the folder of all sweeps of its scenario, whatever stamp this one has."""
        if "protocol" in self.manifest and "scenario_file" in self.manifest:
            return f"{self.manifest['protocol']}-{pathlib.Path(self.manifest['scenario_file']).stem}"
        return self.path.parent.name if self.path.name.startswith("runs.") else self.path.stem

    def setting(self, path: str) -> Any:
        """What the scenario says at a path, as `nodes`; None where it is silent, or an axis may say otherwise."""
        steps, value = steps_of(path), self.manifest.get("effective_scenario")
        cases = [case for axis in self.scenario.get("sweep", {}).values() if isinstance(axis, dict)
                 for case in axis.values()]
        for swept in self.axes + [key for case in cases for key in case]:
            if all(a == b for a, b in zip(steps, steps_of(swept))):
                return None
        for step in steps:
            if isinstance(value, list):
                value = {str(i): item for i, item in enumerate(value)}
            value = value.get(step) if isinstance(value, dict) else None
        return None if not steps or "${" in str(value) else value

    def columns(self, wanted: Sequence[str]) -> pd.DataFrame:
        """Those of them that the table has; all its rows, even where it has none of them."""
        spelled = {name: column for name in wanted if (column := table_layout.find_column(self.header, name))}
        here = [column for column in self.header if column in spelled.values()] or self.header[:1]
        if missing := [column for column in here if column not in self._read]:
            self.saved.text.seek(0)
            try:
                self._read.update(pd.read_csv(
                    self.saved.text, usecols=missing, keep_default_na=False, na_values=[""], index_col=False,
                    dtype={"verdict": "category", "digest": str, LOWER_BOUNDS: str, CHECKS_JUDGED: str},
                    low_memory=False).items())
            except pd.errors.ParserError as error:
                said = str(error).strip().splitlines()[-1]
                raise BadSpec(f"{self.path}: is not a complete CSV table: {said}; run the sweep again") from None
        return pd.DataFrame({column: self._read[column] for column in here}
                            | {name: self._read[column] for name, column in spelled.items()})

    def cells(self, name: str) -> pd.Series:
        """One of its columns as texts."""
        if (read := self.columns([name])[name]).dtype == object:
            return read
        column = table_layout.find_column(self.header, name)
        self.saved.text.seek(0)
        return pd.read_csv(self.saved.text, usecols=[column], keep_default_na=False, na_values=[""], index_col=False,
                           dtype=str)[column]


class RunTable(TableFile):
    """One run, as if it were a sweep without axes."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.manifest, summary = read_run(folder)
        self.path, self.of_sweep, self.axes = folder / "summary.json", True, []
        self.figures = list(summary.get("figures", {}))
        row = {"run": 0, "point": 0, "seed": summary["seed"], "verdict": summary["verdict"], **listed_names(summary)}
        self.checks = summary.get("checks")
        self._read = {name: pd.Series([value]) for name, value in row.items()} | {
            name: pd.Series([summary["figures"][name]], dtype=float) for name in self.figures}
        self.header = list(self._read)
        self.saved = types.SimpleNamespace(decimal_comma=False, ambiguous={})

    @property
    def name(self) -> str:
        return f"{self.scenario['protocol']}-{pathlib.Path(self.manifest['scenario_file']).stem}"


def steps_of(path: str) -> list[str]:
    return re.findall(r"[^.\[\]]+", path)


@dataclasses.dataclass
class Result:
    """A path, and the name that it has in a figure; "" where nobody gave it one."""

    path: Place
    name: str = ""

    def __post_init__(self) -> None:
        file = pathlib.Path(self.path)
        if file.name in ("history.ndjson", "samples.csv") and file.with_name("manifest.json").is_file():
            self.path = file.parent

    def __fspath__(self) -> str:
        return os.fspath(self.path)

    __str__ = __fspath__

    @functools.cached_property
    def tables(self) -> list[TableFile]:
        if run := run_at(self.path):
            return [RunTable(run)]
        return [TableFile(file) for file in files_of(pathlib.Path(self.path))]


def of_word(word: str) -> Result:
    """PATH or NAME=PATH. Either may have a = of its own: the longest path that is there counts."""
    ways = [Result(word)] + [Result(word[sign.end():], word[:sign.start()]) for sign in re.finditer("=(?=.)", word)]
    return next((way for way in ways if os.path.exists(way)), ways[-1])


def of_scenario(file: pathlib.Path, command: str) -> pathlib.Path:
    """The latest result of `lockstep run` or `lockstep sweep` on this file, in ./results or in a study's folder."""
    found = []
    for root in (pathlib.Path("."), pathlib.Path("results")):
        for manifest in root.glob(f"{command}s/*-{glob.escape(file.stem)}/latest/manifest.json"):
            made_of = (RunTable(manifest.parent) if command == "run" else
                       TableFile(manifest.with_name("runs.csv"))).manifest.get("scenario_file", "")
            if pathlib.Path(made_of).resolve() == file.resolve():
                found.append(manifest)
    if not found:
        raise NoInput(f"{file}: has no results here; make them with {COMMAND} {command} {file}")
    return max(found, key=os.path.getmtime).parent.parent


def named_tables(places: Iterable[Place]) -> list[tuple[str, TableFile]]:
    """Without a name a table is called as its scenario, or, where two are, by what differs in their paths. A
    measured table may have the name of a simulated one, so that they belong to one series."""
    given = [place if isinstance(place, Result) else Result(place) for place in places]
    found = [(result.name, table) for result in given for table in result.tables]
    named = []
    for name, table in found:
        alike = [set(other.path.parts) for own, other in found
                 if not own and other.name == table.name and bool(other.measured_on) == bool(table.measured_on)]
        apart = "/".join(part for part in table.path.parts if not all(part in parts for parts in alike))
        named.append((name or apart or table.name, table))
    return named
