"""Evaluates properties during a search, and records their claims and the nearest violation of each."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.learning.learner import Learner
from clusterproof.checker.search.engines.learned.loops import kernel
from clusterproof.checker.search.engines.learned.loops.kernel_properties import StateTrees, StepTrees, check_states
from clusterproof.checker.search.engines.learned.search.output_arrays import MISSES, OutputArrays, counts_of
from clusterproof.checker.search.engines.learned.search.trail import Trail
from clusterproof.checker.search.engines.learned.trees.columns import DECODED_AT_ONCE
from clusterproof.checker.search.engines.learned.trees.judgements import GIVEN
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK, NO_DEADLOCK_CLAIM, Finding, Location
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.instances import Step
from clusterproof.runtime.schema import patch

MIN_EVALUATED = 1 << 13
"""The fewest states in a part."""


@define(eq=False)
class TreeMonitor:
    """Evaluates properties on states and steps with the trees of a learner, and updates their findings."""

    learner: Learner
    trail: Trail
    refuted: bool = field(init=False, default=False)
    """Whether a claim was violated."""
    liveness_values: list[NDArray[np.uint8]] = field(init=False, factory=list)
    """For each level [liveness properties, states]: the flags GOOD and GIVEN of judgements.py."""

    # ---------------------------------------------------------------- states
    def check_level(self, rows: NDArray[Any], first: int, output: OutputArrays) -> None:
        """Evaluate the state properties on a level whose first state has the number `first`.

        No property is called after the time limit, so some states may stay unchecked.
        """
        for finding in self.learner.findings:
            if finding.instance.prop is NO_DEADLOCK:
                finding.claims.add(NO_DEADLOCK_CLAIM)
        findings = self.learner.state_findings
        is_liveness = [finding.kind in LIVENESS for finding in findings]
        liveness_values = np.zeros((sum(is_liveness), len(rows)), np.uint8)
        for start in range(0, len(rows), MISSES) if findings else ():
            part = rows[start : start + MISSES]
            todo, values = np.arange(len(part), dtype=np.int32), np.zeros((len(findings), len(part)), np.uint8)
            self._check_with_trees(part, first + start, todo, values, output)
            self._check_directly(part, first + start, values)
            liveness_values[:, start : start + len(part)] = values[is_liveness]
            self.learner.abandon_useless_trees(self.trail.states)
            self.learner.follow_hit_rates(len(part))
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
        while len(todo) and not learner.options.is_late:
            active = [
                root
                for root, finding in enumerate(learner.state_findings)
                if finding.error is None and root not in learner.states.direct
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

    def _check_directly(self, rows: NDArray[Any], first: int, values: NDArray[np.uint8]) -> None:
        """Call the properties whose trees were abandoned, on every row."""
        learner, judgements = self.learner, self.learner.state_judgements
        for start in range(0, len(rows) if learner.states.direct else 0, DECODED_AT_ONCE):
            texts = list(learner.columns.rows(rows[start : start + DECODED_AT_ONCE]))
            for root in learner.states.direct:
                leaves = np.array(self._call(root, texts, first + start), np.int64)
                learner.hit_rates.count_calls(root, texts)
                values[root, start : start + len(leaves)] = judgements.value.array[leaves]
                for leaf, index in zip(*np.unique(leaves, return_index=True), strict=True):
                    if not judgements.seen.array[leaf]:
                        judgements.seen.array[leaf], judgements.first_seen.array[leaf, 0] = 1, first + start + index

    def _call(self, root: int, rows: Sequence[str], first: int) -> list[int]:
        """The leaves of a property for some states, until it raises an exception or the time is over."""
        learner, leaves = self.learner, list[int]()
        finding = learner.state_findings[root]
        try:
            for row in rows if finding.error is None else ():
                if learner.options.is_late:
                    break
                leaves.append(learner.check_directly(root, row))
        except (UserCodeError, ImpureError) as error:
            finding.error, finding.error_location = error, self._location(first + len(leaves))
        return leaves

    def _learn_state(self, root: int, row: str, state: int) -> None:
        finding = self.learner.state_findings[root]
        if finding.error is not None or self.learner.options.is_late:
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

    def report_deadlock(self, marks: NDArray[np.uint8], first: int) -> None:
        """Report the first state of a level without a step, if deadlocks are forbidden."""
        for finding in self.learner.findings:
            if finding.instance.prop is NO_DEADLOCK:
                stuck = np.flatnonzero(marks == kernel.ROW_DONE | kernel.FAULTS_DONE)
                if len(stuck):
                    self._report(finding, NO_DEADLOCK_CLAIM, self._location(first + int(stuck[0])))

    # ---------------------------------------------------------------- steps
    def step_trees(self, parts: int) -> StepTrees | None:
        """The trees of the step properties, for a loop with this many parts; None if there is no such property."""
        if not self.learner.step_findings:
            return None
        learner, judgements = self.learner, self.learner.step_judgements
        active = [
            (base, finding.wants_step)
            for base, finding in zip(learner.step_base, learner.step_findings, strict=True)
            if finding.error is None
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
        if finding.error is not None:
            return
        try:
            self.learner.learn_step(root, row, effect)
        except (UserCodeError, ImpureError) as error:
            finding.error, finding.error_location = error, self._step_location(row, effect, state)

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
        instance, effect = self.learner.effects.by_number[number]
        after = patch(row, effect.writes)
        step = Step(instance, effect.label, after, patch(after, effect.raw), effect.marks)
        distance = (self.trail.depth_of(state) + 1, self.trail.faults_of(state) + instance.fault, state)
        return Location(distance=distance, state=state, step=step)
