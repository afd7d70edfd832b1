"""Flux's controllers, which a report names as one, because the user has not written them."""

from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.results.cell import NOT_ASKED

FLUX = "Flux's controllers"


def flux_controllers(outcome: ReportData) -> set[str]:
    """The full names of those that have cells. A single one keeps its own name, so then there are none."""
    if not outcome.result.cells:
        return set()
    from clusterproof.checker.repository.own_workloads import is_flux_controller  # loads the model
    from clusterproof.models.kubernetes.api.refs import Ref
    from clusterproof.models.kubernetes.manifests.resources import Resource

    written = (each for manifests in outcome.subject.applied for each in manifests.written)
    found = {str(Ref.to(each)) for each in written if is_flux_controller(Resource(each.node, each.source.file))}
    found &= {each.workload for each in outcome.result.cells if each.word != NOT_ASKED}
    return found if len(found) > 1 else set()
