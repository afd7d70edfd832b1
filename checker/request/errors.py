"""Errors in what a user typed: one line that says what to write instead."""

import difflib
from collections.abc import Iterable

from clusterproof.checker.render.escape import printable
from clusterproof.wording import dashed

MAX_WORD_LENGTH = 100
"""A longer word gets no suggestion, because the time grows with the square of the length."""
MAX_TEXT_LENGTH = 1000
MAX_NAMES = 12
"""If there are more names, only a few are listed."""


class Place(str):
    """A line of a file as messages name it, such as `web.yaml:3: replicas`. It keeps file and line for annotations."""

    __slots__ = ("file", "line")
    file: str
    line: int

    @classmethod
    def of(cls, file: str, line: int, field: str = "", *, shown_as: str = "") -> Place:
        """The place of a line, or of a field on it."""
        made = cls(shown_as or f"{file}:{line}" + f": {field}" * bool(field))
        made.file, made.line = file, line
        return made


def inside(place: str, more: str) -> str:
    """A place with a more exact name appended. It stays a `Place` if it is one."""
    return Place.of(place.file, place.line, shown_as=place + more) if isinstance(place, Place) else place + more


class UsageError(Exception):
    """The command cannot be carried out as written; the text is one line."""

    place: str = ""
    """The option or the `Place` that is wrong, if `at` made the error."""
    problem: str = ""
    """The text after that place."""

    @classmethod
    def at(cls, place: str, problem: str) -> UsageError:
        """The error about an option, or about a line of a file."""
        error = cls(f"{place}: {problem}" if place else problem)
        error.place, error.problem = place, problem
        return error


class TooManyNodesError(UsageError):
    """A cluster has more nodes than one system can have."""


class NoWorkloadError(UsageError):
    """The manifests have no workload to check."""

    has_unread_parts: bool = False
    """Whether something was left out that may have one."""


def is_empty(error: BaseException | None) -> bool:
    """Whether an error only says that there is no workload. Such an environment fails no run beside others."""
    return isinstance(error, NoWorkloadError) and not error.has_unread_parts


def unknown(kind: str, word: str, known: Iterable[str], place: str = "", *, listed_by: str = "") -> UsageError:
    """The error for an unknown name, with the most similar known one.

    listed_by: the command that shows all names, for a list that is too long for one line.

    >>> print(unknown("fault", "crash-nod", ["crash-node", "reboot-node"]))
    there is no fault 'crash-nod'; did you mean crash-node?
    >>> print(unknown("model", "zzz", ["philosophers"], "check.yaml:3: target"))
    check.yaml:3: target: there is no model 'zzz'; there are: philosophers
    """
    names = list(dict.fromkeys(known))
    near = difflib.get_close_matches(dashed(word), names, 1, 0.6) if len(word) <= MAX_WORD_LENGTH else []
    few = f"there are: {', '.join(names) or 'none'}"
    some = f"there are {len(names)}, such as {', '.join(names[: MAX_NAMES // 3])}"
    many = f"{listed_by} shows them all" if listed_by else some
    hint = f"did you mean {near[0]}?" if near else few if len(names) <= MAX_NAMES else many
    return UsageError.at(place, f"there is no {kind} {word!r}; {hint}")


def one_line(error: BaseException) -> str:
    """The text of an error on one line, safe to print and shortened in the middle."""
    text = " ".join(line.strip() for line in str(error).splitlines() if line.strip())
    return shown(text or type(error).__name__)


def shown(text: str) -> str:
    r"""A line without control characters, shortened in the middle, because the advice is at the end.

    >>> shown("web\x1b[31m")
    'web\\x1b[31m'
    """
    half = MAX_TEXT_LENGTH // 2
    return printable(text if len(text) <= MAX_TEXT_LENGTH else f"{text[:half]} ... {text[-half:]}")
