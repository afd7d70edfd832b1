"""Each cluster to which Argo CD or Flux deploy workloads is an environment."""

from pathlib import Path

import pytest
from support.harness.commands import Ran, run_command
from support.harness.effort import pairs
from support.kubernetes.builder import as_text, budget, thing, workload
from unit.checker.repository.repositories import ARGO, URL, custom, flux, write

from clusterproof.testing import PropertyFailed, check, system_from

pytestmark = [pytest.mark.usefixtures("in_empty_folder"), pytest.mark.slow]

WEB, BLOCKING = as_text(workload(replicas=2)), as_text(budget(minAvailable=2))
ORIGIN = {".git/config": f'[remote "origin"]\nurl = {URL}\n'}


def application(path: str, cluster: str) -> str:
    """An Application that deploys a folder to a cluster, which is given by its name or its URL."""
    destination = {"namespace": "shop", "server" if "://" in cluster else "name": cluster}
    source = {"repoURL": URL, "path": path}
    return custom(ARGO, "Application", path.replace("/", "-"), source=source, destination=destination)


def remote(path: str, cluster: str) -> str:
    """The same for Flux."""
    return flux(path.replace("/", "-"), path, kubeConfig={"secretRef": {"name": f"{cluster}-kubeconfig"}})


def proved(files: dict[str, str], *words: str) -> Ran:
    """Check the drains of a repository."""
    write(ORIGIN | files)
    return run_command("prove", "--event=drain", "--cores=1", "--try-fixes=off", *words)


def regions(deployer=application) -> dict[str, str]:
    """One workload, which has other replicas in the second of two clusters."""
    apps = deployer("regions/eu", "eu") + deployer("regions/us", "us")
    return {"apps/web.yaml": apps, "regions/eu/web.yaml": as_text(workload(replicas=3)), "regions/us/web.yaml": WEB}


FLAW = {"regions/us/budget.yaml": BLOCKING}
ASKED = {
    "guessed": ({}, ()),
    "declared": ({"clusterproof.yaml": "sources: [apps]\n"}, ()),
    "file": ({}, ("apps/web.yaml",)),
}


@pytest.mark.parametrize(("deployer", "how"), pairs([application, remote], ASKED))
def test_a_flaw_in_the_second_cluster_fails(deployer, how: str) -> None:
    """Its twin passes in both, and so does the other cluster alone."""
    more, words = ASKED[how]

    assert proved(regions(deployer) | more, *words).out.startswith("PASSED in 2 environments: eu, us.")
    assert proved(FLAW, *words).out.startswith("FAILED in 1 of 2 environments: us.")
    alone = proved({}, *words, "--environment=eu")
    assert (alone.code, "other destinations: us (--environment)" in alone.screen) == (0, True)


def test_a_test_and_a_drill_cover_both() -> None:
    """They name the cluster."""
    write(ORIGIN | regions() | FLAW)

    with pytest.raises(PropertyFailed, match="in the environment us"):
        check(system_from(manifests=".", events="drain"))
    assert run_command("drill", ".", "--event=drain").out.startswith("FAILED in 1 of 2 environments: us.")


def test_init_keeps_both() -> None:
    """Its file needs no entry for a destination, even if each has a folder of Applications."""
    apps = {f"apps/{each}/web.yaml": application(f"regions/{each}", each) for each in ("eu", "us")}
    write(ORIGIN | regions() | FLAW | {"apps/web.yaml": ""} | apps)
    run_command("init")

    assert proved({}).out.startswith("FAILED in 1 of 2 environments: us.")


def test_a_trace_of_the_second_cluster_replays() -> None:
    """It records its destination."""
    proved(regions() | FLAW, "--out=out")
    (trace,) = Path("out/us").glob("*.json")

    assert "replayed in us" in run_command("replay", str(trace)).out


@pytest.mark.parametrize(
    ("web", "other", "code"),
    [
        ("eu", "eu", 1),
        ("eu", "us", 0),
        ("eu", "https://eu.invalid", 1),
        ("in-cluster", "https://kubernetes.default.svc", 1),
    ],
)
def test_a_budget_counts_where_it_may_be(web: str, other: str, code: int) -> None:
    """A name and a URL may mean one cluster, so a destination without workloads is left out only if it differs."""
    apps = application("web", web) + application("rules", other)

    assert proved({"apps/all.yaml": apps, "web/web.yaml": WEB, "rules/budget.yaml": BLOCKING}).code == code


STAGES = {
    f"apps/{stage}/web.yaml": "".join(application(f"web/{stage}/{each}", f"{stage}-{each}") for each in ("eu", "us"))
    for stage in ("prod", "dev")
} | {f"web/{stage}/{each}/web.yaml": WEB for stage in ("prod", "dev") for each in ("eu", "us")}
FLAWED_STAGES = STAGES | {"web/dev/us/budget.yaml": BLOCKING}


def test_a_further_stage_has_destinations_too() -> None:
    """The name of a stage covers all of them, and an unknown one is refused."""
    assert proved(FLAWED_STAGES).out.startswith("FAILED in 1 of 4 environments: dev@dev-us.")
    assert proved({}, "--environment=dev").out.startswith("FAILED in 1 of 2 environments: dev@dev-us.")
    assert proved({}, "--environment=dev@dev-eu").code == 0
    assert "there is no environment 'dev@ap'" in proved({}, "--environment=dev@ap").err


LAST_CHANGED = {"clusters": (regions(), FLAW), "stages": (STAGES, FLAWED_STAGES)}


@pytest.mark.parametrize(("layout", "command"), pairs(LAST_CHANGED, ["drill", "prove"]))
def test_a_change_of_the_last_cluster_is_checked(layout: str, command: str) -> None:
    """No other cluster is touched."""
    old, new = LAST_CHANGED[layout]
    write({f"{folder}/{name}": text for folder in ("old", "new") for name, text in (ORIGIN | old).items()})
    words = (command, "new", "--from=old", "--event=drain", "--cores=1")
    assert run_command(*words).code == 0

    write({f"new/{name}": text for name, text in new.items()})
    assert run_command(*words).code == 1


@pytest.mark.parametrize("command", ["prove", "drill"])
def test_a_new_cluster_leaves_the_old_one_untouched(command: str) -> None:
    """Even if it comes first, the old flaw of the other stays known, and the same flaw in the new one fails."""
    old = ORIGIN | {"apps/web.yaml": application("regions/us", "us"), "regions/us/web.yaml": WEB} | FLAW
    write({f"old/{name}": text for name, text in old.items()})
    write({f"new/{name}": text for name, text in (old | regions()).items()})
    words = (command, "new", "--from=old", "--event=drain", "--cores=1")
    assert run_command(*words).code == 0

    write({"new/regions/eu/budget.yaml": as_text(budget(minAvailable=3))})
    assert run_command(*words).code == 1


@pytest.mark.parametrize(
    ("before", "after"), [("us", "https://us.invalid"), ("https://us.invalid", "us"), ("us", "ca")]
)
def test_a_respelled_cluster_stays_the_same(before: str, after: str) -> None:
    """Its old flaw is known, and an update that the API server refuses still fails."""
    files = ORIGIN | {"cart/cart.yaml": as_text(workload("cart")), "web/web.yaml": WEB + BLOCKING}
    for folder, cluster in (("old", before), ("new", after)):
        apps = {"apps/all.yaml": application("cart", "eu") + application("web", cluster)}
        write({f"{folder}/{name}": text for name, text in (files | apps).items()})
    words = ("prove", "new", "--from=old", "--event=drain", "--cores=1", "--try-fixes=off")
    ran = run_command(*words)
    assert (ran.code, "not read" in ran.out) == (0, False)

    write({"new/web/web.yaml": as_text(workload(selector={"a": "b"}))})
    assert "error[refused-update]" in run_command(*words).out


def test_one_name_and_one_url_may_be_one_cluster() -> None:
    """Then a budget meets the workload of the other spelling."""
    apps = application("web", "eu") + application("cart", "https://eu.invalid")
    files = {"apps/all.yaml": apps, "web/web.yaml": WEB, "cart/all.yaml": as_text(workload("cart")) + BLOCKING}
    ran = proved(files)

    assert (ran.code, "one cluster for eu and eu.invalid" in ran.screen) == (1, True)


def test_a_cluster_without_workloads_gets_valid_objects() -> None:
    """No other environment would read them."""
    apps = application("web", "eu") + application("rules", "us")
    files = {"apps/all.yaml": apps, "web/web.yaml": WEB, "rules/a.yaml": as_text(budget(minAvailable=[]))}

    assert proved(files | {"clusterproof.yaml": "sources: [apps]"}).code == 2


def test_a_shared_application_makes_no_further_environment() -> None:
    """The cluster green belongs to staging, although production's shared Application goes there, too."""
    clusters = {"prod": "blue", "staging": "green"}
    apps = "".join(application(f"web/envs/{stage}", cluster) for stage, cluster in clusters.items())
    apps += "".join(application("cart", each).replace('"cart", "n', f'"cart-{each}", "n') for each in clusters.values())
    files = {f"web/envs/{each}/web.yaml": WEB for each in clusters} | {"cart/cart.yaml": as_text(workload("cart"))}

    assert proved(files | {"apps/all.yaml": apps}).out.startswith("PASSED in 2 environments: prod@blue, staging.")


def test_two_names_for_what_one_cluster_gets_are_one_environment() -> None:
    """Argo CD deploys both overlays from the folder prod, so the name prod-eu adds nothing."""
    overlays = {f"web/overlays/prod-{each}/web.yaml": as_text(workload(each)) for each in ("eu", "us")}
    apps = {
        "apps/prod/web.yaml": "".join(application(f"web/overlays/prod-{each}", each) for each in ("eu", "us")),
        "apps/dev/web.yaml": application("web/overlays/dev", "dev"),
    }
    ran = proved(overlays | apps | {"web/overlays/dev/web.yaml": WEB})

    assert ran.out.startswith("PASSED in 3 environments: prod@eu, prod@us, dev.")


def test_flux_decides_which_environments_exist() -> None:
    """An overlay is part of the cluster that deploys it, and a folder without deployers adds no retired workload."""
    stages = ("production", "staging")
    files = {f"clusters/main/{each}/apps.yaml": flux("apps", f"apps/overlays/{each}") for each in stages}
    files |= {f"apps/overlays/{each}/web.yaml": WEB for each in stages}
    files |= {"clusters/bots/kustomization.yaml": "resources: [a.yaml]", "apps/retired/all.yaml": WEB + BLOCKING}
    files["clusters/bots/a.yaml"] = as_text(thing("ConfigMap", "a"))

    assert proved(files).out.startswith("PASSED in 2 environments: ")
    assert proved({"apps/overlays/dev/web.yaml": WEB + BLOCKING}).code == 1, "somebody may apply that overlay by hand"
