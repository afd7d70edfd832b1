"""Evaluates properties during a search, and records their claims and the nearest violation of each."""

from collections.abc import Sequence
from contextlib import suppress
from typing import Any

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.interrupts import deferred_interrupts, was_interrupted
from clusterproof.checker.results.stop_reason import INTERRUPTED, seconds_bound
from clusterproof.checker.search.engines.learned.learning.cuts import FAILED, MAX_ROWS, Cuts
from clusterproof.checker.search.engines.learned.learning.learner import Learner
from clusterproof.checker.search.engines.learned.loops import kernel
from clusterproof.checker.search.engines.learned.loops.kernel_properties import StateTrees, StepTrees, check_states
from clusterproof.checker.search.engines.learned.search.expansion import Expansion
from clusterproof.checker.search.engines.learned.search.output_arrays import MISSES, OutputArrays, counts_of
from clusterproof.checker.search.engines.learned.search.trail import Trail
from clusterproof.checker.search.engines.learned.trees.columns import Columns
from clusterproof.checker.search.engines.learned.trees.effects import END, FIRST, LABEL, NAME, EffectArrays
from clusterproof.checker.search.engines.learned.trees.judgements import GIVEN, Judgements
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK, NO_DEADLOCK_CLAIM, Finding, Location
from clusterproof.checker.search.shared.stopping import Cut, Watchdog
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError

MIN_EVALUATED = 1 << 13
"""The fewest states in a part."""


@define(eq=False)
class TreeMonitor:
    """Evaluates properties on states and steps with the trees of a learner, and updates their findings."""

    learner: Learner
    cuts: Cuts
    trail: Trail
    refuted: bool = field(init=False, default=False)
    """Whether a claim was violated."""
    liveness_values: list[NDArray[np.uint8]] = field(init=False, factory=list)
    """For each level [liveness properties, states]: the flags GOOD and GIVEN of judgements.py."""

    # ---------------------------------------------------------------- states
    def check_level(self, rows: NDArray[Any], first: int, output: OutputArrays) -> None:
        """Evaluate the state properties on a level whose first state has the number `first`.

        No property is called after the time limit or Ctrl-C, so some states may stay unchecked.
        """
        for finding in self.learner.findings:
            if finding.instance.prop is NO_DEADLOCK:
                finding.claims.add(NO_DEADLOCK_CLAIM)
        findings = self.learner.state_findings
        is_liveness = [finding.kind in LIVENESS for finding in findings]
        liveness_values = np.zeros((sum(is_liveness), len(rows)), np.uint8)
        try:
            for start in range(0, len(rows), MISSES) if findings else ():
                if was_interrupted():
                    break
                part = rows[start : start + MISSES]
                todo, values = np.arange(len(part), dtype=np.int32), np.zeros((len(findings), len(part)), np.uint8)
                self._check_with_trees(part, first + start, todo, values, output)
                with suppress(Cut), deferred_interrupts() as interrupted:
                    self._check_in_pieces(part, first + start, values, interrupted)
                liveness_values[:, start : start + len(part)] = values[is_liveness]
        finally:  # a mapping may have too many values, and then the findings so far count
            self._report_states()
            self.add_liveness_values(liveness_values)

    def add_liveness_values(self, values: NDArray[np.uint8]) -> None:
        """Store the values of the liveness properties for a level."""
        self.liveness_values.append(values)
        for finding, own in zip(self.liveness_findings, values, strict=True):
            if not finding.given and (own & GIVEN).any():
                finding.given.append(True)

    def values_of(self, finding: Finding) -> list[NDArray[np.uint8]]:
        """The values of one liveness property, level by level."""
        number = self.liveness_findings.index(finding)
        return [values[number] for values in self.liveness_values]

    @property
    def liveness_findings(self) -> list[Finding]:
        """The liveness properties, in the order of `liveness_values`."""
        return [finding for finding in self.learner.state_findings if finding.kind in LIVENESS]

    def _check_with_trees(
        self, rows: NDArray[Any], first: int, todo: NDArray[np.int32], values: NDArray[np.uint8], output: OutputArrays
    ) -> None:
        """Walk the trees for these rows, and learn until no hole is left."""
        learner, judgements = self.learner, self.learner.state_judgements
        while len(todo) and not (learner.options.is_late or was_interrupted()):
            active = [
                root
                for root, finding in enumerate(learner.state_findings)
                if finding.error is None and finding not in self.cuts.findings
            ]
            counts = counts_of(output.threads.parts(len(todo), MIN_EVALUATED))
            output.make_parts(len(counts))
            seen, first_seen = judgements.for_parts(len(counts))
            trees = StateTrees(learner.states.nodes, learner.states.roots, judgements.value.array, seen, first_seen)
            rest = np.array(active, np.int32), values, output.misses, counts
            output.threads.run(len(counts), check_states, rows, todo, first, trees, *rest)
            judgements.merge(seen, first_seen)
            holes, todo = output.missed(len(todo), counts)
            first_holes = holes[np.unique(holes[:, 2], return_index=True)[1]]
            texts = learner.columns.rows(rows[first_holes[:, 0]])
            for (index, root), row in zip(first_holes[:, :2].tolist(), texts, strict=True):
                self._learn_state(root, row, first + index)

    def _check_in_pieces(
        self, rows: NDArray[Any], first: int, values: NDArray[np.uint8], interrupted: Sequence[bool]
    ) -> None:
        """Evaluate the properties that were cut, on every row. Raises Cut when the time is over."""
        learner, judgements = self.learner, self.learner.state_judgements

        def pause(_row: int) -> None:
            if interrupted:  # `was_interrupted` takes as long as a statement
                raise Cut(INTERRUPTED, by_chance=True)
            if learner.options.is_late:
                raise Cut(seconds_bound(learner.options.bounds.seconds or 0), by_chance=True)

        for start in range(0, len(rows), MAX_ROWS):
            roots = [root for root, finding in enumerate(learner.state_findings) if self._is_in_pieces(finding)]
            if not roots:
                return
            findings, registers = (
                [learner.state_findings[root] for root in roots],
                learner.columns.slots_of(rows[start : start + MAX_ROWS]),
            )
            for root, finding, leaves in zip(roots, findings, self.cuts.judge(findings, registers, pause), strict=True):
                values[root, start : start + len(leaves)] = judgements.value.array[leaves]
                for leaf, index in _first_of_each(leaves, judgements):
                    if leaf == FAILED:
                        finding.error_location = self._location(first + start + index)
                    else:
                        judgements.note_seen(leaf, first + start + index)

    def _is_in_pieces(self, finding: Finding) -> bool:
        return finding in self.cuts.findings and finding.error is None

    def _learn_state(self, root: int, row: str, state: int) -> None:
        finding = self.learner.state_findings[root]
        if finding.error is not None or self.learner.options.is_late:
            return
        if self.cuts.takes_property(finding, root, self.trail.states):
            return
        try:
            self.learner.learn_state(root, row)
        except (UserCodeError, ImpureError) as error:
            finding.error, finding.error_location = error, self._location(state)

    def _report_states(self) -> None:
        judgements = self.learner.state_judgements
        for leaf in judgements.newly_seen():
            finding, judgement = judgements.results[leaf]
            location = self._location(int(judgements.first_seen.array[leaf, 0]))
            wanted = finding.kind == "reachable"
            for made, _ in judgement.claims:
                finding.claims.add(made.says)
                if made.holds is wanted and finding.kind not in LIVENESS:
                    self._report(finding, made.says, location)

    def report_deadlock(self, rows: NDArray[Any], marks: NDArray[np.uint8], first: int) -> None:
        """Report the first state of a level without a step, if deadlocks are forbidden."""
        for finding in self.learner.findings:
            if finding.instance.prop is NO_DEADLOCK:
                for stuck in np.flatnonzero(marks == kernel.ROW_DONE | kernel.FAULTS_DONE):
                    if not self.learner.compiled.may_end(*self.learner.columns.rows(rows[stuck : stuck + 1])):
                        self._report(finding, NO_DEADLOCK_CLAIM, self._location(first + int(stuck)))
                        break

    # ---------------------------------------------------------------- steps
    def step_trees(self, parts: int) -> StepTrees | None:
        """The trees of the step properties, for a loop with this many parts; None if there is no such property."""
        if not self.learner.step_findings:
            return None
        learner, judgements = self.learner, self.learner.step_judgements
        active = [
            (base, finding.wants_step)
            for base, finding in zip(learner.step_base, learner.step_findings, strict=True)
            if finding.error is None and finding not in self.cuts.findings
        ]
        return StepTrees(
            learner.steps.nodes,
            learner.steps.roots,
            np.array(active, np.int32).reshape(len(active), 2),
            *judgements.for_parts(parts),
        )

    def learn_step(self, root: int, row: str, effect: int, state: int) -> None:
        """Learn the result of a step property for an effect in a state, or record its exception."""
        finding = self.learner.finding_of_step(root)
        if finding.error is not None or self.cuts.takes_property(finding, root, self.trail.states):
            return
        try:
            self.learner.learn_step(root, row, effect)
        except (UserCodeError, ImpureError) as error:
            finding.error, finding.error_location = error, self._step_location(row, effect, state)

    def check_steps(self, level: NDArray[Any], expansion: Expansion, watchdog: Watchdog) -> None:
        """Evaluate the step properties that were cut, on the steps of a chunk. Raises Cut."""
        learner, judgements, first = self.learner, self.learner.step_judgements, self.trail.first[-1]
        if not any(map(self._is_in_pieces, learner.step_findings)):
            return
        taken = expansion.taken()
        for start in range(0, len(taken), MAX_ROWS):
            findings = [finding for finding in learner.step_findings if self._is_in_pieces(finding)]
            if not findings:
                return
            rows, effects = taken[start : start + MAX_ROWS].T
            registers, names = _registers_of_steps(learner.columns, level[rows], effects, expansion.effects)
            results = self.cuts.judge(findings, registers, lambda _: watchdog.check_deadline())
            for finding, leaves in zip(findings, results, strict=True):
                for leaf, index in _first_of_each(leaves, judgements):
                    state, name = first + int(rows[index]), int(names[index])
                    if leaf == FAILED:
                        finding.error_location = self._step_location(
                            learner.columns.row(level[rows[index]]), name, state
                        )
                    else:
                        judgements.note_seen(leaf, state, name)

    def report_steps(self, rows: NDArray[Any]) -> None:
        """Report the results that step properties first gave on the steps from this level."""
        judgements = self.learner.step_judgements
        for leaf in judgements.newly_seen():
            finding, judgement = judgements.results[leaf]
            state = int(judgements.first_seen.array[leaf, 0])
            row = self.learner.columns.row(rows[state - self.trail.first[-1]])
            location = self._step_location(row, int(judgements.first_seen.array[leaf, 1]), state)
            for made, _ in judgement.claims:
                finding.claims.add(made.says)
                if not made.holds:
                    self._report(finding, made.says, location)

    # ---------------------------------------------------------------- locations
    def _report(self, finding: Finding, says: str, location: Location) -> None:
        self.refuted = self.refuted or finding.kind != "reachable"
        finding.note(says, location)

    def _location(self, state: int) -> Location:
        return Location(distance=(self.trail.depth_of(state), self.trail.faults_of(state), state), state=state)

    def _step_location(self, row: str, number: int, state: int) -> Location:
        step = self.learner.effects.step(self.learner.compiled, number, row)
        distance = (self.trail.depth_of(state) + 1, self.trail.faults_of(state) + step.instance.fault, state)
        return Location(distance=distance, state=state, step=step)


def _first_of_each(leaves: NDArray[np.int32], judgements: Judgements) -> list[tuple[int, int]]:
    """Each leaf that the search has not reached before, or FAILED, with the index at which it first occurs."""
    new = np.flatnonzero((leaves == FAILED) | (judgements.seen.array[leaves] == 0))
    distinct, first = np.unique(leaves[new], return_index=True)
    return list(zip(distinct.tolist(), new[first].tolist(), strict=True))


def _registers_of_steps(
    columns: Columns, rows: NDArray[Any], effects: NDArray[np.int32], arrays: EffectArrays
) -> tuple[NDArray[np.int32], NDArray[np.int32]]:
    """The first registers for the steps with these rows and effects (see `PieceCache`), and the effects' names."""
    records, after = arrays.records[effects], rows.copy()
    lengths = records[:, END] - records[:, FIRST]
    steps = np.repeat(np.arange(len(rows)), lengths)
    writes = arrays.writes[np.arange(len(steps)) + (records[:, END] - np.cumsum(lengths))[steps]]
    after[steps, writes[:, 0]] = writes[:, 1]
    notes_and_actors = np.stack([np.zeros(len(rows), np.int32), records[:, LABEL]], axis=1)
    return np.hstack([columns.slots_of(rows), columns.slots_of(after), notes_and_actors]), records[:, NAME]
