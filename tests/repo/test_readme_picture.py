"""The picture of the wrong kubelet, which README and the example hello-server both show."""

import runpy
import shutil
from pathlib import Path

import pytest
from support.harness.checkout import Checkout

from clusterproof.testing import PropertyFailed

pytestmark = pytest.mark.slow

PICTURE = "docs/pictures/wrong-kubelet.svg"
DRAWN = Path("found/running-workloads-survive-control-plane-loss-Pod-hello-server-a.svg")


def test_readme_shows_what_its_test_draws(
    checkout: Checkout, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, request: pytest.FixtureRequest
) -> None:
    """README's test draws its picture with a fixed seed, and `--rewrite-snapshots` renews the picture."""
    readme = (checkout.root / "README.md").read_text(encoding="utf-8")
    source = readme.partition("```python file=test_kubelet.py\n")[2].partition("```")[0]
    monkeypatch.chdir(tmp_path)
    Path("test_kubelet.py").write_text(source.replace('out="found"', 'out="found", seed=1'), encoding="utf-8")

    with pytest.raises(PropertyFailed, match="REFUTED"):
        runpy.run_path("test_kubelet.py")["test_wrong_kubelet"]()
    if request.config.getoption("--rewrite-snapshots"):
        shutil.copyfile(DRAWN, checkout.root / PICTURE)

    assert f"]({PICTURE})" in readme
    assert DRAWN.read_bytes() == (checkout.root / PICTURE).read_bytes()


def test_the_example_draws_the_same_picture(
    checkout: Checkout, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The page of hello-server shows README's picture for a test of its own."""
    example = shutil.copy(checkout.root / "docs/examples/hello-server/test_hello_server.py", tmp_path)
    monkeypatch.chdir(tmp_path)

    runpy.run_path(str(example))["test_a_wrong_kubelet_is_found"]()

    assert DRAWN.read_bytes() == (checkout.root / PICTURE).read_bytes()
