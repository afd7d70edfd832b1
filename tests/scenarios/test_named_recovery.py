"""Naming the properties that events have anyway changes no model."""

import attrs
import pytest
from support.harness.commands import run_on
from support.kubernetes import full_nodes
from support.kubernetes.builder import (
    HOSTNAME,
    apart,
    app,
    autoscaler,
    budget,
    job,
    quota,
    requests,
    webhook,
    workload,
)

from clusterproof import always
from clusterproof.checker.k8s.recovery.caveats.additions import Additions
from clusterproof.checker.k8s.recovery.caveats.guarantees import _ServerSearch
from clusterproof.checker.testing.building import source_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.testing import system_from

pytestmark = pytest.mark.usefixtures("in_empty_folder")

CONVERGE, DRAINS, SURVIVE = "replicas-converge", "drain-is-not-blocked", "running-workloads-survive-control-plane-loss"
GUARD = webhook("gate", objectSelector={"matchLabels": {"app": "web"}})
AUTOSCALED = workload("web", requests(cpu="100m"), replicas=2), autoscaler(1, 3)
SIMPLIFIED = [app("gate"), *AUTOSCALED, GUARD, job("once"), quota({"pods": "1000"})]
PINNED = {"nodeSelector": {HOSTNAME: "worker-1"}}


def plan_of(*properties):
    source = source_of(system_from(manifests=SIMPLIFIED, events="all", properties=properties))
    return source.subject(source.preparation()).plan


def models_of(plan):
    return [
        (e.objects, e.is_idle, [one.limit for one in e.simplifications], plan.request_for(e, e.questions).settings)
        for e in plan.groups
    ]


def drained(name, *objects):
    """Return the cell of web in a drain, with one named property."""
    return run_on(f"check --event upgrade --property {name}", *objects).cell()


@pytest.mark.parametrize(
    "names", [[CONVERGE], [DRAINS], [SURVIVE], ["replicas_converge", DRAINS], ["recovery", DRAINS]]
)
def test_default_names_change_no_model(names):
    """The groups, their simplifications and their settings are those of the default question."""
    assert models_of(plan_of(*names)) == models_of(plan_of())


def test_all_default_names_ask_the_default_questions():
    """No search gets the property of another event."""
    named, plain = plan_of(CONVERGE, DRAINS, SURVIVE), plan_of()
    for group in plain.groups:
        for question in group.questions:
            assert named.properties_for(group, [question]) == plain.properties_for(group, [question])


def test_another_property_is_an_addition():
    """It may be about the quota, which then joins all workloads."""
    assert len(plan_of("recovery", "service-available").groups) == 1


def test_an_own_property_with_a_default_name_is_an_addition():
    """A test's own property may read anything, whatever it is called."""

    @always
    def recovery(c: Cluster) -> bool:
        return bool(c.nodes)

    request = attrs.evolve(plan_of().request, properties=("recovery",))
    assert Additions.of(request).is_plain
    assert Additions.of(attrs.evolve(request, own_properties=(recovery,))).properties


@pytest.mark.slow
def test_a_named_drain_is_blocked_at_the_smallest_size():
    """The budget keeps the only pod at the autoscaler's minimum."""
    assert drained(DRAINS, *AUTOSCALED, budget(minAvailable=1))["verdict"] == "REFUTED"


@pytest.mark.slow
def test_a_guarantee_asks_the_whole_question(monkeypatch):
    """The drain of the server ends, but its pod needs the uncordon, which the client's budget then prevents."""
    asked, run = [], _ServerSearch.run
    monkeypatch.setattr(_ServerSearch, "run", lambda self, *rest: asked.append(self.plan.request) or run(self, *rest))

    assert drained(DRAINS, app("gate", pod=PINNED), workload(replicas=2), budget(), GUARD)["verdict"] == "REFUTED"
    assert {each.properties for each in asked} == {()}


@pytest.mark.slow
@pytest.mark.parametrize("name", [CONVERGE, DRAINS, "recovery"])
def test_the_drains_of_other_groups_are_still_searched(name):
    """A pod that needs the uncordon has a limit while another workload blocks the drain."""
    cell = drained(name, workload(pod=PINNED), workload("b"), budget("b", minAvailable=1))
    assert "drain-of-others" in [each["code"] for each in cell["limits"]]


@pytest.mark.slow
@pytest.mark.parametrize(("allowed", "wanted"), [(0, (3, "UNDETERMINED")), (1, (0, "PROVED, but"))])
@pytest.mark.usefixtures("without_scenarios")
def test_a_pod_without_room_needs_the_drain_of_its_own_group(allowed, wanted, tmp_path, monkeypatch):
    """A budget in the same group may prevent the uncordon, although no named property is about the drain."""
    monkeypatch.chdir(tmp_path)
    lock = workload("lock", replicas=1, pod=apart("web", "rack")), budget("lock", maxUnavailable=allowed)
    objects = [full_nodes.asking("web"), full_nodes.asking("mail"), *lock]

    found = full_nodes.checked(
        objects, full_nodes.nodes(2), "--event=upgrade", f"--property={CONVERGE}", "--workload=web"
    )

    assert (found.code, full_nodes.cell_of(found)[0]) == wanted


@pytest.mark.slow
def test_convergence_answers_for_a_lost_worker(tmp_path, monkeypatch):
    """The first sentence does not depend on the properties of other events."""
    monkeypatch.chdir(tmp_path)
    words = "--event=worker-lost", "--event=upgrade", f"--property={CONVERGE}"

    found = full_nodes.checked([full_nodes.asking("web")], full_nodes.nodes(2), *words)

    assert (found.code, found.data["room"]["can_lose_a_worker"]) == (0, "yes")
