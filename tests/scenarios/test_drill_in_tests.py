"""`clusterproof.testing.drill`: what fails it, what it returns, and charts with values."""

import re
import shutil
from pathlib import Path

import pytest
from support.kubernetes.builder import app, service, workload

from clusterproof.checker.cli import main
from clusterproof.checker.testing.option_names import with_python_arguments
from clusterproof.testing import Chart, PropertyFailed, SpecWarning, UsageError, check, drill, system_from

pytestmark = pytest.mark.slow

RECREATED = [workload(replicas=2, strategy={"type": "Recreate"}), service()]


def test_an_outage_fails_and_leaves_its_files(tmp_path, capsys):
    """The trace replays, and the mended manifests pass."""
    with pytest.raises(PropertyFailed, match="stops-first") as failure:
        drill(RECREATED, events="rollout", out=tmp_path)
    page, trace = re.findall(r"\S+\.(?:html|json)", str(failure.value))

    assert Path(page).is_file()
    main(["replay", trace])
    assert "rollout" in capsys.readouterr().out
    assert drill(app(replicas=2), events="rollout") == []


def test_findings_are_returned_if_they_do_not_fail():
    """Only a test that asks for fixes gets them."""
    (accepted,) = drill(RECREATED, events=["rollout"], accept=["rollout<=5m"])
    (allowed,) = drill(RECREATED, events=["rollout"], allow_findings=True, fixes=True)

    assert (accepted.event, accepted.object_name, accepted.code) == ("rollout", "Service/web", "stops-first")
    assert (accepted.is_accepted, accepted.fix, allowed.is_accepted) == (True, "", False)
    assert "Start the new pod first" in allowed.fix


def test_a_misspelt_acceptance_warns():
    """A passing drill prints no report, so the unknown name needs a warning."""
    with pytest.warns(SpecWarning, match="name wbe, and there is no such") as caught:
        drill(app(replicas=2), events="rollout", accept=["wbe: rollout<=5m"])

    assert caught[0].filename == __file__


def test_a_failure_names_arguments_and_no_options(tmp_path):
    """The advice can be followed in Python, and quoted lines of manifests keep their own options."""
    with pytest.raises(PropertyFailed) as failure:
        drill([workload(), service()], events="worker-lost", fixes=True, out=tmp_path)
    quoted = "   12 - args: [--set a=b]\n      + args: [--nodes]\n"

    assert re.findall(r"[ (](--\w+|-v\b)", str(failure.value)) == []
    assert 'settings={"startup": ...}' in str(failure.value)
    assert with_python_arguments("add --event worker-lost") == 'add events="worker-lost"'
    assert with_python_arguments(f"{quoted}--set a=b --set c=2") == quoted + 'settings={"a": "b", "c": "2"}'


def test_all_events_can_be_named():
    """The word is that of `system_from`."""
    assert drill(RECREATED, events="all", allow_findings=True) == drill(RECREATED, allow_findings=True) != []


def test_a_missing_answer_is_never_allowed():
    """A refused object and an impossible event fail, and a drill of nothing is not one of the built-in example."""
    with pytest.raises(PropertyFailed, match="replicas"):
        drill([*RECREATED, workload("db", replicas=-1)], events="rollout", allow_findings=True)
    with pytest.raises(PropertyFailed, match="nothing was checked for zone-lost"):
        drill(RECREATED, events=["rollout", "zone-lost"], settings={"zones": 1}, allow_findings=True)
    with pytest.raises(UsageError, match="manifests: is empty"):
        drill([])
    with pytest.raises(UsageError, match="did you mean rollout"):
        drill(RECREATED, events="rolout")


@pytest.mark.skipif(not shutil.which("helm"), reason="needs helm on the PATH")
@pytest.mark.parametrize(("test", "path"), [("test_it.py", "web"), ("tests/test_it.py", "../web")])
def test_values_reach_a_chart(tmp_path, test, path):
    """They win over its files, wherever the chart is, and a chart that does not render passes nothing."""
    (tmp_path / "web/templates").mkdir(parents=True)
    (tmp_path / "tests").mkdir()
    (tmp_path / "web/Chart.yaml").write_text("{apiVersion: v2, name: web, version: 1.0.0}")
    (tmp_path / "web/slow.yaml").write_text("update: {type: Recreate}")
    template = app(replicas=2, strategy={"type": "TYPE"}).replace("TYPE", "{{ .Values.update.type }}")
    (tmp_path / "web/templates/web.yaml").write_text(template)
    options = {"events": "rollout", "allow_findings": True, "beside": tmp_path / test}
    mended = Chart(path, {"update.type": "RollingUpdate"}, values_files=f"{path}/slow.yaml")

    assert drill(Chart(path, values_files=f"{path}/slow.yaml"), **options)
    assert not drill(mended, **options)
    with pytest.raises(PropertyFailed, match=r"without the value update\.type"):
        drill([path, app("db", replicas=2)], **options)
    faults = {"crash-container": 0, "stop-control-plane": 0}
    check(system_from(manifests=mended, faults=faults, properties="replicas-converge", beside=tmp_path / test))
