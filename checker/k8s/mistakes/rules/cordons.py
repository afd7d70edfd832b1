"""The rule on pods that a cordon does not keep away.

Source: https://kubernetes.io/docs/tasks/administer-cluster/safely-drain-node/
"""

from collections.abc import Iterator

from clusterproof.checker.k8s.mistakes.notes import Note, note_on
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, warning
from clusterproof.models.kubernetes.api import Deployment, StatefulSet
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.decisions.scheduling.node_unschedulable import UNSCHEDULABLE_TAINT
from clusterproof.models.kubernetes.decisions.tolerations import tolerates_taint
from clusterproof.models.kubernetes.setup.workloads import template_of, workloads_of


@warning(
    "An evicted pod can return to the drained node",
    "The pods of {0} tolerate a cordon, so the replacement of an evicted pod can return to the drained node.",
    {
        "every": "Replace the toleration that has no key with one for each taint that the pods need to tolerate.",
        "named": f"Remove the toleration for {UNSCHEDULABLE_TAINT.key}.",
    },
)
def tolerated_cordon(facts: ManifestFacts) -> Iterator[Note]:
    """A drain skips the pods of a DaemonSet, and a Job ends by itself. A Rollout is read as a Deployment."""
    for workload in workloads_of(facts.manifests):
        tolerations = template_of(workload).spec.tolerations
        keys = [each.key for each in tolerations if tolerates_taint(each, UNSCHEDULABLE_TAINT)]
        if keys and isinstance(workload, Deployment | StatefulSet) and workload.replicas:
            written = (e for e in facts.manifests.written if Ref.to(e) == Ref.to(workload) and not e.made_by)
            source = next((each.place("spec.template.spec.tolerations") for each in written), None)
            yield note_on(workload, source=source, case="named" if all(keys) else "every")
