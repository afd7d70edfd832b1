"""Objects for admission as plain frozen values: ResourceQuotas, webhooks, and the labels of Namespaces.

Source: https://kubernetes.io/docs/reference/kubernetes-api/policy-resources/resource-quota-v1/ and
https://kubernetes.io/docs/reference/kubernetes-api/extend-resources/validating-webhook-configuration-v1/
"""

from collections.abc import Mapping

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.metadata import LabelSelector, ObjectMeta, Source


@frozen(kw_only=True)
class ResourceQuota:
    """A ResourceQuota: how much a namespace may use."""

    metadata: ObjectMeta
    hard: Mapping[str, int] = Factory(dict)
    """The limit of each resource, such as requests.cpu or count/deployments.apps.

    CPU is in millicores, and memory in bytes.
    """
    other_resources: Mapping[str, int] = Factory(dict)
    """The limits of the resources that are not modelled."""
    scoped: bool = False
    """Whether it has scopes, and so counts only some pods."""
    source: Source


@frozen(kw_only=True)
class PriorityClass:
    """A PriorityClass: a priority with a name."""

    metadata: ObjectMeta
    value: int = 0
    global_default: bool = False
    """Whether pods without a class get this one."""
    preemption_policy: str = "PreemptLowerPriority"
    """PreemptLowerPriority or Never."""
    source: Source


@frozen(kw_only=True)
class WebhookRule:
    """A set of requests for which a webhook is called; `*` stands for all values."""

    operations: tuple[str, ...]
    api_groups: tuple[str, ...]
    api_versions: tuple[str, ...]
    resources: tuple[str, ...]
    scope: str = "*"
    """Cluster, Namespaced or *."""


@frozen(kw_only=True)
class Webhook:
    """One webhook of a configuration."""

    name: str
    service: tuple[str, str] | None = None
    """The namespace and name of its Service; None if it has a URL."""
    port: int = 443
    """The port of this Service."""
    rules: tuple[WebhookRule, ...] = ()
    failure_policy: str = "Fail"
    """Fail or Ignore."""
    namespace_selector: LabelSelector = Factory(LabelSelector)
    object_selector: LabelSelector = Factory(LabelSelector)
    conditional: bool = False
    """Whether it has matchConditions."""
    outlives_workers: bool = False
    """Whether its pods are on workers only because the nodes are assumed. It then keeps no pod on a lost worker."""


@frozen(kw_only=True)
class WebhookConfiguration:
    """A ValidatingWebhookConfiguration or MutatingWebhookConfiguration."""

    kind: str
    metadata: ObjectMeta
    webhooks: tuple[Webhook, ...] = ()
    source: Source


@frozen(kw_only=True)
class Namespace:
    """A Namespace. Webhooks select it by its labels."""

    metadata: ObjectMeta
    source: Source


@frozen(kw_only=True)
class LimitRangeItem:
    """Defaults and limits for each container in a namespace, or for each pod."""

    type: str
    """Container, Pod or PersistentVolumeClaim."""
    default: Mapping[str, int] = Factory(dict)
    """The limits of containers that set none."""
    default_request: Mapping[str, int] = Factory(dict)
    """The requests of containers that set none."""
    minimum: Mapping[str, int] = Factory(dict)
    """The lower bound of requests and limits."""
    maximum: Mapping[str, int] = Factory(dict)
    """The upper bound of requests and limits."""


@frozen(kw_only=True)
class LimitRange:
    """A LimitRange."""

    metadata: ObjectMeta
    items: tuple[LimitRangeItem, ...] = ()
    other_limits: tuple[str, ...] = ()
    """The parts that are not modelled."""
    ratios: Mapping[str, Mapping[str, int]] = Factory(dict)
    """The maxLimitRequestRatio of each type and resource, in thousandths."""
    of_claims: LimitRangeItem | None = None
    source: Source
