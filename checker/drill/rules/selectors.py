"""Rules on selectors and autoscalers that do not reach the pods that they are meant for."""

from collections.abc import Iterator

from clusterproof.checker.drill.rules.facts import Facts
from clusterproof.checker.inputs.clusters.workload_index import WorkloadIndex, placed_pod
from clusterproof.checker.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.mistakes.rule import question, warning
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches, matches_labels
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import constraint_selector
from clusterproof.models.kubernetes.setup.workloads import full_name, replicas_of, template_of, workloads_of


@question(
    "A workload without a namespace may belong to a Service",
    "{0:Is|Are} {0} applied in the namespace {namespace}? There {1:kind} would select {0:its|their} pods, too.",
    "If so, write the namespace into the manifest.",
)
def unwritten_namespace(facts: Facts) -> Iterator[Note]:
    """The drill puts it into `default`, where it has no Service."""
    unwritten = {str(Ref.to(each)) for each in facts.manifests.written if not each.value("metadata.namespace")}
    for workload in (each for each in facts.workloads if full_name(each) in unwritten & facts.rows.keys()):
        labels = template_of(workload).labels
        for service in [e for e in facts.manifests.services if e.selector and matches_labels(e.selector, labels)][:1]:
            yield note_on(workload, Ref.to(service), origin=Basis.ASSUMED, namespace=service.metadata.namespace)


@warning(
    "A rule that should keep pods apart has no effect",
    {
        "podAntiAffinity": "A selector in podAntiAffinity of {0} matches none of the pods here, so it has no effect.",
        "spread": "A selector in topologySpreadConstraints of {0} matches none of its own pods, so it has no effect.",
    },
)
def idle_spread(facts: Facts) -> Iterator[Note]:
    """The workloads with several pods whose anti-affinity or spread selects no pod."""
    index = WorkloadIndex(workloads_of(facts.manifests))
    made = {name for each in facts.applications for name in each.makers}  # these may have more labels than are known
    for workload in index.workloads:
        if (replicas_of(workload) or 0) < 2 or full_name(workload) in made:
            continue
        pod = placed_pod(workload)
        preferred = (each.pod_affinity_term for each in pod.spec.preferred_pod_anti_affinity)
        if any(not index.matched_by(workload, term) for term in (*pod.spec.required_pod_anti_affinity, *preferred)):
            yield note_on(workload, case="podAntiAffinity")
        selectors = (constraint_selector(each, pod.labels) for each in pod.spec.topology_spread_constraints)
        if any(not matches(selector, pod.labels) for selector in selectors):
            yield note_on(workload, case="spread")
