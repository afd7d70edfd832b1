"""A source that does not render gets a warning from a check, and an error if the change has broken it."""

import pytest
from support.harness.commands import run_command
from support.harness.effort import only_if_full
from unit.checker.repository.repositories import chart, flux, needs_helm, needs_kustomize, workload, write

pytestmark = pytest.mark.slow

OTHERS = {"apps/mail/a.yaml": workload("mail"), "apps/search/a.yaml": workload("search")}
KUSTOMIZED = {"apps/api/a.yaml": workload("api"), "apps/api/kustomization.yaml": "resources: [a.yaml]"}
GONE = {"apps/api/kustomization.yaml": "resources: [a.yaml, gone.yaml]"}
TEMPLATE = "apps/api/templates/more.yaml"
BREAKS = [
    pytest.param(KUSTOMIZED, GONE, "gone.yaml", id="a missing file", marks=needs_kustomize),
    pytest.param(
        KUSTOMIZED,
        {"apps/api/kustomization.yaml": "resources: [a.yaml]\nreplicas: [{name: other, count: 2}]"},
        "other",
        id="an error of kustomize",
        marks=needs_kustomize,
    ),
    pytest.param(chart("apps/api"), {TEMPLATE: "{{ nonsense }}"}, "nonsense", id="a template", marks=needs_helm),
    pytest.param(
        {"flux/a.yaml": flux("api", "./apps/api") + flux("mail", "./apps/mail") + flux("search", "./apps/search")}
        | KUSTOMIZED,
        GONE,
        "gone.yaml",
        id="a Kustomization of Flux",
        marks=needs_kustomize,
    ),
]
NEEDS_VALUES = {TEMPLATE: "# {{ .Values.tls.name }}"}


def prove(*words, command="prove"):
    """Check the rollouts."""
    return run_command(command, *words, "--event=rollout", "--cores=1", "--try-fixes=off", "--json=-")


def versions(sound, damage):
    """Write the folders `sound` and `broken`."""
    write({f"sound/{name}": text for name, text in (OTHERS | sound | {".git/HEAD": ""}).items()})
    write({f"broken/{name}": text for name, text in (OTHERS | sound | damage | {".git/HEAD": ""}).items()})


@pytest.mark.parametrize(("sound", "damage", "reason"), BREAKS)
def test_a_broken_source_is_a_warning(sound, damage, reason):
    """The warning has the reason, and the other sources keep their verdicts."""
    versions(sound, damage)

    broken, mended = prove("broken"), prove("sound")

    assert (broken.code, broken.diagnostics, len(broken.cells)) == (0, [("warning", "render-error")], 2)
    assert reason in broken.details("reason")[0]
    assert (mended.code, mended.diagnostics, len(mended.cells)) == (0, [], 3)


@pytest.mark.parametrize(
    ("sound", "damage", "reason"),
    [
        BREAKS[0],
        *only_if_full(*BREAKS[1:]),
        pytest.param(chart("apps/api"), NEEDS_VALUES, "tls", id="a missing value", marks=needs_helm),
    ],
)
def test_a_change_that_breaks_a_source_does_not_pass(sound, damage, reason):
    """The change that mends it passes, and so does one that leaves it as broken as it was."""
    versions(sound, damage)

    breaking = prove("broken", "--from=sound")

    assert (breaking.code, breaking.diagnostics) == (2, [("error", "render-error")])
    assert reason in breaking.details("reason")[0]
    assert prove("sound", "--from=broken").code == 0
    assert prove("broken", "--from=broken").code == 0


@needs_kustomize
def test_check_and_strict_report_it_once():
    """`check --from` does not pass either, and --strict turns the warning into one error."""
    versions(KUSTOMIZED, GONE)

    compared, strict = prove("-f", "broken", "--from=sound", command="check"), prove("broken", "--strict")

    assert (compared.code, compared.diagnostics) == (2, [("error", "render-error")])
    assert strict.code != 0
    assert strict.diagnostics == [("error", "not-read")]


@needs_helm
def test_a_chart_that_lacks_values_is_not_called_broken():
    """Its pipeline may give them, so it only counts as not read."""
    versions(chart("apps/api"), NEEDS_VALUES)

    ran = prove("broken")

    assert (ran.code, ran.diagnostics) == (0, [])
