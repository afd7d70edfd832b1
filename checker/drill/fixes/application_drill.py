"""The result of a drill for one application: its rows, and the fixes that were tried."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from attrs import Factory

from clusterproof.checker.drill.fixes.rules import RULES_BY_NAME, applied
from clusterproof.checker.drill.model.outcome import ServiceResult
from clusterproof.checker.drill.model.proposals import Effect, ProposedFix
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.second_pods import Evidence, may_run_twice
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of


@frozen(kw_only=True)
class ApplicationResult:
    """The rows of one application before and after its fixes."""

    all_rows: tuple[ServiceResult, ...]
    """The rows of its Services, workloads and addresses."""
    all_fixed_rows: tuple[ServiceResult, ...]
    """The same rows with all `fixes` applied."""
    fixes: tuple[ProposedFix, ...] = ()
    sources: Mapping[str, api.Source] = Factory(dict)
    """The file and line of each workload."""
    single_pods: Mapping[str, Evidence] = Factory(dict)
    """The workloads that have one pod and should not get another, each with the reason."""
    questions: tuple[ProposedFix, ...] = ()
    """Fixes that help but may do harm, so the user has to decide. `fixed_rows` does not include them."""

    @property
    def rows(self) -> tuple[ServiceResult, ...]:
        """The rows of its Services and workloads."""
        return tuple(row for row in self.all_rows if not row.is_address)

    @property
    def fixed_rows(self) -> tuple[ServiceResult, ...]:
        """The same with all fixes."""
        return tuple(row for row in self.all_fixed_rows if not row.is_address)

    @property
    def entry_points(self) -> tuple[ServiceResult, ...]:
        """The rows of its addresses."""
        return tuple(row for row in self.all_rows if row.is_address)

    @property
    def fixed_entry_points(self) -> tuple[ServiceResult, ...]:
        """The same with all fixes."""
        return tuple(row for row in self.all_fixed_rows if row.is_address)


def application_result(
    application: Application,
    rows: tuple[ServiceResult, ...],
    fixed_rows: tuple[ServiceResult, ...],
    found: Iterable[tuple[str, str, tuple[Effect, ...]]],
) -> ApplicationResult:
    """Build the result of an application.

    found: the rule, workload and effects of each fix, in the order in which they were applied.
    """
    fixes = []
    fixed = application
    for name, workload, effects in found:
        rule = RULES_BY_NAME[name]
        again = applied(fixed, rule, workload)
        if again is None:  # it was tried on an application of the same shape, but Kubernetes would refuse it here
            return application_result(application, rows, rows, ())
        fix = again[0]
        fixed = fixed if fix.question else again[1]
        endless = any(effect.before.stuck or effect.before.was_forced for effect in effects)
        fixes.append(
            ProposedFix(
                rule=name,
                cause=fix.cause or (endless and rule.cause_if_endless) or rule.cause,
                what_to_do=fix.what_to_do or rule.what_to_do,
                workload=workload,
                shown=fix.shown,
                patches=fix.patches if fix.can_be_written else (),
                resources=fix.resources,
                effects=effects,
                evidence=fix.evidence,
                question=fix.question,
            )
        )
    single = {
        full_name(each): why
        for each in fixed.workloads
        if replicas_of(each) == 1 and (why := may_run_twice(application, each)).is_against
    }
    sources = {full_name(each): each.source for each in application.workloads}
    return ApplicationResult(
        all_rows=rows,
        all_fixed_rows=fixed_rows,
        fixes=tuple(each for each in fixes if not each.question),
        questions=tuple(each for each in fixes if each.question),
        sources=sources,
        single_pods=single,
    )
