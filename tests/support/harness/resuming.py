"""Simulated checks that are killed and resumed within one process, and the facts that are then compared.

The disk changes only when a file is replaced or removed. A process that is killed at any other time leaves the same
files as at the last of these moments, so testing all of these moments covers every time.
"""

import itertools
import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from errno import ENOSPC
from pathlib import Path
from typing import Any
from unittest import mock

from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.stop_reason import memory_bound
from clusterproof.checker.search.engines.learned.search import overflow
from clusterproof.checker.search.shared.stopping import Cut, Watchdog


class Death(BaseException):
    """The simulated end of a process, which no code catches."""


@contextmanager
def dying(moment: int | None) -> Iterator[list[str]]:
    """Die at one of the moments at which the disk changes, counted from 0, or never if it is None; list the changes."""
    done: list[str] = []

    def deadly(change: Callable[..., Any], what: str) -> Callable[..., Any]:
        def changed(path: Any, *rest: Any, **options: Any) -> Any:
            if len(done) == moment:
                if what == "replace":  # the new file is still incomplete
                    Path(path).write_bytes(Path(path).read_bytes()[:-7])
                raise Death
            done.append(f"{what} {Path(path).name}")
            return change(path, *rest, **options)

        return changed

    with (
        mock.patch.object(Path, "replace", deadly(Path.replace, "replace")),
        mock.patch.object(Path, "unlink", deadly(Path.unlink, "remove")),
    ):
        yield done


def facts(result: CheckResult) -> dict[str, Any]:
    """Return everything that is the same in every run."""
    return facts_in(json.dumps(result.to_json()))


def facts_in(text: str) -> dict[str, Any]:
    """Return the same facts from the JSON of a run."""
    data = json.loads(text)
    for each in (data, *data["explorations"]):
        each.pop("seconds", None)
        each.pop("disk_bytes", None)
    data.pop("peak_mib")
    return dict(data)


@contextmanager
def cut_short(moment: int, *, once: bool) -> Iterator[None]:
    """Make a search run out of memory at one moment, counted in looks at the clock, or also at all later ones.

    There is no room for temporary files.
    """
    pause, looks = Watchdog.poll, itertools.count()

    def paused(self: Watchdog, **told: Any) -> None:
        look = next(looks)
        if look == moment or (look > moment and not once):
            raise Cut(memory_bound("1 B"), by_chance=True)
        pause(self, **told)

    full = mock.patch.object(overflow, "check_room", side_effect=OSError(ENOSPC, "the disk is full"))
    with mock.patch.object(Watchdog, "poll", paused), full:
        yield
