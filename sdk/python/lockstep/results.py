"""The results of runs and sweeps, as pandas tables. Times are in ms, and the name of an instant ends in `at_ms`."""

# mypy: disable-error-code="import"

from __future__ import annotations

import dataclasses
import functools
import pathlib
import warnings
from typing import TYPE_CHECKING, Any, Mapping, cast

from ._internal.folders import Place, files_of, read_run, run_at
from ._internal.plotting import plotting
from .errors import BadSpec, NoInput

if TYPE_CHECKING:
    from pandas import DataFrame, Series


@dataclasses.dataclass(frozen=True)
class Check:
    """A declared check. `reason` and `remedy` are set if some run did not judge it."""

    name: str
    judged: bool
    reason: str = ""
    remedy: str = ""
    waived: bool = False  # the scenario switches the check off


def checks_in(summary: Mapping[str, Any]) -> list[Check]:
    """Empty for the results of a version that kept no list."""
    names = [field.name for field in dataclasses.fields(Check)]
    return [Check(**{name: entry[name] for name in names if name in entry}) for entry in summary.get("checks", [])]


class Folder:
    """A folder of results, with its `path`, `manifest` and effective `scenario`. It serves wherever a path does."""

    def __init__(self, path: pathlib.Path, manifest: dict[str, Any]) -> None:
        self.path = path
        self.manifest = manifest
        self.scenario: dict[str, Any] = manifest.get("effective_scenario", {})

    def __fspath__(self) -> str:
        return str(self.path)

    def __repr__(self) -> str:
        return f"{type(self).__name__}({str(self.path)!r})"

    @property
    def meanings(self) -> DataFrame:
        """The kind, unit and meaning of each metric. It has no rows if the manifest lacks them."""
        return cast("DataFrame", plotting("frames").meanings(self.manifest))


class Sweep(Folder):
    """The result of a sweep. `runs` has a row for each run, `axes` the swept columns, and `checks` a list of Check."""

    def __init__(self, file: pathlib.Path) -> None:
        table = plotting("results").TableFile(file)
        if not table.of_sweep:
            raise BadSpec(f"{file}: is not the runs.csv of a sweep; name a sweep folder or a run folder")
        super().__init__(file.parent if file.name == "runs.csv" else file, table.manifest)
        self.axes: list[str] = table.axes
        self.checks = checks_in(self.manifest)
        self._table = table
        self.runs: DataFrame = table.columns(table.header).fillna(
            {"broke": "", "lower_bounds": "", "checks_judged": ""})

    def broke(self, *names: str) -> Series[bool]:
        """For each run, whether it violated one of these rules, or any rule. Refuses an unknown name, and warns if
        runs did not check the named rules."""
        checked = self.checked(*names)
        broke = cast("Series[bool]", plotting("frames").broke(self.runs, names, self._table))
        if names and (unchecked := int((~checked & ~broke).sum())):
            warnings.warn(f"{self.path}: {unchecked} of {len(broke)} runs did not check {' and '.join(names)}; "
                          "select the others with checked()", stacklevel=2)
        return broke

    def checked(self, *names: str) -> Series[bool]:
        """For each run, whether it checked all of these rules, or any rule. NA where the results do not record it."""
        if "broke" not in self.runs:
            raise NoInput(f"{self.path}: does not record which rules were violated; run the sweep again")
        return cast("Series[bool]", plotting("frames").checked(self.runs, names, self._table))

    def is_lower_bound(self, metric: str) -> Series[bool]:
        """For each run, whether its value includes an interval or an operation that was still open at the end."""
        if metric not in self.runs:
            raise BadSpec(f"{self.path}: has no metric '{metric}'; name a column of its runs")
        return cast("Series[bool]", plotting("frames").is_lower_bound(self.runs, metric))


class Run(Folder):
    """The result of a run, with its `verdict`, its `summary` and its `checks`. Only its tables need pandas."""

    def __init__(self, path: pathlib.Path) -> None:
        self._files = run_at(path) or path
        manifest, self.summary = read_run(self._files)
        super().__init__(path, manifest)
        self.verdict: str = self.summary["verdict"]
        self.checks = checks_in(self.summary)
        self.lower_bounds: list[str] = self.summary.get("lower_bounds", [])  # metrics whose true values may be higher

    @functools.cached_property
    def figures(self) -> Series[float]:
        """The metrics, by name."""
        return cast("Series[float]", plotting("frames").figures(self.summary))

    @functools.cached_property
    def runs(self) -> DataFrame:
        """One row, as a sweep has one for each run."""
        return cast("DataFrame", plotting("frames").runs(self.summary))

    @functools.cached_property
    def history(self) -> DataFrame:
        """A row for each operation, with its request and its outcome. Only a successful one has a latency."""
        return cast("DataFrame", plotting("frames").history(self._files))

    @functools.cached_property
    def trace(self) -> DataFrame:
        """A row for each line of trace.ndjson. `type` tells steps from faults, drops and violations."""
        return cast("DataFrame", plotting("frames").trace(self._files))

    @functools.cached_property
    def roles(self) -> DataFrame:
        """A row for each stretch of time in which a node had one role in one term."""
        return cast("DataFrame", plotting("frames").roles(self._files))


def open(folder: Place) -> Run | Sweep:
    """Opens a run or a sweep. The folder of all results of a scenario stands for the one that is now the latest."""
    path = pathlib.Path(folder).expanduser()
    if run := run_at(path):
        return Run(run.resolve())
    first, *more = files_of(path)
    if more:
        raise NoInput(f"{path}: holds {len(more) + 1} sweeps; name one, as {first.parent}")
    return Sweep(first.resolve())
