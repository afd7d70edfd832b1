"""`kubectl get` and `kubectl rollout status`: requests, answers and exit codes."""

import json
from functools import cache

import pytest
import yaml
from hypothesis import example, given
from hypothesis import strategies as st
from support.kubernetes.clusters import (
    WEB,
    after,
    changed,
    deployment,
    disruption_budget,
    pod,
    running_cluster,
    service,
    small_system,
)
from support.kubernetes.runs import Run

from clusterproof.models.kubernetes.components import faults, kubectl
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_server.resources import ALL, BY_NAME, RESOURCES
from clusterproof.models.kubernetes.kubectl.client.client import KubectlOutput
from clusterproof.models.kubernetes.kubectl.client.get import as_json, as_yaml, get
from clusterproof.models.kubernetes.kubectl.client.request import KubectlError, is_other_kind, request, wanted
from clusterproof.models.kubernetes.kubectl.client.rollout import (
    daemon_set_status,
    deployment_status,
    rollout_status,
    stateful_set_status,
)
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import ProcessId

REFUSED = "The connection to the server 127.0.0.1:6443 was refused - did you specify the right host or port?\n"
TWO_FORMS = (
    "error: there is no need to specify a resource type as a separate argument when passing arguments in resource/name "
    "form (e.g. 'kubectl get resource/<resource_name>' instead of 'kubectl get resource resource/<resource_name>'"
)
PODS_URL = "https://127.0.0.1:6443/api/v1/namespaces/default/pods"


@cache
def calm() -> Cluster:
    """Return a running Deployment of two pods with Service and budget, a bare pod, and one in its own namespace."""
    ci = pod(name="job").replace("name: job", "name: job, namespace: ci")
    return running_cluster(deployment(2), service(), disruption_budget(), pod(app="other"), ci)


def ask(*words: str, c: Cluster | None = None, **options: object) -> KubectlOutput:
    """Return kubectl's answer to `get` with these words."""
    return get(Instant(cluster=c or calm(), at_seconds=0), request(words, **options))  # type: ignore[arg-type]


def names(answer: KubectlOutput) -> list[str]:
    """Return the first word of each line except the first."""
    return [line.split()[0] for line in answer.out.splitlines()[1:]]


# ---------------------------------------------------------------- kinds and names


@pytest.mark.parametrize(
    ("word", "plural"),
    [
        ("po", "pods"),
        ("Pod", "pods"),
        ("PODS", "pods"),
        ("no", "nodes"),
        ("svc", "services"),
        ("deploy", "deployments"),
        ("deployment.apps", "deployments"),
        ("deployments.v1.apps", "deployments"),
        ("rs", "replicasets"),
        ("sts", "statefulsets"),
        ("ds", "daemonsets"),
        ("jobs", "jobs"),
        ("hpa", "horizontalpodautoscalers"),
        ("pdb", "poddisruptionbudgets"),
        ("endpointslice.discovery.k8s.io", "endpointslices"),
        ("ev", "events"),
        ("cm", "configmaps"),
    ],
)
def test_kinds_have_many_names(word: str, plural: str) -> None:
    """A kind can be named by plural, singular or short name, with or without
    group and version, in upper or lower case.
    """
    assert [each.resource.plural for each in wanted([word])] == [plural]


def test_no_name_means_two_kinds() -> None:
    """No name belongs to two kinds."""
    assert len(BY_NAME) == sum(len(set(resource.names())) for resource in RESOURCES)


def test_several_kinds_at_once() -> None:
    """Several kinds can be listed, `all` means the usual ones, and each is shown once."""
    assert [each.resource.plural for each in wanted(["svc,po,pods"])] == ["services", "pods"]
    assert [each.resource for each in wanted(["all,po"])] == list(ALL)
    assert [(each.resource.plural, each.names) for each in wanted(["po/a", "svc/b", "pods/c"])] == [
        ("pods", ("a", "c")),
        ("services", ("b",)),
    ]


@pytest.mark.parametrize(
    ("words", "line"),
    [
        (["foo"], 'error: the server doesn\'t have a resource type "foo"'),
        (["foo/a"], 'error: the server doesn\'t have a resource type "foo"'),
        (["po/a", "b"], TWO_FORMS),
        (["po", "po/a"], TWO_FORMS),
        (["po/a/b"], "error: arguments in resource/name form may not have more than one slash"),
        (["po/"], "error: arguments in resource/name form must have a single resource and name"),
    ],
)
def test_kinds_that_make_no_sense(words: list[str], line: str) -> None:
    """An unknown kind, or names in two forms at once, is an error with exit code 1."""
    assert ask(*words) == KubectlOutput(err=f"{line}\n", code=1)


def test_a_kind_is_in_the_model_or_not() -> None:
    """A kind that is listed as not modelled is not in the model."""
    assert [name for name in BY_NAME if is_other_kind(name)] == []


@pytest.mark.parametrize("word", ["secrets", "RoleBinding", "sa", "ingresses.networking.k8s.io"])
def test_kinds_that_the_model_has_not(word: str) -> None:
    """For a kind that clusters have but the model lacks, kubectl does not claim that there are no objects."""
    answer = ask(word)

    assert (answer.code, answer.out) == (2, "")
    assert answer.err.startswith(f"clusterproof: {word}: not shown here, where there are pods, services, daemonsets,")


@pytest.mark.parametrize(
    ("words", "options", "line"),
    [
        ([], {}, "error: You must specify the type of resource to get, for example pods."),
        (
            ["po"],
            {"output": "xml"},
            (
                'error: unable to match a printer suitable for the output format "xml", allowed formats are: '
                "json,jsonpath,name,wide,yaml"
            ),
        ),
        (["po"], {"output": "jsonpath"}, "error: template format specified but no template given"),
        (["po"], {"output": "yaml=x"}, 'error: the output format "yaml" takes no template'),
        (["po"], {"output": "jsonpath={.a["}, "error: error parsing jsonpath {.a[, unterminated array"),
        (["po", "a"], {"namespace": None}, "error: a resource cannot be retrieved by name across all namespaces"),
    ],
)
def test_what_kubectl_refuses_by_itself(words: list[str], options: dict[str, object], line: str) -> None:
    """Invalid words are refused before any request."""
    with pytest.raises(KubectlError) as caught:
        ask(*words, **options)

    assert str(caught.value) == line


# ---------------------------------------------------------------- which objects


def test_namespaces() -> None:
    """Objects of one namespace are shown, or with -A those of all, with a column for the namespace."""
    assert names(ask("pods")) == ["bare", "web-a", "web-b"]
    assert names(ask("pods", namespace="ci")) == ["job"]
    everywhere = ask("pods", namespace=None).out.splitlines()
    assert everywhere[0].split()[0] == "NAMESPACE"
    assert [line.split()[:2] for line in everywhere[1:3]] == [["ci", "job"], ["default", "bare"]]
    assert {line.split()[0] for line in everywhere[1:]} == {"ci", "default", "kube-system"}


def test_nodes_have_no_namespace() -> None:
    """Nodes are shown for every namespace, and with -A they have no column for it."""
    assert ask("nodes") == ask("nodes", namespace="ci") == ask("nodes", namespace=None)
    assert ask("nodes,pods", namespace=None).out.startswith("NAME ")
    assert "\n\nNAMESPACE   NAME" in ask("pods,nodes", namespace=None).out  # kubectl keeps the column


def test_names_are_shown_in_the_order_they_were_asked_for() -> None:
    """Objects are shown in the order of their names on the command line; a missing one is an error with exit code 1."""
    answer = ask("pods", "web-b", "x", "web-a")

    assert names(answer) == ["web-b", "web-a"]
    assert (answer.err, answer.code) == ('Error from server (NotFound): pods "x" not found\n', 1)
    assert ask("deploy/x").err == 'Error from server (NotFound): deployments.apps "x" not found\n'


@pytest.mark.parametrize("word", ["sts", "ds", "jobs", "hpa", "cm", "events"])
def test_kinds_without_objects(word: str) -> None:
    """An empty list is reported on standard error, and is not an error."""
    assert ask(word) == KubectlOutput(err="No resources found in default namespace.\n")
    assert ask(word, namespace=None) == KubectlOutput(err="No resources found\n")


def test_several_kinds_are_several_tables() -> None:
    """With several kinds, names include the kind, and an empty line separates the tables."""
    answer = ask("deploy,pdb")
    tables = [table.splitlines() for table in answer.out.split("\n\n")]

    assert [table[1].split()[0] for table in tables] == ["deployment.apps/web", "poddisruptionbudget.policy/web"]
    assert ask("deploy,sts").out.splitlines()[1].split()[0] == "deployment.apps/web"


# ---------------------------------------------------------------- forms of output


def test_json_and_yaml_say_the_same() -> None:
    """A single object that is selected by name is printed as it is, and everything else as a List."""
    one, several = (json.loads(ask(*words, output="json").out) for words in (["po", "web-a"], ["po"]))

    assert (one["kind"], one["metadata"]["name"]) == ("Pod", "web-a")
    assert (several["kind"], several["apiVersion"], len(several["items"])) == ("List", "v1", 3)
    assert yaml.safe_load(ask("po", "web-a", output="yaml").out) == one
    assert yaml.safe_load(ask("po", output="yaml").out) == several
    assert json.loads(ask("sts", output="json").out)["items"] == []
    assert ask("po", "x", output="json") == KubectlOutput(
        err='Error from server (NotFound): pods "x" not found\n', code=1
    )


def test_names_alone() -> None:
    """-o name prints kinds and names, for use in other commands."""
    assert ask("po,deploy", output="name").out == "pod/bare\npod/web-a\npod/web-b\ndeployment.apps/web\n"


def test_jsonpath() -> None:
    """A JSONPath template is applied to the object or List, and adds no line break."""
    assert ask("po", output="jsonpath={.items[*].metadata.name}").out == "bare web-a web-b"
    assert ask("po/web-a", output="jsonpath={.spec.nodeName}").out == "kind-worker"
    assert ask("po", output="jsonpath={.items[9]}") == KubectlOutput(
        err='error: error executing jsonpath "{.items[9]}": Error executing template: '
        "array index out of bounds: index 9, length 3.\n",
        code=1,
    )


def test_tables_without_headings() -> None:
    """--no-headers leaves out the first line of a table."""
    assert "\n\n" not in ask("po,svc", headers=False).out
    assert ask("po", headers=False).out.splitlines() == [
        "bare    1/1   Running   0     0s",
        "web-a   1/1   Running   0     0s",
        "web-b   1/1   Running   0     0s",
    ]


@pytest.mark.slow
@given(st.recursive(st.none() | st.booleans() | st.integers() | st.text(), st.lists, max_leaves=9))
@example("\x85")
@example("a\u2028\nb")
def test_yaml_means_what_it_says(value: object) -> None:
    """Every text can be read back from the YAML output, because ambiguous text has quotes."""
    assert yaml.safe_load(as_yaml({"value": value})) == {"value": value}


@given(st.text())
@example("\x7f\x85\u2028\ufeff")
def test_json_means_what_it_says(value: str) -> None:
    """Every text can be read back from the JSON output, because unprintable characters are escaped."""
    written = as_json({"value": value})

    assert json.loads(written) == {"value": value}
    assert written.replace("\n", "").isprintable()


def test_yaml_has_kubectls_quotes() -> None:
    """YAML output has double quotes around ambiguous text and blocks for several lines, as in kubectl."""
    assert as_yaml({"a": "true", "b": "x", "c": "1", "d": "p\nq\n"}) == 'a: "true"\nb: x\nc: "1"\nd: |\n  p\n  q\n'


# ---------------------------------------------------------------- requests


def test_requests_are_shown() -> None:
    """From -v=6 on, each request is shown with its answer, and from -v=7 on also with the accepted formats."""
    assert ask("po", verbosity=5).err == ""
    assert ask("po", verbosity=6).err == f"GET {PODS_URL}?limit=500 200 OK in 0 milliseconds\n"
    assert ask("po", "web-a", "x", verbosity=6).err.splitlines()[:2] == [
        f"GET {PODS_URL}/web-a 200 OK in 0 milliseconds",
        f"GET {PODS_URL}/x 404 Not Found in 0 milliseconds",
    ]
    first, headers, accept, agent, last = ask("po", verbosity=7).err.splitlines()
    assert (first, headers, last) == (
        f"GET {PODS_URL}?limit=500",
        "Request Headers:",
        "Response Status: 200 OK in 0 milliseconds",
    )
    assert (";as=Table;" in accept, agent.strip()) == (True, "User-Agent: kubectl/v1.35")
    assert "    Accept: application/json" in ask("po", output="json", verbosity=8).err.splitlines()


@pytest.mark.parametrize(
    ("word", "namespace", "path"),
    [
        ("pods", None, "/api/v1/pods"),
        ("deploy", "ci", "/apis/apps/v1/namespaces/ci/deployments"),
        ("hpa", "ci", "/apis/autoscaling/v2/namespaces/ci/horizontalpodautoscalers"),
        ("nodes", "ci", "/api/v1/nodes"),
    ],
)
def test_where_objects_lie(word: str, namespace: str | None, path: str) -> None:
    """The path of a list has its group and version, and then its namespace if it has one."""
    assert f"GET https://127.0.0.1:6443{path}?limit=500 " in ask(word, namespace=namespace, verbosity=6).err


# ---------------------------------------------------------------- nobody answers


def test_without_control_plane_the_connection_is_refused() -> None:
    """While no API server runs, every request is refused."""
    away = Run(calm()).take(faults.stop_control_plane).cluster

    for words in (["pods"], ["nosuchkind"], ["po/x"]):
        assert ask(*words, c=away) == KubectlOutput(err=REFUSED, code=1)
    assert ask("po", c=away, verbosity=6).err.splitlines()[0] == (
        "GET https://127.0.0.1:6443/api?timeout=32s  in 0 milliseconds"
    )


def test_without_etcd_the_server_says_so() -> None:
    """An API server that runs without etcd answers with its own error."""
    away = Run(calm()).take(faults.kill_process, ProcessId("etcd")).cluster
    answer = ask("po", c=away)

    assert answer.code == 1
    assert answer.err.startswith("Error from server: rpc error: code = Unavailable")


# ---------------------------------------------------------------- rollouts


def told(c: Cluster, *words: str) -> KubectlOutput:
    """Return the answer of `rollout status`."""
    return rollout_status(Instant(cluster=c), words, namespace="default")


@pytest.mark.slow
def test_a_rollout_is_followed() -> None:
    """`rollout status` describes every phase of a rollout, from a new spec to the last replica."""
    c = running_cluster(deployment(2), rollouts=1)
    begun = Run(c).take(kubectl.rollout, WEB).cluster
    updated = changed(begun, "deployments", WEB, observed=True, status_replicas=3, updated_replicas=2)

    assert told(c, "deploy/web").out == 'deployment "web" successfully rolled out\n'
    assert told(begun, "deploy", "web").out == "Waiting for deployment spec update to be observed...\n"
    applied = after(small_system(deployment(2), start="apply").initial_states[0], kubectl.apply_document)
    assert told(applied, "deploy/web").out == told(begun, "deploy/web").out
    assert told(updated, "deploy/web").out == (
        'Waiting for deployment "web" rollout to finish: 1 old replicas are pending termination...\n'
    )


def test_rollouts_that_cannot_be_told() -> None:
    """An object without a rollout, one that does not exist, or an unreachable server is an error with exit code 1."""
    away = Run(calm()).take(faults.stop_control_plane).cluster

    assert told(calm()).err == "error: required resource not specified\n"
    assert told(calm(), "po").err == "error: no status viewer has been implemented for Pod\n"
    assert told(calm(), "deploy/x") == KubectlOutput(
        err='Error from server (NotFound): deployments.apps "x" not found\n', code=1
    )
    assert told(calm(), "x/x").err == 'error: the server doesn\'t have a resource type "x"\n'
    assert told(away, "deploy/web") == KubectlOutput(err=REFUSED, code=1)


def workload(strategy: str = "RollingUpdate", partition: int | None = None, **status: object) -> dict[str, object]:
    """Return a workload of three replicas with an observed spec."""
    rolling = {} if partition is None else {"rollingUpdate": {"partition": partition}}
    return {
        "metadata": {"name": "web", "generation": 1},
        "spec": {"replicas": 3, "updateStrategy": {"type": strategy, **rolling}},
        "status": {"observedGeneration": 1, **status},
    }


def test_a_deadline_that_has_passed_is_an_error() -> None:
    """A Deployment that exceeded its progress deadline is an error."""
    late = workload(conditions=[{"type": "Progressing", "reason": "ProgressDeadlineExceeded"}])

    assert deployment_status(late).error == 'deployment "web" exceeded its progress deadline'


def test_daemon_sets_are_told() -> None:
    """For a DaemonSet, `rollout status` waits for updated pods, then for available ones; OnDelete is an error."""
    old = workload(desiredNumberScheduled=2, updatedNumberScheduled=1)
    new = workload(desiredNumberScheduled=2, updatedNumberScheduled=2, numberAvailable=1)

    assert "1 out of 2 new pods have been updated" in daemon_set_status(old).message
    assert "1 of 2 updated pods are available" in daemon_set_status(new).message
    assert daemon_set_status(workload("OnDelete")).error


@pytest.mark.parametrize(
    ("stateful_set", "message", "done"),
    [
        (workload(readyReplicas=1), "Waiting for 2 pods to be ready...\n", False),
        (
            workload(partition=1, readyReplicas=3, updatedReplicas=1),
            "Waiting for partitioned roll out to finish: 1 out of 2 new pods have been updated...\n",
            False,
        ),
        (
            workload(partition=1, readyReplicas=3, updatedReplicas=2),
            "partitioned roll out complete: 2 new pods have been updated...\n",
            True,
        ),
        (
            workload(readyReplicas=3, updatedReplicas=1, updateRevision="b", currentRevision="a"),
            "waiting for statefulset rolling update to complete 1 pods at revision b...\n",
            False,
        ),
        (
            workload(readyReplicas=3, updatedReplicas=3, updateRevision="b", currentRevision="b"),
            "statefulset rolling update complete 3 pods at revision b...\n",
            True,
        ),
    ],
)
def test_stateful_sets_are_told(stateful_set: dict[str, object], message: str, done: bool) -> None:
    """For a StatefulSet, `rollout status` waits for ready pods, then for those above its partition, then for the
    revision.
    """
    status = stateful_set_status(stateful_set)

    assert (status.message, status.done, status.error) == (message, done, "")
