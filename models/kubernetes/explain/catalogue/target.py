"""The workload that a fix is for, and what is known around it."""

from collections.abc import Callable, Collection, Mapping, Sequence
from enum import Enum, auto

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import ResourceQuota, WebhookConfiguration
from clusterproof.models.kubernetes.api.operators import Maker
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.setup.workloads import Workload, template_of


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
    keeps_pods: bool = False
    """Whether scaling in is paused, so that it removes only the pods above its maximum."""
    size: int = 0
    """The replicas that a dump shows; 0 without one."""
    reset_to: int | None = None
    """The replicas in the manifest of the workload, which each release sets again; None if there are none."""


@frozen(kw_only=True, eq=False)
class Target:
    """A workload with its surroundings. No field has a default, because a forgotten one makes advice harmful."""

    workload: Workload
    """It has the fixes that were applied before."""
    written: Workload
    """The same without them, and with the fields that make no difference to a simulation."""
    document: WrittenObject | None
    """The same as it stands in its file."""
    containers: Sequence[api.Container]
    """The containers of the application, without its sidecars."""
    ports: Sequence[api.ServicePort]
    """The ports of its Services, those that clients use first."""
    budgets: Sequence[api.PodDisruptionBudget]
    """The budgets that select its pods."""
    guarded: Mapping[str, Sequence[Workload]]
    """All the workloads that each of these budgets selects, by the name of the budget."""
    budget_names: Collection[str]
    """The names of all budgets, with their namespaces."""
    job_labels: Sequence[api.Labels]
    """The labels of the pods of the Jobs and CronJobs that these budgets, or its own selector, may select."""
    pods_needed: int
    """The number of pods of which one outlasts the faults."""
    container_crashes: int
    """How many containers may crash during another disruption."""
    has_open_count: bool
    """Whether something else may set its replicas, so that no fix can."""
    twice: Evidence
    scaler: Scaler | None
    maker: Maker | None
    """The custom object from which an operator makes it."""
    past_the_leader: Sequence[str]
    """The user's Services that select all its pods, although only one of them leads."""
    recreated_by: str
    """The annotation that makes each release delete it."""
    shares_a_disk: bool
    """Whether another workload uses a volume that only one node can have."""
    webhooks: Sequence[WebhookConfiguration]
    """The webhooks that its application answers."""
    shares_its_namespace: bool
    gate_labels: Collection[str]
    """The labels of a Namespace for which a load balancer's controller would give its pods a readiness gate."""
    quotas: Sequence[ResourceQuota]
    """The quotas that may refuse its pods."""
    refused_pods: int
    """The number of pods that the tightest of them refuses; negative if it admits more."""
    memory_uses: Mapping[str, int]
    """The most bytes that each container was seen to use."""

    @property
    def has_data(self) -> bool:
        """Whether its pods seem to keep data."""
        return isinstance(self.workload, api.StatefulSet) or self.twice.answer is Twice.HAS_DATA

    @property
    def volume_on_its_node(self) -> str:
        """The kinds of its volumes that do not follow a pod to another node; empty if it has none."""
        spec = template_of(self.written).spec
        if spec.has_empty_dir and spec.has_host_path:
            return "hostPath and emptyDir volumes"
        return "emptyDir volume" if spec.has_empty_dir else "hostPath volume" if spec.has_host_path else ""

    @property
    def data_on_its_node(self) -> str:
        """The same if they may hold the data of a data store. Beside a claim, an emptyDir has only temporary files."""
        spec = template_of(self.written).spec
        has_templates = isinstance(self.written, api.StatefulSet) and self.written.volume_claim_templates
        is_temporary = (has_templates or spec.claims) and not spec.has_host_path
        return self.volume_on_its_node if self.has_data and not is_temporary else ""

    @property
    def shares_its_data(self) -> bool:
        """Whether it seems to be a data store of which an old and a new pod would open the same files."""
        spec = template_of(self.written).spec
        return self.has_data and isinstance(self.written, api.Deployment) and bool(spec.claims or spec.has_host_path)


Targets = Callable[[str], Target | None]
"""Gives the target for the full name of a workload. Without one, a diagnosis proposes no fix of the catalogue."""


def no_targets(_: str) -> None:
    """The `Targets` of a caller that asks only what has happened."""
