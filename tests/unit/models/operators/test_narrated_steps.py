"""A step that says what it did."""

from clusterproof import Arrow, Claims, Component, System, always, choose, claim, narrate, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.render.mermaid import sequence_diagram
from clusterproof.checker.render.text import trace_text


@state
class Account:
    paid: int = 0


client = Component("client")


@client.action
def pay(s: Account) -> None:
    require(s.paid == 0)
    s.paid = choose([1, 2, 3])
    narrate(f"ann pays {s.paid}", by="ann", arrows=[Arrow("ann", "bank", f"pay {s.paid}", lost=True)])


@always
def never_two(s: Account) -> Claims:
    yield claim(s.paid != 2, "two is never paid")


def test_trace_shows_the_line_of_the_outcome_that_was_taken():
    """The line and the arrows are those of the chosen outcome, and the step keeps its name for replays."""
    trace = check_system(System(Account(), components=[client], properties=[never_two])).properties[0].traces[0]

    assert "1  ann pays 2" in trace_text(trace, "")
    assert "L0-xL1: pay 2 (lost)\n" in sequence_diagram(trace)
    assert trace.run["steps"] == [["client.pay()", "2"]]
