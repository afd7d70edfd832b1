"""The page and the traces of a failure belong to their test."""

import re
from pathlib import Path

import pytest
from support.harness.browser import PageOpener, text_of
from support.harness.pages import data_of
from support.kubernetes.builder import app, service, workload

from clusterproof import Claims, Component, System, always, claim, require, state
from clusterproof.checker.testing.current_test import CurrentTest, running
from clusterproof.system import Bounds
from clusterproof.testing import PropertyFailed, check, drill, explore

pytestmark = pytest.mark.usefixtures("in_empty_folder")

PAGE = Path("found/counterexamples.html")


@state
class Counter:
    value: int = 0


def counter(limit: int, end: int = 5, bounds: Bounds | None = None, *, asks_more: bool = False) -> System[Counter]:
    """Return a system that counts to an end, and must stay below a limit."""
    clerk = Component("clerk")

    @clerk.action
    def count(s: Counter) -> None:
        require(s.value < end)
        s.value += 1

    @always
    def stays_small(s: Counter) -> Claims:
        yield claim(s.value < limit, f"it is below {limit}")

    @always
    def stays_positive(s: Counter) -> Claims:
        yield claim(s.value >= 0, "it is not negative")

    properties = [stays_small, stays_positive] if asks_more else [stays_small]
    return System(Counter(), components=[clerk], properties=properties, deadlock="allowed", bounds=bounds or Bounds())


def run_of(name: str):
    """Return the block in which a test runs. As in pytest, each run is another object."""
    return running(CurrentTest(f"test_it.py::{name}", lambda: Path("cache").absolute()))


def files_of_failure(name: str, limit: int) -> list[Path]:
    """Let a test fail, and return the trace and the page that it names."""
    with run_of(name), pytest.raises(PropertyFailed) as failure:
        check(counter(limit), out="found")
    return [*map(Path, re.findall(r"(?:trace|page) +(\S+)", str(failure.value)))]


def test_two_tests_keep_their_files() -> None:
    """The first test that fails has the folder itself, in every later run, and the other has one inside it."""
    first, second = files_of_failure("test_a", 2), files_of_failure("test_b", 3)

    assert first == [Path("found/stays-small.json"), PAGE]
    assert [each.parent.parent for each in second] == [Path("found")] * 2
    assert ("below 2" in first[0].read_text(), "below 3" in second[0].read_text()) == (True, True)
    assert (files_of_failure("test_b", 3), files_of_failure("test_a", 2)) == (second, first)


@pytest.mark.slow
def test_each_page_shows_its_own_test(open_page: PageOpener) -> None:
    """A browser shows the name and the claim of the test that has named the page."""
    pages = {limit: files_of_failure(f"test_{limit}", limit)[1].resolve() for limit in (2, 3)}

    for limit, file in pages.items():
        assert re.search(rf"test_it\.py::test_{limit} .* it is below {limit}", text_of(open_page(file)))


@pytest.mark.parametrize("search", [check, pytest.param(explore, marks=pytest.mark.slow)])
def test_a_test_that_passes_removes_only_its_page(search) -> None:
    """Its trace stays, because it may be pinned, and so does the page of the other test."""
    (trace, first), (_, second) = files_of_failure("test_a", 2), files_of_failure("test_b", 3)
    for name, left in (("test_c", [first, second]), ("test_b", [first]), ("test_a", [])):
        with run_of(name):
            search(counter(9), out="found")

        assert [each for each in (first, second) if each.exists()] == left
    assert trace.exists()


@pytest.mark.parametrize("other", ["text", "link", "folder", "script"])
def test_no_other_file_is_removed(other: str) -> None:
    """What has taken the place of the page stays, although the folder is still the test's."""
    files_of_failure("test_a", 2)
    kept = PAGE.rename("kept.html")
    if other == "text":
        PAGE.write_text("my notes")
    elif other == "link":
        PAGE.symlink_to(kept.resolve())
    elif other == "folder":
        PAGE.mkdir()
    else:
        with running(CurrentTest()), pytest.raises(PropertyFailed):
            check(counter(3), out="found")

    with run_of("test_a"):
        check(counter(9), out="found")

    assert (PAGE.exists(), kept.exists()) == (True, True)


def test_a_later_call_keeps_the_page_of_an_expected_failure() -> None:
    """A test may show a flaw first, and its fix afterwards."""
    with run_of("test_a"):
        with pytest.raises(PropertyFailed):
            check(counter(2), out="found")
        check(counter(9), out="found")

    assert PAGE.exists()


@pytest.mark.slow
def test_a_drill_removes_its_page_from_the_cache() -> None:
    """Its page names the test and no command, because no command has the test's manifests."""
    with run_of("test_a"), pytest.raises(PropertyFailed):
        drill([workload(replicas=2, strategy={"type": "Recreate"}), service()], events="rollout")
    (page,) = Path("cache").glob("*/drill.html")

    assert (data_of(page)["command"], data_of(page)["stories"][0]["replay"]) == ("test_it.py::test_a", "")

    with run_of("test_a"):
        drill(app(replicas=2), events="rollout")

    assert not page.exists()


def test_the_page_has_the_properties_without_an_answer() -> None:
    """It lists all that fails the test."""
    with pytest.raises(PropertyFailed):
        check(counter(2, 1000, Bounds(states=10), asks_more=True), out="found")

    assert data_of(PAGE)["table"]["rows"][1][0]["text"].startswith("stays-positive: UNDETERMINED")
