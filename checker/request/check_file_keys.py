"""The keys of check files, each with its values as a JSON Schema: the parser and `clusterproof schema` use them."""

from collections.abc import Callable, Collection, Mapping
from typing import Any, get_args

from clusterproof.checker.request.bound_keys import BOUNDS, Schema
from clusterproof.checker.request.request import ALL_EVENTS, RECOVERY
from clusterproof.checker.results.event_names import stored_event
from clusterproof.data_classes import frozen

OWN_FILES = ("clusterproof.yaml", "clusterproof.yml")
"""The names of the check file that speaks for its folder. It is never a manifest."""

NOTHING: Schema = {"type": "null"}
TEXT: Schema = {"type": "string"}
PATH: Schema = {"type": "string", "minLength": 1}
TIMES: Schema = {
    "anyOf": [
        {"const": "unbounded"},
        {"type": "integer", "minimum": 0, "maximum": 999_999_999},
        {"type": "string", "pattern": "^[0-9]{1,9}$"},
    ]
}
SCALAR: Schema = {"type": ["string", "number", "boolean", "null"]}

UNDETERMINED = ("allow", "forbid")
LARGE_SEARCHES = ("search", "simulate")
FAIL_ON = ("outages", "breakage")
SWITCH = ("on", "off")


@frozen
class Key:
    """A key of a check file."""

    description: str
    """Its meaning, which editors show."""
    schema: Callable[[], Schema]
    """Returns the schema of its values. It is `dict` where `check_file_schema` is given the names."""


def _one_or_more(one: Schema) -> Schema:
    return {"anyOf": [one, {"type": "array", "items": one}, NOTHING]}


def _names_or_text(names: Callable[[], Any]) -> Callable[[], Schema]:
    """A name or several. Editors propose the known ones, but systems in Python have others."""

    def schema() -> Schema:
        one = {"anyOf": [{"enum": list(names())}, TEXT]}
        return {"anyOf": [*one["anyOf"], {"type": "array", "items": one}, NOTHING]}

    return schema


def _properties() -> Any:
    from clusterproof.properties.catalogue import CATALOGUE

    return [*CATALOGUE, RECOVERY]


def _storage_classes() -> Schema:
    from clusterproof.models.kubernetes.api.storage import VolumeKind

    return {"type": ["object", "null"], "additionalProperties": {"enum": [*get_args(VolumeKind), None]}}


FAULT: Mapping[str, Schema] = {"budget": TIMES, "heals": {"type": ["boolean", "null"]}}
"""The keys of a fault with more than a budget."""

DRILL: Mapping[str, Key] = {
    "events": Key("the only events to simulate", dict),
    "accept": Key("accepted outages, such as worker-lost<=60s", lambda: _one_or_more(TEXT)),
    "kinds": Key("files that say what operators make of further kinds", lambda: _one_or_more(TEXT)),
    "twice": Key("workloads that may get a second pod, or all", lambda: _one_or_more(TEXT)),
    "once": Key("workloads that may run only once", lambda: _one_or_more(TEXT)),
    "storage_classes": Key("the kind of volumes of each StorageClass, or of `default`", _storage_classes),
    "fail_on": Key("breakage: an outage that needs a fault does not fail the run", lambda: {"enum": [*FAIL_ON, None]}),
}


_NAMESPACE = Key("the namespace of objects that name none", lambda: TEXT)
_ASSIGNMENT: Schema = {"type": "string", "pattern": "="}

_OF_ANY_SOURCE = {
    "namespace": _NAMESPACE,
    "made_up_namespace": Key("keeps the source apart from others until you set `namespace`", lambda: TEXT),
    "optional": Key("true: if it cannot be rendered, reports say so, but may pass", lambda: {"type": "boolean"}),
}
SOURCES: Mapping[str, Mapping[str, Key]] = {
    "path": {"path": Key("a file, a folder, or a pattern with *", lambda: PATH), **_OF_ANY_SOURCE},
    "kustomization": {"kustomization": Key("the folder of a kustomization", lambda: PATH), **_OF_ANY_SOURCE},
    "chart": {
        "chart": Key("the folder of a chart, or its name in `repository`", lambda: PATH),
        "values": Key("values files; the last one wins", lambda: _one_or_more(TEXT)),
        "set": Key(
            "single values: {image.tag: v1}, or [image.tag=v1] as after --set",
            lambda: {"anyOf": [{"type": "object"}, *_one_or_more(_ASSIGNMENT)["anyOf"]]},
        ),
        "release": Key("the name of the release; default: that of the chart", lambda: TEXT),
        **_OF_ANY_SOURCE,
        "repository": Key("the URL of a remote chart's repository; needs --fetch", lambda: TEXT),
        "version": Key("the version of a remote chart", lambda: {"type": ["string", "number"]}),
    },
    "command": {
        "command": Key("a shell command that prints manifests; needs --run-commands", lambda: PATH),
        **_OF_ANY_SOURCE,
    },
}
"""The keys of each kind of source."""


def _described(keys: Mapping[str, Key]) -> dict[str, Schema]:
    return {name: {"description": key.description, **key.schema()} for name, key in keys.items()}


def _switch() -> Schema:
    return {"enum": [*SWITCH, True, False, None]}


def _drill() -> Schema:
    return _mapping(_described(DRILL))


def _sources() -> Schema:
    mappings = ({**_mapping(_described(keys)), "type": "object", "required": [kind]} for kind, keys in SOURCES.items())
    return _one_or_more({"anyOf": [PATH, *mappings]})


def _environments() -> Schema:
    keys: dict[str, Schema] = {name: {"$ref": f"#/properties/{name}"} for name in ENVIRONMENT}
    return {"type": ["object", "null"], "additionalProperties": _mapping(keys)}


def _needs() -> Schema:
    one = {"anyOf": [{"enum": ["requests", "readiness", "liveness", "start", "nothing"]}, TEXT]}
    return {
        "type": ["object", "null"],
        "additionalProperties": {"type": ["object", "null"], "additionalProperties": _one_or_more(one)},
    }


def _mapping(properties: Mapping[str, Schema]) -> Schema:
    return {"type": ["object", "null"], "properties": dict(properties), "additionalProperties": False}


def _faults() -> Schema:
    from clusterproof.models.kubernetes.check_scope import FAULTS

    value = {"anyOf": [*TIMES["anyOf"], _mapping(FAULT)]}
    known = {name: {"description": action.doc, **value} for name, action in FAULTS.items()}
    return {"type": ["object", "null"], "properties": known, "additionalProperties": value}


def _actions() -> Schema:
    from clusterproof.models.kubernetes.components.user_commands import USER_COMMANDS

    return {"type": ["array", "null"], "items": {"oneOf": [_action(command) for command in USER_COMMANDS]}}


def _action(command: Any) -> Schema:
    parameters = {each.name: each.schema for each in command.parameters}
    name = {
        "description": f"{command.does}: {command.example}",
        **(PATH if not command.any_object else {"type": ["string", "null"]}),
    }
    budget = {"type": "integer", "minimum": 1}
    return {
        "type": "object",
        "properties": {command.name: name, **parameters, "budget": budget},
        "required": [command.name, *(each.name for each in command.parameters if each.is_needed)],
        "additionalProperties": False,
    }


KEYS: Mapping[str, Key] = {
    "sources": Key("what is deployed: paths, kustomizations, charts and commands", _sources),
    "exclude": Key("files, and objects as KIND/NAME, that are not deployed", lambda: _one_or_more(TEXT)),
    "environments": Key("further keys for each environment; all of them are checked", _environments),
    "target": Key("a built-in system, or one such as shop.py, which runs only with --target", lambda: PATH),
    "cluster": Key("the nodes: a kind configuration", lambda: PATH),
    "nodes": Key("the nodes: the output of kubectl get nodes -o yaml", lambda: PATH),
    "manifests": Key(
        "files and folders of manifests", lambda: {"anyOf": [PATH, {"type": "array", "items": PATH, "minItems": 1}]}
    ),
    "namespace": Key("the only namespace to check", lambda: {"type": ["string", "null"]}),
    "events": Key("the events from which everything must recover; default: all. A drill has its own", dict),
    "actions": Key("what the user may do, once each", _actions),
    "faults": Key("how often each fault may happen: a number, or unbounded", _faults),
    "properties": Key(
        "the properties to check; default: those of recovery, or all usual ones if you name faults or actions",
        _names_or_text(_properties),
    ),
    "bounds": Key("when to stop: states, seconds (default: 600), depth or memory", lambda: _mapping(BOUNDS)),
    "scope": Key("settings, as for --set, such as {workers: 3}; clusterproof list shows them", dict),
    "reductions": Key("off: search every state, order and placement", _switch),
    "undetermined": Key("allow: exit code 0 if a property is UNDETERMINED", lambda: {"enum": [*UNDETERMINED, None]}),
    "large_searches": Key(
        "simulate: an event whose search is too large passes if its simulations do. It is the default of the "
        "commands, and init writes it. In pytest, the default is search",
        lambda: {"enum": [*LARGE_SEARCHES, None]},
    ),
    "accept": Key("accepted findings, such as replicas-converge", lambda: _one_or_more(TEXT)),
    "needs": Key("for each workload the Services that it needs, and for what; clusterproof needs prints it", _needs),
    "overlaps": Key("on: explore and pytest look for outages that need two events", _switch),
    "drill": Key("the events, accepted outages and other options of a drill", _drill),
}
"""The keys of a check file, all optional."""

ENVIRONMENT = tuple(name for name in KEYS if name not in ("environments", "target"))
"""The keys of an environment."""


def _with_both_names(events: Collection[str]) -> list[str]:
    """An editor offers the first names first, and must not mark a file that has an old one."""
    return [*dict.fromkeys((*events, *map(stored_event, events)))]


def check_file_schema(settings: Mapping[str, str], events: Collection[str], drill_events: Collection[str]) -> Schema:
    """The JSON Schema of check files. settings: the meaning of each."""
    properties = _described(KEYS)
    known = {key: {"description": meaning, **SCALAR} for key, meaning in settings.items()}
    properties["scope"] |= {"type": ["object", "null"], "properties": known, "additionalProperties": SCALAR}
    properties["events"] |= _one_or_more({"enum": [ALL_EVENTS, *_with_both_names(events)]})
    properties["drill"]["properties"]["events"] |= _one_or_more({"enum": _with_both_names(drill_events)})
    return {
        "$schema": "http://json-schema.org/draft-07/schema#",
        "title": "Check file of clusterproof",
        "type": "object",
        "properties": properties,
        "additionalProperties": False,
    }
