"""Properties: functions that yield claims about a system."""

import inspect
import typing
from collections.abc import Callable, Iterator, Sequence
from types import FunctionType
from typing import Any, Concatenate, Generic, Literal, TypeVar, overload

from attrs import evolve, field

from clusterproof.data_classes import define, frozen
from clusterproof.docstrings import show_docstrings
from clusterproof.errors import DroppedClaimError, SpecError
from clusterproof.runtime.ordered_sets import ordered
from clusterproof.runtime.recorder import current_recorder
from clusterproof.runtime.records import SIMPLE
from clusterproof.runtime.source_lines import at, current_line
from clusterproof.state_class import shown

Kind = Literal[
    "always", "step", "eventually_always", "always_eventually", "leads_to", "again_and_again", "promise", "reachable"
]

RESPONSES: frozenset[Kind] = frozenset({"leads_to", "again_and_again"})
"""The kinds of properties whose functions return `Whenever(given, then)`."""


@frozen
class Claim:
    """One clause of a property, as `claim` returns it."""

    holds: bool
    says: str
    """The clause as a sentence, for reports."""
    about: tuple[object, ...] = ()
    """The ids to blame if the clause is false."""

    def __bool__(self) -> bool:
        """Return True, like every object. So `and` and `all` would drop a false claim, which is recorded."""
        if not self.holds:
            message = f"the false claim {self.says!r} is used as a condition, where every claim counts as true.\n"
            instead = "  yield each claim, or combine bools: claim(a and b, ...)"
            DroppedClaimError(message + instead + at(current_line()))  # a SpecError records itself
        return True


Claims = Iterator[Claim]
"""The return type of a property function. Yield each claim by itself, and those of a helper with `yield from`."""


def numbered(goal: Claim, texts: dict[str, int]) -> Claim:
    """Give a goal a text of its own, because engines tell goals apart by it. texts: counts the earlier goals."""
    number = texts[goal.says] = texts.get(goal.says, 0) + 1
    return goal if number == 1 else evolve(goal, says=f"{goal.says} #{number}")


def claim(holds: bool, says: str, /, *about: object) -> Claim:
    """Return one clause of a property, for the property to yield.

        yield claim(s.jobs[j].owner in s.present, "the owner is present", j)

    Args:
        holds: whether the clause is true. It must be a bool.
        says: what should hold, as a sentence for reports.
        *about: the ids to blame if the clause is false. A function stands for the ids that it returns, e.g. `lambda:
            s.jobs.matching(is_late, s)`. It is called only to explain a counterexample, so the search distinguishes
            fewer states.
    """
    if not _is_bool(holds):
        _require_bool(holds, f"claim({holds!r}, {says!r})", "claim")
    if SIMPLE.issuperset(map(type, about)):
        return Claim(holds, says, about)
    about = tuple(map(ordered, _to_blame(about, holds=holds)))
    for blamed in about:
        if hasattr(blamed, "_place"):
            message = f"claim(..., {says!r}, {shown(blamed)}): a place in the state cannot be kept.\n"
            raise SpecError(message + "  name its id, e.g. `for p, pod in c.pods.items()` and p")
    return Claim(holds, says, about)


def _to_blame(about: Sequence[object], *, holds: bool) -> Iterator[object]:
    recorder = current_recorder()
    for blamed in about:
        if not isinstance(blamed, FunctionType):
            yield blamed
        elif not holds and (recorder is None or recorder.explaining):
            yield from blamed()


def _is_bool(holds: object) -> bool:
    return isinstance(holds, bool)


def _require_bool(holds: object, written: str, what: str) -> None:
    if not _is_bool(holds):
        message = f"{written}: a {what} holds or it does not.\n"
        raise SpecError(message + "  write the comparison, e.g. n > 0 or x is not None")


@frozen
class Whenever:
    """The two conditions of a `@leads_to` or `@again_and_again` property, evaluated in one state."""

    given: bool
    """The trigger, such as "the job is waiting"."""
    then: bool
    """The response, such as "the job is printed". It may hold in the same state as the trigger."""

    def __attrs_post_init__(self) -> None:
        _require_bool(self.given, f"Whenever(given={self.given!r})", "condition")
        _require_bool(self.then, f"Whenever(then={self.then!r})", "condition")


@frozen(kw_only=True, cache_hash=True)
class StepInfo:
    """The action that took a step. A `@step` property gets it in a parameter of this type.

    It has the fields `component`, `action`, `arguments` and `fault`. The first two are names, so write
    `by.action == work.name`.
    """

    component: str
    """The name of the component; "clock" if time passes."""
    action: str
    """The name of the action, without its component."""
    arguments: tuple[object, ...] = ()
    """The arguments of the action, without the state."""
    fault: bool = False


@frozen
class Image:
    """The result of a refinement mapping: a state of the abstract system, as a row."""

    row: str


@frozen(eq=False)
class Through:
    """The two halves of a property that sees states only through a refinement mapping."""

    mapping: Property[Any]
    """Its function returns the `Image` of a state."""
    claims: Callable[..., Claims]
    """Takes the row of each image."""


# No field names the state, so a type checker would infer a variance that accepts the property of any other state.
S_contra = TypeVar("S_contra", contravariant=True)


@define(eq=False, kw_only=True)
class Property(Generic[S_contra]):  # noqa: UP046  (see above)
    """A statement about all executions, for `System(properties=[...])`. Decorators such as `@always` create it.

    If the function has parameters after the state, each combination of arguments gets its own verdict.
    """

    kind: Kind
    function: Callable[..., Any]
    called: str = ""
    """The name given to the decorator, if any. Functions with the same name form one property."""
    needs: tuple[str, ...] = ()
    """The actions or faults without which the property is not checked; "one or other" if either is enough."""
    timed_only: bool = False
    """Whether the property is about durations, so that untimed checks skip it."""
    allow_vacuous: bool = False
    """Whether it may make no claim. A `Whenever` is then PROVED, and any other property is not checked."""
    kept_by: Property[Any] | None = None
    """For the kind "promise" (fairness of an abstract system): a step property that is true of the promised step.

    The claims of `function` are true while that step is disabled.
    """
    strong: bool = False
    """For the kind "promise": whether the fairness is strong."""
    through: Through | None = None
    """If `function` is composed of these halves, a search can share the first among properties."""
    obstacle: str = ""
    """Why a search that finds no counterexample proves nothing. The verdict is then UNDETERMINED."""
    late_obstacle: Callable[[], str] = str
    """The same, for a reason that only the search reveals."""
    untested: str = ""
    """Why no step of the system puts the property to the test. It is then reported as not tested instead of PROVED."""
    without_fairness: tuple[str, ...] = ()
    """For the kind "leads_to": actions, as `component.action`, that count as unfair for this property alone.

    It then has to hold in the runs that never take them, too. They must not be urgent.
    """
    _hints: dict[str, Any] | None = field(init=False, default=None, repr=False)

    @property
    def name(self) -> str:
        """The name in commands and verdicts, with dashes instead of underscores."""
        return self.called or self.function.__name__.replace("_", "-")

    @property
    def doc(self) -> str:
        """The first line of the docstring."""
        return (inspect.getdoc(self.function) or "").partition("\n")[0]

    @property
    def states(self) -> int:
        """The number of states that the function takes: 2 for a step property, else 1."""
        return 2 if self.kind == "step" else 1

    @property
    def parameters(self) -> dict[str, Any]:
        """The parameters after the state, with their types."""
        return {n: hint for n, hint in self._annotated().items() if hint is not StepInfo}

    @property
    def wants_step(self) -> bool:
        """Whether a step property takes the StepInfo."""
        return StepInfo in self._annotated().values()

    def with_step_info(self, arguments: tuple[Any, ...], info: StepInfo | None) -> tuple[Any, ...]:
        """The arguments of `parameters`, with the StepInfo at the position where the function takes it."""
        others = iter(arguments)
        return tuple([info if hint is StepInfo else next(others) for hint in self._annotated().values()])

    def _annotated(self) -> dict[str, Any]:
        if self._hints is None:  # every evaluation needs them
            self._hints = self._read_annotations()
        return self._hints

    def _read_annotations(self) -> dict[str, Any]:
        try:
            hints = typing.get_type_hints(self.function)
        except NameError as error:
            message = f"{self.name}: the annotation {error.name!r} cannot be resolved.\n"
            raise SpecError(message + "  define properties and their types at the top level of a module") from None
        names = list(inspect.signature(self.function).parameters)
        if len(names) < self.states:
            states = "(before: S, after: S)" if self.states == 2 else "(state: S)"
            message = f"{self.name}: the state is missing among the parameters.\n"
            raise SpecError(message + f"  write def {self.function.__name__}{states} for @{self.kind}")
        for name in names:
            if name not in hints and name in names[: self.states]:
                raise SpecError(f"{self.name}({name}): annotate {name} with the class of the state")
            if name not in hints:
                raise SpecError(f"{self.name}({name}): annotate {name}, its type says which objects it takes")
            if hints[name] is StepInfo and self.kind != "step":
                message = f"{self.name}({name}): only a property with @step gets a StepInfo.\n"
                raise SpecError(message + f"  leave out {name}, or write @step with two states")
        return {name: hints[name] for name in names[self.states :]}

    def __repr__(self) -> str:
        return f"<{self.kind} property {self.name}>"


type StateFunction[S, **P] = Callable[Concatenate[S, P], Claims]
type StepFunction[S, **P] = Callable[Concatenate[S, S, P], Claims]
type ResponseFunction[S, **P] = Callable[Concatenate[S, P], Whenever]


@frozen
class _Decorator:
    """The base of the property decorators, which take either a function or options.

    The options are fields of `Property`, where `name` is `called`.
    """

    kind: Kind

    def make(self, function: Any, name: str, needs: Sequence[str], **flags: Any) -> Any:
        if isinstance(needs, str) and needs:  # as single letters, it would have the property skipped
            raise SpecError(f"needs={needs!r} is one text.\n  write needs=[{needs!r}]")

        def decorate(given: Any) -> Property[Any]:
            made: Property[Any] = Property(kind=self.kind, function=given, called=name, needs=tuple(needs), **flags)
            return made

        return decorate if function is None else decorate(function)


class _StateDecorator(_Decorator):
    @overload
    def __call__[S, **P](self, function: StateFunction[S, P], /) -> Property[S]: ...
    @overload
    def __call__[S, **P](
        self, /, *, name: str = "", needs: Sequence[str] = (), timed_only: bool = False
    ) -> Callable[[StateFunction[S, P]], Property[S]]: ...
    def __call__(
        self, function: Any = None, /, *, name: str = "", needs: Sequence[str] = (), timed_only: bool = False
    ) -> Any:
        return self.make(function, name, needs, timed_only=timed_only)


class _StepDecorator(_Decorator):
    @overload
    def __call__[S, **P](self, function: StepFunction[S, P], /) -> Property[S]: ...
    @overload
    def __call__[S, **P](
        self, /, *, name: str = "", needs: Sequence[str] = (), timed_only: bool = False
    ) -> Callable[[StepFunction[S, P]], Property[S]]: ...
    def __call__(
        self, function: Any = None, /, *, name: str = "", needs: Sequence[str] = (), timed_only: bool = False
    ) -> Any:
        return self.make(function, name, needs, timed_only=timed_only)


class _ResponseDecorator(_Decorator):
    @overload
    def __call__[S, **P](self, function: ResponseFunction[S, P], /) -> Property[S]: ...
    @overload
    def __call__[S, **P](
        self, /, *, name: str = "", needs: Sequence[str] = (), timed_only: bool = False, allow_vacuous: bool = False
    ) -> Callable[[ResponseFunction[S, P]], Property[S]]: ...
    def __call__(
        self,
        function: Any = None,
        /,
        *,
        name: str = "",
        needs: Sequence[str] = (),
        timed_only: bool = False,
        allow_vacuous: bool = False,
    ) -> Any:
        return self.make(function, name, needs, timed_only=timed_only, allow_vacuous=allow_vacuous)


always = _StateDecorator("always")
"""Declare an invariant: the claims are true in every reachable state. In TLA+: `[]P`.

    @always
    def owners_are_present(s: Office, j: JobId) -> Claims:
        if j in s.jobs:
            yield claim(s.jobs[j].owner in s.present, "the owner is present", j)

Each combination of the parameters after the state gets its own verdict.
"""

step = _StepDecorator("step")
"""Declare that the claims are true for every step that changes the state. In TLA+: `[][A]_v`.

    @step
    def count_grows(before: Office, after: Office) -> Claims:
        yield claim(after.count >= before.count, "the count never falls")

A further parameter of type `StepInfo` says who took the step. The serial numbers of both states can be compared.
"""

eventually_always = _StateDecorator("eventually_always")
"""Declare that the claims stay true from some moment on. In TLA+: `<>[]P`.

Like all liveness properties, it usually needs fairness: see `weak`.
"""

always_eventually = _StateDecorator("always_eventually")
"""Declare that the claims become true again and again. In TLA+: `[]<>P`.

For something that happens only once, use `leads_to`, or a field that remembers it.
Like all liveness properties, it usually needs fairness: see `weak`.
"""

reachable = _StateDecorator("reachable")
"""Declare that each claim is true in some reachable state.

Each claim has to be reached, for each id; if one of them is enough, write `claim(any(...), ...)`. If every state yields
the same claims, without `if` and with constant texts, the search can stop early.

The verdict is UNDETERMINED if the property makes no claim about one of its ids, or if a goal is not met within the
system's constraint and there are states beyond it.
"""

again_and_again = _ResponseDecorator("again_and_again")
"""Declare that if `given` is true again and again, so is `then`. In TLA+: `[]<>P => []<>Q`.

The function returns `Whenever(given=..., then=...)`. It takes `allow_vacuous` as `leads_to` does.
"""

leads_to = _ResponseDecorator("leads_to")
"""Declare that whenever `given` is true, `then` is true at that moment or later. In TLA+: `P ~> Q`.

    @leads_to
    def jobs_are_printed(s: Office, j: JobId) -> Whenever:
        return Whenever(given=j in s.jobs, then=j not in s.jobs)

If `given` is never true, the verdict is UNDETERMINED. With `@leads_to(allow_vacuous=True)`, it is PROVED.
Like all liveness properties, it usually needs fairness: see `weak`.
"""

show_docstrings(globals(), "Claims", "always", "step", "reachable")
show_docstrings(globals(), "eventually_always", "always_eventually", "again_and_again", "leads_to")
