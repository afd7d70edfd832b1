"""Postpones the steps that nobody could notice yet: a partial-order reduction that only searches use.

A step of the garbage collector or of a workload commutes with every step that does not touch its objects. So each
execution can be reordered until such a step comes just before a call or a step of the user that touches them, or when
the operator has nothing to do. It then has the same calls, the same replies and the same end.
"""

from collections.abc import Callable, Collection, Iterator
from contextlib import suppress
from fnmatch import fnmatchcase
from typing import NamedTuple

from attrs import field

from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.models.kubernetes.decisions.deletion import FOREGROUND_FINALIZER, ORPHAN_FINALIZER
from clusterproof.models.operators.api_server import Key, Kind, Objects, Request, Stored
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.steps import environment
from clusterproof.models.operators.steps.configuration import runs_containers, used_by
from clusterproof.models.operators.steps.move import Move
from clusterproof.models.operators.steps.reconciling import begin, next_call
from clusterproof.models.operators.steps.requests import changes, name_in, read, request_title
from clusterproof.models.operators.world import CannotFollowError, Sleep, World, is_being_deleted

_FINALIZERS_OF_OWNERS = (f'"{FOREGROUND_FINALIZER}"', f'"{ORPHAN_FINALIZER}"')
_SERVICES = "services"  # all of them draw on one pool of addresses and ports


class _Effect(NamedTuple):
    """What a step of the cluster reads or changes."""

    keys: frozenset[Key]
    """The objects of the step itself."""
    versions: frozenset[Stored]
    """These and the objects of the steps that it makes possible, before and after each change."""
    is_silent: bool
    """Whether none of the operator's code is called for any of them."""


@define(eq=False)
class Postponing:
    """Decides which moves a search needs."""

    model: Model
    _effects: dict[Objects, dict[str, _Effect]] = field(factory=dict)
    _cascades: dict[Objects, _Effect | None] = field(factory=dict)
    _silent: dict[Stored, bool] = field(factory=dict)

    def is_needless_timer(self, w: World, move: Move) -> bool:
        """Whether a move fires a timer that does nothing, while the operator is busy.

        Such a timer has to be searched only when the operator is idle.
        """
        if not (move.task and move.task.reason == "timer" and move.ended) or environment.is_idle(self.model, w):
            return False
        was = next(each for each in w.delayed if each.task == move.task)
        return not (was.once or was.error or move.ended.error) and move.ended.memory == w.memory

    def is_needed(self, w: World, label: str) -> bool:
        """Whether a search must now take the step of the garbage collector or of a workload that has this label."""
        m = self.model
        if m.has_invariants:  # these see every state
            return True
        if m.cleanups(w.objects) and any(map(is_being_deleted, w.objects)):
            cascade = None if _may_write_next(m, w) else self._cascade(World(w.objects, w.outside))
            if cascade is None or self._is_noticed(w, cascade):
                return True  # a namespace or an owner may wait for several steps together
        if w.objects not in self._effects:
            self._effects[w.objects] = self._effects_in(World(w.objects, w.outside))
        effects = self._effects[w.objects]
        if label not in effects:
            return True
        waits = not (w.runs or w.queue) or any(isinstance(next_call(m, run).request, Sleep) for run in w.runs)
        return any(
            (waits and number == 0) or self._is_noticed(w, each)
            for number, each in enumerate(effects.values())
            if each.keys & effects[label].keys  # one may disable the other
        )

    def _is_noticed(self, w: World, effect: _Effect) -> bool:
        """Whether the order of an effect and of what the operator or the user does next may matter.

        Postponing is sound only if the effect commutes with each of those next steps. It can reach them in five ways,
        which are the conditions below, in this order:

        1. It calls the operator's code, or changes a global object on which any request may depend.
        2. A task or kopf's state belongs to one of its objects, and so reads that object without a request.
        3. The next request of a running task reads or writes one of its objects.
        4. The user's next step changes one of its objects or a global one, or advances the clock.
        5. That step and the effect both concern Services, which share the pool of addresses and ports.

        Later requests and steps need no condition, because the search asks again in each world before them.
        """
        m, keys, step = self.model, {each.key for each in effect.versions}, self.model.script[w.done :][:1]
        tasks = [*w.queue, *(each.task for each in w.delayed), *(each.start.task for each in w.runs)]
        requests = (next_call(m, run).request for run in w.runs)
        return (
            not effect.is_silent
            or not keys.isdisjoint([*(each.key for each in tasks), *dict(w.kopf_state)])
            or any(_touches(m, each, effect.versions) for each in requests if isinstance(each, Request))
            or any(_is_global(each.kind) or any(map(each.targets, keys)) for each in step)
            or any(each.key[0] == key[0] == _SERVICES for each in step for key in keys)
        )

    def _effects_in(self, w: World) -> dict[str, _Effect]:
        """The steps of the cluster by label, those of the garbage collector first; none if one cannot be followed."""
        effects: dict[str, _Effect] = {}
        try:
            moves = _cluster_moves(self.model, w)
            for move in moves:
                keys = frozenset(each.key for each in _involved(self.model, w, move))
                versions = frozenset(self._with_sequel(w, move, {each.label for each in moves}))
                effects[move.label] = _Effect(keys, versions, all(self._is_silent(w, each) for each in versions))
        except SpecError, CannotFollowError:
            return {}
        return effects if len(effects) == len(moves) else {}

    def _cascade(self, w: World) -> _Effect | None:
        """All that the cluster does until it is idle; None if an owner waits, since the order then matters."""
        if w.objects not in self._cascades:
            self._cascades[w.objects], after, versions = None, w, set[Stored]()
            if any(name in each.text for each in w.objects for name in _FINALIZERS_OF_OWNERS):
                return None
            with suppress(SpecError, CannotFollowError):
                while move := _first_cluster_move(self.model, after):
                    versions.update(_involved(self.model, after, move))
                    after = World(move.world.objects, w.outside)
                is_silent = all(self._is_silent(w, each) for each in versions)
                self._cascades[w.objects] = _Effect(frozenset(), frozenset(versions), is_silent)
        return self._cascades[w.objects]

    def _with_sequel(self, w: World, move: Move | None, possible: set[str]) -> Iterator[Stored]:
        """The objects of a move, and those of the moves that it makes possible."""
        while move:
            yield from _involved(self.model, w, move)
            w = World(move.world.objects, w.outside)
            move = next(iter(_cluster_moves(self.model, w, lambda label: label not in possible)), None)

    def _is_silent(self, w: World, stored: Stored) -> bool:
        """Whether kopf ignores an object in every event and after a restart, and no other request depends on it."""
        m = self.model
        if stored not in self._silent:
            is_watched = m.operator.watches(stored.resource)
            self._silent[stored] = not _is_global(m.kind_of(stored.key)) and (
                not is_watched or (m.is_kopf and _kopf_ignores(m, w, stored))
            )
        return self._silent[stored]


def _involved(m: Model, w: World, move: Move) -> Iterator[Stored]:
    """What a move changes, before and after. A workload also reads its spec and its pods, and a pod what it uses."""
    for _, old, new in changes(w.objects, move.world.objects):
        yield from filter(None, (old, new))
        if new and runs_containers(m, new) and move.actor == "workloads":
            yield from (each for each in w.objects if each.key in used_by(new))
    for uid in (m.uid_in(each.text) for each in w.objects if m.title(each.key) == move.label):
        yield from (each for each in w.objects if uid in each.text)


def _kopf_ignores(m: Model, w: World, stored: Stored) -> bool:
    (added,) = m.operator.after_event((), None, stored, ())
    moves = (begin(m, w, added._replace(reason=each)) for each in ("listed", "MODIFIED", "DELETED"))
    return all(each.world == w and each.ended and each.ended.is_bookkeeping for each in moves)


def _cluster_moves(m: Model, w: World, is_wanted: Callable[[str], bool] = bool) -> list[Move]:
    return environment.garbage_is_collected(m, w, is_wanted) + environment.workloads_become_ready(m, w, is_wanted)


def _may_write_next(m: Model, w: World) -> bool:
    """A write may hold up a deletion without naming its object, as a new pod does with its claim."""
    requests = (next_call(m, run).request for run in w.runs)
    return w.done < len(m.script) or any(isinstance(each, Request) and each.method != "GET" for each in requests)


def _first_cluster_move(m: Model, w: World) -> Move | None:
    labels = [request_title(m, each) for each in m.cleanups(w.objects)[:1]]
    return next(iter(_cluster_moves(m, w, labels.__contains__ if labels else bool)), None)


def _is_global(kind: Kind | None) -> bool:
    """Whether a change may affect other objects, as that of a namespace or a StorageClass does. None is the clock."""
    return kind is None or not (kind.namespaced or kind.is_custom)


def _touches(m: Model, request: Request, objects: Collection[Stored]) -> bool:
    """Whether a request reads or writes one of some objects."""
    target = None if "://" in request.path else m.target(request)
    if target is None or target.kind is None:
        return False
    versions = [each for each in objects if each.resource == target.kind.resource]
    if request.method != "GET" and (_is_global(target.kind) or any(each.resource == _SERVICES for each in versions)):
        return True
    if target.verb == "list":
        return any(read(m, (each,), request).body().get("items") != [] for each in versions)
    name = target.name or (name_in(request.body) if target.verb == "create" else "*")
    return any(fnmatchcase(each.name, name) for each in versions)
