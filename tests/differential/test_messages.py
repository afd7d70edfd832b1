"""Records as messages with ids, compared with a plain search over tuples: same counts and answers in every mode."""

from typing import Any, NewType

import pytest
from differential.plain_search import MODES, plain_search
from hypothesis import given
from hypothesis import strategies as st
from support.harness.effort import repeated

from clusterproof import Claims, Component, Map, System, always, choose, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict

Node = NewType("Node", str)
NODES = tuple(map(Node, "ab"))
Rule = NewType("Rule", tuple[str, str, bool, bool])


@state
class Ping:
    """A message with two ids."""

    sender: Node
    to: Node


@state
class Pong:
    """Another type with the same fields."""

    sender: Node
    to: Node


KINDS: dict[str, Any] = {"ping": Ping, "pong": Pong}


@state
class Network:
    """Messages in transit, the last message of each node, and a log of received messages."""

    sent: frozenset[Ping | Pong] = frozenset()
    last: Map[Node, Ping | Pong | None] = Map(dict.fromkeys(NODES))
    log: tuple[Ping | Pong, ...] = ()


nodes = Component("nodes", each=Node)


@nodes.action
def follow(s: Network, n: Node, rule: Rule) -> None:
    """Send a message, possibly as the answer to a received one, and possibly remember the received one."""
    trigger, reaction, keeps, logs = rule
    to = n
    if trigger:
        received = choose(m for m in s.sent if isinstance(m, KINDS[trigger]) and m.to == n)
        to = received.sender
        s.last[n] = received if keeps else None
        if logs:
            require(len(s.log) < 2)
            s.log = (*s.log, received)
        s.sent -= {received}
    else:
        to = choose(other for other in s.last if other != n)
    s.sent |= {KINDS[reaction](sender=n, to=to)}


@always
def no_echo(s: Network) -> Claims:
    """Refuted by some rules."""
    yield claim(not any(isinstance(m, Pong) for m in s.last.values()), "nobody remembers a pong")


def plain_steps(network: Any, rules: Any) -> Any:
    """Yield the steps of the same rules on plain tuples."""
    sent, last, log = network
    for n in range(2):
        for trigger, reaction, keeps, logs in rules:
            if not trigger:
                yield sent | {(reaction, n, 1 - n)}, last, log
                continue
            for m in [m for m in sent if m[0] == trigger and m[2] == n]:
                if logs and len(log) >= 2:
                    continue
                kept = tuple((m if keeps else None) if i == n else last[i] for i in range(2))
                yield sent - {m} | {(reaction, n, m[1])}, kept, (*log, m) if logs else log


some_rules = st.tuples(
    st.sampled_from(("", "ping", "pong")), st.sampled_from(("ping", "pong")), st.booleans(), st.booleans()
)


@pytest.mark.parametrize("mode", MODES, ids=str)
@repeated(10)
@given(rules=st.lists(some_rules, min_size=2, max_size=3, unique=True))
def test_records_mean_what_tagged_tuples_mean(mode, rules):
    """A system that exchanges records has the same states and the same answer as one with plain tuples."""
    reached, transitions = plain_search([(frozenset(), (None, None), ())], lambda state: plain_steps(state, rules))
    broken = any(m and m[0] == "pong" for _, last, _ in reached for m in last)

    system = System(Network(), components=[nodes], properties=[no_echo], domains={Rule: rules}, symmetric=[Node])
    result = check_system(system, **mode.options)

    assert result.properties[0].verdict is (Verdict.REFUTED if broken else Verdict.PROVED)
    if mode.all_states and not broken:
        assert (result.states, result.transitions) == (len(reached), transitions)
    if mode.name == "symmetry" and not broken and result.full_states:
        assert result.states <= len(reached) <= result.full_states
