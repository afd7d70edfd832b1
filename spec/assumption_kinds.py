"""The kinds of assumptions that reports treat differently. A plain string is a general assumption.

They are strings, so results, JSON and the programs that read them see only the text.
"""

from __future__ import annotations

from typing import NamedTuple, Self


class ShortForm(NamedTuple):
    """A few words that stand for a sentence in a list, as in "Assumed: spare nodes of any size (--nodes FILE)"."""

    words: str
    """They have neither a first capital nor a full stop. A report says equal words once, with all their names."""
    names: tuple[str, ...] = ()
    """What takes the place of `{names}` in the words."""


class SpecificAssumption(str):
    """An assumption about the user's own objects or nodes, or one that weakens a proof. The first screen shows it."""

    __slots__ = ("short",)
    short: ShortForm | None
    """What the first screen of a cluster says instead; None if it needs the whole sentence."""

    def __new__(cls, text: str, short: ShortForm | None = None) -> Self:
        """The sentence, with its short form."""
        made = super().__new__(cls, text)
        made.short = short
        return made


class SourceAssumption(SpecificAssumption):
    """An assumption about which objects are deployed. The first screen shows it before all others."""

    __slots__ = ()


class LookupAssumption(SourceAssumption):
    """The assumption that Helm's `lookup` finds nothing. A check shows it only with `-v`."""

    __slots__ = ()


class BudgetAssumption(str):
    """The budget of an action. Reports show it with the scope, and not among the assumptions."""

    __slots__ = ()


class UnmodelledObject(str):
    """An object of the manifests whose kind the model ignores. The terminal shows it among the warnings."""

    __slots__ = ()


class DetailLine(SpecificAssumption):
    """A line that needs `-v` beside a table of events, because the table says the same or nobody can act on it."""

    __slots__ = ()
