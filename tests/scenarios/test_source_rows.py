"""Every guessed environment is checked, and a report on several sources begins with a row for each."""

import re
from pathlib import Path

import pytest
from support.harness.commands import Ran, run_command
from support.kubernetes.builder import as_text, budget, thing, workload
from unit.checker.repository.repositories import ARGO, URL, chart, custom, needs_helm, write

pytestmark = [pytest.mark.usefixtures("in_empty_folder"), pytest.mark.slow]

WEB, CART, BLOCKING = as_text(workload(replicas=2)), as_text(workload("cart")), as_text(budget(minAvailable=2))
STAGES = {"envs/prod/web.yaml": WEB, "envs/dev/web.yaml": WEB}
FOR_ALL = as_text(thing("PodDisruptionBudget", "all", "policy/v1", spec={"selector": {}, "minAvailable": 1}))
INVALID = as_text(workload("cart", replicas="many"))


def proved(files: dict[str, str], *words: str) -> Ran:
    """Check the drains of a repository."""
    write(files)
    return run_command("prove", "--event=drain", "--cores=1", "--try-fixes=off", *words)


def rows(ran: Ran) -> list[tuple[str, ...]]:
    """The word, the name and the text of each row below the first line."""
    found = re.match(r"(  .*\n)*", ran.out.partition("\n")[2])[0]
    return [tuple(re.split("  +", each.strip())) for each in re.sub(r"\n {3,}", " ", found).splitlines()]


def test_each_source_has_a_row() -> None:
    """The failing one comes first, and the page has the rows, too."""
    ran = proved({"cart/cart.yaml": CART, "web/web.yaml": WEB + BLOCKING}, "--html=out.html")

    assert rows(ran) == [("FAILED", "web", "eviction-refused for web"), ("PASSED", "cart", "1 workload")]
    assert "PASSED cart: 1 workload" in Path("out.html").read_text()


def test_a_single_source_has_no_row() -> None:
    """A folder without workloads needs none either."""
    assert rows(proved({"web/web.yaml": WEB, "rules/budget.yaml": as_text(budget(minAvailable=1))})) == []


def test_many_rows_are_counted() -> None:
    """The option -v shows all."""
    files = {f"app{number}/all.yaml": as_text(workload(f"app{number}")) for number in range(8)}

    assert rows(proved(files))[5:] == [("PASSED", "3 more sources (-v)")]
    assert len(rows(proved(files, "-v"))) == 8


def test_no_row_passes_if_the_failure_may_be_its_own() -> None:
    """Nothing says which source --strict fails for."""
    ran = proved({"cart/cart.yaml": CART, "web/web.yaml": WEB + as_text(thing("Keycloak", "a"))}, "--strict")

    assert (ran.code, {word for word, *_ in rows(ran)}) == (3, {"FAILED"})


def test_a_shared_source_is_in_no_environment() -> None:
    """It has one row, its flaw stands once, and the first line does not count it for production."""
    files = STAGES | {"tools/cart.yaml": CART}

    assert rows(proved(files)) == [("PASSED", name, "1 workload") for name in ("envs/prod", "tools", "envs/dev")]
    assert proved(files, "--environment=prod").out.startswith("PASSED: 2 workloads (1 in prod), under drain.")
    blocked = as_text(budget("cart", minAvailable=1))
    assert proved(files | {"tools/budget.yaml": blocked}).out.count("error[") == 1


def test_only_findings_fail_a_further_guess() -> None:
    """An invalid object there is named, hides no finding, and fails with --strict or in the default environment."""
    ran = proved(STAGES | {"envs/dev/cart.yaml": INVALID})
    assert (ran.code, "cart" in rows(ran)[0][2], "1 part was not read" in ran.out.splitlines()[0]) == (0, True, True)

    assert proved({}, "--strict").code == proved({}, "--environment=dev").code == 2
    assert proved({"envs/dev/budget.yaml": BLOCKING}).code == 1


def test_a_baseline_keeps_the_environments_apart() -> None:
    """The known flaw of production does not excuse the same one elsewhere."""
    proved(STAGES | {"envs/prod/budget.yaml": BLOCKING}, "--json=known.txt")

    assert proved({}, "--baseline=known.txt").code == 0
    assert proved({"envs/dev/budget.yaml": BLOCKING}, "--baseline=known.txt").code == 1


@pytest.mark.parametrize("broken", [{"kustomization.yaml": "resources: [gone.yaml]"}, {"web.yaml": INVALID}])
def test_a_change_answers_for_a_further_guess(broken: dict[str, str]) -> None:
    """What it makes unreadable there fails the gate."""
    write({f"{folder}/{name}": text for folder in ("old", "new") for name, text in STAGES.items()})
    ran = proved({f"new/envs/dev/{name}": text for name, text in broken.items()}, "new", "--from=old")

    assert (ran.code, ran.out.startswith("NO ANSWER")) == (2, True)


def test_a_workload_without_pods_is_named_in_its_row() -> None:
    """The joined screen has no other place for it."""
    ran = proved(STAGES | {"envs/dev/web.yaml": as_text(workload(replicas=0))})

    assert rows(ran)[1] == ("PASSED", "envs/dev", "no pods for web")


def test_an_unreadable_environment_hides_no_other() -> None:
    """As the default one it has no answer, and as a further one it is named."""
    broken = "resources: [gone.yaml]\n"
    ran = proved({"a/envs/prod/web.yaml": WEB, "a/envs/dev/kustomization.yaml": broken}, "a")
    assert ran.out.startswith("PASSED in 1 of 2 environments: prod.")
    assert (ran.code, [row[:2] for row in rows(ran)]) == (0, [("PASSED", "a/envs/prod"), ("NOT READ", "dev")])

    ran = proved({"b/envs/dev/web.yaml": WEB + BLOCKING, "b/envs/prod/kustomization.yaml": broken}, "b")
    assert (ran.code, [row[0] for row in rows(ran)]) == (1, ["FAILED", "NO ANSWER"])


@pytest.mark.parametrize("overlay", ["dev", "lab", "prod-eu"])
def test_production_is_a_root(overlay: str) -> None:
    """The overlay that builds on it mends the flaw only for itself."""
    more = "resources: [../production]\nreplicas: [{name: web, count: 3}]\n"
    files = {"overlays/production/kustomization.yaml": "resources: [web.yaml]\n"}
    files |= {"overlays/production/web.yaml": WEB + BLOCKING, f"overlays/{overlay}/kustomization.yaml": more}

    assert rows(proved(files))[0] == ("FAILED", "overlays/production", "eviction-refused for web")


@needs_helm
def test_a_chart_with_values_for_a_further_stage_only() -> None:
    """Its own values are an environment, too."""
    files = chart("shop") | {"shop/values-dev.yaml": "web: {replicas: 1}\n"}
    ran = proved(files | {"shop/values.yaml": "web: {replicas: 2}\n", "shop/templates/budget.yaml": FOR_ALL})

    assert ran.out.startswith("FAILED in 1 of 2 environments: dev.")
    assert proved({}, "--environment=default").code == 0


@needs_helm
@pytest.mark.parametrize(("replicas", "code"), [("1", 1), ("2", 0)])
def test_an_application_beside_its_chart_is_read(replicas: str, code: int) -> None:
    """Its parameters replace the defaults."""
    source = {"repoURL": URL, "path": "shop", "helm": {"parameters": [{"name": "web.replicas", "value": replicas}]}}
    files = chart("shop") | {"shop/app.yaml": custom(ARGO, "Application", "a", source=source)}
    files["shop/templates/budget.yaml"] = FOR_ALL

    assert proved(files | {"shop/values.yaml": "web: {replicas: 3}\n"}).code == code


@pytest.mark.parametrize(("namespace", "code"), [(None, 0), ("shop", 1)])
def test_a_quota_needs_a_link_to_its_workloads(namespace: str | None, code: int) -> None:
    """Without a common namespace, the folder of the quota is named as skipped."""
    quota = thing("ResourceQuota", "none", spec={"hard": {"pods": "0"}})
    objects = {"web/web.yaml": workload(), "guests/quota.yaml": quota}
    for each in objects.values() if namespace else ():
        each["metadata"]["namespace"] = namespace
    ran = proved({name: as_text(each) for name, each in objects.items()})

    assert (ran.code, "probably not deployed: guests" in ran.screen) == (code, not code)
