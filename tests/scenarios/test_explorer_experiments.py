"""In a browser, the explorer lets a fault last, gives one answer, and saves what a run has broken."""

from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from support.harness.browser import PageOpener, served_explorer, settled, text_of

from clusterproof.checker.cli import main

if TYPE_CHECKING:
    from playwright.sync_api import Page

pytestmark = pytest.mark.slow

CONTROL_PLANE, WORKER = "multinode-nodeport-control-plane", "multinode-nodeport-worker"
SERVICES = ".strip:has-text('Services')"


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return the folder in which the explorer runs."""
    return tmp_path_factory.mktemp("explorer")


@pytest.fixture(scope="module")
def address(folder: Path) -> Iterator[str]:
    """Return the address of the explorer of hello-server."""
    with served_explorer("hello-server", folder=folder) as served:
        yield served


def press(page: Page, *labels: str) -> None:
    """Click the first button with each label."""
    for label in labels:
        page.get_by_role("button", name=label, exact=True).first.click()
        settled(page)


def what_if(page: Page, name: str, fault: str) -> None:
    """Choose a fault in the menu of a node or a pod."""
    menu = page.locator(f"details:has(> [data-key='menu {name}'])")
    menu.locator("summary").click()
    menu.get_by_role("button", name=fault).click()
    settled(page)


def test_workloads_survive_the_loss_of_the_control_plane(open_page: PageOpener, address: str) -> None:
    """The experiment of the manual works click by click, and a reload keeps the time that has passed."""
    page = open_page(address)
    what_if(page, CONTROL_PLANE, "stop-control-plane")
    press(page, "Let it run")
    assert "A fault lasts until you repair it." in text_of(page, ".status")

    press(page, "Let 10 minutes pass")
    page.reload()
    assert "Step 2 of 2. 10m: 600s pass" in text_of(settled(page))
    assert "every request is answered kubectl says no answer" in text_of(page, SERVICES)

    what_if(page, "hello-server-a", "crash-container")
    assert "some requests fail" in text_of(page, SERVICES)
    press(page, "Let it run")
    assert "restart_container(hello-server-a) kubelet" in text_of(page)
    assert "every request is answered kubectl says no answer" in text_of(page, SERVICES)
    assert "Repairs start_control_plane" in text_of(page)

    press(page, "start_control_plane", "Let it run")
    assert "every request is answered kubectl says 3 ready endpoints" in text_of(page, SERVICES)
    assert "No property is broken so far" in text_of(page)


def test_one_button_saves_what_the_run_has_broken(
    open_page: PageOpener,
    address: str,
    folder: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    """Two clicks write one file, which `pin` accepts, and which `replay` calls refuted but not shortest."""
    page = open_page(address)
    what_if(page, CONTROL_PLANE, "stop-control-plane")
    press(page, "start_control_plane", "Let it run")
    what_if(page, WORKER, "crash-node")
    page.keyboard.press("ArrowLeft")  # the step that is shown does not matter
    press(settled(page), "Save as a trace", "Save as a trace")
    assert len([*(folder / "traces").iterdir()]) == 1

    monkeypatch.chdir(folder)
    assert [main(line.split()[1:]) for line in page.locator(".saved code").all_inner_texts()] == [0, 0]
    told = capsys.readouterr().out
    assert told.startswith("REFUTED entry-point-reachable")
    assert "shortest" not in told


def test_a_lost_worker_gets_one_answer(open_page: PageOpener, address: str) -> None:
    """The picture and the status both tell the host's port from the Service, whose property is listed once."""
    page = open_page(address)
    what_if(page, WORKER, "crash-node")
    drawn = "".join(page.locator("svg").all_text_contents())
    assert "The host's port of Service/hello-server-external is down until it is repaired" in drawn

    press(page, "Let it run")
    assert f"answered inside the cluster, but the host's port leads to {WORKER}" in text_of(page, SERVICES)
    assert page.locator(".properties strong", has_text="service-available").count() == 1
    assert "False at step 2: connections to the Service are answered" in text_of(page, ".properties")


def test_a_start_that_does_not_exist_is_refused(open_page: PageOpener, address: str) -> None:
    """The field takes only the numbers of the starts."""
    page = open_page(address)
    field = page.locator("[data-key='start']")
    for typed, fragment in (("9", ""), ("", ""), ("2", "1@0")):
        field.fill(typed)
        field.press("Enter")
        assert settled(page).url.partition("#")[2] == fragment
