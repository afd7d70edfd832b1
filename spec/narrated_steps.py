"""`narrate`: a step describes itself in one line. The line is no part of the state or of the step's name."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from contextvars import ContextVar

from clusterproof.data_classes import frozen
from clusterproof.runtime.recorder import current_recorder


@frozen
class Arrow:
    """A message that is sent and arrives within one step, for `narrate(arrows=[...])`."""

    sender: str
    """The lane of the sequence diagram where the arrow begins."""
    to: str
    """The lane where it ends."""
    text: str
    lost: bool = False
    """Whether the message never arrives."""


@frozen
class NarratedStep:
    """One call of `narrate`."""

    line: str
    by: str
    arrows: tuple[Arrow, ...]
    is_routine: bool
    choices: list[str]
    """The labels of the run that made the call. The list is complete once the run has ended."""


_COLLECTED: ContextVar[list[NarratedStep] | None] = ContextVar("clusterproof narrated steps", default=None)


def narrate(line: str, /, *, by: str = "", arrows: Sequence[Arrow] = (), routine: bool = False) -> None:
    """Describe this step in one line, which traces show instead of the action's name.

        narrate(f"{who} pays", by="client", arrows=[Arrow("client", "bank", "pay 3")])

    Args:
        line: the description. It is no part of the state.
        by: the lane of the step in a sequence diagram.
        arrows: the messages that the diagram shows for the step.
        routine: whether it only leads up to the next step of its lane, into which pictures then fold it.
    """
    collected, recorder = _COLLECTED.get(), current_recorder()
    if collected is not None and recorder is not None:
        collected.append(NarratedStep(line, by, tuple(arrows), routine, recorder.labels))


def is_narration_collected() -> bool:
    """Whether a trace is being written. Otherwise an action need not compute its line."""
    return _COLLECTED.get() is not None


@contextmanager
def collecting_narration() -> Iterator[list[NarratedStep]]:
    """Collect the calls of `narrate` within this context."""
    collected: list[NarratedStep] = []
    token = _COLLECTED.set(collected)
    try:
        yield collected
    finally:
        _COLLECTED.reset(token)
