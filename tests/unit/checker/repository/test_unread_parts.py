"""The last line of every report counts the unread parts, and `--fetch` is advised only where it would read them."""

import re
from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.harness.effort import only_if_full
from unit.checker.repository.repositories import ARGO, FLUX, SOURCE, chart, custom, needs_helm, read, workload, write

pytestmark = pytest.mark.slow

OWN = {"app/web.yaml": "---\n".join(workload(name, 2) for name in ("web", "api", "cart"))}
BUDGET = """\
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {maxUnavailable: 0, selector: {matchLabels: {app: web}}}
"""
CHECK = ["check", "--event", "upgrade", "--try-fixes", "off"]


def remote(name: str) -> str:
    """Return an Application whose chart is not in the repository."""
    return custom(ARGO, "Application", name, source={"repoURL": "https://charts.invalid", "chart": name})


def conclusion():
    """Check the folder `app`, and return the exit code, its reason, and the last count of the last line."""
    ran = run_command(*CHECK, "-f", "app", "--cores", "1", "--json=out.json")
    return ran.code, ran.data["conclusion"], ran.out.splitlines()[-1].rpartition("; ")[2]


def last_line(*words):
    """Run a command on the folder `app`, and return its exit code and its last line."""
    ran = run_command(*words, "-f", "app", "--cores", "1")
    return ran.code, ran.out.splitlines()[-1]


@pytest.mark.parametrize(
    "words",
    [
        CHECK,
        *only_if_full([*CHECK, "-v"], [*CHECK, "--from", "before"]),
        ["explore", "--event", "upgrade", "--examples", "2"],
        *only_if_full(["explore", "--overlaps", "--examples", "1", "--try-fixes", "off"]),
        ["drill", "--event", "rollout"],
        *only_if_full(["drill", "--event", "rollout", "-v"], ["drill", "--from", "before"]),
    ],
    ids=" ".join,
)
def test_the_last_line_counts_the_unread_parts(words):
    """Each command counts two remote charts in its last line, and nothing once they are gone."""
    write({**OWN, "before/web.yaml": OWN["app/web.yaml"], "app/remote.yaml": remote("queue") + remote("cache")})
    assert "2 parts were not read" in last_line(*words)[1]
    Path("app/remote.yaml").unlink()
    assert "not read" not in last_line(*words)[1]


def test_a_failing_check_and_its_page_count_them_too():
    """The count stands beside any exit code, and in the headline of the page."""
    write({**OWN, "app/remote.yaml": remote("queue")})
    assert last_line(*CHECK, "--html", "page.html")[0] == 0
    assert re.search(r'"headline":"[^"]*1 part was not read', Path("page.html").read_text())
    write({"app/budget.yaml": BUDGET})
    assert conclusion() == (1, "refuted", "1 part was not read")
    write({"app/budget.yaml": BUDGET.replace("maxUnavailable: 0", "maxUnavailable: []")})
    assert conclusion() == (2, "not-read", "2 parts were not read")


@pytest.mark.parametrize("fetch", [False, True])
def test_fetching_is_not_advised_for_an_artifact(fetch):
    """An OCI artifact of Flux is never downloaded, with or without the option."""
    source = custom(SOURCE, "OCIRepository", "extras", url="oci://registry.invalid/team/extras")
    deployer = custom(
        FLUX, "Kustomization", "extras", path="prod", sourceRef={"kind": "OCIRepository", "name": "extras"}
    )
    (omission,) = read({"sync.yaml": source + deployer}, fetch=fetch).omitted
    assert omission.advice.startswith("needs oci://registry.invalid/team/extras, which is never downloaded")


@needs_helm
@pytest.mark.parametrize(
    ("url", "action", "would_help"),
    [
        ("https://charts.invalid", 'include "db.name" .', True),
        ("https://charts.invalid", ".Values.db.auth.user", True),
        ("https://charts.invalid", "$.Values.mail.server.host", False),
        ("https://charts.invalid", 'required "the host is not defined" .Values.host', False),
        ("https://charts.invalid", "misspelt .", False),
        ("", 'include "db.name" .', False),
    ],
)
def test_fetching_is_advised_if_a_dependency_can_mend_the_chart(url, action, would_help):
    """A dependency brings named templates and its own defaults, but not the values of its parent."""
    files = chart(".", more=f"dependencies: [{{name: db, version: 1.0.0, repository: '{url}'}}]")
    (omission,) = read(files | {"templates/more.yaml": f"# {{{{ {action} }}}}"}).omitted
    assert ("--fetch" in omission.advice) == would_help, omission.advice


def test_a_second_copy_of_an_object_is_counted():
    """The check calls it not read, so its last line counts it."""
    write({**OWN, "app/zz.yaml": workload("web", 3)})

    assert conclusion() == (2, "not-read", "1 part was not read")
