"""Follows an expression of a user's functions back to where its value comes from, without running them."""

import ast
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path
from types import FunctionType, ModuleType
from typing import Any

from clusterproof.runtime.rewriting import definition, outer_names
from clusterproof.runtime.user_code import user_functions

_SAME_MEMBERS = frozenset({"list", "tuple", "set", "frozenset", "sorted", "iter", "reversed"})


class Origins:
    """The syntax trees of some functions and their helpers. It ignores the order of their statements."""

    def __init__(self, roots: Iterable[Callable[..., Any]]) -> None:
        self._trees = {each: tree for each in user_functions(roots) if (tree := definition(each))}
        self._outer = {each: outer_names(each) for each in self._trees}
        self.nodes = {node: each for each, tree in self._trees.items() for node in ast.walk(tree)}
        """The function of each node."""
        self.parents = {child: node for node in self.nodes for child in ast.iter_child_nodes(node)}

    def quoted(self, node: Any) -> str:
        """An expression with its file and line."""
        file = Path(self.nodes[node].__code__.co_filename).name
        return f"`{ast.unparse(node)}` ({file}:{node.lineno})"

    def outer_value(self, node: ast.AST) -> Any:
        """The global or closure variable that an expression names, also through a module; else None."""
        if isinstance(node, ast.Attribute) and isinstance(owner := self.outer_value(node.value), (ModuleType, type)):
            return getattr(owner, node.attr, None)
        if isinstance(node, ast.Name) and not self._bindings(node):
            return self._outer[self.nodes[node]].get(node.id)
        return None

    def of(self, node: ast.AST) -> list[ast.AST]:
        """The expressions that one stands for: through variables, parameters, results, and copies such as `list(x)`.

        The variable of a loop comes from its loop, and a parameter without a known caller from its `ast.arg`.
        """
        seen, found = [node], []
        for each in seen:
            earlier = list(self._one_step_back(each))
            seen += [one for one in earlier if one not in seen]
            if not earlier:
                found.append(each)
        return found

    def _one_step_back(self, node: ast.AST) -> Iterator[ast.AST]:
        match node:
            case ast.Name():
                yield from self._bindings(node)
            case ast.arg(name):
                yield from self._arguments(self.nodes[node], name)
            case ast.Call(ast.Name(name), [inner]) if name in _SAME_MEMBERS:
                yield inner
            case ast.List([ast.Starred(inner)]) | ast.Set([ast.Starred(inner)]):
                yield inner
            case ast.Call(called) if isinstance(helper := self.outer_value(called), FunctionType):
                inside = ast.walk(self._trees.get(helper, ast.Pass()))
                yield from (each.value for each in inside if isinstance(each, ast.Return) and each.value)

    def _bindings(self, name: ast.Name) -> list[ast.AST]:
        """What gives a local variable its values. A loop around it hides the others."""
        around: ast.AST = name
        while around in self.parents:
            around = self.parents[around]
            for loop in [around] if isinstance(around, ast.For) else getattr(around, "generators", ()):
                if any(getattr(each, "id", None) == name.id for each in ast.walk(loop.target)):
                    return [loop if isinstance(loop.target, ast.Name) else loop.target]
        found: list[ast.AST] = []
        for node in ast.walk(around):
            if isinstance(node, ast.arg) and node.arg == name.id:
                found.append(node)
            elif isinstance(node, ast.Name) and node.id == name.id and isinstance(node.ctx, ast.Store):
                statement = self.parents[node]
                if isinstance(statement, (ast.Assign, ast.AnnAssign, ast.NamedExpr)) and statement.value:
                    found.append(statement.value)
                elif not isinstance(statement, (ast.For, ast.comprehension)):
                    found.append(statement)
        return found

    def _arguments(self, function: FunctionType, parameter: str) -> Iterator[ast.AST]:
        positional = function.__code__.co_varnames[: function.__code__.co_argcount]
        for node in self.nodes:
            if isinstance(node, ast.Call) and self.outer_value(node.func) is function:
                given = [*zip(positional, node.args, strict=False), *((each.arg, each.value) for each in node.keywords)]
                yield from (value for name, value in given if name == parameter)
