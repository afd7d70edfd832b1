"""The result of a drill for one application: its rows, and the fixes that were tried."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from attrs import Factory

from clusterproof.checker.drill.fixes.rules import RULES_BY_NAME
from clusterproof.checker.drill.model.outcome import ServiceResult
from clusterproof.checker.drill.model.proposals import ProposedFix
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.second_pods import may_run_twice
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.explain.catalogue.target import Evidence
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of


@frozen(kw_only=True)
class ApplicationResult:
    """The rows of one application before and after its fixes."""

    rows: tuple[ServiceResult, ...]
    """The rows of its Services, workloads and addresses."""
    fixed_rows: tuple[ServiceResult, ...]
    """The same rows with all `fixes` applied."""
    fixes: tuple[ProposedFix, ...] = ()
    sources: Mapping[str, api.Source] = Factory(dict)
    """The file and line of each workload."""
    single_pods: Mapping[str, Evidence] = Factory(dict)
    """The workloads that have one pod and should not get another, each with the reason."""
    questions: tuple[ProposedFix, ...] = ()
    """Fixes that help but may do harm, so the user has to decide. `fixed_rows` does not include them."""


def application_result(
    application: Application, rows: tuple[ServiceResult, ...], found: Sequence[ProposedFix] = ()
) -> ApplicationResult:
    """The result of an application whose fixes are yet to be confirmed."""
    grown = {each.workload for each in found if RULES_BY_NAME[each.rule].is_for_operators}
    single = (each for each in application.workloads if replicas_of(each) == 1 and full_name(each) not in grown)
    return ApplicationResult(
        rows=rows,
        fixed_rows=rows,
        fixes=tuple(each for each in found if not each.question),
        questions=tuple(each for each in found if each.question),
        sources={full_name(each): each.source for each in application.workloads},
        single_pods={full_name(each): why for each in single if (why := may_run_twice(application, each)).is_against},
    )
