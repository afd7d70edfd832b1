"""The schemas of the Kubernetes API, from the package kubernetes-validate."""

from functools import cache
from typing import Any

from jsonschema import Draft202012Validator
from kubernetes_validate.utils import all_versions, schema_contents
from referencing import Registry, Resource


@cache
def _schema(name: str) -> Any:
    """Return a file of the API's schemas."""
    version = max(all_versions(), key=lambda each: int(each.split(".")[1]))
    return schema_contents(f"kubernetes-json-schema/v{version}-local-strict/{name}.json", version)


@cache
def validator(api_version: str, kind: str) -> Any:
    """Return what compares objects of a kind with its schema."""
    group, _, version = api_version.rpartition("/")
    schema = _schema("-".join(filter(None, [kind.lower(), group.partition(".")[0], version])))
    registry = map(Resource.from_contents, (schema, _schema("_definitions"))) @ Registry()
    return Draft202012Validator(schema, registry=registry)
