"""Whatever the user is told beside a verdict, and where the reports say it."""

from collections.abc import Iterable
from enum import Enum, auto
from typing import NamedTuple

from attrs import field

from clusterproof.data_classes import frozen


class Place(Enum):
    """Where the first screen has a notice. `-v` and the JSON have its whole text."""

    ASSUMED = auto()
    """After "Assumed:", because it is about the user's own objects or nodes, or weakens a proof."""
    SOURCES = auto()
    """There too, before all others and only as a short form: it is about which objects are deployed."""
    WITHOUT_TABLE = auto()
    """There too, unless there is a table of events, which says the same."""
    BESIDE_FINDINGS = auto()
    """There too, if something is REFUTED, because a finding may rest on it."""
    DETAILS = auto()
    """Nowhere, because it is a general assumption."""
    SCOPE = auto()
    """Nowhere, and even `-v` leaves it to the scope or to the warnings, as with the budget of an action."""
    UNREAD = auto()
    """After "Not checked:", because it names input that was left out."""
    OTHER_ENVIRONMENTS = auto()
    """There too, unless the report has these environments."""
    EXEMPT = auto()
    """There too, if it has a short form: some workloads need not recover."""
    CONDITION = auto()
    """After "Caveats:", because it says when no workload needs to recover."""
    CAVEAT = auto()
    """After "Caveats:", because it says what the input lacks. It is `about` its code in the JSON."""
    UNKNOWN_PODS = auto()
    """There too, unless a limit names the object that it is `about`."""
    TOGETHER = auto()
    """Above the last line of a run without an answer: some workloads are not searched separately."""
    WARNING = auto()
    """Among the warnings, because it is about the user's files."""
    DOUBTFUL = auto()
    """Among the warnings under `--strict`: the model ignores something that might change a verdict."""
    HARMLESS = auto()
    """Nowhere: the model ignores something that cannot change a verdict."""
    SPEED = auto()
    """Among the warnings, but neither `--strict` nor a test minds it."""
    REASON = auto()
    """In the reason for a verdict."""
    COUNT = auto()
    """There too, unless the report tells the reason once for several verdicts."""
    GROWTH = auto()
    """There too, in place of the advice to search longer: a field may grow without end."""
    HINDERED = auto()
    """There too, unless the report shows the other finding, which has kept the search from this verdict."""
    HINT = auto()
    """On a line of its own after the reason, because it says what to write."""


OF_READING = Place.ASSUMED, Place.UNREAD, Place.OTHER_ENVIRONMENTS
"""A subject's notices with these places only say how its input was read."""
IGNORED = Place.DOUBTFUL, Place.HARMLESS


class ShortForm(NamedTuple):
    """A few words that stand for a sentence in a list, as in "Assumed: the existence of Secret/keys"."""

    words: str
    """They have neither a first capital nor a full stop. A report says equal words once, with all their names."""
    names: tuple[str, ...] = ()
    """What takes the place of `{names}` in the words."""


@frozen
class Notice:
    """One thing to tell. Notices with the same text are equal, so that no report repeats it."""

    text: str
    short: ShortForm | None = field(default=None, eq=False)
    """What the first screen of a cluster says instead."""
    place: Place = field(default=Place.ASSUMED, eq=False)
    about: str = field(default="", eq=False)

    def __str__(self) -> str:
        return self.text


def as_notices(lines: Iterable[str | Notice], place: Place = Place.DETAILS) -> tuple[Notice, ...]:
    """The notices, in which a plain text gets this place."""
    return tuple(each if isinstance(each, Notice) else Notice(each, place=place) for each in lines)


def texts_at(notices: Iterable[Notice], *places: Place) -> list[str]:
    """The texts of those that have one of these places."""
    return [each.text for each in notices if each.place in places]
