"""Tables with a row for each operation or sample, from the samples.csv of runs and sweeps."""

import dataclasses
import os
from typing import Sequence

import numpy as np
import pandas as pd

from . import csv_cell, frames, matrices, results, tables
from ..errors import BadSpec, NoInput
from .run_folder import RunFolder

KEYS = ("region", "client", "verb", "in_window", "time_s")
LATENCY, WINDOW_LATENCY, THROUGHPUT = "latency_ms", "window_latency_ms", "ok_per_s"
REMEDIES = {"region": "set network.regions in the scenario",
            "client": "a large sweep does not tell more than 64 clients apart, so use region"}


def is_sampled(files: Sequence[results.TableFile], column: str) -> bool:
    return any(file.of_sweep and column not in file.header and
               column in (LATENCY, WINDOW_LATENCY, THROUGHPUT, *file.manifest.get("distributions", ()))
               for file in files)


def rows_of(file: results.TableFile) -> pd.DataFrame:
    # In the folder of all sweeps of a scenario, runs.csv is a link to that of one of them.
    path = file.path.resolve().with_name("samples.csv")
    if path.is_file():
        try:
            rows = pd.read_csv(path, keep_default_na=False, na_values=[""], float_precision="round_trip",
                               usecols=["run", "metric", *KEYS, "value", "count"],
                               dtype={"run": int, "value": float, "count": np.uint32, "region": str, "verb": str,
                                      "client": str})
        except (OSError, ValueError) as error:
            raise BadSpec(f"{path}: is not a complete table of samples ({error}); run it again") from None
        return rows.replace({"region": {name: csv_cell.unescaped(name) for name in rows["region"].dropna().unique()}})
    if not isinstance(file, results.RunTable):
        raise NoInput(f"{file.path.parent}: has no samples.csv; a scenario without clients, a merged sweep and a sweep "
                      "of an older version have none")
    history, region = frames.history(file.path.parent), matrices.placement(RunFolder(file.path.parent))
    return history.assign(run=0, metric=LATENCY, value=history[LATENCY], count=1, in_window=np.nan, time_s=np.nan,
                          region=[region(name) if region(name) != name else None for name in history["client"]])


def read(sources: Sequence[results.Place], column: str, wanted: Sequence[str]) -> tables.Table:
    """As tables.read(), with the samples in `column`. An operation without a successful answer has no value."""
    keys = [key for key in KEYS if key in wanted]
    runs: tables.Table = tables.read(sources, ["run", *(name for name in wanted if name not in (*KEYS, column))])
    runs.frame[tables.RUN_INDEX] = np.arange(len(runs.frame))
    runs.frame = runs.frame.drop(columns=results.LOWER_BOUNDS, errors="ignore")
    parts, start = [], 0
    for file in runs.files:
        rows, end = rows_of(file), start + len(file.columns(["run"]))
        rows = rows[rows["in_window"] == 1] if column == WINDOW_LATENCY else rows[rows["metric"] == column]
        for key in (key for key in keys if rows[key].isna().any()):
            remedy = REMEDIES.get(key) if column in (LATENCY, WINDOW_LATENCY) else None
            raise BadSpec(f"{file.path.parent}: {column} has no '{key}'; {remedy or 'name another column'}")
        own = rows[["run", *keys, "value", "count"]].rename(columns={"value": column, "count": " count"})
        parts.append(runs.frame.iloc[start:end].merge(own, on="run"))
        start = end
    frame = pd.concat(parts, ignore_index=True)
    if frame.empty:
        remedy = "set workload.warm_up or workload.window" if column == WINDOW_LATENCY else "draw another column"
        raise NoInput(f"{runs.files[0].path.parent}: has no samples of {column}; {remedy}")
    # One row can stand for billions of samples, and each needs at least an index and a value.
    if (count := int(frame[" count"].sum())) * 16 > os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE"):
        raise BadSpec(f"{runs.files[0].path.parent}: {count} samples do not fit in memory; check the column 'count' "
                      "of samples.csv, or use fewer runs")
    # A point whose runs have no sample at all must not vanish from the figure.
    point = pd.Series(list(zip(*(tables.texts(runs.frame[axis]) for axis in runs.axes))))
    if not keys and len(absent := runs.frame[~point.isin(point.iloc[frame[tables.RUN_INDEX].unique()])]):
        stand_ins = absent.assign(**{column: np.nan, " count": 1, tables.STAND_IN: True})
        frame = pd.concat([frame.assign(**{tables.STAND_IN: False}), stand_ins]).sort_values(
            tables.RUN_INDEX, kind="stable", ignore_index=True)
    frame = frame.loc[frame.index.repeat(frame.pop(" count"))].reset_index(drop=True)
    return dataclasses.replace(runs, frame=frame, rows_are="operations" if column in (LATENCY, WINDOW_LATENCY)
                               else "intervals of time" if column == THROUGHPUT else "samples")
