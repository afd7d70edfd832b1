"""Writes the manifest of an object that the operator needs, with the keys that its code takes from it."""

import ast
import linecache
import re
from collections.abc import Iterator, Sequence

from clusterproof.models.kubernetes.api.rest.values import Body
from clusterproof.models.operators.advice import proposal
from clusterproof.models.operators.api_server import ApiServer, Kind, Request
from clusterproof.models.operators.definitions import missing_object
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.running.container import value_for
from clusterproof.models.operators.world import CLAIMS, PODS, WITH_PODS

WITH_DATA = {"secrets": "stringData", "configmaps": "data"}
"""The resources that hold keys, each with the field for plain values."""

_WANTED_LABEL = re.compile(r"([\w./-]+)(?:==?([\w.-]+))?")
_POD = {"containers": [{"name": "a", "image": "a"}]}
_WORKLOAD = {
    "selector": {"matchLabels": {"app": "a"}},
    "template": {"metadata": {"labels": {"app": "a"}}, "spec": _POD},
}
_SPECS: dict[str, object] = {
    **dict.fromkeys(WITH_PODS, _WORKLOAD),
    PODS: _POD,
    CLAIMS: {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}},
    "services": {"ports": [{"port": 80}]},
}
"""The smallest specs that the API server accepts."""


def advice_for_input(kind: Kind, namespace: str, name: str, keys: Sequence[str], selector: str = "") -> str:
    """The argument that creates a valid object, with the labels that a selector asks for."""
    terms = (_WANTED_LABEL.fullmatch(each.strip()) for each in selector.split(","))
    labels = {each[1]: each[2] or "a" for each in terms if each}
    metadata = {
        key: each for key, each in {"name": name or "a", "namespace": namespace, "labels": labels}.items() if each
    }
    manifest: Body = {"apiVersion": kind.api_version, "kind": kind.kind, "metadata": metadata}
    manifest |= {"spec": _SPECS[kind.resource]} if kind.resource in _SPECS else {}
    if kind.resource not in WITH_DATA:
        return proposal("existing", [manifest], ", with the fields that it reads")
    manifest[WITH_DATA[kind.resource]] = {key: value_for(key.upper()) for key in keys or ["key"]}
    return proposal("existing", [manifest], ", whose keys and values are guesses")


def advice_for_not_found(server: ApiServer, request: Request) -> str:
    """The argument that creates what a request has not found."""
    target = server.target(request)
    if target.kind is None:
        return missing_object(request.path)
    if target.verb == "create":
        return advice_for_input(server.kind("Namespace", "v1"), "", target.namespace, ())
    return advice_for_input(target.kind, target.namespace, target.name, ())


def keys_read_near(m: Model, place: str) -> list[str]:
    """A guess: the constant keys that the function around a line takes from something that is called data."""
    file, _, line = place.partition(":")
    paths = (each for each in m.runner.program.files() if line and each.name == file)
    trees = (ast.parse("".join(linecache.getlines(str(each)))) for each in paths)
    functions = (
        each
        for tree in trees
        for each in ast.walk(tree)
        if isinstance(each, ast.FunctionDef | ast.AsyncFunctionDef)
        and each.lineno <= int(line) <= (each.end_lineno or 0)
    )
    return [*dict.fromkeys(key for function in functions for key in _keys_in(function))]


def _keys_in(function: ast.AST) -> Iterator[str]:
    for node in ast.walk(function):
        match node:
            case (
                ast.Subscript(value=holder, slice=ast.Constant(value=str(key)), ctx=ast.Load())
                | ast.Call(func=ast.Attribute(value=holder, attr="get"), args=[ast.Constant(value=str(key)), *_])
                | ast.Compare(left=ast.Constant(value=str(key)), ops=[ast.In() | ast.NotIn()], comparators=[holder])
            ) if ast.unparse(holder).rstrip("']").endswith("data") and "metadata" not in ast.unparse(holder):
                yield key
            case _:
                pass
