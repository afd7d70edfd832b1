"""System(fair=[weak(a, b)]): one fairness condition for several actions together, like WF(A or B) in TLA+."""

from typing import Any, NewType

import pytest

from clusterproof import (
    Claims,
    Component,
    Map,
    SetOf,
    SpecError,
    System,
    Whenever,
    again_and_again,
    always_eventually,
    claim,
    eventually_always,
    require,
    state,
    strong,
    weak,
)
from clusterproof.checker.results.verdict import Verdict
from clusterproof.runtime.compiled import Compiled

PROVED, REFUTED = Verdict.PROVED, Verdict.REFUTED
Node = NewType("Node", int)
NODES = tuple(map(Node, range(3)))


@state
class Ring:
    """A token moves around a ring of nodes; the node that has it may use it any number of times."""

    token: Node = Node(0)
    used: Map[Node, int] = Map(dict.fromkeys(NODES, 0))
    calm: SetOf[Node] = SetOf(NODES)


nodes = Component("nodes")


@nodes.action
def use(s: Ring, n: Node) -> None:
    """Use the token."""
    require(s.token == n)
    s.used[n] = 1 - s.used[n]


@nodes.action
def pass_on(s: Ring, n: Node) -> None:
    """Pass the token to the next node."""
    require(s.token == n)
    s.token = Node((n + 1) % len(NODES))


@nodes.action
def calm_down(s: Ring, n: Node) -> None:
    """Calm a node, which does not affect the token."""
    s.calm.add(n)


@always_eventually
def the_first_has_it(s: Ring) -> Claims:
    """The first node gets the token again and again."""
    yield claim(s.token == 0, "the first node has the token")


@eventually_always
def all_are_calm(s: Ring) -> Claims:
    """All nodes are calm in the end, which needs a fairness condition for each node."""
    yield claim(s.calm.is_full(), "everybody is calm")


def ring(*promises: Any) -> System[Ring]:
    """Return a ring of three nodes with these fairness conditions."""
    return System(Ring(), components=[nodes], properties=[the_first_has_it, all_are_calm], fair=promises)


@pytest.mark.parametrize(
    ("promises", "returns", "calm"),
    [
        ((), REFUTED, REFUTED),
        ((weak(nodes),), REFUTED, REFUTED),  # the node may use the token forever
        ((weak(use, pass_on),), REFUTED, REFUTED),
        ((weak(pass_on),), PROVED, REFUTED),  # some node can always pass it on
        ((weak(pass_on, each=Node),), PROVED, REFUTED),
        ((weak(use, calm_down, each=Node),), REFUTED, REFUTED),
        ((strong(pass_on), weak(calm_down, each=Node)), PROVED, PROVED),
        ((weak(pass_on), weak(calm_down)), PROVED, PROVED),  # calming a calm node is not a step
    ],
)
@pytest.mark.parametrize("options", [{}, {"reductions": False}])
def test_one_of_the_promised_actions_happens(check, promises, returns, calm, options):
    """A fairness condition for several actions guarantees only that one of them happens."""
    result = check(ring(*promises), **options)

    assert [one.verdict for one in result.properties] == [returns, calm]


def test_an_action_that_others_replace_is_named(check):
    """If the fair group only repeats one action, the trace says that the others may never happen."""
    trace = check(ring(weak(nodes))).traces[0]

    assert {step.action for step in trace.steps[trace.loop_from :]} == {"use"}
    assert any(
        "may never happen, as it is promised only together with other actions" in note for note in trace.why.notes
    )


@again_and_again
def who_uses_it_has_it(s: Ring, n: Node) -> Whenever:
    """This holds, because `then` is true whenever `given` is."""
    return Whenever(given=s.used[n] == 1, then=s.token == n or s.used[n] == 1)


@again_and_again
def use_makes_it_return(s: Ring) -> Whenever:
    """This is violated if the token stays with another node."""
    return Whenever(given=s.used[Node(1)] == 1, then=s.token == 0)


@again_and_again
def it_goes_around(s: Ring) -> Whenever:
    """This holds without fairness, because `then` is true whenever `given` is."""
    return Whenever(given=s.token == 1, then=s.token in (0, 1))


@pytest.mark.parametrize("options", [{}, {"reductions": False}, {"symmetry": False}])
def test_what_recurs_makes_something_else_recur(check, options):
    """@again_and_again means that infinitely often `given` implies infinitely often `then`, like []<>P => []<>Q."""
    system = ring()
    system.properties = [who_uses_it_has_it, use_makes_it_return, it_goes_around]
    results = check(system, **options).properties
    verdicts = {one.name: one.verdict for one in results}

    assert verdicts == {"who-uses-it-has-it": PROVED, "use-makes-it-return": REFUTED, "it-goes-around": PROVED}
    system.fair = [weak(pass_on)]
    assert check(system, properties=["use-makes-it-return"], **options).verdict is PROVED


def test_what_is_no_promise_is_refused():
    """A wrong fairness condition is refused with a message that explains the mistake."""
    with pytest.raises(SpecError, match=r"write fair=\[weak\(send, receive\)\]"):
        System(Ring(), components=[nodes], fair=[weak])  # type: ignore[list-item]
    with pytest.raises(SpecError, match=r"weak\(\) promises nothing"):
        weak()
    with pytest.raises(SpecError, match="no component of this system has these actions"):
        Compiled(System(Ring(), fair=[weak(use)]))
