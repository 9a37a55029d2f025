"""The figures of `lockstep plot`, for scripts and notebooks."""

import os
import pathlib
from typing import Any, Mapping, Sequence

from ._internal.folders import Place
from ._internal.plotting import plotting
from .errors import UserError


class Plot:
    """A figure. `figure` is matplotlib's, and may be changed before save(). `table` has the numbers that are drawn."""

    def __init__(self, inputs: Sequence[Place], keys: dict[str, Any]) -> None:
        self._drawing = plotting("drawing").Drawing(inputs, keys)
        self.figure = self._drawing.figure
        self.table = self._drawing.table
        self.caption: str = self._drawing.caption

    def save(self, file: Place) -> list[pathlib.Path]:
        """Writes a .svg, .pdf or .png file, and the files that `lockstep plot` puts beside it. Returns their paths."""
        return list(self._drawing.save(self.figure, pathlib.Path(file)))

    def _repr_svg_(self) -> str:
        return str(plotting("drawing").svg_of(self.figure))


def plot(*inputs: Place | Mapping[str, Place], **keys: Any) -> Plot:
    """Draws results, as `lockstep plot` does. Needs matplotlib, pandas and scipy.

    The inputs are a spec's file, results or {name: results}, in the order of the command. `keys` are those of a spec.
    The caller's settings of matplotlib are neither used nor changed.
    """
    named = [pair for own in inputs for pair in (own.items() if isinstance(own, Mapping) else [("", own)])]
    if not named or not all(isinstance(path, (str, os.PathLike)) for _, path in named):
        raise UserError("plot: draws folders and files; give it paths, or what open(), run() and sweep() return")
    return Plot([plotting("results").Result(path, str(name)) for name, path in named], keys)
