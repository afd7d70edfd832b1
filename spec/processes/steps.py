"""Writes the function of each step: the code from a label to the next ones."""

import ast
import copy
from types import FunctionType
from typing import Any

from clusterproof.action_functions import require
from clusterproof.errors import SpecError
from clusterproof.processes.labels import DONE
from clusterproof.processes.live_variables import Names, assigned_in
from clusterproof.processes.program import Program
from clusterproof.processes.returns import without_inlined
from clusterproof.processes.syntax import (
    Block,
    Inlined,
    Leave,
    blocks_of,
    generated,
    has,
    is_default,
    is_endless,
    jumps,
    label_of,
    leaves,
)
from clusterproof.processes.variables import Variables, kept_value, refuse_alias
from clusterproof.runtime.rewriting import function_like
from clusterproof.values import Timer

MAX_TURNS = 10_000
"""The most turns of `while` loops in one step. A loop that waits for others without a label would never end."""


class StepWriter:
    """Makes functions that take the parameters of a process, and keep its lines, globals and closure."""

    def __init__(self, program: Program, variables: Variables) -> None:
        self._program = program
        self._source = program.source
        self._variables = variables
        self._state, *me = program.parameters
        self._record = f"{self._state}.{program.source.name}" + "".join(f"[{each}]" for each in me)
        names = self._names = program.names
        self._require = names.of_value("require", require)
        self._kept = names.of_value("kept_value", kept_value)
        self._timer = names.of_value("Timer", Timer)
        self._next_turn = names.of_value("next_turn", _next_turn)
        self._alias = names.of_value("refuse_alias", refuse_alias)
        self._turns = names.new("turns")

    def beginning(self) -> FunctionType:
        """The code before the first label. Raises SpecError if it uses the state."""
        body = self._to_next_labels(self._variables.body)
        for node in (node for each in body for node in ast.walk(each)):
            if isinstance(node, ast.Name) and node.id == self._state:
                self._source.refuse(node, "the state is used before the first label", 'await label("start") above it')
        return self._function("", self._source.tree, self._with_exits(body, Names(), assigned_in(body), Names()))

    def step(self, name: str) -> FunctionType:
        """The function of the action for a label."""
        label, call = self._program.labels[name], self._program.call_field
        body = generated(label.node, f"{self._require}({self._record}.at == {name!r})")
        for point in label.points[:-1]:
            (branch,) = generated(
                label.node, f"if {self._record}.{call} == {self._program.fields_at(point)[call]!r}: _"
            )
            branch.body = self._from_point(point, label.node)
            body.append(branch)
        return self._function(name, label.node, body + self._from_point(label.points[-1], label.node))

    def _from_point(self, point: str, place: ast.AST) -> Block:
        """The code that loads the variables of a point, runs to the next labels, and returns."""
        live = self._variables.live[point]
        body = self._to_next_labels(self._after(self._variables.body, point))
        body = self._with_exits(body, live, assigned_in(body), _names_in(body))
        lines = [f"{each} = {self._record}.{each}" for each in sorted(live & _names_in(body))]
        return [*generated(place, "\n".join(lines)), *body]

    def _after(self, block: Block, name: str) -> Block:
        """The statements that run after a label, which is somewhere in the block."""
        number, holder = next((number, each) for number, each in enumerate(block) if _holds(each, name))
        later = block[number + 1 :]
        if label_of(holder):
            return later
        inner = next(each for each in blocks_of(holder) if any(_holds(one, name) for one in each))
        rest = _reachable(self._after(inner, name))
        if isinstance(holder, Inlined):
            remainder = copy.copy(holder)
            remainder.body = rest
            return [remainder, *later]
        if not (isinstance(holder, ast.While) and inner is holder.body):
            return [*rest, *later]
        if not jumps(rest):
            return [*rest, holder, *later]
        flag = self._names.new("resumed")  # the rest of this turn stays in the loop, for `break` and `continue`
        start, loop = generated(holder, f"{flag} = True\nwhile {flag} or _:\n if {flag}: {flag} = False")
        loop.body[0].body += rest
        loop.body[0].orelse, loop.orelse, loop.test.values[1] = holder.body, holder.orelse, holder.test
        loop.test = holder.test if is_endless(holder) else loop.test
        return [start, loop, *later]

    def _to_next_labels(self, block: Block) -> Block:
        return _reachable([*block, *generated(self._source.body[-1], "return")])

    def _with_exits(self, block: Block, live: Names, assigned: Names, used: Names) -> Block:
        """Replace each label and `return`: store what is live there, reset what has died, and end the step."""
        made: Block = []
        for each in block:
            for inner in blocks_of(each):
                inner[:] = self._with_exits(inner, live, assigned, used)
            target = DONE if isinstance(each, ast.Return) else label_of(each)
            kept = self._variables.live.get(target, Names())
            for name in filter(self._variables.may_hold_record, sorted(kept & used)):
                made += generated(each, f"{self._alias}({self._state}, {name}, {name!r})")
            made += generated(each, self._exit(target, live, assigned)) if target else [each]
        return made

    def _exit(self, target: str, live: Names, assigned: Names) -> str:
        variables = self._variables
        values = {name: repr(value) for name, value in self._program.fields_at(target).items()}
        for name in sorted(variables.live[target] & assigned):
            values[name] = name if variables.is_scalar(name) else f"{self._kept}({name}, {name!r})"
        for name in sorted(live - variables.live[target]):
            values[name] = f"{self._timer}()" if variables.types[name] is Timer else "None"
        return "".join(f"{self._record}.{name} = {value}\n" for name, value in values.items()) + "return"

    def _function(self, name: str, place: Any, body: Block) -> FunctionType:
        (tree,) = generated(place, f"def step({', '.join(self._program.parameters)}): pass")
        tree.name = self._names.new(f"{self._source.name}_{name}")
        tree.body = without_inlined(body, self._names.new)
        for loop in [each for each in ast.walk(tree) if isinstance(each, ast.While)]:
            loop.body[:0] = generated(loop, f"{self._turns} = {self._next_turn}({self._turns})")
        tree.body[:0] = generated(place, f"{self._turns} = 0") if has(tree, ast.While) else []
        made = function_like(tree, self._source.function, self._names.cells)
        made.__name__, made.__annotations__ = name, dict(self._program.parameters)
        return made


def _next_turn(turns: int) -> int:
    if turns >= MAX_TURNS:
        message = f"this loop repeats {MAX_TURNS:,} times within one step, in which nobody else acts.\n"
        raise SpecError(message + "  write require(...) to wait, or a label on every way through the loop")
    return turns + 1


def _names_in(block: Block) -> Names:
    return Names(node.id for each in block for node in ast.walk(each) if isinstance(node, ast.Name))


def _holds(statement: ast.stmt, name: str) -> bool:
    return any(label_of(each) == name for each in ast.walk(statement))


def _reachable(block: Block) -> Block:
    """A copy of a block without what comes after the end of the step. A loop that cannot repeat becomes an `if`."""
    made: Block = []
    for original in block:
        each = copy.deepcopy(original, {id(inner): _reachable(inner) for inner in blocks_of(original)})
        if isinstance(each, ast.While) and _ends(each.body) and not jumps(each.body):
            once = ast.copy_location(ast.If(each.test, each.body, each.orelse), each)
            made += each.body if is_endless(each) else [once]
        else:
            made.append(each)
        if _ends(made):
            break
    return made


def _ends(block: Block) -> bool:
    """Whether a block without unreachable statements never comes to its end."""
    match last := block[-1] if block else None:
        case ast.If(_, body, orelse):
            return _ends(body) and _ends(orelse)
        case ast.Match(_, cases):
            return is_default(cases[-1]) and all(_ends(each.body) for each in cases)
        case Inlined():
            return _ends(last.body) and not leaves(last.body)
        case ast.While(_, body):
            return is_endless(last) and not jumps(body, (ast.Break,))
    return isinstance(last, (ast.Return, ast.Raise, ast.Break, ast.Continue, Leave)) or bool(label_of(last))
