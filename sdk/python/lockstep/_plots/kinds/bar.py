"""Grouped bars: a group for each value of x and a bar for each series, with the statistics of `lines`."""

from matplotlib.figure import Figure

from .. import marks, style
from ..spec import Spec
from ..drawn import Drawn
from . import common, lines
from .along import name_axes

GROUP_WIDTH = 0.8
HATCHES = ("", "//////", "------", "\\\\\\\\\\\\", "xxxxxx")  # for print without colour

data = lines.data


def draw(figure: Figure, spec: Spec, drawn: Drawn) -> None:
    names = list(dict.fromkeys(drawn.table["series"]))
    looks, width = common.looks(names), GROUP_WIDTH / len(names)
    handles = []
    for axes, rows in common.panels(figure, spec, drawn):
        middles = drawn.extra["at"][rows.index] + width * (rows["series"].map(names.index) - (len(names) - 1) / 2)
        for name, own in rows.groupby("series", sort=False):
            place, at = names.index(name), middles[own.index]
            handles.append(axes.bar(at, own["y"], width, color=looks[name][0], hatch=HATCHES[place % len(HATCHES)],
                                    edgecolor="white", linewidth=0.3,
                                    label=common.legend_name(name, spec["by"]) or "_"))
            common.bars(axes, at, own["low"], marks.upper_ends(own, "y"), color=style.INK,
                        markersize=min(4, 100 / len(rows)))
            lines.draw_published(axes, spec, own, at)
        lines.draw_curves(axes, drawn, rows, {name: look[0] for name, look in looks.items()})
        marks.at_points(axes, drawn, rows, middles, rows["y"], by=spec["by"])
    for axes in figure.axes:
        name_axes(axes, drawn)
        handles += axes.lines
    common.legend(figure, spec["by"], [handle for handle in handles if not handle.get_label().startswith("_")])
