"""Pods that need a Service: their probes fail and they do not start while it is away."""

import pytest
from support.harness.notices import texts
from support.kubernetes.builder import app, init, probe
from support.kubernetes.clusters import WORKER, after, changed, is_enabled
from support.kubernetes.dependencies import inputs_of, system_with_needs

from clusterproof import Map, Timer, evolve
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.check_scope import FaultBudget, Scope
from clusterproof.models.kubernetes.components import faults, kubelet, needs
from clusterproof.models.kubernetes.setup.initial.groups import independent_groups
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.models.kubernetes.state.names import NeededId, PodId
from clusterproof.models.kubernetes.state.needs import Presence
from clusterproof.runtime.compiled import Compiled

WEB, DB = PodId("web-a"), NeededId("Service/db")
ASKS = app("web", probe("liveness", "curl", "db"))


def without_db(web: str) -> Cluster:
    """Return a running cluster after the only container of db has crashed, and that was noticed."""
    (running,) = system_with_needs(web, app("db")).initial_states
    return after(after(running, faults.crash_container, "db-a"), needs.go_away, DB)


def with_db(c: Cluster) -> Cluster:
    """Return the cluster in which db counts as there."""
    return evolve(c, needed=Map({DB: Presence.THERE}))


@pytest.mark.slow
def test_needs_are_off_unless_asked_for() -> None:
    """Without the setting a probe that names a Service adds no slot and no instance, and it is an assumption."""
    plain = app("web", probe("liveness", "true"))
    off, none, on = (
        Compiled(system_with_needs(web, app("db"), switch=switch, start="apply"))
        for web, switch in ((ASKS, "off"), (plain, "on"), (ASKS, "on"))
    )

    assert len(off.schema.slots) == len(none.schema.slots) < len(on.schema.slots)
    assert len(off.instances) == len(none.instances) < len(on.instances)
    assert "--set dependencies=on" in texts(inputs_of(ASKS, app("db"), switch="off").assumed)[0]


@pytest.mark.slow
def test_a_liveness_probe_kills_after_its_threshold() -> None:
    """Three missed probes kill the container, unless the Service is back before."""
    failing = after(without_db(ASKS), needs.fail_probes, WEB)
    late = changed(failing, "containers", WEB, liveness=Timer(0))

    assert failing.containers[WEB].liveness == Timer(31)
    assert after(late, kubelet.kill_unhealthy_container, WORKER, WEB).containers[WEB].state is ContainerState.EXITED
    assert not is_enabled(failing, needs.answer_probes, WEB)
    assert not is_enabled(failing, faults.answer_probe, WEB, "liveness")
    assert not after(with_db(failing), needs.answer_probes, WEB).containers[WEB].liveness.armed


@pytest.mark.slow
def test_the_return_of_a_service_repairs_no_fault() -> None:
    """A probe that a fault has silenced stays silent."""
    silenced = after(without_db(ASKS), faults.fail_probe, WEB, "liveness")

    assert not is_enabled(silenced, needs.fail_probes, WEB)
    assert not is_enabled(with_db(silenced), needs.answer_probes, WEB)


@pytest.mark.slow
def test_an_init_container_waits_or_fails() -> None:
    """With a loop it goes on as soon as the Service is back; without one it exits."""
    waiting, failing = (
        changed(
            without_db(app("web", pod=init(script))),
            "containers",
            WEB,
            initialized=0,
            state=ContainerState.INITIALIZING,
        )
        for script in ("until nc -z db 80; do sleep 1; done", "nc -z db 80")
    )

    assert not is_enabled(waiting, kubelet.finish_init_container, WORKER, WEB)
    assert after(with_db(waiting), kubelet.finish_init_container, WORKER, WEB).containers[WEB].initialized == 1
    assert after(failing, kubelet.finish_init_container, WORKER, WEB).containers[WEB].state is ContainerState.EXITED


@pytest.mark.slow
def test_an_application_exits_at_its_start() -> None:
    """A restarted container that lacks its Service exits again, and waits for its back-off."""
    crashed = after(without_db(app("web", needs="db: start")), faults.crash_container, WEB)
    again = after(crashed, kubelet.restart_container, WORKER, WEB).containers[WEB]

    assert (again.state, again.back_off) == (ContainerState.EXITED, Timer(10))


def test_workloads_that_need_each_other_are_checked_together() -> None:
    """A check divides independent workloads, but not these."""
    on, off = (inputs_of(ASKS, app("db"), switch=switch) for switch in ("on", "off"))

    assert [len(independent_groups(each.applied, each.topology, Scope().user_actions)) for each in (on, off)] == [1, 2]


@pytest.mark.slow
@pytest.mark.parametrize(("crashes", "verdict"), [(1, Verdict.PROVED), (2, Verdict.REFUTED)])
def test_a_cycle_never_starts_again(crashes: int, verdict: Verdict) -> None:
    """Two workloads that need each other to start survive the crash of one, and not that of both."""
    cycle = app("web", needs="db: start"), app("db", needs="web: start")
    system = system_with_needs(
        *cycle, named="replicas-converge", faults={"crash-container": FaultBudget(budget=crashes)}
    )

    assert {each.verdict for each in check_system(system).properties} == {verdict}
