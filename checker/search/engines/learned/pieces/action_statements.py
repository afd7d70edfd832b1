"""Turns the runs of an action's statement into a leaf: the writes and the next piece for each of its choices."""

from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from clusterproof.checker.search.engines.learned.loops.kernel_pieces import STEP
from clusterproof.checker.search.engines.learned.pieces.statement_loop import Runner, StatementPiece, UnusualError
from clusterproof.checker.search.engines.learned.pieces.variables import (
    UnstorableError,
)
from clusterproof.components import Action
from clusterproof.data_classes import define
from clusterproof.runtime.action_results import result_of
from clusterproof.runtime.cutting import RETURNED
from clusterproof.runtime.outcomes import refuse_open_latches, refuse_writes_to_deleted, stored_value
from clusterproof.runtime.plain_values import plain_identity
from clusterproof.runtime.recorder import Disabled
from clusterproof.values import Timer, is_fresh


@define(eq=False)
class ActionStatement(StatementPiece):
    """A statement of an action."""

    MAY_WRITE = True

    def runner(self, *, is_traced: bool, has_copies: bool) -> Runner:
        """See `StatementPiece`. The leaf has an outcome for each combination of choices."""
        recorder, drafts, outcome_of = (
            self._evaluator.recorder,
            self._evaluator.drafts,
            self._outcome_maker(has_copies=has_copies),
        )
        run = partial(self.function.tracer.run, self._run) if is_traced else self._run
        moved, used, frozen, hashed = drafts.records

        def run_all(given: Sequence[Any], notes: int, actor: int) -> Sequence[int]:
            leaf = [0]
            while True:
                inputs, recorder.writes = self._values(given) if has_copies else given, {}
                try:
                    branch, result = run(*inputs)
                except Disabled:
                    branch = None
                # An earlier statement may hold an alias of a draft's source, or have assigned what has to change.
                if drafts.has_changed_a_draft or recorder.comparisons.assigned is not None:
                    raise UnusualError
                if moved or used or frozen or hashed:
                    drafts.refuse_changed_sources()
                if branch is not None:
                    outcome = outcome_of(branch, result, inputs, notes, actor)
                    leaf[0] += 1
                    leaf += outcome
                    if self._chosen and not recorder.picks[len(recorder.option_counts) - 1]:
                        self._add_other_options(outcome, leaf)
                if recorder.language_errors or recorder.exhausted:  # also if the statement has caught it
                    raise UnusualError
                if not (recorder.option_counts and recorder.next_branch()):
                    return leaf
                drafts.reset()
                recorder.begin_branch()

        return run_all

    def _outcome_maker(self, *, has_copies: bool) -> Callable[[int, Any, Sequence[Any], int, int], list[int]]:
        """The function that makes the part of a leaf for the run that has just ended: its next piece and its writes."""
        evaluator, action, marks = self._evaluator, self._action, self.function.shared.marks
        recorder, drafts, schema = evaluator.recorder, evaluator.drafts, evaluator.schema
        (moved, used, frozen, hashed), plain_number, misfits = drafts.records, schema.plain_number, schema.types.misfits
        unchanged = {} if has_copies or self._assigns else self._following  # then no variable needs a new number

        def outcome(branch: int, result: Any, inputs: Sequence[Any], notes: int, actor: int) -> list[int]:
            writes, following = [0, 0], STEP
            if branch == RETURNED:
                if result is not None:
                    result_of(action, result, recorder)
            elif branch in unchanged and not (moved or used or frozen or hashed):
                following = unchanged[branch]
            else:
                following = self._next(branch, result, inputs, writes)
            if moved and following == STEP:
                drafts.commit()
            variables = len(writes)
            for slot, value in recorder.writes.items():
                if misfits or action.writes is not None or (number := plain_number(slot, value)) < 0:
                    del writes[variables:]  # a rule of the language may apply, so all writes take the long way
                    self._refuse_writes(actor)
                    self._add_writes(writes, is_last=following == STEP)
                    break
                writes += slot, number
            if recorder.marks:
                recorder.reads[self._notes] = None
                writes += self._notes, marks.extended(notes, recorder.marks)
            writes[0], writes[1] = following, len(writes) // 2 - 1
            return writes

        return outcome

    def _add_other_options(self, first: list[int], leaf: list[int]) -> None:
        """Add the other outcomes of `variable = choose(...)` from the first one, if the options are plain values."""
        recorder, register = self._evaluator.recorder, self.function.register(self._chosen)
        numbers = self._variables.of_plain(recorder.options[1:])
        if numbers is None:
            return
        same = [each for pair in zip(first[2::2], first[3::2], strict=True) if pair[0] != register for each in pair]
        same = [first[0], len(same) // 2 + 1, *same, register]
        for number in numbers:
            leaf += same
            leaf.append(number)
        leaf[0] += len(numbers)
        recorder.picks[len(recorder.option_counts) - 1] = len(numbers)

    @property
    def _action(self) -> Action[Any]:
        return self.function.owner  # type: ignore[return-value]

    def _refuse_writes(self, actor: int) -> None:
        """Make the tests that the language makes at the end of an action."""
        evaluator, action, shared = self._evaluator, self._action, self.function.shared
        schema, recorder = evaluator.schema, evaluator.recorder
        refuse_writes_to_deleted(schema, evaluator.before)
        if schema.latches:
            refuse_open_latches(schema, recorder)
        if action.writes is not None:
            recorder.reads[shared.cache.actor] = None
            arguments = shared.actors[actor].arguments
            evaluator.declared_writes.refuse_others(recorder.writes, action, arguments, action.name)
        if not recorder.writes.keys().isdisjoint(schema.deadline_slots.values()):  # pieces count only fields as changes
            raise UnusualError
        numbers = [recorder.writes[slot] for slot in schema.serial_slots.intersection(recorder.writes)]
        if numbers and (not shared.renumbers or int in map(type, numbers)):  # few plain numbers are allowed
            raise UnusualError

    def _add_writes(self, writes: list[int], *, is_last: bool) -> None:
        """Add the assignments to slots."""
        schema, recorder, characters = self._evaluator.schema, self._evaluator.recorder, {}
        for slot, value in recorder.writes.items():
            stored = stored_value(schema, recorder, slot)
            if not (is_last or (stored is value and (plain_identity(value) or type(value) is Timer))):
                raise UnstorableError  # the next statement has to see what was assigned, not an equal value
            stored = self.function.shared.compiled.next_serial if is_fresh(stored) else stored
            character = characters[slot] = schema.encode(slot, stored)
            writes += slot, ord(character)
        if not schema.have_declared_types(characters):  # the warning names the last assignment of the whole action
            raise UnusualError
        misfits = schema.types.misfits
        if misfits and not self.function.shared.warns_once and not misfits.isdisjoint(characters.items()):
            raise UnusualError
