"""Without --out, `graph` replaces only the pictures that clusterproof has drawn."""

from pathlib import Path

import pytest
from support.harness.commands import run_command
from support.kubernetes.builder import app

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("bridge")]

MAP = ("graph", "--map", "-f=web.yaml", "--event=rollout")
STATES = ("graph", "bridge.py:system")
TRACE = ("graph", "out/stuck.json")


def pictures() -> dict[str, bytes]:
    """Return the pictures in the current folder."""
    return {each.name: each.read_bytes() for each in Path().iterdir() if each.suffix in (".dot", ".svg", ".png")}


@pytest.mark.parametrize("words", [MAP, STATES, TRACE])
def test_only_own_pictures_are_replaced(words: tuple[str, ...]) -> None:
    """A user's file under any of the names stops the command before it writes, unless --out names the folder."""
    Path("web.yaml").write_text(app("web"))
    if words == TRACE:
        run_command("check", "bridge.py:system", "--cores=1", "--out=out")
        min(Path("out").glob("*.json")).rename(TRACE[1])

    assert [run_command(*words).code, run_command(*words).code] == [0, 0]
    drawn = pictures()
    for name in drawn if words != MAP else [max(drawn)]:
        for each in drawn:
            Path(each).unlink(missing_ok=True)
        Path(name).write_bytes(b"mine")
        ran = run_command(*words)

        assert (ran.code, f"{name} exists" in ran.err, pictures()) == (2, True, {name: b"mine"})
    assert run_command(*words, "--out=.").code == 0
    assert pictures().keys() == drawn.keys()
    assert b"mine" not in pictures().values()
