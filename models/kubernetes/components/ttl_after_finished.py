"""The TTL-after-finished controller: it deletes a finished Job after ttlSecondsAfterFinished, with its pods.

Source: pkg/controller/ttlafterfinished/ttlafterfinished_controller.go
"""

from clusterproof import Component, Timer, require, weak
from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.components.control_plane import controllers_run
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import JobId

controller = Component("ttl-after-finished", runs_when=controllers_run, fair=weak)


@controller.action(writes=("jobs.deleting", "jobs.ttl", "jobs.resource_version", *apiserver.COMMIT))
def delete_job(c: Cluster, j: JobId) -> None:
    """The time is up: DELETE the Job in the foreground, so its pods are deleted first. Source: processJob"""
    job = require(c.jobs.get(j))
    require(not job.deleting and job.ttl.due(cause=job.finished))
    job.deleting, job.ttl = True, Timer()
    apiserver.update(c, job)
