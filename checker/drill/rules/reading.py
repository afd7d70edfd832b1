"""Rules on the text of the input: what Kubernetes drops, and what was written for the drill but has no effect."""

import re
from collections.abc import Iterator
from difflib import get_close_matches
from typing import Any

from attrs import evolve

from clusterproof.checker.drill.model.notes import Basis, Note, note_on
from clusterproof.checker.drill.plan.annotations import ALSO_OF_PODS, KINDS, OF_PODS, own_annotations
from clusterproof.checker.drill.rules.rule import Facts, mistake, warning
from clusterproof.checker.reports.acceptance import unknown_objects
from clusterproof.models.kubernetes.api.operators import LEADER
from clusterproof.models.kubernetes.api.refs import PART, Ref
from clusterproof.models.kubernetes.api.remarks import Flaw
from clusterproof.models.kubernetes.manifests.errors import one_line

_QUOTED = "{text}"
"""The reader of manifests words its own warnings, because `check` prints them too."""
_PLACES = re.compile(r"(?<!\S)(\S+:\d+: |(?![A-Z])\S*/)")
"""The places in a warning, and the folders of its paths, which differ between versions. `Kind/name` is no path."""


def _quoting(warning: str) -> Note:
    """A note on a part of the input that is no object, which only the words of the warning identify."""
    return Note(objects=(Ref(PART, _PLACES.sub("", warning)),), data={"text": warning})


def _remarks(facts: Facts, flaw: Flaw, origin: Basis = Basis.READ) -> Iterator[Note]:
    for each in facts.manifests.remarks:
        if each.flaw is flaw:
            kind, namespace, name = each.about
            about = Ref(kind, name, namespace or "default"), Ref(PART, each.part)
            yield Note(objects=about, source=each.source, data={"text": each.text}, origin=origin)


@mistake(
    "A route leads to a missing Service or port",
    {
        "": _QUOTED,
        "unread": "{0:kind} sends requests to Service/{1}. Is that among what was not read?",
        "operator": "{0:kind} leads to a port that Service/{1} is not known to have. Does its operator add it?",
    },
)
def missing_backend(facts: Facts) -> Iterator[Note]:
    """Ingresses and routes whose requests reach no pod."""
    made = {Ref.to(each) for each in facts.manifests.written if each.made_by}
    for note in _remarks(facts, Flaw.MISSING_PORT):
        if Ref("Service", note.objects[1].name, note.objects[0].namespace) in made:  # only its main port is known
            yield evolve(note, case="operator", origin=Basis.ASSUMED)
        else:
            yield note
    for note in _remarks(facts, Flaw.MISSING_SERVICE, facts.absence):
        route, name = note.objects[0], note.objects[1].name
        spaces = {each.metadata.namespace for each in facts.manifests.services if each.metadata.name == name}
        is_open = spaces and "default" in (route.namespace, *spaces)  # which stands for any that is not written down
        case = "unread" if note.origin is Basis.ASSUMED and not spaces else ""
        if all((each.kind, each.name) != ("Service", name) for each in facts.coverage.omitted):  # else that is reported
            yield evolve(note, origin=Basis.ASSUMED) if is_open else evolve(note, case=case)


@mistake("Kubernetes drops a field", _QUOTED)
def unknown_field(facts: Facts) -> Iterator[Note]:
    """Those that would change the answers come first."""
    yield from _remarks(facts, Flaw.MISSPELT_FIELD)
    yield from _remarks(facts, Flaw.UNKNOWN_FIELD)


@mistake("A field is given twice", _QUOTED)
def repeated_field(facts: Facts) -> Iterator[Note]:
    """Only the last value counts."""
    return _remarks(facts, Flaw.REPEATED_FIELD)


@warning("A value is probably a mistake", _QUOTED)
def doubtful_value(facts: Facts) -> Iterator[Note]:
    """Such as a preStop pause that outlasts the grace period."""
    return _remarks(facts, Flaw.DOUBTFUL_VALUE)


@warning("Something in the files is skipped, repeated or missing", _QUOTED)
def input_(facts: Facts) -> Iterator[Note]:
    """The warnings of readers and renderers that are not about one field."""
    recorded = {one_line(str(each)) for each in facts.manifests.remarks}
    for note in _remarks(facts, Flaw.REPEATED_OBJECT):  # one line on the screen has to name both places
        yield Note(objects=note.objects[:1], data={"text": f"{note.source}: {note.data['text']}"})
    yield from (_quoting(text) for text in facts.manifests.warnings if text not in recorded)


@mistake(
    "An annotation of clusterproof has no effect",
    {
        "name": "There is no annotation {1}.",
        "kind": "{1} has no effect on a {kind}.",
        "pods": "{1} has no effect on pods.",
    },
    {
        "name": "[[Did you mean {meant}?]]",
        "kind": "It belongs on a {wanted}.",
        "pods": "Move it to the metadata of the {kind}.",
    },
)
def idle_annotation(facts: Facts) -> Iterator[Note]:
    """An operator's object hands its annotations on to the workloads that it makes."""
    makers = {(each.kind, each.metadata.namespace, each.metadata.name) for each in facts.manifests.made.values()}
    for written, path, key, _ in own_annotations(facts.manifests):
        data: dict[str, Any] = {"kind": written.kind}
        if key not in KINDS:
            case, data = "name", {"meant": tuple(get_close_matches(key[:100], KINDS, 1))}
        elif KINDS[key] and written.kind not in KINDS[key] and (written.key[1:] not in makers or key == LEADER):
            case, data["wanted"] = "kind", KINDS[key][0] if len(KINDS[key]) == 1 else "workload"
        elif path == OF_PODS and key not in ALSO_OF_PODS:
            case = "pods"
        else:
            continue
        yield note_on(Ref.to(written), Ref(PART, key), source=written.place(f"{path}.{key}"), case=case, **data)


@warning("A declared dependency has no effect", _QUOTED)
def idle_declaration(facts: Facts) -> Iterator[Note]:
    """It names a Service or a probe that does not exist."""
    return map(_quoting, facts.dependencies.warnings)


@warning("An accepted finding names no object", "Accepted findings name {0}, and there is no such Service or workload.")
def idle_acceptance(facts: Facts) -> Iterator[Note]:
    """The object may have been renamed."""
    known = (*facts.rows, *(str(Ref.to(each)) for each in facts.manifests.written))
    return (note_on(Ref(PART, name)) for name in unknown_objects(facts.accepted, known))
