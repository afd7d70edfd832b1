"""Lets a test ask its question in each environment of a folder or a check file."""

from collections.abc import Iterator
from contextlib import AbstractContextManager

from clusterproof.checker.render.escape import printable
from clusterproof.checker.request.environments import Covered
from clusterproof.checker.request.errors import UsageError, is_empty
from clusterproof.checker.testing.building import Source
from clusterproof.checker.testing.failures import PropertyFailed
from clusterproof.checker.testing.reminders import remind
from clusterproof.data_classes import frozen


@frozen
class InEnvironment(AbstractContextManager[None, bool]):
    """A block whose failures name their environment. In a further guessed one, all but findings become warnings."""

    name: str = ""
    """Empty unless the test covers several."""
    is_further: bool = False
    is_further_guess: bool = False

    def __exit__(self, kind: object, error: BaseException | None, frames: object) -> bool:
        __tracebackhide__ = True
        if not (self.name and isinstance(error, UsageError | PropertyFailed)):
            return False
        where = printable(f"in the environment {self.name}")
        if self.is_further and is_empty(error):
            remind(f"There is no workload to check {where}.", stacklevel=3)
        elif self.is_further_guess and (isinstance(error, UsageError) or error.has_no_finding):
            remind(f"Not everything was checked {where}, which is a guess: {str(error).strip()}", stacklevel=3)
        else:
            where += f" (environment={self.name!r} selects it): "
            raise type(error)(f"{where}{error}") from None
        return True


def blocks_for(covered: Covered) -> Iterator[InEnvironment]:
    """A block for each environment, the default first; always at least one."""
    yield InEnvironment(next(iter(covered.names), ""))
    for name in covered.names[1:]:
        yield InEnvironment(name, is_further=True, is_further_guess=covered.are_guessed)


def sources_in(source: Source) -> Iterator[tuple[InEnvironment, Source]]:
    """Each environment with its source. Raises UsageError for a declared one that cannot be read."""
    __tracebackhide__ = True
    for block, each in zip(blocks_for(source.covered), (source.alone, *source.further.values()), strict=True):
        if isinstance(each, Source):
            yield block, each
        else:
            with block:
                raise each
