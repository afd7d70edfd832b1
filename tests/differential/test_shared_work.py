"""The searches of a group share placements and evaluations, and each has the result that it would have alone."""

import pickle
from collections import Counter
from collections.abc import Callable, Sequence

import attrs
import pytest
from support.harness.effort import for_drawn, minimum, only_if_full
from support.kubernetes import builder
from support.kubernetes.small_clusters import SmallCluster, small, small_clusters

from clusterproof import Bounds, Table
from clusterproof.checker.k8s.events.catalogue import EVENTS_OF_ALL
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.searches.event_search import EventResult, EventSearch
from clusterproof.checker.request.subject import Preparation
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines import choice
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.testing.building import source_of
from clusterproof.models.kubernetes.api.traffic import Backend, Sender, Traffic
from clusterproof.models.kubernetes.check_scope import Scope
from clusterproof.models.kubernetes.model import ClusterModel, KnownModels
from clusterproof.models.kubernetes.setup.initial.deployed import StableStates
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.user_actions import UserActions
from clusterproof.runtime import shared_evaluations
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluator
from clusterproof.runtime.recorder import Recorder
from clusterproof.testing import system_from

pytestmark = pytest.mark.slow

FAULTS = ("crash-container", "crash-node", "reboot-node", "stop-control-plane")
SINGLE = small("deployment 1", workers=2)
WEB = small("deployment 2 budget")
STUCK = small("deployment 2 tolerant apart", workers=2)
DISKS = small("ordered 2 disk", workers=3, zones=2)
GUARDED = small(
    "deployment 1", "deployment 1", more=(builder.webhook("one", objectSelector={"matchLabels": {"app": "two"}}),)
)
BOUNDS = Bounds(states=1_500)


def searches_of(cluster: SmallCluster, starts: Sequence[str] = (), **options: object) -> list[EventSearch]:
    """Return the searches of all events. Nothing is simulated, so that each trace comes from a search."""
    source = source_of(system_from(manifests=cluster.text(), events=[*EVENTS_OF_ALL], settings=cluster.settings))
    source = attrs.evolve(source, request=attrs.evolve(source.request, **options))
    plan = EventPlan.of(source.subject(source.preparation()))
    searches = (EventSearch(plan=plan, group=group, question=e) for group in plan.groups for e in group.questions)
    return [each for each in searches if not starts or each.question.start in starts]


def result_of(search: EventSearch, known: KnownModels, bounds: Bounds = BOUNDS) -> EventResult:
    """Return the cells, traces, states and audit of a search, without its seconds and its memory."""
    search = attrs.evolve(search, plan=attrs.evolve(search.plan, known_models=known))
    found = search.run(Options(), bounds, lambda _: None)
    explorations = tuple(attrs.evolve(each, seconds=0.0) for each in found.result.explorations)
    result = attrs.evolve(found.result, explorations=explorations, seconds=0.0, peak_mib=0)
    return attrs.evolve(found, result=result)


class Repetition:
    """Repeats whatever a search takes from an earlier one, and counts the results and the differences."""

    def __init__(self, patch: pytest.MonkeyPatch) -> None:
        self.counts, self.differences = Counter(), []
        self._owners, self._evaluators = {}, {}
        self._evaluate, self._judge, self._initial = Compiled.evaluate, Compiled.judge, ClusterModel.initial
        patch.setattr(Compiled, "evaluate", lambda *arguments: self._evaluation(*arguments))  # noqa: PLW0108  (a method)
        patch.setattr(Compiled, "judge", lambda *arguments: self._judgement(*arguments))  # noqa: PLW0108
        patch.setattr(ClusterModel, "initial", lambda *some, **others: self._placements(*some, **others))  # noqa: PLW0108

    def _is_shared(self, found: object, user: object) -> bool:
        return self._owners.setdefault(id(found), (found, user))[1] is not user

    def _compare(self, kind: str, shared: object, own: object) -> None:
        self.counts[kind] += 1
        if shared != own:
            self.differences.append(kind)

    def _new_evaluator(self, compiled: Compiled) -> Evaluator:
        """Return an evaluator without the views and the cached folds of other searches."""
        if compiled.schema not in self._evaluators:
            self._evaluators[compiled.schema] = Evaluator(compiled.schema)
        return self._evaluators[compiled.schema]

    def _evaluation(self, compiled, row, instance):
        found = self._evaluate(compiled, row, instance)
        if self._is_shared(found, compiled.system):
            call = instance.action, instance.arguments, row, str(instance), instance.budget_slot
            self._compare("actions", found, self._new_evaluator(compiled).run_action(*call))
        return found

    def _judgement(self, compiled, instance, row, *step):
        found = self._judge(compiled, instance, row, *step)
        if self._is_shared(found, compiled.system):
            own = self._new_evaluator(compiled).judge(instance.prop, instance.arguments, row, *step)
            self._compare("properties", found, own)
        return found

    def _placements(self, model, *some, **others):
        states, found = self._initial(model, *some, **others)
        if found is not None and (self._is_shared(found, object()) or others["deploying"] is not model):
            alone = attrs.evolve(model)
            own, again = self._initial(
                alone, some[0], within(others["max_states"]), some[2], **others | {"deploying": alone}
            )
            same = [attrs.evolve(each, scope=model.constants) for each in own]
            self._compare("placements", described(states, found), described(same, again))
        return states, found


def within(max_states: int | None) -> Callable[[int], bool]:
    """Return a bound on the search for placements that remembers no earlier search."""
    return lambda states: max_states is None or states <= max_states


def described(states: Sequence[Cluster], found: StableStates) -> object:
    """Return all that a search learns from its placements. `==` ignores the spare ids of a table."""
    ids = [[each.ids for each in attrs.astuple(c, recurse=False) if isinstance(each, Table)] for c in states]
    return [*states], ids, attrs.evolve(found, states=len(found.states))


def differences_in(searches: Sequence[EventSearch], patch: pytest.MonkeyPatch, counts: Counter) -> list[str]:
    """Run the searches alone, and together in both orders. Return all that differs."""
    alone = {each: result_of(each, KnownModels()) for each in searches}
    counts.update(one.verdict for found in alone.values() for one in found.result.properties)
    with patch.context() as inner:
        repetition = Repetition(inner)
        for order in (searches, searches[::-1]):
            known = KnownModels()
            repetition.differences += [e.question.start for e in order if result_of(e, known) != alone[e]]
    counts.update(repetition.counts)
    return repetition.differences


def test_drawn_clusters_get_the_same_results(monkeypatch: pytest.MonkeyPatch) -> None:
    """Nothing differs, and much is really shared."""
    counts = Counter()

    @for_drawn(5, small_clusters())
    def compare(cluster: SmallCluster) -> None:
        assert differences_in(searches_of(cluster, FAULTS), monkeypatch, counts) == []

    compare()
    assert counts["actions"] >= minimum(1_000)
    assert counts["properties"] >= minimum(10)
    assert counts["placements"] >= minimum(10)


@pytest.mark.parametrize(
    "cluster",
    [
        pytest.param(WEB, id="a budget"),
        *only_if_full(pytest.param(DISKS, id="disks in zones"), pytest.param(GUARDED, id="a webhook")),
    ],
)
def test_aimed_clusters_get_the_same_results(cluster: SmallCluster, monkeypatch: pytest.MonkeyPatch) -> None:
    """The events of each group search for placements once."""
    counts, searches = Counter(), searches_of(cluster)

    assert differences_in(searches, monkeypatch, counts) == []
    assert counts["placements"] >= 2 * (len(searches) - len({each.group for each in searches})) > 0


def placement_differences(cluster: SmallCluster, patch: pytest.MonkeyPatch, counts: Counter) -> list[str]:
    """Compare the placements of each rollout and drain with those that its own model finds."""
    with patch.context() as inner:
        repetition = Repetition(inner)
        for search in searches_of(cluster, ("rollout", "drain")):
            search.plan.subject_for(search.request, Preparation(bounds=BOUNDS, known_models=search.plan.known_models))
    counts.update(repetition.counts)
    return repetition.differences


def test_rollouts_and_drains_get_their_own_placements(monkeypatch: pytest.MonkeyPatch) -> None:
    """The model without the user finds the same states, in the same order."""
    counts = Counter()

    @for_drawn(10, small_clusters())
    def compare(cluster: SmallCluster) -> None:
        assert placement_differences(cluster, monkeypatch, counts) == []

    compare()
    assert counts["placements"] >= minimum(10)


@pytest.mark.parametrize(("states", "is_complete"), [(BOUNDS.states, True), (40, False)])
def test_a_group_searches_its_placements_once(states: int, is_complete: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    """That also holds if the bound on states stops that search, and each event still gives this reason."""
    searches, bounds = searches_of(WEB, ("rollout", "drain", "crash-container")), Bounds(states=states)
    begun, deployed = [], ClusterModel._deployed
    alone, known = [result_of(each, KnownModels(), bounds) for each in searches], KnownModels()
    monkeypatch.setattr(ClusterModel, "_deployed", lambda *a, **k: begun.append(a) or deployed(*a, **k))

    assert [result_of(each, known, bounds) for each in searches] == alone
    assert {not each.incomplete for each in alone} == {is_complete}
    assert len(begun) == 1


def test_placements_that_time_has_cut_short_are_searched_again() -> None:
    """The next search may have more time."""
    search, *_ = searches_of(WEB, FAULTS)
    known = KnownModels()
    late = Preparation(bounds=attrs.evolve(BOUNDS, seconds=1e-9), known_models=known)

    assert search.plan.subject_for(search.request, late).incomplete
    assert not result_of(search, known).incomplete


def test_scores_keep_the_placements_of_a_rollout_apart(monkeypatch: pytest.MonkeyPatch) -> None:
    """The second revision of a StatefulSet makes its rollout begin in more placements than its drain."""
    cluster = small("ordered 2 min-ready", workers=2, scheduler="highest-score")

    assert placement_differences(cluster, monkeypatch, Counter()) == []


def test_traces_are_the_same(monkeypatch: pytest.MonkeyPatch) -> None:
    """A counterexample on shared rows is the same as without them, also if no second search shortens it."""
    monkeypatch.setattr(choice, "SMALL_STATES", 1)
    counts = Counter()

    assert differences_in(searches_of(STUCK, FAULTS), monkeypatch, counts) == []
    assert counts[Verdict.REFUTED]
    assert counts["actions"]


def test_a_large_search_keeps_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    """Beyond their limit, evaluations are dropped, and the results stay."""
    monkeypatch.setattr(shared_evaluations, "MAX_RESULTS", 10)
    counts = Counter()

    assert differences_in(searches_of(SINGLE, FAULTS), monkeypatch, counts) == []
    assert counts["actions"] == 0


def test_a_bound_stops_placements_that_are_known() -> None:
    """A search with a lower bound does not profit from the placements of an earlier one."""
    first, second, *_ = searches_of(DISKS, FAULTS)
    known, low = KnownModels(), Bounds(states=60)
    assert not result_of(first, known).incomplete
    found = result_of(second, known, low)

    assert found.incomplete
    assert found == result_of(second, KnownModels(), low)


def test_nothing_is_shared_without_reductions(monkeypatch: pytest.MonkeyPatch) -> None:
    """With `--reductions off`, each search begins with nothing."""
    repetition, known = Repetition(monkeypatch), KnownModels()
    for search in searches_of(small("deployment 1", workers=1), FAULTS, reductions=False):
        assert result_of(search, known).result.states

    assert not repetition.counts


def test_another_process_gets_no_models() -> None:
    """Models are not sent along, and the searches that are sent together still share one list of them."""
    searches = searches_of(WEB, FAULTS)
    size = len(pickle.dumps(searches[0].plan.known_models))
    result_of(searches[0], searches[0].plan.known_models)
    one, other, *_ = pickle.loads(pickle.dumps([each.portable() for each in searches]))

    assert len(pickle.dumps(searches[0].plan.known_models)) == size
    assert one.plan.known_models is other.plan.known_models


@pytest.mark.parametrize("cls", [ClusterModel, Scope, UserActions, Traffic, Backend, Sender])
def test_models_are_compared_in_every_field(cls: type) -> None:
    """`==` ignores no field of a model, or of its scope."""
    assert all(each.eq for each in attrs.fields(cls))


# ---------------------------------------------------------------- planted mistakes


def test_an_unrecorded_input_is_noticed(monkeypatch: pytest.MonkeyPatch) -> None:
    """The repetition finds a step that learns the event from something else than the state."""
    events, begin, searched = [], Recorder.begin_branch, EventSearch.searched

    def noting(search: EventSearch, *others: object) -> EventResult:
        events.append(search.question.start)
        return searched(search, *others)

    def marking(recorder: Recorder) -> None:
        begin(recorder)
        recorder.marks += events[-1:]

    monkeypatch.setattr(EventSearch, "searched", noting)
    monkeypatch.setattr(Recorder, "begin_branch", marking)

    assert "actions" in differences_in(searches_of(SINGLE, ["crash-node", "reboot-node"]), monkeypatch, Counter())


def test_placements_of_another_cluster_are_noticed(monkeypatch: pytest.MonkeyPatch) -> None:
    """If the deploying model had another scheduler, a rollout would lack placements."""

    def with_scores(model: ClusterModel, _: KnownModels) -> ClusterModel:
        return attrs.evolve(model, scope=attrs.evolve(model.scope, scheduler="highest-score"))

    monkeypatch.setattr(ClusterModel, "deploying", with_scores)

    assert "placements" in placement_differences(WEB, monkeypatch, Counter())


def test_a_forgotten_field_is_noticed(monkeypatch: pytest.MonkeyPatch) -> None:
    """If models with different scopes counted as equal, a result would differ."""
    monkeypatch.setattr(ClusterModel, "__eq__", lambda one, other: one.applied is other.applied)

    assert "drain" in differences_in(searches_of(SINGLE, ["crash-container", "drain"]), monkeypatch, Counter())
