"""Collections in `require`, sets in `choose` and initial functions mean the same to the engines and the kernel."""

from typing import Any, NamedTuple

import pytest
from support.systems.language import footprint

from clusterproof import Claims, Component, SpecError, System, always, choose, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict


@state
class Desk:
    """A queue, a folder that may be missing or empty, and who was served last."""

    queue: tuple[int, ...] = ()
    folder: tuple[int, ...] | None = ()
    served: int = 0


clerk = Component("clerk")


@clerk.action
def arrive(s: Desk) -> None:
    """Somebody else joins the empty queue."""
    require(not s.queue)
    s.queue = (choose({1, 2} - {s.served}),)


@clerk.action
def serve(s: Desk) -> None:
    """The first one is served. With an empty queue, this would raise an IndexError."""
    require(s.queue)
    s.served, s.queue = s.queue[0], s.queue[1:]


@clerk.action
def file_away(s: Desk) -> None:
    """The folder is there, although it is empty."""
    require(s.folder)
    s.folder = None


@always
def nobody_twice(s: Desk) -> Claims:
    """Nobody is served twice in a row."""
    yield claim(s.served not in s.queue, "the last one does not wait again")


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["reference", "learned"])
def test_an_empty_collection_disables_a_step_unless_it_is_optional(engine: str) -> None:
    """The queue has 7 states and the folder 2, and the kernel finds the same."""
    result = check_system(System(Desk(), components=[clerk], properties=[nobody_twice]), engine=engine)

    assert (result.verdict, result.states) == (Verdict.PROVED, 14)
    assert result.to_json()["kernel"].items() >= {"states": 14, "complete": True, "failed": False}.items()


def folder_of(s: Desk) -> Any:
    """Its annotation does not say that the result may be None."""
    return s.folder


class Drawer(NamedTuple):
    """It is no part of the state, which has a `served` that is never None."""

    served: tuple[int, ...] | None = ()


def waiting(s: Desk) -> list[int]:
    """Its annotation shows a collection."""
    return [*s.queue]


def fired(act: Any) -> bool:
    """Whether an action is possible at an empty desk."""
    return bool(footprint(act, Desk()).outcomes)


@pytest.mark.parametrize(
    "act",
    [
        lambda s: require(folder_of(s)) and None,
        lambda s: require(s.folder if s.served == 0 else None) and None,
        lambda s: require({1: s.folder}.pop(1, None)) and None,
        lambda s: [require(each) for each in (s.folder, s.folder)] and None,
        lambda s: require(Drawer().served) and None,
    ],
)
def test_an_empty_collection_that_may_be_optional_is_refused(act: Any) -> None:
    """To disable the step would be a guess, and could give a false proof."""
    with pytest.raises(SpecError, match="ambiguous"):
        fired(act)


@pytest.mark.parametrize(
    "act",
    [
        lambda s: require(waiting(s)),
        lambda s: require([n for n in s.folder if n]),
        lambda s: require(set(s.folder) - {1}),
        lambda s: require(sorted(s.folder)),
        lambda s: require(s.folder[1:]),
        lambda s: require({}.get(s.served, ())),
    ],
)
def test_an_empty_collection_that_is_never_none_disables_a_step(act: Any) -> None:
    """The expression itself shows that, or an annotation."""
    assert not fired(act)


def chosen() -> Desk:
    """Two different numbers, of which the second depends on the first."""
    served = choose({3, 2, 1, 0})
    require(served != 2)
    return Desk(queue=(choose(range(served)),), served=served)


def generated() -> Any:
    """The same states."""
    yield from (Desk(queue=(n,), served=served) for served in (1, 3) for n in range(served))


@pytest.mark.parametrize("make", [lambda: chosen, lambda: generated, generated])
def test_a_function_or_a_generator_gives_the_initial_states(make: Any) -> None:
    """Each combination of choices is an initial state, in a fixed order, unless `require` ends it."""
    system = System(make(), components=[clerk])

    assert [(each.served, *each.queue) for each in system.initial_states] == [(1, 0), (3, 0), (3, 1), (3, 2)]


def test_initial_states_are_not_lost_in_silence() -> None:
    """An iterator is empty in the second call, and `require` ends a whole generator."""
    numbers = iter(range(3))

    def stops_early() -> Any:
        for served in range(3):
            require(served != 1)
            yield Desk(served=served)

    with pytest.raises(SpecError, match="other states the second time"):
        System(lambda: Desk(served=choose(numbers)))
    with pytest.raises(SpecError, match="after a yield"):
        System(stops_early)
    with pytest.raises(SpecError, match="no fixed order"):
        System(lambda: choose({object(), object()}) and Desk())
