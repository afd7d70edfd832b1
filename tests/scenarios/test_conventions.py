"""`explore` follows the conventions of Hypothesis and pytest."""

from collections.abc import Callable, Iterator
from importlib.machinery import SourceFileLoader
from typing import Any

import pytest
from hypothesis import Phase, given, settings
from hypothesis import strategies as st
from hypothesis.database import InMemoryExampleDatabase
from support.systems.small import all_is_done, nothing_is_lost, retry, shop

from clusterproof import Bounds
from clusterproof.checker.testing import searches
from clusterproof.checker.testing.current_test import CurrentTest, current_test, running
from clusterproof.testing import PropertyFailed, explore

pytestmark = pytest.mark.slow


@pytest.fixture
def load_profile() -> Iterator[Callable[..., None]]:
    """Load a profile of Hypothesis for one test."""

    def load(**values: Any) -> None:
        settings.register_profile("of a user", **values)
        settings.load_profile("of a user")

    before = settings.get_current_profile_name()
    yield load
    settings.load_profile(before)


def seed_of(**arguments: Any) -> int:
    """Return the seed of a short search."""
    return explore(shop(nothing_is_lost, crashes=0), bounds=Bounds(states=3), **arguments).coverage.seed


def test_the_seed_follows_the_profile_and_the_option(load_profile, monkeypatch):
    """Arguments win over the option, and that over the profile; a nightly search takes new runs also in CI."""
    monkeypatch.setenv("CI", "true")
    with running(CurrentTest()):
        load_profile(derandomize=False, database=None)
        assert seed_of() != seed_of()
        load_profile(derandomize=True)
        assert seed_of() == seed_of()
        assert seed_of(profile="nightly") != seed_of(profile="nightly")
    with running(CurrentTest(seed="5")):
        assert (seed_of(), seed_of(profile="nightly"), seed_of(seed=6)) == (5, 5, 6)


def test_examples_of_given_share_a_seed():
    """Otherwise an example could pass when Hypothesis repeats it."""
    seeds = []

    @settings(deadline=None, database=None, derandomize=False, phases=[Phase.generate])
    @given(st.booleans())
    def example(_):
        seeds.append(seed_of())

    example()
    assert seeds == [seeds[0]] * 2


def test_a_failure_has_its_seed_and_the_folder_of_its_test(tmp_path):
    """Tests whose ids differ only in punctuation keep their own files."""
    for name in ("t.py::test[a<b]", "t.py::test[a>b]"):
        with running(CurrentTest(name, lambda: tmp_path)), pytest.raises(PropertyFailed, match=r"seed=7\) repeats"):
            explore(shop(nothing_is_lost), seed=7, database=None, bounds=Bounds(seconds=2))

    assert len(list(tmp_path.glob("*/*.json"))) == 2


def test_only_its_own_test_deletes_a_counterexample(load_profile):
    """It stays in the profile's database while another test passes with the mended system."""
    database = InMemoryExampleDatabase()
    load_profile(derandomize=False, database=database)
    with pytest.raises(PropertyFailed):
        explore(shop(all_is_done, without=[retry]), seed=1, bounds=Bounds(seconds=2))
    with running(CurrentTest("another")):
        explore(shop(all_is_done), bounds=Bounds(seconds=0.3))
    assert any(database.data.values())

    explore(shop(all_is_done), bounds=Bounds(seconds=0.3))
    assert not any(database.data.values())


def test_the_plugin_names_the_test_and_rewrites_nothing(request):
    """Our modules are loaded by Python's own loader."""
    assert current_test().name == request.node.nodeid
    assert type(searches.__spec__.loader) is SourceFileLoader
