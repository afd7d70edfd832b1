"""Rules on the data that a change deletes or leaves behind."""

import re
from collections.abc import Iterator
from functools import partial

from clusterproof.checker.drill.model.notes import Basis, Note
from clusterproof.checker.drill.plan.comparison import Change
from clusterproof.checker.drill.plan.selecting import selects
from clusterproof.checker.drill.rules.rule import Facts, error
from clusterproof.models.kubernetes.api import StatefulSet
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.setup.workloads import Workload, template_of, workloads_of

CLAIM = "PersistentVolumeClaim"


@error(
    "Data is deleted or left behind",
    {
        "deleted": "{1:kind} is deleted with its data, while {0} stays.",
        "replaced": "{1:kind} is deleted with its data and created again, while {0} stays.",
        "left": "The data in {1:kind} is left behind: {0} starts with the empty claim {new}.",
        "templates": "The data in the claims of {1:kind} is left behind: {0} starts with empty ones.",
        "volume": "Does {0} still get the data of {1:kind}? The claim is deleted.",
        "alike": "Does {0} replace {1:kind}, and need its data? It starts with other volumes.",
        "namespace": "{1:kind} is deleted with everything in it, although {0:kind} {0:is|are} still in the files.",
    },
    {
        "deleted": "Keep the claim under its name, or copy the data first.",
        "replaced": "Keep the claim as it is, or copy the data first.",
        "left": "Keep the old name, or copy the data first.",
        "templates": "Keep the old name, or copy the data first.",
        "namespace": "Keep the Namespace.",
    },
)
def lost_data(facts: Facts) -> Iterator[Note]:
    """Only if the application stays. An object that is deleted with its whole application is merely listed."""
    change = facts.change
    if change is None:
        return
    for old, new, is_same in _successors(change):
        notes = [*_lost_claims(change, old, new)]
        if notes and not is_same:
            notes = [Note(objects=(Ref.to(new), Ref.to(old)), source=new.source, case="alike", origin=Basis.ASSUMED)]
        yield from notes
    for gone in (ref for ref in change.deleted if ref.kind == "Namespace" and ref.name != "default"):
        for ref, each in change.new.objects.items():
            if ref.namespace == gone.name:
                yield Note(objects=(ref, gone), source=each.written.source, case="namespace")


def _successors(change: Change) -> Iterator[tuple[Workload, Workload, bool]]:
    """Each changed workload before and after, and whether it certainly is the same one.

    It is if it only moves to another namespace, or if one Service selects both. The same images only suggest it,
    and so does a move from or to `default`, which stands for any namespace that is not written down.
    """
    after = {Ref.to(each): each for each in workloads_of(change.new.manifests)}
    added = [after[ref] for ref in change.added if ref in after]
    for old in workloads_of(change.before):
        ref = Ref.to(old)
        if ref in after:
            yield old, after[ref], True
        elif ref in change.deleted or ref in change.unpruned:
            names = {Ref.to(each) for each in change.before.services if selects(each, old)}
            services = [each for each in change.after.services if Ref.to(each) in names or selects(each, old)]
            alike = [new for new in added if _images(new) == _images(old)]
            same = [new for new in added if any(selects(each, new) for each in services)]
            moved = (new for new in alike if "default" not in (ref.namespace, Ref.to(new).namespace))
            same += (new for new in moved if new.metadata.name == ref.name)
            yield from [(old, new, bool(same)) for new in same or alike][:1]


def _images(workload: Workload) -> set[str]:
    """Without their tags."""
    return {re.sub(r"(:[^/]*|@.*)$", "", each.image) for each in template_of(workload).spec.containers}


def _lost_claims(change: Change, old: Workload, new: Workload) -> Iterator[Note]:
    user = Ref.to(new)
    before, after = ([Ref(CLAIM, n, Ref.to(w).namespace) for n in template_of(w).spec.claims] for w in (old, new))
    others = [ref for ref in after if ref not in before]
    empty = [ref for ref in others if ref in change.added and not _gets_data(change.new.objects[ref].written)]
    note = partial(Note, source=new.source)
    for claim in (ref for ref in before if ref in change.old.objects):
        if claim in change.deleted or claim in change.replaced:
            if others != empty or _gets_data(change.old.objects[claim].written):  # it may have been copied, or is kept
                yield note(objects=(user, claim), case="volume", origin=Basis.ASSUMED)
            else:
                yield note(objects=(user, claim), case="deleted" if claim in change.deleted else "replaced")
        elif claim not in after and empty:
            yield note(objects=(user, claim), case="left", data={"new": empty[0]})
    has_templates = all(isinstance(each, StatefulSet) and each.volume_claim_templates for each in (old, new))
    if has_templates and Ref.to(old) != user:
        if change.new.objects[user].written.made_by:  # its operator may restore a backup
            yield note(objects=(user, Ref.to(old)), case="alike", origin=Basis.ASSUMED)
        else:
            yield note(objects=(user, Ref.to(old)), case="templates")


def _gets_data(claim: WrittenObject) -> bool:
    """Whether a claim gets an existing volume, or a copy of one."""
    return any(claim.value(f"spec.{each}") for each in ("volumeName", "selector", "dataSource", "dataSourceRef"))
