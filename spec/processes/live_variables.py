"""Finds the variables that are live at each label: those that the process may read before it assigns them again.

Only these are part of the state. In doubt a variable is live, which costs states but changes no verdict.
"""

import ast
from collections.abc import Iterable, Iterator

from clusterproof.processes.labels import DONE
from clusterproof.processes.syntax import COMPREHENSIONS, Block, Inlined, Leave, is_default, is_endless, label_of

Names = frozenset[str]


class LiveVariables:
    """A backward analysis of the body of a process, in which no `for`, `try` or `with` has a label."""

    def __init__(self, body: Block) -> None:
        self._variables = assigned_in(body)
        self._after_calls: list[Names] = []
        """The live variables after each procedure that the analysis is in."""
        self.at: dict[str, Names] = {DONE: Names()}
        """The live variables of each label."""
        self.unset = self._before(body, Names(), Names(), Names())
        """The variables that may be read before their first assignment."""

    def _before(self, block: Block, live: Names, broken: Names, continued: Names) -> Names:
        """The variables that are live before a block, given those after it, after `break` and after `continue`."""

        def before(inner: Block, after: Names) -> Names:
            return self._before(inner, after, broken, continued)

        for each in reversed(block):
            match each:
                case _ if name := label_of(each):
                    self.at[name] = live  # the last turn of a loop's analysis has the most
                case ast.Return() | ast.Raise():
                    live = self._through(each, Names())
                case ast.Break() | ast.Continue():
                    live = broken if isinstance(each, ast.Break) else continued
                case Inlined():
                    self._after_calls.append(live)
                    live = before(each.body, live)
                    self._after_calls.pop()
                case Leave():
                    live = self._after_calls[-1]
                case ast.If(test, body, orelse):
                    live = self._through(test, before(body, live) | before(orelse, live))
                case ast.While() | ast.For():
                    ended = before(each.orelse, live)
                    live = self._before_loop(each, live, Names() if is_endless(each) else ended)
                case ast.Match(subject, cases):
                    live = self._through(subject, self._before_cases(cases, live, broken, continued))
                case ast.Try(body, handlers, orelse):  # an exception may come before any assignment
                    caught = (self._through(one.type, before(one.body, live) - {one.name}) for one in handlers)
                    live = before(body + orelse, live).union(*caught)
                case ast.With(items, body):  # it may suppress an exception
                    live |= before(body, live)
                    for item in reversed(items):
                        live = self._through(item, live)
                case _:
                    live = self._through(each, live)
        return live

    def _before_cases(self, cases: list[ast.match_case], live: Names, broken: Names, continued: Names) -> Names:
        later = live
        for case in reversed(cases):
            inside = self._before(case.body, live, broken, continued)
            taken = self._through(case.pattern, self._through(case.guard, inside))
            later = taken if is_default(case) else taken | later
        return later

    def _before_loop(self, loop: ast.While | ast.For, broken: Names, ended: Names) -> Names:
        known, live = None, Names()
        while known != live:
            known, inside = live, self._before(loop.body, live, broken, live)
            if isinstance(loop, ast.For):
                live = self._through(loop.target, inside) | ended
            else:
                live = self._through(loop.test, inside | ended)
        return self._through(loop.iter, live) if isinstance(loop, ast.For) else live

    def _through(self, node: ast.AST | None, after: Names) -> Names:
        return after if node is None else (after - _surely_assigned(node)) | (_reads(node) & self._variables)


def assigned_in(nodes: Iterable[ast.AST]) -> Names:
    """The variables that some code may assign, without those of comprehensions."""
    return Names(name for name, _ in assignments_in(nodes))


def assignments_in(nodes: Iterable[ast.AST]) -> Iterator[tuple[str, ast.AST]]:
    """These variables, once for each node that assigns one."""
    pending = [*nodes]
    while pending:
        node = pending.pop()
        for name in _assigned_by(node):
            yield name, node
        pending += _parts_in_scope(node)


def _surely_assigned(node: ast.AST) -> Names:
    """The variables that some code assigns whenever it runs to its end. Python may skip a `:=`."""
    match node:
        case ast.BoolOp(_, [first, *_]) | ast.IfExp(first):
            parts: list[ast.AST] = [first]
        case ast.Compare(left, _, [right, *_]):
            parts = [left, right]
        case ast.Assert():
            parts = []
        case _:
            parts = _parts_in_scope(node)
    return _assigned_by(node).union(*map(_surely_assigned, parts))


def _assigned_by(node: ast.AST) -> Names:
    match node:
        case ast.Name(name, ast.Store()):
            return Names({name})
        case ast.MatchAs(name=str(name)) | ast.MatchStar(str(name)) | ast.MatchMapping(rest=str(name)):
            return Names({name})
        case ast.ExceptHandler(name=str(name)):
            return Names({name})
    return Names()


def _parts_in_scope(node: ast.AST) -> list[ast.AST]:
    is_declaration = isinstance(node, ast.AnnAssign) and node.value is None
    return [] if is_declaration or isinstance(node, COMPREHENSIONS) else list(ast.iter_child_nodes(node))


def _reads(node: ast.AST) -> Names:
    """The names that some code may read before it assigns them."""
    match node:
        case ast.Name(name, context):
            return Names(() if isinstance(context, ast.Store) else {name})
        case ast.AugAssign(ast.Name(name), _, value):
            return _reads(value) | {name}
        case ast.Lambda(arguments, body):
            return _reads(arguments) | (_reads(body) - {each.arg for each in arguments.args})
        case ast.BoolOp(_, [first, *others]):  # as in (job := ...) and job.color
            return _reads(first) | (Names().union(*map(_reads, others)) - _surely_assigned(first))
    found = Names().union(*map(_reads, ast.iter_child_nodes(node)))
    if isinstance(node, COMPREHENSIONS):
        return (found - assigned_in(each.target for each in node.generators)) | _reads(node.generators[0].iter)
    return found
