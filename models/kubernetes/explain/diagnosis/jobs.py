"""Jobs that cannot finish."""

from collections.abc import Iterator

from clusterproof.models.kubernetes.decisions.job_containers import endless_container
from clusterproof.models.kubernetes.explain.catalogue.nodes import tolerates_lost_node
from clusterproof.models.kubernetes.explain.diagnosis import codes
from clusterproof.models.kubernetes.explain.diagnosis.lost_workers import delete_node_advice
from clusterproof.models.kubernetes.explain.diagnosis.workloads import workload_of_job
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.system import Diagnosis


def jobs_with_servers(c: Cluster) -> Iterator[Diagnosis]:
    """A diagnosis for every Job that waits for a container that never exits."""
    for j, job in c.jobs.items():
        fixed = c.scope.jobs[j]
        endless = endless_container(fixed.template.spec)
        if endless is not None and not job.finished and any(p in c.containers for p in fixed.pods):
            text = f"Make {endless.name} a sidecar, which is an init container with restartPolicy: Always."
            if len(fixed.template.spec.containers) == 1:
                text = f"Make the command of {endless.name} exit when its work is done."
            what = "runs a command that never ends" if endless.waits_for_ever else "is a server that never exits"
            yield Diagnosis(
                happened=(f"{j} cannot finish, because its container {endless.name} {what}.",),
                change=(workload_of_job(j, fixed).change(text),),
                codes=(codes.UNKNOWN_CAUSE,),
            )


def jobs_with_lost_pods(c: Cluster) -> Iterator[Diagnosis]:
    """A diagnosis for every pod that a Job waits for while the pod's node is down.

    Source: https://kubernetes.io/docs/concepts/workloads/controllers/job/#terminal-job-conditions
    """
    for j, job in c.jobs.items():
        for p in c.scope.jobs[j].pods if not job.finished else ():
            pod = c.pods.get(p)
            if pod is None or pod.node is None or c.machines[pod.node].up:
                continue
            if pod.deleting or tolerates_lost_node(c.scope.template(p, pod.owner).spec):
                stays = "stays Terminating" if pod.deleting else "tolerates unreachable nodes and is never evicted"
                happened = f"{j} waits for pod {p}, which {stays} while {pod.node} is down."
                yield Diagnosis(
                    happened=(happened,), change=(delete_node_advice(pod.node),), codes=(codes.UNKNOWN_CAUSE,)
                )
