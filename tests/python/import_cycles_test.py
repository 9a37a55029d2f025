#!/usr/bin/env python3
"""The modules in sdk/python import each other without a cycle.

Every import counts: at the top level, inside a function, under TYPE_CHECKING, and through import_module() or
plotting(). Importing a submodule does not count as importing the packages around it.
"""

import ast
import graphlib
import importlib.util
import pathlib
import unittest

SDK = pathlib.Path(__file__).resolve().parents[2] / "sdk/python"
# These import what their callers name. Calls of plotting() count instead, and the loader is outside the package.
IMPORT_FOR_CALLERS = ("lockstep/_internal/plotting.py", "_lockstep_loader.py")


def module_name(path):
    return path.removesuffix(".py").removesuffix("/__init__").replace("/", ".")


def imported_by_call(call, path, modules):
    function = ast.unparse(call.func).rpartition(".")[2]
    if function not in ("plotting", "import_module", "__import__") or path in IMPORT_FOR_CALLERS:
        return set()
    name = call.args[0]
    if isinstance(name, ast.Constant) and not name.value.startswith("."):
        return {f"lockstep._plots.{name.value}" if function == "plotting" else name.value}
    if ast.unparse(name).startswith("f'{__name__}."):
        return {module for module in modules if module.startswith(module_name(path) + ".")}
    raise ValueError(f"{path}:{call.lineno}: cannot tell which module this imports; use an import statement")


def imported_by(path, text, modules):
    package = path.rpartition("/")[0].replace("/", ".")
    found = set()
    for node in ast.walk(ast.parse(text, path)):
        if isinstance(node, ast.Import):
            found |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom):
            base = importlib.util.resolve_name("." * node.level + (node.module or ""), package)
            found |= {f"{base}.{alias.name}" if f"{base}.{alias.name}" in modules else base for alias in node.names}
        elif isinstance(node, ast.Call):
            found |= imported_by_call(node, path, modules)
    return found & modules


def import_graph(files):
    """For each module, those among `files` that it imports. `files` maps paths to texts."""
    modules = set(map(module_name, files))
    return {module_name(path): sorted(imported_by(path, text, modules)) for path, text in sorted(files.items())}


def cycle_in(graph):
    """The modules of one cycle, each of which imports the next, or an empty list."""
    try:
        graphlib.TopologicalSorter(graph).prepare()
    except graphlib.CycleError as error:
        return error.args[1][:0:-1]
    return []


class Package(unittest.TestCase):
    def test_has_no_cycle(self):
        graph = import_graph({file.relative_to(SDK).as_posix(): file.read_text(encoding="utf-8")
                              for file in SDK.rglob("*.py")})
        self.assertIn("lockstep.machine", graph["lockstep._internal.session"])
        cycle = cycle_in(graph)
        self.assertFalse(cycle, f"{' imports '.join(cycle + cycle[:1])}; move what they share to a module below them, "
                                "or describe it in lockstep/_internal/interfaces.py")


class TheCheckItself(unittest.TestCase):
    FILES = {"lockstep/__init__.py": "from .a import A", "lockstep/a.py": "import os\nfrom ._plots import b",
             "lockstep/_plots/__init__.py": "", "lockstep/_plots/b.py": "from . import c", "lockstep/_plots/c.py": ""}

    def cycle_with(self, files):
        return sorted(name.rpartition(".")[2] for name in cycle_in(import_graph(self.FILES | files)))

    def test_accepts_a_chain(self):
        self.assertEqual(self.cycle_with({}), [])

    def test_finds_each_form_of_import(self):
        for text in ("from ..a import A", "from .. import a", "import lockstep.a", "from lockstep.a import *",
                     "def f():\n    from ..a import A", "if TYPE_CHECKING:\n    from ..a import A",
                     "importlib.import_module('lockstep.a')"):
            with self.subTest(text):
                self.assertEqual(self.cycle_with({"lockstep/_plots/c.py": text}), ["a", "b", "c"])

    def test_finds_a_cycle_through_the_package(self):
        self.assertEqual(self.cycle_with({"lockstep/_plots/c.py": "from .. import A"}), ["a", "b", "c", "lockstep"])

    def test_follows_computed_imports(self):
        self.assertEqual(self.cycle_with({"lockstep/_plots/c.py": "plotting('b')"}), ["b", "c"])
        self.assertEqual(self.cycle_with({"lockstep/_plots/__init__.py": 'import_module(f"{__name__}.{kind}")',
                                          "lockstep/_plots/b.py": "from . import Name"}), ["_plots", "b"])

    def test_refuses_an_import_that_it_cannot_follow(self):
        with self.assertRaisesRegex(ValueError, "lockstep/a.py:1: cannot tell"):
            self.cycle_with({"lockstep/a.py": "import_module(name)"})


if __name__ == "__main__":
    unittest.main()
