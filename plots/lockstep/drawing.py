"""The figures of `lockstep plot`, for a notebook. The caller's settings of matplotlib are neither used nor changed."""

import contextlib
import io
import os
import pathlib
from typing import Any, Iterator, Mapping

import matplotlib.style

from .. import kinds, output, style
from ..errors import UserError
from ..plot import chosen
from ..results import Place, Result


@contextlib.contextmanager
def own_style() -> Iterator[None]:
    with matplotlib.style.context("default"):
        style.use()
        yield


class Plot:
    """`figure` is matplotlib's, and may be changed before save(); `table` has the numbers that are drawn."""

    def __init__(self, inputs: list[Result], keys: dict[str, Any]) -> None:
        _, self._spec, sources = chosen(inputs, keys)
        module = kinds.module(self._spec.kind)
        self._drawn = module.data(self._spec, sources)
        with own_style():
            self.figure = output.figure(self._spec, self._drawn, module)
        self.table = self._drawn.table
        self.caption: str = output.caption_of(self._spec, self._drawn)
        given = [repr({own.name: output.shown(own)} if own.name else output.shown(own)) for own in inputs]
        self._call = f"lockstep.plot({', '.join(given + [f'{key}={value!r}' for key, value in keys.items()])})"

    def save(self, file: Place) -> list[pathlib.Path]:
        """As .svg, .pdf or .png, with the files that `lockstep plot` leaves beside it; returns their paths."""
        path = pathlib.Path(file)
        if path.suffix[1:].lower() not in output.FORMATS:
            raise UserError(f"{path}: unknown image format; the name must end in .svg, .pdf or .png")
        with own_style():
            return list(output.write(self.figure, self._spec, self._drawn, path.with_suffix(""), [path.suffix[1:]],
                                     self._call))

    def _repr_svg_(self) -> str:
        text = io.StringIO()
        with own_style():
            self.figure.savefig(text, format="svg", metadata={"Date": None})
        return text.getvalue()


def plot(*inputs: Place | Mapping[str, Place], **keys: Any) -> Plot:
    """Of a spec's file, results, or {name: results}, in the order of the command; `keys` are those of a spec."""
    named = [pair for own in inputs for pair in (own.items() if isinstance(own, Mapping) else [("", own)])]
    if not named or not all(isinstance(path, (str, os.PathLike)) for _, path in named):
        raise UserError("plot: draws folders and files; give it paths, or what open(), run() and sweep() return")
    return Plot([Result(path, str(name)) for name, path in named], keys)
