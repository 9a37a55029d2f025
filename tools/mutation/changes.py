"""Lists small changes to the machines of a Python protocol, such as another comparison or a dropped call.

    for change in changes_of(source):
        mutant = change.applied_to(source)

A change keeps all line numbers, and the same source always gives the same list. These parts stay as they are:

- The checks, and everything that they use (machine_code.py).
- What a machine does for the checks: assert, raise, notify() and the report() of a Raft reporter.
- The switches of bugs that the author has planted, such as `self.config.bug == "name"`, and the code behind them.
"""

import ast
import itertools
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from .machine_code import assigned_by, last_name, machine_code

LINE_END = re.compile(r"\r\n|\r|\n")
UNCHANGED_CALLS = {"notify", "report", "print", "breakpoint", "debug", "info", "warning", "__init__"}
OTHER_CALL = {"min": "max", "max": "min", "any": "all", "all": "any", "send_when_durable": "send",
              "reply_when_durable": "reply"}
OTHER_COMPARISONS: dict[type, tuple[str, ...]] = {
    ast.Lt: ("<=",), ast.LtE: ("<",), ast.Gt: (">=",), ast.GtE: (">",), ast.Eq: (">=", "<="), ast.NotEq: ("<", ">")}
OPPOSITE: dict[type, str] = {ast.Eq: "!=", ast.NotEq: "==", ast.Is: "is not", ast.IsNot: "is", ast.In: "not in",
                             ast.NotIn: "in"}
OTHER_OPERATOR: dict[type, str] = {ast.Add: "-", ast.Sub: "+", ast.BitOr: "&", ast.BitAnd: "|"}


class Change(NamedTuple):
    line: int
    column: int  # from 1, in characters
    kind: str  # "comparison", "condition", "statement", "arithmetic", "call", "constant" or "field"
    before: str  # the code that changes, on one line
    after: str
    start: int  # `text` replaces source[start:end]
    end: int
    text: str

    def applied_to(self, source: str) -> str:
        return source[:self.start] + self.text + source[self.end:]


class Changes(NamedTuple):
    by_file: dict[str, list[Change]]
    shared: list[str]  # the functions of machines that stay unchanged because a check uses them


def mentions_switch(node: ast.AST) -> bool:
    return any(isinstance(part, (ast.Name, ast.Attribute)) and last_name(part).lower() in ("bug", "bugs")
               for part in ast.walk(node))


def switched_to(node: ast.AST) -> bool | None:
    """The value of a condition while all planted bugs are off, if their switches alone decide it."""
    if isinstance(node, ast.Compare) and mentions_switch(node):
        names_bug = all(side.value for side in (node.left, *node.comparators) if isinstance(side, ast.Constant))
        return isinstance(node.ops[0], (ast.NotEq, ast.NotIn)) if names_bug else None
    if isinstance(node, ast.BoolOp) and isinstance(node.op, ast.Or) in map(switched_to, node.values):
        return isinstance(node.op, ast.Or)
    return None


def is_removable(node: ast.AST) -> bool:
    return not mentions_switch(node) and not any(isinstance(part, ast.NamedExpr) for part in ast.walk(node))


def serves_checks(node: ast.AST) -> bool:
    if isinstance(node, ast.If):  # an assertion in other words
        return not node.orelse and all(isinstance(one, (ast.Raise, ast.Assert)) for one in node.body)
    if isinstance(node, ast.Expr):
        return isinstance(node.value, ast.Call) and last_name(node.value) in UNCHANGED_CALLS
    return isinstance(node, (ast.Assert, ast.Raise)) or isinstance(node, ast.Call) and last_name(node) == "notify"


def has_no_order(node: ast.expr) -> bool:
    """Whether this is evidently a name or a tag, for which `<` makes no sense."""
    is_tag = isinstance(node, ast.Constant) and type(node.value) is not int
    return is_tag or last_name(node).isupper() or last_name(node) in ("id", "sender", "signer")


def is_call_of(node: ast.expr, name: str) -> bool:
    return isinstance(node, ast.Call) and last_name(node) == name


def fields_of_classes(trees: Iterable[ast.Module]) -> dict[str, dict[str, str]]:
    """The type of each field, for the classes that inherit no positional fields."""
    return {node.name: {last_name(field.target): last_name(field.annotation)
                        for field in node.body if isinstance(field, ast.AnnAssign)}
            for tree in trees for node in tree.body
            if isinstance(node, ast.ClassDef) and set(map(last_name, node.bases)) <= {"NamedTuple", "Signed"}
            and not any(getattr(member, "name", "") == "__init__" for member in node.body)}


class Editor:
    """Finds the changes in the functions of one file."""

    def __init__(self, source: str, fields: dict[str, dict[str, str]]) -> None:
        self.source, self.fields = source, fields
        self.line_starts = [int(source.startswith("\ufeff")), *(end.end() for end in LINE_END.finditer(source))]

    def offset(self, line: int, byte: int) -> int:
        start = self.line_starts[line - 1]
        return start + len(self.source[start:start + byte].encode()[:byte].decode())

    def span(self, node: ast.expr | ast.stmt) -> tuple[int, int]:
        assert node.end_lineno is not None and node.end_col_offset is not None
        return self.offset(node.lineno, node.col_offset), self.offset(node.end_lineno, node.end_col_offset)

    def edit(self, kind: str, node: ast.expr | ast.stmt, start: int, end: int, text: str) -> Change:
        """Replaces a part of the node."""
        first, last = self.span(node)
        before, after = self.source[first:last], self.source[first:start] + text + self.source[end:last]
        if line_ends := "".join(LINE_END.findall(self.source[start:end])):
            text = f"({'' if text == 'pass' else text}{line_ends})"
        return Change(node.lineno, first - self.line_starts[node.lineno - 1] + 1, kind, " ".join(before.split()),
                      " ".join(after.split()), start, end, text)

    def replace(self, kind: str, node: ast.expr | ast.stmt, text: str) -> Change:
        start, end = self.span(node)
        # In `if(a)and b`, nothing separates the operand from a keyword.
        touches = self.source[start - 1].isalnum() or self.source[end:end + 1].isalnum()
        return self.edit(kind, node, start, end, f"({text})" if touches else text)

    def operator(self, kind: str, node: ast.expr | ast.stmt, left: ast.expr, right: ast.expr,
                 text: str) -> Iterator[Change]:
        """Replaces the operator between two operands."""
        start, end = self.span(left)[1], self.span(right)[0]
        gap = re.sub(r"#[^\r\n]*", lambda comment: " " * len(comment[0]), self.source[start:end])
        found = list(re.finditer(r"is[ \t]+not|not[ \t]+in|[^\s()\\]+", gap))
        if len(found) == 1:  # otherwise `is not` is spread over two lines
            yield self.edit(kind, node, start + found[0].start(), start + found[0].end(), text)

    def fixed(self, node: ast.expr, *values: bool) -> Iterator[Change]:
        if is_removable(node) and not isinstance(node, ast.Constant):
            yield from (self.replace("condition", node, str(value)) for value in values)

    def comparisons(self, node: ast.Compare, is_condition: bool) -> Iterator[Change]:
        for operator, (left, right) in zip(node.ops, itertools.pairwise([node.left, *node.comparators])):
            others = OTHER_COMPARISONS.get(type(operator), ())
            if type(operator) in OPPOSITE and (not others or has_no_order(left) or has_no_order(right)):
                others = () if is_condition else (OPPOSITE[type(operator)],)  # a condition is fixed instead
            for other in others:
                yield from self.operator("comparison", node, left, right, other)
            if is_call_of(left, "len") and isinstance(operator, (ast.GtE, ast.Lt, ast.Eq)):  # a quorum, less one
                end = self.span(left)[1]
                yield self.edit("arithmetic", node, end, end, " + 1")

    def arithmetic(self, node: ast.BinOp) -> Iterator[Change]:
        is_sum = isinstance(node.op, (ast.Add, ast.Sub))
        if is_sum and isinstance(node.right, ast.Constant) and type(node.right.value) is int:
            for value in (node.right.value - 1, node.right.value + 1):
                yield self.edit("arithmetic", node, *self.span(node.right), str(value))
        elif type(node.op) in OTHER_OPERATOR and not any(
                isinstance(side, (ast.List, ast.Tuple, ast.JoinedStr, ast.ListComp)) or has_no_order(side)
                for side in (node.left, node.right)):
            yield from self.operator("arithmetic", node, node.left, node.right, OTHER_OPERATOR[type(node.op)])

    def wrong_fields(self, node: ast.Call) -> Iterator[Change]:
        """Adds one to a number in a new message or record."""
        types = self.fields[last_name(node)]
        for name, value in [*zip(types, node.args), *((keyword.arg, keyword.value) for keyword in node.keywords)]:
            if types.get(name or "") == "int" and isinstance(value, (ast.Name, ast.Attribute, ast.Subscript)):
                end = self.span(value)[1]
                yield self.edit("field", node, end, end, " + 1")

    def of_node(self, node: ast.AST, is_condition: bool, creates_state: bool) -> Iterator[Change]:
        match node:
            case ast.If(test=test) | ast.IfExp(test=test):
                yield from self.fixed(test, True, False)
            case ast.While(test=test):
                yield from self.fixed(test, False)
            case ast.comprehension(ifs=tests):
                yield from (change for test in tests for change in self.fixed(test, True))
            case ast.BoolOp(values=values) if is_condition or isinstance(node.op, ast.And) or any(
                    isinstance(value, ast.Compare) for value in values):
                yield from (change for value in values for change in self.fixed(value, isinstance(node.op, ast.And)))
            case ast.Compare() if not mentions_switch(node):
                yield from self.comparisons(node, is_condition)
            case ast.BinOp():
                yield from self.arithmetic(node)
            case ast.Call() if last_name(node) in OTHER_CALL and not isinstance(node.func, (ast.Call, ast.Subscript)):
                end = self.span(node.func)[1]
                yield self.edit("call", node, end - len(last_name(node)), end, OTHER_CALL[last_name(node)])
            case ast.Call() if last_name(node) in self.fields:
                yield from self.wrong_fields(node)
            case ast.Assign(value=ast.Constant(value=bool(value)) as constant) | ast.Return(
                    value=ast.Constant(value=bool(value)) as constant):
                yield self.edit("constant", node, *self.span(constant), str(not value))
        if isinstance(node, ast.stmt) and is_droppable(node, creates_state) and is_removable(node):
            yield self.replace("statement", node, "pass")

    def below(self, node: ast.AST, is_condition: bool, creates_state: bool) -> Iterator[Change]:
        if serves_checks(node) or switched_to(node) is not None or isinstance(node, ast.JoinedStr):
            return
        yield from self.of_node(node, is_condition, creates_state)
        switch = switched_to(node.test) if isinstance(node, (ast.If, ast.IfExp)) else None
        unused = "" if switch is None else "orelse" if switch else "body"
        for field, value in ast.iter_fields(node):
            if field in ("annotation", "returns", "decorator_list", "pattern", unused):
                continue
            is_inner_condition = field in ("test", "ifs") or isinstance(node, ast.BoolOp) or (
                is_condition and isinstance(node, ast.UnaryOp))
            for child in value if isinstance(value, list) else [value]:
                if isinstance(child, ast.AST):
                    yield from self.below(child, is_inner_condition, creates_state)

    def of_function(self, function: ast.FunctionDef) -> Iterator[Change]:
        if function.name == "__init__" or not function.name.startswith("__"):  # a check may call the others unseen
            for statement in function.body:
                yield from self.below(statement, False, function.name in ("__init__", "start"))


def is_droppable(statement: ast.stmt, creates_state: bool) -> bool:
    """Without the assignment that creates a variable, the machine would only raise an exception."""
    match statement:
        case ast.Expr(value=ast.Call()) | ast.AugAssign() | ast.Delete():
            return True
        case ast.Return(value=None) | ast.Break() | ast.Continue():
            return True
        case ast.Assign():
            kinds = (ast.Subscript,) if creates_state else (ast.Subscript, ast.Attribute)
            return all(isinstance(target, kinds) for target in assigned_by(statement))
    return False


def changes_of_files(sources: Mapping[str, str]) -> Changes:
    """`sources` has the text of each module of one protocol, by the name of its file."""
    trees = {file: ast.parse(source.removeprefix("\ufeff"), file) for file, source in sources.items()}
    code = machine_code(list(trees.values()))
    fields = fields_of_classes(trees.values())
    by_file = {}
    for file, tree in trees.items():
        editor, nodes = Editor(sources[file], fields), set(ast.walk(tree))
        found = {(change.start, change.end, change.text): change
                 for function in code.own if function in nodes for change in editor.of_function(function)}
        by_file[file] = sorted(found.values())
    return Changes(by_file, sorted({function.name for function in code.shared}))


def changes_of(source: str) -> list[Change]:
    """The changes of a protocol that has a single file, in the order of their lines."""
    return changes_of_files({"protocol": source}).by_file["protocol"]
