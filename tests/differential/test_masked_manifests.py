"""Masked manifests mean what they did before: to the guesses, to the rules, and to both kinds of check."""

import gzip
import json
from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.harness.effort import all_if_full, every_fourth
from support.harness.shared_folders import CHARTS
from support.kubernetes.builder import as_text, env, thing, workload

from clusterproof.checker.k8s.cluster.facts.dependencies.discovery import find_dependencies
from clusterproof.checker.k8s.cluster.facts.dependencies.peers import guessed_waits
from clusterproof.checker.k8s.cluster.facts.finding import facts_in
from clusterproof.checker.k8s.cluster.inputs import read_files
from clusterproof.checker.k8s.mistakes.of_manifests import mistakes_in
from clusterproof.checker.request.request import Request
from clusterproof.models.kubernetes.manifests.dumps import parse_manifests
from clusterproof.models.kubernetes.manifests.lists import flatten
from clusterproof.models.kubernetes.manifests.resources import value_of

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

RELEASED = Path(__file__).parents[1] / "released"
DUMPS = {
    str(each.relative_to(RELEASED)): each
    for pattern in ("*/dumps/*", "*/manifests/dump.*")
    for each in sorted(RELEASED.glob(pattern))
}
INPUTS = DUMPS | {each.stem: each for each in sorted(CHARTS.path.glob(CHARTS.files))}
IN_EVERY_RUN = [each for each in ("0.11.0/dumps/masked.json", "cockroachdb-ha") if each in INPUTS]


def versions_of(file: Path) -> tuple[str, str]:
    """Return the plain and the masked text of a file, with each object on the same line in both."""
    content = file.read_bytes()
    text = (gzip.decompress(content) if file.suffix == ".gz" else content).decode()
    objects = (value_of(one) for each in parse_manifests(text, "") for one in flatten(each, ""))
    plain = "".join(f"---\n{json.dumps(each, ensure_ascii=False)}\n" for each in objects)
    request = Request(manifests=("app.yaml",), texts={"app.yaml": text})
    read_files(request)
    return plain, request.to_json()["texts"]["app.yaml"]


def conclusions_from(text: str) -> list[str]:
    """Return all that is guessed or found in manifests without a search."""
    request = Request(manifests=("app.yaml",), texts={"app.yaml": text})
    inputs = read_files(request)
    (manifests,) = inputs.applied
    dependencies = find_dependencies(manifests, request)
    waits = (each.need for each in guessed_waits(manifests, dependencies))
    found = (
        *dependencies.edges,
        *dependencies.calls,
        *waits,
        *facts_in(manifests, dependencies),
        *mistakes_in(inputs, request),
    )
    return [*map(repr, found)]


@pytest.mark.parametrize("name", all_if_full(INPUTS, always=[*IN_EVERY_RUN, *every_fourth(INPUTS)]))
def test_a_mask_changes_no_guess(name: str) -> None:
    """All dependencies, facts and mistakes stay."""
    plain, masked = versions_of(INPUTS[name])

    assert conclusions_from(masked) == conclusions_from(plain)


def test_the_service_of_an_operator_keeps_its_name() -> None:
    """No manifest has that name."""
    database = thing("Cluster", "db", "postgresql.cnpg.io/v1", spec={"instances": 3})
    Path("db.yaml").write_text(as_text(workload(container=env(DB_HOST="db-rw")), database))

    assert '"value": "db-rw"' in versions_of(Path("db.yaml"))[1]


@pytest.mark.parametrize("command", ["drill", "prove --bound=states=50000"])
@pytest.mark.parametrize("name", all_if_full(INPUTS, always=IN_EVERY_RUN))
def test_a_mask_changes_no_answer(name: str, command: str) -> None:
    """Every cell and every diagnostic stays."""
    plain, masked = (run_on(command, each) for each in versions_of(INPUTS[name]))

    assert (masked.code, masked.err) == (plain.code, plain.err)
    for part in ("cells", "workloads", "findings", "diagnostics"):
        assert masked.data.get(part) == plain.data.get(part)
