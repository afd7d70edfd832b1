"""The custom kinds of a check: those in `crds`, those that the operator defines, and made-up ones for the rest."""

import json
import re
from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from difflib import get_close_matches
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.models.kubernetes.api.rest.values import Body, group_and_kind
from clusterproof.models.operators.advice import either, proposal
from clusterproof.models.operators.api_server import ApiServer, CrdError, Request, Response

DEFINITION = "CustomResourceDefinition"
_ANY_FIELDS = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
_LIST = re.compile(r"/apis/(?P<version>[^/]+/[^/]+)(/namespaces/[^/]+)?/(?P<plural>[a-z0-9]+)/?")


@define(eq=False)
class Definitions:
    """An API server whose kinds are completed before the search."""

    server: ApiServer = field(factory=ApiServer)
    made_up: dict[tuple[str, str], str] = field(factory=dict)
    """The names of the made-up definitions, by group and kind."""
    corrections: list[Body] = field(factory=list)
    """The definitions that have turned out to fit better than made-up ones. Objects must be created again for them."""

    def read(self, given: Sequence[Body], objects: Sequence[Body], corrections: Sequence[Body]) -> None:
        """Serve the given definitions, and make one up for each kind that is unknown and no typo. Raises SpecError."""
        for each in (*given, *objects):
            if each["kind"] == DEFINITION:
                self._define(each)
        known = [*self.server.kinds]
        for each in corrections:
            self._define(each)
            self.made_up[each["spec"]["group"], each["spec"]["names"]["kind"]] = each["metadata"]["name"]
        for each in objects:
            group, kind = group_and_kind(each)
            if not get_close_matches(kind, [one.kind for one in known if one.group == group], cutoff=0.8):  # no typo
                self._make_up(each, _plural(kind), is_namespaced=True)

    def accept(self, request: Request) -> Response | None:
        """If the operator writes a definition that was not given, serve that, and answer. Raises SpecError."""
        body = _sent(request)
        if "/customresourcedefinitions" not in request.path or "names" not in body.get("spec", ()):
            return None
        key = body["spec"].get("group"), body["spec"]["names"].get("kind")
        was_made_up = bool(self.made_up.pop(key, ""))
        if self._is_known(key) and not was_made_up:
            return None
        crd = {"apiVersion": "/".join(request.path.split("/")[2:4]), "kind": DEFINITION, **body}
        self._define(crd)
        self.corrections += [crd] * (was_made_up and body["spec"].get("scope") == "Cluster")
        return Response(201, json.dumps(crd))

    def make_up_for(self, request: Request) -> bool:
        """Make up a definition if a request creates an object of an unknown kind, and say whether it did."""
        body, parts = _sent(request), request.path.strip("/").split("/")
        if not (parts[0] == "apis" and len(parts) > 3 and body.get("kind") and body.get("apiVersion")):
            return False
        is_namespaced = parts[3] == "namespaces" and len(parts) > 5
        return self._make_up(body, parts[5 if is_namespaced else 3], is_namespaced=is_namespaced)

    def make_up_list(self, request: Request) -> bool:
        """Make up a definition if a request lists an unknown resource. A later creation corrects its kind."""
        found = _LIST.fullmatch(request.path)
        if found is None or request.method != "GET" or self.server.target(request).kind is not None:
            return False
        body = {"apiVersion": found["version"], "kind": found["plural"].capitalize()}
        return self._make_up(body, found["plural"], is_namespaced=True)

    def correct_scopes(self, requests: Iterable[Request]) -> None:
        """Note each made-up kind whose objects the operator addresses only without a namespace."""
        targets = [each for each in map(self.server.target, requests) if each.name or each.verb == "create"]
        for kind in {each.kind.resource: each.kind for each in targets if each.kind}.values():
            is_guess = kind.namespaced and (kind.group, kind.kind) in self.made_up
            if is_guess and not any(each.namespace for each in targets if each.kind is kind):
                crd = _permissive(kind.group, kind.version, kind.kind, kind.plural, is_namespaced=False)
                self.corrections.append(crd)

    def correct_plurals(self, used: Collection[tuple[str, str]]) -> None:
        """Note each made-up kind that the operator calls by another plural. used: its groups and resources."""
        for kind in (each for each in self.server.kinds if (each.group, each.kind) in self.made_up):
            word, names = kind.kind.lower(), {name for group, name in used if group in ("", kind.group)}
            others = names & {word, f"{word}s", f"{word}es", f"{word[:-1]}ies", f"{word[:-2]}es"}
            others -= {each.plural for each in self.server.kinds}
            if others and kind.plural not in names:
                crd = _permissive(kind.group, kind.version, kind.kind, min(others), is_namespaced=kind.namespaced)
                self.corrections.append(crd)

    def _is_known(self, key: tuple[str, str]) -> bool:
        return any((each.group, each.kind) == key for each in self.server.kinds)

    def _define(self, crd: Body) -> None:
        try:
            self.server.define(_upgraded(crd) if crd["apiVersion"].endswith("/v1beta1") else crd)
        except CrdError as error:
            raise SpecError(f"crds: {error}") from None

    def _make_up(self, body: Body, plural: str, *, is_namespaced: bool) -> bool:
        group, kind = key = group_and_kind(body)
        if (
            "." not in group
            or self._is_known(key)
            or any(each.group == group and not each.is_custom for each in self.server.kinds)
        ):
            return False
        version = body["apiVersion"].rpartition("/")[2]
        crd = _permissive(group, version, kind, plural, is_namespaced=is_namespaced)
        self.made_up[key] = crd["metadata"]["name"]
        self._define(crd)
        return True


def _permissive(group: str, version: str, kind: str, plural: str, *, is_namespaced: bool) -> Body:
    """A definition for any fields, with a status subresource."""
    served = {"name": version, "served": True, "storage": True, "schema": _ANY_FIELDS, "subresources": {"status": {}}}
    scope = "Namespaced" if is_namespaced else "Cluster"
    spec = {"group": group, "scope": scope, "names": {"kind": kind, "plural": plural}, "versions": [served]}
    metadata = {"name": f"{plural}.{group}"}
    return {"apiVersion": "apiextensions.k8s.io/v1", "kind": DEFINITION, "metadata": metadata, "spec": spec}


def _upgraded(crd: Body) -> Body:
    """A definition of the API that Kubernetes 1.22 removed, with its names, scope and subresources, for any fields."""
    spec = crd.get("spec") or {}
    versions = spec.get("versions") or [{"name": spec.get("version"), "served": True, "storage": True}]
    served = [{"subresources": spec.get("subresources") or {}, **each, "schema": _ANY_FIELDS} for each in versions]
    return crd | {"apiVersion": "apiextensions.k8s.io/v1", "spec": {"scope": "Namespaced", **spec, "versions": served}}


def resources_in(requests: Iterable[Request]) -> set[tuple[str, str]]:
    """The groups and plurals that requests name, whether or not the cluster has them."""
    found = (_LIST.match(each.path) for each in requests)
    return {(each["version"].partition("/")[0], each["plural"]) for each in found if each}


def missing_object(path: str) -> str:
    """Advice for an object of a kind without a definition: an example of it, for which one is made up."""
    found = _LIST.match(path)
    plural = found["plural"] if found else ""
    kinds = [each for each in (plural[:-3] + "y", plural[:-1], plural[:-2]) if each and _plural(each) == plural]
    if not (found and kinds):
        return "its CRD into crds="
    namespace = {"namespace": found[2].rpartition("/")[2]} if found[2] else {}
    metadata = {"name": path[found.end() :].partition("/")[0] or "a", **namespace}
    manifest = {"apiVersion": found["version"], "kind": kinds[0].capitalize(), "metadata": metadata}
    return either(proposal("existing", [manifest], ", with the fields that it reads"), "its CRD into crds=")


def _sent(request: Request) -> Body:
    body: Any = None
    with suppress(ValueError):
        body = json.loads(request.body)
    return body if isinstance(body, dict) else {}


def _plural(kind: str) -> str:
    word = kind.lower()
    ends_in_y = word.endswith("y") and word[-2:-1] not in "aeiou"
    return f"{word[:-1]}ies" if ends_in_y else f"{word}es" if word.endswith(("s", "x", "ch", "sh")) else f"{word}s"
