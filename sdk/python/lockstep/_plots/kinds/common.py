"""What several kinds do alike."""

import dataclasses
from typing import Any, Iterator, Sequence

import numpy as np
import pandas as pd
from matplotlib.axes import Axes
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure
from matplotlib.font_manager import FontProperties

from .. import (captions, fitting, intervals, labels, omissions, results, rules, samples, shares, statistics, style,
                tables, ticks)
from ...errors import BadSpec, NoInput
from ..intervals import Numbers
from ..omissions import COUNTS, Omissions
from ..spec import Quantity, Series, Spec
from ..drawn import Drawn

MOST_PANELS = 12
MOST_IN_LEGEND = 32  # so many look different
MARGIN = 8  # points left free beside a legend
LONGEST_NAME = 2.8  # inches: what a column leaves beside the line of a legend
LOWEST_PLOT = 1.5  # inches
LEGEND_LINE = 0.4  # inches: what the line before a name takes, with the margins
UNHIDE = "\u200b"  # matplotlib leaves a label out of the legend if it begins with an underscore


def load(spec, sources):
    quantities = [own for own in spec.fields.values() if isinstance(own, Quantity)]
    value = spec["value"].inputs() if spec["value"] else []
    wanted = [*value, *spec.axes(), *spec["where"]]
    series = [own for own in spec.fields.values() if isinstance(own, Series)]
    files = [file for _, file in results.named_tables(sources)]
    if sampled := next((column for column in value if samples.is_sampled(files, column)), None):
        table = samples.read(sources, sampled, wanted)
    elif keys := [key for key in samples.KEYS if key in wanted and files[0].of_sweep and key not in files[0].header]:
        raise BadSpec(f"{spec.file}: {keys[0]} groups operations, but {', '.join(value) or 'a row'} belongs to a whole "
                      f"run; draw the value {samples.LATENCY}, with a \"statistic\" such as \"p99\"")
    else:
        table = tables.read(sources, wanted, [own.column for own in series
                                              if not own.names and wanted.count(own.column) == 1])
    table = tables.where(table, spec["where"], spec.file) if spec["where"] else table
    made = {name: column for own in quantities if own.formula
            for name, column in omissions.of_formula(table, own).items()}
    for own in series:
        if own.column == "point" and files[0].axes and not own.names:
            made["point"] = combined(table, table.axes[1:])
        elif own.parts:
            made[own.column] = combined(table, own.parts)
    return dataclasses.replace(table, frame=table.frame.assign(**made)) if made else table


def combined(table: tables.Table, columns: Sequence[str]) -> "pd.Series[str]":
    """The values of several columns as one name, such as "raft, nodes 5"."""
    first, *others = (tables.texts(table.frame[column]).str.replace(
        r"^(?=[\d.]+$)", lambda _, column=column: labels.in_series_names(column) + " ", regex=True)
        for column in columns)
    return first.str.cat(others, sep=", ") if others else first


def looks(names):
    return dict(zip(names, style.series_looks()))


def curve_looks(drawn: Drawn, joined: bool = True) -> dict[str, dict[str, Any]]:
    """The arguments of plot() for each series. Measured values are hollow points on the line of the simulated ones."""
    rows = drawn.table.drop_duplicates("series")
    origins = dict(zip(rows["series"], rows.get("origin", [""] * len(rows))))
    simulated = {name: tables.SIMULATED.join(name.rsplit(tables.MEASURED, 1)) if origin == tables.MEASURED else name
                 for name, origin in origins.items()}
    shared, found = looks(dict.fromkeys(simulated.values())), {}
    for name, origin in origins.items():
        colour, dash, marker = shared[simulated[name]]
        found[name] = {"color": colour, "linestyle": dash if joined else "none", "marker": marker, "zorder": 3}
        if origin == tables.MEASURED:
            found[name] |= {"linestyle": "none", "markerfacecolor": "white", "markersize": 4.5, "zorder": 4}
        elif origin and joined and drawn.table[drawn.table["series"] == name].shape[0] > drawn.extra["panels"]:
            found[name]["marker"] = ""
    return found


def values_of(spec: Spec, table: tables.Table) -> Numbers:
    values, wanted = omissions.values_of(table, spec["value"]), spec["value"].broke
    if np.isnan(values).all() and wanted is not None:
        raise NoInput(f"{table.files[0].path}: no run checked {rules.in_words(wanted)}, so there is no share to draw: "
                      f"{rules.why_unchecked(wanted, table.files)}")
    if np.isnan(values).all():
        raise NoInput(f"{table.files[0].path}: {spec['value'].column}: no row has a value; draw another column, "
                      "or check that operations succeeded in the runs")
    return values


def parts(spec: Spec, table: tables.Table, usable: Any, placed: Any = True) -> Iterator[tuple[str, str, Any]]:
    """(panel, series, mask of its rows among `placed`). `usable` are the rows that can be drawn. A series of runs is
    there even without such rows. No series has both simulated and measured runs."""
    all_panels, all_series = ([(spec[key].name(value) if spec[key] else "", rows)
                               for value, rows in tables.groups(table, spec[key])] for key in ("panels", "by"))
    if len(all_panels) > MOST_PANELS:
        raise BadSpec(f"{spec.file}: panels: {spec['panels'].column} has {len(all_panels)} values; "
                      f"choose {MOST_PANELS} at most with \"where\"")
    if not usable.any():
        raise NoInput(f"{table.files[0].path}: no row has both x and a value; draw other columns")
    if tables.ORIGIN in table.frame:
        origins = table.frame[tables.ORIGIN]
        all_series = [(f"{name}, {origin}" if name else origin, rows & (origins == origin).to_numpy())
                      for name, rows in all_series for origin in (tables.SIMULATED, tables.MEASURED)]
    for panel, inside in all_panels:
        for series, rows in all_series:
            if (own := inside & rows & placed).any() and (table.of_runs or (own & usable).any()):
                yield panel, series, own


def described(table: tables.Table, rows: pd.DataFrame, count: int, left_out: Omissions, key: str = "") -> Drawn:
    """The rows, without COUNTS if every point is complete, and the start of the caption. `key` explains the notes of
    the points that cover only some rows."""
    said = [tables.caption(table, count, left_out.lacking()), *left_out.notes()]
    if key and left_out.is_partial(rows).any():
        said.append(key)
    return Drawn(rows.drop(columns=COUNTS) if left_out.is_complete(rows) else rows, "; ".join(said),
                 {"omissions": left_out}, warnings=left_out.warnings())


def key_of_notes(table: tables.Table) -> str:
    return f"a percentage: the {table.rows_are} that a point covers" if table.is_sampled() else \
        "k/n: a point covers k of its n runs"


def drawn(spec: Spec, table: tables.Table, rows: pd.DataFrame, count: int, extra: dict[str, Any],
          left_out: Omissions) -> Drawn:
    """`rows`, whose first columns are the panel and the series, are what is drawn of `count` rows of the table."""
    made = described(table, rows, count, left_out, "" if spec.kind in ("ecdf", "histogram") else key_of_notes(table))
    rows, caption = made.table, made.caption
    values_of_by = rows.iloc[:, 1]
    if tables.ORIGIN in table.frame:
        split = values_of_by.str.rpartition(", ")
        rows, values_of_by = rows.assign(origin=split[2]), split[0]
        extra = extra | {"panels": rows["panel"].nunique()}
    for series, shown in ((spec["panels"], rows["panel"]), (spec["by"], values_of_by)):
        if series and count < len(table.frame):
            names = map(series.name, tables.texts(table.frame[series.column]).unique())
            if absent := sorted(set(names) - set(shown[rows["n"] > 0])):
                words = ", ".join(labels.in_series(name, series) for name in absent)
                caption += labels.unescaped(f"; nothing to draw of {labels.of_series(series)} {words}")
    return Drawn(rows if spec["panels"] else rows.drop(columns="panel"), caption, extra | made.extra,
                 tables.pooled(table, spec.axes()), captions.of_selection(spec, table), made.warnings)


def mean_interval(table: tables.Table, value: Quantity, values: Numbers) -> tuple[float, float]:
    if value.is_yes_or_no():
        return intervals.of_share(values.mean(), len(values))
    ends = intervals.of_mean(values)
    # No bar goes where no run can. The callers clip a share with shares.clipped(), whatever its statistic is.
    if labels.kind_of(table, value.column) in ("duration", "instant"):
        return tuple(np.clip(ends, *sorted((end - value.subtract) / value.divide for end in (0, np.inf))))
    return ends


def interval(table: tables.Table, value: Quantity, own: "pd.Series[float]", statistic: str) -> tuple[float, float]:
    """`own` is a part of table.by_run()."""
    if table.is_sampled():
        of = statistics.named(statistic)
        each = np.array([of(run.to_numpy()) for _, run in own.groupby(level=0)])
        low, high = intervals.across_runs(of(own.to_numpy()), each)
        return tuple(np.clip((low, high), 0, 1)) if value.is_yes_or_no() else (np.maximum(low, own.min()), high)
    if statistic == "mean":
        return mean_interval(table, value, own.to_numpy())
    q = statistics.quantile_in(statistic)
    return intervals.UNKNOWN if q is None else intervals.of_quantile(own.to_numpy(), q)


def open_above(rows: pd.DataFrame) -> pd.DataFrame:
    """The interval of a statistic of lower bounds has no upper end."""
    return rows.assign(high=rows["high"].where(rows[omissions.LOWER_BOUNDS] == 0))


def said_of_intervals(rows: pd.DataFrame) -> str:
    low = rows["low"][rows["n"] > 0]
    if low.isna().all():
        return "; too few runs for intervals"
    return "; bars: its 95 % interval" + (", where runs are enough" if low.isna().any() else "")


def bars(axes: Axes, at: Any, low: Any, high: Any, across: bool = False, **look: Any) -> None:
    """One line with gaps; its markers are the caps. With `across`, the bars are horizontal."""
    ends = np.column_stack([low, high, np.full(len(at), np.nan)])
    ends[np.isclose(ends[:, 0], ends[:, 1], rtol=1e-9, atol=0)] = np.nan
    line = (np.repeat(np.asarray(at), 3), ends.ravel())
    axes.plot(*(line[::-1] if across else line), marker="|" if across else "_", linewidth=0.8, markeredgewidth=0.8,
              label="_" if across else ticks.BARS, **look)


def grid_of(spec: Spec, drawn: Drawn) -> tuple[int, int]:
    """Rows and columns of the panels."""
    count = drawn.table["panel"].nunique() if spec.fields.get("panels") else 1
    across = 1 if spec["size"] != "page" else 2 if count == 4 else min(count, 3)
    return -(-count // across), across


def height(spec: Spec, drawn: Drawn, width: float) -> float:
    down, across = grid_of(spec, drawn)
    return max(width * 0.62, LOWEST_PLOT) if down * across == 1 else 0.6 + 1.7 * down


def panels(figure: Figure, spec: Spec, drawn: Drawn) -> list[tuple[Axes, pd.DataFrame]]:
    """Axes of the same scales, each with its rows of what is drawn."""
    if not spec["panels"]:
        return [(figure.subplots(), drawn.table)]
    grid, title, found = grid_of(spec, drawn), title_of(spec["panels"]), []
    for place, (name, rows) in enumerate(drawn.table.groupby("panel", sort=False), 1):
        first = found[0][0] if found else None
        axes = figure.add_subplot(*grid, place, sharex=first, sharey=first)
        axes.set_title(f"{title}{': ' if title else ''}{labels.in_series(name, spec['panels'])}", fontsize=8)
        found.append((axes, rows))
    return found


def title_of(series: Series | None) -> str:
    """What its values are values of; names that somebody gave speak for themselves."""
    if series is None or series.label is None and (series.names or series.column in (tables.SWEEP, "point")):
        return ""
    return labels.of_series(series) if series.label is None else series.label


def name_places(axes: Axes, names: Sequence[str]) -> None:
    """At 0, 1, 2, … along x."""
    axes.set_xticks(range(len(names)), names)
    axes.set_xlim(-0.5, len(names) - 0.5)
    axes.grid(False, axis="x")


def axis(axes, which, quantity):
    """Label, scale and ends of an axis; after all panels are drawn, since they share the ends."""
    if which == "x" or axes.get_subplotspec().is_first_col():
        getattr(axes, f"set_{which}label")(quantity.axis_label())
    if quantity.log:
        getattr(axes, f"set_{which}scale")("log")
    ticks.cover(axes, which, quantity.low, quantity.high)
    shares.confine(axes, which, quantity)


def legend_name(name: str, series: Series | None = None) -> str:
    """The label of a line or an area that is named after a value of the data."""
    return UNHIDE * name.startswith("_") + labels.in_series(name, series)


def legend(figure, series=None, handles=None):
    """Above the axes, where it hides nothing: in one line, or in as many as it needs. output.figure() makes room."""
    handles = handles or [handle for axes in figure.axes for handle in axes.get_legend_handles_labels()[0]]
    font = FontProperties(size=7)
    longest = min(LONGEST_NAME, figure.get_figwidth() - LEGEND_LINE)
    named = {fitting.wrapped(handle.get_label(), font, longest): handle for handle in handles}
    title, names = title_of(series), list(named)[:MOST_IN_LEGEND]
    if len(named) > len(names):
        title += f" (the first {len(names)} of {len(named)})"
    renderer = FigureCanvasAgg(figure).get_renderer()
    room = figure.bbox.width - MARGIN * figure.dpi / 72
    title = fitting.wrapped(title, font, room / figure.dpi)
    for columns in sorted({-(-len(names) // lines) for lines in range(1, len(names) + 1)}, reverse=True):
        made = figure.legend([named[name] for name in names], names, ncols=columns, loc="upper center",
                             title=title or None, title_fontsize=7, borderaxespad=0, borderpad=0.2, labelspacing=0.3,
                             columnspacing=1.2, handlelength=2.2, handletextpad=0.5)
        for text in made.get_texts():
            text.set_text(text.get_text().removeprefix(UNHIDE))
        if columns == 1 or made.get_window_extent(renderer).width <= room:
            return
        made.remove()
