"""The pod templates of workloads: their revisions, the additions of admission, and the names of their pods."""

import itertools
from collections.abc import Container, Iterable

import attrs

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.pods import REPLACED_ONCE
from clusterproof.models.kubernetes.decisions.admission.default_tolerations import default_toleration_seconds
from clusterproof.models.kubernetes.decisions.deployment import equal_ignore_hash
from clusterproof.models.kubernetes.manifests.limits import pool_size
from clusterproof.models.kubernetes.state.names import PodId

RESTARTED_AT = "kubectl.kubernetes.io/restartedAt"


def revisions_of(versions: Iterable[api.PodTemplate], rollouts: int) -> tuple[list[api.PodTemplate], list[int]]:
    """The distinct templates, and the index of the template for each manifest and each `kubectl rollout restart`.

    versions: the template of each manifest, in order.
    rollouts: the number of restarts after them.
    """
    templates: list[api.PodTemplate] = []
    numbers: list[int] = []
    for version in versions:
        known = [n for n, template in enumerate(templates) if equal_ignore_hash(template, version)]
        if not known:
            templates.append(version)
        numbers.append(known[0] if known else len(templates) - 1)
    for restart in range(rollouts):
        annotations = {**templates[-1].annotations, RESTARTED_AT: str(restart + 1)}
        numbers.append(len(templates))
        templates.append(attrs.evolve(templates[-1], annotations=annotations))
    return templates, numbers


def admitted(template: api.PodTemplate) -> api.PodTemplate:
    """The template, with everything that admission adds to its pods."""
    return attrs.evolve(template, spec=default_toleration_seconds(template.spec))


def pool_of(
    owner: str, replicas: int, per_replica: int = REPLACED_ONCE, taken: Container[PodId] = ()
) -> tuple[PodId, ...]:
    """Names for the pods of an owner: several for each replica, so that there is always one for a replacement."""
    return pod_names(owner, pool_size(replicas, per_replica), taken)


def pod_names(owner: str, count: int, taken: Container[PodId] = ()) -> tuple[PodId, ...]:
    """Pod names that begin with the owner's name and are not taken: web-a, web-b, ..."""
    names = (PodId(f"{owner}-{_letters(number)}") for number in itertools.count())
    return tuple(itertools.islice((p for p in names if p not in taken), count))


def _letters(number: int) -> str:
    """a, b, ... z, aa, ab, ..."""
    return (_letters(number // 26 - 1) if number >= 26 else "") + chr(ord("a") + number % 26)
