"""Lazy imports, frozendicts and unpacking in comprehensions hide nothing from a check."""

import runpy
import sys
from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.operators.checking import answers, new, system_of

from clusterproof.runtime.pushdown import with_pushdown

pytestmark = [
    pytest.mark.skipif(sys.version_info < (3, 15), reason="needs Python 3.15"),
    pytest.mark.usefixtures("in_empty_folder"),
]

SPECIFICATION = """
from clusterproof import Claims, Component, System, always, claim, state
{above}

@state
class Counter:
    value: {field}

clerk = Component("clerk")

@clerk.action
def count(s: Counter) -> None:
    {step}

@always
def is_small(s: Counter) -> Claims:
    yield claim({condition}, "the value is small")

system = System(Counter(), components=[clerk], properties=[is_small])
"""
COIN = "import random\ndef toss(): return 2 if random.random() < 1e-12 else 1\n"

OPERATOR = """
{above}

def reconcile(api, name):
    if {is_first}:
        child = {{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {{"name": name}}}}
        api.apply(child, owner=api.get("Thing", name))
"""
ONCE = "def is_first(seen, name):\n    was_seen = name in seen\n    seen.add(name)\n    return not was_seen\n"


def checked(step, *, above="", field="int = 0", condition="s.value < 2"):
    """Check a specification with one field, one action and one property."""
    Path("counter.py").write_text(SPECIFICATION.format(above=above, field=field, step=step, condition=condition))
    return run_command("check", "counter.py:system")


@pytest.mark.parametrize(
    ("above", "step"),
    [
        ("lazy import random", "s.value = 2 if random.random() < 1e-12 else 1"),
        ("lazy from lazy_coin import toss", "s.value = toss()"),
        (COIN + "COINS = frozendict(fair=toss)", "s.value = COINS['fair']()"),
    ],
    ids=["lazy module", "lazy function", "function in a frozendict"],
)
def test_a_random_number_is_noticed(above, step):
    """An action that may draw a random number is not proved."""
    Path("lazy_coin.py").write_text(COIN)

    done = checked(step, above=above)

    assert done.code in (2, 4)
    assert "the result of random.random() changes" in done.said


def test_an_import_that_is_not_reached_may_be_missing():
    """A lazy import of a missing module does no harm while no step uses it."""
    assert checked("s.value = absent.value if s.value > 1 else 1", above="lazy import absent").code == 0


def test_a_frozendict_in_the_state_is_refused():
    """Two frozendicts with different orders are equal, so a search would overlook the second."""
    field = "tuple[frozendict, int] = (frozendict(a=0, b=0), 0)"
    step = "s.value = frozendict(reversed(s.value[0].items())), int(next(iter(s.value[0])) == 'b')"

    done = checked(step, field=field, condition="s.value[1] == 0")

    assert done.code == 2
    assert "value contains a frozendict" in done.err


@pytest.mark.parametrize("condition", ["not any(*(m == 2, m == 3) for m in s)", "all(*(m != 2, m != 3) for m in s)"])
def test_unpacking_survives_predicate_pushdown(condition):
    """A condition that unpacks for each member of a set keeps its results when it is recompiled."""
    file = Path("condition.py").resolve()
    file.write_text(f"def is_small(s):\n    return {condition}\n")
    written = runpy.run_path(str(file))["is_small"]

    recompiled = with_pushdown(written)

    assert recompiled is not written
    assert (recompiled({1}), recompiled({1, 2})) == (True, False)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("above", "is_first"),
    [
        ("lazy import lazy_memory", "lazy_memory.is_first(lazy_memory.SEEN, name)"),
        ("lazy from lazy_memory import SEEN, is_first", "is_first(SEEN, name)"),
        (ONCE + "SEEN = frozendict(things=set())", "is_first(SEEN['things'], name)"),
    ],
    ids=["lazy module", "lazy names", "set in a frozendict"],
)
def test_the_memory_of_an_operator_is_followed(above, is_first):
    """An operator that tries only once gets the answers that it gets with a plain global."""
    Path("lazy_memory.py").write_text(ONCE + "SEEN = set()\n")
    Path("plain.py").write_text(OPERATOR.format(above=ONCE + "SEEN = set()", is_first="is_first(SEEN, name)"))
    Path("newer.py").write_text(OPERATOR.format(above=above, is_first=is_first))

    plain, newer = (answers(system_of(Path(file).resolve(), [new()])) for file in ("plain.py", "newer.py"))

    assert "REFUTED" in {each.verdict.name for each in plain.values()}
    assert {name: each.verdict for name, each in newer.items()} == {name: each.verdict for name, each in plain.items()}
