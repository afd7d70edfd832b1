"""HTML pages in a real browser, if Chromium is on the PATH."""

from __future__ import annotations

import re
from pathlib import Path
from threading import Thread

import pytest
from support.harness.browser import shown
from support.kubernetes.builder import as_text, budget, workload

from clusterproof.checker.answering.resolving import resolve
from clusterproof.checker.cli import main
from clusterproof.checker.cli.explorer.command import Explorer
from clusterproof.checker.cli.explorer.session import Session
from clusterproof.checker.request.request import Request

pytestmark = pytest.mark.slow


def test_a_story_opens_in_a_browser(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """The address of a step in a story opens this step, with what really runs beside what kubectl shows."""
    page = tmp_path / "drill.html"
    main(["drill", "--event", "worker-lost", "--html", str(page)])
    capsys.readouterr()

    text = shown(f"{page.as_uri()}#story-0-1", tmp_path / "profile")

    assert "Findings, the most surprising first error[single-replica]: cart has 1 replica" in text
    assert "Step 1 of 4. 0s: worker-" in text
    assert "cart-a dead kubectl still says 1/1 Running" in text


def test_the_map_shows_what_falls_with_a_service(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """The page begins with the map, on which the address names the chosen box; the changes come before the table."""
    page = tmp_path / "drill.html"
    main(["drill", "--event", "container-crash", "--html", str(page)])
    capsys.readouterr()
    number = re.findall(r'"label":"([^"]*)","role"', page.read_text("utf-8")).index("cart") + 1

    text = shown(f"{page.as_uri()}#map-1-{number}", tmp_path / "profile")

    assert "shop.example.com fails web fails 3 pods cart if down" in text
    assert "A single point of failure: it has one pod. While it is down shop.example.com fails web fails" in text
    assert (
        text.index("While it is down")
        < text.index("error[single-replica]: cart has 1 replica")
        < text.index("Address or Service")
    )


def test_a_cell_leads_to_its_picture(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """The page of a check begins with the table, and a click on the second of two blocked drains opens that one."""
    manifests, page = tmp_path / "app.yaml", tmp_path / "check.html"
    manifests.write_text(
        as_text(*(e for name in ("cart", "till") for e in (workload(name), budget(name, minAvailable=1))))
    )
    main(["check", "-f", str(manifests), "--event=upgrade", "--cores=1", "--try-fixes=off", "--html", str(page)])
    capsys.readouterr()
    click = """<script>
      addEventListener("hashchange", () => document.body.append(" DRAWN ", dialog.querySelector("svg").textContent));
      document.querySelectorAll("#answers button")[1].click();
    </script></body>"""
    page.write_text(page.read_text("utf-8").replace("Content-Security-Policy", "").replace("</body>", click), "utf-8")

    text, _, drawn = shown(page.as_uri(), tmp_path / "profile").partition("DRAWN")

    assert text.index("drain Deployment/cart REFUTED Deployment/till REFUTED") < text.index("What can go wrong")
    assert "till-a" in drawn
    assert "cart-a" not in drawn


def test_the_explorer_works_in_a_browser(tmp_path: Path) -> None:
    """The explorer's page shows the state after the choices in its address, the possible steps, and the properties."""
    session = Session(subject=resolve(Request(target="philosophers")), directory=tmp_path)
    with Explorer(session=session, command="", port=0) as server:
        thread = Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
        thread.start()
        try:
            text = shown(f"{server.address}/#0.0@1", tmp_path / "profile")
        finally:
            server.shutdown()
            thread.join()

    assert "Step 1 of 1. get_hungry philosopher[0]" in text
    assert "0 thinking hungry false" in text
    assert "What happens next get_hungry" in text
    assert "No property is broken so far" in text
