"""A flaw that any run shows is found at once, and a test that has failed ends soon."""

import gc
from contextlib import suppress

import pytest
from support.harness.effort import only_if_full
from support.kubernetes.builder import apart, app

from clusterproof import (
    Bounds,
    Claims,
    Component,
    System,
    Timer,
    always,
    claim,
    eventually_always,
    label,
    process,
    require,
    state,
    testing,
    weak,
)
from clusterproof.checker.check import early_runs
from clusterproof.checker.check.complete import check_system
from clusterproof.checker.explore import explore_system
from clusterproof.checker.results.stop_reason import StoppedBy, stopped_by
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.memory import GC_THRESHOLD
from clusterproof.checker.search.walks import fair_suffix
from clusterproof.checker.testing import in_tests, searches
from clusterproof.testing import PropertyFailed, check, explore, system_from

pytestmark = pytest.mark.slow


@state
class Dials:
    """Three dials that turn to their end, and a lamp."""

    x: int = 0
    y: int = 0
    z: int = 0
    is_done: bool = False


@eventually_always
def finishes(s: Dials) -> Claims:
    """The work ends."""
    yield claim(s.is_done, "it is done")


@always
def stays_positive(s: Dials) -> Claims:
    """No dial turns back."""
    yield claim(s.x >= 0, "x is not negative")


@always
def stays_low(s: Dials) -> Claims:
    """The first dial hardly turns."""
    yield claim(s.x < 2, "x is low")


def dials(*properties, end=24, is_mended=False):
    """Return a system in which only the deepest state shows whether the work ends."""
    hand = Component("hand", fair=weak)

    @hand.action
    def turn_x(s: Dials) -> None:
        require(s.x < end)
        s.x += 1

    @hand.action
    def turn_y(s: Dials) -> None:
        require(s.y < end)
        s.y += 1

    @hand.action
    def turn_z(s: Dials) -> None:
        require(s.z < end)
        s.z += 1
        s.is_done = is_mended

    return System(Dials(), components=[hand], properties=properties)


def verdicts(result):
    """Return the verdicts in their declared order."""
    return [one.verdict for one in result.properties]


@pytest.fixture
def soon_large(monkeypatch):
    """Let a search pause after 5,000 states."""
    monkeypatch.setattr(early_runs, "LARGE_STATES", 5_000)
    monkeypatch.setattr(early_runs, "LARGE_SLOW_STATES", 5_000)


@pytest.mark.parametrize("machine_code", [True, False])
def test_runs_end_a_large_search(soon_large, machine_code):
    """The flawed system is refuted at the pause, and the mended one is proved with all its states."""
    flawed = check_system(dials(finishes), machine_code=machine_code)
    mended = check_system(dials(finishes, is_mended=True), machine_code=machine_code)

    assert (verdicts(flawed), flawed.traces[0].shortest) == ([Verdict.REFUTED], False)
    assert flawed.states < 6_000
    assert (verdicts(mended), mended.states) == ([Verdict.PROVED], 25**3)


def test_the_search_continues_for_other_properties(soon_large):
    """A finding of the runs costs neither a proof nor a shortest counterexample."""
    result = check_system(dials(finishes, stays_positive, stays_low))

    assert (verdicts(result), result.states) == ([Verdict.REFUTED, Verdict.PROVED, Verdict.REFUTED], 25**3)
    assert result.properties[2].traces[0].shortest


@pytest.mark.parametrize(("is_mended", "verdict"), [(False, Verdict.REFUTED), (True, Verdict.UNDETERMINED)])
def test_runs_follow_a_bound_before_the_pause(is_mended, verdict):
    """A search that its bound ends before the pause still gets the runs, which prove nothing."""
    assert verdicts(check_system(dials(finishes, is_mended=is_mended), bounds=Bounds(states=12_000))) == [verdict]


@pytest.fixture
def no_time_after_failure(monkeypatch):
    """Let a test end as soon as it has failed, and return its result."""
    for module in (searches, in_tests):
        monkeypatch.setattr(module, "SECONDS_AFTER_FAILURE", 0.0)
    monkeypatch.setattr(searches, "passed", lambda result, *_, **__: result)


@pytest.mark.parametrize("search", [check, explore])
def test_a_failed_test_ends(no_time_after_failure, search):
    """A test does not wait for the other properties after a counterexample."""
    result = search(dials(stays_low, stays_positive))

    assert verdicts(result) == [Verdict.REFUTED, Verdict.UNDETERMINED]
    assert stopped_by(result.explorations[-1].cut) is StoppedBy.REFUTATION


@pytest.mark.as_shipped
def test_a_failed_test_ends_soon(monkeypatch):
    """The random runs go on for half a second after the first finding."""
    monkeypatch.setattr(searches, "passed", lambda result, *_, **__: result)

    result = explore(dials(stays_low, stays_positive), seed=1, database=None)

    assert result.explorations[-1].cut.text.endswith("stopped 0.5 seconds after the first refutation")


@pytest.mark.parametrize(
    "question", ["events: [worker-lost]", *only_if_full("faults: {crash-node: 1}\nproperties: [replicas-converge]")]
)
@pytest.mark.parametrize("accept", ["", "accept: [replicas-converge]"])
def test_only_a_certain_failure_ends_other_groups(no_time_after_failure, tmp_path, question, accept):
    """The second workload gets its verdict only if the finding of the first may be accepted."""
    (tmp_path / "app.yaml").write_text("\n---\n".join(app(name, replicas=2, pod=apart(name)) for name in "ab"))
    (tmp_path / "check.yaml").write_text(f"manifests: app.yaml\nscope: {{workers: 2}}\n{question}\n{accept}\n")

    result = check(system_from(tmp_path / "check.yaml"))

    found = {one.verdict for one in result.properties if one.name == "replicas-converge"}
    assert found == {Verdict.REFUTED, Verdict.REFUTED if accept else Verdict.UNDETERMINED}


@pytest.mark.parametrize(
    ("search", "inner"), [(check, "testing.searches.checked"), (explore, "explore.explorer.explored")]
)
@pytest.mark.parametrize(("own", "expected"), [(700, GC_THRESHOLD), (0, 0)])
def test_the_collector_is_restored(monkeypatch, search, inner, own, expected):
    """The collector seldom runs during a search, and has the user's setting even after an exception."""
    seen = []

    def failing(*_, **__):
        seen.append(gc.get_threshold()[0])
        raise PropertyFailed

    monkeypatch.setattr(f"clusterproof.checker.{inner}", failing)
    gc.set_threshold(own, 9, 8)

    with suppress(PropertyFailed):
        search(dials(stays_low))

    assert (seen, gc.get_threshold()) == ([expected], (own, 9, 8))


def explored_clients(clients, timeout, *, obeys):
    """Explore clients that call until their timeout. One alone sleeps between its calls."""

    @process(ids=list(range(clients)), fair=weak)
    async def client(s: Dials, me: int) -> None:
        await label("begin")
        deadline: Timer = Timer(timeout)
        while True:
            await label("test")
            if deadline.due() and obeys:
                s.is_done = True
                return
            pause: Timer = Timer(2 if clients == 1 else 0)
            await label("call", within_seconds=2)
            require(pause.due())

    system = System(Dials(), components=[client], properties=[finishes])
    return explore_system(system, seed=1, examples=1, steps=10)


@pytest.mark.parametrize("clients", [1, 2])
@pytest.mark.parametrize(("obeys", "verdict"), [(False, Verdict.REFUTED), (True, Verdict.UNDETERMINED)])
def test_runs_outlast_a_timeout(clients, obeys, verdict):
    """The explorer sees what follows a timeout that needs more steps than a run usually has."""
    result = explored_clients(clients, 300, obeys=obeys)

    assert (verdicts(result), result.warnings) == ([verdict], ())


@pytest.mark.parametrize("clients", [1, 2])
def test_a_cut_run_is_reported(monkeypatch, clients):
    """A timer that no run can outlast causes a warning about the property."""
    monkeypatch.setattr(fair_suffix, "MAX_WAITING_STEPS", 10)

    result = explored_clients(clients, 100_000, obeys=False)

    assert verdicts(result) == [Verdict.UNDETERMINED]
    assert [each.split()[0] for each in result.warnings] == ["finishes"]


def polling(timeout):
    """Return a client whose invariant breaks at its timeout, after many short waits."""

    @process(fair=weak)
    async def client(s: Dials) -> None:
        await label("begin")
        deadline: Timer = Timer(timeout)
        while not s.is_done:
            pause: Timer = Timer(2)
            await label("call", within_seconds=2)
            require(pause.due())
            s.is_done = deadline.due()

    @always
    def goes_on(s: Dials) -> Claims:
        yield claim(not s.is_done, "it goes on")

    return System(Dials(), components=[client], properties=[goes_on])


@pytest.mark.slow
def test_an_invariant_is_judged_after_a_timeout():
    """A run outlasts a timer even while every property holds."""
    assert verdicts(explore_system(polling(400), seed=1, examples=1, steps=30)) == [Verdict.REFUTED]


@pytest.mark.slow
def test_a_longer_timer_is_no_fix(tmp_path, monkeypatch):
    """A regression test waits for the later timeout."""
    monkeypatch.setattr("clusterproof.checker.testing.similar_runs.FAIR_STEPS", 30)
    monkeypatch.setattr("clusterproof.checker.testing.similar_runs.random_findings", lambda *_: ())
    with pytest.raises(testing.PropertyFailed):
        testing.check(polling(4), out=tmp_path)

    with pytest.raises(testing.PropertyFailed, match="REFUTED"):
        testing.assert_fixed(polling(100), next(tmp_path.glob("*.json")))
