"""A function may be pure although one statement leaves something for the next in an object outside the state."""

import array
import dataclasses
import decimal
import functools
import operator
import string
from collections.abc import Callable, Iterator
from types import ModuleType, SimpleNamespace
from typing import Any, ClassVar, NamedTuple

import attrs
import pytest
from quality.test_false_statements import Counter, count_up, system_of
from support.harness.cuts import cutting_early

from clusterproof import Claims, System, always, claim, state
from clusterproof.checker.check import check_system
from clusterproof.checker.explore import explore_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.runtime.outer_objects import OuterObjects

pytestmark = pytest.mark.usefixtures("with_side_effects")


class Scratch:
    """Its objects share one number."""

    number = 0
    cell: ClassVar = [0]

    @classmethod
    def put(cls, number: int) -> None:
        cls.number = number


@state
class Record:
    """Its objects never change, but the class does."""

    number: ClassVar = 0

    @classmethod
    def put(cls, number: int) -> None:
        cls.number = number


class Pair(NamedTuple):
    """It gets an attribute later."""

    first: int


@attrs.define(eq=False)
class Worker:
    """It has slots, and no `__dict__`."""

    number: int = 0


STACK: list[int] = []
CELL = [0]
LAST = 0
SCRATCH, WORKER = Scratch(), Worker()
NAMESPACE = SimpleNamespace(number=0)
ARRAY = array.array("i", [0])
MODULE: Any = ModuleType("settings")
MODULE.cell = [0]
push, pop = STACK.append, STACK.pop


@pytest.fixture(autouse=True)
def _own_context() -> Iterator[None]:
    with decimal.localcontext():
        yield


def remember(number: int) -> None:
    global LAST  # noqa: PLW0603
    LAST = number


def count_calls(depth: int) -> None:
    global LAST  # noqa: PLW0603
    if depth:
        count_calls(depth - 1)
    LAST = depth


def note(owner: Any, number: int) -> None:
    owner.number = number


def inside(name: str) -> str:
    return f"__{name}__"


def exchange(cell: list[int], number: int) -> int:
    cell[0], number = number, cell[0]
    return number


exchange_in_own_cell = functools.partial(exchange, [0])


@functools.cache
def cached_cell() -> list[int]:
    return [0]


def closures() -> tuple[Callable[[int], None], Callable[[], int]]:
    kept = 0

    def keep(number: int) -> None:
        nonlocal kept
        kept = number

    return keep, lambda: kept


keep, kept = closures()


def through_a_list(s: Counter) -> None:
    STACK.append(s.source)
    s.target = STACK.pop()


def through_a_list_that_must_be_empty(s: Counter) -> None:
    STACK.append(s.source)
    s.target = sum(STACK)
    STACK.pop()


def through_an_alias(s: Counter) -> None:
    cell = CELL
    cell[0] = s.source
    s.target = CELL[0]


def through_bound_methods(s: Counter) -> None:
    push(s.source)
    s.target = pop()


def through_a_class(s: Counter) -> None:
    Scratch.number = s.source
    s.target = Scratch.number


def through_the_class_of_an_object(s: Counter) -> None:
    SCRATCH.put(s.source)
    s.target = SCRATCH.number


def through_a_state_class(s: Counter) -> None:
    Counter.number = s.source
    s.target = Counter.number


def through_a_global(s: Counter) -> None:
    remember(s.source)
    s.target = LAST


def through_a_recursion(s: Counter) -> None:
    count_calls(s.source)
    s.target = LAST


def through_a_closure(s: Counter) -> None:
    keep(s.source)
    s.target = kept()


def through_a_namespace(s: Counter) -> None:
    note(NAMESPACE, s.source)
    s.target = NAMESPACE.number


def through_a_function(s: Counter) -> None:
    note(note, s.source)
    s.target = note.number


def through_a_module(s: Counter) -> None:
    note(MODULE, s.source)
    s.target = MODULE.number


def through_a_name_as_text(s: Counter) -> None:
    getattr(MODULE, "cell")[0] = s.source  # noqa: B009
    s.target = getattr(MODULE, "cell")[0]  # noqa: B009


def through_the_members_of_a_class(s: Counter) -> None:
    Scratch.__dict__["cell"][0] = s.source
    s.target = Scratch.__dict__["cell"][0]


def through_the_globals_of_a_function(s: Counter) -> None:
    note.__globals__["CELL"][0] = s.source
    s.target = note.__globals__["CELL"][0]


def through_a_computed_name(s: Counter) -> None:
    getattr(note, inside("globals"))["CELL"][0] = s.source
    s.target = getattr(note, inside("globals"))["CELL"][0]


def through_a_computed_name_and_a_method(s: Counter) -> None:
    note.__getattribute__(inside("globals"))["CELL"][0] = s.source
    s.target = note.__getattribute__(inside("globals"))["CELL"][0]


def through_a_computed_name_and_an_operator(s: Counter) -> None:
    operator.methodcaller(inside("getattribute"), inside("globals"))(note)["CELL"][0] = s.source
    s.target = operator.methodcaller(inside("getattribute"), inside("globals"))(note)["CELL"][0]


def through_a_computed_name_and_a_formatter(s: Counter) -> None:
    string.Formatter().get_field("0.__globals__[CELL]", [note], {})[0][0] = s.source
    s.target = int("{0.__globals__[CELL][0]}".format(note))  # noqa: UP030, UP032


def through_the_name_of_a_function(s: Counter) -> None:
    setattr(inside, inside("qualname"), str(s.source))
    s.target = int(inside.__qualname__)


def through_a_frame(s: Counter) -> None:
    (each for each in ()).gi_frame.f_globals["CELL"][0] = s.source
    s.target = (each for each in ()).gi_frame.f_globals["CELL"][0]


def through_a_method_of_a_state_class(s: Counter) -> None:
    Record.put(s.source)
    s.target = Record.number


def through_a_named_tuple(s: Counter) -> None:
    note(Pair, s.source)
    s.target = Pair.number


def through_an_array(s: Counter) -> None:
    ARRAY[0] = s.source
    s.target = ARRAY[0]


def through_a_partial(s: Counter) -> None:
    exchange_in_own_cell(s.source)
    s.target = exchange_in_own_cell(0)


def through_a_cache(s: Counter) -> None:
    cached_cell()[0] = s.source
    s.target = cached_cell()[0]


def through_a_library(s: Counter) -> None:
    decimal.getcontext().prec = s.source + 1
    s.target = decimal.getcontext().prec - 1


def through_an_argument(s: Counter, worker: Worker) -> None:
    worker.number = s.source
    s.target = worker.number


COPIES = [function for name, function in [*globals().items()] if name.startswith("through_")]


def copying(copy: Callable[..., None]) -> System[Counter]:
    """Return a system whose target reaches 3 in four steps, and never gets larger."""

    @always
    def stays_small(s: Counter) -> Claims:
        yield claim(s.target < 3, "it stays small")

    @always
    def is_a_copy(s: Counter) -> Claims:
        yield claim(s.target <= s.source, "it is not ahead")

    domains = {Worker: [WORKER]} if copy is through_an_argument else {}
    return system_of(Counter(), count_up, copy, properties=[stays_small, is_a_copy], domains=domains)


@pytest.mark.parametrize("copy", COPIES)
def test_a_search_sees_what_was_left(copy: Callable[..., None]) -> None:
    """The search has the states and the verdicts of the whole function."""
    with cutting_early():
        result = check_system(copying(copy), engine="learned")

    assert [each.verdict for each in result.properties] == [Verdict.REFUTED, Verdict.PROVED]
    assert (result.states, len(result.properties[0].traces[0].states)) == (10, 5)


@pytest.mark.parametrize("copy", [through_a_list_that_must_be_empty, through_a_namespace])
def test_a_walk_sees_what_was_left(copy: Callable[..., None]) -> None:
    """Walks run in statements from their first step."""
    result = explore_system(copying(copy), seed=1, examples=10, database=None)

    assert [each.verdict for each in result.properties] == [Verdict.REFUTED, Verdict.UNDETERMINED]


@attrs.frozen
class Settings:
    """Constants of several kinds."""

    limits: Any = attrs.field(factory=lambda: {"low": [1, range(2)], "high": decimal.Decimal(3)})


@dataclasses.dataclass(frozen=True)
class Limit:
    """Python generates its methods."""

    value: int = 1


def test_constants_can_be_watched() -> None:
    """Ordinary constants and helpers do not keep a function in one piece."""
    settings = Settings()

    def limit(s: Counter) -> None:
        s.target = functools.reduce(max, settings.limits["low"][1], len(CELL), (1, 2).count(Limit().value))
        count_up(s)

    assert OuterObjects(limit).can_be_watched
