"""What several kinds do alike."""

from typing import Any, Iterator, Sequence

import numpy as np
import pandas as pd
from matplotlib import ticker
from matplotlib.axes import Axes
from matplotlib.backends.backend_agg import FigureCanvasAgg
from matplotlib.figure import Figure

from .. import intervals, labels, style, tables
from ...errors import BadSpec, NoInput
from ..intervals import Numbers
from ..spec import Quantity, Series, Spec
from . import Drawn

MOST_PANELS = 12
MOST_IN_LEGEND = 32  # so many look different
MARGIN = 8  # points left free beside a legend
UNHIDE = "\u200b"  # matplotlib leaves a label out of the legend if it begins with an underscore


def load(spec, sources):
    value = [spec["value"].column] if spec["value"] else []
    wanted = [*value, *spec.axes(), *spec["where"]]
    series = [own for own in spec.fields.values() if isinstance(own, Series) and not own.names]
    table = tables.read(sources, wanted, [own.column for own in series if wanted.count(own.column) == 1])
    return tables.where(table, spec["where"], spec.file) if spec["where"] else table


def looks(names):
    return dict(zip(names, style.series_looks()))


def values_of(spec: Spec, table: tables.Table) -> Numbers:
    values = tables.numbers(table, spec["value"])
    if np.isnan(values).all():
        raise NoInput(f"{table.files[0].path}: {spec['value'].column}: no row has a value; draw another column")
    return values


def parts(spec: Spec, table: tables.Table, usable: Any) -> Iterator[tuple[str, str, Any]]:
    """(panel, series, mask of its rows among `usable`), of those that have any."""
    all_panels, all_series = ([(spec[key].name(value) if spec[key] else "", rows)
                               for value, rows in tables.groups(table, spec[key])] for key in ("panels", "by"))
    if len(all_panels) > MOST_PANELS:
        raise BadSpec(f"{spec.file}: panels: {spec['panels'].column} has {len(all_panels)} values; "
                      f"choose {MOST_PANELS} at most with \"where\"")
    if not usable.any():
        raise NoInput(f"{table.files[0].path}: no row has both x and a value; draw other columns")
    for panel, inside in all_panels:
        for series, rows in all_series:
            if (own := inside & rows & usable).any():
                yield panel, series, own


def drawn(spec: Spec, table: tables.Table, rows: pd.DataFrame, count: int, extra: dict[str, Any]) -> Drawn:
    """`rows`, whose first columns are the panel and the series, are what is drawn of `count` rows of the table."""
    caption = tables.caption(table, count)
    for series, shown in ((spec["panels"], rows["panel"]), (spec["by"], rows.iloc[:, 1])):
        if series and count < len(table.frame):
            names = map(series.name, tables.texts(table.frame[series.column]).unique())
            if absent := sorted(set(names) - set(shown)):
                caption += f"; nothing to draw of {series.column} {', '.join(absent)}"
    return Drawn(rows if spec["panels"] else rows.drop(columns="panel"), caption, extra,
                 tables.pooled(table, spec.axes()))


def mean_interval(table: tables.Table, value: Quantity, values: Numbers) -> tuple[float, float]:
    if value.is_yes_or_no():
        return intervals.of_share(values.mean(), len(values))
    ends = intervals.of_mean(values)
    # No bar goes where no run can.
    if most := {"share": 1, "duration": np.inf, "instant": np.inf}.get(labels.kind_of(table, value.column)):
        return tuple(np.clip(ends, *sorted((end - value.subtract) / value.divide for end in (0, most))))
    return ends


def said_of_intervals(low: pd.Series) -> str:
    if low.isna().all():
        return "; too few runs for intervals"
    return "; bars: its 95 % interval" + (", where runs are enough" if low.isna().any() else "")


def bars(axes: Axes, at: Any, low: Any, high: Any, across: bool = False, **look: Any) -> None:
    """One line with gaps; its markers are the caps. With `across`, the bars are horizontal."""
    ends = np.column_stack([low, high, np.full(len(at), np.nan)])
    ends[ends[:, 0] == ends[:, 1]] = np.nan
    line = (np.repeat(np.asarray(at), 3), ends.ravel())
    axes.plot(*(line[::-1] if across else line), marker="|" if across else "_", linewidth=0.8, markeredgewidth=0.8,
              **look)


def grid_of(spec: Spec, drawn: Drawn) -> tuple[int, int]:
    """Rows and columns of the panels."""
    count = drawn.table["panel"].nunique() if spec.fields.get("panels") else 1
    across = 1 if spec["size"] == "column" else 2 if count == 4 else min(count, 3)
    return -(-count // across), across


def height(spec: Spec, drawn: Drawn, width: float) -> float:
    down, across = grid_of(spec, drawn)
    return width * 0.62 if down * across == 1 else 0.6 + 1.7 * down


def panels(figure: Figure, spec: Spec, drawn: Drawn) -> list[tuple[Axes, pd.DataFrame]]:
    """Axes of the same scales, each with its rows of what is drawn."""
    if not spec["panels"]:
        return [(figure.subplots(), drawn.table)]
    grid, title, found = grid_of(spec, drawn), title_of(spec["panels"]), []
    for place, (name, rows) in enumerate(drawn.table.groupby("panel", sort=False), 1):
        first = found[0][0] if found else None
        axes = figure.add_subplot(*grid, place, sharex=first, sharey=first)
        axes.set_title(labels.wrapped(f"{title}{': ' if title else ''}{labels.of_value(name, spec['panels'].names)}",
                                      30 if grid[1] == 3 else 46), fontsize=8)
        found.append((axes, rows))
    return found


def title_of(series: Series | None) -> str:
    """What its values are values of; names that somebody gave speak for themselves."""
    if series is None or series.label is None and (series.names or series.column == tables.SWEEP):
        return ""
    return labels.of_column(series.column) if series.label is None else series.label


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
        plain_ticks(getattr(axes, f"{which}axis"))
    ends = {("left" if which == "x" else "bottom"): quantity.low,
            ("right" if which == "x" else "top"): quantity.high}
    getattr(axes, f"set_{which}lim")(**{k: v for k, v in ends.items() if v is not None})


def plain_ticks(axis):
    """1, 2, 5, 10, … in place of powers of ten, where there is room for them."""
    low, high = axis.get_data_interval()
    if low > 0 and high / low < 1000:
        axis.set_major_locator(ticker.LogLocator(subs=(1, 2, 5)))
        axis.set_major_formatter(ticker.FuncFormatter(lambda value, _: f"{value:g}"))
        axis.set_minor_formatter(ticker.NullFormatter())


def legend_name(name: str, series: Series | None = None) -> str:
    """The label of a line or an area that is named after a value of the data."""
    return UNHIDE * name.startswith("_") + labels.of_value(name, series.names if series else None)


def legend(figure, series=None, handles=None):
    """Above the axes, where it hides nothing: in one line, or in as many as it needs. output.figure() makes room."""
    handles = handles or [handle for axes in figure.axes for handle in axes.get_legend_handles_labels()[0]]
    named = {labels.wrapped(handle.get_label(), 52): handle for handle in handles}
    title, names = title_of(series), list(named)[:MOST_IN_LEGEND]
    if len(named) > len(names):
        title += f" (the first {len(names)} of {len(named)})"
    renderer = FigureCanvasAgg(figure).get_renderer()
    room = figure.bbox.width - MARGIN * figure.dpi / 72
    for columns in sorted({-(-len(names) // lines) for lines in range(1, len(names) + 1)}, reverse=True):
        made = figure.legend([named[name] for name in names], names, ncols=columns, loc="upper center",
                             title=title or None, title_fontsize=7, borderaxespad=0, borderpad=0.2, labelspacing=0.3,
                             columnspacing=1.2, handlelength=2.2, handletextpad=0.5)
        for text in made.get_texts():
            text.set_text(text.get_text().removeprefix(UNHIDE))
        if columns == 1 or made.get_window_extent(renderer).width <= room:
            return
        made.remove()
