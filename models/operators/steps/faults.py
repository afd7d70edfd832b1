"""The faults of the operator's process. Lost requests and replies are in `reconciling.call`."""

from clusterproof.errors import SpecError
from clusterproof.models.operators.api_server import Objects
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.steps.move import Move
from clusterproof.models.operators.steps.requests import changes
from clusterproof.models.operators.world import SEEDS, CannotFollowError, Event, World


def start_process(m: Model, w: World, seen: Objects | None = None) -> World:
    """The world with a new process. seen: the result of its first list, if that is stale."""
    present = _watched(m, w.objects)
    seen = present if seen is None else seen
    queue, missed = m.operator.at_start(seen), changes(seen, present)
    for _, old, new in () if m.lag else missed:
        queue = m.operator.after_event(queue, old, new, present)
    return w._replace(
        cache=seen if m.lag else (),
        events=tuple(Event(key, new) for key, _, new in missed) if m.lag else (),
        queue=queue,
        delayed=m.operator.background(),
        runs=tuple(each for each in w.runs if each.old_cache is not None),
        memory=b"",
        kopf_state=(),
    )


def _restarted(m: Model, w: World, seen: Objects | None = None) -> World:
    for name in m.random_at_import:
        message = f"a restart would give {name} another random value, which is not modelled"
        raise CannotFollowError(f'{message}; if that does not matter, write ignore=["{name}"]')
    return start_process(m, w, seen)


def _watched(m: Model, objects: Objects) -> Objects:
    return tuple(each for each in objects if m.operator.watches(each.resource))


def crash(m: Model, w: World) -> list[Move]:
    """The operator loses its memory, its cache and its queue."""
    return [Move("", _restarted(m, w), "operator", "the operator crashes and starts again")]


def second_leader(m: Model, w: World) -> list[Move]:
    """A new process takes over, while the old one does not know it and finishes its reconciles."""
    if not w.runs or any(each.old_cache is not None for each in w.runs):
        return []
    deposed = tuple(each._replace(old_cache=w.cache, disturbed=True) for each in w.runs)
    after = _restarted(m, w._replace(runs=deposed, seed_offset=(w.seed_offset + SEEDS // 2) % SEEDS))
    return [Move("", after, "operator", "a new leader starts, while the old one is still at work")]


def replica_falls_behind(m: Model, w: World) -> list[Move]:
    """One of the cluster's API servers stops receiving updates from etcd."""
    if not (m.lag or m.is_kopf):
        raise SpecError("the fault stale-restart needs a cache.\n  write operator_system(..., cached=True)")
    if w.stale_replica is not None:
        return []
    after = w._replace(stale_replica=_watched(m, w.objects))
    return [Move("", after, "API server", "one API server falls behind, and keeps serving this state")]


def restart_at_stale_replica(m: Model, w: World) -> list[Move]:
    """The operator starts again and lists from that API server, which catches up afterwards."""
    if w.stale_replica is None or w.stale_replica == _watched(m, w.objects):
        return []
    after = _restarted(m, w._replace(stale_replica=None), w.stale_replica)
    return [Move("", after, "operator", "the operator starts again, and fills its cache from the stale API server")]
