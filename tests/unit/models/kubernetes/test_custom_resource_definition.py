"""Reading a CustomResourceDefinition, and the objects of its kind."""

import pytest
from support.kubernetes.custom_controllers import definition
from support.kubernetes.texts import load_document_texts

from clusterproof.models.kubernetes.api import CustomResource
from clusterproof.models.kubernetes.custom.crd import read_crd
from clusterproof.models.kubernetes.custom.schema_values import scalars_of
from clusterproof.models.kubernetes.manifests.errors import ManifestError


def read(spec: str, *, old: str = "", new: str = "") -> CustomResource:
    """Return Otofu/tofu with this spec (flow YAML), by the definition with a part of its text replaced."""
    crd = definition(old, new)
    text = f"apiVersion: example.com/v1\nkind: Otofu\nmetadata: {{name: tofu}}\nspec: {spec}\n"
    readers = {(crd.api_version, crd.kind): crd.read}
    return load_document_texts([("tofu.yaml", text)], custom=readers).custom_resources[0]


def test_a_definition_says_what_the_kind_is() -> None:
    """A definition gives the group, kind, plural, scope, stored version, and the schemas of spec and status."""
    crd = definition()

    assert (crd.api_version, crd.kind, crd.plural, crd.namespaced) == ("example.com/v1", "Otofu", "otofus", True)
    assert [path for path, _ in scalars_of(crd.status)] == ["ready", "beat"]


def test_objects_get_the_defaults_of_the_schema() -> None:
    """Missing fields of an object get the defaults of the schema, and fields without a default stay absent."""
    assert dict(read("{size: 2}").spec) == {"size": 2, "flavour": "plain", "spicy": False}


def test_values_of_every_type_are_read() -> None:
    """Integers, text, lists, maps and booleans are read as immutable values."""
    spec = read("{size: 1, flavour: smoked, toppings: [a, b], labels: {k: v}, spicy: true}").spec

    assert (spec["flavour"], spec["spicy"]) == ("smoked", True)
    assert (spec["toppings"], dict(spec["labels"])) == (("a", "b"), {"k": "v"})
    with pytest.raises(TypeError):
        spec["labels"]["k"] = "w"


@pytest.mark.parametrize(
    ("spec", "says"),
    [
        ("{}", "tofu.yaml:4: spec.size: Required value; write what the schema"),
        ("{size: 9}", "tofu.yaml:4: spec.size: Invalid value: 9: should be less than or equal to 5"),
        ("{size: many}", 'tofu.yaml:4: spec.size: Invalid value: "many": must be of type integer'),
        (
            "{size: 1, flavor: plain}",
            "tofu.yaml:4: spec.flavor: Kubernetes has no such field here; did you mean",
        ),
        (
            "{size: 1, flavour: smokd}",
            'tofu.yaml:4: spec.flavour: Unsupported value: "smokd": supported values: "plain", "smoked"',
        ),
        ("{size: 1, toppings: {a: b}}", "tofu.yaml:4: spec.toppings: Invalid value: {}: must be of type array"),
        ("{size: 1, spicy: 1}", "tofu.yaml:4: spec.spicy: Invalid value: 1: must be of type boolean"),
    ],
)
def test_objects_that_the_schema_refuses_are_refused(spec: str, says: str) -> None:
    """An object that does not fit its schema is refused with file, line, field, and what to write instead."""
    with pytest.raises(ManifestError) as raised:
        read(spec)

    assert str(raised.value).startswith(says)


@pytest.mark.parametrize(
    ("old", "new", "says"),
    [
        ("name: otofus.example.com", "name: otofu.example.com", "must be otofus.example.com"),
        ("scope: Namespaced", "scope: Global", "write Namespaced or Cluster"),
        ("storage: true", "storage: false", "no version is stored"),
        ("{type: integer, minimum: 0, maximum: 5}", "{type: float}", '"float" is unknown'),
        ("{type: integer, minimum: 0, maximum: 5}", "{minimum: 0}", "is missing; write one of array, boolean"),
        ("default: plain", "default: salty", 'Unsupported value: "salty"'),
        ("v1\nkind: CustomResourceDefinition", "v1beta1\nkind: CustomResourceDefinition", "write apiVersion: apiext"),
    ],
)
def test_definitions_that_the_apiserver_refuses_are_refused(old: str, new: str, says: str) -> None:
    """A definition that the API server would refuse is refused here, too."""
    with pytest.raises(ManifestError, match=says):
        definition(old, new)


@pytest.mark.parametrize(
    ("schema", "written", "value"),
    [
        ("{type: number, minimum: 0.5}", "1.5", 1.5),
        ("{type: integer, format: int64}", "5000000000", 5_000_000_000),
        ("{anyOf: [{type: integer}, {type: string}], x-kubernetes-int-or-string: true}", "50%", "50%"),
        ("{type: array, items: {type: integer}}", "[1, 2]", (1, 2)),
        ("{type: object, x-kubernetes-preserve-unknown-fields: true}", "{a: [1]}", {"a": (1,)}),
        (
            "{type: object, additionalProperties: {type: object, properties: {b: {type: integer, default: 1}}}}",
            "{a: {}}",
            {"a": {"b": 1}},
        ),
    ],
)
def test_generated_schemas_are_read(schema: str, written: str, value: object) -> None:
    """The types that controller-gen writes are accepted, and their values reach the controller."""
    spec = read(f"{{size: 1, spicy: {written}}}", old="{type: boolean, default: false}", new=schema).spec

    assert spec["spicy"] == value


def test_an_object_with_finalizers_is_refused() -> None:
    """Nothing is proved about an object with a finalizer, and the error names the API that models it."""
    crd = definition()
    text = "apiVersion: example.com/v1\nkind: Otofu\nmetadata: {name: tofu, finalizers: [a/b]}\nspec: {size: 1}\n"

    with pytest.raises(ManifestError, match=r"tofu.yaml:3: metadata.finalizers: .*operator_system"):
        load_document_texts([("tofu.yaml", text)], custom={(crd.api_version, crd.kind): crd.read})


def test_what_is_not_understood_of_a_schema_is_named() -> None:
    """Parts of a schema that are not checked, such as a format, are listed as assumptions."""
    crd = definition("{type: string, enum: [plain, smoked], default: plain}", "{type: string, format: email}")

    (note,) = crd.not_modelled
    assert note.endswith("for .spec.flavour that is not modelled.")


def test_a_pattern_is_checked() -> None:
    """Objects are checked by the same rules as those of operators."""
    with pytest.raises(ManifestError, match=r"tofu.yaml:4: spec.toppings\[1\]: .* should match"):
        read("{size: 1, toppings: [a, b]}", old="items: {type: string}", new="items: {type: string, pattern: a}")


def test_a_file_holds_one_definition() -> None:
    """A file with two documents, or with another kind, is refused."""
    with pytest.raises(ManifestError, match="holds 2 documents"):
        read_crd("a: 1\n---\nb: 2\n", "crd.yaml")
    with pytest.raises(ManifestError, match="is no CustomResourceDefinition"):
        read_crd("kind: Deployment\n", "crd.yaml")
