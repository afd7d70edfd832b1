"""A control plane that is down permanently, so that nothing changes any more."""

from __future__ import annotations

from collections.abc import Iterator

from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.system import Diagnosis


def control_plane_down(c: Cluster) -> Iterator[Diagnosis]:
    """A diagnosis for an API server that does not answer."""
    if not apiserver.is_serving(c):
        happened = "the API server does not answer, so no controller does anything"
        yield Diagnosis(happened=(happened,), change=("bring the control plane back",))
