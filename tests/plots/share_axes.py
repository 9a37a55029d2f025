"""The axis of a share stays between 0 and 1 in every kind of figure, and the points at its ends stay visible."""

import pathlib
from typing import Any

import numpy as np

from looking import KINDS, data_of, figure_of, sweep, ticks_of

ONE_POINT = {"config.election_timeout": "1..2 s", "workload.value_bytes": 10}


def expect_inside(checks: Any, axis: Any, what: str) -> None:
    shown = [*axis.get_view_interval(), *(tick.get_loc() for tick in ticks_of(axis))]
    checks.that(-1e-9 <= min(shown) and max(shown) <= 1 + 1e-9, f"{what}: limits and ticks", shown)


def check_every_kind(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    table = sweep(scratch)
    for kind, keys in KINDS.items():
        for value in ("availability", "disk_utilisation", {"broke": True}):
            more = {"style": "violin"} if kind == "box" and value != "availability" else {}
            made, drawn = figure_of({"kind": kind, "value": value, "where": ONE_POINT} | keys | more, table)
            axes, what = made.axes[-1], f"{kind} of {value}"  # the last axes of a heat map are its colour bar
            for axis in (axes.xaxis, axes.yaxis) if kind in ("ecdf", "histogram") else (axes.yaxis,):
                expect_inside(checks, axis, what)
                low, high = axis.get_data_interval()
                checks.that(-1e-9 <= low and high <= 1 + 1e-9, f"{what}: nothing is drawn outside", (low, high))


def check_intervals(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    table = sweep(scratch)
    keys = {"kind": "lines", "x": "network.loss", "value": "availability", "where": ONE_POINT}
    rows = data_of(keys | {"statistic": "median", "bars": "standard_error"}, table)[1].table
    checks.equal((rows["high"][0], rows["low"][1]), (1, 0), "a standard error around a median")
    (scratch / "own.csv").write_text("n,link_utilisation,availability\n1,1,99.9\n1,0.2,99.5\n")
    rows = data_of({"kind": "lines", "x": "n", "value": "link_utilisation"}, scratch / "own.csv")[1].table
    checks.equal((rows["low"][0], rows["high"][0]), (0, 1), "a utilisation without a manifest")
    for value in ("availability", {"formula": "2 / link_utilisation"}):
        made, drawn = figure_of({"kind": "lines", "x": "n", "value": value}, scratch / "own.csv")
        checks.that(made.axes[0].get_ylim()[1] >= drawn.table["high"][0] > drawn.table["y"][0] > 1,
                    f"{value} is no share here", drawn.table.to_string())


def check_scales(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    table = sweep(scratch)
    lines = {"kind": "lines", "x": "network.loss", "where": ONE_POINT}
    for keys in (lines | {"value": {"column": "availability", "log": True}},
                 {"kind": "ecdf", "value": "latency_p999_ms", "tail": True}):
        expect_inside(checks, figure_of(keys, table)[0].axes[0].yaxis, f"logarithmic {keys['kind']}")
    axes = figure_of(lines | {"value": {"column": "availability", "divide": 0.01}}, table)[0].axes[0]
    checks.equal(axes.get_ylim(), (0, 100), "in per cent")
    expect_inside(checks, axes.xaxis, "a probability of the scenario along x")
    axes = figure_of(lines | {"value": {"column": "availability", "from": -0.5, "to": 1.5}}, table)[0].axes[0]
    at = [tick.get_loc() for tick in ticks_of(axes.yaxis)]
    checks.equal((axes.get_ylim(), min(at), max(at)), ((-0.5, 1.5), 0, 1), "the spec's limits stay, without ticks")
    axes = figure_of(lines | {"value": {"column": "availability", "log": True}, "statistic": "median",
                              "bars": "none"}, table)[0].axes[0]
    checks.equal([x for line in axes.lines if line.get_marker() == "v" for x in line.get_xdata()], [0.05],
                 "an arrowhead stands for 0 on a logarithmic axis")


def check_points_at_the_ends(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    (scratch / "t.csv").write_text("n,success_share\n1,0\n2,1\n3,0.5\n")
    for value, points in (("success_share", ((1, 0, -1), (2, 1, 1))),
                          ({"column": "success_share", "from": 0.8}, ((2, 1, 1),))):
        made, _ = figure_of({"kind": "lines", "x": "n", "value": value}, scratch / "t.csv")
        made.canvas.draw()
        pixels = np.asarray(made.canvas.buffer_rgba())[::-1]
        for n, share, outwards in points:
            x, y = made.axes[0].transData.transform((n, share))
            checks.equal(tuple(pixels[int(y + 4 * outwards), int(x)][:3]), (0x00, 0x72, 0xB2),
                         f"the outer half of the marker at {share} of {value}")


CHECKS = (check_every_kind, check_intervals, check_scales, check_points_at_the_ends)
