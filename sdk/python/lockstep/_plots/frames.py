"""Builds the pandas tables of lockstep.Run and lockstep.Sweep. Times are in ms; an instant's name ends in `at_ms`."""

import pathlib
from typing import Any, Sequence

import pandas as pd

from . import results, rules
from .run_folder import RunFolder

NS_PER_MS = 1e6


def meanings(manifest: dict[str, Any]) -> pd.DataFrame:
    told = pd.DataFrame.from_dict(manifest.get("figures", {}), orient="index")
    return told.reindex(columns=["kind", "unit", "meaning"])


def broke(runs: pd.DataFrame, names: Sequence[str], file: results.TableFile) -> pd.Series:
    marks = rules.broken(runs["broke"], names, file.path, rules.declared_in([file]))
    return pd.Series(marks == 1, runs.index, name="broke")


def checked(runs: pd.DataFrame, names: Sequence[str], file: results.TableFile) -> pd.Series:
    """NA for the runs of which the results do not record it."""
    broke(runs, names, file)  # refuses an unknown name
    listed = runs[["broke"]].assign(**rules.judged_columns(file))
    found = pd.Series(rules.checked(listed, names), runs.index, "boolean", "checked")
    return found.mask(found & (listed[results.CHECKS_JUDGED].isna() | rules.may_be_unchecked(listed, names)))


def is_lower_bound(runs: pd.DataFrame, metric: str) -> pd.Series:
    listed = runs.get(results.LOWER_BOUNDS, pd.Series("", runs.index))
    return pd.Series(rules.lists(listed, metric), runs.index, name=metric)


def figures(summary: dict[str, Any]) -> pd.Series:
    return pd.Series(summary["figures"], dtype=float)


def runs(summary: dict[str, Any]) -> pd.DataFrame:
    return pd.DataFrame([{"seed": summary["seed"], "verdict": summary["verdict"], **results.listed_names(summary),
                          "digest": summary.get("digest"), **figures(summary)}])


def history(path: pathlib.Path) -> pd.DataFrame:
    files = RunFolder(path)
    rows: dict[tuple[str, int], dict[str, Any]] = {}
    for record in files.history() if files.scenario.get("workload") else ():
        event, at = record.pop("event"), take_instant(record)
        record.pop("order", None)
        told = {"asked_at_ms": at, "outcome": "unknown"} if event == "invoke" else \
            {"ended_at_ms": at, "outcome": event}
        rows.setdefault((record["client"], record["id"]), {}).update(record | told)
    table = table_of(list(rows.values()), "client", "id", "verb", "key", "outcome", "asked_at_ms", "ended_at_ms",
                     "latency_ms")
    return table.assign(latency_ms=(table["ended_at_ms"] - table["asked_at_ms"]).where(table["outcome"] == "ok"))


def trace(path: pathlib.Path) -> pd.DataFrame:
    files = RunFolder(path)
    return table_of([{"at_ms": take_instant(line), **line} for line in files.trace()], "at_ms", "type", "node", "text")


def roles(path: pathlib.Path) -> pd.DataFrame:
    files = RunFolder(path)
    rows = [(node, role, term, 1e3 * begun, 1e3 * until) for node, spans in files.roles().items()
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
