"""When the conditional events are played and shown, and what they make of the nodes' labels and the manifests."""

import pytest
from support.kubernetes.builder import app, budget, pause, postgres
from support.kubernetes.drills import drill, drill_cells, workers

CONDITIONAL = {"node-replacement", "upgrade-during-bad-release", "scale-down", "registry-away", "all-pods-restart"}
USUAL = (
    "bad-release rollout container-crash upgrade worker-reboot worker-lost zone-lost worker-lost-after-upgrade "
    "control-plane-away"
)
ACCEPTED = " ".join(f"--accept={event}<=6m" for event in USUAL.split())


@pytest.mark.slow
def test_the_same_outage_again_fails_no_build() -> None:
    """One pod is down in three conditional events, too, which get no column and no finding, but cells in JSON."""
    found = drill_cells("", app("web", {"image": "web"}), options=f"{workers(2)} --set replacement=gke {ACCEPTED}")

    events = "node-replacement", "registry-away", "upgrade-during-bad-release"
    assert (found.code, found.warned("pull-always"), found.warned("moving-tag")) == (0, [], [])
    assert CONDITIONAL.isdisjoint(found.data["shown_events"])
    assert [found.cell("web", event)["outcome"] for event in events] == ["down", "down", "never"]


@pytest.mark.slow
def test_a_much_longer_outage_is_not_excused_by_an_accepted_short_one() -> None:
    """Without a spare node, the pod waits two minutes for a new one, while an upgrade moves it in ten seconds."""
    how = "--set replacement=gke --set new_nodes_first=none --set nodes_at_a_time=2"

    found = drill_cells("", app(), options=f"{workers(2)} {how} {ACCEPTED}")

    assert [found.cell("web", event)["seconds"] > 120 for event in ("upgrade", "node-replacement")] == [False, True]
    assert (found.code, "node-replacement" in found.data["shown_events"]) == (1, True)


@pytest.mark.slow
def test_two_faults_give_a_warning() -> None:
    """Two pods survive each crash, but not without their registry, which fails a build only if the event is named."""
    web = app("web", {"imagePullPolicy": "Always"}, replicas=2), budget(minAvailable=1)

    found = drill_cells("", *web, options=f"{workers(3)} {ACCEPTED}")

    assert (found.code, [each["objects"][0] for each in found.warned("pull-always")]) == (0, ["Service/web"])
    assert drill_cells("registry-away", *web, options=workers(3)).code == 1


@pytest.mark.slow
@pytest.mark.parametrize("needs", [("b: start", "a: readiness"), ("quorum: readiness", "")])
def test_a_cycle_gets_a_restart_of_all_pods(needs: tuple[str, str]) -> None:
    """The event is played for two workloads that wait for each other, and for one that waits for itself."""
    objects = app("a", needs=needs[0], kind="StatefulSet", replicas=3), app("b", needs=needs[1])

    assert "all-pods-restart" in drill_cells("", *objects, options=workers(1)).data["events"]


@pytest.mark.slow
def test_pods_of_operators_do_not_pull_at_each_start() -> None:
    """Their images are unknown, so nothing says that a restart needs the registry."""
    assert drill_cells("registry-away", postgres(2)).cell("db-r")["outcome"] != "down"


@pytest.mark.slow
@pytest.mark.parametrize(("provider", "is_down"), [("eks", True), ("gke", False)])
def test_eks_takes_all_old_nodes_out_of_load_balancers(provider: str, is_down: bool) -> None:
    """With the policy Local, no node that gets requests has a pod until the first one has moved."""
    web = app("web", pause(20), replicas=2, service={"type": "LoadBalancer", "externalTrafficPolicy": "Local"})

    found = drill_cells(
        "node-replacement", web, budget(minAvailable=1), options=f"{workers(4)} --set replacement={provider}"
    )

    assert [bool(found.cell(name)["seconds"]) for name in ("LoadBalancer/web", "web")] == [is_down, False]


@pytest.mark.parametrize("setting", ["replacement=gce", "nodes_at_a_time=0", "drain_limit=soon", "new_nodes_first=yes"])
def test_a_wrong_setting_is_named(setting: str) -> None:
    """The error begins with the option."""
    found = drill("", app(), options=f"--set {setting}")

    assert (found.code, f"--set {setting}" in found.err) == (2, True)
