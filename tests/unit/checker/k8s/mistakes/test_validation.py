"""What the schema of Kubernetes finds in manifests, and when that only warns."""

from pathlib import Path

import pytest
from support.kubernetes.builder import Object, as_text, as_yaml, flow, ingress, read, thing, with_metadata, workload
from support.kubernetes.refused_objects import PAIRS, TOLERATED, secret
from support.kubernetes.texts import load_document_texts
from unit.checker.repository.repositories import ARGO, argo, custom, flux, write

from clusterproof.checker.k8s.cluster.appliers import Delivery
from clusterproof.checker.k8s.cluster.facts.argo_rollouts import ROLLOUTS
from clusterproof.checker.k8s.cluster.inputs import read_files
from clusterproof.checker.k8s.mistakes.of_manifests import mistakes_in
from clusterproof.checker.repository.helm.capabilities import traits_of
from clusterproof.checker.repository.units import CHART, HelmCall, Rendered, Unit
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import Request
from clusterproof.checker.results.mistake import VALIDATION_CODES
from clusterproof.models.kubernetes.api.rest.schemas import built_in, built_in_schema
from clusterproof.models.kubernetes.api.versions import NEWEST, OLDEST
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.manifests.validation.by_schema import SchemaWalk

TYPO = workload(replica=2)


def effects(inputs: Inputs) -> list[str]:
    """Return the effect and the code of each mistake of the validation."""
    return [f"{e.consequence.value} {e.code}" for e in mistakes_in(inputs, Request()) if e.code in VALIDATION_CODES]


def found(*objects: Object, version: str = "1.35") -> list[str]:
    """Return the same for some objects."""
    return effects(Inputs(applied=(read(*objects, version=version),), topology=managed_topology()))


@pytest.mark.parametrize("name", PAIRS)
def test_a_flaw_is_found_and_its_fix_is_clean(name: str) -> None:
    """Each flaw gives one mistake."""
    expected, flawed, mended = PAIRS[name]

    assert (found(flawed), found(mended)) == ([expected], [])


def test_what_the_server_tolerates_is_clean() -> None:
    """Nulls are skipped, and some required fields get a default."""
    assert [each for each in TOLERATED if found(each)] == []


@pytest.mark.parametrize("text", ["${word}", "$(WORD)", "{{ word }}", "<path:kv/a#b>", "ENC[AES256]", "ref+vault://a"])
def test_what_is_replaced_is_skipped(text: str) -> None:
    """A placeholder may stand for any type, choice or name."""
    security = {"runAsUser": text, "seccompProfile": {"type": text}}
    objects = secret(word=text), ingress(host=text), workload(pod={"securityContext": security})

    assert found(*objects, ingress("cart", rules=text), secret(word="!") | {"sops": {"version": "3"}}) == []


def test_a_dump_fails_nothing() -> None:
    """Its Secrets may be redacted and its fields newer, but a typo in an edited export still warns."""
    assert found(*(with_metadata(each, uid="1") for each in (secret(word="!"), workload(zzz=1)))) == []
    assert found(with_metadata(TYPO, uid="1")) == ["warns unknown-field"]


def test_only_the_template_of_a_rollout_is_judged() -> None:
    """Its own fields are not those of a Deployment."""
    rollout = workload(kind="Rollout", pod={"hostNetwrk": True}, strategy={"canary": {}}) | {"apiVersion": ARGO}
    remarks = load_document_texts([("a.yaml", as_text(rollout))], custom=ROLLOUTS).remarks

    assert [(each.part, each.is_refused) for each in remarks] == [("spec.template.spec.hostNetwrk", False)]


def test_a_message_has_the_line_and_never_the_value() -> None:
    """Not even a key shows what looks like a password."""
    objects = secret(word="hunter2!") | {"pass=hunter2": 1}, ingress(host="hunter2!")
    manifests = read(*map(as_yaml, objects))

    assert [each.source.line for each in manifests.remarks[:3]] == [5, 6, 14]
    assert "hunter2" not in str(manifests.remarks)


def test_the_fields_of_other_versions_fail_nothing() -> None:
    """They warn in the versions that lack them, although some look misspelt or misplaced."""
    for schema in map(built_in_schema, built_in()["types"]):
        for name, minors in schema.other_fields.items():
            for minor in (OLDEST, NEWEST):
                walk = SchemaWalk(schema, minor)
                walk.checked({name: 1}, schema, ())

                assert [each.is_certain for each in walk.problems] == [False] * (minor not in minors)


def test_an_api_version_counts_until_it_is_removed() -> None:
    """A later version only warns, and a later kind is not judged."""
    old = thing("FlowSchema", "a", "flowcontrol.apiserver.k8s.io/v1beta3")

    assert (found(old, version="1.31"), found(old, version="1.32")) == ([], ["fails removed-api"])
    assert found(ingress() | {"apiVersion": "networking.k8s.io/v2alpha1"}) == ["warns removed-api"]
    assert found(thing("MutatingAdmissionPolicy", "a", "admissionregistration.k8s.io/v1")) == []


ON_SERVER = '"syncPolicy": {"syncOptions": ["ServerSideApply=true"]}, "destination"'


@pytest.mark.parametrize(
    ("file", "text", "effect"),
    [
        ("root.yaml", argo("shop", "k8s"), "warns"),
        ("root.yaml", argo("shop", "k8s").replace('"destination"', ON_SERVER), "fails"),
        ("root.yaml", flux("shop", "k8s"), "fails"),
        ("deploy.sh", "kubectl apply --validate=false -f k8s/", "warns"),
        ("deploy.sh", "kubectl apply -f k8s/", "fails"),
    ],
    ids=["Argo CD", "Argo CD on the server", "Flux", "kubectl without validation", "kubectl"],
)
def test_some_tools_drop_unknown_fields(tmp_path: Path, monkeypatch, file: str, text: str, effect: str) -> None:
    """None of them drops an invalid value."""
    monkeypatch.chdir(tmp_path)
    write({file: text, "k8s/web.yaml": as_text(as_yaml(TYPO), as_yaml(secret(word="!")))})

    inputs = read_files(Request(manifests=(".",)))

    assert {*effects(inputs)} == {f"{effect} unknown-field", "fails invalid-field"}


@pytest.mark.parametrize(("upgrade", "drops"), [("", True), ("serverSideApply: enabled", False)])
def test_a_helm_release_may_drop_unknown_fields(upgrade: str, drops: bool) -> None:
    """Only one that asks for server-side apply certainly refuses them."""
    [written] = read(TYPO).written
    release = Resource.of_value({"spec": {"upgrade": flow(upgrade)}}, written.source)

    assert Delivery(written=written, unit=Unit("HelmRelease", "a"), deployer=release).may_drop_unknown_fields == drops


@pytest.mark.parametrize(("asked", "is_open"), [("policy/v1beta1", True), ("example.com/v1", False)])
def test_a_chart_may_ask_for_a_removed_version(tmp_path: Path, asked: str, is_open: bool) -> None:
    """A real cluster would answer that it lacks the version."""
    text = custom("policy/v1beta1", "PodSecurityPolicy", "a")
    write({f"{tmp_path}/templates/a.yaml": f'{{{{ if .Capabilities.APIVersions.Has "{asked}" }}}}\n{text}'})
    call = HelmCall(name=("", "a"), chart="a", traits=traits_of(tmp_path), inputs="")
    way = Delivery(written=read(text).written[0], rendered=Rendered(Unit(CHART, "a"), releases=[call]))

    assert way.may_choose_api_version == is_open


def test_a_namespace_hides_no_mistake_of_the_whole_cluster() -> None:
    """With -n, an invalid object that has no namespace still fails, and one of another namespace does not."""
    rules = [{"apiGroups": [""], "resources": ["pods"], "verbs": "get"}]
    roles = (thing(kind, "reader", "rbac.authorization.k8s.io/v1", rules=rules) for kind in ("ClusterRole", "Role"))
    inputs = Inputs(applied=(read(*roles),), topology=managed_topology())

    (only,) = mistakes_in(inputs, Request(namespace="shop"))

    assert (only.code, only.objects[0]) == ("invalid-field", "ClusterRole/reader")
