"""Fingerprints: how reliably the learned engine distinguishes states, and what it does if that is not enough."""

import numpy as np
import pytest
from support.systems.small import done_is_done, shop

from clusterproof import Bounds, SpecError
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.learned.search import fingerprints
from clusterproof.checker.search.engines.learned.trees import columns
from clusterproof.models import mini_cluster, two_phase_commit


@pytest.mark.slow
def test_the_chance_of_a_missed_state_is_told():
    """The reported chance of a missed state is that of as many bits as the table has of each state: 64, or 96."""
    found = {bits: check_system(mini_cluster.system(), engine="learned", fingerprint_bits=bits) for bits in (64, 96)}

    assert found[64].chance_missed == pytest.approx(61_944**2 / 2.0**65)
    assert found[96].chance_missed == pytest.approx(61_944**2 / 2.0**97)
    assert {(one.states, one.transitions) for one in found.values()} == {(61_944, 374_144)}
    assert check_system(shop(done_is_done), engine="reference").chance_missed == 0


@pytest.mark.parametrize(
    ("options", "advice"), [({"fingerprint_bits": 128}, "write 64 or 96"), ({"orders": "merged"}, "write auto or all")]
)
def test_an_unknown_value_of_an_option_is_refused(options, advice):
    """The error names the values that there are."""
    with pytest.raises(SpecError, match=advice):
        check_system(shop(done_is_done), **options)


@pytest.mark.slow
def test_the_second_fingerprint_tells_states_apart(monkeypatch):
    """States with equal first fingerprints are told apart by 96 bits, and mistaken for each other by 64."""
    scrambled = columns.scrambled

    def poor(numbers):
        found = scrambled(numbers)
        found[0] &= np.uint64(0xF << 60)  # the numbers for the first fingerprint
        return found

    monkeypatch.setattr(columns, "scrambled", poor)
    few, all_states = (
        check_system(two_phase_commit.system(n=3), engine="learned", symmetry=False, fingerprint_bits=bits).states
        for bits in (64, 96)
    )

    assert few <= 16
    assert all_states == check_system(two_phase_commit.system(n=3), engine="reference").states > 200


@pytest.mark.slow
def test_more_states_than_can_be_told_apart_are_explored_with_two_fingerprints(monkeypatch):
    """If one fingerprint is not reliable enough, the search starts again with two, and is still exhaustive."""
    monkeypatch.setattr(fingerprints, "MAX_CHANCE", 1e-13)  # allows 1,900 states with one fingerprint
    result = check_system(mini_cluster.system(), engine="learned")

    assert result.exhaustive
    assert result.chance_missed == pytest.approx(61_944**2 / 2.0**97)
    assert result.states == 61_944


def test_not_even_two_fingerprints(monkeypatch):
    """If two fingerprints are not reliable enough either, nothing is proved."""
    monkeypatch.setattr(fingerprints, "MAX_CHANCE", 1e-37)
    result = check_system(shop(done_is_done), engine="learned", bounds=Bounds(states=1_000))

    assert not result.exhaustive
    assert {one.verdict for one in result.properties} == {Verdict.UNDETERMINED}
