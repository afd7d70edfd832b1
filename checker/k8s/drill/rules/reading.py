"""Rules on the text of the input: what was skipped, and what was written for the drill but has no effect."""

import re
from collections.abc import Iterator

from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.mistakes.notes import Note, note_on
from clusterproof.checker.k8s.mistakes.rule import warning
from clusterproof.checker.k8s.mistakes.rules.reading import (
    QUOTED,
    notes_of_remarks,
)
from clusterproof.checker.reports.conclusion.acceptance import unknown_objects
from clusterproof.models.kubernetes.api.refs import PART, Ref
from clusterproof.models.kubernetes.api.remarks import Flaw
from clusterproof.models.kubernetes.manifests.errors import one_line

_PLACES = re.compile(r"(?<!\S)(\S+:\d+: |(?![A-Z])\S*/)")
"""The places in a warning, and the folders of its paths, which differ between versions. `Kind/name` is no path."""


def _quoting(warning: str) -> Note:
    """A note on a part of the input that is no object, which only the words of the warning identify."""
    return Note(objects=(Ref(PART, _PLACES.sub("", warning)),), data={"text": warning})


@warning("Something in the files is skipped, repeated or missing", QUOTED)
def input_(facts: Facts) -> Iterator[Note]:
    """The warnings of readers and renderers that are not about one field."""
    recorded = {one_line(str(each)) for each in facts.manifests.remarks}
    for note in notes_of_remarks(facts, Flaw.REPEATED_OBJECT):  # one line on the screen has to name both places
        yield Note(objects=note.objects[:1], data={"text": f"{note.source}: {note.data['text']}"})
    yield from (_quoting(text) for text in map(str, facts.manifests.warnings) if text not in recorded)


@warning("A declared dependency has no effect", QUOTED)
def idle_declaration(facts: Facts) -> Iterator[Note]:
    """It names a Service or a probe that does not exist."""
    return map(_quoting, facts.dependencies.warnings)


@warning("An accepted finding names no object", "Accepted findings name {0}, and there is no such Service or workload.")
def idle_acceptance(facts: Facts) -> Iterator[Note]:
    """The object may have been renamed."""
    known = (*facts.rows, *(str(Ref.to(each)) for each in facts.manifests.written))
    return (note_on(Ref(PART, name)) for name in unknown_objects(facts.accepted, known))
