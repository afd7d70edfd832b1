"""Sentences call the objects of a cluster by short names, unless a name would be ambiguous."""

import pytest

from clusterproof.checker.render.short_names import FULL_NAMES, ShortNames

WITHOUT_KIND = ["Deployment/shop/web", "Deployment/shop/web-api", "Pod/shop/web-a", "Node/worker-1"]
NAMES = ShortNames.of([*WITHOUT_KIND, "Service/shop/web", "PodDisruptionBudget/api"], WITHOUT_KIND)


@pytest.mark.parametrize(
    ("text", "wanted"),
    [
        ("Deployment/shop/web needs Service/shop/web.", "web needs Service web."),
        (
            "PodDisruptionBudget/api keeps Pod/shop/web-a on Node/worker-1",
            "PodDisruptionBudget api keeps web-a on worker-1",
        ),
        ("shop/web-a fits no node (like Deployment/shop/web)", "web-a fits no node (like web)"),
        ("Deployment/shop/web's pods wait for Deployment/shop/web-api's", "web's pods wait for web-api's"),
        ("It waits for Deployment/shop/web: no pod is ready", "It waits for web: no pod is ready"),
        (
            "a.yaml:3: Deployment/shop/web: Scale Deployment/shop/web up.",
            "a.yaml:3: Deployment/shop/web: Scale web up.",
        ),
    ],
)
def test_sentences_get_short_names(text: str, wanted: str) -> None:
    """Workloads, pods and nodes lose their kind and namespace, and other objects only their namespace."""
    assert NAMES.sentence(text) == wanted
    assert FULL_NAMES.sentence(text) == text


@pytest.mark.parametrize(
    "text",
    [
        "Deployment/shop/web: Stop the old pod first.",
        "Deployment/shop/web, Deployment/shop/web-api and 2 more: A Job need not run again.",
        "Add --workload Deployment/shop/web or --accept=Deployment/shop/web.",
        "Write Deployment/shop/web:rollout under accept.",
        "Run kubectl rollout restart Deployment/shop/web.",
        "See out/Deployment/shop/web, ./Node/worker-1 and Deployment/shop/web.yaml.",
        "no endpoints for \"Service/shop/web\", `Service/shop/web` or 'Service/shop/web'",
        "replicas-converge [Deployment/shop/web]",
        "Deployment/shop/web-2, Deployment/shop/we, Deployment/web and Node/worker-10 are unknown.",
    ],
)
def test_other_texts_stay(text: str) -> None:
    """Labels, options, commands, paths, quoted text and references that only begin like a known one stay."""
    assert NAMES.sentence(text) == text


@pytest.mark.parametrize(
    "namesakes",
    [
        ["Deployment/shop/web", "Deployment/blog/web"],
        ["Deployment/web", "StatefulSet/web"],
        ["Deployment/web", "Node/web"],
        ["Pod/shop/web-a", "Pod/blog/web-a"],
        ["Service/shop/web", "Service/web"],
    ],
)
def test_ambiguous_references_stay(namesakes: list[str]) -> None:
    """Two objects that would get the same short name keep their references, and the other objects do not."""
    without_kind = ["Job/shop/mail", *(each for each in namesakes if not each.startswith("Service/"))]
    names = ShortNames.of([*namesakes, "Job/shop/mail"], without_kind)
    both = " and ".join(namesakes)

    assert names.sentence(f"{both} wait for Job/shop/mail.") == f"{both} wait for mail."
