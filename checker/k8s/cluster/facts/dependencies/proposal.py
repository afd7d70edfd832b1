"""Writes guessed dependencies as a check file, in which the user confirms or rejects them."""

from collections.abc import Iterable, Iterator, Sequence

from clusterproof.checker.k8s.cluster.facts.dependencies.declarations import NOTHING, QUORUM
from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Origin
from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import Dependencies, find_dependencies
from clusterproof.checker.k8s.cluster.facts.dependencies.service_graph import (
    read_service_graph,
    traced_dependencies,
)
from clusterproof.checker.request.request import Request
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_line

HEADER = f"""\
# What your workloads need. Confirm a guess by leaving its line; strike it out by writing `{NOTHING}`.
# A Service is needed for: requests, readiness, liveness, start.
# Put this into your clusterproof.yaml. Or save it as needs.yaml, and run: clusterproof drill needs.yaml -f ..."""
_IMPLICIT = (Origin.DNS, Origin.WEBHOOK)
"""These dependencies follow from the others and from the cluster, so the user need not confirm them."""

_Entry = tuple[str, str, str, str]
"""A workload, a Service, the purposes, and a remark."""


def proposal(manifests: api.Manifests, request: Request, traces: str = "") -> list[str]:
    """The lines of the file. traces: a file with a service graph, whose calls replace the guesses."""
    found = find_dependencies(manifests, request)
    guesses = [each for each in found.edges if not each.is_certain and each.origin not in _IMPLICIT]
    notes = [f"Warning: {line}" for line in found.warnings]
    if traces:
        traced, unknown = traced_dependencies(read_service_graph(traces), manifests, found.services_of)
        guesses = [each for each in traced if (each.workload, each.service) not in found.declared]
        notes += [f"Not found in the manifests, or not only once: {', '.join(unknown)}"] if unknown else []
    # The entries of the existing check file are repeated, so that the output can replace that file.
    entries = [*((e.workload, e.service, e.purposes, "") for e in request.needs), *_guessed_entries(guesses)]
    remarks = (f"# {line}" for line in (*_certain_remarks(found, request), *notes))
    return [*HEADER.splitlines(), *_check_file(entries), *remarks]


def _guessed_entries(guesses: Sequence[Dependency]) -> Iterator[_Entry]:
    pairs: dict[tuple[str, str], list[Dependency]] = {}
    for each in guesses:
        pairs.setdefault((each.workload, each.service), []).append(each)
    for (workload, service), found in pairs.items():
        purposes = ", ".join(sorted({each.purpose.value for each in found}))
        yield workload, _relative_name(workload, service), purposes, found[0].why


def _relative_name(workload: str, service: str) -> str:
    """The name of a Service, with its namespace if that is not the one of the workload."""
    needed = Ref.named(service)
    is_beside = needed.namespace == Ref.named(workload).namespace
    return needed.name if is_beside and needed.name != QUORUM else f"{needed.namespace}/{needed.name}"


def _check_file(entries: Iterable[_Entry]) -> Iterator[str]:
    lines: dict[str, list[str]] = {}
    for workload, service, purposes, remark in entries:
        lines.setdefault(workload, []).append(f"    {_key(service)}: {purposes}{f'  # {remark}' if remark else ''}")
    yield "needs:" if lines else "needs: {}  # nothing is left to confirm"
    for workload, services in lines.items():
        yield f"  {_key(workload)}:"
        yield from services


def _key(name: str) -> str:
    """A name as YAML, in quotes if it would be read as something else, such as `no`."""
    return yaml_line({name: 0}).strip().removeprefix("{").rpartition(":")[0]


def _certain_remarks(found: Dependencies, request: Request) -> Iterator[str]:
    files = {each.file for each in request.needs}
    certain = [e for e in found.edges if e.is_certain and e.origin not in _IMPLICIT and e.source.file not in files]
    if certain:
        yield "The manifests already say:"
    for each in certain:
        service = _relative_name(each.workload, each.service)
        yield f"  {each.workload} needs {service} for {each.purpose.value} ({each.why})"
