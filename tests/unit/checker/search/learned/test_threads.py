"""One search by several threads: it finds the same as one thread, and leaves no thread behind."""

import threading
from collections.abc import Callable
from typing import Any

import attrs
import numpy as np
import pytest
from support.harness.threaded_searches import found, threads_for_everything
from support.systems.small import done_is_done, shop

from clusterproof import System
from clusterproof.checker.search.engines.learned.search.expansion import Expansion
from clusterproof.checker.search.engines.learned.search.threads import Threads
from clusterproof.checker.search.shared.options import Options
from clusterproof.models import two_phase_commit


def forget_what_was_put_off(monkeypatch: pytest.MonkeyPatch) -> None:
    """States whose places reach into those of another thread are not looked up again."""
    run = Threads.run
    monkeypatch.setattr(Threads, "run", lambda *rest: [number and 0 for number in run(*rest)])


def number_the_last_part_first(monkeypatch: pytest.MonkeyPatch) -> None:
    """New states have other numbers, depending on who found them."""

    def firsts(sizes: Any) -> Any:
        return np.cumsum([0, *sizes[::-1]])[:-1][::-1].copy()

    monkeypatch.setattr(Expansion, "_starts", staticmethod(firsts))


@pytest.mark.slow
@pytest.mark.parametrize("workers", [2, 7, 150])
@pytest.mark.parametrize(
    "system", [two_phase_commit.system(3), shop(done_is_done, crashes=2)], ids=["two-phase commit", "shop"]
)
def test_the_same_is_found(system: System[Any], workers: int) -> None:
    """States, their order, paths, edges, verdicts and counterexamples do not depend on the number of threads."""
    with threads_for_everything():
        assert found(system, Options(workers=workers)) == found(system, Options())


@pytest.mark.slow
@pytest.mark.parametrize("plant", [forget_what_was_put_off, number_the_last_part_first])
def test_the_comparison_notices_mistakes(
    monkeypatch: pytest.MonkeyPatch, plant: Callable[[pytest.MonkeyPatch], None]
) -> None:
    """What is compared differs if threads lose states or number them in another order."""
    options = Options(workers=7)
    with threads_for_everything():
        expected = found(two_phase_commit.system(3), options)
        plant(monkeypatch)
        assert found(two_phase_commit.system(3), options) != expected


def test_no_thread_is_left(monkeypatch: pytest.MonkeyPatch) -> None:
    """All threads end with the search, also if it fails, so that the process can be copied for other work."""
    before, during = threading.active_count(), []
    keep = Expansion.keep

    def counted(self: Expansion, columns: Any) -> None:
        during.append(threading.active_count())
        if during[-1] > before:
            raise MemoryError
        keep(self, columns)

    monkeypatch.setattr(Expansion, "keep", counted)
    with threads_for_everything(), pytest.raises(MemoryError):
        found(two_phase_commit.system(3), attrs.evolve(Options(), workers=3))

    assert (max(during) > before, threading.active_count()) == (True, before)
