"""The facts that the rules of a drill look at."""

from collections.abc import Mapping, Sequence

from attrs import Factory

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.present.record import Eviction, Present
from clusterproof.checker.k8s.drill.drain.records import Drain
from clusterproof.checker.k8s.drill.model.outcome import ServiceResult
from clusterproof.checker.k8s.drill.model.story import Reason
from clusterproof.checker.k8s.drill.plan.coverage import Coverage
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts
from clusterproof.checker.reports.conclusion.acceptance import Accepted
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import DrillChoice, Request
from clusterproof.checker.results.contradiction import Contradiction
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.models.kubernetes.api.manifests import Manifests
from clusterproof.models.kubernetes.explain.catalogue.target import Scaler
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name


@frozen(kw_only=True)
class Facts(ManifestFacts):
    """Everything that rules look at. Planning sets the inputs, and the run adds the results."""

    request: Request
    with_unselected: Manifests | None = None
    """Also the objects of a running cluster that the user has not selected."""
    dump: Inputs | None = None
    """The inputs as a check reads them, if they say on which of their nodes the pods run."""
    hindrances: Sequence[Contradiction] = ()
    applications: Sequence[Application]
    cluster: DrilledCluster
    nodes: Sequence[NodeSpec]
    """The nodes as they were given or assumed, before any shortcut."""
    sizes_known: bool
    """Whether the nodes have a size. Otherwise they have capacity for everything."""
    coverage: Coverage
    accepted: Sequence[Accepted] = ()
    events: Sequence[Event] = ()
    """The events that were played, including the conditional ones that the table leaves out."""
    rows: Mapping[str, ServiceResult] = Factory(dict)
    """The rows of all addresses, Services and workloads by name, with a cell for each of `events`."""
    evictions: Sequence[Eviction] = ()
    failing_replacements: Mapping[str, Reason] = Factory(dict)
    """By workload, why a running pod could not be replaced."""
    drains: Sequence[Drain] = ()
    """The drains that `--node` or `--zone` asks about."""

    @property
    def choice(self) -> DrillChoice:
        """The options of the drill."""
        return self.request.drill or DrillChoice()

    @property
    def present(self) -> Present:
        """The state of the real cluster; empty unless a dump shows it."""
        return self.cluster.present

    @property
    def scaled(self) -> list[tuple[Workload, Scaler]]:
        """Only those that are simulated."""
        site = self.cluster.site
        return [(each, site.scalers[full_name(each)]) for each in site.workloads if full_name(each) in site.scalers]

    @property
    def services(self) -> list[ServiceResult]:
        """The rows of Services and workloads."""
        return [row for row in self.rows.values() if not row.is_address]

    @property
    def workloads(self) -> list[Workload]:
        """The workloads that were drilled."""
        return [each for application in self.applications for each in application.workloads]
