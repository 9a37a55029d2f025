"""Refuses a check that computes its condition and then drops it, because such a check always holds."""

import ast
import functools
import inspect
import textwrap
import types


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


# A campaign may load the protocol for each run. Equal code objects share an entry.
@functools.cache
def _dropped_condition(code: types.CodeType) -> str:
    try:
        function = ast.parse(textwrap.dedent(inspect.getsource(code))).body[0]
    except (OSError, SyntaxError):  # the source is missing, or is a part of a statement
        return ""
    if not isinstance(function, ast.FunctionDef) or function.name != code.co_name:
        return ""
    nodes = list(ast.walk(function))
    has_verdict = any(isinstance(node, (ast.Assert, ast.Raise, ast.Return)) for node in nodes)
    if has_verdict:
        nodes = [function.body[-1]]
    return next((ast.unparse(node) for node in nodes if isinstance(node, ast.Expr) and _is_condition(node.value)), "")


def require_used_condition(code: types.CodeType, role: str) -> None:
    if condition := _dropped_condition(code):
        raise TypeError(f"the {role} '{code.co_name}' ignores the result of '{condition}'; "
                        "write return or assert in front of it")
