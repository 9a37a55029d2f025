"""The spec of a figure of sweeps that came without one: which figure, and which axis goes where."""

import re
from typing import Any, Sequence

import pandas as pd

from . import labels, places, results, rules, samples, spec, tables, units
from ..errors import BadSpec, UserError
from .kinds import saturation

# What a sweep is usually about: the first that varies. With faults, what they cost comes before instants.
COSTS = ("availability", "failover_ms", "most_reached_by_a_query")
INSTANTS = ("stable_leader_ms", "last_coordinator_ms")
OTHERS = ("latency_p50_ms", "first_leader_ms", "election_messages", "throughput_per_s", "messages_sent")
MOST_CURVES, MOST_PANELS = 6, 3
ROLES = {"ecdf": ("by", "panels"), "box": ("by", "panels"), "heat": ("columns", "rows"),
         "lines": ("x", "by", "panels"), "bands": ("x", "by", "panels"), "bar": ("x", "by", "panels"),
         "histogram": ("by", "panels")}


def of(paths: Sequence[results.Place], asked: dict[str, Any]) -> tuple[str, dict[str, Any]]:
    """(name, spec). `asked` has the keys of a spec that are decided already."""
    files = [file for _, file in results.named_tables(paths)]
    for file in files:
        if not file.of_sweep:
            raise BadSpec(f"{file.path}: no runs.csv; write a plot spec for it (docs/how-to/plot.md)")
    reader = spec.Reader(files[0].path, asked)
    if asked.get("kind") == "saturation":
        return f"{files[0].name or 'runs'}-saturation", of_saturation(paths, files[0], asked)
    if reader.text("kind", "lines", among=tuple(spec.KEYS)) not in ROLES:
        raise BadSpec(f"{files[0].path}: a sweep is drawn as {', '.join(ROLES)}; name a run for {asked['kind']}")
    chosen = [spec.series(reader, key) for key in ("by", "panels", "rows", "columns")]
    given = [name for own in (*chosen, spec.quantity(reader, "x", required=False)) if own for name in own.inputs()]
    where = reader.object("where")
    if "value" not in asked and (set(samples.KEYS) & {*given, *where} or isinstance(files[0], results.RunTable)):
        asked = asked | {"value": sampled_value(files[0], [*given, *where])}
    candidates = candidates_of(files, asked)
    sampled = samples.is_sampled(files, candidates[0])
    of_runs = [name for name in ("point", *candidates[sampled:], *given, *where) if name not in samples.KEYS]
    table = tables.where(tables.read(paths, of_runs), {key: where[key] for key in where if key in of_runs},
                         files[0].path)
    column = candidates[0] if sampled else most_telling(table, candidates)
    axes = axes_of(table, [name for name in given if name in of_runs])
    if column == samples.THROUGHPUT:
        asked = {"x": "time_s"} | asked
    kind = asked.get("kind", "").strip().lower() or kind_for(table, column, axes, asked)
    if sampled and kind in ("bar", "box") and not axes and not given:
        asked = {ROLES[kind][0]: "region" if "regions" in files[0].scenario.get("network", {}) else "verb"} | asked
    made = placed(files[0], axes, {"value": column} | asked | {"kind": kind})
    if kind in ("lines", "bands") and "x" not in asked and is_geometric(axes.get(made["x"], [])):
        made["x"] = {"column": made["x"], "log": True}
    titles = {file.scenario.get("title", file.name) for file in files}
    name = (files[0].name or "runs") if len({file.name for file in files}) == 1 else "sweeps"
    return f"{name}-{column}", {"title": labels.literal(titles.pop()) if len(titles) == 1 else "",
                                "size": "page" if "panels" in made else "column"} | made


def of_saturation(paths: Sequence[results.Place], first: results.TableFile, asked: dict[str, Any]) -> dict[str, Any]:
    """The sweep's own axes become lines and panels, in their order."""
    if "x" in asked:
        raise UserError("--x: does not apply to a plot of kind saturation; leave it out")
    reader = spec.Reader(first.path, asked)
    given = [own.column for key in ("by", "panels") if (own := spec.series(reader, key))]
    where = reader.object("where")
    table = tables.where(tables.read(paths, [*given, *where]), where, first.path)
    apart, made = [saturation.load_axis(first), *given], dict(asked)
    for axis in [*table.axes[1:], tables.SWEEP]:
        free = [key for key in ("by", "panels") if key not in made]
        if free and axis not in apart and tables.varies_within(table.frame, axis, apart):
            made[free[0]] = axis
            apart.append(axis)
    return {"title": labels.literal(first.scenario.get("title", "")),
            "size": "page" if "panels" in made else "column"} | made


def sampled_value(file: results.TableFile, columns: list[str]) -> str:
    if "time_s" in columns:
        return samples.THROUGHPUT
    if file.manifest.get("distributions") and not set(samples.KEYS) & set(columns):
        return str(next(iter(file.manifest["distributions"])))
    return samples.WINDOW_LATENCY if "window_operations_ok" in file.header else samples.LATENCY


def own_metrics(file: results.TableFile) -> list[str]:
    """Those that a user's protocol declares. The mean of a distribution stands for it."""
    if file.scenario.get("protocol") in ("maelstrom", "programs"):
        return []
    means = [re.sub(r"(_per_s|_[mun]?s|_bytes)?$", r"_mean\1", name, count=1)
             for name in file.manifest.get("distributions", ())]
    return [*file.manifest.get("own_metrics", ()), *means]


def candidates_of(files: list[results.TableFile], asked: dict[str, Any]) -> list[str]:
    shared = [name for name in ["broke", *files[0].figures] if all(name in file.header for file in files)]
    if "value" in asked:
        column = next(iter(spec.quantity(spec.Reader(files[0].path, asked), "value").inputs()), "")
        if column not in shared and not samples.is_sampled(files, column):
            file = next((file for file in files if column not in file.header), files[0])
            known = [*file.figures, *file.manifest.get("distributions", ()),
                     *([samples.LATENCY] if "operations_ok" in file.figures else [])]
            raise BadSpec(f"{file.path}: has no metric '{column}'{spec.meant(column, known)}; "
                          f"it has {', '.join(known)}")
        return [column]
    if not shared:
        raise BadSpec(f"{files[0].path}: these tables have no metric in common; plot them one by one")
    middle = ("recovery_ms", *INSTANTS) if files[0].scenario.get("faults") else (*INSTANTS, "recovery_ms")
    usual = [name for name in ("broke", *own_metrics(files[0]), *COSTS, *middle, *OTHERS) if name in shared]
    return usual if set(usual) - {"broke"} else shared


def most_telling(table: tables.Table, candidates: list[str]) -> str:
    """One that varies, and that most runs and every protocol of a comparison have. A point without a value is
    no reason to draw something else."""
    def merit(name: str) -> tuple[bool, ...]:
        column = table.frame[name]
        if name == "broke":
            return (bool(0 < rules.broken(column, (), "").mean() < 1),) * 3
        has = column.notna()
        subjects = [table.frame[axis] for axis in (tables.SWEEP, "protocol") if axis in table.axes]
        everywhere = has.groupby(subjects, observed=True).any().all()
        return column.nunique() > 1, bool(everywhere and has.mean() >= 0.5), bool(has.any())

    return max(candidates, key=merit)


def axes_of(table: tables.Table, given: list[str]) -> dict[str, list[str]]:
    """The axes that are to be placed, with their values; the best one for x comes first.

    Left out is what follows from the others, as the second of two paired axes.
    """
    points = table.frame.drop_duplicates([tables.SWEEP, "point", *table.axes])
    values = {axis: list(tables.texts(points[axis]).unique()) for axis in table.axes}
    found: dict[str, list[str]] = {}
    for axis in sorted(values, key=lambda axis: (len(values[axis]) <= MOST_CURVES and not is_ordered(values[axis]),
                                                 -len(values[axis]))):
        # An axis of some of the sweeps has no place for the others.
        if "" not in values[axis] and tables.varies_within(points, axis, [*given, *found]):
            found[axis] = values[axis]
    return found


def is_ordered(values: list[str]) -> bool:
    return all(places.ends_of(value) for value in values)


def is_geometric(values: list[str]) -> bool:
    """As 8, 16, 32, 64, 128."""
    at = sorted(units.number(value) or 0 for value in values)
    return len(at) > 4 and all(0 < 1.9 * low <= high for low, high in zip(at, at[1:]))


def kind_for(table: tables.Table, column: str, axes: dict[str, list[str]], asked: dict[str, Any]) -> str:
    values: list[str] = next(iter(axes.values()), [])
    if column not in table.frame and not {"x", "curves", "statistic"} & set(asked) and len(values) <= MOST_CURVES:
        return "ecdf"
    if asked.get("x") in ("region", "client", "verb"):
        return "bar"
    if {"x", "curves", "statistic"} & set(asked) or column == "broke" or values and ("by" in asked or len(axes) > 1):
        return "lines"
    one_run_each = not table.frame.duplicated([tables.SWEEP, "point", *table.axes]).any()
    if values and (one_run_each or labels.kind_of(table, column) == "share"):
        return "lines"
    if len(values) > 3 and is_ordered(values):
        return "bands" if pd.notna([units.number(value) for value in values]).all() else "lines"
    return "ecdf" if len(values) <= MOST_CURVES else "box"


def placed(file: results.TableFile, axes: dict[str, list[str]], made: dict[str, Any]) -> dict[str, Any]:
    """Each axis in the first role that is free and has room for its values; the others are pooled."""
    kind, left = made["kind"], list(axes)
    for key in ("x", "by", "panels"):
        if key in made and key not in ROLES[kind]:
            raise UserError(f"--{key}: does not apply to a plot of kind {kind}; leave it out, or use --kind lines")
    if kind == "heat":
        free = [key for key in ("rows", "columns") if key not in made]
        if len(left) < len(free):
            raise BadSpec(f"{file.path}: a heat map has two axes, and {len(left)} of this sweep's varies; "
                          "name another --kind")
        most = sorted(left, key=lambda axis: -len(axes[axis]))[:len(free)]
        return made | dict(zip(free, sorted(most, key=lambda axis: [*file.axes, axis].index(axis))))
    first = ROLES[kind][0]
    if tables.SWEEP in left:  # whole sweeps are the last to be thrown together
        left.insert(int(first == "x" and first not in made), left.pop(left.index(tables.SWEEP)))
    for key in (key for key in ROLES[kind] if key not in made):
        room = places.MOST_NAMES if key == first else MOST_CURVES if key == "by" else MOST_PANELS
        if fits := [axis for axis in left if len(axes[axis]) <= room or key == "x" and is_ordered(axes[axis])]:
            made[key] = fits[0]
            left.remove(fits[0])
    return made if kind in ("ecdf", "histogram") else {first: tables.SWEEP} | made
