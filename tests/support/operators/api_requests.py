"""Sequences of requests to an API server, as Hypothesis draws them, and what a server answers to them."""

import json
import re
from collections.abc import Callable, Iterator
from pathlib import Path

import yaml
from attrs import Factory, define, frozen
from hypothesis import strategies as st

from clusterproof.models.kubernetes.manifests.patches import merged
from clusterproof.models.operators.api_server import ApiServer, Fresh, Objects, Request, Response
from clusterproof.models.operators.api_server.messages import (
    APPLY_PATCH,
    JSON,
    JSON_PATCH,
    MERGE_PATCH,
    STRATEGIC_MERGE_PATCH,
)

DATA = yaml.safe_load(Path(__file__).with_name("api_objects.yaml").read_text())
SERVER = ApiServer(DATA["crds"])

LABEL_SELECTORS = ("app=a", "app!=a", "app in (a, b),tier", "!app", "app notin (b)", "app==", "app in a", "tier>1")
FIELD_SELECTORS = ("metadata.name=a", "metadata.name!=a", "spec.mode=safe", "metadata.name")
SELECTORS = [f"labelSelector={each}" for each in LABEL_SELECTORS] + [
    f"fieldSelector={each}" for each in FIELD_SELECTORS
]
JSON_PATCHES = (
    [{"op": "add", "path": "/metadata/finalizers/-", "value": "example.com/three"}],
    [{"op": "remove", "path": "/metadata/finalizers/0"}],
    [{"op": "test", "path": "/metadata/finalizers", "value": None}, {"op": "move", "from": "/x", "path": "/y"}],
    [{"op": "test", "path": "/metadata/finalizers", "value": None}],
    [{"op": "replace", "path": "/metadata/labels", "value": {"a/b": "c"}}],
    [{"op": "replace", "path": "/metadata/labels/a~1b", "value": "d"}],
    [{"op": "test", "path": "/metadata/labels/app", "value": "a"}],
    [{"op": "copy", "from": "/metadata/labels", "path": "/metadata/annotations"}],
    [{"op": "remove", "path": "/metadata/annotations"}],
    [{"op": "replace", "path": "/metadata/uid", "value": "other"}],
    [{"op": "add", "path": "/metadata/finalizers", "value": []}],
    {"metadata": {}},
)  # fmt: skip
DIRECTIVES = (
    {"metadata": {"$deleteFromPrimitiveList/finalizers": ["example.com/one"]}},
    {"metadata": {"ownerReferences": [{"$patch": "delete", "uid": "one"}]}},
    {"metadata": {"labels": {"$patch": "replace", "only": "this"}}},
    {"spec": {"strategy": {"$retainKeys": ["type"], "type": "Recreate"}}},
)
WRITES = ("create", "generate", "put", "edit", "merge", "strategic", "apply", "apply", "merge")
OTHERS = ("get", "list", "json", "directive", "delete", "delete all", "scale")


@frozen
class Step:
    """A request without the versions and uids, which differ between servers."""

    verb: str
    name: str
    changes: tuple[dict, ...] = ()
    option: object = None
    """A selector, a whole patch, or the options of a deletion."""
    subresource: str = ""
    version: str = "none"
    """Which resourceVersion it names: none, that of the last read, or that of the first."""
    query: str = ""


@st.composite
def steps(draw: st.DrawFn, kind: str) -> Step:
    """Draw one request about an object of a kind."""
    verb = draw(st.sampled_from(WRITES * 3 + OTHERS))
    own, metadata = DATA["kinds"][kind]["changes"], [{"metadata": each} for each in DATA["metadata"]]
    deletions = [{}, *({"propagationPolicy": each} for each in ("Background", "Foreground", "Orphan", "Other"))]
    options = {
        "list": SELECTORS,
        "json": JSON_PATCHES,
        "directive": DIRECTIVES,
        "delete": [*deletions, {"preconditions": {"uid": "other"}}, {"gracePeriodSeconds": 0}, {"dryRun": ["All"]}],
        "apply": [f"fieldManager={who}&force={force}" for who in ("one", "two") for force in ("false", "True")],
    }  # fmt: skip
    return Step(
        verb,
        draw(st.sampled_from("aaaaaaab")),
        tuple(draw(st.lists(st.sampled_from(own) | st.sampled_from(metadata), max_size=2))),
        draw(st.sampled_from(options.get(verb, [None]))),
        draw(st.sampled_from(["", "", "", "status"])) if verb not in ("create", "generate") else "",
        draw(st.sampled_from(["none", "none", "last", "last", "first"])),
        draw(st.sampled_from([""] * 10 + ["dryRun=All", "fieldValidation=Strict"])),
    )


def sequences(kind: str) -> st.SearchStrategy[list[Step]]:
    """Return the strategy for the requests about one kind; they begin by creating an object."""
    first = steps(kind).map(
        lambda step: Step("apply" if step.verb == "apply" else "create", "a", step.changes[:1], "fieldManager=one")
    )
    return st.builds(
        lambda one, more: [one, Step("create", "a"), *more], first, st.lists(steps(kind), min_size=6, max_size=12)
    )


@define
class Model:
    """The model with a state, so that it can be called like a server."""

    server: ApiServer = SERVER
    objects: Objects = ()
    count: int = 0

    def __call__(self, request: Request) -> Response:
        """Answer a request."""
        self.count += 1
        self.objects, response = self.server.handle(self.objects, request, Fresh.numbered(self.count))
        return response


@define
class Conversation:
    """Sends steps to one server, and remembers the objects that it has answered with."""

    send: Callable[[Request], Response]
    kind: str
    namespace: str
    seen: dict[str, list[dict]] = Factory(dict)
    _names: dict[str, str] = Factory(dict)

    def take(self, step: Step) -> Response:
        """Send the request of a step."""
        method, path, body, content_type = self._request(step)
        query = "&".join(filter(None, [step.query, step.option if isinstance(step.option, str) else ""]))
        response = self.send(Request.of(method, f"{path}?{query}", body, content_type))
        if (response.code == 201 or (step.verb, response.code) == ("apply", 200)) and "dryRun" not in query:
            # A real server stores some new or applied objects in another form than it reads them, so the next write
            # makes a new version even if it changes nothing. The model makes none.
            made = SERVER.kind(self.kind).path(self.namespace, response.body()["metadata"]["name"])
            again = self.send(Request.of("PATCH", made, {}, MERGE_PATCH))
            response = again._replace(code=response.code) if again.code == 200 else response
        if (answer := response.body())["kind"] == self.kind and "dryRun" not in query:
            answer["metadata"].pop("managedFields", None)
            self.seen.setdefault(answer["metadata"]["name"], []).append(answer)
        return response

    def _request(self, step: Step) -> tuple[str, str, object, str]:
        kind, seen = SERVER.kind(self.kind), self.seen.get(step.name)
        collection, path = kind.path(self.namespace), kind.path(self.namespace, step.name, step.subresource)
        named = {"apiVersion": kind.api_version, "kind": kind.kind, "metadata": {"name": step.name}}
        whole = seen[-1] if step.verb == "edit" and seen else named | DATA["kinds"][self.kind]["object"]
        version = seen and {"first": seen[0], "last": seen[-1]}.get(step.version)
        pinned = {"metadata": {"resourceVersion": version["metadata"]["resourceVersion"]}} if version else {}
        change = {}
        for each in (*step.changes, pinned):
            whole, change = merged(whole, each, keys={}), _combined(change, each)
        generated = merged(whole, {"metadata": {"name": None, "generateName": "z-", "resourceVersion": None}}, keys={})
        return {
            "create": ("POST", collection, whole, JSON),
            "generate": ("POST", collection, generated, JSON),
            "put": ("PUT", path, whole, JSON),
            "edit": ("PUT", path, whole, JSON),
            "merge": ("PATCH", path, change, MERGE_PATCH),
            "strategic": ("PATCH", path, change, STRATEGIC_MERGE_PATCH),
            "directive": ("PATCH", path, step.option, STRATEGIC_MERGE_PATCH),
            "json": ("PATCH", path, step.option, JSON_PATCH),
            "apply": ("PATCH", path, whole, APPLY_PATCH),
            "scale": ("PATCH", f"{collection}/{step.name}/scale", {"spec": {"replicas": 4}} | pinned, MERGE_PATCH),
            "get": ("GET", path, None, JSON),
            "list": ("GET", collection, None, JSON),
            "delete": ("DELETE", kind.path(self.namespace, step.name), step.option, JSON),
            "delete all": ("DELETE", collection, None, JSON),
        }[step.verb]  # fmt: skip

    def comparable(self, response: Response) -> dict:
        """Return an answer in which what a server invents is numbered in the order of its appearance."""
        body = response.body()
        if response.code >= 400:
            exact = body.get("reason") in ("NotFound", "AlreadyExists") or "has been modified" in body["message"]
            return {"code": response.code, "reason": body.get("reason"), "message": exact and body["message"]}
        if body.get("spec", {}).get("type") == "ExternalName":
            body["spec"].pop("internalTrafficPolicy", None)  # has no effect; only the status subresource shows it
        if "items" in body:
            items = sorted(
                body["items"], key=lambda each: self._names.get(each["metadata"]["name"], each["metadata"]["name"])
            )
            body |= {"metadata": None, "items": items}
        return {"code": response.code} | dict(self._leaves(body, ""))

    def _leaves(self, value: object, path: str) -> Iterator[tuple[str, object]]:
        if value and isinstance(value, dict | list):
            for name, inner in sorted(value.items()) if isinstance(value, dict) else enumerate(value):
                yield from () if name == "managedFields" else self._leaves(inner, f"{path}.{name}")
        elif re.search(r"(creation|deletion)Timestamp$|[nN]odePort$", path) or str(value).startswith("10.96."):
            yield path, "given"
        elif path.endswith("resourceVersion") or re.fullmatch(r"z-\w{5}|\w{8}(-\w{4}){3}-\w{12}", str(value)):
            yield path, self._names.setdefault(value, f"z{len(self._names):03}")
        else:
            yield path, value


def _combined(one: dict, other: dict) -> dict:
    """Return both merge patches in one."""
    both = {name: value for name, value in other.items() if isinstance(value, dict) and isinstance(one.get(name), dict)}
    return one | other | {name: _combined(one[name], value) for name, value in both.items()}


def owners_in_model(model: Model, name: str) -> list:
    """Return the field managers of an object, in the form of `owners_in`."""
    return next((json.loads(each.managers) for each in model.objects if each.name == name), [])


def owners_in(body: dict) -> list:
    """Return the managedFields of an object without their times."""
    entries = body["metadata"].get("managedFields", ())
    found = [[each["manager"], each["operation"], each.get("subresource", ""), each["fieldsV1"]] for each in entries]
    return sorted(found, key=lambda each: each[:3])
