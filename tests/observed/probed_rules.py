"""Asks a real API server which missing fields it refuses.

Its schema does not say so: `required` has fields that get a default, and lacks others, such as a volume's secretName.
The probes need not be valid objects, because the server lists all its causes, and only their differences count.
"""

from collections.abc import Callable, Iterator
from typing import Any

from attrs import frozen

Json = Any
Causes = set[tuple[str, str, bool]]
"""The field and the reason of each, and whether it is about an empty value."""
Ask = Callable[[Json], Causes]

SAMPLES = {"byte": "YQ==", "date-time": "2020-01-01T00:00:00Z", "micro-time": "2020-01-01T00:00:00.000000Z"}
SAMPLES |= {"boolean": True, "object": {}, "string": "a"}
CONDITIONAL = ("core.v1.PodSpec", "meta.v1.ObjectMeta")
"""Types whose optional fields are needed for some values of other fields, which the probes do not try."""


@frozen
class Prober:
    """Writes `needs` into the recorded types."""

    types: dict[str, Json]
    with_pods: bool

    def probe(self, field: Json, ask: Ask) -> None:
        """Probe a field and all below it. ask: sends an object that has a value in this field."""
        if "items" in field:
            self.probe(field["items"], lambda value: ask([value]))
        elif (own := self.type_of(field)).get("properties") and (
            self.with_pods or field.get("ref") != "core.v1.PodSpec"
        ):
            base, needs = self.sample(field), {*self._required(field, ask), *self._also_needed(field, ask)}
            # All uses of a type must agree, except those that are forbidden, as a probe is in an init container.
            if needs or all(why != "FieldValueForbidden" for _, why, _ in ask(base)):
                field["needs"] = sorted(needs.intersection(field.get("needs", needs)))
            for name in sorted(own["properties"].keys() - {"status", "metadata", "ephemeralContainers"}):
                inner = own["properties"][name]
                self.probe(inner, lambda value, name=name: ask(base | {name: value}))

    def type_of(self, field: Json) -> Json:
        """Return the type that a field refers to, or else the field."""
        return self.types[field["ref"]] if "ref" in field else field

    def sample(self, field: Json) -> Json:
        """Return the smallest value of a field."""
        own = self.type_of(field)
        if "items" in own:
            return [self.sample(own["items"])]
        if "properties" in own:
            return {name: self.sample(own["properties"][name]) for name in own.get("required", ())}
        return own["enum"][-1] if "enum" in own else SAMPLES.get(own.get("format"), SAMPLES.get(own.get("type"), 1))

    def _required(self, field: Json, ask: Ask) -> Iterator[str]:
        """Yield the required fields whose absence brings a new cause, whatever stands beside them."""
        for name, value in self.sample(field).items():
            new = (ask(each) - ask(each | {name: value}) for each in self._without(field, name))
            if value == {}:  # an empty mapping may have the same cause as none
                new = ({at for at, _, _ in ask(each) if at.endswith(f".{name}")} for each in self._without(field, name))
            if not isinstance(value, bool) and all(new):  # false is no absence
                yield name

    def _also_needed(self, field: Json, ask: Ask) -> Iterator[str]:
        """Yield the optional strings that the server calls required, whatever stands beside them."""
        for name, inner in self.type_of(field)["properties"].items():
            if inner.get("type") == "string" and field.get("ref") not in CONDITIONAL:
                new = (ask(each) - ask(each | {name: self.sample(inner)}) for each in self._without(field, name))
                if all(any(at.endswith(name) and why == "FieldValueRequired" for at, why, _ in each) for each in new):
                    yield name

    def _without(self, field: Json, name: str) -> Iterator[Json]:
        """Yield values that lack a field: the smallest, and one for each other field and each of its known values."""
        base = {key: value for key, value in self.sample(field).items() if key != name}
        yield base
        for other, inner in self.type_of(field)["properties"].items():
            if other not in (name, "status"):
                yield from (base | {other: each} for each in inner.get("enum") or [self.sample(inner)])
