"""The constant part of admission in a check."""

from collections.abc import Mapping
from functools import cached_property

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Labels, PodSpec, Source
from clusterproof.models.kubernetes.api.admission import ResourceQuota, Webhook
from clusterproof.models.kubernetes.decisions.resource_quota import pod_compute_usage
from clusterproof.models.kubernetes.decisions.webhooks import AdmissionRequest, should_call_hook
from clusterproof.models.kubernetes.state.names import PodId, ServiceId, WebhookConfigurationId


@frozen(kw_only=True, eq=False)
class QuotaScope:
    """A ResourceQuota, and the possible pods in its namespace."""

    manifest: ResourceQuota
    pods: tuple[PodId, ...] = ()

    @property
    def namespace(self) -> str:
        """The namespace that it limits."""
        return self.manifest.metadata.namespace

    @cached_property
    def _usages(self) -> dict[int, tuple[PodSpec, tuple[tuple[str, int], ...]]]:
        return {}

    def usage_of(self, spec: PodSpec) -> tuple[tuple[str, int], ...]:
        """Return a pod's usage of the limited resources. It is cached, because every sync needs it for every pod."""
        known = self._usages.get(id(spec))
        if known is None or known[0] is not spec:
            usage = pod_compute_usage(spec)
            known = self._usages[id(spec)] = spec, tuple((name, usage.get(name, 0)) for name in self.manifest.hard)
        return known[1]


@frozen(kw_only=True, eq=False)
class WebhookScope:
    """A webhook whose failure blocks requests, and the Service that answers its calls."""

    configuration: WebhookConfigurationId
    webhook: Webhook
    service: ServiceId
    namespaces: Mapping[str, Labels]
    """The labels of every namespace with objects."""
    source: Source
    """The place of its configuration in the manifests."""

    def is_called(self, request: AdmissionRequest, namespace: str, labels: Labels) -> bool:
        """Whether the webhook is called for a request about an object with these labels."""
        return should_call_hook(self.webhook, request, self.namespaces.get(namespace, {}), labels)
