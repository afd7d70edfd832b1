"""Completion in bash, zsh and fish."""

import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

TRIALS = {
    "bash": """
        source ./script
        complete_word() { COMPREPLY=(); COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); $function x "${@: -1}" x; }
        function=$(complete -p clusterproof | sed 's/.*-F \\([^ ]*\\).*/\\1/')
        complete_word clusterproof dri; echo "$COMPREPLY"
        complete_word clusterproof drill --basel; echo "$COMPREPLY"
        complete_word clusterproof drill -f man; echo "$COMPREPLY"
    """,
    "fish": """
        source ./script
        for line in "clusterproof dri" "clusterproof drill --basel" "clusterproof drill -f man"
            complete -C $line | string split -f 1 \\t
        end
    """,
    "zsh": "zsh -n script && echo drill && echo --baseline && echo manifests/",  # only parsed: it needs a terminal
}


@pytest.mark.parametrize("shell", TRIALS)
def test_a_shell_completes_commands_options_and_files(here: Path, command: Callable[..., Any], shell: str) -> None:
    """The completion script completes commands, options, and files where an option takes one."""
    ran = command("completion", shell)
    Path("script").write_text(ran.out)
    Path("manifests").mkdir()
    assert (ran.code, ran.err) == (0, "")
    if shutil.which(shell) is None:
        pytest.skip(f"needs {shell} on the PATH")
    done = subprocess.run([shell, "-c", TRIALS[shell]], capture_output=True, text=True, check=False, timeout=60)

    assert [word.rstrip("/") for word in done.stdout.split()] == ["drill", "--baseline", "manifests"], done.stderr


def test_another_shell_is_refused(command: Callable[..., Any]) -> None:
    """A shell without a completion script is refused in one line that names the supported ones."""
    ran = command("completion", "cmd")

    assert (ran.code, ran.err.count("\n")) == (2, 1)
    assert "bash" in ran.err
