"""Which folders of a repository are read: one environment, and no fixtures."""

import pytest
from unit.checker.repository.repositories import chart, deployed, needs_helm, omitted, read, replicas, workload


@pytest.mark.parametrize(
    ("folders", "chosen"),
    [
        (["k8s/dev", "k8s/prod", "k8s/test"], "k8s/prod"),
        (["k8s/pre-prod", "k8s/production"], "k8s/production"),
        (["envs/staging", "envs/blue"], "envs/blue"),
        (["clusters/alpha", "clusters/beta"], "clusters/alpha"),
        (["clusters/bots", "clusters/eu/cloud", "clusters/eu/dev", "clusters/eu/prod"], "clusters/eu/prod"),
        (["edge-clusters/alpha", "edge-clusters/beta"], "edge-clusters/alpha"),
        (["staging-eu", "prod-eu", "dev-us"], "prod-eu"),
        (["apps/web-dev", "apps/web-prod", "apps/web-qa"], "apps/web-prod"),
        (["apps/web-dev", "apps/web"], "apps/web"),
    ],
)
def test_one_environment_is_read(folders, chosen):
    """Of several environments one is read, production if a name says so, although their workloads differ."""
    found = read({f"{folder}/app.yaml": workload(f"web{number}") for number, folder in enumerate(folders)})

    assert [each.source.file for each in found.deployments] == [f"{chosen}/app.yaml"]
    assert deployed().environments


@pytest.mark.parametrize(
    "folders",
    [["apps/live-chat", "apps/dev-portal", "apps/web", "apps/cart"], ["apps/docs", "apps/products"], ["apps/demo"]],
)
def test_names_of_applications_are_no_environments(folders):
    """An application is read even if a word in its name could mean a stage or an example."""
    assert len(read({f"{each}/app.yaml": workload(each[5:]) for each in folders}).deployments) == len(folders)


def test_the_same_environment_in_every_application():
    """Other spellings count, and an application that exists only in another environment is left out."""
    folders = {"web/prod": "a", "web/dev": "b", "cart/production": "c", "cart/qa": "d", "toy/dev": "e", "toy/qa": "f"}
    files = {f"{folder}/app.yaml": workload(name) for folder, name in folders.items()}

    assert [*replicas(read(files))] == ["c", "a"]
    assert [*replicas(read(files, environment="dev"))] == ["e", "b"]


def test_files_can_be_environments():
    """Files with workloads are alternatives if their names say so, and other files are all read."""
    issuer = "{apiVersion: cert-manager.io/v1, kind: Issuer, metadata: {name: %s}}"
    files = {"web-dev.yaml": workload("web", 1), "web-prod.yaml": workload("web", 3)}
    found = read(files | {f"issuer-{name}.yaml": issuer % name for name in ("prod", "staging")})

    assert (replicas(found), len(found.others)) == ({"web": 3}, 2)


def test_variants_without_telling_names():
    """Of folders that describe a workload differently the first is read, unless the user names another."""
    files = {"aws/web.yaml": workload("web", 2), "gcp/web.yaml": workload("web", 3), "gcp/db/db.yaml": workload("db")}

    assert replicas(read(files)) == {"web": 2}
    assert replicas(read(files, environment="gcp")) == {"db": 1, "web": 3}


def test_fixtures_are_no_units():
    """Tests, examples and documentation are read only if there is nothing else."""
    fixtures = {f"{name}/a.yaml": workload(name[:3]) for name in ("docs", "examples", "src/testdata")}
    fixtures["tests/bad.yaml"] = "kind: Deployment\n  apiVersion: broken\n"

    assert len(read({"docs/a.yaml": workload("doc")}).deployments) == 1
    found = read({**fixtures, "k8s/web.yaml": workload("web")})
    assert (replicas(found), omitted(found)) == ({"web": 1}, [])


def test_one_bad_file_costs_only_itself():
    """A broken file, a refused object and a template are named with their lines, and the rest is read."""
    files = {
        "a.yaml": "kind: Service\n  metadata: 1\n",
        "b.yaml": workload("bad", -1) + "---\n" + workload("web"),
        "c.yaml": workload("{{ name }}"),
        "d.yaml": workload("ci", "${REPLICAS}"),
        "catalog-info.yaml": "apiVersion: backstage.io/v1alpha1\nkind: Component\nmetadata: {name: a, title: b}\n",
        "secret.yaml": "{apiVersion: v1, kind: Secret, metadata: {name: a}, data: {a: 'ENC[x]'}, sops: {mac: x}}",
    }
    found = read(files)

    assert replicas(found) == {"web": 1}
    assert sorted((str(each.source), each.reason.value) for each in found.omitted) == [
        ("a.yaml:2", "refused"),
        ("b.yaml:6", "refused"),
        ("c.yaml:1", "variable"),
        ("d.yaml:6", "variable"),
    ]


@pytest.mark.parametrize("name", ["a-((NAME))", "<your name>", "__NAME__", "a-%NAME%", "$NAME", "#@ data.values.name"])
def test_placeholders_are_no_mistakes(name):
    """An object that something fills in before Kubernetes sees it is named, but not as refused."""
    found = read({"a.yaml": workload("a").replace("name: a", f"name: {name}", 1), "web.yaml": workload("web")})

    assert (replicas(found), [each.reason.value for each in found.omitted]) == ({"web": 1}, ["variable"])


def test_a_template_as_data():
    """A file is no template because one of its ConfigMaps has one."""
    data = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  a: |\n    name: #@ data.values.name\n"

    assert replicas(read({"web.yaml": workload("web") + data})) == {"web": 1}


@pytest.mark.slow
@needs_helm
def test_a_chart_with_values_for_each_installation():
    """Beside many files for stages every file is an environment, and `prod` may end a word."""
    names = ("eksprod", "eksnonprod", "dev", "qa", "summit")
    values = {f"shop/values-{name}.yaml": f"web: {{replicas: {count}}}" for count, name in enumerate(names, 2)}

    assert replicas(read({**chart("shop"), **values})) == {"shop-shop": 2}
    assert replicas(read({}, environment="summit")) == {"shop-shop": 6}


def test_tests_beside_a_demo_are_no_environment():
    """The folders `test` and `demo` alone are no stages, so their files are not read."""
    files = {"test/a.yaml": workload("a"), "demo/b.yaml": workload("b"), "k8s/web.yaml": workload("web")}

    assert replicas(read(files)) == {"web": 1}


def test_a_placeholder_for_a_number():
    """A name in capitals where a number belongs is a variable, and a missing value of a template is a mistake."""
    found = read({"a.yaml": workload("a", "NUM_NODES"), "b.yaml": workload("b", "<nil>")})

    assert omitted(found) == [("Deployment", "a", "variable"), ("Deployment", "b", "refused")]
