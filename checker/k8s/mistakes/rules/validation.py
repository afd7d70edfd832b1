"""Rules on what the API server refuses, although the object can be read and checked."""

from collections.abc import Iterator

from attrs import evolve

from clusterproof.checker.k8s.cluster.appliers import Delivery, deliveries
from clusterproof.checker.k8s.mistakes.notes import Note
from clusterproof.checker.k8s.mistakes.rule import ManifestFacts, error
from clusterproof.checker.k8s.mistakes.rules.reading import QUOTED, note_of_remark
from clusterproof.models.kubernetes.api.remarks import Flaw

_CORRECT = "Correct the name or the indentation of the field."


def _notes(facts: ManifestFacts, flaw: Flaw) -> Iterator[tuple[Note, Delivery | None]]:
    """Each note, with the way in which its object is deployed."""
    if remarks := [each for each in facts.manifests.remarks if each.flaw is flaw]:
        ways = {each.written.key[1:]: each for each in deliveries(facts.manifests.written, facts.coverage.folders)}
        for each in remarks:
            yield evolve(note_of_remark(each), only_warns=not each.is_refused), ways.get(each.about)


@error(
    "Kubernetes does not know a field",
    QUOTED,
    {"": _CORRECT, "dropped": f"{_CORRECT} The tool that deploys the object may drop the field without an error."},
)
def unknown_field(facts: ManifestFacts) -> Iterator[Note]:
    """The misspelt and misplaced ones come first."""
    for note, way in (*_notes(facts, Flaw.MISSPELT_FIELD), *_notes(facts, Flaw.UNKNOWN_FIELD)):
        yield evolve(note, case="dropped", only_warns=True) if way and way.may_drop_unknown_fields else note


@error("A field is invalid or missing", QUOTED, "Correct the field, so that the cluster accepts the object.")
def invalid_field(facts: ManifestFacts) -> Iterator[Note]:
    """No tool gets such an object past the API server, or past the controller of Argo Rollouts."""
    return (note for note, _ in _notes(facts, Flaw.INVALID_FIELD))


@error(
    "Kubernetes does not serve an API version",
    QUOTED,
    {
        "": "Migrate the object. Its fields may have changed, too.",
        "asked": "The chart asks the cluster for its API versions, so check whether a real release has this object.",
    },
)
def removed_api(facts: ManifestFacts) -> Iterator[Note]:
    """Without a cluster, Helm tells a chart that the removed versions exist."""
    for note, way in _notes(facts, Flaw.REMOVED_API):
        yield evolve(note, case="asked", only_warns=True) if way and way.may_choose_api_version else note
