"""The number of cores changes how long a command takes, and nothing that it says or writes."""

import re
import subprocess
import sys
from pathlib import Path

import pytest
from support.harness.effort import only_if_full
from support.kubernetes.group_manifests import AWAY_FROM, service, workload

from clusterproof.checker.cli import main

PROGRAM = """
import sys
from clusterproof.checker.search.processes import tasks as processes
from clusterproof.checker.cli import main
from clusterproof.checker.k8s.recovery import proving
from clusterproof.checker.reports.terminal import progress

progress.PATIENCE_SECONDS = float("inf")  # or a slow machine says on standard error what is refuted so far
proving.GROUPS_PER_PROCESS = 1  # so that other processes simulate even these few
FILES = {"--json": "result.json", "--html": "page.html", "--sarif": "result.sarif", "--junit": "result.xml"}

def run(folder, cores):
    files = [word for option, name in FILES.items() for word in (option, f"{folder}/{name}")]
    sys.stdout = open(f"{folder}/screen", "w")
    print(main([*sys.argv[1:], "-v", "--cores", cores, *files]))
    sys.stdout.close()

if __name__ == "__main__":
    for cores in ("1", "2", "8"):
        run(cores, cores)
    processes.start_method = lambda: "spawn"
    run("anew", "2")
"""
"""Runs a command with several numbers of cores, the last time in processes that are no copies of the first."""

RUNS = ("1", "2", "8", "anew")
OF_THE_RUN = re.compile(r'"(seconds|peak_mib)": [0-9.]+|time="[0-9.]+"|[0-9.,]+ (s|MiB)\b|\d{4}-\d\d-\d\d')
"""Times, memory and the date, which differ from run to run."""

CHECK = [
    "check",
    "--workers=2",
    "--fault=stop-control-plane=0",
    "--fault=crash-container=0",
    "--property=replicas-converge",
]
EVENTS = ["check", "--workers=2", "--event=container-crash", "--event=upgrade", "--try-fixes=off"]
DRILL = ["drill", "--event=worker-lost"]


@pytest.mark.slow
@pytest.mark.parametrize("words", [EVENTS, DRILL, *only_if_full(CHECK, [*CHECK, "--stop-at-first"])])
def test_every_output_is_the_same(words: list[str], tmp_path: Path) -> None:
    """With 1, 2 and 8 cores, a command prints the same and writes the same files."""
    apps = [
        workload("cannot", replicas=3, spec=AWAY_FROM.format("cannot")),
        *(workload(f"w{n}", replicas=n) for n in (1, 2)),
    ]
    (tmp_path / "k8s.yaml").write_text("---\n".join([*apps, service("w1")]))
    (tmp_path / "program.py").write_text(PROGRAM)
    for run in RUNS:
        (tmp_path / run).mkdir()
    done = subprocess.run(
        [sys.executable, "program.py", *words, "-f", "k8s.yaml"],
        cwd=tmp_path,
        capture_output=True,
        text=True,
        check=False,
    )
    said = {
        run: {each.name: OF_THE_RUN.sub("", each.read_text()).split() for each in (tmp_path / run).iterdir()}
        for run in RUNS
    }

    assert (done.returncode, done.stderr) == (0, "")
    assert len(said["1"]) == 5
    assert said["1"]["screen"][-1] == "1"  # something is found, so that --stop-at-first has work to do
    assert said["1"] == said["2"] == said["8"] == said["anew"]


@pytest.mark.parametrize("text", ["0", "-1", "two", "1.5"])
def test_a_number_that_is_none(text: str, capsys: pytest.CaptureFixture[str]) -> None:
    """`--cores` takes whole numbers from 1; anything else is refused in one line."""
    assert [main([command, "hello-server", f"--cores={text}"]) for command in ("check", "drill")] == [2, 2]
    assert capsys.readouterr().err.count(f"--cores {text}: {text!r} is not a number of cores; write 2") == 2
