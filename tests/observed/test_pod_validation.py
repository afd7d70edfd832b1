"""Label keys, pod-level resources and mounts are refused where a real API server refuses them: on apply, or in pods.

The comparison uses the version of the server, so it also runs with another release of kube-apiserver on the PATH.
"""

import pytest
from observed.control_plane import ControlPlane
from observed.dry_run import dry_run
from observed.test_new_pods import new_namespace, theirs
from support.kubernetes.builder import read, thing, with_metadata
from support.kubernetes.validation import ACCEPTED, ON_APPLY, PODS, TEMPLATES, outcome

from clusterproof.models.kubernetes.api.versions import accepted_version
from clusterproof.models.kubernetes.decisions.admission.pod_creation import create_pod
from clusterproof.models.kubernetes.decisions.admission.surroundings import Surroundings
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests
from clusterproof.models.kubernetes.manifests.disabled_fields import without_disabled_fields
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def version(api_server: ControlPlane) -> str:
    """Return the version of the API server."""
    answer = api_server.session.get(f"{api_server.server}/version", timeout=60).json()
    return accepted_version(f"{answer['major']}.{answer['minor'].removesuffix('+')}")


@pytest.mark.parametrize("name", TEMPLATES)
def test_a_workload_fares_as_on_the_server(api_server: ControlPlane, version: str, name: str) -> None:
    """The workload is refused, or each of its pods, or neither; an admitted pod requests the same."""
    _, workload, *others = TEMPLATES[name]
    namespace = new_namespace(api_server, f"validation-{[*TEMPLATES].index(name)}", *others)

    stored = dry_run(api_server, workload)
    pod = theirs(api_server, stored.body, namespace) if stored.accepted else None

    real = ON_APPLY if pod is None else ACCEPTED if pod.accepted else PODS
    assert outcome(version, workload, *others) == real, (pod or stored).body.get("message")
    if pod is not None and pod.accepted:
        manifests = without_disabled_fields(read(workload, *others, version=version), version)
        made = create_pod(next(pod_origins(manifests)), Surroundings([manifests], version))
        assert pod_requests(made.spec) == pod_requests(read(pod.body, version=version).pods[0].spec)


@pytest.mark.parametrize("name", [name for name, (_, _, *others) in TEMPLATES.items() if not others])
def test_a_bare_pod_fares_as_on_the_server(api_server: ControlPlane, version: str, name: str) -> None:
    """A pod without a controller is refused on apply or not at all, also in the form that the server has stored."""
    template = TEMPLATES[name][1]["spec"]["template"]
    namespace = new_namespace(api_server, f"bare-validation-{[*TEMPLATES].index(name)}")
    pod = with_metadata(thing("Pod", "web", spec=template["spec"]), namespace=namespace, **template["metadata"])

    stored = dry_run(api_server, pod)

    assert outcome(version, pod) == (ACCEPTED if stored.accepted else ON_APPLY), stored.body.get("message")
    assert not stored.accepted or outcome(version, stored.body) == ACCEPTED
