"""The model of the API server, where no comparison with a real one covers it."""

import copy

import pytest
from support.operators.api_requests import DATA, SERVER, Model

from clusterproof.models.kubernetes.api.rest.decoding import canonical_quantity
from clusterproof.models.operators.api_server import ApiServer, CrdError, Fresh, NotModelledError, Request
from clusterproof.models.operators.api_server.messages import APPLY_PATCH, MERGE_PATCH, STRATEGIC_MERGE_PATCH

MAPS = "/api/v1/namespaces/default/configmaps"


def create(model: Model, name: str, *owners: dict, path: str = MAPS, **metadata: object) -> dict:
    """Create an object that blocks the deletion of its owners, and return it."""
    references = [
        {"apiVersion": each["apiVersion"], "kind": each["kind"], "blockOwnerDeletion": True}
        | {field: each["metadata"][field] for field in ("name", "uid")}
        for each in owners
    ]
    body = {"metadata": {"name": name, "ownerReferences": references, **metadata}}
    return model(Request.of("POST", path, body)).body()


def clean_up(model: Model) -> list[list[str]]:
    """Send the first cleanup until none is left, and return the names of the objects after each."""
    names = []
    while requests := SERVER.cleanups(model.objects):
        before = model.objects
        assert (model(requests[0]).code, model.objects != before) == (200, True)
        names.append([each.name for each in model.objects])
    return names


@pytest.mark.parametrize(
    ("policy", "names"),
    [
        ("Background", [["c"], []]),
        ("Foreground", [["a", "b", "c"], ["a", "b"], ["a"], []]),
        ("Orphan", [["a", "b", "c"], ["b", "c"]]),
    ],
)
def test_propagation_decides_who_goes_first(policy: str, names: list[list[str]]) -> None:
    """The dependents of a deleted object go after it, before it, or not at all."""
    model = Model()
    create(model, "c", create(model, "b", create(model, "a")))
    model(Request.of("DELETE", f"{MAPS}/a", {"propagationPolicy": policy}))

    assert clean_up(model) == names


def test_an_object_stays_while_one_owner_lives() -> None:
    """The collector removes the reference to an owner that was replaced by a namesake, and keeps the object."""
    model = Model()
    create(model, "c", create(model, "a"), create(model, "b"))
    model(Request("DELETE", f"{MAPS}/a"))
    create(model, "a")

    assert clean_up(model) == [["a", "b", "c"]]
    assert [each["name"] for each in model.objects[-1].body()["metadata"]["ownerReferences"]] == ["b"]


def test_a_finalizer_holds_a_namespace() -> None:
    """A deleted namespace refuses new objects, and goes when its last object has lost its finalizer."""
    model, inside = Model(), "/api/v1/namespaces/own/configmaps"
    assert create(model, "a", path=inside)["code"] == 404
    create(model, "own", path="/api/v1/namespaces")
    create(model, "a", path=inside, finalizers=["a/b"])
    model(Request("DELETE", "/api/v1/namespaces/own"))

    assert (create(model, "b", path=inside)["code"], clean_up(model)) == (403, [["a", "own"]])
    model(Request.of("PATCH", f"{inside}/a", {"metadata": {"finalizers": None}}, MERGE_PATCH))
    assert clean_up(model) == [[]]


def test_a_claim_outlives_its_pod() -> None:
    """A deleted claim stays until the pod that uses it has left its node."""
    model, place = Model(), "/api/v1/namespaces/default"
    spec = DATA["kinds"]["Pod"]["object"]["spec"] | {"nodeName": "worker"}
    spec["volumes"] = [{"name": "data", "persistentVolumeClaim": {"claimName": "a"}}]
    claim = DATA["kinds"]["PersistentVolumeClaim"]["object"] | {"metadata": {"name": "a"}}
    model(Request.of("POST", f"{place}/persistentvolumeclaims", claim))
    model(Request.of("POST", f"{place}/pods", {"metadata": {"name": "b"}, "spec": spec}))
    model(Request("DELETE", f"{place}/persistentvolumeclaims/a"))

    assert clean_up(model) == []
    assert model(Request.of("POST", f"{place}/pods/b/eviction", {"metadata": {"name": "b"}})).code == 201
    assert clean_up(model) == [["a"], []]


def test_a_write_without_a_change_makes_no_version() -> None:
    """The same apply twice leaves the same objects, and a field that is no longer applied is removed."""
    model, named = Model(), {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}}

    def apply(manager: str, **data: str) -> dict:
        return model(
            Request.of("PATCH", f"{MAPS}/a?fieldManager={manager}", named | {"data": data}, APPLY_PATCH)
        ).body()

    assert apply("one", a="1", b="1") == apply("one", a="1", b="1")
    assert apply("two", a="2")["message"] == 'Apply failed with 1 conflict: conflict with "one": .data.a'
    apply("two", a="1")
    assert apply("one", c="1")["data"] == {"a": "1", "c": "1"}


def test_a_strategic_patch_merges_by_key() -> None:
    """Containers are merged by their names, in the order that the patch asks for."""
    model, path = Model(), "/apis/apps/v1/namespaces/default/deployments"
    model(Request.of("POST", path, DATA["kinds"]["Deployment"]["object"] | {"metadata": {"name": "a"}}))
    order = [{"name": "main"}, {"name": "side"}]
    pod = {"$setElementOrder/containers": order, "containers": [{"name": "side", "image": "side:1"}]}
    new = model(Request.of("PATCH", f"{path}/a", {"spec": {"template": {"spec": pod}}}, STRATEGIC_MERGE_PATCH)).body()

    assert [each["image"] for each in new["spec"]["template"]["spec"]["containers"]] == ["app:1", "side:1"]
    assert new["metadata"]["generation"] == 2


def test_versions_of_a_kind_share_their_objects() -> None:
    """An object that is written in one version of its kind is read in another."""
    model, body = Model(), {"apiVersion": "example.com/v1beta1", "kind": "Gadget", "metadata": {"name": "a"}}
    model(Request.of("POST", "/apis/example.com/v1beta1/namespaces/default/gadgets", body))

    assert model(Request("GET", "/apis/example.com/v1/gadgets")).body()["items"][0]["apiVersion"] == "example.com/v1"


@pytest.mark.parametrize(
    ("written", "stored"),
    [(0.5, "500m"), ("1024Mi", "1Gi"), ("1.5Gi", "1536Mi"), ("1000", "1k"), ("2e3", "2e3"), (0, "0"), (3, "3")],
)
def test_quantities_are_shortened(written: object, stored: str) -> None:
    """A quantity is stored in its canonical form, so it differs from what the operator has sent."""
    assert canonical_quantity(written) == stored


@pytest.mark.parametrize(
    ("method", "url", "said"),
    [
        ("GET", f"{MAPS}?watch=True", "a watch"),
        ("GET", f"{MAPS}?resourceVersion=0", "may return older objects"),
        ("GET", f"{MAPS}?continue=a", "the parameter continue"),
        ("GET", "/api/v1/namespaces/default/pods/a/exec", "the subresource exec"),
        ("GET", "/openapi/v2", "this path"),
        ("POST", "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", "MutatingWebhook"),
        ("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "CustomResourceDefinition"),
    ],
)
def test_unknown_requests_are_not_guessed(method: str, url: str, said: str) -> None:
    """A request whose answer is not known raises an error that names it."""
    with pytest.raises(NotModelledError, match=f"{method} /.*{said}.*not modelled"):
        SERVER.handle((), Request.of(method, url, {"metadata": {"name": "a"}}), Fresh.numbered(1))


def test_unchecked_rules_are_assumptions() -> None:
    """A rule in CEL that is not evaluated is named, and `self == oldSelf` is not among them."""
    crd = copy.deepcopy(DATA["crds"][0])
    spec = crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"]
    spec["x-kubernetes-validations"] = [{"rule": "self.size > self.replicas"}]

    assert SERVER.assumptions == ()
    assert ApiServer([crd]).assumptions == ("Every Widget passes the CEL rules, formats and patterns of .spec.",)


def test_a_given_definition_exists() -> None:
    """An operator finds its own definition, and cannot create it again."""
    path = SERVER.kind("crd").path()

    assert Model()(Request("GET", f"{path}/widgets.example.com")).body()["status"]["storedVersions"] == ["v1"]
    assert Model()(Request.of("POST", path, DATA["crds"][0])).body()["reason"] == "AlreadyExists"


def test_a_definition_needs_a_schema() -> None:
    """A definition that an API server would refuse is refused with its field."""
    crd = copy.deepcopy(DATA["crds"][0])
    del crd["spec"]["versions"][0]["schema"]

    with pytest.raises(CrdError, match=r"widgets.example.com: spec.versions\[0\].schema.openAPIV3Schema: is missing"):
        ApiServer([crd])
