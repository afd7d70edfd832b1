"""Shared traces: they contain no absolute path, replay in any folder, and notice changed manifests."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

import clusterproof
from clusterproof.checker.request.manifest_changes import changes_since
from clusterproof.checker.request.shared_traces import without_this_folder

WEB = """
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: main, image: web, env: [{name: TOKEN, value: hunter2}]}]
      schedulingGates: [{name: example.com/hold}]
"""
"""A Deployment whose pod fits on no node."""

WORDS = ("--property", "replicas-converge", "--fault", "stop-control-plane=0", "--fault", "crash-container=0")


@pytest.fixture
def shared(command: Any, here: Path) -> Path:
    """Return a folder with manifests, and with the trace of a check that was started with absolute paths."""
    folder = here / "shared"
    folder.mkdir()
    (folder / "web.yaml").write_text(WEB)
    code = command("check", "-f", str(folder / "web.yaml"), *WORDS, "--out", "shared/traces", "--json", "run.json").code
    assert code == 1
    return folder


@pytest.mark.slow
def test_no_file_names_a_place_of_this_machine(shared: Path, here: Path) -> None:
    """No output file contains the path of the working folder or of the package, or the text of a manifest."""
    files = [here / "run.json", *(shared / "traces").iterdir()]
    package = str(Path(clusterproof.__file__).parent)

    assert len(files) >= 4
    for file in files:
        text = file.read_text(encoding="utf-8", errors="replace")
        assert str(here) not in text
        assert package not in text
        assert "hunter2" not in text


@pytest.mark.slow
def test_a_shared_folder_replays(command: Any, shared: Path, tmp_path_factory: pytest.TempPathFactory) -> None:
    """Manifests and trace replay after moving them together, from any working folder."""
    elsewhere = tmp_path_factory.mktemp("elsewhere") / "folder"
    shutil.move(shared, elsewhere)
    (trace,) = elsewhere.glob("traces/*.json")

    ran = command("replay", str(trace))

    assert ran.code == 0
    assert "have changed" not in ran.out


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "code", "says"),
    [
        ("image: web", "image: shop", 0, "Deployment/web: spec.template.spec.containers[0].image has changed"),
        ("replicas: 1", "replicas: 2", 2, "Deployment/web: spec.replicas was 1, is now 2"),
        (
            "      schedulingGates: [{name: example.com/hold}]\n",
            "",
            2,
            "Deployment/web: spec.template.spec.schedulingGates[0].name is gone",
        ),
    ],
)
def test_replay_says_what_changed(command: Any, shared: Path, old: str, new: str, code: int, says: str) -> None:
    """`replay` lists the changes of the manifests since the trace was written, whether it succeeds or not."""
    (shared / "web.yaml").write_text(WEB.replace(old, new))
    (trace,) = shared.glob("traces/*.json")

    ran = command("replay", str(trace))

    assert ran.code == code
    assert f"the manifests have changed: {says}" in ran.out + ran.err


@pytest.mark.slow
def test_replay_names_an_object_that_is_gone(command: Any, here: Path) -> None:
    """`replay` names objects and files that no longer exist, also for a trace of a part of the manifests."""
    other = WEB.replace("web", "shop").replace("disk: fast", "disk: slow")
    (here / "both.yaml").write_text(f"{WEB}\n---\n{other}")
    command("check", "-f", "both.yaml", *WORDS, "--out", "traces")
    trace = next(file for file in here.glob("traces/*.json") if "shop" in file.name)
    (here / "both.yaml").write_text(WEB)

    assert "the manifests have changed: Deployment/shop is gone" in command("replay", str(trace)).err

    (here / "both.yaml").unlink()
    said = command("replay", str(trace)).err
    assert said.startswith(("clusterproof: both.yaml:", f"clusterproof: {here / 'both.yaml'}:"))


@pytest.mark.slow
def test_a_trace_with_an_absolute_folder_replays(command: Any, shared: Path, here: Path) -> None:
    """Traces of earlier releases, which have an absolute folder and no record of the manifests, still replay."""
    (trace,) = shared.glob("traces/*.json")
    data = json.loads(trace.read_text())
    run = data["#meta"]["run"]
    run["directory"], run["request"]["manifests"] = str(here), ["shared/web.yaml"]
    del run["manifests"], run["typed"]
    (here / "old.json").write_text(json.dumps(data))
    (here / "deep").mkdir()
    os.chdir(here / "deep")

    assert command("replay", "../old.json").code == 0


@pytest.mark.parametrize("recorded", [None, 3, [], {"Deployment/web": 3}])
def test_a_trace_that_does_not_say_what_there_was(recorded: object) -> None:
    """Without a valid record of the manifests, no changes are reported."""
    assert changes_since(recorded, ()) == ""


SETS = """
from clusterproof import Claims, Component, System, always, choose, claim, require, state

@state
class Basket:
    fruits: frozenset[str] = frozenset()
    first: str = ""

shop = Component("shop")

@shop.action
def fill(b: Basket) -> None:
    require(not len(b.fruits) > 0)
    b.fruits = choose([frozenset({"apple", "plum", "fig", "pear", "lime"}), frozenset({"kiwi"})])

@shop.action
def take(b: Basket) -> None:
    b.first = next(iter(b.fruits), "")

@always
def no_apple(b: Basket) -> Claims:
    yield claim(b.first != "apple", "the first is no apple")

system = System(Basket(), components=[shop], properties=[no_apple])
"""


@pytest.mark.slow
def test_sets_of_text_replay_in_another_process(here: Path) -> None:
    """Sets of text have the same order in every process, and a trace that contains them replays there."""
    (here / "basket.py").write_text(SETS)

    def run(seed: str, *words: str) -> int:
        environment = {**os.environ, "PYTHONHASHSEED": seed}
        command = [sys.executable, "-m", "clusterproof", *words]
        return subprocess.run(command, cwd=here, env=environment, capture_output=True, check=False).returncode

    assert run("1", "check", "basket.py:system", "--out", "traces") == 1
    assert run("2", "replay", "traces/no-apple.json", "--target", "basket.py:system") == 0
    assert run("3", "check", "basket.py:system") == 1


def test_the_folder_is_removed_only_where_a_path_begins(tmp_path, monkeypatch):
    """A path that merely contains the current folder stays whole, and so does every text in the root folder."""
    monkeypatch.chdir(tmp_path)
    file = Path.cwd() / "web.yaml"
    assert without_this_folder(f"{file}:3 and k8s{file}:4") == f"web.yaml:3 and k8s{file}:4"

    monkeypatch.chdir(tmp_path.anchor)
    assert without_this_folder("http://web/ready or /ready") == "http://web/ready or /ready"
