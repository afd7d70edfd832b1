"""Small systems whose objects take each other's places, so that one answer cannot be kept without the others."""

from support.traps.postponed.merged_traps import A, B, Item, Shop, Thing

from clusterproof import Claims, Component, StepInfo, System, Table, always, claim, require, step, weak
from clusterproof.equal_names import ignores_names


def only_one_is_ever_marked() -> System[Shop]:
    """Any thing may be marked, and reported early then, but in merged states it is always the same one."""
    c = Component("c", fair=weak)

    @c.action
    def mark(s: Shop, i: Item) -> None:
        require(s.x == 0)
        s.things[i].marked = True
        s.x = 1

    @c.action
    def go(s: Shop) -> None:
        require(s.x == 1)
        s.x = 2

    @c.action(writes=("things[i].copy",), recomputes=True)
    @ignores_names
    def report(s: Shop, i: Item) -> None:
        s.things[i].copy = s.x % 2

    @step
    @ignores_names
    def reported_late(before: Shop, after: Shop, by: StepInfo, i: Item) -> Claims:
        early = by.action == "report" and before.x == 1 and before.things[i].marked
        yield claim(not early, "nothing is reported just after it was marked")

    things = Table((A, B), {A: Thing(), B: Thing()})
    return System(Shop(things=things), components=[c], properties=[reported_late])


def named_before_the_old_one_goes() -> System[Shop]:
    """If `drop` acts last, the new thing never gets the old name."""
    c = Component("c", fair=weak)

    @c.action(writes=("alarm",), recomputes=True)
    def show(s: Shop) -> None:
        s.alarm = s.x == 1

    @c.action
    def drop(s: Shop, i: Item) -> None:
        require(i in s.things and not s.things[i].marked)
        del s.things[i]

    @c.action
    def add(s: Shop) -> None:
        require(s.x == 0)
        s.things.add(Thing(marked=True))
        s.x = 1

    @always
    def is_never_marked(s: Shop, i: Item) -> Claims:
        yield claim(i not in s.things or not s.things[i].marked, "it is never marked")

    return System(Shop(things=Table((A, B), {A: Thing()})), components=[c], properties=[is_never_marked])
