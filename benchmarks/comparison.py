"""The table of specifications: clusterproof beside Spin, TLC and plain Python."""

import sys
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from pathlib import Path

import product
import spin
import tlc
import tuple_systems
from attrs import frozen
from measuring import Measured, TooSlowError, measured
from page import Row, mebibytes, seconds
from specifications import SPECIFICATIONS, Specification

CPU_SECONDS = 40
"""The limit of each search."""

Search = Callable[[Specification, Path, int], tuple[Measured, int]]
"""Takes a folder and a limit of CPU seconds, and returns the resources and the number of states."""


@frozen
class Checker:
    """A column of the table."""

    title: str
    has: Callable[[Specification], bool]
    """Returns whether a specification is written for this checker."""
    searched: Search | None
    """None if the checker is not installed."""

    def cell(self, specification: Specification, scratch: Path) -> str:
        """Return the resources of a search, or why there are none. A wrong number of states ends the program."""
        if not self.has(specification):
            return ""
        if self.searched is None:
            return "not measured"
        try:
            done, states = self.searched(specification, scratch, CPU_SECONDS)
        except TooSlowError as error:
            return str(error)
        if states != specification.states:
            raise SystemExit(f"{self.title} on {specification.title}: {states:,} states, not {specification.states:,}")
        return f"{seconds(done.cpu_seconds)} s, {mebibytes(done.peak_mib)} MiB"


def table(scratch: Path, jar: Path | None, specifications: Sequence[Specification] = SPECIFICATIONS) -> Iterator[Row]:
    """Yield the heading, and a row for each specification."""
    checkers = (
        Checker("clusterproof", lambda _: True, _proved),
        Checker("Spin", spin.has, spin.searched if spin.is_installed() else None),
        Checker("TLC", tlc.has, partial(tlc.searched, jar) if jar else None),
        Checker("plain Python", lambda each: hasattr(tuple_systems, each.name), _searched_plainly),
    )
    yield "specification", "states", *(checker.title for checker in checkers)
    for each in specifications:
        yield each.title, f"{each.states:,}", *(checker.cell(each, scratch) for checker in checkers)


def _proved(specification: Specification, scratch: Path, cpu_seconds: int) -> tuple[Measured, int]:
    done, report = product.prove(scratch, *specification.arguments, cpu_seconds=cpu_seconds)
    if done.exit_code:
        raise SystemExit(f"clusterproof has not proved {specification.title}")
    return done, report["states"]


def _searched_plainly(specification: Specification, scratch: Path, cpu_seconds: int) -> tuple[Measured, int]:
    program = Path(__file__).resolve().with_name("plain_search.py")
    words = [f"{name}={number}" for name, number in specification.parameters.items()]
    done = measured([sys.executable, str(program), specification.name, *words], scratch, cpu_seconds=cpu_seconds)
    if done.exit_code:
        raise SystemExit(done.errors)
    return done, int(done.output.split()[0])
