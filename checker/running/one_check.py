"""Checks one system: a whole subject, or one of its independent groups of objects.

A check that misses some initial states proves nothing.
"""

from __future__ import annotations

from collections.abc import Callable

import attrs

from clusterproof.checker.check.assumptions import assumptions_of
from clusterproof.checker.check.complete import AUTO_ORDERS, check_system
from clusterproof.checker.check.obligations import Obligations
from clusterproof.checker.check.selection import OnRefuted, result_for
from clusterproof.checker.inputs.targets.subject import Preparation, Subject
from clusterproof.checker.reports.shared_traces import with_origin
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.stop_reason import INTERRUPTED, quoting
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.checkpoints import Checkpoints
from clusterproof.checker.search.shared.search_options import Progress
from clusterproof.data_classes import frozen
from clusterproof.runtime.compiled import Compiled
from clusterproof.system import Bounds


@frozen(kw_only=True)
class OneCheck:
    """The options of `check_system` that are not part of a request."""

    stop_at_first: bool = False
    verify: int = 0
    fingerprint_bits: int = 64
    checkpoints: Checkpoints | None = None
    orders: str = AUTO_ORDERS
    workers: int = 1
    audit: bool = True

    def result(
        self,
        subject: Subject,
        progress: Callable[[Progress], None],
        on_refuted: OnRefuted | None = None,
    ) -> CheckResult:
        """The result for a system. Its traces contain what is needed to run them again."""
        request = subject.request
        if subject.unstarted:
            return unexplored(subject)
        how = attrs.evolve(self, audit=self.audit and not subject.incomplete)  # then nothing is PROVED
        result = check_system(
            subject.system,
            properties=subject.named or None,
            engine=request.engine,
            sliced=request.sliced,
            symmetry=request.symmetry,
            reductions=request.reductions,
            more_seconds=request.more_seconds,
            progress=progress,
            on_refuted=on_refuted,
            fewer_faults=subject.is_cluster,
            **attrs.asdict(how, recurse=False),
        )
        if subject.incomplete:
            result = without_proofs(result, subject.incomplete)
        return with_origin(result, request, subject)


def with_time_left(subject: Subject, whole: Bounds, preparation: Preparation) -> Subject:
    """Give the subject's system these bounds, minus the time that its preparation took. Ctrl-C leaves no time."""
    left = whole
    if whole.seconds is not None:
        seconds = 0.0 if preparation.cut is INTERRUPTED else max(whole.seconds - preparation.seconds, 0.0)
        left = attrs.evolve(whole, seconds=seconds)
    unstarted = subject.unstarted or (preparation.cut is INTERRUPTED and bool(subject.incomplete))
    system = attrs.evolve(subject.system, bounds=left)
    return attrs.evolve(subject, system=system, max_seconds=whole.seconds, unstarted=unstarted)


def without_proofs(result: CheckResult, why: str) -> CheckResult:
    """Make every verdict UNDETERMINED that needs all states. Counterexamples remain."""
    return attrs.evolve(
        result,
        properties=tuple(
            attrs.evolve(one, verdict=Verdict.UNDETERMINED, reason=why) if one.rests_on_every_state else one
            for one in result.properties
        ),
        explorations=tuple(attrs.evolve(one, cut=one.cut or quoting("", why)) for one in result.explorations),
    )


def unexplored(subject: Subject) -> CheckResult:
    """The result if no initial state was found in time: every property in scope is UNDETERMINED."""
    compiled = Compiled(subject.system)
    obligations = Obligations.of(compiled, subject.named or None)
    results = obligations.results(lambda each: result_for(each, Verdict.UNDETERMINED, subject.incomplete))
    return CheckResult(
        engine=subject.request.engine,
        timing=subject.system.timing,
        properties=tuple(results.values()),
        assumptions=assumptions_of(compiled),
    )
