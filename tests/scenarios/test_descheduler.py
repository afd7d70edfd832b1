"""The picture of the manual's descheduler."""

import shutil
from pathlib import Path

import pytest

from clusterproof.checker.cli import main


@pytest.mark.slow
def test_the_picture_is_current(checkout, tmp_path: Path, monkeypatch, request):
    """The manual has the picture that the example draws, and `--rewrite-snapshots` renews it."""
    picture = checkout.root / "docs/pictures/descheduler.svg"
    shutil.copytree(checkout.root / "docs/examples/descheduler", tmp_path, dirs_exist_ok=True)
    monkeypatch.chdir(tmp_path)
    assert main(["check", "descheduler.py:system", "--out", "found"]) == 1
    drawn = Path("found/replicas-converge-Deployment-web.svg").read_bytes()
    if request.config.getoption("--rewrite-snapshots"):
        picture.write_bytes(drawn)

    assert drawn == picture.read_bytes()
