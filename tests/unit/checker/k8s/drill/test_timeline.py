"""The outages in a timeline."""

from clusterproof.checker.k8s.drill.model.outcome import FOREVER
from clusterproof.checker.k8s.drill.simulate.timeline import DOWN, FAILING, Span, Timeline
from clusterproof.models.kubernetes.components.endpoints import Availability

UP, SOME, NONE = Availability


def test_an_outage_lasts_until_the_first_answer() -> None:
    """Two outages with a break are two, and one of 0 seconds is none."""
    timeline = Timeline.of([(0, NONE), (0, UP), (5, NONE), (15, SOME), (20, NONE), (50, UP)])

    assert [*timeline.spans(DOWN)] == [Span(5, 15), Span(20, 50)]
    assert (timeline.longest(DOWN), timeline.longest(FAILING)) == (Span(20, 50), Span(5, 50))


def test_the_last_value_holds_for_ever() -> None:
    """A Service that is down when a timeline ends stays down."""
    timeline = Timeline.of([(0, UP), (10, NONE), (30, UP)])

    assert timeline.until(29).longest(DOWN).seconds == FOREVER
    assert timeline.until(9).longest(DOWN).seconds == 0
