"""Which Services a workload needs: what is read from manifests, what users declare, and `clusterproof needs`."""

import base64
import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from support.kubernetes.builder import app, env, init, probe
from support.kubernetes.clusters import manifests, webhook

from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import find_dependencies
from clusterproof.checker.k8s.cluster.facts.dependencies.hosts import Hosts
from clusterproof.checker.request.request import Request

OTHERS = (app("db"), app("mysql"), app("cache", namespace="shared"), app("peers", service={"clusterIP": "None"}))
HOSTS = Hosts(manifests(*OTHERS).services)


def edges(*documents: str) -> list[str]:
    """Return the dependencies as `web db requests`, with a question mark for a guess."""
    found = find_dependencies(manifests(*documents), Request()).edges
    names = [(each.workload.rpartition("/")[2], each.service.rpartition("/")[2], each) for each in found]
    return sorted(f"{who} {what} {each.purpose.value}{'' if each.is_certain else '?'}" for who, what, each in names)


def stored(kind: str, **data: str) -> str:
    """Return a ConfigMap or Secret with the name settings."""
    return json.dumps({"apiVersion": "v1", "kind": kind, "metadata": {"name": "settings"}, "data": data})


@pytest.mark.parametrize(
    ("key", "text", "named"),
    [
        ("URL", "postgres://user:secret@db:5432/shop", "db"),
        ("URL", "mysql://db:mysql@elsewhere.example.com/db", ""),
        ("URL", "jdbc:mysql://db/mysql", "db"),
        ("DSN", "user:secret@tcp(db:3306)/shop", "db"),
        ("DSN", "dbname=mysql host=db user=mysql", "db"),
        ("ANY", "db:80,mysql:80", "db mysql"),
        ("IMAGE", "mysql:8", ""),
        ("DB_HOST", "db", "db"),
        ("DB_CONNECTION", "mysql", ""),
        ("DB_NAME", "db", ""),
        ("URL", "redis://cache", ""),
        ("URL", "redis://cache.shared", "cache"),
        ("ANY", "cache.shared.svc.cluster.local.", "cache"),
        ("SEEDS", "peers-0.peers.default.svc", "peers"),
        ("URL", "https://db.example.com", ""),
        ("CORS_ORIGIN", "http://db", ""),
        ("OTEL_EXPORTER_OTLP_ENDPOINT", "http://db:80", ""),
        ("args", "serve --verbose --db-host=db --name mysql", "db"),
        ("app.yaml", "store:\n  # host: mysql\n  type: mysql\n  host: 'db'\n", "db"),
    ],
)
def test_a_name_counts_only_where_a_host_stands(key: str, text: str, named: str) -> None:
    """A Service is named by a URL, a port, a domain or the name of the setting, and not by a word like its name."""
    assert " ".join(each.metadata.name for each in HOSTS.named(key, text, "default")) == named


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("until nc -z db 80; do echo waiting for mysql; sleep 1; done", "db requests?, db start"),
        ("mysql -u mysql -h db mysql", "db requests?, db start"),
        ("psql db", ""),
        ('while ! pg_isready -h "$PLACE"; do sleep 1; done', "db requests?, db start"),
        ("curl -f http://${DB_SERVICE_HOST}/up", "db requests?, db start"),
        ("timeout 5 bash -c '</dev/tcp/db/80'", "db requests?, db start"),
        ("until nslookup db; do sleep 1; done", "db requests?"),
        ("until dig peers.$(cat /var/run/secrets/namespace).svc; do :; done", "peers requests?, peers start"),
        ("curl http://db/warm || true", "db requests?"),
        ("for i in 1 2 3; do curl http://db && break; done", "db requests?"),
        ("until curl http://db; do [ $i = 9 ] && break; done", "db requests?"),
        ("for i in 1 2 3; do curl http://db && exit 0; done; exit 1", "db requests?, db start"),
        ("while true; do curl http://db && break; done", "db requests?, db start"),
        ("for h in a b; do until curl http://db; do sleep 1; done; done", "db requests?, db start"),
        ("curl http://db/warm\necho done", "db requests?"),
        ("set -eu\ncurl http://db/warm\necho done", "db requests?, db start"),
        ("sed -i s,URL,http://db:80, /etc/app.conf", "db requests?"),
        ("echo http://db:80", ""),
    ],
)
def test_an_init_container_is_certain_only_with_a_client(script: str, expected: str) -> None:
    """Writing a name, ignoring a failure, or asking DNS for a cluster IP works while the Service is down."""
    found = edges(app("web", pod=init(script, **env(PLACE="db"))), *OTHERS)

    assert ", ".join(each.removeprefix("web ") for each in found) == expected


def test_probes_name_services() -> None:
    """Each kind of probe gives its purpose, and a probe of the workload's own Service gives none."""
    asks = {**probe("liveness", "redis-cli", "-h", "db", "ping"), **probe("startup", "curl", "web")}
    asks["readinessProbe"] = {"httpGet": {"host": "mysql", "port": 80}}

    assert edges(app("web", asks), *OTHERS) == ["web db liveness", "web mysql readiness"]


def test_secrets_are_read_and_never_shown(command: Callable[..., Any]) -> None:
    """A guess from a Secret has the variable and the line as its evidence, and nothing of the value."""
    secret = stored("Secret", url=base64.b64encode(b"postgres://shop:hunter2@db/shop").decode(), key="/w==")
    variable = {"name": "DATABASE_URL", "valueFrom": {"secretKeyRef": {"name": "settings", "key": "url"}}}
    Path("all.yaml").write_text("\n---\n".join([secret, app("web", {"env": [variable]}), app("db")]))

    out = command("needs", "-f", "all.yaml").out

    assert "  Deployment/web:\n    db: requests  # DATABASE_URL, all.yaml:1\n" in out
    assert "hunter2" not in out


def test_mounted_files_are_read() -> None:
    """A ConfigMap counts for the container that mounts it."""
    volumes = {"volumes": [{"name": "v", "configMap": {"name": "settings"}}]}
    mounts = {"volumeMounts": [{"name": "v", "mountPath": "/etc"}]}
    apps = app("web", mounts, pod=volumes), app("idle", pod=volumes), app("api")

    assert edges(stored("ConfigMap", conf="proxy_pass http://api;"), *apps) == ["web api requests?"]


def test_a_shared_config_map_does_not_join_everything() -> None:
    """Components that share one ConfigMap are guessed to need their database, and not each other."""
    shared = {"envFrom": [{"configMapRef": {"name": "settings"}}]}
    settings = stored("ConfigMap", A_URL="http://a", B_URL="http://b", DB_HOST="db")

    assert edges(settings, *(app(name, shared) for name in ("a", "b", "db"))) == ["a db requests?", "b db requests?"]


def test_a_data_store_is_guessed_by_its_name() -> None:
    """Only if no setting says who uses it."""
    apps = app("orders"), app("orders-db"), app("orders-ui")

    assert edges(*apps) == ["orders orders-db requests?"]
    assert edges(*apps, app("web", env(DB_HOST="orders-db"))) == ["web orders-db requests?"]


def test_declarations_confirm_and_strike_out() -> None:
    """A declaration replaces the guess and leaves what a probe says; `nothing` removes both."""
    container = {**env(A="db:80", B="mysql:80", C="peers:80"), **probe("liveness", "curl", "db", "peers")}
    web = app("web", container, needs="db, cache.shared\npeers: nothing")

    assert edges(web, *OTHERS) == ["web cache requests", "web db liveness", "web db requests", "web mysql requests?"]


def test_dns_webhooks_and_registries_are_needed() -> None:
    """DNS is as sure as the call that needs it; a webhook for pods and a registry are needed for the start."""
    apps = app("a", needs="db"), app("b", env(A="db:80")), app("c", env(A="db:80"), pod={"dnsPolicy": "Default"})
    dns = edges(*apps, app("db"), app("kube-dns", namespace="kube-system"))
    image = {"image": "db.default.svc:80/web:1"}

    assert [each for each in dns if "dns" in each] == [
        "a kube-dns requests",
        "b kube-dns requests?",
        "db kube-dns requests?",
    ]
    assert edges(app("web"), webhook()) == ["web web start"]
    assert edges(app("web", image), app("db")) == ["web db start?"]


def test_the_printed_file_confirms_every_guess(command: Callable[..., Any]) -> None:
    """With the printed check file nothing is left to confirm, and a guess that is struck out stays so."""
    web = app("web", env(A="db:80", B="no:80", C="cache.shared:80"))
    Path("all.yaml").write_text("\n---\n".join([web, app("no"), *OTHERS]))
    first = command("needs", "-f", "all.yaml").out
    Path("needs.yaml").write_text(first.replace("db: requests", "db: nothing"))

    second = command("needs", "needs.yaml", "-f", "all.yaml").out

    assert first.count("all.yaml:1") == 3
    assert second.endswith('  Deployment/web:\n    db: nothing\n    "no": requests\n    shared/cache: requests\n')


@pytest.mark.parametrize(
    ("needs", "message"),
    [
        ("{web: {db: request}}", "needs.yaml:1: needs: there is no purpose 'request'; did you mean requests?"),
        ("{web: {db: }}", "needs.yaml:1: needs: write what the Service is needed for"),
        ("{wep: {db: start}}", "needs.yaml:1: needs: there is no workload 'wep'"),
        ("{web: [db]}", "needs.yaml:1: needs.web: "),
        ("{web: {bd: start}}", "Deployment/web needs a Service that is assumed to answer"),
        ("{web: {db: liveness}}", "Deployment/web has no liveness probe that could ask db"),
    ],
)
def test_wrong_declarations_are_told(command: Callable[..., Any], needs: str, message: str) -> None:
    """A declaration that cannot be read is an error, and one without effect a warning, each with its place."""
    Path("all.yaml").write_text(f"{app('web')}\n---\n{app('db')}")
    Path("needs.yaml").write_text(f"needs: {needs}")

    ran = command("needs", "needs.yaml", "-f", "all.yaml")

    assert message in (ran.err if ran.code == 2 else ran.out)


@pytest.mark.parametrize(
    "graph",
    [
        '{"data": [{"parent": "shop", "child": "db", "callCount": 3}, {"parent": "shop", "child": "bank"}]}',
        (
            '{"data": {"result": [{"metric": {"client": "web.default", "server": "db"}}, '
            '{"metric": {"client": "web", "server": "bank"}}]}}'
        ),
        (
            'traces_service_graph_request_total{client="shop",server="db"} 3\n'
            'traces_service_graph_request_total{client_kind="x",client="shop",server="bank"} 1\n'
        ),
    ],
)
def test_a_service_graph_replaces_the_guesses(command: Callable[..., Any], graph: str) -> None:
    """The calls of Jaeger and OpenTelemetry are matched with workloads, and unknown names are listed."""
    Path("all.yaml").write_text("\n---\n".join([app("web", env(OTEL_SERVICE_NAME="shop", A="mysql:80")), *OTHERS]))
    Path("graph").write_text(graph)

    out = command("needs", "-f", "all.yaml", "--traces", "graph").out

    assert out.partition("\nneeds:\n")[2].splitlines() == [
        "  Deployment/web:",
        "    db: requests  # seen in traces, graph:1",
        "# Not found in the manifests, or not only once: bank",
    ]


@pytest.mark.slow
@settings(max_examples=100, derandomize=True)
@given(st.lists(st.sampled_from([*"./:@=$(){}\"' \n;|-", "db", "svc", "nc", "80", "peers-0", "//"])).map("".join))
def test_only_a_service_that_is_written_is_found(text: str) -> None:
    """Any text can be read, and a Service is found only if its name is in it."""
    found = [*HOSTS.named("HOST", text, "default"), *(each.service for each in HOSTS.called(text, "default"))]

    assert all(each.metadata.name in text for each in found)
