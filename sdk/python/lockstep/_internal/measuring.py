"""Measures the protocol's lines and branches with coverage.py, for `fuzz --coverage` (sim/program/fuzz/code).

The processes of a campaign end without warning, so they cannot save their data at exit. Each appends its new arcs to a
shared log before it answers a command. An arc is a pair of lines that ran one after the other.
"""

from __future__ import annotations

import ast
import collections
import importlib
import json
import os
import re
import sys
from typing import Any, Callable, Iterator

from .encoding import Json
from .origins import is_own_file

_Arcs = set[tuple[int, int]]
_OLDEST_VERSION = (6, 5)  # the first one whose JSON report has the branches


def _new_coverage(**options: Any) -> Any:
    """Ignores the user's configuration, and writes no data file."""
    return importlib.import_module("coverage").Coverage(data_file=None, config_file=False, branch=True, **options)


class Recorder:
    """Create it before the protocol's folder is in sys.path, and before the protocol is loaded."""

    def __init__(self, protocol: str, log: str, respond: Callable[[bytes], str]) -> None:
        folders = {os.path.realpath(os.path.dirname(protocol)), os.path.dirname(os.path.realpath(protocol))}
        os.environ["COVERAGE_CORE"] = "ctrace"  # Python 3.14 would get another tracer, whose arcs differ
        before = set(sys.modules)
        self.coverage = _new_coverage(
            include=[os.path.join(re.sub(r"[][*?]", "?", folder), "*") for folder in folders],
            omit=["*/site-packages/*", "*/dist-packages/*"])
        self.coverage.start()
        for name in set(sys.modules) - before:  # what coverage.py has imported must not hide the user's modules
            top = os.path.join(os.path.dirname(protocol), name.partition(".")[0])
            if os.path.isfile(top + ".py") or os.path.isfile(top + "/__init__.py"):
                del sys.modules[name]
        os.register_at_fork(after_in_child=self.coverage.stop)  # a fork only repeats the steps of a run
        self.log = os.open(log, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
        self.answer = respond
        # get_data() takes longer than a run. This private table shows quickly whether it would have anything new.
        self.pending: dict[str, set[Any]] = self.coverage._collector.data
        self.pending_count = 0
        self.known: dict[str, set[Any]] = collections.defaultdict(set)  # in the form of `pending`
        self.logged: dict[str, _Arcs] = collections.defaultdict(set)

    def respond(self, line: bytes) -> str:
        answer = self.answer(line)
        if (count := sum(map(len, self.pending.values()))) != self.pending_count:
            self.pending_count = count
            if not all(arcs <= self.known[file] for file, arcs in self.pending.items()):
                self.save()
        return answer

    def save(self) -> None:
        for file, arcs in self.pending.items():
            self.known[file] |= arcs
        data = self.coverage.get_data()  # empties `pending`
        self.pending_count = 0
        for file in filter(is_own_file, data.measured_files()):
            if new := set(data.arcs(file) or ()) - self.logged[file]:
                self.logged[file] |= new
                os.write(self.log, json.dumps([file, list(new)]).encode() + b"\n")


def _functions_in(node: ast.AST, prefix: str = "") -> Iterator[tuple[str, ast.FunctionDef | ast.AsyncFunctionDef]]:
    for child in ast.iter_child_nodes(node):
        if isinstance(child, (ast.FunctionDef, ast.AsyncFunctionDef)):
            yield prefix + child.name, child
        is_scope = isinstance(child, (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef))
        yield from _functions_in(child, f"{prefix}{getattr(child, 'name')}." if is_scope else prefix)


def _functions(file: str, lines: dict[int, bool], arcs: _Arcs) -> Iterator[tuple[int, str, bool]]:
    """If a body has no line of its own, only an arc shows a call. That has the function's negated first line."""
    with open(file, "rb") as source:
        tree = ast.parse(source.read(), file)
    ends = {line for arc in arcs for line in arc}
    for name, function in _functions_in(tree):
        if function.lineno in lines:  # or else it is excluded
            first = min(node.lineno for node in (function, *function.decorator_list))
            body = [lines[line] for line in range(function.lineno + 1, (function.end_lineno or 0) + 1) if line in lines]
            yield function.lineno, name, any(body) if body else -first in ends


def _analyse(file: str, arcs: _Arcs, scratch: str) -> Json:
    coverage = _new_coverage()
    coverage.get_data().add_arcs({file: arcs})
    _, statements, _, missing, _ = coverage.analysis2(file)
    lines = dict.fromkeys(statements, True) | dict.fromkeys(missing, False)
    coverage.json_report([file], outfile=scratch)
    with open(scratch, "rb") as written:
        found, = json.load(written)["files"].values()
    taken = {(line, target): key == "executed_branches" for key in ("missing_branches", "executed_branches")
             for line, target in found[key] if line in lines}
    targets: dict[int, list[bool]] = collections.defaultdict(list)
    for (line, _), ran in sorted(taken.items()):
        targets[line].append(ran)
    return {"lines": list(lines.items()), "functions": list(_functions(file, lines, arcs)),
            "branches": [(line, number, ran) for line, own in targets.items() for number, ran in enumerate(own)]}


def report(log: str, folder: str) -> Json:
    """Answers the command `coverage`, in a process that has not loaded the protocol."""
    sys.path.remove(folder)  # the user may have a module named like one that coverage.py needs
    try:
        version = importlib.import_module("coverage").version_info
    except (ImportError, AttributeError):  # a folder of that name is imported as an empty package
        version = ()
    if version < _OLDEST_VERSION:
        return {"missing": f"{sys.executable} lacks coverage.py 6.5 or later; run `{sys.executable} -m pip install "
                           "--upgrade coverage`, or install Debian's python3-coverage for /usr/bin/python3"}
    arcs: dict[str, _Arcs] = collections.defaultdict(set)
    with open(log, "a+b") as entries:
        entries.seek(0)
        for file, pairs in map(json.loads, entries):
            arcs[file].update((start, end) for start, end in pairs)
    return {"files": {file: _analyse(file, own, log + ".json") for file, own in arcs.items()}}
