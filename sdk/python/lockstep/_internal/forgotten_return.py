"""Refuses a check that computes its condition and then drops it, because such a check always holds."""

import ast
import builtins
import functools
import inspect
import linecache
import os
import re
import sys
import textwrap
import types
from collections.abc import Iterator
from typing import Any

_PURE_BUILTINS = frozenset("abs all any bool dict enumerate frozenset int isinstance len list max min range reversed "
                           "set sorted str sum tuple zip".split())
_SET_TESTS = ("isdisjoint", "issubset", "issuperset")
_PURE_METHODS = (*_SET_TESTS, "count", "items", "keys", "values")
_EFFECTS = (ast.Assert, ast.Raise, ast.Global, ast.Nonlocal, ast.Delete, ast.AugAssign, ast.NamedExpr, ast.With,
            ast.Import, ast.ImportFrom, ast.Yield, ast.YieldFrom)
_PROPERTY = re.compile(r"@[\w.]*property\b.*\n(?:\s*[@#].*\n)*\s*def (\w+)|(\w+)\s*=\s*[\w.]*property\(")


# A campaign may load the protocol for each run. Equal code objects share an entry.
@functools.cache
def _definition(code: types.CodeType) -> ast.FunctionDef | None:
    try:
        function = ast.parse(textwrap.dedent(inspect.getsource(code))).body[0]
    except (OSError, SyntaxError):  # the source is missing, or is a part of a statement
        return None
    return function if isinstance(function, ast.FunctionDef) and function.name == code.co_name else None


def _own_statements(parent: ast.AST) -> Iterator[ast.stmt]:
    """Leaves out the statements of inner functions."""
    for node in ast.iter_child_nodes(parent):
        if isinstance(node, ast.stmt):
            yield node
        if not isinstance(node, (ast.expr, ast.FunctionDef)):
            yield from _own_statements(node)


def _is_condition(node: ast.AST) -> bool:
    """A call of another function is no condition, because that function may assert."""
    if isinstance(node, ast.BoolOp):
        return all(map(_is_condition, node.values))
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id in ("all", "any"):
        return any(isinstance(items, (ast.GeneratorExp, ast.ListComp)) and _is_condition(items.elt)
                   for items in node.args)
    if isinstance(node, ast.UnaryOp):
        return isinstance(node.op, ast.Not)
    return isinstance(node, (ast.Compare, ast.Attribute))


class _Function:
    """The source of a check or of one of its helpers. Whatever it cannot look up counts as able to fail."""

    def __init__(self, function: types.FunctionType, definition: ast.FunctionDef, callers: tuple[object, ...]) -> None:
        self.function, self.definition, self.callers = function, definition, (*callers, function)
        nodes = [node for part in (definition.args, *definition.body) for node in ast.walk(part)]
        self.inner = {node.name for node in nodes if isinstance(node, ast.FunctionDef)}
        self.variables = {node.arg for node in nodes if isinstance(node, ast.arg)} | {
            node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)}

    @staticmethod
    def of(function: Any, callers: tuple[object, ...] = ()) -> "_Function | None":
        if not isinstance(function, types.FunctionType) or function in callers:
            return None
        definition = _definition(function.__code__)
        return None if definition is None else _Function(function, definition, callers)

    def helper(self, name: str) -> "_Function | None":
        if name in self.variables or name in self.inner or name in self.function.__code__.co_freevars:
            return None
        return _Function.of(self.function.__globals__.get(name), self.callers)

    def has_effect(self, node: ast.AST) -> bool:
        """Whether the node itself may assert or change something. It is not the name of a helper."""
        if isinstance(node, ast.Call):
            if isinstance(node.func, ast.Attribute):
                return node.func.attr not in _PURE_METHODS
            return not isinstance(node.func, ast.Name) or node.func.id in self.variables
        if isinstance(node, ast.Name) and node.id not in self.variables and node.id not in self.inner:
            if node.id in self.function.__code__.co_freevars:
                return True
            if node.id in self.function.__globals__:
                return callable(self.function.__globals__[node.id])
            return node.id not in _PURE_BUILTINS and getattr(builtins, node.id, None) is not AssertionError
        if isinstance(node, (ast.Attribute, ast.Subscript)):
            return isinstance(node.ctx, ast.Store)
        # A bare lookup is there for its KeyError.
        return isinstance(node, _EFFECTS) or isinstance(node, ast.Expr) and isinstance(node.value, ast.Subscript)

    def comparisons(self, statement: ast.stmt | None = None) -> int | None:
        """Counts the comparisons in a statement or the whole body, with its helpers. None: it may have an effect."""
        count = 0
        for node in (node for part in ([statement] if statement else self.definition.body) for node in ast.walk(part)):
            if isinstance(node, ast.Name) and (helper := self.helper(node.id)):
                if (more := helper.comparisons()) is None:
                    return None
                count += more
            elif self.has_effect(node) or statement and isinstance(node, ast.Name) and node.id in self.inner:
                return None
            else:
                count += isinstance(node, ast.Compare) or isinstance(node, ast.Attribute) and node.attr in _SET_TESTS
        return count

    def always_holds(self) -> bool:
        """Whether it returns only None or True."""
        for statement in _own_statements(self.definition):
            if not isinstance(statement, ast.Return) or (value := statement.value) is None:
                continue
            if isinstance(value, ast.Call) and isinstance(value.func, ast.Name):
                if not (helper := self.helper(value.func.id)) or not helper.always_holds():
                    return False
            elif not isinstance(value, ast.Constant) or not (value.value is None or value.value is True):
                return False
        return True

    def attributes(self) -> set[str]:
        """The names of the attributes that it and its helpers use."""
        names = set()
        for node in (node for part in self.definition.body for node in ast.walk(part)):
            if isinstance(node, ast.Attribute):
                names.add(node.attr)
            elif isinstance(node, ast.Name) and (helper := self.helper(node.id)):
                names |= helper.attributes()
        return names

    def dropped_condition(self) -> str:
        nodes = list(ast.walk(self.definition))
        has_verdict = any(isinstance(node, (ast.Assert, ast.Raise, ast.Return)) for node in nodes)
        # Inside try or with, a statement may be there for the exception that it raises.
        expects_errors = any(isinstance(node, (ast.Try, ast.With)) for node in nodes)
        for node in nodes:
            if isinstance(node, ast.Expr) and (
                    _is_condition(node.value) and (not has_verdict or node is self.definition.body[-1]) or
                    not expects_errors and self.comparisons(node)):
                return ast.unparse(node)
        return ""


def _own_properties(file: str) -> set[str]:
    """Searches the source of the user's modules, because a class may be defined below the check."""
    folder = os.path.dirname(os.path.abspath(file)) + os.sep
    files = {getattr(module, "__file__", None) or "" for name, module in list(sys.modules.items())
             if name.partition(".")[0] != "lockstep"}
    own = {file, *(one for one in files if one.endswith(".py") and os.path.abspath(one).startswith(folder))}
    return {match[1] or match[2] for one in own for match in _PROPERTY.finditer("".join(linecache.getlines(one)))}


def require_used_condition(function: Any, role: str) -> str:
    """Raises TypeError if the check always holds. Returns a warning if it may do so, or else an empty string."""
    if not (check := _Function.of(function)):
        return ""
    name = check.definition.name
    if condition := check.dropped_condition():
        error = f"ignores the result of '{condition}'; write return or assert in front of it"
    elif check.always_holds() and check.comparisons():
        error = "can never fail, because None and True both mean that it holds; return or assert its condition"
    else:
        return ""
    if properties := check.attributes() & _own_properties(function.__code__.co_filename):
        return (f"the {role} '{name}' drops a result, so it may rely on an assertion in the property "
                f"'{min(properties)}'; if it does not, return or assert its condition")
    raise TypeError(f"the {role} '{name}' {error}")
