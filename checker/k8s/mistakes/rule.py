"""A rule, and what every command knows about the manifests."""

import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from types import ModuleType
from typing import TYPE_CHECKING, Any

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import with_min_replicas
from clusterproof.checker.k8s.cluster.facts.dependencies.blocks import Block
from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import Dependencies
from clusterproof.checker.k8s.cluster.facts.scalers import scalers
from clusterproof.checker.k8s.cluster.present.record import Present
from clusterproof.checker.k8s.mistakes.notes import Basis, Note, Severity
from clusterproof.checker.k8s.mistakes.unread import Unread
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.explain.catalogue.target import Scaler
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, replicas_of, workloads_of

if TYPE_CHECKING:  # only --from needs to load these
    from clusterproof.checker.k8s.mistakes.changes.comparison import Change
    from clusterproof.checker.k8s.mistakes.changes.lost_names import LostName

Wording = str | Mapping[str, str]
"""A template that `wording.py` fills, or one for each `Note.case`."""


@frozen(kw_only=True)
class ManifestFacts:
    """What rules look at if they need no simulation."""

    manifests: Manifests
    coverage: Unread
    kubernetes_version: str = ""
    """Empty if no rule that runs needs it."""
    blocks: Sequence[Block] = ()
    dependencies: Dependencies = attrs.Factory(Dependencies)
    change: Change | None = None
    """The difference from an earlier version, for `--from`."""
    lost: Sequence[LostName] = ()

    @property
    def scaled(self) -> list[tuple[Workload, Scaler]]:
        """The running workloads that have an autoscaler, each with it."""
        found = scalers(self.manifests)
        sized = workloads_of(with_min_replicas(self.manifests, found)) if found else ()
        return [(each, found[full_name(each)]) for each in sized if full_name(each) in found and replicas_of(each)]

    @property
    def present(self) -> Present:
        """What a dump shows of the real cluster, and today's date."""
        return Present(status=self.manifests.status, date=int(time.time()))

    def absence_in(self, *namespaces: str) -> Basis:
        """The origin of the fact that namespaces lack an object. What was not read or simulated may create it."""
        is_choice = any(each.has_alternatives for each in self.coverage.folders)
        is_reached = any(each.reaches(namespace) for each in self.coverage.parts for namespace in namespaces)
        return Basis.ASSUMED if is_reached or is_choice else Basis.READ


@frozen(kw_only=True)
class Rule[AnyFacts: ManifestFacts]:
    """A kind of note. drill/reference/examples.yaml has an entry for each."""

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
    find: Callable[[AnyFacts], Iterable[Note]]

    def notes(self, facts: AnyFacts) -> list[Note]:
        """Its notes, with their rule and severity."""
        is_claim = self.severity in (Severity.ERROR, Severity.MISTAKE, Severity.WARNING)

        def severity(note: Note) -> Severity:
            if is_claim and note.origin is Basis.ASSUMED:
                return Severity.QUESTION
            if note.does_harm:
                return Severity.ERROR
            return Severity.WARNING if note.only_warns else self.severity

        return [attrs.evolve(note, rule=self.name, severity=severity(note)) for note in self.find(facts)]


@frozen
class _Decorator:
    """Makes rules of one severity."""

    severity: Severity

    def __call__[AnyFacts: ManifestFacts](
        self, title: str, says: Wording, fix: Wording = "", *, comes_first: bool = False
    ) -> Callable[[Callable[[AnyFacts], Iterable[Note]]], Rule[AnyFacts]]:
        """Make a rule of a function that finds its notes. Like a property, it has the function's name, with dashes."""

        def make(find: Callable[[AnyFacts], Iterable[Note]]) -> Rule[AnyFacts]:
            name = find.__name__.strip("_").replace("_", "-")
            return Rule(
                name=name, severity=self.severity, title=title, says=says, fix=fix, comes_first=comes_first, find=find
            )

        return make


error, mistake, warning = map(_Decorator, (Severity.ERROR, Severity.MISTAKE, Severity.WARNING))
question, assumption, unchecked = map(_Decorator, (Severity.QUESTION, Severity.ASSUMPTION, Severity.UNCHECKED))


def rules_in(*modules: ModuleType) -> list[Rule[Any]]:
    """The rules of some modules, in the order in which they are written."""
    return [each for module in modules for each in vars(module).values() if isinstance(each, Rule)]
