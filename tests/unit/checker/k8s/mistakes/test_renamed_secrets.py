"""A missing Secret whose name ends that of another one gets a warning, which is only a guess."""

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import Object, read, thing, with_metadata, workload

from clusterproof.checker.k8s.mistakes.of_manifests import mistakes_in
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import Request
from clusterproof.models.kubernetes.manifests.managed_cluster import managed_topology

VALUE = "made-up-password"


def user(name: str = "cache-login") -> Object:
    """Return a workload that reads a key of a Secret."""
    return workload("web", {"env": [{"name": "A", "valueFrom": {"secretKeyRef": {"name": name, "key": "password"}}}]})


def secret(name: str = "shop-cache-login", key: str = "password") -> Object:
    """Return a Secret with one key."""
    return thing("Secret", name, stringData={key: VALUE})


def sealed(name: str) -> Object:
    """Return an object from which a controller makes a Secret."""
    return thing("SealedSecret", name, "bitnami.com/v1alpha1", spec={"encryptedData": {"password": "a"}})


def found(*objects: Object) -> list[str]:
    """Return the texts of the mistakes about missing objects."""
    mistakes = mistakes_in(Inputs(applied=(read(*objects),), topology=managed_topology()), Request())
    return [each.text for each in mistakes if each.code == "missing-object"]


@pytest.mark.parametrize("longer", [secret(), sealed("shop-cache-login")], ids=["written", "sealed"])
def test_a_longer_name_warns(longer: Object) -> None:
    """The warning has both names, and says that it is a guess."""
    (text,) = found(user(), longer)

    assert "Secret/cache-login" in text
    assert "renamed to shop-cache-login. This is a guess" in text


HARMLESS = {
    "mended": [user("shop-cache-login"), secret()],
    "both exist": [user(), secret(), secret("cache-login")],
    "a controller makes it": [user(), secret(), sealed("cache-login")],
    "another namespace": [user(), with_metadata(secret(), namespace="other")],
    "a part of a word": [user(), secret("memcache-login")],
    "other keys": [user(), secret(key="token")],
    "a generic name": [user("tls-secret"), secret("shop-tls-secret")],
    "a convention": [user(), secret(), secret("blog-cache-login")],
}


@pytest.mark.parametrize("name", HARMLESS)
def test_no_alarm(name: str) -> None:
    """Nothing suggests that these Secrets are the same."""
    assert found(*HARMLESS[name]) == []


@pytest.mark.slow
@pytest.mark.usefixtures("in_empty_folder")
@pytest.mark.parametrize("command", ["check", "drill"])
def test_the_guess_changes_no_exit_code(command: str) -> None:
    """Even --strict passes, and no output has the content of the Secret."""
    ran = run_on(f"{command} --event=rollout --strict", user(), secret())

    assert ran.code == 0
    assert "warning[missing-object]" in ran.said
    assert VALUE not in f"{ran.said}{ran.data}"
