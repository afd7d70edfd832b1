"""How the learner treats a property that treats ids differently, after it seemed to treat them alike."""

from typing import NewType

from clusterproof import Claims, Component, Map, System, always, claim, evolve, state
from clusterproof.checker.search.engines.learned.learning.learner import Learner
from clusterproof.checker.search.engines.learned.orbits.classes import find_classes
from clusterproof.checker.search.shared.monitor import Finding
from clusterproof.checker.search.shared.options import Options
from clusterproof.runtime.compiled import Compiled

Guest = NewType("Guest", str)
GUESTS = [Guest(f"g{number}") for number in range(3)]


@state
class Inn:
    """Which guests are excited, and the hour."""

    excited: Map[Guest, bool]
    hour: int = 0


@always
def calm_at_three(s: Inn, g: Guest) -> Claims:
    """At three o'clock a certain guest is calm; for other guests, the property does not read the hour."""
    yield claim(not (s.excited[g] and g.endswith("2") and s.hour == 3), "a certain guest is calm", g)


def inn() -> Compiled:
    """Return an inn whose guests may become excited at any hour."""
    staff = Component("staff")

    @staff.action
    def excite(s: Inn, g: Guest) -> None:
        """A guest becomes excited."""
        s.excited[g] = True

    @staff.action
    def pass_an_hour(s: Inn) -> None:
        """An hour passes."""
        s.hour = min(s.hour + 1, 4)

    start = Inn(excited=Map(dict.fromkeys(GUESTS, False)))
    return Compiled(System(start, components=[staff], properties=[calm_at_three], symmetric=[Guest]))


def test_what_was_learned_before_is_forgotten():
    """What was learned about a property while guests seemed alike is deleted when they turn out to be different."""
    compiled = inn()
    findings = [Finding(about) for about in compiled.property_instances(calm_at_three)]
    learner = Learner(compiled, findings, Options(), find_classes(compiled))
    first = compiled.schema.state(compiled.initial_rows()[0])
    one_excited = Map(dict.fromkeys(GUESTS, False) | {GUESTS[0]: True})

    def learn_at(hour: int) -> int:
        row = compiled.schema.row(evolve(first, excited=one_excited, hour=hour))
        learner.make_room(enumerate(row))
        learner.learn_state(0, row)
        return len({slot for segment in learner.states.segments for slot in segment.slots})

    looked_at_alike = learn_at(1)
    assert not learner.distinguished
    looked_at_when_told = learn_at(3)
    assert learner.distinguished == {calm_at_three: frozenset({Guest})}
    assert learn_at(2) == looked_at_when_told == 1 < looked_at_alike
