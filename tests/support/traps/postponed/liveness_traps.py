"""Small systems in which it matters for a liveness property that an action declared with `recomputes` acted late."""

from support.traps.order_traps import Lane, Plant, at_the_hour, dials, plant
from support.traps.postponed.late_traps import copying_only_one, passing_one
from support.traps.recomputing_traps import copying

from clusterproof import Claims, Component, System, Timer, claim, eventually_always, require, weak


@eventually_always
def copy_is_zero_in_the_end(p: Plant) -> Claims:
    """In the end, the copy is 0."""
    yield claim(p.copy == 0, "the copy is 0")


@eventually_always
def a_copy_in_the_end(p: Plant) -> Claims:
    """In the end, there is a copy."""
    yield claim(p.copy is not None, "there is a copy")


@eventually_always
def it_rings(p: Plant) -> Claims:
    """In the end, the alarm has gone off."""
    yield claim(p.alarm, "the alarm goes off")


def ringing_last(c: Component) -> System[Plant]:
    """Return a plant whose dial passes 1, and whose alarm goes off in a step with last=True."""

    @c.action(last=True)
    def later(p: Plant) -> None:
        require(p.x == 2)
        p.x = 3
        p.alarm = True

    passing_one(c)
    return plant(c, prop=it_rings)


def overdue_and_not_promised() -> System[Plant]:
    """The clock waits for a user who may never come, and only then the copy is written last."""
    c, user = Component("c", fair=weak), Component("user", within_seconds=5)
    copying(c)
    dials(user, "late", {"y": 0}, {"y": 1})

    @c.action
    def strike(p: Plant) -> None:
        require(p.clock.due())
        p.clock = Timer()
        p.x = 1

    dials(c, "back", {"x": 1, "y": 1}, {"x": 0})
    return plant(c, user, prop=copy_is_zero_in_the_end)


def claims_in_between() -> System[Plant]:
    """The property says something only while the copy is 1, which it never is if it is written last."""
    c = Component("c", fair=weak)
    copying(c, lambda p: p.x % 2)
    passing_one(c)

    @eventually_always
    def small(p: Plant) -> Claims:
        if p.copy == 1:
            yield claim(p.x < 5, "the dial is small")

    return plant(c, prop=small)


def limited_copies() -> System[Plant]:
    """There is a budget for copies, and early ones use it up."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy",), recomputes=True)
    def follow(p: Plant) -> None:
        p.copy = p.x

    passing_one(c)
    dials(c, "third", {"x": 2}, {"x": 3})

    @eventually_always
    def up_to_date(p: Plant) -> Claims:
        yield claim(p.copy == 3, "the copy is up to date")

    return plant(c, prop=up_to_date, budgets={follow: 2})


def nobody_promised() -> System[Plant]:
    """An early copy is out of date, and nobody promises another one."""
    c, copier = Component("c", fair=weak), Component("copier")
    copying(copier, lambda p: p.x % 2)
    passing_one(c)
    return plant(c, copier, prop=copy_is_zero_in_the_end)


def again_and_again() -> System[Plant]:
    """Every hour a dial is at 1 for a moment, and may be copied then."""
    c = Component("c", fair=weak)
    copying(c)

    @c.action
    def strike(p: Plant) -> None:
        require(p.clock.due())
        p.clock = Timer(5)
        p.x = 1

    dials(c, "back", {"x": 1}, {"x": 0})
    return plant(c, prop=copy_is_zero_in_the_end)


# ---------------------------------------------------------------- copies that are not corrected


def stopped_before_the_end() -> System[Plant]:
    """Whoever writes the copy is stopped in the end, and may have copied something before."""
    c, copier = Component("c", fair=weak), Component("copier", fair=weak, runs_when=lambda p: p.x < 2)
    copying(copier, lambda p: p.x % 2)
    passing_one(c)
    return plant(c, copier, prop=copy_is_zero_in_the_end)


def never_taken_back() -> System[Plant]:
    """An action writes 1 at the right moment, and never 0."""
    c = Component("c", fair=weak)
    copying_only_one(c)
    passing_one(c)
    return plant(c, prop=copy_is_zero_in_the_end)


def keeps_the_last() -> System[Plant]:
    """While there is nothing to copy, the copy stays as it is."""
    c = Component("c", fair=weak)
    copying(c, lambda p: require(p.x % 2 or None))
    passing_one(c)

    @eventually_always
    def no_copy(p: Plant) -> Claims:
        yield claim(p.copy is None, "nothing was copied")

    return plant(c, prop=no_copy, start={"copy": None})


def keeps_nothing() -> System[Plant]:
    """A copy that was deleted once is never made again."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy",), recomputes=True)
    def follow(p: Plant) -> None:
        require(p.copy is not None)
        p.copy = 0 if p.x != 1 else None

    passing_one(c)
    return plant(c, prop=a_copy_in_the_end)


def highest_so_far() -> System[Plant]:
    """The copy is the highest position of a dial so far, which looks like a copy unless a higher one was seen."""
    c = Component("c", fair=weak)
    copying(c, lambda p: max(p.copy or 0, p.x))
    dials(c, "up", {"x": 0}, {"x": 2})
    dials(c, "down", {"x": 2, "y": 0}, {"x": 1, "y": 1})

    @eventually_always
    def up_to_date(p: Plant) -> Claims:
        yield claim(p.copy == 1, "the copy is 1")

    return plant(c, prop=up_to_date)


def note_on_the_way() -> System[Plant]:
    """An action makes a note when it sees a dial at 1, and adds this note to all later copies."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "y"), recomputes=("copy",))
    def follow(p: Plant) -> None:
        if p.x == 1:
            p.y = 1
        p.copy = p.x + p.y

    passing_one(c)

    @eventually_always
    def up_to_date(p: Plant) -> Claims:
        yield claim(p.copy == p.x, "the copy is up to date")

    return plant(c, prop=up_to_date)


def two_owners() -> System[Plant]:
    """Two lanes may write both fields; they stay at 0, and follow each other for ever from 1 on."""
    c, lanes = Component("c", fair=weak), Component("lanes", each=Lane, fair=weak)
    left, right = Lane("left"), Lane("right")

    @lanes.action(writes=("lanes",), recomputes=True)
    def follow(p: Plant, lane: Lane) -> None:
        if p.x < 2:
            p.lanes[lane] = p.x
        elif lane == left:
            p.lanes[left] = (0, 2, 1)[p.lanes[right]]
        else:
            p.lanes[right] = p.lanes[left]

    passing_one(c)
    at_the_hour(c, lambda _: True)

    return plant(c, lanes, prop=it_rings)


# ---------------------------------------------------------------- actions that go on for ever


def _depends_on_itself(*recomputes: str) -> System[Plant]:
    """Return a plant in which a dial stays at 0, but turns for ever after it was set early."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "y"), recomputes=recomputes)
    def follow(p: Plant) -> None:
        p.copy = p.x
        p.y = 1 if p.x == 1 else (0, 2, 1)[p.y]

    passing_one(c)
    at_the_hour(c, lambda _: True)
    return plant(c, prop=it_rings)


def never_at_rest_alone() -> System[Plant]:
    """What an action writes depends on what it wrote before, so it may go on for ever without any other."""
    return _depends_on_itself("copy", "y")


def never_at_rest_with_a_note() -> System[Plant]:
    """The same with a field that the action does not claim to recompute."""
    return _depends_on_itself("copy")
