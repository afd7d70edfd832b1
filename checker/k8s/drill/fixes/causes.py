"""The cause of an outage: the fields that its fix changes, as the user has written them."""

from collections.abc import Iterator, Mapping
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.nodes.workers import workers_of
from clusterproof.checker.k8s.drill.model.causes import Harm
from clusterproof.checker.k8s.drill.model.proposals import ProposedFix
from clusterproof.checker.k8s.drill.plan.coverage import Coverage
from clusterproof.checker.repository.fixes.documents import key_of
from clusterproof.checker.request.hidden_fields import hiding_parameter, overriding
from clusterproof.checker.request.request import Request
from clusterproof.checker.results.codes import CODES
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import required_node_affinity_matches
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, Yaml, head_of_workload
from clusterproof.models.kubernetes.manifests.patches import MERGE_KEYS
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_line
from clusterproof.models.kubernetes.setup.workloads import template_of
from clusterproof.wording import counted

_WRAPPERS = ("metadata", "labels", "annotations", "spec", "template", "containers", "initContainers", "webhooks")
"""The fields that only lead to those which matter."""


def cause_of(fix: Fix, name: str, written: Application, fixed: Application) -> str:
    """The words for what a fix replaces. name: its workload. written: the application without any fix."""
    found = [f"no {each['kind']}" for each in fix.resources]
    for patch in (*fix.patches, *fix.unwritable):
        is_own = key_of(patch) == key_of(head_of_workload(written.workload(name)))
        where = f"{patch['kind']}/{patch['metadata']['name']}"
        if "$patch" in patch:
            found.append(where)
        elif (old := written.documents.value(patch)) and (fields := ", ".join(dict.fromkeys(_fields(old, patch)))):
            found.append(fields if is_own else f"{fields} in {where}")
    workers = [node for node in written.nodes if node.name in workers_of(written.nodes)]
    before, after = (
        sum(required_node_affinity_matches(template_of(each.workload(name)).spec, node) for node in workers)
        for each in (written, fixed)
    )
    return "; ".join(found) + f", which fits {before} of {counted(len(workers), 'worker')}" * (0 < before < after)


def blaming_settings(fix: ProposedFix, request: Request) -> ProposedFix:
    """Blame a setting instead of the written field that it overrides."""
    key = next(filter(None, (hiding_parameter(request, patch) for patch in fix.patches)), "")
    if not key:
        return fix
    cause = f"the setting {key}={request.settings[key]}"
    what_to_do = f"{fix.what_to_do} {overriding(request, fix.patches)}"
    return attrs.evolve(fix, cause=cause, what_to_do=what_to_do, is_overridden=True)


def with_true_count(harm: Harm, request: Request, coverage: Coverage) -> Harm:
    """Do not blame the written replicas if a setting overrides them, or if an unread field may."""
    cause = harm.cause
    if "setting" not in CODES[cause.code].cases:
        return harm
    metadata = {"name": cause.about.name, "namespace": cause.about.namespace}
    patch = {"kind": cause.about.kind, "metadata": metadata, "spec": {"replicas": 1}}
    if key := hiding_parameter(request, patch):
        return attrs.evolve(harm, cause=attrs.evolve(cause, field="", case="setting", value=key))
    if cause.workload in coverage.open_counts:
        return attrs.evolve(harm, cause=attrs.evolve(cause, case="open"))
    return harm


def _fields(old: Yaml, patch: Yaml, path: str = "") -> Iterator[str]:
    """Each field that a patch changes, with its old value, or the first part of its path that is missing."""
    for name, new in patch.items():
        value, here = old.get(name), path + name
        if value == new or name in ("apiVersion", "namespace"):
            continue
        below = "" if name in _WRAPPERS else f"{here}."
        if name in MERGE_KEYS and isinstance(value, list):
            for item in new:
                keys = {key: item[key] for key in MERGE_KEYS[name]}
                same = next((each for each in value if keys.items() <= each.items()), None)
                yield from _fields(same, item, below) if same else [f"no {here} with {_text(keys)}"]
        elif (written := _replaced(value, new)) is not None and name not in _WRAPPERS:
            yield _text({here: written})
        elif isinstance(new, Mapping) and (value or name in _WRAPPERS):
            yield from _fields(value or {}, new, below)
        else:
            yield f"{here} is not set"


def _replaced(old: Any, new: Any) -> Any:
    """The part of a value that a patch replaces or removes; None if it only adds."""
    if isinstance(old, Mapping) and isinstance(new, Mapping):
        parts = {name: _replaced(old.get(name), each) for name, each in new.items()}
        return {name: each for name, each in parts.items() if each is not None} or None
    return None if old == new else old


def _text(fields: dict[str, Any]) -> str:
    return yaml_line(fields)[1:-1]
