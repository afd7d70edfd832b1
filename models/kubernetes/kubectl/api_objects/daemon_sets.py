"""DaemonSets. The model has no generation: it is 1, and observedGeneration is missing while it is behind."""

from collections.abc import Iterator
from typing import Any

from clusterproof.models.kubernetes.api import DaemonSet as Manifest
from clusterproof.models.kubernetes.api import PodTemplate
from clusterproof.models.kubernetes.components import daemonset_controller
from clusterproof.models.kubernetes.kubectl.api_objects.fields import counted, given, strategy
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import stored_metadata, typed
from clusterproof.models.kubernetes.kubectl.api_objects.pod_specs import pod_template
from clusterproof.models.kubernetes.kubectl.api_objects.selectors import label_selector
from clusterproof.models.kubernetes.state import DaemonSet


def daemon_sets(instant: Instant) -> Iterator[dict[str, Any]]:
    """Every DaemonSet."""
    c = instant.cluster
    for d, daemon_set in c.daemon_sets.items():
        template = c.scope.controller_revisions[daemon_set.template].written
        yield typed(
            "DaemonSet",
            metadata=stored_metadata(instant, "DaemonSet", d, generation=1),
            spec=daemon_set_spec(daemonset_controller.manifest_of(c, d), template),
            status=_status(daemon_set),
        )


def daemon_set_spec(manifest: Manifest, template: PodTemplate) -> dict[str, Any]:
    """The spec of a DaemonSet with its defaults. Source: pkg/apis/apps/v1/defaults.go (SetDefaults_DaemonSet)"""
    return given(
        selector=label_selector(manifest.selector),
        updateStrategy=strategy(
            manifest.strategy, maxSurge=manifest.max_surge, maxUnavailable=manifest.max_unavailable
        ),
        minReadySeconds=manifest.min_ready_seconds or None,
        revisionHistoryLimit=manifest.revision_history_limit,
        template=pod_template(template, {}),
    )


def _status(daemon_set: DaemonSet) -> dict[str, int]:
    """The first four counters are present even if they are 0."""
    desired, available = daemon_set.desired_number_scheduled, daemon_set.number_available
    return {
        "desiredNumberScheduled": desired,
        "currentNumberScheduled": daemon_set.current_number_scheduled,
        "numberMisscheduled": daemon_set.number_misscheduled,
        "numberReady": daemon_set.number_ready,
        **counted(
            observedGeneration=int(daemon_set.observed),
            updatedNumberScheduled=daemon_set.updated_number_scheduled,
            numberAvailable=available,
            numberUnavailable=max(0, desired - available),
        ),
    }
