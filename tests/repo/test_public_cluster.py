"""The stub of a cluster, which type checkers show to users, agrees with the real classes."""

import ast
import re
import typing
from pathlib import Path
from typing import Any

import attrs
import pytest

from clusterproof.models.kubernetes import state
from clusterproof.models.kubernetes.components.own_assignments import _RULES
from clusterproof.models.kubernetes.own_state import RESERVED
from clusterproof.runtime.records import hints_of_fields

STUB = ast.parse(Path(state.__file__).with_name("public.pyi").read_text(encoding="utf-8"))
CLASSES = {each.name: each for each in STUB.body if isinstance(each, ast.ClassDef)}

OLDER_FIELDS = """
    autoscaler_memories autoscalers claims config_maps controller_processes controller_revisions cpu_demands creates
    cron_jobs custom_objects deployment_finalizers disks drains etcd excluded failing job_pods jobs kubectl leases
    load_balancers memory missed namespaces needed owned_replica_sets proxies quotas refused registries removable_nodes
    rollout_progress scope services shutdowns static_pods target_groups webhook_configurations work_items zones
"""
"""The internal fields that a subclass could never take. Add none."""

NARROWED = {("pods", "owner"): "ReplicaSetId | None"}
"""The manual calls the owner a ReplicaSet, because only its id is public."""


def fields_in(name: str) -> dict[str, tuple[str, bool]]:
    """Return the type of each field of a class of the stub, and whether it can be assigned."""
    found = {}
    for each in CLASSES[name].body:
        if isinstance(each, ast.AnnAssign):
            hint = ast.unparse(each.annotation)
            final = re.fullmatch(r"Final\[(.*)\]", hint)
            found[ast.unparse(each.target)] = final[1] if final else hint, not final
        elif isinstance(each, ast.FunctionDef):  # a property, whose setter follows it
            found[each.name] = (found[each.name][0], True) if each.name in found else (ast.unparse(each.returns), False)
    return found


def text_of(hint: Any) -> str:
    parts = typing.get_args(hint) or [hint]
    return " | ".join("None" if each is type(None) else each.__name__ for each in parts)


@pytest.mark.parametrize("collection", fields_in("Cluster"))
def test_the_stub_has_the_real_types(collection: str) -> None:
    """Each public field has its real type, and can be assigned just if the model checks such an assignment."""
    shown, _ = fields_in("Cluster")[collection]
    shown = ast.unparse(CLASSES[shown].bases[0]) if shown in CLASSES else shown
    key, record = re.fullmatch(r"_Objects\[(\w+), (\w+)\]", shown).groups()
    real_key, real = typing.get_args(hints_of_fields(state.Cluster)[collection])
    fields = fields_in(record)
    refused = {("pods", "owner"), ("nodes", "ready")}  # their rules only explain what to write instead
    checked = {name for name in _RULES.get(collection, ()) if (collection, name) not in refused}

    assert key in ("str", real_key.__name__)
    assert {name: hint for name, (hint, _) in fields.items()} == {
        name: NARROWED.get((collection, name)) or text_of(hints_of_fields(real)[name]) for name in fields
    }
    assert {name for name, (_, is_assigned) in fields.items() if is_assigned} == checked


def test_the_guide_lists_the_fields_of_the_stub(checkout) -> None:
    """The guide's table has each public field in the row of its collection, and in the right column."""
    guide = (checkout.root / "docs/guides/model-your-controller.md").read_text(encoding="utf-8")
    rows = [line.split("|")[1:4] for line in guide.splitlines() if line.startswith("| `c.")]
    listed = {
        (collection, name): is_assigned
        for objects, *columns in rows
        for collection in re.findall(r"`c\.(\w+)", objects)
        for column, is_assigned in zip(columns, (True, False), strict=True)
        for name in re.findall(r"`(?!del`)([a-z_]+)`", column)
    }
    records = {name: re.findall(r"\w+", hint)[-1] for name, (hint, _) in fields_in("Cluster").items()}
    records["containers"] = "_Container"

    assert listed == {(of, name): each[1] for of in records for name, each in fields_in(records[of]).items()}


def test_a_new_internal_field_cannot_break_a_subclass() -> None:
    """It begins with the prefix that no field of a user may have."""
    plain = {name for name in attrs.fields_dict(state.Cluster) if not name.startswith(RESERVED)}

    assert plain - fields_in("Cluster").keys() <= {*OLDER_FIELDS.split()}
