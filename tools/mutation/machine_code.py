"""Tells the functions of a protocol's machines from those of its checks, by the names that each of them uses.

A function that both sides use counts as a part of the checks. A change to it could make a check fail although the
machines still work, and the check would get credit for that.
"""

import ast
from collections.abc import Iterable, Iterator
from typing import NamedTuple

CHECK_DECORATORS = {"invariant", "eventually", "at_end", "monitor", "sometimes", "metric", "distribution"}
HANDLER_DECORATORS = {"on_message", "on_request", "on_record", "on_timer", "after_step"}
MACHINE_BASES = {"Machine", "ByzantineMachine", "Client"}
# A check must not change a node, so it calls these only on containers of its own.
CONTAINER_METHODS = {"add", "append", "clear", "discard", "extend", "insert", "pop", "remove", "setdefault", "update"}

Definition = ast.FunctionDef | ast.ClassDef


class MachineCode(NamedTuple):
    own: list[ast.FunctionDef]  # only the machines use these
    shared: list[ast.FunctionDef]  # the checks use these too


def last_name(node: ast.AST) -> str:
    """Returns "b" for `b`, `a.b`, `b(x)` and `b[x]`."""
    if isinstance(node, ast.Call):
        return last_name(node.func)
    if isinstance(node, ast.Subscript):
        return last_name(node.value)
    return node.id if isinstance(node, ast.Name) else node.attr if isinstance(node, ast.Attribute) else ""


def definitions_in(node: ast.AST) -> Iterator[Definition]:
    """The definitions of a module or a class, including those under an `if`."""
    for child in ast.iter_child_nodes(node):
        if isinstance(child, (ast.FunctionDef, ast.ClassDef)):
            yield child
        elif not isinstance(child, (ast.expr, ast.AsyncFunctionDef)):
            yield from definitions_in(child)


def functions_of(definition: Definition) -> list[ast.FunctionDef]:
    if isinstance(definition, ast.FunctionDef):
        return [definition]
    return [function for member in definitions_in(definition) for function in functions_of(member)]


def functions_among(nodes: Iterable[ast.AST]) -> set[ast.FunctionDef]:
    return {function for node in nodes if isinstance(node, (ast.FunctionDef, ast.ClassDef))
            for function in functions_of(node)}


class Names:
    """The definitions of all modules of a protocol. Equal names in different modules stand for each other."""

    def __init__(self, trees: list[ast.Module]) -> None:
        self.nodes = [node for tree in trees for node in ast.walk(tree)]
        self.aliases = {node.asname: node.name for node in self.nodes if isinstance(node, ast.alias) and node.asname}
        self.top = [definition for tree in trees for definition in definitions_in(tree)]
        self.classes = [one for one in self.top if isinstance(one, ast.ClassDef)]
        self.variables = [(last_name(target), statement.value) for tree in trees for statement in tree.body
                          if isinstance(statement, (ast.Assign, ast.AnnAssign)) and statement.value
                          for target in assigned_by(statement)]

    def of(self, node: ast.AST) -> str:
        name = last_name(node)
        return self.aliases.get(name, name)

    def decorators(self, definition: Definition) -> set[str]:
        return set(map(self.of, definition.decorator_list))

    def derived_from(self, bases: set[str]) -> list[ast.ClassDef]:
        found = [one for one in self.classes if bases.intersection(map(self.of, one.bases))]
        names = bases | {one.name for one in found}
        return found if names == bases else self.derived_from(names)

    def named(self, node: ast.AST) -> list[ast.AST]:
        """The top-level definitions and values that a name or an attribute may stand for."""
        if not isinstance(node, (ast.Name, ast.Attribute)):
            return []
        name = self.of(node)
        return [*(one for one in self.top if one.name == name),
                *(value for key, value in self.variables if key == name)]

    def used_by_machines(self, machines: Iterable[ast.AST]) -> set[ast.AST]:
        found, waiting = set[ast.AST](), list(machines)
        while waiting:
            if (one := waiting.pop()) not in found:
                found.add(one)
                waiting += [target for node in ast.walk(one) for target in self.named(node)]
        return found

    def used_by_checks(self, checks: Iterable[ast.AST], classes: list[ast.ClassDef]) -> set[ast.AST]:
        """A check that names a class uses only those of its methods that it calls, and the properties that it reads."""
        methods = [method for one in classes for method in functions_of(one)
                   if not self.decorators(method) & HANDLER_DECORATORS and method.name not in CONTAINER_METHODS]
        found, waiting = set[ast.AST](), list(checks)
        while waiting:
            if (one := waiting.pop()) in found:
                continue
            found.add(one)
            for node in ast.walk(one):
                waiting += [target for target in self.named(node) if not isinstance(target, ast.ClassDef)]
                if isinstance(node, ast.Call):
                    waiting += [method for target in self.named(node.func) if isinstance(target, ast.ClassDef)
                                for method in functions_of(target) if method.name == "__init__"]
                    passed = [node.func, *node.args, *(keyword.value for keyword in node.keywords)]
                    names = {part.attr for part in passed if isinstance(part, ast.Attribute)}
                    waiting += [method for method in methods if method.name in names]
                elif isinstance(node, ast.Attribute):
                    waiting += [method for method in methods if method.name == node.attr
                                and self.decorators(method) & {"property", "cached_property"}]
        return found

    def with_bases(self, classes: Iterable[ast.AST]) -> list[ast.ClassDef]:
        own = [one for one in classes if isinstance(one, ast.ClassDef)]
        names = {self.of(base) for one in own for base in one.bases}
        more = [one for one in self.classes if one.name in names and one not in own]
        return self.with_bases(own + more) if more else own


def assigned_by(statement: ast.Assign | ast.AnnAssign | ast.AugAssign | ast.Delete) -> list[ast.expr]:
    targets = statement.targets if isinstance(statement, (ast.Assign, ast.Delete)) else [statement.target]
    return [part for target in targets for part in (target.elts if isinstance(target, ast.Tuple) else [target])]


def machine_code(trees: list[ast.Module]) -> MachineCode:
    names = Names(trees)
    # A class with handlers is a machine even if its base comes from an installed package.
    machines = names.with_bases(names.derived_from(MACHINE_BASES) + [
        one for one in names.classes
        if any(names.decorators(method) & HANDLER_DECORATORS for method in functions_of(one))])
    reached = names.used_by_machines(machines)
    # A decorated function that no machine uses may be a check with a decorator of the user's own.
    checks: list[ast.AST] = [one for one in names.top if names.decorators(one) & CHECK_DECORATORS
                             or isinstance(one, ast.FunctionDef) and one.decorator_list and one not in reached]
    checks += [argument for node in names.nodes if isinstance(node, ast.Call) and names.of(node) in CHECK_DECORATORS
               for argument in node.args]
    checks += names.derived_from({"Adversary"})
    models = names.with_bases(target for node in names.nodes if isinstance(node, ast.keyword) and node.arg == "model"
                              for target in names.named(node.value))
    # A service's model judges the history, and never sees a machine.
    judges = names.used_by_checks(checks, names.classes) | names.used_by_checks(
        models, [one for one in names.classes if one not in machines])
    protected, unused = functions_among(judges), functions_among([*checks, *models])
    functions = [function for one in names.top if one in reached for function in functions_of(one)
                 if function not in unused]
    return MachineCode([one for one in functions if one not in protected],
                       [one for one in functions if one in protected])
