"""What a campaign had reached after each number of runs: its states, events and fault cases."""

import io
import pathlib
from typing import Sequence

import pandas as pd
from matplotlib.figure import Figure

from .. import choose, saved_table, style, tables, ticks, units
from ...errors import BadSpec, NoInput
from ..._internal.installation import COMMAND
from ..drawn import Drawn
from ..results import Place
from ..spec import Spec, parse_json
from . import common


def read(path: pathlib.Path) -> pd.DataFrame:
    try:
        if path.suffix.lower() == ".json":
            table = pd.DataFrame(parse_json(path)["growth"]["curve"])
        else:
            table = pd.read_csv(io.StringIO(saved_table.to_text(path, saved_table.contents(path))))
        table = table[list(choose.GROWTH_COLUMNS)].astype("int64")
        if table["run"].iloc[0] != 0 or not all(table[name].is_monotonic_increasing for name in table):
            raise ValueError("its numbers do not grow from run 0")
    except (LookupError, TypeError, ValueError):
        raise BadSpec(f"{path}: has no growth curve of a campaign; run {COMMAND} fuzz, and plot its "
                      f"{choose.GROWTH_FILE} or the output of --json") from None
    return table


def data(spec: Spec, sources: Sequence[Place]) -> Drawn:
    if len(sources) != 1:
        raise BadSpec(f"{sources[-1]}: a plot of kind growth shows one campaign; plot them one by one")
    path = pathlib.Path(sources[0])
    table = read(path / choose.GROWTH_FILE if path.is_dir() else path)
    counts, runs = table.set_index("run"), int(table["run"].iloc[-1])
    if runs == 0 or not counts.iloc[-1].any():
        raise NoInput(f"{path}: no run of the campaign reached anything; read its summary, and run it again")
    last = int(counts.sum(axis=1).idxmax())
    news = f"Vertical line: the last new one, in run {tables.count(last)}" if last else "All were in the corpus already"
    caption = f"{tables.count(runs)} run{'s' * (runs > 1)}. {news}. A flat curve does not show that no bug is left"
    return Drawn(table, caption, {"last": last})


def height(spec: Spec, drawn: Drawn, width: float) -> float:
    return 2.2


def draw(figure: Figure, spec: Spec, drawn: Drawn) -> None:
    axes, table = figure.subplots(), drawn.table
    first = 1 if spec["log"] else 0
    for name, (colour, dash, marker) in zip(table.columns[1:], style.series_looks()):
        if table[name].any():
            axes.step(table["run"].clip(lower=first), table[name], where="post", color=colour, linestyle=dash,
                      marker=marker, markevery=[-1], clip_on=False, label=units.of_identifier(name))
    if drawn.extra["last"]:
        axes.axvline(drawn.extra["last"], color=style.QUIET, linewidth=0.8)
    axes.set(xlabel="runs", ylabel="number reached", xscale="log" if spec["log"] else "linear")
    ticks.cover(axes, "x", first, max(2, table["run"].iloc[-1]))
    ticks.cover(axes, "y", 0)
    common.legend(figure)
