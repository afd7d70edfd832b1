"""The application in a container: it listens some time after its start, and may run to completion.

The duration of such work is unknown: it may end at any instant, and it does end. A failure is a fault.
"""

from clusterproof import Component, Timer, require, weak
from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.components import container_runtime
from clusterproof.models.kubernetes.components.endpoints import ANSWERING, record_answers
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.models.kubernetes.state.names import EndingPodId, PodId, StartingPodId

application = Component("application", fair=weak, urgent=False)


def start(c: Cluster, p: PodId, spec: PodSpec) -> None:
    """The application of a pod starts. The time is counted unless a probe waits until it listens."""
    seconds = c.scope.startup_seconds_of(spec)
    if p in c.scope.starting_pods and (seconds or not spec.listens):
        c.containers[p].startup = Timer(seconds)


@application.action(urgent=True, writes=("containers.startup", *ANSWERING))
def listen(c: Cluster, p: StartingPodId) -> None:
    """The application of a pod has started: it listens on its ports."""
    container = require(c.containers.get(p))
    require(container.startup.due(cause=container.state is ContainerState.RUNNING))
    if c.scope.has_bad_release:
        pod = require(c.pods.get(p))
        require(c.scope.template(p, pod.owner).spec.listens)
    container.startup = Timer()
    for s in c.scope.services_of_pod.get(p, ()):
        record_answers(c, s)


@application.action(writes=container_runtime.ENDING)
def complete(c: Cluster, p: EndingPodId) -> None:
    """The containers of a pod that runs to completion have finished: they exit with 0."""
    container = require(c.containers.get(p))
    require(container.state is ContainerState.RUNNING)
    container_runtime.complete(c, p)
