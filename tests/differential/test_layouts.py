"""A schema from a shared layout, and a row from the changes to the last one, are like those built from nothing."""

from __future__ import annotations

from pathlib import Path

import attrs
import pytest
from support.harness.commands import run_command
from support.kubernetes.builder import app, as_text, budget, disk

from clusterproof.runtime import compiled
from clusterproof.runtime.layouts import schema_of
from clusterproof.runtime.schema import Schema


def contents(schema):
    """Return all attributes of a schema in a form that can be compared."""
    shapes = [
        (attrs.asdict(each, recurse=False, filter=lambda field, _: field.init), [*each.children])
        for each in schema.root.walk()
    ]
    return vars(schema) | {
        "root": [fields | {"children": names} for fields, names in shapes],
        "collections": [each.path for each in schema.collections],
        "slots": repr(schema.slots),
        "types": repr(schema.types),
        "model_ids": schema.model_ids.root is schema.root,
        "foreign": schema.foreign.watched,
        "code": schema.code.holders,
    }


@pytest.mark.slow
@pytest.mark.usefixtures("in_empty_folder")
def test_a_check_leaves_nothing_in_a_layout(monkeypatch):
    """Each schema and each row of a whole check equals one that shares nothing with the earlier searches."""
    roots, encoded = [], Schema._encoded

    def compared_schema(initial):
        shared = schema_of(initial)
        assert contents(shared) == contents(Schema(initial))
        roots.append(shared.root)
        return shared

    def compared_row(schema, values):
        row = encoded(schema, values)
        assert row == "".join(schema.encode(*each) for each in enumerate(values))
        return row

    monkeypatch.setattr(compiled, "schema_of", compared_schema)
    monkeypatch.setattr(Schema, "_encoded", compared_row)
    database = app("db", kind="StatefulSet", volumeClaimTemplates=[disk()])
    Path("app.yaml").write_text(as_text(app(replicas=2), budget(), database))

    assert run_command("check", "-f", "app.yaml", "--event=all", "--cores=1").code == 0
    assert 1 < len(set(roots)) < len(roots) / 2
