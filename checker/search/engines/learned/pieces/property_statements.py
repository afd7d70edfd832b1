"""Turns the run of a property's statement into a leaf: its claims, and the next piece."""

from collections.abc import Generator, Iterable, Sequence
from typing import Any

from attrs import field

from clusterproof.checker.search.engines.learned.loops.kernel_pieces import ANSWER
from clusterproof.checker.search.engines.learned.pieces.statement_loop import Runner, StatementPiece, UnusualError
from clusterproof.claims import RESPONSES, Claim, Whenever
from clusterproof.data_classes import define
from clusterproof.runtime.cutting import RETURNED
from clusterproof.runtime.true_claims import TrueClaim

_TRUE_CLAIMS = frozenset({TrueClaim})


@define(eq=False)
class PropertyStatement(StatementPiece):
    """A statement of a property."""

    MAY_WRITE = False

    _leaves: dict[tuple[Any, ...], Sequence[int]] = field(init=False, factory=dict)
    """The leaf for the earlier notes, some true claims and a branch, if no variable has changed."""

    def runner(self, *, is_traced: bool, has_copies: bool) -> Runner:
        """See `StatementPiece`. Runs that make the same true claims and change no variable share their leaf."""
        recorder, run, traced, yields = self._evaluator.recorder, self._run, self.function.tracer.run, self._yields
        (_, used, frozen, hashed), is_plain = self._evaluator.drafts.records, not (has_copies or self._assigns)

        def run_all(given: Sequence[Any], earlier: int, _actor: int) -> Sequence[int]:
            inputs = self._values(given) if has_copies else given
            if not yields:
                made = [traced(run, *inputs) if is_traced else run(*inputs)]
            else:  # the generator is made within the run, which may give the statement other probes
                made = traced(lambda: [*run(*inputs)]) if is_traced else [*run(*inputs)]
            branch, result = made.pop()
            key = None
            if is_plain and branch != RETURNED and _TRUE_CLAIMS.issuperset(map(type, made)):
                key = earlier, branch, *made
                if not (used or frozen or hashed or recorder.language_errors) and (leaf := self._leaves.get(key)):
                    if made:
                        recorder.reads[self._notes] = None
                    return leaf
            leaf = self._leaf(branch, result, inputs, earlier, [*map(_note, made)] if made else [])
            if key is not None and leaf[2] == bool(made):  # it writes nothing but notes
                self._leaves[key] = leaf
            return leaf

        return run_all

    def _leaf(self, branch: int, result: Any, inputs: Sequence[Any], earlier: int, notes: list[Any]) -> Sequence[int]:
        writes: list[int] = []
        following = ANSWER if branch == RETURNED else self._next(branch, result, inputs, writes)
        if following == ANSWER:
            self._add_result(result if branch == RETURNED else None, notes)
        if self._evaluator.recorder.language_errors:  # also if the statement has caught it
            raise UnusualError
        if notes:
            self._evaluator.recorder.reads[self._notes] = None
            writes += self._notes, self.function.shared.claims.extended(earlier, notes)
        return 1, following, len(writes) // 2, *writes

    def _add_result(self, result: Any, notes: list[Any]) -> None:
        """Add the response or the claims that the function has returned."""
        prop: Any = self.function.owner
        is_generator = self.function.source.yields
        if prop.kind in RESPONSES:
            if type(result) is not Whenever or is_generator:
                raise UnusualError
            notes.append(result)
        elif (result if is_generator else self.function.tracer.run(_drained, _each(result), notes)) is not None:
            raise UnusualError


def _each(clauses: Iterable[Any]) -> Generator[Any, None, Any]:
    return (yield from clauses)


def _note(made: Any) -> tuple[bool, str]:
    if type(made) not in (TrueClaim, Claim):
        raise UnusualError
    return made.holds, made.says


def _drained(claims: Generator[Any, None, Any], notes: list[Any]) -> Any:
    """Add a note for each claim that a generator yields, and return its result."""
    try:
        while type(made := next(claims)) is Claim:
            notes.append((made.holds, made.says))
    except StopIteration as stop:
        return stop.value
    raise UnusualError
