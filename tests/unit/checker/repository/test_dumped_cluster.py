"""A folder with Nodes and running Pods is one cluster."""

import json
from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.kubernetes.builder import as_text
from support.kubernetes.tight_clusters import running, worker, workers
from unit.checker.repository.repositories import deployed, read, replicas, workload, write

NAMESPACES = ("production", "staging", "test", "examples", "docs", "vendor", "shop", "shop-dev")
NODES = as_text(*workers(1000, 1000))


def dump(layout="{namespace}/{kind}.json", namespaces=NAMESPACES):
    """Return the files of a cluster that has the same workload in each namespace."""
    files = {"nodes.json": NODES}
    for namespace in namespaces:
        for kind, item in zip(("deployments", "pods"), running("web", 100, "n1", namespace=namespace), strict=True):
            files[layout.format(namespace=namespace, kind=kind)] = as_text(item)
    return files


@pytest.mark.parametrize(
    "layout", ["{namespace}/{kind}.json", "{kind}/{namespace}.json", "envs/{namespace}/{kind}.yaml"]
)
def test_no_namespace_is_dropped(layout):
    """No name of a folder or a file makes it an environment, a test or a variant."""
    manifests, found = read(dump(layout)), deployed()

    assert replicas(manifests) == {f"{each}/web": 1 for each in NAMESPACES}
    assert {each.namespace for each in manifests.status.pods} == {*NAMESPACES}
    assert not any((found.environments, found.skipped, found.guessed_in, found.warnings))


@pytest.mark.slow
@pytest.mark.parametrize("has_check_file", [False, True])
def test_the_commands_read_all_namespaces(has_check_file):
    """Both commands see each workload, also through the file that `init` writes."""
    write(dump(namespaces=NAMESPACES[:4]))
    if has_check_file:
        assert run_command("init").code == 0

    for command in ("check", "drill"):
        run_command(command, "-f", ".", "--event=control-plane-away", "--cores=1", f"--json=../{command}.json")

    assert len(json.loads(Path("../check.json").read_text())["cells"]) == 4
    assert json.loads(Path("../drill.json").read_text())["coverage"]["drilled"] == 4


def test_nodes_alone_make_no_dump():
    """A repository that describes its nodes keeps its environments."""
    files = {name: text for name, text in dump(namespaces=NAMESPACES[:2]).items() if "pods" not in name}

    assert replicas(read(files)) == {"production/web": 1}


def test_a_dump_among_tests_is_not_the_cluster():
    """A repository with such test data is guessed as without it."""
    files = {f"tests/{name}": text for name, text in dump().items()}

    assert replicas(read(files | {"prod/app.yaml": workload("app", 3), "dev/app.yaml": workload("app")})) == {"app": 3}


@pytest.mark.parametrize(("nodes", "environment"), [(NODES, ""), (as_text(worker("other", 1000)), "production")])
def test_dumps_side_by_side_are_one_cluster_if_they_share_nodes(nodes, environment):
    """Otherwise one cluster would lend its nodes to the other."""
    files = dump(namespaces=NAMESPACES[:2])
    files |= {"production/nodes.json": files.pop("nodes.json"), "staging/nodes.json": nodes}
    write(files)

    assert deployed().environment == environment


@pytest.mark.parametrize("items", [None, []])
def test_an_empty_list_is_no_skipped_file(items):
    """Neither a typed list without items nor a bare one gets a warning."""
    typed = json.dumps({"kind": "JobList", "apiVersion": "batch/v1", "items": items}, indent=2)

    manifests = read(dump() | {"shop/jobs.json": typed, "shop/claims.json": "[]\n"})

    assert not any((manifests.warnings, manifests.omitted, manifests.errors))


def test_a_list_that_is_cut_off_is_an_error():
    """Taken for the settings of some tool, it would leave the nodes emptier than they are."""
    typed = json.dumps({"kind": "PodList", "apiVersion": "v1", "items": [{"metadata": {"name": "a"}}]}, indent=2)

    manifests = read(dump() | {"shop/pods.json": typed[:-10]})

    assert [each.name for each in manifests.errors] == ["shop/pods.json"]
