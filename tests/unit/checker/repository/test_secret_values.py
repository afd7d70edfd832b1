"""The values of Secrets appear in no output."""

import base64
import json
import time
from pathlib import Path

import pytest
from support.harness.commands import run_command
from unit.checker.repository.repositories import (
    HELM,
    OWN,
    chart,
    custom,
    flux,
    needs_helm,
    needs_kustomize,
    workload,
    write,
)

from clusterproof.checker.cli import main
from clusterproof.checker.cli.arguments import parse
from clusterproof.checker.cli.explorer.session import Session
from clusterproof.checker.cli.explorer.start import start_of

pytestmark = pytest.mark.slow

MARKER = "918273645"
FILES = [word for name in ("json", "sarif", "junit", "html") for word in (f"--{name}", f"../out/report.{name}")]
SUBSTITUTES = flux("a", "web", postBuild={"substituteFrom": [{"kind": "Secret", "name": "keys"}]})


def secret(**data):
    """Return the Secret `keys`."""
    return custom("v1", "Secret", "keys").replace("spec: {}", f"stringData: {json.dumps(data)}")


def release(**reference):
    """Return a HelmRelease with values from the Secret."""
    references = [{"kind": "Secret", "name": "keys", **reference}]
    return custom(HELM, "HelmRelease", "a", chart={"spec": {"chart": "shop", "sourceRef": OWN}}, valuesFrom=references)


def with_variable(value):
    """Return a workload with an environment variable."""
    return workload("web").replace(
        "        image", f"        env:\n        - name: A\n          value: {value}\n        image"
    )


def outputs(*words):
    """Run a command, and return the screen and all files in the folder `out`."""
    ran = run_command(*words, "--cores", "1")
    files = [each.read_text(errors="replace") for each in Path("../out").rglob("*") if each.is_file()]
    return "\n".join((ran.out, ran.err, *files))


def assert_masked(text):
    """Assert that a text has the marker neither plain nor in base64."""
    assert MARKER[:6] not in text
    assert base64.b64encode(MARKER[:6].encode()).decode() not in text


@needs_helm
@needs_kustomize
@pytest.mark.parametrize(
    ("files", "said"),
    [
        ({"a.yaml": secret(PIN=MARKER) + SUBSTITUTES, "web/a.yaml": with_variable("${PIN}")}, "not a number"),
        ({"a.yaml": secret(PIN=f"x{MARKER}") + SUBSTITUTES, "web/a.yaml": with_variable("${PIN:1:7}")}, "not a number"),
        (
            {"a.yaml": secret(A=f"x{MARKER}" * 9) + SUBSTITUTES, "web/a.yaml": workload("web", "${A}")},
            "must be a whole number, not a string",
        ),
        (
            {**chart("shop"), "a.yaml": secret(a=f"x,{MARKER}") + release(valuesKey="a", targetPath="a")},
            "add literal: true",
        ),
        (
            {
                **chart("shop"),
                "shop/templates/a.yaml": '{{ fail (.Values.a | printf "%s!" | b64enc) }}',
                "a.yaml": secret(**{"values.yaml": f"a: '{MARKER}'"}) + release(),
            },
            "helm fails at templates/a.yaml:1",
        ),
        ({"web/kustomization.yaml": f"secretGenerator: [{{name: a, literals: ['a: {MARKER}']}}]"}, "literal"),
        ({"a.yaml": secret(a="X").replace('"X"', f"*x{MARKER}")}, "put the value in quotes"),
        ({**chart("shop"), "shop/templates/a.yaml": secret(a="X").replace('"X"', f"*x{MARKER}")}, "unknown anchor ***"),
        ({"web/kustomization.yaml": f"resources: ['https://a:{MARKER}@127.0.0.1/a']"}, "https://***@"),
        ({"web/kustomization.yaml": f"resources: ['https://127.0.0.1/a.yaml?token={MARKER}']"}, "?token=***"),
    ],
)
def test_no_error_shows_a_value(files, said):
    """The screen and all files say what is wrong, without the value."""
    write({**files, "other/db.yaml": workload("db")})
    text = outputs("drill", "-f", ".", "--event", "container-crash", "-v", *FILES)

    assert said in " ".join(text.split())
    assert_masked(text)


@needs_helm
@pytest.mark.parametrize(
    ("template", "said"),
    [("{{ range .Values.a }}{{ end }}", "iterate over ***"), ("{{ eq .Values .Values }}", "non-comparable type ***")],
)
def test_helm_shows_no_value_of_a_wrong_type(template, said):
    """Go's templates quote such a value, which need not be in any Secret."""
    write({**chart("shop"), "shop/templates/web.yaml": template, "shop/values.yaml": f"a: x{MARKER}"})
    text = outputs("check", "-f", "shop", *FILES)

    assert said in text
    assert_masked(text)


@needs_kustomize
def test_kustomize_shows_no_value_of_a_wrong_type():
    """It quotes the node that it cannot change."""
    manifests = workload("web").replace("example.org/main:1", f"[x{MARKER}]")
    write({"web/kustomization.yaml": "resources: [a.yaml]\nimages: [{name: a, newTag: b}]", "web/a.yaml": manifests})
    text = outputs("check", "-k", "web", *FILES)

    assert "but got SequenceNode: node contents: ***" in text
    assert_masked(text)


def test_a_value_in_an_invalid_key_is_not_shown():
    """KEY=VALUE in a mapping is one key, which neither the reports nor the traces have."""
    write({"a.yaml": secret(**{f"PIN={MARKER}": None}), "db.yaml": workload("db")})
    text = outputs("drill", "-f", ".", "--event", "container-crash", "-v", *FILES, "--out", "../out")

    assert "stringData: has a name that is not a key" in " ".join(text.split())
    assert_masked(text)


def test_a_host_from_a_secret_gets_a_stand_in():
    """The route is drilled under another name."""
    paths = [{"path": "/", "pathType": "Prefix", "backend": {"service": {"name": "web", "port": {"number": 8080}}}}]
    route = custom(
        "networking.k8s.io/v1", "Ingress", "web", rules=[{"host": "shop.${DOMAIN}", "http": {"paths": paths}}]
    )
    web = workload("web") + route.replace(', "namespace": "apps"', "")
    write({"a.yaml": secret(DOMAIN=f"x{MARKER}.example") + SUBSTITUTES, "web/a.yaml": web})
    text = outputs("drill", "-f", ".", "--event", "container-crash", "-v", *FILES)

    assert "shop.secret-1.invalid" in text
    assert_masked(text)


@needs_helm
@pytest.mark.parametrize(
    "words",
    [
        ["drill", "-f", ".", "--event", "container-crash"],
        ["check", "-f", ".", "--fault", "crash-container=1", "--property", "service-available"],
        ["check", "-f", "templates/web.yaml", "--fault", "crash-container=1", "--property", "service-available"],
        ["drill", "-f", "-", "--event", "container-crash"],
    ],
)
def test_traces_have_no_values_and_can_be_replayed(capsys, monkeypatch, words):
    """Neither the Secret nor a copy of its value is in a trace."""
    text = with_variable(f'"{MARKER}"') + secret(a=MARKER).replace(', "namespace": "apps"', "")
    write({**chart("."), "templates/web.yaml": text, "templates/_a.tpl": "{{/* a chart */}}"})
    monkeypatch.setattr("clusterproof.models.kubernetes.manifests.files._standard_input", text.encode)
    assert_masked(outputs(*words, "--out", "../out"))

    assert main(["replay", str(next(Path("../out").glob("*.json")))]) in (0, 1)
    assert "have changed" not in "".join(capsys.readouterr())


@pytest.mark.parametrize(
    "words",
    [
        ["drill", "--event", "container-crash"],
        ["check", "--workers", "1", "--fault", "crash-container=1", "--property", "service-available"],
    ],
)
def test_traces_mask_a_piped_copy_of_a_secret_in_a_file(capsys, monkeypatch, words):
    """Manifests from standard input lose the values of the Secrets in other inputs, too."""
    write({"a.yaml": secret(PIN=MARKER)})
    piped = with_variable(f'"{MARKER}"')
    monkeypatch.setattr("clusterproof.models.kubernetes.manifests.files._standard_input", piped.encode)
    assert_masked(outputs(*words, "-f", "a.yaml", "-f", "-", "--out", "../out"))

    assert main(["replay", str(next(Path("../out").glob("*.json")))]) in (0, 1)
    assert "have changed" not in "".join(capsys.readouterr())


def saved_by_the_explorer(*words):
    """Return the text of the trace that the explorer saves in its first state."""
    options = parse(["explorer", *words])
    options.began = time.monotonic()
    saved = Session(subject=start_of(options).subject, directory=Path("../saved")).save((0,))[0]
    return Path(saved["path"]).read_text()


@pytest.mark.parametrize("files", [["-f", "."], ["-f", "a.yaml", "-f", "web.yaml"]])
def test_traces_mask_secrets_outside_the_checked_namespace(capsys, files):
    """The value of a Secret that was read but is not checked is in no trace, and counts as no change in a replay."""
    write({"a.yaml": secret(PIN=MARKER), "web.yaml": with_variable(f'"{MARKER}"')})
    words = [*files, "-n", "default"]
    small = ["--workers", "1", "--fault", "crash-container=1", "--property", "service-available"]
    assert_masked(outputs("check", *words, *small, "--try-fixes", "off", "--out", "../out"))
    trace = str(next(Path("../out").glob("*.json")))

    assert MARKER not in saved_by_the_explorer(*words) + saved_by_the_explorer(trace)
    assert main(["replay", trace]) in (0, 1)
    assert "have changed" not in "".join(capsys.readouterr())


@pytest.mark.parametrize("value", ["swordfish", "s3cr3t-t0ken"])
def test_traces_mask_the_keys_of_a_config_map(capsys, monkeypatch, value):
    """A value that is a key is masked unless a pod refers to it, so the trace can be replayed."""
    metadata = {"name": "users", "annotations": {value: "admin"}}
    users = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {value: "admin", "app.ini": ""}}
    web = with_variable("X").replace("value: X", "valueFrom: {configMapKeyRef: {name: users, key: app.ini}}")
    text = f"{web}{secret(TOKEN=value, FILE='app.ini')}\n---\n{json.dumps(users)}"
    monkeypatch.setattr("clusterproof.models.kubernetes.manifests.files._standard_input", text.encode)
    small = ["--workers", "1", "--fault", "crash-container=1", "--property", "service-available"]

    assert value not in outputs("check", "-f", "-", *small, "--try-fixes", "off", "--out", "../out")
    assert main(["replay", str(next(Path("../out").glob("*.json")))]) in (0, 1)
    assert "have changed" not in "".join(capsys.readouterr())
