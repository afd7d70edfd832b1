"""Records when the operator deletes an object, or destroys the data of a Secret."""

from collections.abc import Callable

from clusterproof.models.operators.api_server import Stored
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.steps.environment import garbage_is_collected
from clusterproof.models.operators.steps.move import Move
from clusterproof.models.operators.steps.requests import changes
from clusterproof.models.operators.world import Call, Loss, Run, World, is_being_deleted, is_deletion

DATA_RESOURCES = ("persistentvolumeclaims", "secrets")


def with_losses(m: Model, before: World, w: World, run: Run, asked: Call) -> World:
    """Record what a call destroyed, and the implicit owner of data that it created without an owner."""
    losses: list[Loss] = []
    for key, old, new in changes(before.objects, w.objects):
        if old is None and new and key[0] in DATA_RESOURCES and "ownerReferences" not in new.text and run.owner:
            w = w._replace(implicit_owners=tuple(sorted({**dict(w.implicit_owners), key: run.owner}.items())))
        if old is None or is_being_deleted(old):
            continue
        is_data = key[0] in DATA_RESOURCES and _has_living_owner(m, before, old)
        if is_deletion(old, new):
            if not _is_garbage(m, before, old):
                losses.append(Loss(key, is_data, is_repeated=key in w.deleted))
        # At a deadline, it is a rotation.
        elif new and is_data and asked.used_random and not w.clock_jumps and _is_regenerated(m, old, new, run):
            losses.append(Loss(key, is_data, overwritten=True))
    present = {each.key for each in w.objects} if w.implicit_owners else ()
    return w._replace(
        losses=tuple(each for each in losses if each.is_data or w.has_waited),  # no property judges the others
        deleted=w.deleted.union(each.key for each in losses if w.has_waited and not each.overwritten),
        implicit_owners=tuple(each for each in w.implicit_owners if each[0] in present),
    )


def collecting_moves(m: Model, w: World, is_wanted: Callable[[str], bool] = bool) -> list[Move]:
    """The moves of the garbage collector, with the data that goes because the operator has deleted its owner."""
    names = {key[2] for key in w.deleted}

    def recorded(move: Move) -> Move:
        changed = changes(w.objects, move.world.objects) if names else ()
        gone = [old for _, old, new in changed if old and is_deletion(old, new) and names & _owners(old, "name")]
        losses = tuple(Loss(each.key) for each in gone if each.resource in DATA_RESOURCES)
        return move._replace(world=move.world._replace(losses=losses, deleted=w.deleted.union(e.key for e in gone)))

    return [*map(recorded, garbage_is_collected(m, w, is_wanted))]


def _is_garbage(m: Model, w: World, stored: Stored) -> bool:
    """Whether all owners of an object are gone. It may be the namesake of a needed one, made after a stale read."""
    return bool(owners := _owners(stored)) and owners.isdisjoint(m.uid_in(each.text) for each in w.objects)


def _has_living_owner(m: Model, w: World, stored: Stored) -> bool:
    """Whether the owner of an object exists. A StatefulSet's claim has no owner, so that of the StatefulSet counts."""
    owners = _owners(stored) or {uid for key, uid in w.implicit_owners if key == stored.key}
    living = [each for each in w.objects if not is_being_deleted(each)]
    if not owners and stored.resource != "secrets":
        stem = stored.name.rpartition("-")[0]
        sets = (each for each in living if each.resource == "statefulsets.apps" and stem.endswith(f"-{each.name}"))
        owners = next(map(_owners, sets), owners)
    return any(m.uid_in(each.text) in owners for each in living)


def _owners(stored: Stored, field: str = "uid") -> set[str]:
    return {each[field] for each in stored.body()["metadata"].get("ownerReferences", ())}


def _is_regenerated(m: Model, old: Stored, new: Stored, run: Run) -> bool:
    """Whether a key of a Secret has got another value, which depends on random numbers."""
    was, now = (each.body().get("data") or {} for each in (old, new))
    replaced = [key for key in was if was[key] and now.get(key, was[key]) != was[key]]
    return bool(replaced) and m.variations.draws_values(run.start, run.replies, replaced)
