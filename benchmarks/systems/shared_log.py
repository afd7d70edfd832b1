"""Writers append numbered entries to one log, so that no two states have the same log."""

from typing import NewType

from clusterproof import Claims, Component, Map, System, always, claim, require, state

WriterId = NewType("WriterId", int)


@state
class Journal:
    """The number of entries of each writer, and all entries as pairs of writer and number."""

    appended: Map[WriterId, int]
    entries: tuple[tuple[WriterId, int], ...] = ()


@always
def no_gaps(journal: Journal, w: WriterId) -> Claims:
    """The entries of a writer are all there, in order."""
    own = [number for author, number in journal.entries if author == w]
    yield claim(own == list(range(journal.appended[w])), "the entries of a writer count up from 0", w)


def system(writers: int = 3, entries: int = 4) -> System[Journal]:
    """Return a log with this many writers, each with this many entries to append."""
    writer = Component("writer", each=WriterId)

    @writer.action
    def append(journal: Journal, w: WriterId) -> None:
        number = journal.appended[w]
        require(number < entries)
        journal.entries = (*journal.entries, (w, number))
        journal.appended[w] = number + 1

    start = Journal(appended=Map((WriterId(number), 0) for number in range(writers)))
    return System(start, components=[writer], properties=[no_gaps])
