"""kubectl for Jobs: delete. The effect of apply is in kubectl_apply.py.

Source: staging/src/k8s.io/kubectl/pkg
"""

from clusterproof import require
from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.components.kubectl import may
from clusterproof.models.kubernetes.components.kubectl_sets import user as user  # noqa: PLC0414  (whose further actions these are)
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import JobId, job_name


@user.action(writes=("jobs", *apiserver.COMMIT))
def delete_job(c: Cluster, j: JobId) -> None:
    """`kubectl delete job`, in the background: its pods lose their finalizers and are deleted."""
    require(may(c, "delete_job", job_name(j)) and j in c.jobs)
    apiserver.remove(c, "Job", j)
