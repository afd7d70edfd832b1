"""A wait is guessed from a mounted script only if the pod may run that script."""

import pytest
from support.kubernetes.builder import app, env, probe, read, thing

from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import find_dependencies
from clusterproof.checker.k8s.cluster.facts.dependencies.peers import guessed_waits
from clusterproof.checker.request.request import Request

FOLLOWS = "server --follow db-0.db:7000"


def is_guessed(start="server", container=None, *, files=None, at="/scripts", volume=None, pod=None) -> bool:
    """Whether a pod that runs start.sh and ready.sh is guessed to wait. Only follow.sh names its Service."""
    data = {"start.sh": start, "ready.sh": "client ping", **(files or {"follow.sh": FOLLOWS})}
    fields = {
        "command": ["sh", f"{at}/start.sh"],
        "volumeMounts": [{"name": "scripts", "mountPath": at}],
        **probe("readiness", "sh", f"{at}/ready.sh"),
        **(container or {}),
    }
    volumes = {"volumes": [{"name": "scripts", "configMap": {"name": "scripts", **(volume or {})}}], **(pod or {})}
    manifests = read(
        app("db", fields, kind="StatefulSet", service={"clusterIP": "None"}, pod=volumes),
        thing("ConfigMap", "scripts", data=data),
    )
    return any(guessed_waits(manifests, find_dependencies(manifests, Request(), with_guesses=False)))


@pytest.mark.parametrize(
    "start", ["server", 'exec server "$@" $ARGS --data /data/$NAME', "rm /tmp/*.pid", "echo ${HOST}.${DOMAIN}"]
)
def test_the_script_of_another_workload_is_no_sign(start):
    """Variables and patterns that cannot mean it change nothing."""
    assert not is_guessed(start)


@pytest.mark.parametrize(
    "start",
    [
        FOLLOWS,
        ". /scripts/follow.sh",
        'sh "$(dirname "$0")/follow.sh"',
        "${NEXT:-follow.sh}",
        'for each in /scripts/*; do . "$each"; done',
        "for each in $(ls *.sh); do . $each; done",
        "run-parts /scripts",
        "cp -r /scripts/. /work",
        'sh "/scripts/$ROLE"',
        'sh "$HERE/$ROLE"',
        'exec "./$ROLE"',
        'sh "${ROLE}".sh',
        "sh $(cat $(role)).sh",
    ],
)
def test_a_script_may_call_another(start):
    """It may name the script, a pattern or the directory."""
    assert is_guessed(start)


@pytest.mark.parametrize(
    "container",
    [
        probe("liveness", "/scripts/follow.sh"),
        {"lifecycle": {"postStart": {"exec": {"command": ["/scripts/follow.sh"]}}}},
        {"args": ["--then=follow.sh"]},
        env(ON_START="/scripts/follow.sh"),
        {"command": None},
        {"command": ["server"], **probe("readiness", "is-ready")},
    ],
    ids=["probe", "hook", "argument", "variable", "entry point", "no script is named"],
)
def test_a_container_may_run_a_script(container):
    """If the manifest does not choose among the scripts, the image does."""
    assert is_guessed(container=container)


@pytest.mark.parametrize("start", ["import follow", "python3 -m scripts.follow", "from .follow import join"])
def test_a_script_may_be_a_module(start):
    """Python names it without its suffix, and perhaps after its package."""
    assert is_guessed(start, files={"follow.py": FOLLOWS})


def test_arguments_choose_a_script_for_the_entry_point():
    """They count as a command does."""
    assert not is_guessed(container={"command": None, "args": ["/scripts/start.sh"]})


def test_a_volume_may_be_meant_for_the_image():
    """Entry points run all files of a directory that ends in .d, and `items` choose each file on purpose."""
    assert is_guessed(at="/docker-entrypoint.d")
    assert is_guessed(volume={"items": [{"key": "follow.sh", "path": "b.sh"}, {"key": "start.sh", "path": "start.sh"}]})


def test_calls_are_followed_through_files_and_containers():
    """Scripts that call only each other stay out."""
    chain = {"join.sh": ". follow.sh", "follow.sh": f"{FOLLOWS}; . join.sh"}
    copies = {"name": "copy", "image": "tools:1", "command": ["cp", "/shared/join.sh", "/work"]}

    assert not is_guessed(files=chain)
    assert is_guessed(". join.sh", files=chain)
    assert is_guessed(files=chain, pod={"initContainers": [copies]})
    assert is_guessed(files={**chain, "server.conf": "on-start = join.sh"})


def test_other_files_count_without_a_caller():
    """A file is a script by its suffix or its first line."""
    assert is_guessed(files={"server.conf": FOLLOWS})
    assert not is_guessed(files={"follow": f"#!/bin/sh\n{FOLLOWS}"})
