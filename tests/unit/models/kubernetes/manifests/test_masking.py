"""A stored file keeps only what the model and the guesses read."""

import base64
import json
import re
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st
from support.kubernetes.builder import service, thing, workload

from clusterproof.models.kubernetes.api.masks import NUMBERED_MASK, may_be_equal
from clusterproof.models.kubernetes.manifests.live_objects import LAST_APPLIED
from clusterproof.models.kubernetes.manifests.masking.objects import masked_objects, masked_part
from clusterproof.models.kubernetes.manifests.secret_values import SecretValues

BESIDE = [*map(service, ("postgres", "kafka-headless")), thing("Secret", "webhook-cert")]


def variable(name: str, value: object) -> dict[str, Any]:
    """Return a Deployment with a variable."""
    return workload(container={"env": [{"name": name, "value": value}]})


def entry(key: str, text: str) -> dict[str, Any]:
    """Return a ConfigMap with one entry."""
    return thing("ConfigMap", "settings", data={key: text})


def arguments(*words: str) -> dict[str, Any]:
    """Return a Deployment with a command."""
    return workload(container={"command": [words[0]], "args": [*words[1:]]})


def script(text: str) -> dict[str, Any]:
    """Return a Deployment that runs a script."""
    return arguments("sh", "-c", text)


def probe(**request: object) -> dict[str, Any]:
    """Return a Deployment with an HTTP probe."""
    return workload(container={"readinessProbe": {"httpGet": {"port": 80, **request}}})


def custom(**spec: object) -> dict[str, Any]:
    """Return an object of a kind that nothing reads."""
    return thing("Widget", "one", "example.org/v1", spec=spec)


def masked(item: Any) -> Any:
    """Return an object as a file gets it."""
    return masked_objects([item, *BESIDE], SecretValues())[0]


def masked_text(text: str) -> str:
    """Return a text as a file gets it, without the numbers of its masks."""
    return re.sub(r"masked\d+", "M", masked(entry("file", text))["data"]["file"])


NAMES = (
    "DB_PASSWORD PGPASSWORD MYSQL_PWD RABBITMQ_DEFAULT_PASS API_KEY apiKey GITHUB_TOKEN AWS_SECRET_ACCESS_KEY "
    "SECRET_KEY_BASE PASSWORD_ADMIN BASIC_AUTH spring.datasource.password ENCRYPTION_KEY ENCRYPTIONKEY WIFI_PSK"
)
BEHIND_A_KEY = [
    *(variable(name, "PLANTED") for name in NAMES.split()),
    *(
        variable("SETTING", text)
        for text in (
            "postgres://app:PLANTED@postgres:5432/shop?sslmode=disable",
            "redis://:PLANTED@redis:6379",
            "mongodb://app:PLANTED@mongo-0.mongo:27017,mongo-1.mongo:27017/shop",
            "amqp://$(USER):PLANTED@$(HOST):5672",
            "jdbc:mysql://mysql:3306/shop?user=app&password=PLANTED&useSSL=false",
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
    script("app ${DB_PASSWORD:-PLANTED} postgres"),
    probe(httpHeaders=[{"name": "X-Api-Key", "value": "PLANTED"}]),
    probe(path="/health?key=PLANTED"),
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
    custom(datasource={"url": "postgres:5432", "password": "PLANTED"}),
]
ELSEWHERE = [
    variable("TS_AUTH_URL", "https://hooks.example.com/v3/PLANTED"),
    variable("OTEL_EXPORTER_OTLP_HEADERS", "x-team=PLANTED"),
    variable("DSN", "https://PLANTED@errors.example.com/1"),
    variable("HOST", "PLANTED"),
    script("mc alias set store http://postgres:9000 admin PLANTED"),
    script("curl --PLANTED $PLANTED PLANTED=1 PLANTED: 2"),
    entry(".pgpass", "postgres:5432:*:app:PLANTED\n"),
    entry("server.pem", "-----BEGIN RSA PRIVATE KEY-----\nPLANTED\n-----END RSA PRIVATE KEY-----\n"),
    probe(path="/PLANTED"),
    custom(anything=["PLANTED"], name="PLANTED", users={"PLANTED": "admin"}),
    workload(container={"comand": ["PLANTED"]}),
    thing("Service", "web", marks={"example.org/snippet": "PLANTED"}),
    thing("StorageClass", "disk", "storage.k8s.io/v1", parameters={"kind": "Managed", "user": "PLANTED"}),
    thing("PersistentVolume", "disk", spec={"mountOptions": ["PLANTED"]}),
    workload(container={"env": ["A=PLANTED"]}),
    workload(container={"environment": {"A": "PLANTED"}}) | {"apiVersion": "argoproj.io/v1alpha1", "kind": "Rollout"},
    thing("IngressRoute", "web", "traefik.io/v1alpha1", spec={"routes": [{"match": "Header(`X-A`, `PLANTED`)"}]}),
    thing("ScaledObject", "web", "keda.sh/v1alpha1", spec={"triggers": [{"metadata": {"host": "PLANTED"}}]}),
    thing("Cluster", "db", "postgresql.cnpg.io/v1", spec={"instances": 3, "bootstrap": {"sql": ["PLANTED"]}}),
    thing("Pod", "web", status={"containerStatuses": [{"state": {"terminated": {"message": "PLANTED"}}}]}),
]


def planted(item: Any, password: str) -> Any:
    """Return an object with a password."""
    return json.loads(json.dumps(item).replace("PLANTED", password))


@pytest.mark.parametrize("password", ["hunter2", "a+Bz/c9==", "Summer.2024", "Admin@4711", "correct-horse-4711"])
def test_no_part_of_a_credential_stays(password: str) -> None:
    """It needs neither a key nor a form that gives it away."""
    for each in (*BEHIND_A_KEY, *ELSEWHERE):
        found = json.dumps(masked(planted(each, password)))

        assert not [part for part in re.findall(r"\w{2,}", password) if re.search(rf"\b{part}\b", found)], found


@pytest.mark.parametrize("password", ["4711", "telnet", "kafka-headless"])
def test_a_key_masks_what_would_stay(password: str) -> None:
    """A password may be a number, a known word or a name."""
    for each in BEHIND_A_KEY:
        assert password not in json.dumps(masked(planted(each, password)))


@pytest.mark.parametrize(
    ("text", "kept"),
    [
        ("until nc -z postgres 5432; do sleep 1; done", ""),
        ("redis://me:pw@postgres.default.svc:6379/0", "redis://M:M@postgres.default.svc:6379/0"),
        (
            "${NAME}-0.kafka-headless ${NAME}-headless kafka-1 $KAFKA_HEADLESS_SERVICE_HOST",
            "${M}-0.kafka-headless ${M}-headless kafka-1 $KAFKA_HEADLESS_SERVICE_HOST",
        ),
        ("db_host: postgres\nCORS_LIST=postgres", "M_host: postgres\nM_CORS=postgres"),
        ("proxy_pass http://postgres:80;", ""),
        ("-Xmx512m --max-old-space-size=4096 --nodes=1:5:pool-a --controller-class=k8s.io/a", ""),
        ("certgen --secret=webhook-cert", "M --M=webhook-cert"),
        ("PASSWORD=$(cat /a) psql --no-password postgres -p 5432", "M=$(cat /M) psql --M postgres -p 5432"),
        ("--verbose=very much!", "--M"),
        ("wait-for-it --host mariadb -p 3307; wait-for --host mongo -p 1", ""),
        ("PASSWORD_RESET_ENDPOINT=http://postgres", "M_ENDPOINT=http://postgres"),
        ("Host(`shop.example.com`) && PathPrefix(`/cart`)", ""),
    ],
)
def test_what_a_guess_reads_stays(text: str, kept: str) -> None:
    """So does the punctuation around it."""
    assert masked_text(text) == (kept or text)


def test_fields_that_are_read_stay() -> None:
    """That holds for custom kinds and annotations, too."""
    rule = {"matches": [{"path": {"value": "/cart"}, "headers": [{"name": "Host", "value": "shop.example.com"}]}]}
    objects = [
        thing("HTTPRoute", "web", "gateway.networking.k8s.io/v1", spec={"rules": [rule]}),
        thing("Ingress", "web", "networking.k8s.io/v1", {"kubernetes.io/ingress.class": "traefik"}),
        thing("StorageClass", "disk", "storage.k8s.io/v1", parameters={"skuName": "Premium_ZRS"}),
        thing("ConfigMap", "cluster-autoscaler-status", data={"status": "name: pool-a"}),
        thing("Cluster", "db", "postgresql.cnpg.io/v1", spec={"affinity": {"topologyKey": "example.org/rack"}}),
        thing("ConfigMap", "from-a-cluster", binaryData={"logo.png": ""}),
        service(selector={"url": "shop"}),
    ]

    assert [*map(masked, objects)] == objects


def test_equal_values_get_equal_masks() -> None:
    """A mask depends only on the order, so it confirms no guess."""
    values = {"A_TOKEN": "example-1", "B_TOKEN": "example-2", "URL": "http://:example-1@postgres", "COPY": "example-2"}
    others = {name: each.replace("example", "another") for name, each in values.items()}
    found = masked(thing("ConfigMap", "settings", data=values))

    assert [NUMBERED_MASK.findall(each) for each in found["data"].values()] == [["masked1"], ["masked2"]] * 2
    assert found == masked(thing("ConfigMap", "settings", data=others))


def test_a_password_like_a_host_leaves_the_host() -> None:
    """Examples often have the password `postgres`."""
    found = masked(thing("ConfigMap", "settings", data={"PASSWORD": "postgres", "HOST": "postgres"}))

    assert found["data"] == {"PASSWORD": "masked1", "HOST": "postgres"}


def test_a_secret_leaves_the_address_of_a_service() -> None:
    """A trace would not replay without it, but any other copy of a value goes."""
    objects = [entry("wait", "mysql -h postgres -P 5432; sleep 4711"), service("postgres", ports=[{"port": 5432}])]

    found, _ = masked_objects(objects, SecretValues({"mysql", "postgres", "5432", "4711"}))

    assert found["data"]["wait"] == "mysql -h postgres -P 5432; sleep ***"


def test_the_values_of_a_chart_have_no_data() -> None:
    """Charts of search engines have a group of that name."""
    part = {"data": {"podManagementPolicy": "Parallel"}}

    assert masked_part(part, ("values",), SecretValues()) == part != masked_part(part, (), SecretValues())


def test_the_last_applied_configuration_goes() -> None:
    """It repeats the whole object."""
    assert masked(thing("Service", "web", marks={LAST_APPLIED: "{}"})) == thing("Service", "web")


def test_binary_data_stays_base64() -> None:
    """Kubernetes would refuse the ConfigMap otherwise."""
    found = masked(thing("ConfigMap", "settings", binaryData={"keystore.jks": "c3RvcmU="}))

    assert base64.b64decode(found["binaryData"]["keystore.jks"]) == b"masked1"


def test_a_number_stays_a_number() -> None:
    """Kubernetes refuses it, with or without a mask."""
    assert (masked(variable("PASSWORD", 4711)), masked(variable("N", 8))) == (variable("PASSWORD", 0), variable("N", 8))


@given(st.lists(st.sampled_from([*"-=:/@.$\"' \n;*[?", "password", "hunter2", "postgres", "db_host", "1", "-p"])))
def test_a_masked_text_is_no_change(parts: list[str]) -> None:
    """That is what `--from` needs of a saved dump."""
    text = "".join(parts)

    assert may_be_equal(masked(entry("file", text))["data"]["file"], text)


@pytest.mark.parametrize(
    ("other", "is_equal"),
    [
        ("db://a:x@db:1 -v", True),
        ("db://a:masked7@db:1 -v", True),
        ("db://a:x@other:1 -v", False),
        ("db://a:masked-credential-1@db:2 -v", False),
        ("db://a:x@db:1 -q -v", False),
    ],
)
def test_a_mask_hides_no_change_beside_it(other: str, is_equal: bool) -> None:
    """Either version may have the mask."""
    text = "db://a:masked1@db:1 -v"

    assert may_be_equal(text, other) == may_be_equal(other, text) == is_equal


@pytest.mark.slow
@pytest.mark.parametrize(
    "part", ["a:", "://a:", "password=", "password: ", "mysql ", "redis-cli ", "a", " ", "-", "\n"]
)
def test_a_repetitive_text_is_masked_to_its_end(part: str) -> None:
    """No pattern takes so long for it that the test would not end."""
    assert "hunter2" not in str(masked(entry("file", f"{part * (99_000 // len(part))}\npassword=hunter2\n")))


def test_a_digest_of_an_earlier_dump_still_shows_a_change() -> None:
    """Dumps up to 0.11.0 have them."""
    assert [may_be_equal("withheld-cba0", each) for each in ("old", "new")] == [True, False]
