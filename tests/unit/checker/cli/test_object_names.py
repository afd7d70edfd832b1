"""Options and check files take the names of objects as reports show them, and as kubectl takes them."""

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from support.kubernetes import builder

from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.object_names import the_object

KNOWN = ("Deployment/web", "Deployment/shop/web", "Deployment/shop/cart", "Deployment/a/db", "StatefulSet/b/db")
QUEUE = builder.as_text(builder.workload("queue"), builder.service("queue"))


@pytest.mark.parametrize(
    ("written", "meant"),
    [
        ("cart", "Deployment/shop/cart"),
        ("deploy/cart", "Deployment/shop/cart"),
        ("Deployment/web", "Deployment/web"),
        ("default/web", "Deployment/web"),
        ("shop/web", "Deployment/shop/web"),
        ("sts/db", "StatefulSet/b/db"),
    ],
)
def test_the_kind_and_the_namespace_are_optional(written: str, meant: str) -> None:
    """A name is enough if one object has it, and the namespace `default` comes first."""
    assert the_object("workload", written, KNOWN, "--once") == meant


def test_a_name_of_two_objects_is_refused() -> None:
    """If a name fits two objects, the message names both."""
    with pytest.raises(UsageError, match="--once: 'db' could be Deployment/a/db or StatefulSet/b/db; write one"):
        the_object("workload", "db", KNOWN, "--once")


@pytest.mark.slow
def test_the_options_of_a_drill_need_no_namespace(command: Callable[..., Any]) -> None:
    """With -n, the options --set, --once and --accept all find the workload by its short name."""
    Path("queue.yaml").write_text(QUEUE)
    options = ("--set=deployment/queue.startup=30s", "--once=deploy/queue", "--accept=Deployment/queue:any<=30s")
    ran = command("drill", "-f", "queue.yaml", "-n", "shop", "--event=container-crash", "--json=-", *options)
    data = json.loads(ran.out)

    assert (ran.code, [each["seconds"] for each in data["findings"]], data["changes"]) == (0, [30], [])


@pytest.mark.slow
def test_the_actions_of_a_check_need_no_namespace(command: Callable[..., Any]) -> None:
    """An action finds its workload in the namespace of the check file."""
    Path("queue.yaml").write_text(QUEUE)
    keys = "manifests: queue.yaml\nnamespace: shop\nproperties: no-double-binding\n"
    Path("check.yaml").write_text(f"{keys}actions: [{{delete: Deployment/queue}}]\nbounds: {{states: 50}}\n")

    assert "shop/queue" in command("check", "check.yaml").out
