"""The rule on selectors whose reach depends on an assumed namespace."""

from collections.abc import Iterator

from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.mistakes.notes import Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import question
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.selectors import matches_labels
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of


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
