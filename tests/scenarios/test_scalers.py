"""A test's own controller reads and assigns `c.deployments[d].replicas`."""

import pytest
from support.harness.effort import all_if_full
from support.kubernetes.clusters import CPU, autoscaler, deployment, quota

from clusterproof import Bounds, Claims, Component, SpecError, claim, eventually_always, label, process, require, weak
from clusterproof.testing import (
    Cluster,
    DeploymentId,
    PropertyFailed,
    Verdict,
    WorkloadState,
    about,
    check,
    check_system,
    explore,
    system_from,
)

pytestmark = pytest.mark.slow

WEB, QUIET = DeploymentId("web"), {"crash-container": 0, "stop-control-plane": 0}


@about("Deployment/web")
@eventually_always
def has_two_pods(web: WorkloadState) -> Claims:
    """In the morning, both pods are back."""
    yield claim(web.ready == 2, "web has its two pods again")


def downscaler(*, forgets: bool):
    """Return a controller that makes two passes in the night, and restores the size in the morning."""

    @process(fair=weak)
    async def downscaler(c: Cluster) -> None:
        original: int = 0
        for _ in range(2):
            await label("night", urgent=False)
            if forgets or not original:
                original = c.deployments[WEB].replicas
            c.deployments[WEB].replicas = 1
        await label("morning", urgent=False)
        c.deployments[WEB].replicas = original

    return downscaler


def scaler(replicas):
    """Return a controller that gives every Deployment one size."""
    component = Component("scaler", fair=weak)

    @component.action
    def scale(c: Cluster, d: DeploymentId) -> None:
        require(d in c.deployments)
        c.deployments[d].replicas = replicas

    return component


CASES = {
    "forgets its size": ([deployment(2)], lambda: downscaler(forgets=True), {"has-two-pods"}),
    "keeps its size": ([deployment(2)], lambda: downscaler(forgets=False), set()),
    "grows": ([deployment(1)], lambda: scaler(2), set()),
    "goes to zero": ([deployment(1)], lambda: scaler(0), {"has-two-pods"}),
    "outgrows its quota": ([deployment(1), quota("pods: 2")], lambda: scaler(3), {"replicas-converge"}),
    "outgrows its node": (
        [deployment(1, container=CPU.replace("200m", "400m"))],
        lambda: scaler(3),
        {"replicas-converge"},
    ),
}


@pytest.mark.parametrize(
    "name", all_if_full(CASES, always=["forgets its size", "keeps its size", "outgrows its quota"])
)
def test_reductions_change_no_verdict_of_a_scaler(name):
    """The reference engine without reductions gives the same verdicts, and these are the expected ones."""
    documents, component, refuted = CASES[name]
    arguments = {"faults": QUIET, "settings": {"workers": 1, "node_cpu": 1}}
    arguments["properties"] = ["replicas-converge", "node-capacity", has_two_pods]
    if name == "outgrows its quota":  # elsewhere it has nothing to check
        arguments["properties"].append("quotas-are-kept")

    def verdicts(*, reductions, **options):
        system = system_from(manifests=documents, components=[component()], reductions=reductions, **arguments)
        return {one.key: one.verdict for one in check_system(system, reductions=reductions, **options).properties}

    found = verdicts(reductions=True, engine="learned")

    assert found == verdicts(reductions=False, engine="reference")
    assert {key[0] for key, verdict in found.items() if verdict not in (Verdict.PROVED, None)} == refuted


@pytest.mark.parametrize("search", [check, explore])
@pytest.mark.parametrize("events", [(), "container-crash"])
@pytest.mark.parametrize(("replicas", "message"), [(6, "only 5 pods"), (-1, "a whole number")])
def test_a_size_that_the_model_cannot_have_is_an_error(search, events, replicas, message):
    """The pool of pods is fixed before the search."""
    with pytest.raises((SpecError, PropertyFailed), match=message):
        search(system_from(manifests=deployment(), components=[scaler(replicas)], faults=QUIET, events=events))


def test_events_do_not_hide_the_fight_with_an_autoscaler():
    """They replace the autoscaler by a fixed size, so the error names the setting that keeps it."""

    def system(**settings):
        documents = [deployment(container=CPU), autoscaler(1, 2)]
        return system_from(manifests=documents, components=[scaler(3)], events="container-crash", settings=settings)

    with pytest.raises((SpecError, PropertyFailed), match='"autoscaled": "by-demand"'):
        check(system(workers=1))
    with pytest.raises(PropertyFailed, match="REFUTED replicas-converge"):
        check(system(workers=1, autoscaled="by-demand"), bounds=Bounds(states=3_000))
