"""The arguments of a test mean what the keys of a check file mean, and its failures leave the same files."""

import re
import shlex
from pathlib import Path
from typing import Any, get_args

import attrs
import pytest
from support.kubernetes.builder import app, as_text, budget, workload
from support.systems.small import nothing_is_lost, shop

from clusterproof import Bounds, Claims, always, claim, testing
from clusterproof.checker.cli import main
from clusterproof.checker.request.request import ActionChoice
from clusterproof.checker.testing.building import request_from, source_of
from clusterproof.models.kubernetes.components.user_commands import COMMANDS, PARAMETERS
from clusterproof.testing import (
    PropertyFailed,
    UsageError,
    UserAction,
    WorkloadState,
    about,
    check,
    explore,
    system_from,
)

WEB = workload(replicas=1)
SCALE = {"action": "scale", "object_name": "deployment/web"}
NO_FAULTS = {"crash-container": 0, "stop-control-plane": 0}


@pytest.mark.parametrize(
    ("action", "name"),
    [
        ({"scale": "deployment/web", "replicas": range(2, 6, 3)}, "scale"),
        ({**SCALE, "replicas": [2, 5]}, "scale"),
        ({**SCALE, "sizes": (2, 5), "cascade": "", "to_revision": 0, "only_if_down": False}, "scale"),
        ({"demand": "deployment/web", "cpu": ["2m", 0.005]}, "demand"),
        ({**SCALE, "action": "demand", "sizes": [2, 5]}, "demand"),
    ],
)
def test_both_spellings_of_an_action(action: dict[str, Any], name: str) -> None:
    """Each spelling keeps the parameter."""
    (read,) = request_from({"actions": [action]}, "").actions

    assert attrs.evolve(read, place="") == ActionChoice(action=name, object_name="deployment/web", sizes=(2, 5))


def test_the_type_of_actions_has_every_key() -> None:
    """Editors complete exactly the keys that the reader takes."""
    union, _name = get_args(UserAction)  # it is Annotated, to have a docstring

    assert get_args(union)[0].__annotations__.keys() == {*COMMANDS, *PARAMETERS, "budget"}


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ({"actions": [{"scale": "deployment/web", "replica": 2}]}, "did you mean replicas"),
        ({"actions": [{**SCALE, "size": [2]}]}, "did you mean sizes"),
        ({"actions": [{**SCALE, "action": "scael"}]}, "did you mean scale"),
        ({"actions": [SCALE]}, "replicas: belongs to scale"),
        ({"actions": [{**SCALE, "replicas": []}]}, "one or more numbers"),
        ({"actions": [{**SCALE, "replicas": 1, "sizes": [2]}]}, "remove one"),
        ({"faults": {"crash-node": {"heal": False}}}, "did you mean heals"),
        ({"settings": {"worker": 3}}, "settings.worker: .*did you mean workers"),
        ({"manifests": []}, "manifests: is empty"),
        ({"manifests": {"kind": object()}}, r"manifests\[0\].kind: is of the type object"),
    ],
)
def test_a_wrong_argument_is_refused_at_its_line(arguments: dict[str, Any], expected: str) -> None:
    """Nothing is dropped in silence."""
    with pytest.raises(UsageError, match=rf"test_testing_arguments.py:\d+: .*{expected}"):
        system_from(**{"manifests": WEB, **arguments})


def test_every_form_of_manifests(tmp_path: Path) -> None:
    """One path, text or object is one input, and so is one name."""
    (file := tmp_path / "web.yaml").write_text(as_text(WEB))
    for manifests in ("web.yaml", file, WEB, as_text(WEB) + "\n", iter([WEB])):
        system = system_from(manifests=manifests, group="Deployment/web", properties="node-capacity", beside=file)

        assert [each.metadata.name for each in source_of(system).inputs.applied[0].deployments] == ["web"]


@pytest.mark.slow
@pytest.mark.parametrize("search", [check, explore])
@pytest.mark.parametrize("name", ["drain-is-not-blocked", "service-available"])
def test_a_named_property_needs_an_answer(search: Any, name: str) -> None:
    """There is neither a drain nor a Service here."""
    system = system_from(manifests=WEB, faults=NO_FAULTS, properties=[name, "node-capacity"])

    with pytest.raises(PropertyFailed, match=name):
        search(system, bounds=Bounds(states=50, seconds=2))


@pytest.mark.slow
def test_the_command_fails_a_named_property_without_object(tmp_path: Path, capsys: Any) -> None:
    """A proof of another property does not make up for it."""
    (tmp_path / "web.yaml").write_text(as_text(WEB))
    command = ["check", "-f", str(tmp_path), "--event", "container-crash", "--property", "replicas-converge"]

    assert main([*command, "--property", "jobs-finish"]) == 3
    assert "UNDETERMINED for jobs-finish" in capsys.readouterr().out
    assert main(command) == 0


@pytest.mark.slow
def test_a_short_search_warns_of_an_untried_fault() -> None:
    """Its first runs have only the rollout."""
    rollout, faults = {"rollout": "deployment/web"}, {"crash-container": 1}
    system = system_from(manifests=WEB, actions=[rollout], faults=faults, properties=["replicas-converge"])

    with pytest.warns(testing.SpecWarning, match="crash-container never .* or more runs"):
        explore(system, bounds=Bounds(states=5), seed=1)
    explore(system, bounds=Bounds(states=1000), seed=1)


@pytest.mark.slow
def test_overlaps_try_the_named_events_too() -> None:
    """A blocked drain is no overlap."""
    manifests = as_text(app(replicas=1), budget(minAvailable=1))

    with pytest.raises(PropertyFailed, match="REFUTED drain-is-not-blocked"):
        testing.explore_overlaps(system_from(manifests=manifests, events="upgrade"))


@pytest.mark.slow
def test_about_needs_no_annotation() -> None:
    """It always passes a workload."""

    @about("Deployment/web")
    @always
    def has_two(web):
        yield claim(web.ready == 2, "two pods are ready")

    check(system_from(manifests=workload(replicas=2), faults=NO_FAULTS, properties=[has_two]))
    with pytest.raises(PropertyFailed, match="REFUTED"):
        check(system_from(manifests=WEB, faults=NO_FAULTS, properties=[has_two]))


def test_what_is_forgotten_is_named() -> None:
    """Without `@about`, this property would count the pods of all workloads."""

    def has_two(web: WorkloadState) -> Claims:
        yield claim(len(web.pods) == 2, "there are two pods")

    with pytest.raises(UsageError, match="write @always"):
        system_from(manifests=WEB, properties=[has_two])
    with pytest.raises(UsageError, match="write @about"):
        system_from(manifests=WEB, properties=[always(has_two)])
    for search in (check, explore):
        with pytest.raises(UsageError, match="pass system_from"):
            search("k8s/")


def test_a_failure_names_its_files(tmp_path: Path) -> None:
    """They exist, and a folder that cannot be written does not hide the counterexample."""
    with pytest.raises(PropertyFailed) as failure:
        check(shop(nothing_is_lost), out=tmp_path)
    files = dict(re.findall(r"(?m)^  (trace|picture) +(.+)", str(failure.value)))

    assert all(Path(each).is_file() for each in files.values())
    with pytest.raises(PropertyFailed, match=r"(?s)no job is lost.*\n  files "):
        check(shop(nothing_is_lost), out=files["trace"])


@pytest.mark.slow
def test_the_trace_of_objects_in_memory_replays(capsys: pytest.CaptureFixture[str]) -> None:
    """The printed command needs nothing but the trace."""
    lost = {**NO_FAULTS, "crash-node": 1}
    with pytest.raises(PropertyFailed) as failure:
        check(system_from(manifests=WEB, faults=lost, settings={"workers": 1}, properties="replicas-converge"))
    main(shlex.split(re.findall(r"clusterproof (replay .+)", str(failure.value))[0]))

    assert "REFUTED replicas-converge" in capsys.readouterr().out


def test_one_module_has_all_names() -> None:
    """Each name of `clusterproof.testing` can be loaded."""
    assert all(getattr(testing, name) for name in testing.__all__)
