"""A rule, and the facts that it may look at."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial

import attrs
from attrs import Factory

from clusterproof.checker.drill.drain.records import Drain
from clusterproof.checker.drill.model.notes import Basis, Note, Severity
from clusterproof.checker.drill.model.outcome import ServiceResult
from clusterproof.checker.drill.model.story import Reason
from clusterproof.checker.drill.plan.comparison import Change
from clusterproof.checker.drill.plan.coverage import Coverage
from clusterproof.checker.drill.plan.lost_names import LostName
from clusterproof.checker.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.inputs.clusters.events.catalogue import Event
from clusterproof.checker.inputs.clusters.facts.applications import Application
from clusterproof.checker.inputs.clusters.facts.dependencies.blocks import Block
from clusterproof.checker.inputs.clusters.facts.dependencies.discovery import Dependencies
from clusterproof.checker.inputs.clusters.present import Eviction, Present
from clusterproof.checker.inputs.targets.request import DrillChoice, Request
from clusterproof.checker.reports.acceptance import Accepted
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests, NodeSpec
from clusterproof.models.kubernetes.setup.workloads import Workload

Wording = str | Mapping[str, str]
"""A template that `report/notes.py` fills, or one for each `Note.case`."""


@frozen(kw_only=True)
class Facts:
    """Everything that rules look at. Planning sets the inputs, and the run adds the results."""

    request: Request
    manifests: Manifests
    applications: Sequence[Application]
    cluster: DrilledCluster
    nodes: Sequence[NodeSpec]
    """The nodes as they were given or assumed, before any shortcut."""
    sizes_known: bool
    """Whether the nodes have a size. Otherwise they have capacity for everything."""
    dependencies: Dependencies
    coverage: Coverage
    accepted: Sequence[Accepted] = ()
    blocks: Sequence[Block] = ()
    change: Change | None = None
    """The difference from an earlier version, for `--from`."""
    lost: Sequence[LostName] = ()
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
    def services(self) -> list[ServiceResult]:
        """The rows of Services and workloads."""
        return [row for row in self.rows.values() if not row.is_address]

    @property
    def workloads(self) -> list[Workload]:
        """The workloads that were drilled."""
        return [each for application in self.applications for each in application.workloads]

    @property
    def absence(self) -> Basis:
        """The origin of the fact that an object does not exist. What was not read or simulated may create it."""
        is_choice = any(each.has_alternatives for each in self.coverage.folders)
        return Basis.ASSUMED if self.coverage.omitted or self.coverage.unknown_kinds or is_choice else Basis.READ


@frozen(kw_only=True)
class Rule:
    """A kind of note. reference/examples.yaml has an entry for each."""

    name: str
    """Its name in JSON, in SARIF and for `--accept`. It never changes."""
    severity: Severity
    title: str
    """A few words without fields. For `Severity.UNCHECKED`, they are the item in the line "Not checked"."""
    says: Wording
    """What is the case, in whole sentences."""
    fix: Wording = ""
    """What to do, in whole sentences."""
    comes_first: bool = False
    """Whether its notes stand above the headline, because they say what is wrong now."""
    find: Callable[[Facts], Iterable[Note]]

    def notes(self, facts: Facts) -> list[Note]:
        """Its notes, with their rule and severity."""
        is_claim = self.severity in (Severity.ERROR, Severity.MISTAKE, Severity.WARNING)
        if_assumed = Severity.QUESTION if is_claim else self.severity
        return [
            attrs.evolve(note, rule=self.name, severity=if_assumed if note.origin is Basis.ASSUMED else self.severity)
            for note in self.find(facts)
        ]


def _rule(
    severity: Severity, title: str, says: Wording, fix: Wording = "", *, comes_first: bool = False
) -> Callable[[Callable[[Facts], Iterable[Note]]], Rule]:
    """Make a rule of a function that finds its notes. Like a property, it has the function's name, with dashes."""

    def make(find: Callable[[Facts], Iterable[Note]]) -> Rule:
        name = find.__name__.strip("_").replace("_", "-")
        return Rule(name=name, severity=severity, title=title, says=says, fix=fix, comes_first=comes_first, find=find)

    return make


error, mistake, warning = (partial(_rule, each) for each in (Severity.ERROR, Severity.MISTAKE, Severity.WARNING))
question, assumption = partial(_rule, Severity.QUESTION), partial(_rule, Severity.ASSUMPTION)
unchecked = partial(_rule, Severity.UNCHECKED)
