"""`FILE.py` names its system, and a run on a folder does not pass while it skips a specification."""

import json
import shlex
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from clusterproof.checker.request.errors import UsageError
from clusterproof.testing import system_from

Command = Callable[..., Any]

QUICK = ("--seed", "1", "--examples", "3", "--database", "none", "--cores", "1")
PHILOSOPHERS = "from clusterproof.models.philosophers import system\n"
EXPLOSIVE = "import clusterproof\nsystem = 1 / 0\n"
WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "web:1"}]}
"""


def write(files: dict[str, str]) -> None:
    """Write files in an encoding that is not UTF-8."""
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text, encoding="latin-1")


def test_the_short_form_is_the_long_one(command: Command, bridge: Path) -> None:
    """A command, a replay and a test take FILE.py, and a check file runs it only with --target."""
    write({"specs/table.py": bridge.read_text(), "specs/a.yaml": "target: table.py\n"})

    assert command("prove", "specs/table.py", "--out", "traces").code == 1
    trace = str(next(Path("traces").glob("*.json")))
    assert command("replay", trace, "--target", "specs/table.py").code == 0
    assert "add --target specs/table.py:system" in command("prove", "specs/a.yaml").err
    assert command("prove", "specs/a.yaml", "--target", "specs/table.py").code == 1
    assert system_from("table.py", beside="specs/test.py").name == system_from("specs/table.py:system").name
    with pytest.raises(UsageError, match="cannot run Python"):
        system_from("specs/a.yaml")


@pytest.mark.parametrize("words", [("explore", *QUICK), ("prove", "--event", "container-crash")])
@pytest.mark.parametrize("manifests", [{}, {"specs/web.yaml": WEB}])
def test_a_skipped_specification_is_exit_code_3(command: Command, words: list[str], manifests: dict[str, str]) -> None:
    """The screen and the files name the specification, with its command on one line."""
    name = f"specs/a long name{'!' * 80}/table.py"
    write({name: PHILOSOPHERS, **manifests})

    ran = command(*words, "specs", "--json", "a.json", "--junit", "a.xml", "--html", "a.html")

    assert (ran.code, json.loads(Path("a.json").read_text())["conclusion"]) == (3, "incomplete")
    assert 'errors="1"' in Path("a.xml").read_text()
    assert name in Path("a.html").read_text()
    (line,) = (each for each in ran.out.splitlines() if name in each)
    assert shlex.split(line) == ["clusterproof", words[0], name]


def test_specifications_are_recognized_by_their_text(command: Command) -> None:
    """Broken specifications count, but no helpers, tests, installed packages or folders with a check file."""
    others = ["test_a.py", "a_test.py", "conftest.py", "tests/a.py", "env/lib/a.py", "own/more/a.py", ".hidden/a.py"]
    write({f"specs/{name}": EXPLOSIVE for name in others} | {"specs/env/pyvenv.cfg": ""})
    write({"specs/own/clusterproof.yaml": "{}", "specs/web.yaml": WEB})
    write({"specs/parts.py": "import clusterproof\ndef flawed():\n    system = 1\n"})
    write({"specs/script.py": "import platform\nsystem = platform.system()\n"})
    write({"specs/a.py": "from parts import flawed\nsystem = flawed()\n", "specs/b.py": f"{EXPLOSIVE}é = ("})

    assert "clusterproof explore specs/a.py specs/b.py\n" in command("explore", "specs", *QUICK).out


@pytest.mark.parametrize("manifests", [{}, {"specs/web.yaml": WEB}])
def test_a_specification_that_is_named_is_not_skipped(
    command: Command, bridge: Path, manifests: dict[str, str]
) -> None:
    """The folder adds no complaint to the answer for a specification that the same command names."""
    write({"specs/table.py": bridge.read_text(), **manifests})

    ran = command("explore", "specs/", "./specs/table.py", *QUICK, "--examples", "20")

    assert (ran.code, ran.err) == (1, "")
    assert "Skipped" not in ran.out


def test_a_folder_that_is_not_named_or_has_a_check_file_passes(command: Command) -> None:
    """A specification fails no run on the implicit folder, on one with a clusterproof.yaml, or of a drill."""
    write({"a.py": EXPLOSIVE, "web.yaml": WEB})

    assert command("explore", *QUICK).code == 0
    assert command("explore", "-f", ".", *QUICK).code == 3
    assert "a.py" not in command("drill", ".", "--event", "container-crash").out
    write({"clusterproof.yaml": "manifests: [web.yaml]\n"})
    assert command("explore", ".", *QUICK).code == 0
