"""The median of a value along x, with bands between its quantiles."""

from .. import marks, statistics
from . import along, common


def data(spec, sources):
    at = sorted({0.5, *(q for pair in spec["bands"] for q in pair)})
    table = common.load(spec, sources)
    drawn = along.points(spec, table, [*(f"q{q:g}" for q in at), "low", "high"], lambda own: [
        *statistics.quantiles(own, at), *common.interval(table, spec["value"], own, "median")])
    shares = ", ".join(f"{100 * low:g} to {100 * high:g} %" for low, high in spec["bands"])
    bars = common.said_of_intervals(drawn.table) if spec["bars"] == "interval" else ""
    drawn.caption += f". Points: median{bars}; bands: {shares}"
    return drawn


def draw(figure, spec, drawn):
    looks = common.curve_looks(drawn, drawn.extra["x"].ordered)
    for axes, rows in common.panels(figure, spec, drawn):
        for name, own in rows.groupby("series", sort=False):
            colour, at = looks[name]["color"], drawn.extra["at"][own.index] + along.aside(drawn, name)
            joined = looks[name]["linestyle"] != "none"
            for i, (low, high) in enumerate(spec["bands"]):
                band = axes.fill_between if joined else axes.vlines
                band(at, own[f"q{low:g}"], own[f"q{high:g}"], color=colour, alpha=0.15 + 0.12 * i,
                     linewidth=0 if joined else 8)
            if spec["bars"] == "interval":
                common.bars(axes, at, own["low"], marks.upper_ends(own, "q0.5"), color=colour)
            axes.plot(at, own["q0.5"], **looks[name], label=common.legend_name(name, spec["by"]))
        along.mark_points(axes, spec, drawn, rows, "q0.5", looks)
    for axes in figure.axes:
        along.name_axes(axes, drawn)
    common.legend(figure, spec["by"])
