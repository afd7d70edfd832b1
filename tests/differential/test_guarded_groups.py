"""Clients that are searched apart from their webhook or their database get the cells of the joined search."""

import attrs
import pytest
from support.harness.commands import run_on
from support.harness.effort import all_if_full, is_thorough
from support.kubernetes.builder import HOSTNAME, apart, app, budget, quota, webhook, with_metadata, workload

from clusterproof.checker.k8s.recovery.caveats import guarantees
from clusterproof.checker.k8s.recovery.caveats.additions import Additions
from clusterproof.checker.k8s.recovery.plan import Promise
from clusterproof.checker.k8s.recovery.searches import event_search
from clusterproof.models.kubernetes import one_way_needs

pytestmark = pytest.mark.slow

PINNED = {"nodeSelector": {HOSTNAME: "worker-1"}}
DELETIONS = [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["DELETE"], "resources": ["pods"]}]
TAINTS = webhook("gate", rules=[DELETIONS[0] | {"operations": ["UPDATE"], "resources": ["nodes"]}])


def guard(server: str = "gate", client: str = "web", **fields):
    """Return a webhook on the pods of one workload."""
    return with_metadata(webhook(server, objectSelector={"matchLabels": {"app": client}}, **fields), name=server)


TWO_WITH_BUDGET = workload(replicas=2), budget()
CIRCLE = guard(), guard("web", "gate")
INPUTS = {
    "one pod": ("upgrade", [app("gate"), workload(), guard()], "PROVED", "delayed"),
    "one pod is lost": ("worker-lost", [app("gate"), workload(), guard()], "PROVED", "delayed"),
    "two pods apart": ("upgrade", [app("gate", replicas=2, pod=apart("gate")), workload(), guard()], "PROVED", "alone"),
    "two pods anywhere": ("upgrade", [app("gate", replicas=2), workload(), guard()], "PROVED", "delayed"),
    "needs the uncordon": ("upgrade", [app("gate", pod=PINNED), *TWO_WITH_BUDGET, guard()], "REFUTED", "joined"),
    "needs no uncordon": ("upgrade", [app("gate"), *TWO_WITH_BUDGET, guard()], "PROVED", "delayed"),
    "gets the uncordon": ("upgrade", [app("gate", pod=PINNED), workload(), guard()], "PROVED", "delayed"),
    "deletions": ("upgrade", [app("gate"), workload(), guard(rules=DELETIONS)], "PROVED", "joined"),
    "held deletions": ("upgrade", [app("gate", pod=PINNED), workload(), guard(rules=DELETIONS)], "REFUTED", "joined"),
    "lost deletions": ("worker-lost", [app("gate"), workload(), guard(rules=DELETIONS)], "REFUTED", "joined"),
    "taints": ("worker-lost", [app("gate"), workload(), TAINTS], "REFUTED", "joined"),
    "taints of a set": ("worker-lost", [app("gate", kind="StatefulSet"), workload(), TAINTS], "REFUTED", "joined"),
    "no taint in a drain": ("upgrade", [app("gate"), workload(), TAINTS], "PROVED", "delayed"),
    "own flaw": ("upgrade", [app("gate"), workload(), budget(minAvailable=1), guard()], "REFUTED", "delayed"),
    "guards itself": ("worker-lost", [app("gate"), workload(), webhook("gate")], "REFUTED", "joined"),
    "may wait": ("worker-lost", [app("gate", kind="StatefulSet"), workload(), guard()], "PROVED", "delayed"),
    "circle": ("worker-lost", [app("gate"), app(), *CIRCLE], "REFUTED", "joined"),
    "open circle": ("upgrade", [app("gate"), app(replicas=2, pod=apart()), *CIRCLE], "PROVED", "delayed"),
    "chain": ("upgrade", [app("top"), app("gate"), workload(), guard(), guard("top", "gate")], "PROVED", "delayed"),
    "rollout": ("rollout", [app("gate"), workload(), guard()], "PROVED", "alone"),
    "wrong port": (
        "rollout",
        [app("gate", service={"ports": [{"port": 1}]}), workload(), guard()],
        "REFUTED",
        "joined",
    ),
    "crash": ("container-crash", [app("gate"), workload(), guard()], "PROVED", "alone"),
    "outage": ("control-plane-away", [app("gate"), workload(), guard()], "PROVED", "alone"),
}
"""The event, the objects, the verdict of Deployment/web, and how it is searched."""
LARGE = ("circle", "open circle", "chain", "needs the uncordon", "two pods anywhere", "guards itself")
"""Their joined searches take long, so only a thorough run repeats them."""


@pytest.fixture
def cells(in_empty_folder, monkeypatch):
    """Return a function that gives the cells of an input, without the simulator, which would hide a false proof."""
    monkeypatch.setattr("clusterproof.checker.k8s.recovery.proving.played_alone", lambda *_: ())
    monkeypatch.setattr("clusterproof.checker.k8s.recovery.variants.played_alone", lambda *_: ())

    def checked(name: str, *options: str):
        event, objects, *_ = INPUTS[name]
        ran = run_on(["check", f"--event={event}", "--bound=states=100000000", *options], *objects)
        return {each["workload"]: each for each in ran.data["cells"]}

    return checked


@pytest.fixture
def ways(monkeypatch):
    """Return the set that gets the ways in which Deployment/web is searched."""
    found, run = set(), event_search.EventSearch.searched

    def noting(self, *arguments):
        if "Deployment/web" in self.group.rows(self.question):
            promise = self.group.promises.get(self.question, Promise())
            apart_from_server = "delayed" if promise.delays else "alone"
            found.add(apart_from_server if self.group.guards else "joined")
        return run(self, *arguments)

    monkeypatch.setattr(event_search.EventSearch, "searched", noting)
    return found


@pytest.mark.parametrize(
    "name",
    all_if_full(
        INPUTS,
        always=[
            "one pod is lost",
            "two pods apart",
            "needs the uncordon",
            "gets the uncordon",
            "lost deletions",
            "taints",
            "guards itself",
            "may wait",
            "circle",
        ],
    ),
)
@pytest.mark.usefixtures("without_scenarios")
def test_the_joined_search_agrees(cells, ways, monkeypatch, name):
    """The client is searched in the cheapest sound way, and each cell that the joined search decides is the same."""
    *_, verdict, way = INPUTS[name]
    is_brief = name in LARGE and not is_thorough()
    divided = cells(name, "--workload", "web") if is_brief else cells(name)
    assert (divided["Deployment/web"]["verdict"], " ".join(sorted(ways))) == (verdict, way)
    if is_brief:
        return

    monkeypatch.setattr(Additions, "is_plain", False)
    joined = {row: each for row, each in cells(name).items() if each["verdict"] != "UNDETERMINED"}

    assert "Deployment/web" in joined
    for row, each in joined.items():
        assert (divided[row]["verdict"], divided[row]["excuse"]) == (each["verdict"], each["excuse"])


@pytest.mark.parametrize(
    ("rule", "mistake", "name"),
    [
        ("without_uncordon", lambda system: system, "needs the uncordon"),
        ("outlasts_any_worker", lambda *_: True, "circle"),
    ],
)
def test_a_mistake_in_a_guarantee_turns_a_verdict(cells, monkeypatch, request, rule, mistake, name):
    """The flawed inputs above depend on these rules, and only the scenarios catch the false proof."""
    monkeypatch.setattr(one_way_needs, rule, mistake)

    assert cells(name)["Deployment/web"]["verdict"] == "REFUTED"
    request.getfixturevalue("without_scenarios")
    assert cells(name)["Deployment/web"]["verdict"] == "PROVED"


def test_a_single_row_still_proves_its_webhook(cells):
    """`--workload` leaves out the cells of the webhook, but not its guarantee."""
    found = cells("held deletions", "--workload", "web", "--stop-at-first")

    assert {row: each["verdict"] for row, each in found.items()} == {"Deployment/web": "REFUTED"}


def test_a_failure_that_needs_a_delay_is_no_finding(cells, ways, monkeypatch):
    """If only the abstraction fails, the search with the real webhook decides."""

    def never_creating(system, delays):
        if not delays:
            return system
        return attrs.evolve(system, budgets={**system.budgets, **dict.fromkeys(one_way_needs.CREATIONS, 0)})

    monkeypatch.setattr(event_search, "with_delays", never_creating)

    assert cells("one pod")["Deployment/web"]["verdict"] == "PROVED"
    assert ways == {"delayed", "joined"}


def test_a_search_that_is_too_large_names_the_webhook(cells):
    """The webhook's own group keeps its proof."""
    found = cells("deletions", "--bound", "states=200")

    assert found["Deployment/gate"]["verdict"] == "PROVED"
    assert found["Deployment/web"]["verdict"] == "UNDETERMINED"
    assert "ValidatingWebhookConfiguration/gate may refuse" in found["Deployment/web"]["reason"]


def test_a_group_that_exceeds_the_model_leaves_the_others_their_proofs(cells, monkeypatch):
    """Its cells name the quota that joins it."""
    large = [workload(name, replicas=200) for name in ("web", "db")]
    monkeypatch.setitem(INPUTS, "quota", ("upgrade", [*large, quota({"pods": 500}), app("far", namespace="other")]))

    found = cells("quota", "--set", "unreachable_quotas=on")

    assert [each["verdict"] for each in found.values()] == ["UNDETERMINED", "PROVED", "UNDETERMINED"]
    assert "ResourceQuota/team counts their pods" in found["Deployment/web"]["reason"]


def test_a_webhook_is_not_proved_by_an_uncordon_that_its_client_holds(cells):
    """Alone it recovers, because nothing holds the drain."""
    assert cells("held deletions", "--workload", "gate")["Deployment/gate"]["verdict"] != "PROVED"
    assert cells("gets the uncordon", "--workload", "gate")["Deployment/gate"]["verdict"] == "PROVED"


def test_a_standby_gives_no_guarantee(cells, ways, monkeypatch):
    """The lock moves to a pod that the Service does not select, so the webhook converges and never answers again."""
    first = {"selector": {"statefulset.kubernetes.io/pod-name": "gate-0"}}
    gate = app("gate", kind="StatefulSet", replicas=2, needs="lock: readiness", service=first)
    monkeypatch.setitem(INPUTS, "lock", ("upgrade", [gate, workload(), guard()]))

    assert cells("lock", "--workload", "web", "--bound", "states=5000")["Deployment/web"]["verdict"] != "PROVED"
    assert ways == {"joined"}


def test_a_guarantee_must_hold_with_the_uncordon_too(cells, ways, monkeypatch):
    """A worker that returns early can lead to a worse placement than one that stays away."""
    run = guarantees._ServerSearch.run

    def failing_with_the_uncordon(self, *arguments):
        found = run(self, *arguments)
        return attrs.evolve(found, guarantees=()) if self.question and self.has_uncordon else found

    monkeypatch.setattr(guarantees._ServerSearch, "run", failing_with_the_uncordon)
    cells("one pod")

    assert ways == {"joined"}
