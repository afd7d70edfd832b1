"""The admission part of a cluster's state: ResourceQuotas, and configurations of webhooks."""

from typing import NewType

from clusterproof import Map, Serial, Timer, field, state

Resource = NewType("Resource", str)
"""A resource that a quota counts, such as `requests.cpu`."""


@state
class ResourceQuota:
    """A ResourceQuota object."""

    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    exists: bool = field(default=False, display="")
    observed: bool = field(default=False, display=".status is there")
    """Whether the quota controller has calculated the status at least once."""
    used: Map[Resource, int] = field(default=Map({}), display=".status.used")
    lost: Timer = field(default=Timer(), display=" pods of lost nodes count")
    """The time for which deleted pods of lost nodes still count."""


@state
class WebhookConfiguration:
    """A ValidatingWebhookConfiguration or MutatingWebhookConfiguration object."""

    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    exists: bool = field(default=False, display="")


@state
class Namespace:
    """A Namespace object that the user may delete."""

    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    exists: bool = field(default=True, display="")
    deleting: bool = field(default=False, display=".metadata.deletionTimestamp")
    """Whether its phase is Terminating."""
