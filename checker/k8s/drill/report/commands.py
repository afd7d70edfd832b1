"""The kubectl commands that repeat a rollout or a drain. They name a context, so they cannot hit production."""

from collections.abc import Collection, Iterator
from shlex import quote

from clusterproof.checker.k8s.drill.model.outcome import ServiceResult
from clusterproof.models.kubernetes.api.refs import Ref

KUBECTL = "kubectl --context staging"
WORKERS = f"{KUBECTL} get nodes -o name -l '!node-role.kubernetes.io/control-plane'"
RESTARTABLE = ("Deployment", "StatefulSet", "DaemonSet")


def commands_for(row: ServiceResult, failing: Collection[str], only_nodes: Collection[str]) -> Iterator[str]:
    """The lines of shell that repeat the outages of a row; none if it has none in a rollout or a drain.

    failing: the events with these outages.
    only_nodes: the workers that were drained; empty for all.
    """
    for workload in map(Ref.named, row.workloads if "rollout" in failing else ()):
        if workload.kind in RESTARTABLE:
            place = "" if workload.namespace == "default" else f" -n {quote(workload.namespace)}"
            yield f"{KUBECTL}{place} rollout restart {quote(f'{workload.kind.lower()}/{workload.name}')}"
    if "drain" in failing:
        named = f"for node in {' '.join(map(quote, sorted(only_nodes)))}; do"
        yield from (named,) if only_nodes else (f"{WORKERS} |", "while read -r node; do")
        yield f"  {KUBECTL} drain $node --ignore-daemonsets --delete-emptydir-data || break  # erases emptyDirs"
        yield f"  {KUBECTL} uncordon $node"
        yield "done"
