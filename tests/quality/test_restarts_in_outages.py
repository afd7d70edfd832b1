"""An exited container has to restart while the control plane is away, if the built-in kubelet would restart it."""

import pytest
from planted.two_events import restart_only_with_the_apiserver
from support.harness.effort import only_if_full
from support.kubernetes.clusters import WORKER, changed, deployment, job, small_system

from clusterproof import Bounds, Component, Timer, require, weak
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.memo import remember
from clusterproof.models.kubernetes.components import apiserver, kubelet
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.properties.control_plane_loss import SURVIVE, is_degraded
from clusterproof.properties.restarts_in_outages import RESTARTS_IN_OUTAGES
from clusterproof.runtime.compiled import Compiled
from clusterproof.testing import PropertyFailed, assert_fixed, check, explore, plant, system_from

RESTART = "kubelet.restart_container"
SECRET = "envFrom: [{secretRef: {name: login}}]"
SIDECAR = "initContainers: [{name: side, image: i, restartPolicy: Always%s}]"
CRASH = {"crash-container": 1}
CLUSTERS = {
    "plain": (deployment(), {"crash-container": 2}),
    "secret": (deployment(container=SECRET), CRASH),
    "sidecar": (deployment(spec=SIDECAR % ""), CRASH),
    "sidecar with a secret": (deployment(spec=SIDECAR % f", {SECRET}"), CRASH),
    "init": (deployment(spec="initContainers: [{name: a, image: i}]"), {"fail-init-container": 1}),
    "no registry": (deployment(container="imagePullPolicy: Always"), {**CRASH, "stop-registry": 1}),
    "killed": (deployment(), {**CRASH, "kill-process": 1}),
    "never": (job(), CRASH),
    "on failure": (job(pod="restartPolicy: OnFailure"), CRASH),
}
MAX_STATES = 1_500


def states_of(system):
    """Return the states of a system that are nearest to its beginning."""
    compiled = Compiled(system)
    remember(compiled)
    rows = dict.fromkeys(compiled.initial_rows())
    queue = [*rows]
    for row in queue:
        new = dict.fromkeys(step.row for step in compiled.steps(row).steps if step.row not in rows)
        rows |= new
        if len(rows) < MAX_STATES:
            queue += new
    return map(compiled.schema.state, rows)


@pytest.mark.parametrize("name", CLUSTERS)
def test_it_asks_for_what_the_built_in_kubelet_does(name):
    """In each state of an outage, a restart is owed exactly if the built-in kubelet makes it after the back-off."""
    document, faults = CLUSTERS[name]
    start, seen = "apply" if name == "init" else "deployed", set()
    system = small_system(document, faults={"stop-control-plane": 1, **faults}, start=start, properties=())
    for c in filter(is_degraded, states_of(system)):
        for p in (p for p, each in c.containers.items() if each.state is ContainerState.EXITED or each.sidecars_exited):
            due = changed(c, "containers", p, back_off=Timer(), sidecar_back_off=Timer())
            actions = (kubelet.restart_container, kubelet.restart_sidecars)
            restarts = kubelet.kubelet_runs(c, WORKER) and any(each.outcomes(due, WORKER, p) for each in actions)
            seen.add(restarts)

            assert RESTARTS_IN_OUTAGES.function(c, p).given == restarts

    assert seen


def restart_as_built_in(c, n, p):
    """Behave like the built-in kubelet."""
    kubelet.restart_container.function(c, n, p)


def restart_after_a_pause(c, n, p):
    """Wait for half a minute even before the first restart."""
    container = require(c.containers.get(p))
    require(container.node == n and container.state is ContainerState.EXITED)
    if container.back_off.armed:
        kubelet.restart_container.function(c, n, p)
    else:
        container.back_off = Timer(30)


def retry_until_the_apiserver_answers(c, n, p):
    """Start the back-off again whenever the API server does not answer."""
    container = require(c.containers.get(p))
    require(container.node == n and container.state is ContainerState.EXITED)
    if apiserver.is_serving(c):
        kubelet.restart_container.function(c, n, p)
    else:
        require(not container.back_off.armed or container.back_off.due())
        container.back_off = Timer(10)


def remove_and_start_anew(c, n, p):
    """Remove an exited container. Starting a new one needs the API server."""
    container = require(c.containers.get(p))
    require(container.node == n and container.state is ContainerState.EXITED)
    del c.containers[p]


KUBELETS = {
    restart_as_built_in: Verdict.PROVED,
    restart_after_a_pause: Verdict.PROVED,
    restart_only_with_the_apiserver: Verdict.REFUTED,
    retry_until_the_apiserver_answers: Verdict.REFUTED,
    remove_and_start_anew: Verdict.REFUTED,
}
SEARCHES = {
    "reference": ("timed", {"engine": "reference", "reductions": False}),
    "learned": ("timed", {"engine": "learned"}),
    "untimed": ("untimed", {}),
}


@pytest.mark.parametrize("search", SEARCHES)
@pytest.mark.parametrize("function", KUBELETS, ids=lambda each: each.__name__)
def test_a_kubelet_may_be_slow_but_must_not_wait_for_the_control_plane(function, search):
    """All engines agree, and the replicas converge in any case, because that may rely on the end of the outage."""
    timing, options = SEARCHES[search]
    faults, names = {"stop-control-plane": 1, "crash-container": 1}, [SURVIVE, "replicas-converge"]
    system = small_system(deployment(), faults=faults, properties=names, timing=timing)

    result = check_system(plant(system, replace={RESTART: function}), **options)

    own = {one.verdict for one in result.properties if one.doc == RESTARTS_IN_OUTAGES.doc}
    others = {one.verdict for one in result.properties if one.doc != RESTARTS_IN_OUTAGES.doc}
    assert (own - {None}, others - {None}) == ({KUBELETS[function]}, {Verdict.PROVED})


def web(function, document=None, **arguments):
    """Return a cluster with the default faults, or with events, and with another kubelet."""
    system = system_from(manifests=document or deployment(), properties=[SURVIVE], **arguments)
    return plant(system, replace={RESTART: function})


def test_the_flawed_kubelet_fails_and_the_mended_one_passes(tmp_path):
    """Its trace repeats on the flawed system, and no longer on the mended one."""
    with pytest.raises(PropertyFailed):
        check(web(restart_only_with_the_apiserver), out=tmp_path)
    trace = min(tmp_path.glob("*.json"))

    with pytest.raises(AssertionError):
        assert_fixed(web(restart_only_with_the_apiserver), trace)
    assert_fixed(web(restart_as_built_in), trace)
    check(web(restart_as_built_in))


@pytest.mark.parametrize("events", [(), "all"])
@pytest.mark.parametrize("function", [retry_until_the_apiserver_answers, *only_if_full(remove_and_start_anew)])
def test_explore_finds_a_kubelet_that_waits(function, events):
    """Random walks and scenarios both leave out the return of the control plane."""
    with pytest.raises(PropertyFailed, match=f"REFUTED {SURVIVE}"):
        explore(web(function, events=events), seed=1, bounds=Bounds(seconds=600))


@pytest.mark.parametrize(
    ("options", "fault"), [({"workers": 1}, "reboot-node"), ({"control_planes": 3}, "crash-container")]
)
def test_the_built_in_kubelet_raises_no_alarm(options, fault):
    """A container that is lost with its machine waits for the API server, and with three of them nothing waits."""
    faults = {"stop-control-plane": 1, "crash-container": 1, fault: 1}
    system = small_system(deployment(), faults=faults, properties=[SURVIVE], **options)

    assert check_system(plant(system, replace={RESTART: restart_as_built_in})).verdict is Verdict.PROVED


def test_variables_from_a_secret_may_wait():
    """The built-in kubelet cannot restart such a container either."""
    check(web(restart_only_with_the_apiserver, deployment(container=SECRET)))


def test_only_a_cluster_with_own_actions_gets_that_part():
    """An added component is enough."""
    agent = Component("agent", fair=weak)

    @agent.action
    def cordon(c: Cluster) -> None:
        c.nodes[WORKER].unschedulable = True

    plain, own = (system_from(manifests=deployment(), components=each) for each in ([], [agent]))

    assert (RESTARTS_IN_OUTAGES in plain.properties, RESTARTS_IN_OUTAGES in own.properties) == (False, True)
