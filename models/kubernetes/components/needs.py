"""Dependencies: while a Service or a quorum is down, the probes that depend on it fail, and pods do not start.

A Service is down for all pods at once, and only while it answers no connection. One action for each Service records
this in the state, so that a pod reads one field and not the rules of every node. The kubelet has the guards for the
start.

The API server needs no such record. So it connects no workloads, and a node that is cut off can lack it alone.
"""

from clusterproof import Component, require, weak
from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.api.needs import API_SERVER, Effect
from clusterproof.models.kubernetes.components import api_reach, prober
from clusterproof.models.kubernetes.components.container_runtime import runs
from clusterproof.models.kubernetes.components.endpoints import has_quorum, is_answered
from clusterproof.models.kubernetes.decisions.probes import PROBE_KINDS, ProbeKind
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import AskingPodId, NeededId, PodId
from clusterproof.models.kubernetes.state.needs import Presence

dependency = Component("dependency", fair=weak)

_PROBING = ("missed", "containers.silent", "containers.liveness", "containers.probe")


def unavailable(c: Cluster, p: PodId, spec: PodSpec, effect: Effect, container: str = "") -> list[NeededId]:
    """The dependencies with this effect that are down. `container` names the init container that has them."""
    targets = (NeededId(need.target) for need in spec.needs if (need.effect, need.container) == (effect, container))
    return [target for target in targets if _is_away(c, p, target)]


def _is_away(c: Cluster, p: PodId, target: NeededId) -> bool:
    if target == API_SERVER:
        return not api_reach.is_reachable_by(c, p)
    return target in c.scope.needed and c.needed[target] is Presence.AWAY


def _is_available(c: Cluster, target: NeededId) -> bool:
    needed = c.scope.needed[target]
    if needed.service is None:
        return sum(runs(c, p) for p in needed.pods) >= needed.least
    enough = needed.least == 1 or has_quorum(c, needed.pods, needed.least)
    return enough and is_answered(c, needed.service)


@dependency.action(writes=("needed",))
def come(c: Cluster, target: NeededId) -> None:
    """A Service or a quorum that pods need begins to answer."""
    require(c.needed[target] is not Presence.THERE and _is_available(c, target))
    c.needed[target] = Presence.THERE


@dependency.action(writes=("needed",))
def go_away(c: Cluster, target: NeededId) -> None:
    """A Service or a quorum that pods need stops answering."""
    require(c.needed[target] is Presence.THERE and not _is_available(c, target))
    c.needed[target] = Presence.AWAY


@dependency.action(writes=_PROBING)
def fail_probes(c: Cluster, p: AskingPodId) -> None:
    """Probes whose dependency is down get no answer. The kubelet acts after their failureThreshold."""
    container, pod = require(c.containers.get(p)), require(c.pods.get(p))
    spec = c.scope.template(p, pod.owner).spec
    for kind in PROBE_KINDS:
        asks = unavailable(c, p, spec, kind) and prober.probes_of(spec, kind) and prober.is_probing(container, kind)
        if asks and kind not in container.silent:
            prober.stop_answering(container, spec, kind, refused=True)  # kube-proxy rejects a call without endpoints
            c.missed[p] = tuple(sorted({*c.missed[p], kind}))


@dependency.action(writes=_PROBING)
def answer_probes(c: Cluster, p: AskingPodId) -> None:
    """The probes of a pod get answers again. A probe that the fault fail-probe has silenced stays silent."""
    require(len(c.missed[p]) > 0)
    container, pod = c.containers.get(p), c.pods.get(p)
    if container is None or pod is None:
        c.missed[p] = ()
        return
    spec = c.scope.template(p, pod.owner).spec
    silent: list[ProbeKind] = [kind for kind in c.missed[p] if kind in container.silent]  # a restart ends the others
    c.missed[p] = tuple(kind for kind in silent if unavailable(c, p, spec, kind))
    for kind in silent:
        if kind not in c.missed[p]:
            prober.answer_again(container, spec, kind)
