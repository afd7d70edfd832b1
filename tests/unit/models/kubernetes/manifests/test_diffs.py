"""A fix is shown as an edit of the user's YAML."""

import pytest
import yaml
from hypothesis import given, settings
from hypothesis import strategies as st

from clusterproof.checker.repository.fixes.diffs import diffs_of
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, head_of
from clusterproof.models.kubernetes.manifests import load_manifests

WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 1
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      tolerations:
        - {key: gpu, operator: Exists}
      containers:
        - name: proxy
          image: envoy
        - name: web
          image: web
          readinessProbe:
            exec: {command: [curl, hunter2-secret]}
            periodSeconds: 30
"""


def in_pod(**spec):
    return {"spec": {"template": {"spec": spec}}}


def in_web(**fields):
    return in_pod(containers=[{"name": "web", **fields}])


@pytest.mark.parametrize(
    ("patch", "expected"),
    [
        ({"spec": {"replicas": 2}}, ["5 - replicas: 1", "  + replicas: 2"]),
        ({"spec": {"strategy": {"type": "Recreate"}}}, ["4 | spec:", "  +   strategy: {type: Recreate}"]),
        (in_web(readinessProbe={"periodSeconds": 5}), ["19 - periodSeconds: 30", "   + periodSeconds: 5"]),
        (
            in_web(startupProbe={"exec": {"command": ["curl", "hunter2-secret"]}}),
            ["15 | - name: web", "   +   startupProbe: {exec: {command: [curl, '***']}}"],
        ),
        (in_web(readinessProbe={"exec": None}), ["18 - exec: {command: [curl, '***']}"]),
        (
            in_pod(tolerations=[{"operator": "Exists"}, {"key": "gpu", "operator": "Exists"}]),
            ["10 | tolerations:", "   +   - {operator: Exists}"],
        ),
        (
            {"$patch": "delete"},
            ["1 - apiVersion: apps/v1", "2 - kind: Deployment", "3 - metadata: {name: web}", "4 - spec: {...}"],
        ),
    ],
)
def test_a_diff_has_the_changed_lines(tmp_path, patch, expected):
    """A diff has the changed lines, the key under which new ones go, and no value of a Secret."""
    (tmp_path / "web.yaml").write_text(WEB)
    written = load_manifests([tmp_path / "web.yaml"]).written
    fix = Fix(patches=(head_of("apps/v1", "Deployment", "web") | patch,), shown={})

    [diff] = diffs_of(fix, written, ["hunter2-secret"])

    assert diff.text_lines() == expected
    assert diff.place.endswith(f"web.yaml:{expected[0].split()[0]}")


TEXTS = st.text("ab: #-\n'1", max_size=30)
VALUES = st.recursive(
    TEXTS | st.integers(), lambda inner: st.lists(inner) | st.dictionaries(TEXTS, inner), max_leaves=8
)


@given(VALUES)
@settings(max_examples=25)
def test_new_lines_can_be_pasted(spec):
    """The lines of a new object are YAML for that object, whatever text it holds."""
    new = head_of("example.com/v1", "Thing", "one") | {"spec": spec}

    [diff] = diffs_of(Fix(resources=(new,), shown={}), [], [])

    assert yaml.safe_load("\n".join(line.text for line in diff.lines)) == new
