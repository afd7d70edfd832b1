"""The processes of the control plane: static pods, which the kubelet of their node starts without an API server.

The scheduler and the controller manager hold leases. Without an API server they cannot renew them, and exit after 10
seconds. Source: staging/src/k8s.io/client-go/tools/leaderelection/leaderelection.go; kubeadm's static pods

Left out: broken links between control-plane nodes, a failed load balancer, API servers with different caches, backups,
and the time that etcd needs to elect a leader. With one node, a restarted process does not wait for its Lease.
"""

from clusterproof import Component, Timer, require, weak
from clusterproof.equal_names import ignores_names
from clusterproof.models.kubernetes.components import apiserver, etcd, leader_election
from clusterproof.models.kubernetes.components.leases import leader
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import LeaseId, NodeId, StaticPodId
from clusterproof.models.kubernetes.state.static_pods import APISERVER, CONTROLLER_MANAGER, ETCD, SCHEDULER

MAX_RESTARTS = 2
"""Higher restart counts are not distinguished, because nothing in the model depends on them."""

STOPPING = ("static_pods", "leases", "pods.evicting", *leader_election.MEMORY)
"""The slots that may change when a process of the control plane stops."""


@ignores_names
def controllers_run(c: Cluster) -> bool:
    """A controller manager runs, leads, and reaches the apiserver."""
    return leader_election.works(c, CONTROLLER_MANAGER)


@ignores_names
def scheduler_runs(c: Cluster) -> bool:
    """A scheduler runs, leads, and reaches the apiserver."""
    return leader_election.works(c, SCHEDULER)


def stop_process(c: Cluster, s: StaticPodId) -> None:
    """A process stops, and loses its memory."""
    process = c.static_pods[s]
    process.running = False
    process.lease = Timer()
    if leader_election.is_elected(c, s):
        leader_election.on_stopped_leading(c, s)
        return
    if c.scope.static_pods[s].component == APISERVER:
        apiserver.lose_requests(c)
    leader_election.start_renew_deadlines(c)


def kubelet_starts_processes(c: Cluster, n: NodeId) -> bool:
    """Whether the kubelet of a control-plane node can start processes."""
    machine = c.machines[n]
    return machine.up and machine.kubelet and machine.runtime


kubelet_static = Component("kubelet-static-pods", fair=weak)
leaders = Component("leader-election", fair=weak)


@kubelet_static.action(writes=("static_pods", "nodes.grace"))
@ignores_names
def start_static_pod(c: Cluster, s: StaticPodId) -> None:
    """The kubelet starts a static pod from its manifest folder, without an API server.

    Processes that cannot work yet (the API server without etcd, the others without an API server) exit and are
    restarted until they can. Here this is a single start. Source: pkg/kubelet/config/file.go; kubelet SyncPod.
    """
    fixed = c.scope.static_pods[s]
    process = c.static_pods[s]
    require(kubelet_starts_processes(c, fixed.node) and not process.running)
    if fixed.component == APISERVER:
        require(etcd.answers_on(c, fixed.node))
    elif fixed.component == ETCD:
        require(etcd.has_its_data(c, fixed.node))
    else:
        require(leader_election.reaches_apiserver(c, s))
    process.running = True
    process.restarts = min(process.restarts + 1, MAX_RESTARTS)
    if leader_election.is_elected(c, s) and leader(c, LeaseId(fixed.component)) == s:
        leader_election.on_started_leading(c, s)


@leaders.action(writes=("static_pods.lease", "leases.silent"))
def renew_lease(c: Cluster, s: StaticPodId) -> None:
    """The API server answers again in time, so the leader stays."""
    process = c.static_pods[s]
    require(process.running and process.lease.armed and leader_election.may_renew(c, s))
    process.lease = Timer()
    component = LeaseId(c.scope.static_pods[s].component)
    if component in c.leases:
        c.leases[component].silent = Timer()


@leaders.action(writes=STOPPING)
def exit_without_lease(c: Cluster, s: StaticPodId) -> None:
    """A leader that could not renew its lease for 10 seconds exits, and so does one that was replaced."""
    process = c.static_pods[s]
    require(process.running and process.lease.armed)
    cannot_renew = not leader_election.may_renew(c, s)
    require(process.lease.due(cause=cannot_renew) and cannot_renew)
    stop_process(c, s)


@leaders.action(writes=("leases", *leader_election.MEMORY))
def acquire_lease(c: Cluster, s: StaticPodId) -> None:
    """A process sees that the Lease was not renewed for 15 seconds, and takes it over. Any process may be the first.

    The previous leader finds another name in the record, and exits. Source: tryAcquireOrRenew
    """
    component = LeaseId(c.scope.static_pods[s].component)
    require(component in c.leases and c.static_pods[s].running)
    require(c.leases[component].holder != s and leader_election.reaches_apiserver(c, s))
    require(leader_election.attempt(c, s).write is not None)
    leader_election.take_over(c, s)
