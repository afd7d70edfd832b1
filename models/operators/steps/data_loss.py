"""Records when the operator destroys a claim or a Secret whose owner still exists."""

from __future__ import annotations

from clusterproof.models.operators.api_server import Stored
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.steps.environment import is_being_deleted
from clusterproof.models.operators.steps.requests import changes
from clusterproof.models.operators.world import Call, Loss, Run, World

DATA_RESOURCES = ("persistentvolumeclaims", "secrets")


def with_losses(m: Model, before: World, w: World, run: Run, asked: Call) -> World:
    """Record the data that a call destroyed, and the implicit owner of data that it created without an owner."""
    for key, old, new in changes(before.objects, w.objects):
        if key[0] not in DATA_RESOURCES:
            continue
        if old is None:
            if new is not None and "ownerReferences" not in new.text and run.owner:
                w = w._replace(implicit_owners=tuple(sorted({**dict(w.implicit_owners), key: run.owner}.items())))
            continue
        if is_being_deleted(old) or not _has_living_owner(m, before, old):
            continue
        if new is None or is_being_deleted(new):
            w = w._replace(loss=Loss(key, overwritten=False))
        # At a deadline, it is a rotation.
        elif asked.used_random and not w.clock_jumps and _is_regenerated(m, old, new, run):
            w = w._replace(loss=Loss(key, overwritten=True))
    present = {each.key for each in w.objects} if w.implicit_owners else ()
    return w._replace(implicit_owners=tuple(each for each in w.implicit_owners if each[0] in present))


def _has_living_owner(m: Model, w: World, stored: Stored) -> bool:
    """Whether the owner of an object exists. A StatefulSet's claim has no owner, so that of the StatefulSet counts."""
    owners = _owners(stored) or {uid for key, uid in w.implicit_owners if key == stored.key}
    living = [each for each in w.objects if not is_being_deleted(each)]
    if not owners and stored.resource != "secrets":
        stem = stored.name.rpartition("-")[0]
        sets = (each for each in living if each.resource == "statefulsets.apps" and stem.endswith(f"-{each.name}"))
        owners = next(map(_owners, sets), owners)
    return any(m.uid_in(each.text) in owners for each in living)


def _owners(stored: Stored) -> set[str]:
    return {each["uid"] for each in stored.body()["metadata"].get("ownerReferences", ())}


def _is_regenerated(m: Model, old: Stored, new: Stored, run: Run) -> bool:
    """Whether a key of a Secret has got another value, which depends on random numbers."""
    was, now = (each.body().get("data") or {} for each in (old, new))
    replaced = [key for key in was if was[key] and now.get(key, was[key]) != was[key]]
    return bool(replaced) and m.variations.draws_values(run.start, run.replies, replaced)
