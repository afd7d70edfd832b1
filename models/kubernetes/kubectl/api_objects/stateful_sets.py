"""StatefulSets. The model has no generation: it is 1, and observedGeneration is missing while it is behind."""

from collections.abc import Iterator
from typing import Any

from clusterproof.models.kubernetes.api import PodTemplate
from clusterproof.models.kubernetes.api import StatefulSet as Manifest
from clusterproof.models.kubernetes.components import statefulset_controller
from clusterproof.models.kubernetes.kubectl.api_objects.fields import counted, given, strategy
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import stored_metadata, typed
from clusterproof.models.kubernetes.kubectl.api_objects.pod_specs import pod_template
from clusterproof.models.kubernetes.kubectl.api_objects.selectors import label_selector
from clusterproof.models.kubernetes.state import StatefulSet
from clusterproof.models.kubernetes.state.template_hashes import revision_name


def stateful_sets(instant: Instant) -> Iterator[dict[str, Any]]:
    """Every StatefulSet."""
    c = instant.cluster
    for s, stateful_set in c.stateful_sets.items():
        template = c.scope.controller_revisions[stateful_set.template].written
        yield typed(
            "StatefulSet",
            metadata=stored_metadata(instant, "StatefulSet", s, generation=1),
            spec=stateful_set_spec(statefulset_controller.manifest_of(c, s), stateful_set.replicas, template),
            status=_status(stateful_set),
        )


def stateful_set_spec(manifest: Manifest, replicas: int, template: PodTemplate) -> dict[str, Any]:
    """The spec of a StatefulSet with its defaults. Source: pkg/apis/apps/v1/defaults.go (SetDefaults_StatefulSet)"""
    return given(
        replicas=replicas,
        serviceName=manifest.service_name,
        selector=label_selector(manifest.selector),
        podManagementPolicy=manifest.pod_management_policy,
        updateStrategy=strategy(
            manifest.strategy, partition=manifest.partition, maxUnavailable=manifest.max_unavailable
        ),
        ordinals={"start": manifest.start} if manifest.start else None,
        minReadySeconds=manifest.min_ready_seconds or None,
        revisionHistoryLimit=manifest.revision_history_limit,
        persistentVolumeClaimRetentionPolicy=dict(
            zip(("whenDeleted", "whenScaled"), manifest.volume_claims_retained, strict=True)
        ),
        template=pod_template(template, {}),
    )


def _status(stateful_set: StatefulSet) -> dict[str, Any]:
    """The update revision is that of the template, once the controller has seen it."""
    current = stateful_set.current_revision
    update = stateful_set.template if stateful_set.observed else current
    return given(
        currentRevision=None if current is None else revision_name(current),
        updateRevision=None if update is None else revision_name(update),
        replicas=stateful_set.status_replicas,
        **counted(
            observedGeneration=int(stateful_set.observed),
            readyReplicas=stateful_set.ready_replicas,
            availableReplicas=stateful_set.available_replicas,
            currentReplicas=stateful_set.current_replicas,
            updatedReplicas=stateful_set.updated_replicas,
        ),
    )
