"""The kinds of figures. Each module has

data(spec, sources) -> Drawn       what is drawn, as a tidy table, and the caption
draw(figure, spec, drawn)          draws it, and computes nothing
"""

import importlib

from ..drawn import Drawn  # noqa: F401 (its released place)


def module(kind):
    return importlib.import_module(f"{__name__}.{kind}")
