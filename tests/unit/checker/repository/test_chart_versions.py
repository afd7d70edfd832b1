"""The ranges of chart versions mean what they mean to Helm."""

import subprocess

import pytest
from unit.checker.repository.repositories import needs_helm, write

from clusterproof.checker.repository.helm.chart_versions import is_in_range

VERSIONS = ("0.0.3", "0.2.1", "0.3.0", "1.3.9", "1.4.0", "1.4.2", "1.5.0-rc.2", "1.5.0-rc.10", "1.5.0", "2.0.0")
RANGES = (
    *("1.4.0", "v1.4.0", "=1.4", "1.4.x", "1.X", "*", "*-0", "!=1.4.0", "!=1.4", ">1.4", ">1.4.0", "<=1.4", "<1.4"),
    *(">= 1.4.0, < 2", ">=1.4.0-0 <2.0.0-0", ">1.5.0-rc.2", "1.5.0-rc.2", "~1.4.1", "~1", "~>1.4", "^1.4.1", "^0.2"),
    *("^0.0.3", "^0", "1.3 - 1.4", "0.2.x || >=2", "main"),
)


@needs_helm
@pytest.mark.slow
@pytest.mark.parametrize("wanted", RANGES)
def test_a_range_has_the_versions_that_helm_finds_in_it(wanted):
    """`helm search repo` lists the same versions of an index for each range, and none for an invalid one."""
    entries = "".join(f"  - {{name: db, version: {each}, urls: [db.tgz]}}\n" for each in VERSIONS)
    write(
        {"own-index.yaml": f"apiVersion: v1\nentries:\n  db:\n{entries}", "repos.yaml": "repositories: [{name: own}]"}
    )
    words = ["search", "repo", "--versions", f"--version={wanted}", "--repository-config=repos.yaml"]
    found = subprocess.run(["helm", *words, "--repository-cache=."], capture_output=True, text=True, check=False)
    listed = {line.split()[1] for line in found.stdout.splitlines() if line.startswith("own/db")}
    assert {each for each in VERSIONS if is_in_range(each, wanted)} == listed, found.stderr
