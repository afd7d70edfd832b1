"""A dependency of a workload on a Service, with its purpose and its evidence."""

from enum import Enum

from clusterproof.checker.k8s.cluster.facts.dependencies.destinations import Destination
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.refs import Ref


class Purpose(Enum):
    """The part of a workload that fails while the Service is down."""

    REQUESTS = "requests"
    """The requests to the workload fail, and its pods stay ready."""
    READINESS = "readiness"
    """Its pods leave the endpoints together."""
    LIVENESS = "liveness"
    """Its containers are killed together, again and again."""
    START = "start"
    """Running pods are fine; new and restarted ones do not come up."""


class Origin(Enum):
    """How a dependency was found."""

    DECLARED = "declared"
    PROBE = "probe"
    WAITING_INIT_CONTAINER = "waiting init container"
    FAILING_INIT_CONTAINER = "failing init container"
    CONFIGURATION = "configuration"
    NAME = "name"
    DNS = "dns"
    WEBHOOK = "webhook"
    REGISTRY = "registry"
    TRACES = "traces"


@frozen(kw_only=True)
class Dependency:
    """A workload needs a Service."""

    workload: str
    """Such as `Deployment/shop/web`."""
    service: str
    """Such as `Service/shop/db`."""
    purpose: Purpose
    origin: Origin
    is_certain: bool
    """False for a guess, which changes no outcome and never fails a build."""
    evidence: str
    """The variable, key, probe or container that names the Service. Never a value, because that may be a secret."""
    source: Source
    container: str = ""
    """The init container that needs the Service."""
    destinations: tuple[Destination, ...] = ()
    """What each call asks of the Service; empty for a declaration."""

    @property
    def why(self) -> str:
        """The evidence and its source, such as `DATABASE_URL, web.yaml:24`."""
        return f"{self.evidence}, {self.source}"


def service_name(service: api.Service) -> str:
    """Such as `Service/shop/db`, without the namespace where that is `default`."""
    return str(Ref.to(service))
