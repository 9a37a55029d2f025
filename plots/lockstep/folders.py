"""The folders that runs and sweeps leave, as tables. Times are in ms; the name of an instant ends in `at_ms`."""

import functools
import pathlib
from typing import Any

import pandas as pd

from .. import results, rules, run_folder
from ..errors import BadSpec, NoInput
from .checks import checks_in

NS_PER_MS = 1e6


class Folder:
    """What runs and sweeps have alike. It serves wherever a path does."""

    def __init__(self, path: pathlib.Path, manifest: dict[str, Any]) -> None:
        self.path = path
        self.manifest = manifest
        self.scenario: dict[str, Any] = manifest.get("effective_scenario", {})

    def __fspath__(self) -> str:
        return str(self.path)

    def __repr__(self) -> str:
        return f"{type(self).__name__}({str(self.path)!r})"

    @property
    def meanings(self) -> pd.DataFrame:
        """Kind, unit and meaning of each figure; no rows where the manifest does not tell them."""
        told = pd.DataFrame.from_dict(self.manifest.get("figures", {}), orient="index")
        return told.reindex(columns=["kind", "unit", "meaning"])


class Sweep(Folder):
    def __init__(self, file: pathlib.Path) -> None:
        table = results.TableFile(file)
        if not table.of_sweep:
            raise BadSpec(f"{file}: is not the runs.csv of a sweep; name a sweep folder or a run folder")
        super().__init__(file.parent if file.name == "runs.csv" else file, table.manifest)
        self.axes = table.axes
        self.checks = checks_in(self.manifest)
        self.runs = table.columns(table.header).fillna({"broke": ""})

    def broke(self, *names: str) -> pd.Series:
        """For each run, whether it broke one of these rules; without names, any. Refuses a rule that is none."""
        if "broke" not in self.runs:
            raise NoInput(f"{self.path}: does not record which rules were violated; run the sweep again")
        return pd.Series(rules.broken(self.runs["broke"], names, self.path) == 1, self.runs.index, name="broke")


class Run(Folder):
    """Its files are read when they are first asked for."""

    def __init__(self, path: pathlib.Path) -> None:
        self._files = run_folder.RunFolder(path)
        super().__init__(path, self._files.manifest)
        self.summary: dict[str, Any] = self._files.summary
        self.verdict: str = self._files.verdict
        self.checks = checks_in(self.summary)
        self.figures = pd.Series(self.summary["figures"], dtype=float)

    @functools.cached_property
    def runs(self) -> pd.DataFrame:
        """One row, as a sweep has one for each run."""
        broke = "; ".join(dict.fromkeys(violation["rule"] for violation in self.summary["violations"]))
        return pd.DataFrame([{"seed": self._files.seed, "verdict": self.verdict, "broke": broke,
                              "digest": self.summary.get("digest"), **self.figures}])

    @functools.cached_property
    def history(self) -> pd.DataFrame:
        """A row for each operation, with its request and its outcome; only what ended ok has a latency."""
        rows: dict[tuple[str, int], dict[str, Any]] = {}
        for record in self._files.history() if self.scenario.get("workload") else ():
            event, at = record.pop("event"), take_instant(record)
            record.pop("order", None)
            told = {"asked_at_ms": at, "outcome": "unknown"} if event == "invoke" else \
                {"ended_at_ms": at, "outcome": event}
            rows.setdefault((record["client"], record["id"]), {}).update(record | told)
        table = table_of(list(rows.values()), "client", "id", "verb", "key", "outcome", "asked_at_ms", "ended_at_ms",
                         "latency_ms")
        return table.assign(latency_ms=(table["ended_at_ms"] - table["asked_at_ms"]).where(table["outcome"] == "ok"))

    @functools.cached_property
    def trace(self) -> pd.DataFrame:
        """A row for each line of trace.ndjson; `type` tells steps from faults, drops and violations."""
        return table_of([{"at_ms": take_instant(line), **line} for line in self._files.trace()],
                        "at_ms", "type", "node", "text")

    @functools.cached_property
    def roles(self) -> pd.DataFrame:
        """A row for each stretch of time in which a node had one role in one term."""
        rows = [(node, role, term, 1e3 * begun, 1e3 * until) for node, spans in self._files.roles().items()
                for begun, until, role, term in spans]
        table = pd.DataFrame(rows, columns=["node", "role", "term", "began_at_ms", "ended_at_ms"])
        return table.sort_values(["began_at_ms", "node"], ignore_index=True)


def take_instant(record: dict[str, Any]) -> float:
    """In ms; NaN of an outcome that was never told."""
    at = record.pop("t", None)
    return float("nan" if at is None else at / NS_PER_MS)


def table_of(rows: list[dict[str, Any]], *first: str) -> pd.DataFrame:
    """The columns `first` are there even without rows."""
    table = pd.DataFrame(rows)
    return table.reindex(columns=list(dict.fromkeys([*first, *table.columns])))


def open(folder: results.Place) -> Run | Sweep:
    """A run or a sweep. The folder of all those of a scenario means the latest, and a later one does not replace it."""
    path = pathlib.Path(folder).expanduser()
    if run := results.run_at(path):
        return Run(run.resolve())
    first, *more = results.files_of(path)
    if more:
        raise NoInput(f"{path}: holds {len(more) + 1} sweeps; name one, as {first.parent}")
    return Sweep(first.resolve())
