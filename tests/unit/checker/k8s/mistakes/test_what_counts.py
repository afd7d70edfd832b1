"""A subject tells warnings from notices, doubtful fields from harmless ones, and what only an author can act on."""

import pickle
from pathlib import Path

import pytest
from support.kubernetes import builder, dumps
from support.kubernetes.builder import app, ingress, thing, with_metadata, workload
from support.kubernetes.plans import subject_of

from clusterproof.checker.testing.building import source_of
from clusterproof.notices import OF_READING, Place
from clusterproof.testing import check, system_from

CRASH = "container-crash"
WITH_SECRET = workload(container=builder.requests(cpu=1) | {"envFrom": [{"secretRef": {"name": "web-settings"}}]})


def assumed_names(*objects):
    """Return the names in the short forms of a result, after a trip to another process."""
    result = check(system_from(manifests=[*objects], events=CRASH))
    lines = pickle.loads(pickle.dumps(result.notices))
    shown = (each for each in lines if each.place is Place.ASSUMED)
    return {name for each in shown if each.short for name in each.short.names}


def stored(*objects):
    """Return objects as a cluster has them."""
    return [with_metadata(each, uid=f"id-{number}") for number, each in enumerate(objects)]


def sealed(name, namespace="default"):
    """Return a SealedSecret."""
    return with_metadata(thing("SealedSecret", name, "bitnami.com/v1alpha1"), namespace=namespace)


@pytest.mark.slow
def test_short_forms_reach_the_result():
    """The result has the short forms of all groups."""
    api = workload("api", builder.ports(9999) | {"readinessProbe": {"tcpSocket": {"port": 81}}})
    assert assumed_names(WITH_SECRET, api, builder.autoscaler(1, 2)) >= {
        "Secret/web-settings",
        "Deployment/api",
        "Deployment/web",
    }


@pytest.mark.slow
@pytest.mark.parametrize(
    ("maker", "is_named"),
    [
        (sealed("web-settings"), False),
        (sealed("web"), True),
        (sealed("web-settings", "x"), True),
        (thing("Middleware", "web", "traefik.io/v1alpha1"), True),
    ],
)
def test_a_secret_with_a_maker_is_not_missing(maker, is_named):
    """Only a SealedSecret with the name and the namespace of a Secret stands for it."""
    assert ("Secret/web-settings" in assumed_names(WITH_SECRET, maker)) is is_named


@pytest.mark.slow
def test_the_account_of_a_running_pod_is_not_missing():
    """A running pod shows that the ServiceAccount of its stored workload exists."""
    web = workload(pod={"serviceAccountName": "robot"})
    assert "ServiceAccount/robot" not in assumed_names(*stored(web), dumps.node("n1"), dumps.pod("web-1", "n1"))
    assert "ServiceAccount/robot" in assumed_names(web, dumps.node("n1"), dumps.pod("web-1", "n1"))


@pytest.mark.parametrize(("text", "warnings"), [("color: red", 0), ("kind: Service\nmetadata: {{ x }} y", 1)])
def test_only_missing_input_is_a_warning(tmp_path: Path, text, warnings):
    """A skipped file is a notice, unless it may hold an object."""
    (tmp_path / "web.yaml").write_text(app())
    (tmp_path / "other.yaml").write_text(text)
    source = source_of(system_from(manifests=str(tmp_path), events=CRASH))
    subject = source.subject(source.preparation())
    assert len(subject.told(Place.WARNING)) == warnings
    assert sum("other.yaml" in each for each in subject.told(*OF_READING)) == 1 - warnings


@pytest.mark.parametrize(
    ("harmless", "doubtful"),
    [
        (workload("a", {"args": ["x"]}), workload("a", {"lifecycle": {"preStop": {"exec": {"command": ["x"]}}}})),
        (
            workload("a", pod={"volumes": [{"name": "v", "hostPath": {"path": "/v"}}]}),
            workload("a", pod={"volumes": [{"name": "v", "hostPath": {"path": "/v", "type": "Socket"}}]}),
        ),
        (builder.service(ipFamilies=["IPv4"]), builder.service(trafficDistribution="PreferClose")),
        (ingress(), thing("ValidatingAdmissionPolicy", "a", "admissionregistration.k8s.io/v1")),
        (sealed("a"), thing("ClusterPolicy", "a", "kyverno.io/v1")),
        (thing("Role", "a", "rbac.authorization.k8s.io/v1"), thing("Role", "a", "example.com/v1")),
        (thing("PodMonitor", "a", "monitoring.coreos.com/v1"), thing("ThanosRuler", "a", "monitoring.coreos.com/v1")),
    ],
)
def test_what_might_change_a_verdict_is_doubtful(harmless, doubtful):
    """An ignored field or kind is doubtful unless it is known to be harmless."""
    subject = subject_of(workload(), harmless, events=CRASH)
    assert subject.told(Place.HARMLESS)
    assert not subject.told(Place.DOUBTFUL)
    assert len(subject_of(workload(), doubtful, events=CRASH).told(Place.DOUBTFUL)) == 1


def test_a_stored_object_is_not_called_refused():
    """An unusual node port is doubted in a manifest and in an export beside manifests, but not in a dump."""
    service = builder.service(type="NodePort", ports=[{"port": 80, "nodePort": 8080}])
    for written in (service, *stored(service)):
        assert [each.code for each in subject_of(workload(), written, events=CRASH).mistakes] == ["doubtful-value"]
    dump = subject_of(*stored(workload(), service), events=CRASH)
    assert (dump.mistakes, dump.told(Place.WARNING)) == ((), [])


@pytest.mark.parametrize(
    ("event", "for_authors"), [(CRASH, {"idle-budget", "missing-backend"}), ("upgrade", {"missing-backend"})]
)
def test_warnings_of_a_dump_are_for_authors(event, for_authors):
    """A warning about a stored object is for authors unless it concerns the event, and an error never is."""
    objects = workload(), builder.budget("gone"), ingress("gone"), builder.service(selector={"app": "wbe"})
    dump = subject_of(*stored(*objects), events=event)
    assert {each.code for each in dump.mistakes} == {"wrong-selector", "idle-budget", "missing-backend"}
    assert {each.code for each in dump.mistakes if each.is_for_authors} == for_authors
    assert not dump.told(Place.WARNING)
    assert not any(each.is_for_authors for each in subject_of(*objects, events=event).mistakes)


@pytest.mark.parametrize(
    "other", [thing("Widget", "relay", "example.com/v1"), thing("HelmChart", "db", "helm.cattle.io/v1")]
)
def test_an_unknown_part_hides_no_dead_route(other):
    """A route without its Service is a warning beside an unknown object or an unread chart."""
    subject = subject_of(app(), ingress("relay"), other, events=CRASH)
    assert [(each.code, each.consequence.value) for each in subject.mistakes] == [("missing-backend", "warns")]
    assert not subject.told(Place.WARNING)
    assert not subject_of(app(), ingress(), other, events=CRASH).mistakes


def test_the_service_of_an_unread_chart_is_assumed():
    """A route to a Service that is named after an unread chart gives only a notice."""
    subject = subject_of(app(), ingress("db-ui"), thing("HelmChart", "db", "helm.cattle.io/v1"), events=CRASH)
    assert (subject.mistakes, subject.told(Place.WARNING)) == ((), [])
    assert [each.short.names for each in subject.notices if each.short] == [("Service/db-ui",)]
