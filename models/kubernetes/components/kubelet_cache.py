"""The kubelet's cache of ConfigMaps and Secrets, from which a restarted container gets its variables.

The kubelet drops an object that nobody has read for five minutes, unless it is immutable. A mounted one is read in
every sync. Here the five minutes have always passed.
Source: pkg/kubelet/util/manager/watch_based_manager.go (stopIfIdle)
"""

from clusterproof.models.kubernetes.api.pods import VariableSource
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components import api_reach, initialization
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.names import PodId


def uncached(c: Cluster, p: PodId, pod: Pod) -> list[VariableSource]:
    """The sources of a pod's variables that the kubelet must read from the API server."""
    sources, namespace = c.scope.template(p, pod.owner).spec.unmounted_sources, c.scope.namespace(p, pod.owner)
    return [each for each in sources if Ref(each.kind, each.name, namespace) not in c.scope.immutable]


def unreadable(c: Cluster, p: PodId, pod: Pod, *, of_sidecars: bool = False) -> list[VariableSource]:
    """The sources for lack of which the exited containers of a pod, or its sidecars, cannot restart now."""
    sources = uncached(c, p, pod)
    if not sources or api_reach.is_reachable_by(c, p):
        return []
    spec, container = c.scope.template(p, pod.owner).spec, c.containers[p]
    if of_sidecars:
        names = [each.name for each in spec.init_containers if initialization.is_sidecar(each)]
    elif initialization.is_over(container, spec):
        names = [each.name for each in spec.containers]
    else:
        names = [initialization.current(container, spec).name]
    return [each for each in sources if each.container in names]
