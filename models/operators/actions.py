"""Wraps the steps of the operator model as actions of the specification language."""

from collections.abc import Callable, Generator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial
from typing import Literal, NewType

from attrs import evolve, field

from clusterproof import Action, Component, choose, narrate, require, state, strong, weak
from clusterproof.data_classes import define
from clusterproof.errors import LANGUAGE_ERRORS, ImpureError, SpecError, UnsupportedStep
from clusterproof.models.operators.api_server import NotModelledError
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.narration import arrows_of, is_routine, line_of
from clusterproof.models.operators.steps import environment, faults, reconciling
from clusterproof.models.operators.steps.losses import collecting_moves
from clusterproof.models.operators.steps.move import Lost, Move, Refusal
from clusterproof.models.operators.steps.postponing import Postponing
from clusterproof.models.operators.steps.workloads import unready
from clusterproof.models.operators.world import CannotFollowError, World, is_being_deleted
from clusterproof.narrated_steps import is_narration_collected
from clusterproof.runtime.recorder import current_recorder

Resource = NewType("Resource", str)
Turn = Literal["first", "other"]
"""Selects the first waiting task or run, or any other one.

Fairness applies to parameters and not to choices, so the first one gets a parameter value of its own.
"""


class Packed:
    """A world as an opaque value: the engines compare it, but do not read its fields."""

    __slots__ = ("_hash", "world")

    def __init__(self, world: World) -> None:
        self.world, self._hash = world, hash(world)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Packed) and self.world == other.world

    def __hash__(self) -> int:
        return self._hash

    def __repr__(self) -> str:
        return f"{len(self.world.objects)} objects"

    def __reduce__(self) -> tuple[type[Packed], tuple[World]]:
        return Packed, (self.world,)


@state
class OperatorState:
    """The state of the system. The world is one field, because caches, events and replies share ids with objects."""

    packed: Packed
    signs: str
    """Flags derived from the world, as words.

    Actions and properties test these first. An engine can then cache "not enabled" for many worlds at once.
    """
    is_reduced: bool = False
    """Whether steps are postponed. A search sets it at the start, and no step changes it."""
    is_calm: bool = False
    """Whether the user waits for rest before each step, and tasks do not overlap. It is set in the same way."""


def state_of(m: Model, w: World) -> OperatorState:
    """A world as a state."""
    return OperatorState(packed=Packed(w), signs=_signs(m, w))


def _signs(m: Model, w: World) -> str:
    waiting, workers = len(w.queue) + len(w.delayed), m.workers - sum(each.old_cache is None for each in w.runs)
    signs = {
        "task": waiting and workers,
        "tasks": waiting > 1 and workers,
        "run": w.runs,
        "runs": len(w.runs) > 1,
        "stale": w.stale_replica is not None,
        "user": w.done < len(m.script),
        "garbage": m.cleanups(w.objects),
        "unready": unready(m, w.objects),
        "deadline": any(each.deadline for each in w.delayed),
        "rest": environment.is_at_rest(m, w),
        "deleting": any(map(is_being_deleted, w.objects)),
        "loss": w.losses,
    }
    due_resources = dict.fromkeys(each.key[0] for each in w.events if environment.is_due(m, w, each.key[0]))
    return " ".join(["", *(word for word, holds in signs.items() if holds), *due_resources, ""])


def has_sign(s: OperatorState, sign: str) -> bool:
    """Whether a flag is in the `signs` of a state."""
    return f" {sign} " in s.signs


@define(eq=False)
class Stepper:
    """Applies the moves of a model inside actions."""

    model: Model
    allowed_steps: Mapping[World, World] = field(factory=dict)
    """If not empty, the only successor of each world that the search may take."""
    restriction_reason: str = ""
    """The reason that is reported for any other step."""
    on_move: Callable[[World, Move], None] | None = None
    """An observer that gets each move with the world before it."""
    _postponing: Postponing = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._postponing = Postponing(self.model)

    def postponing(self, s: OperatorState) -> Postponing | None:
        """What decides the steps that a search needs; None if all steps are possible."""
        return self._postponing if s.is_reduced and not self.allowed_steps else None

    def take(self, s: OperatorState, sign: str, possible: Callable[..., Sequence[Move]], *arguments: object) -> None:
        """Choose one of the possible moves and apply it. sign: the flag that enables them; empty for none."""
        require(not sign or has_sign(s, sign))
        m, before = self.model, s.packed.world
        w = before._replace(losses=()) if before.losses else before
        try:
            with as_errors():
                moves = possible(m, w, *arguments)
            move = choose(map(_Option, moves)).move if not moves or moves[0].label else moves[0]
            with as_errors():
                after = reconciling.canonical(m, move.world)
            if self.allowed_steps and self.allowed_steps.get(w) != after._replace(losses=()):
                raise CannotFollowError(self.restriction_reason)  # noqa: TRY301
        except CannotFollowError as error:
            recorder = current_recorder()
            assert recorder is not None
            raise recorder.out_of_ids(UnsupportedStep(error)) from None
        s.packed, s.signs = Packed(after), _signs(m, after)
        if self.on_move is not None:
            self.on_move(w, move)
        if is_narration_collected():
            arrows = [evolve(each, text=m.masked(each.text)) for each in arrows_of(m, w, move)]
            lane = "" if move.actor == "clock" else move.actor
            narrate(m.masked(line_of(m, w, move)), by=lane, arrows=arrows, routine=is_routine(m, w, move))


@contextmanager
def as_errors() -> Generator[None]:
    """Turn a SpecError that the model does not catch into NotModelledError, which gives the verdict ERROR."""
    token = LANGUAGE_ERRORS.set(None)
    try:
        yield
    except ImpureError:
        raise
    except SpecError as error:
        raise NotModelledError(str(error)) from None
    finally:
        LANGUAGE_ERRORS.reset(token)


class _Option:
    """An option for `choose` that prints as the label of its move."""

    def __init__(self, move: Move) -> None:
        self.move = move

    def __str__(self) -> str:
        return self.move.label


def _begin_moves(m: Model, w: World, turn: Turn, postponing: Postponing | None) -> list[Move]:
    tasks = reconciling.startable(m, w)
    moves = [reconciling.begin(m, w, task) for task in (tasks[:1] if turn == "first" else tasks[1:])]
    return [each for each in moves if not (postponing and postponing.is_needless_timer(w, each))]


def _cluster_moves(
    m: Model, w: World, possible: Callable[..., list[Move]], postponing: Postponing | None
) -> list[Move]:
    return possible(m, w, partial(postponing.is_needed, w)) if postponing else possible(m, w)


def _call_moves(m: Model, w: World, turn: Turn | None, lost: Lost = "") -> list[Move]:
    indexes = range(len(w.runs))
    indexes = indexes if turn is None else indexes[:1] if turn == "first" else indexes[1:]
    return [move for at in indexes for move in reconciling.call(m, w, at, lost)]


def operator_component(stepper: Stepper) -> tuple[Component, dict[str, Action[...]]]:
    """The operator, and its faults by name."""
    operator, take = Component("operator"), stepper.take

    @operator.action(fair=strong)
    def begin(s: OperatorState, turn: Turn) -> None:
        """A worker takes a task from the queue, or a timer fires."""
        require(not (s.is_calm and has_sign(s, "run")))
        take(s, "task" if turn == "first" else "tasks", _begin_moves, turn, stepper.postponing(s))

    @operator.action(fair=strong)
    def call(s: OperatorState, turn: Turn) -> None:
        """The operator makes its next call, and runs on until the one after it."""
        take(s, "run" if turn == "first" else "runs", _call_moves, turn)

    @operator.action
    def restart(s: OperatorState) -> None:
        """The operator starts again, and lists the objects from the API server that has fallen behind."""
        take(s, "stale", faults.restart_at_stale_replica)

    @operator.fault
    def crash(s: OperatorState) -> None:
        """The operator loses its memory, and starts again."""
        take(s, "", faults.crash)

    @operator.fault
    def lose_request(s: OperatorState) -> None:
        """A call times out, and has had no effect."""
        take(s, "run", _call_moves, None, "request")

    @operator.fault
    def lose_reply(s: OperatorState) -> None:
        """A call times out, although it has had its effect."""
        take(s, "run", _call_moves, None, "reply")

    @operator.fault
    def refuse_write(s: OperatorState, code: Refusal) -> None:
        """An admission policy refuses a write."""
        take(s, "run", _call_moves, None, code)

    @operator.fault
    def stale_restart(s: OperatorState) -> None:
        """One API server falls behind. The operator may restart later, and see this state again."""
        take(s, "", faults.replica_falls_behind)

    @operator.fault
    def two_leaders(s: OperatorState) -> None:
        """A second process becomes the leader, while the first one finishes its reconcile."""
        take(s, "run", faults.second_leader)

    known = (crash, lose_request, lose_reply, refuse_write, stale_restart, two_leaders)
    return operator, {each.name.replace("_", "-"): each for each in known}


def other_components(stepper: Stepper) -> list[Component]:
    """The user, who may stop at any point, and the cluster."""
    user, cluster, take = Component("user"), Component("cluster"), stepper.take

    @user.action
    def act(s: OperatorState) -> None:
        """The user takes the next step of the scenario."""
        require(not s.is_calm or has_sign(s, "rest"))
        take(s, "user", environment.user_acts)

    def update_cache(s: OperatorState, resource: Resource) -> None:
        """The operator's cache sees the next event of a kind."""
        take(s, resource, environment.update_cache, resource)

    if stepper.model.lag:
        cluster.action(fair=strong)(update_cache)  # strong, because it waits while the operator cannot notice it

    @cluster.action(fair=weak)
    def collect_garbage(s: OperatorState) -> None:
        """An object whose owner is gone is deleted, or a deletion is finished."""
        take(s, "garbage", _cluster_moves, collecting_moves, stepper.postponing(s))

    @cluster.action(fair=strong)
    def become_ready(s: OperatorState) -> None:
        """A workload becomes ready, a Job completes, or a claim is bound."""
        take(s, "unready", _cluster_moves, environment.workloads_become_ready, stepper.postponing(s))

    @cluster.action(fair=weak)
    def pass_time(s: OperatorState) -> None:
        """The clock moves to a deadline that the operator waits for."""
        take(s, "deadline", environment.time_passes)

    return [user, cluster]
