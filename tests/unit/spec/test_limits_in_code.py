"""Code that can never see what it looks for limits a proof: unknown labels, and entries of networks."""

import runpy

import pytest

from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict

SPEC = """
from enum import Enum
from clusterproof import *
from clusterproof.networks import Bag, Fifo, Network

@state
class Key:
    sender: str = "a"
    to: str = "b"

@state
class Log:
    sent: tuple[int, ...] = ()

@state
class Desk:
    sent: {field}[Key] = frozenset()
    log: Log = Log()
    last: Key | None = None
    revoked: frozenset[Key] = frozenset()
    before: {field}[Key] = frozenset()

network, OLD = Network("sent", "{kind}"), frozenset(["cs"])

@process(ids=[0, 1])
async def clerk(s: Desk, me: int) -> None:
    await label("post")
    require({guard})
    network.send(s, Key())

@process
async def boss(s: Desk) -> None:
    await label("post")

BOSSES, KEYS, Place = [boss], frozenset([Key()]), Enum("Place", "post")

def is_at(s, place):
    return clerk.at(s, 0) == place

def size(things):
    return len(things)

@always
def holds(s: Desk):
    here = clerk.at(s, 0)
    yield claim(bool({expression}) or True, "it holds")

@leads_to
def leaves(s: Desk):
    return Whenever(given=is_at(s, "cs"), then=False)

@always
def gets_in(s: Desk):
    yield claim(is_at(s, "cs"), "it is inside")

system = System(Desk(), components=[clerk, boss, network], properties=[{name}])
"""


@pytest.fixture
def result_of(tmp_path):
    def checked(expression="True", *, guard="True", kind="bag", name="holds"):
        field = {"bag": "Bag", "fifo": "Fifo", "set": "frozenset"}[kind]
        path = tmp_path / "desk.py"
        path.write_text(SPEC.format(expression=expression, guard=guard, kind=kind, field=field, name=name))
        return check_system(runpy.run_path(str(path))["system"], audit=False).properties[0]

    return checked


@pytest.mark.parametrize(
    "expression",
    [
        'clerk.at(s, 0) == "cs"',
        'here in ("cs", "in")',
        "here in OLD",
        'is_at(s, "cs")',
        '[clerk.at(s, c) for c in (0, 1)].count("cs")',
        'here == clerk.at(s, 1) == "cs"',
        's.clerk[0].at != "cs"',
        'here == boss.at(s) == "cs"',
        'any(each.at(s) == "cs" for each in BOSSES)',
        'any(BOSSES[n].at(s) == "cs" for n in range(1))',
        '(here, s.last) == ("cs", None)',
        "here == Place.post",
    ],
)
def test_only_unknown_labels_prove_nothing(result_of, expression):
    """The reason has the place, and the labels that exist."""
    result = result_of(expression)

    assert result.verdict is Verdict.UNDETERMINED
    assert "(desk.py:" in result.reason
    assert result.reason.endswith("post, done.")


def test_an_unknown_label_leaves_a_refutation(result_of):
    """A property that it keeps from making any claim is not merely skipped."""
    assert result_of(name="gets_in").verdict is Verdict.REFUTED
    assert result_of(name="leaves").verdict is Verdict.UNDETERMINED


@pytest.mark.parametrize(
    "expression",
    [
        "len(s.sent) <= 1",
        "size(list(s.sent)) == 2",
        "sum(1 for _ in s.sent) < 2",
        "any(isinstance(m, Key) for m in s.sent)",
        "any(m == Key() for m in s.sent)",
        "Key() in s.sent",
        "s.last in s.sent",
        "s.sent & s.revoked",
        "s.sent.isdisjoint(KEYS)",
        "any(m in KEYS for m in s.sent)",
        "any(key in s.sent for key in KEYS)",
        "[*s.sent].count(Key())",
    ],
)
def test_entries_that_are_taken_for_messages_limit_a_proof(result_of, expression):
    """The verdict says what to write."""
    assert str(result_of(expression)).endswith("pairs, and not messages. Write network.waiting(s).")


def test_an_action_that_counts_queues_limits_every_proof(result_of):
    """A set has no such entries."""
    assert "reads queues" in str(result_of(guard="len(s.sent) < 2", kind="fifo"))
    assert result_of(guard="len(s.sent) < 2", kind="set").limits == ()


@pytest.mark.parametrize(
    "expression",
    [
        'here in ("cs", "post")',
        'is_at(s, "done") or is_at(s, "cs")',
        "here == clerk.at(s, 1)",
        '"po" in here',
        '(here, s.last) == ("post", None) or here == boss.at(s)',
        "s.sent & s.before or s.sent == frozenset() or s.sent.isdisjoint({(Key(), 1)})",
        "any(m in KEYS for m, _ in s.sent) or any(entry.count(Key()) for entry in s.sent)",
        'here[0] == "p"',
        'here.startswith("p") or here == "cs"',
        "not s.sent or len(s.sent) > 0 or len(s.sent) >= 1",
        "sum(n for m, n in s.sent if isinstance(m, Key)) < 2 or (Key(), 1) in s.sent",
        "len(network.waiting(s, Key)) + len(s.log.sent) < 2",
        "[m for m in s.sent] and [isinstance(m, Key) for m in network.waiting(s)]",
    ],
)
def test_right_code_has_no_limit(result_of, expression):
    """One right label is enough, and a test for emptiness is fine."""
    assert str(result_of(expression)) == "holds: PROVED"


def test_a_network_lists_the_messages_of_some_classes(result_of):
    """Equal messages count separately."""
    done = 'sum(clerk.at(s, c) == "done" for c in (0, 1))'
    is_right = f"len(network.waiting(s, Key)) == {done} and not network.waiting(s, Log)"

    assert result_of(f"1 / ({is_right})").verdict is Verdict.PROVED
