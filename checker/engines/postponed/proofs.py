"""Which answers of a search with postponed actions hold in all orders: see docs/adr/0064."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from functools import cached_property, partial
from itertools import combinations
from typing import Any

from attrs import field

from clusterproof.checker.engines.learned.orbits.all_names import TooManyNamesError
from clusterproof.checker.engines.postponed.comparing import Comparing
from clusterproof.checker.engines.postponed.equal_ids import EqualIds
from clusterproof.checker.engines.postponed.names import Names
from clusterproof.checker.engines.postponed.restoring import Restoring
from clusterproof.checker.engines.postponed.waiting import Waiting
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.searching.answers import Answer, EngineRun, alternatives, plain
from clusterproof.checker.searching.judging import LIVENESS, NO_DEADLOCK
from clusterproof.checker.searching.memo import KnownReads, Memo, read_by_any
from clusterproof.checker.searching.rows import JoinedRows, Rows, told_apart
from clusterproof.claims import RESPONSES, Property
from clusterproof.compiled import Compiled, patch
from clusterproof.components import Action
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, SpecError, UserCodeError
from clusterproof.instances import Instance, PropertyInstance

NOT_EXPECTED = UserCodeError, SpecError, ImpureError, TooManyNamesError
"""What may be raised for values that a function does not expect, and that are only tried."""


@define(eq=False, slots=False)
class Proofs:
    """The answers of a search that hold in all orders. waiting: the system that was searched."""

    waiting: Waiting
    run: EngineRun
    answers: tuple[Answer, ...] = field(init=False, default=())
    compiled: Compiled = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.compiled = self.waiting.compiled
        if self._may_miss_states() or self._somebody_counts_writes() or self._entangled:
            return
        groups = Names(self.waiting, self.run).groups()
        unaffected = (answers for answers in groups if self._is_unaffected(answers[0].about.judged, answers))
        self.answers = tuple(answer for answers in unaffected for answer in answers)

    @property
    def noticed(self) -> dict[PropertyInstance, set[Action[Any] | None]]:
        """The properties that may hold without this proof, each with the postponed actions that it notices."""
        found = {}
        for answer in self.run.answers if self.run.exhaustive else ():
            if answer not in self.answers and answer.verdict in (Verdict.PROVED, None):
                judged, writes = answer.about.judged, self.waiting.writes
                at_rest = self.waiting.at_rest.get(judged, set())
                seen = self.waiting.seen(judged) | at_rest
                found[answer.about] = {each.action for each, own in writes.items() if not own.isdisjoint(seen)}
                if at_rest or judged.kind in LIVENESS:
                    found[answer.about] |= self.waiting.noting
                found[answer.about] |= self._entangled
        return {about: actions for about, actions in found.items() if actions}

    def obstacles(self) -> Iterator[str]:
        """Why properties need more orders of steps, in sentences."""
        if self.run.engine == "reference":
            yield "reports cannot be written last: only the learned engine can do this"
        elif self.run.exhaustive and self._may_miss_states():
            yield "reports cannot be written last: states recur, or actions recompute fields from each other"
        names = {(about.judged.name, action) for about, actions in self.noticed.items() for action in actions}
        yield from sorted(f"{name} may notice when {action} acts" for name, action in names)

    # ---------------------------------------------------------------- for all properties
    def _may_miss_states(self) -> bool:
        """Whether the search may not have found every state of the others: where postponed actions never rest."""
        return not self.run.exhaustive or self.run.ends is None or not self._restoring.comes_to_rest()

    def _somebody_counts_writes(self) -> bool:
        """Whether anybody holds a serial number, and so notices every write, or can see that there is none yet."""
        schema, held, issued = (
            self.compiled.schema,
            self.waiting.slots_of("held serial"),
            self.waiting.slots_of("serial"),
        )

        def is_noted(row: str, slot: int) -> bool:
            there = schema.entries[slot] < 0 or bool(schema.value_at(row, schema.entries[slot]))
            return there and (schema.value_at(row, slot) is None) == (slot in issued)

        slots = [*held, *issued]
        rows = self.run.rows.distinct({*slots, *(schema.entries[slot] for slot in slots)} - {-1})
        return any(is_noted(row, slot) for row in rows for slot in slots)

    @cached_property
    def _entangled(self) -> set[Action[Any]]:
        """The actions of which the fields that they write at once may depend on those that wait."""
        if self._may_miss_states():
            return set()
        entangled, written = set[Action[Any]](), self.waiting.written
        for each, early in self.waiting.early.items():
            if each.action is not None and each.action not in entangled:
                with suppress(*NOT_EXPECTED):
                    if self._restoring.decides_alone(each, early, written, self.run.rows):
                        continue
                entangled.add(each.action)
        return entangled

    # ---------------------------------------------------------------- for one property
    def _is_unaffected(self, judged: Property[Any], answers: Sequence[Answer]) -> bool:
        """Whether a property has these answers, whenever postponed actions act."""
        if judged is NO_DEADLOCK or judged not in self.waiting.exact or any(map(self._is_open, answers)):
            return False
        if judged.kind == "reachable":  # its witness has to be a run of the system itself
            return False
        seen, abouts = self.waiting.seen(judged), [answer.about for answer in answers]
        silent = {answer.about for answer in answers if answer.verdict is None}
        with suppress(*NOT_EXPECTED):
            if judged.kind == "step":
                return self._only_compares(abouts) and self._says_the_same(abouts, silent)
            if judged.kind not in LIVENESS:
                return not seen
            if not self._everything_is_promised or not self._rests or self.run.ends is None:
                return False
            if judged.kind in RESPONSES:  # proved in merged states, so all objects got their responses at the same time
                return not seen
            return not seen or (not silent and self._restores(abouts, silent, self.run.ends))
        return False

    def _only_compares(self, abouts: Sequence[PropertyInstance]) -> bool:
        """Whether a step property at most compares reports, and never in a step in which another action writes them."""
        comparing = Comparing(self.waiting, self.run.rows, self._equal)
        return not self.waiting.exact[abouts[0].judged] and not comparing.compares_while_written(abouts)

    def _says_the_same(self, abouts: Sequence[PropertyInstance], silent: Collection[PropertyInstance]) -> bool:
        """Whether a step property says the same about the steps of postponed actions, and while time passes.

        Then these have come to rest, so it may read what they write.
        """
        if not self._says_nothing_else(abouts, silent):
            return False
        if not self.waiting.at_rest.get(abouts[0].judged):
            return True
        return self._rests and self._restores(abouts, silent, self.run.pauses)

    def _restores(
        self, abouts: Sequence[PropertyInstance], silent: Collection[PropertyInstance], states: Rows | None
    ) -> bool:
        """Whether a property says the same in these states, whatever postponed actions wrote before."""
        return states is not None and all(
            self._restoring.restores(about, states, silent=about in silent) for about in abouts
        )

    def _is_open(self, answer: Answer) -> bool:
        """Whether an answer may be another one in other orders: postponed actions that never happened may happen."""
        names = {plain(action.name) for action in self.waiting.actions}
        return answer.verdict not in (Verdict.PROVED, None) or not names.isdisjoint(alternatives(answer.needs))

    @property
    def _everything_is_promised(self) -> bool:
        """Whether all steps that the clock waits for happen at some time. Otherwise a run may end before them."""
        waited_for = (each for each in self.compiled.instances if each.urgent or each.deadline_slot >= 0)
        return all(each.fairness is not None for each in waited_for)

    @cached_property
    def _rests(self) -> bool:
        """Whether postponed actions come to rest in the same way after they once acted early."""
        ends, pauses, turns = self.run.ends, self.run.pauses, self.run.turns
        if ends is None or pauses is None or turns is None or self.waiting.noting:
            return False
        return self._restoring.rests(JoinedRows((ends, pauses, turns)))

    @cached_property
    def _restoring(self) -> Restoring:
        return Restoring(
            compiled=self.compiled,
            own=self.waiting.recomputed,
            sources=self.waiting.sources,
            equal=self._equal,
        )

    @cached_property
    def _equal(self) -> EqualIds:
        """The ids by which any of the searches merged states."""
        return EqualIds(self.compiled, {each for run in (*self.run.earlier, self.run) for each in run.alike})

    def _says_nothing_else(self, abouts: Sequence[PropertyInstance], silent: Collection[PropertyInstance]) -> bool:
        """Whether a step property says the same if postponed actions act in any other state.

        These steps change nothing that it reads except serial numbers, but it may depend on who acts. silent: the
        objects about which it made no claim.
        """
        memo, said = Memo(self.compiled), False

        def look_at_step(row: str, about: PropertyInstance, by: Instance) -> Collection[int]:
            nonlocal said
            assert by.action is not None
            runs, looked_at = self.compiled.evaluator.gate(by.action, by.arguments, row)
            if not runs and self.waiting.written.isdisjoint(looked_at):  # nor would it run after others acted early
                return looked_at
            info, reads, says = by.info if about.judged.wants_step else None, set(looked_at), False
            early = self.waiting.early.get(by) if self.waiting.sees_more(about.judged) else None
            for after in self._after(by, row, early):
                judgement = memo.judge(about, row, after, info)
                reads.update(slot % len(row) for slot in judgement.reads)
                says = says or not judgement.holds or (about in silent and bool(judgement.claims))
            if says or not reads.isdisjoint(self.waiting.written):
                evaluation = memo.evaluate(row, by)
                decisive = {*looked_at, *evaluation.reads}
                if not evaluation.outcomes and decisive.isdisjoint(self.waiting.written):  # it never acts here
                    return decisive
                said = True
            if not reads.isdisjoint(self.waiting.issuing):  # one may be taken back on the way
                evaluation = memo.evaluate(row, by)
                said = said or self.waiting.takes_back(evaluation)
                reads.update(evaluation.reads)
            return reads.union(memo.evaluate(row, by).reads) if early else reads

        for about in abouts:
            steps = [KnownReads(partial(look_at_step, about=about, by=by)) for by in self.waiting.writes]
            looks = self._equal.under_other_names((about.judged, *self.waiting.actions), partial(read_by_any, steps))
            told_apart(self.run.rows, set(), looks)
        return not said

    def _after(self, by: Instance, row: str, early: frozenset[int] | None) -> Iterator[str]:
        """The row after a postponed action has issued some of its serial numbers, or none.

        early: it may have changed these slots in the same step.
        """
        compiled = self.compiled
        slots = (compiled.writable(by) or frozenset()).intersection(self.waiting.issuing)
        issued = tuple((slot, compiled.schema.encode(slot, compiled.next_serial)) for slot in slots)
        changes = self._restoring.changes(by, row, early) if early else ()
        rows = {row, *(patch(row, each) for each in changes)}
        for count in range(len(issued) + 1):
            yield from (patch(each, some) for each in rows for some in combinations(issued, count))
