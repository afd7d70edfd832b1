"""Whether all containers of a pod that should run to completion exit by themselves."""

from clusterproof.models.kubernetes.api import Container, PodSpec


def endless_container(spec: PodSpec) -> Container | None:
    """A container that never exits, and so keeps its pod from completing; None if there is none.

    Either its command only waits, or it is a server beside other containers: it has ports or a readiness probe, is
    probed over the network, or runs a known server. Sidecars do not count, because they are init containers, which are
    stopped when the others have exited.

    Source: https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/#jobs-with-sidecar-containers
    """
    others = len(spec.containers) > 1
    return next((each for each in reversed(spec.containers) if each.waits_for_ever or (others and _serves(each))), None)


def _serves(container: Container) -> bool:
    probes = (container.liveness_probe, container.startup_probe)
    is_probed = container.readiness_probe is not None or any(probe is not None and probe.port for probe in probes)
    return bool(container.ports) or is_probed or container.is_server
