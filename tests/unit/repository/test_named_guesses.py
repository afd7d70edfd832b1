"""A guess keeps together what belongs together, and the screen says no more than the files show."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from unit.repository.repositories import chart, needs_helm, read, replicas, workload

from clusterproof.checker.cli import main


def _in(namespace, text):
    return text.replace("\nmetadata:\n", f"\nmetadata:\n  namespace: {namespace}\n")


def _mostly_in(namespace):
    """Return the Deployment web without a namespace, and its Service and another workload with one."""
    deployment, service = workload("web").split("---")
    return f"{deployment}---{_in(namespace, service)}---\n{_in(namespace, workload('db'))}"


@pytest.mark.slow
def test_objects_without_a_namespace_stay_with_their_unit(drill):
    """The guess is named, and `init` writes it down for that unit alone."""
    files = {"k8s/shop/all.yaml": _mostly_in("shop"), "k8s/blog/all.yaml": workload("blog")}

    assert replicas(read(files)) == {"shop/web": 1, "shop/db": 1, "blog": 1}
    assert "In k8s/shop, objects without a namespace are assumed" in drill("-f", ".")[1]
    assert "read, assuming the namespace shop" in drill("-f", ".", "--list-units")[1]
    assert main(["init"]) == 0
    sources = yaml.safe_load(Path("clusterproof.yaml").read_text())["sources"]
    assert sources == [{"path": "k8s/blog/"}, {"path": "k8s/shop/all.yaml", "namespace": "shop"}]


@pytest.mark.slow
@needs_helm
def test_a_chart_gets_the_namespace_that_most_of_its_objects_name():
    """Its templates see that namespace instead of the made-up one."""
    more = {"a/templates/more.yaml": _in("store", workload("db") + "---\n" + workload("{{ .Release.Namespace }}"))}

    assert {*replicas(read(chart("a") | more | {"blog/all.yaml": workload("blog")}))} == {
        "store/shop-shop",
        "store/db",
        "store/store",
        "blog",
    }


@pytest.mark.parametrize(
    "files",
    [
        {"all.yaml": _mostly_in("shop")},
        {"a/web.yaml": workload("web"), "a/db.yaml": _in("shop", workload("db")), "b/all.yaml": workload("blog")},
        {"a/web.yaml": _mostly_in("shop"), "a/x.yaml": _in("logs", workload("x")), "b/all.yaml": workload("blog")},
    ],
)
def test_no_namespace_is_guessed_without_a_clear_sign(files):
    """A single unit, a tie and a unit with two namespaces are read as kubectl applies them."""
    assert "web" in replicas(read(files))
