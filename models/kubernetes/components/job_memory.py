"""The memory of the Job controller about a Job: how long it waits after failures. A restart clears it.

Source: pkg/controller/job/backoff_utils.go (backoffStore)
"""

from clusterproof import Timer
from clusterproof.models.kubernetes.state import Cluster

KEPT = ("jobs.failures", "jobs.back_off")


def forget(c: Cluster) -> None:
    """The controller forgets the wait, and the Job continues at once."""
    for job in c.jobs.values():
        if job.failures or job.back_off.armed:
            job.failures, job.back_off = 0, Timer()
