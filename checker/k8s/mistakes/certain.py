"""The mistakes whose harm is certain. They fail a run whatever it asks."""

from collections.abc import Iterable

import attrs

from clusterproof.checker.k8s.mistakes.of_manifests import mistakes_in
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.mistake import Consequence, Mistake
from clusterproof.models.kubernetes.manifests.errors import one_line


def certain_among(mistakes: Iterable[Mistake], request: Request) -> tuple[Mistake, ...]:
    """The certain ones. For a request about a group, these are only those about its objects."""
    found, group = (each for each in mistakes if each.consequence is Consequence.FAILS), {*request.group}
    return tuple(each for each in found if not group or not group.isdisjoint((each.objects[0], *each.workloads)))


def with_certain_mistakes(subject: Subject) -> Subject:
    """A subject that does not ask about recovery, with these mistakes. Raises UsageError and ManifestError."""
    inputs, request = subject.made_from or (subject.inputs, subject.request)
    assert inputs is not None
    said = {one_line(str(each)) for version in inputs.applied for each in version.remarks if each.is_refused}
    mistakes = certain_among(mistakes_in(inputs, request), request)
    return attrs.evolve(subject, mistakes=mistakes, notices=subject.without_warnings(said))
