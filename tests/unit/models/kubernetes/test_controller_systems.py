"""`controller_system`: the inputs that it refuses, and the pods and watches that it needs."""

import random
from functools import partial

import attrs
import pytest
from support.kubernetes.clusters import after
from support.kubernetes.custom_controllers import OTOFU, TOFU, controller, definition, looks, otofu_system

from clusterproof import Claims, SpecError, StepInfo, claim, step
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.api import Container, PodSpec, PodTemplate
from clusterproof.models.kubernetes.components import kubectl
from clusterproof.models.kubernetes.custom import CustomController, controller_system
from clusterproof.models.kubernetes.examples.application import application
from clusterproof.models.kubernetes.manifests import ManifestError
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import ControllerId, CustomObjectId

MANIFESTS = [OTOFU / "my-otofu.yaml"]
OTOFU_CONTROLLER = ControllerId("otofu-controller")
BARE = {
    "Pod": "spec: {containers: [{name: a, image: a}]}",
    "ReplicaSet": "spec: {replicas: 1, selector: {matchLabels: {a: b}}, template: "
    "{metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: a}]}}}",
    "ConfigMap": "data: {a: b}",
}


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"faults": {"crash": 1}}, "controller_system: there is no fault 'crash'.\n  write one of crash-controller, "),
        ({"actions": {"scal": 1}}, "controller_system: there is no action 'scal'.\n  write one of crash-controller, "),
    ],
)
def test_faults_and_actions_that_nobody_knows_are_refused(options, message):
    """A fault or action with an unknown name is refused."""
    with pytest.raises(SpecError) as caught:
        otofu_system(controller(), **options)

    assert str(caught.value).startswith(message)


@pytest.mark.parametrize("properties", [["replicas-converge"], "replicas-converge"])
def test_the_name_of_a_property_is_refused(properties):
    """`system_from` takes names, so users try them here, too."""
    with pytest.raises(SpecError, match="properties takes no names such as 'replicas-converge'; pass CONTROLLER_"):
        controller_system(controller(), manifests=[], properties=properties)


def skips_at_random(r):
    """Reconcile nearly always."""
    if random.random() > 1e-9:
        looks(r)


def doubts_at_random(_r):
    """Call an object converged nearly always."""
    return random.random() > 1e-9


def skips_by_a_set(r):
    """Reconcile if a set begins with a certain member."""
    if doubts_by_a_set(r):
        looks(r)


def doubts_by_a_set(_r):
    """Tell whether a set begins with a certain member."""
    return next(iter({"a", "b"})) == "a"


@pytest.mark.parametrize(
    ("reconcile", "converged"),
    [
        (skips_at_random, bool),
        (partial(skips_at_random), bool),
        (looks, doubts_at_random),
        (looks, partial(doubts_at_random)),
    ],
)
def test_a_controller_that_depends_on_chance_is_not_proved(reconcile, converged):
    """The functions of a controller are examined like every other function of a user."""
    made = controller(reconcile)
    made.converged(converged)

    with pytest.raises(SpecError, match=r"the result of random\.random\(\) changes"):
        check_system(otofu_system(made))


@pytest.mark.parametrize(("reconcile", "converged"), [(skips_by_a_set, bool), (looks, doubts_by_a_set)])
def test_a_controller_that_depends_on_the_order_of_a_set_is_refused(reconcile, converged):
    """The functions of a controller must do the same in every process."""
    made = controller(reconcile)
    made.converged(converged)

    with pytest.raises(SpecError, match="depends on the order of a set"):
        check_system(otofu_system(made))


def test_a_controller_has_a_reconcile_function():
    """A missing controller, or one without a reconcile function, is refused, because nothing would be checked."""
    with pytest.raises(SpecError, match=r"needs a controller\."):
        controller_system(manifests=MANIFESTS)
    with pytest.raises(SpecError, match=r"lazy has no reconcile function\."):
        controller_system(CustomController("lazy", definition()), manifests=MANIFESTS)


@pytest.mark.parametrize("count", [1_000, 50_000_000])
def test_more_pods_than_can_be_checked_are_refused(count):
    """Too many pods are refused with the place of the object, before their names are generated."""
    made = attrs.evolve(controller(), pods=lambda _: count)
    made.reconcile(lambda r: None)

    with pytest.raises(ManifestError, match=r"my-otofu\.yaml:1: spec: with it there are [0-9,]+ pods"):
        otofu_system(made)


def test_fewer_pods_than_none_are_refused():
    """A negative number in `pods` is refused."""
    made = attrs.evolve(controller(), pods=lambda _: -1)
    made.reconcile(lambda r: None)

    with pytest.raises(SpecError, match=r"pods= gives -1 for tofu\."):
        otofu_system(made)


@pytest.mark.slow
def test_a_run_that_never_ends_is_not_waited_for(monkeypatch):
    """If a controller never stops writing, there is no deployed state, and an error says so."""
    monkeypatch.setattr("clusterproof.models.kubernetes.custom.system.MAX_STATES", 50)

    def count(r):
        r.memory["calls"] = r.memory["calls"] + 1
        r.requeue_after(1)

    made = controller(count, memory={"calls": 0})
    with pytest.raises(SpecError, match=r"a run without faults does not end within 50 states\."):
        otofu_system(made, start="deployed")

    assert len(otofu_system(made).initial_states) == 1


@pytest.mark.slow
def test_a_template_may_refer_to_a_config_map():
    """A ConfigMap that is missing in the manifests is assumed to exist, an assumption says so, and the pods start."""
    container = Container(name="tofu", image="tofu:1", config_map_env_from=("recipe",))
    template = PodTemplate(labels={"app": "tofu"}, spec=PodSpec(containers=(container,)))
    made = attrs.evolve(controller(), pod_template=template)
    made.reconcile(lambda r: r.create_pod() if not r.owned("Pod") else None)
    system = otofu_system(made, start="deployed")

    assert [len(c.containers) for c in system.initial_states] == [1]
    assert "These objects are in no manifest, and are assumed to exist: ConfigMap/recipe." in system.assumptions


@pytest.mark.parametrize("kind", BARE)
def test_what_kubectl_creates_is_heard(tmp_path, kind):
    """If kubectl creates an object of a watched kind, every object of the controller is queued."""
    version = "apps/v1" if kind == "ReplicaSet" else "v1"
    bare = f"---\napiVersion: {version}\nkind: {kind}\nmetadata: {{name: solo}}\n{BARE[kind]}\n"
    (tmp_path / "all.yaml").write_text(MANIFESTS[0].read_text() + bare)
    made = CustomController("otofu-controller", definition(), watches=(kind,))
    made.reconcile(lambda r: None)
    (start,) = controller_system(made, manifests=[tmp_path / "all.yaml"]).initial_states

    c = after(after(start, kubectl.apply_document), made.component.actions[0], TOFU)
    assert not c.work_items[TOFU].queued
    assert after(c, kubectl.apply_document).work_items[TOFU].queued


@step
def pods_are_heard_of(before: Cluster, after: Cluster, by: StepInfo, o: CustomObjectId) -> Claims:
    """A pod that is created, changed or removed by others queues its owner."""
    if by.component == OTOFU_CONTROLLER or not after.controller_processes[OTOFU_CONTROLLER].running:
        return
    for p in after.scope.custom_objects[o].pods:
        was, now = before.pods.get(p), after.pods.get(p)
        if after.custom_objects[o].exists and (was and was.resource_version) != (now and now.resource_version):
            yield claim(after.work_items[o].queued, "who owns a pod hears of it", o, p)


@pytest.mark.slow
@pytest.mark.parametrize("owns", [("Pod",), ()], ids=["owned", "not owned"])
def test_every_write_to_an_owned_pod_is_heard(owns):
    """Every write to an owned pod queues its owner, whoever writes it."""
    system = otofu_system(
        controller(owns=owns),
        start="deployed" if owns else "apply",
        faults={"crash-controller": 1, "crash-container": 1, "crash-node": 1},
        actions={"delete-pod": 1, "delete-custom-object": 1},
        properties=[pods_are_heard_of],
    )

    (result,) = check_system(system).properties
    assert result.verdict is (Verdict.PROVED if owns else Verdict.REFUTED)


def test_a_folder_without_modelled_objects_has_no_documents(tmp_path):
    """A controller finds nothing to apply in a folder that has only kinds without an effect in the model."""
    (tmp_path / "web").mkdir()
    (tmp_path / "web" / "account.yaml").write_text("{apiVersion: v1, kind: ServiceAccount, metadata: {name: web}}")
    applier = CustomController(
        "applier", application.controller.crd, repositories={"https://example.com/shop.git": tmp_path}
    )
    applier.reconcile(looks)

    system = controller_system(applier, manifests=[application.HERE / "my-application.yaml"])

    assert [each.folders for each in system.initial_states[0].scope.custom_objects.values()] == [((),)]
