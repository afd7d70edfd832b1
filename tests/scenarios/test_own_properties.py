"""Tests of manifests in Python: `system_from` has the nodes and groups of the commands, and takes own properties."""

from pathlib import Path
from typing import Any

import attrs
import pytest
from support.kubernetes.group_manifests import AWAY_FROM, workload

from clusterproof import Bounds, Claims, SpecError, System, always, claim, reachable
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.testing import PropertyFailed, check, explore, system_from
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.properties.own import Pod, WorkloadState, about

pytestmark = pytest.mark.slow

TWO = (workload("web", replicas=2), workload("db"))


@always
def one_is_ready(own: WorkloadState) -> Claims:
    """Holds for two pods, and not for one."""
    yield claim(own.ready >= 1, "a pod is ready")


@always
def few_pods(c: Cluster) -> Claims:
    """Holds for each group of TWO, and not for both."""
    yield claim(len(c.pods) <= 2, "there are at most two pods")


def system_of(folder: Path, *documents: str, **options: Any) -> System[Any]:
    """Return the system for some manifests."""
    (folder / "k8s.yaml").write_text("---\n".join(documents))
    return system_from(manifests=[folder / "k8s.yaml"], faults={"crash-container": 1}, **options)


def test_a_property_of_one_workload_is_proved_on_its_group(tmp_path):
    """Other workloads, with too many placements for the bound, do not matter."""
    others = (workload(f"other-{number}") for number in range(8))
    system = system_of(tmp_path, *TWO, *others, properties=[about("Deployment/web")(one_is_ready), few_pods])
    (proved,) = check(system, properties=["one-is-ready"], bounds=Bounds(states=2000)).properties

    assert proved.key == ("one-is-ready", "Deployment/web")
    assert Reduction.COMPOSITION in proved.reductions


def test_the_failure_of_a_group_has_a_line_that_replays(tmp_path):
    """The file in the line has the group, so that it works with the system of the test."""
    system = system_of(tmp_path, *TWO, properties=[about(f"Deployment/{n}")(one_is_ready) for n in ("db", "web")])
    with pytest.raises(PropertyFailed, match="a pod is ready") as failure:
        check(system)
    line = next(line for line in str(failure.value).splitlines() if "import replay" in line)
    names: dict[str, Any] = {"system": system}
    exec(line[line.index("from") :].replace("; ", "; states = "), names)

    assert [*names["states"][-1].deployments] == ["db"]


def test_a_system_keeps_the_manifests_that_it_was_made_from(tmp_path):
    """A test may write the mended manifests into the same file, or delete it."""
    properties = [about("Deployment/db")(one_is_ready)]
    flawed = system_of(tmp_path, *TWO, properties=properties)
    mended = system_of(tmp_path, workload("db", replicas=2), properties=properties)

    with pytest.raises(PropertyFailed, match="a pod is ready"):
        check(flawed)
    (tmp_path / "k8s.yaml").unlink()
    check(mended)
    with pytest.raises(PropertyFailed, match="a pod is ready"):
        check(attrs.evolve(flawed))


def test_a_property_of_the_cluster_is_never_proved_on_groups(tmp_path):
    """Both searches refute a property that every group keeps, and the check says why it did not divide."""
    system = system_of(tmp_path, *TWO, properties=[few_pods])

    with pytest.raises(PropertyFailed, match=r"(?s)REFUTED.*because the property few-pods can see all of them"):
        check(system)
    with pytest.raises(PropertyFailed, match="REFUTED few-pods"):
        explore(system)


@pytest.mark.parametrize("how", ["copy", "assign", "append"])
def test_a_changed_system_is_checked_as_it_is(how, tmp_path):
    """A property that a test adds later is not lost."""
    system: Any = system_of(tmp_path, *TWO, properties=["node-capacity"])
    if how == "copy":
        system = attrs.evolve(system, properties=[few_pods])
    elif how == "assign":
        system.properties = [few_pods]
    else:
        system.properties.append(few_pods)

    with pytest.raises(PropertyFailed, match="REFUTED few-pods"):
        check(system)


def test_a_sample_has_enough_workers_and_proves_nothing(tmp_path):
    """Three pods that keep apart get three workers, and a sample of their placements leaves the verdict open."""
    apart = workload("web", replicas=3, spec=AWAY_FROM.format("web"))
    system = system_of(tmp_path, apart, settings={"start": "sampled"}, properties=["replicas-converge"])

    for each in (system, attrs.evolve(system)):
        with pytest.raises(PropertyFailed, match=r"UNDETERMINED.*which are not all"):
            check(each)


def test_mistakes_are_named(tmp_path):
    """A wrong name, and a kind of property that sees other workloads, are refused."""
    with pytest.raises(UsageError, match="Deployment/web"):
        system_of(tmp_path, *TWO, properties=[about("Deployment/wbe")(one_is_ready)])
    with pytest.raises(SpecError, match="KIND/NAME"):
        about("web")
    with pytest.raises(SpecError, match="depends on other workloads"):
        about("Deployment/web")(reachable(one_is_ready.function))


def test_the_view_unpacks_as_in_its_first_release(tmp_path):
    """Later fields change neither the length nor the equality of its tuples."""

    @about("Deployment/web")
    @always
    def unpacks(web: WorkloadState) -> Claims:
        (pods,) = web
        rebuilt = tuple(Pod(node, zone, ready, terminating) for node, zone, ready, terminating in pods)
        yield claim(web == WorkloadState(rebuilt) and web.running == sum(pod.running for pod in pods), "it is rebuilt")

    assert check(system_of(tmp_path, workload("web"), properties=[unpacks])).exit_code() == 0


def test_an_own_claim_keeps_its_references(tmp_path):
    """Only the sentences of clusterproof get short names."""

    @always
    def serves(own: WorkloadState) -> Claims:
        """Does not hold for one pod."""
        yield claim(own.ready >= 1, "a pod of Deployment/db is ready")

    with pytest.raises(PropertyFailed, match=r"expected +a pod of Deployment/db is ready"):
        check(system_of(tmp_path, *TWO, properties=[about("Deployment/db")(serves)]), properties=["serves"])
