"""An action that never happens proves nothing, and pytest warns of it as the command does."""

import subprocess
import sys

import pytest
from support.kubernetes.clusters import deployment
from support.kubernetes.custom_controllers import controller, otofu_system

from clusterproof import Claims, Component, System, always, claim, require, state
from clusterproof.models.kubernetes.check_scope import USER_ACTIONS
from clusterproof.models.kubernetes.custom import controller_system, process
from clusterproof.models.kubernetes.limit_kinds import ModelLimitKind
from clusterproof.properties.nodes import no_double_binding
from clusterproof.testing import SpecWarning, Verdict, check, check_system, explore, system_from

pytestmark = pytest.mark.slow

POSSIBLE = ("crash-controller", "delete-custom-object", "delete-pod", "cordon")


@pytest.mark.parametrize("name", [*process.BUDGETED, *USER_ACTIONS])
def test_a_controller_is_proved_only_under_actions_that_happen(name):
    """Each of the other actions lacks an object here."""
    system = otofu_system(controller(), faults={}, actions={name: 1}, properties=[no_double_binding])

    result = check_system(system)

    limits = {(each.kind, each.detail) for one in result.properties for each in one.limits}
    if name in POSSIBLE:
        assert (result.verdict, limits) == (Verdict.PROVED, set())
    else:
        assert (result.verdict, limits) == (Verdict.UNDETERMINED, {(ModelLimitKind.IMPOSSIBLE_ACTION, name)})
        assert Verdict.PROVED not in {one.verdict for one in result.properties}


def test_a_counterexample_stands_without_the_action():
    """A budget of 0 asks for nothing."""
    idle = otofu_system(controller(lambda r: r.update_status(ready=0)), actions={"drain": 1})

    assert check_system(idle).verdict is Verdict.REFUTED
    assert check_system(otofu_system(controller(), actions={"drain": 0})).verdict is Verdict.PROVED


@pytest.mark.parametrize(
    ("sizes", "verdict"), [((), Verdict.UNDETERMINED), ((1,), Verdict.UNDETERMINED), ((0,), Verdict.PROVED)]
)
def test_scaling_needs_another_size(tmp_path, sizes, verdict):
    """The reason names the argument."""
    (tmp_path / "web.yaml").write_text(deployment(1))
    arguments = {"faults": {}, "actions": {"scale": 1}, "scales": {"web": sizes}, "properties": [no_double_binding]}

    result = check_system(controller_system(controller(), manifests=[tmp_path / "web.yaml"], **arguments))

    assert result.verdict is verdict
    assert all("scales=" in one.reason for one in result.properties if one.verdict is Verdict.UNDETERMINED)


@pytest.mark.parametrize("name", ["drain", "scale"])
def test_explore_warns_of_such_an_action(name):
    """Its report lists the budget all the same."""
    with pytest.warns(SpecWarning, match=f"user.{name} never happened"):
        explore(otofu_system(controller(), actions={name: 1}), examples=3, seed=1)


def test_pytest_warns_of_a_command_that_never_happens():
    """There is no earlier revision to return to."""
    system = system_from(
        manifests=deployment(), actions=[{"rollout_undo": "deployment/web"}], properties="replicas-converge"
    )

    with pytest.warns(SpecWarning, match="user.rollout_undo never happened"):
        check(system)


def test_a_check_file_warns_of_it_too(tmp_path):
    """The warning comes once for the whole file."""
    (tmp_path / "web.yaml").write_text(deployment())
    keys = "manifests: [web.yaml]\nactions: [{rollout_undo: deployment/web}]\nproperties: [replicas-converge]"
    (tmp_path / "undo.clusterproof.yaml").write_text(keys)

    text = subprocess.check_output([sys.executable, "-m", "pytest"], cwd=tmp_path, text=True)

    assert text.count("SpecWarning: user.rollout_undo never happened") == 1


@state
class Door:
    """A door that nobody has a key for."""

    is_open: bool = False
    has_key: bool = False
    has_knocked: bool = False


@always
def stays_closed(s: Door) -> Claims:
    """Nobody gets in."""
    yield claim(not s.is_open, "the door is closed")


def test_pytest_warns_of_an_action_of_a_specification():
    """The property holds only because the guest can do nothing but knock."""
    guest = Component("guest")

    @guest.action
    def enter(s: Door) -> None:
        require(s.has_key)
        s.is_open = True

    @guest.action
    def knock(s: Door) -> None:
        s.has_knocked = True

    with pytest.warns(SpecWarning, match="guest.enter never happened"):
        check(System(Door(), components=[guest], properties=[stays_closed]))
