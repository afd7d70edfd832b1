"""Services with their endpoints, ConfigMaps, and the rules of kube-proxy."""

from enum import Enum
from functools import cached_property

from clusterproof import Map, Serial, SetOf, Table, field, state
from clusterproof.models.kubernetes.decisions.endpointslice import EndpointConditions
from clusterproof.models.kubernetes.state.names import PodId, ServiceId
from clusterproof.values import Latch


class EndpointCondition(Enum):
    """A combination of the conditions of an endpoint: ready, serving and terminating.

    The PUBLISHED ones are ready only because the Service has publishNotReadyAddresses.
    """

    READY = "ready"
    NOT_READY = "not ready"
    SERVING_TERMINATING = "serving, terminating"
    TERMINATING = "terminating"
    PUBLISHED = "ready, not serving"
    PUBLISHED_SERVING_TERMINATING = "ready, serving, terminating"
    PUBLISHED_TERMINATING = "ready, not serving, terminating"

    @cached_property
    def conditions(self) -> EndpointConditions:
        """The three conditions of the API."""
        return EndpointConditions(
            ready=self.value.startswith("ready"),
            serving=self.value in ("ready", "serving, terminating", "ready, serving, terminating"),
            terminating=self.value.endswith("terminating"),
        )


@state
class Endpoint:
    """One endpoint of a Service's EndpointSlice."""

    condition: EndpointCondition = field(default=EndpointCondition.NOT_READY, display=".conditions")


@state
class Service:
    """A Service object and its EndpointSlice."""

    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    exists: bool = field(default=False, display="")
    has_been_reachable: Latch = field(default=False, display=" has been reachable from outside")
    has_answered: Latch = field(default=False, display=" has answered")
    endpoints: Table[PodId, Endpoint] = field(default=Table(()), display=".endpoints")


@state
class ConfigMap:
    """A ConfigMap object."""

    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    version: int = field(default=0, display=".data")
    """The number of its contents in the manifests; 0 before it is applied."""


@state
class Proxy:
    """The rules of kube-proxy on a node: for each Service the endpoints for new connections."""

    rules: Map[ServiceId, SetOf[PodId]] = field(default=Map({}), display=".rules")
