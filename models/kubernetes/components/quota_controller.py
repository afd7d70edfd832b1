"""The resource quota controller: it writes the current usage into the status of a quota.

Source: pkg/controller/resourcequota/resource_quota_controller.go
"""

from clusterproof import Component, Timer, require, weak
from clusterproof.models.kubernetes.components import apiserver, quotas
from clusterproof.models.kubernetes.components.control_plane import controllers_run
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.admission_state import Resource
from clusterproof.models.kubernetes.state.names import QuotaId

controller = Component("resourcequota-controller", runs_when=controllers_run, fair=weak)

LOST_PODS_COUNT_SECONDS = 720
"""The longest time until a deleted pod of a lost node can be replaced although the quota is full.

The pod counts until its grace period has passed twice, and until the next resync of all quotas, which happens every 5
minutes (--resource-quota-sync-period). By then the owner of the pod has been refused for up to 6 minutes, and backs off
for as long again.

Source: QuotaV1Pod in pkg/quota/v1/evaluator/core/pods.go, ItemExponentialFailureRateLimiter in client-go/util/workqueue
"""


@controller.action(writes=("quotas.lost",))
def count_lost_pods(c: Cluster, q: QuotaId) -> None:
    """Pods of lost nodes are deleted, and still count for a while; or there are none any more."""
    quota = c.quotas[q]
    has_lost_pods = quotas.has_lost_pods(c, q)
    require(quota.exists and has_lost_pods != quota.lost.armed)
    quota.lost = Timer(LOST_PODS_COUNT_SECONDS) if has_lost_pods else Timer()


@controller.action(writes=("quotas", *apiserver.COMMIT))
def sync(c: Cluster, q: QuotaId) -> None:
    """Write the usage if it has changed: at the beginning, and after deletions. Source: syncResourceQuota"""
    quota = c.quotas[q]
    require(quota.exists)
    used = quotas.current_usage(c, q)
    require(not quota.observed or any(quota.used[Resource(each)] != amount for each, amount in used.items()))
    quota.observed = True
    for resource, amount in used.items():
        quota.used[Resource(resource)] = amount
    apiserver.update(c, quota)
