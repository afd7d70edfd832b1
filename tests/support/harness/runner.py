"""Runs the script of a workflow's step as a runner of GitHub does."""

import os
import subprocess
import sys
from pathlib import Path


def shell(script: str, folder: Path, **variables: str) -> subprocess.CompletedProcess[str]:
    """Run a script as a runner does, with this Python as the action's, and with the programs of `stub`."""
    stub(folder, "clusterproof/bin/python", f'exec "{sys.executable}" "$@"')
    (folder / "clusterproof/environment").touch()
    stub(folder, "bin/clusterproof", f'exec "{sys.executable}" -P -m clusterproof "$@"')
    files = {name: str(folder / name) for name in ("GITHUB_OUTPUT", "GITHUB_STEP_SUMMARY")}
    own = {"RUNNER_TEMP": str(folder), "PATH": f"{folder}/bin:{os.environ['PATH']}", "GITHUB_BASE_REF": "", **files}
    words, environment = ["bash", "-e", "-o", "pipefail", "-c", script], {**os.environ, **own, **variables}
    return subprocess.run(words, env=environment, cwd=folder, capture_output=True, text=True, check=False, timeout=300)


def stub(folder: Path, name: str, script: str) -> None:
    """Write a program."""
    (folder / name).parent.mkdir(parents=True, exist_ok=True)
    (folder / name).write_text(f"#!/bin/sh\n{script}\n")
    (folder / name).chmod(0o755)
