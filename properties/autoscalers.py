"""HorizontalPodAutoscalers: the size stays within its limits, and settles while the demand is constant.

Source: https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/
"""

from clusterproof import Claims, StepInfo, claim, eventually_always, step
from clusterproof.models.kubernetes.components import autoscaler_controller
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import AutoscalerId

LIMITS = "autoscaler-keeps-its-limits"


@step(name=LIMITS)
def autoscaler_keeps_its_limits(before: Cluster, after: Cluster, by: StepInfo, a: AutoscalerId) -> Claims:
    """An autoscaler never asks for fewer pods than minReplicas or more than maxReplicas."""
    old, new = autoscaler_controller.scaled(before, a), autoscaler_controller.scaled(after, a)
    if by.component == "horizontal-pod-autoscaler" and old is not None and new is not None:
        manifest = before.scope.autoscalers[a].manifest
        kept = old.replicas == new.replicas or manifest.min_replicas <= new.replicas <= manifest.max_replicas
        yield claim(kept, "the autoscaler asks for minReplicas to maxReplicas pods", a)


@eventually_always(name=LIMITS)
def size_comes_within_limits(c: Cluster, a: AutoscalerId) -> Claims:
    """An autoscaled workload ends up between minReplicas and maxReplicas, or at 0, which turns autoscaling off.

    Autoscalers with common pods do nothing at all.
    """
    target, scope = autoscaler_controller.scaled(c, a), c.scope.autoscalers[a]
    if target is not None and c.autoscalers[a].exists and not scope.ambiguous:
        size, manifest = target.replicas, scope.manifest
        within = size == 0 or manifest.min_replicas <= size <= manifest.max_replicas
        yield claim(within, "the number of replicas is between minReplicas and maxReplicas", a)


@step(needs=("apply",))
def apply_keeps_min_replicas(before: Cluster, after: Cluster, by: StepInfo, a: AutoscalerId) -> Claims:
    """A manifest that is applied again takes no autoscaled workload below minReplicas; 0 switches the autoscaler off.

    A manifest with `replicas` does, until the autoscaler runs again: leave the field out. Source:
    https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/#migrating-deployments-and-statefulsets-to-horizontal-autoscaling
    """
    if (by.component, by.action) != ("kubectl", "apply_document") or not before.autoscalers[a].exists:
        return
    old, new = autoscaler_controller.scaled(before, a), autoscaler_controller.scaled(after, a)
    if old is not None and new is not None:
        floor = min(old.replicas, before.scope.autoscalers[a].manifest.min_replicas)
        kept = new.replicas == 0 or new.replicas >= floor
        yield claim(kept, "applying a manifest leaves at least minReplicas pods", a)


@eventually_always(name="autoscaler-settles")
def autoscaler_settles(c: Cluster, a: AutoscalerId) -> Claims:
    """While the demand does not change, the autoscaler stops changing the number of pods."""
    target, wanted = autoscaler_controller.scaled(c, a), autoscaler_controller.wanted_size(c, a)
    if target is not None and wanted is not None:
        yield claim(target.replicas == wanted, "the number of replicas is what the autoscaler asks for", a)
