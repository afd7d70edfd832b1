"""Finds the workloads whose rollout a change starts."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.facts.hooks import recreated_by
from clusterproof.checker.k8s.mistakes.changes.comparison import Change, differing, overlaps
from clusterproof.checker.k8s.mistakes.changes.version import Version
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.rest.decoding import DecodingError, decoded
from clusterproof.models.kubernetes.api.rest.defaulting import add_defaults
from clusterproof.models.kubernetes.api.rest.schemas import built_in_schema
from clusterproof.models.kubernetes.api.rest.values import Json
from clusterproof.models.kubernetes.setup.workloads import full_name, workloads_of

_TEMPLATE = ("spec", "template")


def rolled_out(change: Change) -> Iterator[str]:
    """The full names of the workloads that get a new pod template. One that is created again has no rollout."""
    for workload in workloads_of(change.after):
        ref = Ref.to(workload)
        is_recreated = ref in change.replaced or recreated_by(workload)
        if not is_recreated and (has_new_template(change, ref) or _rolls_in_every_release(change, ref)):
            yield full_name(workload)


def has_new_template(change: Change, ref: Ref) -> bool:
    """Writing out a default, such as `protocol: TCP`, changes nothing that the API server stores."""
    if not change.changes(ref, *_TEMPLATE):
        return False
    old = _stored_template(change.old, ref)
    return old is None or bool([*differing(old, _stored_template(change.new, ref))])


def _stored_template(version: Version, ref: Ref) -> Json:
    """A pod template with its defaults; None if it has something that the recorded API server does not know."""
    schema, unknown = built_in_schema("core.v1.PodTemplateSpec"), list[str]()
    try:
        template = decoded(version.objects[ref].written.value(".".join(_TEMPLATE)), schema, unknown)
    except DecodingError:
        return None
    add_defaults(template, schema)
    return None if unknown else template


def _rolls_in_every_release(change: Change, ref: Ref) -> bool:
    """Whether the template has a random value, and something else in its release changes.

    If a Secret is random too, the template probably has the checksum of a password, which `lookup` keeps.
    Source: https://helm.sh/docs/howto/charts_tips_and_tricks/#automatically-roll-deployments
    """
    if not overlaps(_TEMPLATE, change.random.get(ref, ())):
        return False
    release = {
        other
        for version in (change.old, change.new)
        for other, each in version.objects.items()
        if ref in version.objects and each.unit == version.objects[ref].unit
    }
    has_passwords = any(each.kind == "Secret" for each in release.intersection(change.random))
    return not has_passwords and not release.isdisjoint((*change.added, *change.updated, *change.deleted))
