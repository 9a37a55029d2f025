"""Keeps the intervals and the axis of a share between 0 and 1, without hiding the points at either end."""

from typing import Any

import numpy as np
import pandas as pd
from matplotlib import ticker
from matplotlib.axes import Axes
from matplotlib.transforms import Bbox, TransformedBbox

from .spec import Quantity

SHARE = (0.0, 1.0)
OVERHANG = 0.05  # of an axis: enough for half a marker on the shortest one
ROUNDING = 1e-9


def clipped(rows: pd.DataFrame, value: Quantity, *columns: str) -> pd.DataFrame:
    """Student's t and the standard error do not know that a share has bounds."""
    if value.bounds is None:
        return rows
    return rows.assign(**{column: rows[column].clip(*value.bounds) for column in columns})


def is_within(values: Any, bounds: tuple[float, float]) -> bool:
    numbers = np.asarray(values, dtype=float)
    return not ((numbers < bounds[0] - ROUNDING) | (numbers > bounds[1] + ROUNDING)).any()


def confine(axes: Axes, which: str, quantity: Quantity) -> None:
    """Call it after the limits are set. A limit that the spec gives stays, but no tick lies beyond the bounds."""
    if quantity.bounds is None:
        return
    axis, (least, most) = getattr(axes, f"{which}axis"), quantity.bounds
    low, high = axis.get_view_interval()
    # Around a single value, matplotlib invents a narrow range that suggests a precision which is not there.
    panels = getattr(axes, f"get_shared_{which}_axes")().get_siblings(axes)
    data = [end for own in panels for end in getattr(own.dataLim, f"interval{which}") if np.isfinite(end)]
    if not quantity.log and data and max(data) - min(data) < ROUNDING:
        low, high = least, most
    low = max(low, least) if quantity.low is None else quantity.low
    high = min(high, most) if quantity.high is None else quantity.high
    if low >= high:  # the spec asks for a range in which no share can lie
        return
    getattr(axes, f"set_{which}lim")(low, high)
    if low < least or high > most:
        axis.set_major_locator(ticker.FixedLocator([at for at in axis.get_majorticklocs()
                                                    if is_within(at, quantity.bounds)]))
    overhang(axes, which, quantity.bounds, abs(low - least) < ROUNDING, abs(high - most) < ROUNDING)


def overhang(axes: Axes, which: str, bounds: tuple[float, float], below: bool, above: bool) -> None:
    """Lets markers and lines on the edge of the axes be drawn whole. A formula that leaves the bounds is still cut."""
    lines = [line for line in axes.lines if is_within(getattr(line, f"get_{which}data")(), bounds)]
    for artist in (*lines, *axes.patches, *axes.collections):
        # Both axes may be shares, so the other direction stays as it is.
        corners = axes.transAxes.inverted().transform(artist.get_clip_box().get_points()).round(6)
        corners[:, "xy".index(which)] = -OVERHANG * below, 1 + OVERHANG * above
        artist.set_clip_box(TransformedBbox(Bbox(corners), axes.transAxes))
        artist.set_in_layout(False)
