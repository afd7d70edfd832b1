"""Credentials in plain text get masks, and all that the model reads stays."""

from __future__ import annotations

import base64
import json
import re
from typing import Any

import pytest

from clusterproof.models.kubernetes.api.masks import NUMBERED_MASK, may_be_equal
from clusterproof.models.kubernetes.manifests.credentials import LAST_APPLIED, with_masked_credentials

SERVICES = [{"kind": "Service", "metadata": {"name": name}} for name in ("postgres", "tokens")]
SECRET = {"kind": "Secret", "metadata": {"name": "webhook-cert"}}


def variable(name: str, value: object) -> dict[str, Any]:
    """Return a container with a variable."""
    return {"env": [{"name": name, "value": value}]}


def entry(key: str, text: str) -> dict[str, Any]:
    """Return the data of a ConfigMap."""
    return {"data": {key: text}}


def arguments(*words: str) -> dict[str, Any]:
    """Return a container with a command."""
    return {"command": [words[0]], "args": [*words[1:]]}


def script(text: str) -> dict[str, Any]:
    """Return a container that runs a script."""
    return arguments("sh", "-c", text)


def masked(value: Any) -> Any:
    """Return a part of an object as a file gets it."""
    return with_masked_credentials([value, *SERVICES, SECRET])[0]


NAMES = (
    "DB_PASSWORD PGPASSWORD MYSQL_PWD RABBITMQ_DEFAULT_PASS API_KEY apiKey GITHUB_TOKEN AWS_SECRET_ACCESS_KEY "
    "SECRET_KEY_BASE PASSWORD_ADMIN BASIC_AUTH spring.datasource.password ENCRYPTION_KEY ENCRYPTIONKEY WIFI_PSK"
)
WITH_ONE = [
    *(variable(name, "PLANTED") for name in NAMES.split()),
    *(
        variable("SETTING", text)
        for text in (
            "postgres://app:PLANTED@postgres:5432/shop?sslmode=disable",
            "redis://:PLANTED@redis:6379",
            "mongodb://app:PLANTED@mongo-0.mongo:27017,mongo-1.mongo:27017/shop",
            "amqp://$(USER):PLANTED@$(HOST):5672",
            "https://PLANTED@sentry.example.com/1",
            "jdbc:mysql://mysql:3306/shop?user=app&password=PLANTED&useSSL=false",
            "jdbc:oracle:thin:app/PLANTED@oracle:1521/shop",
            "Server=mssql,1433;User Id=sa;Password=PLANTED;Initial Catalog=shop",
            "Password=PLANTED;Server=mssql",
            "Server=mysql;Uid=app;Pwd=PLANTED;Database=shop",
            "Driver=x;Server=mssql;UID=sa;PWD=PLANTED",
            "host=postgres port=5432 password=PLANTED dbname=shop",
            "redis:6379,password=PLANTED,ssl=false",
            "app:PLANTED@tcp(mysql:3306)/shop",
            "-Xmx1g -Ddb.password=PLANTED -Ddb.host=postgres",
            '{"db": {"host": "postgres", "password": "PLANTED"}}',
        )
    ),
    variable("DB_PASSWORD", "$(PREFIX)PLANTED"),
    variable("HOOK_SECRET", "https://hooks.example.com/PLANTED"),
    arguments("app", "--password=PLANTED", "--host=postgres"),
    arguments("app", "--password", "PLANTED", "--host", "postgres"),
    arguments("redis-server", "--requirepass", "PLANTED", "--port", "6379"),
    arguments("redis-cli", "-h", "redis", "-a", "PLANTED", "ping"),
    arguments("mysqladmin", "-h", "mysql", "-pPLANTED", "ping"),
    arguments("curl", "-u", "app:PLANTED", "http://api:80"),
    script("until PGPASSWORD=PLANTED psql -h postgres -p 5432; do sleep 1; done"),
    script("export TOKEN='PLANTED'; nc -z postgres 5432"),
    script("app --password PLANTED && nc -z postgres 5432"),
    script('app --password "PLANTED" --port 80'),
    script("mysql -h mysql -uroot -pPLANTED -e 'select 1'"),
    script("redis-cli -h redis -a PLANTED ping"),
    script("curl -u app:PLANTED http://api:80"),
    script("curl -H 'Authorization: Bearer PLANTED' http://api:80"),
    script("app ${DB_PASSWORD:-PLANTED} postgres"),
    {"httpHeaders": [{"name": "X-Api-Key", "value": "PLANTED"}, {"name": "Host", "value": "shop"}]},
    {"httpHeaders": [{"name": "Authorization", "value": "Bearer PLANTED"}]},
    entry("password", "PLANTED\n"),
    entry("app.yaml", "db:\n  host: postgres\n  password: PLANTED # rotate\n  port: 5432\n"),
    entry("app.yaml", "password: |\n  PLANTED\nhost: postgres\n"),
    entry("app.yaml", "- name: DB_PASSWORD\n  value: PLANTED\n"),
    entry("app.ini", "[db]\nhost = postgres\npassword = PLANTED\n"),
    entry("app.xml", "<db><host>postgres</host><password>PLANTED</password></db>"),
    entry("redis.conf", "port 6379\nrequirepass PLANTED\nreplicaof redis 6379\n"),
    entry("credentials", "[default]\nendpoint = http://minio:9000\naws_secret_access_key = PLANTED\n"),
    entry("init.sql", "CREATE USER app WITH PASSWORD 'PLANTED';"),
    entry("init.js", 'db.createUser({user: "app", pwd: "PLANTED"})'),
    entry(".pgpass", "postgres:5432:*:app:PLANTED\n"),
    entry("server.pem", "-----BEGIN RSA PRIVATE KEY-----\nPLANTED\n-----END RSA PRIVATE KEY-----\n"),
    {"spec": {"datasource": {"url": "postgres:5432", "password": "PLANTED"}}},
]
WITHOUT_ANY = [
    variable("DB_PASSWORD", "$(FROM_SECRET)"),
    variable("DB_PASSWORD", ""),
    variable("DB_PASSWORD_FILE", "/run/secrets/Password"),
    variable("TLS_KEY", "/etc/tls/tls.key"),
    variable("ALLOW_EMPTY_PASSWORD", "yes"),
    variable("AUTH_SERVICE", "auth"),
    variable("AUTH", "auth:8080"),
    variable("TOKEN_API", "tokens"),
    variable("TOKEN_URL", "http://token:8080/oauth/token?scope=all"),
    variable("DATABASE", "postgres://app:$(PASSWORD)@postgres:5432/shop"),
    variable("VOTERS", "0@kafka-0.kafka:9093,1@kafka-1.kafka:9093"),
    variable("IMAGE", "app:1.2@sha256:0123456789abcdef"),
    variable("PORT", "8080"),
    variable("PWD", "/app"),
    arguments("certgen", "--secret=webhook-cert", "--secret-name", "other"),
    arguments("mongod", "--auth", "--port", "27017"),
    arguments("psql", "--no-password", "postgres"),
    arguments("psql", "-p", "5432"),
    script('TOKEN=$(curl http://vault:8200); PGPASSWORD="$password" psql -h postgres'),
    script('mysql -h mysql -p"${MYSQL_PASSWORD}"; redis-cli -a $PASSWORD ping'),
    script("until nc -z secret 80; do wget http://auth:8080/token; done"),
    entry("nginx.conf", "location / {\n  proxy_pass http://api:80/v1;\n  fastcgi_pass php:9000;\n}\n"),
    entry("app.yaml", "auth:\n  host: auth\npassword: {{ .Password }}\n"),
    {"spec": {"data": [{"secretKey": "password", "remoteRef": {"key": "db"}}], "topologyKey": "zone"}},
    {"metadata": {"labels": {"token": "a"}}, "valueFrom": {"secretKeyRef": {"name": "db", "key": "password"}}},
]


@pytest.mark.parametrize("password", ["hunter2", "a+B/c9=="])
def test_only_the_credential_is_masked(password: str) -> None:
    """Hosts, ports, variables and punctuation around it stay, and the result is no change."""
    for each in WITH_ONE:
        if "/" in password and "//PLANTED@" in json.dumps(each):
            continue  # the slash would end the host
        written = json.loads(json.dumps(each).replace("PLANTED", password))

        assert NUMBERED_MASK.sub("PLANTED", json.dumps(masked(written))) == json.dumps(each)


def test_the_address_of_a_webhook_of_a_chat_is_a_credential() -> None:
    """Whoever knows its path can post there."""
    for start in ("https://hooks.slack.com/services/", "https://discord.com/api/webhooks/"):
        assert masked(variable("URL", f"{start}1/a-b")) == variable("URL", f"{start}masked-credential-1")


def test_other_settings_stay() -> None:
    """Their names or their form only resemble those of credentials."""
    assert [*map(masked, WITHOUT_ANY)] == WITHOUT_ANY


def test_equal_values_get_equal_masks() -> None:
    """A mask depends only on the order, and a copy under a harmless name gets it, too."""
    values = {"A_TOKEN": "example-1", "B_TOKEN": "example-2", "URL": "redis://:example-1@redis", "COPY": "example-2"}
    found = masked({"data": values})["data"]

    assert [re.findall(r"\d", each) for each in found.values()] == [["1"], ["2"], ["1"], ["2"]]
    assert (
        found == masked({"data": {name: each.replace("example", "another") for name, each in values.items()}})["data"]
    )
    assert "example" not in str(found)


def test_a_password_like_a_host_leaves_the_host() -> None:
    """Examples often have the password `postgres`."""
    found = masked({"data": {"PASSWORD": "postgres", "HOST": "postgres"}})["data"]

    assert found == {"PASSWORD": "masked-credential-1", "HOST": "postgres"}


def test_the_last_applied_configuration_goes() -> None:
    """It may have an earlier password."""
    assert masked({"annotations": {LAST_APPLIED: "{}", "team": "a"}}) == {"annotations": {"team": "a"}}


def test_binary_data_stays_base64() -> None:
    """Kubernetes would refuse the ConfigMap otherwise."""
    found = masked({"binaryData": {"keystore.jks": "c3RvcmU=", "logo": "bG9nbw=="}})["binaryData"]

    assert [*map(base64.b64decode, found.values())] == [b"masked-credential-1", b"logo"]


def test_a_number_stays_a_number() -> None:
    """Kubernetes refuses it, with or without a mask."""
    assert (masked(variable("PASSWORD", 864209)), masked(variable("N", 8))) == (
        variable("PASSWORD", 0),
        variable("N", 8),
    )


@pytest.mark.parametrize(
    ("other", "is_equal"),
    [
        ("db://a:x@db:1 -v", True),
        ("db://a:masked-credential-7@db:1 -v", True),
        ("db://a:x@other:1 -v", False),
        ("db://a:masked-credential-1@db:2 -v", False),
        ("db://a:x@db:1 -q -v", False),
    ],
)
def test_a_mask_hides_no_change_beside_it(other: str, is_equal: bool) -> None:
    """Either version may have the mask."""
    text = "db://a:masked-credential-1@db:1 -v"

    assert may_be_equal(text, other) == may_be_equal(other, text) == is_equal


@pytest.mark.slow
@pytest.mark.parametrize(
    "part", ["a:", "://a:", "password=", "password: ", "mysql ", "redis-cli ", "a", " ", "-", "\n"]
)
def test_a_repetitive_text_is_masked_to_its_end(part: str) -> None:
    """No pattern takes so long for it that the test would not end."""
    assert "hunter2" not in str(masked(entry("file", f"{part * (100_000 // len(part))}\npassword=hunter2\n")))
