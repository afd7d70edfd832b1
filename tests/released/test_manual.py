"""The examples that the manual of a release shows keep their exit codes.

Each page has a folder in `manual/`. A line of its commands.txt has an exit code and a command. The folder with the
number of that line has the files that the reader writes or changes before that command.
"""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from released.as_a_user import SCRIPTS, TIMEOUT, skip_without
from released.stored import FOLDER, WITH_PROGRAMS, lines_of
from support.harness.effort import all_if_full

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

PAGES = [
    f"{release}/manual/{page.name}"
    for release in WITH_PROGRAMS
    for page in sorted((FOLDER / release / "manual").iterdir())
]
ALWAYS_FOLLOWED = (
    "0.11.0/manual/examples-drain",
    "0.11.0/manual/guides-check-a-repository",
    "0.11.0/manual/guides-read-a-counterexample",
    "0.11.0/manual/guides-validate-logs",
    "0.11.0/manual/reference-language",
)
"""Each command starts a process, so an ordinary run takes only cheap pages with different kinds of programs."""
FOUND_A_FLAW = re.compile(r"REFUTED|OUTAGE|PropertyFailed|Mismatch|AssertionError")
"""pytest also exits with 1 if a name or a parameter is gone."""
UPGRADE_STEPS = {
    "clusterproof explore --overlaps -f queue.yaml --out found": (
        "echo 'scope: {kubernetes_version: \"1.35\"}' >> queue.clusterproof.yaml && "
        "clusterproof explore --overlaps -f queue.yaml --set kubernetes_version=1.35 --out found"
    ),
    "pytest -v web.clusterproof.yaml": (
        "echo 'faults: {crash-container: 1}' >> web.clusterproof.yaml && pytest -v web.clusterproof.yaml"
    ),
}
"""The commands that the changelog tells users to change, with what they run instead."""


@pytest.mark.parametrize("page", all_if_full(PAGES, always=ALWAYS_FOLLOWED))
def test_the_commands_of_a_page_keep_their_exit_codes(page, enter, tmp_path):
    """A reader follows the page from top to bottom, in an empty folder."""
    files, desk = Path(enter(page)), tmp_path / "desk"
    if any(files.rglob("Chart.yaml")):
        skip_without("helm")
    desk.mkdir()
    environment = os.environ | {
        "PATH": os.pathsep.join([SCRIPTS, str(Path(sys.executable).parent), os.environ["PATH"]]),
        "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
        "PYTEST_ADDOPTS": "-p clusterproof",
    }

    for number, line in enumerate(lines_of(f"{page}/commands.txt"), 1):
        code, command = line.split(" ", 1)
        command = UPGRADE_STEPS.get(command, command)
        if (files / str(number)).exists():
            shutil.copytree(files / str(number), desk, dirs_exist_ok=True, copy_function=shutil.copyfile)
        for compiled in [*desk.rglob("__pycache__")]:  # a changed program may have the size and second of the old one
            shutil.rmtree(compiled)
        ran = subprocess.run(
            ["sh", "-c", command],
            cwd=desk,
            env=environment,
            input="",
            capture_output=True,
            text=True,
            timeout=TIMEOUT,
            check=False,
        )
        assert ran.returncode == int(code), f"{command}\n{ran.stdout}\n{ran.stderr}"
        if "pytest" in command and ran.returncode:
            assert FOUND_A_FLAW.search("\n".join(re.findall(r"^(?:E  |REFUTED|FAILED).*", ran.stdout, re.MULTILINE)))
