"""What a kind of figure computes from its sources."""

import dataclasses
from typing import Any

import pandas as pd


@dataclasses.dataclass
class Drawn:
    table: pd.DataFrame  # goes to FILE.csv
    caption: str
    extra: dict[str, Any] = dataclasses.field(default_factory=dict)
    pooled: list[str] = dataclasses.field(default_factory=list)  # axes of the sweep that it does not show
    selection: str = ""  # the end of the caption, which names the filter and the pooled axes
    warnings: list[str] = dataclasses.field(default_factory=list)  # for the terminal
