"""Finds the wrong types, the missing fields, and the unknown fields and values of a built-in object."""

import re

from attrs import Factory

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.remarks import Flaw
from clusterproof.models.kubernetes.api.rest.decoding import DecodingError, allowed_types, decoded
from clusterproof.models.kubernetes.api.rest.schemas import Schema
from clusterproof.models.kubernetes.api.rest.values import Body, Json
from clusterproof.models.kubernetes.manifests.validation.enumerations import allowed_values
from clusterproof.models.kubernetes.manifests.validation.problem import Problem, Steps, path_of
from clusterproof.models.kubernetes.manifests.validation.unknown_names import misspelt, unknown_field
from clusterproof.wording import series

MAX_PROBLEMS = 100
"""For one object. Each unknown name costs a search of the schema."""

REPLACED = re.compile(
    r"\$[{(A-Za-z_]|{{|[#%]{|\(\(|__[A-Z]|[%@][A-Za-z_][\w.]*[%@]|<(?!nil>|no value>)\w[^<>]*>"
    r"|^(ENC\[|ref\+\w+://|[A-Z][A-Z0-9]*_[A-Z0-9_]+$|\*\*\*$)"
)
"""Matches what Flux, SOPS, vals, a plugin of Argo CD or a pipeline replaces, and a Secret that a trace has masked."""

_TYPES: dict[type, str] = {
    bool: "a boolean",
    dict: "a mapping",
    float: "a decimal number",
    int: "a whole number",
    list: "a list",
    str: "a string",
}
_FORMATS = {
    "byte": "encoded in base64",
    "date-time": "a time such as 2026-01-31T12:00:00Z",
    "int32": "a number of at most 32 bits",
    "micro-time": "a time such as 2026-01-31T12:00:00.000000Z",
    "quantity": "a quantity such as 500m or 1Gi",
}


@define
class SchemaWalk:
    """Collects the problems of one object."""

    root: Schema
    minor: int
    """The version of the cluster."""
    problems: list[Problem] = Factory(list)
    skipped: list[Steps] = Factory(list)
    """The fields whose value is unknown or cannot be decoded, so that no further rule may judge them."""

    def checked(self, value: Json, schema: Schema, steps: Steps) -> Json:
        """The value with None for each part that is skipped, so that it can be decoded."""
        value = _as_sent(value)
        if self._is_skipped(value, schema, steps):
            self.skipped.append(steps)
            return None
        if isinstance(value, list):
            return [self.checked(each, schema.items, (*steps, index)) for index, each in enumerate(value)]
        if schema.values is not None:
            return {name: self.checked(each, schema.values, (*steps, name)) for name, each in value.items()}
        if schema.fields:
            return self._struct({name: each for name, each in value.items() if each is not None}, schema, steps)
        if value and "enum" in schema.rules and value not in (choices := allowed_values(self.root, steps)):
            self.problems.append(self._unknown_value(value, choices, steps))
        return value

    def _is_skipped(self, value: Json, schema: Schema, steps: Steps) -> bool:
        if value is None or schema.keeps_unknown or len(self.problems) >= MAX_PROBLEMS:
            return True
        says = _undecodable(value, schema)
        if (says or "enum" in schema.rules) and isinstance(value, str) and REPLACED.search(value):
            return True
        if says:
            self.problems.append(Problem(steps, says))
        return bool(says)

    def _struct(self, given: Body, schema: Schema, steps: Steps) -> Body:
        unknown = [name for name in given if name not in schema.fields][:MAX_PROBLEMS]
        for name in (each for each in unknown if not REPLACED.search(each)):
            if name not in schema.other_fields:
                self.problems.append(unknown_field(self.root, steps, name, given))
            elif self.minor not in (minors := schema.other_fields[name]):
                says = f"is a field of Kubernetes 1.{minors[0]}, but not of 1.{self.minor}"
                self.problems.append(Problem((*steps, name), says, Flaw.UNKNOWN_FIELD, is_certain=False))
        for name in schema.rules.get("needs", ()):
            if given.get(name, "") in ("", []):
                says = "is empty" if name in given else "is missing"
                if choices := allowed_values(self.root, (*steps, name)):
                    says += f"; write {series(choices, 'or')}"
                self.problems.append(Problem((*steps, name), says))
        known = (name for name in given if name in schema.fields and (name != "status" or "spec" not in schema.fields))
        return {name: self.checked(given[name], schema.fields[name], (*steps, name)) for name in known}

    def _unknown_value(self, value: str, known: list[str], steps: Steps) -> Problem:
        advice = f"write {series(known, 'or')}"
        if value in (listed := self.root.at(steps).rules["enum"]) or misspelt(value, listed) not in ("", *known):
            return Problem(steps, f"has a value that the API server refuses here; {advice}")
        if meant := misspelt(value, known):
            return Problem(steps, f"has an unknown value; did you mean {meant}?")
        for name, other in self.root.at(steps[:-1]).fields.items():
            if value in other.rules.get("enum", ()):
                return Problem(steps, f"has a value that belongs at {path_of((*steps[:-1], name))}; {advice}")
        return Problem(
            steps, f"has an unknown value, unless a later Kubernetes has added it; {advice}", is_certain=False
        )


def _as_sent(value: Json) -> Json:
    """The number 1.0 reaches the API server as 1."""
    return int(value) if isinstance(value, float) and value.is_integer() else value


def _undecodable(value: Json, schema: Schema) -> str:
    """Why the API server cannot decode a value, whatever is inside it; empty if it can."""
    allowed = allowed_types(schema)
    if type(value) not in allowed:
        says = f"must be {series([_TYPES[each] for each in allowed], 'or')}, not {_TYPES[type(value)]}"
        if schema.type == "string" and isinstance(value, int | float):
            return f"{says}; write it in quotes"
        unquoted = {"boolean": "true|false", "integer": r"-?\d+"}.get(schema.type)
        is_quoted = unquoted and isinstance(value, str) and re.fullmatch(unquoted, value)
        return f"{says}; write it without quotes" if is_quoted else says
    if "format" in schema.rules:
        try:
            decoded(value, schema, [])
        except DecodingError, OverflowError:
            return f"must be {_FORMATS[schema.rules['format']]}"
    return ""
