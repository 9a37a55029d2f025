"""A statistic of a value along x, a line for each series, with formulas and published values beside it."""

import dataclasses
from typing import Any

import numpy as np
import pandas as pd
from matplotlib.axes import Axes

from .. import marks, statistics, style, tables, units
from ...errors import BadSpec
from ..formula import Formula
from ..spec import Spec, meant
from ..drawn import Drawn
from . import common
from .along import aside, mark_points, name_axes, points

CURVE_POINTS, MOST_MARKERS = 200, 25


def data(spec, sources):
    table, words = common.load(spec, sources), spec["statistic"]
    drawn, *more = (measured(spec, table, statistic) for statistic in words)
    drawn.extra["owner"] = {name: name for name in drawn.table["series"]}  # of a line: its value of `by`
    if more:
        parts = [own.table.assign(series=[f"{name}, {word}" if name else word for name in own.table["series"]])
                 for own, word in zip([drawn, *more], words)]
        drawn.extra["owner"] = dict(zip(parts[0]["series"], drawn.table["series"]))
        drawn.table = pd.concat(parts, ignore_index=True)
        drawn.extra["at"] = pd.concat([drawn.extra["at"]] * len(parts), ignore_index=True)
    elif table.rows_are in ("operations", "samples") and spec["value"].label is None and \
            not spec["value"].is_yes_or_no():
        value = drawn.extra["value"]
        drawn.extra["value"] = dataclasses.replace(value, label=f"{words[0]} {value.label}")
    bars = spec["bars"]
    said = f"; bars: {100 * bars[0]:g} to {100 * bars[1]:g} %" if isinstance(bars, tuple) else \
        {"none": "", "standard_error": "; bars: one standard error", "quartiles": "; bars: quartiles",
         "interval": common.said_of_intervals(drawn.table)}[bars]
    what = "share" if spec["value"].is_yes_or_no() and words == ["mean"] else ", ".join(words)
    drawn.caption += f". Bars: {what}{said.replace('bars', 'whiskers')}" if spec.kind == "bar" else \
        f". Points: {what}{said}"
    if spec.kind == "lines" and is_dense(spec, drawn):
        drawn.caption = drawn.caption.replace(". Points:", ". Lines:").replace("; bars:", "; shaded:")
    check_published(spec, drawn)
    drawn.extra["curves"] = [curve for number in range(len(spec["curves"]))
                             for curve in curves_of(spec, number, table, drawn)]
    return drawn


def measured(spec: Spec, table: tables.Table, statistic: str) -> Drawn:
    def measure(own: "pd.Series[float]") -> list[float]:
        middle, bars = statistics.named(statistic)(own.to_numpy()), spec["bars"]
        if bars == "interval":
            return [middle, *common.interval(table, spec["value"], own, statistic)]
        if bars == "standard_error":
            each = own.groupby(level=0).agg(statistics.named(statistic)) if table.is_sampled() else own
            return [middle, middle - statistics.standard_error(each), middle + statistics.standard_error(each)]
        if bars == "none":
            return [middle] * 3
        return [middle, *statistics.quantiles(own, (0.25, 0.75) if bars == "quartiles" else bars)]

    return points(spec, table, ["y", "low", "high"], measure)


def is_dense(spec: Spec, drawn: Drawn) -> bool:
    """Whether markers and bars would hide the lines."""
    return drawn.extra["x"].ordered and not spec["curves"] and drawn.table["x"].nunique() > MOST_MARKERS


def is_at(rows: pd.DataFrame, x: str | float) -> Any:
    return tables.texts(rows["x"]) == tables.as_text(x)


def check_published(spec: Spec, drawn: Drawn) -> None:
    for name, pairs in spec["published"].items():
        own = drawn.table[drawn.table["series"] == name]
        if own.empty:
            raise BadSpec(f"{spec.file}: published.{name}: no series has this name; there are "
                          f"{', '.join(map(repr, drawn.table['series'].unique()))}")
        for x, _ in pairs:
            if not is_at(own, x).any():
                raise BadSpec(f"{spec.file}: published.{name}: has no point at {x}; {tables.values_of(own, ['x'])}")


def parameter(place: str, name: str, table: tables.Table, rows: Any) -> float:
    """The one value that an axis or a setting has in these rows."""
    axes = [axis for axis in table.axes if name in (axis, axis.rpartition(".")[2])]
    found = table.frame[axes[0]][rows].unique() if axes else \
        {str(value) for file in table.files for group in ("", "config.", "workload.", "network.", "values.")
         if (value := file.setting(group + name)) is not None}
    numbers = {units.number(str(value)) for value in found}
    if not numbers or None in numbers:
        known = [axis.rpartition(".")[2] for axis in table.axes]
        raise BadSpec(f"{place}: '{name}' is not x, nor an axis or a setting of the scenario with a number"
                      f"{meant(name, known) if not numbers else ''}")
    if len(numbers) > 1:
        raise BadSpec(f"{place}: '{name}' has several values in one series; make it \"by\" or \"panels\", or pick one "
                      "with \"where\"")
    return float(numbers.pop())


def curves_of(spec: Spec, number: int, table: tables.Table, drawn: Drawn) -> list[tuple[Any, ...]]:
    """(number, label, panel, series, x, y), where None stands for all panels, all series or all x."""
    _, form, label = spec["curves"][number]
    place, x = f"{spec.file}: curves[{number}]", spec["x"]
    of_x = {"x", x.column, x.column.rpartition(".")[2]}
    if drawn.extra["x"].names and (not isinstance(form, Formula) or of_x & set(form.names)):
        raise BadSpec(f"{spec.file}: curves: {x.column} has names, not numbers; leave the curves out")
    if not isinstance(form, Formula):
        return [(number, label, None, None, *along(form, drawn.table["x"], x.log))]
    places, column, found = drawn.extra["at"], f"formula_{number + 1}", []
    at = (np.geomspace if x.log and places.min() > 0 else np.linspace)(places.min(), places.max(), CURVE_POINTS)
    for panel, series, rows in common.parts(spec, table, np.ones(len(table.frame), dtype=bool)):
        own = (drawn.table["series"].map(drawn.extra["owner"]) == series) & (drawn.table.get("panel", "") == panel)
        both = np.concatenate([at, places[own]])
        y = form({name: both if name in of_x else parameter(place, name, table, rows) for name in form.names},
                 len(both))
        drawn.table.loc[own, column] = y[CURVE_POINTS:]
        found.append((number, label, panel, series, None if drawn.extra["x"].names else at, y[:CURVE_POINTS]))
    if all(np.isnan(curve[-1]).all() for curve in found):
        raise BadSpec(f"{place}: has no value at any x; correct the formula" +
                      (', or say where its solution lies, as in "between": [0, 100]' if form.unknown else ""))
    alike = all(np.array_equal(a[-1], b[-1], equal_nan=True) for a in found for b in found if a[2] == b[2])
    return [(*own[:3], None, *own[4:]) for own in {own[2]: own for own in found}.values()] if alike else found


def along(form, x, log):
    """The closed form over the range of x; at whole numbers where x has no others."""
    low, high = x.min(), x.max()
    if (x == x.round()).all():
        at = np.unique(np.geomspace(max(low, 1), high, CURVE_POINTS).round() if log
                       else np.linspace(low, high, CURVE_POINTS).round())
        return at, np.array([float(form(int(v))) for v in at])
    at = np.geomspace(low, high, CURVE_POINTS) if log else np.linspace(low, high, CURVE_POINTS)
    return at, np.array([float(form(v)) for v in at])


def draw_curves(axes: Axes, drawn: Drawn, rows: pd.DataFrame, colour_of: dict[str, str]) -> None:
    colours = {owner: colour_of[name] for name, owner in drawn.extra["owner"].items()}
    for number, label, panel, series, at, y in drawn.extra["curves"]:
        if panel and panel != rows["panel"].iloc[0]:
            continue
        look = {"linestyle": style.DASHES[number % len(style.DASHES)], "linewidth": 0.9, "zorder": 2}
        axes.plot([], [], color=style.QUIET, label=label, **look)
        axes.plot(*((at, y) if at is not None else ([-0.5, drawn.extra["at"].max() + 0.5], y[:2])),
                  color=colours.get(series, style.QUIET), **look)


def draw_published(axes: Axes, spec: Spec, rows: pd.DataFrame, at: "pd.Series[float]") -> None:
    for x, y in spec["published"].get(rows["series"].iloc[0], []):
        here = at[is_at(rows, x)]
        axes.plot(here, [y] * len(here), "D", color=style.INK, markerfacecolor="white", markersize=3,
                  markeredgewidth=0.6, zorder=4, label=spec["published_label"])


def draw(figure, spec, drawn):
    curves, dense = drawn.extra["curves"], is_dense(spec, drawn)
    looks = common.curve_looks(drawn, drawn.extra["x"].ordered and not curves)
    for axes, rows in common.panels(figure, spec, drawn):
        draw_curves(axes, drawn, rows, {name: look["color"] for name, look in looks.items()})
        for name, own in rows.groupby("series", sort=False):
            look, at = looks[name], drawn.extra["at"][own.index] + aside(drawn, name)
            if dense and look["linestyle"] != "none":
                # A point between two gaps has no line.
                alone = own["y"].notna() & own["y"].shift(1).isna() & own["y"].shift(-1).isna()
                look = look | ({"markevery": list(alone)} if alone.any() else {"marker": ""})
                axes.fill_between(at, own["low"], marks.upper_ends(own, "y"), color=look["color"], alpha=0.18,
                                  linewidth=0)
            else:
                common.bars(axes, at, own["low"], marks.upper_ends(own, "y"), color=look["color"])
            axes.plot(at, own["y"], **look,
                      label=common.legend_name(name, spec["by"]) or (drawn.extra["value"].label if curves else ""))
            draw_published(axes, spec, own, at)
        mark_points(axes, spec, drawn, rows, "y", looks)
    for axes in figure.axes:
        name_axes(axes, drawn)
    common.legend(figure, spec["by"])
