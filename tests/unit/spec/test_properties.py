"""Properties make claims about a state or a step, and record what each claim depends on."""

from typing import Any

import pytest
from support.systems.language import HOUSE, A, B, C, House, Id, judged

from clusterproof import (
    Claims,
    Property,
    SpecError,
    StepInfo,
    System,
    Whenever,
    always,
    always_eventually,
    choose,
    claim,
    eventually_always,
    evolve,
    leads_to,
    reachable,
    require,
    step,
)
from clusterproof.errors import UserCodeError
from clusterproof.runtime.compiled import Compiled


@always
def two_clauses(c: House) -> Claims:
    """The door is open and the hall is small.

    This second paragraph is for readers of the source.
    """
    yield claim(c.door, "the door is open")
    yield claim(c.hall.size < 3 and c.door, "the hall is small", A, B)


def test_each_claim_knows_what_it_was_judged_by():
    """Each claim records the slots that were read since the previous claim."""
    judgement = judged(two_clauses)
    (first, door), (second, size) = judgement.claims

    assert judgement.holds
    assert (first.says, second.about) == ("the door is open", (A, B))
    assert len(door) == len(size) == 1
    assert judgement.reads == door + size


def test_a_claim_that_reads_nothing_new_is_judged_by_all():
    """A claim without new reads depends on everything that was read before."""

    @always
    def twice(c: House) -> Claims:
        """Two claims that read the same slot."""
        yield claim(c.door, "open")
        yield claim(not c.door, "closed")

    judgement = judged(twice)

    assert [slots for _, slots in judgement.claims] == [judgement.reads, judgement.reads]
    assert not judgement.holds


def test_no_claim_is_no_failure():
    """A property without a claim about a state holds there."""

    @always
    def silent(c: House) -> Claims:
        """Makes a claim only if there is an owner."""
        if c.owner is not None:
            yield claim(c.door, "open")

    assert judged(silent).claims == ()
    assert judged(silent).holds


def test_a_property_has_a_name_a_line_and_parameters():
    """A property has its name with dashes, the first line of its docstring, and parameters for objects."""

    @step(name="given-name", needs=["drain"], timed_only=True)
    def a_step(before: House, after: House, by: StepInfo, i: Id) -> Claims:
        """Makes a claim about a step."""
        yield claim(before == after, by.action, i)

    assert (two_clauses.name, two_clauses.doc) == ("two-clauses", "The door is open and the hall is small.")
    assert (a_step.name, a_step.needs, a_step.timed_only) == ("given-name", ("drain",), True)
    assert a_step.parameters == {"i": Id}
    assert a_step.wants_step
    assert (a_step.states, two_clauses.states) == (2, 1)
    assert repr(two_clauses) == "<always property two-clauses>"


def test_every_kind_keeps_its_name():
    """Each decorator gives its own kind of property."""

    def body(c: House) -> Claims:
        yield claim(c.door, "open")

    made = [decorate(body).kind for decorate in (always, eventually_always, always_eventually, reachable)]
    made += [step(lambda before, after: iter(())).kind, leads_to(lambda c: Whenever(given=True, then=True)).kind]

    assert made == ["always", "eventually_always", "always_eventually", "reachable", "step", "leads_to"]


def test_a_template_is_instantiated_per_object():
    """A property with a parameter has one instance for each id, with a readable name."""

    @always
    def is_lit(c: House, i: Id) -> Claims:
        """The lamp is lit."""
        yield claim(i in c.lit, "it is lit", i)

    compiled = Compiled(System(HOUSE))
    instances = compiled.property_instances(is_lit)
    (row,) = compiled.initial_rows()

    assert [instance.arguments for instance in instances] == [(A,), (B,), (C,)]
    assert [instance.object_name for instance in instances] == ["lamps/a", "lamps/b", "lamps/c"]
    assert [compiled.judge(instance, row).holds for instance in instances] == [True, True, False]


def test_a_step_property_sees_both_states():
    """A step property reads the state before and the state after separately."""

    @step
    def grows(before: House, after: House) -> Claims:
        """The hall does not shrink."""
        yield claim(after.hall.size >= before.hall.size, "it grows")

    bigger = evolve(HOUSE, hall=evolve(HOUSE.hall, size=1))

    assert judged(grows, HOUSE, bigger).holds
    assert not judged(grows, bigger, HOUSE).holds
    assert len(judged(grows, HOUSE, bigger).reads) == 2


def test_the_step_info_may_follow_other_parameters():
    """A step property gets its StepInfo and its ids in the parameters of these types, in any order."""

    @step
    def by_whom(before: House, after: House, i: Id, by: StepInfo) -> Claims:
        """Repeats its arguments."""
        yield claim(i in before.lit, by.action, i)

    compiled, info = Compiled(System(HOUSE)), StepInfo(component="tester", action="switch")
    (row,) = compiled.initial_rows()
    judgement = compiled.judge(compiled.property_instances(by_whom)[0], row, row, info)

    assert ([made for made, _ in judgement.claims], judgement.step) == ([claim(True, "switch", A)], info)


def test_only_step_properties_get_a_step_info():
    """A property about one state that asks for a StepInfo is refused."""

    @always
    def by_whom(c: House, by: StepInfo) -> Claims:
        """Asks who acts."""
        yield claim(c.door, by.action)

    with pytest.raises(SpecError, match=r"by-whom\(by\): only a property with @step"):
        Compiled(System(HOUSE)).property_instances(by_whom)


def test_a_response_has_two_halves():
    """leads_to returns the condition, and what must follow."""

    @leads_to
    def answered(c: House) -> Whenever:
        """An open door is answered."""
        return Whenever(given=c.door, then=c.owner is not None)

    assert judged(answered).response == Whenever(given=True, then=False)


def in_property(body: Any) -> Property[Any]:
    """Return an always property that runs this code before its claim."""

    def careless(c: House) -> Claims:
        body(c)
        yield claim(c.door, "open")

    return always(careless)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "text"),
    [
        (lambda c: setattr(c, "door", False), "assigns to the state, but may only read it"),
        (lambda c: c.lit.add(C), "may only read it"),
        (lambda c: c.rooms.__setitem__(A, 3), "may only read it"),
        (lambda c: c.lamps.__delitem__(A), "may only read it"),
        (lambda c: c.lamps.add(HOUSE.hall), "may only read it"),
        (lambda c: choose((1, 2)), "a property cannot choose"),
        (lambda c: require(False), r"calls require\(\), which only actions may do"),
        (lambda c: c.lamps[C], r"lamps\[c\] does not exist in this state"),
        (lambda c: claim(1, "one"), "a claim holds or it does not"),
        (lambda c: claim(c.owner, "owner"), "a claim holds or it does not"),
        (lambda c: Whenever(given=c.owner, then=True), r"Whenever\(given=None\): a condition holds or it does not"),
    ],
)
def test_misuse_in_a_property_is_taught(body: Any, text: str):
    """A property that writes, chooses, or relies on the truth of a collection is refused, with its name."""
    with pytest.raises(SpecError, match=text) as caught:
        judged(in_property(body))

    assert str(caught.value).startswith("careless")


@pytest.mark.parametrize("returned", [True, None, claim(True, "x"), [True], ["text"]])
def test_what_is_no_claim_is_refused(returned: object):
    """A property that returns something other than claims is refused."""
    with pytest.raises(SpecError, match=r"yield claim\(condition"):
        judged(always(lambda c: returned))


@pytest.mark.parametrize("returned", [False, claim(False, "x"), [claim(False, "x")], iter([claim(False, "x")])])
def test_a_generator_may_not_return_claims(returned: object):
    """A property that yields some claims and returns others is refused, because Python drops the returned ones."""

    def mixed(c: House) -> Claims:
        yield claim(c.door, "open")
        return returned

    with pytest.raises(SpecError, match="mixed yields claims, but also returns"):
        judged(always(mixed))


def never_true(c: House) -> Claims:
    """A part of a property."""
    yield claim(False, "x")


def forgets_yield(c: House) -> Claims:
    """Its second claim is lost."""
    yield claim(True, "y")
    claim(False, "x")


def forgets_yield_from(c: House) -> Claims:
    """The claim of the other function is lost."""
    yield claim(True, "y")
    never_true(c)


def has_a_forgetful_part(c: House) -> Claims:
    """The mistake is in the function that it calls."""
    yield from forgets_yield(c)


@pytest.mark.parametrize(
    ("function", "lost"),
    [(forgets_yield, "claim"), (forgets_yield_from, "never_true"), (has_a_forgetful_part, "claim")],
)
def test_a_claim_without_yield_is_refused(function, lost: str):
    """A property that makes a claim and does not yield it is refused, because it would be proved without it."""
    with pytest.raises(SpecError, match=rf"the result of {lost}\(...\) is not used"):
        judged(always(function))


def test_a_response_is_a_whenever():
    """A leads_to that does not return a Whenever is refused."""
    with pytest.raises(SpecError, match=r"returns Whenever\(given, then\)"):
        judged(leads_to(lambda c: True))


def test_an_exception_in_a_property_names_it():
    """An exception of the user's code in a property is distinguished from an error in the specification."""
    with pytest.raises(UserCodeError, match="careless raised ZeroDivisionError"):
        judged(in_property(lambda c: 1 / 0))


def test_parameters_of_properties_are_annotated():
    """Parameters of a property need types, and a property needs one state, or two for a step."""
    with pytest.raises(SpecError, match="annotate c"):
        _ = always(lambda c: iter(())).parameters
    with pytest.raises(SpecError, match=r"write def <lambda>\(state: S\) for @always"):
        _ = always(lambda: iter(())).parameters
    with pytest.raises(SpecError, match=r"write def <lambda>\(before: S, after: S\) for @step"):
        _ = step(lambda before: iter(())).parameters


def test_a_plain_function_is_no_property():
    """A function without its decorator is refused as a property."""
    with pytest.raises(SpecError, match="test_a_plain_function_is_no_property is a plain function"):
        System(HOUSE, properties=[test_a_plain_function_is_no_property])  # type: ignore[list-item]
