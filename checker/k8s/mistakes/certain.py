"""Gives the mistakes whose harm is certain to a subject that does not ask about recovery."""

import attrs

from clusterproof.checker.k8s.mistakes.of_manifests import certain_mistakes_in
from clusterproof.checker.request.subject import Subject
from clusterproof.models.kubernetes.manifests.errors import one_line


def with_certain_mistakes(subject: Subject) -> Subject:
    """The subject of a cluster with these mistakes. Raises UsageError and ManifestError."""
    inputs, request = subject.made_from or (subject.inputs, subject.request)
    assert inputs is not None
    said = {one_line(str(each)) for each in inputs.applied[0].remarks if each.is_refused}
    warnings = tuple(each for each in subject.file_warnings if each not in said)
    return attrs.evolve(subject, mistakes=certain_mistakes_in(inputs, request), file_warnings=warnings)
