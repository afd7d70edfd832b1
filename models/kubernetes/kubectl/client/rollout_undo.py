"""`kubectl rollout undo --dry-run=server`: whether a Deployment can be rolled back in a state.

Source: staging/src/k8s.io/kubectl/pkg/cmd/rollout/rollout_undo.go, pkg/polymorphichelpers/rollback.go
"""

from __future__ import annotations

from collections.abc import Sequence

from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.components.kubectl import rollback
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.client.client import Client, KubectlOutput
from clusterproof.models.kubernetes.kubectl.client.rollout import RolloutStatus, answer_for_each
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject
from clusterproof.models.kubernetes.state.names import DeploymentId


def rollout_undo(
    instant: Instant, words: Sequence[str], *, namespace: str, to_revision: int = 0, verbosity: int = 0
) -> KubectlOutput:
    """The answer of kubectl in a state. words: `deployment/web`; to_revision: 0 for the previous revision.

    StatefulSets and DaemonSets are not supported.
    """
    client = Client(instant=instant, namespace=namespace, verbosity=verbosity)

    def view(deployment: ApiObject) -> RolloutStatus:
        name = deployment["metadata"]["name"]
        d = DeploymentId(qualified(deployment["metadata"]["namespace"], name))
        found = rollback(instant.cluster, d, to_revision)
        if found.is_error:
            return RolloutStatus(error=found.says)
        return RolloutStatus(message=f"deployment.apps/{name} {found.says} (server dry run)\n", done=True)

    return answer_for_each(client, words, {"deployment": view}, 'rollbacker has been implemented for "{}"')
