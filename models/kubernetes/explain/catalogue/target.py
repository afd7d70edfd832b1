"""The workload that a fix is for, and what is known around it."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from enum import Enum, auto

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import ResourceQuota, WebhookConfiguration
from clusterproof.models.kubernetes.api.autoscalers import HorizontalPodAutoscaler
from clusterproof.models.kubernetes.api.operators import Maker
from clusterproof.models.kubernetes.setup.workloads import Workload


class Twice(Enum):
    """Whether a workload may have a second pod."""

    YES = auto()
    UNKNOWN = auto()
    FORBIDDEN = auto()
    """The user says no."""
    HAS_DATA = auto()
    UNWANTED = auto()
    """An operator decides, or its rollouts make sure that two pods never run together."""


@frozen
class Evidence:
    """Whether a workload may run twice, and why."""

    answer: Twice
    reason: str = ""
    """The facts of the manifest that the user needs to decide, such as what the pod mounts."""
    is_guess: bool = False
    """Whether these facts only suggest the answer."""

    @property
    def is_against(self) -> bool:
        """Whether a second pod would do harm."""
        return self.answer not in (Twice.YES, Twice.UNKNOWN)


@frozen(kw_only=True)
class Scaler:
    """An object that decides how many pods a workload has."""

    api_version: str
    kind: str
    name: str
    field: str
    """The field of its spec that holds the minimum."""
    min_replicas: int
    max_replicas: int
    """The maximum. It equals the minimum if the scaler never removes pods."""
    may_grow: bool
    """Whether it allows more than one pod."""
    size: int = 0
    """The replicas that a dump shows; 0 without one."""
    reset_to: int | None = None
    """The replicas in the manifest of the workload, which each release sets again; None if there are none."""


def scaler_of(autoscaler: HorizontalPodAutoscaler) -> Scaler:
    """The limits of a HorizontalPodAutoscaler."""
    return Scaler(
        api_version="autoscaling/v2",
        kind="HorizontalPodAutoscaler",
        name=autoscaler.metadata.name,
        field="minReplicas",
        min_replicas=autoscaler.min_replicas,
        max_replicas=autoscaler.max_replicas,
        may_grow=autoscaler.max_replicas > 1,
    )


@frozen(kw_only=True, eq=False)
class Target:
    """A workload with its surroundings. The defaults say that nothing more is known."""

    workload: Workload
    """It has the fixes that were applied before."""
    written: Workload
    """The same without them, and with the fields that make no difference to a simulation."""
    containers: Sequence[api.Container]
    """The containers of the application, without its sidecars."""
    ports: Sequence[api.ServicePort] = ()
    """The ports of its Services, those that clients use first."""
    budgets: Sequence[api.PodDisruptionBudget] = ()
    """The budgets that select its pods, the widest first."""
    budget_names: Collection[str] = ()
    """The names of all budgets, with their namespaces."""
    job_labels: Sequence[api.Labels] = ()
    """The labels of the pods of the Jobs and CronJobs that these budgets, or its own selector, may select."""
    pods_needed: int = 2
    """The number of pods of which one outlasts the faults."""
    twice: Evidence = Evidence(Twice.UNKNOWN)
    scaler: Scaler | None = None
    maker: Maker | None = None
    """The custom object from which an operator makes it."""
    past_the_leader: Sequence[str] = ()
    """The user's Services that select all its pods, although only one of them leads."""
    recreated_by: str = ""
    """The annotation that makes each release delete it."""
    shares_a_disk: bool = False
    """Whether another workload uses a volume that only one node can have."""
    webhooks: Sequence[WebhookConfiguration] = ()
    """The webhooks that its application answers."""
    shares_its_namespace: bool = True
    gate_labels: Collection[str] = ()
    """The labels of a Namespace for which a load balancer's controller would give its pods a readiness gate."""
    quotas: Sequence[ResourceQuota] = ()
    """The quotas that may refuse its pods."""
    refused_pods: int = 0
    """The number of pods that the tightest of them refuses; negative if it admits more."""
    memory_uses: Mapping[str, int] = Factory(dict)
    """The most bytes that each container was seen to use."""
