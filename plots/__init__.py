"""The commands `plot`, `saturate`, `evaluate` and `reproduce`, and the comparisons with papers.

The modules that draw are in the package `lockstep`. They can be imported from here too, under their released names.
"""

import importlib.machinery
import pathlib
import sys
from types import ModuleType

_ROOT = pathlib.Path(__file__).resolve().parents[1]  # a checkout, or share/lockstep of an installation
if _ROOT.match("lockstep/_prefix/share/lockstep"):  # the wheel
    _FOLDER = _ROOT.parents[3]
else:
    _FOLDER = _ROOT / "sdk/python" if (_ROOT / "sdk").is_dir() else _ROOT / "python"
sys.path.append(str(_FOLDER))

from _lockstep_loader import load  # noqa: E402


class _MovedModules:
    """A finder and loader that makes a released name refer to the module at its new place."""

    @staticmethod
    def place_of(name: str) -> str | None:
        package, _, rest = name.partition(".")
        if package != __name__:
            return None
        path = _FOLDER / "lockstep/_plots" / rest.replace(".", "/")
        if path.is_dir() or path.with_suffix(".py").is_file():
            return "._plots." + rest
        return {"errors": ".errors", "installation": "._internal.installation"}.get(rest)

    def find_spec(self, name: str, path: object, target: object = None) -> importlib.machinery.ModuleSpec | None:
        return importlib.machinery.ModuleSpec(name, self) if self.place_of(name) else None  # type: ignore[arg-type]

    def create_module(self, spec: object) -> None:
        """Accepts the default module, which exec_module() replaces."""

    def exec_module(self, module: ModuleType) -> None:
        sys.modules[module.__name__] = load(self.place_of(module.__name__) or "")


sys.meta_path.insert(0, _MovedModules())
