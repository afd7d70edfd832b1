"""What a driver may do, and what `conforms` says about one that is wrong."""

import asyncio
import itertools
import threading
import uuid
from typing import Any, NewType

import pytest

from clusterproof import Claims, Component, Serial, System, Table, Timer, always, choose, claim, fresh, require, state
from clusterproof.conformance import Driver, DriverError, Mismatch, conforms, invisible


@state
class Jar:
    """A jar with room for three coins."""

    coins: int = 0


hand, thief = Component("hand"), Component("thief")


@hand.action
def add(s: Jar) -> int:
    """Add a coin, and count."""
    require(s.coins < 3)
    s.coins += 1
    return s.coins


@hand.action
def take(s: Jar) -> int:
    """Take one coin or two, whatever comes."""
    taken = choose([n for n in (1, 2) if n <= s.coins])
    s.coins -= taken
    return taken


@thief.fault
def steal(s: Jar) -> None:
    """Empty the jar."""
    require(s.coins > 0)
    s.coins = 0


JAR = System(Jar(), components=[hand])


class Jars(Driver):
    """A correct jar, which takes two coins if it can."""

    refused = ValueError

    def __init__(self):
        self.coins = 0

    def add(self):
        if self.coins == 3:
            raise ValueError
        self.coins += 1
        return self.coins

    def take(self):
        if not self.coins:
            raise ValueError
        taken = min(self.coins, 2)
        self.coins -= taken
        return taken


def jars(**members: Any) -> type[Jars]:
    """Return the driver with other members."""
    return type("Changed", (Jars,), members)


def failure(driver: Any, system: System[Any] = JAR, **options: Any) -> str:
    """Return the text of the failure, with single spaces."""
    with pytest.raises(Mismatch) as raised:
        conforms(system, driver, **{"steps": 200, **options})
    return " ".join(str(raised.value).split())


@pytest.mark.slow
def test_the_code_chooses_among_the_allowed_results() -> None:
    """Any result that `choose` allows passes, and another one fails with the allowed ones."""
    greedy = jars(take=lambda self: 3 if self.coins == 3 else Jars.take(self))

    assert conforms(JAR, Jars, steps=200).complete
    assert "4 take() -> 3 allowed 1 or 2" in failure(greedy)


@pytest.mark.slow
@pytest.mark.parametrize("refused", [lambda result: result is None, lambda _self, result: result is None])
def test_a_result_may_be_a_refusal(refused: Any) -> None:
    """`refused` may be a function of the result, with or without `self`."""
    quiet = jars(
        refused=refused,
        add=lambda self: None if self.coins == 3 else Jars.add(self),
        take=lambda self: Jars.take(self) if self.coins else None,
    )

    assert conforms(JAR, quiet, steps=100).refused.keys() == {"add", "take"}


@pytest.mark.slow
def test_forbidden_calls_can_be_left_out() -> None:
    """No forbidden call is made of a precondition, or of a driver without `refused`, and the report says so."""
    assert conforms(JAR, Jars, preconditions=[take], steps=100).refused.keys() == {"add"}
    assert "the driver has no `refused`" in str(conforms(JAR, jars(refused=()), steps=100))


@pytest.mark.slow
def test_code_may_give_up_only_if_that_is_allowed() -> None:
    """With `may_refuse` a refusal passes, and the report names an action that was never accepted."""
    lazy = jars(take=lambda _: int("no"))

    assert "refused a call that the specification allows" in failure(lazy)
    assert conforms(JAR, lazy, may_refuse=["take"], steps=100).not_reached == ["never accepted: take"]


@pytest.mark.slow
def test_budgets_limit_hidden_and_visible_faults() -> None:
    """A hidden fault explains one loss but not two, and a visible one is not called beyond its budget."""
    robbed = System(Jar(), components=[hand, thief], budgets={steal: 1})
    leaking = jars(add=lambda _: 1)
    once = jars(steal=lambda self: vars(self).update(coins=0, steal=None))

    assert "3 add() -> 1 allowed 2" in failure(leaking, robbed, hidden=[steal], skip=[take])
    assert conforms(robbed, once, steps=200).accepted["steal"] > 0


def test_observed_fields_are_compared() -> None:
    """A wrong field fails although all answers are right."""
    assert "coins is 1, the specification says 2" in failure(jars(observe=lambda self: {"coins": min(self.coins, 1)}))


def test_a_false_claim_fails() -> None:
    """A run that the specification allows fails if it breaks a property."""

    @always
    def never_full(s: Jar) -> Claims:
        yield claim(s.coins < 3, "there is room")

    assert "never-full: there is room" in failure(Jars, System(Jar(), components=[hand], properties=[never_full]))


def test_a_failure_that_does_not_come_again_is_called_so() -> None:
    """The report says that the same calls have passed."""
    calls = itertools.count()

    assert "passed the second time" in failure(jars(add=lambda self: Jars.add(self) + (next(calls) == 5)))


def test_exceptions_and_hangs_are_failures_with_their_line() -> None:
    """The failure shows the calls so far, and where the code has raised or waits."""
    blocking = jars(take=lambda _: threading.Event().wait())

    assert "raised at test_drivers.py:" in failure(jars(add=lambda _: 1 / 0))
    hang = failure(blocking, calls=["take()"], timeout=0.5)
    assert "1 take() -> no answer within 0.5 s" in hang
    assert "waits at test_drivers.py:" in hang


class AsyncJars(Jars):
    """Counts before it sleeps, so that overlapping calls lose a coin."""

    async def start(self):
        self.loop = asyncio.get_running_loop()

    async def add(self):
        assert asyncio.get_running_loop() is self.loop
        coins = self.coins
        await asyncio.sleep(0)
        self.coins = coins
        return super().add()


@pytest.mark.slow
def test_async_methods_are_awaited_and_overlap_as_tasks() -> None:
    """The jar passes one call at a time, and fails with two."""
    conforms(JAR, AsyncJars, steps=100)

    assert "no order of the overlapping calls" in failure(AsyncJars, threads=2, steps=600)


@pytest.mark.slow
def test_overlapping_calls_keep_their_preconditions() -> None:
    """Calls overlap only if each is possible in every order."""
    lock = threading.Lock()

    def locked(method: Any) -> Any:
        def call(self: Jars) -> int:
            with lock:
                return method(self)

        return call

    reached = conforms(JAR, jars(refused=(), add=locked(Jars.add), take=locked(Jars.take)), threads=3, steps=450)

    assert reached.overlapping > 0


# ---------------------------------------------------------------- ids and time
Ticket = NewType("Ticket", str)


@state
class Coat:
    """A coat in the cloakroom."""

    left: Timer = Timer()


@state
class Cloakroom:
    """Coats by their tickets."""

    coats: Table[Ticket, Coat]
    serial: Serial = 0


guest, porter, printer = Component("guest", urgent=False), Component("porter"), Component("printer")


@guest.action
def hand_in(s: Cloakroom) -> Ticket:
    """Get a ticket that lasts five seconds."""
    return s.coats.add(Coat(left=Timer(5)))


@guest.action
def fetch(s: Cloakroom, ticket: Ticket) -> None:
    """Get the coat back."""
    require(ticket in s.coats)
    del s.coats[ticket]


@porter.action
def clear(s: Cloakroom, ticket: Ticket) -> None:
    """Remove a coat whose time is over."""
    require(ticket in s.coats and s.coats[ticket].left.due())
    del s.coats[ticket]


@printer.action
def number(s: Cloakroom) -> Serial:
    """Return a serial number."""
    s.serial = fresh
    return s.serial


EMPTY = Cloakroom(coats=Table([Ticket("t0"), Ticket("t1")]))
CLOAKROOM = System(EMPTY, components=[guest, porter])
IDS: dict[str, Any] = {"hidden": [clear], "fresh_ids": {Ticket: "equality"}}


class Cloakrooms(Driver):
    """Makes up its tickets."""

    refused = KeyError

    def __init__(self, seconds=5, ticket=uuid.uuid4):
        self.seconds, self.ticket, self.coats = seconds, ticket, {}

    def hand_in(self):
        self.coats[ticket := self.ticket()] = self.seconds
        return ticket

    def fetch(self, ticket):
        del self.coats[ticket]

    def wait(self, seconds):
        self.coats = {ticket: left - seconds for ticket, left in self.coats.items() if left > seconds}


@pytest.mark.slow
def test_made_up_ids_are_translated() -> None:
    """The driver gets its own ids back, the specification may use an id again, and the code may not."""
    assert conforms(CLOAKROOM, Cloakrooms, steps=400, **IDS).refused["fetch"] > 0
    assert "was another Ticket before" in failure(lambda: Cloakrooms(ticket=lambda: "same"), CLOAKROOM, **IDS)


@pytest.mark.slow
def test_a_table_is_observed_by_the_ids_of_the_code() -> None:
    """The code's own keys are translated, and a lost object is noticed."""

    def seeing(coats: Any) -> type:
        return type("Seeing", (Cloakrooms,), {"observe": lambda self: {"coats": coats(self)}})

    right = seeing(lambda self: {ticket: {"left": left} for ticket, left in self.coats.items()})

    assert conforms(CLOAKROOM, right, steps=200, **IDS).accepted["fetch"] > 0
    assert "observed coats is {}" in failure(seeing(lambda _: {}), CLOAKROOM, **IDS)


@pytest.mark.slow
@pytest.mark.parametrize("seconds", [4, 7])
def test_hidden_steps_happen_in_time(seconds: int) -> None:
    """A coat that is cleared too early or too late is noticed."""
    assert "fetch(t0)" in failure(lambda: Cloakrooms(seconds), CLOAKROOM, steps=2000, **IDS)


# ---------------------------------------------------------------- mistakes
class Numbers(Driver):
    """Counts nothing."""

    def number(self):
        return 1


class Timeless(Driver):
    """Has no clock."""

    hand_in, fetch = Cloakrooms.hand_in, Cloakrooms.fetch


MISTAKES: dict[str, tuple[Any, dict[str, Any]]] = {
    "there is no action 'takes'; did you mean take?": (jars(takes=Jars.take), {}),
    "hidden: there is no action 'ad'; did you mean add?": (Jars, {"hidden": ["ad"]}),
    "write skip=['add']": (Jars, {"skip": "add"}),
    "Changed has no method take": (jars(take=None), {}),
    "Changed.take has other parameters": (jars(take=lambda _self, _how: 0), {}),
    "is @invisible, but its name is taken": (jars(take=invisible(lambda _: 0)), {}),
    "making the driver raised ZeroDivisionError": (lambda: 1 / 0, {}),
    "Changed.close() raised ZeroDivisionError": (jars(close=lambda _: 1 / 0), {}),
    "observe(): there is no field 'coin'; did you mean coins?": (jars(observe=lambda _: {"coin": 0}), {}),
    "observe() returned None": (jars(observe=lambda _: None), {}),
    "neither an exception nor a function": (jars(refused="no"), {}),
    "give the class, Jars, without ()": (Jars(), {}),
    "dict is no Driver": (dict, {}),
    "nothing was tested": (Jars, {"skip": [add]}),
    "calls: there is no call 'add(1)'": (Jars, {"calls": ["add(1)"]}),
    "calls is empty": (Jars, {"calls": []}),
    "cannot judge take() here": (Jars, {"calls": ["take()"], "preconditions": [take]}),
    "write a number from 1 to 8": (Jars, {"threads": 0}),
    "Timeless has no method wait": (Timeless, {"system": CLOAKROOM, **IDS}),
    "the clock waits for hand.add, hand.take": (jars(wait=lambda _self, _seconds: None), {}),
    "is a serial number": (Numbers, {"system": System(EMPTY, components=[printer]), "skip": ["wait"]}),
}


@pytest.mark.parametrize("says", MISTAKES)
def test_mistakes_get_a_clear_error(says: str) -> None:
    """A wrong driver or argument is no mismatch of the code."""
    driver, options = MISTAKES[says]

    with pytest.raises(DriverError) as raised:
        conforms(**{"system": JAR, "driver": driver, "steps": 50, **options})

    assert says in str(raised.value)
