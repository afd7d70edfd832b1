"""`--from` beside a source that was not read: `prove` and `drill` fail only if the change may affect it."""

from collections.abc import Sequence
from pathlib import Path

import pytest
from support.harness.commands import Ran, run_command
from support.harness.effort import only_if_full
from support.kubernetes.builder import as_text, thing
from unit.checker.repository.repositories import ARGO, URL, chart, custom, needs_helm, workload, write

pytestmark = [pytest.mark.slow, needs_helm, pytest.mark.usefixtures("in_empty_folder")]

Files = dict[str, str | None]
Words = tuple[str, ...]

WEB = workload("web", 2)
NEW_IMAGE = WEB.replace("main:1", "main:2")
NEEDY = chart("charts/mail", "mail") | {"charts/mail/templates/needs.yaml": '# {{ required "no host" .Values.host }}'}
GUESSED: Files = {"k8s/web.yaml": WEB, "k8s/cart.yaml": workload("cart", 2), **NEEDY}
DECLARED = GUESSED | {"clusterproof.yaml": "sources: [k8s, charts/mail]"}
HELMFILE: Files = {"k8s/web.yaml": WEB, "helmfile.yaml": "releases:\n- name: a\n  chart: a/a", "env/a.yaml": "a: 1"}
BY_ENVIRONMENT = GUESSED | {"clusterproof.yaml": "environments: {a: {sources: [charts/mail]}, b: {sources: [k8s]}}"}
REVERSED = GUESSED | {"clusterproof.yaml": "environments: {b: {sources: [k8s]}, a: {sources: [charts/mail]}}"}
MISSING = GUESSED | {"clusterproof.yaml": "environments: {b: {sources: [k8s]}, a: {sources: [lost]}}"}
SHARED = DECLARED | {
    "clusterproof.yaml": "sources: [k8s]\nenvironments:\n"
    + "".join(f"  {e}: {{sources: [{{chart: charts/mail, values: [charts/mail/values-{e}.yaml]}}]}}\n" for e in "ab"),
    "charts/mail/values-a.yaml": "host: a",
    "charts/mail/values-b.yaml": "other: b",
}
UNRELATED = (".github/workflows/a.yml", "mkdocs.yml", "docker-compose.dev.yml", "api/openapi.yaml", "docs/a.yaml")


def applications(mail: str, web: str) -> Files:
    """Return two Applications in one file, each with a label, of which the one for the chart does not render."""
    sources = {"mail": {"path": "charts/mail", "targetRevision": mail}, "web": {"path": "k8s", "targetRevision": web}}
    own = (custom(ARGO, "Application", name, source={"repoURL": URL, **each}) for name, each in sources.items())
    return {"apps/all.yaml": "\n---\n".join(own)}


ARGO_CD = GUESSED | applications("main", "main")
CHANGES: dict[str, tuple[Files, Files, int]] = {
    "another source": (DECLARED, {"k8s/web.yaml": NEW_IMAGE}, 0),
    "its template": (DECLARED, {"charts/mail/templates/more.yaml": "# new"}, 3),
    "its deleted template": (
        DECLARED | {"charts/mail/templates/a.yaml": "#"},
        {"charts/mail/templates/a.yaml": None},
        3,
    ),
    "its manual": (DECLARED, {"charts/mail/README.md": "new"}, 0),
    "it is deleted": (GUESSED, dict.fromkeys(NEEDY), 0),
    "a loose file": (GUESSED, {"env/a.yaml": "a: 1"}, 3),
    "a loose file in a hidden folder of manifests": (GUESSED, {".helm/a.yaml": "a: 1"}, 3),
    "a renamed loose file": (GUESSED | {"env/a.yaml": "a: 1"}, {"env/a.yaml": None, "env/b.yaml": "a: 1"}, 3),
    "an excluded file": (
        GUESSED | {"clusterproof.yaml": "sources: [k8s, charts/mail]\nexclude: [env]"},
        {"env/a.yaml": "a: 1"},
        0,
    ),
    "an excluded source": (
        GUESSED | {"clusterproof.yaml": "sources: [k8s, charts/mail]\nexclude: [charts]"},
        {"env/a.yaml": "a: 1"},
        0,
    ),
    "unrelated files": (GUESSED, dict.fromkeys(UNRELATED, "a: 1"), 0),
    "the values of helmfile": (HELMFILE, {"env/a.yaml": "a: 2"}, 3),
    "other files beside helmfile": (HELMFILE, dict.fromkeys((*UNRELATED, "main.go"), "a: 1"), 0),
    "a manifest beside helmfile": (HELMFILE, {"k8s/web.yaml": NEW_IMAGE}, 0),
    "a skipped manifest beside helmfile": (HELMFILE, {"old/web.yaml": NEW_IMAGE}, 0),
    "the default environment is unread": (BY_ENVIRONMENT, {"k8s/web.yaml": NEW_IMAGE}, 0),
    "and is touched": (BY_ENVIRONMENT, {"charts/mail/values.yaml": "a: 1"}, 3),
    "a further environment is unread": (REVERSED, {"k8s/web.yaml": NEW_IMAGE}, 0),
    "and is touched, too": (REVERSED, {"charts/mail/values.yaml": "a: 1"}, 3),
    "an environment has no folder": (MISSING, {"k8s/web.yaml": NEW_IMAGE}, 0),
    "values of the environment that renders": (SHARED, {"charts/mail/values-a.yaml": "host: c"}, 0),
    "values of the one that does not": (SHARED, {"charts/mail/values-b.yaml": "other: c"}, 3),
    "a template of both": (SHARED, {"charts/mail/templates/a.yaml": as_text(thing("ConfigMap", "a"))}, 3),
    "its Application": (ARGO_CD, applications("HEAD", "main"), 3),
    "another Application in that file": (ARGO_CD, applications("main", "HEAD"), 0),
}


PROVE, DRILL = ("prove", "--event=rollout"), ("drill", "--fail-on=breakage", "--event=change")
ALWAYS_DRILLED = ("another source", "its template", "a further environment is unread", "and is touched, too")
"""Both commands find the affected sources with the same code, so only a full run drills the other changes."""


def answers(files: Files, edits: Files, earlier: str = "old", commands: Sequence[Words] = (PROVE, DRILL)) -> list[Ran]:
    """Run some commands on a change. An edit that is None deletes its file."""
    for side, own in (("old", files), ("new", files | edits)):
        write({f"{side}/{name}": text for name, text in own.items() if text is not None})
    return [run_command(*each, "-f", "new", "--from", earlier, "--cores=1", "--news=news.json") for each in commands]


@pytest.mark.parametrize("change", CHANGES)
def test_only_a_change_that_may_affect_it_has_no_answer(change: str) -> None:
    """Then one error names the files, and says how to proceed."""
    files, edits, code = CHANGES[change]
    commands = (PROVE, DRILL) if change in ALWAYS_DRILLED else (PROVE, *only_if_full(DRILL))
    for ran in answers(files, edits, commands=commands):
        assert (ran.code, ran.screen.count("To proceed")) == (code, bool(code)), ran.said
        assert not code or all(name in ran.screen for name in edits)


def test_without_an_unread_source_a_loose_file_is_only_named() -> None:
    """The comment names it, too."""
    for ran in answers({"k8s/web.yaml": WEB}, {"env/a.yaml": "a: 1", "mkdocs.yml": "a: 1"}):
        assert (ran.code, "env/a.yaml" in ran.screen, "mkdocs" in ran.screen) == (0, True, False)
    assert "env/a.yaml" in run_command("comment", "--check=news.json").out


def test_an_earlier_file_excuses_no_source() -> None:
    """It does not show whether that source has changed."""
    Path("old.yaml").write_text(WEB)

    assert all(ran.code for ran in answers(DECLARED, {}, "old.yaml"))
