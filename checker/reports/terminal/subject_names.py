"""Collects the objects of a cluster, so that the sentences of its report can call them by short names."""

import re
from collections.abc import Iterable, Iterator

from clusterproof.checker.render.phrases import is_api_object
from clusterproof.checker.render.short_names import FULL_NAMES, ShortNames
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.trace import Trace

_POD_SLOT = re.compile(r"pods\[([^\]]+)\]")


def short_names_of(subject: Subject | None, traces: Iterable[Trace]) -> ShortNames:
    """The names for the manifests, the nodes and the objects of some traces; none unless the subject is a cluster."""
    if subject is None or not subject.applied:
        return FULL_NAMES
    from clusterproof.models.kubernetes.api.manifests import WORKLOAD_KINDS  # these load the model
    from clusterproof.models.kubernetes.api.refs import Ref

    workloads = {str(Ref.to(each)) for manifests in subject.applied for each in manifests.of_kinds(*WORKLOAD_KINDS)}
    written = {str(Ref.to(each)) for manifests in subject.applied for each in manifests.written}
    nodes = {f"Node/{each.name}" for each in subject.topology.nodes} if subject.topology else set()
    others = {*written, *nodes, *(name for trace in traces for name in _objects_of(trace))}
    pods_and_nodes = {each for each in others if each.startswith(("Pod/", "Node/"))}
    return ShortNames.of(workloads | others, without_kind=workloads | pods_and_nodes)


def _objects_of(trace: Trace) -> Iterator[str]:
    """The pods that exist at the start, and all objects that a step changes."""
    for state in trace.states[:1]:
        yield from (f"Pod/{slot[1]}" for slot in map(_POD_SLOT.fullmatch, state) if slot and state[slot[0]])
    changes = (change for step in trace.steps for change in step.changes if is_api_object(change))
    yield from (each.object_name for each in changes if " " not in each.object_name)
