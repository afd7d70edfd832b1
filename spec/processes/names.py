"""Gives the names of a procedure the same meaning inside the process that calls it."""

import ast
import builtins
import sys
from collections.abc import Iterable, Mapping
from types import CellType
from typing import Any

from clusterproof.processes.live_variables import assigned_in
from clusterproof.processes.source import Source
from clusterproof.processes.syntax import COMPREHENSIONS
from clusterproof.runtime.built_in import is_built_in
from clusterproof.runtime.rewriting import cells_of, globals_of


class Namespace:
    """The names in the steps of one process."""

    def __init__(self, process: Source) -> None:
        self._process = process
        self._taken = set(process.names)
        self.local = {*process.variables, *cells_of(process.function)}
        """The names that do not mean a global in a step."""
        self.cells: dict[str, CellType] = {}
        """The closure variables that the steps have beside those of the process."""
        self._outer: dict[tuple[Source, str], str] = {}

    def reserve(self, names: Iterable[str]) -> None:
        """Keep `new` from returning these names."""
        self._taken.update(names)

    def new(self, name: str) -> str:
        """A name for generated code that hides none of the user's."""
        while name in self._taken:
            name += "_"
        self._taken.add(name)
        self.local.add(name)
        return name

    def of_value(self, name: str, value: object) -> str:
        """A new name by which the steps get a value."""
        return self._of_cell(name, CellType(value))

    def outer(self, procedure: Source, name: str) -> str:
        """The expression for a global or a closure variable of a procedure."""
        if (procedure, name) not in self._outer:
            self._outer[procedure, name] = self._find_outer(procedure, name)
        return self._outer[procedure, name]

    def _of_cell(self, name: str, cell: CellType) -> str:
        name = self.new(name)
        self.cells[name] = cell
        return name

    def _find_outer(self, procedure: Source, name: str) -> str:
        function, process = procedure.function, self._process
        if (cell := cells_of(function).get(name)) is not None:
            return name if cells_of(process.function).get(name) is cell else self._of_cell(name, cell)
        if name not in self.local and function.__globals__ is process.function.__globals__:
            return name
        is_of_python = name not in function.__globals__ and name in vars(builtins)
        known = globals_of(function).get(name)
        if is_of_python or (callable(known) and is_built_in(known)):  # engines know `any` and `require` by name
            value = procedure.fixed(name)
            if name not in self.local and process.outer.get(name) is value:
                process.fixed(name)
                return name
            return self.of_value(name, value)
        module = sys.modules.get(function.__module__)
        if module is None or vars(module) is not function.__globals__:
            procedure.refuse(procedure.tree, f"the module that defines {name} is not imported", "an import of it")
        return f"{self.of_value('module', module)}.{name}"


class Renamer(ast.NodeTransformer):
    """Renames the variables in the statements of a procedure, and replaces the other names."""

    def __init__(self, names: Namespace, procedure: Source, variables: Mapping[str, str]) -> None:
        self._names = names
        self._procedure = procedure
        self._variables = variables

    def visit(self, node: Any) -> Any:
        """Transform a node."""
        match node:
            case ast.Name(name) if name in self._variables:
                node.id = self._variables[name]
            case ast.Name(name):
                made = ast.parse(self._names.outer(self._procedure, name), mode="eval").body
                for each in ast.walk(made):
                    ast.copy_location(each, node)
                return made
            case ast.MatchAs(name=str(name)) | ast.MatchStar(str(name)) | ast.ExceptHandler(name=str(name)):
                node.name = self._variables[name]
            case ast.MatchMapping(rest=str(name)):
                node.rest = self._variables[name]
            case ast.AnnAssign():  # Python does not evaluate the annotation of a variable
                node.annotation = ast.Constant(ast.unparse(node.annotation))
            case ast.Lambda():
                return self._lambda(node)
            case _ if isinstance(node, COMPREHENSIONS):
                return self._comprehension(node)
        return self.generic_visit(node)

    def _lambda(self, node: ast.Lambda) -> ast.Lambda:
        parameters = [each for each in ast.iter_child_nodes(node.args) if isinstance(each, ast.arg)]
        variables = self._with_inner(each.arg for each in parameters)
        for each in parameters:
            each.arg = variables[each.arg]
        self.visit(node.args)
        node.body = Renamer(self._names, self._procedure, variables).visit(node.body)
        return node

    def _comprehension(self, node: Any) -> Any:
        first = node.generators[0]
        items = self.visit(first.iter)  # only this part is evaluated in the scope around it
        first.iter = ast.Constant(None)
        variables = self._with_inner(sorted(assigned_in(each.target for each in node.generators)))
        Renamer(self._names, self._procedure, variables).generic_visit(node)
        first.iter = items
        return node

    def _with_inner(self, names: Iterable[str]) -> dict[str, str]:
        """The variables of an inner scope. Its own keep their names, unless they would hide a renamed one."""
        used = self._variables.values()
        return {**self._variables, **{name: self._names.new(name) if name in used else name for name in names}}
