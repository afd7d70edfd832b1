"""The states around a counterexample, or around the start of a system that has none."""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice

from clusterproof.checker.render.phrases import step_text
from clusterproof.checker.results.state_graph import Edge, Node, StateGraph
from clusterproof.checker.search.replay.building import trace_step
from clusterproof.checker.search.replay.differences import Differences
from clusterproof.checker.search.replay.false_claims import false_states, reads_if_false
from clusterproof.checker.search.replay.narrated import narrated, with_line
from clusterproof.checker.search.replay.whole_states import field_histories, serial_names
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.shared.memo import remember
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Step
from clusterproof.runtime.single_steps import steps_labelled

MAX_WHOLE, MAX_BEGINNING = 500, 30
"""Without a counterexample, a system is drawn whole up to the first number of states, or else cut at the second."""
MAX_TRACE, MAX_NEIGHBOURS = 60, 12
"""The last states of a counterexample that are drawn, and the states beside them."""
MAX_WAYS_OUT, MAX_LOOK_BACK = 4, 12


def state_graph(compiled: Compiled, found: Counterexample | None, max_depth: int | None = None) -> StateGraph:
    """The graph to draw. max_depth: how many steps from the start the states outside the counterexample may be."""
    remember(compiled)
    states = _States(compiled, found, max_depth)
    if found is None:
        states.grow(MAX_WHOLE + 1)
        return states.graph(MAX_WHOLE if len(states.ways) <= MAX_WHOLE else MAX_BEGINNING)
    limit = len(states.ways) + MAX_NEIGHBOURS
    states.add_ways_out(found)
    states.grow(limit)
    return states.graph(limit)


def _longer(way: Path, step: Step) -> Path:
    return Path(steps=(*way.steps, (step.instance, step.label)), rows=(*way.rows, step.row))


class _States:
    """The chosen states, the most important first."""

    def __init__(self, compiled: Compiled, found: Counterexample | None, max_depth: int | None) -> None:
        self.compiled = compiled
        self.found = found
        self.max_depth = max_depth
        self.path = found.path if found else Path(steps=(), rows=())
        self.ways: dict[str, Path] = {}
        """Each state with the first way to it."""
        for at, row in [*enumerate(self.path.rows)][-MAX_TRACE:]:
            self.ways.setdefault(row, Path(steps=self.path.steps[:at], rows=self.path.rows[: at + 1]))
        if found is None:
            self.ways = {row: Path(steps=(), rows=(row,)) for row in compiled.initial_rows()}
        self.is_refuted = found is not None and found.instance.prop.kind != "reachable"
        false = false_states(compiled, found) if found and self.is_refuted else {}
        self.false = {self.path.rows[at] for at in false}
        self.reads = frozenset[int]().union(*false.values())
        self.ways_out: set[str] = set()
        self.raising: set[str] = set()
        self.differences = Differences(compiled)
        always = (each for each in compiled.system.properties if each.kind == "always")
        self.invariants = [instance for each in always for instance in compiled.property_instances(each)]

    def _steps(self, row: str) -> list[Step]:
        try:
            return self.compiled.steps(row).steps
        except SpecError, UserCodeError:
            if self.found is None:
                raise
            self.raising.add(row)  # a check need not look beyond its counterexample
            return []

    def _new_ways(self, row: str) -> Iterator[Path]:
        way = self.ways[row]
        if self.max_depth is None or len(way.steps) < self.max_depth:
            yield from (_longer(way, step) for step in self._steps(row) if step.row not in self.ways)

    def _holds(self, way: Path) -> bool | None:
        """Whether the claim holds at the end of a way; None if that is not known."""
        if self.found and self.is_refuted:
            with suppress(SpecError, UserCodeError):
                return reads_if_false(self.compiled, self.found, way, was_false=way.rows[-2] in self.false) is None
        return None

    def add_ways_out(self, found: Counterexample) -> None:
        """Add steps that avoid the violation, from the last state of the trace that has some."""
        rows = found.path.rows
        is_liveness = found.instance.prop.kind in LIVENESS
        for at in reversed(range(len(rows) if is_liveness else len(rows) - 1)[-MAX_LOOK_BACK:]):
            if self.ways_out or (is_liveness and self.false.isdisjoint(rows[at : at + 2])):
                continue
            rest = () if is_liveness else found.path.steps[at:]
            ways = (way for way in self._new_ways(rows[at]) if not way.steps[-1][0].fault and self._avoids(way, rest))
            for way in islice(ways, MAX_WAYS_OUT):
                self.ways[way.rows[-1]] = way
                self.ways_out.add(way.rows[-1])

    def _avoids(self, way: Path, rest: Sequence[StepName]) -> bool:
        """Whether the claim holds, also after those steps of the trace that remain possible."""
        for name in rest:
            if not self._holds(way):
                return False
            same = steps_labelled(self.compiled, way.rows[-1], *name) if self._steps(way.rows[-1]) else []
            way = next((_longer(way, step) for step in same), way)
        return bool(self._holds(way))

    def grow(self, limit: int) -> None:
        """Add states breadth first. The states of a level take turns, so that each shows another possibility."""
        level = [row for row in reversed(self.ways) if row not in self.ways_out]
        following = [row for row in self.ways if row in self.ways_out]
        while level:
            turns = [*map(self._new_ways, level)]
            for ways in turns:  # it grows during the iteration
                if len(self.ways) >= limit:
                    return
                if (way := next(ways, None)) is not None:
                    self.ways[way.rows[-1]] = way
                    following.append(way.rows[-1])
                    turns.append(ways)
                    if self._holds(way) is False:
                        self.false.add(way.rows[-1])
            level, following = following, []

    def graph(self, limit: int) -> StateGraph:
        """The first states, with all steps between them."""
        rows = [*self.ways][:limit]
        steps = {row: self._steps(row) for row in rows}
        values, constants = self._values(rows)
        nodes = []
        for row, (new, others) in zip(rows, values, strict=True):
            flaws = [*self._flaws(row)]
            marks = [] if self.ways[row].steps else ["start"]
            if row in self.ways_out:
                marks.append("the claim is true here")
            node = Node(
                marks=(*marks, *flaws),
                new_values=tuple(new),
                values=tuple(others),
                is_in_trace=row in self.path.rows,
                is_bad=bool(flaws),
                is_way_out=row in self.ways_out,
                cut_steps=sum(step.row not in steps for step in steps[row]),
            )
            nodes.append(node)
        seen = {
            *self.ways,
            *self.path.rows,
            *self.compiled.initial_rows(),
            *(step.row for row in rows for step in steps[row]),
        }
        return StateGraph(
            nodes=tuple(nodes), edges=tuple(self._edges(steps)), cut_states=len(seen) - len(rows), constants=constants
        )

    def _flaws(self, row: str) -> Iterator[str]:
        found = self.found
        if row in self.raising:
            yield "a step raises an exception"
        if found and row in self.false:
            yield "deadlock" if found.instance.prop is NO_DEADLOCK else "the claim is false"
            if found.stutters and row == self.path.rows[-1]:
                yield "forever"
            return
        with suppress(SpecError, UserCodeError):
            broken = (each.prop.name for each in self.invariants if not self.compiled.judge(each, row).holds)
            yield from (f"breaks {name}" for name in dict.fromkeys(broken))

    def _edges(self, steps: dict[str, list[Step]]) -> Iterator[Edge]:
        numbers = {row: number for number, row in enumerate(steps)}
        taken = [*zip(self.path.rows, self.path.steps, self.path.rows[1:], strict=False)]
        loop = taken[self.found.loop_from :] if self.found and self.found.loop_from is not None else []
        possible = ((row, (step.instance, step.label), step.row) for row in steps for step in steps[row])
        for edge in dict.fromkeys([*taken, *possible]):
            before, name, after = edge
            if before in numbers and after in numbers:
                text = step_text(with_line(trace_step(name), narrated(self.compiled, before, name)))
                if edge in loop:
                    text += " (forever)"
                yield Edge(
                    source=numbers[before],
                    target=numbers[after],
                    text=text,
                    is_fault=name[0].fault,
                    is_taken=edge in taken,
                )

    def _values(self, rows: list[str]) -> tuple[list[tuple[list[str], list[str]]], tuple[str, ...]]:
        """The new and the other values of each state, and those that all share. Fields that were read come first."""
        ways = [self.ways[row] for row in rows]
        if self.compiled.system.narration.summarizes:
            return [([], [*self._described(way)]) for way in ways], ()
        serials = [serial_names(self.compiled, way.steps, way.rows)[-1] for way in ways]
        fields = sorted(field_histories(self.compiled, rows, serials, self.reads), key=lambda each: not each.is_read)
        texts = {
            row: [f"{each.path} = {each.values[at]}" for each in fields if each.changes and each.values[at]]
            for at, row in enumerate(rows)
        }
        values = []
        for row, way in zip(rows, ways, strict=True):
            before = texts.get(way.rows[-2:][0], texts[row])
            values.append(
                ([each for each in texts[row] if each not in before], [each for each in texts[row] if each in before])
            )
        return values, tuple(f"{each.path} = {each.values[0]}" for each in fields if not each.changes)

    def _described(self, way: Path) -> Iterator[str]:
        """A state of a cluster is too large, so it shows the values that its last step has set."""
        if not way.steps:
            yield from self.compiled.system.narration.describe(self.compiled.schema.state(way.rows[0]))
            return
        for change in self.differences.between(way.rows[-2], way.rows[-1]):
            name = change.object_name + change.path
            if change.before == change.after:
                yield name
            elif change.before is None or change.after is None:
                yield f"{'+' if change.before is None else '-'} {name} {change.before or change.after or ''}"
            else:
                yield f"{name} = {change.after or '-'}"
