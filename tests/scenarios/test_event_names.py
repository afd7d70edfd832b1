"""People read and type `drain`, while programs and files keep the name `upgrade`."""

import json
from pathlib import Path

import pytest
from support.harness.commands import run_command, run_on
from support.kubernetes.builder import app, as_text, budget, workload
from support.kubernetes.drills import drill_cells

from clusterproof.checker.k8s.drill.names import NAMES
from clusterproof.checker.k8s.events.catalogue import BY_NAME
from clusterproof.checker.reports.conclusion.acceptance import accepted_by
from clusterproof.checker.request.request import Request
from clusterproof.checker.results.codes import CODES
from clusterproof.checker.results.event_names import read_events, stored_event
from clusterproof.properties.catalogue import CATALOGUE
from clusterproof.testing import PropertyFailed, check, check_system, drill, system_from

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

BLOCKED = workload(), budget(minAvailable=1)
CELL = "Deployment/web", "upgrade"


def test_a_shown_name_means_one_thing() -> None:
    """No event has the old name on a screen, or a name that `--accept` takes for something else."""
    stored = [*map(stored_event, BY_NAME)]

    assert read_events(stored) == tuple(BY_NAME)
    assert not any("upgrade" in each for each in BY_NAME)
    assert {*BY_NAME}.difference(stored).isdisjoint((*CODES, *CATALOGUE, *NAMES.rules))


@pytest.mark.parametrize("name", ["drain", "upgrade"])
def test_screens_have_the_new_name_and_files_the_old(name: str) -> None:
    """It does not matter which name was typed."""
    found = run_on(f"check --event={name} -v --html=p.html --junit=u.xml --sarif=s.sarif", *BLOCKED)

    assert (found.code, found.shown) == (1, {CELL: "REFUTED"})
    assert "after drain" in found.screen
    assert "upgrade" not in found.said + Path("p.html").read_text()
    assert all("after upgrade" in Path(each).read_text() for each in ("u.xml", "s.sarif"))


def test_github_shows_the_new_name(monkeypatch: pytest.MonkeyPatch) -> None:
    """Annotations and the summary are read by people."""
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", "summary.md")
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    found = run_on("check --event=upgrade", *BLOCKED)

    assert (found.code, "::error" in found.err) == (1, True)
    assert "upgrade" not in found.said + Path("summary.md").read_text()


@pytest.mark.parametrize(("entry", "code"), [("web:drain", 0), ("web:upgrade", 0), ("drain", 0), ("web:rollout", 1)])
def test_a_cell_is_accepted_under_both_names(entry: str, code: int) -> None:
    """The option and the annotation agree."""
    marked = workload(marks={"clusterproof/accept": entry.removeprefix("web:")})

    assert run_on(f"check --event=drain --accept={entry}", *BLOCKED).code == code
    assert run_on("check --event=drain", marked, BLOCKED[1]).code == code


def test_a_workload_may_be_called_drain() -> None:
    """Only the word after the colon is an event."""
    objects = workload("drain"), budget("drain", minAvailable=1)
    entries = "drain:drain", "drain:upgrade", "upgrade:drain"

    assert [run_on(f"check --event=drain --accept={each}", *objects).code for each in entries] == [0, 0, 1]


@pytest.mark.parametrize("name", ["drain", "upgrade"])
def test_a_property_of_the_user_keeps_its_name(name: str) -> None:
    """An entry that names it is not taken for another name of the event."""
    [entry] = accepted_by(Request(accept=(name,)), (), lambda: NAMES, own=[name], is_check=True, is_cluster=False)

    assert (entry.name, entry.is_for_cells) == (name, False)


def test_a_check_file_takes_the_new_name() -> None:
    """It works for the events of a check and of a drill, and the schema has both names."""
    Path("app.yaml").write_text(as_text(app()))
    Path("c.yaml").write_text("manifests: app.yaml\nevents: drain\ndrill: {events: [drain], accept: [drain<=60s]}")
    checked, drilled = (run_command(each, "c.yaml", "--cores=1", "--json=out.json") for each in ("check", "drill"))
    keys = json.loads(run_command("schema").out)["properties"]

    assert (checked.code, checked.shown) == (0, {CELL: "PROVED"})
    assert (drilled.code, [*drilled.data["events"]]) == (0, ["upgrade"])
    for schema in (keys["events"], keys["drill"]["properties"]["events"]):
        assert all(f'"{name}"' in json.dumps(schema) for name in ("drain", "upgrade"))


def test_the_compound_events_of_a_drill_have_new_names() -> None:
    """Their cells keep their keys."""
    found = drill_cells("drain worker-lost-after-drain drain-during-bad-release", app(), options="-v")

    assert found.rows["web"]["events"].keys() == {"upgrade", "worker-lost-after-upgrade", "upgrade-during-bad-release"}
    assert (found.code, "upgrade" in found.said) == (1, False)


@pytest.mark.parametrize("words", ["check --event=drian", "drill --event=drian", "check --event=all --accept=drian"])
def test_a_misspelt_name_leads_to_the_new_one(words: str) -> None:
    """The old name is never suggested."""
    found = run_on(words, workload())

    assert (found.code, "did you mean drain?" in found.err) == (2, True)


def test_python_takes_the_new_name_and_returns_the_old() -> None:
    """Released tests compare the event of a finding."""
    Path("app.yaml").write_text(as_text(app()))
    Path("blocked.yaml").write_text(as_text(*BLOCKED))

    assert [each.event for each in drill("app.yaml", events=["drain"], accept=["drain<=60s"])] == ["upgrade"]
    with pytest.raises(PropertyFailed, match="drain-is-not-blocked"):
        check(system_from(manifests="blocked.yaml", events="drain"))
    assert [each.event for each in check(system_from(manifests="app.yaml", events="drain")).cells] == ["upgrade"]
    refuted = check_system(system_from(manifests="blocked.yaml", events="drain"))
    assert {each.events for each in refuted.traces} == {("upgrade",)}
