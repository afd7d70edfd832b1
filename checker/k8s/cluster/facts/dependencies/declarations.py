"""Reads declared dependencies: an annotation of a workload, or `needs` in a check file."""

import re
from collections.abc import Iterator, Mapping

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Purpose
from clusterproof.checker.request.errors import Place, UsageError, unknown
from clusterproof.checker.request.object_names import objects_called, the_object
from clusterproof.checker.request.request import DeclaredNeed, Request
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.needs import ANNOTATION
from clusterproof.models.kubernetes.api.written import WrittenObject, at

NOTHING = "nothing"
"""The purpose that rejects a dependency."""
QUORUM = "quorum"
"""Written instead of a Service: a pod is ready only while a majority of its workload runs."""
LOCK = "lock"
"""Written instead of a Service: one pod of the workload at a time is ready."""

_PURPOSES = {each.value: each for each in Purpose}


@frozen(kw_only=True)
class Declaration:
    """The user's statement that a workload needs a Service."""

    workload: str
    service: str
    """As the user wrote it: `db`, `shop/db`, `db.shop` or `Service/shop/db`."""
    purposes: tuple[Purpose, ...]
    """Empty if the user rejects the dependency."""
    source: Source


def declarations(
    workloads: Mapping[str, WrittenObject], holders: Mapping[str, WrittenObject], request: Request, *, is_partial: bool
) -> Iterator[Declaration]:
    """The declarations in annotations, then those in the check file. Raises UsageError.

    holders: for the workloads whose pod template is in another object, that object.
    is_partial: whether some workloads were not read, so that the check file may name others.
    """
    for name, workload in (*workloads.items(), *holders.items()):
        yield from _from_annotations(name, workload)
    for each in request.needs:
        if each.workload in workloads or not is_partial or objects_called(each.workload, workloads):
            yield _from_check_file(each, workloads)


def _from_check_file(need: DeclaredNeed, workloads: Mapping[str, WrittenObject]) -> Declaration:
    source = Source(need.file, need.line)
    place = Place.of(source.file, source.line, shown_as=f"{source}: needs")
    name = need.workload if need.workload in workloads else the_object("workload", need.workload, workloads, place)
    return Declaration(workload=name, service=need.service, purposes=_purposes(need.purposes, place), source=source)


def _from_annotations(name: str, workload: WrittenObject) -> Iterator[Declaration]:
    """Each line is `SERVICE, ...: PURPOSE, ...`; without purposes it means requests."""
    for path in ("metadata.annotations", "spec.template.metadata.annotations"):
        text = at(workload.value(path), ANNOTATION)
        for line in text.splitlines() if isinstance(text, str) else ():
            source = workload.place(f"{path}.{ANNOTATION}")
            services, colon, written = line.partition("#")[0].partition(":")
            purposes = _purposes(
                written if colon else Purpose.REQUESTS.value,
                Place.of(source.file, source.line, shown_as=f"{source}: {ANNOTATION}"),
            )
            for service in _words(services):
                yield Declaration(workload=name, service=service, purposes=purposes, source=source)


def _purposes(text: str, place: str) -> tuple[Purpose, ...]:
    words = _words(text)
    for word in words:
        if word not in (*_PURPOSES, NOTHING):
            raise unknown("purpose", word, (*_PURPOSES, NOTHING), place)
    if not words or (NOTHING in words and len(words) > 1):
        raise UsageError.at(place, f"write what the Service is needed for ({', '.join(_PURPOSES)}), or only {NOTHING}")
    return tuple(_PURPOSES[word] for word in dict.fromkeys(words) if word != NOTHING)


def _words(text: str) -> list[str]:
    return re.findall(r"[^\s,\[\]]+", text)
