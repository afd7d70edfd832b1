"""The stage before any event: gives a subject the mistakes of its manifests."""

import attrs

from clusterproof.checker.inputs.targets.subject import Subject
from clusterproof.checker.mistakes.of_manifests import mistakes_in
from clusterproof.models.kubernetes.manifests.errors import one_line


def with_mistakes(subject: Subject) -> Subject:
    """The subject of a request with events, with its mistakes if it asks about recovery."""
    if subject.omits_recovery:
        return subject
    assert subject.inputs is not None
    mistakes = mistakes_in(subject.inputs, subject.request)
    repeated = {one_line(f"{each.place}: {each.text}") for each in mistakes}  # the reader has warned of some, too
    warnings = tuple(each for each in subject.file_warnings if each not in repeated)
    return attrs.evolve(subject, mistakes=mistakes, file_warnings=warnings)
