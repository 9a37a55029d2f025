"""Draws one figure for lockstep.Plot. The caller's settings of matplotlib are neither used nor changed."""

import contextlib
import io
import pathlib
from typing import Any, Iterator

import matplotlib.style

from . import fonts, kinds, output, remarks, style
from ..errors import UserError
from .plot import chosen, warn_of_results
from .results import Result


@contextlib.contextmanager
def own_style() -> Iterator[None]:
    with matplotlib.style.context("default"):
        style.use()
        yield


class Drawing:
    def __init__(self, inputs: list[Result], keys: dict[str, Any]) -> None:
        _, self._spec, sources = chosen(inputs, keys)
        module = kinds.module(self._spec.kind)
        self._drawn = module.data(self._spec, sources)
        warn_of_results(self._spec, self._drawn, sources)
        remarks.repeat(sources)
        with own_style():
            self.figure = output.figure(self._spec, self._drawn, module)
        self.table = self._drawn.table
        self.caption: str = output.caption_of(self._spec, self._drawn)
        given = [repr({own.name: output.shown(own)} if own.name else output.shown(own)) for own in inputs]
        self._call = f"lockstep.plot({', '.join(given + [f'{key}={value!r}' for key, value in keys.items()])})"

    def save(self, figure: Any, path: pathlib.Path) -> list[pathlib.Path]:
        if path.suffix[1:].lower() not in output.FORMATS:
            raise UserError(f"{path}: unknown image format; the name must end in .svg, .pdf or .png")
        with own_style():
            return list(output.write(figure, self._spec, self._drawn, path.with_suffix(""), [path.suffix[1:]],
                                     self._call))


def svg_of(figure: Any) -> str:
    text = io.StringIO()
    with own_style(), fonts.quiet():
        figure.savefig(text, format="svg", metadata={"Date": None})
    return text.getvalue()
