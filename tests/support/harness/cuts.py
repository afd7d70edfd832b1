"""Lets the learned engine cut the functions of small systems into statements."""

from collections.abc import Iterator
from contextlib import contextmanager
from unittest import mock

from clusterproof.checker.search.engines.learned.learning import cuts
from clusterproof.runtime.purity_check import PurityCheck


@contextmanager
def cutting_early(calls: int = 0, *, compared_every: int = 1 << 30) -> Iterator[None]:
    """A context in which a function leaves its own tree after some calls. By default, no sample corrects the pieces."""
    limits = dict.fromkeys(("CALLS", "CALLS_IF_MERGING", "CALLS_IF_WHOLE"), calls)
    with (
        mock.patch.multiple(
            cuts, **limits, CALLS_PER_INSTANCE=0, STATES_PER_CALL=1 << 30, COMPARED_EVERY=compared_every
        ),
        mock.patch.object(PurityCheck, "has_finished", return_value=True),
    ):
        yield
