"""The setting `placement`, which says where the pods of a whole cluster are when a run begins.

The pods of the workloads in the model go to these nodes. All other pods only take room there.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence

import attrs

from clusterproof.checker.k8s.cluster.dumped_pods import DumpedPods, as_other_pods
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.request import DUMP, PLACEMENT, USUAL, Request
from clusterproof.checker.results.trace import Trace
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import OtherPod
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests
from clusterproof.models.kubernetes.setup.constants.admitted_pods import with_admitted_pods
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of, workloads_of
from clusterproof.models.kubernetes.state.scope import ClusterScope


@frozen(kw_only=True)
class Placement:
    """A value of the setting, such as `dump,Deployment/web=worker-1+worker-2`."""

    has_dump: bool = False
    """Whether the pods of the dump are where it shows them."""
    further: Mapping[str, Sequence[str]] = attrs.Factory(dict)
    """The node of each further pod, by workload."""

    def __str__(self) -> str:
        parts = [f"{name}={'+'.join(nodes)}" for name, nodes in self.further.items() if nodes]
        return ",".join([DUMP, *parts] if self.has_dump else parts)

    @classmethod
    def of(cls, request: Request) -> Placement:
        """The placement that a request names. Raises UsageError."""
        if request.settings[PLACEMENT] == USUAL:  # only a deployment finds its nodes
            return cls()
        parts = [each for each in request.settings[PLACEMENT].split(",") if each]
        pairs = [each.partition("=") for each in parts if each != DUMP]
        for name, _, nodes in pairs:
            if not nodes:
                instead = (
                    f"write {DUMP}, {USUAL}, or a workload with its nodes, such as Deployment/web=worker-1+worker-2"
                )
                raise UsageError.at(request.place_of_setting(PLACEMENT), f"{name!r} names no node; {instead}")
        return cls(has_dump=DUMP in parts, further={name: nodes.split("+") for name, _, nodes in pairs})

    def nodes(self, dumped: DumpedPods) -> dict[str, list[str]]:
        """The node of each pod, by workload."""
        found = {name: [*nodes] for name, nodes in self.further.items()}
        for name, pods in dumped.of_workload.items() if self.has_dump else ():
            found.setdefault(name, []).extend(each.node for each in pods if each.node)
        return found

    def other_pods(
        self, whole: api.Manifests, dumped: DumpedPods, modelled: Collection[str]
    ) -> Iterator[tuple[str, OtherPod]]:
        """The lasting pods outside a model, each with its node.

        A pinned test may name workloads and nodes that are gone since, and these take no room.
        """
        for workload in workloads_of(with_admitted_pods(whole)):
            name = full_name(workload)
            if name in modelled or template_of(workload).spec.restart_policy != "Always":
                continue
            if self.has_dump:
                yield from as_other_pods(dumped.of_workload.get(name, ()), name)
            pod = OtherPod(workload=name, requests=pod_requests(template_of(workload).spec))
            yield from ((node, pod) for node in self.further.get(name, ()))


def first_nodes(trace: Trace, scope: ClusterScope) -> dict[str, list[str]]:
    """The node of each pod when a trace begins, by workload."""
    nodes = ((each.name, trace.states[0].get(f"pods[{p}].node")) for each in pod_pools(scope) for p in each.pods)
    return grouped((name, node) for name, node in nodes if node)
