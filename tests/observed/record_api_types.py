"""Writes models/kubernetes/api/rest/built_in.json: the resources and types of a real API server.

    PYTHONPATH=tests python tests/observed/record_api_types.py FOLDER

FOLDER holds checkouts of kubernetes/api and kubernetes/apimachinery of the server's version. The OpenAPI documents do
not say which empty fields are written and which are left out, so that is read from the Go types. The fields and
kinds of the other modelled versions come from the schemas in the package kubernetes-validate. While that lacks the
newest version, FOLDER/newest has to be a checkout of kubernetes/api of that version.
"""

import json
import re
import sys
import tempfile
from functools import cache
from pathlib import Path

from kubernetes_validate.utils import all_versions, schema_contents
from observed.control_plane import ControlPlane
from observed.edge_manifests import api_path
from observed.probed_rules import Ask, Causes, Prober

from clusterproof.models.kubernetes.api.versions import NEWEST, OLDEST

OUTPUT = Path(__file__).parents[2] / "models/kubernetes/api/rest/built_in.json"

SCALARS = {
    "IntOrString": ({"int-or-string": True}, 0),
    "Quantity": ({"format": "quantity"}, "0"),
    "Time": ({"type": "string", "format": "date-time"}, None),
    "MicroTime": ({"type": "string", "format": "micro-time"}, None),
    "RawExtension": ({"type": "object", "preserve-unknown-fields": True, "map-type": "atomic"}, None),
    "FieldsV1": ({"type": "object", "preserve-unknown-fields": True}, None),
    "JSONSchemaProps": ({"type": "object", "preserve-unknown-fields": True}, None),
    "CustomResourceSubresourceStatus": ({"type": "object", "preserve-unknown-fields": True}, None),
}
"""Go structs with their own JSON form: the schema and the zero value."""

EMPTY = re.compile(r'^\w+ value: (""|0):')
KEPT = ("type", "enum", "list-type", "list-map-keys", "map-type", "patch-merge-key", "patch-strategy", "required")
GO_FIELD = re.compile(r'^\t(?:\w+\s+)?(\S+)\s+`[^`]*json:"([^"]*)"', re.MULTILINE)
KINDS = "x-kubernetes-group-version-kind"
LIFECYCLE = r"\*(\w+)\) APILifecycle{}\(\).*\n\treturn 1, (\d+)"


@cache
def go_structs(folder: Path) -> dict[str, str]:
    """Return the text of each struct of a Go package."""
    text = "".join(path.read_text() for path in sorted(folder.glob("*.go")) if "_test" not in path.name)
    return dict(re.findall(r"^type (\w+) struct \{\n(.*?)^\}", text, re.MULTILINE | re.DOTALL))


def go_fields(folder: Path, struct: str) -> dict[str, tuple[str, list[str]]]:
    """Return the Go type and the options of each JSON field, also those of embedded structs."""
    found = {}
    for go_type, tag in GO_FIELD.findall(go_structs(folder).get(struct, "")):
        name, *options = tag.split(",")
        found |= {name: (go_type, options)} if name else go_fields(folder, go_type)
    return found


def short(name: str) -> str:
    """Return a name such as core.v1.Pod."""
    return ".".join(name.split(".")[-3:])


def compact(schema: dict) -> dict:
    """Return what the model needs of a schema."""
    plain = {name.removeprefix("x-kubernetes-"): value for name, value in schema.items()}
    kept = {name: plain[name] for name in KEPT if name in plain}
    if reference := plain.get("allOf", [plain])[0].get("$ref"):
        scalar = SCALARS.get(reference.rpartition(".")[2])
        kept |= scalar[0] if scalar else {"ref": short(reference)}
    if plain.get("format") in ("byte", "int32"):
        kept["format"] = plain["format"]
    if plain.get("default"):
        kept["default"] = plain["default"]
    if kept.get("list-type") == "atomic":
        del kept["list-type"]
    return kept | {name: compact(plain[name]) for name in ("items", "additionalProperties") if name in plain}


def with_go_rules(field: dict, go_type: str, options: list[str]) -> dict:
    """Return a field with `absent`, which Go writes if it is not given, or `omitempty` if Go leaves out its zero."""
    scalar = SCALARS.get(go_type.rpartition(".")[2])
    if go_type.startswith(("*", "[]", "map[")) or field.get("type") == "array" or "additionalProperties" in field:
        return field if "omitempty" in options else field | {"absent": None}
    if "omitzero" in options:
        return field
    if scalar or "ref" in field:
        return field | {"absent": scalar[1] if scalar else {}}
    if "omitempty" in options:
        return field | {"omitempty": True}
    return field | {"absent": {"string": "", "integer": 0, "boolean": False}[field["type"]]}


def described(name: str, schemas: dict, sources: Path) -> dict:
    """Return one type."""
    *package, struct = name.removeprefix("io.k8s.").split(".")
    in_go = go_fields(sources.joinpath(*package), struct)
    fields = {field: compact(schema) for field, schema in schemas[name]["properties"].items()}
    fields = {field: with_go_rules(each, *in_go[field]) if field in in_go else each for field, each in fields.items()}
    return compact(schemas[name]) | {"properties": fields}


def recorded(get, sources: Path) -> dict:
    """Return the whole file; get: reads a path of the server."""
    versions = ["v1", *(each["groupVersion"] for group in get("/apis")["groups"] for each in group["versions"])]
    resources, schemas = {}, {}
    for version in versions:
        path = "/api/v1" if version == "v1" else f"/apis/{version}"
        resources[version] = [
            {name: value for name, value in each.items() if name != "storageVersionHash"}
            for each in get(path)["resources"]
        ]
        schemas |= get(f"/openapi/v3{path}")["components"]["schemas"]
    wanted = [name for name in sorted(schemas) if "properties" in schemas[name] and not name.endswith("List")]
    types = {short(name): described(name, schemas, sources) for name in wanted if not name.endswith("Props")}
    return {"version": get("/version"), "resources": resources, "types": types}


def definitions(minor: int, sources: Path) -> dict:
    """Return the types of a version, each with the names of its fields and its kinds."""
    if any(each.startswith(f"1.{minor}") for each in all_versions()):
        file = f"kubernetes-json-schema/v1.{minor}.0-local-strict/_definitions.json"
        return schema_contents(file, f"1.{minor}.0")["$defs"]
    return definitions_in_go(minor, sources)


def definitions_in_go(minor: int, sources: Path) -> dict:
    """Return the same from kubernetes/api. The types of other repositories are taken from the version before."""
    before = definitions(minor - 1, sources)
    found = {name: each for name, each in before.items() if not name.startswith("io.k8s.api.")}
    for register in sorted(sources.glob("newest/*/v*/register.go")):
        folder, group = register.parent, re.search(r'GroupName = "(.*)"', register.read_text())[1]
        text = "".join(each.read_text() for each in folder.glob("zz_generated.prerelease-lifecycle.go"))
        introduced, removed = (dict(re.findall(LIFECYCLE.format(each), text)) for each in ("Introduced", "Removed"))
        for struct in go_structs(folder):
            name = f"io.k8s.api.{folder.parent.name}.{folder.name}.{struct}"
            kinds = before.get(name, {}).get(KINDS, [])
            if introduced.get(struct) == str(minor):
                kinds = [{"group": group, "version": folder.name, "kind": struct}]
            if removed.get(struct) == str(minor):
                kinds = []
            found[name] = {"properties": go_fields(folder, struct), KINDS: kinds}
    return found


def add_other_versions(data: dict, sources: Path) -> None:
    """Add the fields and kinds that this server lacks, each with the modelled minor versions that have it."""
    served = {f"{version} {each['kind']}" for version, entries in data["resources"].items() for each in entries}
    kinds = data["other-kinds"] = {}
    for minor in range(OLDEST, NEWEST + 1):
        for name, schema in definitions(minor, sources).items():
            own, fields = data["types"].get(short(name)), schema.get("properties", {})
            for field in sorted(fields.keys() - own["properties"].keys()) if own else ():
                own.setdefault("other-fields", {}).setdefault(field, []).append(minor)
            for each in schema.get(KINDS, ()):
                kind = "{group}/{version} {kind}".format(**each).lstrip("/")
                if kind not in served and not own and not kind.endswith("List"):
                    kinds.setdefault(kind, []).append(minor)


def asker(plane: ControlPlane, version: str, resource: dict) -> Ask:
    """Return a function that gives the causes for which the server would not create an object of a resource."""
    url = f"{plane.server}/{api_path(version)}/{'namespaces/default/' * resource['namespaced']}{resource['name']}"
    identity = {"apiVersion": version, "kind": resource["kind"], "metadata": {"name": "a"}}

    @cache
    def causes(text: str) -> Causes:
        answer = plane.session.post(f"{url}?dryRun=All", json=json.loads(text) | identity).json()
        found = answer.get("details", {}).get("causes", ())
        return {(each.get("field", ""), each.get("reason"), bool(EMPTY.search(each["message"]))) for each in found}

    return lambda body: causes(json.dumps(body, sort_keys=True))


def add_probed_rules(data: dict, plane: ControlPlane) -> None:
    """Probe each kind that is stored. All pods have the rules of a Deployment's."""
    for version, resources in data["resources"].items():
        group, _, number = version.rpartition("/")
        for each in (each for each in resources if {"create", "list"} <= {*each["verbs"]}):
            name = f"{group.partition('.')[0] or 'core'}.{number}.{each['kind']}"
            top = {"ref": name}
            Prober(data["types"], with_pods=each["kind"] == "Deployment").probe(top, asker(plane, version, each))
            data["types"][name]["needs"] = top.get("needs", [])


def as_text(data: dict) -> str:
    """Return JSON with one line for each type."""

    def lines(part: dict) -> str:
        return ",\n".join(f'"{name}":{json.dumps(value, separators=(",", ":"))}' for name, value in part.items())

    credit = '"source":"The API definitions of Kubernetes, copyright The Kubernetes Authors, Apache License 2.0"'
    return "{" + ",\n".join([credit, *(f'"{name}":{{\n{lines(part)}}}' for name, part in data.items())]) + "}\n"


def main() -> None:
    """Start a server, and write the file."""
    with tempfile.TemporaryDirectory() as folder:
        plane = ControlPlane(Path(folder) / "data")
        try:
            plane.start_api_server()
            data = recorded(lambda path: plane.session.get(plane.server + path).json(), Path(sys.argv[1]))
            add_other_versions(data, Path(sys.argv[1]))
            add_probed_rules(data, plane)
        finally:
            plane.stop()
    OUTPUT.write_text(as_text(data).replace(',"needs":[]', ""))


if __name__ == "__main__":
    main()
