"""Writes into pod templates what admission adds to their pods, and why it refuses them. Neither changes in a run."""

from attrs import evolve

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.decisions.admission.pod_creation import PodOrigin, create_pod, with_defaults
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.manifests.pod_specs import with_pod_specs


def with_admitted_pods(manifests: api.Manifests, around: Surroundings | None = None) -> api.Manifests:
    """The manifests with the defaults and the refusals of each pod spec. around: by default, their own objects."""
    known = around or Surroundings([manifests])

    def admitted(spec: api.PodSpec, origin: PodOrigin) -> api.PodSpec:
        return evolve(with_defaults(spec, origin.owner.namespace, known), refusals=create_pod(origin, known).refusals)

    return with_pod_specs(manifests, admitted)
