"""Hides untracked files from the pre-commit hooks. pre-commit itself only sets unstaged changes aside."""

import argparse
import os
import tempfile
from collections.abc import Generator
from contextlib import chdir, contextmanager
from pathlib import Path

from clusterproof.checker.cli.shared_options import outputs_of
from clusterproof.checker.k8s.reading.revisions import Repository
from clusterproof.checker.reports.files.destinations import STANDARD_OUTPUT, destinations_of
from clusterproof.checker.repository.isolation.border import repository_of


@contextmanager
def among_tracked_files(options: argparse.Namespace) -> Generator[None]:
    """Run the block in a copy of the tracked files. Results, and untracked inputs that options name, stay outside."""
    here = Path.cwd()
    root = repository_of(here)
    if root is None:  # --from has the message for that
        yield
        return
    with tempfile.TemporaryDirectory(prefix="clusterproof-") as scratch:
        top = Path(scratch).resolve() / root.name
        Repository(root).copy_tracked(top, os.environ.get("GIT_INDEX_FILE", ""))
        copy = top / here.relative_to(root)
        copy.mkdir(parents=True, exist_ok=True)

        def found(name: str) -> str:
            return name if not name or os.path.lexists(copy / name) else str(here / name)

        outputs = outputs_of(options)
        results = {**destinations_of(outputs), **outputs.folders}
        vars(options).update({k: str(here / path) for k, path in results.items() if path != STANDARD_OUTPUT})
        options.nodes, options.cluster = found(options.nodes), found(options.cluster)
        options.values = [*map(found, options.values)]
        with chdir(copy):
            yield
