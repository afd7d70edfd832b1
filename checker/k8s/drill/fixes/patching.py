"""Applies a fix to an application, so that a trial simulates the patch that the user gets and nothing else.

The objects are read before and after the patch. The fields that differ are then changed in the application, whose
other fields stay as the plan has prepared them.
"""

from collections.abc import Mapping, Sequence
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Address, Application, with_min_replicas
from clusterproof.checker.k8s.cluster.facts.argo_rollouts import with_resolved_rollouts
from clusterproof.checker.k8s.cluster.facts.scalers import scalers
from clusterproof.checker.repository.fixes.documents import key_of
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.admission import ResourceQuota
from clusterproof.models.kubernetes.api.traffic import Backend
from clusterproof.models.kubernetes.decisions.resource_quota import pod_compute_usage
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, head_of_template, head_of_workload
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.setup.workloads import FIELDS, Workload, template_of


def patched(application: Application, name: str, fix: Fix) -> Application | None:
    """The application after a fix for the workload with a full name; None if Kubernetes would refuse it."""
    workload = application.workload(name)
    patches = (*fix.patches, *fix.unwritable, *fix.resources)
    keys = [*map(key_of, patches)]
    if name not in application.makers:  # the patch of an autoscaler changes the replicas of the workload
        keys += map(key_of, (head_of_workload(workload), head_of_template(workload)))
    documents = application.documents.patched(patches, workload.source)
    try:
        read = [with_resolved_rollouts(each.read(keys)) for each in (application.documents, documents)]
    except ManifestError:
        return None
    before, after = (with_min_replicas(each, scalers(each)) for each in read)
    changes: dict[str, Any] = {
        field: _changed_objects(*(getattr(each, field) for each in (application.manifests, before, after)))
        for field in (*FIELDS, "pod_disruption_budgets", "webhook_configurations")
    }
    written = application.as_written
    quotas = _changed_objects(written.resource_quotas, before.resource_quotas, after.resource_quotas)
    changes["resource_quotas"] = _with_more_pods(application, workload, quotas)
    return attrs.evolve(
        application,
        documents=documents,
        manifests=attrs.evolve(application.manifests, **changes),
        as_written=attrs.evolve(written, resource_quotas=quotas),
        addresses=tuple(_with_gates(each, after) for each in application.addresses),
    )


def _changed_objects(own: Sequence[Any], before: Sequence[Any], after: Sequence[Any]) -> tuple[Any, ...]:
    """Change, delete and add objects of one kind as a patch does."""
    old, new = ({_name(each): each for each in found} for found in (before, after))
    kept = (each for each in own if _name(each) in new or _name(each) not in old)
    changed = (_changed_like(each, old.get(_name(each)), new.get(_name(each))) for each in kept)
    return (*changed, *(each for name, each in new.items() if name not in old))


def _name(each: Any) -> tuple[type, str, str]:
    return type(each), each.metadata.namespace, each.metadata.name


def _changed_like(own: Any, before: Any, after: Any) -> Any:
    """Make the changes to `own` that turn `before` into `after`, also in fields that `==` ignores."""
    if before is after or (own is None and before is not None):  # the plan has dropped what makes no difference
        return own
    changed = own if before == after else after
    if attrs.has(type(own)) and type(own) is type(before) is type(after):
        names = (field.name for field in attrs.fields(type(own)) if field.init and field.name != "source")
        values = {name: _changed_like(*(getattr(each, name) for each in (own, before, after))) for name in names}
        changed = attrs.evolve(own, **values)
    elif isinstance(own, Mapping) and before != after and None not in (before, after):
        changed = {key: value for key, value in own.items() if key in after or key not in before}
        changed |= {key: value for key, value in after.items() if before.get(key) != value}
    elif isinstance(own, tuple) and _item_names(before) and _item_names(before) == _item_names(after):
        old, new = ({each.name: each for each in items} for items in (before, after))
        changed = tuple(_changed_like(each, old.get(each.name), new.get(each.name)) for each in own)
    return changed


def _item_names(items: Any) -> list[str]:
    """The names of containers or webhooks; empty for items that have none."""
    return [each.name for each in items or () if hasattr(each, "name")]


def _with_more_pods(
    application: Application, workload: Workload, raised: Sequence[ResourceQuota]
) -> tuple[ResourceQuota, ...]:
    """The application's quotas, which count pods, after the real ones were raised for pods of a workload."""
    usage = {**pod_compute_usage(template_of(application.written(workload)).spec), "pods": 1}
    more = {
        _name(new): min(added)
        for old, new in zip(application.as_written.resource_quotas, raised, strict=True)
        if (added := [(new.hard[name] - old.hard[name]) // usage[name] for name in old.hard if usage.get(name)])
    }
    return tuple(
        attrs.evolve(each, hard={"pods": each.hard["pods"] + more.get(_name(each), 0)}) if "pods" in each.hard else each
        for each in application.manifests.resource_quotas
    )


def _with_gates(address: Address, after: Manifests) -> Address:
    """An address whose pods get a readiness gate if a patch has given their Namespace the label for it."""
    labels = {key for each in after.namespaces for key, value in each.metadata.labels.items() if value == "enabled"}

    def gated(backend: Backend) -> Backend:
        return attrs.evolve(backend, gate="yes") if backend.gate_label in labels else backend

    return attrs.evolve(address, backends=tuple(map(gated, address.backends))) if labels else address
