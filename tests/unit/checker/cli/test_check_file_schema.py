"""The JSON Schema of check files, compared with the parser."""

import json
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from jsonschema import Draft7Validator

from clusterproof.checker.cli.commands.schema import whole_schema
from clusterproof.checker.k8s.reading.check_file import read_check_file
from clusterproof.checker.request.bound_keys import BOUNDS
from clusterproof.checker.request.check_file_keys import DRILL, FAULT, KEYS, SOURCES
from clusterproof.models.kubernetes.components.user_commands import USER_COMMANDS
from clusterproof.models.kubernetes.manifests import ManifestError

DECLARING = ("sources", "exclude", "environments")
VALUES = (True, 0, 1, -1, 1.5, "x", "1", "1.5", "8GiB", "2..4", "unbounded", [], ["x"], [1], {}, {"a": 1}, [{}])
"""A value of each kind. Null and empty text are left out: the parser ignores them, but an editor should report them."""


@pytest.fixture(scope="module")
def schema() -> Draft7Validator:
    """Return the schema."""
    found = whole_schema()
    Draft7Validator.check_schema(found)
    return Draft7Validator(found)


def check_files() -> Iterator[dict[str, Any]]:
    """Yield a check file for each field and each kind of value."""
    for value in VALUES:
        yield {"no such key": value}
        declared = {"manifests": "x", "sources": "x"}
        keys = (name for name in KEYS if name != "events")  # the names of events are checked after parsing
        yield from ({**(declared if name in DECLARING else {}), name: value} for name in keys)
        yield from ({"sources": [{kind: "x", name: value}]} for kind in SOURCES for name in (*SOURCES["chart"], kind))
        yield from ({**declared, "environments": {"a": {name: value}}} for name in ("sources", "drill", "target"))
        yield from ({"bounds": {name: value}} for name in BOUNDS)
        yield {"scope": {"workers": value}}
        yield {"faults": {"crash-node": value}}
        yield from ({"faults": {"crash-node": {name: value}}} for name in FAULT)
        yield from ({"drill": {name: value}} for name in DRILL if name != "events")
        yield {"actions": [{"drain": "worker", "budget": value}]}
        yield {"actions": [{"drain": "worker", "no such key": value}]}
        for command in USER_COMMANDS:
            yield {"actions": [{command.name: value}]}
            yield from ({"actions": [{command.name: "x", each.name: value}]} for each in command.parameters)


@pytest.mark.slow
def test_the_schema_agrees_with_the_parser(here: Path, schema: Draft7Validator) -> None:
    """The schema accepts exactly the values that the parser accepts, in every field."""
    different = []
    for number, data in enumerate(check_files()):
        path = here / f"{number}.yaml"
        path.write_text(json.dumps(data))
        try:
            read_check_file(path)
            is_good = True
        except ManifestError:
            is_good = False
        if schema.is_valid(data) != is_good:
            different.append((data, is_good))

    assert different == []


@pytest.mark.parametrize(
    ("text", "is_valid"),
    [
        ("manifests: k8s/\nfaults: {crash-node: 1}\nproperties: [replicas-converge]", True),
        ("target: shop.py:system\nproperties: one-of-my-own\nfaults: {collapse: unbounded}\nscope: {cars: 3}", True),
        ("actions: [{scale: deployment/web, replicas: 2..4}, {cordon: }, {drain: worker, budget: 2}]", True),
        ("drill: {events: [worker-lost]}\naccept: ['any<=10s until 2030-12-31 because it is a cache']", True),
        ("drill: {events: [worker-los]}", False),
        ("events: all", True),
        ("events: [bad-release]", False),
        ("actions: [{scale: deployment/web}]", False),
        ("actions: [{drain: worker, cordon: worker}]", False),
    ],
)
def test_whole_files_are_judged(schema: Draft7Validator, text: str, is_valid: bool) -> None:
    """The schema accepts typical check files, and refuses those with a mistake."""
    assert schema.is_valid(yaml.safe_load(text)) is is_valid


def test_the_command_prints_it(command: Callable[..., Any]) -> None:
    """`clusterproof schema` prints the schema, in which each key has a description."""
    ran = command("schema")
    data = json.loads(ran.out)

    assert ran.code == 0
    assert data == whole_schema()
    assert all(key["description"] for key in data["properties"].values())
