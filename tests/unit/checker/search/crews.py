"""Small systems whose ids are the keys of a Table, start with different values, and come from no pool."""

from collections.abc import Callable
from typing import Any, NewType

from attrs import frozen
from hypothesis import strategies as st

from clusterproof import (
    Claims,
    Component,
    HeldSerial,
    Property,
    Serial,
    StepInfo,
    System,
    Table,
    Timer,
    Whenever,
    always,
    always_eventually,
    claim,
    cover,
    eventually_always,
    fresh,
    leads_to,
    reachable,
    require,
    state,
    step,
)
from clusterproof.fairness import Fairness

Sailor = NewType("Sailor", str)


@state
class Member:
    """A sailor who may be awake, hold the wheel, have an alarm, and know some orders."""

    awake: bool = True
    steers: bool = False
    alarm: Timer = Timer()
    knows: HeldSerial = None


@state
class Crew:
    """Sailors who may leave, but nobody joins them."""

    sailors: Table[Sailor, Member]
    captain: Sailor | None = None
    orders: Serial = 0
    turns: int = 0


GUARDS: dict[str, Callable[[Crew, Sailor, Sailor], bool]] = {
    "one steers": lambda s, a, _b: s.sailors[a].steers,
    "the other does not": lambda s, _a, b: not s.sailors[b].steers,
    "one is awake": lambda s, a, _b: s.sailors[a].awake,
    "the other sleeps": lambda s, _a, b: not s.sailors[b].awake,
    "one is captain": lambda s, a, _b: s.captain == a,
    "nobody is captain": lambda s, _a, _b: s.captain is None,
    "an alarm rings": lambda s, a, _b: s.sailors[a].alarm.due(),
    "one knows the orders": lambda s, a, _b: s.sailors[a].knows == s.orders,
    "all are awake": lambda s, _a, _b: all(sailor.awake for sailor in s.sailors.values()),
    "after two turns": lambda s, _a, _b: s.turns == 2,
}


def hand_over(s: Crew, a: Sailor, b: Sailor) -> None:
    """Let the other one steer."""
    s.sailors[a].steers, s.sailors[b].steers = False, True


def grab(s: Crew, _a: Sailor, _b: Sailor) -> None:
    """Let everybody steer."""
    for sailor in s.sailors.values():
        sailor.steers = True


def turn(s: Crew, _a: Sailor, _b: Sailor) -> None:
    """Count up to two."""
    s.turns = min(s.turns + 1, 2)


def wake_up(s: Crew, a: Sailor, _b: Sailor) -> None:
    """Change between sleeping and being awake."""
    s.sailors[a].awake = not s.sailors[a].awake


def wake_all(s: Crew, _a: Sailor, _b: Sailor) -> None:
    """Wake everybody."""
    for sailor in s.sailors.values():
        sailor.awake = True


def appoint(s: Crew, _a: Sailor, b: Sailor) -> None:
    """Make the other one captain."""
    cover("there is a captain")
    s.captain = b


def resign(s: Crew, _a: Sailor, _b: Sailor) -> None:
    """Leave the crew without a captain."""
    s.captain = None


def set_alarm(s: Crew, a: Sailor, _b: Sailor) -> None:
    """Set an alarm."""
    s.sailors[a].alarm = Timer(2)


def switch_off(s: Crew, a: Sailor, _b: Sailor) -> None:
    """Switch an alarm off."""
    s.sailors[a].alarm = Timer()


def order(s: Crew, _a: Sailor, _b: Sailor) -> None:
    """Give new orders."""
    s.orders = fresh


def listen(s: Crew, a: Sailor, _b: Sailor) -> None:
    """Learn the orders."""
    s.sailors[a].knows = s.orders


def leave(s: Crew, a: Sailor, _b: Sailor) -> None:
    """Leave the ship forever."""
    del s.sailors[a]


EFFECTS = (hand_over, grab, turn, wake_up, wake_all, appoint, resign, set_alarm, switch_off, order, listen)


@frozen(kw_only=True)
class Rule:
    """An action about two sailors. fault: it may happen once."""

    guards: tuple[str, ...]
    effects: tuple[Callable[[Crew, Sailor, Sailor], None], ...]
    fair: Fairness | None = None
    within_seconds: int | None = None
    fault: bool = False


HAND_OVER = Rule(guards=("one steers", "the other does not"), effects=(hand_over, turn))
"""Every crew does this. So each sailor may steer, but not at the same time as another one."""


# ---------------------------------------------------------------- properties


@always
def there_is_time(_s: Crew) -> Claims:
    """Always true, so that no search ends because everything is decided."""
    yield claim(True, "it goes on")


@always
def never_steers(s: Crew, a: Sailor) -> Claims:
    """A property of one sailor, in every state."""
    yield claim(a not in s.sailors or not s.sailors[a].steers, "never steers", a)


@always
def captains_steer(s: Crew, a: Sailor) -> Claims:
    """A property of one sailor, if he is captain."""
    if s.captain == a:
        yield claim(a in s.sailors and s.sailors[a].steers, "the captain steers", a)


@always
def never_steer_together(s: Crew, a: Sailor, b: Sailor) -> Claims:
    """A property of two sailors."""
    if a != b and a in s.sailors and b in s.sailors:
        yield claim(not (s.sailors[a].steers and s.sailors[b].steers), "one of them does not steer", a, b)


@always
def somebody_steers(s: Crew) -> Claims:
    """A property of the crew."""
    yield claim(any(sailor.steers for sailor in s.sailors.values()), "somebody steers")


@step
def wakes_alone(before: Crew, after: Crew, by: StepInfo, a: Sailor) -> Claims:
    """A property of one sailor in some steps."""
    if a in before.sailors and a in after.sailors and not before.sailors[a].awake:
        yield claim(not after.sailors[a].awake or a in by.arguments, "nobody else wakes him", a)


@reachable
def may_be_captain(s: Crew, a: Sailor) -> Claims:
    """Each sailor may be captain, and then sleep."""
    yield claim(s.captain == a, "he is captain", a)
    if s.captain == a and a in s.sailors:
        yield claim(not s.sailors[a].awake, "he sleeps as captain", a)


@reachable
def may_steer_awake(s: Crew, a: Sailor) -> Claims:
    """Who steers may be awake."""
    if a in s.sailors and s.sailors[a].steers:
        yield claim(s.sailors[a].awake, "he steers awake", a)


@eventually_always
def sleeps_in_the_end(s: Crew, a: Sailor) -> Claims:
    """In the end a sailor sleeps."""
    yield claim(a not in s.sailors or not s.sailors[a].awake, "he sleeps", a)


@always_eventually
def steers_again(s: Crew, a: Sailor) -> Claims:
    """Again and again a sailor steers."""
    yield claim(a not in s.sailors or s.sailors[a].steers, "he steers", a)


@always_eventually
def somebody_wakes(s: Crew) -> Claims:
    """Again and again somebody is awake."""
    yield claim(any(sailor.awake for sailor in s.sailors.values()), "somebody is awake")


@leads_to
def lets_go(s: Crew, a: Sailor) -> Whenever:
    """Who steers lets go."""
    steers = a in s.sailors and s.sailors[a].steers
    return Whenever(given=steers, then=not steers)


@leads_to
def captains_change(s: Crew) -> Whenever:
    """A captain does not stay forever."""
    return Whenever(given=s.captain is not None, then=s.captain is None)


PROPERTIES: tuple[Property[Any], ...] = (
    there_is_time, never_steers, captains_steer, never_steer_together, somebody_steers, wakes_alone, may_be_captain,
    may_steer_awake, sleeps_in_the_end, steers_again, somebody_wakes, lets_go, captains_change,
)  # fmt: skip


@always
def few_turns(s: Crew) -> Claims:
    """A constraint: nothing is searched behind the second turn."""
    yield claim(s.turns < 2, "there are fewer than two turns")


# ---------------------------------------------------------------- systems


@frozen(kw_only=True)
class Voyage:
    """A system that Hypothesis can shrink and print.

    starts: for each initial state who is there, with what they do, and the number of the captain.
    """

    rules: tuple[Rule, ...]
    starts: tuple[tuple[tuple[Member | None, ...], int | None], ...]
    properties: tuple[Property[Any], ...] = PROPERTIES
    constrained: bool = False


def system_of(voyage: Voyage) -> System[Crew]:
    """Return the system of a voyage."""
    component = Component("crew")
    budgets = {}
    for number, rule in enumerate(voyage.rules):
        if rule.fault:
            budgets[component.fault(_function(rule, number))] = 1
        else:
            component.action(fair=rule.fair, within_seconds=rule.within_seconds)(_function(rule, number))
    names = [Sailor(f"s{number}") for number in range(len(voyage.starts[0][0]))]
    starts = []
    for members, captain in voyage.starts:
        there = {name: member for name, member in zip(names, members, strict=True) if member is not None}
        starts.append(Crew(sailors=Table(names, there), captain=None if captain is None else names[captain]))
    return System(
        starts,
        components=[component],
        properties=voyage.properties,
        budgets=budgets,
        constraint=few_turns if voyage.constrained else None,
        name="crew",
    )


def _function(rule: Rule, number: int) -> Any:
    def act(s: Crew, a: Sailor, b: Sailor) -> None:
        require(a != b and a in s.sailors and b in s.sailors)
        for guard in rule.guards:
            require(GUARDS[guard](s, a, b))
        for effect in rule.effects:
            effect(s, a, b)

    act.__name__ = f"rule{number}"
    return act


@st.composite
def voyages(draw: st.DrawFn) -> Voyage:
    """Draw systems with four sailors, one of whom steers at the beginning."""
    fault = st.sampled_from([False, False, False, True])
    effects = st.lists(st.sampled_from(EFFECTS), min_size=1, max_size=2, unique=True).map(tuple)
    rule = st.builds(
        Rule,
        guards=st.lists(st.sampled_from(sorted(GUARDS)), max_size=2, unique=True).map(tuple),
        effects=effects | effects | effects | st.just((leave,)),
        fair=st.sampled_from([None, *Fairness]),
        within_seconds=st.sampled_from([None, None, None, 2]),
        fault=fault,
    )
    steering, other = (st.builds(Member, awake=st.booleans(), steers=st.just(steers)) for steers in (True, False))
    members = st.tuples(steering, other, st.none() | other | other, other) | st.tuples(other, steering, other, other)
    start = st.tuples(members, st.none() | st.integers(0, 1))
    properties = st.lists(st.sampled_from(PROPERTIES), min_size=1, max_size=4, unique=True).map(tuple)
    return Voyage(
        rules=(HAND_OVER, *draw(st.lists(rule, min_size=1, max_size=2))),
        starts=tuple(draw(st.lists(start, min_size=1, max_size=3))),
        properties=draw(properties),
        constrained=draw(st.sampled_from([False, False, False, True])),
    )
