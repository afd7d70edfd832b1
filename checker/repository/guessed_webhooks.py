"""Keeps a guessed namespace from deciding whether a webhook is called.

Where the guess makes a webhook see a workload, that namespace is exempted, so that the guess refutes nothing. Each
workload that escapes a webhook in this way, or through the guess itself, gets a limit.
"""

from collections.abc import Iterator, Mapping, Sequence

from clusterproof.checker.repository.made_up_namespaces import ADVICE, limit_of, with_value, workloads_of_unit
from clusterproof.checker.repository.namespace_ties import Group, label_selector, texts_of
from clusterproof.checker.repository.units import CHART, Rendered
from clusterproof.data_classes import frozen
from clusterproof.limits import Limit
from clusterproof.models.kubernetes.api import Labels, LabelSelector
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.decisions.webhooks import NAME_LABEL, namespace_labels
from clusterproof.models.kubernetes.manifests.resources import Resource

_KINDS = ("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration")
_GROUPS = {"*", "", "apps"}
_RESOURCES = {"*", "pods", "replicasets", "deployments", "statefulsets", "daemonsets"}
_ANY_OTHER = "?"
"""It stands for the namespaces that no object names."""


def exempt_guessed_namespaces(units: Sequence[Rendered]) -> Iterator[Limit]:
    """Change the webhooks that a guess would turn against a workload, and yield the limits of the proofs."""
    if sum(each.declared_by is None for each in units) <= 1:
        return  # a single chart goes where Helm puts it, or where -n says
    objects = [(unit, index, each) for unit in units for index, each in enumerate(unit.resources)]
    labels = {e.name: texts_of(e.part("metadata", "labels")) for _, _, e in objects if e.kind == "Namespace"}
    for owner, index, configuration in objects:
        for number, webhook in enumerate(configuration.items("webhooks") if configuration.kind in _KINDS else ()):
            name = f"{configuration.kind}/{configuration.name}"
            selector = _Selector(owner, label_selector(webhook.part("namespaceSelector")), labels)
            exempted, escaped = selector.doubts([*_guarded(webhook, units)])
            yield from (limit_of(each, f"be in a namespace that {name} leaves out") for each in escaped)
            if exempted:
                owner.resources[index] = _exempting(owner.resources[index], number, exempted)
                warning = f"{configuration.source}: {name} may block pods whose namespace is only a guess. {ADVICE}"
                owner.warnings[:] = dict.fromkeys([*owner.warnings, warning])


@frozen
class _Selector:
    """The namespaceSelector of a webhook."""

    owner: Rendered
    written: LabelSelector
    labels: Mapping[str, Labels]
    """Those of each Namespace."""

    def doubts(self, workloads: Sequence[tuple[Rendered, Resource]]) -> tuple[list[str], list[Resource]]:
        """The namespaces to exempt, and the workloads that then escape although the real webhook may see them."""
        doubtful = [(unit, each) for unit, each in workloads if self._rests_on_guess(unit, _namespace(each))]
        # A webhook for all but a few namespaces exempts itself and the system, so it does see an ordinary application.
        is_for_a_few = not self._selects(_ANY_OTHER)
        spared = (each for unit, each in doubtful if is_for_a_few or unit is self.owner or unit.made_up_namespace)
        exempted = sorted({*filter(self._selects, map(_namespace, spared))})
        escaped = [each for _, each in doubtful if not self._selects(_namespace(each))]
        return exempted, escaped + [each for _, each in workloads if _namespace(each) in exempted]

    def _rests_on_guess(self, unit: Rendered, namespace: str) -> bool:
        """Whether the real namespaces may give another answer for a workload of a unit."""
        named = {value for each in self.written.match_expressions for value in each.values}
        named.update(self.written.match_labels.values())
        own = {each.name for each in self.owner.resources if each.kind == "Namespace"}
        if len({*map(self._selects, (_ANY_OTHER, *named, *self.labels))}) == 1:
            return False
        if namespace == _guess_for(self.owner) and namespace in named | own:  # such as {{ .Release.Namespace }}
            return unit is not self.owner
        return namespace == _guess_for(unit)

    def _selects(self, namespace: str) -> bool:
        return matches(self.written, namespace_labels(namespace, self.labels.get(namespace, {})))


def _guess_for(unit: Rendered) -> str:
    """The namespace of a unit that names none; empty for the others. Plain files do go to `default`."""
    if unit.guessed_namespace and unit.guessed_namespace.name:
        return unit.guessed_namespace.name
    is_open = unit.guessed_namespace or (unit.listed_as and not unit.listed_as.namespace)
    return "default" if is_open and unit.unit.kind == CHART else ""


def _namespace(workload: Resource) -> str:
    return workload.namespace or "default"


def _guarded(webhook: Resource, units: Sequence[Rendered]) -> Iterator[tuple[Rendered, Resource]]:
    """The workloads that a webhook can block if it selects their namespace."""
    if webhook.text("failurePolicy") != "Ignore" and any(map(_is_for_workloads, webhook.items("rules"))):
        pods = label_selector(webhook.part("objectSelector"))
        yield from ((unit, e) for unit in units for e in workloads_of_unit(unit) if Group([e]).has_pods_for(pods))


def _is_for_workloads(rule: Resource) -> bool:
    has_group = any(each.text() in _GROUPS for each in rule.items("apiGroups"))
    return has_group and any(each.text().partition("/")[0] in _RESOURCES for each in rule.items("resources"))


def _exempting(configuration: Resource, number: int, namespaces: list[str]) -> Resource:
    value = configuration.value()
    selector = value["webhooks"][number]["namespaceSelector"]
    if isinstance(written := selector.get("matchExpressions") or [], list):  # the reader refuses anything else
        selector["matchExpressions"] = [*written, {"key": NAME_LABEL, "operator": "NotIn", "values": namespaces}]
    return with_value(configuration, value)
