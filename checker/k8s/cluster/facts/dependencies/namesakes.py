"""Guesses dependencies from names: `orders` uses `orders-db`, even if no manifest names that host."""

import re
from collections.abc import Collection, Iterator, Mapping

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Origin, Purpose, service_name
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.manifests.data_stores import BACKEND_NAMES
from clusterproof.models.kubernetes.setup.workloads import Workload

_DATA_STORE = re.compile(rf"(.+)-(?:db|database|cache|{'|'.join(BACKEND_NAMES)})(?:-master|-primary|-rw)?")
_ROLES = ("", "-web", "-api", "-app", "-server", "-backend", "-worker")


def namesakes(
    manifests: api.Manifests, workloads: Mapping[str, Workload], needed: Collection[str]
) -> Iterator[Dependency]:
    """Guess that a workload uses the data store named after it. needed: the Services whose users are known."""
    by_name = {(each.metadata.namespace, each.metadata.name): name for name, each in workloads.items()}
    for service in manifests.services:
        match = _DATA_STORE.fullmatch(service.metadata.name)
        if match is None or service_name(service) in needed:
            continue
        for workload in filter(None, (by_name.get((service.metadata.namespace, match[1] + role)) for role in _ROLES)):
            yield Dependency(
                workload=workload,
                service=service_name(service),
                purpose=Purpose.REQUESTS,
                origin=Origin.NAME,
                is_certain=False,
                evidence="by its name",
                source=service.source,
            )
