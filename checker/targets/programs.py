"""Manifests that are not in files: from standard input, from kustomize, or from a running cluster.

A request names them as the user typed them: `-`, `-k overlays/prod` or `--live`. It also contains their texts. So
traces contain them, too, and can be replayed without any program.
"""

from __future__ import annotations

import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path

from clusterproof.checker.targets.errors import UsageError
from clusterproof.checker.targets.live import CONTEXT, LIVE

STANDARD_INPUT = "-"
KUSTOMIZE = "-k "


def typed(name: str) -> list[str]:
    """The option that the user typed for one of the manifests of a request.

    >>> typed("web.yaml"), typed("-k overlays/prod"), typed("--live --context test")
    (['-f', 'web.yaml'], ['-k', 'overlays/prod'], ['--live', '--context', 'test'])
    """
    if name.startswith(KUSTOMIZE):
        return ["-k", name.removeprefix(KUSTOMIZE)]
    live, context, value = name.partition(CONTEXT)
    return [live, *([context.strip(), value] if value else [])] if name.startswith(LIVE) else ["-f", name]


def read_texts(manifests: Sequence[str]) -> dict[str, str]:
    """The texts from standard input and from kustomize, by name.

    Only for options that were typed, because files start no program. Raises UsageError if a program fails.
    """
    texts: dict[str, str] = {}
    for name in manifests:
        if name == STANDARD_INPUT:
            texts[name] = _piped()
        elif name.startswith(KUSTOMIZE):
            texts[name] = _kustomized(name.removeprefix(KUSTOMIZE))
    return texts


def _piped() -> str:
    from clusterproof.models.kubernetes.manifests.files import read_text

    return read_text(Path(STANDARD_INPUT))


def _kustomized(directory: str) -> str:
    """The output of kustomize for a folder: the user's own kustomize, or the one in kubectl."""
    for words in (["kustomize", "build"], ["kubectl", "kustomize"]):
        if shutil.which(words[0]):
            return _output([*words, str(Path(directory).resolve())])
    raise UsageError(
        f"-k {directory}: neither kustomize nor kubectl is installed; install one of them, or give the rendered "
        "manifests as -f FILE"
    )


def _output(words: Sequence[str]) -> str:
    """The output of a program. Raises UsageError if it fails."""
    ran = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    if ran.returncode:
        said = ran.stderr.decode(errors="replace").strip().splitlines()
        raise UsageError(f"{' '.join(words[:2])}: {said[-1] if said else f'exit code {ran.returncode}'}")
    return ran.stdout.decode(errors="replace")
