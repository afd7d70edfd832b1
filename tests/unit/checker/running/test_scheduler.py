"""How a list of searches shares its time and its processes. The searches are made up, and so is the clock."""

import os
import pickle
import signal
import sys
from collections import deque
from itertools import islice
from types import SimpleNamespace

import pytest
from attrs import define, field, frozen
from support.harness.evidence import giving

from clusterproof.checker import work_clock
from clusterproof.checker.interrupts import deferred_interrupts
from clusterproof.checker.results.result import CheckResult, Exploration, PropertyResult
from clusterproof.checker.results.stop_reason import seconds_bound
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.groups.joined_groups import GroupResult
from clusterproof.checker.running.groups.scheduler import Scheduler
from clusterproof.checker.search.shared import time_left
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.time_left import GroupTime, TimeLeft
from clusterproof.system import Bounds

NOW = [0.0]
EVENTS: list[str] = []
"""`a1` if that search has begun, and `a1!` if the check has got its result."""
ENDLESS = 1e9
SHARE_OF_MINUTE = "its share of the 60 seconds after the first refutation in its group"


@pytest.fixture(autouse=True)
def _clock(monkeypatch):
    clock = SimpleNamespace(monotonic=lambda: NOW[0], time=lambda: NOW[0])
    for module in (work_clock, time_left):
        monkeypatch.setattr(module, "time", clock)
    NOW[0] = 0.0
    EVENTS.clear()


@frozen
class Made:
    """A search. The first letter of its name is its group."""

    name: str
    seconds: float = 0.1
    verdict: Verdict = Verdict.PROVED
    before: object = None

    def run(self, _check, bounds, _progress):
        """Take its time, as far as it has that."""
        EVENTS.append(self.name)
        if self.before:
            self.before()
        NOW[0] += min(self.seconds, bounds.seconds or ENDLESS)
        if self.seconds > (bounds.seconds or ENDLESS):
            return self.skipped(seconds_bound(bounds.seconds))
        return self._result(self.verdict, None)

    def skipped(self, reason):
        """UNDETERMINED."""
        return self._result(Verdict.UNDETERMINED, reason)

    def portable(self):
        """It names no files."""
        return self

    def _result(self, verdict, cut):
        one = PropertyResult(name=self.name, kind="always", doc=str(os.getpid()), evidence=giving(verdict, cut or ""))
        seen = Exploration(states=1, transitions=0, stuttering=0, depth=0, seconds=0.0, cut=cut)
        result = CheckResult(engine="made", timing="timed", properties=(one,), explorations=(seen,))
        return GroupResult(result=result, initial_states=1)


@define
class Remote:
    """Machines that get copies of their tasks, and return the results in the order of the tasks."""

    cores: tuple[int, ...]
    interrupted: bool = False
    tasks: list[list[str]] = field(factory=list)
    """The searches that each task has run."""

    def run(self, run, tasks, max_running, _limit, _progress):
        """See `Machines`."""
        running = deque(islice(tasks, max_running))
        while running:
            task, known = running.popleft(), len(EVENTS)
            result = pickle.loads(pickle.dumps(run))(pickle.loads(pickle.dumps(task)), lambda _: None)
            self.tasks.append(EVENTS[known:])
            yield task, result
            running += islice(tasks, max_running - len(running))


def results_of(searches, *, refuted="", machines=None, **options):
    """Run the searches of a check with the default bounds. refuted: the groups that a simulation has refuted."""
    times = {each.name[0]: GroupTime(60.0) for each in searches}
    for name in refuted:
        times[name].note_refutation()
    scheduler = Scheduler(
        check=Options(**options), bounds=Bounds(), limit=TimeLeft(600.0), progress=lambda _: None, machines=machines
    )
    groups = [times[each.name[0]] for each in searches]
    found = scheduler.run(searches, lambda number, _: EVENTS.append(f"{searches[number].name}!"), groups)
    return [each.result.properties[0] for each in found]


def unproved(searches, **options):
    """The reason or the verdict of each search that is not PROVED."""
    found = results_of(searches, **options)
    return {one.name: one.reason or one.verdict for one in found if one.verdict is not Verdict.PROVED}


def small(groups):
    """Three short searches for each group."""
    return [Made(f"{group}{n}") for group in groups for n in (1, 2, 3)]


@pytest.mark.parametrize("cores", [(), (1,), (1, 1)])
def test_a_refutation_limits_only_its_group(cores):
    """Another group takes far more than a minute, here and on other machines."""
    searches = [Made("a1", verdict=Verdict.REFUTED), Made("a2", ENDLESS), Made("b1", 100), Made("b2", 100)]

    assert unproved(searches, machines=Remote(cores)) == {"a1": Verdict.REFUTED, "a2": SHARE_OF_MINUTE}
    assert NOW[0] == pytest.approx(260.1)


def test_the_minute_passes_only_in_its_group():
    """A group that a simulation has refuted comes last, and still has its minute."""
    assert unproved([Made("a1", 25), Made("a2", 25), Made("b1", 150)], refuted="a") == {}
    assert EVENTS == ["b1", "b1!", "a1", "a1!", "a2", "a2!"]


def test_a_search_is_repeated_within_the_minute():
    """Its share was too short, but the others have left it the rest."""
    assert unproved([Made("a1", 30), Made("a2"), Made("a3"), Made("a4")], refuted="a") == {}
    assert EVENTS.count("a1") == 2


@pytest.mark.parametrize("cores", [(), (1,)])
def test_the_time_is_used_although_not_all_searches_can_be_repeated(cores):
    """Of eighty searches that need a second more than their share, the time that is left decides more than half."""
    searches = [*(Made(f"a{n}", 5) for n in range(80)), *small("b") * 50]

    assert len(unproved(searches, machines=Remote(cores))) < 40
    assert 592 <= NOW[0] <= 600


def test_a_long_search_gets_a_part_of_what_short_ones_have_saved():
    """It needs three times an equal share, and an endless search still leaves the others their time."""
    searches = [*small("a") * 100, Made("b1", 15), Made("c1", ENDLESS), *small("d") * 35]

    assert [*unproved(searches)] == ["c1"]
    assert EVENTS.count("b1") == 1


def test_a_search_after_the_minute_says_so():
    """The search before it has overrun its share."""
    searches = [Made("a1", before=lambda: NOW.insert(0, NOW.pop() + 60)), Made("a2"), Made("b1")]

    assert unproved(searches, refuted="a") == {"a2": "stopped 60 seconds after the first refutation in its group"}


def test_many_refuted_groups_leave_time_for_a_repetition():
    """Their minutes together exceed the bound of the check."""
    endless = [Made(f"{group}1", ENDLESS) for group in "abcdefghijkl"]
    found = unproved([Made("x1", 12), *small("y") * 30, *endless], refuted="abcdefghijkl")

    assert [*found] == [each.name for each in endless]
    assert EVENTS.count("x1") == 2
    assert NOW[0] <= 600


def test_work_in_parallel_counts_once():
    """Two processes that search one group for 20 seconds take 20 of its 60."""
    time = GroupTime(60.0)
    time.note_refutation()
    for seconds in (20, 15):
        time.spend(seconds, began_with=60.0)

    assert time.left == 40


def test_a_task_is_a_whole_group():
    """Only the last group is divided, because one of the two machines would have nothing to do."""
    machines = Remote((1, 1))

    assert unproved(small("abc"), machines=machines) == {}
    assert machines.tasks == [["a1", "a2", "a3"], ["b1", "b2", "b3"], ["c1"], ["c2"], ["c3"]]


def test_fewer_groups_than_cores_are_divided():
    """Each search is a task."""
    machines = Remote((1, 1, 1))
    results_of(small("ab"), machines=machines)

    assert [*map(len, machines.tasks)] == [1] * 6


@pytest.mark.parametrize("second", [Made("a2", verdict=Verdict.REFUTED), Made("a2", 6)])
def test_a_finding_or_a_long_search_ends_its_task(second):
    """The check gets the results before the next search begins, and the group goes on in its order."""
    results_of([Made("a1"), second, Made("a3"), Made("b1")])

    assert EVENTS == ["a1", "a2", "a1!", "a2!", "a3", "a3!", "b1", "b1!"]


@pytest.mark.parametrize("cores", [(), (1, 1)])
def test_stop_at_first(cores):
    """Only the searches up to the first refutation count, in all groups."""
    searches = [Made("a1"), Made("a2", verdict=Verdict.REFUTED), Made("a3"), *small("b")]
    dropped = dict.fromkeys(["a3", "b1", "b2", "b3"], "stopped at the first refutation")

    assert unproved(searches, machines=Remote(cores), stop_at_first=True) == {"a2": Verdict.REFUTED, **dropped}


def ctrl_c():
    signal.raise_signal(signal.SIGINT)


def unnoticed_ctrl_c():
    with deferred_interrupts():
        ctrl_c()


@pytest.mark.parametrize(("press", "lost"), [(ctrl_c, ["a2", "a3", "b1"]), (unnoticed_ctrl_c, ["a3", "b1"])])
def test_ctrl_c_keeps_the_results_of_a_task(press, lost):
    """No further search begins, even if the running one has ended without noticing it."""
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        found = unproved([Made("a1"), Made("a2", before=press), Made("a3"), Made("b1")])
    finally:
        signal.signal(signal.SIGINT, before)

    assert found == dict.fromkeys(lost, "interrupted")


@pytest.fixture
def forking(monkeypatch):
    """Use two processes, whatever threads the test runner has."""
    if sys.platform != "linux":
        pytest.skip("the children need the clock of this test")
    monkeypatch.setattr("clusterproof.checker.search.shared.parallel.processes_for", min)


@pytest.mark.usefixtures("forking")
@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_one_process_gets_a_whole_group():
    """That is another process than the first."""
    found = results_of(small("abcd"), workers=2)
    processes = [{one.doc for one in found if one.name[0] == group} for group in "abc"]

    assert [len(each - {str(os.getpid())}) for each in processes] == [1, 1, 1]


@pytest.mark.usefixtures("forking")
@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_a_process_dies_within_a_group():
    """The first process runs that group again, and all that is left."""
    first = os.getpid()
    fragile = Made("a2", before=lambda: os.getpid() == first or os.kill(os.getpid(), signal.SIGKILL))

    assert unproved([Made("a1"), fragile, Made("a3"), *small("bc")], workers=2) == {}
    assert EVENTS.count("a1!") == 1
