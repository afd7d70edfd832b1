"""A small system whose messages are one value: a set of numbers, from which an action chooses."""

from typing import Any, NewType

from clusterproof import Component, System, choose, require, state

Letter = NewType("Letter", int)


@state
class Mail:
    """Numbers on their way, as one value."""

    sent: frozenset[int] = frozenset()
    last: int = 0


post = Component("post")


@post.action
def send(s: Mail, number: Letter) -> None:
    """One more number."""
    s.sent |= {number}


@post.action
def receive(s: Mail) -> None:
    """Any of the numbers that come after the last one, unless there is a large one."""
    require(not any(number > 9 for number in s.sent))
    s.last = choose(number for number in s.sent if number == s.last + 1)


def mail_system(numbers: int) -> System[Any]:
    """Return the system with so many numbers."""
    return System(Mail(), components=[post], domains={Letter: range(numbers)})
