"""A test's own component evicts: the answers of the Eviction API, the limits of proofs, and the explanations."""

from functools import partial, singledispatch
from typing import Any

import pytest
import yaml
from support.harness.effort import only_if_full
from support.kubernetes.builder import as_text, bare_pod, beside, budget, service, webhook, workload

from clusterproof import Claims, Component, SpecError, always, choose, claim, eventually_always, require, testing, weak
from clusterproof.checker.render.drawing.svg import svg_text
from clusterproof.checker.render.itf import read_trace
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.results.trace import Trace
from clusterproof.models.kubernetes.components.own import guard, may_evict
from clusterproof.testing import (
    Cluster,
    Machine,
    PodId,
    PropertyFailed,
    SpecWarning,
    check,
    delete_pod,
    edited,
    evict_pod,
    explore,
    pods_of,
    system_from,
)

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore::clusterproof.testing.SpecWarning")]

QUIET = {"crash-container": 0, "stop-control-plane": 0}
A, B = PodId("a"), PodId("b")
PAIR = bare_pod(A, app="web"), bare_pod(B, app="web")
ALLOWS_ONE, ALLOWS_NONE = budget(minAvailable=1), budget(minAvailable=2)


def stays(c: Cluster, p: PodId) -> bool:
    return p in c.pods and not c.pods[p].deleting


@always
def a_stays(c: Cluster) -> Claims:
    """Nobody removes the pod a."""
    yield claim(stays(c, A), "a stays")


@eventually_always
def a_goes(c: Cluster) -> Claims:
    """The pod a is removed."""
    yield claim(not stays(c, A), "a goes")


def cluster(act: Any, prop: Any, *manifests: Any, **options: Any) -> Any:
    """Return the manifests with a component that has one action."""
    mover = Component("mover", fair=weak)

    @mover.action
    def move(c: Cluster) -> None:
        act(c)

    options = options or {"faults": QUIET}
    return system_from(manifests=manifests, components=[mover], properties=[prop], **options)


def evict_a(c: Cluster) -> None:
    require(evict_pod(c, A))


def churn(c: Cluster) -> None:
    p = choose(pods_of(c, "Deployment/web"))
    require(all(pod.ready and not pod.deleting for pod in c.pods.values()) and evict_pod(c, p))


def refutation(system: Any, out: Any, search: Any = check) -> Trace:
    with pytest.raises(PropertyFailed, match="REFUTED"):
        search(system, out=out)
    return read_trace(min(out.glob("*.json")))


def blame_of(trace: Trace) -> str:
    assert trace.why is not None
    return " ".join(trace.why.blame)


def answers(c: Cluster, *pods: PodId) -> tuple[list[bool], Cluster]:
    """Return the results of some evictions in one step, and the state after it."""
    found: list[bool] = []
    after = edited(c, lambda draft: found.extend(evict_pod(draft, p) for p in pods))
    return found[: len(pods)], after


def test_one_step_charges_the_budget_and_deletes_the_pod():
    """The second pod is refused, and a terminating one costs nothing."""
    c = system_from(manifests=[*PAIR, ALLOWS_ONE]).initial_states[0]

    found, after = answers(c, A, B, A)

    assert found == [True, False, True]
    assert (stays(after, A), stays(after, B), after.budgets["web"].disruptions_allowed) == (False, True, 0)
    with pytest.raises(SpecError, match="never a pod"):
        answers(c, PodId("c"))


def test_a_pending_pod_ignores_its_budgets():
    """Even two budgets do not keep it."""
    pending = bare_pod(A, app="web", **beside("nobody"))
    c = system_from(manifests=[pending, ALLOWS_NONE, budget("other", {"app": "web"})]).initial_states[0]

    found, after = answers(c, A)

    assert (c.pods[A].node, found, A in after.pods) == (None, [True], False)


def test_an_eviction_waits_for_the_api_server():
    """The action is possible only before the outage."""
    machine = Machine(cluster(evict_a, a_goes, *PAIR, faults={"stop-control-plane": 1}))
    (stopped,) = machine.take(machine.initial[0], machine.call("stop_control_plane"))

    assert machine.take(stopped.before, machine.call("move"))
    assert not machine.take(stopped.after, machine.call("move"))


def on(operation: str, resource: str) -> list[Any]:
    """Return a webhook for some requests, and its Service, which has no pod."""
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": [operation], "resources": [resource]}
    return [webhook("policy", rules=[rule]), service("policy")]


def test_a_webhook_on_deletions_does_not_see_an_eviction(tmp_path):
    """While it is down, it keeps the pod from a deletion only."""
    check(cluster(lambda c: delete_pod(c, A), a_stays, *PAIR, *on("DELETE", "pods")))
    refutation(cluster(evict_a, a_stays, *PAIR, *on("DELETE", "pods")), tmp_path)


@pytest.mark.parametrize("options", [{"faults": QUIET}, {"events": "container-crash"}])
def test_a_webhook_on_evictions_limits_the_proof(options):
    """The model does not ask it, although it may refuse for ever."""
    with pytest.warns(SpecWarning, match="ValidatingWebhookConfiguration/policy"):
        check(cluster(evict_a, a_goes, PAIR[0], *on("CREATE", "pods/eviction"), **options))


def with_changing_budget(act: Any, folder: Any) -> Any:
    (later := folder / "later.yaml").write_text(as_text(ALLOWS_NONE), encoding="utf-8")
    return cluster(act, "replicas-converge", workload(), budget(), faults=QUIET, actions=[{"apply": str(later)}])


def test_a_budget_that_changes_leaves_no_proof(tmp_path):
    """The model has only the last version of a budget, although the first one lets the pod go again and again."""
    with pytest.raises(PropertyFailed, match="UNDETERMINED"):
        check(with_changing_budget(churn, tmp_path))


def uncordon(c: Cluster) -> None:
    for node in c.nodes.values():
        node.unschedulable = False


def test_a_component_that_never_evicts_keeps_its_proofs(tmp_path):
    """Neither a changed budget nor a webhook on evictions can hold it up."""
    beside_webhook = cluster(uncordon, "replicas-converge", workload(), *on("CREATE", "pods/eviction"))

    for system in (with_changing_budget(uncordon, tmp_path), beside_webhook):
        assert [(each.verdict.name, each.limits) for each in check(system).properties] == [("PROVED", ())]


def evict_after_import(c: Cluster) -> None:
    from some_helpers import remove

    remove(c, A)


class Remover:
    """It keeps the function under another name."""

    remove = staticmethod(evict_pod)


@singledispatch
def remove_anything(_: object, c: Cluster) -> None:
    """Do nothing, unless a registered function fits."""


remove_anything.register(str, lambda p, c: evict_pod(c, p))


@pytest.mark.parametrize(
    "act",
    [
        evict_a,
        partial(evict_pod, pod=A),
        lambda c: Remover().remove(c, A),
        lambda c: testing.evict_pod(c, A),
        lambda c, verb="evict": getattr(testing, f"{verb}_pod")(c, A),
        evict_after_import,
        lambda c: remove_anything(A, c),
        lambda c: yaml.YAMLObject.to_yaml(c, A),  # a method of an installed package may do anything
    ],
)
def test_each_way_to_call_evict_pod_counts(act):
    """Otherwise a proof would lack the limits of evictions."""
    mover = Component("mover")

    @mover.action
    def move(c: Cluster) -> None:
        act(c)

    guard(mover)
    assert may_evict(mover.actions)


def evict_and_force(c: Cluster) -> None:
    evict_pod(c, A)
    delete_pod(c, A, force=True)


def evict_in_vain_or_delete(c: Cluster) -> None:
    if choose(["evict", "delete"]) == "evict":
        evict_pod(c, A)
        require(False)
    delete_pod(c, A)


@pytest.mark.parametrize(
    ("act", "budgets", "verb"),
    [
        (evict_a, [], "evicted"),
        (evict_a, [ALLOWS_ONE], "evicted"),
        (lambda c: evict_pod(c, A) or delete_pod(c, A), [ALLOWS_NONE], "deleted"),
        (evict_and_force, [], "removed"),
        (evict_in_vain_or_delete, [], "deleted"),
    ],
)
def test_only_an_eviction_is_called_so(act, budgets, verb, tmp_path):
    """The text and the picture agree, also if no budget is charged."""
    trace = refutation(cluster(act, a_stays, *PAIR, *budgets), tmp_path)

    assert blame_of(trace).endswith(f"your mover.move {verb} Pod/a.")
    assert f"{verb} a" in svg_text(trace_layout(trace))
    assert any("evicts" in each.object_name for each in trace.steps[-1].changes) == (verb == "evicted")


def test_a_step_names_the_budget_that_has_refused_it(tmp_path):
    """No field shows a refusal, although the rest of the step depends on it."""
    trace = refutation(cluster(lambda c: evict_pod(c, A) or delete_pod(c, A), a_stays, *PAIR, ALLOWS_NONE), tmp_path)

    assert {"Pod/a,", "PodDisruptionBudget/web"} <= {*trace.steps[-1].changes[0].object_name.split()}


@pytest.mark.parametrize(("remove", "verb"), [(evict_pod, "evicts"), (delete_pod, "deletes")])
def test_an_early_step_without_a_box_has_its_verb(remove, verb, tmp_path):
    """Only the last own steps get a box, so the first of five is a loss among Kubernetes' steps."""
    pods = [bare_pod(name, nodeName="kind-worker") for name in "bcdea"]

    def remove_next(c: Cluster) -> None:
        remove(c, require(next((p for p in map(PodId, "bcdea") if stays(c, p)), None)))

    trace = refutation(cluster(remove_next, a_stays, *pods), tmp_path)

    assert f"mover {verb} b" in svg_text(trace_layout(trace))


@pytest.mark.parametrize("search", [check, *only_if_full(explore)])
def test_a_wait_names_the_budget_that_refuses(search, tmp_path):
    """The budget of another pod is not named, although it allows nothing either."""
    other = bare_pod("db"), budget("db", minAvailable=1)
    trace = refutation(cluster(evict_a, a_goes, *PAIR, ALLOWS_NONE, *other), tmp_path, search)

    assert "cannot evict Pod/a, because PodDisruptionBudget/web refuses" in blame_of(trace)
    assert "PodDisruptionBudget/db" not in blame_of(trace)
    assert "PodDisruptionBudget/web" in svg_text(trace_layout(trace))
    search(cluster(evict_a, a_goes, *PAIR, ALLOWS_ONE, *other))


def test_a_wait_names_both_budgets_of_a_pod(tmp_path):
    """Each of them would allow the eviction."""
    trace = refutation(
        cluster(evict_a, a_goes, *PAIR, ALLOWS_ONE, budget("all", {"app": "web"}, minAvailable=0)), tmp_path
    )

    assert {"PodDisruptionBudget/web", "PodDisruptionBudget/all", "overlap."} <= {*blame_of(trace).split()}


def test_a_step_that_undoes_its_own_eviction_is_explained(tmp_path):
    """The budget would allow either eviction alone."""
    both = cluster(lambda c: require(evict_pod(c, A) and evict_pod(c, B)), a_goes, *PAIR, ALLOWS_ONE)

    blame = blame_of(refutation(both, tmp_path))

    assert {"Pod/b,", "PodDisruptionBudget/web", "undoes"} <= {*blame.split()}


def evict_both_and_wait(c: Cluster) -> None:
    evict_pod(c, A)
    evict_pod(c, B)
    require(c.nodes["kind-worker"].unschedulable)


@pytest.mark.parametrize(
    ("act", "given"),
    [(lambda c: require(A not in c.pods and evict_pod(c, A)), ALLOWS_NONE), (evict_both_and_wait, ALLOWS_ONE)],
    ids=["it never asks", "it ignores the refusal"],
)
def test_another_wait_names_no_budget(act, given, tmp_path):
    """The action would wait without the budget, too."""
    assert not blame_of(refutation(cluster(act, a_goes, *PAIR, given), tmp_path))


@pytest.mark.parametrize(("kept", "verdict"), [(0, "REFUTED"), (2, "PROVED")])
def test_a_budget_over_two_workloads_counts_under_an_event(kept, verdict, tmp_path):
    """Without the budget's consent, the controller cannot replace the pod again and again."""
    both = (workload(name, labels={"tier": "front"}) for name in ("shop", "web"))

    shared = budget(selector={"tier": "front"}, minAvailable=kept)
    system = cluster(churn, "recovery", *both, shared, events="control-plane-away")
    if verdict == "PROVED":
        assert {each.verdict.name for each in check(system).cells} == {verdict}
    else:
        trace = refutation(system, tmp_path)
        assert trace.object_name == "Deployment/web"
        assert "evicted" in blame_of(trace)
