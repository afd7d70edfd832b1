"""Copies the results of one application to another one of the same shape, with the names of the other."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

import attrs
from attrs import field

from clusterproof.checker.drill.model.outcome import Outcome, ServiceResult
from clusterproof.checker.drill.model.proposals import Effect
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.simulate.subjects import subjects_of
from clusterproof.checker.inputs.clusters.workloads import bare_name, full_name
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.system import Diagnosis


@define(eq=False)
class Renaming:
    """Maps the names of one application to those of another."""

    one: Application
    other: Application
    nodes: Sequence[NodeSpec]
    """The nodes of the cluster, whose names never change."""
    workloads: Mapping[str, str] = field(init=False)
    """The other full name of each workload."""
    services: Mapping[str, str] = field(init=False)
    """The other name of each subject."""
    _names: Mapping[str, str] = field(init=False)
    _known: re.Pattern[str] = field(init=False)

    def __attrs_post_init__(self) -> None:
        one, other = self.one, self.other
        self.workloads = {full_name(a): full_name(b) for a, b in zip(one.workloads, other.workloads, strict=True)}
        subjects = list(zip(subjects_of(one), subjects_of(other), strict=True))
        self.services = {a.name: b.name for a, b in subjects}
        budgets = zip(one.manifests.pod_disruption_budgets, other.manifests.pod_disruption_budgets, strict=True)
        names = {bare_name(a): bare_name(b) for a, b in self.workloads.items()}
        names |= {a.metadata.name: b.metadata.name for a, b in budgets}
        names |= {a.short_name: b.short_name for a, b in subjects}
        confusable = [node for node in self.nodes if any(name in node.name for name in names)]
        hosts = [name for node in confusable for name in (node.name, node.name.partition(".")[0])]
        self._names = names | dict(zip(hosts, hosts, strict=True))
        longest_first = sorted(self._names, key=len, reverse=True)
        self._known = re.compile("|".join(rf"(?<!\w){re.escape(name)}(?!\w)" for name in longest_first))

    def text(self, text: str) -> str:
        """A text with the other names."""
        return self._known.sub(lambda found: self._names[found[0]], text)

    def effect(self, effect: Effect) -> Effect:
        """The same effect on the other Service."""
        before, after = map(self._outcome, (effect.before, effect.after))
        return attrs.evolve(effect, service=self.services[effect.service], before=before, after=after)

    def rows(self, rows: Sequence[ServiceResult]) -> tuple[ServiceResult, ...]:
        """The rows of the other application."""
        return tuple(
            attrs.evolve(
                row,
                name=self.services[row.name],
                workloads=tuple(self.workloads.get(name, name) for name in row.workloads),
                outcomes={event: self._outcome(outcome) for event, outcome in row.outcomes.items()},
                broken=self._diagnosis(row.broken),
                lacks=self._diagnosis(row.lacks),
            )
            for row in rows
        )

    def _outcome(self, outcome: Outcome) -> Outcome:
        return attrs.evolve(
            outcome,
            action=self.text(outcome.action),
            story=tuple(attrs.evolve(line, text=self.text(line.text)) for line in outcome.story),
        )

    def _diagnosis(self, found: Diagnosis | None) -> Diagnosis | None:
        return found and Diagnosis(happened=tuple(map(self.text, found.happened)))  # `change` would name the wrong file
