"""Takes the edits out of changes to what an operator makes. Its custom object has other fields, and it undoes edits."""

from collections.abc import Mapping

import attrs

from clusterproof.models.kubernetes.api.operators import Maker
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import Identity
from clusterproof.models.kubernetes.explain.catalogue.fix import identity_of_patch
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.system import Diagnosis


def without_edits_of_made(found: Diagnosis, made: Mapping[Identity, Maker]) -> Diagnosis:
    """The diagnosis in which such changes keep only their words, and name the custom object."""
    return attrs.evolve(found, change=tuple(_in_words(each, made) for each in found.change)) if made else found


def _in_words(line: str, made: Mapping[Identity, Maker]) -> str:
    change = SuggestedChange.of(line)
    edited = [identity_of_patch(patch) for fix in change.fixes for patch in fix.patches]
    if change.object_name and not change.fixes and change.field and change.field in change.text:
        own = Ref.named(change.object_name)
        edited.append((own.kind, own.namespace, own.name))
    maker = next((made[each] for each in edited if each in made), None)
    if maker is None:
        return line
    text = f"{change.summary} The operator undoes direct edits, so look for such a setting in {Ref.to(maker)}."
    return SuggestedChange(text, object_name=change.object_name, place=change.place, adds_nodes=change.adds_nodes)
