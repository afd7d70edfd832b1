"""In a browser, the explorer starts the events of `prove`, remembers what a run has broken, and notices edits."""

import re
import shutil
from collections.abc import Iterator
from contextlib import chdir
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from support.harness.browser import PageOpener, served_explorer, settled, text_of
from support.harness.commands import run_command
from support.harness.page_layout import has_focus, is_in_view, misfits
from support.kubernetes.builder import as_text, workload

if TYPE_CHECKING:
    from playwright.sync_api import Page

pytestmark = pytest.mark.slow

DOCS = Path(__file__).parents[2] / "docs"
DIVISION = """
from clusterproof import Claims, System, always, claim, label, process, state

@state
class Share:
    n: int = 2

@process(ids=["ann", "bob"])
async def person(s: Share, who: str) -> None:
    await label("take")
    s.n -= 1
    await label("divide")
    s.n = 4 // s.n

@always
def enough(s: Share) -> Claims:
    yield claim(s.n >= 0, "n is not negative")

system = System(Share(), components=[person], properties=[enough])
"""


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a folder with the DaemonSet of the README, and with the reboots of the guide."""
    made = tmp_path_factory.mktemp("explorer")
    shutil.copy(DOCS / "examples/rollout/edge.yaml", made)
    guide = (DOCS / "guides/model-your-controller.md").read_text()
    (made / "reboots.py").write_text(guide.partition("file=reboots.py\n")[2].partition("```")[0])
    (made / "web.yaml").write_text(as_text(workload(replicas=1)))
    return made


@pytest.fixture(scope="module")
def edge(folder: Path) -> Iterator[str]:
    """Return the address of the explorer of the DaemonSet."""
    with served_explorer("-f", "edge.yaml", folder=folder) as address:
        yield address


def take(page: Page, *steps: str) -> Page:
    """Click the first button for each action or control."""
    for step in steps:
        page.locator(f".offers button[data-key*='\"{step}\"'], .tools [data-key='{step}']").first.click()
        settled(page)
    return page


def replayed(page: Page, folder: Path) -> list[str]:
    """Return what the commands `replay` print that the page shows."""
    lines = page.locator(".saved code", has_text="clusterproof replay").all_text_contents()
    with chdir(folder):
        ran = [run_command(*line.split()[1:]) for line in lines]
    assert {each.code for each in ran} == {0}
    return [each.out for each in ran]


def test_a_rollout_hangs_and_stays_broken(open_page: PageOpener, edge: str, folder: Path) -> None:
    """The pod's card has the reason, a later fault forgets nothing, and the part and the whole run are saved."""
    page = take(open_page(edge, width=390, height=667), "rollout_daemon_set", "run", "crash-container")

    assert "didn't have free ports" in text_of(page, ".pod:has-text('fits no node') .cause")
    assert "False at step 5" in text_of(page, ".properties .bad")
    assert misfits(page) == []

    take(page, "run", "save")
    assert "2 of 2 run, and 1 new pod pending" in text_of(page, ".strip:has-text('Workloads') .waiting")
    part, whole = (each.splitlines()[0] for each in replayed(page, folder))
    assert re.fullmatch(r"REFUTED replicas-converge \[DaemonSet/edge\] +5 steps, no fault", part)
    assert re.fullmatch(r"RUN that breaks replicas-converge +10 steps, 1 fault", whole)

    page.locator(".saved code").last.scroll_into_view_if_needed()
    assert is_in_view(page.get_by_role("button", name="Close"))
    page.get_by_role("button", name="Close").click()
    assert (text_of(page, ".saved"), has_focus(page.locator("[data-key=save]"))) == ("", True)


def test_a_reboot_lasts_and_has_one_numbering(open_page: PageOpener, folder: Path) -> None:
    """Ten minutes let the lock of the guide expire, and the list, the sentence, the picture and the file agree."""
    with served_explorer("reboots.py", folder=folder) as address:
        page = take(open_page(address), "acquire", "reboot")
        assert "Repairs start_node" in text_of(page, ".offered")
        take(page, "wait", "save")

    last = page.locator(".steps li").count() - 1
    assert f"Step {last} of {last}. 10m: reboot" in text_of(page, ".now")
    assert f"False at step {last}: a worker is up" in text_of(page, ".properties")
    assert f"Step {last} breaks it" in "".join(page.locator("svg").all_text_contents())
    (told,) = replayed(page, folder)
    assert re.search(rf"(?m)^ +{last} +\+600s +daemon\S+\.reboot\(\)", told)


def test_an_exception_ends_the_run(open_page: PageOpener, tmp_path: Path) -> None:
    """The harmless step is taken and saved with the exception after it, and an edit of the code is noticed."""
    (tmp_path / "share.py").write_text(DIVISION)
    with served_explorer("share.py", folder=tmp_path) as address:
        page = take(open_page(address), "take", "take", "save")
        assert "After step 2: person[ann].divide() raised ZeroDivisionError" in text_of(page, ".properties .bad")
        assert "The run ends here" in text_of(page, ".offered")
        assert [each.split()[:2] for each in replayed(page, tmp_path)] == [["ERROR", "share.py:13"]]

        page.keyboard.press("ArrowLeft")
        assert "breaks later exception" in text_of(settled(page), ".properties")

        (tmp_path / "share.py").write_text(DIVISION.replace("4 // s.n", "0"))
        page.reload()
        assert "share.py has changed: start clusterproof explorer again" in text_of(settled(page))


def test_a_trace_opens_at_its_step(open_page: PageOpener, tmp_path: Path) -> None:
    """The page shows the step after @, with a diagram that names its claim, and a step too many is refused."""
    (tmp_path / "debt.py").write_text(DIVISION.replace("4 // s.n", "-1"))
    with chdir(tmp_path):
        run_command("check", "debt.py", "--out=.")
        assert "from 0, the start, to 2" in run_command("explorer", "enough.json@3", "--target=debt.py").err
    with served_explorer("enough.json@1", "--target=debt.py", folder=tmp_path) as address:
        page = open_page(address)

    assert "Step 1 of 2." in text_of(page, ".now")
    assert '"n is not negative" is false after step 2' in page.locator("svg").last.text_content()
